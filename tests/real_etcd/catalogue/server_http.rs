//! `etcdserver/api/v2http/client_test.go`: what a server answers to keys requests, and what this client makes of it.

use std::time::Duration;

use etcd_client::keys::{DeleteOptions, GetOptions, SetOptions, WatchOptions};
use etcd_client::{ApiCode, Client, ErrorKind, Outcome};
use etcd_test_clients::{KeysText, ValueText, client, ms, text};
use etcd_test_support::{Gate, Place, Reply, ScriptedServer};

use crate::scripted::{Answer, indexed, of_answer};
use crate::space::{Space, node, prev_node, refusal};
use crate::whole::whole;

#[test]
fn write_event() {
    // No event is no headers and no body.
    let nothing = of_answer(Reply::new(200), |client| client.keys().get("/foo").wait()).expect_err("nothing");
    assert_eq!(nothing.kind(), ErrorKind::EmptyBody);
    for (http_status, action) in [(200, "get"), (201, "create")] {
        let body = format!("{{\"action\":\"{action}\",\"node\":{{}},\"prevNode\":{{}}}}\n");
        let reply = indexed(http_status, "0", &body).header("X-Raft-Index", "100").header("X-Raft-Term", "5");
        let response = of_answer(reply, |client| client.keys().get("/foo").wait()).expect(action);
        assert_eq!((response.action_name(), response.index()), (action, 0));
        assert!(response.node().is_some() && response.prev_node().is_some());
    }
    // And a real server says 201 of what is new: both are a success.
    let space = Space::shared();
    assert_eq!(space.client.keys().create(&space.key("new"), "").wait().expect("201").action_name(), "create");
    assert_eq!(space.client.keys().get(&space.key("new")).wait().expect("200").action_name(), "get");
}

