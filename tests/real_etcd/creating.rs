//! Create, update and in-order keys.

use std::collections::BTreeSet;
use std::thread;

use etcd_client::keys::{Action, GetOptions, PrevExist, SetOptions};
use etcd_client::{ApiCode, Outcome};
use etcd_test_clients::{ms, text};

use crate::server_faults::cannot_update_a_directory;
use crate::space::{PlainNode, Space, refusal};
use crate::without_v2::{is_named_by_its_index, is_same_end};

#[test]
fn a_create_makes_a_key_once() {
    let space = Space::new();
    let created = space.client.keys().create(&space.key("a"), "one").wait().expect("created");
    let node = created.node().expect("a node");
    assert_eq!((created.action_name(), created.action()), ("create", Action::Create));
    assert_eq!((text(node.value()).as_str(), node.created_index()), ("one", node.modified_index()));
    assert!(created.prev_node().is_none());
    let failure = refusal(space.client.keys().create(&space.key("a"), "two").wait(), ApiCode::NODE_EXIST);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(412), Some(space.key("a").as_str())));
    space.assert_stored(&created);
}

#[test]
fn a_create_on_a_directory_is_refused() {
    let space = Space::new();
    space.oracle.set(&space.key("d/x"), "");
    refusal(space.client.keys().create(&space.key("d"), "one").wait(), ApiCode::NODE_EXIST);
    assert!(space.stored(&space.key("d")).is_dir);
}

#[test]
fn a_create_cares_for_no_other_condition() {
    let space = Space::new();
    let options = SetOptions::new().prev_exist(PrevExist::NoExist).prev_value("other").prev_index(1).refresh(true);
    let options = options.ttl(ms(60_000));
    let created = space.client.keys().set_with(&space.key("a"), "", &options).wait().expect("created");
    assert_eq!(created.action_name(), "create");
    space.assert_stored(&created);
}

#[test]
fn a_directory_can_be_created_only_once() {
    let space = Space::new();
    let options = SetOptions::new().prev_exist(PrevExist::NoExist).dir(true);
    let created = space.client.keys().set_with(&space.key("d"), "", &options).wait().expect("created");
    assert!(created.node().expect("a node").is_dir(), "{created:?}");
    space.assert_stored(&created);
    refusal(space.client.keys().set_with(&space.key("d"), "", &options).wait(), ApiCode::NODE_EXIST);
}

#[test]
fn a_create_through_a_file_is_refused() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "");
    refusal(space.client.keys().create(&space.key("a/b"), "").wait(), ApiCode::NOT_DIR);
}

#[test]
fn an_update_changes_a_key_and_keeps_the_index_of_its_creation() {
    let space = Space::new();
    let response = space.client.keys().create(&space.key("a"), "one").wait().expect("created");
    let created = response.node().expect("a node");
    let updated = space.client.keys().update(&space.key("a"), "two").wait().expect("updated");
    let node = updated.node().expect("a node");
    assert_eq!((updated.action_name(), updated.action()), ("update", Action::Update));
    assert_eq!((text(node.value()).as_str(), node.created_index()), ("two", created.created_index()));
    assert!(node.modified_index() > created.modified_index());
    assert_eq!(updated.prev_node().map(PlainNode::from), Some(created.into()));
    space.assert_stored(&updated);
}

#[test]
fn an_update_of_a_missing_key_is_refused_and_makes_nothing() {
    let space = Space::new();
    space.oracle.set(&space.key("other"), "");
    let failure = refusal(space.client.keys().update(&space.key("a"), "one").wait(), ApiCode::KEY_NOT_FOUND);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(404), Some(space.key("a").as_str())));
    space.assert_absent(&space.key("a"));
}

#[test]
fn an_update_sets_the_ttl_and_one_without_removes_it() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    let exists = SetOptions::new().prev_exist(PrevExist::Exist);
    let with = exists.ttl(ms(60_000));
    let response = space.client.keys().set_with(&space.key("a"), "two", &with).wait().expect("with");
    let node = response.node().expect("a node");
    assert_eq!(node.ttl_seconds(), Some(60));
    assert!(is_same_end(space.stored(&space.key("a")).expiration, node.expiration()));
    let without = space.client.keys().update(&space.key("a"), "three").wait().expect("without");
    assert_eq!(
        (without.prev_node().expect("what was there").ttl_seconds(), without.node().expect("a node").ttl_seconds()),
        (Some(60), None)
    );
    assert_eq!(space.stored(&space.key("a")).expiration, None);
}

