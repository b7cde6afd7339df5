//! `client/keys_test.go` and `client/keys_bench_test.go`: what keys calls send, and what they read.

use std::fmt::Write as _;
use std::io::Write as _;
use std::sync::mpsc;
use std::time::{Duration, UNIX_EPOCH};

use etcd_client::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, PrevExist, SetOptions};
use etcd_client::{ApiCode, Client, Config, ErrorKind};
use etcd_test_clients::{config, config_over_v2, kinds, ms};
use etcd_test_support::tls_server::{ANSWER, read_request};
use etcd_test_support::{Authority, ConnectProxy, RawServer, Reply, ScriptedServer};

use crate::scripted::{Answer, accepted, indexed, of_answer, parts, sent, sent_below};
use crate::whole::{WholeNode, whole};

const FORM: Option<&str> = Some("application/x-www-form-urlencoded");

#[test]
fn v2_keys_url_helper() {
    // Proxies lead to hosts that do not exist.
    let cases = [
        ("the key is empty", "http://example.com/v2/keys", "", "", "http://example.com/v2/keys"),
        ("joined to the path", "http://example.com/v2/keys", "", "/foo/bar", "http://example.com/v2/keys/foo/bar"),
        ("joined to no path", "http://example.com", "", "/foo/bar", "http://example.com/foo/bar"),
        ("host with a port", "http://example.com:8080/v2/keys", "", "", "http://example.com:8080/v2/keys"),
        ("the scheme", "https://example.com/v2/keys", "", "", "https://example.com/v2/keys"),
        ("with a prefix", "https://example.com/foo", "/bar", "/baz", "https://example.com/foo/bar/baz"),
        ("the prefix alone", "https://example.com/foo", "/bar", "", "https://example.com/foo/bar"),
        ("a trailing slash", "https://example.com/foo", "/bar", "/baz/", "https://example.com/foo/bar/baz/"),
    ];
    for (name, endpoint, prefix, key, url) in cases {
        let config = config_over_v2(&[endpoint.to_owned()]).set("keys_prefix", prefix);
        let asked = if endpoint.starts_with("https:") { through_a_tunnel(config, key) } else { by_proxy(config, key) };
        assert_eq!(asked, url, "{name}");
    }
}

/// What a proxy is asked for in a get: it sees whole URLs.
fn by_proxy(config: Config, key: &str) -> String {
    let proxy = ScriptedServer::always(accepted());
    let client = Client::new(config.set("proxy", proxy.endpoint())).expect("a client");
    client.keys().get(key).wait().expect("got");
    let target = proxy.requests().remove(0).target;
    target.split_once('?').expect("a query").0.to_owned()
}

/// What `example.com` is asked for in a get over TLS, put together as a URL.
fn through_a_tunnel(config: Config, key: &str) -> String {
    let authority = Authority::new("tests");
    let (asked, heads) = mpsc::channel();
    let server = RawServer::tls(authority.server(&["example.com"]).server_config(None), move |_, mut stream| {
        if let Some(head) = read_request(&mut stream) {
            asked.send(head).expect("the test waits");
            stream.write_all(ANSWER.as_bytes()).and_then(|()| stream.flush()).expect("answered");
        }
    });
    let proxy = ConnectProxy::to(server.address());
    let client = Client::new(config.set("proxy", proxy.url()).set("ca_pem", authority.pem())).expect("a client");
    client.keys().get(key).wait().expect("got");
    assert!(proxy.heard()[0].starts_with("CONNECT example.com:443 "), "{:?}", proxy.heard());
    let head = heads.recv().expect("a request");
    let target = head.strip_prefix("GET ").and_then(|rest| rest.split_once('?')).expect("a query").0;
    let host = head.lines().find_map(|line| line.strip_prefix("Host: ")).expect("a host");
    format!("https://{host}{target}")
}

#[test]
fn get_action() {
    let local = || GetOptions::new().quorum(false);
    let cases = [
        (local(), "quorum=false&recursive=false&sorted=false"),
        (local().recursive(true), "quorum=false&recursive=true&sorted=false"),
        (local().sort(true), "quorum=false&recursive=false&sorted=true"),
        (local().recursive(true).sort(true), "quorum=false&recursive=true&sorted=true"),
    ];
    for (options, query) in cases {
        let request = sent(|client| client.keys().get_with("/foo/bar", &options).wait());
        assert_eq!(parts(&request), ("GET", format!("/v2/keys/foo/bar?{query}").as_str(), None, ""), "{options:?}");
    }
}

