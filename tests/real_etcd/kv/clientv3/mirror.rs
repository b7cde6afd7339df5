//! Go's package `mirror` lists a prefix and then watches it. Here a watcher with a state does that.

use etcd_client::Client;
use etcd_client::admin::Permission;
use etcd_client::kv::{Txn, WatchOptions};
use etcd_test_support::oracle::V3Store;

use super::watching::*;
use crate::kv::store::{Store, client_as, v3_only};
use crate::kv::watchers::next_batch;

fn assert_syncs(client: &Client, oracle: &V3Store) {
    oracle.put("/own/a", "1");
    let mut watcher = watch_with(client, "/own/", WatchOptions::new().prefix(true).state(true));
    let state = next_batch(&mut watcher);
    assert_eq!((state.is_state, shown(&state.events).as_str()), (true, "/own/a=1"));
    oracle.put("/own/a", "2");
    assert_sees(&mut watcher, "/own/a=2");
}

#[test]
fn mirror_sync() {
    let store = Store::empty();
    assert_syncs(&store.client, &store.oracle);
}

#[test]
fn mirror_sync_base() {
    let store = Store::empty();
    let keys: Vec<_> = (0..2000).map(|number| format!("a{number:04}").into_bytes()).collect();
    for keys in keys.chunks(100) {
        store.kv().commit(&keys.iter().fold(Txn::new(), |txn, key| txn.put(key, ""))).wait().expect("a commit");
    }
    let state = next_batch(&mut watch_with(&store.client, "a", WatchOptions::new().prefix(true).state(true)));
    assert!(state.events.iter().map(|event| event.kv.key()).eq(&keys));
}

#[test]
fn mirror_sync_authenticated() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = client_as(&server, "root", "toor");
    root.users().add("bob", "secret").wait().expect("a user");
    root.roles().add("app").wait().expect("a role");
    root.roles().grant_paths("app", ["/own/*"], Permission::Read).wait().expect("a permission");
    root.users().grant("bob", ["app"]).wait().expect("a grant");
    assert_syncs(&client_as(&server, "bob", "secret"), &server.oracle().v3());
}
