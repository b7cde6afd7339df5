//! Which events a watcher gets. A last change that it must get shows that no other came before.

use std::thread;

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::ETCD_ERR_TOO_LARGE;
use etcd_test_harness::{KvWatch, Txn};
use etcd_test_support::wait_until;

use super::watching::*;
use crate::kv::store::{Store, config, invalid, refused, with_lease};

#[test]
fn watch() {
    let store = Store::with(&["a"]);
    for revision in [-1, 0] {
        invalid(store.kv().watch("a", &KvWatch::default().after(revision)).map(drop), "after_revision");
    }
    assert_sees(&watch_with(&store.client, "a", KvWatch::default().after(store.base)), "a=old");
}

#[test]
fn watch_multi_watcher() {
    let store = Store::empty();
    let [a, b] = ["a", "b1"].map(|key| watch_key(&store.client, key));
    let prefix = watch_with(&store.client, "b", KvWatch::prefix());
    write(&store, "a=1 b1=1 b2=1 a=2 b1=2 b2=2");
    assert_sees(&a, "a=1 a=2");
    assert_sees(&b, "b1=1 b1=2");
    assert_sees(&prefix, "b1=1 b2=1 b1=2 b2=2");
}

#[test]
fn watch_range() {
    let store = Store::empty();
    let watcher = watch_with(&store.client, "b", KvWatch { range_end: Some(b"d"), ..KvWatch::default() });
    write(&store, "a=1 d=1");
    assert_follows(&store, &watcher, "b=1 c=1 cz=1");
}

#[test]
fn watch_event_type() {
    let store = Store::empty();
    let (watcher, lease) = (watch_key(&store.client, "a"), store.oracle.grant());
    write(&store, "a=1 a=2 -a");
    store.kv().put_with("a", "3", &with_lease(lease)).expect("a put");
    store.oracle.revoke(lease);
    let events = watcher.events(5);
    assert_eq!(shown(&events), "a=1 a=2 -a a=3 -a");
    assert_eq!(events.iter().map(|event| event.kv.version).collect::<Vec<_>>(), [1, 2, 0, 1, 0]);
    assert_eq!(events[3].kv.lease, lease);
}

#[test]
fn watch_with_filter() {
    let store = Store::empty();
    let deletes = watch_with(&store.client, "a", KvWatch { skip_puts: true, ..KvWatch::default() });
    let puts = watch_with(&store.client, "a", KvWatch { skip_deletes: true, ..KvWatch::default() });
    write(&store, "a=1 -a a=2 -a");
    assert_sees(&deletes, "-a -a");
    assert_sees(&puts, "a=1 a=2");
}

#[test]
fn watch_mixed_prev_kv_on_same_key_separate_streams() {
    let store = Store::with(&["a"]);
    let other = config(&store.server).build();
    let watchers = [(&store.client, true), (&store.client, false), (&other, false), (&other, true)]
        .map(|(client, prev_kv)| (watch_with(client, "a", KvWatch { prev_kv, ..KvWatch::default() }), prev_kv));
    write(&store, "a=new -a");
    for (watcher, prev_kv) in watchers {
        let previous: Vec<_> = watcher.events(2).into_iter().map(|event| event.prev_kv.map(|kv| kv.value)).collect();
        assert_eq!(previous, [b"old", b"new"].map(|value| prev_kv.then(|| value.to_vec())));
    }
}

#[test]
fn watch_compact_revision() {
    let store = Store::empty();
    let revision = write(&store, "a=1 a=2 a=3");
    store.kv().compact(revision, true).expect("a compaction");
    let watcher = store.kv().watch("a", &KvWatch::default().after(store.base)).expect("a watcher");
    for _ in 0..2 {
        assert_eq!(refused(next(&watcher), ETCD_API_COMPACTED).api_index as i64, revision - 1);
    }
    assert_sees(&watch_with(&store.client, "a", KvWatch::default().after(revision - 1)), "a=3");
}

#[test]
fn v3_watch_from_current_revision() {
    let store = Store::with(&["a"]);
    let key = watch_key(&store.client, "a");
    let [prefix, all] = ["a", ""].map(|prefix| watch_with(&store.client, prefix, KvWatch::prefix()));
    assert_follows(&store, &all, "b=1 ab=1 a=1 a=2");
    assert_sees(&prefix, "ab=1 a=1 a=2");
    assert_eq!(key.events(2)[1].kv, *store.kv().get("a").expect("a get").kv());
}

#[test]
fn v3_watch_future_revision() {
    let store = Store::empty();
    let watcher = store.kv().watch("a", &KvWatch::default().after(store.base + 1)).expect("a watcher");
    refused(next(&watcher), ETCD_API_FUTURE_REVISION);
}

