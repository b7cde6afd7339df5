//! What the task of a watcher has received and the application has not taken yet, and who may take it. It does no I/O.
//! Each task has its own limit on what it puts here.

use std::collections::VecDeque;
use std::task::Waker;
use std::time::Instant;

use tokio::sync::Notify;

use super::place::Place;
use super::readers::{Reader, Readers};
use crate::cluster::retry::may_be_starting;
use crate::common::error::{Error, Result};
use crate::common::mutex::{Mutex, MutexGuard};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::value::Receive;

/// The task refills a full inbox once the readers have taken one in so many of its items.
const REFILL_DIVISOR: usize = 16;

pub struct Inbox<T> {
    contents: Mutex<Contents<T>>,
    wakes_readers: Notify,
    wakes_task: Notify,
    wakes_refill: Notify,
}

/// Returns None if the reader has to wait.
pub type PollContents<'a, T> = &'a (dyn Fn(&mut Contents<T>) -> Option<Result<()>> + Sync);

impl<T> Inbox<T> {
    pub fn new(waits_for_ready: bool) -> Inbox<T> {
        let contents = Contents {
            items: VecDeque::new(),
            weight: 0,
            refill_len: 0,
            is_created: false,
            failure: None,
            failures: 0,
            readers: Readers::default(),
            is_awaited: false,
            ready_calls: 0,
            claims: 0,
            first_valid_claim: 0,
            waits_for_ready,
            place: Place::default(),
            pauses_at: None,
            awaits_pause: None,
        };
        Inbox {
            contents: Mutex::new(contents),
            wakes_readers: Notify::new(),
            wakes_task: Notify::new(),
            wakes_refill: Notify::new(),
        }
    }

    /// For whatever nobody waits for.
    pub fn lock(&self) -> MutexGuard<'_, Contents<T>> {
        self.contents.lock()
    }

    /// Makes a change that a reader may be waiting for.
    pub fn fill(&self, change: impl FnOnce(&mut Contents<T>)) {
        change(&mut self.lock());
        self.wakes_readers.notify_waiters();
    }

    /// Makes a change that the task may be waiting for.
    pub fn read<R>(&self, change: impl FnOnce(&mut Contents<T>) -> R) -> R {
        let mut contents = self.lock();
        let result = change(&mut contents);
        let wants_refill = contents.len() <= contents.refill_len;
        drop(contents);
        self.wakes_task.notify_one();
        if wants_refill {
            self.wakes_refill.notify_one();
        }
        result
    }

    /// Lets the task wait for room. With `until`, each item of a backlog would cost two switches between threads.
    pub async fn until_room(&self, has_room: impl Fn(&Contents<T>) -> bool) {
        loop {
            {
                let mut contents = self.lock();
                if has_room(&contents) {
                    return;
                }
                contents.refill_len = contents.len() - contents.len().div_ceil(REFILL_DIVISOR);
            }
            self.wakes_refill.notified().await;
        }
    }

    /// Lets the task wait for the readers.
    pub async fn until(&self, condition: impl Fn(&Contents<T>) -> bool) {
        while !condition(&self.lock()) {
            self.wakes_task.notified().await;
        }
    }

    /// Lets a reader wait until `poll` has a result.
    pub async fn wait(&self, poll: PollContents<'_, T>) -> Result<()> {
        loop {
            // Created first, so that it sees a change that follows the poll.
            let changed = self.wakes_readers.notified();
            if let Some(result) = self.read(poll) {
                return result;
            }
            changed.await;
        }
    }
}

pub struct Contents<T> {
    items: VecDeque<Queued<T>>,
    weight: usize,
    /// The number of items at which the readers wake a task that waits for room.
    refill_len: usize,
    /// Whether etcd has accepted the watch at least once.
    pub is_created: bool,
    /// The last failure since the watch last worked. It comes after the items.
    failure: Option<Failure>,
    /// The number of failures so far.
    failures: u64,
    pub readers: Readers,
    is_awaited: bool,
    /// The number of calls that wait for `is_created`.
    pub ready_calls: usize,
    /// The number of futures that are ready and have not been taken.
    claims: usize,
    /// The claims of earlier calls are void.
    first_valid_claim: u64,
    /// Whether calls wait through an outage. A callback still hears of it.
    waits_for_ready: bool,
    /// How far the application has read. Like the two fields below, it serves only the keys API.
    pub place: Place,
    /// When the watch pauses, unless a reader comes first.
    pauses_at: Option<Instant>,
    /// The task, to be woken when that time is set.
    awaits_pause: Option<Waker>,
}

