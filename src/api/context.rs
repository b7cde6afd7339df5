//! Cancellation and deadlines that several calls share.

use std::fmt;
use std::time::Duration;

use tokio::sync::oneshot;

use super::error::{Error, ErrorKind, Result};
use super::values::to_ms;
use crate::common::status::Status;
use crate::rt::callback::queue::PollTimeout;
use crate::rt::context::Context as RawContext;
use crate::rt::{clock, context_end};

/// Cancels calls and sets their deadline, like Go's context. Clones are the same context. Dropping one cancels nothing.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::{Context, ErrorKind};
///
/// let context = Context::new();
/// context.cancel();
/// let error = client.kv().get("key").context(&context).wait().unwrap_err();
/// assert_eq!(error.kind(), ErrorKind::Canceled);
/// # Ok::<(), etcd_client::Error>(())
/// ```
#[derive(Clone)]
pub struct Context(pub(crate) RawContext);

impl Context {
    /// Creates a context that ends when it is cancelled.
    pub fn new() -> Context {
        Context(RawContext::new(None))
    }

    /// Creates a context that also ends `timeout` from now.
    pub fn with_timeout(timeout: Duration) -> Context {
        Context(RawContext::with_timeout_ms(None, to_ms(timeout)))
    }

    /// Creates a context that ends with this one, and can be cancelled alone.
    pub fn child(&self) -> Context {
        Context(RawContext::new(Some(&self.0)))
    }

    /// Creates a child that also ends `timeout` from now.
    pub fn child_with_timeout(&self, timeout: Duration) -> Context {
        Context(RawContext::with_timeout_ms(Some(&self.0), to_ms(timeout)))
    }

    /// Ends this context and its children, and so their calls. Never blocks.
    pub fn cancel(&self) {
        self.0.cancel();
    }

    /// Why the context has ended, or `None` while it is active: [`ErrorKind::Canceled`],
    /// [`ErrorKind::DeadlineExceeded`], [`ErrorKind::LeaseLost`] or [`ErrorKind::Forked`].
    pub fn ended(&self) -> Option<ErrorKind> {
        match self.0.status() {
            Status::Ok => None,
            status => Some(ErrorKind::of(status)),
        }
    }

    /// Blocks until the context ends, and returns why.
    ///
    /// # Errors
    ///
    /// It was called inside a callback of the library, or in a forked child.
    pub fn wait(&self) -> Result<ErrorKind> {
        context_end::wait(&self.0, PollTimeout::Infinite).map_err(Error)?;
        Ok(ErrorKind::of(self.0.status()))
    }

    /// Like [`wait`](Context::wait), for at most `timeout`. Returns `None` if the context is still active then.
    ///
    /// # Errors
    ///
    /// As for `wait`.
    pub fn wait_timeout(&self, timeout: Duration) -> Result<Option<ErrorKind>> {
        let until = clock::now().checked_add(timeout).map_or(PollTimeout::Infinite, PollTimeout::Until);
        match context_end::wait(&self.0, until) {
            Err(error) if error.status() != Status::NotReady => Err(Error(error)),
            _ => Ok(self.ended()),
        }
    }

    /// Like [`wait`](Context::wait), on any executor.
    ///
    /// # Errors
    ///
    /// No thread could be started, or this is a forked child.
    pub async fn done(&self) -> Result<ErrorKind> {
        // A child, so that a future that is dropped leaves no listener on this context.
        let child = Listened(self.child().0);
        let (sender, receiver) = oneshot::channel();
        context_end::listen(&child.0, None, Box::new(move |_| _ = sender.send(()))).map_err(Error)?;
        _ = receiver.await;
        Ok(ErrorKind::of(child.0.status()))
    }
}

/// A context whose listeners end with it.
struct Listened(RawContext);

impl Drop for Listened {
    fn drop(&mut self) {
        if !self.0.is_inherited() {
            context_end::discard_listeners(&self.0);
        }
    }
}

impl Default for Context {
    fn default() -> Context {
        Context::new()
    }
}

impl fmt::Debug for Context {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Context").field("ended", &self.ended()).finish_non_exhaustive()
    }
}
