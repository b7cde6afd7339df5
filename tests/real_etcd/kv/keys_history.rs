//! How a watch of the keys API begins over v3: the index to start from, and a watcher that awaits its history.

use std::time::Duration;

use etcd_client::ApiCode;
use etcd_client::keys::{Action, DeleteOptions, Response, SetOptions, WatchOptions, Watcher};
use etcd_test_clients::{PATIENT, text};

use crate::kv::store::{Store, refused};

const SENT_BYTES: &str = "etcd_network_client_grpc_sent_bytes_total";

fn index(store: &Store) -> u64 {
    store.oracle.revision() as u64
}

fn watch(store: &Store, key: &str, after_index: u64) -> Watcher {
    let options = WatchOptions::new().recursive(true).after_index(after_index).await_history(true);
    store.client.keys().watch_with(key, &options).expect("a watcher")
}

fn told(event: &Response) -> (Action, String) {
    (event.action(), text(event.node().expect("a node").key()))
}

/// The server is frozen after `ready`, so the event can only come from the watcher.
fn event_at_hand(store: &Store, key: &str, after_index: u64) -> (Action, String) {
    let mut watcher = watch(store, key, after_index);
    watcher.ready().timeout(PATIENT).wait().expect("ready");
    store.server.stop_process();
    let event = watcher.next().timeout(Duration::from_secs(5)).wait();
    store.server.continue_process();
    told(&event.expect("an event at hand"))
}

#[track_caller]
fn assert_ready_without_an_event(store: &Store, after_index: u64) {
    let mut watcher = watch(store, "/dir", after_index);
    watcher.ready().timeout(PATIENT).wait().expect("ready");
    store.oracle.put("/dir/sentinel", "");
    let event = watcher.next().timeout(PATIENT).wait().expect("an event");
    assert_eq!(told(&event).1, "/dir/sentinel");
}

#[test]
fn a_past_put_is_at_hand_after_ready() {
    let store = Store::with(&["/dir/key"]);
    let start = index(&store);
    store.oracle.put("/other", "");
    store.oracle.put("/dir/key", "new");
    assert_eq!(event_at_hand(&store, "/dir", start), (Action::Set, "/dir/key".into()));
}

#[test]
fn a_past_delete_is_at_hand_after_ready() {
    let store = Store::with(&["/dir/key", "/dir/stays"]);
    let start = index(&store);
    store.oracle.put("/other", "");
    store.client.keys().delete("/dir/key").wait().expect("a delete");
    for watched in ["/dir", "/dir/key"] {
        assert_eq!(event_at_hand(&store, watched, start), (Action::Delete, "/dir/key".into()));
    }
}

#[test]
fn the_past_delete_of_a_directory_without_a_marker_is_at_hand_after_ready() {
    let store = Store::with(&["/dir/a", "/dir/b"]);
    let start = index(&store);
    store.client.keys().delete_with("/dir", &DeleteOptions::new().recursive(true)).wait().expect("a delete");
    assert_eq!(event_at_hand(&store, "/dir", start), (Action::Delete, "/dir/a".into()));
}

#[test]
fn ready_fails_if_the_awaited_history_is_compacted() {
    let store = Store::with(&["/dir/key"]);
    let start = index(&store);
    store.oracle.put("/other", "1");
    let newest = store.oracle.put("/other", "2");
    store.kv().compact(newest).wait().expect("a compaction");
    refused(watch(&store, "/dir", start).ready().timeout(PATIENT).wait(), ApiCode::EVENT_INDEX_CLEARED);
}

#[test]
fn ready_awaits_no_event_if_only_other_keys_have_changed() {
    let store = Store::with(&["/dir/key"]);
    assert_ready_without_an_event(&store, index(&store));
    let start = index(&store);
    store.oracle.put("/directory", "");
    assert_ready_without_an_event(&store, start);
}

#[test]
fn ready_awaits_no_event_for_a_refresh() {
    let store = Store::empty();
    let with_ttl = SetOptions::new().ttl(Duration::from_secs(600));
    store.client.keys().set_with("/dir/key", "value", &with_ttl).wait().expect("a set");
    let start = index(&store);
    let refreshed = store.client.keys().set_with("/dir/key", "", &with_ttl.refresh(true)).wait().expect("a refresh");
    assert!(refreshed.index() > start);
    assert_ready_without_an_event(&store, start);
}

#[test]
fn ready_awaits_no_event_for_a_hidden_key() {
    let store = Store::with(&["/dir/key"]);
    let start = index(&store);
    store.oracle.put("/dir/_hidden", "");
    assert_ready_without_an_event(&store, start);
}

#[test]
fn the_index_for_a_watch_is_that_of_the_store_and_comes_without_keys() {
    const LONG: usize = 50_000;
    let store = Store::with(&[format!("/dir/{}", "k".repeat(LONG)), "/other".into()]);
    let now = index(&store);
    let sent = store.server.metric(SENT_BYTES);
    for key in ["/", "/dir", "/other", "/missing"] {
        for recursive in [false, true] {
            assert_eq!(store.client.keys().watch_index(key, recursive).wait().expect("an index"), now, "{key}");
        }
    }
    let more = store.server.metric(SENT_BYTES) - sent;
    assert!(more < LONG as u64, "etcd has sent {more} bytes");
}
