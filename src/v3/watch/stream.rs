//! The watches on an open stream: sends their requests and routes each response to its subscription.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use prost::Message;

use super::commits::{Commits, Moment};
use super::events::Envelope;
use super::keeper::OpenStream;
use super::last_event::LastEvent;
use super::position::Report;
use super::progress::Rounds;
use super::reads::MAX_COMPARED_REVISIONS;
use super::refusals::{is_ambiguous, parse_refusal, refused_ending, refuses_chosen_id};
use super::requests;
use super::requests::{Unanswered, response_limit};
use super::stream_loop::STABLE_AFTER;
use super::subscription::{Subscription, SubscriptionEnd, TooSlow};
use super::subscriptions::Changes;
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::MIN_CHECK_TIMEOUT;
use crate::common::error::Error;
use crate::common::memory::over_limit_message;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::call::Next;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::HEAD_LEN;
use crate::net::grpc::status::Refusal;
use crate::net::grpc::upload::MAX_SMALL_REQUEST;
use crate::rt::clock;
use crate::types::kv::options::Reports;
use crate::v3::wire::decode;
use crate::v3::wire::decode::{DecodeError, index};
use crate::v3::wire::messages::WatchResponse;

/// The watch id of a response that applies to all watches on the stream.
const ALL_WATCHES: i64 = -1;

/// An older report does not show where the store is.
const MAX_REPORT_AGE: Duration = Duration::from_millis(100);
/// A report that is not ordered confirms the one before it, which in the same round is at most this much older.
const MAX_ROUND: Duration = Duration::from_secs(1);

pub struct Stream {
    pub open: OpenStream,
    pub endpoint: Arc<Endpoint>,
    pub commits: Arc<Commits>,
    last_event: Arc<LastEvent>,
    pub opened_at: Instant,
    /// New watches must not get what only a former user may read, so they wait for the next stream.
    pub held_back: Vec<Arc<Subscription>>,
    /// The created watches, by watch id.
    registered: BTreeMap<i64, Arc<Subscription>>,
    unanswered: Unanswered<Create>,
    /// Since when a create request has been waiting while none got a response.
    waiting_since: Option<Instant>,
    probed_at: Instant,
    last_message_at: Instant,
    /// What `has_message_grown` saw last: the length of the incomplete message, and when the one before had arrived.
    last_partial: (usize, Instant),
    /// The highest revision in any header.
    store_revision: u64,
    rounds: Rounds,
    last_round_at: Instant,
    last_report_at: Instant,
    /// The revision of the last report, if the store had that at about the same time.
    current_report: Option<u64>,
    /// False if the GOAWAY has come before the stream had begun. The next connection would be no better.
    heeds_go_away: bool,
    /// Whether the last message was a fragment that the next continues.
    is_between_fragments: bool,
    /// A refused watch for which an outdated login may be the only cause.
    ambiguous: Option<(Arc<Subscription>, Refusal)>,
    may_log_in_again: bool,
    /// The watch whose message is being skipped, and the error with which it then ends.
    skipping: Option<(i64, Error)>,
}

/// What a create request is for.
enum Create {
    Probe,
    Watch(Arc<Subscription>),
    /// A watch from now on, in place of one that starts after the store's revision. etcd reports no progress to any
    /// watch of the stream while it has such a one.
    Restart(Arc<Subscription>),
}

/// What a response shows about the member.
#[derive(Debug, PartialEq, Eq)]
pub enum Heard {
    /// The stream is alive.
    Alive,
    /// The member delivers events, new or from its history.
    Events,
    /// The member no longer accepts the login.
    OutdatedLogin,
}

