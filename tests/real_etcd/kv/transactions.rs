//! The branches of a transaction, and the parts of its response.

use etcd_client::ApiCode;
use etcd_client::kv::{Compare, GetOptions, OpResponse, PutOptions, Relation, Txn};
use etcd_test_clients::ValueText;

use crate::kv::store::{Store, at_revision, puts, refused, with_lease};

#[test]
fn operations_run_in_order_at_one_revision_and_each_has_a_part() {
    let store = Store::with(&["a", "b"]);
    let prev_kv = PutOptions::new().prev_kv(true);
    let first = GetOptions::new().prefix(true).limit(1);
    let txn = Txn::new().get_with("", &first).put_with("a", "new", &prev_kv).delete("b").get_with("", &first);
    let response = store.kv().commit(&txn).wait().expect("a commit");
    assert_eq!((response.succeeded, response.header.revision), (true, store.base + 3));
    let [OpResponse::Get(before), OpResponse::Put(put), OpResponse::Delete(delete), OpResponse::Get(after)] =
        &response.responses[..]
    else {
        panic!("four parts: {response:?}")
    };
    assert_eq!((before.value_text(), before.count, before.more), ("old", 2, true));
    let previous = put.prev_kv.as_ref().expect("the previous value");
    assert_eq!((previous.value_text(), put.header.revision), ("old", response.header.revision));
    assert_eq!((delete.deleted, delete.header.revision), (1, response.header.revision));
    assert_eq!((after.value_text(), after.count, after.more), ("new", 1, false));
    assert_eq!(store.content(), "a=new");
}

#[test]
fn a_transaction_can_be_committed_again_and_then_take_its_other_branch() {
    let store = Store::empty();
    let txn =
        Txn::new().when(Compare::value("a", Relation::Equal, "1")).delete("a").put("b", "2").otherwise().put("a", "1");
    for expected in [(false, 1, "a=1"), (true, 2, "b=2"), (false, 1, "a=1 b=2")] {
        let response = store.kv().commit(&txn).wait().expect("a commit");
        assert_eq!((response.succeeded, response.responses.len(), store.content().as_str()), expected);
    }
}

#[test]
fn an_empty_transaction_succeeds() {
    let store = Store::empty();
    let response = store.kv().commit(&Txn::new()).wait().expect("a commit");
    assert_eq!((response.succeeded, response.header.revision, response.responses.len()), (true, store.base, 0));
}

#[test]
fn a_nested_transaction_is_copied_and_has_its_own_result() {
    let store = Store::empty();
    let nested = Txn::new().when(Compare::value("a", Relation::Equal, "never")).otherwise().put("a", "1");
    let txn = Txn::new().nested(&nested);
    drop(nested.put("later", "2"));
    let response = store.kv().commit(&txn).wait().expect("a commit");
    let OpResponse::Txn(part) = &response.responses[0] else { panic!("{response:?}") };
    assert_eq!(
        (response.succeeded, part.succeeded, part.responses.len(), part.header.revision),
        (true, false, 1, store.base + 1)
    );
    assert_eq!(store.content(), "a=1");
}

#[test]
fn a_future_commits_the_transaction_as_it_was_at_the_call() {
    let store = Store::empty();
    let txn = Txn::new().put("a", "1");
    let future = store.kv().commit(&txn).start();
    drop(txn.put("later", "2"));
    future.wait().expect("a commit");
    assert_eq!(store.content(), "a=1");
}

#[test]
fn one_refused_operation_refuses_all() {
    let store = Store::empty();
    let txn = puts(2).get_with("a", &at_revision(store.base + 9));
    refused(store.kv().commit(&txn).wait(), ApiCode::FUTURE_REVISION);
    refused(store.kv().commit(&puts(2).put_with("a", "", &with_lease(7))).wait(), ApiCode::LEASE_NOT_FOUND);
    assert_eq!(store.content(), "");
}
