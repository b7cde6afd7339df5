use std::ptr::dangling_mut;

use ::etcd_client::capi::recipes::registration::*;

use crate::harness::client::raw;
use crate::harness::kv::bytes;
use crate::harness::lease::checked;
use crate::harness::{Client, Context, Failure};

/// A registration; freed when dropped.
#[derive(Debug)]
pub struct Registration(*mut etcd_registration);

// SAFETY: the header says that a registration may be used from many threads at once.
unsafe impl Send for Registration {}
// SAFETY: as above.
unsafe impl Sync for Registration {}

impl Client {
    pub fn register(
        &self,
        key: impl AsRef<[u8]>,
        value: impl AsRef<[u8]>,
        ttl_ms: i64,
    ) -> Result<Registration, Failure> {
        let ((key, key_len), (value, value_len), mut new) = (bytes(&key), bytes(&value), dangling_mut());
        // SAFETY: everything lives for the call.
        let result = checked(|error| unsafe {
            etcd_registration_new(self.raw(), key, key_len, value, value_len, ttl_ms, &mut new, error)
        });
        assert_eq!(result.is_ok(), !new.is_null(), "a registration on success and only then");
        result.map(|()| Registration(new))
    }
}

impl Registration {
    pub fn wait(&self, context: Option<&Context>) -> Result<(), Failure> {
        // SAFETY: registration and context are alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_registration_wait(self.0, raw(context), error) })
    }

    pub fn set_value(&self, value: impl AsRef<[u8]>) -> i32 {
        let (value, len) = bytes(&value);
        // SAFETY: everything lives for the call.
        unsafe { etcd_registration_set_value(self.0, value, len) }
    }

    pub fn close(&self, context: Option<&Context>) -> Result<(), Failure> {
        // SAFETY: registration and context are alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_registration_close(self.0, raw(context), error) })
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        // SAFETY: the registration is ours.
        unsafe { etcd_registration_free(self.0) }
    }
}
