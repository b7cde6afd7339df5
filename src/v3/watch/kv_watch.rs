//! Follows a range of keys for a watcher of either API, a mirror, a lock or a registration. When its subscription ends,
//! as after a reconnect, it registers a new one from its position. When the history after that position is gone, it
//! reads the state again or ends.
//!
//! etcd reports no progress on a stream while one of its watches waits for a future revision. So a watch with a start
//! revision begins from now on. It goes back if the cluster is past that revision, and otherwise drops the events before.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use super::commits::{Commits, Moment};
use super::continuity::{Continuity, Creation, Lost, loss_by_compaction};
use super::keeper::register;
use super::reads::{Deletes, History};
use super::stream_loop::STABLE_AFTER;
use super::subscription::{Subscription, SubscriptionEnd, SubscriptionUpdate};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::retry::is_transient;
use crate::cluster::watch::start::Start;
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::{Error, Result};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::common::{faults, memory};
use crate::net::grpc::status::Refusal;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::kv::events::{EVENTS, Events};
use crate::types::kv::options::{Front, Reports, WatchSettings};
use crate::types::kv::range::KeyRange;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::index;
use crate::v3::{Api, kv, refusal};

/// etcd's time to split a response grows with the square of the events in a fragment: minutes for a million deletes.
/// So a watch asks for fragments only after events of at least this many bytes, or a message that was too large.
const LARGE_EVENT: usize = 2 << 10;

/// etcd sometimes sends a response whole although the watch has asked for fragments.
const FRAGMENT_TRIES: u8 = 3;

/// The longest pause after an outage. The keeper paces the connections, so this only paces the errors.
const MAX_OUTAGE_PAUSE: Duration = Duration::from_millis(500);

/// For the keys API, a burst of batches is merged up to this many events, so that their leases are queried together.
const MAX_MERGED_EVENTS: usize = 64;

pub enum Update {
    /// etcd has the watch. All changes up to this revision were returned. When it comes again, history may
    /// have gone back: with `Reports::Changes` nothing has checked that, and the keys must be read again.
    Created(i64),
    Events(Events),
    /// All changes up to this revision were returned.
    Progress(i64),
    /// What was returned may lack changes from before this time.
    Unconfirmed(Moment),
    /// The cluster is another one, or an older copy. A state follows.
    Replaced,
    /// The stream has broken. Only with `Reports::Freshness`.
    Interrupted,
    /// The reader was too slow for the stream, and should catch up before it asks again. Only with `Front::Keys`.
    TooSlow,
}

/// What the keys API needs to word events and errors as v2 does.
#[derive(Default)]
pub struct Details {
    /// Where the watch was last created, and what that member said of itself.
    pub created: Option<(Arc<Endpoint>, Creation)>,
    /// Of the last batch.
    pub cluster_id: u64,
    /// Why the watch has ended.
    pub lost: Option<Lost>,
    /// The cause of the last error, if etcd has refused the watch.
    pub refused: Option<Arc<(Refusal, Error)>>,
}

/// Must run on the background thread. It ignores contexts, and is stopped by dropping it.
pub struct KvWatch {
    history: History,
    /// `after_revision` is the position: all changes up to it were returned. It is 0 while it is unknown.
    settings: WatchSettings,
    /// Set for a watcher from now on, until it has a position.
    pub start: Option<Arc<Start>>,
    subscription: Option<Arc<Subscription>>,
    /// An update of the subscription that waits for reads. It is kept here so that `next` can be cancelled.
    unchecked: Option<SubscriptionUpdate>,
    continuity: Continuity,
    /// The keys that `continuity` knows, until a watch has been created after `retry`. etcd may refuse the new range.
    former_range: Option<KeyRange<'static>>,
    /// From the last `SubscriptionUpdate::Unconfirmed`, unless events have followed.
    is_stuck: bool,
    /// The position from which `skip_history` was last tried.
    skipped_from: i64,
    /// Whether the subscription watches from now on although there is a position: see `skip_history`.
    skips_history: bool,
    wants_fragments: bool,
    /// The responses in a row that were too large.
    oversized: u8,
    pauses: Backoff,
    /// When the next subscription may be registered, or the current one was.
    register_at: Instant,
    final_error: Option<Error>,
    pub details: Details,
}

