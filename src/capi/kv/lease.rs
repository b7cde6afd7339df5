//! Leases: the single calls and their results.

use std::ffi::{c_char, c_int};
use std::ptr;

use crate::api::Client;
use crate::api::lease::raw::{LeaseInfo, Term};
use crate::api::raw::{Kind, Result, to_ms};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out};

unsafe fn put_term(term: Term, lease: *mut i64, ttl_ms: *mut i64) -> Result<()> {
    out::put(lease, term.id);
    out::put(ttl_ms, to_ms(term.ttl));
    Ok(())
}

/// Grants a lease, which expires after `ttl_ms` milliseconds unless it is renewed. Keys that are put with the lease
/// disappear with it. For a lease that renews itself, use etcd_session_new.
///
/// `id_or_0` is the id that the lease gets; 0 lets the client choose. `*lease` receives the id, and `*granted_ttl_ms` the TTL,
/// which is rounded up to seconds and to the server's minimum. Either output may be NULL, and is 0 after a failure. A
/// NULL context means the client's request timeout. May be called from any thread.
///
/// Without an id, the call outlasts an election or the death of a member, and grants one lease. With one, a request that
/// may have reached etcd is not sent again: see etcd_error_outcome.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, ttl_ms is not positive, or a revoke of that id by this client has got no answer.
/// ETCD_ERR_API: etcd refused the request, for example with ETCD_API_LEASE_EXISTS or ETCD_API_LEASE_TTL_TOO_LARGE.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_LEASE_LOST: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_NO_MEMORY, ETCD_ERR_CLOSED,
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_grant(
    client: *mut etcd_client,
    context: *const etcd_context,
    ttl_ms: i64,
    id_or_0: i64,
    lease: *mut i64,
    granted_ttl_ms: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(lease, 0);
    out::put(granted_ttl_ms, 0);
    let prepare = |client: &Client| Ok(client.leases().grant_ms(ttl_ms, id_or_0));
    call::blocking(client, context, error, prepare, |term, _| put_term(term, lease, granted_ttl_ms))
}

/// Starts etcd_lease_grant asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_lease. The
/// caller frees the future with etcd_future_free. A lease that nobody takes stays until it expires.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_grant_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    ttl_ms: i64,
    id_or_0: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.leases().grant_ms(ttl_ms, id_or_0)))
}

/// Ends a lease and deletes its keys. The context, threads and other statuses are as for etcd_lease_grant.
///
/// A request that gets no answer is sent again, and the call then succeeds if the lease is gone. A copy without an answer
/// can still arrive later, so this client then refuses to grant the same id again. Other clients should not grant it
/// either.
///
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_revoke(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(client, context, error, |client| Ok(client.leases().revoke(lease)), call::no_value)
}

/// Starts etcd_lease_revoke asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take. The caller
/// frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_revoke_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.leases().revoke(lease)))
}

/// Renews a lease once. `*ttl_ms` receives its TTL in milliseconds, or 0 after a failure; `ttl_ms` may be NULL. Count
/// the TTL from the start of the call. The call succeeds only when a quorum has confirmed the leader that renewed the
/// lease. It is retried at other endpoints, like a read. The context, threads and other statuses are as for
/// etcd_lease_grant.
///
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_keep_alive(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    ttl_ms: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(ttl_ms, 0);
    let prepare = |client: &Client| Ok(client.leases().keep_alive(lease));
    call::blocking(client, context, error, prepare, |term, _| put_term(term, ptr::null_mut(), ttl_ms))
}

/// Starts etcd_lease_keep_alive asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_lease. The
/// caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_keep_alive_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.leases().keep_alive(lease)))
}

/// Reads how long a lease lasts. If `keys` is not 0, also lists those of its keys that are in the client's namespace.
/// `info` may be NULL; otherwise the caller frees it with etcd_lease_info_free. The context, threads and other statuses
/// are as for etcd_lease_grant.
///
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease does not exist.
/// ETCD_ERR_API with ETCD_API_PERMISSION_DENIED: the user may not read one of the keys. Old servers do not check this.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    keys: c_int,
    info: *mut *mut etcd_lease_info,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(info, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.leases().read(lease, keys != 0));
    call::blocking(client, context, error, prepare, |found, _| put_info(found, info))
}

unsafe fn put_info(found: LeaseInfo, info: *mut *mut etcd_lease_info) -> Result<()> {
    out::put_with(info, || Ok(handle::give(found)))
}

