//! Fenced writes, which happen only while a lock is held.

use super::Lock;
use crate::api::kv::{DeleteOptions, PutOptions, Txn};
use crate::common::error::Result;
use crate::types::kv::txn::Fence;

impl Lock {
    pub(crate) fn fence(&self) -> Result<Fence> {
        self.owned.object.fence()
    }

    pub(crate) fn put_fence(&self, fence: &mut Option<Fence>) -> Result<()> {
        *fence = Some(self.fence()?);
        Ok(())
    }
}

impl PutOptions {
    /// Lets the put happen only if `lock` is still held in the store. Otherwise the call fails with
    /// [`ErrorKind::LeaseLost`](crate::ErrorKind::LeaseLost). In a transaction, use [`Txn::lock`].
    pub fn lock(self, lock: &Lock) -> Self {
        self.change("«etcd_kv_put_options_set_lock»", |options| {
            lock.client().call(|_| lock.put_fence(&mut options.raw.fence))
        })
    }
}

impl DeleteOptions {
    /// Lets the delete happen only if `lock` is still held in the store: see [`PutOptions::lock`].
    pub fn lock(self, lock: &Lock) -> Self {
        self.change("«etcd_kv_delete_options_set_lock»", |options| {
            lock.client().call(|_| lock.put_fence(&mut options.raw.fence))
        })
    }
}

impl Txn {
    /// Lets neither branch run unless `lock` is still held in the store: see [`PutOptions::lock`]. Such a transaction
    /// cannot be nested.
    pub fn lock(self, lock: &Lock) -> Self {
        self.change("«etcd_kv_txn_set_lock»", |txn| lock.client().call(|_| lock.put_fence(&mut txn.raw.fence)))
    }
}
