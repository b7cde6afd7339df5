use std::ptr::null_mut;

use ::etcd_client::capi::border::future::etcd_future_take;
use ::etcd_client::capi::keys::*;

use crate::client::raw;
use crate::{Client, Context, Failure, Future, c};

impl Client {
    /// Returns why the key is no longer kept alive.
    pub fn keep_key_alive(&self, context: Option<&Context>, key: &str, prev_value: &str, ttl_ms: i64) -> Failure {
        let (value, len, mut error) = (prev_value.as_ptr().cast(), prev_value.len(), null_mut());
        // SAFETY: everything lives for the call.
        let status =
            unsafe { etcd_keys_keep_alive(self.raw(), raw(context), c(key).as_ptr(), value, len, ttl_ms, &mut error) };
        Failure::take(status, error)
    }

    pub fn keep_key_alive_async(&self, context: Option<&Context>, key: &str, prev_value: &str, ttl_ms: i64) -> Future {
        let (value, len) = (prev_value.as_ptr().cast(), prev_value.len());
        // SAFETY: everything lives for the call.
        Future::of(unsafe { etcd_keys_keep_alive_async(self.raw(), raw(context), c(key).as_ptr(), value, len, ttl_ms) })
    }
}

impl Future {
    /// Waits for a call that must fail.
    pub fn failure(&self) -> Failure {
        assert_eq!(self.wait(60_000), 0, "the call ends");
        let mut error = null_mut();
        // SAFETY: the future is alive.
        let status = unsafe { etcd_future_take(self.raw(), &mut error) };
        Failure::take(status, error)
    }
}
