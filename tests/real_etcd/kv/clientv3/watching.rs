//! What the tests of watches share.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Failure, KvEvent, KvEvents, KvWatch, KvWatcher};
use etcd_test_support::{Relay, wait_for};

use crate::kv::store::Store;

pub(super) const PATIENCE_MS: i64 = 60_000;

/// A watcher whose watch etcd has.
pub(super) fn watch_with(client: &Client, key: &str, options: KvWatch<'_>) -> KvWatcher {
    let watcher = client.kv().watch(key, &options).expect("a watcher");
    despite_outages(|| watcher.ready()).expect("a watch");
    watcher
}

pub(super) fn watch_key(client: &Client, key: &str) -> KvWatcher {
    watch_with(client, key, KvWatch::default())
}

pub(super) fn next(watcher: &KvWatcher) -> Result<KvEvents, Failure> {
    despite_outages(|| watcher.next_within(PATIENCE_MS))
}

fn despite_outages<T>(call: impl Fn() -> Result<T, Failure>) -> Result<T, Failure> {
    let is_outage = |result: &Result<T, Failure>| matches!(result, Err(Failure { status: ETCD_ERR_CLUSTER, .. }));
    wait_for("the end of the outage", || Some(call()).filter(|result| !is_outage(result)))
}

/// A client whose connections the test can cut.
pub(super) fn behind_balancer(store: &Store) -> (Relay, Client) {
    let balancer = Relay::to(store.server.endpoint());
    let client = Config::new(&[balancer.endpoint()]).patient().build();
    (balancer, client)
}

/// Makes the changes, one revision each: `a=1 -a` is a put and a delete. Returns the last revision.
pub(super) fn write(store: &Store, changes: &str) -> i64 {
    changes.split(' ').fold(0, |_, change| match change.split_once('=') {
        Some((key, value)) => store.oracle.put(key, value),
        None => store.kv().delete(&change[1..]).expect("a delete").revision,
    })
}

/// In the notation of [`write`].
pub(super) fn shown(events: &[KvEvent]) -> String {
    let show = |KvEvent { is_delete, kv, .. }: &KvEvent| match is_delete {
        true => format!("-{}", kv.key.escape_ascii()),
        false => format!("{}={}", kv.key.escape_ascii(), kv.value.escape_ascii()),
    };
    events.iter().map(show).collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub(super) fn assert_sees(watcher: &KvWatcher, changes: &str) {
    assert_eq!(shown(&watcher.events(changes.split(' ').count())), changes);
}

/// Makes the changes, which must be the watcher's next events.
#[track_caller]
pub(super) fn assert_follows(store: &Store, watcher: &KvWatcher, changes: &str) {
    write(store, changes);
    assert_sees(watcher, changes);
}
