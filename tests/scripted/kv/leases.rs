//! The lease of a put with a TTL is revoked if the put certainly did not happen, and only then.

use std::time::Duration;

use etcd_client::testing::messages::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest};
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, KvPut, Txn};
use etcd_test_support::{GrpcReply, ScriptedGrpc, holds_unless_stalled, wait_until};

use super::server::{TAKEN, answer, answering, count, method, replying, requests};
use crate::member::Protocol::V3;

fn ttl(seconds: i64) -> KvPut {
    KvPut { ttl_ms: Some(seconds * 1000), ..KvPut::default() }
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
    for (ms, seconds) in [(1, 1), (1000, 1), (1001, 2), (i64::MAX, i64::MAX / 1000 + 1)] {
        let (server, options) = (answering(), KvPut { ttl_ms: Some(ms), ..KvPut::default() });
        Client::of(&server.endpoint()).kv().put_with("k", "v", &options).expect("a put");
        let id = requests::<PutRequest>(&server, "Put")[0].lease;
        assert_eq!((grants(&server), revoked(&server)), (vec![LeaseGrantRequest { id, ttl: seconds }], vec![]));
    }
}

#[test]
fn the_outcome_of_a_failed_put_decides_whether_its_lease_is_revoked() {
    for (reply, outcome, revocations) in [
        (GrpcReply::refusal(7, "etcdserver: permission denied"), ETCD_NOT_APPLIED, vec![5]),
        (GrpcReply::refusal(14, "etcdserver: no leader"), ETCD_NOT_APPLIED, vec![5]),
        (GrpcReply::refusal(8, "etcdserver: mvcc: database space exceeded"), ETCD_MAYBE_APPLIED, vec![]),
        (GrpcReply::refusal(14, "etcdserver: request timed out"), ETCD_MAYBE_APPLIED, vec![]),
        (GrpcReply::message(b"<html>"), ETCD_MAYBE_APPLIED, vec![]),
        (GrpcReply::silence().close(), ETCD_MAYBE_APPLIED, vec![]),
    ] {
        let server = replying("Put", reply);
        let failure = Client::of(&server.endpoint()).kv().put_with("k", "v", &ttl(5)).expect_err("a failure");
        assert_eq!((failure.outcome, revoked(&server)), (outcome, revocations), "{failure:?}");
    }
}

#[test]
fn a_compare_and_swap_keeps_its_lease_only_if_it_succeeds() {
    let server = answering();
    let client = Client::of(&server.endpoint());
    client.kv().put_with("k", "v", &KvPut { prev_revision: Some(0), ..ttl(1) }).expect("it is missing");
    client.kv().put_with(TAKEN, "v", &KvPut { prev_revision: Some(0), ..ttl(2) }).expect_err("it exists");
    assert_eq!(revoked(&server), [2]);
}

#[test]
fn each_commit_takes_new_leases_and_revokes_those_of_branches_that_did_not_run() {
    let either = |key, then, otherwise| {
        Txn::new().if_value(key, ETCD_EQUAL, "").put_with("a", "", &ttl(then)).otherwise().put_with(
            "b",
            "",
            &ttl(otherwise),
        )
    };
    let txn = Txn::new().txn(&either("k", 1, 2)).txn(&either(TAKEN, 3, 4)).put_with("c", "", &ttl(5));
    let (txn, server) = (txn.otherwise().txn(&either("k", 6, 7)), answering());
    let client = Client::of(&server.endpoint());
    client.kv().commit(&txn).expect("a commit");
    client.kv().commit_async(&txn).finish_kv().expect("another commit");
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
    let failure = Client::of(&server.endpoint()).kv().commit(&txn).expect_err("a refusal");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API, ETCD_NOT_APPLIED));
    assert_eq!((count(&server, "Txn"), revoked(&server)), (0, vec![1]));
}

#[test]
fn a_grant_whose_response_is_lost_leaves_no_second_lease() {
    let first = replying("LeaseGrant", GrpcReply::silence().close());
    let next = replying("LeaseGrant", GrpcReply::refusal(9, "etcdserver: lease already exists"));
    V3.client(&[first.endpoint(), next.endpoint()]).kv().put_with("k", "v", &ttl(5)).expect("a put");
    assert_eq!(grants(&next), grants(&first)[..1]);
}

#[test]
fn a_put_that_is_cancelled_during_the_grant_revokes_its_lease_afterwards() {
    let (server, context) = (replying("LeaseGrant", GrpcReply::silence()), Context::new());
    let client = Client::of(&server.endpoint());
    let future = client.kv_with(Some(&context)).put_async("k", "v", &ttl(5));
    wait_until("the grant", || count(&server, "LeaseGrant") > 0);
    context.cancel();
    let failure = future.finish_kv().expect_err("cancelled");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CANCELED, ETCD_NOT_APPLIED));
    wait_until("the revocation", || revoked(&server) == [5]);
    assert_eq!(count(&server, "Put"), 0);
}

#[test]
fn a_cancelled_blocking_put_revokes_its_lease_without_a_further_call() {
    // The call waits only briefly for the revocation.
    holds_unless_stalled("the lease is revoked", Duration::from_millis(20), || {
        let (server, context) = (replying("LeaseGrant", GrpcReply::silence()), Context::new());
        let client = Client::of(&server.endpoint());
        std::thread::scope(|scope| {
            scope.spawn(|| {
                server.wait_for_calls(1);
                context.cancel();
            });
            let failure = client.kv_with(Some(&context)).put_with("k", "v", &ttl(5)).expect_err("cancelled");
            assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CANCELED, ETCD_NOT_APPLIED));
        });
        revoked(&server) == [5]
    });
}

#[test]
fn an_unanswered_revocation_does_not_change_the_result() {
    let (server, no_deadline) = (replying("LeaseRevoke", GrpcReply::silence()), Context::new());
    let txn = Txn::new().otherwise().put_with("k", "v", &ttl(5));
    Client::of(&server.endpoint()).kv_with(Some(&no_deadline)).commit(&txn).expect("a commit");
    wait_until("the revocation", || revoked(&server) == [5]);
}
