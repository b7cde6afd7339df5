use std::ptr::null_mut;

use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::border::future::etcd_future_take;
use ::etcd_client::capi::kv::lease::*;

use crate::harness::client::{outcome, raw};
use crate::harness::{Client, Context, Failure, Future};

impl Client {
    pub fn lease_revoke(&self, context: Option<&Context>, id: i64) -> Result<(), Failure> {
        // SAFETY: client and context are alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_lease_revoke(self.raw(), raw(context), id, error) })
    }
}

impl Future {
    /// Waits for the call.
    pub fn completed(&self) -> &Future {
        assert_eq!(self.wait(-1), 0);
        self
    }

    pub fn take_status(&self) -> Result<(), Failure> {
        // SAFETY: the future is alive, the out-parameter is ours.
        checked(|error| unsafe { etcd_future_take(self.raw(), error) })
    }
}

/// Makes a call that gives a status and an error.
pub(crate) fn checked(call: impl FnOnce(*mut *mut etcd_error) -> i32) -> Result<(), Failure> {
    let mut error = null_mut();
    outcome(call(&mut error), error)
}
