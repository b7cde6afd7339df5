//! One watcher's slot on the watch stream: the keys it watches and the queue of its updates.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::Notify;

use super::assembler::Assembler;
use super::commits::{Commits, Moment};
use super::events::Envelope;
use super::progress::{Report, Standing};
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory;
use crate::net::grpc::status::Refusal;
use crate::types::kv::events::Events;
use crate::types::kv::watch::{Reports, WatchSettings};
use crate::v3::decode::{DecodeError, index};
use crate::v3::messages::{ResponseHeader, WatchResponse};

/// The limits of a slot's queue. A watcher that exceeds them loses its slot, so that it does not delay the others. They
/// are generous because etcd then has to resend what was dropped. An empty queue accepts a response of any size.
const MAX_UPDATES: usize = 1024;
const MAX_WEIGHT: usize = 16 << 20;
const MAX_NATIVE_WEIGHT: usize = 8 << 20;

const MAX_MERGED_EVENTS: usize = 64;

/// A slot lasts until the stream ends or drops the watch. The watcher then registers a new one from its position.
pub struct WatchSlot {
    /// The range of v3 keys to watch.
    pub keys: Range<Bytes>,
    /// 0 means from now on.
    pub start_revision: u64,
    /// The time within which a stopped member must be noticed. None disables the checks.
    pub idle_timeout: Option<Duration>,
    pub prev_kv: bool,
    pub skip_puts: bool,
    pub skip_deletes: bool,
    pub wants_fragments: bool,
    pub reports: Reports,
    /// Whether changes are queued as `SlotUpdate::Batch`. The keys API gets `SlotUpdate::Events`.
    pub is_native: bool,
    state: Mutex<SlotState>,
    notify: Notify,
}

#[derive(Default)]
struct SlotState {
    queue: VecDeque<SlotUpdate>,
    weight: usize,
    /// The watch id on the stream.
    id: Option<i64>,
    standing: Standing,
    /// Whether the watch was requested anew, from now on.
    is_restarted: bool,
    assembler: Assembler,
    /// Set once the watcher has given the slot up.
    is_released: bool,
}

/// A message from the stream to a watcher.
pub enum SlotUpdate {
    /// A member has created the watch. Events after the header's revision will follow.
    Created(ResponseHeader, Arc<Endpoint>, Arc<Commits>),
    Events(Box<WatchResponse>),
    Batch(Events),
    /// All events up to this revision have arrived.
    Progress(i64),
    /// The stream has not shown that the watch has all that was committed at this time. A mirror hears this after each
    /// such round, a watcher once if it is stuck.
    Unconfirmed {
        at: Moment,
        /// Whether reports of progress would count for a watch from now on, and do not for this one.
        is_stuck: bool,
    },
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
    /// A slot for the keys API.
    pub fn new(keys: Range<Bytes>, start_revision: u64, idle_timeout: Option<Duration>) -> WatchSlot {
        let settings = WatchSettings { prev_kv: true, idle_timeout, ..WatchSettings::default() };
        WatchSlot { start_revision, is_native: false, ..WatchSlot::native(keys, &settings, true) }
    }

