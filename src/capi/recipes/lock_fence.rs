//! Fenced writes, which happen only while a lock is held.

use super::lock::etcd_lock;
use crate::api::coordination::Lock;
use crate::api::coordination::raw::Fence;
use crate::api::raw::Result;
use crate::capi::border::{builder, guard};
use crate::capi::kv::txn::etcd_kv_txn;
use crate::capi::kv::write_options::{etcd_kv_delete_options, etcd_kv_put_options};
use crate::capi::status::etcd_status;

/// None for NULL.
pub(super) unsafe fn optional_fence(lock: *const etcd_lock) -> Result<Option<Fence>> {
    guard::optional("lock", lock)?.map(Lock::fence).transpose()
}

unsafe fn set(fence: &mut Option<Fence>, lock: *const etcd_lock) -> Result<()> {
    guard::required("lock", lock)?.put_fence(fence)
}

/// Fences the put: it happens only if `lock` is still held in the store, whatever the client believes. Otherwise the
/// call returns ETCD_ERR_LEASE_LOST and changes nothing. The options copy the lock's key and revision, and do not keep
/// it held. A second call replaces the lock. An operation of a transaction refuses this option; use
/// etcd_kv_txn_set_lock.
///
/// ETCD_ERR_INVALID_ARGUMENT: options or lock is NULL.
/// ETCD_ERR_CLOSED: the lock's session is detached. Options that were fenced before still work while its key exists.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_lock(
    options: *mut etcd_kv_put_options,
    lock: *const etcd_lock,
) -> etcd_status {
    builder::change(options, "«etcd_kv_put_options_set_lock»", |options| set(&mut options.raw.fence, lock))
}

/// Fences the delete; see etcd_kv_put_options_set_lock.
///
/// ETCD_ERR_INVALID_ARGUMENT: options or lock is NULL.
/// ETCD_ERR_CLOSED: the lock's session is detached.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_lock(
    options: *mut etcd_kv_delete_options,
    lock: *const etcd_lock,
) -> etcd_status {
    builder::change(options, "«etcd_kv_delete_options_set_lock»", |options| set(&mut options.raw.fence, lock))
}

/// Fences the whole transaction: neither branch runs unless `lock` is still held in the store. Otherwise like
/// etcd_kv_put_options_set_lock. May be called at any point while the transaction is built. The fence counts as one
/// operation against etcd's default limit. A fenced transaction cannot be nested.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn or lock is NULL.
/// ETCD_ERR_CLOSED: the lock's session is detached.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_set_lock(txn: *mut etcd_kv_txn, lock: *const etcd_lock) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_set_lock»", |txn| set(&mut txn.raw.fence, lock))
}
