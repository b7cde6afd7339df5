//! What is read: etcd's answers, and answers that make no sense.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use etcd_client::keys::{Action, Response};
use etcd_client::{Error, ErrorKind, Outcome};
use etcd_test_clients::{KeysText, client_over_v2, ms, text};
use etcd_test_support::{Reply, ScriptedServer};
use serde_json::{Value, json};

use crate::operations::OPERATIONS;

/// All that a node says, so that a test can compare it whole.
#[derive(Debug, Default, PartialEq, Eq)]
struct Node {
    key: String,
    value: String,
    is_dir: bool,
    created_index: u64,
    modified_index: u64,
    ttl_seconds: Option<i64>,
    is_ttl_guessed: bool,
    expiration: Option<SystemTime>,
    children: Vec<Node>,
}

impl Node {
    fn of(node: etcd_client::keys::Node<'_>) -> Node {
        Node {
            key: text(node.key()),
            value: text(node.value()),
            is_dir: node.is_dir(),
            created_index: node.created_index(),
            modified_index: node.modified_index(),
            ttl_seconds: node.ttl_seconds(),
            is_ttl_guessed: node.is_ttl_guessed(),
            expiration: node.expiration(),
            children: node.children().map(Node::of).collect(),
        }
    }
}

/// What a get makes of an answer.
fn get(reply: Reply) -> Result<Response, Error> {
    let server = ScriptedServer::always(reply);
    client_over_v2(&server.endpoint()).keys().get("/foo").wait()
}

/// What a create makes of an answer; nothing is ever sent twice.
fn create(reply: Reply) -> Result<Response, Error> {
    let server = ScriptedServer::always(reply);
    let result = client_over_v2(&server.endpoint()).keys().create("/foo", "bar").wait();
    assert_eq!(server.requests().len(), 1);
    result
}

fn indexed(index: &str, body: &str) -> Reply {
    Reply::json(200, body).header("X-Etcd-Index", index)
}

fn foo(value: &str, modified_index: u64) -> Node {
    Node { key: "/foo".into(), value: value.into(), modified_index, created_index: 10, ..Node::default() }
}

/// A success that cannot be used is the same to reads and writes, and says of a write what it may have done.
fn assert_refused(reply: impl Fn() -> Reply, kind: ErrorKind, outcome: Outcome, what: &str) {
    let read = get(reply()).expect_err(what);
    assert_eq!((read.kind(), read.outcome(), read.api_code()), (kind, Outcome::NotApplied, None), "{what}: {read:?}");
    let write = create(reply()).expect_err(what);
    assert_eq!((write.kind(), write.outcome()), (kind, outcome), "{what}: {write:?}");
    assert!(write.endpoint().is_some_and(|endpoint| write.to_string().contains(endpoint)), "{write}");
}

