//! What the options put into a batch.

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_test_harness::{Config, KeyValue, KvWatch, Txn};
use etcd_test_support::GrpcProxy;

use super::{assert_state, ready, text};
use crate::kv::store::{Store, invalid, v3_only, with_lease};

#[test]
fn each_watcher_gets_its_part_of_a_transaction_in_one_batch() {
    let store = Store::with(&["a", "b1"]);
    let cases = [
        ("b", KvWatch::default(), "b=2"),
        ("b", KvWatch::prefix(), "b=2 -b1"),
        ("b", KvWatch { from_key: true, ..KvWatch::default() }, "c= b=2 -b1"),
        ("", KvWatch { range_end: Some(b"b1"), ..KvWatch::default() }, "a=1 b=2"),
        ("", KvWatch { skip_puts: true, ..KvWatch::prefix() }, "-b1"),
        ("", KvWatch { skip_deletes: true, ..KvWatch::prefix() }, "c= a=1 b=2"),
    ];
    let watchers = cases.map(|(key, options, expected)| (ready(&store.client, key, options), expected));
    let txn = Txn::new().put("c", "").put("a", "1").put("b", "2").delete("b1");
    let revision = store.kv().commit(&txn).expect("a commit").revision;
    for (watcher, expected) in watchers {
        assert_eq!(watcher.revision(), revision - 1, "the batch is not delivered yet");
        let batch = watcher.batch();
        assert_eq!((batch.is_state, batch.revision, &*text(&batch.events)), (false, revision, expected));
        assert_eq!(watcher.revision(), revision);
    }
}

#[test]
fn events_have_all_fields_and_previous_values_only_on_request() {
    let store = Store::empty();
    store.kv().put_with("k", b"\0\xff", &with_lease(store.oracle.grant())).expect("a put");
    let stored = store.kv().get("k").expect("a get").kv().clone();
    let mod_revision = store.kv().delete("k").expect("a delete").revision;
    for prev_kv in [true, false] {
        let events = ready(&store.client, "k", KvWatch { prev_kv, ..KvWatch::default() }.after(store.base)).events(2);
        assert_eq!((&events[0].kv, &events[0].prev_kv), (&stored, &None));
        assert_eq!(events[1].kv, KeyValue { key: "k".into(), mod_revision, ..KeyValue::default() });
        assert_eq!(events[1].prev_kv, prev_kv.then(|| stored.clone()));
    }
}

#[test]
fn a_state_comes_first_even_if_it_is_empty_but_not_where_the_history_suffices() {
    let store = Store::with(&["b", "a"]);
    let options = KvWatch::prefix().with_state();
    let (all, none) = (ready(&store.client, "", options), ready(&store.client, "c", options));
    store.oracle.put("c", "new");
    assert_eq!(all.revision(), 0);
    assert_state(&all, "a=old b=old");
    assert_state(&none, "");
    assert_eq!([all.revision(), none.revision()], [store.base + 2; 2]);
    for watcher in [all, none, ready(&store.client, "", options.after(store.base + 2))] {
        let batch = watcher.batch();
        assert_eq!((batch.is_state, &*text(&batch.events)), (false, "c=new"));
    }
}

#[test]
fn a_state_and_its_changes_have_no_gap_while_a_key_is_written() {
    let store = Store::with(&["k"]);
    let client = &store.client;
    std::thread::scope(|scope| {
        scope.spawn(|| (1..100).for_each(|_| drop(client.kv().put("k", "").expect("a put"))));
        for watcher in [(); 10].map(|()| ready(client, "k", KvWatch::default().with_state())) {
            let first = watcher.batch().events[0].kv.version;
            assert!(watcher.events(100 - first as usize).iter().map(|event| event.kv.version).eq(first + 1..=100));
        }
    });
}

#[test]
fn a_namespace_bounds_the_watch_and_is_not_in_its_keys() {
    let store = Store::with(&["m", "n/", "n/a", "o"]);
    let options = KvWatch { from_key: true, prev_kv: true, state: true, ..KvWatch::default() };
    let watcher = ready(&store.in_namespace("n/"), "", options);
    assert_state(&watcher, "a=old");
    store.oracle.clear();
    let events = watcher.batch().events;
    assert_eq!(text(&events), "-a");
    assert_eq!(events[0].prev_kv.as_ref().expect("a previous value").key, b"a");
}

// The proxy merges the two watches, and reports no revision to the second.
#[test]
fn watchers_speak_v3_through_a_grpc_proxy_whatever_the_protocol_of_the_client() {
    let server = v3_only().plain().without_auth().start();
    let (proxy, oracle) = (GrpcProxy::of(&server), server.oracle().v3());
    let client = Config::new(&[proxy.endpoint()]).patient().protocol(ETCD_PROTOCOL_V2).build();
    let revision = oracle.put("k", "old");
    let watchers = [(); 2].map(|()| ready(&client, "k", KvWatch::default()));
    oracle.put("k", "new");
    for watcher in watchers {
        assert_eq!((watcher.revision(), &*text(&watcher.batch().events)), (revision, "k=new"));
    }
}

#[test]
fn invalid_options_are_named() {
    let store = Store::empty();
    for (key, options, name) in [
        ("", KvWatch::default(), "key"),
        ("k", KvWatch { range_end: Some(b"k"), ..KvWatch::default() }, "_set_range_end"),
        ("k", KvWatch::default().after(0), "_set_after_revision"),
        ("k", KvWatch::default().after(-1), "_set_after_revision"),
        ("k", KvWatch { idle_timeout_ms: Some(-1), ..KvWatch::default() }, "_set_idle_timeout_ms"),
        ("k", KvWatch { from_key: true, ..KvWatch::prefix() }, "_set_from_key"),
    ] {
        invalid(store.kv().watch(key, &options), name);
    }
}