#[test]
fn set_action() {
    let none = SetOptions::new;
    let ttl = ms(180_000);
    let cases = [
        ("default prefix", "/v2/keys", "foo", "", none(), "/v2/keys/foo", "value="),
        ("other prefix", "/pfx", "foo", "", none(), "/pfx/foo", "value="),
        ("no prefix", "", "foo", "", none(), "/foo", "value="),
        ("separators", "/v2/keys", "foo/bar/baz", "", none(), "/v2/keys/foo/bar/baz", "value="),
        ("slashes where they meet", "/foo/", "/bar", "", none(), "/foo/bar", "value="),
        ("trailing slash", "", "/foo/", "", none(), "/foo/", "value="),
        ("value", "", "foo", "baz", none(), "/foo", "value=baz"),
        ("ignore", "", "foo", "", none().prev_exist(PrevExist::Ignore), "/foo", "value="),
        ("exist", "", "foo", "", none().prev_exist(PrevExist::Exist), "/foo?prevExist=true", "value="),
        ("no exist", "", "foo", "", none().prev_exist(PrevExist::NoExist), "/foo?prevExist=false", "value="),
        // Differs from Go: in the body, because etcd resets the connection when a URL is longer than 4 KB.
        ("value before", "", "foo", "", none().prev_value("bar baz"), "/foo", "prevValue=bar+baz&value="),
        ("index before", "", "foo", "", none().prev_index(12), "/foo?prevIndex=12", "value="),
        ("TTL", "", "foo", "", none().ttl(ttl), "/foo", "ttl=180&value="),
        ("refresh", "", "foo", "", none().ttl(ttl).refresh(true), "/foo", "refresh=true&ttl=180&value="),
        ("directory", "", "foo", "", none().dir(true), "/foo?dir=true", ""),
        ("directory, value", "", "foo", "bar", none().dir(true), "/foo?dir=true", ""),
        (
            "directory, exist",
            "",
            "foo",
            "",
            none().dir(true).prev_exist(PrevExist::Exist),
            "/foo?dir=true&prevExist=true",
            "",
        ),
        ("directory, value before", "", "foo", "", none().dir(true).prev_value("bar"), "/foo?dir=true", ""),
        ("no value", "", "foo", "", none().no_value_on_success(true), "/foo?noValueOnSuccess=true", "value="),
    ];
    assert_eq!(cases.len(), 19);
    for (name, prefix, key, value, options, target, body) in cases {
        let request = sent_below(prefix, |client| client.keys().set_with(key, value, &options).wait());
        assert_eq!(parts(&request), ("PUT", target, FORM, body), "{name}");
    }
}

#[test]
fn create_in_order_action() {
    let none = CreateInOrderOptions::new;
    let cases = [
        ("default prefix", "/v2/keys", "foo", "", none(), "/v2/keys/foo", "value="),
        ("other prefix", "/pfx", "foo", "", none(), "/pfx/foo", "value="),
        ("no prefix", "", "foo", "", none(), "/foo", "value="),
        ("separators", "/v2/keys", "foo/bar/baz", "", none(), "/v2/keys/foo/bar/baz", "value="),
        ("slashes where they meet", "/foo/", "/bar", "", none(), "/foo/bar", "value="),
        ("trailing slash", "", "/foo/", "", none(), "/foo/", "value="),
        ("value", "", "foo", "baz", none(), "/foo", "value=baz"),
        ("TTL", "", "foo", "", none().ttl(ms(180_000)), "/foo", "ttl=180&value="),
    ];
    for (name, prefix, dir, value, options, target, body) in cases {
        let request = sent_below(prefix, |client| client.keys().create_in_order_with(dir, value, &options).wait());
        assert_eq!(parts(&request), ("POST", target, FORM, body), "{name}");
    }
}

#[test]
fn delete_action() {
    let none = DeleteOptions::new;
    let cases = [
        ("default prefix", "/v2/keys", "foo", none(), "/v2/keys/foo"),
        ("other prefix", "/pfx", "foo", none(), "/pfx/foo"),
        ("no prefix", "", "foo", none(), "/foo"),
        ("separators", "/v2/keys", "foo/bar/baz", none(), "/v2/keys/foo/bar/baz"),
        ("slashes where they meet", "/foo/", "/bar", none(), "/foo/bar"),
        ("trailing slash", "", "/foo/", none(), "/foo/"),
        ("recursive", "", "foo", none().recursive(true), "/foo?recursive=true"),
        ("value before", "", "foo", none().prev_value("bar baz"), "/foo?prevValue=bar+baz"),
        ("index before", "", "foo", none().prev_index(12), "/foo?prevIndex=12"),
    ];
    for (name, prefix, key, options, target) in cases {
        let request = sent_below(prefix, |client| client.keys().delete_with(key, &options).wait());
        assert_eq!(parts(&request), ("DELETE", target, FORM, ""), "{name}");
    }
}

