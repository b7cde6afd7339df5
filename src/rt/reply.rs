//! Brings the result of a blocking call from its task to its caller, and lets a caller leave a task that does not run.

use std::sync::Arc;
use std::task::{Poll, Waker};

use super::callback::deferred;
use super::future::BoxFuture;
use super::inbox::BoxedTask;
use crate::common::error::{Error, Outcome, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::ffi::panics;

pub struct Reply<T>(Arc<Mutex<State<T>>>);

struct State<T> {
    stage: Stage<T>,
    waker: Option<Waker>,
}

enum Stage<T> {
    Queued,
    Running,
    Ended(Result<T>),
    /// The caller has returned.
    Left,
}

/// The task's side. Dropping it ends the call, so that a runtime which stops leaves no caller waiting.
struct Replier<T>(Arc<Mutex<State<T>>>);

impl<T: Send + 'static> Reply<T> {
    /// Also returns the task that runs `call`.
    pub fn of(call: BoxFuture<'static, T>) -> (Reply<T>, BoxedTask) {
        let state = Arc::new(Mutex::new(State { stage: Stage::Queued, waker: None }));
        let replier = Replier(state.clone());
        let task = async move {
            if replier.begin() {
                let in_doubt = |panic: Error| panic.with_outcome(Outcome::MaybeApplied);
                panics::then(call, |result| replier.end(|| result.map_err(in_doubt))).await;
            }
        };
        (Reply(state), Box::pin(task))
    }

    /// Completes when `take` has a result.
    pub fn ended(&self) -> impl Future<Output = ()> {
        std::future::poll_fn(|context| {
            let mut state = self.0.lock();
            if matches!(state.stage, Stage::Ended(_)) {
                return Poll::Ready(());
            }
            state.waker = Some(context.waker().clone());
            Poll::Pending
        })
    }

    /// Returns the result, or else whether the call has begun. If it has not, it never will.
    pub fn take(&self) -> Result<Result<T>, bool> {
        match std::mem::replace(&mut self.0.lock().stage, Stage::Left) {
            Stage::Ended(result) => Ok(result),
            Stage::Running => Err(true),
            Stage::Queued | Stage::Left => Err(false),
        }
    }
}

impl<T> Replier<T> {
    /// Returns false if the caller has left.
    fn begin(&self) -> bool {
        let mut state = self.0.lock();
        let is_wanted = matches!(state.stage, Stage::Queued);
        if is_wanted {
            state.stage = Stage::Running;
        }
        is_wanted
    }

    /// Only the first result counts.
    fn end(&self, result: impl FnOnce() -> Result<T>) {
        let mut state = self.0.lock();
        if matches!(state.stage, Stage::Ended(_) | Stage::Left) {
            // The result may own a lock, whose release is started without this mutex.
            return drop(state);
        }
        state.stage = Stage::Ended(result());
        let waker = state.waker.take();
        drop(state);
        if let Some(waker) = waker {
            deferred::wake_after_ready_tasks(waker);
        }
    }
}

impl<T> Drop for Replier<T> {
    fn drop(&mut self) {
        let text = "the internal runtime ended before the call";
        self.end(|| Err(Error::new(Status::Internal, text).with_outcome(Outcome::MaybeApplied)));
    }
}
