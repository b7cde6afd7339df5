//! Locks: `session.acquire(None, "name", "value")`.

use std::ptr::{null, null_mut};

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::recipes::lock::*;
use ::etcd_client::capi::recipes::lock_for_lease::etcd_lock_acquire_for_lease;

use crate::harness::client::{outcome, raw};
use crate::harness::kv::bytes;
use crate::harness::lease::checked;
use crate::harness::{Client, Context, Failure, Future, KvResult, Session, kv_result};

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

impl Session {
    pub fn acquire(
        &self,
        context: Option<&Context>,
        name: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
    ) -> Result<Lock, Failure> {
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
        let (name, value) = (bytes(&name), bytes(&value));
        // SAFETY: everything lives for the call.
        lock_result(|out, error| unsafe {
            etcd_lock_try(self.raw(), raw(context), name.0, name.1, value.0, value.1, out, error)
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

    pub fn lock_for_lease(&self, context: Option<&Context>, name: &str, value: Option<&str>, lease: i64) -> KvResult {
        let name = bytes(&name);
        let value = value.as_ref().map_or((null(), 0), bytes);
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe {
            etcd_lock_acquire_for_lease(self.raw(), raw(context), name.0, name.1, value.0, value.1, lease, out, error)
        })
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

    pub fn release(&self, context: Option<&Context>) -> Result<(), Failure> {
        // SAFETY: everything lives for the call.
        checked(|error| unsafe { etcd_lock_release(self.0, raw(context), error) })
    }

    pub fn set_value(&self, context: Option<&Context>, value: impl AsRef<[u8]>) -> Result<(), Failure> {
        let value = bytes(&value);
        // SAFETY: everything lives for the call.
        checked(|error| unsafe { etcd_lock_set_value(self.0, raw(context), value.0, value.1, error) })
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
