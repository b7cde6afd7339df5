//! Replaces tokio's runtime with one that has a single task, and polls it when the test says so.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Wake, Waker};

use crate::rt::inbox::BoxedTask;

#[derive(Default)]
pub struct Runtime {
    task: RefCell<Option<BoxedTask>>,
    is_ready: Arc<IsReady>,
}

#[derive(Default)]
struct IsReady(AtomicBool);

impl Wake for IsReady {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl Runtime {
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        assert!(self.task.replace(Some(Box::pin(task))).is_none());
        self.is_ready.wake_by_ref();
    }

    pub fn run_until_idle(&self) {
        let waker = Waker::from(self.is_ready.clone());
        while self.is_ready.0.swap(false, Ordering::Relaxed) {
            _ = self.task.borrow_mut().as_mut().expect("a task").as_mut().poll(&mut Context::from_waker(&waker));
        }
    }
}
