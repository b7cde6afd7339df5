//! What Rust adds to the keys API: builders and borrowed nodes.

use std::time::{Duration, SystemTime};

use etcd_client::keys::{Action, DeleteOptions, GetOptions, SetOptions};
use etcd_client::{ApiCode, ErrorKind, Outcome};
use etcd_test_support::EtcdServer;

use crate::{block_on, client_of};

#[test]
fn a_tree_has_its_children_and_their_ttls() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    client.keys().set_with("/a/b/c", "hunter2", &SetOptions::new().ttl(Duration::from_secs(600))).wait().unwrap();
    block_on(client.keys().create("/a/d", "")).unwrap();
    let tree = client.keys().get_with("/a", &GetOptions::new().recursive(true).sort(true)).wait().unwrap();
    let [directory, file] = tree.node().unwrap().children().collect::<Vec<_>>()[..] else { panic!("{tree:?}") };
    assert!(directory.is_dir() && !file.is_dir());
    assert_eq!((file.key(), file.ttl_seconds(), file.expiration()), (&b"/a/d"[..], None, None));
    let leaf = directory.children().next().unwrap();
    assert!(leaf.ttl_seconds() > Some(500) && leaf.expiration() > Some(SystemTime::now()));
    assert!(!format!("{leaf:?}").contains("hunter2"));
    assert!(tree.to_json().unwrap().contains("hunter2"));
}

#[test]
fn a_condition_that_was_refused_does_not_become_a_plain_write() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let keys = client.keys();
    keys.set("/key", "old").wait().unwrap();
    let error = keys.set_with("/key", "new", &SetOptions::new().prev_value("")).wait().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::InvalidArgument);
    let error = keys.delete_with("/key", &DeleteOptions::new().prev_value("other")).wait().unwrap_err();
    assert_eq!(error.api_code(), Some(ApiCode::COMPARE_FAILED));
    assert_eq!(error.outcome(), Outcome::NotApplied);
    let deleted = keys.delete_with("/key", &DeleteOptions::new().prev_value("old")).wait().unwrap();
    assert_eq!(deleted.action(), Action::CompareAndDelete);
}