impl KvWatch {
    /// Sends nothing.
    pub fn new(api: &Api, range: &KeyRange<'_>, settings: WatchSettings) -> Result<KvWatch> {
        if settings.front == Front::Kv {
            kv::record_native_call(api);
        }
        let api = api.with_caller(api.caller.unbounded());
        Ok(KvWatch {
            history: History { api, range: range.try_to_owned()?, front: settings.front },
            settings,
            start: None,
            subscription: None,
            unchecked: None,
            continuity: Continuity::new(),
            former_range: None,
            is_stuck: false,
            skipped_from: 0,
            skips_history: false,
            wants_fragments: false,
            oversized: 0,
            pauses: pauses::BACKGROUND,
            register_at: clock::now(),
            final_error: None,
            details: Details::default(),
        })
    }

    /// Makes the next call subscribe without a pause, to this range and after this revision.
    pub fn retry(&mut self, range: KeyRange<'static>, position: i64) {
        self.release();
        // The former cluster may return, and its id will tell.
        let id = self.details.created.as_ref().map_or(0, |(_, creation)| creation.cluster_id);
        if matches!(self.details.lost, Some(Lost::OtherCluster)) && self.continuity.is_other_cluster(id) {
            (self.final_error, self.details.lost) = (None, None);
        }
        if position != self.position() {
            self.continuity.forget_keys();
        }
        let former = std::mem::replace(&mut self.history.range, range);
        self.former_range.get_or_insert(former);
        (self.settings.after_revision, self.register_at) = (position, clock::now());
    }

    /// Lets a watch that has lost its history go on after a state that the caller has read.
    pub fn continue_after_state(&mut self, revision: i64) {
        (self.final_error, self.details.lost, self.continuity) = (None, None, Continuity::new());
        self.continuity.on_progress();
        self.settings.after_revision = revision;
    }

    /// Moves a watch without a subscription on to a `revision` at which the range had `count` keys, all of which it has
    /// returned. It stays if it knows more keys, because their deletes are still to come.
    pub fn resume_after(&mut self, revision: i64, count: usize) {
        let is_behind = self.subscription.is_none() && (1..revision).contains(&self.position());
        if is_behind && self.continuity.key_count() == Some(count as i64) {
            self.settings.after_revision = revision;
        }
    }

    /// The keys API reads its states itself, because they are trees.
    fn reads_state(&self) -> bool {
        self.settings.state && self.settings.front == Front::Kv
    }

    /// Whether `next` will only repeat its last error.
    pub fn has_ended(&self) -> bool {
        self.final_error.is_some()
    }

    /// Waits for the next update. After an error, the next call pauses and then continues. Cancel-safe.
    pub async fn next(&mut self) -> Result<Update> {
        loop {
            if let Some(error) = &self.final_error {
                return Err(error.clone());
            }
            // Rare paths are boxed to keep the future small, since a watch is mostly idle.
            let (step, is_paced_by_keeper) = match &self.subscription {
                None => (Box::pin(self.begin()).await, false),
                Some(_) if self.unchecked.is_some() => (Box::pin(self.check()).await, true),
                Some(subscription) => {
                    let update = subscription.next().await;
                    (self.screen(update), true)
                }
            };
            match step {
                Ok(None) => {}
                Ok(Some(update)) => return Ok(update),
                // The batch is kept for the next check, since it may have taken long to download. A refusal can last
                // until a later compaction hides what the check looks for.
                Err(error)
                    if is_transient(&error) && matches!(self.unchecked, Some(SubscriptionUpdate::Batch { .. })) =>
                {
                    clock::sleep(MAX_OUTAGE_PAUSE).await;
                    return Err(error);
                }
                Err(error) => {
                    self.pause(is_paced_by_keeper && error.status() == Status::Cluster);
                    return Err(error);
                }
            }
        }
    }

    /// Like `next`, for a watch from now on whose caller does not wait for `Update::Created`. Opening a stream takes
    /// several round trips, so a read beside it tells when "now" was. The watch never waits for that read.
    pub async fn next_from_now(&mut self) -> Result<Update> {
        let History { api, front, .. } = &self.history;
        let Some(start) = self.start.clone().filter(|_| !api.state.watches.has_stream.load(Ordering::Relaxed)) else {
            return self.next().await;
        };
        let range = KeyRange::single(&start.readable_key)?.try_to_owned()?;
        let history = History { api: api.clone(), range, front: *front };
        match first(pin!(self.next()), pin!(history.current_revision())).await {
            First::Left(update) => return update,
            First::Right(Ok(now)) => _ = start.fix(index(now)),
            First::Right(Err(_)) => {}
        }
        self.next().await
    }

