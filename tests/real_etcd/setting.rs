//! The unconditional set: of files, of directories, and where it is refused.

use etcd_client::ApiCode;
use etcd_client::keys::{Action, DeleteOptions, PrevExist, SetOptions};
use etcd_test_clients::{ValueText, ms, text};

use crate::space::{PlainNode, Space, refusal};
use crate::without_v2::created_by_a_set;

fn dir() -> SetOptions {
    SetOptions::new().dir(true)
}

#[test]
fn a_set_makes_a_key_that_was_not_there() {
    let space = Space::new();
    let set = space.client.keys().set(&space.key("a"), "one").wait().expect("set");
    let node = set.node().expect("a node");
    assert_eq!((set.action_name(), set.action()), ("set", Action::Set));
    assert_eq!((text(node.key()), text(node.value()).as_str(), node.is_dir()), (space.key("a"), "one", false));
    assert_eq!((node.created_index(), node.ttl_seconds(), node.expiration()), (node.modified_index(), None, None));
    assert!(set.prev_node().is_none());
    assert!(set.index() >= node.modified_index());
    space.assert_stored(&set);
}

#[test]
fn a_set_replaces_a_key_and_gives_what_was_there() {
    let space = Space::new();
    let first = space.client.keys().set(&space.key("a"), "one").wait().expect("first");
    let second = space.client.keys().set(&space.key("a"), "two").wait().expect("second");
    let node = second.node().expect("a node");
    assert_eq!(second.prev_node().map(PlainNode::from), first.node().map(PlainNode::from));
    assert_eq!(text(node.value()), "two");
    let first = first.node().expect("a node");
    assert_eq!(node.created_index(), created_by_a_set(first, node));
    assert!(node.modified_index() > first.modified_index());
    space.assert_stored(&second);
}

#[test]
fn a_set_makes_the_directories_that_are_missing() {
    let space = Space::new();
    let ttl = SetOptions::new().ttl(ms(60_000));
    space.client.keys().set_with(&space.key("x/y/z"), "one", &ttl).wait().expect("set");
    for dir in ["x", "x/y"] {
        let node = space.stored(&space.key(dir));
        assert!(node.is_dir);
        assert_eq!((node.ttl, node.expiration), (None, None), "only the key itself expires");
    }
    assert!(space.stored(&space.key("x/y/z")).ttl > Some(0));
}

#[test]
fn an_empty_value_is_a_value() {
    let space = Space::new();
    space.client.keys().set(&space.key("a"), "one").wait().expect("one");
    let set = space.client.keys().set(&space.key("a"), "").wait().expect("empty");
    assert_eq!(set.value_text(), "");
    assert_eq!(text(set.prev_node().expect("what was there").value()), "one");
    assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some(""));
    assert_eq!(space.client.keys().get(&space.key("a")).wait().expect("got").value_text(), "");
}

#[test]
fn a_set_of_a_directory_makes_one_and_sends_no_value() {
    let space = Space::new();
    let made = space.client.keys().set_with(&space.key("d"), "ignored", &dir()).wait().expect("made");
    let node = made.node().expect("a node");
    assert!(node.is_dir() && node.value().is_empty());
    assert!(made.prev_node().is_none());
    space.assert_stored(&made);
}

#[test]
fn a_set_of_a_directory_replaces_a_file() {
    let space = Space::new();
    let file = space.client.keys().set(&space.key("a"), "one").wait().expect("a file");
    let made = space.client.keys().set_with(&space.key("a"), "", &dir()).wait().expect("made");
    assert!(made.node().expect("a node").is_dir());
    assert_eq!(made.prev_node().map(PlainNode::from), file.node().map(PlainNode::from));
    space.assert_stored(&made);
}

