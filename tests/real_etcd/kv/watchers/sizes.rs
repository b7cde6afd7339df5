//! Many keys, many watchers, large values and slow readers.

use etcd_test_harness::capi::refusal_codes::ETCD_API_REQUEST_TOO_LARGE;
use etcd_test_harness::{KvWatch, Txn};

use super::{ready, text};
use crate::kv::store::{Store, config};

#[test]
fn a_state_of_many_pages_and_the_delete_of_its_keys_are_one_batch_each() {
    let store = Store::empty();
    let keys: Vec<_> = (0..5000).map(|number| format!("{number:05}").into_bytes()).collect();
    for keys in keys.chunks(128) {
        store.kv().commit(&keys.iter().fold(Txn::new(), |txn, key| txn.put(key, [0; 100]))).expect("puts");
    }
    let client = config(&store.server).max_response_bytes(200_000).build();
    let watcher = ready(&client, "", KvWatch::prefix().with_state());
    store.oracle.clear();
    for is_delete in [false, true] {
        let events = watcher.batch().events;
        assert!(events.iter().filter(|event| event.is_delete == is_delete).map(|event| &event.kv.key).eq(&keys));
    }
}

#[test]
fn a_slow_reader_delays_nobody_and_loses_nothing_of_responses_above_the_limit() {
    let store = Store::empty();
    let client = config(&store.server).max_response_bytes(1_500_000).build();
    let [slow, fast] = [(); 2].map(|()| ready(&client, "", KvWatch::prefix()));
    let deletes = ready(&client, "", KvWatch { skip_puts: true, prev_kv: true, ..KvWatch::prefix() });
    for key in 1..=11 {
        let revision = store.kv().put([key], vec![key; 1 << 20]).expect("a put").revision;
        assert_eq!(fast.batch().revision, revision);
    }
    assert!(slow.events(11).iter().map(|event| event.kv.value[0]).eq(1..=11));
    store.oracle.clear();
    assert!(deletes.batch().events.into_iter().map(|event| event.prev_kv.expect("a value").value[0]).eq(1..=11));
}

#[test]
fn waiting_futures_do_not_keep_other_calls_from_running() {
    let store = Store::empty();
    let watch = |_| store.kv().watch("k", &KvWatch::default().after(store.base)).expect("a watcher");
    let watchers: Vec<_> = (0..1000).map(watch).collect();
    let futures: Vec<_> = watchers.iter().map(|watcher| watcher.next_async(None)).collect();
    store.kv().put_async("k", "1", &Default::default()).finish_kv().expect("a put");
    drop(futures);
    assert!(watchers.iter().all(|watcher| text(&watcher.batch().events) == "k=1"));
}

#[test]
fn a_watcher_whose_key_is_too_large_fails_alone() {
    let store = Store::empty();
    let small = ready(&store.client, "k", KvWatch::default());
    let large = store.kv().watch("k".repeat(3 << 20), &KvWatch::default()).expect("a watcher");
    for _ in 0..3 {
        assert_eq!(large.result().expect_err("a refusal").api_code, ETCD_API_REQUEST_TOO_LARGE);
        let revision = store.oracle.put("k", "v");
        assert_eq!(small.batch().revision, revision);
    }
}