fn get_of(reply: Reply) -> Answer {
    of_answer(reply, |client| client.keys().get("/foo").wait())
}

fn foo(value: &str, modified_index: u64) -> WholeNode {
    WholeNode { key: "/foo".into(), value: value.into(), modified_index, created_index: 10, ..WholeNode::default() }
}

#[test]
fn unmarshal_successful_response() {
    let read = |index: &str, body: &str| get_of(indexed(200, index, body)).expect("a response");
    // 1. Neither node.
    let response = read("1", r#"{"action":"delete"}"#);
    assert_eq!((response.action_name(), response.index(), response.cluster_id()), ("delete", 1, None));
    assert_eq!((whole(response.node()), whole(response.prev_node())), (None, None));
    // 2. The node before.
    let response = read(
        "15",
        r#"{"action":"delete", "prevNode": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10}}"#,
    );
    assert_eq!((response.action_name(), response.index()), ("delete", 15));
    assert_eq!((whole(response.node()), whole(response.prev_node())), (None, Some(foo("bar", 12))));
    // 3. The node, with a TTL.
    let response = read(
        "15",
        r#"{"action":"get", "node": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10,
            "ttl": 10, "expiration": "2015-04-07T04:40:23.044979686Z"}}"#,
    );
    let expiration = Some(UNIX_EPOCH + Duration::new(1_428_381_623, 44_979_686));
    let node = WholeNode { ttl_seconds: Some(10), expiration, ..foo("bar", 12) };
    assert_eq!(
        (response.action_name(), whole(response.node()), whole(response.prev_node())),
        ("get", Some(node), None)
    );
    // 4. A directory, and the cluster's id.
    let body = r#"{"action":"get", "node": {"key": "/foo", "dir": true, "modifiedIndex": 12, "createdIndex": 10}}"#;
    let response = get_of(indexed(200, "15", body).header("X-Etcd-Cluster-ID", "abcdef")).expect("a response");
    assert_eq!((response.index(), response.cluster_id()), (15, Some("abcdef")));
    assert_eq!(
        (whole(response.node()), whole(response.prev_node())),
        (Some(WholeNode { is_dir: true, ..foo("", 12) }), None)
    );
    // 5. Both nodes.
    let response = read(
        "15",
        r#"{"action":"update", "prevNode": {"key": "/foo", "value": "baz", "modifiedIndex": 10, "createdIndex": 10},
            "node": {"key": "/foo", "value": "bar", "modifiedIndex": 12, "createdIndex": 10}}"#,
    );
    assert_eq!((response.action_name(), response.index()), ("update", 15));
    assert_eq!((whole(response.node()), whole(response.prev_node())), (Some(foo("bar", 12)), Some(foo("baz", 10))));
    // 6. Garbage, and 7. an index that is no number.
    for (index, body) in [("", "garbage"), ("poo", "{}"), ("poo", r#"{"action":"get"}"#)] {
        let error = get_of(indexed(200, index, body)).expect_err(body);
        assert_eq!((error.kind(), error.api_code()), (ErrorKind::InvalidResponse, None));
    }
}

#[test]
fn unmarshal_failed_keys_response() {
    let body = r#"{"errorCode":100,"message":"Key not found","cause":"/foo","index":18}"#;
    let error = get_of(indexed(404, "18", body)).expect_err("refused");
    assert_eq!(
        (error.kind(), error.api_code(), error.api_index()),
        (ErrorKind::Api, Some(ApiCode::KEY_NOT_FOUND), Some(18))
    );
    assert_eq!(error.api_message(), Some("Key not found"));
    assert_eq!(error.api_cause(), Some("/foo"));
    assert!(error.to_string().starts_with("100: Key not found (/foo) [18]"), "{error}");
}