impl Stream {
    pub fn new(open: OpenStream, endpoint: Arc<Endpoint>, may_log_in_again: bool) -> Stream {
        let (registered, unanswered) = (BTreeMap::new(), Unanswered::new(open.uses_requested_ids, open.refuses_ids));
        let now = clock::now();
        Stream {
            heeds_go_away: !open.grpc.channel().is_going_away(),
            is_between_fragments: false,
            open,
            endpoint,
            commits: Arc::default(),
            last_event: Arc::default(),
            opened_at: now,
            held_back: Vec::new(),
            registered,
            unanswered,
            waiting_since: None,
            probed_at: now,
            last_message_at: now,
            last_partial: (0, now),
            store_revision: 0,
            rounds: Rounds::default(),
            last_round_at: now,
            last_report_at: now,
            current_report: None,
            ambiguous: None,
            skipping: None,
            may_log_in_again,
        }
    }

    pub fn has_watchers(&self) -> bool {
        !self.registered.is_empty() || self.unanswered_watchers().next().is_some()
    }

    pub fn watchers(&self) -> impl Iterator<Item = &Arc<Subscription>> {
        self.registered.values().chain(self.unanswered_watchers())
    }

    pub fn unanswered_watchers(&self) -> impl Iterator<Item = &Arc<Subscription>> {
        self.unanswered
            .iter()
            .filter_map(|create| if let Create::Watch(subscription) = create { Some(subscription) } else { None })
    }

    /// Creates watches for the added subscriptions and cancels those of the removed ones.
    pub fn apply_changes(&mut self, changes: Changes) -> Result<(), ConnectionError> {
        // Add them all before sending, so that they are notified even if the stream has broken.
        for subscription in changes.added.into_iter().filter(|subscription| !subscription.is_released()) {
            self.unanswered.add(Create::Watch(subscription));
        }
        let mut sent = self.send_pending();
        for subscription in changes.removed {
            // A watch that is not created yet is cancelled when its id arrives.
            if let Some(id) = subscription.id().filter(|id| self.is_registered(*id, &subscription)) {
                self.registered.remove(&id);
                sent = sent.and_then(|()| self.open.send(&requests::cancel(id)));
            }
        }
        sent
    }

    /// Compares the subscription too, because an id from an earlier stream may belong to another watch on this one.
    fn is_registered(&self, id: i64, subscription: &Arc<Subscription>) -> bool {
        self.registered.get(&id).is_some_and(|registered| Arc::ptr_eq(registered, subscription))
    }

    /// Sends the create requests that may be sent now.
    fn send_pending(&mut self) -> Result<(), ConnectionError> {
        let is_etcd = self.unanswered.uses_requested_ids();
        while let Some((id, create)) = self.unanswered.next_to_send() {
            let request = match create {
                Create::Watch(subscription) => requests::create(id, subscription, subscription.start_revision),
                Create::Restart(subscription) => requests::create(id, subscription, 0),
                Create::Probe if is_etcd => requests::empty_probe(id, self.open.key.clone()),
                Create::Probe => requests::probe(id, self.open.key.clone()),
            };
            self.waiting_since.get_or_insert_with(clock::now);
            self.open.send(&request)?;
        }
        Ok(())
    }

    /// The response to any create request shows that the stream works in both directions.
    pub fn send_probe(&mut self) -> Result<(), ConnectionError> {
        if self.unanswered.is_empty() {
            self.unanswered.add(Create::Probe);
            self.probed_at = clock::now();
        }
        self.waiting_since.get_or_insert_with(clock::now);
        self.send_pending()
    }

    /// This probe starts no wait, because any number of events may be ahead of its response.
    pub fn probe_beside_events(&mut self, interval: Duration) -> Result<(), ConnectionError> {
        let is_due = self.last_message_at >= self.probed_at + interval && self.unanswered.is_empty();
        // At a grpc-proxy it would hold up new watches, and etcd logs warnings about an expired token.
        if is_due && self.unanswered.uses_requested_ids() && !self.has_rejected_login() {
            self.send_probe()?;
            self.waiting_since = None;
        }
        Ok(())
    }

    /// Since when the probe has been unanswered behind which a new watch waits, if one does.
    pub fn blocked_since(&self) -> Option<Instant> {
        let owes_probe = matches!(self.unanswered.iter().next(), Some(Create::Probe));
        (owes_probe && self.unanswered_watchers().next().is_some()).then_some(self.probed_at)
    }

    pub fn waiting_since(&self) -> Option<Instant> {
        self.waiting_since
    }

