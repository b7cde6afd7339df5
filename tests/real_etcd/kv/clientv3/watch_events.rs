//! Which events a watcher gets. A last change that it must get shows that no other came before.

use std::thread;

use etcd_client::kv::{Txn, WatchOptions};
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_support::wait_until;

use super::watching::*;
use crate::kv::comparable::{all_stored, to_stored};
use crate::kv::store::{Store, client_of, config, invalid, refused, with_lease};
use crate::kv::watchers::{next_batch, next_events};

#[test]
fn watch() {
    let store = Store::with(&["a"]);
    for revision in [-1, 0] {
        invalid(store.kv().watch_with("a", &WatchOptions::new().after_revision(revision)), "after_revision");
    }
    assert_sees(&mut watch_with(&store.client, "a", WatchOptions::new().after_revision(store.base)), "a=old");
}

#[test]
fn watch_multi_watcher() {
    let store = Store::empty();
    let [mut a, mut b] = ["a", "b1"].map(|key| watch_key(&store.client, key));
    let mut prefix = watch_with(&store.client, "b", WatchOptions::new().prefix(true));
    write(&store, "a=1 b1=1 b2=1 a=2 b1=2 b2=2");
    assert_sees(&mut a, "a=1 a=2");
    assert_sees(&mut b, "b1=1 b1=2");
    assert_sees(&mut prefix, "b1=1 b2=1 b1=2 b2=2");
}

#[test]
fn watch_range() {
    let store = Store::empty();
    let mut watcher = watch_with(&store.client, "b", WatchOptions::new().range_end(b"d"));
    write(&store, "a=1 d=1");
    assert_follows(&store, &mut watcher, "b=1 c=1 cz=1");
}

#[test]
fn watch_event_type() {
    let store = Store::empty();
    let (mut watcher, lease) = (watch_key(&store.client, "a"), store.oracle.grant());
    write(&store, "a=1 a=2 -a");
    store.kv().put_with("a", "3", &with_lease(lease)).wait().expect("a put");
    store.oracle.revoke(lease);
    let events = next_events(&mut watcher, 5);
    assert_eq!(shown(&events), "a=1 a=2 -a a=3 -a");
    assert_eq!(events.iter().map(|event| event.kv.version()).collect::<Vec<_>>(), [1, 2, 0, 1, 0]);
    assert_eq!(events[3].kv.lease(), Some(lease));
}

#[test]
fn watch_with_filter() {
    let store = Store::empty();
    let mut deletes = watch_with(&store.client, "a", WatchOptions::new().skip_puts(true));
    let mut puts = watch_with(&store.client, "a", WatchOptions::new().skip_deletes(true));
    write(&store, "a=1 -a a=2 -a");
    assert_sees(&mut deletes, "-a -a");
    assert_sees(&mut puts, "a=1 a=2");
}

#[test]
fn watch_mixed_prev_kv_on_same_key_separate_streams() {
    let store = Store::with(&["a"]);
    let other = client_of(&store.server);
    let watchers = [(&store.client, true), (&store.client, false), (&other, false), (&other, true)]
        .map(|(client, prev_kv)| (watch_with(client, "a", WatchOptions::new().prev_kv(prev_kv)), prev_kv));
    write(&store, "a=new -a");
    for (mut watcher, prev_kv) in watchers {
        let previous: Vec<_> =
            next_events(&mut watcher, 2).into_iter().map(|event| event.prev_kv.map(|kv| kv.value().to_vec())).collect();
        assert_eq!(previous, [b"old", b"new"].map(|value| prev_kv.then(|| value.to_vec())));
    }
}

#[test]
fn watch_compact_revision() {
    let store = Store::empty();
    let revision = write(&store, "a=1 a=2 a=3");
    store.kv().compact_physically(revision).wait().expect("a compaction");
    let mut watcher = store.kv().watch_with("a", &WatchOptions::new().after_revision(store.base)).expect("a watcher");
    for _ in 0..2 {
        assert_eq!(refused(next(&mut watcher), ApiCode::COMPACTED).api_index(), Some(revision.cast_unsigned() - 1));
    }
    assert_sees(&mut watch_with(&store.client, "a", WatchOptions::new().after_revision(revision - 1)), "a=3");
}

