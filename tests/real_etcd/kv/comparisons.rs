//! The comparisons of a transaction.

use etcd_test_harness::Txn;
use etcd_test_harness::capi::kv::arguments::*;

use crate::kv::store::{Store, with_lease};

/// The operators with which the transaction succeeds.
fn holding(store: &Store, txn: impl Fn(i32) -> Txn) -> Vec<&'static str> {
    let operators = [(ETCD_EQUAL, "="), (ETCD_GREATER, ">"), (ETCD_LESS, "<"), (ETCD_NOT_EQUAL, "!=")];
    let holds = |compare| store.kv().commit(&txn(compare)).expect("a commit").succeeded;
    operators.into_iter().filter(|(compare, _)| holds(*compare)).map(|(_, name)| name).collect()
}

#[test]
fn each_number_compares_with_each_operator_and_is_0_for_a_missing_key() {
    let store = Store::with(&["other", "a"]);
    let lease = store.oracle.grant();
    store.kv().put_with("a", "", &with_lease(lease)).expect("a put");
    for (field, actual) in [
        (ETCD_KV_VERSION, 2),
        (ETCD_KV_CREATE_REVISION, store.base + 2),
        (ETCD_KV_MOD_REVISION, store.base + 3),
        (ETCD_KV_LEASE, lease),
    ] {
        let against = |key, number| holding(&store, |compare| Txn::new().if_field(key, field, compare, number));
        assert_eq!(against("a", actual - 1), [">", "!="], "field {field}");
        assert_eq!(against("a", actual), ["="], "field {field}");
        assert_eq!(against("a", actual + 1), ["<", "!="], "field {field}");
        assert_eq!(against("missing", 0), ["="], "field {field}");
    }
}

#[test]
fn values_compare_as_bytes_and_never_for_a_missing_key() {
    let store = Store::with(&["a"]);
    let against = |key, value| holding(&store, |compare| Txn::new().if_value(key, compare, value));
    assert_eq!(against("a", ""), [">", "!="]);
    assert_eq!(against("a", "old"), ["="]);
    assert_eq!(against("a", "old\0"), ["<", "!="]);
    assert!(against("missing", "").is_empty() && against("missing", "old").is_empty());
}

#[test]
fn a_comparison_of_a_range_holds_if_it_holds_for_each_key() {
    let store = Store::with(&["a", "b", "bb", "bb"]);
    let range = |key, end| holding(&store, |compare| Txn::new().if_range(key, end, ETCD_KV_VERSION, compare, 1));
    let prefix = |key| holding(&store, |compare| Txn::new().if_prefix(key, ETCD_KV_VERSION, compare, 1));
    for all_of_version_1 in [range("a", "bb"), range("", "bb"), range("b", ""), prefix("a")] {
        assert_eq!(all_of_version_1, ["="]);
    }
    for mixed in [range("a", "c"), range("a", "\0"), prefix("b"), prefix("")] {
        assert!(mixed.is_empty(), "{mixed:?}");
    }
    assert_eq!(prefix("missing"), ["<", "!="]);
}

#[test]
fn all_comparisons_must_hold() {
    let store = Store::with(&["a"]);
    let exists = |txn: Txn| txn.if_field("a", ETCD_KV_VERSION, ETCD_GREATER, 0);
    assert_eq!(holding(&store, |compare| exists(exists(Txn::new()).if_value("a", compare, "old"))), ["="]);
}

#[test]
fn a_comparison_of_values_must_hold_for_every_key_of_a_range_that_has_any() {
    let store = Store::with(&["p/a", "p/b"]);
    store.oracle.put("p/c", "other");
    let holds = |prefix, compare, value| {
        store.kv().commit(&Txn::new().if_prefix_value(prefix, compare, value)).expect("a commit").succeeded
    };
    let found = [holds("p/", ETCD_GREATER, "o"), holds("p/", ETCD_EQUAL, "old"), holds("q/", ETCD_NOT_EQUAL, "old")];
    assert_eq!(found, [true, false, false]);
}
