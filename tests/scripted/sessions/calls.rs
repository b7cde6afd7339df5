//! Which requests are repeated, and which responses are refused.

use etcd_test_harness::capi::refusal_codes::ETCD_API_LEASE_NOT_FOUND;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{GrpcReply, ScriptedGrpc};

use super::server::*;

#[test]
fn a_grant_with_a_given_id_that_may_have_arrived_is_not_sent_again() {
    let (first, second) = (serving(GRANT, |_| GrpcReply::silence().close()), ScriptedGrpc::by(answer));
    let failure = client_of(&[&first, &second]).lease_grant(None, 1000, 7).expect_err("a failure");
    assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED);
    assert_eq!((calls(&first, GRANT).len(), calls(&second, GRANT).len()), (1, 0));
}

#[test]
fn a_grant_without_an_id_adopts_its_lease_if_the_response_was_lost() {
    let first = serving(GRANT, |_| GrpcReply::silence().close());
    let second = serving(GRANT, |_| GrpcReply::refusal(9, "etcdserver: lease already exists"));
    let granted = client_of(&[&first, &second]).lease_grant(None, HOUR_MS, 0).expect("a lease");
    assert_eq!(calls(&first, GRANT)[0].body, calls(&second, GRANT)[0].body);
    assert_eq!(lease(&calls(&second, RENEW)[0]), granted.id);
}

#[test]
fn a_revoke_misses_its_lease_only_if_no_earlier_copy_can_have_ended_it() {
    let first = serving(REVOKE, |_| GrpcReply::silence().close());
    let second = serving(REVOKE, |_| GrpcReply::refusal(5, "etcdserver: requested lease not found"));
    let client = client_of(&[&first, &second]);
    client.lease_revoke(None, 7).expect("it is gone");
    let failure = client.lease_revoke(None, 7).expect_err("only the second is asked");
    assert_eq!((failure.api_code, failure.outcome), (ETCD_API_LEASE_NOT_FOUND, ETCD_NOT_APPLIED));
}

#[test]
fn a_session_adopts_its_lease_if_the_response_to_the_grant_was_lost() {
    let first = serving(GRANT, |_| GrpcReply::silence().close());
    let second = serving(GRANT, |_| GrpcReply::refusal(9, "etcdserver: lease already exists"));
    let session = client_of(&[&first, &second]).session(None, HOUR_MS).expect("a session");
    assert_eq!(calls(&first, GRANT)[0].body, calls(&second, GRANT)[0].body);
    assert_eq!(lease(&calls(&second, RENEW)[0]), session.lease());
}

#[test]
fn a_response_without_the_lease_is_invalid() {
    let server = ScriptedGrpc::always(GrpcReply::message(b""));
    let client = client_of(&[&server]);
    for result in [client.session(None, 0), client.resume_session(None, 7)] {
        assert_eq!(result.expect_err("no session").status, ETCD_ERR_INVALID_RESPONSE);
    }
}

#[test]
fn the_largest_ttl_does_not_overflow() {
    let server = ScriptedGrpc::by(answer);
    let client = client_of(&[&server]);
    assert!(client.session(None, i64::MAX).expect("a session").left_ms() > HOUR_MS);
    client.close(0).expect("closed");
}
