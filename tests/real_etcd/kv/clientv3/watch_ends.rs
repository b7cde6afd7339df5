//! Watchers that are cancelled, dropped or closed.
//!
//! Differs from Go: a context ends one call. A drop ends the watcher.

use std::thread;

use etcd_client::kv::{WatchOptions, Watcher};
use etcd_client::{Context, ErrorKind};
use etcd_test_clients::PATIENT;
use etcd_test_support::wait_until;

use super::watching::*;
use crate::kv::store::{Store, client_of, v3_only};

#[track_caller]
fn assert_closed(watcher: &mut Watcher) {
    assert_eq!(next(watcher).expect_err("no event").kind(), ErrorKind::Closed);
}

/// Drops the watcher. A call for its next batch then gets none, even if one has arrived.
#[track_caller]
fn assert_drop_ends(mut watcher: Watcher) {
    let late = watcher.next().timeout(PATIENT);
    drop(watcher);
    assert_eq!(late.wait().expect_err("no event").kind(), ErrorKind::Closed);
}

#[test]
fn watch_cancel_immediate() {
    let (store, context) = (Store::empty(), Context::new());
    context.cancel();
    let mut watcher = store.kv().watch("a").expect("a watcher");
    assert_eq!(watcher.next().context(&context).wait().expect_err("no event").kind(), ErrorKind::Canceled);
}

#[test]
fn watch_cancel_init() {
    let (store, context) = (Store::empty(), Context::new());
    let mut watcher = watch_key(&store.client, "a");
    let waiting = watcher.next().context(&context).start();
    context.cancel();
    assert_eq!(waiting.wait().expect_err("no event").kind(), ErrorKind::Canceled);
    assert_follows(&store, &mut watcher, "a=1");
}

#[test]
fn watch_cancel_running() {
    let store = Store::empty();
    let watcher = watch_key(&store.client, "a");
    write(&store, "a=1");
    assert_drop_ends(watcher);
}

#[test]
fn watch_cancel_disconnected() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_key(&client, "a");
    balancer.block();
    assert_drop_ends(watcher);
}

#[test]
fn watch_close() {
    let store = Store::empty();
    let waiting = watch_key(&store.client, "a").next().start();
    assert_eq!(waiting.wait().expect_err("the watcher is dropped").kind(), ErrorKind::Closed);
}

#[test]
fn watch_err_conn_closed() {
    let store = Store::empty();
    let mut watcher = watch_key(&store.client, "a");
    thread::scope(|scope| {
        scope.spawn(|| assert_closed(&mut watcher));
        store.client.close(PATIENT).expect("a close");
    });
}

#[test]
fn watch_after_close() {
    let store = Store::empty();
    store.client.close(PATIENT).expect("a close");
    let ready = store.kv().watch("a").and_then(|watcher| watcher.ready().wait());
    assert_eq!(ready.expect_err("no watch").kind(), ErrorKind::Closed);
}

#[test]
fn watch_cancel_and_close_client() {
    let store = Store::empty();
    drop(watch_key(&store.client, "a"));
    store.client.close(PATIENT).expect("a close");
}

#[test]
fn watch_stress_resume_close() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let mut watchers: Vec<_> = (0..500).map(|_| watch_key(&client, "a")).collect();
    balancer.cut();
    watchers.truncate(250);
    client.close(PATIENT).expect("a close");
    watchers.iter_mut().for_each(assert_closed);
}

#[test]
fn watch_cancel_on_server() {
    let server = v3_only().start();
    let (client, oracle) = (client_of(&server), server.oracle().v3());
    let mut watchers: Vec<_> = (0..10).map(|_| watch_key(&client, "a")).collect();
    for count in [10, 1] {
        watchers.truncate(count);
        wait_until(&format!("etcd has {count} watches"), || oracle.watch_count() == count as u64);
    }
}

#[test]
fn v3_watch_cancel_unsynced() {
    let store = Store::with(&["a"]);
    let [dropped, mut other] =
        [(); 2].map(|()| watch_with(&store.client, "a", WatchOptions::new().after_revision(store.base)));
    assert_drop_ends(dropped);
    assert_sees(&mut other, "a=old");
}

/// Watchers come and go, so that new ones meet a stream that is about to end.
fn overlap(cuts: bool) {
    let store = Store::with(&["a"]);
    let ((balancer, client), options) = (behind_balancer(&store), WatchOptions::new().after_revision(store.base));
    let come_and_go = || {
        for round in 0..4 {
            (0..10).for_each(|_| drop(watch_key(&client, "a")));
            let mut watcher = watch_with(&client, "a", options.clone());
            if cuts && round == 1 {
                balancer.cut();
            }
            assert_sees(&mut watcher, "a=old");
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
