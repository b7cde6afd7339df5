//! One watch on one stream: the keys that it watches, and the queue of its updates.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::Notify;

use super::commits::{Commits, Moment};
use super::events::{Assembler, Envelope, EventDecoder};
use super::last_event::LastEvent;
use super::position::{Report, WatchPosition};
use super::requests::response_limit;
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::key_value::Entry;
use crate::common::mutex::{Mutex, MutexGuard};
use crate::net::grpc::status::Refusal;
use crate::types::kv::events::{Chunk, Events};
use crate::types::kv::options::{Front, WatchSettings};
use crate::v3::wire::decode::{DecodeError, index};
use crate::v3::wire::messages::ResponseHeader;

/// The limits of a subscription's queue. A watcher that exceeds them loses its subscription, so that it does not delay
/// the others. They are generous because etcd then has to resend what was dropped. An empty queue accepts a batch of
/// any size.
const MAX_KEYS_UPDATES: usize = 1024;
const MAX_KEYS_WEIGHT: usize = 16 << 20;
const MAX_KV_WEIGHT: usize = 8 << 20;

/// A watcher with this many unread updates is not told again that it is unconfirmed.
const MAX_UPDATES_BEFORE_UNCONFIRMED: usize = 512;

/// What the keys API counts for a key-value besides its key and value.
const KEY_VALUE_WEIGHT: usize = 200;

/// The lowest limit for the memory of one revision. A delete of a range can be far larger than any request.
const MIN_REVISION_LIMIT: usize = 64 << 20;

/// A subscription lasts until the stream ends or drops the watch. The watcher then registers a new one from its
/// position.
pub struct Subscription {
    /// The range of v3 keys to watch.
    pub keys: Range<Bytes>,
    /// The revision to request from etcd. 0 means from now on. Events before that of the settings are dropped.
    pub start_revision: u64,
    pub settings: WatchSettings,
    pub wants_fragments: bool,
    state: Mutex<State>,
    notify: Notify,
}

#[derive(Default)]
struct State {
    /// Each update with its share of `weight`.
    queue: VecDeque<(SubscriptionUpdate, usize)>,
    weight: usize,
    /// The watch id on the stream.
    id: Option<i64>,
    position: WatchPosition,
    /// Whether the watch was requested anew, from now on.
    is_restarted: bool,
    assembler: Assembler,
    /// Set once the watcher has given the subscription up.
    is_released: bool,
}

/// A message from the stream to a watcher.
pub enum SubscriptionUpdate {
    /// A member has created the watch. Events after the header's revision will follow.
    Created(ResponseHeader, Arc<Endpoint>, Arc<Commits>, Arc<LastEvent>),
    /// Whole revisions, none of them twice. The keys API also gets empty batches.
    Batch {
        events: Events,
        /// 0 if the server does not tell.
        cluster_id: u64,
    },
    /// All events up to this revision have arrived.
    Progress(i64),
    /// A round of progress has not shown that the watch has everything that was committed at `at`. A mirror gets this
    /// after each such round, a watcher once if it is stuck.
    Unconfirmed {
        at: Moment,
        /// Whether the watch is quiet and not known to be synced. Reports of progress then do not advance it, but would
        /// advance a new watch from now on.
        is_stuck: bool,
    },
    /// The last update of the subscription.
    Ended(SubscriptionEnd),
}

impl SubscriptionUpdate {
    /// The revision up to which it shows that there has been no event since the previous update.
    pub fn quiet_through(&self) -> Option<i64> {
        match self {
            SubscriptionUpdate::Batch { events, .. } => {
                events.iter().next().map(|first| first.entry.mod_revision.saturating_sub(1))
            }
            SubscriptionUpdate::Progress(revision) => Some(*revision),
            _ => None,
        }
    }
}

#[derive(Clone)]
pub enum SubscriptionEnd {
    /// The stream broke or lost its member.
    Interrupted,
    /// The queue overflowed.
    TooSlow,
    /// The next events were compacted. The history begins at this revision.
    Compacted(u64),
    /// An error for the reader. Shared, because thousands of watchers may receive it.
    Failed(Arc<Error>),
    /// etcd has refused the watch, or the login for it. The watcher may word the error for its own API.
    Refused(Arc<(Refusal, Error)>),
    /// The keeper is gone, so the watch cannot be registered again.
    Closed,
}