#[test]
fn unmarshal_failed_keys_response_bad_json() {
    let error = get_of(indexed(404, "18", r#"{"er"#)).expect_err("refused");
    assert_eq!((error.kind(), error.api_code(), error.http_status()), (ErrorKind::InvalidResponse, None, Some(404)));
}

#[test]
fn http_keys_api_set_action() {
    let full =
        SetOptions::new().prev_value("baz").prev_index(13).prev_exist(PrevExist::Exist).ttl(ms(60_000)).dir(true);
    let bare = sent(|client| client.keys().set("/foo", "bar").wait());
    let empty = sent(|client| client.keys().set_with("/foo", "bar", &SetOptions::new()).wait());
    for request in [&bare, &empty] {
        assert_eq!(parts(request), ("PUT", "/v2/keys/foo", FORM, "value=bar"));
    }
    let populated = sent(|client| client.keys().set_with("/foo", "bar", &full).wait());
    let target = "/v2/keys/foo?dir=true&prevExist=true&prevIndex=13";
    assert_eq!(parts(&populated), ("PUT", target, FORM, "ttl=60"));
}

/// A transport error, a status that etcd does not know, and an etcd error with HTTP 500: an error and no response.
fn refused_three_times(call: impl Fn(&Client) -> Answer, is_one_shot: bool) {
    let raft = r#"{"errorCode":300,"message":"Raft internal error","cause":"/foo","index":18}"#;
    let expected = |kind| if is_one_shot { kind } else { ErrorKind::Cluster };
    let broken = of_answer(Reply::hang_up(), &call).expect_err("broken");
    assert_eq!((broken.kind(), kinds(&broken)), (expected(ErrorKind::Io), vec![ErrorKind::Io]));
    let teapot = of_answer(Reply::new(418), &call).expect_err("a teapot");
    assert_eq!((teapot.kind(), teapot.http_status()), (ErrorKind::InvalidResponse, Some(418)));
    let failing = of_answer(indexed(500, "18", raft), &call).expect_err("failing");
    let cause = failing.list().next().expect("the cause");
    // Differs from Go, which says "has no leader" here and drops what the server said.
    assert_eq!(
        (cause.kind(), cause.http_status(), cause.api_code()),
        (ErrorKind::HttpStatus, Some(500), Some(ApiCode::RAFT_INTERNAL))
    );
    assert_eq!(cause.api_message(), Some("Raft internal error"));
}

#[test]
fn http_keys_api_set_error() {
    let set = |client: &Client| client.keys().set("/foo", "bar").wait();
    // Differs from Go, which sends it again.
    refused_three_times(set, true);
}

#[test]
fn http_keys_api_set_response() {
    let body = r#"{"action":"set","node":{"key":"/pants/foo/bar/baz","value":"snarf","modifiedIndex":21,"createdIndex":21},"prevNode":{"key":"/pants/foo/bar/baz","value":"snazz","modifiedIndex":20,"createdIndex":19}}"#;
    let server = ScriptedServer::always(indexed(200, "21", body));
    let client = Client::new(config(&[server.endpoint()]).set("keys_prefix", "/pants")).expect("a client");
    let response = client.keys().set("/foo/bar/baz", "snarf").wait().expect("a response");
    assert_eq!(server.requests()[0].target, "/pants/foo/bar/baz");
    assert_eq!((response.action_name(), response.index()), ("set", 21));
    assert_eq!(whole(response.node()), Some(pants("snarf", 21, 21)));
    assert_eq!(whole(response.prev_node()), Some(pants("snazz", 19, 20)));
}

fn pants(value: &str, created_index: u64, modified_index: u64) -> WholeNode {
    let key = "/pants/foo/bar/baz".into();
    WholeNode { key, value: value.into(), created_index, modified_index, ..WholeNode::default() }
}

#[test]
fn http_keys_api_get_action() {
    let full = GetOptions::new().sort(true).recursive(true).quorum(true);
    let bare = sent(|client| client.keys().get("/foo").wait());
    let empty = sent(|client| client.keys().get_with("/foo", &GetOptions::new()).wait());
    for request in [&bare, &empty] {
        // Differs from Go, whose default is a local read.
        assert_eq!(request.target, "/v2/keys/foo?quorum=true&recursive=false&sorted=false");
    }
    let populated = sent(|client| client.keys().get_with("/foo", &full).wait());
    assert_eq!(parts(&populated), ("GET", "/v2/keys/foo?quorum=true&recursive=true&sorted=true", None, ""));
}

#[test]
fn http_keys_api_get_error() {
    refused_three_times(|client| client.keys().get("/foo").wait(), false);
}

#[test]
fn http_keys_api_get_response() {
    let body = r#"{"action":"get","node":{"key":"/pants/foo/bar","modifiedIndex":25,"createdIndex":19,"nodes":[{"key":"/pants/foo/bar/baz","value":"snarf","createdIndex":21,"modifiedIndex":25}]}}"#;
    let server = ScriptedServer::always(indexed(200, "42", body));
    let client = Client::new(config(&[server.endpoint()]).set("keys_prefix", "/pants")).expect("a client");
    let recursive = GetOptions::new().recursive(true);
    let response = client.keys().get_with("/foo/bar", &recursive).wait().expect("a response");
    assert_eq!((response.action_name(), response.index(), whole(response.prev_node())), ("get", 42, None));
    let node = WholeNode {
        key: "/pants/foo/bar".into(),
        created_index: 19,
        modified_index: 25,
        children: vec![pants("snarf", 21, 25)],
        ..WholeNode::default()
    };
    assert_eq!(whole(response.node()), Some(node));
}

#[test]
fn http_keys_api_delete_action() {
    let full = DeleteOptions::new().prev_value("baz").prev_index(13).recursive(true);
    let bare = sent(|client| client.keys().delete("/foo").wait());
    let empty = sent(|client| client.keys().delete_with("/foo", &DeleteOptions::new()).wait());
    for request in [&bare, &empty] {
        assert_eq!(parts(request), ("DELETE", "/v2/keys/foo", FORM, ""));
    }
    let populated = sent(|client| client.keys().delete_with("/foo", &full).wait());
    assert_eq!(parts(&populated), ("DELETE", "/v2/keys/foo?prevIndex=13&prevValue=baz&recursive=true", FORM, ""));
}

#[test]
fn http_keys_api_delete_error() {
    refused_three_times(|client| client.keys().delete("/foo").wait(), true);
}

#[test]
fn http_keys_api_delete_response() {
    let body = r#"{"action":"delete","node":{"key":"/pants/foo/bar/baz","value":"snarf","modifiedIndex":22,"createdIndex":19},"prevNode":{"key":"/pants/foo/bar/baz","value":"snazz","modifiedIndex":20,"createdIndex":19}}"#;
    let server = ScriptedServer::always(indexed(200, "22", body));
    let client = Client::new(config(&[server.endpoint()]).set("keys_prefix", "/pants")).expect("a client");
    let response = client.keys().delete("/foo/bar/baz").wait().expect("a response");
    assert_eq!((response.action_name(), response.index()), ("delete", 22));
    assert_eq!(whole(response.node()), Some(pants("snarf", 19, 22)));
    assert_eq!(whole(response.prev_node()), Some(pants("snazz", 19, 20)));
}

#[test]
fn http_keys_api_create_action() {
    let request = sent(|client| client.keys().create("/foo", "bar").wait());
    assert_eq!(parts(&request), ("PUT", "/v2/keys/foo?prevExist=false", FORM, "value=bar"));
}

#[test]
fn http_keys_api_create_in_order_action() {
    let request = sent(|client| client.keys().create_in_order("/foo", "bar").wait());
    assert_eq!(parts(&request), ("POST", "/v2/keys/foo", FORM, "value=bar"));
}

#[test]
fn http_keys_api_update_action() {
    let request = sent(|client| client.keys().update("/foo", "bar").wait());
    assert_eq!(parts(&request), ("PUT", "/v2/keys/foo?prevExist=true", FORM, "value=bar"));
}

#[test]
fn node_ttl_duration() {
    for (ttl, expected) in [(0, None), (97, Some(97))] {
        let body = format!(r#"{{"action":"get","node":{{"key":"/foo","ttl":{ttl}}}}}"#);
        let response = get_of(indexed(200, "1", &body)).expect("a response");
        assert_eq!(response.node().expect("a node").ttl_seconds(), expected);
    }
}

/// Reads a directory of so many children with values of so many bytes; how fast that goes, the benchmarks say.
fn unmarshal(children: usize, size: usize) {
    let (key, value) = ("a".repeat(30), "a".repeat(size));
    let file =
        format!(r#""key":"{key}","value":"{value}","createdIndex":123456,"modifiedIndex":123456,"ttl":123456789"#);
    let mut body = format!(r#"{{"action":"aaaaa","node":{{{file},"nodes":["#);
    for number in 0..children {
        let comma = if number == 0 { "" } else { "," };
        write!(body, "{comma}{{{file}}}").expect("text");
    }
    body.push_str("]}}");
    let response = get_of(indexed(200, "123456", &body)).expect("a response");
    let child = WholeNode {
        key,
        value,
        created_index: 123_456,
        modified_index: 123_456,
        ttl_seconds: Some(123_456_789),
        ..WholeNode::default()
    };
    let node = WholeNode { children: vec![child.clone(); children], ..child };
    assert_eq!((response.action_name(), response.index()), ("aaaaa", 123_456));
    assert!(whole(response.node()) == Some(node), "all {children} children with {size} bytes each");
}

#[test]
fn benchmark_small_response_unmarshal() {
    unmarshal(30, 20);
}

#[test]
fn benchmark_many_small_response_unmarshal() {
    unmarshal(3000, 20);
}

#[test]
fn benchmark_medium_response_unmarshal() {
    unmarshal(300, 200);
}

#[test]
fn benchmark_large_response_unmarshal() {
    unmarshal(3000, 2000);
}
