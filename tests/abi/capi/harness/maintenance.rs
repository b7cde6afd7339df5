use std::ffi::c_void;
use std::path::Path;
use std::ptr::null;

use ::etcd_client::capi::admin::maintenance::etcd_maintenance_snapshot;

use crate::harness::lease::checked;
use crate::harness::{Client, Failure, c};

impl Client {
    pub fn snapshot<F: FnMut(u64, u64)>(&self, endpoint: &str, path: &Path, mut progress: F) -> Result<(), Failure> {
        unsafe extern "C" fn forward<F: FnMut(u64, u64)>(progress: *mut c_void, received: u64, remaining: u64) {
            // SAFETY: the closure outlives the call.
            unsafe { (*progress.cast::<F>())(received, remaining) }
        }
        let (url, path, user_data) = (c(endpoint), c(path.to_str().expect("UTF-8")), (&raw mut progress).cast());
        // SAFETY: everything lives for the call.
        checked(|error| unsafe {
            etcd_maintenance_snapshot(
                self.raw(),
                null(),
                url.as_ptr(),
                path.as_ptr(),
                Some(forward::<F>),
                user_data,
                error,
            )
        })
    }
}
