use std::ptr::null;

use ::etcd_client::capi::keys::etcd_keys_keep_alive;

use crate::harness::lease::checked;
use crate::harness::{Client, Failure, c};

impl Client {
    pub fn keep_key_alive(&self, key: &str, prev_value: &str, ttl_ms: i64) -> Result<(), Failure> {
        let (value, len) = (prev_value.as_ptr().cast(), prev_value.len());
        // SAFETY: everything lives for the call.
        checked(|error| unsafe { etcd_keys_keep_alive(self.raw(), null(), c(key).as_ptr(), value, len, ttl_ms, error) })
    }
}
