//! Keys and values are any bytes.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{KvGet, KvResult, Txn};

use crate::kv::store::{Store, if_revision, not_applied};

#[test]
fn every_byte_passes_through_every_call() {
    let store = Store::empty();
    let every: Vec<u8> = (0..=255).collect();
    let long = every.repeat(300);
    let keys: [&[u8]; 6] = [b"\0", b"a\0b", b"\xff\xfe", b"/../a//%2F?\r\n", &every, &long];
    for (key, value) in keys.into_iter().zip([&long[..], b"", b"\0", &every, b"\xc3", b"\0\0"]) {
        store.kv().put(key, value).expect("a put");
        let stored = store.oracle.all().remove(0);
        let got = store.kv().get(key).expect("a get").kv().clone();
        assert!(stored.key == key && stored.value == value && got.key == key && got.value == value, "{got:?}");
        let conflict = not_applied(store.kv().put_with(key, "", &if_revision(0)), ETCD_ERR_CONDITION);
        assert_eq!(conflict.kv.as_deref(), Some(&got));
        assert!(conflict.message.len() < 2000 && !conflict.message.contains('\n'), "{}", conflict.message);
        let txn = Txn::new().if_value(key, ETCD_EQUAL, value).get(key);
        assert_eq!(*store.kv().commit(&txn).expect("a commit").parts[0].kv(), got);
        assert_eq!(store.kv().delete(key).expect("a delete").count, 1);
    }
}

const EDGES: [&[u8]; 9] = [b"\0", b"\0\0", b"a", b"a\0", b"a\xff", b"a\xff\xff", b"b", b"\xff", b"\xff\xff\0"];

fn keys(result: KvResult) -> Vec<Vec<u8>> {
    result.expect("a get").kvs.into_iter().map(|kv| kv.key).collect()
}

#[test]
fn a_prefix_may_end_with_the_lowest_or_the_highest_byte() {
    let store = Store::with(&EDGES);
    for prefix in EDGES {
        let expected: Vec<_> = EDGES.into_iter().filter(|key| key.starts_with(prefix)).collect();
        assert_eq!(keys(store.kv().get_with(prefix, &KvGet::prefix())), expected);
    }
}

#[test]
fn after_key_skips_no_key_and_repeats_none() {
    let store = Store::with(&EDGES);
    for (index, key) in EDGES.into_iter().enumerate() {
        let after = KvGet { after_key: Some(key), ..KvGet::prefix() };
        assert_eq!(keys(store.kv().get_with("", &after)), EDGES[index + 1..]);
    }
}
