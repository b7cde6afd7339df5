//! Closing a session or its client while etcd does not answer.

use std::thread;
use std::time::Duration;

use etcd_client::{ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, wait_until};

use super::server::*;

#[test]
fn a_failed_close_revokes_in_the_background_even_after_everything_is_dropped() {
    let mut failures = 0..8;
    let server = serving(REVOKE, move |call| match failures.next() {
        Some(_) => GrpcReply::refusal(14, "etcdserver: request timed out"),
        None => answer(call),
    });
    let session = client_of(&[&server]).session(HOUR).wait().expect("a session");
    let context = session.context();
    assert_eq!(session.close().timeout(ms(300)).wait().expect_err("a failure").outcome(), Outcome::MaybeApplied);
    assert_eq!(context.ended(), Some(ErrorKind::Canceled), "the session has ended anyway");
    drop(context);
    wait_until("a revocation succeeds", || calls(&server, REVOKE).len() >= 9);
}

#[test]
fn dropping_the_close_of_a_session_leaves_the_revocation_to_the_background() {
    let server = failing_once(REVOKE, GrpcReply::silence());
    let session = client_of(&[&server]).session(HOUR).wait().expect("a session");
    let closing = session.close().start();
    wait_until("the revocation", || !calls(&server, REVOKE).is_empty());
    drop(closing);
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
    let (session, get) = (client.session(HOUR).wait().expect("a session"), client.kv().get("k").start());
    thread::scope(|scope| {
        let closing = scope.spawn(|| client.close(Duration::ZERO).map(|()| gate.is_open()));
        wait_until("the revocation", || !calls(&server, REVOKE).is_empty());
        let checked = session.check().map_err(|failure| failure.kind());
        let got = get.wait().map(drop).map_err(|failure| failure.kind());
        gate.open();
        assert_eq!(checked, Err(ErrorKind::LeaseLost));
        assert_eq!(got, Err(ErrorKind::Closed));
        assert!(closing.join().expect("no panic").expect("closed"), "it has waited for the revocation");
    });
}
