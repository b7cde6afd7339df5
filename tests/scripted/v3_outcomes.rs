//! Whether a write happened, where only gRPC has a way to say or to hide it. What both protocols have in common is in `outcomes`,
//! `ring` and `broken_connections`.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use etcd_client::kv::PutOptions;
use etcd_client::testing::messages::{AuthNamesResponse, AuthRoleGetResponse, Permission, permission};
use etcd_client::{ErrorKind, Outcome};
use etcd_test_support::scripted_grpc::frame::Frame;
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::administration::CALLS;
use crate::member::Protocol::V3;
use crate::member::v3::{answer, answering, is_write, writes};
use crate::operations::OPERATIONS;

const REFUSED_STREAM: u32 = 7;
const NOT_FOUND: u32 = 5;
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
        // HAProxy sends it when its connection to the member breaks, whatever the member has got.
        GrpcReply::reset_stream(REFUSED_STREAM),
        GrpcReply::head().data(b"").status(NOT_FOUND, "from a filter"),
    ] {
        for operation in OPERATIONS.iter().filter(|operation| !operation.may_resend()) {
            let server = doing(reply.clone());
            let client = V3.client(&[server.endpoint(), next.endpoint()]);
            let failure = operation.run(&client).expect_err(operation.name);
            assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{} and {reply:?}: {failure:?}", operation.name);
            assert_eq!(writes(&server), 1, "{} and {reply:?}", operation.name);
        }
    }
    assert_eq!(writes(&next), 0);
}

#[test]
fn what_a_member_did_not_take_goes_to_the_next_one() {
    // A server that closes is asked again on ten new connections, after the survey's and one that was asked for its cluster.
    for (reply, tries) in
        [(GrpcReply::go_away_without_it(), 12), (GrpcReply::refusal(UNAVAILABLE, "etcdserver: no leader"), 1)]
    {
        let (server, next) = (doing(reply.clone()), answering());
        let client = V3.client(&[server.endpoint(), next.endpoint()]);
        // A new client would also turn to the next endpoint after 250 ms, however many tries it has had by then.
        client.keys().get("/k").wait().expect("a first answer");
        client.keys().create("/k", "v").wait().unwrap_or_else(|failure| panic!("{reply:?}: {failure:?}"));
        assert_eq!((writes(&server), writes(&next)), (tries, 1), "{reply:?}");
        let failure = V3.client(&[server.endpoint()]).keys().create("/k", "v").wait().expect_err("there is no other");
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{reply:?}: {failure:?}");
    }
}

#[test]
fn a_write_that_a_new_connection_did_not_take_is_sent_again() {
    let seen = AtomicUsize::new(0);
    let server = ScriptedGrpc::by(move |call| match seen.fetch_add(1, Relaxed) {
        0 => GrpcReply::go_away_without_it(),
        _ => answer(call),
    });
    V3.client(&[server.endpoint()]).keys().create("/k", "v").wait().expect("the second connection");
}

#[test]
fn a_read_is_repeated_after_the_http_statuses_that_mean_unavailable() {
    for status in [429, 502, 503, 504] {
        let seen = AtomicUsize::new(0);
        let server = ScriptedGrpc::by(move |call| match seen.fetch_add(1, Relaxed) {
            0..3 => GrpcReply::http_status(status),
            _ => answer(call),
        });
        V3.client(&[server.endpoint()]).keys().get("/k").wait().expect("the fourth time");
        assert_eq!(server.connections(), 1);
    }
}

#[test]
fn the_error_names_what_a_proxy_has_said() {
    const GOAWAY: u8 = 7;
    let calm_down = Frame::new(GOAWAY, 0, 0, b"\0\0\0\x01\0\0\0\x0btoo_many_pings");
    for (reply, expected) in [
        (GrpcReply::http_status(413), "too large for a proxy"),
        (
            GrpcReply::silence().headers(0, &[(":status", "200"), ("content-type", "text/html")]).piece(b"<html>"),
            "text/html",
        ),
        (GrpcReply::silence().frame(calm_down).close(), "ENHANCE_YOUR_CALM: too_many_pings"),
    ] {
        let server = doing(reply);
        let failure = V3.client(&[server.endpoint()]).keys().create("/k", "v").wait().expect_err(expected);
        assert!(failure.to_string().contains(expected), "{failure:?}");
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
    V3.client(&[server.endpoint()]).keys().get("/k").wait().expect("the fourth time");
}

/// A successful transaction without its results: whatever server sent it, the write may have been applied.
#[test]
fn a_success_that_makes_no_sense_does_not_say_that_nothing_was_done() {
    let server = doing(GrpcReply::message(&[0x10, 1]));
    let failure = V3.client(&[server.endpoint()]).keys().create("/k", "v").wait().expect_err("no answer of etcd's");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidResponse, Outcome::MaybeApplied), "{failure:?}");
}

fn changes_members_or_users(call: &GrpcCall) -> bool {
    let is_of = |service| call.method.starts_with(service);
    let is_question = ["List", "Get", "Authenticate"].iter().any(|question| call.method.ends_with(question));
    (is_of("/etcdserverpb.Cluster/") || is_of("/etcdserverpb.Auth/")) && !is_question
}

/// Roles that can be granted, and what a call wants to take away: v3 is asked for them first.
fn what_is_there(call: &GrpcCall, name: &str) -> Option<GrpcReply> {
    let names = |names: &[&str]| {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        AuthNamesResponse { names, ..AuthNamesResponse::default() }.encode_to_vec()
    };
    Some(GrpcReply::message(&match call.method.rsplit('/').next()? {
        "Authenticate" if name == "auth disable" => {
            return Some(GrpcReply::refusal(3, "etcdserver: authentication failed, invalid user ID or password"));
        }
        "Authenticate" => return Some(GrpcReply::refusal(9, "etcdserver: authentication is not enabled")),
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
        assert_eq!((failure.outcome(), changes(&broken)), (Outcome::MaybeApplied, 1), "{}: {failure:?}", call.name);
    }
    assert_eq!(changes(&next), 0);
}

#[test]
fn a_proxy_that_bars_the_status_does_not_stop_a_call_that_asks_for_the_version() {
    const PERMISSION_DENIED: u32 = 7;
    for reply in
        [GrpcReply::http_status(403), GrpcReply::http_status(404), GrpcReply::refusal(PERMISSION_DENIED, "RBAC")]
    {
        let server = ScriptedGrpc::by(move |call| {
            if call.method.ends_with("/Status") { reply.clone() } else { GrpcReply::message(b"\x0a\x02\x18\x07") }
        });
        let keeping = PutOptions::new().ignore_lease(true);
        let put = V3.client(&[server.endpoint()]).kv().put_with("k", "v", &keeping).wait().expect("a put");
        assert_eq!(put.header.revision, 7);
        assert!(server.calls()[0].method.ends_with("/Status"));
    }
}

mod slow {
    use super::*;

    /// As Envoy does with `max_requests_per_connection: 1`.
    #[test]
    fn no_call_fails_at_a_server_that_takes_one_request_on_each_connection() {
        let server = ScriptedGrpc::by(|call| GrpcReply::silence().go_away_after_it().followed_by(answer(call)));
        let client = V3.client(&[server.endpoint()]);
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| (0..50).for_each(|_| drop(client.keys().create("/k", "v").wait().expect("a write"))));
            }
        });
    }
}
