//! One watcher's slot on the watch stream: the keys it watches and the queue of its updates.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::Notify;

use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory;
use crate::net::grpc::status::Refusal;
use crate::v3::messages::{ResponseHeader, WatchResponse};

/// The limits of a slot's queue. A watcher that exceeds them loses its slot, so that it does not delay the others. They
/// are generous because etcd then has to resend what was dropped. An empty queue accepts a response of any size.
const MAX_UPDATES: usize = 1024;
const MAX_WEIGHT: usize = 16 << 20;

const MAX_MERGED_EVENTS: usize = 64;

/// etcd sends a watch at most this many revisions of history at once, so a smaller batch is the last.
const HISTORY_BATCH: usize = 1000;

/// A member reads this many revisions of history in less than the interval between two progress requests.
const SHORT_HISTORY: u64 = 100_000;

/// A slot lasts until the stream ends or drops the watch. The watcher then registers a new one from its position.
pub struct WatchSlot {
    /// The range of v3 keys to watch.
    pub keys: Range<Bytes>,
    /// 0 means from now on.
    pub start_revision: u64,
    /// The time within which a stopped member must be noticed. None disables the checks.
    pub idle_timeout: Option<Duration>,
    state: Mutex<SlotState>,
    notify: Notify,
}

#[derive(Default)]
struct SlotState {
    queue: VecDeque<SlotUpdate>,
    weight: usize,
    /// The watch id on the stream.
    id: Option<i64>,
    /// The store's revision at the last progress request.
    store_revision: u64,
    /// All events up to this revision have arrived.
    complete: u64,
    /// Whether the member had no more history to send at its last response. Until then the watch's position is unknown.
    has_caught_up: bool,
    /// The number of events so far in a fragmented response.
    fragment_events: usize,
    /// Set once the watcher has given the slot up.
    is_released: bool,
}

/// A message from the stream to a watcher.
pub enum SlotUpdate {
    /// A member has created the watch. Events after the header's revision will follow.
    Created(ResponseHeader, Arc<Endpoint>),
    Events(WatchResponse),
    /// The last update of the slot.
    Ended(SlotEnd),
}

#[derive(Clone)]
pub enum SlotEnd {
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

impl WatchSlot {
    pub fn new(keys: Range<Bytes>, start_revision: u64, idle_timeout: Option<Duration>) -> WatchSlot {
        let (state, notify) = (Mutex::default(), Notify::new());
        WatchSlot { keys, start_revision, idle_timeout, state, notify }
    }

    /// Waits for the next update. Only the watcher calls this.
    pub async fn next(&self) -> SlotUpdate {
        loop {
            if let Some(update) = self.pop() {
                return update;
            }
            self.notify.notified().await;
        }
    }

    fn pop(&self) -> Option<SlotUpdate> {
        let mut state = self.state();
        let mut update = state.queue.pop_front()?;
        // Merge a burst of responses, so that the watcher can query their leases together.
        while let (SlotUpdate::Events(first), Some(SlotUpdate::Events(next))) = (&mut update, state.queue.front_mut())
            && first.events.len() < MAX_MERGED_EVENTS
            && memory::reserve(&mut first.events, next.events.len(), "events").is_ok()
        {
            first.events.append(&mut next.events);
            first.fragment = next.fragment;
            state.queue.pop_front();
        }
        state.weight = state.weight.saturating_sub(update.weight());
        if state.queue.is_empty() {
            // Otherwise the queue would keep the capacity of its largest burst.
            state.queue = VecDeque::new();
        }
        Some(update)
    }

    /// Records that the member has created the watch with this id.
    pub fn on_created(&self, id: i64, header: ResponseHeader, endpoint: &Arc<Endpoint>) {
        let mut state = self.state();
        state.id = Some(id);
        let now = u64::try_from(header.revision).unwrap_or(0);
        state.has_caught_up = self.start_revision == 0 || now.saturating_sub(self.start_revision) < SHORT_HISTORY;
        drop(state);
        self.push(SlotUpdate::Created(header, endpoint.clone()));
    }

    /// Queues events. If the queue is full, ends the slot with `SlotEnd::TooSlow` instead.
    pub fn push_events(&self, response: WatchResponse) -> Result<(), TooSlow> {
        let (count, is_unfinished) = (response.events.len(), response.fragment);
        let update = SlotUpdate::Events(response);
        let mut state = self.state();
        let count = state.fragment_events.saturating_add(count);
        state.fragment_events = if is_unfinished { count } else { 0 };
        state.has_caught_up = !is_unfinished && count < HISTORY_BATCH;
        let has_room = state.has_room_for(update.weight());
        drop(state);
        if has_room {
            self.push(update);
            return Ok(());
        }
        self.end(SlotEnd::TooSlow);
        Err(TooSlow)
    }

    pub fn end(&self, ending: SlotEnd) {
        self.push(SlotUpdate::Ended(ending));
    }

    fn push(&self, update: SlotUpdate) {
        let mut state = self.state();
        state.weight = state.weight.saturating_add(update.weight());
        state.queue.push_back(update);
        drop(state);
        self.notify.notify_one();
    }

    /// Records a progress notification for this watch, which is ordered with its events: all up to `revision` have
    /// arrived.
    pub fn on_watch_progress(&self, revision: u64) {
        let mut state = self.state();
        state.complete = state.complete.max(revision);
        state.has_caught_up = true;
    }