    /// All changes up to this revision were returned.
    pub fn position(&self) -> i64 {
        self.settings.after_revision
    }

    /// For a watch that has just been created: whether etcd is certain to send it past events, or to say that they are gone.
    pub async fn is_history_due(&self) -> bool {
        let now = self.details.created.as_ref().map_or(0, |(_, creation)| creation.revision);
        self.position() < now && matches!(self.history.is_due(self.position(), now).await, Ok(true))
    }

    /// The cluster whose history it follows, or 0.
    pub fn cluster_id(&self) -> u64 {
        self.continuity.cluster_id
    }

    /// When the read of the last state began. That state has everything that the cluster had committed by then.
    pub fn state_read_at(&self) -> Moment {
        self.continuity.began_at
    }

    /// The quorum reads of the stream on which the watch was last created.
    pub fn commits(&self) -> Option<Arc<Commits>> {
        self.continuity.accepted.as_ref().map(|creation| creation.commits.clone())
    }

    /// An old server never says that a watch has read a history without events. So a watch that is stuck starts again
    /// from now on, and reads decide whether it has missed anything. If so, it returns to its position.
    pub fn skip_history(&mut self) {
        if self.is_stuck {
            self.skipped_from = self.position();
            self.release();
            self.skips_history = true;
        }
    }

    /// Whether it waits for its start revision. It needs no history until then.
    fn is_before_start(&self) -> bool {
        self.settings.start_revision > 0 && self.position() < (self.settings.start_revision - 1).max(1)
    }

    /// Reads the state if that is due, and otherwise registers a subscription.
    async fn begin(&mut self) -> Result<Option<Update>> {
        faults::here(faults::Site::Follower, &self.history.range.key);
        if self.register_at > clock::now() {
            clock::sleep_until(self.register_at).await;
        }
        self.register_at = clock::now();
        if self.is_before_start() {
            (self.settings.after_revision, self.continuity) = (0, Continuity::new());
        } else if self.reads_state() && self.position() == 0 {
            self.continuity = Continuity::new();
            match Box::pin(self.history.read_state()).await {
                Ok((state, id)) if !Box::pin(self.continuity.check_state(&self.history, &state, id)).await => {}
                Ok((state, _)) => return self.on_events(state).map(Some),
                // The revision of the first page was gone before the last page, by a compaction or with its cluster.
                Err(error) if RefusalCode::Compacted.is_in(&error) => {}
                Err(error) if RefusalCode::FutureRevision.is_in(&error) => {}
                Err(error) => return Err(error),
            }
            self.pause(true);
            return Ok(None);
        }
        let History { api, range, .. } = &self.history;
        let (key, end) = self.history.namespace().in_store(range)?;
        let after_revision = if self.skips_history { 0 } else { self.position() };
        let settings = WatchSettings { after_revision, ..self.settings };
        let subscription = Arc::new(Subscription::new(key.into()..end.into(), &settings, self.wants_fragments));
        register(api, self.subscription.insert(subscription).clone());
        Ok(None)
    }

    /// Handles an update, or keeps it for `check`.
    fn screen(&mut self, update: SubscriptionUpdate) -> Result<Option<Update>> {
        let needs_check = match &update {
            SubscriptionUpdate::Created(..) => true,
            SubscriptionUpdate::Batch { events, .. } if events.chunks.is_empty() => return Ok(None),
            SubscriptionUpdate::Batch { events, .. } => self.continuity.needs_check(Some(events), &self.settings),
            SubscriptionUpdate::Progress(_) | SubscriptionUpdate::Unconfirmed { .. } => {
                self.continuity.needs_check(None, &self.settings)
            }
            SubscriptionUpdate::Ended(SubscriptionEnd::Compacted(_)) => !self.settings.state,
            SubscriptionUpdate::Ended(_) => false,
        };
        if !needs_check {
            return self.on_update(update);
        }
        self.unchecked = Some(update);
        Ok(None)
    }

