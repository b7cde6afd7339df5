//! Where renewals go, and what happens when a stream fails.

use std::time::Instant;

use etcd_client::testing::messages::AuthenticateResponse;
use etcd_test_harness::Config;
use etcd_test_support::{GrpcReply, ScriptedGrpc, holds_for_some_ttl};
use prost::Message;

use super::server::*;

#[test]
fn all_sessions_share_one_stream_which_ends_with_the_last() {
    holds_for_some_ttl(|ttl_ms| {
        let server = ScriptedGrpc::by(answer);
        let client = client_of(&[&server]);
        let sessions: Vec<_> = (0..300).map(|_| client.session(None, ttl_ms).expect("a session")).collect();
        let (survived, renewals) = (sessions.iter().all(is_renewed), calls(&server, RENEW));
        if !survived || renewals.iter().filter(|call| call.earlier == 0).count() != 1 {
            return false;
        }
        assert_eq!((renewals.len(), renewals[0].header("hasleader")), (300, Some("true")));
        drop(sessions);
        server.wait_for_ended(1);
        true
    });
}

#[test]
fn a_renewal_without_an_answer_also_goes_to_other_members_after_a_third_of_the_ttl() {
    holds_for_some_ttl(|ttl_ms| {
        let silent = || serving(RENEW, |_| GrpcReply::silence());
        let (first, second, third, started) = (silent(), silent(), ScriptedGrpc::by(answer), Instant::now());
        let session = client_of(&[&first, &second, &third]).session(None, ttl_ms);
        session.is_ok_and(|session| is_renewed(&session))
            && calls(&first, RENEW).len() == 1
            && started.elapsed().as_millis() as i64 >= ttl_ms * 2 / 3
    });
}

#[test]
fn the_only_endpoint_gets_a_new_stream_after_any_failure() {
    std::thread::scope(|scope| {
        for reply in [
            GrpcReply::silence(),
            GrpcReply::silence().reset(),
            GrpcReply::refusal(14, "etcdserver: no leader"),
            GrpcReply::head().status(0, ""),
            GrpcReply::head().data(b"<html>"),
        ] {
            scope.spawn(move || {
                holds_for_some_ttl(|ttl_ms| {
                    let server = failing_once(RENEW, reply.clone());
                    client_of(&[&server]).session(None, ttl_ms).is_ok_and(|session| is_renewed(&session))
                });
            });
        }
    });
}

#[test]
fn an_expired_login_is_replaced() {
    holds_for_some_ttl(|ttl_ms| {
        let mut logins = 0;
        let server = ScriptedGrpc::by(move |call| match (method(call), call.header("token")) {
            ("Authenticate", _) => {
                logins += 1;
                let response = AuthenticateResponse { token: format!("token-{logins}"), ..Default::default() };
                GrpcReply::message(&response.encode_to_vec())
            }
            (RENEW, None | Some("token-1")) => GrpcReply::refusal(16, "etcdserver: invalid auth token"),
            _ => answer(call),
        });
        let client = Config::new(&[server.endpoint()]).patient().credentials("bob", "secret").build();
        is_renewed(&client.session(None, ttl_ms).expect("a session")) && calls(&server, "Authenticate").len() == 2
    });
}

#[test]
fn a_lease_that_may_not_be_renewed_does_not_hold_up_the_others() {
    holds_for_some_ttl(|ttl_ms| {
        let mut forbidden = None;
        let server = serving(RENEW, move |call| match *forbidden.get_or_insert(lease(call)) == lease(call) {
            true => on_stream(call).status(7, "etcdserver: permission denied"),
            false => answer(call),
        });
        let client = client_of(&[&server]);
        let (Ok(first), Ok(second)) = (client.session(None, ttl_ms), client.session(None, ttl_ms)) else {
            return false;
        };
        is_renewed(&second) && first.left_ms() > 0
    });
}
