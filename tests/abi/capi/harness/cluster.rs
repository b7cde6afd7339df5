use std::ptr::null_mut;

use ::etcd_client::capi::client::*;

use crate::harness::client::{outcome, raw};
use crate::harness::{Client, Context, Failure};

impl Client {
    /// Gives why it ended.
    pub fn auto_sync(&self, context: Option<&Context>, interval_ms: i64) -> Failure {
        let mut error = null_mut();
        // SAFETY: client and context are alive, the out-parameter is ours.
        let status = unsafe { etcd_client_auto_sync(self.raw(), raw(context), interval_ms, &mut error) };
        outcome(status, error).expect_err("auto-sync ends only with an error")
    }

    pub fn start_auto_sync(&self, interval_ms: i64) -> Result<(), Failure> {
        let mut error = null_mut();
        // SAFETY: the client is alive, the out-parameter is ours.
        let status = unsafe { etcd_client_start_auto_sync(self.raw(), interval_ms, &mut error) };
        outcome(status, error)
    }
}
