//! Brings tasks to a client's runtime. One wakeup covers all that arrive while it is busy, whereas spawning on
//! the runtime directly would write to its descriptor for each task.

use std::pin::Pin;
use std::task::{Poll, Waker};

use super::sync::Mutex;

pub type BoxedTask = Pin<Box<dyn Future<Output = ()> + Send>>;

#[derive(Default)]
pub struct Inbox(Mutex<InboxState>);

#[derive(Default)]
struct InboxState {
    tasks: Vec<BoxedTask>,
    /// Set while the runtime waits for tasks.
    waker: Option<Waker>,
    /// The runtime no longer takes tasks.
    is_closed: bool,
}

impl Inbox {
    /// Queues `task`. If the inbox is closed, the task is dropped, and its destructors can report that.
    pub fn put(&self, task: BoxedTask) {
        let mut state = self.0.lock();
        if state.is_closed {
            drop(state);
            return drop(task);
        }
        state.tasks.push(task);
        let waker = state.waker.take();
        drop(state);
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    /// Waits for a task, then returns all queued tasks.
    pub async fn take(&self) -> Vec<BoxedTask> {
        std::future::poll_fn(|context| {
            let mut state = self.0.lock();
            if state.tasks.is_empty() {
                state.waker = Some(context.waker().clone());
                return Poll::Pending;
            }
            Poll::Ready(std::mem::take(&mut state.tasks))
        })
        .await
    }

    /// Drops the queued tasks and all that arrive later.
    pub fn close(&self) {
        let mut state = self.0.lock();
        state.is_closed = true;
        let dropped = (std::mem::take(&mut state.tasks), state.waker.take());
        drop(state);
        drop(dropped);
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::task::{Context, Wake};

    use super::*;

    #[derive(Default)]
    struct WakeCounter(AtomicUsize);

    impl Wake for WakeCounter {
        fn wake(self: Arc<Self>) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    #[test]
    fn who_waits_is_woken_once_for_all_that_come() {
        let (inbox, woken) = (Inbox::default(), Arc::new(WakeCounter::default()));
        let waker = Waker::from(woken.clone());
        let mut context = Context::from_waker(&waker);
        let mut taking = pin!(inbox.take());
        assert!(taking.as_mut().poll(&mut context).is_pending());
        (0..3).for_each(|_| inbox.put(Box::pin(async {})));
        assert_eq!(woken.0.load(Ordering::Relaxed), 1);
        let Poll::Ready(tasks) = taking.poll(&mut context) else { panic!("there are tasks") };
        assert_eq!(tasks.len(), 3);
        inbox.put(Box::pin(async {}));
        assert_eq!(woken.0.load(Ordering::Relaxed), 1, "nobody waits");
    }

    #[test]
    fn what_nobody_takes_any_more_is_dropped() {
        let (inbox, held) = (Inbox::default(), Arc::new(()));
        for round in 0..2 {
            let holding = held.clone();
            inbox.put(Box::pin(async move { drop(holding) }));
            inbox.close();
            assert_eq!(Arc::strong_count(&held), 1, "round {round}");
        }
    }
}
