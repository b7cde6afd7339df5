//! Gets, with each option.

use etcd_client::ApiCode;
use etcd_client::kv::{GetOptions, SortField};
use etcd_test_clients::{KeysText, ValueText};
use etcd_test_support::oracle::Stored;

use crate::kv::comparable::{Found, all_stored, to_found, to_stored};
use crate::kv::store::{Store, at_revision, refused};

const KEYS: [&str; 5] = ["a", "b", "b/1", "b/2", "c"];

/// The keys, the count, and whether there are more.
#[track_caller]
fn assert_gets(store: &Store, key: &str, options: GetOptions, expected: (&str, i64, bool)) {
    let response = store.kv().get_with(key, &options).wait().expect("a get");
    assert_eq!((response.kvs.keys_text().join(" ").as_str(), response.count, response.more), expected, "{options:?}");
}

#[test]
fn a_missing_key_is_no_error() {
    let store = Store::with(&["ab"]);
    let get = store.kv().get("a").wait().expect("a get");
    assert_eq!(to_found(&get), Found { revision: store.base + 1, kvs: Vec::new(), count: 0, more: false });
    let delete = store.kv().delete("a").wait().expect("a delete");
    assert_eq!((delete.header.revision, delete.deleted, delete.prev_kvs.len()), (store.base + 1, 0, 0));
}

#[test]
fn a_range_is_a_prefix_or_has_an_end_or_none() {
    let store = Store::with(&KEYS);
    assert_gets(&store, "b", GetOptions::new(), ("b", 1, false));
    assert_gets(&store, "b", GetOptions::new().prefix(true), ("b b/1 b/2", 3, false));
    assert_gets(&store, "b/2", GetOptions::new().from_key(true), ("b/2 c", 2, false));
    assert_gets(&store, "b", GetOptions::new().range_end(b"b/2"), ("b b/1", 2, false));
    assert_gets(&store, "b/2", GetOptions::new().range_end(b"\0"), ("b/2 c", 2, false));
    assert_gets(&store, "b", GetOptions::new().range_end(b""), ("b", 1, false));
    assert_gets(&store, "c", GetOptions::new().range_end(b"a"), ("", 0, false));
}

#[test]
fn a_range_may_start_at_the_empty_key() {
    let store = Store::with(&KEYS);
    for options in [GetOptions::new().prefix(true), GetOptions::new().from_key(true), GetOptions::new().range_end(b"d")]
    {
        assert_gets(&store, "", options, ("a b b/1 b/2 c", 5, false));
    }
}

#[test]
fn a_limit_does_not_change_the_count() {
    let store = Store::with(&KEYS);
    assert_gets(&store, "b", GetOptions::new().prefix(true).limit(2), ("b b/1", 3, true));
    assert_gets(&store, "b", GetOptions::new().prefix(true).limit(3), ("b b/1 b/2", 3, false));
}

#[test]
fn after_key_continues_within_the_range_and_counts_the_rest() {
    let store = Store::with(&KEYS);
    let after = |key: &str| GetOptions::new().prefix(true).after_key(key).limit(1);
    assert_gets(&store, "b", after("b"), ("b/1", 2, true));
    assert_gets(&store, "b", after("b/1"), ("b/2", 1, false));
    assert_gets(&store, "b", after("b/2"), ("", 0, false));
    assert_gets(&store, "b", after("0"), ("b", 3, true));
    assert_gets(&store, "b", after("z"), ("", 0, false));
}

#[test]
fn an_old_revision_has_old_values_and_the_response_has_the_newest_revision() {
    let store = Store::with(&["a"]);
    let newest = store.oracle.put("a", "new");
    let old = store.kv().get_with("a", &at_revision(newest - 1)).wait().expect("a get");
    assert_eq!((old.value_text(), old.header.revision), ("old", newest));
    refused(store.kv().get_with("a", &at_revision(newest + 1)).wait(), ApiCode::FUTURE_REVISION);
}

#[test]
fn each_field_sorts_in_both_directions() {
    let store = Store::empty();
    for (key, value) in [("b", ""), ("c", "2"), ("a", ""), ("b", ""), ("b", "3"), ("a", "1")] {
        store.oracle.put(key, value);
    }
    for (field, ascending, descending) in [
        (SortField::Key, "a b c", "c b a"),
        (SortField::Version, "c a b", "b a c"),
        (SortField::CreateRevision, "b c a", "a c b"),
        (SortField::ModRevision, "c b a", "a b c"),
        (SortField::Value, "a c b", "b c a"),
    ] {
        let all = || GetOptions::new().prefix(true);
        for (sorted, keys) in [(all().sort(field), ascending), (all().sort_descending(field), descending)] {
            assert_gets(&store, "", sorted.clone(), (keys, 3, false));
            assert_gets(&store, "", sorted.limit(1), (&keys[..1], 3, true));
        }
    }
}

#[test]
fn keys_only_omits_the_values_and_count_only_the_keys_too() {
    let store = Store::with(&KEYS);
    let whole = to_stored(&store.kv().get("a").wait().expect("a get").kvs[0]);
    let response = store.kv().get_with("a", &GetOptions::new().keys_only(true)).wait().expect("a get");
    assert_eq!(all_stored(&response.kvs), [Stored { value: Vec::new(), ..whole }]);
    assert_gets(&store, "b", GetOptions::new().prefix(true).count_only(true), ("", 3, false));
}

#[test]
fn revision_filters_include_their_bounds_and_do_not_change_the_count() {
    let store = Store::with(&["a", "b", "c", "a"]);
    let (second, third) = (store.base + 2, store.base + 3);
    for ((min, max), modified, created) in
        [((second, third), "b c", "b c"), ((third, 0), "a c", "c"), ((0, second), "b", "a b")]
    {
        assert_gets(&store, "", GetOptions::new().prefix(true).mod_revisions(min, max), (modified, 3, false));
        assert_gets(&store, "", GetOptions::new().prefix(true).create_revisions(min, max), (created, 3, false));
    }
}
