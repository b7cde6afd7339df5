//! Transactions on a healthy server.

use etcd_client::ApiCode;
use etcd_client::kv::{Compare, Relation, Txn};

use crate::kv::store::{Store, invalid, puts, refused};

#[test]
fn txn_error() {
    let store = Store::empty();
    refused(store.kv().commit(&Txn::new().put("a", "1").put("a", "2")).wait(), ApiCode::DUPLICATE_KEY);
    refused(store.kv().commit(&puts(138)).wait(), ApiCode::TOO_MANY_OPS);
    assert_eq!(store.content(), "");
}

#[test]
fn txn_success() {
    let store = Store::empty();
    assert!(store.kv().commit(&Txn::new().put("a", "1")).wait().expect("a commit").succeeded);
    assert_eq!(store.content(), "a=1");
}

#[test]
fn txn_compare_range() {
    let store = Store::with(&["a/"]);
    let txn = Txn::new().when(Compare::create_revision("a/", Relation::Equal, store.base + 1).prefix());
    assert!(store.kv().commit(&txn).wait().expect("a commit").succeeded);
    store.oracle.put("a/1", "");
    assert!(!store.kv().commit(&txn).wait().expect("a commit").succeeded);
}

#[test]
fn txn_nested() {
    let store = Store::empty();
    let txn =
        Txn::new().when(Compare::version("a", Relation::Equal, 0)).put("a", "1").nested(&Txn::new().put("b", "2"));
    assert_eq!(store.kv().commit(&txn.otherwise().put("a", "3")).wait().expect("a commit").responses.len(), 2);
    assert_eq!(store.content(), "a=1 b=2");
}

// Differs from Go: a builder call out of order is an error, not a panic.
#[test]
fn txn_panics() {
    let store = Store::empty();
    for too_late in [puts(1), Txn::new().otherwise()] {
        invalid(store.kv().commit(&too_late.when(Compare::value("a", Relation::Equal, ""))).wait(), "Txn::when");
    }
    invalid(store.kv().commit(&puts(1).otherwise().otherwise()).wait(), "Txn::otherwise");
    assert_eq!(store.content(), "");
}
