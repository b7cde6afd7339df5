//! What the options put into a batch.

use etcd_client::kv::{Txn, WatchOptions};
use etcd_client::{Client, Protocol};
use etcd_test_support::GrpcProxy;
use etcd_test_support::oracle::Stored;

use super::{assert_state, next_batch, next_events, ready, text};
use crate::kv::comparable::to_stored;
use crate::kv::store::{Store, config_at, invalid, v3_only, with_lease};

#[test]
fn each_watcher_gets_its_part_of_a_transaction_in_one_batch() {
    let store = Store::with(&["a", "b1"]);
    let cases = [
        ("b", WatchOptions::new(), "b=2"),
        ("b", WatchOptions::new().prefix(true), "b=2 -b1"),
        ("b", WatchOptions::new().from_key(true), "c= b=2 -b1"),
        ("", WatchOptions::new().range_end(b"b1"), "a=1 b=2"),
        ("", WatchOptions::new().prefix(true).skip_puts(true), "-b1"),
        ("", WatchOptions::new().prefix(true).skip_deletes(true), "c= a=1 b=2"),
    ];
    let watchers = cases.map(|(key, options, expected)| (ready(&store.client, key, options), expected));
    let txn = Txn::new().put("c", "").put("a", "1").put("b", "2").delete("b1");
    let revision = store.kv().commit(&txn).wait().expect("a commit").header.revision;
    for (mut watcher, expected) in watchers {
        assert_eq!(watcher.revision(), Some(revision - 1), "the batch is not delivered yet");
        let batch = next_batch(&mut watcher);
        assert_eq!((batch.is_state, batch.revision, &*text(&batch.events)), (false, revision, expected));
        assert_eq!(watcher.revision(), Some(revision));
    }
}

#[test]
fn events_have_all_fields_and_previous_values_only_on_request() {
    let store = Store::empty();
    store.kv().put_with("k", b"\0\xff", &with_lease(store.oracle.grant())).wait().expect("a put");
    let stored = to_stored(&store.kv().get("k").wait().expect("a get").kvs[0]);
    let mod_revision = store.kv().delete("k").wait().expect("a delete").header.revision;
    for prev_kv in [true, false] {
        let events = next_events(
            &mut ready(&store.client, "k", WatchOptions::new().prev_kv(prev_kv).after_revision(store.base)),
            2,
        );
        assert_eq!(to_stored(&events[0].kv), stored);
        assert!(events[0].prev_kv.is_none());
        let deleted =
            Stored { key: "k".into(), value: Vec::new(), version: 0, create_revision: 0, mod_revision, lease: 0 };
        assert_eq!(to_stored(&events[1].kv), deleted);
        assert_eq!(events[1].prev_kv.as_ref().map(to_stored), prev_kv.then(|| stored.clone()));
    }
}

#[test]
fn a_state_comes_first_even_if_it_is_empty_but_not_where_the_history_suffices() {
    let store = Store::with(&["b", "a"]);
    let options = WatchOptions::new().prefix(true).state(true);
    let mut all = ready(&store.client, "", options.clone());
    let mut none = ready(&store.client, "c", options.clone());
    store.oracle.put("c", "new");
    assert_eq!(all.revision(), None);
    assert_state(&mut all, "a=old b=old");
    assert_state(&mut none, "");
    assert_eq!([all.revision(), none.revision()], [Some(store.base + 2); 2]);
    for mut watcher in [all, none, ready(&store.client, "", options.after_revision(store.base + 2))] {
        let batch = next_batch(&mut watcher);
        assert_eq!((batch.is_state, &*text(&batch.events)), (false, "c=new"));
    }
}

#[test]
fn a_state_and_its_changes_have_no_gap_while_a_key_is_written() {
    let store = Store::with(&["k"]);
    let client = &store.client;
    std::thread::scope(|scope| {
        scope.spawn(|| (1..100).for_each(|_| drop(client.kv().put("k", "").wait().expect("a put"))));
        for mut watcher in [(); 10].map(|()| ready(client, "k", WatchOptions::new().state(true))) {
            let first = next_batch(&mut watcher).events[0].kv.version();
            assert!(
                next_events(&mut watcher, 100 - first as usize)
                    .iter()
                    .map(|event| event.kv.version())
                    .eq(first + 1..=100)
            );
        }
    });
}

#[test]
fn a_namespace_bounds_the_watch_and_is_not_in_its_keys() {
    let store = Store::with(&["m", "n/", "n/a", "o"]);
    let options = WatchOptions::new().from_key(true).prev_kv(true).state(true);
    let mut watcher = ready(&store.in_namespace("n/"), "", options);
    assert_state(&mut watcher, "a=old");
    store.oracle.clear();
    let events = next_batch(&mut watcher).events;
    assert_eq!(text(&events), "-a");
    assert_eq!(events[0].prev_kv.as_ref().expect("a previous value").key(), b"a");
}

// The proxy merges the two watches, and reports no revision to the second.
#[test]
fn watchers_speak_v3_through_a_grpc_proxy_whatever_the_protocol_of_the_client() {
    let server = v3_only().plain().without_auth().start();
    let (proxy, oracle) = (GrpcProxy::of(&server), server.oracle().v3());
    let client = Client::new(config_at(proxy.endpoint()).protocol(Protocol::V2)).expect("a client");
    let revision = oracle.put("k", "old");
    let watchers = [(); 2].map(|()| ready(&client, "k", WatchOptions::new()));
    oracle.put("k", "new");
    for mut watcher in watchers {
        assert_eq!((watcher.revision(), &*text(&next_batch(&mut watcher).events)), (Some(revision), "k=new"));
    }
}

#[test]
fn invalid_options_are_named() {
    let store = Store::empty();
    for (key, options, name) in [
        ("", WatchOptions::new(), "key"),
        ("k", WatchOptions::new().range_end(b"k"), "range_end()"),
        ("k", WatchOptions::new().after_revision(0), "after_revision"),
        ("k", WatchOptions::new().after_revision(-1), "after_revision"),
        ("k", WatchOptions::new().prefix(true).from_key(true), "from_key()"),
    ] {
        invalid(store.kv().watch_with(key, &options), name);
    }
}
