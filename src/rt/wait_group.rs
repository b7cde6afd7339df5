//! Counts running calls, so that other threads can wait until there are none.

use std::sync::Arc;
use std::time::Instant;

use super::sync::{AtomicBool, AtomicUsize, Condvar, Mutex, Ordering};
use super::waiting::wait_while;

/// Counting is lock-free, because every call does it. All accesses are `SeqCst`, so either the last call sees the
/// waiter or the waiter sees a count of zero.
#[derive(Default)]
pub struct WaitGroup {
    count: AtomicUsize,
    is_awaited: AtomicBool,
    lock: Mutex<()>,
    reached_zero: Condvar,
}

impl WaitGroup {
    pub fn enter(&self) -> WaitGuard<'_> {
        self.count.fetch_add(1, Ordering::SeqCst);
        WaitGuard(self)
    }

    /// Like `enter`, for a call that outlives the function that started it.
    pub fn enter_owned(self: &Arc<WaitGroup>) -> OwnedWaitGuard {
        self.count.fetch_add(1, Ordering::SeqCst);
        OwnedWaitGuard(self.clone())
    }

    fn remove_one(&self) {
        let before = self.count.fetch_sub(1, Ordering::SeqCst);
        if before == 1 && self.is_awaited.load(Ordering::SeqCst) {
            // Take the lock, so that no waiter is between checking the count and waiting.
            let _lock = self.lock.lock();
            self.reached_zero.notify_all();
        }
    }

    /// Waits for the count to reach zero. Returns 0, or the number of calls still running at `until`.
    pub fn wait_for_zero(&self, until: Option<Instant>) -> usize {
        self.is_awaited.store(true, Ordering::SeqCst);
        let lock = self.lock.lock();
        // Return the count that ended the wait. A call that enters after it reached zero does not count.
        let mut remaining = 0;
        drop(wait_while(&self.reached_zero, &self.lock, lock, until, |()| {
            remaining = self.count.load(Ordering::SeqCst);
            remaining > 0
        }));
        remaining
    }
}

pub struct WaitGuard<'a>(&'a WaitGroup);

impl Drop for WaitGuard<'_> {
    fn drop(&mut self) {
        self.0.remove_one();
    }
}

pub struct OwnedWaitGuard(Arc<WaitGroup>);

impl Drop for OwnedWaitGuard {
    fn drop(&mut self) {
        self.0.remove_one();
    }
}

#[cfg(test)]
mod tests {
    use std::thread;
    use std::time::Duration;

    use super::*;

    #[test]
    fn who_waits_is_told_when_the_last_one_goes() {
        for _ in 0..if cfg!(miri) { 5 } else { 200 } {
            let running = Arc::new(WaitGroup::default());
            let calls: Vec<_> = (0..3).map(|_| running.enter_owned()).collect();
            let threads: Vec<_> = calls.into_iter().map(|call| thread::spawn(move || drop(call))).collect();
            assert_eq!(running.wait_for_zero(None), 0);
            threads.into_iter().for_each(|thread| thread.join().expect("no panic"));
        }
    }

    #[test]
    fn who_comes_when_there_was_none_is_not_waited_for() {
        let running = Arc::new(WaitGroup::default());
        let group = running.clone();
        let stop = Arc::new(AtomicBool::new(false));
        let ends = stop.clone();
        let other = thread::spawn(move || {
            while !ends.load(Ordering::Relaxed) {
                drop(group.enter());
            }
        });
        for _ in 0..if cfg!(miri) { 50 } else { 20_000 } {
            assert_eq!(running.wait_for_zero(None), 0);
        }
        stop.store(true, Ordering::Relaxed);
        other.join().expect("no panic");
    }

    #[test]
    fn those_that_do_not_go_in_time_are_counted() {
        let running = WaitGroup::default();
        let _calls = (running.enter(), running.enter());
        assert_eq!(running.wait_for_zero(Some(Instant::now() + Duration::from_millis(5))), 2);
    }
}
