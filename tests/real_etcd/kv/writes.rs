//! Puts, deletes, and compare-and-swap in one call.

use std::thread;

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{KvDelete, KvPut, KvResponse, Txn};

use crate::kv::store::{Store, if_revision, invalid, not_applied};

fn delete_if(revision: i64) -> KvDelete<'static> {
    KvDelete { prev_revision: Some(revision), ..KvDelete::default() }
}

#[test]
fn a_put_returns_its_revision_and_the_previous_key_value_only_on_request() {
    let store = Store::with(&["a"]);
    let response = store.kv().put("a", "1").expect("a put");
    let revision = store.oracle.all()[0].mod_revision;
    assert_eq!(response, KvResponse { revision, succeeded: true, ..KvResponse::default() });
    let (previous, prev_kv) = (store.kv().get("a").expect("a get"), KvPut { prev_kv: true, ..KvPut::default() });
    assert_eq!(store.kv().put_with("a", "2", &prev_kv).expect("a put").kvs, previous.kvs);
    assert_eq!(store.kv().put_with("b", "3", &prev_kv).expect("a put").kvs, []);
    assert_eq!(store.content(), "a=2 b=3");
}

#[test]
fn a_delete_counts_its_keys_and_returns_them_only_on_request() {
    for (options, deleted, left) in [
        (KvDelete::default(), &["b"][..], "a=old bb=old c=old"),
        (KvDelete::prefix(), &["b", "bb"], "a=old c=old"),
        (KvDelete::until(b"c"), &["b", "bb"], "a=old c=old"),
        (KvDelete::from_key(), &["b", "bb", "c"], "a=old"),
    ] {
        for prev_kv in [false, true] {
            let store = Store::with(&["a", "b", "bb", "c"]);
            let response = store.kv().delete_with("b", &KvDelete { prev_kv, ..options }).expect("a delete");
            assert_eq!((response.count, response.revision), (deleted.len() as i64, store.base + 5));
            assert_eq!(response.keys(), if prev_kv { deleted } else { &[] });
            assert_eq!(store.content(), left);
        }
    }
}

#[test]
fn the_empty_prefix_deletes_nothing_and_from_key_deletes_everything() {
    let store = Store::with(&["\0", "a"]);
    invalid(store.kv().delete_with("", &KvDelete::prefix()), "from_key");
    invalid(store.kv().commit(&Txn::new().delete_with("", &KvDelete::prefix())), "from_key");
    invalid(store.in_namespace("a").kv().delete_with("", &KvDelete::prefix()), "from_key");
    assert_eq!(store.kv().delete_with("", &KvDelete::from_key()).expect("a delete").count, 2);
}

#[test]
fn a_swap_at_the_current_revision_answers_like_a_plain_write() {
    let store = Store::empty();
    let done = |writes| KvResponse { revision: store.base + writes, succeeded: true, ..KvResponse::default() };
    assert_eq!(store.kv().delete_with("a", &delete_if(0)), Ok(done(0)));
    assert_eq!(store.kv().put_with("a", "1", &if_revision(0)), Ok(done(1)));
    let swapped = store.kv().put_with("a", "2", &KvPut { prev_kv: true, ..if_revision(store.base + 1) });
    assert_eq!((swapped.expect("a swap").value(), store.content().as_str()), ("1", "a=2"));
    assert_eq!(store.kv().delete_with("a", &delete_if(store.base + 2)), Ok(KvResponse { count: 1, ..done(3) }));
}

#[test]
fn a_swap_at_another_revision_fails_with_the_current_state() {
    let store = Store::with(&["a", "a", "other"]);
    for (key, revision) in [("a", 0), ("a", store.base + 1), ("a", store.base + 3), ("missing", store.base + 2)] {
        let current = store.kv().get(key).expect("a get").kvs;
        let put = store.kv().put_with(key, "new", &if_revision(revision));
        for result in [put, store.kv().delete_with(key, &delete_if(revision))] {
            let failure = not_applied(result, ETCD_ERR_CONDITION);
            assert_eq!((failure.kv.as_deref(), failure.api_index as i64), (current.first(), store.base + 3));
        }
    }
    assert_eq!(store.content(), "a=old other=old");
}

#[test]
fn threads_that_count_by_swaps_lose_no_increment() {
    let store = Store::empty();
    let kv = store.kv();
    let increment = || {
        let (mut number, mut revision) = (0, 0);
        while let result @ Err(_) = kv.put_with("counter", [number + 1], &if_revision(revision)) {
            let current = not_applied(result, ETCD_ERR_CONDITION).kv.expect("the counter");
            (number, revision) = (current.value[0], current.mod_revision);
        }
    };
    thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(|| (0..5).for_each(|_| increment()));
        }
    });
    assert_eq!(store.oracle.all()[0].value, [40]);
}