#[test]
fn v3_watch_from_current_revision() {
    let store = Store::with(&["a"]);
    let mut key = watch_key(&store.client, "a");
    let [mut prefix, mut all] =
        ["a", ""].map(|prefix| watch_with(&store.client, prefix, WatchOptions::new().prefix(true)));
    assert_follows(&store, &mut all, "b=1 ab=1 a=1 a=2");
    assert_sees(&mut prefix, "ab=1 a=1 a=2");
    let current = store.kv().get("a").wait().expect("a get");
    assert_eq!(all_stored(&current.kvs), [to_stored(&next_events(&mut key, 2)[1].kv)]);
}

#[test]
fn v3_watch_future_revision() {
    let store = Store::empty();
    let mut watcher =
        store.kv().watch_with("a", &WatchOptions::new().after_revision(store.base + 1)).expect("a watcher");
    refused(next(&mut watcher), ApiCode::FUTURE_REVISION);
}

#[test]
fn v3_watch_wrong_range() {
    let store = Store::empty();
    let until = |end: &'static [u8]| WatchOptions::new().range_end(end);
    for end in [b"a", b"b"] {
        invalid(store.kv().watch_with("b", &until(end)), "range");
    }
    assert_follows(&store, &mut watch_with(&store.client, "b", until(b"\0")), "z=1");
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
    for (before, mut watcher, after) in watchers {
        let mut revisions = Vec::new();
        while revisions.last() != Some(&last) {
            revisions.extend(next_batch(&mut watcher).events.iter().map(|event| event.kv.mod_revision()));
        }
        assert!((before + 1..=after + 1).contains(&revisions[0]), "made from {before} to {after}: {revisions:?}");
        assert_eq!(revisions, Vec::from_iter(revisions[0]..=last));
    }
}

#[test]
fn v3_watch_empty_key() {
    let store = Store::empty();
    assert_follows(&store, &mut watch_key(&store.client, "a"), "a=");
}

/// Watchers of one prefix each get a transaction as one batch. Those that start in the past are "unsynced" in etcd.
fn each_gets_a_transaction(clients: usize, watchers_each: usize, start_in_the_past: bool) {
    let store = Store::with(&["other"]);
    let mut options = WatchOptions::new().prefix(true);
    if start_in_the_past {
        options = options.after_revision(store.base);
    }
    let clients: Vec<_> = (0..clients).map(|_| client_of(&store.server)).collect();
    let readers = clients.iter().flat_map(|client| std::iter::repeat_n(client, watchers_each));
    let watchers: Vec<_> = readers.map(|client| watch_with(client, "a", options.clone())).collect();
    store.kv().commit(&Txn::new().put("a2", "").put("b", "").put("a1", "")).wait().expect("a commit");
    for mut watcher in watchers {
        assert_eq!(shown(&next_batch(&mut watcher).events), "a2= a1=");
    }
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
    let mut watcher = watch_with(&store.client, "a", WatchOptions::new().prefix(true).after_revision(store.base));
    write(&store, "a1=new a2=new");
    assert_sees(&mut watcher, "a1=old a2=old a1=new a2=new");
}

/// etcd sends the ten revisions as one response, in fragments of at most 2 MiB.
fn ten_megabytes_arrive(max_response_bytes: i64) {
    let (store, value) = (Store::empty(), vec![b'x'; 1 << 20]);
    (0..10).for_each(|_| drop(store.kv().put("a", &value).wait().expect("a put")));
    let client =
        Client::new(config(&store.server).set("max_response_bytes", max_response_bytes.to_string())).expect("a client");
    let mut watcher = client.kv().watch_with("a", &WatchOptions::new().after_revision(store.base)).expect("a watcher");
    let mut events = Vec::new();
    wait_until("all ten events", || {
        match next(&mut watcher) {
            Ok(batch) => events.extend(batch.events),
            // A busy etcd does not split events that are ready before it has confirmed the watch.
            Err(failure) => assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}"),
        }
        events.len() == 10
    });
    assert!(events.iter().zip(1..).all(|(event, version)| event.kv.version() == version && event.kv.value() == value));
}

#[test]
fn watch_fragment_enable() {
    ten_megabytes_arrive(64 << 20);
}

#[test]
fn watch_fragment_enable_with_grpc_limit() {
    ten_megabytes_arrive(3 << 19);
}