#[test]
fn an_update_gives_a_directory_a_ttl_and_no_value() {
    let space = Space::new();
    space.oracle.set(&space.key("d/x"), "");
    let ttl = SetOptions::new().prev_exist(PrevExist::Exist).dir(true).ttl(ms(60_000));
    let updated = space.client.keys().set_with(&space.key("d"), "", &ttl).wait();
    let stored = space.stored(&space.key("d"));
    if cannot_update_a_directory(&space.client) {
        let failure = updated.expect_err("this etcd fails");
        assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{failure:?}");
        assert!(failure.to_string().contains("Raft Internal Error"), "{failure:?}");
        assert_eq!(stored.ttl, None);
    } else {
        assert_eq!(updated.expect("updated").action_name(), "update");
        assert!(stored.is_dir && stored.ttl > Some(0), "{stored:?}");
    }
    refusal(space.client.keys().update(&space.key("d"), "one").wait(), ApiCode::NOT_FILE);
    assert!(space.stored(&space.key("d")).is_dir);
}

#[test]
fn in_order_keys_are_named_by_their_index_and_sort_by_creation() {
    let space = Space::new();
    let create =
        |number: i32| space.client.keys().create_in_order(space.dir(), number.to_string()).wait().expect("created");
    let created: Vec<_> = (0..12).map(create).collect();
    for response in &created {
        let node = response.node().expect("a node");
        assert_eq!(response.action_name(), "create");
        assert!(text(node.key()).starts_with(space.dir()) && is_named_by_its_index(node), "{node:?}");
        space.assert_stored(response);
    }
    let sorted = GetOptions::new().sort(true);
    let response = space.client.keys().get_with(space.dir(), &sorted).wait().expect("the directory");
    let listed = response.node().expect("a node");
    let values: Vec<_> = listed.children().map(|child| text(child.value())).collect();
    assert_eq!(values, (0..12).map(|number| number.to_string()).collect::<Vec<_>>());
}

#[test]
fn in_order_keys_of_many_threads_are_each_made_exactly_once() {
    let space = Space::new();
    let keys: BTreeSet<String> = thread::scope(|scope| {
        let create = |thread: i32| {
            let space = &space;
            move || -> Vec<String> {
                let value = |number: i32| format!("{thread}-{number}");
                let create =
                    |number| space.client.keys().create_in_order(space.dir(), value(number)).wait().expect("created");
                (0..10).map(create).map(|response| text(response.node().expect("a node").key())).collect()
            }
        };
        let threads: Vec<_> = (0..8).map(|thread| scope.spawn(create(thread))).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("the thread")).collect()
    });
    let stored = space.stored(space.dir());
    assert_eq!(keys.len(), 80);
    assert_eq!(stored.children.iter().map(|child| child.key.clone()).collect::<BTreeSet<_>>(), keys);
    let values: BTreeSet<_> = stored.children.into_iter().map(|child| child.value).collect();
    assert_eq!(values.len(), 80, "no value twice, none missing");
}

#[test]
fn in_order_keys_can_be_made_in_the_root_and_in_a_directory_that_is_missing() {
    let space = Space::new();
    let in_root = space.client.keys().create_in_order("/", "one").wait().expect("in the root");
    let key = text(in_root.node().expect("a node").key());
    assert_eq!(key.len(), "/".len() + 20, "{key}");
    space.assert_stored(&in_root);
    space.oracle.delete(&key);
    let deep = space.client.keys().create_in_order(&space.key("x/y/"), "two").wait().expect("in a missing directory");
    assert!(text(deep.node().expect("a node").key()).starts_with(&space.key("x/y/")));
    space.assert_stored(&deep);
}

#[test]
fn in_order_keys_cannot_be_made_below_a_file() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    refusal(space.client.keys().create_in_order(&space.key("a"), "two").wait(), ApiCode::NOT_DIR);
    assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some("one"));
}
