use std::ptr::{dangling_mut, null_mut};

use ::etcd_client::capi::recipes::mirror::*;

use super::{Kv, KvGet, KvResult, bytes, kv_result};
use crate::harness::client::{outcome, raw};
use crate::harness::{Context, Failure};

/// A mirror; freed when dropped.
#[derive(Debug)]
pub struct Mirror(*mut etcd_mirror);

// SAFETY: the header allows many threads at once.
unsafe impl Send for Mirror {}
// SAFETY: as for `Send`.
unsafe impl Sync for Mirror {}

impl Kv<'_> {
    pub fn mirror(&self, prefix: impl AsRef<[u8]>) -> Result<Mirror, Failure> {
        let ((prefix, len), mut mirror, mut error) = (bytes(&prefix), dangling_mut(), null_mut());
        // SAFETY: everything lives for the call.
        let status = unsafe { etcd_mirror_new(self.client.raw(), prefix, len, &mut mirror, &mut error) };
        assert_eq!(status == 0, !mirror.is_null(), "a mirror on success and only then");
        outcome(status, error).map(|()| Mirror(mirror))
    }
}

impl Mirror {
    pub fn raw(&self) -> *mut etcd_mirror {
        self.0
    }

    pub fn wait(&self, context: Option<&Context>, revision: i64) -> Result<(), Failure> {
        let mut error = null_mut();
        // SAFETY: everything lives for the call.
        let status = unsafe { etcd_mirror_wait(self.0, raw(context), revision, &mut error) };
        outcome(status, error)
    }

    pub fn get(&self, key: impl AsRef<[u8]>) -> KvResult {
        self.get_with(key, &KvGet::default())
    }

    pub fn get_with(&self, key: impl AsRef<[u8]>, options: &KvGet) -> KvResult {
        let (key, len) = bytes(&key);
        // SAFETY: everything lives for the call.
        options
            .with(|options| kv_result(|out, error| unsafe { etcd_mirror_get(self.0, key, len, options, out, error) }))
    }
}

impl Drop for Mirror {
    fn drop(&mut self) {
        // SAFETY: the mirror is ours.
        unsafe { etcd_mirror_free(self.0) }
    }
}
