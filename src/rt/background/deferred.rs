//! Lets the background thread wake another thread once for a batch of results. Woken for the first, that thread may take
//! the processor, handle one result and go back to sleep.

use std::cell::RefCell;
use std::mem::ManuallyDrop;
use std::task::Waker;

thread_local! {
    /// None on other threads. Has no destructor, so that it stays usable while such a thread exits.
    static DEFERRED: RefCell<ManuallyDrop<Option<Vec<Waker>>>> = const { RefCell::new(ManuallyDrop::new(None)) };
}

/// Enables deferred wakeups on this thread. Dropping it makes those that are left.
pub(super) struct Deferring(());

impl Deferring {
    pub(super) fn begin() -> Deferring {
        DEFERRED.with_borrow_mut(|deferred| **deferred = Some(Vec::new()));
        Deferring(())
    }
}

impl Drop for Deferring {
    fn drop(&mut self) {
        DEFERRED.with_borrow_mut(|deferred| deferred.take()).into_iter().flatten().for_each(Waker::wake);
    }
}

/// On the background thread, wakes after the tasks that are ready now. Elsewhere it wakes at once.
#[expect(clippy::disallowed_methods, reason = "the background thread is no lane")]
pub fn wake_after_ready_tasks(waker: Waker) {
    let not_deferred = DEFERRED.with_borrow_mut(|deferred| {
        let Some(wakers) = deferred.as_mut() else { return Some(waker) };
        if wakers.is_empty() {
            tokio::spawn(async { wake_deferred() });
        }
        if !wakers.last().is_some_and(|last| last.will_wake(&waker)) {
            wakers.push(waker);
        }
        None
    });
    not_deferred.into_iter().for_each(Waker::wake);
}

fn wake_deferred() {
    let wakers = DEFERRED.with_borrow_mut(|deferred| deferred.as_mut().map(std::mem::take));
    wakers.into_iter().flatten().for_each(Waker::wake);
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::task::Wake;

    use super::*;

    #[derive(Default)]
    struct WakeCounter(AtomicUsize);

    impl Wake for WakeCounter {
        fn wake(self: Arc<Self>) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    #[test]
    fn a_batch_wakes_once_and_no_wakeup_is_lost_when_the_thread_stops() {
        let counter = Arc::<WakeCounter>::default();
        let (waker, count) = (Waker::from(counter.clone()), || counter.0.load(Ordering::Relaxed));
        wake_after_ready_tasks(waker.clone());
        assert_eq!(count(), 1, "on another thread");

        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        let deferring = Deferring::begin();
        runtime.block_on(async {
            (0..3).for_each(|_| wake_after_ready_tasks(waker.clone()));
            assert_eq!(count(), 1);
            tokio::task::yield_now().await;
            assert_eq!(count(), 2);
            wake_after_ready_tasks(waker.clone());
        });
        drop(deferring);
        assert_eq!(count(), 3);
    }
}
