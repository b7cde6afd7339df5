//! The calls of the keys API.
//!
//! Main types: `ResponseObject` (a response with handles for its nodes) and `etcd_watcher`.
//!
//! Start reading at `etcd_keys_get`, which CONTRIBUTING.md follows to the socket. `options.rs` has the options of these
//! calls, `response.rs` their results, and `watcher.rs` the watches.

pub mod options;
pub mod response;
pub mod watcher;

use std::ffi::c_char;
use std::ptr;

use self::options::{etcd_create_in_order_options, etcd_delete_options, etcd_get_options, etcd_set_options};
use self::response::etcd_response;
use super::border::context::etcd_context;
use super::border::error::etcd_error;
use super::border::future::etcd_future;
use super::border::{call, future, guard};
use super::client::etcd_client;
use super::status::etcd_status;
use crate::api::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, Response, SetOptions};
use crate::api::raw::{Kind, Result, Value};
use crate::api::{Call, Client};
use crate::ffi::{out, strings};

/// Runs a blocking call of the keys API, and hands its response to C.
unsafe fn run(
    client: *mut etcd_client,
    context: *const etcd_context,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(&Client) -> Result<Call<Response>>,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    call::blocking(client, context, error, prepare, |result, finished| {
        response::put(response, result.into_response()?, finished)
    })
}

unsafe fn get(client: &Client, key: *const c_char, options: *const etcd_get_options) -> Result<Call<Response>> {
    let defaults = GetOptions::new();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    Ok(client.keys().get_with(strings::text("key", key)?, options))
}

/// Reads a key or lists a directory. `options` and `response` may be NULL. The caller frees the response with
/// etcd_response_free. A NULL context means the client's request timeout. Any number of threads may call it at once.
///
/// The get sees every acknowledged write, unless you ask for a local read with etcd_get_options_set_quorum or
/// etcd_config_set_quorum_reads. It may be retried on each endpoint until one responds.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or key is NULL, or the key is not UTF-8, exceeds 60000 bytes when encoded with its
/// prefix (over v2 without TLS, about 4000), or escapes the key space with "..".
/// ETCD_ERR_API: etcd refused the request; the code is ETCD_API_KEY_NOT_FOUND if the key does not exist.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED: the v2 API is disabled or was removed.
/// ETCD_ERR_UNSUPPORTED: over v2, another client has stored a name or value that is not UTF-8, and etcd does not tell its
/// bytes. A listing fails if it includes one. The error names the key, which can still be set or deleted: see
/// etcd_node_value.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY, ETCD_ERR_TOO_LARGE: the response is unusable.
/// ETCD_ERR_NO_MEMORY: out of memory for the request (nothing was sent) or for the response.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_get_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| get(client, key, options))
}

/// Starts etcd_keys_get asynchronously and returns a future immediately. Take the result with
/// etcd_future_take_response. The caller frees the future with etcd_future_free. All arguments are copied, and the
/// client may be freed while the call runs. May be called from any thread and inside library callbacks.
///
/// Any number of calls may be in flight. They share the background thread and up to about 64 connections per
/// endpoint; further calls are queued. Time in the queue counts against the deadline, and a call that expires there has
/// sent nothing. A NULL context means the client's request timeout, measured from now, so pass your own context for a
/// burst that may take longer.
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
    call::future(client, context, |client| get(client, key, options))
}

unsafe fn set(
    client: &Client,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
) -> Result<Call<Response>> {
    let defaults = SetOptions::new();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    Ok(client.keys().set_with(strings::text("key", key)?, strings::bytes("value", value, value_len)?, options))
}

/// Sets a key to a value, or creates a directory, under the conditions in `options`. `value_len` is the length in
/// bytes, or ETCD_STRLEN for a NUL-terminated value. `options` and `response` may be NULL. Over v3 the value may
/// contain any bytes. Over v2 it must be UTF-8, because etcd would silently replace invalid bytes; otherwise the call
/// writes nothing and fails with ETCD_ERR_INVALID_ARGUMENT.
///
/// Like every write of the keys API, it is applied at most once, unless you allow more with etcd_config_set_resend_sets.
/// It goes only to a member that has proved a quorum within the last 50 ms, so after a pause a read comes first. That read
/// fails over, and outlasts an election. If the member or the leader dies while the write is in flight, the call can fail
/// with the outcome ETCD_MAYBE_APPLIED. Over v3, a plain set of an existing key usually outlasts that too.
///
/// Statuses as for etcd_keys_get. A write that must not be retried returns the failure of its one endpoint, with the
/// outcome ETCD_MAYBE_APPLIED: ETCD_ERR_IO, ETCD_ERR_TLS (plain text was sent to a TLS port), ETCD_ERR_TIMEOUT,
/// ETCD_ERR_HTTP_STATUS, ETCD_ERR_NO_LEADER, ETCD_ERR_INVALID_RESPONSE.
/// ETCD_ERR_API: the codes include ETCD_API_COMPARE_FAILED, ETCD_API_NODE_EXIST, ETCD_API_KEY_NOT_FOUND,
/// ETCD_API_NOT_FILE, ETCD_API_NOT_DIR and ETCD_API_ROOT_READ_ONLY. The outcome is ETCD_NOT_APPLIED, unless an earlier
/// attempt may have been applied. etcd v3 can also report "database space exceeded" after applying the write, so that
/// error has ETCD_MAYBE_APPLIED.
/// ETCD_ERR_INVALID_ARGUMENT: over v2, also if the key has more than 4095 levels, because no listing could show it.
/// ETCD_ERR_UNSUPPORTED: over v3, etcd is older than 3.3 and lacks something that the write needs. Or a directory's TTL
/// stands in the way, and nothing has changed: a key would outlast its directory, one such directory would lie inside
/// another, or a change of its TTL meets more than 1000 keys without one or a key on the lease of a v3 program.
/// ETCD_ERR_TIMEOUT with ETCD_NOT_APPLIED: over v3, others kept writing in a directory whose TTL was to change.
/// ETCD_ERR_TIMEOUT with ETCD_APPLIED: over v3, the leader changed during a write with a TTL. The call then refreshes
/// the key and returns the index of that refresh, and this status means that it could not.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_set(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| set(client, key, value, value_len, options))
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
    call::future(client, context, |client| set(client, key, value, value_len, options))
}

