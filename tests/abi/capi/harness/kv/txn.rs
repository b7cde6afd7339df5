use std::ptr::null;

use ::etcd_client::capi::kv::txn::*;

use super::{ETCD_PREFIX, KvDelete, KvGet, KvPut, bytes};

/// A transaction. A builder call that fails does not panic: the commit reports it.
pub struct Txn {
    raw: *mut etcd_kv_txn,
    status: i32,
}

// SAFETY: a transaction belongs to no thread.
unsafe impl Send for Txn {}
// SAFETY: a commit only reads it, and builder calls take it by value.
unsafe impl Sync for Txn {}

impl Txn {
    pub fn new() -> Txn {
        Txn { raw: etcd_kv_txn_new(), status: 0 }
    }

    pub fn raw(&self) -> *mut etcd_kv_txn {
        self.raw
    }

    /// What the last builder call returned.
    pub fn status(&self) -> i32 {
        self.status
    }

    pub(crate) fn add(mut self, call: impl FnOnce(*mut etcd_kv_txn) -> i32) -> Txn {
        self.status = call(self.raw);
        self
    }

    pub fn if_field(self, key: impl AsRef<[u8]>, field: i32, compare: i32, number: i64) -> Txn {
        let key = bytes(&key);
        // SAFETY: everything lives for the call.
        self.add(|txn| unsafe { etcd_kv_txn_if(txn, key.0, key.1, field, compare, number) })
    }

    pub fn if_value(self, key: impl AsRef<[u8]>, compare: i32, value: impl AsRef<[u8]>) -> Txn {
        let (key, value) = (bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        self.add(|txn| unsafe { etcd_kv_txn_if_value(txn, key.0, key.1, compare, value.0, value.1) })
    }

    pub fn if_prefix(self, key: impl AsRef<[u8]>, field: i32, compare: i32, number: i64) -> Txn {
        let key = bytes(&key);
        // SAFETY: everything lives for the call.
        self.add(|txn| unsafe { etcd_kv_txn_if_range(txn, key.0, key.1, null(), ETCD_PREFIX, field, compare, number) })
    }

    pub fn get(self, key: impl AsRef<[u8]>) -> Txn {
        self.get_with(key, &KvGet::default())
    }

    pub fn get_with(self, key: impl AsRef<[u8]>, options: &KvGet) -> Txn {
        let key = bytes(&key);
        // SAFETY: everything lives for the call.
        options.with(|options| self.add(|txn| unsafe { etcd_kv_txn_get(txn, key.0, key.1, options) }))
    }

    pub fn put(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Txn {
        self.put_with(key, value, &KvPut::default())
    }

    pub fn put_with(self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, options: &KvPut) -> Txn {
        let (key, value) = (bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        options.with(|options| self.add(|txn| unsafe { etcd_kv_txn_put(txn, key.0, key.1, value.0, value.1, options) }))
    }

    pub fn delete(self, key: impl AsRef<[u8]>) -> Txn {
        self.delete_with(key, &KvDelete::default())
    }

    pub fn delete_with(self, key: impl AsRef<[u8]>, options: &KvDelete) -> Txn {
        let key = bytes(&key);
        // SAFETY: everything lives for the call.
        options.with(|options| self.add(|txn| unsafe { etcd_kv_txn_delete(txn, key.0, key.1, options) }))
    }

    pub fn txn(self, nested: &Txn) -> Txn {
        // SAFETY: both transactions are alive.
        self.add(|txn| unsafe { etcd_kv_txn_txn(txn, nested.raw) })
    }
}

impl Default for Txn {
    fn default() -> Txn {
        Txn::new()
    }
}

impl Drop for Txn {
    fn drop(&mut self) {
        // SAFETY: the transaction is ours.
        unsafe { etcd_kv_txn_free(self.raw) }
    }
}
