//! The asynchronous key-value calls of the native v3 API. Each returns a future immediately.

use std::ffi::c_char;
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::kv_get_options::etcd_kv_get_options;
use super::kv_response::etcd_kv_response;
use super::kv_txn::etcd_kv_txn;
use super::kv_write_options::{etcd_kv_delete_options, etcd_kv_put_options};
use super::status::etcd_status;
use super::{builder, client, future, future_take, kv_arguments, kv_response};
use crate::common::error::Result;
use crate::ffi::{out, panics};
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::types::value::{Kind, Value};

/// Not generic, so that all exported functions share one copy.
#[inline(never)]
unsafe fn start<'a>(
    client: *mut etcd_client,
    context: *const etcd_context,
    arguments: &dyn Fn() -> Result<KvCall<'a>>,
) -> *mut etcd_future {
    future::start(Kind::KvResponse, client, context, |client, cancel, completed| {
        client.start_kv(client.kv_request(&arguments()?)?, cancel, completed)
    })
}

/// Starts etcd_kv_get asynchronously and returns a future immediately. Take the result with
/// etcd_future_take_kv_response. The caller frees the future with etcd_future_free. All arguments are copied, and the
/// client may be freed while the call runs. May be called from any thread and inside library callbacks.
///
/// Any number of calls may be in flight. Those that cannot be sent yet are queued, and that time counts against the
/// deadline. A NULL context means the client's request timeout, measured from now.
///
/// Returns NULL only when out of memory. Invalid arguments, ETCD_ERR_CLOSED and ETCD_ERR_FORKED are reported through
/// the future.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
) -> *mut etcd_future {
    start(client, context, &|| kv_arguments::get(key, key_len, options).map(KvCall::Single))
}

/// Starts etcd_kv_put asynchronously; see etcd_kv_get_async. Calls in flight may be applied in any order. If the order
/// matters, use a transaction or wait for each call before starting the next.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
) -> *mut etcd_future {
    start(client, context, &|| kv_arguments::put(key, key_len, value, value_len, options))
}

/// Starts etcd_kv_delete asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_delete_options,
) -> *mut etcd_future {
    start(client, context, &|| kv_arguments::delete(key, key_len, options))
}

/// Starts etcd_kv_commit asynchronously; see etcd_kv_get_async. The transaction may be changed or freed as soon as this
/// function returns.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_commit_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    txn: *const etcd_kv_txn,
) -> *mut etcd_future {
    start(client, context, &|| builder::required("txn", txn).map(KvCall::Commit))
}

/// Like etcd_future_take_response, for etcd_kv_get_async and the other key-value calls. `response` may be NULL. The
/// caller frees it with etcd_kv_response_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_kv_response(
    future: *mut etcd_future,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let body = |value: Value, is_write| {
        let give = || match value {
            Value::Page(claim) => kv_response::put_page(response, claim),
            value => kv_response::put(response, *Box::<KvResponse>::try_from(value)?, is_write),
        };
        client::mark_write_after_panic(|| is_write, panics::catch(give))
    };
    out::put(response, ptr::null_mut());
    future_take::take_dyn(future, Some(Kind::KvResponse), error, &body)
}
