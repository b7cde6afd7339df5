//! Keeps a key of the keys API alive.

use std::ffi::c_char;

use super::call;
use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::status::etcd_status;
use crate::client::call::Call;
use crate::client::keep_alive::KeepAlive;
use crate::common::error::Result;
use crate::ffi::strings;

unsafe fn keep_alive(key: *const c_char, prev_value: *const c_char, len: usize, ttl_ms: i64) -> Result<Call<()>> {
    KeepAlive::new(strings::text("key", key)?, strings::bytes("prev_value", prev_value, len)?, ttl_ms)
        .map(KeepAlive::into_call)
}

/// Keeps an existing key alive, over v2 and v3: sets its TTL to `ttl_ms` milliseconds, rounded up to seconds, at once
/// and then after every third of that time, with a refresh (etcd_set_options_set_refresh). Unless `prev_value` is empty
/// (NULL, 0), only a key with that value is refreshed, so that the call ends when another program has taken the key.
/// Failures of endpoints are logged as warnings and retried. Any number of threads may call it at once.
/// Over v3 a refresh is three requests, and each may need a new connection, so the TTL should last 30 round trips.
///
/// It blocks, and returns only with an error; a NULL context sets no limit. It never creates or deletes the key, which
/// expires `ttl_ms` after the last refresh. The outcome is ETCD_APPLIED if any refresh succeeded. Time counts while the
/// process is stopped or the machine suspended. If the key may have expired meanwhile, the call returns within 250 ms
/// after the process runs again.
///
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_API: etcd refused a refresh: ETCD_API_KEY_NOT_FOUND if the key has expired or was deleted,
/// ETCD_API_COMPARE_FAILED if it has another value.
/// ETCD_ERR_LEASE_LOST: the key may expire. Nine tenths of the TTL have passed since the last confirmed refresh was
/// sent, or since the call began.
/// ETCD_ERR_INVALID_ARGUMENT: client, key or prev_value is invalid as for etcd_keys_set, or ttl_ms is not between 1 ms
/// and 200 years.
/// ETCD_ERR_UNSUPPORTED: etcd is older than 2.3, or over v3 as for etcd_keys_set; or the key is a directory on v3.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK,
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_keep_alive(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    prev_value: *const c_char,
    prev_value_len: usize,
    ttl_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(client, context, error, |_| keep_alive(key, prev_value, prev_value_len, ttl_ms), call::no_value)
}

/// Starts etcd_keys_keep_alive in the background. The future becomes ready when the key is no longer kept alive, and
/// etcd_future_take says why. To stop, cancel the future or the context, or close the client: freeing them is not
/// enough. It does not count as a call in flight, and a NULL context sets no limit; otherwise see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_keep_alive_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    prev_value: *const c_char,
    prev_value_len: usize,
    ttl_ms: i64,
) -> *mut etcd_future {
    call::start(client, context, |_| keep_alive(key, prev_value, prev_value_len, ttl_ms))
}
