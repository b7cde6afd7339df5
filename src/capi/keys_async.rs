//! The six asynchronous keys calls. Each returns a future immediately.

use std::cell::Cell;
use std::ffi::c_char;

use super::client::etcd_client;
use super::context::etcd_context;
use super::future::etcd_future;
use super::options::{etcd_create_in_order_options, etcd_delete_options, etcd_get_options, etcd_set_options};
use super::{future, operations};
use crate::common::error::{Outcome, Result};
use crate::types::value::Kind;

unsafe fn start(
    client: *mut etcd_client,
    context: *const etcd_context,
    body: impl FnOnce(operations::Run<'_>) -> Result<()>,
) -> *mut etcd_future {
    future::start(Kind::Response, client, context, |client, cancel, completed| {
        let outcome = Cell::new(Outcome::NotApplied);
        body(&|operation| client.start_keys(operation, cancel, completed).map(|possible| outcome.set(possible)))?;
        Ok(outcome.get())
    })
}

/// Starts etcd_keys_get asynchronously and returns a future immediately. Take the result with
/// etcd_future_take_response. The caller frees the future with etcd_future_free. All arguments are copied, and the
/// client may be freed while the call runs. May be called from any thread and inside library callbacks.
///
/// Any number of calls may be in flight. They share the background thread and at most 64 connections per endpoint;
/// further calls are queued. Time in the queue counts against the deadline, and a call that expires there has sent
/// nothing. A NULL context means the client's request timeout, measured from now, so pass your own context for a burst
/// that may take longer.
///
/// Returns NULL only when out of memory. Invalid arguments, ETCD_ERR_CLOSED and ETCD_ERR_FORKED are reported through
/// the future.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_get_options,
) -> *mut etcd_future {
    start(client, context, |run| operations::get(key, options, run))
}

/// Starts etcd_keys_set asynchronously; see etcd_keys_get_async. Calls in flight may be applied in any order. If the
/// order matters, wait for each call before starting the next.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_set_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
) -> *mut etcd_future {
    start(client, context, |run| operations::set(key, value, value_len, options, run))
}

/// Starts etcd_keys_create asynchronously; see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    start(client, context, |run| operations::create(key, value, value_len, run))
}

/// Starts etcd_keys_update asynchronously; see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_update_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    start(client, context, |run| operations::update(key, value, value_len, run))
}

/// Starts etcd_keys_create_in_order asynchronously; see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create_in_order_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
) -> *mut etcd_future {
    start(client, context, |run| operations::create_in_order(dir, value, value_len, options, run))
}

/// Starts etcd_keys_delete asynchronously; see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_delete_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_delete_options,
) -> *mut etcd_future {
    start(client, context, |run| operations::delete(key, options, run))
}