unsafe fn create(
    client: &Client,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
) -> Result<Call<Response>> {
    Ok(client.keys().create(strings::text("key", key)?, strings::bytes("value", value, value_len)?))
}

/// Creates a key, or fails with ETCD_API_NODE_EXIST if it exists. Equivalent to etcd_keys_set with ETCD_PREV_NO_EXIST.
/// The request is retried on another endpoint only if the first endpoint cannot have applied it.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| create(client, key, value, value_len))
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
    call::future(client, context, |client| create(client, key, value, value_len))
}

unsafe fn update(
    client: &Client,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
) -> Result<Call<Response>> {
    Ok(client.keys().update(strings::text("key", key)?, strings::bytes("value", value, value_len)?))
}

/// Updates a key, or fails with ETCD_API_KEY_NOT_FOUND if it does not exist. Removes the key's TTL. Equivalent to
/// etcd_keys_set with ETCD_PREV_EXIST. The request is retried on another endpoint only if the first endpoint cannot
/// have applied it.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_update(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| update(client, key, value, value_len))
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
    call::future(client, context, |client| update(client, key, value, value_len))
}

unsafe fn create_in_order(
    client: &Client,
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
) -> Result<Call<Response>> {
    let defaults = CreateInOrderOptions::new();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    let dir = strings::text("dir", dir)?;
    Ok(client.keys().create_in_order_with(dir, strings::bytes("value", value, value_len)?, options))
}

/// Creates a key below `dir`, named after the server's index so that names sort in creation order. The response's node
/// holds the name. `options` may be NULL. The request is retried on another endpoint only if the first endpoint cannot
/// have applied it, so the library never creates a duplicate entry. Over v3, the creates of one client in one directory
/// take turns.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create_in_order(
    client: *mut etcd_client,
    context: *const etcd_context,
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| create_in_order(client, dir, value, value_len, options))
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
    call::future(client, context, |client| create_in_order(client, dir, value, value_len, options))
}

unsafe fn delete(client: &Client, key: *const c_char, options: *const etcd_delete_options) -> Result<Call<Response>> {
    let defaults = DeleteOptions::new();
    let options = guard::optional("options", options)?.unwrap_or(&defaults);
    Ok(client.keys().delete_with(strings::text("key", key)?, options))
}

/// Deletes a key, or a directory if `options` allow it. `options` may be NULL. The request is retried on another
/// endpoint only if the first endpoint cannot have applied it.
///
/// Statuses as for etcd_keys_set.
/// ETCD_ERR_API: the codes include ETCD_API_KEY_NOT_FOUND, ETCD_API_NOT_FILE (a directory, without dir or recursive),
/// ETCD_API_DIR_NOT_EMPTY and ETCD_API_COMPARE_FAILED.
/// ETCD_ERR_INVALID_ARGUMENT: also if prev_value does not fit in the request line (see
/// etcd_delete_options_set_prev_value).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_delete(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_delete_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| delete(client, key, options))
}

/// Starts etcd_keys_delete asynchronously; see etcd_keys_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_delete_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_delete_options,
) -> *mut etcd_future {
    call::future(client, context, |client| delete(client, key, options))
}

/// Takes the result of an asynchronous keys call or of etcd_watcher_next_async. `response` may be NULL; otherwise the
/// caller frees it with etcd_response_free. A result, whether response or error, can be taken only once. The response is
/// parsed on the calling thread. Never blocks. May be called from any thread and inside callbacks.
///
/// Returns the status that the blocking version of the call would return, or one of those below. If the result of a
/// write cannot be taken, etcd_error_outcome reports that the write may have been applied.
///
/// ETCD_ERR_NOT_READY: the call is still running.
/// ETCD_ERR_ALREADY_TAKEN: the result was already taken.
/// ETCD_ERR_INVALID_ARGUMENT: future is NULL or does not belong to a keys call; the result is not consumed.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_response(
    future: *mut etcd_future,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    future::take(future, Some(Kind::Response), error, |value, finished| match value {
        Value::Event(claim) => claim(&mut |event| response::put_event(response, event)),
        value => response::put(response, value.into_response()?, finished),
    })
}

unsafe fn keep_alive(
    client: &Client,
    key: *const c_char,
    prev_value: *const c_char,
    len: usize,
    ttl_ms: i64,
) -> Result<Call<()>> {
    let key = strings::text("key", key)?;
    let prev_value = strings::bytes("prev_value", prev_value, len)?;
    Ok(client.keys().keep_alive_ms(key, prev_value, ttl_ms))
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
/// ETCD_ERR_UNSUPPORTED: etcd is older than 2.3, or over v3 as for etcd_keys_set.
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
    call::blocking(
        client,
        context,
        error,
        |client| keep_alive(client, key, prev_value, prev_value_len, ttl_ms),
        call::no_value,
    )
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
    call::future(client, context, |client| keep_alive(client, key, prev_value, prev_value_len, ttl_ms))
}
