//! Lets the blocking and the asynchronous form of a wait share one body, which awaits nothing but `Waiter::until`. The
//! blocking form then needs no task.

use std::pin::pin;
use std::time::Instant;

use super::future::{First, first};
use super::{callback, clock, park};
use crate::common::error::{Error, Result};
use crate::common::status::Status;

#[derive(Clone, Copy)]
pub enum Waiter {
    /// The application's thread, inside `block`.
    Thread,
    /// A task on the background thread.
    Task,
}

impl Waiter {
    /// Returns the future's output, or `None` if `until` is reached first. Without `until`, waits indefinitely.
    pub async fn until<F: Future>(self, future: F, until: Option<Instant>) -> Option<F::Output> {
        match (self, until) {
            (Waiter::Thread, _) => park::wait_until(future, until),
            (Waiter::Task, None) => Some(future.await),
            (Waiter::Task, Some(until)) => match first(pin!(future), pin!(clock::sleep_until(until))).await {
                First::Left(output) => Some(output),
                First::Right(()) => None,
            },
        }
    }

    /// Runs the blocking form of a wait.
    pub fn block<T, F: Future<Output = Result<T>>>(wait: impl FnOnce(Waiter) -> F) -> Result<T> {
        callback::check_may_block()?;
        park::poll_once(pin!(wait(Waiter::Thread)))
            .unwrap_or_else(|| Err(Error::new(Status::Internal, "a blocking wait has no thread to wait on")))
    }
}
