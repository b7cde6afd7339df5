//! Futures: awaiting and cancelling asynchronous calls, and taking their results.

use std::ffi::c_void;

use super::call_view::CallView;
use super::error::etcd_error;
use super::queue::{UserData, etcd_drop_fn, etcd_queue};
use super::{guard, queue};
use crate::api::raw::callback::target::CallbackTarget;
use crate::api::raw::callback::task::Executor;
use crate::api::raw::{Error, Finished, FutureHandle, Kind, Result, Value, callback};
use crate::capi::status::etcd_status;
use crate::ffi::handle;
use crate::ffi::handle::{Counted, Handle, Object};

/// An asynchronous call and its result. Keeps its client alive. May be used from many threads at once.
pub struct etcd_future {
    _opaque: [u8; 0],
}

/// Called when an asynchronous call completes. `future` is the pointer that the call returned. It is borrowed, and is
/// valid during the callback even if the application has freed it. Take the result in the callback, or later if you
/// still own the future.
///
/// The callback may start calls, cancel, and free any object, including this future if you still own it. Blocking calls
/// and etcd_queue_poll return ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp. If it forks, the child
/// must exec or _exit instead of returning.
pub type etcd_future_fn = Option<unsafe extern "C" fn(user_data: *mut c_void, future: *mut etcd_future)>;

/// The C function that takes a result of this kind.
fn take_function(kind: Kind) -> &'static str {
    match kind {
        Kind::Response => "etcd_future_take_response",
        Kind::KvEvents => "etcd_future_take_kv_events",
        Kind::KvResponse => "etcd_future_take_kv_response",
        Kind::Members => "etcd_future_take_members",
        Kind::Strings => "etcd_future_take_strings",
        Kind::Prefixes => "etcd_future_take_prefixes",
        Kind::Bool => "etcd_future_take_bool",
        Kind::String => "etcd_future_take_string",
        Kind::Version => "etcd_future_take_version",
        Kind::Lease => "etcd_future_take_lease",
        Kind::LeaseInfo => "etcd_future_take_lease_info",
        Kind::Session => "etcd_future_take_session",
        Kind::Lock => "etcd_future_take_lock",
        Kind::Revision => "etcd_future_take_revision",
        Kind::AuthRevision => "etcd_future_take_auth_revision",
        Kind::Leases => "etcd_future_take_leases",
        Kind::Ranges => "etcd_future_take_ranges",
        Kind::MemberStatus => "etcd_future_take_member_status",
        Kind::Hash => "etcd_future_take_hash",
        Kind::Alarms => "etcd_future_take_alarms",
        Kind::Nothing => "etcd_future_take",
    }
}

/// An asynchronous call, and what C reads of it if it is lazy.
pub struct FutureView {
    running: FutureHandle,
    view: Option<Box<Object<CallView>>>,
}

impl Handle for etcd_future {
    type Value = FutureView;
    type Storage = handle::RefCounted;
    const TAG: u64 = 0x6566_7574_7572_6531;
}

impl FutureView {
    pub(crate) fn new(running: FutureHandle) -> FutureView {
        FutureView { view: running.lazy_trace().cloned().map(CallView::of), running }
    }

    /// The call of a lazy future, with its end if that has come.
    pub(crate) fn view(&self) -> Option<&Object<CallView>> {
        let view = self.view.as_ref().filter(|_| !self.running.is_inherited())?;
        if let Some(error) = self.running.peek_error() {
            self.end_view(error.as_ref());
        }
        Some(view)
    }

    fn end_view(&self, error: Option<&Error>) {
        if let Some(view) = &self.view {
            view.value().finish(error.map(|error| self.running.redact(error.clone())));
        }
    }
}

/// Takes the result of a future, which must be of the kind `wanted` if that is given. `put` hands it to C.
pub(crate) unsafe fn take(
    future: *mut etcd_future,
    wanted: Option<Kind>,
    error: *mut *mut etcd_error,
    put: impl FnOnce(Value, Finished<'_>) -> Result<()>,
) -> etcd_status {
    guard::fallible(error, || {
        let future = guard::required("future", future.cast_const())?;
        let running = &future.running;
        if wanted.is_some_and(|wanted| wanted != running.kind()) && !running.is_inherited() {
            let why = format!("take the result of this call with {}", take_function(running.kind()));
            return Err(running.without_result(Error::invalid_argument("future", why)));
        }
        running.take(|error| future.end_view(error), put)
    })
}

/// Waits up to `timeout_ms` milliseconds for the call to complete. 0 does not wait, and a negative value waits
/// indefinitely. Any number of threads may wait at once.
///
/// ETCD_OK: the call has completed. Get its status from etcd_future_take_response or another take function.
/// ETCD_ERR_NOT_READY: the timeout expired.
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL.
/// ETCD_ERR_WOULD_DEADLOCK: it would have to wait inside a library callback.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_wait(future: *mut etcd_future, timeout_ms: i64) -> etcd_status {
    guard::status(|| {
        // The extra reference makes a concurrent free harmless.
        let future = shared(future)?;
        future.running.wait(queue::poll_timeout(timeout_ms))
    })
}

