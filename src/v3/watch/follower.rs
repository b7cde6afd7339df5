//! Follows a range of keys for a native watcher, a mirror or a lock. When its slot ends, as after a reconnect, it
//! registers a new one from its position. When the history after that position is gone, it reads the state again or
//! ends.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::history::{History, KnownPut, has_code};
use super::keeper::register;
use super::lost::Lost;
use super::serving::STABLE_AFTER;
use super::slot::{SlotEnd, SlotUpdate, WatchSlot};
use crate::cluster::watch::report::RETRY_BACKOFF;
use crate::common::backoff::Backoff;
use crate::common::error::{Error, Result};
use crate::common::faults;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::events::Events;
use crate::types::kv::range::KeyRange;
use crate::types::kv::watch::{Reports, WatchSettings};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::{Api, kv, refusal};

/// etcd's time to split a response grows with the square of the events in a fragment: minutes for a million deletes.
/// So a watch asks for fragments only after events of at least this many bytes, or a message that was too large.
const LARGE_EVENT: usize = 2 << 10;

/// etcd sometimes sends a response whole although the watch has asked for fragments.
const FRAGMENT_TRIES: u8 = 3;

/// The longest pause after an outage. The keeper paces the connections, so this only paces the errors.
const MAX_OUTAGE_PAUSE: Duration = Duration::from_millis(500);

/// The most quorum reads that wait for the position to reach their revision.
const MAX_COMMITS: usize = 4;

pub enum Update {
    /// etcd has the watch. All changes up to this revision were returned.
    Created(i64),
    Events(Events),
    /// All changes up to this revision were returned.
    Progress(i64),
    /// What was returned includes all that the cluster had committed at this time.
    Current(Instant),
    /// The cluster is another one, or an older copy. A state follows.
    Replaced,
    /// The stream has broken. Only with `Reports::Currency`.
    Interrupted,
}

/// Must run on the background thread. It ignores contexts, and is stopped by dropping it.
pub struct Follower {
    history: History,
    /// `after_revision` is the position: all changes up to it were returned. It is 0 while it is unknown.
    settings: WatchSettings,
    slot: Option<Arc<WatchSlot>>,
    /// The cluster id and revision of a member that has created the watch, until they are checked.
    unchecked: Option<(u64, i64)>,
    /// Set once a member has had the watch, or a failure has followed a state. 0 if the id is unknown.
    cluster_id: Option<u64>,
    known_put: Option<Box<KnownPut>>,
    /// Revisions with the times at which they were the cluster's newest, oldest first.
    commits: VecDeque<(i64, Instant)>,
    wants_fragments: bool,
    /// The responses in a row that were too large.
    oversized: u8,
    pauses: Backoff,
    /// When the next slot may be registered, or the current one was.
    register_at: Instant,
    final_error: Option<Error>,
}

