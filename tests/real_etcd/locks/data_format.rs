//! What release 0.2.0 has stored for locks and registrations, put there as plain keys and leases: later releases take it over, and
//! store the same, so that processes of both can run side by side.

use etcd_test_harness::KvPut;
use etcd_test_harness::capi::status::*;
use serde_json::json;

use super::fixture::*;

const NAMESPACE: &str = "team/";
/// A lease and its entry: the namespace, the name, a slash, and the lease in lower-case hexadecimal without leading zeros.
const HOLDER: (i64, &str) = (0x694d_9b57_a0c1_e2f3, "team/job/694d9b57a0c1e2f3");
const WAITER: (i64, &str) = (0xab, "team/job/ab");
/// A value is the user's bytes, with nothing around them.
const VALUE: &[u8] = b"host-1\0\xff";

fn grant(etcd: &Etcd, lease: i64) {
    etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease.to_string(), "TTL": TTL_MS / 1000}));
}

/// Returns the revision of the put.
fn store(etcd: &Etcd, (lease, key): (i64, &str), value: &[u8]) -> i64 {
    grant(etcd, lease);
    etcd.client.kv().put_with(key, value, &KvPut { lease: Some(lease), ..KvPut::default() }).expect("a put");
    etcd.oracle.revision()
}

fn stored(etcd: &Etcd) -> Vec<(String, Vec<u8>, i64)> {
    etcd.oracle.all().into_iter().map(|kv| (kv.key.escape_ascii().to_string(), kv.value, kv.lease)).collect()
}

#[test]
fn stored_entries_keep_their_lock_and_their_places() {
    let etcd = Etcd::empty();
    let revisions = [store(&etcd, HOLDER, VALUE), store(&etcd, WAITER, b"")];
    let client = config(etcd.server.endpoint()).namespace(NAMESPACE).build();

    let newcomer = session(&client);
    let holder = fails(newcomer.try_lock(None, NAME, ""), ETCD_ERR_LOCKED).kv.expect("a holder");
    assert_eq!((holder.lease, &holder.value[..]), (HOLDER.0, VALUE));
    let last = etcd.enqueue(&newcomer, "last");

    for ((lease, _), revision) in [HOLDER, WAITER].into_iter().zip(revisions) {
        assert_waits(&last);
        let lock = acquire(&client.resume_session(None, lease).expect("resumed"), "again");
        assert_eq!(lock.revision(), revision);
        lock.release(None).expect("released");
    }
    won(&last);
}

#[test]
fn a_lock_stores_one_entry_as_before() {
    let etcd = Etcd::empty();
    let client = config(etcd.server.endpoint()).namespace(NAMESPACE).build();
    for (lease, key) in [HOLDER, WAITER] {
        grant(&etcd, lease);
        let lock = client.resume_session(None, lease).expect("resumed").try_lock(None, NAME, VALUE).expect("the lock");
        assert_eq!(stored(&etcd), [(key.into(), VALUE.into(), lease)]);
        lock.release(None).expect("released");
    }
}

#[test]
fn a_registration_takes_over_a_stored_one_and_stores_the_same() {
    let (etcd, key) = (Etcd::empty(), "team/services/web");
    let old_lease = HOLDER.0;
    store(&etcd, (old_lease, key), b"old");
    let client = config(etcd.server.endpoint()).namespace(NAMESPACE).build();

    let registration = client.register("services/web", VALUE, TTL_MS).expect("a registration");
    registration.wait(None).expect("the key");
    etcd.oracle.revoke(old_lease);
    let leases = etcd.oracle.leases();
    assert_eq!(leases.len(), 1);
    assert_eq!(stored(&etcd), [(key.into(), VALUE.into(), leases[0])]);
    assert_eq!(etcd.oracle.all()[0].version, 2, "the key was replaced, and never absent");
}
