//! A running call as a Rust future, and the step of a stream that is made of such calls.

use std::marker::PhantomData;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::{fmt, mem};

use super::call::{Call, convert};
use super::error::{Error, Result};
use super::future::FutureHandle;
use super::output::Output;
use crate::common::mutex::Mutex;
use crate::rt::callback::deferred;
use crate::rt::callback::queue::PollTimeout;

/// A call that is running. Await it on any executor, or [`wait`](Pending::wait) for it.
///
/// Dropping it cancels the call, and never blocks. A write may then have happened, or may still happen. To learn which,
/// cancel the call's [`Context`](super::Context) instead, and read [`Error::outcome`].
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// let puts = ["a", "b", "c"].map(|key| client.kv().put(key, "1").start());
/// for put in puts {
///     put.wait()?;
/// }
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[must_use = "dropping it cancels the call"]
pub struct Pending<T> {
    /// Shared only so that a forked child can leak it.
    running: Arc<FutureHandle>,
    /// The task to wake. None until a poll has found the call running.
    waker: Option<Arc<Mutex<Option<Waker>>>>,
    output: PhantomData<fn() -> T>,
}

impl<T: Output> Pending<T> {
    pub(super) fn new(running: FutureHandle) -> Pending<T> {
        Pending { running: Arc::new(running), waker: None, output: PhantomData }
    }

    /// Blocks this thread until the call ends.
    ///
    /// # Errors
    ///
    /// As for [`Call::wait`].
    pub fn wait(self) -> Result<T> {
        self.running.wait(PollTimeout::Infinite).map_err(|error| Error(self.running.without_result(error)))?;
        self.take()
    }

    /// Whether the call has ended, so that its result is there without waiting.
    pub fn is_ready(&self) -> bool {
        self.running.is_inherited() || self.running.is_ready()
    }

    fn take(&self) -> Result<T> {
        self.running.take(|_| {}, convert).map_err(Error)
    }

    fn wake_when_ready(&mut self, waker: &Waker) -> Result<()> {
        if let Some(shared) = &self.waker {
            let former = shared.lock().replace(waker.clone());
            // That runs the executor's code, so it happens without the lock.
            drop(former);
            return Ok(());
        }
        let shared = self.waker.insert(Arc::new(Mutex::new(Some(waker.clone())))).clone();
        let wake = move || {
            let waker = shared.lock().take();
            if let Some(waker) = waker {
                deferred::wake_after_ready_tasks(waker);
            }
        };
        self.running.on_ready(Box::new(wake)).map_err(Error)
    }
}

impl<T: Output> Future for Pending<T> {
    type Output = Result<T>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Result<T>> {
        if !self.is_ready() {
            self.wake_when_ready(context.waker())?;
            // The call may have ended in between, and woken the former waker.
            if !self.running.is_ready() {
                return Poll::Pending;
            }
        }
        Poll::Ready(self.take())
    }
}

impl<T> Drop for Pending<T> {
    fn drop(&mut self) {
        if self.running.is_inherited() {
            mem::forget(self.running.clone());
        } else if !self.running.is_ready() {
            self.running.abandon();
        }
    }
}

impl<T> fmt::Debug for Pending<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Pending").field("is_ready", &self.running.is_ready()).finish_non_exhaustive()
    }
}

/// Polls the call of a stream's next item. If none is running, it starts the one that `next` makes.
pub(super) fn poll_next<T: Output>(
    running: &mut Option<Pending<T>>,
    context: &mut Context<'_>,
    next: impl FnOnce() -> Call<T>,
) -> Poll<Result<T>> {
    let result = ready!(Pin::new(running.get_or_insert_with(|| next().start())).poll(context));
    *running = None;
    Poll::Ready(result)
}
