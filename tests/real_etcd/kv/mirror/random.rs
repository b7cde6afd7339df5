//! After random writes, random gets return the same from a mirror as from etcd.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::{KeyValue, Kv, KvDelete, KvGet, KvPut, KvResponse, Mirror};
use fastrand::Rng;

use super::{loaded, reach};
use crate::kv::store::Store;

fn random_key(random: &mut Rng, max_len: usize) -> Vec<u8> {
    let len = random.usize(..=max_len);
    b"m/".iter().copied().chain((0..len).map(|_| b"\0ab\xff"[random.usize(..4)])).collect()
}

fn write(kv: Kv<'_>, random: &mut Rng, lease: i64) {
    let key = random_key(random, 5);
    let value = vec![random.u8(..); [0, 1, 2, 3, 2000][random.usize(..5)]];
    let written = match random.u8(..10) {
        0 => kv.delete_with(&key, &KvDelete { prefix: key.len() > 3, ..KvDelete::default() }),
        1 => kv.put(["m", "m0"][random.usize(..2)], value),
        _ => kv.put_with(key, value, &KvPut { lease: random.bool().then_some(lease), ..KvPut::default() }),
    };
    written.expect("a write");
}

fn sort_key(kv: &KeyValue, field: i32) -> (i64, &[u8]) {
    match field {
        ETCD_KV_VERSION => (kv.version, b""),
        ETCD_KV_CREATE_REVISION => (kv.create_revision, b""),
        ETCD_KV_MOD_REVISION => (kv.mod_revision, b""),
        ETCD_KV_VALUE => (0, &kv.value),
        _ => (0, &kv.key),
    }
}

/// etcd's response, with the two things settled in which its versions differ: the order of ties, and whether a
/// response without values has leases.
fn expected(kv: Kv<'_>, key: &[u8], options: &KvGet<'_>) -> KvResponse {
    let response = kv.get_with(key, options).expect("a get");
    if options.sort.is_none() && !options.keys_only {
        return response;
    }
    let mut kvs = kv.get_with(key, &KvGet { limit: 0, keys_only: false, ..*options }).expect("a get").kvs;
    let field = options.sort.map_or(ETCD_KV_KEY, |sort| sort.0);
    for ties in kvs.chunk_by_mut(|left, right| sort_key(left, field) == sort_key(right, field)) {
        ties.sort_by(|left, right| left.key.cmp(&right.key));
    }
    kvs.truncate(response.kvs.len());
    if options.keys_only {
        kvs.iter_mut().for_each(|kv| kv.value.clear());
    }
    KvResponse { kvs, ..response }
}

/// Returns the number of key-values compared.
fn compare(kv: Kv<'_>, mirror: &Mirror, random: &mut Rng, base: i64) -> usize {
    let [key, end, after] = [2, 3, 3].map(|max_len| random_key(random, max_len));
    let after_key = (random.u8(..4) == 0).then_some(after.as_slice());
    let range = match random.u8(..4) {
        0 => KvGet::default(),
        1 => KvGet { after_key, ..KvGet::until(&end) },
        _ => KvGet { after_key, ..KvGet::prefix() },
    };
    let [mod_revisions, create_revisions] = [(); 2].map(|()| {
        let mut bounds = [(); 2].map(|()| base + random.i64(0..=mirror.revision() - base));
        bounds.sort_unstable();
        bounds.map(|bound| if random.u8(..6) == 0 { bound } else { 0 }).into()
    });
    let options = KvGet {
        limit: [0, 0, 1, 2, 5, 40][random.usize(..6)],
        sort: random.bool().then(|| (random.i32(ETCD_KV_KEY..=ETCD_KV_VALUE), random.bool())),
        serializable: random.bool(),
        keys_only: random.u8(..5) == 0,
        count_only: random.u8(..10) == 0,
        mod_revisions,
        create_revisions,
        ..range
    };
    let found = mirror.get_with(&key, &options).expect("a get");
    assert_eq!(found, expected(kv, &key, &options), "{} {options:?}", key.escape_ascii());
    found.kvs.len()
}

#[test]
fn ranges_limits_sorting_filters_and_counts_are_those_of_the_server() {
    let store = Store::empty();
    let (client, lease) = (store.in_namespace("namespace/"), store.oracle.grant());
    let (follower, mut random, mut compared) = (loaded(&client, "m/"), Rng::with_seed(20), 0);
    for _ in 0..10 {
        (0..40).for_each(|_| write(client.kv(), &mut random, lease));
        reach(&follower, -1);
        for mirror in [&follower, &loaded(&client, "m/")] {
            compared += (0..75).map(|_| compare(client.kv(), mirror, &mut random, store.base)).sum::<usize>();
        }
    }
    assert!(compared > 3000, "only {compared} key-values were compared");
}
