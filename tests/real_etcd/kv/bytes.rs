//! Keys and values are any bytes.

use etcd_client::kv::{Compare, GetOptions, GetResponse, OpResponse, Relation, Txn};
use etcd_client::{ErrorKind, Result};

use crate::kv::comparable::{all_stored, to_stored};
use crate::kv::store::{Store, if_revision, not_applied};

#[test]
fn every_byte_passes_through_every_call() {
    let store = Store::empty();
    let every: Vec<u8> = (0..=255).collect();
    let long = every.repeat(300);
    let keys: [&[u8]; 6] = [b"\0", b"a\0b", b"\xff\xfe", b"/../a//%2F?\r\n", &every, &long];
    for (key, value) in keys.into_iter().zip([&long[..], b"", b"\0", &every, b"\xc3", b"\0\0"]) {
        store.kv().put(key, value).wait().expect("a put");
        let stored = store.oracle.all().remove(0);
        let got = to_stored(&store.kv().get(key).wait().expect("a get").kvs[0]);
        assert!(stored.key == key && stored.value == value && got.key == key && got.value == value, "{got:?}");
        let conflict = not_applied(store.kv().put_with(key, "", &if_revision(0)).wait(), ErrorKind::Condition);
        assert_eq!(to_stored(&conflict.kv().expect("the key")), got);
        let message = conflict.to_string();
        assert!(message.len() < 2000 && !message.contains('\n'), "{message}");
        let txn = Txn::new().when(Compare::value(key, Relation::Equal, value)).get(key);
        let response = store.kv().commit(&txn).wait().expect("a commit");
        let [OpResponse::Get(get)] = &response.responses[..] else { panic!("{response:?}") };
        assert_eq!(all_stored(&get.kvs), [got]);
        assert_eq!(store.kv().delete(key).wait().expect("a delete").deleted, 1);
    }
}

const EDGES: [&[u8]; 9] = [b"\0", b"\0\0", b"a", b"a\0", b"a\xff", b"a\xff\xff", b"b", b"\xff", b"\xff\xff\0"];

fn keys(result: Result<GetResponse>) -> Vec<Vec<u8>> {
    result.expect("a get").kvs.iter().map(|kv| kv.key().to_vec()).collect()
}

#[test]
fn a_prefix_may_end_with_the_lowest_or_the_highest_byte() {
    let store = Store::with(&EDGES);
    for prefix in EDGES {
        let expected: Vec<_> = EDGES.into_iter().filter(|key| key.starts_with(prefix)).collect();
        assert_eq!(keys(store.kv().get_with(prefix, &GetOptions::new().prefix(true)).wait()), expected);
    }
}

#[test]
fn after_key_skips_no_key_and_repeats_none() {
    let store = Store::with(&EDGES);
    for (index, key) in EDGES.into_iter().enumerate() {
        let after = GetOptions::new().prefix(true).after_key(key);
        assert_eq!(keys(store.kv().get_with("", &after).wait()), EDGES[index + 1..]);
    }
}