pub struct Queued<T> {
    pub item: T,
    pub added_at: Instant,
    weight: usize,
}

struct Failure {
    error: Error,
    is_final: bool,
    is_reported: bool,
}

/// The side of the task that follows the keys.
impl<T> Contents<T> {
    pub fn add(&mut self, item: T, weight: usize) {
        self.weight = self.weight.saturating_add(weight);
        self.items.push_back(Queued { item, added_at: clock::now(), weight });
        self.failure = None;
    }

    pub fn on_created(&mut self) {
        (self.is_created, self.failure) = (true, None);
    }

    pub fn fail(&mut self, error: Error, is_final: bool) {
        if !self.failure.as_ref().is_some_and(|failure| failure.is_final) {
            self.failures += 1;
            self.failure = Some(Failure { error, is_final, is_reported: false });
        }
    }

    pub fn len(&self) -> usize {
        self.items.len()
    }

    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// The size of the items in bytes.
    pub fn weight(&self) -> usize {
        self.weight
    }

    pub fn items(&self) -> impl Iterator<Item = &T> {
        self.items.iter().map(|queued| &queued.item)
    }

    pub fn discard_items(&mut self) {
        self.items = VecDeque::new();
        self.weight = 0;
    }

    pub fn is_pause_due(&self) -> bool {
        self.pauses_at.is_some_and(|at| at <= clock::now()) && self.is_unused() && self.ready_calls == 0
    }

    /// Returns the time of the pause if that is still to come. `task` is woken when it is set.
    pub fn await_pause(&mut self, task: &Waker) -> Option<Instant> {
        if !self.awaits_pause.as_ref().is_some_and(|known| known.will_wake(task)) {
            self.awaits_pause = Some(task.clone());
        }
        self.pauses_at.filter(|at| *at > clock::now())
    }

    pub fn failure(&self) -> Option<&Error> {
        self.failure.as_ref().map(|failure| &failure.error)
    }

    pub fn unreported_failure(&self) -> Option<&Error> {
        self.failure.as_ref().filter(|failure| !failure.is_reported).map(|failure| &failure.error)
    }

    /// Whether a call is in progress, or a callback has nothing to do.
    pub fn is_awaited(&self) -> bool {
        self.is_awaited || self.ready_calls > 0
    }
}

/// The side of the application.
impl<T> Contents<T> {
    /// Admits one reader at a time, and returns the number of its call. A future leaves the earlier ones their items.
    pub fn enter(&mut self, reader: Reader) -> Result<u64> {
        let keeps_claims = matches!(reader, Reader::Future { .. });
        let call = self.readers.enter(reader)?;
        self.is_awaited = !self.readers.is_callback();
        self.resume();
        if !keeps_claims {
            (self.claims, self.first_valid_claim) = (0, call);
        }
        // The cluster may have recovered since an outage that no call has returned.
        if let Some(failure) = self.failure.as_mut().filter(|failure| failure.is_outage()) {
            failure.is_reported = true;
        }
        Ok(call)
    }

    pub fn leave(&mut self, call: u64) {
        self.readers.leave(call);
        self.is_awaited &= !self.readers.is_empty();
    }

    /// Lets the watch pause at this time, or at an earlier one that is set already.
    pub fn pause_at(&mut self, at: Instant) {
        self.pauses_at = Some(self.pauses_at.map_or(at, |earlier| earlier.min(at)));
        if let Some(task) = self.awaits_pause.take() {
            task.wake();
        }
    }

    /// Ends a pause, or calls it off.
    pub fn resume(&mut self) {
        self.pauses_at = None;
    }

    /// Ok if there is an item to take. None if the reader has to wait.
    pub fn poll(&mut self) -> Option<Result<()>> {
        let result = if self.has_unclaimed_item() { Some(Ok(())) } else { self.due_failure().map(Failure::report) };
        self.is_awaited = result.is_none();
        result
    }

    /// Like `poll`, for a future. Ok gives it a claim, with which `take` returns the item.
    pub fn claim(&mut self, call: u64) -> Option<Result<()>> {
        if !self.readers.is_latest(call) {
            return None;
        }
        if !self.has_unclaimed_item() {
            return self.due_failure().map(Failure::report);
        }
        self.claims += 1;
        Some(Ok(()))
    }

