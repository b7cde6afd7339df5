//! What release 0.2.0 has stored for locks and registrations, put there as plain keys and leases: later releases take it over, and
//! store the same, so that processes of both can run side by side.

use etcd_client::kv::PutOptions;
use etcd_client::{Client, ErrorKind};
use serde_json::json;

use super::fixture::*;

const NAMESPACE: &str = "team/";
/// A lease and its entry: the namespace, the name, a slash, and the lease in lower-case hexadecimal without leading zeros.
const HOLDER: (i64, &str) = (0x694d_9b57_a0c1_e2f3, "team/job/694d9b57a0c1e2f3");
const WAITER: (i64, &str) = (0xab, "team/job/ab");
/// A value is the user's bytes, with nothing around them.
const VALUE: &[u8] = b"host-1\0\xff";

fn grant(etcd: &Etcd, lease: i64) {
    etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease.to_string(), "TTL": TTL.as_secs()}));
}

/// Returns the revision of the put.
fn store(etcd: &Etcd, (lease, key): (i64, &str), value: &[u8]) -> i64 {
    grant(etcd, lease);
    etcd.client.kv().put_with(key, value, &PutOptions::new().lease(lease)).wait().expect("a put");
    etcd.oracle.revision()
}

fn stored(etcd: &Etcd) -> Vec<(String, Vec<u8>, i64)> {
    etcd.oracle.all().into_iter().map(|kv| (kv.key.escape_ascii().to_string(), kv.value, kv.lease)).collect()
}

#[test]
fn stored_entries_keep_their_lock_and_their_places() {
    let etcd = Etcd::empty();
    let revisions = [store(&etcd, HOLDER, VALUE), store(&etcd, WAITER, b"")];
    let client = Client::new(config(etcd.server.endpoint()).namespace(NAMESPACE)).expect("a client");

    let newcomer = session(&client);
    let holder = fails(try_to_lock(&newcomer, ""), ErrorKind::Locked).kv().expect("a holder");
    assert_eq!((holder.lease(), holder.value()), (Some(HOLDER.0), VALUE));
    let mut last = etcd.enqueue(&newcomer, "last");

    for ((lease, _), revision) in [HOLDER, WAITER].into_iter().zip(revisions) {
        assert_waits(&mut last);
        let lock = acquire(&client.resume_session(lease).wait().expect("resumed"), "again");
        assert_eq!(lock.revision(), revision);
        lock.release().wait().expect("released");
    }
    drop(won(last));
}

#[test]
fn a_lock_stores_one_entry_as_before() {
    let etcd = Etcd::empty();
    let client = Client::new(config(etcd.server.endpoint()).namespace(NAMESPACE)).expect("a client");
    for (lease, key) in [HOLDER, WAITER] {
        grant(&etcd, lease);
        let lock = try_to_lock(&client.resume_session(lease).wait().expect("resumed"), VALUE).expect("the lock");
        assert_eq!(stored(&etcd), [(key.into(), VALUE.into(), lease)]);
        lock.release().wait().expect("released");
    }
}

#[test]
fn a_registration_takes_over_a_stored_one_and_stores_the_same() {
    let (etcd, key) = (Etcd::empty(), "team/services/web");
    let old_lease = HOLDER.0;
    store(&etcd, (old_lease, key), b"old");
    let client = Client::new(config(etcd.server.endpoint()).namespace(NAMESPACE)).expect("a client");

    let registration = client.register("services/web", VALUE, TTL).expect("a registration");
    registration.confirm().wait().expect("the key");
    etcd.oracle.revoke(old_lease);
    let leases = etcd.oracle.leases();
    assert_eq!(leases.len(), 1);
    assert_eq!(stored(&etcd), [(key.into(), VALUE.into(), leases[0])]);
    assert_eq!(etcd.oracle.all()[0].version, 2, "the key was replaced, and never absent");
}
