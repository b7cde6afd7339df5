//! Which requests are repeated, and which responses are refused.

use std::time::Duration;

use etcd_client::{ApiCode, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::{GrpcReply, ScriptedGrpc};

use super::server::*;

#[test]
fn a_grant_with_a_given_id_that_may_have_arrived_is_not_sent_again() {
    let (first, second) = (serving(GRANT, |_| GrpcReply::silence().close()), ScriptedGrpc::by(answer));
    let failure = client_of(&[&first, &second]).leases().grant_with_id(ms(1000), 7).wait().expect_err("a failure");
    assert_eq!(failure.outcome(), Outcome::MaybeApplied);
    assert_eq!((calls(&first, GRANT).len(), calls(&second, GRANT).len()), (1, 0));
}

#[test]
fn a_grant_without_an_id_adopts_its_lease_if_the_response_was_lost() {
    let first = serving(GRANT, |_| GrpcReply::silence().close());
    let second = serving(GRANT, |_| GrpcReply::refusal(9, "etcdserver: lease already exists"));
    let granted = client_of(&[&first, &second]).leases().grant(HOUR).wait().expect("a lease");
    assert_eq!(calls(&first, GRANT)[0].body, calls(&second, GRANT)[0].body);
    assert_eq!(lease(&calls(&second, RENEW)[0]), granted.id);
}

#[test]
fn a_revoke_misses_its_lease_only_if_no_earlier_copy_can_have_ended_it() {
    let first = serving(REVOKE, |_| GrpcReply::silence().close());
    let second = serving(REVOKE, |_| GrpcReply::refusal(5, "etcdserver: requested lease not found"));
    let client = client_of(&[&first, &second]);
    client.leases().revoke(7).wait().expect("it is gone");
    let failure = client.leases().revoke(7).wait().expect_err("only the second is asked");
    assert_eq!((failure.api_code(), failure.outcome()), (Some(ApiCode::LEASE_NOT_FOUND), Outcome::NotApplied));
}

#[test]
fn a_session_adopts_its_lease_if_the_response_to_the_grant_was_lost() {
    let first = serving(GRANT, |_| GrpcReply::silence().close());
    let second = serving(GRANT, |_| GrpcReply::refusal(9, "etcdserver: lease already exists"));
    let session = client_of(&[&first, &second]).session(HOUR).wait().expect("a session");
    assert_eq!(calls(&first, GRANT)[0].body, calls(&second, GRANT)[0].body);
    assert_eq!(lease(&calls(&second, RENEW)[0]), session.lease());
}

#[test]
fn a_response_without_the_lease_is_invalid() {
    let server = ScriptedGrpc::always(GrpcReply::message(b""));
    let client = client_of(&[&server]);
    for result in [client.session(Duration::ZERO).wait(), client.resume_session(7).wait()] {
        assert_eq!(result.expect_err("no session").kind(), ErrorKind::InvalidResponse);
    }
}

#[test]
fn the_largest_ttl_does_not_overflow() {
    let server = ScriptedGrpc::by(answer);
    let client = client_of(&[&server]);
    assert!(client.session(Duration::MAX).wait().expect("a session").time_left() > HOUR);
    client.close(Duration::ZERO).expect("closed");
}
