//! Directories that are created in order.

use std::time::Duration;

use etcd_client::ErrorKind;
use etcd_client::keys::{Action, CreateInOrderOptions, Response, SetOptions, WatchOptions, Watcher};
use etcd_test_clients::{PATIENT, text};
use etcd_test_support::wait_until;

use crate::space::Space;
use crate::without_v2::{is_named_by_its_index, is_v3};

/// Long enough to put a child in, also on a busy machine.
const SHORT: Duration = Duration::from_secs(3);
const LONG: Duration = Duration::from_secs(600);

fn dir() -> CreateInOrderOptions {
    CreateInOrderOptions::new().dir(true)
}

fn key_of(response: &Response) -> String {
    text(response.node().expect("a node").key())
}

fn watch(space: &Space, after_index: u64) -> Watcher {
    let options = WatchOptions::new().recursive(true).after_index(after_index);
    space.client.keys().watch_with(space.dir(), &options).expect("a watcher")
}

/// The action, the key, and whether that is a directory.
fn next(watcher: &mut Watcher) -> (Action, String, bool) {
    let event = watcher.next().timeout(PATIENT).wait().expect("an event");
    (event.action(), key_of(&event), event.node().expect("a node").is_dir())
}

#[test]
fn a_directory_takes_its_turn_among_files_and_has_one_event() {
    let space = Space::new();
    let keys = space.client.keys();
    let first = keys.create_in_order(space.dir(), "file").wait().expect("a file");
    let created = keys.create_in_order_with(space.dir(), "ignored", &dir()).wait().expect("a directory");
    let last = keys.create_in_order(space.dir(), "file").wait().expect("a file");
    let node = created.node().expect("a node");
    assert_eq!((created.action(), node.is_dir(), node.value()), (Action::Create, true, &b""[..]));
    assert!(is_named_by_its_index(node));
    assert!(key_of(&first) < key_of(&created) && key_of(&created) < key_of(&last));
    space.assert_stored(&created);
    let mut watcher = watch(&space, first.index());
    assert_eq!(next(&mut watcher), (Action::Create, key_of(&created), true));
    assert_eq!(next(&mut watcher), (Action::Create, key_of(&last), false));
}

#[test]
fn a_directory_with_a_ttl_expires_with_its_children() {
    let space = Space::new();
    let keys = space.client.keys();
    let created = keys.create_in_order_with(space.dir(), "", &dir().ttl(SHORT)).wait().expect("a directory");
    let child = keys.set(&format!("{}/child", key_of(&created)), "value").wait().expect("a child");
    assert!(created.node().expect("a node").expiration().is_some());
    assert_eq!(next(&mut watch(&space, child.index())), (Action::Expire, key_of(&created), true));
    space.assert_absent(&key_of(&child));
    assert_eq!(space.stored(space.dir()).children, []);
}

#[test]
fn a_directory_expires_with_the_one_that_it_is_in() {
    let space = Space::new();
    let (keys, outer) = (space.client.keys(), space.key("outer"));
    keys.set_with(&outer, "", &SetOptions::new().dir(true).ttl(SHORT)).wait().expect("a directory");
    let inner = keys.create_in_order_with(&outer, "", &dir()).wait().expect("a directory");
    keys.set(&format!("{}/child", key_of(&inner)), "value").wait().expect("a child");
    assert_eq!(inner.node().expect("a node").ttl_seconds(), None);
    // Over v3, any key that is left would keep the outer directory there.
    wait_until("the tree expires", || space.answer(&outer).status == 404);
}

#[test]
fn only_v2_has_a_directory_with_a_ttl_inside_another() {
    let space = Space::new();
    let (keys, outer) = (space.client.keys(), space.key("outer"));
    keys.set_with(&outer, "", &SetOptions::new().dir(true).ttl(LONG)).wait().expect("a directory");
    let result = keys.create_in_order_with(&outer, "", &dir().ttl(LONG / 2)).wait();
    assert_eq!(result.err().map(|error| error.kind()), is_v3().then_some(ErrorKind::Unsupported));
    assert_eq!(space.stored(&outer).children.len(), usize::from(!is_v3()));
}
