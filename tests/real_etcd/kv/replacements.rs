//! Transactions that delete a range without an end, and then put a key in it. Sent as they are, they make etcd lose that key
//! at a compaction, in the releases from 3.4.34, 3.5.16 and 3.6.0 on.

use std::time::Duration;

use etcd_client::admin::Permission;
use etcd_client::coordination::LockOptions;
use etcd_client::kv::{
    Compare, DeleteOptions, DeleteResponse, GetOptions, OpResponse, PutOptions, Relation, Txn, TxnResponse,
};
use etcd_client::{ApiCode, Client};
use etcd_test_clients::{KeysText, ValueText};

use crate::kv::auth::{self, PASSWORD};
use crate::kv::store::{Store, assert_names, client_as, config, invalid, refused};

const ADVICE: &str = "commit the delete and the puts apart";

fn delete_all() -> Txn {
    Txn::new().delete_with("", &DeleteOptions::new().from_key(true))
}

fn with_previous() -> PutOptions {
    PutOptions::new().prev_kv(true)
}

/// The response to a delete, by its place in the transaction and then in each nested one.
#[track_caller]
fn delete_at<'a>(response: &'a TxnResponse, places: &[usize]) -> &'a DeleteResponse {
    match (&response.responses[places[0]], &places[1..]) {
        (OpResponse::Delete(delete), []) => delete,
        (OpResponse::Txn(nested), rest @ [_, ..]) => delete_at(nested, rest),
        _ => panic!("no delete at {places:?}: {response:?}"),
    }
}

/// A key that was deleted and put again has version 1. So this also fails on the releases that would not lose it.
#[track_caller]
fn assert_survives(store: &Store, key: &str, response: &TxnResponse) {
    assert_eq!(store.kv().get(key).wait().expect("a get").kvs[0].version(), 2);
    store.kv().compact_physically(response.header.revision).wait().expect("a compaction");
    assert_eq!(store.kv().get(key).wait().expect("a get").value_text(), "new");
}

#[test]
fn the_key_survives_a_compaction_and_the_response_is_that_of_one_delete() {
    for has_receipts in [false, true] {
        let store = Store::with(&["a", "b", "b\0", "d", "e"]);
        let config = config(&store.server);
        let config = if has_receipts { config.set("receipts", "c/") } else { config };
        let client = Client::new(config).expect("a client");
        let txn = Txn::new()
            .get("b")
            .delete_with("b", &DeleteOptions::new().from_key(true).prev_kv(true))
            .get("e")
            .put_with("d", "new", &with_previous())
            .put("b", "new")
            .put("b\0", "new")
            .put("f", "new")
            .get_with("d", &GetOptions::new().from_key(true));
        let response = client.kv().commit(&txn).wait().expect("a commit");
        let [
            OpResponse::Get(before),
            OpResponse::Delete(delete),
            OpResponse::Get(between),
            OpResponse::Put(put),
            _,
            _,
            _,
            OpResponse::Get(after),
        ] = &response.responses[..]
        else {
            panic!("{response:?}")
        };
        assert_eq!(before.value_text(), "old");
        assert_eq!((delete.deleted, delete.header.revision), (4, response.header.revision));
        assert_eq!(delete.prev_kvs.keys_text(), ["b", r"b\x00", "d", "e"]);
        assert!(delete.prev_kvs.iter().all(|previous| previous.value() == b"old"));
        assert_eq!((between.count, put.prev_kv.is_none()), (0, true));
        assert_eq!(after.kvs.keys_text(), ["d", "f"]);
        assert_survives(&store, "d", &response);
    }
}

