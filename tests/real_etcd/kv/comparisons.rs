//! The comparisons of a transaction.

use etcd_client::kv::{Compare, Relation, Txn};

use crate::kv::store::{Store, with_lease};

/// The operators with which the transaction succeeds.
fn holding(store: &Store, txn: impl Fn(Relation) -> Txn) -> Vec<&'static str> {
    let operators =
        [(Relation::Equal, "="), (Relation::Greater, ">"), (Relation::Less, "<"), (Relation::NotEqual, "!=")];
    let holds = |compare| store.kv().commit(&txn(compare)).wait().expect("a commit").succeeded;
    operators.into_iter().filter(|(compare, _)| holds(*compare)).map(|(_, name)| name).collect()
}

#[test]
fn each_number_compares_with_each_operator_and_is_0_for_a_missing_key() {
    let store = Store::with(&["other", "a"]);
    let lease = store.oracle.grant();
    store.kv().put_with("a", "", &with_lease(lease)).wait().expect("a put");
    type Field = fn(&'static str, Relation, i64) -> Compare;
    let fields: [(&str, Field, i64); 4] = [
        ("version", Compare::version, 2),
        ("create_revision", Compare::create_revision, store.base + 2),
        ("mod_revision", Compare::mod_revision, store.base + 3),
        ("lease", Compare::lease, lease),
    ];
    for (name, field, actual) in fields {
        let against = |key, number| holding(&store, |compare| Txn::new().when(field(key, compare, number)));
        assert_eq!(against("a", actual - 1), [">", "!="], "{name}");
        assert_eq!(against("a", actual), ["="], "{name}");
        assert_eq!(against("a", actual + 1), ["<", "!="], "{name}");
        assert_eq!(against("missing", 0), ["="], "{name}");
    }
}

#[test]
fn values_compare_as_bytes_and_never_for_a_missing_key() {
    let store = Store::with(&["a"]);
    let against = |key, value| holding(&store, |compare| Txn::new().when(Compare::value(key, compare, value)));
    assert_eq!(against("a", ""), [">", "!="]);
    assert_eq!(against("a", "old"), ["="]);
    assert_eq!(against("a", "old\0"), ["<", "!="]);
    assert!(against("missing", "").is_empty() && against("missing", "old").is_empty());
}

#[test]
fn a_comparison_of_a_range_holds_if_it_holds_for_each_key() {
    let store = Store::with(&["a", "b", "bb", "bb"]);
    let range = |key, end| holding(&store, |compare| Txn::new().when(Compare::version(key, compare, 1).range_end(end)));
    let prefix = |key| holding(&store, |compare| Txn::new().when(Compare::version(key, compare, 1).prefix()));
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
    let exists = |txn: Txn| txn.when(Compare::version("a", Relation::Greater, 0));
    assert_eq!(holding(&store, |compare| exists(exists(Txn::new()).when(Compare::value("a", compare, "old")))), ["="]);
}

#[test]
fn a_comparison_of_values_must_hold_for_every_key_of_a_range_that_has_any() {
    let store = Store::with(&["p/a", "p/b"]);
    store.oracle.put("p/c", "other");
    let holds = |prefix, compare, value| {
        store
            .kv()
            .commit(&Txn::new().when(Compare::value(prefix, compare, value).prefix()))
            .wait()
            .expect("a commit")
            .succeeded
    };
    let found = [
        holds("p/", Relation::Greater, "o"),
        holds("p/", Relation::Equal, "old"),
        holds("q/", Relation::NotEqual, "old"),
    ];
    assert_eq!(found, [true, false, false]);
}
