//! Transactions that delete a range without an end, and then put a key in it. Sent as they are, they make etcd lose that key
//! at a compaction, in the releases from 3.4.34, 3.5.16 and 3.6.0 on.

use etcd_test_harness::capi::admin::roles::ETCD_WRITE;
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{KvDelete, KvGet, KvPut, KvResponse, Txn};

use crate::kv::auth::{self, PASSWORD};
use crate::kv::store::{Store, assert_names, config, invalid, refused};

const ADVICE: &str = "commit the delete and the puts apart";

fn delete_all() -> Txn {
    Txn::new().delete_with("", &KvDelete::from_key())
}

fn with_previous() -> KvPut {
    KvPut { prev_kv: true, ..KvPut::default() }
}

/// A key that was deleted and put again has version 1. So this also fails on the releases that would not lose it.
#[track_caller]
fn assert_survives(store: &Store, key: &str, response: &KvResponse) {
    assert_eq!(store.kv().get(key).expect("a get").kvs[0].version, 2);
    store.kv().compact(response.revision, true).expect("a compaction");
    assert_eq!(store.kv().get(key).expect("a get").value(), "new");
}

#[test]
fn the_key_survives_a_compaction_and_the_response_is_that_of_one_delete() {
    for has_receipts in [false, true] {
        let store = Store::with(&["a", "b", "b\0", "d", "e"]);
        let config = config(&store.server);
        let client = if has_receipts { config.receipts("c/") } else { config }.build();
        let txn = Txn::new()
            .get("b")
            .delete_with("b", &KvDelete { prev_kv: true, ..KvDelete::from_key() })
            .get("e")
            .put_with("d", "new", &with_previous())
            .put("b", "new")
            .put("b\0", "new")
            .put("f", "new")
            .get_with("d", &KvGet::from_key());
        let response = client.kv().commit(&txn).expect("a commit");
        let [before, delete, between, put, _, _, _, after] = &response.parts[..] else { panic!("{response:?}") };
        assert_eq!(before.value(), "old");
        assert_eq!((delete.count, delete.revision), (4, response.revision));
        assert_eq!(delete.keys(), ["b", r"b\x00", "d", "e"]);
        assert!(delete.kvs.iter().all(|previous| previous.value == b"old"));
        assert_eq!((between.count, put.kvs.len()), (0, 0));
        assert_eq!(after.keys(), ["d", "f"]);
        assert_survives(&store, "d", &response);
    }
}

#[test]
fn a_replacement_is_safe_in_any_branch_and_under_a_lock() {
    let if_missing = || Txn::new().if_field("x", ETCD_KV_VERSION, ETCD_EQUAL, 0);
    let from_x = || Txn::new().delete_with("x", &KvDelete::from_key());
    type Case<'a> = (Txn, &'a dyn Fn(&KvResponse) -> &KvResponse);
    let cases: [Case<'_>; 5] = [
        (from_x().put("x", "new"), &|response| &response.parts[0]),
        (
            if_missing().put("y", "no").otherwise().get("a").delete_with("x", &KvDelete::from_key()).put("x", "new"),
            &|response| &response.parts[1],
        ),
        (Txn::new().get("a").txn(&from_x().put("x", "new")), &|response| &response.parts[1].parts[0]),
        (from_x().txn(&Txn::new().put("x", "new")), &|response| &response.parts[0]),
        (
            Txn::new().txn(&if_missing().otherwise().delete_with("x", &KvDelete::from_key())).put("x", "new"),
            &|response| &response.parts[0].parts[0],
        ),
    ];
    for (txn, delete_in) in cases {
        let store = Store::with(&["x", "y"]);
        let lock = store.client.lock(None, "lock", "", 100_000).expect("a lock");
        let response = store.kv().commit(&txn.set_lock(&lock)).expect("a commit");
        assert_eq!((delete_in(&response).count, delete_in(&response).kvs.len()), (2, 0));
        assert_eq!(store.kv().get("y").expect("a get").count, 0);
        assert_survives(&store, "x", &response);
    }
}

#[test]
fn about_a_hundred_keys_are_safe_and_more_are_refused() {
    let keys: Vec<_> = (0..127).map(|number| format!("{number:03}")).collect();
    let replace = |count: usize| keys[..count].iter().fold(delete_all(), |txn, key| txn.put(key, "new"));
    for count in [31, 32, 98] {
        let store = Store::with(&keys);
        let response = store.kv().commit(&replace(count)).expect("a commit");
        assert_eq!((response.parts.len(), response.parts[0].count), (1 + count, 127));
        assert_eq!(store.oracle.all().len(), count);
        assert_survives(&store, "000", &response);
    }

    let store = Store::with(&keys);
    let before = store.content();
    assert_names(&refused(store.kv().commit(&replace(120)), ETCD_API_TOO_MANY_OPS), &[ADVICE]);
    assert_eq!(store.content(), before);
}

#[test]
fn what_cannot_be_split_is_refused() {
    let store = Store::with(&["a", "b"]);
    let if_missing = Txn::new().if_field("b", ETCD_KV_VERSION, ETCD_EQUAL, 0);
    for txn in [
        delete_all().get("b").put("b", "new"),
        delete_all().txn(&if_missing.put("b", "new")),
        Txn::new().put("a", "new").delete_with("", &KvDelete::from_key()).put("b", "new"),
    ] {
        invalid(store.kv().commit(&txn), ADVICE);
        assert_eq!(store.content(), "a=old b=old");
    }
}

#[test]
fn a_user_who_may_only_write_is_refused() {
    let (server, root) = auth::start();
    root.auth().role_grant("app", &["*"], ETCD_WRITE).expect("a permission");
    root.kv().put("a", "old").expect("a put");
    let bob = config(&server).credentials("bob", PASSWORD).build();
    assert_names(&refused(bob.kv().commit(&delete_all().put("a", "new")), ETCD_API_PERMISSION_DENIED), &[ADVICE]);
    assert_eq!(root.kv().get("a").expect("a get").value(), "old");
}

#[test]
fn only_a_range_without_an_end_is_split() {
    let store = Store::with(&["n/a", "z"]);
    refused(store.in_namespace("n/").kv().commit(&delete_all().put("a", "new")), ETCD_API_DUPLICATE_KEY);
    let apart = Txn::new().delete_with("z", &KvDelete::from_key()).put("a", "new").otherwise().put("z", "new");
    assert_eq!(store.kv().commit(&apart).expect("a commit").parts[0].count, 1);
}

#[test]
fn the_lease_of_a_put_that_has_not_run_is_revoked() {
    let store = Store::with(&["a"]);
    let ttl = KvPut { ttl_ms: Some(100_000), ..KvPut::default() };
    let response = store.kv().commit(&delete_all().put_with("a", "new", &ttl).otherwise().put_with("a", "no", &ttl));
    assert_survives(&store, "a", &response.expect("a commit"));
    assert_eq!(store.oracle.leases(), [store.kv().get("a").expect("a get").kvs[0].lease]);
}
