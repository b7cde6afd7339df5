//! Watchers that deliver each event to a callback.

use std::ffi::c_void;
use std::ptr;
use std::sync::Arc;

use super::client_handle::ClientHandle;
use super::error::{ErrorText, etcd_error};
use super::queue::etcd_queue;
use super::response::{ResponseObject, etcd_response};
use super::status::etcd_status;
use super::user_data::{UserData, etcd_drop_fn};
use super::watcher::etcd_watcher;
use super::{guard, queue};
use crate::common::error::{Error, Result};
use crate::ffi::handle;
use crate::ffi::handle::Object;
use crate::rt::callback;
use crate::rt::callback::target::CallbackTarget;
use crate::types::response::Response;

/// Receives an event or an error, as etcd_watcher_next would return it. Exactly one of the two is not NULL. Both are
/// valid only during the callback; use etcd_response_clone to keep a response.
///
/// The callback may start calls, stop or free this watcher, and free any other object. Blocking calls and
/// etcd_queue_poll return ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp. If it forks, the child must
/// exec or _exit instead of returning.
pub type etcd_watch_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, response: *const etcd_response, error: *const etcd_error)>;

type WatchFunction =
    unsafe extern "C" fn(user_data: *mut c_void, response: *const etcd_response, error: *const etcd_error);

/// Starts the watch and calls `fn` with user_data for each event, in order and never concurrently. It runs inside
/// etcd_queue_poll on `queue`. If queue is NULL, it runs on the client's single callback thread, which this call starts
/// if necessary. From then on, events can be read only through the callback.
///
/// The watch is established only when etcd responds. To miss no change, read first and watch after the index of that
/// response (etcd_watcher_options_set_after_index). While the callback runs or the queue is not polled, events are
/// buffered up to a limit, as between calls of etcd_watcher_next.
///
/// An error does not end the watch. As with etcd_watcher_next, it resumes at the same position after a delay of up to 3
/// seconds. A persistent error is reported every time; stop the watcher in that case. A final callback reports
/// ETCD_ERR_CLOSED if the client was closed, or ETCD_ERR_INTERNAL or ETCD_ERR_PANIC if the watch failed permanently.
/// There is no final callback after etcd_watcher_stop or etcd_watcher_free.
///
/// `drop` may be NULL. It is called once with user_data: after the last callback, on the thread that runs callbacks; or
/// when this call fails; or when the queue is freed, which ends the watch.
///
/// ETCD_ERR_BUSY: the watcher already has a callback, or another thread is waiting for its next event.
/// ETCD_ERR_CLOSED: the watcher was stopped or the client closed.
/// ETCD_ERR_INVALID_ARGUMENT: watcher or fn is NULL, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_watcher_start(
    watcher: *mut etcd_watcher,
    queue: *mut etcd_queue,
    r#fn: etcd_watch_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    let start = || {
        let handle = Arc::clone(guard::required("watcher", watcher.cast_const())?);
        let queue = queue::optional(queue);
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        handle.client.call(|client| {
            let place = CallbackTarget::new(queue?, client.callbacks().clone());
            let owner = Arc::clone(&handle.client);
            handle.watcher.start(place, move |event| call(&owner, function, &user_data, event))
        })
    };
    guard::fallible(error, start)
}

/// Runs the callback. Its arguments are marked as borrowed, so freeing them does nothing. Returns the event if there
/// was no memory to deliver it.
fn call(
    client: &ClientHandle,
    function: WatchFunction,
    user_data: &UserData,
    event: Result<Response>,
) -> Option<Response> {
    let (mut response, mut error, mut kept) = (None, None, None);
    match event.and_then(|event| client.catch_panic(|| ResponseObject::new(event))) {
        Ok(Ok(object)) => response = Some(Object::borrowed::<etcd_response>(object)),
        Ok(Err((no_memory, event))) => (error, kept) = (Some(borrowed(client.redact(no_memory))), Some(event)),
        Err(failure) => error = Some(borrowed(client.redact(failure))),
    }
    let response = response.as_ref().map_or(ptr::null(), handle::inside::<etcd_response>);
    let error = error.as_ref().map_or(ptr::null(), handle::inside::<etcd_error>);
    // SAFETY: the application registered the function with this user data, and both objects outlive the call.
    callback::call(|| unsafe { function(user_data.pointer(), response, error) });
    kept
}

pub(super) fn borrowed(error: Error) -> Object<ErrorText> {
    Object::borrowed::<etcd_error>(ErrorText::new(error))
}
