//! Puts, deletes, and compare-and-swap in one call.

use std::thread;

use etcd_client::ErrorKind;
use etcd_client::kv::{DeleteOptions, PutOptions, Txn};
use etcd_test_clients::{KeysText, ValueText};

use crate::kv::comparable::all_stored;
use crate::kv::store::{Store, if_revision, invalid, not_applied};

fn delete_if(revision: i64) -> DeleteOptions {
    DeleteOptions::new().prev_revision(revision)
}

#[test]
fn a_put_returns_its_revision_and_the_previous_key_value_only_on_request() {
    let store = Store::with(&["a"]);
    let response = store.kv().put("a", "1").wait().expect("a put");
    let revision = store.oracle.all()[0].mod_revision;
    assert_eq!((response.header.revision, response.prev_kv.is_none()), (revision, true));
    let previous = store.kv().get("a").wait().expect("a get");
    let prev_kv = PutOptions::new().prev_kv(true);
    let replaced = store.kv().put_with("a", "2", &prev_kv).wait().expect("a put").prev_kv;
    assert_eq!(all_stored(replaced.as_slice()), all_stored(&previous.kvs));
    assert!(store.kv().put_with("b", "3", &prev_kv).wait().expect("a put").prev_kv.is_none());
    assert_eq!(store.content(), "a=2 b=3");
}

#[test]
fn a_delete_counts_its_keys_and_returns_them_only_on_request() {
    for (options, deleted, left) in [
        (DeleteOptions::new(), &["b"][..], "a=old bb=old c=old"),
        (DeleteOptions::new().prefix(true), &["b", "bb"], "a=old c=old"),
        (DeleteOptions::new().range_end(b"c"), &["b", "bb"], "a=old c=old"),
        (DeleteOptions::new().from_key(true), &["b", "bb", "c"], "a=old"),
    ] {
        for prev_kv in [false, true] {
            let store = Store::with(&["a", "b", "bb", "c"]);
            let response = store.kv().delete_with("b", &options.clone().prev_kv(prev_kv)).wait().expect("a delete");
            assert_eq!((response.deleted, response.header.revision), (deleted.len() as i64, store.base + 5));
            assert_eq!(response.prev_kvs.keys_text(), if prev_kv { deleted } else { &[] });
            assert_eq!(store.content(), left);
        }
    }
}

#[test]
fn the_empty_prefix_deletes_nothing_and_from_key_deletes_everything() {
    let store = Store::with(&["\0", "a"]);
    invalid(store.kv().delete_with("", &DeleteOptions::new().prefix(true)).wait(), "from_key");
    invalid(store.kv().commit(&Txn::new().delete_with("", &DeleteOptions::new().prefix(true))).wait(), "from_key");
    invalid(store.in_namespace("a").kv().delete_with("", &DeleteOptions::new().prefix(true)).wait(), "from_key");
    assert_eq!(store.kv().delete_with("", &DeleteOptions::new().from_key(true)).wait().expect("a delete").deleted, 2);
}

#[test]
fn a_swap_at_the_current_revision_answers_like_a_plain_write() {
    let store = Store::empty();
    let assert_deletes = |if_revision, deleted, revision| {
        let response = store.kv().delete_with("a", &delete_if(if_revision)).wait().expect("a delete");
        assert_eq!((response.deleted, response.header.revision, response.prev_kvs.len()), (deleted, revision, 0));
    };
    assert_deletes(0, 0, store.base);
    let created = store.kv().put_with("a", "1", &if_revision(0)).wait().expect("a put");
    assert_eq!((created.header.revision, created.prev_kv.is_none()), (store.base + 1, true));
    let swapped = store.kv().put_with("a", "2", &if_revision(store.base + 1).prev_kv(true)).wait();
    let previous = swapped.expect("a swap").prev_kv.expect("the previous value");
    assert_eq!((previous.value_text(), store.content().as_str()), ("1", "a=2"));
    assert_deletes(store.base + 2, 1, store.base + 3);
}

#[test]
fn a_swap_at_another_revision_fails_with_the_current_state() {
    let store = Store::with(&["a", "a", "other"]);
    for (key, revision) in [("a", 0), ("a", store.base + 1), ("a", store.base + 3), ("missing", store.base + 2)] {
        let current = store.kv().get(key).wait().expect("a get").kvs;
        let put = store.kv().put_with(key, "new", &if_revision(revision)).wait();
        for result in [put.map(drop), store.kv().delete_with(key, &delete_if(revision)).wait().map(drop)] {
            let failure = not_applied(result, ErrorKind::Condition);
            assert_eq!(all_stored(failure.kv().as_slice()), all_stored(&current));
            assert_eq!(failure.api_index(), Some(store.base.cast_unsigned() + 3));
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
        while let result @ Err(_) = kv.put_with("counter", [number + 1], &if_revision(revision)).wait() {
            let current = not_applied(result, ErrorKind::Condition).kv().expect("the counter");
            (number, revision) = (current.value()[0], current.mod_revision());
        }
    };
    thread::scope(|scope| {
        for _ in 0..8 {
            scope.spawn(|| (0..5).for_each(|_| increment()));
        }
    });
    assert_eq!(store.oracle.all()[0].value, [40]);
}
