//! Watchers that are cancelled, stopped, freed or closed.
//!
//! Differs from Go: a context ends one call. A stop or a free ends the watcher.

use std::thread;

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvWatch, KvWatcher};
use etcd_test_support::wait_until;

use super::watching::*;
use crate::kv::store::{Store, config, v3_only};

#[track_caller]
fn assert_closed(watcher: &KvWatcher) {
    assert_eq!(next(watcher).expect_err("no event").status, ETCD_ERR_CLOSED);
}

#[test]
fn watch_cancel_immediate() {
    let (store, context) = (Store::empty(), Context::new());
    context.cancel();
    let watcher = store.kv().watch("a", &KvWatch::default()).expect("a watcher");
    assert_eq!(watcher.next_with(Some(&context)).expect_err("no event").status, ETCD_ERR_CANCELED);
}

#[test]
fn watch_cancel_init() {
    let (store, context) = (Store::empty(), Context::new());
    let watcher = watch_key(&store.client, "a");
    let waiting = watcher.next_async(Some(&context));
    context.cancel();
    assert_eq!(waiting.finish_events().expect_err("no event").status, ETCD_ERR_CANCELED);
    assert_follows(&store, &watcher, "a=1");
}

#[test]
fn watch_cancel_running() {
    let store = Store::empty();
    let watcher = watch_key(&store.client, "a");
    write(&store, "a=1");
    assert_eq!(watcher.stop(PATIENCE_MS), ETCD_OK);
    assert_closed(&watcher);
}

#[test]
fn watch_cancel_disconnected() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_key(&client, "a");
    balancer.block();
    assert_eq!(watcher.stop(PATIENCE_MS), ETCD_OK);
    assert_closed(&watcher);
}

#[test]
fn watch_close() {
    let store = Store::empty();
    let waiting = watch_key(&store.client, "a").next_async(None);
    assert_eq!(waiting.finish_events().expect_err("the watcher is freed").status, ETCD_ERR_CLOSED);
}

#[test]
fn watch_err_conn_closed() {
    let store = Store::empty();
    let watcher = watch_key(&store.client, "a");
    thread::scope(|scope| {
        scope.spawn(|| assert_closed(&watcher));
        store.client.close(PATIENCE_MS).expect("a close");
    });
}

#[test]
fn watch_after_close() {
    let store = Store::empty();
    store.client.close(PATIENCE_MS).expect("a close");
    let ready = store.kv().watch("a", &KvWatch::default()).and_then(|watcher| watcher.ready());
    assert_eq!(ready.expect_err("no watch").status, ETCD_ERR_CLOSED);
}

#[test]
fn watch_cancel_and_close_client() {
    let store = Store::empty();
    drop(watch_key(&store.client, "a"));
    store.client.close(PATIENCE_MS).expect("a close");
}

#[test]
fn watch_stress_resume_close() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let mut watchers: Vec<_> = (0..500).map(|_| watch_key(&client, "a")).collect();
    balancer.cut();
    watchers.truncate(250);
    client.close(PATIENCE_MS).expect("a close");
    watchers.iter().for_each(assert_closed);
}

#[test]
fn watch_cancel_on_server() {
    let server = v3_only().start();
    let (client, oracle) = (config(&server).build(), server.oracle().v3());
    let mut watchers: Vec<_> = (0..10).map(|_| watch_key(&client, "a")).collect();
    for count in [10, 1] {
        watchers.truncate(count);
        wait_until(&format!("etcd has {count} watches"), || oracle.watch_count() == count as u64);
    }
}

#[test]
fn v3_watch_cancel_unsynced() {
    let store = Store::with(&["a"]);
    let [stopped, other] = [(); 2].map(|()| watch_with(&store.client, "a", KvWatch::default().after(store.base)));
    assert_eq!(stopped.stop(PATIENCE_MS), ETCD_OK);
    assert_sees(&other, "a=old");
    assert_closed(&stopped);
}

/// Watchers come and go, so that new ones meet a stream that is about to end.
fn overlap(cuts: bool) {
    let store = Store::with(&["a"]);
    let ((balancer, client), options) = (behind_balancer(&store), KvWatch::default().after(store.base));
    let come_and_go = || {
        for round in 0..4 {
            (0..10).for_each(|_| drop(watch_key(&client, "a")));
            let watcher = watch_with(&client, "a", options);
            if cuts && round == 1 {
                balancer.cut();
            }
            assert_sees(&watcher, "a=old");
        }
    };
    thread::scope(|scope| (0..2).for_each(|_| drop(scope.spawn(come_and_go))));
}

#[test]
fn watch_overlap_context_cancel() {
    overlap(false);
}

#[test]
fn watch_overlap_drop_conn_context_cancel() {
    overlap(true);
}
