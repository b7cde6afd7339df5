//! The lease of a put with a TTL is revoked if the put certainly did not happen, and only then.

use std::time::Duration;

use etcd_client::kv::{Compare, PutOptions, Relation, Txn};
use etcd_client::testing::messages::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest};
use etcd_client::{Context, ErrorKind, Outcome};
use etcd_test_clients::{client, ms};
use etcd_test_support::{GrpcReply, ScriptedGrpc, holds_unless_stalled, wait_until};

use super::server::{TAKEN, answer, answering, count, method, replying, requests};
use crate::member::Protocol::V3;

fn ttl(seconds: u64) -> PutOptions {
    PutOptions::new().ttl(Duration::from_secs(seconds))
}

fn grants(server: &ScriptedGrpc) -> Vec<LeaseGrantRequest> {
    requests(server, "LeaseGrant")
}

/// The TTLs of the revoked leases, in the order of their grants.
fn revoked(server: &ScriptedGrpc) -> Vec<i64> {
    let revocations: Vec<LeaseRevokeRequest> = requests(server, "LeaseRevoke");
    let is_revoked = |grant: &LeaseGrantRequest| revocations.iter().any(|revocation| revocation.id == grant.id);
    grants(server).into_iter().filter(is_revoked).map(|grant| grant.ttl).collect()
}

#[test]
fn a_put_names_its_new_lease_whose_ttl_is_rounded_up() {
    for (milliseconds, seconds) in [(1, 1), (1000, 1), (1001, 2), (i64::MAX.cast_unsigned(), i64::MAX / 1000 + 1)] {
        let (server, options) = (answering(), PutOptions::new().ttl(ms(milliseconds)));
        client(&server.endpoint()).kv().put_with("k", "v", &options).wait().expect("a put");
        let id = requests::<PutRequest>(&server, "Put")[0].lease;
        assert_eq!((grants(&server), revoked(&server)), (vec![LeaseGrantRequest { id, ttl: seconds }], vec![]));
    }
}

#[test]
fn the_outcome_of_a_failed_put_decides_whether_its_lease_is_revoked() {
    for (reply, outcome, revocations) in [
        (GrpcReply::refusal(7, "etcdserver: permission denied"), Outcome::NotApplied, vec![5]),
        (GrpcReply::refusal(14, "etcdserver: no leader"), Outcome::NotApplied, vec![5]),
        (GrpcReply::refusal(8, "etcdserver: mvcc: database space exceeded"), Outcome::MaybeApplied, vec![]),
        (GrpcReply::refusal(14, "etcdserver: request timed out"), Outcome::MaybeApplied, vec![]),
        (GrpcReply::message(b"<html>"), Outcome::MaybeApplied, vec![]),
        (GrpcReply::silence().close(), Outcome::MaybeApplied, vec![]),
    ] {
        let server = replying("Put", reply);
        let failure = client(&server.endpoint()).kv().put_with("k", "v", &ttl(5)).wait().expect_err("a failure");
        assert_eq!((failure.outcome(), revoked(&server)), (outcome, revocations), "{failure:?}");
    }
}

#[test]
fn a_compare_and_swap_keeps_its_lease_only_if_it_succeeds() {
    let server = answering();
    let client = client(&server.endpoint());
    client.kv().put_with("k", "v", &ttl(1).prev_revision(0)).wait().expect("it is missing");
    client.kv().put_with(TAKEN, "v", &ttl(2).prev_revision(0)).wait().expect_err("it exists");
    assert_eq!(revoked(&server), [2]);
}

#[test]
fn each_commit_takes_new_leases_and_revokes_those_of_branches_that_did_not_run() {
    let either = |key, then, otherwise| {
        let txn = Txn::new().when(Compare::value(key, Relation::Equal, ""));
        txn.put_with("a", "", &ttl(then)).otherwise().put_with("b", "", &ttl(otherwise))
    };
    let txn = Txn::new().nested(&either("k", 1, 2)).nested(&either(TAKEN, 3, 4)).put_with("c", "", &ttl(5));
    let (txn, server) = (txn.otherwise().nested(&either("k", 6, 7)), answering());
    let client = client(&server.endpoint());
    client.kv().commit(&txn).wait().expect("a commit");
    client.kv().commit(&txn).start().wait().expect("another commit");
    assert_eq!(revoked(&server), [2, 3, 6, 7, 2, 3, 6, 7]);
    assert_ne!(grants(&server)[0].id, grants(&server)[7].id);
}

#[test]
fn a_refused_grant_stops_the_commit_and_revokes_the_earlier_leases() {
    let mut has_granted = false;
    let server = ScriptedGrpc::by(move |call| match method(call) {
        "LeaseGrant" if std::mem::replace(&mut has_granted, true) => {
            GrpcReply::refusal(11, "etcdserver: too large lease TTL")
        }
        _ => answer(call),
    });
    let txn = Txn::new().put_with("a", "", &ttl(1)).put_with("b", "", &ttl(2));
    let failure = client(&server.endpoint()).kv().commit(&txn).wait().expect_err("a refusal");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied));
    assert_eq!((count(&server, "Txn"), revoked(&server)), (0, vec![1]));
}

#[test]
fn a_grant_whose_response_is_lost_leaves_no_second_lease() {
    let first = replying("LeaseGrant", GrpcReply::silence().close());
    let next = replying("LeaseGrant", GrpcReply::refusal(9, "etcdserver: lease already exists"));
    V3.client(&[first.endpoint(), next.endpoint()]).kv().put_with("k", "v", &ttl(5)).wait().expect("a put");
    assert_eq!(grants(&next), grants(&first)[..1]);
}

#[test]
fn a_put_that_is_cancelled_during_the_grant_revokes_its_lease_afterwards() {
    let (server, context) = (replying("LeaseGrant", GrpcReply::silence()), Context::new());
    let client = client(&server.endpoint());
    let future = client.kv().put_with("k", "v", &ttl(5)).context(&context).start();
    wait_until("the grant", || count(&server, "LeaseGrant") > 0);
    context.cancel();
    let failure = future.wait().expect_err("cancelled");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::NotApplied));
    wait_until("the revocation", || revoked(&server) == [5]);
    assert_eq!(count(&server, "Put"), 0);
}

#[test]
fn a_cancelled_blocking_put_revokes_its_lease_without_a_further_call() {
    // The call waits only briefly for the revocation.
    holds_unless_stalled("the lease is revoked", Duration::from_millis(20), || {
        let (server, context) = (replying("LeaseGrant", GrpcReply::silence()), Context::new());
        let client = client(&server.endpoint());
        std::thread::scope(|scope| {
            scope.spawn(|| {
                server.wait_for_calls(1);
                context.cancel();
            });
            let failure = client.kv().put_with("k", "v", &ttl(5)).context(&context).wait().expect_err("cancelled");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Canceled, Outcome::NotApplied));
        });
        revoked(&server) == [5]
    });
}

#[test]
fn an_unanswered_revocation_does_not_change_the_result() {
    let (server, no_deadline) = (replying("LeaseRevoke", GrpcReply::silence()), Context::new());
    let txn = Txn::new().otherwise().put_with("k", "v", &ttl(5));
    client(&server.endpoint()).kv().commit(&txn).context(&no_deadline).wait().expect("a commit");
    wait_until("the revocation", || revoked(&server) == [5]);
}
