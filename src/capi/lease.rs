//! Leases: the single calls and their asynchronous forms.

use std::ffi::c_int;
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::lease_info::{etcd_lease_info, etcd_leases};
use super::status::etcd_status;
use super::{client, future, future_take};
use crate::client::Client;
use crate::common::error::Result;
use crate::ffi::{handle, out};
use crate::rt::context::Context;
use crate::types::lease::{LeaseCall, Term, to_ms, ttl_seconds};
use crate::types::value::{Kind, Value};

/// Not inlined, so that all exported functions share one copy.
#[inline(never)]
fn run(client: &Client, context: Option<&Context>, call: LeaseCall) -> Result<Value> {
    client.run(context, |dispatcher| dispatcher.lease(call))
}

fn grant(ttl_ms: i64, id: i64) -> Result<LeaseCall> {
    Ok(LeaseCall::Grant { id, ttl_seconds: ttl_seconds(ttl_ms)? })
}

unsafe fn put_term(value: Value, lease: *mut i64, ttl_ms: *mut i64) -> Result<()> {
    let term: Term = value.into_object()?;
    out::put(lease, term.id);
    out::put(ttl_ms, to_ms(term.ttl));
    Ok(())
}

/// Grants a lease, which expires after `ttl_ms` milliseconds unless it is renewed. Keys that are put with the lease
/// disappear with it. For a lease that renews itself, use etcd_session_new.
///
/// `id_or_0` is the id that the lease gets; 0 lets etcd choose. `*lease` receives the id, and `*granted_ttl_ms` the TTL,
/// which is rounded up to seconds and to the server's minimum. Either output may be NULL, and is 0 after a failure. A
/// NULL context means the client's request timeout. May be called from any thread. A request that may have reached etcd
/// is not sent again: see etcd_error_outcome.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or ttl_ms is not positive.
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
    client::write(client, context, error, |client, context| {
        put_term(run(client, context, grant(ttl_ms, id_or_0)?)?, lease, granted_ttl_ms)
    })
}

/// Ends a lease and deletes its keys. The context, threads and other statuses are as for etcd_lease_grant.
///
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease does not exist.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_revoke(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| run(client, context, LeaseCall::Revoke(lease)).map(drop))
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
    client::call(client, context, error, |client, context| {
        put_term(run(client, context, LeaseCall::KeepAlive(lease))?, ptr::null_mut(), ttl_ms)
    })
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
    client::call(client, context, error, |client, context| {
        let found = run(client, context, LeaseCall::Get { id: lease, with_keys: keys != 0 })?;
        if !info.is_null() {
            out::put(info, handle::give(found.into_object()?));
        }
        Ok(())
    })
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
    client::call(client, context, error, |client, context| {
        let listed = run(client, context, LeaseCall::List)?;
        if !leases.is_null() {
            out::put(leases, handle::give(listed.into_object()?));
        }
        Ok(())
    })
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
    future::start(Kind::Lease, client, context, |client, cancel, completed| {
        client.start_lease(grant(ttl_ms, id_or_0)?, cancel, completed)
    })
}

/// Starts etcd_lease_revoke asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take. The caller
/// frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_revoke_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
) -> *mut etcd_future {
    future::start(Kind::Nothing, client, context, |client, cancel, completed| {
        client.start_lease(LeaseCall::Revoke(lease), cancel, completed)
    })
}

/// Starts etcd_lease_keep_alive asynchronously; see etcd_kv_get_async. Take the result with etcd_future_take_lease. The
/// caller frees the future with etcd_future_free.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lease_keep_alive_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    lease: i64,
) -> *mut etcd_future {
    future::start(Kind::Lease, client, context, |client, cancel, completed| {
        client.start_lease(LeaseCall::KeepAlive(lease), cancel, completed)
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
    future_take::take_dyn(future, Some(Kind::Lease), error, &|value, _| put_term(value, lease, ttl_ms))
}