/// Returns true if the call has completed, even after its result was taken. Returns false if future is NULL or was
/// inherited through fork. Never blocks.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_is_ready(future: *const etcd_future) -> bool {
    let future = handle::borrow(future);
    guard::infallible(false, || future.is_some_and(|future| future.running.is_ready()))
}

/// Cancels the call if it is still running. It completes with ETCD_ERR_CANCELED shortly, but may still be running when
/// this returns, so you must wait for it. Its outcome says whether a write may have been applied. The call's context is
/// not cancelled.
/// Idempotent, and never blocks. NULL is ignored. May be called from any thread and inside callbacks.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_cancel(future: *mut etcd_future) {
    let future = handle::borrow(future.cast_const());
    guard::infallible((), || {
        // A reference of our own, as in etcd_context_cancel: whoever waits for the future may free it at once.
        let context =
            future.filter(|future| !future.running.is_inherited()).map(|future| future.running.context().clone());
        context.iter().for_each(|context| context.cancel());
    });
}

/// Registers `fn` to be called once with user_data when the call completes, or soon if it has already completed. It
/// runs inside etcd_queue_poll on `queue`. If queue is NULL, it runs on the client's single callback thread, which this
/// call starts if necessary. A future can have one callback. You may free the future immediately; the callback still
/// runs.
///
/// The library never dereferences user_data, so it may be an integer cast to a pointer. `drop` may be NULL. It is
/// called once with user_data: after `fn`, or instead of `fn` if this call fails or the queue is freed.
///
/// ETCD_ERR_BUSY: the future already has a callback.
/// ETCD_ERR_INVALID_ARGUMENT: future or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_on_ready(
    future: *mut etcd_future,
    queue: *mut etcd_queue,
    r#fn: etcd_future_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    guard::status(|| {
        let (future, queue) = (shared(future)?, queue::optional(queue));
        future.running.reject_if_inherited()?;
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let place = CallbackTarget::new(queue?, future.running.callbacks().clone());
        let reserved = place.reserve()?;
        let argument = future.clone();
        let job = Box::new(move || {
            // SAFETY: the application registered the function with this user data, and the job keeps the future alive.
            callback::call(|| unsafe { function(user_data.pointer(), argument.handle()) });
        });
        future.running.on_ready(Box::new(move || {
            place.push(job);
            std::mem::drop(reserved);
        }))
    })
}

/// Takes the status of any asynchronous call and discards its value. Intended for calls that have no value. Otherwise
/// like etcd_future_take_response.
///
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL (futures of every kind are accepted).
/// ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take(future: *mut etcd_future, error: *mut *mut etcd_error) -> etcd_status {
    take(future, None, error, |value, _| match value {
        // A malformed response is an error even if the caller discards it.
        Value::Unparsed(parse) => parse().map(drop),
        Value::Event(claim) => claim(&mut |_| Ok(())),
        Value::Change(claim) => {
            claim();
            Ok(())
        }
        Value::Events(claim) => claim(&mut |_| Ok(())),
        Value::Page(claim) => claim.take(&|_| Ok(())),
        _ => Ok(()),
    })
}

/// Frees a future, and its result if that was not taken. NULL is ignored. May be called from any thread, inside
/// callbacks, and while the call is in flight. The call continues and its callback still runs; cancel it first if you
/// do not need the result. In a forked child, an inherited future is left untouched.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_free(future: *mut etcd_future) {
    guard::infallible((), || {
        if let Some(future) = handle::take_counted(future)
            && future.running.is_inherited()
        {
            std::mem::forget(future);
        }
    });
}

unsafe fn shared(future: *mut etcd_future) -> Result<Counted<etcd_future>> {
    guard::required("future", future.cast_const())?;
    handle::share_counted(future.cast_const()).ok_or_else(|| Error::invalid_argument("future", "is NULL"))
}
