//! Locks and leaders: `session.acquire(None, "name", "value")`.

use std::ptr::{null, null_mut};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::recipes::lock::*;
use ::etcd_client::capi::recipes::lock_fence::etcd_kv_txn_set_lock;
use ::etcd_client::capi::recipes::lock_for_lease::etcd_lock_acquire_for_lease;

use crate::calls::is_asynchronous;
use crate::client::{outcome, raw};
use crate::kv::bytes;
use crate::{Client, Context, Failure, Future, KvResult, Session, Txn, kv_result};

/// Freed when dropped.
#[derive(Debug)]
pub struct Lock(*mut etcd_lock);

// SAFETY: the header says that a lock may be used from many threads at once.
unsafe impl Send for Lock {}
// SAFETY: as above.
unsafe impl Sync for Lock {}

fn lock_result(call: impl FnOnce(*mut *mut etcd_lock, *mut *mut etcd_error) -> i32) -> Result<Lock, Failure> {
    let (mut lock, mut error) = (null_mut(), null_mut());
    let status = call(&mut lock, &mut error);
    assert_eq!(status == 0, !lock.is_null(), "a lock on success and only then");
    outcome(status, error).map(|()| Lock(lock))
}

fn status_result(call: impl FnOnce(*mut *mut etcd_error) -> i32) -> Result<(), Failure> {
    let mut error = null_mut();
    outcome(call(&mut error), error)
}

impl Session {
    pub fn acquire(
        &self,
        context: Option<&Context>,
        name: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
    ) -> Result<Lock, Failure> {
        if is_asynchronous() {
            return self.acquire_async(context, name, value).finish_lock();
        }
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_lock_acquire(self.raw(), raw(context), name.0, name.1, value.0, value.1, out, error)
        })
    }

    pub fn acquire_async(&self, context: Option<&Context>, name: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Future {
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_acquire_async(self.raw(), raw(context), name.0, name.1, value.0, value.1) })
    }

    pub fn try_lock(
        &self,
        context: Option<&Context>,
        name: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
    ) -> Result<Lock, Failure> {
        if is_asynchronous() {
            return self.try_lock_async(context, name, value).finish_lock();
        }
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_lock_try(self.raw(), raw(context), name.0, name.1, value.0, value.1, out, error)
        })
    }

    pub fn try_lock_async(&self, context: Option<&Context>, name: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Future {
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_try_async(self.raw(), raw(context), name.0, name.1, value.0, value.1) })
    }

    pub fn acquire_with(
        &self,
        context: Option<&Context>,
        name: &str,
        value: &str,
        flags: i32,
    ) -> Result<Lock, Failure> {
        if is_asynchronous() {
            return self.acquire_with_async(context, name, value, flags).finish_lock();
        }
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_lock_acquire_with_flags(self.raw(), raw(context), name.0, name.1, value.0, value.1, flags, out, error)
        })
    }

    pub fn acquire_with_async(&self, context: Option<&Context>, name: &str, value: &str, flags: i32) -> Future {
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        Future::of(unsafe {
            etcd_lock_acquire_with_flags_async(self.raw(), raw(context), name.0, name.1, value.0, value.1, flags)
        })
    }
}

