//! Go's package `mirror` lists a prefix and then watches it. Here a watcher with a state does that.

use etcd_test_harness::capi::admin::roles::ETCD_READ;
use etcd_test_harness::{Client, KvWatch, Txn};
use etcd_test_support::oracle::V3Store;

use super::watching::*;
use crate::kv::store::{Store, config, v3_only};

fn assert_syncs(client: &Client, oracle: &V3Store) {
    oracle.put("/own/a", "1");
    let watcher = watch_with(client, "/own/", KvWatch::prefix().with_state());
    let state = watcher.batch();
    assert_eq!((state.is_state, shown(&state.events).as_str()), (true, "/own/a=1"));
    oracle.put("/own/a", "2");
    assert_sees(&watcher, "/own/a=2");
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
        store.kv().commit(&keys.iter().fold(Txn::new(), |txn, key| txn.put(key, ""))).expect("a commit");
    }
    let state = watch_with(&store.client, "a", KvWatch::prefix().with_state()).batch();
    assert!(state.events.iter().map(|event| &event.kv.key).eq(&keys));
}

#[test]
fn mirror_sync_authenticated() {
    let server = v3_only().plain().auth("root", "toor").start();
    let root = config(&server).credentials("root", "toor").build();
    root.auth().user_add("bob", "secret").expect("a user");
    root.auth().role_add("app").expect("a role");
    root.auth().role_grant("app", &["/own/*"], ETCD_READ).expect("a permission");
    root.auth().user_grant("bob", &["app"]).expect("a grant");
    assert_syncs(&config(&server).credentials("bob", "secret").build(), &server.oracle().v3());
}
