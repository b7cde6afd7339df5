//! The branches of a transaction, and the parts of its response.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{KvGet, KvPut, KvResponse, Txn};

use crate::kv::store::{Store, at_revision, puts, refused, with_lease};

#[test]
fn operations_run_in_order_at_one_revision_and_each_has_a_part() {
    let store = Store::with(&["a", "b"]);
    let prev_kv = KvPut { prev_kv: true, ..KvPut::default() };
    let first = KvGet { limit: 1, ..KvGet::prefix() };
    let txn = Txn::new().get_with("", &first).put_with("a", "new", &prev_kv).delete("b").get_with("", &first);
    let response = store.kv().commit(&txn).expect("a commit");
    assert_eq!((response.succeeded, response.revision, response.kvs.len()), (true, store.base + 3, 0));
    let [before, put, delete, after] = &response.parts[..] else { panic!("four parts: {response:?}") };
    assert_eq!((before.value(), before.count, before.more), ("old", 2, true));
    assert_eq!((put.value(), put.revision), ("old", response.revision));
    assert_eq!((delete.count, delete.revision), (1, response.revision));
    assert_eq!((after.value(), after.count, after.more), ("new", 1, false));
    assert!(response.parts.iter().all(|part| part.succeeded));
    assert_eq!(store.content(), "a=new");
}

#[test]
fn a_transaction_can_be_committed_again_and_then_take_its_other_branch() {
    let store = Store::empty();
    let txn = Txn::new().if_value("a", ETCD_EQUAL, "1").delete("a").put("b", "2").otherwise().put("a", "1");
    for expected in [(false, 1, "a=1"), (true, 2, "b=2"), (false, 1, "a=1 b=2")] {
        let response = store.kv().commit(&txn).expect("a commit");
        assert_eq!((response.succeeded, response.parts.len(), store.content().as_str()), expected);
    }
}

#[test]
fn an_empty_transaction_succeeds() {
    let store = Store::empty();
    let expected = KvResponse { revision: store.base, succeeded: true, ..KvResponse::default() };
    assert_eq!(store.kv().commit(&Txn::new()), Ok(expected));
}

#[test]
fn a_nested_transaction_is_copied_and_has_its_own_result() {
    let store = Store::empty();
    let nested = Txn::new().if_value("a", ETCD_EQUAL, "never").otherwise().put("a", "1");
    let txn = Txn::new().txn(&nested);
    drop(nested.put("later", "2"));
    let response = store.kv().commit(&txn).expect("a commit");
    let part = &response.parts[0];
    assert_eq!((response.succeeded, part.succeeded, part.parts.len(), part.revision), (true, false, 1, store.base + 1));
    assert_eq!(store.content(), "a=1");
}

#[test]
fn a_future_commits_the_transaction_as_it_was_at_the_call() {
    let store = Store::empty();
    let txn = Txn::new().put("a", "1");
    let future = store.kv().commit_async(&txn);
    drop(txn.put("later", "2"));
    future.finish_kv().expect("a commit");
    assert_eq!(store.content(), "a=1");
}

#[test]
fn one_refused_operation_refuses_all() {
    let store = Store::empty();
    let txn = puts(2).get_with("a", &at_revision(store.base + 9));
    refused(store.kv().commit(&txn), ETCD_API_FUTURE_REVISION);
    refused(store.kv().commit(&puts(2).put_with("a", "", &with_lease(7))), ETCD_API_LEASE_NOT_FOUND);
    assert_eq!(store.content(), "");
}
