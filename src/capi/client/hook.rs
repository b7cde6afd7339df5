//! The hook around each call, and what it can read and set.

use std::ffi::{c_char, c_int, c_void};
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::config::etcd_config;
use crate::api::raw::{Error, Hook, Status, invoke_hook, unless_nested};
use crate::capi::border::call_view::{CallEnd, CallView, etcd_call};
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::guard;
use crate::capi::border::queue::{UserData, etcd_drop_fn};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Object;
use crate::ffi::{handle, strings};

/// Runs before or after a call. It may start asynchronous calls, which get no hook. Blocking calls return
/// ETCD_ERR_WOULD_DEADLOCK. It must not throw or longjmp.
pub type etcd_hook_fn = Option<unsafe extern "C" fn(user_data: *mut c_void, call: *mut etcd_call)>;

/// Calls `before` and `after` around each call that sends requests and has valid arguments, for tracing. Either may be
/// NULL. Watchers, mirrors, snapshots and the library's own background work have no hook. etcd_kv_update and
/// etcd_kv_transact have one for each read and commit.
///
/// Both run on the application's threads, so several may run at once. `before` runs on the thread that makes the call.
/// So does `after` for a blocking call. For an asynchronous call it runs inside the function that takes the result, or
/// else where the future is freed or its callback has run.
///
/// `drop` may be NULL. It is called exactly once with user_data, when neither this configuration nor a client created
/// from it can call the hook any more, or when this call fails.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_hook(
    config: *mut etcd_config,
    before: etcd_hook_fn,
    after: etcd_hook_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
) -> etcd_status {
    let user_data = Arc::new(UserData::new(user_data, drop));
    guard::set(config, |config| config.hook = before.or(after).map(|_| hook(before, after, user_data)))
}

fn hook(before: etcd_hook_fn, after: etcd_hook_fn, user_data: Arc<UserData>) -> Hook {
    unless_nested(move |trace| {
        let call = CallView::of(trace.clone());
        let user_data = user_data.clone();
        invoke(before, &user_data, &call);
        Box::new(move |error: Option<Error>| {
            call.value().finish(error);
            invoke(after, &user_data, &call);
        })
    })
}

fn invoke(function: etcd_hook_fn, user_data: &UserData, call: &Object<CallView>) {
    let Some(function) = function else { return };
    // SAFETY: the application registered the function with this user data, and the object outlives the call.
    invoke_hook(|| unsafe { function(user_data.pointer(), handle::inside::<etcd_call>(call).cast_mut()) });
}

/// Makes the futures of a client lazy if `on` is nonzero. This is for a language whose code must not run inside a
/// callback of C: it runs its hook between the `_async` function and the wait, and again when the call has ended, with
/// etcd_future_call.
///
/// A lazy future's call starts at the first etcd_future_wait, even one of 0 ms, at etcd_future_on_ready, or at
/// etcd_future_free. Its timeout counts from the `_async` function. Only the calls that would get the hook of
/// etcd_config_set_hook are lazy. The default is off.
///
/// ETCD_ERR_INVALID_ARGUMENT: config is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_config_set_lazy_futures(config: *mut etcd_config, on: c_int) -> etcd_status {
    guard::set(config, |config| config.has_lazy_futures = on != 0)
}

/// Returns the call of a lazy future, which is borrowed from it. It shows the end of the call if that has come before
/// this function, or when the result has been taken. Returns NULL if the future is not lazy, is NULL, or was inherited
/// through fork. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_call(future: *const etcd_future) -> *mut etcd_call {
    let future = handle::borrow(future);
    guard::infallible(ptr::null_mut(), || match future.and_then(|future| future.view()) {
        Some(view) => handle::inside::<etcd_call>(view).cast_mut(),
        None => ptr::null_mut(),
    })
}

unsafe fn end<'a>(call: *const etcd_call) -> Option<&'a CallEnd> {
    handle::borrow(call)?.end.get()
}

/// Returns the name of the call's function without "etcd_" and "_async", such as "kv_put". The string is static.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_operation(call: *const etcd_call) -> *const c_char {
    handle::borrow(call).map_or(ptr::null(), |call| call.trace.operation.as_ptr())
}

/// Returns the URL of the endpoint that answered, or else of the last one that was tried. It is borrowed, and has no
/// credentials. Returns NULL before the call, and if no endpoint was tried.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_endpoint(call: *const etcd_call) -> *const c_char {
    end(call).and_then(|end| end.endpoint.as_ref()).map_or(ptr::null(), |url| url.as_ptr())
}

/// Returns the number of attempts at an endpoint: 0 before the call, and 1 if its only request needed no failover. Each
/// further request of the call adds its own, such as the grant of a lease.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_attempts(call: *const etcd_call) -> i64 {
    handle::borrow(call).map_or(0, |call| call.trace.attempts().into())
}

/// Returns the status of the call. Returns ETCD_ERR_NOT_READY before the call, and if its future was freed before it
/// ended. Returns ETCD_ERR_INVALID_ARGUMENT if call is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_status(call: *const etcd_call) -> etcd_status {
    let status = |call: &CallView| call.end.get().map_or(Status::NotReady, |end| end.status);
    handle::borrow(call).map_or(Status::InvalidArgument, status).number()
}

/// Returns the error of the call, which is borrowed. Returns NULL before the call, and after a success.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_error(call: *const etcd_call) -> *const etcd_error {
    end(call).and_then(|end| end.error.as_ref()).map_or(ptr::null(), handle::inside)
}

/// Sends the header "traceparent" of W3C Trace Context with the call's requests, over v2 and v3. The text is copied.
///
/// ETCD_ERR_INVALID_ARGUMENT: call or traceparent is NULL, the call has ended, or the text is not of the form
/// "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_set_traceparent(call: *mut etcd_call, traceparent: *const c_char) -> etcd_status {
    guard::status(|| {
        let call = guard::required("call", call.cast_const())?;
        if call.end.get().is_some() {
            return Err(Error::invalid_argument("call", "has ended"));
        }
        call.trace.set_traceparent(strings::text("traceparent", traceparent)?)
    })
}

/// Keeps a pointer for etcd_call_data, such as to a span. The library never dereferences or frees it.
///
/// ETCD_ERR_INVALID_ARGUMENT: call is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_set_data(call: *mut etcd_call, data: *mut c_void) -> etcd_status {
    guard::status(|| guard::required("call", call.cast_const()).map(|call| call.data.store(data, Ordering::Release)))
}

/// Returns the pointer of etcd_call_set_data, or NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_call_data(call: *const etcd_call) -> *mut c_void {
    handle::borrow(call).map_or(ptr::null_mut(), |call| call.data.load(Ordering::Acquire))
}