#[test]
fn unmarshal_successful_response_reads_every_shape() {
    // Neither node.
    let neither = get(indexed("1", r#"{"action":"delete"}"#)).expect("a response");
    assert_eq!((neither.action_name(), neither.action()), ("delete", Action::Delete));
    assert_eq!((neither.index(), neither.cluster_id()), (1, None));
    assert!(neither.node().is_none() && neither.prev_node().is_none());
    // The previous node alone.
    let body =
        r#"{"action":"delete", "prevNode": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10}}"#;
    let previous = get(indexed("15", body)).expect("a response");
    assert_eq!(previous.index(), 15);
    assert!(previous.node().is_none());
    assert_eq!(previous.prev_node().map(Node::of), Some(foo("bar", 12)));
    // A node with a time to live.
    let body = r#"{"action":"get", "node": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10, "ttl": 10, "expiration": "2014-12-16T19:02:04.5Z"}}"#;
    let expiring = get(indexed("15", body)).expect("a response");
    let node = Node {
        ttl_seconds: Some(10),
        expiration: Some(UNIX_EPOCH + Duration::new(1_418_756_524, 500_000_000)),
        ..foo("bar", 12)
    };
    assert_eq!((expiring.action(), expiring.node().map(Node::of)), (Action::Get, Some(node)));
    // A directory, and the cluster's id.
    let body = r#"{"action":"get", "node": {"dir": true, "modifiedIndex": 12, "createdIndex": 10}}"#;
    let dir = get(indexed("15", body).header("X-Etcd-Cluster-ID", "7e27652122e8b2ae")).expect("a response");
    let node = Node { is_dir: true, modified_index: 12, created_index: 10, ..Node::default() };
    assert_eq!((dir.cluster_id(), dir.node().map(Node::of)), (Some("7e27652122e8b2ae"), Some(node)));
    // Both nodes.
    let body = r#"{"action":"update", "prevNode": {"key": "/foo", "value": "baz", "modifiedIndex": 10, "createdIndex": 10}, "node": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10}}"#;
    let both = get(indexed("15", body)).expect("a response");
    assert_eq!((both.action(), both.index()), (Action::Update, 15));
    assert_eq!(both.node().map(Node::of), Some(foo("bar", 12)));
    assert_eq!(both.prev_node().map(Node::of), Some(foo("baz", 10)));
}

#[test]
fn unmarshal_successful_response_refuses_garbage() {
    assert_refused(|| indexed("", "garbage"), ErrorKind::InvalidResponse, Outcome::MaybeApplied, "garbage");
}

#[test]
fn unmarshal_successful_response_refuses_an_index_that_is_no_number() {
    for index in ["poo", "-1", "+1", "1.5", "0x10", "1 2", "18446744073709551616"] {
        let reply = || indexed(index, r#"{"action":"create"}"#);
        // The body is that of a write that happened.
        assert_refused(reply, ErrorKind::InvalidResponse, Outcome::Applied, index);
        assert_eq!(get(reply()).expect_err(index).http_status(), Some(200));
    }
}

#[test]
fn an_absent_index_is_zero_and_the_largest_one_is_read() {
    let body = r#"{"action":"get"}"#;
    assert_eq!(get(Reply::json(200, body)).expect("a response").index(), 0);
    assert_eq!(get(indexed("18446744073709551615", body)).expect("a response").index(), u64::MAX);
}

#[test]
fn an_empty_index_header_is_as_none() {
    // Go looks at the header only when it is not empty.
    assert_eq!(get(indexed("", r#"{"action":"get"}"#)).expect("a response").index(), 0);
}

#[test]
fn the_cluster_id_is_read_in_any_case_of_its_header() {
    for name in ["X-Etcd-Cluster-Id", "X-Etcd-Cluster-ID", "x-etcd-cluster-id", "X-ETCD-CLUSTER-ID"] {
        let reply =
            Reply::json(200, r#"{"action":"get"}"#).header(name, "cdf818194e3a8c32").header("x-etcd-index", "9");
        let response = get(reply).expect(name);
        assert_eq!((response.cluster_id(), response.index()), (Some("cdf818194e3a8c32"), 9));
    }
}

#[test]
fn node_ttl_duration_is_in_seconds() {
    for (ttl, seconds) in [(97, Some(97)), (0, None), (-1, Some(-1)), (i64::MAX, Some(i64::MAX))] {
        let body = format!(r#"{{"action":"get","node":{{"key":"/foo","ttl":{ttl}}}}}"#);
        assert_eq!(get(indexed("1", &body)).expect("a response").node().expect("a node").ttl_seconds(), seconds);
    }
}

#[test]
fn an_expiration_is_read_with_any_fraction_and_offset() {
    let cases = [
        ("2013-12-04T12:01:21.874888581-08:00", Some(UNIX_EPOCH + Duration::new(1_386_187_281, 874_888_581))),
        ("2015-02-11T20:28:07Z", Some(UNIX_EPOCH + Duration::from_secs(1_423_686_487))),
        ("1969-12-31T23:59:59.25Z", Some(UNIX_EPOCH - ms(750))),
    ];
    for (text, expiration) in cases {
        let body = format!(r#"{{"action":"get","node":{{"key":"/foo","ttl":1,"expiration":"{text}"}}}}"#);
        assert_eq!(get(indexed("1", &body)).expect(text).node().expect("a node").expiration(), expiration);
    }
    let bad = || indexed("1", r#"{"action":"create","node":{"key":"/foo","expiration":"soon"}}"#);
    assert_refused(bad, ErrorKind::InvalidResponse, Outcome::MaybeApplied, "soon");
}

#[test]
fn directories_are_read_in_the_servers_order_however_deep() {
    let body = r#"{"action":"get","node":{"dir":true,"nodes":[{"key":"/b","dir":true,"nodes":[{"key":"/b/2","value":"two"},{"key":"/b/1","value":""}]},{"key":"/a","dir":true},{"key":"/c","value":"three"}]}}"#;
    let response = get(indexed("1", body)).expect("a response");
    let root = response.node().expect("a node");
    assert_eq!(root.keys_text(), ["", "/b", "/b/2", "/b/1", "/a", "/c"]);
    let root = Node::of(root);
    assert_eq!(root.children[0].children[0].value, "two");
    assert!(root.is_dir && root.children[1].is_dir && root.children[1].children.is_empty());
}

#[test]
fn text_is_decoded_from_json() {
    let body = r#"{"action":"get","node":{"key":"/\u00e9\u0000/x","value":"\"\\\/\n\ud83d\ude00 é\u0000"}}"#;
    let response = get(indexed("1", body)).expect("a response");
    let node = Node::of(response.node().expect("a node"));
    assert_eq!((node.key.as_str(), node.value.as_str()), ("/é\0/x", "\"\\/\n😀 é\0"));
}

#[test]
fn success_is_200_or_201_and_nothing_else() {
    let body = r#"{"action":"create"}"#;
    for http_status in [200, 201] {
        assert_eq!(create(Reply::json(http_status, body)).expect("created").action(), Action::Create);
    }
    for http_status in [202, 203, 204, 206] {
        let reply = || if http_status == 204 { Reply::new(204) } else { Reply::json(http_status, body) };
        assert_refused(reply, ErrorKind::InvalidResponse, Outcome::MaybeApplied, "no success");
        assert_eq!(get(reply()).expect_err("no success").http_status(), Some(http_status));
    }
    let server = ScriptedServer::always(Reply::new(204));
    for operation in OPERATIONS {
        let failure = operation.run(&client_over_v2(&server.endpoint())).expect_err(operation.name);
        assert_eq!(
            (failure.kind(), failure.http_status()),
            (ErrorKind::InvalidResponse, Some(204)),
            "{}",
            operation.name
        );
        assert_eq!(failure.outcome(), operation.outcome_when_unknown(), "{}", operation.name);
    }
}

#[test]
fn a_set_event_without_a_node_is_a_response_without_a_node() {
    // Go dereferences the missing node.
    let response = get(indexed("5", r#"{"action":"set"}"#)).expect("a response");
    assert_eq!(response.action(), Action::Set);
    assert!(response.node().is_none() && response.prev_node().is_none());
}

#[test]
fn actions_and_fields_of_later_servers_are_passed_on() {
    let body =
        r#"{"action":"resurrect","new":[{"x":1}],"node":{"key":"/foo","new":null,"value":"v","createdIndex":10}}"#;
    let response = get(indexed("5", body)).expect("a response");
    assert_eq!((response.action_name(), response.action()), ("resurrect", Action::Unknown));
    assert_eq!(response.node().map(Node::of), Some(foo("v", 0)));
}

#[test]
fn an_empty_body_has_its_own_status() {
    assert_refused(|| indexed("1", ""), ErrorKind::EmptyBody, Outcome::MaybeApplied, "empty");
}

#[test]
fn what_is_not_etcds_json_is_an_invalid_response() {
    // Go takes the first two for a success without action and node.
    let bodies = [
        "null",
        "{}",
        r#"{"action":"create"}{"action":"create"}"#,
        r#"{"action":"create"} x"#,
        r#"{"action":"create"}]"#,
        r#"[{"action":"create"}]"#,
        r#"{"Action":"create"}"#,
        r#"{"action":"create","node":{"key":"/foo""#,
        r#"{"action":"create","node":{"createdIndex":"1"}}"#,
        r#"{"action":"create","node":{"modifiedIndex":18446744073709551616}}"#,
        r#"{"action":"create","node":[]}"#,
        "<!DOCTYPE html><html><body>Please log in</body></html>",
        "ok",
    ];
    for body in bodies {
        assert_refused(|| indexed("1", body), ErrorKind::InvalidResponse, Outcome::MaybeApplied, body);
    }
    let latin_1 = || indexed("1", "").body(b"{\"action\":\"create\",\"node\":{\"value\":\"\xe9\"}}".to_vec());
    assert_refused(latin_1, ErrorKind::InvalidResponse, Outcome::MaybeApplied, "not UTF-8");
    let deep = format!(r#"{{"action":"create","node":{}"#, r#"{"nodes":["#.repeat(50_000));
    assert_refused(|| indexed("1", &deep), ErrorKind::InvalidResponse, Outcome::MaybeApplied, "deep");
}

#[test]
fn a_compressed_answer_was_not_asked_for_and_is_refused() {
    let gzip = || indexed("1", "").header("Content-Encoding", "gzip").body(b"\x1f\x8b\x08\0\0\0".to_vec());
    assert_refused(gzip, ErrorKind::InvalidResponse, Outcome::MaybeApplied, "gzip");
    assert!(get(gzip()).expect_err("gzip").to_string().contains("gzip"));
}

#[test]
fn white_space_around_the_answer_is_none_of_its_business() {
    // etcd ends every body with a line feed.
    assert_eq!(get(indexed("1", " {\"action\":\"get\"}\r\n\n")).expect("a response").action_name(), "get");
}

#[test]
fn an_answer_may_come_in_chunks_or_end_with_its_connection() {
    let pieces =
        [r#"{"action":"get","#, r#""node":{"key":"/foo","#, r#""value":"bar","modifiedIndex":12,"createdIndex":10}}"#];
    let chunked = get(Reply::new(200).chunks(pieces)).expect("chunks");
    let until_close = get(Reply::new(200).body_until_close(pieces.concat())).expect("until the close");
    assert_eq!(chunked.node().map(Node::of), Some(foo("bar", 12)));
    assert_eq!(until_close.node().map(Node::of), Some(foo("bar", 12)));
}

#[test]
fn the_response_as_json_is_etcds_answer_with_the_headers_added() {
    let answer = json!({
        "action": "compareAndSwap",
        "node": {"key": "/dir", "dir": true, "modifiedIndex": 12, "createdIndex": 10, "nodes": [
            {"key": "/dir/\"é\u{0}\n", "value": "a\\b\u{1}😀", "modifiedIndex": 12, "createdIndex": 12,
             "ttl": -3, "expiration": "2014-12-16T19:02:04.5Z"},
            {"key": "/dir/empty", "value": "", "modifiedIndex": u64::MAX, "createdIndex": 12},
        ]},
        "prevNode": {"key": "/dir", "value": "file", "modifiedIndex": 9, "createdIndex": 9},
    });
    let response = get(Reply::etcd(200, 15, &answer.to_string())).expect("a response");
    let json = response.to_json().expect("JSON");
    let mut expected = answer;
    expected["index"] = 15.into();
    expected["clusterID"] = "cdf818194e3a8c32".into();
    assert_eq!(serde_json::from_str::<Value>(&json).expect("JSON"), expected);
    // And it reads as the same response again.
    assert_eq!(get(Reply::etcd(200, 15, &json)).expect("a response"), response);
}

#[test]
fn http_cluster_client_get_version_tells_what_is_wrong() {
    let key_not_found = r#"{"errorCode":100,"message":"Key not found","index":1}"#;
    let cases = [
        (Reply::json(404, key_not_found), ErrorKind::Api, Some(404)),
        (Reply::v2_off(), ErrorKind::InvalidResponse, Some(404)),
        (Reply::new(200), ErrorKind::EmptyBody, Some(200)),
        (Reply::json(200, "{}"), ErrorKind::InvalidResponse, Some(200)),
        (Reply::new(200).body("etcd 0.4.9"), ErrorKind::InvalidResponse, Some(200)),
        (Reply::json(200, r#"{"etcdserver":3}"#), ErrorKind::InvalidResponse, Some(200)),
        (Reply::new(503), ErrorKind::Cluster, None),
    ];
    for (reply, kind, http_status) in cases {
        let server = ScriptedServer::always(reply);
        let failure = client_over_v2(&server.endpoint()).version().wait().expect_err("no version");
        assert_eq!((failure.kind(), failure.http_status()), (kind, http_status), "{failure:?}");
        assert_eq!((failure.outcome(), server.requests().len()), (Outcome::NotApplied, 1));
        assert!(failure.to_string().contains(&server.endpoint()), "{failure}");
    }
}
