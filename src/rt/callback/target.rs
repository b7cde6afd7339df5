//! Where a callback runs: in the application's event loop or on the client's callback thread.

#[cfg(windows)]
use std::os::windows::io::RawHandle;
use std::sync::Arc;
use std::task::Wake;

use tokio_util::sync::CancellationToken;

use super::deferred;
use super::queue::{CallbackQueue, Job, PollTimeout, Signal};
use super::task::Executor;
use super::thread::{CallbackThread, Reservation};
use crate::common::error::Result;
use crate::ffi::readiness::Readiness;

/// A queue that the application owns and polls.
#[derive(Default)]
pub struct HostQueue {
    queue: CallbackQueue<Readiness>,
    freed: CancellationToken,
}

impl HostQueue {
    pub fn poll(&self, timeout: PollTimeout, max_callbacks: u64) -> u64 {
        self.queue.poll(timeout, max_callbacks)
    }

    pub fn run_pending(&self, max_callbacks: u64) -> u64 {
        self.queue.run_pending(max_callbacks)
    }

    /// Returns the job if the queue was freed.
    pub fn push(self: &Arc<Self>, job: Job) -> Result<(), Job> {
        self.queue.push(job).map(|()| deferred::wake_after_ready_tasks(self.clone().into()))
    }

    pub fn wakeup(&self) {
        self.queue.wakeup();
    }

    /// The descriptor for an event loop, created on first use. `None` if it cannot be created.
    #[cfg(unix)]
    pub fn descriptor(&self) -> Option<i32> {
        self.queue.signal(Readiness::new, Readiness::descriptor)
    }

    /// Always `None`: on Windows only sockets can be polled.
    #[cfg(not(unix))]
    pub fn descriptor(&self) -> Option<i32> {
        None
    }

    /// The Windows counterpart of the descriptor, created on first use. `None` if it cannot be created.
    #[cfg(windows)]
    pub fn handle(&self) -> Option<RawHandle> {
        self.queue.signal(Readiness::new, Readiness::handle)
    }

    /// Drops the pending jobs on the calling thread and notifies the tasks that use the queue. Later jobs are dropped
    /// on the callback thread.
    pub fn free(&self) {
        self.queue.close();
        self.freed.cancel();
    }
}

impl Wake for HostQueue {
    fn wake(self: Arc<Self>) {
        self.queue.announce();
    }
}

#[derive(Clone)]
pub struct CallbackTarget {
    queue: Option<Arc<HostQueue>>,
    thread: Arc<CallbackThread>,
}

impl CallbackTarget {
    /// Callbacks run on `queue` if there is one, otherwise on `thread`.
    pub fn new(queue: Option<Arc<HostQueue>>, thread: Arc<CallbackThread>) -> CallbackTarget {
        CallbackTarget { queue, thread }
    }

    /// Starts the callback thread if it is needed. Call this before registering a callback, so that nothing can fail
    /// later, and hold the result until the last job is pushed.
    pub fn reserve(&self) -> Result<Option<Reservation>> {
        if self.queue.is_some() { Ok(None) } else { self.thread.reserve().map(Some) }
    }

    /// Completes when the application frees the queue. No callback runs after that.
    pub async fn queue_freed(&self) {
        match &self.queue {
            Some(queue) => queue.freed.cancelled().await,
            None => std::future::pending().await,
        }
    }
}

impl Executor for CallbackTarget {
    fn push(&self, job: Job) {
        let Some(queue) = &self.queue else { return self.thread.push(job) };
        if let Err(rejected) = queue.push(job) {
            // Dropping the job runs application code, which must stay off I/O threads.
            self.thread.push(Box::new(move || drop(rejected)));
        }
    }
}

impl Signal for Readiness {
    fn raise(&self) {
        Readiness::raise(self);
    }

    fn lower(&self) {
        Readiness::lower(self);
    }
}
