//! `client/integration/client_test.go` and `client/example_keys_test.go`: over real sockets.

use etcd_client::keys::{PrevExist, SetOptions};
use etcd_client::{Client, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, config, config_over_v2, starting_at_first, text};
use etcd_test_support::{Reply, ScriptedServer};

use crate::scripted::Answer;
use crate::space::{Space, node};

type Call = Box<dyn Fn(&Client) -> Answer>;

/// The calls that must not be made twice.
fn no_retry_list(set_key: &str, delete_key: &str) -> [Call; 2] {
    let (set_key, delete_key) = (set_key.to_owned(), delete_key.to_owned());
    let no_exist = SetOptions::new().prev_exist(PrevExist::NoExist);
    [
        Box::new(move |client| client.keys().set_with(&set_key, "bar", &no_exist).wait()),
        Box::new(move |client| client.keys().delete(&delete_key).wait()),
    ]
}

#[test]
fn v2_no_retry_eof() {
    // The same endpoint twice, as in Go: a second attempt would be seen.
    let server = ScriptedServer::always(Reply::hang_up());
    let client = Client::new(config_over_v2(&[server.endpoint(), server.endpoint()])).expect("a client");
    for (number, call) in no_retry_list("/setkey", "/delkey").iter().enumerate() {
        let error = call(&client).expect_err("the connection ends without an answer");
        assert_eq!((error.kind(), error.outcome()), (ErrorKind::Io, Outcome::MaybeApplied));
        // After the first silence one more connection asks, once and for all, whether the server wants TLS.
        assert_eq!((server.connections(), server.requests().len()), (number + 2, number + 1));
    }
}

#[test]
fn v2_no_retry_no_leader() {
    let server = ScriptedServer::always(Reply::new(503));
    let client = Client::new(config_over_v2(&[server.endpoint(), server.endpoint()])).expect("a client");
    for (number, call) in no_retry_list("/setkey", "/delkey").iter().enumerate() {
        let error = call(&client).expect_err("no leader");
        assert_eq!((error.kind(), error.http_status()), (ErrorKind::NoLeader, Some(503)));
        assert!(error.to_string().contains("no leader"), "{error}");
        assert_eq!(server.requests().len(), number + 1);
    }
}

#[test]
fn v2_retry_refuse() {
    let space = Space::shared();
    let unreachable = "http://refuseconn.invalid:123";
    let endpoints = [unreachable.to_owned(), space.endpoint().to_owned()];
    let client = starting_at_first(&config(&endpoints), unreachable);
    client.keys().set(&space.key("delkey"), "def").wait().expect("the second endpoint answers");
    for call in no_retry_list(&space.key("setkey"), &space.key("delkey")) {
        call(&client).expect("the second endpoint is pinned");
    }
    assert_eq!(space.oracle.value(&space.key("setkey")).as_deref(), Some("bar"));
    assert_eq!(space.oracle.value(&space.key("delkey")), None);
}

#[test]
fn example_keys_api_setget() {
    let space = Space::shared();
    space.client.keys().set(&space.key("foo"), "bar").wait().expect("set");
    let response = space.client.keys().get(&space.key("foo")).wait().expect("got");
    assert_eq!((text(node(&response).key()), response.value_text()), (space.key("foo"), "bar"));
}

#[test]
fn example_keys_api_directory() {
    let space = Space::shared();
    let dir = SetOptions::new().dir(true);
    let made = space.client.keys().set_with(&space.key("myNodes"), "", &dir).wait().expect("a directory");
    assert!(node(&made).is_dir());
    for number in [1, 2] {
        let key = space.key(&format!("myNodes/key{number}"));
        space.client.keys().set(&key, format!("value{number}")).wait().expect("set");
    }
    let got = space.client.keys().get(&space.key("myNodes")).wait().expect("got");
    let mut listed: Vec<_> = node(&got).children().map(|child| (text(child.key()), child.value())).collect();
    listed.sort();
    assert_eq!(listed, [(space.key("myNodes/key1"), &b"value1"[..]), (space.key("myNodes/key2"), b"value2")]);
}
