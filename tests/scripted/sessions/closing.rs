//! Closing a session or its client while etcd does not answer.

use std::thread;

use etcd_test_harness::KvGet;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, wait_until};

use super::server::*;

#[test]
fn a_failed_close_revokes_in_the_background_even_after_everything_is_freed() {
    let mut failures = 0..8;
    let server = serving(REVOKE, move |call| match failures.next() {
        Some(_) => GrpcReply::refusal(14, "etcdserver: request timed out"),
        None => answer(call),
    });
    let session = client_of(&[&server]).session(None, HOUR_MS).expect("a session");
    let short = etcd_test_harness::Context::with_timeout_ms(300);
    assert_eq!(session.close(Some(&short)).expect_err("a failure").outcome, ETCD_MAYBE_APPLIED);
    assert_eq!(session.status(), ETCD_ERR_LEASE_LOST);
    drop(session);
    wait_until("a revocation succeeds", || calls(&server, REVOKE).len() >= 9);
}

#[test]
fn freeing_a_session_ends_its_close_and_leaves_the_revocation_to_the_background() {
    let server = failing_once(REVOKE, GrpcReply::silence());
    let session = client_of(&[&server]).session(None, HOUR_MS).expect("a session");
    let closing = session.close_async(None);
    wait_until("the revocation", || !calls(&server, REVOKE).is_empty());
    drop(session);
    assert_eq!(closing.completed().take_status().expect_err("freed").status, ETCD_ERR_CLOSED);
    wait_until("another revocation", || calls(&server, REVOKE).len() >= 2);
}

#[test]
fn closing_the_client_ends_calls_and_sessions_before_it_waits_for_the_revocation() {
    let gate = Gate::new();
    let held = GrpcReply::silence().wait(&gate);
    let server = ScriptedGrpc::by(move |call| match method(call) {
        GRANT => answer(call),
        _ => held.clone().followed_by(answer(call)),
    });
    let client = client_of(&[&server]);
    let (session, get) =
        (client.session(None, HOUR_MS).expect("a session"), client.kv().get_async("k", &KvGet::default()));
    thread::scope(|scope| {
        let closing = scope.spawn(|| client.close(0).map(|()| gate.is_open()));
        wait_until("the revocation", || !calls(&server, REVOKE).is_empty());
        let seen = (session.status(), get.finish_kv().map_err(|failure| failure.status));
        gate.open();
        assert_eq!((seen, closing.join().expect("no panic")), ((ETCD_ERR_LEASE_LOST, Err(ETCD_ERR_CLOSED)), Ok(true)));
    });
}
