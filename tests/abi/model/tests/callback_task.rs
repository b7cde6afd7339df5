//! Checks `CallbackTask` in every interleaving of wakeups, steps and the closing of its queue.

use std::sync::Arc;
use std::task::{Poll, Waker};

use etcd_test_model::rt::callback::queue::{CallbackQueue, Job, PollTimeout};
use etcd_test_model::rt::callback::task::{CallbackTask, Executor, next_step};
use loom::sync::Mutex;
use loom::sync::atomic::{AtomicUsize, Ordering};
use loom::thread;

type Queue = Arc<CallbackQueue<()>>;

/// Drops the jobs that a closed queue rejects.
struct QueueExecutor(Queue);

impl Executor for QueueExecutor {
    fn push(&self, job: Job) {
        drop(self.0.push(job));
        self.0.announce();
    }
}

/// A count of pending events, like those of a watch.
#[derive(Default)]
struct Events(Mutex<(usize, Option<Waker>)>);

impl Events {
    fn send(&self) {
        let waker = {
            let mut state = self.0.lock().expect("unpoisoned");
            state.0 += 1;
            // Keep the waker: a task that waits for several sources stays registered with each.
            state.1.clone()
        };
        waker.into_iter().for_each(Waker::wake);
    }

    async fn take(&self) {
        std::future::poll_fn(|context| {
            let mut state = self.0.lock().expect("unpoisoned");
            if state.0 > 0 {
                state.0 -= 1;
                return Poll::Ready(());
            }
            state.1 = Some(context.waker().clone());
            Poll::Pending
        })
        .await;
    }
}

struct DropCounter(Arc<AtomicUsize>);

impl Drop for DropCounter {
    fn drop(&mut self) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }
}

/// A task that takes two events, and counts them and its own drop.
fn counting(
    events: &Arc<Events>,
    seen: &Arc<AtomicUsize>,
    dropped: &Arc<AtomicUsize>,
) -> impl Future<Output = ()> + Send + use<> {
    let (events, seen, held) = (events.clone(), seen.clone(), DropCounter(dropped.clone()));
    async move {
        for _ in 0..2 {
            events.take().await;
            seen.fetch_add(1, Ordering::SeqCst);
            next_step().await;
        }
        drop(held);
    }
}

fn counter() -> Arc<AtomicUsize> {
    Arc::new(AtomicUsize::new(0))
}

#[test]
fn no_wake_is_lost_while_a_step_runs() {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(3);
    model.check(|| {
        let (queue, events, seen, dropped) = (Queue::default(), Arc::new(Events::default()), counter(), counter());
        CallbackTask::begin(QueueExecutor(queue.clone()), counting(&events, &seen, &dropped));
        let sending = events.clone();
        let sender = thread::spawn(move || sending.send());
        events.send();
        while dropped.load(Ordering::SeqCst) == 0 {
            if queue.is_empty() {
                thread::yield_now();
            }
            queue.poll(PollTimeout::Zero, 1);
        }
        sender.join().expect("no panic");
        assert_eq!((seen.load(Ordering::SeqCst), dropped.load(Ordering::SeqCst)), (2, 1));
    });
}

#[test]
fn a_task_is_dropped_once_when_its_place_goes_while_it_is_woken() {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(3);
    model.check(|| {
        let (queue, events, seen, dropped) = (Queue::default(), Arc::new(Events::default()), counter(), counter());
        CallbackTask::begin(QueueExecutor(queue.clone()), counting(&events, &seen, &dropped));
        let sending = events.clone();
        let sender = thread::spawn(move || sending.send());
        let polling = queue.clone();
        let poller = thread::spawn(move || polling.poll(PollTimeout::Zero, 1));
        queue.close();
        sender.join().expect("no panic");
        poller.join().expect("no panic");
        // An idle task notices the closed queue only when woken. The library wakes it when the queue is freed.
        events.send();
        assert_eq!(dropped.load(Ordering::SeqCst), 1);
        assert!(seen.load(Ordering::SeqCst) <= 1);
    });
}
