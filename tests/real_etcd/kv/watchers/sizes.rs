//! Many keys, many watchers, large values and slow readers.

use etcd_client::kv::{EventKind, Txn, WatchOptions};
use etcd_client::{ApiCode, Client};

use super::{next_batch, next_events, next_result, ready, text};
use crate::kv::store::{Store, config};

#[test]
fn a_state_of_many_pages_and_the_delete_of_its_keys_are_one_batch_each() {
    let store = Store::empty();
    let keys: Vec<_> = (0..5000).map(|number| format!("{number:05}").into_bytes()).collect();
    for keys in keys.chunks(128) {
        store.kv().commit(&keys.iter().fold(Txn::new(), |txn, key| txn.put(key, [0; 100]))).wait().expect("puts");
    }
    let client = Client::new(config(&store.server).set("max_response_bytes", "200000")).expect("a client");
    let mut watcher = ready(&client, "", WatchOptions::new().prefix(true).state(true));
    store.oracle.clear();
    for kind in [EventKind::Put, EventKind::Delete] {
        let events = next_batch(&mut watcher).events;
        assert!(events.iter().filter(|event| event.kind == kind).map(|event| event.kv.key()).eq(&keys));
    }
}

#[test]
fn a_slow_reader_delays_nobody_and_loses_nothing_of_responses_above_the_limit() {
    let store = Store::empty();
    let client = Client::new(config(&store.server).set("max_response_bytes", "1500000")).expect("a client");
    let [mut slow, mut fast] = [(); 2].map(|()| ready(&client, "", WatchOptions::new().prefix(true)));
    let mut deletes = ready(&client, "", WatchOptions::new().prefix(true).skip_puts(true).prev_kv(true));
    for key in 1..=11 {
        let revision = store.kv().put([key], vec![key; 1 << 20]).wait().expect("a put").header.revision;
        assert_eq!(next_batch(&mut fast).revision, revision);
    }
    assert!(next_events(&mut slow, 11).iter().map(|event| event.kv.value()[0]).eq(1..=11));
    store.oracle.clear();
    assert!(
        next_batch(&mut deletes).events.into_iter().map(|event| event.prev_kv.expect("a value").value()[0]).eq(1..=11)
    );
}

#[test]
fn waiting_futures_do_not_keep_other_calls_from_running() {
    let store = Store::empty();
    let watch = |_| store.kv().watch_with("k", &WatchOptions::new().after_revision(store.base)).expect("a watcher");
    let mut watchers: Vec<_> = (0..1000).map(watch).collect();
    let futures: Vec<_> = watchers.iter_mut().map(|watcher| watcher.next().start()).collect();
    store.kv().put("k", "1").start().wait().expect("a put");
    drop(futures);
    assert!(watchers.iter_mut().all(|watcher| text(&next_batch(watcher).events) == "k=1"));
}

#[test]
fn a_watcher_whose_key_is_too_large_fails_alone() {
    let store = Store::empty();
    let mut small = ready(&store.client, "k", WatchOptions::new());
    let mut large = store.kv().watch("k".repeat(3 << 20)).expect("a watcher");
    for _ in 0..3 {
        assert_eq!(next_result(&mut large).expect_err("a refusal").api_code(), Some(ApiCode::REQUEST_TOO_LARGE));
        let revision = store.oracle.put("k", "v");
        assert_eq!(next_batch(&mut small).revision, revision);
    }
}
