//! The members API: answers, ids and URLs. What holds for every call is in `administration`.

use etcd_client::admin::Member;
use etcd_client::testing::messages::{self, MemberListRequest, MemberListResponse};
use etcd_client::{Context, Error, ErrorKind, Outcome};
use etcd_test_clients::{client_over_v2, ms};
use etcd_test_support::{GrpcReply, Reply, ScriptedGrpc, ScriptedServer};
use prost::Message;

use crate::member::Protocol::V3;

#[track_caller]
fn assert_member(member: &Member, id: u64, name: &str, peer_urls: &[&str], client_urls: &[&str]) {
    assert_eq!(member.id, id);
    assert_eq!(member.name, name);
    assert_eq!(member.peer_urls, peer_urls);
    assert_eq!(member.client_urls, client_urls);
    assert!(!member.is_learner);
}

fn list(body: &str) -> Result<Vec<Member>, Error> {
    let server = ScriptedServer::always(Reply::json(200, body));
    client_over_v2(&server.endpoint()).members().list().wait()
}

// Go: TestMemberCollectionUnmarshal, TestMemberUnmarshal.
#[test]
fn a_list_has_every_field_and_may_be_missing() {
    for body in ["{}", r#"{"members":null}"#, r#"{"members":[]}"#, r#"{"members":[],"new":[1]}"#] {
        assert_eq!(list(body).expect(body), []);
    }
    let body = r#"{"members":[
        {"id":"2745e2525fce8fe","peerURLs":["http://127.0.0.1:7003"],"name":"node3","clientURLs":["http://127.0.0.1:4003"]},
        {"id":"42134f434382925","peerURLs":["http://127.0.0.1:2380","http://127.0.0.1:7001"],"name":"node1","clientURLs":["http://127.0.0.1:2379","http://127.0.0.1:4001"]},
        {"id":"94088180e21eb87b","name":"","peerURLs":["http://127.0.0.1:7002"],"clientURLs":null},
        {"id":"1"}]}"#;
    let members = list(body).expect("a list");
    assert_eq!(members.len(), 4);
    assert_member(&members[0], 0x2745e2525fce8fe, "node3", &["http://127.0.0.1:7003"], &["http://127.0.0.1:4003"]);
    assert_member(
        &members[1],
        0x42134f434382925,
        "node1",
        &["http://127.0.0.1:2380", "http://127.0.0.1:7001"],
        &["http://127.0.0.1:2379", "http://127.0.0.1:4001"],
    );
    assert_member(&members[2], 0x94088180e21eb87b, "", &["http://127.0.0.1:7002"], &[]);
    assert_member(&members[3], 1, "", &[], &[]);
}

#[test]
fn a_list_of_something_else_is_an_invalid_response() {
    for body in ["[]", "null", "1", r#"{"members":{}}"#, r#"{"members":[1]}"#, r#"{"members":[{"name":"x"}]}"#] {
        assert_eq!(list(body).expect_err(body).kind(), ErrorKind::InvalidResponse, "{body}");
    }
}

// Go: TestHTTPMembersAPIRemoveSuccess: 410 is one too.
#[test]
fn a_member_that_was_removed_before_is_removed() {
    let server =
        ScriptedServer::always(Reply::json(410, r#"{"message":"Member permanently removed: 94088180e21eb87b"}"#));
    client_over_v2(&server.endpoint()).members().remove(0x94088180e21eb87b).wait().expect("gone");
}

#[test]
fn a_member_that_is_not_there_is_a_members_error() {
    let server = ScriptedServer::always(Reply::json(404, r#"{"message":"No such member: 1"}"#));
    let client = client_over_v2(&server.endpoint());
    for result in [client.members().remove(1).wait(), client.members().update(1, ["http://a:1"]).wait()] {
        let failure = result.expect_err("missing");
        assert_eq!(
            (failure.kind(), failure.http_status(), failure.outcome()),
            (ErrorKind::Members, Some(404), Outcome::NotApplied)
        );
        assert_eq!(failure.api_message(), Some("No such member: 1"));
        assert!(failure.to_string().contains("Members::list"), "{failure}");
    }
}

#[test]
fn bad_peer_urls_are_refused_before_anything_is_sent() {
    let server = ScriptedServer::always(Reply::new(500));
    let client = client_over_v2(&server.endpoint());
    for (url, words) in [
        ("ftp://a:1", "URL scheme must be http, https, unix, or unixs: ftp://a:1"),
        ("http://a", "URL address does not have the form \"host:port\": http://a"),
        ("http://a:1/x", "URL must not contain a path: http://a:1/x"),
    ] {
        let failure = client.members().add([url]).wait().expect_err(url);
        assert_eq!((failure.kind(), failure.to_string()), (ErrorKind::InvalidArgument, format!("peer_urls: {words}")));
        let failure = client.members().update(1, ["http://a:1", url]).wait().expect_err(url);
        assert_eq!((failure.kind(), failure.to_string()), (ErrorKind::InvalidArgument, format!("peer_urls: {words}")));
    }
    let failure = client.members().update(1, Vec::<String>::new()).wait().expect_err("empty");
    assert_eq!(failure.to_string(), "peer_urls: no valid URLs given");
    assert_eq!(server.connections(), 0);
}

/// A member that lags: it knows of the member "new" only through the quorum, where `with_quorum` gives the reply.
fn name_listed(with_quorum: fn(GrpcReply) -> GrpcReply, context: Option<&Context>) -> String {
    let server = ScriptedGrpc::by(move |call| {
        let list = |name: &str| {
            let members = vec![messages::Member { id: 1, name: name.into(), ..Default::default() }];
            GrpcReply::message(&MemberListResponse { header: None, members }.encode_to_vec())
        };
        let is_list = call.method.ends_with("/MemberList");
        match is_list && MemberListRequest::decode(call.message()).expect("a request").linearizable {
            true => with_quorum(list("new")),
            false => list("old"),
        }
    });
    let call = V3.client(&[server.endpoint()]).members().list();
    let call = match context {
        Some(context) => call.context(context),
        None => call,
    };
    call.wait().expect("a list").remove(0).name
}

#[test]
fn over_v3_the_list_is_that_of_the_quorum_or_else_the_members_own() {
    assert_eq!(name_listed(|list| list, None), "new");
    assert_eq!(name_listed(|_| GrpcReply::refusal(14, "etcdserver: request timed out"), None), "old");
    assert_eq!(name_listed(|_| GrpcReply::silence(), None), "old");
    assert_eq!(name_listed(|_| GrpcReply::silence(), Some(&Context::new())), "old");
    assert_eq!(name_listed(|_| GrpcReply::silence(), Some(&Context::with_timeout(ms(900)))), "old");
}
