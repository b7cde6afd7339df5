//! Writes that happen only while a lock is held.

use etcd_client::admin::Permission;
use etcd_client::coordination::LockOptions;
use etcd_client::kv::{Compare, DeleteOptions, OpResponse, PutOptions, Relation, Txn, TxnResponse};
use etcd_client::{ApiCode, Client, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, text};
use etcd_test_support::{EtcdServer, wait_until};

use crate::locks::fixture::*;

/// The values that a transaction has read, which `Debug` leaves out.
fn values_read(response: &TxnResponse) -> Vec<String> {
    let values = |part: &OpResponse| match part {
        OpResponse::Get(get) => get.kvs.iter().map(|kv| text(kv.value())).collect(),
        OpResponse::Txn(nested) => values_read(nested),
        _ => Vec::new(),
    };
    response.responses.iter().flat_map(values).collect()
}

#[track_caller]
fn assert_same_response(fenced: &TxnResponse, plain: &TxnResponse) {
    assert_eq!(format!("{fenced:?}"), format!("{plain:?}"));
    assert_eq!(values_read(fenced), values_read(plain));
}

fn if_revision(revision: i64) -> PutOptions {
    PutOptions::new().prev_revision(revision)
}

#[test]
fn a_holder_gets_the_responses_of_plain_writes() {
    let etcd = Etcd::empty();
    let (lock, kv) = (etcd.hold("holder"), etcd.client.kv());
    kv.put_with("a", "1", &if_revision(0).lock(&lock)).wait().expect("created");
    let put = kv.put_with("a", "2", &PutOptions::new().prev_kv(true).lock(&lock)).wait().expect("written");
    assert_eq!(put.prev_kv.expect("what was there").value_text(), "1");
    assert_eq!(put.header.revision, etcd.oracle.revision());
    let conflict = fails(kv.put_with("a", "3", &if_revision(0).lock(&lock)).wait(), ErrorKind::Condition);
    assert_eq!(conflict.kv().expect("the key").value(), b"2");
    for expected in ["2", "other"] {
        let compare = || Txn::new().when(Compare::value("a", Relation::Equal, expected));
        for txn in [Txn::new(), compare(), compare().get("a").otherwise().nested(&Txn::new().get("a")).get("b")] {
            let plain = kv.commit(&txn).wait().expect("committed");
            assert_same_response(&kv.commit(&txn.lock(&lock)).wait().expect("committed"), &plain);
        }
    }
    assert_eq!(kv.delete_with("a", &DeleteOptions::new().prefix(true).lock(&lock)).wait().expect("deleted").deleted, 1);
}

#[test]
fn a_former_holder_changes_nothing_even_if_its_session_holds_the_lock_again() {
    let etcd = Etcd::empty();
    let (session, kv, current) = (etcd.session(), etcd.client.kv(), etcd.oracle.put("a", "old"));
    let lock = acquire(&session, "");
    let put = |options: PutOptions| kv.put_with("a", "", &options.lock(&lock));
    let puts = [PutOptions::new(), if_revision(current), if_revision(0)].map(put);
    let delete = kv.delete_with("a", &DeleteOptions::new().lock(&lock));
    let commits = ["old", "other"].map(|value| {
        let txn = Txn::new().lock(&lock).when(Compare::value("a", Relation::Equal, value));
        kv.commit(&txn.put("a", "").otherwise().delete("a"))
    });
    // None of these calls has started yet.
    lock.release().wait().expect("released");
    let next = acquire(&session, "");
    let mut results = vec![delete.wait().map(drop)];
    results.extend(puts.map(|put| put.wait().map(drop)));
    results.extend(commits.map(|commit| commit.wait().map(drop)));
    for result in results {
        assert_eq!(fails(result, ErrorKind::LeaseLost).outcome(), Outcome::NotApplied);
    }
    assert_eq!(etcd.oracle.revision(), next.revision());
}