#[test]
fn a_replacement_is_safe_in_any_branch_and_under_a_lock() {
    let if_missing = || Txn::new().when(Compare::version("x", Relation::Equal, 0));
    let from_x = || Txn::new().delete_with("x", &DeleteOptions::new().from_key(true));
    let cases: [(Txn, &[usize]); 5] = [
        (from_x().put("x", "new"), &[0]),
        (
            if_missing()
                .put("y", "no")
                .otherwise()
                .get("a")
                .delete_with("x", &DeleteOptions::new().from_key(true))
                .put("x", "new"),
            &[1],
        ),
        (Txn::new().get("a").nested(&from_x().put("x", "new")), &[1, 0]),
        (from_x().nested(&Txn::new().put("x", "new")), &[0]),
        (
            Txn::new()
                .nested(&if_missing().otherwise().delete_with("x", &DeleteOptions::new().from_key(true)))
                .put("x", "new"),
            &[0, 0],
        ),
    ];
    for (txn, places) in cases {
        let store = Store::with(&["x", "y"]);
        let lock =
            store.client.lock_with("lock", &LockOptions::new().ttl(Duration::from_secs(100))).wait().expect("a lock");
        let response = store.kv().commit(&txn.lock(&lock)).wait().expect("a commit");
        let delete = delete_at(&response, places);
        assert_eq!((delete.deleted, delete.prev_kvs.len()), (2, 0));
        assert_eq!(store.kv().get("y").wait().expect("a get").count, 0);
        assert_survives(&store, "x", &response);
    }
}

#[test]
fn about_a_hundred_keys_are_safe_and_more_are_refused() {
    let keys: Vec<_> = (0..127).map(|number| format!("{number:03}")).collect();
    let replace = |count: usize| keys[..count].iter().fold(delete_all(), |txn, key| txn.put(key, "new"));
    for count in [31, 32, 98] {
        let store = Store::with(&keys);
        let response = store.kv().commit(&replace(count)).wait().expect("a commit");
        assert_eq!((response.responses.len(), delete_at(&response, &[0]).deleted), (1 + count, 127));
        assert_eq!(store.oracle.all().len(), count);
        assert_survives(&store, "000", &response);
    }

    let store = Store::with(&keys);
    let before = store.content();
    assert_names(&refused(store.kv().commit(&replace(120)).wait(), ApiCode::TOO_MANY_OPS), &[ADVICE]);
    assert_eq!(store.content(), before);
}

#[test]
fn what_cannot_be_split_is_refused() {
    let store = Store::with(&["a", "b"]);
    let if_missing = Txn::new().when(Compare::version("b", Relation::Equal, 0));
    for txn in [
        delete_all().get("b").put("b", "new"),
        delete_all().nested(&if_missing.put("b", "new")),
        Txn::new().put("a", "new").delete_with("", &DeleteOptions::new().from_key(true)).put("b", "new"),
    ] {
        invalid(store.kv().commit(&txn).wait(), ADVICE);
        assert_eq!(store.content(), "a=old b=old");
    }
}

#[test]
fn a_user_who_may_only_write_is_refused() {
    let (server, root) = auth::start();
    root.roles().grant_paths("app", ["*"], Permission::Write).wait().expect("a permission");
    root.kv().put("a", "old").wait().expect("a put");
    let bob = client_as(&server, "bob", PASSWORD);
    assert_names(
        &refused(bob.kv().commit(&delete_all().put("a", "new")).wait(), ApiCode::PERMISSION_DENIED),
        &[ADVICE],
    );
    assert_eq!(root.kv().get("a").wait().expect("a get").value_text(), "old");
}

#[test]
fn only_a_range_without_an_end_is_split() {
    let store = Store::with(&["n/a", "z"]);
    refused(store.in_namespace("n/").kv().commit(&delete_all().put("a", "new")).wait(), ApiCode::DUPLICATE_KEY);
    let apart =
        Txn::new().delete_with("z", &DeleteOptions::new().from_key(true)).put("a", "new").otherwise().put("z", "new");
    let response = store.kv().commit(&apart).wait().expect("a commit");
    assert_eq!(delete_at(&response, &[0]).deleted, 1);
}

#[test]
fn the_lease_of_a_put_that_has_not_run_is_revoked() {
    let store = Store::with(&["a"]);
    let ttl = PutOptions::new().ttl(Duration::from_secs(100));
    let response =
        store.kv().commit(&delete_all().put_with("a", "new", &ttl).otherwise().put_with("a", "no", &ttl)).wait();
    assert_survives(&store, "a", &response.expect("a commit"));
    assert_eq!(store.oracle.leases(), [store.kv().get("a").wait().expect("a get").kvs[0].lease().expect("a lease")]);
}
