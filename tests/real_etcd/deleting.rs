//! Deletions of files and directories.

use etcd_client::ApiCode;
use etcd_client::keys::{Action, DeleteOptions};
use etcd_test_clients::text;

use crate::space::{PlainNode, Space, refusal};

fn empty_dir() -> DeleteOptions {
    DeleteOptions::new().dir(true)
}

fn recursive() -> DeleteOptions {
    DeleteOptions::new().recursive(true)
}

#[test]
fn a_deletion_removes_a_file_and_gives_what_it_was() {
    let space = Space::new();
    for name in ["a", "b"] {
        space.oracle.set(&space.key(name), name);
    }
    let before = space.stored(&space.key("a"));
    let deleted = space.client.keys().delete(&space.key("a")).wait().expect("deleted");
    assert_eq!((deleted.action_name(), deleted.action()), ("delete", Action::Delete));
    let node = deleted.node().expect("a node");
    assert_eq!((text(node.key()), text(node.value()).as_str(), node.is_dir()), (space.key("a"), "", false));
    assert_eq!(node.created_index(), before.created_index);
    assert!(node.modified_index() > before.modified_index);
    assert_eq!(deleted.prev_node().map(PlainNode::from), Some(before));
    space.assert_absent(&space.key("a"));
    assert_eq!(space.oracle.value(&space.key("b")).as_deref(), Some("b"), "nothing else is gone");
}

#[test]
fn a_deletion_of_a_missing_key_is_refused() {
    let space = Space::new();
    space.oracle.set(&space.key("other"), "");
    for options in [DeleteOptions::new(), empty_dir(), recursive()] {
        let failure =
            refusal(space.client.keys().delete_with(&space.key("a"), &options).wait(), ApiCode::KEY_NOT_FOUND);
        assert_eq!(failure.api_cause(), Some(space.key("a").as_str()));
    }
}

#[test]
fn a_directory_is_deleted_only_on_request() {
    let space = Space::new();
    space.oracle.request("PUT", &format!("/v2/keys{}?dir=true", space.key("d")), &[]);
    let failure = refusal(space.client.keys().delete(&space.key("d")).wait(), ApiCode::NOT_FILE);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(403), Some(space.key("d").as_str())));
    assert!(space.stored(&space.key("d")).is_dir);
    let deleted = space.client.keys().delete_with(&space.key("d"), &empty_dir()).wait().expect("deleted");
    assert!(deleted.node().expect("a node").is_dir() && deleted.prev_node().expect("what was there").is_dir());
    space.assert_absent(&space.key("d"));
}

#[test]
fn a_directory_with_children_is_deleted_only_with_all_of_them() {
    let space = Space::new();
    for name in ["d/a", "d/sub/b", "d/_hidden", "dd"] {
        space.oracle.set(&space.key(name), "");
    }
    refusal(space.client.keys().delete(&space.key("d")).wait(), ApiCode::NOT_FILE);
    let failure =
        refusal(space.client.keys().delete_with(&space.key("d"), &empty_dir()).wait(), ApiCode::DIR_NOT_EMPTY);
    assert_eq!((failure.http_status(), failure.api_cause()), (Some(403), Some(space.key("d").as_str())));
    assert_eq!(space.stored(&space.key("d")).children.len(), 2);
    let deleted = space.client.keys().delete_with(&space.key("d"), &recursive()).wait().expect("deleted");
    let before = deleted.prev_node().expect("what was there");
    assert!(before.is_dir() && before.children().len() == 0, "the children are not in the answer");
    space.assert_absent(&space.key("d"));
    let left: Vec<_> = space.stored(space.dir()).children.into_iter().map(|child| child.key).collect();
    assert_eq!(left, [space.key("dd")]);
}

#[test]
fn the_flags_for_directories_do_no_harm_to_files() {
    let space = Space::new();
    for options in [empty_dir(), recursive()] {
        space.oracle.set(&space.key("a"), "one");
        let deleted = space.client.keys().delete_with(&space.key("a"), &options).wait().expect("deleted");
        assert_eq!(text(deleted.prev_node().expect("what was there").value()), "one");
        space.assert_absent(&space.key("a"));
    }
}

#[test]
fn what_was_deleted_can_be_created_again() {
    let space = Space::new();
    for _ in 0..3 {
        let created = space.client.keys().create(&space.key("a"), "one").wait().expect("created");
        space.assert_stored(&created);
        space.client.keys().delete(&space.key("a")).wait().expect("deleted");
    }
    refusal(space.client.keys().get(&space.key("a")).wait(), ApiCode::KEY_NOT_FOUND);
}
