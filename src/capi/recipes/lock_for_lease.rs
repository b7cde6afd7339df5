//! Locks that belong to a plain lease.

use std::ffi::c_char;
use std::ptr;

use crate::api::Client;
use crate::capi::border::call;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::client::etcd_client;
use crate::capi::kv::response;
use crate::capi::kv::response::etcd_kv_response;
use crate::capi::status::etcd_status;
use crate::ffi::{out, strings};

/// Waits until `lease` holds the lock `name`, as etcd's own Lock and Election services do. It is for layers with the API
/// of another client. Other programs should use etcd_lock_acquire, because here the caller renews the lease, and nothing
/// reports a loss. The lock is held until its key is deleted or the lease ends. Do not pass the lease of a session.
///
/// The keys and the waiting are those of etcd_lock_acquire, but the name may be empty or end in a slash. A lease that has
/// an entry keeps its place, so one that holds the lock gets it again at once. That entry is written again: with `value`,
/// or with its own value if that is NULL with length 0. A call that fails removes an entry that waits, and none that held
/// the lock before. If etcd is out of reach for 3 more seconds, the entry stays until the lease ends or asks again. So does
/// one whose request got no answer and reaches etcd after the call or the unlock. As with etcd's service, only one client may
/// ask with a lease at a time, because its failed call would remove the entry of the other.
///
/// The response has the store's revision, and one key-value with only its key, lease and create revision. `response` may
/// be NULL. The caller frees it with etcd_kv_response_free. A NULL context means no time limit. Any number of threads may
/// call it at once.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, lease is 0, or name is longer than 64 KiB.
/// ETCD_ERR_API with ETCD_API_LEASE_NOT_FOUND: the lease had ended before.
/// ETCD_ERR_LEASE_LOST: the waiter's entry was deleted, or its lease has ended.
/// ETCD_ERR_CLUSTER: that has happened in a wait during which the client lost its connection; or etcd has not confirmed
/// the entry.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, and the statuses of etcd_kv_put.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_acquire_for_lease(
    client: *mut etcd_client,
    context: *const etcd_context,
    name: *const c_char,
    name_len: usize,
    value: *const c_char,
    value_len: usize,
    lease: i64,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |client: &Client| {
        let name = strings::bytes("name", name, name_len)?;
        let bytes = strings::bytes("value", value, value_len)?;
        let value = if value.is_null() { None } else { Some(bytes) };
        Ok(client.acquire_for_lease(name, lease, value))
    };
    call::blocking(client, context, error, prepare, |won, _| response::put(response, *won, false))
}