    /// Ends the claim of a call. Returns whether it was valid.
    pub fn end_claim(&mut self, call: u64) -> bool {
        let is_valid = call >= self.first_valid_claim;
        self.claims -= usize::from(is_valid);
        is_valid
    }

    /// Passes the oldest item to `receive`, and returns what that has left of it. The item stays if `receive` fails.
    pub fn take(&mut self, receive: Receive<'_, T>) -> Result<Queued<T>> {
        if let Some(oldest) = self.items.front_mut() {
            receive(&mut oldest.item)?;
        }
        let taken = self.items.pop_front().ok_or_else(|| Error::new(Status::Internal, "a watcher has no event"))?;
        self.weight = self.weight.saturating_sub(taken.weight);
        if self.items.is_empty() {
            // Release the memory that a burst needed.
            self.items = VecDeque::new();
        }
        Ok(taken)
    }

    /// Begins a wait for `poll_created`, and returns its argument.
    pub fn known_failures(&self) -> u64 {
        let is_news = |failure: &Failure| failure.is_final || !(failure.is_reported || failure.is_outage());
        self.failures - u64::from(self.failure.as_ref().is_some_and(is_news))
    }

    /// Ok once etcd has accepted the watch. None if the caller has to wait.
    pub fn poll_created(&mut self, known_failures: u64) -> Option<Result<()>> {
        if self.is_created {
            return Some(Ok(()));
        }
        let failure = self.failure.as_mut().filter(|_| self.failures > known_failures)?;
        failure.is_reported |= self.readers.is_empty();
        (!self.waits_for_ready || !may_be_starting(&failure.error)).then(|| Err(failure.error.clone()))
    }

    /// The error that has ended the watch, once the application has heard of it.
    pub fn final_error(&self) -> Option<&Error> {
        self.failure.as_ref().filter(|failure| failure.is_final && failure.is_reported).map(|failure| &failure.error)
    }

    /// Whether it has no reader and no claim.
    pub fn is_unused(&self) -> bool {
        self.readers.is_empty() && self.claims == 0
    }

    fn has_unclaimed_item(&self) -> bool {
        self.items.len() > self.claims
    }

    /// The failure that the reader has to hear of. One that it waits through counts as reported.
    fn due_failure(&mut self) -> Option<&mut Failure> {
        let failure = self.failure.as_mut().filter(|failure| failure.is_final || !failure.is_reported)?;
        if self.waits_for_ready && !self.readers.is_callback() && may_be_starting(&failure.error) {
            failure.is_reported = true;
            return None;
        }
        Some(failure)
    }
}

impl Failure {
    fn is_outage(&self) -> bool {
        self.error.status() == Status::Cluster
    }

    fn report(&mut self) -> Result<()> {
        self.is_reported = true;
        Err(self.error.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_come_in_order_before_the_failure_and_leave_no_memory_behind() {
        let inbox = Inbox::new(false);
        let mut contents = inbox.lock();
        (0..1000).for_each(|number| contents.add(number, 1));
        contents.fail(Error::new(Status::Closed, "the end"), true);
        for number in 0..1000 {
            assert!(matches!(contents.poll(), Some(Ok(()))));
            assert_eq!(contents.take(&mut |_| Ok(())).expect("an item").item, number);
        }
        assert!(matches!(contents.poll(), Some(Err(_))));
        assert_eq!((contents.weight(), contents.items.capacity()), (0, 0));
    }

    #[test]
    fn a_full_inbox_wakes_its_task_only_when_several_items_are_taken() {
        let inbox = Inbox::new(false);
        for number in 0..64 {
            inbox.lock().add(number, 1);
        }
        let mut refill = std::pin::pin!(inbox.until_room(|contents| contents.len() < 64));
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        while refill.as_mut().poll(&mut context).is_pending() {
            inbox.read(|contents| contents.take(&mut |_| Ok(()))).expect("an item");
        }
        assert_eq!(inbox.lock().len(), 60);
    }

    #[test]
    fn a_call_waits_until_it_leaves_and_a_callback_while_it_has_nothing_to_do() {
        let inbox = Inbox::new(false);
        let mut contents = inbox.lock();
        let call = contents.enter(Reader::Thread).expect("the first reader");
        assert!(contents.is_awaited());
        contents.leave(call);
        assert!(!contents.is_awaited());

        contents.enter(Reader::Callback).expect("the only reader");
        assert!(!contents.is_awaited());
        assert!(contents.poll().is_none() && contents.is_awaited());
        contents.add((), 1);
        assert!(contents.poll().is_some() && !contents.is_awaited());
    }
}