impl Client {
    /// Without a value.
    pub fn lock_with(&self, context: Option<&Context>, name: &str, ttl_ms: i64, flags: i32) -> Result<Lock, Failure> {
        let (client, context, name, value) = (self.raw(), raw(context), bytes(&name), bytes(&""));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_client_lock_with_flags(client, context, name.0, name.1, value.0, value.1, ttl_ms, flags, out, error)
        })
    }

    /// With the default TTL and no value.
    pub fn lock_async(&self, name: impl AsRef<[u8]>) -> Future {
        let (name, value) = (bytes(&name), bytes(&""));
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_client_lock_async(self.raw(), raw(None), name.0, name.1, value.0, value.1, 0) })
    }

    pub fn lock(
        &self,
        context: Option<&Context>,
        name: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        ttl_ms: i64,
    ) -> Result<Lock, Failure> {
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_client_lock(self.raw(), raw(context), name.0, name.1, value.0, value.1, ttl_ms, out, error)
        })
    }

    pub fn try_lock(
        &self,
        context: Option<&Context>,
        name: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        ttl_ms: i64,
    ) -> Result<Lock, Failure> {
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_client_try_lock(self.raw(), raw(context), name.0, name.1, value.0, value.1, ttl_ms, out, error)
        })
    }

    pub fn lock_for_lease(&self, context: Option<&Context>, name: &str, value: Option<&str>, lease: i64) -> KvResult {
        let name = bytes(&name);
        let value = value.as_ref().map_or((null(), 0), bytes);
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe {
            etcd_lock_acquire_for_lease(self.raw(), raw(context), name.0, name.1, value.0, value.1, lease, out, error)
        })
    }

    pub fn lock_holder(&self, context: Option<&Context>, name: impl AsRef<[u8]>) -> KvResult {
        if is_asynchronous() {
            return self.lock_holder_async(context, name).finish_kv();
        }
        let name = bytes(&name);
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe { etcd_lock_holder(self.raw(), raw(context), name.0, name.1, out, error) })
    }

    pub fn lock_holder_async(&self, context: Option<&Context>, name: impl AsRef<[u8]>) -> Future {
        let name = bytes(&name);
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_holder_async(self.raw(), raw(context), name.0, name.1) })
    }

    pub fn lock_observe(&self, context: Option<&Context>, name: impl AsRef<[u8]>, known: i64) -> KvResult {
        if is_asynchronous() {
            return self.lock_observe_async(context, name, known).finish_kv();
        }
        let name = bytes(&name);
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe {
            etcd_lock_observe(self.raw(), raw(context), name.0, name.1, known, out, error)
        })
    }

    pub fn lock_observe_async(&self, context: Option<&Context>, name: impl AsRef<[u8]>, known: i64) -> Future {
        let name = bytes(&name);
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_observe_async(self.raw(), raw(context), name.0, name.1, known) })
    }
}

impl Lock {
    pub fn raw(&self) -> *mut etcd_lock {
        self.0
    }

    pub fn status(&self) -> i32 {
        // SAFETY: everything lives for the call.
        unsafe { etcd_lock_status(self.0) }
    }

    pub fn revision(&self) -> i64 {
        // SAFETY: everything lives for the call.
        unsafe { etcd_lock_revision(self.0) }
    }

    pub fn key(&self) -> Vec<u8> {
        let mut len = 0;
        // SAFETY: the lock is alive, and the library says how many bytes there are.
        let key = unsafe { std::slice::from_raw_parts(etcd_lock_key(self.0, &mut len).cast::<u8>(), len + 1) };
        key.strip_suffix(b"\0").expect("bytes end with a NUL").to_vec()
    }

    pub fn context(&self, parent: Option<&Context>) -> Context {
        // SAFETY: everything lives for the call.
        Context::from_raw(unsafe { etcd_lock_context(self.0, raw(parent)) })
    }

    pub fn release(&self, context: Option<&Context>) -> Result<(), Failure> {
        if is_asynchronous() {
            return self.release_async(context).completed().take_status();
        }
        // SAFETY: everything lives for the call.
        status_result(|error| unsafe { etcd_lock_release(self.0, raw(context), error) })
    }

    pub fn release_async(&self, context: Option<&Context>) -> Future {
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_release_async(self.0, raw(context)) })
    }

    pub fn set_value(&self, context: Option<&Context>, value: impl AsRef<[u8]>) -> Result<(), Failure> {
        if is_asynchronous() {
            return self.set_value_async(context, value).completed().take_status();
        }
        let value = bytes(&value);
        // SAFETY: everything lives for the call.
        status_result(|error| unsafe { etcd_lock_set_value(self.0, raw(context), value.0, value.1, error) })
    }

    pub fn set_value_async(&self, context: Option<&Context>, value: impl AsRef<[u8]>) -> Future {
        let value = bytes(&value);
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_lock_set_value_async(self.0, raw(context), value.0, value.1) })
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // SAFETY: the lock is ours.
        unsafe { etcd_lock_free(self.0) }
    }
}

impl Future {
    pub fn take_lock(&self) -> Result<Lock, Failure> {
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe { etcd_future_take_lock(self.raw(), out, error) })
    }

    /// Waits and takes.
    pub fn finish_lock(&self) -> Result<Lock, Failure> {
        self.completed().take_lock()
    }
}

impl Txn {
    pub fn set_lock(self, lock: &Lock) -> Txn {
        // SAFETY: everything lives for the call.
        self.add(|txn| unsafe { etcd_kv_txn_set_lock(txn, lock.0) })
    }
}
