//! The simulated time, and timers.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use futures_lite::FutureExt;

use super::Process;

/// When a timer fires, and a number that orders the timers of one moment.
type Key = (Duration, u64);

/// A task that reads the clock this often in one poll is waiting for it to move, as a real one would.
const READS_PER_NANOSECOND: u32 = 10_000;
const MAX_READS_IN_ONE_POLL: u32 = 10_000_000;

thread_local! {
    static READS: Cell<u32> = const { Cell::new(0) };
    static NOW: Cell<Duration> = const { Cell::new(Duration::ZERO) };
    static TIMERS: RefCell<BTreeMap<Key, Waker>> = const { RefCell::new(BTreeMap::new()) };
    static TIMERS_SET: Cell<u64> = const { Cell::new(0) };
}

pub(super) fn reset() {
    NOW.set(Duration::ZERO);
    TIMERS.take();
}

/// The time since the run began.
pub fn now() -> Duration {
    NOW.get()
}

pub(super) fn begin_poll() {
    READS.set(0);
}

/// Call this whenever the library reads the clock.
pub fn count_read() {
    let reads = READS.replace(READS.get() + 1) + 1;
    assert!(reads != MAX_READS_IN_ONE_POLL, "a task loops without ever waiting");
    if reads.is_multiple_of(READS_PER_NANOSECOND) {
        NOW.set(now() + Duration::from_nanos(1));
    }
}

/// Returns None if no timer is set.
pub(super) fn fire_next_timer() -> Option<()> {
    let ((at, _), waker) = TIMERS.with_borrow_mut(BTreeMap::pop_first)?;
    NOW.set(at.max(now()));
    waker.wake();
    Some(())
}

pub fn wake_at(at: Duration, waker: Waker) {
    TIMERS.with_borrow_mut(|timers| timers.insert(new_key(at), waker));
}

/// Counts the timers of all processes.
pub fn timers_set() -> u64 {
    TIMERS_SET.get()
}

fn new_key(at: Duration) -> Key {
    (at, TIMERS_SET.replace(TIMERS_SET.get() + 1))
}

/// Completes when the clock of the process that polls it has reached a time.
#[derive(Debug)]
pub struct Timer {
    at: Duration,
    key: Option<Key>,
}

/// `at` is by the clock of the current process.
pub fn sleep_until(at: Duration) -> Timer {
    Timer { at, key: None }
}

pub fn sleep(duration: Duration) -> Timer {
    sleep_until(Process::current().clock() + duration)
}

/// Returns None if the time passes first.
pub async fn timeout<T>(limit: Duration, future: impl Future<Output = T>) -> Option<T> {
    let timer = sleep(limit);
    let expiry = async {
        timer.await;
        None
    };
    async { Some(future.await) }.or(expiry).await
}

impl Timer {
    fn cancel(&mut self) {
        if let Some(key) = self.key.take() {
            TIMERS.with_borrow_mut(|timers| timers.remove(&key));
        }
    }
}

impl Future for Timer {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let left = self.at.saturating_sub(Process::current().clock());
        if left.is_zero() {
            self.cancel();
            return Poll::Ready(());
        }
        // A suspend moves the moment.
        let due = now().saturating_add(left);
        if self.key.is_some_and(|(at, _)| at != due) {
            self.cancel();
        }
        let key = *self.key.get_or_insert_with(|| new_key(due));
        let waker = context.waker();
        TIMERS.with_borrow_mut(|timers| timers.entry(key).or_insert_with(|| waker.clone()).clone_from(waker));
        Poll::Pending
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        self.cancel();
    }
}
