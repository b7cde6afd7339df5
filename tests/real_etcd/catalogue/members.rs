//! `client/members_test.go`: what the members calls send, and what they read.

use etcd_client::admin::Member;
use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{client, kinds};
use etcd_test_support::{Reply, Request, ScriptedServer};

use crate::scripted::{of_answer, parts};
use crate::whole::WholeMember;

const ID: u64 = 0x9408_8180_e21e_b87b;
const JSON: Option<&str> = Some("application/json");
const MEMBER: &str = r#"{"id":"94088180e21eb87b","name":"node2","peerURLs":["http://127.0.0.1:7002"],"clientURLs":["http://127.0.0.1:4002"]}"#;

pub(crate) fn member(id: u64, name: &str, peer_urls: &[&str], client_urls: &[&str]) -> WholeMember {
    let list = |urls: &[&str]| urls.iter().map(|url| (*url).to_owned()).collect();
    WholeMember { id, name: name.into(), peer_urls: list(peer_urls), client_urls: list(client_urls) }
}

fn node2() -> WholeMember {
    member(ID, "node2", &["http://127.0.0.1:7002"], &["http://127.0.0.1:4002"])
}

/// The one request of a call that gets this answer, and what the call makes of it.
fn sent<T>(path: &str, reply: Reply, call: impl FnOnce(&Client) -> Result<T, Error>) -> (Request, T) {
    let server = ScriptedServer::always(reply);
    let answer = call(&client(&format!("{}{path}", server.endpoint()))).expect("accepted");
    (<[Request; 1]>::try_from(server.requests()).expect("one request")[0].clone(), answer)
}

fn list_of(reply: Reply) -> Result<Vec<Member>, Error> {
    of_answer(reply, |client| client.members().list().wait())
}

#[test]
fn members_api_action_list() {
    let (request, _) = sent("", Reply::json(200, "{}"), |client| client.members().list().wait());
    assert_eq!(parts(&request), ("GET", "/v2/members", None, ""));
}