    async fn check(&mut self) -> Result<Option<Update>> {
        if let Some(SubscriptionUpdate::Created(header, endpoint, commits, last_event)) = &self.unchecked {
            let creation = Creation {
                cluster_id: header.cluster_id,
                revision: header.revision,
                commits: commits.clone(),
                last_event: last_event.clone(),
            };
            self.details.created = Some((endpoint.clone(), creation.clone()));
            return self.on_created(creation).await;
        }
        if let Some(SubscriptionUpdate::Ended(SubscriptionEnd::Compacted(first))) = self.unchecked {
            reach(Branch::WatchHistoryIsCompacted);
            let lost = loss_by_compaction(&self.history, &self.settings, first.cast_signed()).await;
            return Ok(self.on_lost(lost));
        }
        let quiet_through = self.unchecked.as_ref().and_then(SubscriptionUpdate::quiet_through);
        match self.continuity.check_deletes(&self.history, &self.settings, quiet_through).await? {
            Deletes::Kept => self.unchecked.take().map_or(Ok(None), |update| self.on_update(update)),
            // An error must say where the history begins now, and only the refusal of a new watch tells that.
            Deletes::Unknown if !self.reads_state() => {
                self.pause(true);
                Ok(None)
            }
            Deletes::Unknown | Deletes::Erased => {
                Ok(self.on_lost(Lost::ErasedDeletes { revision: self.position().saturating_add(1) }))
            }
        }
    }

    async fn on_created(&mut self, creation: Creation) -> Result<Option<Update>> {
        let (continuity, history, position) = (&mut self.continuity, &self.history, self.settings.after_revision);
        if self
            .former_range
            .take()
            .is_some_and(|former| former.key != history.range.key || former.end != history.range.end)
        {
            continuity.forget_keys();
        }
        if position == 0 {
            self.settings.after_revision =
                if creation.revision > 0 { creation.revision } else { history.current_revision().await? };
            continuity.store_revision = self.settings.after_revision;
            let began_at = index(self.settings.after_revision);
            if let Some(revision) = self.start.take().and_then(|start| start.earlier_than(began_at)) {
                self.settings.after_revision = revision.cast_signed();
                self.release();
                return Ok(None);
            }
            if (1..=self.settings.after_revision).contains(&self.settings.start_revision) {
                self.settings.after_revision = (self.settings.start_revision - 1).max(1);
                self.release();
                return Ok(None);
            }
        } else if self.skips_history {
            if !continuity.may_skip_to(history, &self.settings, &creation).await {
                self.release();
                return Ok(None);
            }
            reach(Branch::WatchSkipsHistory);
            continuity.on_progress();
            self.settings.after_revision = creation.revision;
        } else if let Some(lost) = continuity.check(history, &self.settings, &creation).await? {
            return Ok(self.on_lost(lost));
        }
        // `Created` tells a mirror that history may have changed, which cannot happen on the same stream.
        let is_news = self.settings.reports != Reports::Freshness || !continuity.is_same_stream(&creation);
        continuity.accept(creation);
        self.unchecked = None;
        Ok(Some(if is_news { Update::Created(self.position()) } else { Update::Progress(self.position()) }))
    }

    fn on_update(&mut self, update: SubscriptionUpdate) -> Result<Option<Update>> {
        match update {
            SubscriptionUpdate::Batch { mut events, cluster_id } => {
                if self.settings.front == Front::Keys {
                    self.details.cluster_id = cluster_id;
                    self.merge_ready_batches(&mut events)?;
                }
                let update = self.on_events(events)?;
                self.pauses.reset();
                Ok(Some(update))
            }
            SubscriptionUpdate::Progress(revision) if revision > self.position() => {
                self.settings.after_revision = revision;
                self.continuity.on_progress();
                Ok(Some(Update::Progress(revision)))
            }
            SubscriptionUpdate::Unconfirmed { at, is_stuck } => {
                self.is_stuck = is_stuck;
                if self.settings.reports == Reports::Progress && self.skipped_from != self.position() {
                    self.skip_history();
                }
                Ok(Some(Update::Unconfirmed(at)))
            }
            SubscriptionUpdate::Ended(ending) => self.on_end(ending),
            SubscriptionUpdate::Created(..) | SubscriptionUpdate::Progress(_) => Ok(None),
        }
    }

