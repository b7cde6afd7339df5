//! `etcdserver/api/v2http/client_test.go` and `httptypes`: what a server answers to the members calls.

use etcd_client::{Client, Error, ErrorKind, Outcome};
use etcd_test_clients::{client, kinds};
use etcd_test_support::{EtcdServer, Oracle, Reply, ScriptedServer};

use crate::members::member;
use crate::scripted::of_answer;

const PEER: &str = "http://127.0.0.1:1";

#[test]
fn serve_members() {
    let body = r#"{"members":[{"id":"c","name":"","peerURLs":[],"clientURLs":["http://localhost:8080"]},{"id":"d","name":"","peerURLs":[],"clientURLs":["http://localhost:8081"]}]}"#;
    let listed = of_answer(Reply::json(200, body), |client| client.members().list().wait()).expect("two members");
    let (c, d) = (member(0xc, "", &[], &["http://localhost:8080"]), member(0xd, "", &[], &["http://localhost:8081"]));
    assert_eq!(listed, [c, d]);
    // A single member is no call's: what the server says of its path is what a removal hears.
    let reply = Reply::json(404, r#"{"message":"Not found"}"#);
    let error = of_answer(reply, |client| client.members().remove(0x100).wait()).expect_err("none of that id");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Members, Some(404)));
    assert!(error.to_string().contains("Not found"), "{error}");
}