/// The watcher's queue is full.
#[derive(Debug, PartialEq, Eq)]
pub struct TooSlow;

impl Subscription {
    pub fn new(keys: Range<Bytes>, settings: &WatchSettings, wants_fragments: bool) -> Subscription {
        let start_revision = match (settings.after_revision, settings.start_revision) {
            (0, _) => 0,
            // Revision 1 has no events, but only a watch from there hears of a compaction at 2.
            (1, 1) => 1,
            _ => index(settings.after_revision) + 1,
        };
        Subscription {
            keys,
            start_revision,
            settings: *settings,
            wants_fragments,
            state: Mutex::default(),
            notify: Notify::new(),
        }
    }

    /// Waits for the next update. Only the watcher calls this.
    pub async fn next(&self) -> SubscriptionUpdate {
        loop {
            if let Some(update) = self.state.lock().pop() {
                return update;
            }
            self.notify.notified().await;
        }
    }

    /// Takes the next update if it is a batch that has already arrived.
    pub fn next_ready_batch(&self) -> Option<Events> {
        let mut state = self.state.lock();
        let (SubscriptionUpdate::Batch { events, .. }, _) = state.queue.front_mut()? else { return None };
        let events = std::mem::take(events);
        state.pop();
        Some(events)
    }

    /// Records that the member has created the watch with this id. `earlier_reports` counts the reports of progress
    /// that were requested before and may still arrive.
    pub fn on_created(
        &self,
        id: i64,
        header: ResponseHeader,
        endpoint: Arc<Endpoint>,
        commits: Arc<Commits>,
        last_event: Arc<LastEvent>,
        earlier_reports: u32,
    ) {
        let now = index(header.revision);
        let after = self.start_revision.checked_sub(1).unwrap_or(now);
        let mut state = self.state.lock();
        state.id = Some(id);
        state.position = WatchPosition::new(after, now, self.settings.has_filter(), earlier_reports);
        state.assembler =
            Assembler::after(i64::try_from(after).unwrap_or(i64::MAX).max(self.settings.start_revision - 1));
        let revision = if self.is_echoed_by(&header) { 0 } else { header.revision };
        let header = ResponseHeader { revision, ..header };
        self.push(state, SubscriptionUpdate::Created(header, endpoint, commits, last_event), 0);
    }

    /// A grpc-proxy that merges a watch with another one names no cluster, and repeats the requested revision. That
    /// says nothing about the store.
    pub fn is_echoed_by(&self, header: &ResponseHeader) -> bool {
        header.cluster_id == 0 && index(header.revision) == self.start_revision
    }

    /// Whether to request the watch anew from now on, because it starts after the store's revision. True only once.
    pub fn begin_restart(&self, store_revision: u64) -> bool {
        self.start_revision > store_revision && !std::mem::replace(&mut self.state.lock().is_restarted, true)
    }

    /// Returns the previous id.
    pub fn replace_id(&self, id: i64) -> Option<i64> {
        self.state.lock().id.replace(id)
    }

    /// Decodes a message with events, and queues the revisions that it completes. If the queue is full, ends the
    /// subscription with `SubscriptionEnd::TooSlow` instead.
    pub fn push_message(
        &self,
        message: Bytes,
        envelope: &Envelope,
        config: &Config,
        is_congested: bool,
    ) -> Result<Result<(), TooSlow>, DecodeError> {
        let mut state = self.state.lock();
        let chunk = self.decode(message, envelope.event_count, &state.assembler, config)?;
        // The keys API counts each message as it arrives, or a slow reader would collect a revision of any size.
        let message_weight = (self.settings.front == Front::Keys).then(|| keys_weight(&chunk));
        let batch = state.assembler.add(chunk, envelope.is_fragment).map_err(DecodeError::Failed)?;
        state.position.on_events(envelope, batch.as_ref().map_or(0, |batch| batch.revision), is_congested);
        let Some(weight) = message_weight.or_else(|| batch.as_ref().map(Events::weight)) else { return Ok(Ok(())) };
        // Also reserves room for the reports and the end that may follow.
        if !self.has_room(&state, weight) || state.queue.try_reserve(4).is_err() {
            drop(state);
            self.end(SubscriptionEnd::TooSlow);
            return Ok(Err(TooSlow));
        }
        let update = SubscriptionUpdate::Batch { events: batch.unwrap_or_default(), cluster_id: envelope.cluster_id };
        self.push(state, update, weight);
        Ok(Ok(()))
    }

