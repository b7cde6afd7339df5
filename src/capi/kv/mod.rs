//! The key-value calls of the native v3 API.
//!
//! Main types: `PartView` (a response, or a part of a transaction's) and `EventsView` (a batch of a watcher).
//!
//! Start reading at `etcd_kv_get`, which CONTRIBUTING.md follows to the socket. `arguments.rs` converts what calls and
//! transactions have in common. Each other file is one object of the header.

pub mod arguments;
pub mod events;
pub mod get_options;
pub mod lease;
pub mod many;
pub mod response;
pub mod scan;
pub mod txn;
pub mod watcher;
pub mod write_options;

use std::ffi::{c_char, c_int};
use std::ptr;

use self::get_options::etcd_kv_get_options;
use self::response::etcd_kv_response;
use self::txn::etcd_kv_txn;
use self::write_options::{etcd_kv_delete_options, etcd_kv_put_options};
use super::border::context::etcd_context;
use super::border::error::etcd_error;
use super::border::future::etcd_future;
use super::border::{builder, call, future};
use super::client::etcd_client;
use super::status::etcd_status;
use crate::api::kv::raw::KvResponse;
use crate::api::kv::{DeleteResponse, GetResponse, PutResponse};
use crate::api::raw::{Finished, Kind, Result, Value};
use crate::api::{Call, Client, Output};
use crate::ffi::{out, strings};

unsafe fn run<T: Output<Raw = Box<KvResponse>>>(
    client: *mut etcd_client,
    context: *const etcd_context,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
    prepare: impl FnOnce(&Client) -> Result<Call<T>>,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let put = |result: Box<KvResponse>, finished: Finished<'_>| response::put(response, *result, finished.is_write);
    call::blocking(client, context, error, prepare, put)
}

unsafe fn get(
    client: &Client,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
) -> Result<Call<GetResponse>> {
    let key = strings::bytes("key", key, key_len)?;
    builder::with_options(options, |options| client.kv().get_with(key, options))
}

unsafe fn put(
    client: &Client,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
) -> Result<Call<PutResponse>> {
    let key = strings::bytes("key", key, key_len)?;
    let value = strings::bytes("value", value, value_len)?;
    builder::with_options(options, |options| client.kv().put_with(key, value, options))
}

unsafe fn delete(
    client: &Client,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_delete_options,
) -> Result<Call<DeleteResponse>> {
    let key = strings::bytes("key", key, key_len)?;
    builder::with_options(options, |options| client.kv().delete_with(key, options))
}

/// Reads a key, or with options a range of keys. A key may contain any byte. A missing key is not an error: the
/// response then has no key-values. `options` and `response` may be NULL. The caller frees the response with
/// etcd_kv_response_free. A NULL context means the client's request timeout. Any number of threads may call it at once.
///
/// The key-value calls always speak v3, whatever etcd_config_set_protocol says. A read is linearizable unless its
/// options say otherwise, and may be retried on each endpoint until one responds.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, the key is empty and does not start a range, options contradict each
/// other, or one of their setters has failed.
/// ETCD_ERR_API: etcd refused the request, for example with ETCD_API_COMPACTED, ETCD_API_FUTURE_REVISION or
/// ETCD_API_PERMISSION_DENIED.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED: the server does not serve v3.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE: the response is unusable.
/// ETCD_ERR_NO_MEMORY: out of memory for the request (nothing was sent) or for the response.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| get(client, key, key_len, options))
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
    call::future(client, context, |client| get(client, key, key_len, options))
}

/// Sets the value of a key. Both may contain any byte. Without etcd_kv_put_options_set_lease,
/// etcd_kv_put_options_set_ttl_ms or etcd_kv_put_options_set_ignore_lease the key becomes permanent, whatever lease it
/// had. The revision of the response is the key's new mod revision. Context, options, response and threads are as for
/// etcd_kv_get.
///
/// A write that may have reached etcd is never sent again, unless etcd_config_set_receipts has made that safe. After a
/// failure, etcd_error_outcome says whether it was applied.
///
/// Statuses as for etcd_kv_get, and:
/// ETCD_ERR_CONDITION: etcd_kv_put_options_set_prev_revision found another state, which etcd_error_kv returns. Nothing
/// was changed.
/// ETCD_ERR_LEASE_LOST: the lock of etcd_kv_put_options_set_lock is no longer held. Nothing was changed.
/// ETCD_ERR_API: for example ETCD_API_REQUEST_TOO_LARGE, ETCD_API_LEASE_NOT_FOUND or ETCD_API_NO_SPACE.
/// ETCD_ERR_UNSUPPORTED: the server is older than etcd 3.3 and lacks something that the call needs. The message names
/// both versions. Nothing was changed.
/// ETCD_ERR_IO, ETCD_ERR_TIMEOUT, ETCD_ERR_HTTP_STATUS: the endpoint failed after the write was sent.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| put(client, key, key_len, value, value_len, options))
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
    call::future(client, context, |client| put(client, key, key_len, value, value_len, options))
}

