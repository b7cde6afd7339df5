//! `etcd_kv_update` and `etcd_kv_transact`. A panic in their function aborts the test, so it only records.

use std::ffi::c_void;
use std::ops::Deref;
use std::ptr::{null, null_mut};

use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::key_value::etcd_kv;
use ::etcd_client::capi::recipes::stm::*;
use ::etcd_client::capi::status::ETCD_OK;

use super::{KeyValue, Kv, KvPut, KvResult, bytes, kv_result};
use crate::{Failure, Future, Lock};

type UpdateFunction<'a> = &'a mut dyn FnMut(Option<String>) -> Option<String>;
type TransactFunction<'a> = &'a mut dyn FnMut(&Stm) -> Result<(), Failure>;

/// What the function of `Kv::transact` reads and writes through.
pub struct Stm(*mut etcd_kv_stm, *const etcd_context);

/// An STM whose steps the test runs itself. Its context must outlive it.
pub struct OwnedStm(Stm);

impl OwnedStm {
    pub fn commit_async(&self) -> Future {
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_kv_stm_commit_async(self.0.0, self.0.1) })
    }
}

impl Deref for OwnedStm {
    type Target = Stm;

    fn deref(&self) -> &Stm {
        &self.0
    }
}

impl Drop for OwnedStm {
    fn drop(&mut self) {
        // SAFETY: this owns the STM.
        unsafe { etcd_kv_stm_free(self.0.0) }
    }
}

impl Kv<'_> {
    pub fn stm(&self) -> OwnedStm {
        let ((client, context), mut stm) = (self.handles(), null_mut());
        // SAFETY: everything lives for the call.
        assert_eq!(unsafe { etcd_kv_stm_new(client, null(), &mut stm, null_mut()) }, ETCD_OK);
        OwnedStm(Stm(stm, context))
    }

    /// `function` gets the value and returns the new one. None is a missing key.
    pub fn update(
        &self,
        key: &str,
        lock: Option<&Lock>,
        mut function: impl FnMut(Option<String>) -> Option<String>,
    ) -> KvResult {
        unsafe extern "C" fn run(function: *mut c_void, current: *const etcd_kv, change: *mut etcd_kv_change) -> i32 {
            // SAFETY: the user data is the function below, and the change is alive.
            unsafe {
                match (*function.cast::<UpdateFunction<'_>>())(KeyValue::read(current).map(text)) {
                    Some(value) => etcd_kv_change_put(change, value.as_ptr().cast(), value.len()),
                    None => etcd_kv_change_delete(change),
                }
            }
        }
        let ((client, context), key, mut function) = (self.handles(), bytes(&key), &mut function as UpdateFunction<'_>);
        let (lock, function) = (lock.map_or(null(), |lock| lock.raw()), (&raw mut function).cast());
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe {
            etcd_kv_update(client, context, key.0, key.1, lock, Some(run), function, out, error)
        })
    }

    pub fn transact(&self, lock: Option<&Lock>, mut function: impl FnMut(&Stm) -> Result<(), Failure>) -> KvResult {
        unsafe extern "C" fn run(function: *mut c_void, stm: *mut etcd_kv_stm, context: *const etcd_context) -> i32 {
            // SAFETY: the user data is the function below.
            let function = unsafe { &mut *function.cast::<TransactFunction<'_>>() };
            function(&Stm(stm, context)).map_or_else(|failure| failure.status, |()| ETCD_OK)
        }
        let ((client, context), mut function) = (self.handles(), &mut function as TransactFunction<'_>);
        let (lock, function) = (lock.map_or(null(), |lock| lock.raw()), (&raw mut function).cast());
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe { etcd_kv_transact(client, context, lock, Some(run), function, out, error) })
    }
}

impl Stm {
    pub fn get(&self, key: &str) -> Result<Option<String>, Failure> {
        let key = bytes(&key);
        // SAFETY: everything lives for the call.
        let found = kv_result(|out, error| unsafe { etcd_kv_stm_get(self.0, self.1, key.0, key.1, out, error) })?;
        Ok(found.kvs.into_iter().next().map(text))
    }

    pub fn get_async(&self, key: &str) -> Future {
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_kv_stm_get_async(self.0, self.1, key.as_ptr().cast(), key.len()) })
    }

    /// The commit reports a failure.
    pub fn put(&self, key: &str, value: &str) {
        self.put_with(key, value, &KvPut::default());
    }

    pub fn put_with(&self, key: &str, value: &str, options: &KvPut) {
        let (key, value) = (bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        options.with(|options| unsafe { etcd_kv_stm_put(self.0, key.0, key.1, value.0, value.1, options) });
    }

    pub fn delete(&self, key: &str) {
        // SAFETY: everything lives for the call.
        unsafe { etcd_kv_stm_delete(self.0, key.as_ptr().cast(), key.len()) };
    }
}

fn text(found: KeyValue) -> String {
    String::from_utf8_lossy(&found.value).into_owned()
}
