//! The watches of `client/keys_test.go`: what a watch asks for, and where it goes on.

use std::time::Duration;

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_clients::{ValueText, client_over_v2, config};
use etcd_test_support::{Place, Reply, ScriptedServer};

use crate::scripted::indexed;
use crate::whole::{WholeNode, whole};

/// As Go watches: one request for each event. This library's default is a stream.
fn as_go() -> WatchOptions {
    WatchOptions::new().stream(false).idle_timeout(Duration::ZERO)
}

const PATIENCE: Duration = Duration::from_secs(20);

fn event() -> Reply {
    indexed(200, "20", r#"{"action":"set","node":{"key":"/foo/bar","value":"v","modifiedIndex":21,"createdIndex":21}}"#)
}

/// A watch that has to wait.
fn waiting() -> Reply {
    indexed(200, "42", "x").stall_at(Place::AfterHead)
}

#[test]
fn wait_action() {
    let cases = [
        (as_go(), "recursive=false&wait=true&waitIndex=0"),
        (as_go().after_index(11), "recursive=false&wait=true&waitIndex=12"),
        (as_go().after_index(11).recursive(true), "recursive=true&wait=true&waitIndex=12"),
    ];
    for (options, query) in cases {
        let server = ScriptedServer::always(event());
        let client = client_over_v2(&server.endpoint());
        let mut watcher = client.keys().watch_with("/foo/bar", &options).expect("a watcher");
        watcher.next().timeout(PATIENCE).wait().expect(query);
        let request = server.requests().remove(0);
        assert_eq!((request.method.as_str(), request.target), ("GET", format!("/v2/keys/foo/bar?{query}")));
    }
}

#[test]
fn http_watcher_next_wait_action() {
    let body = r#"{"action":"update","node":{"key":"/pants/foo/bar/baz","value":"snarf","modifiedIndex":21,"createdIndex":19},"prevNode":{"key":"/pants/foo/bar/baz","value":"snazz","modifiedIndex":20,"createdIndex":19}}"#;
    let server = ScriptedServer::sequence(vec![indexed(200, "42", body), waiting()]);
    let client = Client::new(config(&[server.endpoint()]).set("keys_prefix", "/pants")).expect("a client");
    let options = as_go().after_index(18).recursive(true);
    let mut watcher = client.keys().watch_with("/foo/bar", &options).expect("a watcher");
    let event = watcher.next().timeout(PATIENCE).wait().expect("an event");
    let node = |value: &str, modified_index| {
        let key = "/pants/foo/bar/baz".into();
        Some(WholeNode { key, value: value.into(), created_index: 19, modified_index, ..WholeNode::default() })
    };
    assert_eq!((event.action_name(), event.index()), ("update", 42));
    assert_eq!((whole(event.node()), whole(event.prev_node())), (node("snarf", 21), node("snazz", 20)));
    // The watch continues after the event, whatever the header said.
    let targets: Vec<_> = server.wait_for_requests(2).into_iter().map(|request| request.target).collect();
    let target = |index| format!("/pants/foo/bar?recursive=true&wait=true&waitIndex={index}");
    assert_eq!(targets[..2], [target(19), target(22)]);
}

#[test]
fn http_watcher_next_fail() {
    let missing = r#"{"errorCode":100,"message":"Key not found","cause":"/foo","index":18}"#;
    let cases = [
        ("a broken connection", Reply::hang_up(), ErrorKind::Cluster, None),
        ("a teapot", Reply::new(418), ErrorKind::InvalidResponse, None),
        ("an error of etcd", indexed(404, "18", missing), ErrorKind::Api, Some(ApiCode::KEY_NOT_FOUND)),
    ];
    for (name, reply, kind, api_code) in cases {
        let server = ScriptedServer::sequence(vec![reply, event()]);
        let client = client_over_v2(&server.endpoint());
        let options = as_go().after_index(18).recursive(true);
        let mut watcher = client.keys().watch_with("/foo", &options).expect("a watcher");
        let error = watcher.next().timeout(PATIENCE).wait().expect_err(name);
        assert_eq!((error.kind(), error.api_code()), (kind, api_code), "{name}");
        // The next call goes on from the same place.
        assert_eq!(watcher.next().timeout(PATIENCE).wait().expect(name).value_text(), "v");
        let requests = server.requests();
        assert_eq!(requests[0].target, "/v2/keys/foo?recursive=true&wait=true&waitIndex=19");
        assert_eq!(requests[1].target, requests[0].target, "{name}");
    }
}

#[test]
fn http_keys_api_watcher_action() {
    let cases = [
        ("empty options", as_go(), "recursive=false&wait=true&waitIndex=0"),
        ("recursive", as_go().recursive(true), "recursive=true&wait=true&waitIndex=0"),
        ("after an index", as_go().after_index(19), "recursive=false&wait=true&waitIndex=20"),
        // Differs from Go: many events come in one answer.
        ("the default", WatchOptions::new(), "recursive=false&stream=true&wait=true&waitIndex=0"),
    ];
    for (name, options, query) in cases {
        let server = ScriptedServer::always(event());
        let client = client_over_v2(&server.endpoint());
        let mut watcher = client.keys().watch_with("/foo/bar", &options).expect("a watcher");
        watcher.next().timeout(PATIENCE).wait().expect(name);
        assert_eq!(server.requests()[0].query(), query, "{name}");
    }
    // No options at all are the default ones.
    let server = ScriptedServer::always(event());
    let client = client_over_v2(&server.endpoint());
    let mut watcher = client.keys().watch("/foo/bar").expect("a watcher");
    watcher.next().timeout(PATIENCE).wait().expect("an event");
    assert_eq!(server.requests()[0].query(), "recursive=false&stream=true&wait=true&waitIndex=0");
}