    pub fn restart_wait(&mut self) {
        self.probed_at = clock::now();
        self.waiting_since = self.waiting_since.and(Some(self.probed_at));
    }

    pub fn last_message_at(&self) -> Instant {
        self.last_message_at
    }

    /// Whether a message is incomplete, and more of it has arrived since the last call.
    pub fn has_message_grown(&mut self) -> bool {
        let partial = (self.open.grpc.incoming.buffered().len(), self.last_message_at);
        std::mem::replace(&mut self.last_partial, partial) != partial && partial.0 > 0
    }

    /// When bytes last arrived, if a transfer is under way behind which a response may wait.
    pub fn busy_at(&mut self) -> Option<Instant> {
        let heard_at = self.open.grpc.heard_at();
        // The buffer does not show the bytes of an incomplete frame, or of a message that is skipped.
        let is_receiving = heard_at > self.last_message_at && clock::since(heard_at) < MIN_CHECK_TIMEOUT;
        if self.has_message_grown() || is_receiving {
            return Some(heard_at);
        }
        self.unanswered_watchers().next().map(|_| self.last_message_at)
    }

    /// A grpc-proxy does not support the request.
    pub fn may_request_progress(&self) -> bool {
        self.unanswered.uses_requested_ids() && self.rounds.may_begin()
    }

    pub fn has_ordered_reports(&self) -> bool {
        self.rounds.is_ordered()
    }

    pub fn registered_watches(&self) -> usize {
        self.registered.len()
    }

    pub fn current_report(&self) -> Option<u64> {
        self.current_report
    }

    /// Whether a report could move a watch to a revision that the store is known to have.
    pub fn can_advance(&self) -> bool {
        let mut positions = self.registered.values().map(|subscription| subscription.position());
        positions.any(|(complete, is_synced)| complete < self.store_revision && (is_synced || self.rounds.is_ordered()))
    }

    pub fn request_progress(&mut self) -> Result<(), ConnectionError> {
        if !self.may_request_progress() {
            return Ok(());
        }
        self.last_round_at = clock::now();
        if self.rounds.is_unanswered() && self.can_advance() {
            let ahead = self.registered.values().filter(|subscription| subscription.begin_restart(self.store_revision));
            ahead.for_each(|subscription| self.unanswered.add(Create::Restart(subscription.clone())));
            self.send_pending()?;
        }
        self.rounds.begin(self.unanswered.next_id(), !self.registered.is_empty() || !self.unanswered.is_empty());
        self.open.send(&requests::progress())
    }

    /// When progress was last requested or reported.
    pub fn last_round_at(&self) -> Instant {
        self.last_round_at
    }

    pub fn last_report_at(&self) -> Instant {
        self.last_report_at
    }

    pub fn has_rejected_login(&self) -> bool {
        self.open.grpc.login.as_ref().is_some_and(|login| login.is_rejected())
    }

    /// Whether the server has asked the client to leave, and no response is under way.
    pub fn can_leave(&self) -> bool {
        self.heeds_go_away && self.open.grpc.channel().is_going_away() && self.is_between_responses()
    }

    /// Whether a balanced client has moved, and the watches can follow. Nothing forces them to, so no compaction may have passed
    /// one: each must just have been reported current, and be able to subscribe again at once.
    pub fn can_follow_client(&self) -> bool {
        let Some(revision) = self.current_report.filter(|_| self.open.grpc.should_move()) else { return false };
        clock::since(self.last_report_at) < MAX_REPORT_AGE
            && self.is_between_responses()
            && self.registered.values().all(|watch| watch.position().0 >= revision && !watch.has_unread_events())
    }

    fn is_between_responses(&self) -> bool {
        self.open.grpc.incoming.is_empty() && !self.is_between_fragments && self.unanswered_watchers().next().is_none()
    }

    /// Whether a large message arrives for a watch that was cancelled. New watches would wait behind all of it.
    pub fn is_clogged(&self) -> bool {
        self.registered.is_empty() && self.open.grpc.incoming.buffered().len() > MAX_SMALL_REQUEST
    }

