//! A session that is lost while the background thread is stuck. The suite `timing` shows when it counts as lost.

use std::sync::LazyLock;
use std::thread;
use std::time::Duration;

use etcd_client::{Client, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, holds_unless_stalled};

use super::server::*;

#[test]
fn a_loss_interrupts_a_call_while_the_background_thread_is_stuck() {
    static RESUME: LazyLock<Gate> = LazyLock::new(Gate::new);
    fn block(_: LogLevel, _: &str) {
        if thread::current().name() == Some("etcd-client") {
            while !RESUME.is_open() {
                thread::park_timeout(Duration::from_millis(20));
            }
        }
    }
    // The failure of the stream is logged, which blocks the thread.
    let server = ScriptedGrpc::by(|call| match method(call) {
        RENEW => GrpcReply::silence().close(),
        "Put" => GrpcReply::silence(),
        _ => answer(call),
    });
    holds_unless_stalled("the put is sent before the loss", HARMFUL_STALL, || {
        let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT).log(LogLevel::Warn, block))
            .expect("a client");
        let Ok(session) = client.session(SHORT_TTL).wait() else { return false };
        let context = session.context().child();
        let put = || client.kv().put("k", "v").context(&context).wait().expect_err("interrupted");
        let (interrupted, later) = (put(), put());
        assert_eq!(
            (interrupted.kind(), later.kind(), later.outcome()),
            (ErrorKind::LeaseLost, ErrorKind::LeaseLost, Outcome::NotApplied)
        );
        interrupted.outcome() == Outcome::MaybeApplied
    });
    RESUME.open();
}
