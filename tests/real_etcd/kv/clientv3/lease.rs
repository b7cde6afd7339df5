//! Leases and sessions on one healthy member. A session stands for Go's `KeepAlive`.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Session};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, config, not_applied, refused, v3_only, with_lease};

/// No stall of the machine ends a lease of this TTL.
pub(super) const LONG_MS: i64 = 600_000;

/// Long enough to survive a stall, and short enough to wait for a renewal.
pub(super) const RENEWED_MS: i64 = 12_000;

/// Grants a lease, and puts these keys with it.
pub(super) fn lease_of(client: &Client, keys: &[&str]) -> i64 {
    let lease = client.lease_grant(None, LONG_MS, 0).expect("a lease").id;
    keys.iter().for_each(|key| drop(client.kv().put_with(key, "v", &with_lease(lease)).expect("a put")));
    lease
}

pub(super) fn session(client: &Client) -> Session {
    client.session(None, LONG_MS).expect("a session")
}

pub(super) fn wait_for_renewal(session: &Session) {
    let mut left = session.left_ms();
    wait_until("the session is renewed", || std::mem::replace(&mut left, session.left_ms()) < left);
}

fn closed() -> Store {
    let store = Store::empty();
    store.client.close(30_000).expect("close");
    store
}

#[test]
fn lease_not_found_error() {
    refused(Store::empty().kv().put_with("a", "v", &with_lease(500)), ETCD_API_LEASE_NOT_FOUND);
}

#[test]
fn lease_grant() {
    let store = Store::empty();
    refused(store.client.lease_grant(None, 9_000_000_001_000, 0), ETCD_API_LEASE_TTL_TOO_LARGE);
    let lease = lease_of(&store.client, &["a"]);
    assert_eq!(store.oracle.all()[0].lease, lease);
}

#[test]
fn lease_revoke() {
    let store = Store::empty();
    let lease = lease_of(&store.client, &["a"]);
    store.client.lease_revoke(None, lease).expect("revoke");
    assert_eq!(store.content(), "");
    refused(store.kv().put_with("a", "v", &with_lease(lease)), ETCD_API_LEASE_NOT_FOUND);
}

#[test]
fn lease_keep_alive_once() {
    let store = Store::empty();
    assert_eq!(store.client.lease_keep_alive(None, lease_of(&store.client, &[])), Ok(LONG_MS));
    refused(store.client.lease_keep_alive(None, 500), ETCD_API_LEASE_NOT_FOUND);
}

#[test]
fn lease_keep_alive_not_found() {
    let server = v3_only().start();
    let client = config(&server).build();
    let sessions = [(); 3].map(|()| client.session(None, RENEWED_MS).expect("a session"));
    server.oracle().v3().revoke(sessions[1].lease());
    wait_for_renewal(&sessions[2]);
    wait_until("the revoked session ends", || sessions[1].status() == ETCD_ERR_LEASE_LOST);
    assert_eq!((sessions[0].status(), sessions[2].status()), (ETCD_OK, ETCD_OK));
}

#[test]
fn lease_grant_new_after_close() {
    not_applied(closed().client.lease_grant(None, LONG_MS, 0), ETCD_ERR_CLOSED);
}

#[test]
fn lease_revoke_new_after_close() {
    let store = closed();
    not_applied(store.client.lease_revoke(None, store.oracle.grant()), ETCD_ERR_CLOSED);
}

#[test]
fn lease_keep_alive_loop_exit() {
    let store = closed();
    not_applied(store.client.resume_session(None, store.oracle.grant()).map(drop), ETCD_ERR_CLOSED);
}

#[test]
fn lease_time_to_live() {
    let store = Store::empty();
    let lease = lease_of(&store.client, &["a", "b"]);
    let mut info = store.client.lease_get(None, lease, true).expect("the lease");
    info.keys.sort();
    assert_eq!((info.granted_ttl_ms, info.keys), (LONG_MS, vec![b"a".to_vec(), b"b".to_vec()]));
    assert!((LONG_MS / 2..=LONG_MS).contains(&info.ttl_ms));
    assert!(store.client.lease_get(None, lease, false).expect("the lease").keys.is_empty());
}

#[test]
fn lease_time_to_live_lease_not_found() {
    refused(Store::empty().client.lease_get(None, 500, false), ETCD_API_LEASE_NOT_FOUND);
}

#[test]
fn lease_leases() {
    let store = Store::empty();
    let mut granted = [(); 5].map(|()| store.oracle.grant());
    let mut listed = store.client.lease_list(None).expect("the list");
    granted.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, granted);
}

#[test]
fn v3_lease_grant_by_id() {
    let store = Store::empty();
    assert_eq!(store.client.lease_grant(None, LONG_MS, 1).expect("a lease").id, 1);
    refused(store.client.lease_grant(None, LONG_MS, 1), ETCD_API_LEASE_EXISTS);
}

#[test]
fn v3_lease_negative_id() {
    let store = Store::empty();
    for id in [-1, i64::MIN, i64::MAX] {
        assert_eq!(store.client.lease_grant(None, LONG_MS, id).expect("a lease").id, id);
        store.kv().put_with("a", "v", &with_lease(id)).expect("a put");
        store.client.lease_revoke(None, id).expect("revoke");
        assert_eq!(store.content(), "");
    }
}

#[test]
fn v3_lease_expire() {
    let server = v3_only().start();
    let client = config(&server).build();
    wait_until("a put arrives within its lease", || {
        let lease = client.lease_grant(None, 1000, 0).expect("a lease");
        client.kv().put_with("a", "v", &with_lease(lease.id)).is_ok()
    });
    wait_until("the key expires", || client.kv().get("a").expect("a get").kvs.is_empty());
}

#[test]
fn v3_lease_switch() {
    let store = Store::empty();
    for (lease, left) in [(lease_of(&store.client, &["a"]), "a=v"), (lease_of(&store.client, &["a"]), "")] {
        store.client.lease_revoke(None, lease).expect("revoke");
        assert_eq!(store.content(), left);
    }
}

#[test]
fn session_options() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    let session = store.client.resume_session(None, lease).expect("a session");
    assert_eq!((session.lease(), session.detach(), session.status()), (lease, ETCD_OK, ETCD_ERR_CLOSED));
}

#[test]
fn session_ttl_options() {
    let store = Store::empty();
    for (ms, seconds) in [(90_000, 90), (0, 60)] {
        assert_eq!(store.oracle.granted_ttl(store.client.session(None, ms).expect("a session").lease()), seconds);
    }
}

#[test]
fn session_ctx() {
    let store = Store::empty();
    let session = session(&store.client);
    let child = session.context(None).child();
    assert_eq!((child.status(), session.detach(), child.status()), (ETCD_OK, ETCD_OK, ETCD_ERR_CANCELED));
}