    /// Whether the reads about the stream take another connection, and so prove nothing about this one.
    pub fn is_alone(&self) -> bool {
        self.open.grpc.channel().free_streams() == 0
    }

    /// Whether no watch waits for its history.
    pub fn is_synced(&self) -> bool {
        self.registered.values().all(|subscription| subscription.position().1)
    }

    fn end_round(&mut self, store_revision: u64) {
        let follows_report = clock::since(self.last_report_at) < MAX_ROUND;
        (self.last_round_at, self.last_report_at, self.current_report) =
            (self.last_message_at, self.last_message_at, None);
        if let Some(report @ (Report::Ordered(revision) | Report::Settled(revision))) = self.rounds.end(store_revision)
        {
            self.current_report = (revision >= store_revision || follows_report).then_some(revision);
            self.registered.values().for_each(|subscription| subscription.on_report(report));
        }
    }

    pub fn store_revision(&self) -> u64 {
        self.store_revision
    }

    pub fn is_own_cluster(&self, cluster_id: u64) -> bool {
        cluster_id == 0 || [0, cluster_id].contains(&self.open.cluster_id)
    }

    /// Records a linearizable read that was sent at this time.
    pub fn on_commit(&mut self, revision: i64, sent_at: Moment) {
        self.store_revision = self.store_revision.max(index(revision));
        self.commits.record(revision, sent_at);
    }

    /// Sends `Unconfirmed` to the mirrors and watchers that the round which began at this time has left behind.
    pub fn review(&self, at: Moment) {
        for subscription in
            self.registered.values().filter(|subscription| subscription.settings.reports != Reports::Changes)
        {
            let complete = subscription.position().0;
            let stuck_reviews = if self.unanswered.uses_requested_ids() { subscription.on_review() } else { 0 };
            let is_due = match subscription.settings.reports {
                Reports::Freshness => self.commits.current_at(complete.cast_signed()) < Some(at),
                _ => {
                    let gap = self.store_revision.saturating_sub(complete).cast_signed();
                    stuck_reviews == 1 && !self.rounds.is_ordered() && (1..=MAX_COMPARED_REVISIONS).contains(&gap)
                }
            };
            if is_due {
                subscription.on_unconfirmed(at, stuck_reviews > 0);
            }
        }
    }

    /// Returns the next response or the end of the stream. A message that exceeds the limit or the available memory is
    /// skipped, and its watch fails.
    pub async fn next(&mut self, limit: usize) -> Result<Next, ConnectionError> {
        loop {
            let next = self.open.grpc.next().await;
            if let Some((id, error)) = self.skipping.take() {
                self.fail(id, error)?;
            }
            let error = match next {
                Err(ConnectionError::TooLarge(_)) => self.too_large(limit),
                Err(ConnectionError::Failed(error)) if error.status() == Status::NoMemory => error,
                next => return next,
            };
            // Without the id, any watch may have lost events, so all of them must start again.
            let Some(id) = self.open.grpc.incoming.head().map(peek_watch_id) else {
                return Err(ConnectionError::Failed(error));
            };
            reach(Branch::WatchMessageIsSkipped);
            self.open.grpc.incoming.skip();
            if self.registered.contains_key(&id) {
                // A `KvWatch` will subscribe again and ask for fragments. etcd does not split the first response of a
                // watch that is created while it is busy sending, so the error waits for the next message. The probe
                // ensures that there is one.
                self.skipping = Some((id, error));
                self.send_probe()?;
            }
        }
    }

    fn too_large(&self, limit: usize) -> Error {
        let text = format!("an event of {} is {}", self.endpoint.url(), over_limit_message(limit));
        Error::new(Status::TooLarge, text)
    }

    fn cancel(&mut self, id: i64) -> Result<(), ConnectionError> {
        self.registered.remove(&id);
        self.open.send(&requests::cancel(id))
    }

