//! Transactions on a healthy server.

use etcd_test_harness::Txn;
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;

use crate::kv::store::{Store, invalid, puts, refused};

#[test]
fn txn_error() {
    let store = Store::empty();
    refused(store.kv().commit(&Txn::new().put("a", "1").put("a", "2")), ETCD_API_DUPLICATE_KEY);
    refused(store.kv().commit(&puts(138)), ETCD_API_TOO_MANY_OPS);
    assert_eq!(store.content(), "");
}

#[test]
fn txn_success() {
    let store = Store::empty();
    assert!(store.kv().commit(&Txn::new().put("a", "1")).expect("a commit").succeeded);
    assert_eq!(store.content(), "a=1");
}

#[test]
fn txn_compare_range() {
    let store = Store::with(&["a/"]);
    let txn = Txn::new().if_prefix("a/", ETCD_KV_CREATE_REVISION, ETCD_EQUAL, store.base + 1);
    assert!(store.kv().commit(&txn).expect("a commit").succeeded);
    store.oracle.put("a/1", "");
    assert!(!store.kv().commit(&txn).expect("a commit").succeeded);
}

#[test]
fn txn_nested() {
    let store = Store::empty();
    let txn = Txn::new().if_field("a", ETCD_KV_VERSION, ETCD_EQUAL, 0).put("a", "1").txn(&Txn::new().put("b", "2"));
    assert_eq!(store.kv().commit(&txn.otherwise().put("a", "3")).expect("a commit").parts.len(), 2);
    assert_eq!(store.content(), "a=1 b=2");
}

// Differs from Go: a builder call out of order is an error, not a panic.
#[test]
fn txn_panics() {
    let store = Store::empty();
    invalid(store.kv().commit(&puts(1).if_value("a", ETCD_EQUAL, "")), "etcd_kv_txn_if_value");
    invalid(store.kv().commit(&Txn::new().otherwise().if_value("a", ETCD_EQUAL, "")), "etcd_kv_txn_if_value");
    invalid(store.kv().commit(&puts(1).otherwise().otherwise()), "etcd_kv_txn_else");
    assert_eq!(store.content(), "");
}