#[test]
fn members_api_action_add() {
    // Go's public call takes only one URL.
    let (request, _) =
        sent("", Reply::json(201, MEMBER), |client| client.members().add(["https://127.0.0.1:8081"]).wait());
    assert_eq!(parts(&request), ("POST", "/v2/members", JSON, r#"{"peerURLs":["https://127.0.0.1:8081"]}"#));
}

#[test]
fn members_api_action_update() {
    let urls = ["https://127.0.0.1:8081", "http://127.0.0.1:8080"];
    let (request, ()) = sent("", Reply::new(204), |client| client.members().update(0xabcd, urls).wait());
    // Sorted, as Go's public call sorts them.
    let body = r#"{"peerURLs":["http://127.0.0.1:8080","https://127.0.0.1:8081"]}"#;
    assert_eq!(parts(&request), ("PUT", "/v2/members/abcd", JSON, body));
}

#[test]
fn members_api_action_remove() {
    let (request, ()) = sent("", Reply::new(204), |client| client.members().remove(0xabcd).wait());
    assert_eq!(parts(&request), ("DELETE", "/v2/members/abcd", None, ""));
}

#[test]
fn members_api_action_leader() {
    let (request, _) = sent("", Reply::json(200, MEMBER), |client| client.members().leader().wait());
    assert_eq!(parts(&request), ("GET", "/v2/members/leader", None, ""));
}

#[test]
fn assert_status_code() {
    // 404 where 204 and 410 are wanted, and one of those.
    let remove = |http_status| of_answer(Reply::new(http_status), |client| client.members().remove(ID).wait());
    assert_eq!(remove(404).expect_err("404 is not wanted").http_status(), Some(404));
    remove(204).expect("204 is wanted");
    remove(410).expect("410 is wanted too");
}

#[test]
fn v2_members_url() {
    let (request, _) = sent("/pants", Reply::json(200, "{}"), |client| client.members().list().wait());
    assert_eq!(request.target, "/pants/v2/members");
}

#[test]
fn member_unmarshal() {
    let leader = |body: &str| of_answer(Reply::json(200, body), |client| client.members().leader().wait());
    let (plain, other) = ("http://127.0.0.1:2379", "https://example.com");
    let cases = [
        ("no URLs", r#"{"id":"c","name":"dungarees"}"#, member(0xc, "dungarees", &[], &[])),
        (
            "both",
            r#"{"id":"c","peerURLs":["http://127.0.0.1:2379"],"clientURLs":["http://127.0.0.1:2379"]}"#,
            member(0xc, "", &[plain], &[plain]),
        ),
        (
            "peer URLs",
            r#"{"id":"c","peerURLs":["http://127.0.0.1:2379","https://example.com"]}"#,
            member(0xc, "", &[plain, other], &[]),
        ),
        (
            "client URLs",
            r#"{"id":"c","clientURLs":["http://127.0.0.1:2379","https://example.com"]}"#,
            member(0xc, "", &[], &[plain, other]),
        ),
    ];
    for (name, body, expected) in cases {
        assert_eq!(leader(body).expect(name), expected, "{name}");
    }
    // Differs from Go: an entry without an id is not a member.
    for bad in [r#"{"peerU"#, r#"{"peerURLs":["http://127.0.0.1:2379"]}"#] {
        assert_eq!(leader(bad).expect_err(bad).kind(), ErrorKind::InvalidResponse);
    }
}

#[test]
fn member_collection_unmarshal_fail() {
    assert_eq!(list_of(Reply::json(200, "{")).expect_err("half an answer").kind(), ErrorKind::InvalidResponse);
}

#[test]
fn member_collection_unmarshal() {
    for empty in ["{}", r#"{"members":[]}"#] {
        assert_eq!(list_of(Reply::json(200, empty)).expect(empty), Vec::<Member>::new());
    }
    let body = r#"{"members":[{"id":"2745e2525fce8fe","peerURLs":["http://127.0.0.1:7003"],"name":"node3","clientURLs":["http://127.0.0.1:4003"]},{"id":"42134f434382925","peerURLs":["http://127.0.0.1:2380","http://127.0.0.1:7001"],"name":"node1","clientURLs":["http://127.0.0.1:2379","http://127.0.0.1:4001"]},{"id":"94088180e21eb87b","peerURLs":["http://127.0.0.1:7002"],"name":"node2","clientURLs":["http://127.0.0.1:4002"]}]}"#;
    let node3 = member(0x274_5e25_25fc_e8fe, "node3", &["http://127.0.0.1:7003"], &["http://127.0.0.1:4003"]);
    let node1 = member(
        0x421_34f4_3438_2925,
        "node1",
        &["http://127.0.0.1:2380", "http://127.0.0.1:7001"],
        &["http://127.0.0.1:2379", "http://127.0.0.1:4001"],
    );
    assert_eq!(list_of(Reply::json(200, body)).expect("three"), [node3, node1, node2()]);
}

#[test]
fn member_create_request_marshal() {
    let urls = ["http://127.0.0.1:8081", "https://127.0.0.1:8080"];
    let (request, ()) = sent("", Reply::new(204), |client| client.members().update(0x1, urls).wait());
    assert_eq!(request.text(), r#"{"peerURLs":["http://127.0.0.1:8081","https://127.0.0.1:8080"]}"#);
}

#[test]
fn http_members_api_add_success() {
    let reply = Reply::json(201, r#"{"id":"94088180e21eb87b","peerURLs":["http://127.0.0.1:7002"]}"#);
    let (request, added) = sent("", reply, |client| client.members().add(["http://127.0.0.1:7002"]).wait());
    assert_eq!(request.text(), r#"{"peerURLs":["http://127.0.0.1:7002"]}"#);
    assert_eq!(added, member(ID, "", &["http://127.0.0.1:7002"], &[]));
}

#[test]
fn http_members_api_add_error() {
    let add = |reply: Reply| of_answer(reply, |client| client.members().add(["http://example.com:2379"]).wait());
    // 1. A bad URL, for which nothing is sent.
    let server = ScriptedServer::always(Reply::json(201, MEMBER));
    let error = client(&server.endpoint()).members().add([":"]).wait().expect_err("no URL");
    assert_eq!((error.kind(), server.connections()), (ErrorKind::InvalidArgument, 0));
    // 2. No answer, and 3. an unknown one.
    let error = add(Reply::hang_up()).expect_err("broken");
    assert_eq!((kinds(&error), error.outcome()), (vec![ErrorKind::Io], Outcome::MaybeApplied));
    let error = add(Reply::new(418)).expect_err("a teapot");
    assert_eq!((error.http_status(), error.outcome()), (Some(418), Outcome::MaybeApplied));
    // 4. A conflict with the server's words.
    let error = add(Reply::json(409, r#"{"message":"fail!"}"#)).expect_err("a conflict");
    assert_eq!(
        (error.kind(), error.http_status(), error.outcome()),
        (ErrorKind::Members, Some(409), Outcome::NotApplied)
    );
    assert!(error.to_string().contains("fail!"), "{error}");
    // 5. A conflict, and 6. a success that cannot be read.
    assert_eq!(add(Reply::json(409, r#"{""#)).expect_err("half an answer").http_status(), Some(409));
    let error = add(Reply::json(201, r#"{"id":"XX"#)).expect_err("half an answer");
    assert_eq!((error.kind(), error.outcome()), (ErrorKind::InvalidResponse, Outcome::MaybeApplied));
}

#[test]
fn http_members_api_remove_success() {
    let (request, ()) = sent("", Reply::new(204), |client| client.members().remove(ID).wait());
    assert_eq!(parts(&request), ("DELETE", "/v2/members/94088180e21eb87b", None, ""));
}

#[test]
fn http_members_api_remove_fail() {
    let remove = |reply: Reply| of_answer(reply, |client| client.members().remove(ID).wait());
    let error = remove(Reply::hang_up()).expect_err("broken");
    assert_eq!((kinds(&error), error.outcome()), (vec![ErrorKind::Io], Outcome::MaybeApplied));
    let error = remove(Reply::new(500)).expect_err("failing");
    assert_eq!((kinds(&error), error.outcome()), (vec![ErrorKind::HttpStatus], Outcome::MaybeApplied));
}

#[test]
fn http_members_api_list_success() {
    let body = format!(r#"{{"members":[{MEMBER}]}}"#);
    let (request, listed) = sent("", Reply::json(200, &body), |client| client.members().list().wait());
    assert_eq!((request.method.as_str(), request.target.as_str()), ("GET", "/v2/members"));
    assert_eq!(listed, [node2()]);
}

/// No answer, an unknown status, and a success that cannot be read.
fn refused_three_times<T: std::fmt::Debug>(call: fn(&Client) -> Result<T, Error>) {
    let broken = of_answer(Reply::hang_up(), call).expect_err("broken");
    assert_eq!((broken.kind(), kinds(&broken)), (ErrorKind::Cluster, vec![ErrorKind::Io]));
    let teapot = of_answer(Reply::new(418), call).expect_err("a teapot");
    assert_eq!((teapot.http_status(), teapot.api_code()), (Some(418), None));
    let half = of_answer(Reply::json(200, r#"[{"id":"XX"#), call).expect_err("half an answer");
    assert_eq!(half.kind(), ErrorKind::InvalidResponse);
}

#[test]
fn http_members_api_list_error() {
    refused_three_times(|client| client.members().list().wait());
}

#[test]
fn http_members_api_leader_success() {
    let (request, leader) = sent("", Reply::json(200, MEMBER), |client| client.members().leader().wait());
    assert_eq!((request.method.as_str(), request.target.as_str()), ("GET", "/v2/members/leader"));
    assert_eq!(leader, node2());
}

#[test]
fn http_members_api_leader_error() {
    refused_three_times(|client| client.members().leader().wait());
}