    /// Ends one watch with an error.
    fn fail(&mut self, id: i64, error: Error) -> Result<(), ConnectionError> {
        let Some(subscription) = self.registered.remove(&id) else { return Ok(()) };
        subscription.end(SubscriptionEnd::Failed(Arc::new(error.at(self.endpoint.url()))));
        self.open.send(&requests::cancel(id))
    }

    /// Decodes a response and routes it to its subscription.
    pub fn dispatch(&mut self, message: Bytes, config: &Config) -> Result<Heard, ConnectionError> {
        self.last_message_at = clock::now();
        if let Some(envelope) = Envelope::of_events(&message) {
            self.store_revision = self.store_revision.max(index(envelope.revision));
            self.is_between_fragments = envelope.is_fragment;
            self.rounds.on_events(index(envelope.revision));
            let id = envelope.watch_id;
            // The watcher may have left while the response was in flight.
            let Some(subscription) = self.registered.get(&id) else { return Ok(Heard::Events) };
            match subscription.push_message(message, &envelope, config, self.rounds.is_congested()) {
                Ok(Ok(())) => {}
                Ok(Err(TooSlow)) => self.cancel(id)?,
                Err(why) => self.on_decode_error(id, why, subscription.size_limit(config))?,
            }
            return Ok(Heard::Events);
        }
        let limit = response_limit(config);
        match decode::read(message.clone(), limit) {
            Ok(response) => self.on_response(response),
            Err(why) => self.on_decode_error(peek_watch_id(&message), why, limit).map(|()| Heard::Events),
        }
    }

    fn on_decode_error(&mut self, id: i64, why: DecodeError, limit: usize) -> Result<(), ConnectionError> {
        match why {
            DecodeError::Malformed(why) => {
                Err(ConnectionError::Malformed(format!("an answer to a watch that is none: {why}")))
            }
            DecodeError::TooLarge => self.fail(id, self.too_large(limit)),
            DecodeError::Failed(error) => self.fail(id, error),
        }
    }

    /// Handles a response without events.
    fn on_response(&mut self, response: WatchResponse) -> Result<Heard, ConnectionError> {
        let revision = response.header.as_ref().map_or(0, |header| index(header.revision));
        if response.created {
            return self.on_created(response);
        }
        self.store_revision = self.store_revision.max(revision);
        if response.watch_id == ALL_WATCHES {
            self.end_round(revision);
            return Ok(Heard::Alive);
        }
        let Some(subscription) = self.registered.get(&response.watch_id) else { return Ok(Heard::Alive) };
        if response.canceled {
            subscription.end(match response.compact_revision {
                0 => SubscriptionEnd::Interrupted,
                first => SubscriptionEnd::Compacted(index(first)),
            });
            // etcd keeps a compacted watch until it is cancelled, and ignores progress requests meanwhile.
            self.cancel(response.watch_id)?;
            return Ok(Heard::Alive);
        }
        if !response.events.is_empty() {
            return Err(ConnectionError::Malformed("events in an encoding that etcd does not use".to_owned()));
        }
        subscription.on_notification(revision);
        Ok(Heard::Alive)
    }

    /// Handles the response to a create request.
    fn on_created(&mut self, response: WatchResponse) -> Result<Heard, ConnectionError> {
        let id = response.watch_id;
        let resolved = self.unanswered.resolve(id);
        let (requested_id, create) =
            resolved.ok_or_else(|| ConnectionError::Malformed("a watch that nobody has asked for".to_owned()))?;
        self.rounds.on_created(requested_id);
        self.waiting_since = (!self.unanswered.is_empty()).then_some(self.last_message_at);
        let (header, mut evidence) = (response.header.unwrap_or_default(), Heard::Alive);
        if !matches!(&create, Create::Watch(subscription) if subscription.is_echoed_by(&header)) {
            self.store_revision = self.store_revision.max(index(header.revision));
        }
        match (create, response.canceled) {
            (create, true) if refuses_chosen_id(&response.cancel_reason) && self.unanswered.stop_requesting_ids() => {
                self.unanswered.add(create);
            }
            (Create::Watch(subscription), true) => {
                evidence = self.on_refused(subscription, id, &response.cancel_reason)
            }
            (Create::Probe | Create::Restart(_), true) => self
                .open
                .grpc
                .login
                .iter()
                .for_each(|login| login.on_refused_probe(&parse_refusal(&response.cancel_reason))),
            (Create::Watch(subscription), false) if !subscription.is_released() => {
                let endpoint = self.endpoint.clone();
                subscription.on_created(
                    id,
                    header,
                    endpoint,
                    self.commits.clone(),
                    self.last_event.clone(),
                    self.rounds.owed(),
                );
                self.registered.insert(id, subscription);
            }
            (Create::Restart(subscription), false) => self.on_restarted(subscription, id, index(header.revision))?,
            (Create::Probe | Create::Watch(_), false) => self.open.send(&requests::cancel(id))?,
        }
        self.send_pending().map(|()| evidence)
    }