impl Follower {
    /// Sends nothing.
    pub fn new(api: &Api, range: &KeyRange<'_>, settings: WatchSettings) -> Result<Follower> {
        kv::record_native_call(api);
        let api = Api { caller: api.caller.unbounded(), state: api.state.clone() };
        Ok(Follower {
            history: History { api, range: range.try_to_owned()? },
            settings,
            slot: None,
            unchecked: None,
            cluster_id: None,
            known_put: None,
            commits: VecDeque::new(),
            wants_fragments: false,
            oversized: 0,
            pauses: RETRY_BACKOFF,
            register_at: clock::read(),
            final_error: None,
        })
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
            if let Some((_, at)) = self.commits.front().copied().filter(|commit| commit.0 <= self.position()) {
                self.commits.pop_front();
                return Ok(Update::Current(at));
            }
            // Rare paths are boxed to keep the future small, since a watch is mostly idle.
            let step = match (&self.slot, self.unchecked) {
                (None, _) => Box::pin(self.begin()).await,
                (Some(_), Some((cluster_id, revision))) => Box::pin(self.on_created(cluster_id, revision)).await,
                (Some(slot), None) => {
                    let update = slot.next().await;
                    self.on_update(update)
                }
            };
            if let Some(update) = step.inspect_err(|error| self.pause(error.status() == Status::Cluster))? {
                return Ok(update);
            }
        }
    }

    fn position(&self) -> i64 {
        self.settings.after_revision
    }

    /// Reads the state if that is due, and otherwise registers a slot.
    async fn begin(&mut self) -> Result<Option<Update>> {
        faults::here(faults::Site::Follower, &self.history.range.key);
        if self.register_at > clock::read() {
            clock::sleep_until(self.register_at).await;
        }
        self.register_at = clock::read();
        if self.settings.state && self.position() == 0 {
            return match Box::pin(self.history.read_state()).await {
                Ok(state) => {
                    self.on_commit(state.revision, self.register_at);
                    Ok(Some(self.on_events(state)))
                }
                // The revision of the first page was gone before the last page.
                Err(error) if has_code(&error, RefusalCode::Compacted) => {
                    self.pause(true);
                    Ok(None)
                }
                Err(error) => Err(error),
            };
        }
        let History { api, range } = &self.history;
        let (key, end) = api.config().namespace.in_store(range)?;
        let slot = Arc::new(WatchSlot::native(key.into()..end.into(), &self.settings, self.wants_fragments));
        register(api, self.slot.insert(slot).clone());
        Ok(None)
    }

    async fn on_created(&mut self, cluster_id: u64, revision: i64) -> Result<Option<Update>> {
        if self.position() == 0 {
            // A grpc-proxy reports no revision for a watch that it merges with another one.
            self.settings.after_revision =
                if revision > 0 { revision } else { self.history.current_revision().await? };
        } else if let Some(lost) = Box::pin(self.check_position(cluster_id, revision)).await? {
            return Ok(self.on_lost(lost));
        }
        self.unchecked = None;
        self.cluster_id = self.cluster_id.max(Some(cluster_id));
        Ok(Some(Update::Created(self.position())))
    }

    /// Checks that the member's history continues the one that the watch has seen.
    async fn check_position(&self, cluster_id: u64, mut revision: i64) -> Result<Option<Lost>> {
        if cluster_id != 0 && self.cluster_id.is_some_and(|known| known != 0 && known != cluster_id) {
            reach(Branch::WatchFindsOtherCluster);
            return Ok(Some(Lost::OtherCluster));
        }
        if revision < self.position() {
            // One member can lag.
            revision = self.history.current_revision().await?;
            if revision < self.position() {
                reach(Branch::WatchFindsFutureRevision);
                return Ok(Some(Lost::Future { current: revision }));
            }
        }
        // A program may start at the first revision that etcd still has, whatever is left of it.
        if !self.settings.state && self.cluster_id.is_none() {
            return Ok(None);
        }
        // A server that refuses these reads can still serve the watch.
        let found = self.check_history(revision).await;
        found.or_else(|error| if error.status() == Status::Cluster { Err(error) } else { Ok(None) })
    }

    /// Looks for the losses that etcd does not report.
    async fn check_history(&self, revision: i64) -> Result<Option<Lost>> {
        // The cluster can also be replaced between a state and a watch that is slow to begin.
        let is_late = self.known_put.is_some() && clock::since(self.register_at) >= STABLE_AFTER;
        let has_resumed = self.cluster_id.is_some() || is_late;
        if let Some(put) = self.known_put.as_ref().filter(|_| has_resumed)
            && self.history.lacks(put).await?
        {
            reach(Branch::WatchFindsOtherHistory);
            return Ok(Some(Lost::OtherCluster));
        }
        if revision == self.position() || self.settings.skip_deletes {
            return Ok(None);
        }
        let (first, trusts_puts) = (self.position() + 1, !(self.settings.state && has_resumed));
        Ok(self.history.may_have_erased_deletes(first, trusts_puts).await?.then_some(Lost::Compacted { first }))
    }

    fn on_update(&mut self, update: SlotUpdate) -> Result<Option<Update>> {
        match update {
            SlotUpdate::Created(header, _) => self.unchecked = Some((header.cluster_id, header.revision)),
            SlotUpdate::Batch(events) => {
                self.pauses.reset();
                return Ok(Some(self.on_events(events)));
            }
            SlotUpdate::Progress(revision) if revision > self.position() => {
                self.settings.after_revision = revision;
                return Ok(Some(Update::Progress(revision)));
            }
            SlotUpdate::Committed(revision, at) => self.on_commit(revision, at),
            SlotUpdate::Ended(ending) => return self.on_end(ending),
            SlotUpdate::Progress(_) | SlotUpdate::Events(_) => {}
        }
        Ok(None)
    }

    fn on_events(&mut self, events: Events) -> Update {
        self.settings.after_revision = events.revision;
        self.oversized = 0;
        // A state with large values can still be followed by a delete of all its keys.
        self.wants_fragments = !events.is_state && events.weight() / events.len().max(1) >= LARGE_EVENT;
        if self.settings.state
            && let Some(put) = KnownPut::of(&events)
        {
            self.known_put = Some(Box::new(put));
        }
        Update::Events(events)
    }

    fn on_commit(&mut self, revision: i64, at: Instant) {
        if self.settings.reports == Reports::Currency {
            self.commits.truncate(MAX_COMMITS - 1);
            self.commits.push_back((revision, at));
        }
    }

    fn on_end(&mut self, ending: SlotEnd) -> Result<Option<Update>> {
        let was_stable = clock::since(self.register_at) >= STABLE_AFTER;
        self.release();
        match ending {
            SlotEnd::TooSlow => reach(Branch::WatcherIsTooSlow),
            SlotEnd::Interrupted => {
                if was_stable {
                    self.pauses.reset()
                } else {
                    self.pause(true)
                }
                return Ok((self.settings.reports == Reports::Currency).then_some(Update::Interrupted));
            }
            SlotEnd::Compacted(first) => {
                reach(Branch::WatchHistoryIsCompacted);
                return Ok(self.on_lost(Lost::Compacted { first: first.cast_signed() }));
            }
            SlotEnd::Failed(error) => match error.status() {
                Status::TooLarge | Status::NoMemory if self.oversized < FRAGMENT_TRIES => {
                    self.oversized += 1;
                    self.wants_fragments = true;
                }
                // A state has no limit, because it comes in pages.
                Status::TooLarge if self.settings.state => self.forget_position(),
                _ => return Err((*error).clone()),
            },
            SlotEnd::Refused(refused) => {
                let (mut refusal, url) = (refused.0.clone(), refused.1.endpoint().unwrap_or_default());
                // etcd quotes the text as "rpc error: code = ... desc = ...".
                if let Some((_, text)) = refused.0.message.split_once(" desc = ") {
                    refusal.message = text.to_owned();
                }
                return Err(refusal::numbered_at(refusal, url, Status::Api));
            }
            SlotEnd::Closed => {
                let panic = self.history.api.cluster().poison.check().err();
                self.final_error = panic.or_else(|| Some(Error::new(Status::Closed, "the client was closed")));
            }
        }
        Ok(None)
    }

    fn on_lost(&mut self, lost: Lost) -> Option<Update> {
        if !self.settings.state {
            self.release();
            self.final_error = Some(lost.error(self.position()));
            return None;
        }
        self.forget_position();
        (!matches!(lost, Lost::Compacted { .. })).then_some(Update::Replaced)
    }

    /// Starts again with a state.
    fn forget_position(&mut self) {
        self.pause(true);
        (self.settings.after_revision, self.cluster_id, self.known_put) = (0, None, None);
        self.commits.clear();
    }

    /// Gives the slot up, and delays the next one.
    fn pause(&mut self, is_short: bool) {
        self.release();
        if self.known_put.is_some() {
            self.cluster_id.get_or_insert(0);
        }
        let pause = self.pauses.next_pause();
        self.register_at = clock::read() + if is_short { pause.min(MAX_OUTAGE_PAUSE) } else { pause };
    }

    fn release(&mut self) {
        self.unchecked = None;
        if let Some(slot) = self.slot.take() {
            self.history.api.state.watches.remove(slot);
        }
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        self.release();
    }
}