    fn decode(
        &self,
        message: Bytes,
        count: usize,
        assembler: &Assembler,
        config: &Config,
    ) -> Result<Chunk, DecodeError> {
        let (namespace, event_weight, earlier_weight) = match self.settings.front {
            Front::Keys => (&[][..], KEY_VALUE_WEIGHT, 0),
            Front::Kv => (config.namespace.prefix(), size_of::<Entry>(), assembler.unfinished_weight()),
        };
        if count.saturating_mul(event_weight).saturating_add(earlier_weight) > self.size_limit(config) {
            return Err(DecodeError::TooLarge);
        }
        let WatchSettings { prev_kv, skip_puts, skip_deletes, .. } = self.settings;
        EventDecoder { namespace, prev_kv, after_revision: assembler.complete(), skip_puts, skip_deletes }
            .decode(message, count)
    }

    /// The limit that `DecodeError::TooLarge` from `push_message` refers to.
    pub fn size_limit(&self, config: &Config) -> usize {
        match self.settings.front {
            Front::Keys => response_limit(config),
            Front::Kv => config.max_body.max(MIN_REVISION_LIMIT),
        }
    }

    fn has_room(&self, state: &State, weight: usize) -> bool {
        let (max_updates, max_weight) = match self.settings.front {
            Front::Keys => (MAX_KEYS_UPDATES, MAX_KEYS_WEIGHT),
            Front::Kv => (usize::MAX, MAX_KV_WEIGHT),
        };
        state.queue.len() < max_updates && (state.weight == 0 || state.weight.saturating_add(weight) <= max_weight)
    }

    pub fn end(&self, ending: SubscriptionEnd) {
        let mut state = self.state.lock();
        state.assembler = Assembler::default();
        self.push(state, SubscriptionUpdate::Ended(ending), 0);
    }

    fn push(&self, mut state: MutexGuard<'_, State>, update: SubscriptionUpdate, weight: usize) {
        state.weight = state.weight.saturating_add(weight);
        state.queue.push_back((update, weight));
        drop(state);
        self.notify.notify_one();
    }

    /// Records a progress notification for this one watch.
    pub fn on_notification(&self, revision: u64) {
        self.advance(|position| position.on_notification(revision));
    }

    pub fn on_report(&self, report: Report) {
        self.advance(|position| position.on_report(report));
    }

    /// A report replaces an unread one, so that they do not pile up for a watcher that nobody reads.
    fn advance(&self, new_position: impl FnOnce(&mut WatchPosition) -> Option<u64>) {
        let mut state = self.state.lock();
        if let Some(revision) = new_position(&mut state.position) {
            if matches!(state.queue.back(), Some((SubscriptionUpdate::Progress(_), _))) {
                state.queue.pop_back();
            }
            self.push(state, SubscriptionUpdate::Progress(revision.cast_signed()), 0);
        }
    }

    pub fn has_unread_events(&self) -> bool {
        self.state.lock().weight > 0
    }

    /// The revision up to which all events have arrived, and whether the watch is known to be synced.
    pub fn position(&self) -> (u64, bool) {
        let position = &self.state.lock().position;
        (position.complete(), position.is_synced())
    }

    /// See `WatchPosition::on_review`.
    pub fn on_review(&self) -> u32 {
        self.state.lock().position.on_review()
    }

    pub fn on_unconfirmed(&self, at: Moment, is_stuck: bool) {
        let state = self.state.lock();
        if state.queue.len() < MAX_UPDATES_BEFORE_UNCONFIRMED {
            self.push(state, SubscriptionUpdate::Unconfirmed { at, is_stuck }, 0);
        }
    }

    /// Gives the subscription up and discards its queue.
    pub fn release(&self) {
        let mut state = self.state.lock();
        state.is_released = true;
        (state.queue, state.weight) = (VecDeque::new(), 0);
    }

    pub fn keys_len(&self) -> usize {
        self.keys.start.len().saturating_add(self.keys.end.len())
    }

    pub fn is_released(&self) -> bool {
        self.state.lock().is_released
    }

    pub fn id(&self) -> Option<i64> {
        self.state.lock().id
    }
}

