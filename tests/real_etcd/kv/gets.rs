//! Gets, with each option.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{KeyValue, KvGet, KvResponse};

use crate::kv::store::{Store, at_revision, refused};

const KEYS: [&str; 5] = ["a", "b", "b/1", "b/2", "c"];

/// The keys, the count, and whether there are more.
#[track_caller]
fn assert_gets(store: &Store, key: &str, options: KvGet<'_>, expected: (&str, i64, bool)) {
    let response = store.kv().get_with(key, &options).expect("a get");
    assert_eq!((response.keys().join(" ").as_str(), response.count, response.more), expected, "{options:?}");
}

#[test]
fn a_missing_key_is_no_error() {
    let store = Store::with(&["ab"]);
    let nothing = Ok(KvResponse { revision: store.base + 1, succeeded: true, ..KvResponse::default() });
    assert_eq!(store.kv().get("a"), nothing);
    assert_eq!(store.kv().delete("a"), nothing);
}

#[test]
fn a_range_is_a_prefix_or_has_an_end_or_none() {
    let store = Store::with(&KEYS);
    assert_gets(&store, "b", KvGet::default(), ("b", 1, false));
    assert_gets(&store, "b", KvGet::prefix(), ("b b/1 b/2", 3, false));
    assert_gets(&store, "b/2", KvGet::from_key(), ("b/2 c", 2, false));
    assert_gets(&store, "b", KvGet::until(b"b/2"), ("b b/1", 2, false));
    assert_gets(&store, "b/2", KvGet::until(b"\0"), ("b/2 c", 2, false));
    assert_gets(&store, "b", KvGet::until(b""), ("b", 1, false));
    assert_gets(&store, "c", KvGet::until(b"a"), ("", 0, false));
}

#[test]
fn a_range_may_start_at_the_empty_key() {
    let store = Store::with(&KEYS);
    for options in [KvGet::prefix(), KvGet::from_key(), KvGet::until(b"d")] {
        assert_gets(&store, "", options, ("a b b/1 b/2 c", 5, false));
    }
}

#[test]
fn a_limit_does_not_change_the_count() {
    let store = Store::with(&KEYS);
    assert_gets(&store, "b", KvGet { limit: 2, ..KvGet::prefix() }, ("b b/1", 3, true));
    assert_gets(&store, "b", KvGet { limit: 3, ..KvGet::prefix() }, ("b b/1 b/2", 3, false));
}

#[test]
fn after_key_continues_within_the_range_and_counts_the_rest() {
    let store = Store::with(&KEYS);
    let after = |key: &'static str| KvGet { after_key: Some(key.as_bytes()), limit: 1, ..KvGet::prefix() };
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
    let old = store.kv().get_with("a", &at_revision(newest - 1)).expect("a get");
    assert_eq!((old.value(), old.revision), ("old", newest));
    refused(store.kv().get_with("a", &at_revision(newest + 1)), ETCD_API_FUTURE_REVISION);
}

#[test]
fn each_field_sorts_in_both_directions() {
    let store = Store::empty();
    for (key, value) in [("b", ""), ("c", "2"), ("a", ""), ("b", ""), ("b", "3"), ("a", "1")] {
        store.oracle.put(key, value);
    }
    for (field, ascending, descending) in [
        (ETCD_KV_KEY, "a b c", "c b a"),
        (ETCD_KV_VERSION, "c a b", "b a c"),
        (ETCD_KV_CREATE_REVISION, "b c a", "a c b"),
        (ETCD_KV_MOD_REVISION, "c b a", "a b c"),
        (ETCD_KV_VALUE, "a c b", "b c a"),
    ] {
        for (is_descending, keys) in [(false, ascending), (true, descending)] {
            let sorted = KvGet { sort: Some((field, is_descending)), ..KvGet::prefix() };
            assert_gets(&store, "", sorted, (keys, 3, false));
            assert_gets(&store, "", KvGet { limit: 1, ..sorted }, (&keys[..1], 3, true));
        }
    }
}

#[test]
fn keys_only_omits_the_values_and_count_only_the_keys_too() {
    let store = Store::with(&KEYS);
    let whole = store.kv().get("a").expect("a get").kv().clone();
    let response = store.kv().get_with("a", &KvGet { keys_only: true, ..KvGet::default() }).expect("a get");
    assert_eq!(response.kvs, [KeyValue { value: Vec::new(), ..whole }]);
    assert_gets(&store, "b", KvGet { count_only: true, ..KvGet::prefix() }, ("", 3, false));
}

#[test]
fn revision_filters_include_their_bounds_and_do_not_change_the_count() {
    let store = Store::with(&["a", "b", "c", "a"]);
    let (second, third) = (store.base + 2, store.base + 3);
    for (bounds, modified, created) in
        [((second, third), "b c", "b c"), ((third, 0), "a c", "c"), ((0, second), "b", "a b")]
    {
        assert_gets(&store, "", KvGet { mod_revisions: bounds, ..KvGet::prefix() }, (modified, 3, false));
        assert_gets(&store, "", KvGet { create_revisions: bounds, ..KvGet::prefix() }, (created, 3, false));
    }
}
