//! `etcd_kv_update` and `etcd_kv_transact`. A panic in their function aborts the test, so it only records.

use std::ffi::c_void;
use std::ptr::null;

use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::key_value::etcd_kv;
use ::etcd_client::capi::recipes::stm::*;
use ::etcd_client::capi::status::ETCD_OK;

use super::{KeyValue, Kv, KvPut, KvResult, bytes, kv_result};
use crate::harness::Failure;

type UpdateFunction<'a> = &'a mut dyn FnMut(Option<String>) -> Option<String>;
type TransactFunction<'a> = &'a mut dyn FnMut(&Stm) -> Result<(), Failure>;

/// What the function of `Kv::transact` writes through.
pub struct Stm(*mut etcd_kv_stm);

impl Kv<'_> {
    /// `function` gets the value and returns the new one. None is a missing key.
    pub fn update(&self, key: &str, mut function: impl FnMut(Option<String>) -> Option<String>) -> KvResult {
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
        let function = (&raw mut function).cast();
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe {
            etcd_kv_update(client, context, key.0, key.1, null(), Some(run), function, out, error)
        })
    }

    pub fn transact(&self, mut function: impl FnMut(&Stm) -> Result<(), Failure>) -> KvResult {
        unsafe extern "C" fn run(function: *mut c_void, stm: *mut etcd_kv_stm, _: *const etcd_context) -> i32 {
            // SAFETY: the user data is the function below.
            let function = unsafe { &mut *function.cast::<TransactFunction<'_>>() };
            function(&Stm(stm)).map_or_else(|failure| failure.status, |()| ETCD_OK)
        }
        let ((client, context), mut function) = (self.handles(), &mut function as TransactFunction<'_>);
        let function = (&raw mut function).cast();
        // SAFETY: everything lives for the call.
        kv_result(|out, error| unsafe { etcd_kv_transact(client, context, null(), Some(run), function, out, error) })
    }
}

impl Stm {
    /// The commit reports a failure.
    pub fn put(&self, key: &str, value: &str) {
        self.put_with(key, value, &KvPut::default());
    }

    pub fn put_with(&self, key: &str, value: &str, options: &KvPut) {
        let (key, value) = (bytes(&key), bytes(&value));
        // SAFETY: everything lives for the call.
        options.with(|options| unsafe { etcd_kv_stm_put(self.0, key.0, key.1, value.0, value.1, options) });
    }
}

fn text(found: KeyValue) -> String {
    String::from_utf8_lossy(&found.value).into_owned()
}
