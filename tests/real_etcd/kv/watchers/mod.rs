//! `etcd_kv_watcher_*`.

mod batches;
mod calls;
mod history;
mod sizes;
mod start;

use etcd_test_harness::capi::status::ETCD_ERR_CLUSTER;
use etcd_test_harness::{Client, KvEvent, KvWatch, KvWatcher};
use etcd_test_support::wait_for;

/// A watcher that etcd has accepted.
pub(super) fn ready(client: &Client, key: &str, options: KvWatch<'_>) -> KvWatcher {
    let watcher = client.kv().watch(key, &options).expect("a watcher");
    let answer = || Some(watcher.ready()).filter(|result| !matches!(result, Err(it) if it.status == ETCD_ERR_CLUSTER));
    wait_for("an answer to the watch", answer).expect("an accepted watch");
    watcher
}

/// `key=value` for a put and `-key` for a delete.
pub(super) fn text(events: &[KvEvent]) -> String {
    let one = |KvEvent { is_delete, kv, .. }: &KvEvent| match is_delete {
        true => format!("-{}", kv.key.escape_ascii()),
        false => format!("{}={}", kv.key.escape_ascii(), kv.value.escape_ascii()),
    };
    events.iter().map(one).collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub(super) fn assert_state(watcher: &KvWatcher, expected: &str) {
    let state = watcher.batch();
    assert_eq!((state.is_state, &*text(&state.events)), (true, expected));
}