    /// The new watch takes over only if it has missed nothing. Otherwise the store has reached the old one anyway.
    fn on_restarted(&mut self, subscription: Arc<Subscription>, id: i64, revision: u64) -> Result<(), ConnectionError> {
        // The old watch can get its first event after this response was made, and both would bring it.
        let is_ahead = revision.max(subscription.position().0) < subscription.start_revision;
        let is_needed = is_ahead && subscription.id().is_some_and(|old| self.is_registered(old, &subscription));
        if !is_needed {
            return self.open.send(&requests::cancel(id));
        }
        reach(Branch::WatchIsRestartedFromNow);
        let old = subscription.replace_id(id);
        self.registered.insert(id, subscription);
        old.map_or(Ok(()), |old| self.cancel(old))?;
        if self.unanswered.is_empty() { self.request_progress() } else { Ok(()) }
    }

    fn on_refused(&mut self, subscription: Arc<Subscription>, id: i64, reason: &str) -> Heard {
        let refusal = parse_refusal(reason);
        // The limit on logins only prevents a quick loop, so it does not apply to a stream that has lasted.
        let may_log_in_again = self.may_log_in_again || clock::since(self.opened_at) >= STABLE_AFTER;
        if let Some(login) = self.open.grpc.login.as_ref().filter(|_| may_log_in_again) {
            if login.is_outdated(&refusal) {
                subscription.end(SubscriptionEnd::Interrupted);
                return Heard::OutdatedLogin;
            }
            if is_ambiguous(id, login) {
                self.ambiguous = Some((subscription, refusal));
                return Heard::Alive;
            }
        }
        subscription.end(refused_ending(refusal, &self.endpoint));
        Heard::Alive
    }

    /// The refused watch that the caller must explain before it dispatches another response.
    pub fn ambiguous(&self) -> Option<&Subscription> {
        self.ambiguous.as_ref().map(|(subscription, _)| &**subscription)
    }

    /// Ends that watch, by default with its refusal.
    pub fn end_ambiguous(&mut self, ending: Option<SubscriptionEnd>) {
        if let Some((subscription, refusal)) = self.ambiguous.take() {
            subscription.end(ending.unwrap_or_else(|| refused_ending(refusal, &self.endpoint)));
        }
    }

    /// Ends every subscription on the stream.
    pub fn end(&mut self, ending: &SubscriptionEnd) {
        let registered = std::mem::take(&mut self.registered).into_values();
        let ambiguous = self.ambiguous.take().map(|(subscription, _)| subscription);
        let watch = |create| if let Create::Watch(subscription) = create { Some(subscription) } else { None };
        let others = self.unanswered.drain().filter_map(watch).chain(ambiguous).chain(self.held_back.drain(..));
        registered.chain(others).for_each(|subscription| subscription.end(ending.clone()));
    }
}

/// Reads the watch id from the start of a response, which may be truncated.
fn peek_watch_id(response: &[u8]) -> i64 {
    let mut partial = WatchResponse::default();
    drop(partial.merge(response.get(..HEAD_LEN).unwrap_or(response)));
    partial.watch_id
}

/// However the task ends, no watcher is left waiting for it.
impl Drop for Stream {
    fn drop(&mut self) {
        self.end(&SubscriptionEnd::Closed);
    }
}
