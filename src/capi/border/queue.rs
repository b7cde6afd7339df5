//! Queues of callbacks that the application runs on its own threads, and the `user_data` that goes with a callback.

use std::ffi::c_void;
use std::ptr;
use std::sync::Arc;
use std::time::Duration;

use super::guard;
use crate::api::raw::callback::queue::PollTimeout;
use crate::api::raw::callback::target::HostQueue;
use crate::api::raw::{Error, Result, Status, callback, clock};
use crate::ffi::handle::Handle;
use crate::ffi::{handle, process};

/// A queue of callbacks that the application runs on its own thread with etcd_queue_poll. While the queue exists, no
/// library thread calls these callbacks or their `drop` functions. A queue is not tied to a client: use one per
/// program, per thread or per event loop. May be used from many threads at once. An event loop watches etcd_queue_fd
/// (etcd_queue_handle on Windows) and calls etcd_queue_poll(queue, 0, 0) when it is readable.
pub struct etcd_queue {
    _opaque: [u8; 0],
}

/// The number of callbacks that one poll runs if the caller sets no limit.
const DEFAULT_MAX_CALLBACKS: u64 = 1000;

pub struct QueueHandle {
    queue: Arc<HostQueue>,
    /// The process that created the queue. A forked child must not use the parent's locks.
    process: u32,
}

impl Handle for etcd_queue {
    type Value = QueueHandle;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6571_7565_7565_3131;
}

impl QueueHandle {
    fn unless_inherited(&self) -> Result<&Arc<HostQueue>> {
        match self.process == process::id() {
            true => Ok(&self.queue),
            false => Err(Error::new(Status::Forked, "the queue was made before fork(); make a new one in the child")),
        }
    }
}

/// Resolves a queue argument that may be NULL.
pub(crate) unsafe fn optional(queue: *mut etcd_queue) -> Result<Option<Arc<HostQueue>>> {
    let queue = guard::optional("queue", queue.cast_const())?;
    queue.map(|queue| queue.unless_inherited().map(Arc::clone)).transpose()
}

/// Creates a queue. Starts no thread and opens no descriptor. The caller frees it with etcd_queue_free. Returns NULL
/// only when out of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_queue_new() -> *mut etcd_queue {
    guard::infallible(ptr::null_mut(), || handle::give(QueueHandle { queue: Arc::default(), process: process::id() }))
}

/// Frees a queue. NULL is ignored. May be called from any thread, and inside one of the queue's callbacks. In a forked
/// child, an inherited queue is left untouched.
///
/// Callbacks are discarded, whether they are pending or still wait for their call, and watches that deliver to the
/// queue end. Every `drop` is still called: on this thread for pending callbacks, and for the others on the client's
/// callback thread when their call completes. To avoid a later `drop`, or one on that thread (which cannot call into
/// Ruby's Fiddle), first close the client and poll until the result is 0.
///
/// The descriptor is closed once nothing uses the queue, so remove it from the event loop first. As with any object, no
/// other thread may be using the queue. To stop polling threads, set a flag, call etcd_queue_wakeup once for each, and
/// join them.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_free(queue: *mut etcd_queue) {
    guard::infallible((), || {
        let Some(handle) = handle::take(queue) else { return };
        match handle.unless_inherited() {
            Ok(queue) => queue.free(),
            Err(_) => std::mem::forget(handle),
        }
    });
}

/// Returns a file descriptor for poll, epoll, kqueue or select. It is readable while callbacks are pending and after
/// etcd_queue_wakeup; etcd_queue_poll clears it. The queue owns the descriptor: never read, write or close it. The
/// first call creates it, with close-on-exec set.
///
/// Returns -1 if queue is NULL or was created before fork(), if the process is out of descriptors (try again), and on
/// Windows, which has etcd_queue_handle instead.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_fd(queue: *const etcd_queue) -> i32 {
    guard::infallible(-1, || {
        let queue = handle::borrow(queue).and_then(|handle| handle.unless_inherited().ok());
        queue.and_then(|queue| queue.descriptor()).unwrap_or(-1)
    })
}

/// The Windows equivalent of etcd_queue_fd. Returns a HANDLE for WaitForSingleObject, WaitForMultipleObjects,
/// MsgWaitForMultipleObjects or RegisterWaitForSingleObject. It is signalled while callbacks are pending and after
/// etcd_queue_wakeup; etcd_queue_poll resets it when the queue is empty. The queue owns the handle: never set, reset or
/// close it. The first call creates it, and child processes do not inherit it.
///
/// Returns NULL if queue is NULL or the process is out of handles (try again).
#[cfg(windows)]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_handle(queue: *const etcd_queue) -> *mut c_void {
    guard::infallible(ptr::null_mut(), || {
        let queue = handle::borrow(queue).and_then(|handle| handle.unless_inherited().ok());
        queue.and_then(|queue| queue.handle()).unwrap_or(ptr::null_mut())
    })
}