#[test]
fn the_store_decides_whatever_client_and_namespace_write() {
    let etcd = Etcd::empty();
    let [locks, data] = ["locks/", "data/"]
        .map(|prefix| Client::new(config(etcd.server.endpoint()).namespace(prefix)).expect("a client"));
    let session = session(&locks);
    let lock = acquire(&session, "");
    let txn = Txn::new().put("a", "1").lock(&lock);
    let lease = session.lease();
    session.detach().expect("detached");
    drop(lock);
    data.kv().commit(&txn).wait().expect("the key is still there");
    assert_eq!(etcd.client.kv().get("data/a").wait().expect("written").value_text(), "1");
    fails(data.kv().commit(&Txn::new().nested(&txn)).wait(), ErrorKind::InvalidArgument);
    etcd.oracle.revoke(lease);
    fails(data.kv().commit(&txn).wait(), ErrorKind::LeaseLost);
}

#[test]
fn only_the_leases_of_puts_that_ran_remain() {
    let etcd = Etcd::empty();
    let (lock, kv, ttl) = (etcd.hold("holder"), etcd.client.kv(), PutOptions::new().ttl(TTL));
    let txn = Txn::new()
        .when(Compare::value("a", Relation::Equal, ""))
        .put_with("a", "then", &ttl)
        .otherwise()
        .put_with("a", "else", &ttl)
        .lock(&lock);
    kv.commit(&txn).wait().expect("committed");
    kv.put_with("b", "put", &ttl.lock(&lock)).wait().expect("written");
    lock.release().wait().expect("released");
    fails(kv.commit(&txn).wait(), ErrorKind::LeaseLost);
    wait_until("two keys and the session have a lease", || etcd.oracle.leases().len() == 3);
    assert_eq!(etcd.values(), ["else", "put"]);
}

// Before 3.4.42, 3.5.28 and 3.6.9, etcd checks no permissions inside a nested transaction.
#[test]
fn a_fence_does_not_hide_a_transaction_from_the_check_of_permissions() {
    let server = EtcdServer::builder().plain().enable_v2(false).auth("root", "toor").start();
    let user = |name, password| Client::new(config(server.endpoint()).credentials(name, password)).expect("a client");
    let root = user("root", "toor");
    root.roles().add("locker").wait().expect("a role");
    root.roles().grant_paths("locker", ["/locks/*"], Permission::ReadWrite).wait().expect("rights");
    root.users().add("bob", "secret").wait().expect("a user");
    root.users().grant("bob", ["locker"]).wait().expect("granted");
    let bob = user("bob", "secret");
    let lock = bob.lock_with("/locks/a", &LockOptions::new().ttl(TTL)).wait().expect("a lock");
    let if_missing = |key| Txn::new().when(Compare::version(key, Relation::Equal, 0));
    for txn in [
        Txn::new().put("secret", "t"),
        Txn::new().get("secret"),
        if_missing("/locks/b").put("secret", "t").otherwise().get("/locks/b"),
        if_missing("secret").put("/locks/b", "t"),
    ] {
        assert_eq!(
            fails(bob.kv().commit(&txn.lock(&lock)).wait(), ErrorKind::Api).api_code(),
            Some(ApiCode::PERMISSION_DENIED)
        );
    }
    assert_eq!(root.kv().get("secret").wait().expect("a get").count, 0);
}

#[test]
fn a_fence_counts_as_one_operation_whatever_the_sizes_of_the_branches() {
    let etcd = Etcd::empty();
    // The fence of a lock that was waited for is the larger one.
    let (first, session, kv) = (etcd.hold("holder"), etcd.session(), etcd.client.kv());
    let waiter = etcd.enqueue(&session, "waiter");
    first.release().wait().expect("released");
    let lock = won(waiter);
    let gets = |txn: Txn, count: usize| (0..count).fold(txn, |txn, _| txn.get("a"));
    for (comparisons, then, otherwise) in
        [(127, 1, 0), (1, 127, 0), (1, 127, 127), (1, 64, 64), (1, 64, 65), (0, 127, 127)]
    {
        let txn = (0..comparisons).fold(Txn::new(), |txn, _| txn.when(Compare::value("a", Relation::Equal, "")));
        let txn = gets(gets(txn, then).otherwise(), otherwise);
        let plain = kv.commit(&txn).wait().expect("committed");
        assert_same_response(&kv.commit(&txn.lock(&lock)).wait().expect("committed"), &plain);
    }
}
