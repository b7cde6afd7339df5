//! Whether a write happened, where only gRPC has a way to say or to hide it. What both protocols have in common is in `outcomes`,
//! `ring` and `broken_connections`.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use etcd_client::testing::messages::{
    AuthNamesResponse, AuthRoleGetResponse, AuthStatusResponse, Permission, permission,
};
use etcd_test_harness::capi::status::*;
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::administration::CALLS;
use crate::member::Protocol::V3;
use crate::member::v3::{answer, answering, is_write, writes};
use crate::operations::OPERATIONS;

const REFUSED_STREAM: u32 = 7;
const UNAVAILABLE: u32 = 14;

/// Answers everything but writes, and does this with them.
fn doing(reply: GrpcReply) -> ScriptedGrpc {
    ScriptedGrpc::by(move |call| if is_write(call) { reply.clone() } else { answer(call) })
}

#[test]
fn a_write_that_breaks_off_may_have_been_applied_and_is_not_sent_again() {
    let next = answering();
    for reply in [
        GrpcReply::silence().go_away_after_it().close(),
        GrpcReply::refusal(UNAVAILABLE, "etcdserver: server stopped"),
        GrpcReply::raw("nonsense, and more of it"),
    ] {
        for operation in OPERATIONS.iter().filter(|operation| !operation.may_resend()) {
            let server = doing(reply.clone());
            let client = V3.client(&[server.endpoint(), next.endpoint()]);
            let failure = operation.run(&client).expect_err(operation.name);
            assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED, "{} and {reply:?}: {failure:?}", operation.name);
            assert_eq!(writes(&server), 1, "{} and {reply:?}", operation.name);
        }
    }
    assert_eq!(writes(&next), 0);
}

#[test]
fn what_a_member_did_not_take_goes_to_the_next_one() {
    for reply in [
        GrpcReply::go_away_without_it(),
        GrpcReply::reset_stream(REFUSED_STREAM),
        GrpcReply::refusal(UNAVAILABLE, "etcdserver: no leader"),
    ] {
        let (server, next) = (doing(reply.clone()), answering());
        let client = V3.client(&[server.endpoint(), next.endpoint()]);
        client.create("/k", "v").unwrap_or_else(|failure| panic!("{reply:?}: {failure:?}"));
        assert_eq!((writes(&server), writes(&next)), (1, 1), "{reply:?}");
        let failure = V3.client(&[server.endpoint()]).create("/k", "v").expect_err("there is no other");
        assert_eq!(failure.outcome, ETCD_NOT_APPLIED, "{reply:?}: {failure:?}");
    }
}

/// Every member says it at once, and the new leader is there.
#[test]
fn a_read_that_an_election_has_struck_is_asked_again() {
    let refused = AtomicUsize::new(0);
    let server =
        ScriptedGrpc::by(move |call| match call.method.contains(".KV/") && refused.fetch_add(1, Relaxed) < 3 {
            true => GrpcReply::refusal(UNAVAILABLE, "etcdserver: leader changed"),
            false => answer(call),
        });
    V3.client(&[server.endpoint()]).get("/k").expect("the fourth time");
}

/// A successful transaction without its results: whatever server sent it, the write may have been applied.
#[test]
fn a_success_that_makes_no_sense_does_not_say_that_nothing_was_done() {
    let server = doing(GrpcReply::message(&[0x10, 1]));
    let failure = V3.client(&[server.endpoint()]).create("/k", "v").expect_err("no answer of etcd's");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_INVALID_RESPONSE, ETCD_MAYBE_APPLIED), "{failure:?}");
}

fn changes_members_or_users(call: &GrpcCall) -> bool {
    let is_of = |service| call.method.starts_with(service);
    let is_question = ["List", "Get", "Status"].iter().any(|question| call.method.ends_with(question));
    (is_of("/etcdserverpb.Cluster/") || is_of("/etcdserverpb.Auth/")) && !is_question
}

/// Roles that can be granted, and what a call wants to take away: v3 is asked for them first.
fn what_is_there(call: &GrpcCall, name: &str) -> Option<GrpcReply> {
    let names = |names: &[&str]| {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        AuthNamesResponse { names, ..AuthNamesResponse::default() }.encode_to_vec()
    };
    Some(GrpcReply::message(&match call.method.rsplit('/').next()? {
        "AuthStatus" => {
            AuthStatusResponse { enabled: name == "auth disable", ..AuthStatusResponse::default() }.encode_to_vec()
        }
        "RoleList" => names(&["r", "s"]),
        "UserGet" if name == "user revoke" => names(&["r"]),
        "RoleGet" => {
            let (perm_type, key) = (permission::Type::Readwrite.into(), "/a".into());
            let perm = vec![Permission { perm_type, key, ..Permission::default() }];
            AuthRoleGetResponse { perm, ..AuthRoleGetResponse::default() }.encode_to_vec()
        }
        _ => return None,
    }))
}

#[test]
fn a_change_of_members_or_users_that_breaks_off_is_not_sent_again() {
    let changes = |server: &ScriptedGrpc| server.calls().iter().filter(|call| changes_members_or_users(call)).count();
    let next = answering();
    for call in CALLS.iter().filter(|call| call.is_write()) {
        let name = call.name;
        let broken = ScriptedGrpc::by(move |call| match changes_members_or_users(call) {
            true => GrpcReply::silence().close(),
            false => what_is_there(call, name).unwrap_or_else(|| answer(call)),
        });
        let client = V3.client(&[broken.endpoint(), next.endpoint()]);
        let failure = (call.run)(&client, None).expect_err(call.name);
        assert_eq!((failure.outcome, changes(&broken)), (ETCD_MAYBE_APPLIED, 1), "{}: {failure:?}", call.name);
    }
    assert_eq!(changes(&next), 0);
}