/// Runs pending callbacks on the calling thread, one at a time, until the queue is empty or `max` have run. Returns the
/// number that ran. A max of 0 or less means 1000, so that a busy watch cannot stall the event loop. The descriptor
/// stays readable if callbacks remain. An edge-triggered loop must poll until the result is 0.
///
/// If the queue is empty, waits up to `timeout_ms` milliseconds for the first callback. A timeout of 0 returns 0
/// immediately, and a negative timeout waits indefinitely. etcd_queue_wakeup ends the wait. A signal does not, so a
/// handler that sets a flag needs a thread that calls etcd_queue_wakeup. Several threads may poll one queue; the
/// callbacks of one watch never run concurrently.
///
/// A negative result is a negated status.
/// -ETCD_ERR_INVALID_ARGUMENT: queue is NULL.
/// -ETCD_ERR_WOULD_DEADLOCK: called inside a library callback.
/// -ETCD_ERR_FORKED, -ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_poll(queue: *mut etcd_queue, timeout_ms: i64, max: i32) -> i32 {
    run_callbacks(queue, max, |queue, most| queue.poll(poll_timeout(timeout_ms), most))
}

/// Like etcd_queue_poll with a timeout of 0, but leaves a pending etcd_queue_wakeup to a poll. It is for a thread that
/// runs callbacks one at a time after its poll has returned, and would otherwise take the wakeups of other threads.
///
/// A negative result is a negated status, as for etcd_queue_poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_run_pending(queue: *mut etcd_queue, max: i32) -> i32 {
    run_callbacks(queue, max, HostQueue::run_pending)
}

unsafe fn run_callbacks(queue: *mut etcd_queue, max: i32, run: impl FnOnce(&HostQueue, u64) -> u64) -> i32 {
    let poll = || {
        // Cloned because a callback may free the queue.
        let queue = Arc::clone(guard::required("queue", queue.cast_const())?.unless_inherited()?);
        callback::check_may_block()?;
        let most = u64::try_from(max).ok().filter(|max| *max > 0).unwrap_or(DEFAULT_MAX_CALLBACKS);
        Ok(i32::try_from(run(&queue, most)).unwrap_or(i32::MAX))
    };
    guard::infallible(Err(Error::new(Status::Panic, "")), poll).unwrap_or_else(|error| -error.status().number())
}

/// Interprets a timeout like poll(2): 0 does not wait, and a negative value waits indefinitely.
pub(crate) fn poll_timeout(timeout_ms: i64) -> PollTimeout {
    match u64::try_from(timeout_ms) {
        Ok(0) => PollTimeout::Zero,
        Ok(ms) => clock::now().checked_add(Duration::from_millis(ms)).map_or(PollTimeout::Infinite, PollTimeout::Until),
        Err(_) => PollTimeout::Infinite,
    }
}

/// Makes one etcd_queue_poll return: a call that is waiting, or else the next one. The descriptor is readable until
/// then. Call it once for each polling thread. NULL is ignored. May be called from any thread and inside callbacks, but
/// not from a signal handler, because it takes a lock.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_queue_wakeup(queue: *mut etcd_queue) {
    guard::infallible((), || {
        // A reference of our own, as in etcd_context_cancel: the thread that polls may free the queue at once.
        let queue = handle::borrow(queue.cast_const()).and_then(|handle| handle.unless_inherited().ok()).cloned();
        queue.into_iter().for_each(|queue| queue.wakeup());
    });
}

/// Frees `user_data`. Called exactly once, after the last callback that receives it, on the thread that runs the
/// callbacks. If the registering call fails, it is called on that call's thread before the call returns. It may free
/// any object. Blocking calls inside it return ETCD_ERR_WOULD_DEADLOCK.
pub type etcd_drop_fn = Option<unsafe extern "C" fn(user_data: *mut c_void)>;

/// `etcd_drop_fn`.
pub type DropFn = Option<unsafe extern "C" fn(user_data: *mut c_void)>;

/// Calls `drop` exactly once, when the last callback that could use the pointer is gone.
#[derive(Debug)]
pub struct UserData {
    pointer: *mut c_void,
    drop: DropFn,
}

// SAFETY: the header says that callbacks and drop may run on any thread; the pointer is only handed back to them.
unsafe impl Send for UserData {}
// SAFETY: the library never dereferences the pointer.
unsafe impl Sync for UserData {}

impl UserData {
    pub fn new(pointer: *mut c_void, drop: DropFn) -> UserData {
        UserData { pointer, drop }
    }

    pub fn pointer(&self) -> *mut c_void {
        self.pointer
    }
}

impl Drop for UserData {
    fn drop(&mut self) {
        if let Some(drop) = self.drop.take() {
            // SAFETY: the application registered the function with this pointer, and it is called once.
            callback::inside(|| unsafe { drop(self.pointer) });
        }
    }
}
