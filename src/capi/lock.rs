//! A lock that was acquired.

use std::ffi::c_char;
use std::ptr;
use std::sync::Arc;

use super::call::Subject;
use super::client_handle::ClientHandle;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::status::etcd_status;
use super::{call, guard, session};
use crate::client::lock::{Lock, OwnedLock};
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// A lock that was acquired, and may have been released or lost since. Keeps its session renewed and its client alive.
/// May be used from many threads at once.
pub struct etcd_lock {
    _opaque: [u8; 0],
}

pub struct LockHandle {
    pub(super) lock: OwnedLock,
    pub(super) client: Arc<ClientHandle>,
}

impl Handle for etcd_lock {
    type Value = LockHandle;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656c_6f63_6b31_3131;

    fn is_inherited(lock: &LockHandle) -> bool {
        lock.client.is_inherited()
    }
}

impl Subject for etcd_lock {
    const ARGUMENT: &str = "lock";
    type Object = Arc<Lock>;

    fn share(handle: &LockHandle) -> (Arc<ClientHandle>, Arc<Lock>) {
        (handle.client.clone(), handle.lock.0.clone())
    }
}

/// Releases the lock. It is given up whatever the call returns: if etcd cannot be reached, the background thread
/// removes its key as soon as it can. The caller still frees the lock. A NULL context means the client's request
/// timeout, which also limits each request under another context. Do not pass the lock's own context, which this call
/// ends.
///
/// ETCD_ERR_INVALID_ARGUMENT: lock is NULL.
/// ETCD_ERR_LEASE_LOST: the lock had been lost or released before.
/// ETCD_ERR_CLOSED: the session is detached; or during the call the lock was freed, or its session or client closed.
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, and the statuses of etcd_kv_put.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_release(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(lock, context, error, Lock::release, call::no_value)
}

/// Starts etcd_lock_release asynchronously; see etcd_kv_get_async. The lock is given up when this function returns.
/// Take the status with etcd_future_take. Freeing the lock ends the call with ETCD_ERR_CLOSED, but not the removal of
/// its key.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_release_async(
    lock: *mut etcd_lock,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(lock, context, Lock::release)
}

/// Publishes another value, if the lock is still held in the store. The lock keeps its revision. A NULL context means
/// the client's request timeout.
///
/// Statuses as for etcd_lock_release, and:
/// ETCD_ERR_INVALID_ARGUMENT: value is NULL with a nonzero length.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_set_value(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    value: *const c_char,
    value_len: usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(lock, context, error, |lock| lock.set_value(strings::bytes("value", value, value_len)?), call::no_value)
}

/// Starts etcd_lock_set_value asynchronously; see etcd_kv_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_set_value_async(
    lock: *mut etcd_lock,
    context: *const etcd_context,
    value: *const c_char,
    value_len: usize,
) -> *mut etcd_future {
    call::start(lock, context, |lock| lock.set_value(strings::bytes("value", value, value_len)?))
}

/// Returns ETCD_OK while the lock is held. Sends nothing. When the session's time runs out, it reports the loss before
/// etcd can give the lock to another. If somebody deletes the key or revokes the lease, it reports the loss when that
/// event arrives. If a restore of the cluster takes the lock away, it reports that after the client has reconnected.
///
/// ETCD_ERR_LEASE_LOST: the lock was lost or released, or its session or client was closed.
/// ETCD_ERR_CLOSED: the session is detached.
/// ETCD_ERR_INVALID_ARGUMENT: lock is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_status(lock: *const etcd_lock) -> etcd_status {
    guard::status(|| {
        let LockHandle { lock, client } = guard::required("lock", lock)?;
        client.call(|_| lock.0.hold().check())
    })
}

/// Returns the lock's key without the client's namespace, or NULL if lock is NULL. It is NUL-terminated and borrowed
/// from the lock. `len` may be NULL, and receives its length. Change the key only with etcd_lock_set_value: a plain put
/// detaches its lease, and it would then block the lock after a crash.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_key(lock: *const etcd_lock, len: *mut usize) -> *const c_char {
    let key = handle::borrow(lock).map(|handle| handle.lock.0.key());
    out::put(len, key.map_or(0, <[u8]>::len));
    key.map_or(ptr::null(), |key| key.as_ptr().cast())
}

/// Returns the create revision of the lock's key, or 0 if lock is NULL. It rises from holder to holder, so other
/// systems can use it as a fencing token.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_revision(lock: *const etcd_lock) -> i64 {
    handle::borrow(lock).map_or(0, |handle| handle.lock.0.revision())
}

/// Creates a context that ends with the lock or with `parent`, which may be NULL. The caller frees it with
/// etcd_context_free. Returns NULL only when out of memory.
///
/// Its status becomes ETCD_ERR_LEASE_LOST when the lock is lost or its key deleted, and at once if lock is NULL. It
/// becomes ETCD_ERR_CANCELED when the lock is released or freed, its session closed or detached, or its client closed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_context(lock: *const etcd_lock, parent: *const etcd_context) -> *mut etcd_context {
    session::hold_context(handle::borrow(lock).map(|handle| (&*handle.client, handle.lock.0.hold())), parent)
}

/// Frees a lock. If it is still held, the background thread releases it; call etcd_client_close before the process
/// exits to wait for that. Calls on the lock end with ETCD_ERR_CLOSED. NULL is ignored. May be called from any thread.
/// In a forked child, and after etcd_session_detach, it releases nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_lock_free(lock: *mut etcd_lock) {
    guard::free(lock)
}
