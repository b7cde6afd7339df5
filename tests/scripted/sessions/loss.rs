//! A session that is lost while the background thread is stuck. The suite `timing` shows when it counts as lost.

use std::ffi::{c_char, c_void};
use std::sync::LazyLock;
use std::time::Duration;
use std::{ptr, thread};

use etcd_test_harness::Config;
use etcd_test_harness::capi::client::log::{ETCD_LOG_WARN, etcd_config_set_log};
use etcd_test_harness::capi::status::*;
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, holds_unless_stalled};

use super::server::*;

#[test]
fn a_loss_interrupts_a_call_while_the_background_thread_is_stuck() {
    static RESUME: LazyLock<Gate> = LazyLock::new(Gate::new);
    extern "C" fn block(_: *mut c_void, _: i32, _: *const c_char) {
        if thread::current().name() == Some("etcd-client") {
            while !RESUME.is_open() {
                thread::park_timeout(Duration::from_millis(20));
            }
        }
    }
    // An asynchronous call would run on the stuck thread.
    if etcd_test_harness::skips_with_futures("a stuck background thread") {
        return;
    }
    // The failure of the stream is logged, which blocks the thread.
    let server = ScriptedGrpc::by(|call| match method(call) {
        RENEW => GrpcReply::silence().close(),
        "Put" => GrpcReply::silence(),
        _ => answer(call),
    });
    holds_unless_stalled("the put is sent before the loss", HARMFUL_STALL, || {
        // SAFETY: the configuration is alive, and the callback has no user data.
        let set_log =
            |config| unsafe { etcd_config_set_log(config, ETCD_LOG_WARN, Some(block), ptr::null_mut(), None) };
        let client = Config::new(&[server.endpoint()]).patient().change(set_log).build();
        let Ok(session) = client.session(None, SHORT_TTL_MS) else { return false };
        let context = session.context(None).child();
        let put = || client.kv_with(Some(&context)).put("k", "v").expect_err("interrupted");
        let (interrupted, later) = (put(), put());
        assert_eq!(
            (interrupted.status, later.status, later.outcome),
            (ETCD_ERR_LEASE_LOST, ETCD_ERR_LEASE_LOST, ETCD_NOT_APPLIED)
        );
        interrupted.outcome == ETCD_MAYBE_APPLIED
    });
    RESUME.open();
}