/// Deletes a key, or with options a range of keys. A missing key is not an error; etcd_kv_response_count returns the
/// number of deleted keys. Otherwise like etcd_kv_put.
///
/// Statuses as for etcd_kv_put, and:
/// ETCD_ERR_INVALID_ARGUMENT: the prefix is empty. To delete all keys, use etcd_kv_delete_options_set_from_key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_delete_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| delete(client, key, key_len, options))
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
    call::future(client, context, |client| delete(client, key, key_len, options))
}

/// Runs a transaction atomically; all its writes get one revision. A comparison that does not hold is not an error:
/// etcd_kv_response_succeeded says which branch ran, and etcd_kv_response_part returns the responses of its operations.
/// Context, response and threads are as for etcd_kv_get.
///
/// A transaction without a put or delete in any branch is a read, and may be retried. Any other is a write, as for
/// etcd_kv_put.
///
/// etcd refuses a branch that deletes and puts the same key, unless the delete covers all keys from some key on, as
/// with etcd_kv_delete_options_set_from_key. It can then later lose the key and crash. So such a delete leaves out the
/// keys that are certain to be put after it. The response is the same, but those keys keep their create revision, their
/// version counts on, and watchers see only the put. This takes the right to read those keys, and more operations: by
/// default etcd has room for 98 puts. A transaction that cannot be split is refused, and changes nothing.
/// Commit its delete and its puts separately then.
///
/// The user needs the permissions for all operations, also in nested transactions and in branches that do not run. For
/// a client with a user, it takes another round trip to check those for a nested write, and for a get of a range in a
/// write.
///
/// Statuses as for etcd_kv_put, except ETCD_ERR_CONDITION, and:
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL, or one of its builder calls has failed; or such a delete cannot be split,
/// because a put depends on a nested comparison or precedes it, an operation in between sees the key of a put, or the
/// transaction has more than about 4,000 operations.
/// ETCD_ERR_API: ETCD_API_TOO_MANY_OPS (etcd's default limit is 128), or ETCD_API_DUPLICATE_KEY if a branch writes a
/// key twice.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_commit(
    client: *mut etcd_client,
    context: *const etcd_context,
    txn: *const etcd_kv_txn,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, response, error, |client| Ok(client.kv().commit(builder::required("txn", txn)?)))
}

/// Starts etcd_kv_commit asynchronously; see etcd_kv_get_async. The transaction may be changed or freed as soon as this
/// function returns.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_commit_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    txn: *const etcd_kv_txn,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.kv().commit(builder::required("txn", txn)?)))
}

/// Discards the history before `revision`, in the whole store and not only in the client's namespace. If `physical` is
/// nonzero, waits until the member has removed it from its database. Context and threads are as for etcd_kv_get.
///
/// Statuses as for etcd_kv_put, except ETCD_ERR_CONDITION, and:
/// ETCD_ERR_INVALID_ARGUMENT: revision is negative.
/// ETCD_ERR_API: ETCD_API_COMPACTED if that history is already gone, or ETCD_API_FUTURE_REVISION.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_compact(
    client: *mut etcd_client,
    context: *const etcd_context,
    revision: i64,
    physical: c_int,
    error: *mut *mut etcd_error,
) -> etcd_status {
    run(client, context, ptr::null_mut(), error, |client| Ok(client.kv().compaction(revision, physical != 0)))
}

/// Starts etcd_kv_compact asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_compact_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    revision: i64,
    physical: c_int,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.kv().compaction(revision, physical != 0)))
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
    out::put(response, ptr::null_mut());
    future::take(future, Some(Kind::KvResponse), error, |value, finished| match value {
        Value::Page(claim) => response::put_page(response, claim),
        value => response::put(response, *Box::<KvResponse>::try_from(value)?, finished.is_write),
    })
}
