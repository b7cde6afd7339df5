//! Writes that happen only while a lock is held.

use etcd_test_harness::capi::admin::roles::ETCD_READ_WRITE;
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::ETCD_API_PERMISSION_DENIED;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Config, KvDelete, KvPut, Txn};
use etcd_test_support::{EtcdServer, wait_until};

use crate::locks::fixture::*;

fn if_revision(revision: i64) -> KvPut {
    KvPut { prev_revision: Some(revision), ..KvPut::default() }
}

#[test]
fn a_holder_gets_the_responses_of_plain_writes() {
    let etcd = Etcd::empty();
    let (lock, kv) = (etcd.hold("holder"), etcd.client.kv());
    kv.put_fenced("a", "1", &if_revision(0), &lock).expect("created");
    let put = kv.put_fenced("a", "2", &KvPut { prev_kv: true, ..KvPut::default() }, &lock).expect("written");
    assert_eq!((put.value(), put.revision, put.parts.len()), ("1", etcd.oracle.revision(), 0));
    let conflict = fails(kv.put_fenced("a", "3", &if_revision(0), &lock), ETCD_ERR_CONDITION);
    assert_eq!(conflict.kv.expect("the key").value, b"2");
    for expected in ["2", "other"] {
        let compare = || Txn::new().if_value("a", ETCD_EQUAL, expected);
        for txn in [Txn::new(), compare(), compare().get("a").otherwise().txn(&Txn::new().get("a")).get("b")] {
            let plain = kv.commit(&txn).expect("committed");
            assert_eq!(kv.commit(&txn.set_lock(&lock)), Ok(plain));
        }
    }
    assert_eq!(kv.delete_fenced("a", &KvDelete::prefix(), &lock).expect("deleted").count, 1);
}

#[test]
fn a_former_holder_changes_nothing_even_if_its_session_holds_the_lock_again() {
    let etcd = Etcd::empty();
    let (session, kv, current) = (etcd.session(), etcd.client.kv(), etcd.oracle.put("a", "old"));
    let lock = acquire(&session, "");
    lock.release(None).expect("released");
    let next = acquire(&session, "");
    let txn = |value| Txn::new().set_lock(&lock).if_value("a", ETCD_EQUAL, value).put("a", "").otherwise().delete("a");
    for result in [
        kv.put_fenced("a", "", &KvPut::default(), &lock),
        kv.put_fenced("a", "", &if_revision(current), &lock),
        kv.put_fenced("a", "", &if_revision(0), &lock),
        kv.delete_fenced("a", &KvDelete::default(), &lock),
        kv.commit(&txn("old")),
        kv.commit(&txn("other")),
    ] {
        assert_eq!(fails(result, ETCD_ERR_LEASE_LOST).outcome, ETCD_NOT_APPLIED);
    }
    assert_eq!(etcd.oracle.revision(), next.revision());
}

#[test]
fn the_store_decides_whatever_client_and_namespace_write() {
    let etcd = Etcd::empty();
    let [locks, data] = ["locks/", "data/"].map(|prefix| config(etcd.server.endpoint()).namespace(prefix).build());
    let session = session(&locks);
    let lock = acquire(&session, "");
    let txn = Txn::new().put("a", "1").set_lock(&lock);
    assert_eq!(session.detach(), ETCD_OK);
    drop(lock);
    data.kv().commit(&txn).expect("the key is still there");
    assert_eq!(etcd.client.kv().get("data/a").expect("written").value(), "1");
    fails(data.kv().commit(&Txn::new().txn(&txn)), ETCD_ERR_INVALID_ARGUMENT);
    etcd.oracle.revoke(session.lease());
    fails(data.kv().commit(&txn), ETCD_ERR_LEASE_LOST);
}

#[test]
fn only_the_leases_of_puts_that_ran_remain() {
    let etcd = Etcd::empty();
    let (lock, kv, ttl) = (etcd.hold("holder"), etcd.client.kv(), KvPut { ttl_ms: Some(TTL_MS), ..KvPut::default() });
    let txn = Txn::new()
        .if_value("a", ETCD_EQUAL, "")
        .put_with("a", "then", &ttl)
        .otherwise()
        .put_with("a", "else", &ttl)
        .set_lock(&lock);
    kv.commit(&txn).expect("committed");
    kv.put_fenced("b", "put", &ttl, &lock).expect("written");
    lock.release(None).expect("released");
    fails(kv.commit(&txn), ETCD_ERR_LEASE_LOST);
    wait_until("two keys and the session have a lease", || etcd.oracle.leases().len() == 3);
    assert_eq!(etcd.values(), ["else", "put"]);
}

// Before 3.4.42, 3.5.28 and 3.6.9, etcd checks no permissions inside a nested transaction.
#[test]
fn a_fence_does_not_hide_a_transaction_from_the_check_of_permissions() {
    let server = EtcdServer::builder().plain().enable_v2(false).auth("root", "toor").start();
    let user = |name, password| Config::new(&[server.endpoint()]).patient().credentials(name, password).build();
    let root = user("root", "toor");
    root.auth().role_add("locker").expect("a role");
    root.auth().role_grant("locker", &["/locks/*"], ETCD_READ_WRITE).expect("rights");
    root.auth().user_add("bob", "secret").expect("a user");
    root.auth().user_grant("bob", &["locker"]).expect("granted");
    let bob = user("bob", "secret");
    let lock = bob.lock(None, "/locks/a", "", TTL_MS).expect("a lock");
    let if_missing = |key| Txn::new().if_field(key, ETCD_KV_VERSION, ETCD_EQUAL, 0);
    for txn in [
        Txn::new().put("secret", "t"),
        Txn::new().get("secret"),
        if_missing("/locks/b").put("secret", "t").otherwise().get("/locks/b"),
        if_missing("secret").put("/locks/b", "t"),
    ] {
        assert_eq!(fails(bob.kv().commit(&txn.set_lock(&lock)), ETCD_ERR_API).api_code, ETCD_API_PERMISSION_DENIED);
    }
    assert_eq!(root.kv().get("secret").expect("a get").count, 0);
}

#[test]
fn a_fence_counts_as_one_operation_whatever_the_sizes_of_the_branches() {
    let etcd = Etcd::empty();
    // The fence of a lock that was waited for is the larger one.
    let (first, session, kv) = (etcd.hold("holder"), etcd.session(), etcd.client.kv());
    let waiter = etcd.enqueue(&session, "waiter");
    first.release(None).expect("released");
    let lock = won(&waiter);
    let gets = |txn: Txn, count: usize| (0..count).fold(txn, |txn, _| txn.get("a"));
    for (comparisons, then, otherwise) in
        [(127, 1, 0), (1, 127, 0), (1, 127, 127), (1, 64, 64), (1, 64, 65), (0, 127, 127)]
    {
        let txn = (0..comparisons).fold(Txn::new(), |txn, _| txn.if_value("a", ETCD_EQUAL, ""));
        let txn = gets(gets(txn, then).otherwise(), otherwise);
        let plain = kv.commit(&txn).expect("committed");
        assert_eq!(kv.commit(&txn.set_lock(&lock)), Ok(plain));
    }
}