    /// Records the response to a progress request. Before etcd 3.4.25 and 3.5.8 it can precede earlier events, and is
    /// sent even while a watch still reads history. So only a watch that has caught up advances, and only to the
    /// revision of the previous response.
    pub fn on_stream_progress(&self, revision: u64) {
        let mut state = self.state();
        if state.has_caught_up {
            state.complete = state.complete.max(state.store_revision);
        }
        state.store_revision = revision;
    }

    /// The revision up to which all events have arrived.
    pub fn complete_until(&self) -> u64 {
        self.state().complete
    }

    /// Gives the slot up and discards its queue.
    pub fn release(&self) {
        let mut state = self.state();
        state.is_released = true;
        (state.queue, state.weight) = (VecDeque::new(), 0);
    }

    pub fn is_released(&self) -> bool {
        self.state().is_released
    }

    pub fn id(&self) -> Option<i64> {
        self.state().id
    }

    fn state(&self) -> MutexGuard<'_, SlotState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl SlotState {
    /// Also reserves room for a later `SlotEnd::TooSlow`.
    fn has_room_for(&mut self, weight: usize) -> bool {
        let fits = self.queue.len() < MAX_UPDATES && self.weight.saturating_add(weight) <= MAX_WEIGHT;
        (fits || self.queue.is_empty()) && self.queue.try_reserve(2).is_ok()
    }
}

impl SlotUpdate {
    fn weight(&self) -> usize {
        let SlotUpdate::Events(response) = self else { return 0 };
        let length = |bytes: &Bytes| bytes.len();
        let kvs = response.events.iter().flat_map(|event| [&event.kv, &event.prev_kv]).flatten();
        kvs.map(|kv| length(&kv.key).saturating_add(length(&kv.value)).saturating_add(200)).sum()
    }
}

/// The shortest idle timeout of the slots that are not released.
pub fn shortest_idle_timeout<'a>(watchers: impl Iterator<Item = &'a Arc<WatchSlot>>) -> Option<Duration> {
    watchers.filter(|watcher| !watcher.is_released()).filter_map(|watcher| watcher.idle_timeout).min()
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;
    use crate::net::url::Url;
    use crate::rt::park::wait_until;
    use crate::v3::messages::{Event, KeyValue};

    fn slot() -> WatchSlot {
        WatchSlot::new(Bytes::new()..Bytes::new(), 0, None)
    }

    fn events(bytes: usize) -> WatchResponse {
        let kv = KeyValue { value: vec![0; bytes].into(), ..Default::default() };
        WatchResponse { events: vec![Event { kv: Some(kv), ..Default::default() }], ..Default::default() }
    }

    fn next(slot: &WatchSlot) -> Option<SlotUpdate> {
        wait_until(slot.next(), Some(Instant::now()))
    }

    #[test]
    fn a_watcher_that_takes_nothing_hears_behind_all_that_waits_that_it_was_too_slow() {
        for (bytes, limit) in [(0, MAX_UPDATES), (MAX_WEIGHT / 2, 1), (2 * MAX_WEIGHT, 1)] {
            let slot = slot();
            let taken = std::iter::from_fn(|| slot.push_events(events(bytes)).ok()).count();
            assert_eq!(taken, limit, "of {bytes} bytes");
            let mut events = 0;
            let ending = loop {
                match next(&slot) {
                    Some(SlotUpdate::Events(response)) => events += response.events.len(),
                    ending => break ending,
                }
            };
            assert!(events == taken && matches!(ending, Some(SlotUpdate::Ended(SlotEnd::TooSlow))));
            assert!(next(&slot).is_none());
        }
    }

    fn created_slot(start_revision: u64, now: i64) -> WatchSlot {
        let slot = WatchSlot::new(Bytes::new()..Bytes::new(), start_revision, None);
        let endpoint = Arc::new(Url::parse("http://127.0.0.1:1").map(Endpoint::new).expect("an endpoint"));
        slot.on_created(7, ResponseHeader { revision: now, ..Default::default() }, &endpoint);
        slot
    }

    /// The position of a watch after two progress responses.
    fn complete_until(slot: &WatchSlot) -> u64 {
        [500_000, 600_000].into_iter().for_each(|revision| slot.on_stream_progress(revision));
        slot.complete_until()
    }

    #[test]
    fn a_quiet_watch_moves_to_where_the_store_was_one_question_ago() {
        for start_revision in [0, 399_000, 400_001] {
            let slot = created_slot(start_revision, 400_000);
            slot.on_stream_progress(400_010);
            assert_eq!(slot.complete_until(), 0, "an event of before may still be on its way");
            assert_eq!(complete_until(&slot), 500_000);
            slot.on_watch_progress(650_000);
            slot.on_watch_progress(640_000);
            assert_eq!(slot.complete_until(), 650_000);
        }
    }

    #[test]
    fn a_watch_moves_only_when_it_has_read_its_history() {
        let slot = created_slot(1, 400_000);
        assert_eq!(complete_until(&slot), 0, "the first events may take a while to be found");
        let response = |count, fragment| WatchResponse { events: vec![Event::default(); count], fragment, ..events(0) };
        for response in [response(HISTORY_BATCH, false), response(900, true)] {
            slot.push_events(response).expect("room");
            assert_eq!(complete_until(&slot), 0);
        }
        slot.push_events(response(100, false)).expect("room");
        assert_eq!(complete_until(&slot), 0, "1000 in two parts");
        slot.push_events(response(999, false)).expect("room");
        assert_eq!(complete_until(&slot), 600_000);
    }
}