impl State {
    fn pop(&mut self) -> Option<SubscriptionUpdate> {
        let (update, weight) = self.queue.pop_front()?;
        self.weight = self.weight.saturating_sub(weight);
        if self.queue.is_empty() {
            // Otherwise the queue would keep the capacity of its largest burst.
            self.queue = VecDeque::new();
        }
        Some(update)
    }
}

fn keys_weight(chunk: &Chunk) -> usize {
    let entries = chunk.iter().flat_map(|event| [Some(event.entry), event.previous]).flatten();
    entries.map(|entry| entry.key.len as usize + entry.value.len as usize + KEY_VALUE_WEIGHT).sum()
}

/// The shortest idle timeout of the subscriptions that are not released.
pub fn shortest_idle_timeout<'a>(subscriptions: impl Iterator<Item = &'a Arc<Subscription>>) -> Option<Duration> {
    subscriptions.filter(|one| !one.is_released()).filter_map(|one| one.settings.idle_timeout).min()
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use prost::Message;

    use super::*;
    use crate::rt::park::wait_until;
    use crate::v3::wire::messages::{Event, KeyValue, WatchResponse};

    const MIB: usize = 1 << 20;

    fn of(front: Front) -> Subscription {
        Subscription::new(Bytes::new()..Bytes::new(), &WatchSettings { front, ..WatchSettings::default() }, true)
    }

    /// Passes it a message with one put of this many bytes.
    fn put(
        subscription: &Subscription,
        mod_revision: i64,
        bytes: usize,
        fragment: bool,
    ) -> Result<Result<(), TooSlow>, DecodeError> {
        let kv = KeyValue { key: "k".into(), value: vec![0; bytes].into(), mod_revision, ..KeyValue::default() };
        let events = vec![Event { kv: Some(kv), ..Event::default() }];
        let message = WatchResponse { events, fragment, ..WatchResponse::default() }.encode_to_vec();
        let (envelope, mut config) = (Envelope::of_events(&message).expect("events"), Config::default());
        config.set_max_body(1).expect("a limit");
        subscription.push_message(message.into(), &envelope, &config, false)
    }

    fn next(subscription: &Subscription) -> Option<SubscriptionUpdate> {
        wait_until(subscription.next(), Some(Instant::now()))
    }

    #[test]
    fn a_watcher_that_reads_nothing_is_dropped_and_still_gets_what_was_queued() {
        for (front, bytes, limit) in [
            (Front::Keys, 0, 1024),
            (Front::Keys, MIB, 15),
            (Front::Keys, 8 * MIB, 1),
            (Front::Keys, 32 * MIB, 1),
            (Front::Kv, MIB, 7),
            (Front::Kv, 32 * MIB, 1),
        ] {
            let subscription = of(front);
            let taken = (1..)
                .take_while(|revision| put(&subscription, *revision, bytes, false).expect("valid").is_ok())
                .count();
            assert_eq!(taken, limit, "of {bytes} bytes");
            assert_eq!(
                std::iter::from_fn(|| subscription.next_ready_batch()).map(|batch| batch.len()).sum::<usize>(),
                taken
            );
            assert!(
                matches!(next(&subscription), Some(SubscriptionUpdate::Ended(SubscriptionEnd::TooSlow)))
                    && next(&subscription).is_none()
            );
        }
    }

    #[test]
    fn a_revision_that_never_ends_is_refused_at_the_limit() {
        let subscription = of(Front::Kv);
        let accepted = (0..100).take_while(|_| matches!(put(&subscription, 7, MIB, true), Ok(Ok(()))));
        assert_eq!(accepted.count(), MIN_REVISION_LIMIT / MIB);
    }

    #[test]
    fn the_keys_api_takes_a_revision_of_any_size_but_only_while_its_watcher_reads() {
        let idle = of(Front::Keys);
        assert_eq!((0..100).take_while(|_| put(&idle, 7, MIB, true).expect("valid").is_ok()).count(), 15);

        let reading = of(Front::Keys);
        for _ in 0..70 {
            assert_eq!(put(&reading, 7, MIB, true).expect("valid"), Ok(()));
            assert_eq!(reading.next_ready_batch().expect("a batch").len(), 0);
        }
        assert_eq!([7, 8].map(|revision| put(&reading, revision, 0, false).expect("valid")), [Ok(()), Ok(())]);
        assert_eq!([(); 2].map(|()| reading.next_ready_batch().expect("a batch").len()), [71, 1]);
    }
}
