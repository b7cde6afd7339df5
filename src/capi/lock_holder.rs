//! Reads and observes the holder of a lock.

use std::ffi::c_char;
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::kv_response::etcd_kv_response;
use super::status::etcd_status;
use super::{call, kv_response};
use crate::client::lock::holder;
use crate::ffi::{out, strings};

/// Reads who holds the lock `name`. The response has the holder's key-value, or none if nobody holds the lock. Its
/// count includes the waiters. `response` may be NULL. The caller frees it with etcd_kv_response_free. Context and
/// threads are as for etcd_kv_get.
///
/// Statuses as for etcd_kv_get, and:
/// ETCD_ERR_INVALID_ARGUMENT: name is empty, ends in a slash or is longer than 64 KiB.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_holder(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |_| holder::get(strings::bytes("name", name, name_len)?);
    call::run(client, context, error, prepare, |found, _| kv_response::put(response, *found, false))
}

/// Starts etcd_lock_holder asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_holder_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
) -> *mut etcd_future {
    call::start(client, context, |_| holder::get(strings::bytes("name", name, name_len)?))
}

/// Like etcd_lock_holder, but waits until the holder or its value has changed. `known_revision` is the mod revision of
/// the key-value in the last response, or 0 at first and after a response without one. So with 0 it waits while nobody
/// holds the lock. It returns the current state, and may skip states in between. A NULL context means no time limit.
/// etcd must first answer within the client's request timeout. After that, the call keeps waiting while endpoints fail.
/// The caller frees the response with etcd_kv_response_free.
///
/// Statuses as for etcd_lock_holder, and:
/// ETCD_ERR_INVALID_ARGUMENT: known_revision is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_observe(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    known_revision: i64,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |_| holder::observe(strings::bytes("name", name, name_len)?, known_revision);
    call::run(client, context, error, prepare, |found, _| kv_response::put(response, *found, false))
}

/// Starts etcd_lock_observe asynchronously; see etcd_kv_get_async. A NULL context means no time limit.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_observe_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    known_revision: i64,
) -> *mut etcd_future {
    call::start(client, context, |_| holder::observe(strings::bytes("name", name, name_len)?, known_revision))
}