#[test]
fn bad_serve_keys() {
    let answered = |http_status: u16, body: &str| {
        let answer = of_answer(indexed(http_status, "0", body), |client| client.keys().create("/foo", "bar").wait());
        answer.expect_err("refused")
    };
    // 1. and 2. A method that is not allowed.
    let reply = Reply::new(405).header("Content-Type", "text/plain").body("Method Not Allowed\n");
    let error = of_answer(reply, |client| client.keys().create("/foo", "bar").wait()).expect_err("refused");
    assert_eq!((error.kind(), error.http_status()), (ErrorKind::InvalidResponse, Some(405)));
    // 3. A request that cannot be parsed.
    let form = r#"{"errorCode":210,"message":"Invalid POST form","cause":"missing form body","index":0}"#;
    let error = answered(400, form);
    assert_eq!(
        (error.kind(), error.api_code(), error.http_status()),
        (ErrorKind::Api, Some(ApiCode::INVALID_FORM), Some(400))
    );
    // 4. and 6. The server's own failures, whose words are kept; what became of the write is not known.
    for cause in ["Internal Server Error", "received response with no Event/Watcher"] {
        let raft = format!(r#"{{"errorCode":300,"message":"Raft Internal Error","cause":"{cause}","index":0}}"#);
        let error = answered(500, &raft);
        assert_eq!((error.kind(), error.outcome()), (ErrorKind::HttpStatus, Outcome::MaybeApplied));
        assert_eq!((error.api_code(), error.api_cause()), (Some(ApiCode::RAFT_INTERNAL), Some(cause)));
    }
    // 5. An error of etcd's; its cause is the user's key, without the name of the store inside the server.
    let missing = r#"{"errorCode":100,"message":"Key not found","cause":"/pant","index":0}"#;
    let error = answered(404, missing);
    assert_eq!((error.api_code(), error.api_cause()), (Some(ApiCode::KEY_NOT_FOUND), Some("/pant")));
    let space = Space::shared();
    let error = refusal(space.client.keys().get(&space.key("pant")).wait(), ApiCode::KEY_NOT_FOUND);
    assert_eq!(error.api_cause(), Some(space.dir()), "the first part that is missing");
}

#[test]
fn serve_keys_good() {
    // HEAD, the first of Go's five, is no call of any client.
    let server = ScriptedServer::always(Reply::json(200, r#"{"action":"get","node":{}}"#));
    let client = client(&server.endpoint());
    let answers: [Answer; 4] = [
        client.keys().get("/foo").wait(),
        client.keys().set("/foo", "bar").wait(),
        client.keys().delete("/foo").wait(),
        client.keys().create_in_order("/foo", "bar").wait(),
    ];
    for answer in answers {
        assert_eq!(answer.expect("200").action_name(), "get");
    }
    let methods: Vec<_> = server.requests().into_iter().map(|request| request.method).collect();
    assert_eq!(methods, ["GET", "PUT", "DELETE", "POST"]);
}

#[test]
fn serve_keys_event() {
    let event = of_answer(Reply::json(200, r#"{"action":"get","node":{}}"#), |client| client.keys().get("/foo").wait());
    assert!(event.expect("an event").node().is_some());
    let quiet = SetOptions::new().no_value_on_success(true).prev_index(1);
    let swap = |client: &Client| client.keys().set_with("/foo", "bar", &quiet).wait();
    let event = of_answer(Reply::json(200, r#"{"action":"compareAndSwap"}"#), swap).expect("an event");
    assert_eq!((event.action_name(), whole(event.node()), whole(event.prev_node())), ("compareAndSwap", None, None));
}

#[test]
fn trim_event_prefix() {
    // Inside the server all keys are below "/1"; no answer says so.
    let space = Space::shared();
    let key = space.key("def");
    let created = space.client.keys().create(&key, "one").wait().expect("created");
    assert_eq!((node(&created).key(), whole(created.prev_node())), (key.as_bytes(), None));
    let set = space.client.keys().set(&key, "two").wait().expect("set");
    assert_eq!((node(&set).key(), prev_node(&set).key()), (key.as_bytes(), key.as_bytes()));
    let deleted = space.client.keys().delete_with(&key, &DeleteOptions::new()).wait().expect("deleted");
    assert_eq!((node(&deleted).key(), prev_node(&deleted).key()), (key.as_bytes(), key.as_bytes()));
    // Neither node, and only the one before, as a server may say it.
    let neither =
        of_answer(Reply::json(200, r#"{"action":"set"}"#), |client| client.keys().set("/k", "").wait()).expect("read");
    assert_eq!((whole(neither.node()), whole(neither.prev_node())), (None, None));
    let body = r#"{"action":"delete","prevNode":{"key":"/ghi"}}"#;
    let before = of_answer(Reply::json(200, body), |client| client.keys().delete("/ghi").wait()).expect("read");
    assert_eq!((whole(before.node()), text(prev_node(&before).key())), (None, "/ghi".into()));
}

#[test]
fn trim_node_extern_prefix() {
    let space = Space::shared();
    for name in ["def/1", "def/2"] {
        space.client.keys().set(&space.key(name), "").wait().expect("set");
    }
    let sorted = GetOptions::new().sort(true);
    let got = space.client.keys().get_with(&space.key("def"), &sorted).wait().expect("got");
    assert_eq!(node(&got).keys_text(), ["def", "def/1", "def/2"].map(|name| space.key(name)));
}

const EVENT: &str =
    "{\"action\":\"set\",\"node\":{\"key\":\"/foo/bar\",\"value\":\"v\",\"modifiedIndex\":11,\"createdIndex\":11}}\n";

/// An answer to a watch, which the server began when its index was 10.
fn watching() -> Reply {
    Reply::new(200)
        .header("Content-Type", "application/json")
        .header("X-Etcd-Index", "10")
        .header("X-Raft-Index", "100")
}

/// As Go watches: one request for each event.
fn as_go() -> WatchOptions {
    WatchOptions::new().stream(false).idle_timeout(Duration::ZERO)
}

#[test]
fn serve_keys_watch() {
    let server = ScriptedServer::sequence(vec![watching().chunks([EVENT]), watching().unfinished_chunks([EVENT])]);
    let client = client(&server.endpoint());
    // One request for one event, and a stream.
    for options in [as_go(), WatchOptions::new()] {
        let mut watcher = client.keys().watch_with("/foo/bar", &options).expect("a watcher");
        let event = watcher.next().timeout(ms(20_000)).wait().expect("an event");
        assert_eq!((event.action_name(), event.value_text()), ("set", "v"));
    }
}

#[test]
fn handle_watch() {
    let watch = |server: &ScriptedServer| {
        client(&server.endpoint()).keys().watch_with("/foo/bar", &as_go()).expect("a watcher")
    };
    // 1. One event.
    let server = ScriptedServer::always(watching().body(EVENT));
    assert_eq!(watch(&server).next().timeout(ms(20_000)).wait().expect("an event").index(), 11);
    // 2. None, because the server let the watch go: an empty answer, and the watch asks again after its index.
    let server = ScriptedServer::sequence(vec![watching(), watching().body(EVENT)]);
    assert_eq!(watch(&server).next().timeout(ms(20_000)).wait().expect("an event").index(), 11);
    assert!(server.requests()[0].target.ends_with("waitIndex=0"));
    // Differs from Go, which asks for "from now on" again, and misses what came in between.
    assert!(server.requests()[1].target.ends_with("waitIndex=11"), "{}", server.requests()[1].target);
    // 3. The deadline passes, and 4. the client is gone: the server sees the connection end.
    let server = ScriptedServer::always(watching().body(EVENT).stall_at(Place::AfterHead));
    let mut watcher = watch(&server);
    assert_eq!(watcher.next().timeout(ms(100)).wait().expect_err("nothing").kind(), ErrorKind::DeadlineExceeded);
    drop(watcher);
    server.wait_for_ended(1);
}

#[test]
fn handle_watch_streaming() {
    let gates = [Gate::new(), Gate::new()];
    let second = EVENT.replace("11", "12");
    let stream = watching().unfinished_chunks([EVENT, &second]);
    let stream = stream.wait_at(Place::AfterChunks(0), &gates[0]).wait_at(Place::AfterChunks(1), &gates[1]);
    let server = ScriptedServer::always(stream);
    let client = client(&server.endpoint());
    let options = WatchOptions::new().idle_timeout(Duration::ZERO);
    let mut watcher = client.keys().watch_with("/foo/bar", &options).expect("a watcher");
    // The headers, and nothing yet; then each event when it comes, over the same connection.
    for (gate, index) in gates.iter().zip([11, 12]) {
        assert_eq!(watcher.next().timeout(ms(50)).wait().expect_err("nothing yet").kind(), ErrorKind::DeadlineExceeded);
        gate.open();
        assert_eq!(watcher.next().timeout(ms(20_000)).wait().expect("an event").index(), index);
    }
    assert_eq!((server.requests().len(), server.open_connections()), (1, 1));
    drop(watcher);
    server.wait_for_ended(1);
}