    fn merge_ready_batches(&self, events: &mut Events) -> Result<()> {
        // A watch that a grpc-proxy has merged can get events from before the revision at which it has started.
        events.revision = events.revision.max(self.position());
        while events.len() < MAX_MERGED_EVENTS
            && let Some(next) = self.subscription.as_deref().and_then(Subscription::next_ready_batch)
        {
            memory::reserve(&mut events.chunks, next.chunks.len(), EVENTS)?;
            events.chunks.extend(next.chunks);
            events.revision = events.revision.max(next.revision);
        }
        Ok(())
    }

    fn on_events(&mut self, events: Events) -> Result<Update> {
        self.continuity.on_events(&events, &self.history, &self.settings)?;
        self.settings.after_revision = events.revision;
        (self.oversized, self.is_stuck) = (0, false);
        // A state with large values can still be followed by a delete of all its keys.
        self.wants_fragments = !events.is_state && events.weight() / events.len().max(1) >= LARGE_EVENT;
        Ok(Update::Events(events))
    }

    fn on_end(&mut self, ending: SubscriptionEnd) -> Result<Option<Update>> {
        let was_stable = clock::since(self.register_at) >= STABLE_AFTER;
        self.release();
        match ending {
            SubscriptionEnd::TooSlow if self.settings.front == Front::Keys => return Ok(Some(Update::TooSlow)),
            SubscriptionEnd::TooSlow => reach(Branch::WatcherIsTooSlow),
            SubscriptionEnd::Interrupted => {
                self.continuity.was_interrupted = true;
                if was_stable {
                    self.pauses.reset()
                } else {
                    self.pause(true)
                }
                return Ok((self.settings.reports == Reports::Freshness).then_some(Update::Interrupted));
            }
            SubscriptionEnd::Compacted(first) => {
                reach(Branch::WatchHistoryIsCompacted);
                return Ok(self.on_lost(Lost::Compacted { first: first.cast_signed() }));
            }
            SubscriptionEnd::Failed(error) => match error.status() {
                Status::TooLarge | Status::NoMemory if self.oversized < FRAGMENT_TRIES => {
                    self.oversized += 1;
                    self.wants_fragments = true;
                }
                // A state has no limit, because it comes in pages.
                Status::TooLarge if self.reads_state() => self.forget_position(),
                _ => return Err((*error).clone()),
            },
            SubscriptionEnd::Refused(refused) => {
                self.details.refused = Some(refused.clone());
                let (mut refusal, url) = (refused.0.clone(), refused.1.endpoint().unwrap_or_default());
                // etcd quotes the text as "rpc error: code = ... desc = ...".
                if let Some((_, text)) = refused.0.message.split_once(" desc = ") {
                    refusal.message = text.to_owned();
                }
                return Err(self.history.explain_denial(refusal::numbered_at(refusal, url, Status::Api)));
            }
            SubscriptionEnd::Closed => {
                let panic = self.history.api.cluster().poison.check().err();
                self.final_error = panic.or_else(|| Some(Error::new(Status::Closed, "the client was closed")));
            }
        }
        Ok(None)
    }

    fn on_lost(&mut self, lost: Lost) -> Option<Update> {
        if self.is_before_start() {
            self.pause(true);
            return None;
        }
        if !self.reads_state() {
            self.release();
            self.details.lost = Some(lost);
            self.final_error = Some(lost.error(self.position()));
            return None;
        }
        self.forget_position();
        matches!(lost, Lost::Future { .. } | Lost::OtherCluster).then_some(Update::Replaced)
    }

    /// Starts again with a state.
    fn forget_position(&mut self) {
        self.pause(true);
        (self.settings.after_revision, self.settings.start_revision) = (0, 0);
    }

    /// Gives the subscription up, and delays the next one.
    fn pause(&mut self, is_short: bool) {
        self.release();
        self.continuity.was_interrupted = true;
        let pause = self.pauses.next_pause();
        self.register_at = clock::now() + if is_short { pause.min(MAX_OUTAGE_PAUSE) } else { pause };
    }

    fn release(&mut self) {
        (self.unchecked, self.is_stuck, self.skips_history) = (None, false, false);
        if let Some(subscription) = self.subscription.take() {
            self.history.api.state.watches.remove(subscription);
        }
    }
}

impl Drop for KvWatch {
    fn drop(&mut self) {
        self.release();
    }
}
