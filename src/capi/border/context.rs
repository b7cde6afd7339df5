//! Contexts: cancellation and deadlines, like Go's context.

use std::ffi::c_void;

use super::error::{ErrorText, etcd_error};
use super::queue::{UserData, etcd_drop_fn, etcd_queue};
use super::{guard, queue};
use crate::api::raw::{Context, Error, Status, callback, context_end};
use crate::capi::status::etcd_status;
use crate::ffi::handle;
use crate::ffi::handle::{Handle, Object};

/// Cancels calls and sets their deadline, like Go's context. May be used from many threads at once. A freed context
/// stays alive for the calls and child contexts that still use it. In a forked child process, calls with an inherited
/// context return ETCD_ERR_FORKED. The child can free that context and create new ones.
pub struct etcd_context {
    _opaque: [u8; 0],
}

/// Called when a context has ended. `reason` has the status that etcd_context_status returns. It is never NULL, and is
/// borrowed for the duration of the callback.
///
/// The callback may start asynchronous calls, cancel, and free any object, including the context. Blocking calls return
/// ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp. If it forks, the child must exec or _exit instead
/// of returning.
pub type etcd_context_fn = Option<unsafe extern "C" fn(user_data: *mut c_void, reason: *const etcd_error)>;

impl Handle for etcd_context {
    type Value = Context;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6563_6f6e_7465_7874;

    fn is_inherited(context: &Context) -> bool {
        context.is_inherited()
    }
}

/// Creates a context that ends when it is cancelled or its parent ends. parent may be NULL. The caller frees it with
/// etcd_context_free. Returns NULL only when out of memory or if parent is not a context. May be called from any
/// thread. In a forked child process, a context derived from an inherited one is also unusable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_new(parent: *const etcd_context) -> *mut etcd_context {
    make(parent, Context::new)
}

/// Like etcd_context_new, with a deadline `ms` milliseconds from now. If ms is 0 or negative, the context has already
/// expired, as in Go: calls that use it send nothing and fail with ETCD_ERR_DEADLINE_EXCEEDED. May be called from any
/// thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_with_timeout_ms(parent: *const etcd_context, ms: i64) -> *mut etcd_context {
    make(parent, |parent| Context::with_timeout_ms(parent, ms))
}

unsafe fn make(parent: *const etcd_context, body: impl FnOnce(Option<&Context>) -> Context) -> *mut etcd_context {
    let parent = guard::optional_or_inherited("parent", parent);
    guard::infallible(std::ptr::null_mut(), || parent.map_or(std::ptr::null_mut(), |parent| handle::give(body(parent))))
}

/// Cancels a context and its children. Calls blocked on them return ETCD_ERR_CANCELED immediately, or within 20 ms if
/// they have only just started. Idempotent. NULL is ignored. May be called from any thread, but not from a signal
/// handler, because it takes locks. In a forked child process it has no effect on an inherited context, and the
/// parent's calls continue.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_cancel(context: *mut etcd_context) {
    // A reference of our own, because a thread that this call wakes may free the handle before the call has returned.
    let context = handle::borrow(context.cast_const()).cloned();
    guard::infallible((), || context.into_iter().for_each(|context| context.cancel()));
}

/// Returns ETCD_OK while the context is active. After it has ended, returns ETCD_ERR_CANCELED or
/// ETCD_ERR_DEADLINE_EXCEEDED, whichever happened first. May be called from any thread.
///
/// ETCD_ERR_LEASE_LOST: the context or an ancestor belongs to a session or lock that was lost.
/// ETCD_ERR_FORKED: the context or an ancestor was created in another process, before fork().
/// ETCD_ERR_INVALID_ARGUMENT: context is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_status(context: *const etcd_context) -> etcd_status {
    let context = handle::borrow(context);
    guard::infallible(Status::Internal.number(), || context.map_or(Status::InvalidArgument, Context::status).number())
}

/// Waits up to `timeout_ms` milliseconds for the context to end. 0 does not wait, and a negative value waits
/// indefinitely. A signal does not end the wait. Any number of threads may wait at once. Starts no thread.
///
/// ETCD_OK: the context has ended; etcd_context_status says why.
/// ETCD_ERR_NOT_READY: the timeout expired.
/// ETCD_ERR_INVALID_ARGUMENT: context is NULL.
/// ETCD_ERR_WOULD_DEADLOCK: it would have to wait inside a library callback.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_wait(context: *const etcd_context, timeout_ms: i64) -> etcd_status {
    guard::status(|| {
        // Cloned because the thread that cancels the context may also free it.
        let context = guard::required("context", context)?.clone();
        context_end::wait(&context, queue::poll_timeout(timeout_ms))
    })
}

/// Registers `fn` to be called once with user_data when the context ends, or soon if it has already ended. A context
/// can have any number of callbacks. May be called from any thread and inside callbacks.
///
/// `fn` runs inside etcd_queue_poll on `queue`. If queue is NULL, it runs on a callback thread that all contexts share.
/// Another shared thread waits for the deadlines of contexts that have callbacks. Each of these threads runs only while
/// a callback needs it.
///
/// `drop` may be NULL. It is called once with user_data: after `fn`, or instead of `fn` if this call fails or the
/// context is freed before it ends. If the queue is freed first, only `drop` is called, once the context has ended or
/// is freed. In a forked child process, the parent's callbacks are neither called nor dropped.
///
/// ETCD_ERR_INVALID_ARGUMENT: context or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_on_end(
    context: *const etcd_context,
    queue: *mut etcd_queue,
    r#fn: etcd_context_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    guard::status(|| {
        // Cloned because the callback may free the context before this call returns.
        let context = guard::required("context", context)?.clone();
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let on_end = Box::new(move |reason| {
            let reason = Object::borrowed::<etcd_error>(ErrorText::new(reason));
            // SAFETY: the application registered the function with this user data, and the reason outlives the call.
            callback::call(|| unsafe { function(user_data.pointer(), handle::inside(&reason)) });
        });
        context_end::listen(&context, queue::optional(queue)?, on_end)
    })
}

/// Frees a context without cancelling it. If it has not ended, its callbacks are discarded, and their `drop` functions
/// run inside this call; otherwise they still run. NULL is ignored. May be called from any thread. In a forked child
/// process, an inherited context is left untouched and its memory is not released.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_context_free(context: *mut etcd_context) {
    guard::infallible((), || handle::borrow(context.cast_const()).into_iter().for_each(context_end::discard_listeners));
    guard::free(context)
}
