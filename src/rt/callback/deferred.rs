//! Lets the background thread wake another thread once for a batch of results. Woken for the first, that thread may take
//! the processor, handle one result and go back to sleep.

use std::cell::RefCell;
use std::mem::ManuallyDrop;
use std::task::{Context, Poll, Waker};

#[derive(Default)]
struct Deferred {
    wakers: Vec<Waker>,
    /// Of the task that makes the wakeups. A woken task runs after those that were ready before it.
    task: Option<Waker>,
}

thread_local! {
    /// None on other threads. Has no destructor, so that it stays usable while such a thread exits.
    static DEFERRED: RefCell<ManuallyDrop<Option<Deferred>>> = const { RefCell::new(ManuallyDrop::new(None)) };
}

/// Enables deferred wakeups on this thread. Dropping it makes those that are left.
pub struct Deferring(());

impl Deferring {
    /// This thread must be about to run the tasks of `runtime` for good.
    pub fn begin(runtime: &tokio::runtime::Runtime) -> Deferring {
        DEFERRED.with_borrow_mut(|deferred| **deferred = Some(Deferred::default()));
        runtime.spawn(std::future::poll_fn(wake_deferred));
        Deferring(())
    }
}

impl Drop for Deferring {
    fn drop(&mut self) {
        let deferred = DEFERRED.with_borrow_mut(|deferred| deferred.take());
        deferred.unwrap_or_default().wakers.into_iter().for_each(Waker::wake);
    }
}

/// On the background thread, wakes after the tasks that are ready now. Elsewhere it wakes at once.
pub fn wake_after_ready_tasks(waker: Waker) {
    let to_wake = DEFERRED.with_borrow_mut(|deferred| {
        let Some(Deferred { wakers, task }) = deferred.as_mut() else { return Some(waker) };
        if !wakers.last().is_some_and(|last| last.will_wake(&waker)) {
            wakers.push(waker);
        }
        task.take()
    });
    to_wake.into_iter().for_each(Waker::wake);
}

fn wake_deferred(context: &mut Context<'_>) -> Poll<()> {
    while let Some(waker) = DEFERRED.with_borrow_mut(|deferred| deferred.as_mut()?.wakers.pop()) {
        waker.wake();
    }
    DEFERRED.with_borrow_mut(|deferred| match deferred.as_mut() {
        Some(deferred) => deferred.task = Some(context.waker().clone()),
        // A caller still turns the runtime, and is about to hand it over.
        None => context.waker().wake_by_ref(),
    });
    Poll::Pending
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
        let deferring = Deferring::begin(&runtime);
        runtime.block_on(async {
            for before in [1, 2] {
                (0..3).for_each(|_| wake_after_ready_tasks(waker.clone()));
                assert_eq!(count(), before);
                tokio::task::yield_now().await;
                assert_eq!(count(), before + 1);
            }
            wake_after_ready_tasks(waker.clone());
        });
        drop(deferring);
        assert_eq!(count(), 4);
    }
}