#[test]
fn v3_watch_wrong_range() {
    let store = Store::empty();
    let until = |end: &'static [u8]| KvWatch { range_end: Some(end), ..KvWatch::default() };
    for end in [b"a", b"b"] {
        invalid(store.kv().watch("b", &until(end)).map(drop), "range");
    }
    assert_follows(&store, &watch_with(&store.client, "b", until(b"\0")), "z=1");
}

#[test]
fn v3_watch_current_put_overlap() {
    let store = Store::empty();
    let oracle = &store.oracle;
    let watchers: Vec<_> = thread::scope(|scope| {
        scope.spawn(|| (0..30).for_each(|_| _ = oracle.put("a", "")));
        (0..30).map(|_| (oracle.revision(), watch_key(&store.client, "a"), oracle.revision())).collect()
    });
    let last = write(&store, "a=");
    for (before, watcher, after) in watchers {
        let mut revisions = Vec::new();
        while revisions.last() != Some(&last) {
            revisions.extend(watcher.batch().events.iter().map(|event| event.kv.mod_revision));
        }
        assert!((before + 1..=after + 1).contains(&revisions[0]), "made from {before} to {after}: {revisions:?}");
        assert_eq!(revisions, Vec::from_iter(revisions[0]..=last));
    }
}

#[test]
fn v3_watch_empty_key() {
    let store = Store::empty();
    assert_follows(&store, &watch_key(&store.client, "a"), "a=");
}

/// Watchers of one prefix each get a transaction as one batch. Those that start in the past are "unsynced" in etcd.
fn each_gets_a_transaction(clients: usize, watchers_each: usize, start_in_the_past: bool) {
    let store = Store::with(&["other"]);
    let options = KvWatch { after_revision: start_in_the_past.then_some(store.base), ..KvWatch::prefix() };
    let clients: Vec<_> = (0..clients).map(|_| config(&store.server).build()).collect();
    let watchers = clients.iter().flat_map(|client| (0..watchers_each).map(move |_| watch_with(client, "a", options)));
    let watchers: Vec<_> = watchers.collect();
    store.kv().commit(&Txn::new().put("a2", "").put("b", "").put("a1", "")).expect("a commit");
    watchers.iter().for_each(|watcher| assert_eq!(shown(&watcher.batch().events), "a2= a1="));
}

#[test]
fn v3_watch_multiple_watchers_synced() {
    each_gets_a_transaction(1, 4, false);
}

#[test]
fn v3_watch_multiple_watchers_unsynced() {
    each_gets_a_transaction(1, 4, true);
}

#[test]
fn v3_watch_multiple_streams_synced() {
    each_gets_a_transaction(4, 1, false);
}

#[test]
fn v3_watch_multiple_streams_unsynced() {
    each_gets_a_transaction(4, 1, true);
}

#[test]
fn v3_watch_multiple_events_txn_synced() {
    each_gets_a_transaction(1, 1, false);
}

#[test]
fn v3_watch_multiple_events_txn_unsynced() {
    each_gets_a_transaction(1, 1, true);
}

#[test]
fn v3_watch_multiple_events_put_unsynced() {
    let store = Store::with(&["a1", "a2"]);
    let watcher = watch_with(&store.client, "a", KvWatch::prefix().after(store.base));
    write(&store, "a1=new a2=new");
    assert_sees(&watcher, "a1=old a2=old a1=new a2=new");
}

/// etcd sends the ten revisions as one response, in fragments of at most 2 MiB.
fn ten_megabytes_arrive(max_response_bytes: i64) {
    let (store, value) = (Store::empty(), vec![b'x'; 1 << 20]);
    (0..10).for_each(|_| drop(store.kv().put("a", &value).expect("a put")));
    let client = config(&store.server).max_response_bytes(max_response_bytes).build();
    let (watcher, mut events) =
        (client.kv().watch("a", &KvWatch::default().after(store.base)).expect("a watcher"), Vec::new());
    wait_until("all ten events", || {
        match next(&watcher) {
            Ok(batch) => events.extend(batch.events),
            // A busy etcd does not split events that are ready before it has confirmed the watch.
            Err(failure) => assert_eq!(failure.status, ETCD_ERR_TOO_LARGE, "{failure:?}"),
        }
        events.len() == 10
    });
    assert!(events.iter().zip(1..).all(|(event, version)| event.kv.version == version && event.kv.value == value));
}

#[test]
fn watch_fragment_enable() {
    ten_megabytes_arrive(64 << 20);
}

#[test]
fn watch_fragment_enable_with_grpc_limit() {
    ten_megabytes_arrive(3 << 19);
}
