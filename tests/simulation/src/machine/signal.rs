//! Waits for a condition on state that tasks share.

use std::cell::RefCell;
use std::future::poll_fn;
use std::task::{Context, Poll, Waker};

#[derive(Default)]
pub struct Signal(RefCell<Vec<Waker>>);

impl Signal {
    /// Call this after each change of the state.
    pub fn notify(&self) {
        self.0.borrow_mut().drain(..).for_each(Waker::wake);
    }

    /// Forgets the tasks that wait, because their run has ended.
    pub fn clear(&self) {
        self.0.take();
    }

    /// Returns what was found, or wakes the task after the next change.
    pub fn poll<T>(&self, context: &Context<'_>, found: Option<T>) -> Poll<T> {
        let mut waiting = self.0.borrow_mut();
        if found.is_none() && !waiting.iter().any(|waker| waker.will_wake(context.waker())) {
            waiting.push(context.waker().clone());
        }
        found.map_or(Poll::Pending, Poll::Ready)
    }

    pub async fn wait_for<T>(&self, mut look: impl FnMut() -> Option<T>) -> T {
        poll_fn(|context| self.poll(context, look())).await
    }

    pub async fn wait_until(&self, mut condition: impl FnMut() -> bool) {
        self.wait_for(|| condition().then_some(())).await;
    }
}
