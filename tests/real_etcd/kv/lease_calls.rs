//! The calls of `Client::leases`.

use std::time::Duration;

use etcd_client::ApiCode;
use etcd_client::lease::Lease;
use etcd_test_clients::ms;
use etcd_test_support::etcd_program::skips_without;

use crate::kv::store::{Store, client_as, invalid, refused, v3_only, with_lease};

const TTL: Duration = Duration::from_secs(600);

#[test]
fn a_lease_is_granted_renewed_inspected_listed_and_revoked() {
    let store = Store::empty();
    let client = &store.client;
    let Lease { id, ttl, .. } = client.leases().grant(ms(599_001)).wait().expect("a lease");
    assert_eq!((ttl, store.oracle.granted_ttl(id)), (TTL, 600));
    assert_eq!(client.leases().keep_alive(id).wait().expect("a renewal").ttl, TTL);
    for key in ["a/x\0y", "b"] {
        store.kv().put_with(key, "v", &with_lease(id)).wait().expect("a put");
    }
    let info = client.leases().get(id).wait().expect("the lease");
    assert!((Duration::from_secs(500)..=TTL).contains(&info.ttl) && info.granted_ttl == TTL && info.keys.is_empty());
    let mut keys = client.leases().get_with_keys(id).wait().expect("the lease").keys;
    keys.sort();
    assert_eq!(keys, [&b"a/x\0y"[..], b"b"]);
    assert_eq!(store.in_namespace("a/").leases().get_with_keys(id).wait().expect("the lease").keys, [b"x\0y"]);
    assert_eq!(client.leases().list().wait().expect("the list"), [id]);
    client.leases().revoke(id).wait().expect("revoked");
    assert_eq!((store.content(), client.leases().list().wait().expect("the list")), (String::new(), vec![]));
}

#[test]
fn futures_grant_renew_and_revoke_a_lease_with_a_chosen_id() {
    let store = Store::empty();
    let leases = store.client.leases();
    let granted = leases.grant_with_id(TTL, -7).start().wait().expect("a lease");
    assert_eq!((granted.id, granted.ttl), (-7, TTL));
    refused(leases.grant_with_id(TTL, -7).wait(), ApiCode::LEASE_EXISTS);
    assert_eq!(leases.keep_alive(-7).start().wait().expect("a renewal"), granted);
    leases.revoke(-7).start().wait().expect("revoked");
    assert!(store.oracle.leases().is_empty());
}

#[test]
fn every_call_reports_a_missing_lease_in_the_same_way() {
    let store = Store::empty();
    for id in [0, 404] {
        refused(store.client.leases().revoke(id).wait(), ApiCode::LEASE_NOT_FOUND);
        refused(store.client.leases().keep_alive(id).wait(), ApiCode::LEASE_NOT_FOUND);
        refused(store.client.leases().get_with_keys(id).wait(), ApiCode::LEASE_NOT_FOUND);
        refused(store.client.resume_session(id).wait(), ApiCode::LEASE_NOT_FOUND);
    }
}

#[test]
fn a_ttl_out_of_range_is_refused() {
    let store = Store::empty();
    invalid(store.client.leases().grant(Duration::ZERO).wait(), "ttl in ms");
    refused(store.client.leases().grant(Duration::MAX).wait(), ApiCode::LEASE_TTL_TOO_LARGE);
    refused(store.client.session(Duration::MAX).wait(), ApiCode::LEASE_TTL_TOO_LARGE);
}

mod slow {
    use super::*;

    #[test]
    fn the_keys_of_a_lease_are_refused_to_a_user_who_may_not_read_them() {
        if skips_without(&["3.7"]) {
            return;
        }
        let server = v3_only().version("3.7").plain().auth("root", "toor").start();
        let root = client_as(&server, "root", "toor");
        root.users().add("bob", "secret").wait().expect("a user");
        let id = root.leases().grant(TTL).wait().expect("a lease").id;
        root.kv().put_with("k", "v", &with_lease(id)).wait().expect("a put");
        let bob = client_as(&server, "bob", "secret");
        refused(bob.leases().get_with_keys(id).wait(), ApiCode::PERMISSION_DENIED);
        bob.leases().get(id).wait().expect("the times");
    }
}