/// Starts etcd_lease_get asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_lease_info. The
/// caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    keys: c_int,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.leases().read(lease, keys != 0)))
}

/// Like etcd_future_take_response, for etcd_lease_get_async. `info` may be NULL; otherwise the caller frees it with
/// etcd_lease_info_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_lease_info(
    future: *mut etcd_future,
    info: *mut *mut etcd_lease_info,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(info, ptr::null_mut());
    future::take(future, Some(Kind::LeaseInfo), error, |value, _| put_info(value.into_object()?, info))
}

/// Lists the leases of the cluster as one member knows them, so the list can lag behind. `leases` may be NULL;
/// otherwise the caller frees it with etcd_leases_free. The context, threads and other statuses are as for
/// etcd_lease_grant.
///
/// ETCD_ERR_TOO_LARGE: the list is larger than etcd_config_set_max_response_bytes allows.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_list(
    client: *mut etcd_client,
    context: *const etcd_context,
    leases: *mut *mut etcd_leases,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(leases, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.leases().list());
    call::blocking(client, context, error, prepare, |ids, _| out::put_with(leases, || Ok(handle::give(ids))))
}

/// Starts etcd_lease_list asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_leases.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.leases().list()))
}

/// Like etcd_future_take_response, for etcd_lease_list_async. `leases` may be NULL; otherwise the caller frees it with
/// etcd_leases_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_leases(
    future: *mut etcd_future,
    leases: *mut *mut etcd_leases,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(leases, ptr::null_mut());
    future::take(future, Some(Kind::Leases), error, |value, _| {
        out::put_with(leases, || value.into_object().map(handle::give))
    })
}

/// Like etcd_future_take_response, for etcd_lease_grant_async and etcd_lease_keep_alive_async. Gives the id of the lease
/// and its TTL in milliseconds. Either output may be NULL, and is 0 after a failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_lease(
    future: *mut etcd_future,
    lease: *mut i64,
    ttl_ms: *mut i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(lease, 0);
    out::put(ttl_ms, 0);
    future::take(future, Some(Kind::Lease), error, |value, _| put_term(value.into_object()?, lease, ttl_ms))
}

/// The times and keys of a lease. Immutable: any number of threads may read it.
pub struct etcd_lease_info {
    _opaque: [u8; 0],
}

/// A list of lease ids. Immutable: any number of threads may read it.
pub struct etcd_leases {
    _opaque: [u8; 0],
}

impl Handle for etcd_lease_info {
    type Value = LeaseInfo;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6561_7365_6931;
}

impl Handle for etcd_leases {
    type Value = Vec<i64>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6561_7365_7331;
}

/// Returns the milliseconds that the lease had left, which etcd rounds down to seconds. Returns 0 if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_ttl_ms(info: *const etcd_lease_info) -> i64 {
    handle::borrow(info).map_or(0, |info| to_ms(info.ttl))
}

/// Returns the TTL in milliseconds with which the lease was granted, or 0 if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_granted_ttl_ms(info: *const etcd_lease_info) -> i64 {
    handle::borrow(info).map_or(0, |info| to_ms(info.granted_ttl))
}

/// Returns the number of keys. Returns 0 if they were not requested or info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_key_count(info: *const etcd_lease_info) -> usize {
    handle::borrow(info).map_or(0, |info| info.keys.len())
}

/// Returns a key, borrowed from `info` and followed by a NUL. The keys are in no particular order. `len` receives the
/// length without the NUL, and may be NULL. Returns NULL and the length 0 past the end, or if info is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_key(
    info: *const etcd_lease_info,
    index: usize,
    len: *mut usize,
) -> *const c_char {
    let key = handle::borrow(info).and_then(|info| info.keys.get(index));
    out::put(len, key.map_or(0, |key| key.len().saturating_sub(1)));
    key.map_or(ptr::null(), |key| key.as_ptr().cast())
}

/// Frees the result of etcd_lease_get. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_info_free(info: *mut etcd_lease_info) {
    guard::free(info)
}

/// Returns the number of leases, or 0 if leases is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_len(leases: *const etcd_leases) -> usize {
    handle::borrow(leases).map_or(0, Vec::len)
}

/// Returns the id of a lease. Returns 0 past the end, or if leases is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_get(leases: *const etcd_leases, index: usize) -> i64 {
    handle::borrow(leases).and_then(|leases| leases.get(index)).copied().unwrap_or(0)
}

/// Frees the result of etcd_lease_list. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_leases_free(leases: *mut etcd_leases) {
    guard::free(leases)
}