    pub fn native(keys: Range<Bytes>, settings: &WatchSettings, wants_fragments: bool) -> WatchSlot {
        let WatchSettings { after_revision, prev_kv, skip_puts, skip_deletes, idle_timeout, reports, .. } = *settings;
        let start_revision = if after_revision == 0 { 0 } else { index(after_revision) + 1 };
        WatchSlot {
            keys,
            start_revision,
            idle_timeout,
            prev_kv,
            skip_puts,
            skip_deletes,
            wants_fragments,
            reports,
            is_native: true,
            state: Mutex::default(),
            notify: Notify::new(),
        }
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

    /// Records that the member has created the watch with this id. So many reports from before that may still come.
    pub fn on_created(
        &self,
        id: i64,
        header: ResponseHeader,
        endpoint: Arc<Endpoint>,
        commits: Arc<Commits>,
        earlier_reports: u32,
    ) {
        let now = index(header.revision);
        let after = self.start_revision.checked_sub(1).unwrap_or(now);
        let mut state = self.state();
        state.id = Some(id);
        state.standing = Standing::new(after, now, self.skip_puts || self.skip_deletes, earlier_reports);
        state.assembler = Assembler::after(after.cast_signed());
        let revision = if self.is_echoed_by(&header) { 0 } else { header.revision };
        self.push(state, SlotUpdate::Created(ResponseHeader { revision, ..header }, endpoint, commits));
    }

    /// A grpc-proxy that merges a watch with another one names no cluster, and repeats the requested revision. That
    /// says nothing about the store.
    pub fn is_echoed_by(&self, header: &ResponseHeader) -> bool {
        header.cluster_id == 0 && index(header.revision) == self.start_revision
    }

    /// Returns true, once, if the watch starts after this revision.
    pub fn begin_restart(&self, store_revision: u64) -> bool {
        self.start_revision > store_revision && !std::mem::replace(&mut self.state().is_restarted, true)
    }

    /// Returns the previous id.
    pub fn replace_id(&self, id: i64) -> Option<i64> {
        self.state().id.replace(id)
    }

    /// Queues events for the keys API. If the queue is full, ends the slot with `SlotEnd::TooSlow` instead.
    pub fn push_events(&self, response: WatchResponse, is_congested: bool) -> Result<(), TooSlow> {
        let WatchResponse { watch_id, fragment: is_fragment, .. } = response;
        let (revision, event_count) = (response.header.unwrap_or_default().revision, response.events.len());
        let last = response.events.last().and_then(|event| event.kv.as_ref()).map_or(0, |kv| kv.mod_revision);
        let mut state = self.state();
        state.standing.on_events(&Envelope { watch_id, revision, is_fragment, event_count }, last, is_congested);
        self.push_if_room(state, SlotUpdate::Events(Box::new(response)))
    }

    /// Like `push_events`, for the message of a native watch.
    pub fn push_message(
        &self,
        message: Bytes,
        envelope: &Envelope,
        config: &Config,
        is_congested: bool,
    ) -> Result<Result<(), TooSlow>, DecodeError> {
        let mut state = self.state();
        let batch = state.assembler.add(message, envelope, self.prev_kv, config)?;
        state.standing.on_events(envelope, batch.as_ref().map_or(0, |batch| batch.revision), is_congested);
        Ok(batch.map_or(Ok(()), |batch| self.push_if_room(state, SlotUpdate::Batch(batch))))
    }

    fn push_if_room(&self, mut state: MutexGuard<'_, SlotState>, update: SlotUpdate) -> Result<(), TooSlow> {
        let weight = state.weight.saturating_add(update.weight());
        let fits = match self.is_native {
            true => weight <= MAX_NATIVE_WEIGHT,
            false => weight <= MAX_WEIGHT && state.queue.len() < MAX_UPDATES,
        };
        let is_first = state.weight == 0 && (self.is_native || state.queue.len() < MAX_UPDATES);
        // Also reserves room for the reports and the end that may follow.
        if (fits || is_first) && state.queue.try_reserve(4).is_ok() {
            self.push(state, update);
            return Ok(());
        }
        drop(state);
        self.end(SlotEnd::TooSlow);
        Err(TooSlow)
    }

    pub fn end(&self, ending: SlotEnd) {
        let mut state = self.state();
        state.assembler = Assembler::default();
        self.push(state, SlotUpdate::Ended(ending));
    }

    fn push(&self, mut state: MutexGuard<'_, SlotState>, update: SlotUpdate) {
        state.weight = state.weight.saturating_add(update.weight());
        state.queue.push_back(update);
        drop(state);
        self.notify.notify_one();
    }

    /// Records a progress notification for this one watch.
    pub fn on_notification(&self, revision: u64) {
        self.advance(|standing| standing.on_notification(revision));
    }

    pub fn on_report(&self, report: Report) {
        self.advance(|standing| standing.on_report(report));
    }

    /// Reports do not pile up for a watcher that nobody reads.
    fn advance(&self, new_position: impl FnOnce(&mut Standing) -> Option<u64>) {
        let mut state = self.state();
        if let Some(revision) = new_position(&mut state.standing) {
            if matches!(state.queue.back(), Some(SlotUpdate::Progress(_))) {
                state.queue.pop_back();
            }
            self.push(state, SlotUpdate::Progress(revision.cast_signed()));
        }
    }

    /// The revision up to which all events have arrived, and whether the watch is known to be synced.
    pub fn standing(&self) -> (u64, bool) {
        let standing = &self.state().standing;
        (standing.complete(), standing.is_synced())
    }

    /// See `Standing::on_review`.
    pub fn on_review(&self) -> u32 {
        self.state().standing.on_review()
    }

    pub fn on_unconfirmed(&self, at: Moment, is_stuck: bool) {
        let state = self.state();
        if state.queue.len() < MAX_UPDATES / 2 {
            self.push(state, SlotUpdate::Unconfirmed { at, is_stuck });
        }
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

impl SlotUpdate {
    fn weight(&self) -> usize {
        let response = match self {
            SlotUpdate::Events(response) => response,
            SlotUpdate::Batch(events) => return events.weight(),
            _ => return 0,
        };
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
            let taken = std::iter::from_fn(|| slot.push_events(events(bytes), false).ok()).count();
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
}
