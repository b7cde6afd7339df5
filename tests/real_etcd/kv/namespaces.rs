//! A namespace applies to keys, ranges and comparisons, and responses have keys without it.

use etcd_client::ErrorKind;
use etcd_client::kv::{Compare, DeleteOptions, GetOptions, OpResponse, PutOptions, Relation, Txn};
use etcd_test_clients::KeysText;

use crate::kv::store::{Store, if_revision, invalid, not_applied};

/// Two keys in the namespace `n/`, and its neighbours.
const KEYS: [&str; 5] = ["a", "n", "n/a", "n/b", "n0"];

#[test]
fn no_range_leaves_the_namespace() {
    let store = Store::with(&KEYS);
    let client = store.in_namespace("n/");
    for options in [
        GetOptions::new().prefix(true),
        GetOptions::new().from_key(true),
        GetOptions::new().range_end(b"\0"),
        GetOptions::new().range_end(b"\xff"),
    ] {
        assert_eq!(client.kv().get_with("", &options).wait().expect("a get").kvs.keys_text(), ["a", "b"]);
        assert_eq!(client.kv().get_with("", &options.after_key(b"a")).wait().expect("a get").kvs.keys_text(), ["b"]);
    }
    assert_eq!(client.kv().get_with(b"\xff", &GetOptions::new().prefix(true)).wait().expect("a get").count, 0);
    let everything = DeleteOptions::new().from_key(true).prev_kv(true);
    assert_eq!(client.kv().delete_with("", &everything).wait().expect("a delete").prev_kvs.keys_text(), ["a", "b"]);
    invalid(client.kv().put("", "1").wait(), "key");
    assert_eq!(store.content(), "a=old n=old n0=old");
}

#[test]
fn it_applies_to_comparisons_and_nested_operations() {
    let store = Store::with(&KEYS);
    let prev_kv = PutOptions::new().prev_kv(true);
    let nested = Txn::new()
        .when(Compare::value("n", Relation::Equal, "old"))
        .otherwise()
        .put_with("a", "new", &prev_kv)
        .get("b");
    let txn = Txn::new()
        .when(Compare::value("b", Relation::Equal, "old"))
        .when(Compare::mod_revision("", Relation::Greater, store.base + 2).prefix())
        .when(Compare::mod_revision("a", Relation::Less, store.base + 5).range_end("\0"))
        .nested(&nested)
        .delete("b");
    let response = store.in_namespace("n/").kv().commit(&txn).wait().expect("a commit");
    let OpResponse::Txn(nested) = &response.responses[0] else { panic!("{response:?}") };
    let [OpResponse::Put(put), OpResponse::Get(get)] = &nested.responses[..] else { panic!("{nested:?}") };
    assert_eq!(put.prev_kv.as_slice().keys_text(), ["a"]);
    assert_eq!(get.kvs.keys_text(), ["b"]);
    assert_eq!(store.content(), "a=old n=old n/a=new n0=old");
}

#[test]
fn the_key_in_an_error_has_no_namespace() {
    let store = Store::with(&KEYS);
    let failure =
        not_applied(store.in_namespace("n/").kv().put_with("b", "", &if_revision(0)).wait(), ErrorKind::Condition);
    assert_eq!(failure.kv().expect("the key").key(), b"b");
}

#[test]
fn one_transaction_serves_several_namespaces() {
    let (store, txn) = (Store::empty(), Txn::new().put("a", "1"));
    for namespace in ["n/", "\0", ""] {
        store.in_namespace(namespace).kv().commit(&txn).wait().expect("a commit");
    }
    assert_eq!(store.content(), r"\x00a=1 a=1 n/a=1");
}
