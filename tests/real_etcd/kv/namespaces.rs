//! A namespace applies to keys, ranges and comparisons, and responses have keys without it.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{KvDelete, KvGet, KvPut, KvResponse, Txn};

use crate::kv::store::{Store, if_revision, invalid, not_applied};

/// Two keys in the namespace `n/`, and its neighbours.
const KEYS: [&str; 5] = ["a", "n", "n/a", "n/b", "n0"];

#[test]
fn no_range_leaves_the_namespace() {
    let store = Store::with(&KEYS);
    let client = store.in_namespace("n/");
    for options in [KvGet::prefix(), KvGet::from_key(), KvGet::until(b"\0"), KvGet::until(b"\xff")] {
        assert_eq!(client.kv().get_with("", &options).expect("a get").keys(), ["a", "b"]);
        assert_eq!(client.kv().get_with("", &KvGet { after_key: Some(b"a"), ..options }).expect("a get").keys(), ["b"]);
    }
    assert_eq!(client.kv().get_with(b"\xff", &KvGet::prefix()).expect("a get").count, 0);
    let everything = KvDelete { prev_kv: true, ..KvDelete::from_key() };
    assert_eq!(client.kv().delete_with("", &everything).expect("a delete").keys(), ["a", "b"]);
    invalid(client.kv().put("", "1"), "key");
    assert_eq!(store.content(), "a=old n=old n0=old");
}

#[test]
fn it_applies_to_comparisons_and_nested_operations() {
    let store = Store::with(&KEYS);
    let prev_kv = KvPut { prev_kv: true, ..KvPut::default() };
    let nested = Txn::new().if_value("n", ETCD_EQUAL, "old").otherwise().put_with("a", "new", &prev_kv).get("b");
    let txn = Txn::new()
        .if_value("b", ETCD_EQUAL, "old")
        .if_prefix("", ETCD_KV_MOD_REVISION, ETCD_GREATER, store.base + 2)
        .if_range("a", "\0", ETCD_KV_MOD_REVISION, ETCD_LESS, store.base + 5)
        .txn(&nested)
        .delete("b");
    let response = store.in_namespace("n/").kv().commit(&txn).expect("a commit");
    assert_eq!(response.parts[0].parts.iter().flat_map(KvResponse::keys).collect::<Vec<_>>(), ["a", "b"]);
    assert_eq!(store.content(), "a=old n=old n/a=new n0=old");
}

#[test]
fn the_key_in_an_error_has_no_namespace() {
    let store = Store::with(&KEYS);
    let failure = not_applied(store.in_namespace("n/").kv().put_with("b", "", &if_revision(0)), ETCD_ERR_CONDITION);
    assert_eq!(failure.kv.expect("the key").key, b"b");
}

#[test]
fn one_transaction_serves_several_namespaces() {
    let (store, txn) = (Store::empty(), Txn::new().put("a", "1"));
    for namespace in ["n/", "\0", ""] {
        store.in_namespace(namespace).kv().commit(&txn).expect("a commit");
    }
    assert_eq!(store.content(), r"\x00a=1 a=1 n/a=1");
}
