//! Leases and sessions on one healthy member. A session stands for Go's `KeepAlive`.

use std::time::Duration;

use etcd_client::coordination::Session;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, client_of, not_applied, refused, v3_only, with_lease};

/// No stall of the machine ends a lease of this TTL.
pub(super) const LONG_TTL: Duration = Duration::from_secs(600);

/// Long enough to survive a stall, and short enough to wait for a renewal.
pub(super) const RENEWED_TTL: Duration = Duration::from_secs(12);

/// Grants a lease, and puts these keys with it.
pub(super) fn lease_of(client: &Client, keys: &[&str]) -> i64 {
    let lease = client.leases().grant(LONG_TTL).wait().expect("a lease").id;
    keys.iter().for_each(|key| drop(client.kv().put_with(key, "v", &with_lease(lease)).wait().expect("a put")));
    lease
}

pub(super) fn session(client: &Client) -> Session {
    client.session(LONG_TTL).wait().expect("a session")
}

pub(super) fn wait_for_renewal(session: &Session) {
    let mut left = session.time_left();
    wait_until("the session is renewed", || std::mem::replace(&mut left, session.time_left()) < left);
}

pub(super) fn is_lost(session: &Session) -> bool {
    session.check().is_err_and(|failure| failure.kind() == ErrorKind::LeaseLost)
}

fn closed() -> Store {
    let store = Store::empty();
    store.client.close(Duration::from_secs(30)).expect("close");
    store
}

#[test]
fn lease_not_found_error() {
    refused(Store::empty().kv().put_with("a", "v", &with_lease(500)).wait(), ApiCode::LEASE_NOT_FOUND);
}

#[test]
fn lease_grant() {
    let store = Store::empty();
    refused(store.client.leases().grant(Duration::from_secs(9_000_000_001)).wait(), ApiCode::LEASE_TTL_TOO_LARGE);
    let lease = lease_of(&store.client, &["a"]);
    assert_eq!(store.oracle.all()[0].lease, lease);
}

#[test]
fn lease_revoke() {
    let store = Store::empty();
    let lease = lease_of(&store.client, &["a"]);
    store.client.leases().revoke(lease).wait().expect("revoke");
    assert_eq!(store.content(), "");
    refused(store.kv().put_with("a", "v", &with_lease(lease)).wait(), ApiCode::LEASE_NOT_FOUND);
}

#[test]
fn lease_keep_alive_once() {
    let store = Store::empty();
    let lease = lease_of(&store.client, &[]);
    assert_eq!(store.client.leases().keep_alive(lease).wait().expect("a renewal").ttl, LONG_TTL);
    refused(store.client.leases().keep_alive(500).wait(), ApiCode::LEASE_NOT_FOUND);
}

#[test]
fn lease_keep_alive_not_found() {
    let server = v3_only().start();
    let client = client_of(&server);
    let sessions = [(); 3].map(|()| client.session(RENEWED_TTL).wait().expect("a session"));
    server.oracle().v3().revoke(sessions[1].lease());
    wait_for_renewal(&sessions[2]);
    wait_until("the revoked session ends", || is_lost(&sessions[1]));
    sessions[0].check().expect("the first is held");
    sessions[2].check().expect("the last is held");
}

#[test]
fn lease_grant_new_after_close() {
    not_applied(closed().client.leases().grant(LONG_TTL).wait(), ErrorKind::Closed);
}

#[test]
fn lease_revoke_new_after_close() {
    let store = closed();
    not_applied(store.client.leases().revoke(store.oracle.grant()).wait(), ErrorKind::Closed);
}

#[test]
fn lease_keep_alive_loop_exit() {
    let store = closed();
    not_applied(store.client.resume_session(store.oracle.grant()).wait(), ErrorKind::Closed);
}

#[test]
fn lease_time_to_live() {
    let store = Store::empty();
    let lease = lease_of(&store.client, &["a", "b"]);
    let mut info = store.client.leases().get_with_keys(lease).wait().expect("the lease");
    info.keys.sort();
    assert_eq!((info.granted_ttl, info.keys), (LONG_TTL, vec![b"a".to_vec(), b"b".to_vec()]));
    assert!((LONG_TTL / 2..=LONG_TTL).contains(&info.ttl));
    assert!(store.client.leases().get(lease).wait().expect("the lease").keys.is_empty());
}

#[test]
fn lease_time_to_live_lease_not_found() {
    refused(Store::empty().client.leases().get(500).wait(), ApiCode::LEASE_NOT_FOUND);
}

#[test]
fn lease_leases() {
    let store = Store::empty();
    let mut granted = [(); 5].map(|()| store.oracle.grant());
    let mut listed = store.client.leases().list().wait().expect("the list");
    granted.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, granted);
}

#[test]
fn v3_lease_grant_by_id() {
    let store = Store::empty();
    assert_eq!(store.client.leases().grant_with_id(LONG_TTL, 1).wait().expect("a lease").id, 1);
    refused(store.client.leases().grant_with_id(LONG_TTL, 1).wait(), ApiCode::LEASE_EXISTS);
}

#[test]
fn v3_lease_negative_id() {
    let store = Store::empty();
    for id in [-1, i64::MIN, i64::MAX] {
        assert_eq!(store.client.leases().grant_with_id(LONG_TTL, id).wait().expect("a lease").id, id);
        store.kv().put_with("a", "v", &with_lease(id)).wait().expect("a put");
        store.client.leases().revoke(id).wait().expect("revoke");
        assert_eq!(store.content(), "");
    }
}

#[test]
fn v3_lease_expire() {
    let server = v3_only().start();
    let client = client_of(&server);
    wait_until("a put arrives within its lease", || {
        let lease = client.leases().grant(Duration::from_secs(1)).wait().expect("a lease");
        client.kv().put_with("a", "v", &with_lease(lease.id)).wait().is_ok()
    });
    wait_until("the key expires", || client.kv().get("a").wait().expect("a get").kvs.is_empty());
}

#[test]
fn v3_lease_switch() {
    let store = Store::empty();
    for (lease, left) in [(lease_of(&store.client, &["a"]), "a=v"), (lease_of(&store.client, &["a"]), "")] {
        store.client.leases().revoke(lease).wait().expect("revoke");
        assert_eq!(store.content(), left);
    }
}

#[test]
fn session_options() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    let session = store.client.resume_session(lease).wait().expect("a session");
    assert_eq!(session.lease(), lease);
    let context = session.context();
    session.detach().expect("detached");
    assert_eq!(context.ended(), Some(ErrorKind::Canceled));
}

#[test]
fn session_ttl_options() {
    let store = Store::empty();
    for (asked, granted) in [(90, 90), (0, 60)] {
        let session = store.client.session(Duration::from_secs(asked)).wait().expect("a session");
        assert_eq!(store.oracle.granted_ttl(session.lease()), granted);
    }
}

#[test]
fn session_ctx() {
    let store = Store::empty();
    let session = session(&store.client);
    let child = session.context().child();
    assert_eq!(child.ended(), None);
    session.detach().expect("detached");
    assert_eq!(child.ended(), Some(ErrorKind::Canceled));
}