#[test]
fn serve_leader() {
    let body = r#"{"id":"1","name":"","peerURLs":[],"clientURLs":["http://localhost:8080"]}"#;
    let leader = of_answer(Reply::json(200, body), |client| client.members().leader().wait()).expect("a leader");
    assert_eq!(leader, member(0x1, "", &[], &["http://localhost:8080"]));
    // The case that Go's test has still to do: no leader.
    let reply = Reply::json(503, r#"{"message":"During election"}"#);
    let error = of_answer(reply, |client| client.members().leader().wait()).expect_err("no leader");
    assert_eq!((error.kind(), kinds(&error)), (ErrorKind::Cluster, vec![ErrorKind::NoLeader]));
}

#[test]
fn serve_members_create() {
    let body = r#"{"id":"c29b431f04be0bc7","name":"","peerURLs":["http://127.0.0.1:1"],"clientURLs":[]}"#;
    let added = of_answer(Reply::json(201, body), |client| client.members().add([PEER]).wait()).expect("added");
    assert_eq!(added, member(0xc29b_431f_04be_0bc7, "", &[PEER], &[]));
    // On a real server: the one that was added has neither a name nor a place for clients.
    let etcd = EtcdServer::start();
    let client = client(&etcd.endpoint());
    let added = client.members().add([PEER]).wait().expect("added");
    assert_eq!((added.name.as_str(), &added.peer_urls[..], added.client_urls.len()), ("", &[PEER.to_owned()][..], 0));
    let listed = client.members().list().wait().expect("two members");
    assert!(listed.len() == 2 && listed.contains(&added), "{listed:?}");
}

#[test]
fn serve_members_delete() {
    let server = ScriptedServer::always(Reply::new(204));
    client(&server.endpoint()).members().remove(0xbeef).wait().expect("removed");
    assert_eq!(server.requests()[0].target, "/v2/members/beef");
}

#[test]
fn serve_members_update() {
    let server = ScriptedServer::always(Reply::new(204));
    client(&server.endpoint()).members().update(0x1, [PEER]).wait().expect("updated");
    assert_eq!((server.requests()[0].method.as_str(), server.requests()[0].target.as_str()), ("PUT", "/v2/members/1"));
    // On a real server, where the new URL is seen.
    let etcd = EtcdServer::start();
    let client = client(&etcd.endpoint());
    let id = client.members().list().wait().expect("one member")[0].id;
    client.members().update(id, [PEER]).wait().expect("updated");
    assert_eq!(client.members().list().wait().expect("one member")[0].peer_urls, [PEER]);
}

type Call = fn(&Client) -> Result<(), Error>;

const ADD: Call = |client| client.members().add([PEER]).wait().map(drop);
const REMOVE: Call = |client| client.members().remove(0x1).wait();
const UPDATE: Call = |client| client.members().update(0x1, [PEER]).wait();

#[test]
fn serve_members_fail() {
    let refused = |call: Call, http_status: u16, words: &str| {
        let reply = Reply::json(http_status, &format!(r#"{{"message":"{words}"}}"#));
        let error = of_answer(reply, call).expect_err(words);
        // A failing server's error has one entry of a list; it is the same one.
        let told = error.list().next().unwrap_or_else(|| error.clone());
        assert!(told.http_status() == Some(http_status) && told.to_string().contains(words), "{error:?}");
        (error.kind(), error.outcome())
    };
    let not_applied = (ErrorKind::Members, Outcome::NotApplied);
    let unknown = (ErrorKind::HttpStatus, Outcome::MaybeApplied);
    // A body that is no JSON, and another Content-Type: no call sends such a request.
    for call in [ADD, UPDATE] {
        assert_eq!(refused(call, 400, "invalid character 'b' looking for beginning of value"), not_applied);
        assert_eq!(refused(call, 415, "Bad Content-Type application/bad, accept application/json"), not_applied);
    }
    // Bad URLs are found before anything is sent.
    let server = ScriptedServer::always(Reply::new(500));
    let client = client(&server.endpoint());
    let bad = [client.members().add(["http://a"]).wait().map(drop), client.members().update(0x0, ["http://a"]).wait()];
    for result in bad {
        assert_eq!(result.expect_err("no port").kind(), ErrorKind::InvalidArgument);
    }
    assert_eq!(server.connections(), 0);
    // The server's own failures: whether the cluster changed is not known.
    for (call, words) in
        [(ADD, "Error while adding a member"), (REMOVE, "Error while removing member"), (UPDATE, "blah")]
    {
        assert_eq!(refused(call, 500, words), unknown);
    }
    for (call, http_status, words) in [
        (ADD, 409, "membership: ID exists"),
        (ADD, 409, "membership: peerURL exists"),
        (UPDATE, 409, "membership: peerURL exists"),
        (REMOVE, 404, "No such member: 0"),
        (UPDATE, 404, "No such member: 0"),
        (REMOVE, 404, "No such member: bad_id"),
        (UPDATE, 404, "No such member: bad_id"),
    ] {
        assert_eq!(refused(call, http_status, words), not_applied);
    }
    // Removed before: that is what was wanted.
    of_answer(Reply::json(410, r#"{"message":"Member permanently removed: 0"}"#), REMOVE).expect("gone");
    // A method that is not allowed.
    let error = of_answer(Reply::new(405).body("Method Not Allowed\n"), REMOVE).expect_err("refused");
    assert_eq!(error.http_status(), Some(405));
}

#[test]
fn get_id() {
    // An id is a number here, so of Go's cases only the hexadecimal one can be asked for.
    let etcd = EtcdServer::start();
    let client = client(&etcd.endpoint());
    let error = client.members().remove(0x123).wait().expect_err("nobody's");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Members, Some(404)));
    assert!(error.to_string().contains("No such member: 123"), "{error}");
}

#[test]
fn new_member_collection() {
    let body = r#"{"members":[{"id":"c","name":"","peerURLs":["http://localhost:8082","http://localhost:8083"],"clientURLs":["http://localhost:8080","http://localhost:8081"]},{"id":"d","name":"","peerURLs":["http://localhost:9092","http://localhost:9093"],"clientURLs":["http://localhost:9090","http://localhost:9091"]}]}"#;
    let listed = of_answer(Reply::json(200, body), |client| client.members().list().wait()).expect("two members");
    let c = member(
        0xc,
        "",
        &["http://localhost:8082", "http://localhost:8083"],
        &["http://localhost:8080", "http://localhost:8081"],
    );
    let d = member(
        0xd,
        "",
        &["http://localhost:9092", "http://localhost:9093"],
        &["http://localhost:9090", "http://localhost:9091"],
    );
    assert_eq!(listed, [c, d]);
}

#[test]
fn new_member() {
    let etcd = EtcdServer::start();
    let client = client(&etcd.endpoint());
    let listed = client.members().list().wait().expect("one member");
    let [only] = &listed[..] else { panic!("one member: {listed:?}") };
    let members = Oracle::new(etcd.endpoint()).get("/v2/members").json();
    assert_eq!(members["members"][0]["id"], format!("{:x}", only.id));
    assert_eq!((only.name.as_str(), &only.client_urls[..]), (etcd.name(), &[etcd.endpoint()][..]));
    assert_eq!(client.members().leader().wait().expect("it leads"), *only);
}

#[test]
fn http_error_write_to() {
    let reply = Reply::json(400, r#"{"message":"what a bad request you made!"}"#);
    let error = of_answer(reply, ADD).expect_err("a bad request");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::Members, Some(400)));
    assert_eq!(error.api_message(), Some("what a bad request you made!"));
}