#[test]
fn a_directory_is_not_replaced() {
    let space = Space::new();
    let made = space.client.keys().set_with(&space.key("d"), "", &dir()).wait().expect("made");
    let by_dir = refusal(space.client.keys().set_with(&space.key("d"), "", &dir()).wait(), ApiCode::NOT_FILE);
    let by_file = refusal(space.client.keys().set(&space.key("d"), "one").wait(), ApiCode::NOT_FILE);
    for failure in [by_dir, by_file] {
        assert_eq!((failure.http_status(), failure.api_cause()), (Some(403), Some(space.key("d").as_str())));
    }
    space.assert_stored(&made);
}

#[test]
fn a_set_through_a_file_is_refused() {
    let space = Space::new();
    let file = space.client.keys().set(&space.key("a"), "one").wait().expect("a file");
    let failure = refusal(space.client.keys().set(&space.key("a/b"), "two").wait(), ApiCode::NOT_DIR);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(400), Some(space.key("a").as_str())));
    space.assert_stored(&file);
}

#[test]
fn the_root_is_read_only() {
    let space = Space::new();
    let client = &space.client;
    for root in ["/", "", "//", "x/.."] {
        refusal(client.keys().set(root, "one").wait(), ApiCode::ROOT_READ_ONLY);
        refusal(client.keys().set_with(root, "", &dir()).wait(), ApiCode::ROOT_READ_ONLY);
        refusal(client.keys().create(root, "one").wait(), ApiCode::ROOT_READ_ONLY);
        refusal(client.keys().update(root, "one").wait(), ApiCode::ROOT_READ_ONLY);
        refusal(client.keys().delete(root).wait(), ApiCode::ROOT_READ_ONLY);
        let failure = refusal(
            client.keys().delete_with(root, &DeleteOptions::new().recursive(true)).wait(),
            ApiCode::ROOT_READ_ONLY,
        );
        assert_eq!(failure.http_status(), Some(400));
    }
}

#[test]
fn no_value_on_success_leaves_out_the_nodes_and_writes_all_the_same() {
    let space = Space::new();
    let quiet = SetOptions::new().no_value_on_success(true);
    let cases = [
        ("set", quiet.clone()),
        ("update", quiet.clone().prev_exist(PrevExist::Exist)),
        ("compareAndSwap", quiet.clone().prev_value("update")),
    ];
    let created = quiet.prev_exist(PrevExist::NoExist);
    let response = space.client.keys().set_with(&space.key("a"), "create", &created).wait().expect("create");
    assert_eq!(response.action_name(), "create");
    assert!(response.node().is_none() && response.prev_node().is_none(), "{response:?}");
    assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some("create"));
    for (action, options) in cases {
        let response = space.client.keys().set_with(&space.key("a"), action, &options).wait().expect(action);
        assert_eq!(response.action_name(), action);
        assert!(response.node().is_none() && response.prev_node().is_none(), "{response:?}");
        assert!(response.index() > 0, "what else an answer tells is there");
        assert_eq!(space.oracle.value(&space.key("a")).as_deref(), Some(action));
    }
    refusal(space.client.keys().set_with(&space.key("a"), "", &created).wait(), ApiCode::NODE_EXIST);
}

#[test]
fn what_was_set_is_seen_by_the_next_get() {
    let space = Space::new();
    for number in 0..50 {
        let value = number.to_string();
        let set = space.client.keys().set(&space.key("a"), &value).wait().expect("set");
        let got = space.client.keys().get(&space.key("a")).wait().expect("got");
        assert_eq!(got.node().map(PlainNode::from), set.node().map(PlainNode::from));
    }
}

#[test]
fn an_existing_key_with_a_value_to_compare_is_swapped() {
    let space = Space::new();
    space.oracle.set(&space.key("a"), "one");
    let options = SetOptions::new().prev_exist(PrevExist::Exist).prev_value("one");
    let swapped = space.client.keys().set_with(&space.key("a"), "two", &options).wait().expect("swapped");
    assert_eq!(swapped.action(), Action::CompareAndSwap);
    space.assert_stored(&swapped);
}
