//! What a program needs to answer as v2 does: the body, the cluster's id and the index.

use std::time::Duration;

use etcd_client::keys::{GetOptions, Response, SetOptions};
use etcd_client::{ApiCode, ErrorKind};
use serde_json::{Value, json};

use crate::space::{Space, node_of, refusal};
use crate::without_v2::is_v3;

fn body(response: &Response) -> Value {
    serde_json::from_str(&response.to_v2_json().expect("text")).expect("JSON")
}

#[test]
fn the_body_has_the_fields_of_v2_and_no_others() {
    let space = Space::new();
    let (keys, key) = (space.client.keys(), space.key("key"));
    let created = keys.create(&key, "").wait().expect("a create").index();
    let file =
        |value: &str, index| json!({ "key": key, "value": value, "modifiedIndex": index, "createdIndex": created });
    let updated = keys.update(&key, "\"new\"\n").wait().expect("an update");
    let node = file("\"new\"\n", updated.index());
    assert_eq!(body(&updated), json!({ "action": "update", "node": node, "prevNode": file("", created) }));

    let listing = body(&keys.get(space.dir()).wait().expect("a listing"));
    let dir =
        json!({ "key": space.dir(), "dir": true, "nodes": [node], "modifiedIndex": created, "createdIndex": created });
    assert_eq!(listing, json!({ "action": "get", "node": dir }));
    if !is_v3() {
        assert_eq!(listing, space.answer(space.dir()).json());
    }
}

#[test]
fn the_body_has_a_ttl_unless_that_is_a_guess() {
    let space = Space::new();
    let (keys, key) = (space.client.keys(), space.key("key"));
    let set = keys.set_with(&key, "", &SetOptions::new().ttl(Duration::from_secs(600))).wait().expect("a set");
    let (node, told) = (set.node().expect("a node"), node_of(&body(&set)["node"]));
    assert!(told.ttl.is_some());
    assert_eq!((told.ttl, told.expiration), (node.ttl_seconds(), node.expiration()));

    let got = keys.get_with(&key, &GetOptions::new().no_ttls(true)).wait().expect("a get");
    assert_eq!(got.node().expect("a node").is_ttl_guessed(), is_v3());
    for field in ["ttl", "expiration"] {
        assert_eq!(body(&got)["node"].get(field).is_none(), is_v3(), "{field}");
    }
}

#[test]
fn a_refusal_is_enough_to_learn_the_id_of_the_cluster() {
    let space = Space::new();
    assert_eq!(space.client.cluster_id(), None);
    refusal(space.client.keys().get(space.dir()).wait(), ApiCode::KEY_NOT_FOUND);
    let id = space.client.cluster_id().expect("an id");
    let written = space.client.keys().set(&space.key("key"), "").wait().expect("a set");
    assert_eq!(written.cluster_id(), Some(&*format!("{id:x}")));
}

#[test]
fn only_v3_tells_the_index_for_a_watch() {
    let space = Space::new();
    let result = space.client.keys().watch_index(space.dir(), true).wait();
    assert_eq!(result.err().map(|error| error.kind()), (!is_v3()).then_some(ErrorKind::Unsupported));
}
