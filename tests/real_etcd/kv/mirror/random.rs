//! After random writes, random gets return the same from a mirror as from etcd.

use etcd_client::coordination::Mirror;
use etcd_client::kv::{DeleteOptions, GetOptions, Kv, SortField};
use etcd_test_support::oracle::Stored;
use fastrand::Rng;

use super::{loaded, sync};
use crate::kv::comparable::{Found, all_stored, to_found};
use crate::kv::store::{Store, with_lease};

fn random_key(random: &mut Rng, max_len: usize) -> Vec<u8> {
    let len = random.usize(..=max_len);
    b"m/".iter().copied().chain((0..len).map(|_| b"\0ab\xff"[random.usize(..4)])).collect()
}

fn write(kv: Kv<'_>, random: &mut Rng, lease: i64) {
    let key = random_key(random, 5);
    let value = vec![random.u8(..); [0, 1, 2, 3, 2000][random.usize(..5)]];
    let written = match random.u8(..10) {
        0 => kv.delete_with(&key, &DeleteOptions::new().prefix(key.len() > 3)).wait().map(drop),
        1 => kv.put(["m", "m0"][random.usize(..2)], value).wait().map(drop),
        _ if random.bool() => kv.put_with(key, value, &with_lease(lease)).wait().map(drop),
        _ => kv.put(key, value).wait().map(drop),
    };
    written.expect("a write");
}

const FIELDS: [SortField; 5] =
    [SortField::Key, SortField::Version, SortField::CreateRevision, SortField::ModRevision, SortField::Value];

fn sort_key(kv: &Stored, field: SortField) -> (i64, &[u8]) {
    match field {
        SortField::Key => (0, &kv.key),
        SortField::Version => (kv.version, b""),
        SortField::CreateRevision => (kv.create_revision, b""),
        SortField::ModRevision => (kv.mod_revision, b""),
        SortField::Value => (0, &kv.value),
    }
}

/// etcd's response, with the two things settled in which its versions differ: the order of ties, and whether a
/// response without values has leases. `sort` and `keys_only` are those of the options.
fn expected(kv: Kv<'_>, key: &[u8], options: &GetOptions, sort: Option<SortField>, keys_only: bool) -> Found {
    let response = to_found(&kv.get_with(key, options).wait().expect("a get"));
    if sort.is_none() && !keys_only {
        return response;
    }
    let whole = options.clone().limit(0).keys_only(false);
    let mut kvs = all_stored(&kv.get_with(key, &whole).wait().expect("a get").kvs);
    let field = sort.unwrap_or(SortField::Key);
    for ties in kvs.chunk_by_mut(|left, right| sort_key(left, field) == sort_key(right, field)) {
        ties.sort_by(|left, right| left.key.cmp(&right.key));
    }
    kvs.truncate(response.kvs.len());
    if keys_only {
        kvs.iter_mut().for_each(|kv| kv.value.clear());
    }
    Found { kvs, ..response }
}

/// Returns the number of key-values compared.
fn compare(kv: Kv<'_>, mirror: &Mirror, random: &mut Rng, base: i64) -> usize {
    let [key, end, after] = [2, 3, 3].map(|max_len| random_key(random, max_len));
    let has_after_key = random.u8(..4) == 0;
    let continued = |range: GetOptions| if has_after_key { range.after_key(&after) } else { range };
    let range = match random.u8(..4) {
        0 => GetOptions::new(),
        1 => continued(GetOptions::new().range_end(end)),
        _ => continued(GetOptions::new().prefix(true)),
    };
    let [mod_revisions, create_revisions] = [(); 2].map(|()| {
        let mut bounds = [(); 2].map(|()| base + random.i64(0..=mirror.revision().expect("a state") - base));
        bounds.sort_unstable();
        bounds.map(|bound| if random.u8(..6) == 0 { bound } else { 0 })
    });
    let mut options = range.limit([0, 0, 1, 2, 5, 40][random.usize(..6)]);
    let sort = if random.bool() { random.choice(FIELDS) } else { None };
    if let Some(field) = sort {
        options = if random.bool() { options.sort_descending(field) } else { options.sort(field) };
    }
    let keys_only = random.u8(..5) == 0;
    let options = options
        .serializable(random.bool())
        .keys_only(keys_only)
        .count_only(random.u8(..10) == 0)
        .mod_revisions(mod_revisions[0], mod_revisions[1])
        .create_revisions(create_revisions[0], create_revisions[1]);
    let found = to_found(&mirror.get_with(&key, &options).expect("a get"));
    assert_eq!(found, expected(kv, &key, &options, sort, keys_only), "{} {options:?}", key.escape_ascii());
    found.kvs.len()
}

#[test]
fn ranges_limits_sorting_filters_and_counts_are_those_of_the_server() {
    let store = Store::empty();
    let (client, lease) = (store.in_namespace("namespace/"), store.oracle.grant());
    let (follower, mut random, mut compared) = (loaded(&client, "m/"), Rng::with_seed(20), 0);
    for _ in 0..10 {
        (0..40).for_each(|_| write(client.kv(), &mut random, lease));
        sync(&follower);
        for mirror in [&follower, &loaded(&client, "m/")] {
            compared += (0..75).map(|_| compare(client.kv(), mirror, &mut random, store.base)).sum::<usize>();
        }
    }
    assert!(compared > 3000, "only {compared} key-values were compared");
}
