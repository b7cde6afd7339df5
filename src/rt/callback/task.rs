//! Runs a future on a callback queue. Each poll of the future (a step) is one job. Any thread may wake it.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};

use super::queue::Job;
use crate::rt::sync::Mutex;

type BoxedTask = Pin<Box<dyn Future<Output = ()> + Send>>;

/// Passes a step to the thread that runs it. Dropping the job without running it drops the task.
pub trait Executor: Send + Sync + 'static {
    fn push(&self, job: Job);
}

pub struct CallbackTask<E> {
    executor: E,
    state: Mutex<TaskState>,
}

struct TaskState {
    /// `Zero` while it is being polled and after it has finished.
    task: Option<BoxedTask>,
    phase: Phase,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Idle,
    Scheduled,
    Running,
    /// Woken during a step. It is queued again instead of polled at once, so that other jobs can run.
    RunningAndWoken,
    Finished,
}

impl<E: Executor> CallbackTask<E> {
    pub fn begin(executor: E, task: impl Future<Output = ()> + Send + 'static) {
        let state = TaskState { task: Some(Box::pin(task)), phase: Phase::Scheduled };
        Arc::new(CallbackTask { executor, state: Mutex::new(state) }).schedule();
    }

    fn schedule(self: &Arc<CallbackTask<E>>) {
        let step = Step(Some(self.clone()));
        self.executor.push(Box::new(move || step.run()));
    }

    fn run(self: &Arc<CallbackTask<E>>) {
        let mut state = self.state.lock();
        let Some(mut task) = state.task.take() else { return };
        state.phase = Phase::Running;
        drop(state);
        let waker = Waker::from(self.clone());
        if task.as_mut().poll(&mut Context::from_waker(&waker)).is_ready() {
            self.state.lock().phase = Phase::Finished;
            return;
        }
        let mut state = self.state.lock();
        state.task = Some(task);
        let again = state.phase == Phase::RunningAndWoken;
        state.phase = if again { Phase::Scheduled } else { Phase::Idle };
        drop(state);
        if again {
            self.schedule();
        }
    }

    /// Drops the task on the calling thread, because the executor discarded its step.
    fn abandon(&self) {
        let mut state = self.state.lock();
        state.phase = Phase::Finished;
        let task = state.task.take();
        drop(state);
        drop(task);
    }
}

impl<E: Executor> Wake for CallbackTask<E> {
    fn wake(self: Arc<Self>) {
        let mut state = self.state.lock();
        match state.phase {
            Phase::Idle => state.phase = Phase::Scheduled,
            Phase::Running => {
                state.phase = Phase::RunningAndWoken;
                return;
            }
            Phase::Scheduled | Phase::RunningAndWoken | Phase::Finished => return,
        }
        drop(state);
        self.schedule();
    }
}

/// One scheduled poll of a task.
struct Step<E: Executor>(Option<Arc<CallbackTask<E>>>);

impl<E: Executor> Step<E> {
    fn run(mut self) {
        if let Some(task) = self.0.take() {
            task.run();
        }
    }
}

impl<E: Executor> Drop for Step<E> {
    fn drop(&mut self) {
        if let Some(task) = self.0.take() {
            task.abandon();
        }
    }
}

/// Yields to other jobs. The task continues in a new step.
pub async fn next_step() {
    let mut has_yielded = false;
    std::future::poll_fn(|context| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use tokio::sync::Notify;

    use super::*;
    use crate::rt::callback::queue::{CallbackQueue, PollTimeout};

    impl Executor for Arc<CallbackQueue<()>> {
        fn push(&self, job: Job) {
            drop(CallbackQueue::push(self, job));
        }
    }

    fn run(queue: &CallbackQueue<()>) {
        queue.poll(PollTimeout::Zero, u64::MAX);
    }

    #[test]
    fn a_task_runs_step_by_step_as_it_is_woken() {
        let queue = Arc::new(CallbackQueue::default());
        let (notify, ran) = (Arc::new(Notify::new()), Arc::new(AtomicU32::new(0)));
        let (waiting, running) = (notify.clone(), ran.clone());
        CallbackTask::begin(queue.clone(), async move {
            for _ in 0..2 {
                waiting.notified().await;
                running.fetch_add(1, Ordering::Relaxed);
                next_step().await;
            }
        });
        for seen in [0, 1, 2, 2] {
            run(&queue);
            assert_eq!(ran.load(Ordering::Relaxed), seen);
            notify.notify_one();
        }
        assert!(queue.is_empty(), "it has ended");
    }

    #[test]
    fn a_task_whose_place_is_gone_is_dropped() {
        let queue = Arc::new(CallbackQueue::default());
        let (notify, held) = (Arc::new(Notify::new()), Arc::new(()));
        let (waiting, holding) = (notify.clone(), held.clone());
        CallbackTask::begin(queue.clone(), async move {
            waiting.notified().await;
            drop(holding);
        });
        run(&queue);
        assert_eq!(Arc::strong_count(&held), 2);
        queue.close();
        notify.notify_one();
        assert_eq!(Arc::strong_count(&held), 1);
        let holding = held.clone();
        CallbackTask::begin(queue, async move { drop(holding) });
        assert_eq!(Arc::strong_count(&held), 1, "never begun");
    }
}
