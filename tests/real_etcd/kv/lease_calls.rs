//! `etcd_lease_*`.

use etcd_test_harness::Lease;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_support::etcd_program::skips_without;

use crate::kv::store::{Store, config, invalid, refused, v3_only, with_lease};

#[test]
fn a_lease_is_granted_renewed_inspected_listed_and_revoked() {
    let store = Store::empty();
    let client = &store.client;
    let Lease { id, ttl_ms } = client.lease_grant(None, 599_001, 0).expect("a lease");
    assert_eq!((ttl_ms, store.oracle.granted_ttl(id), client.lease_keep_alive(None, id)), (600_000, 600, Ok(600_000)));
    for key in ["a/x\0y", "b"] {
        store.kv().put_with(key, "v", &with_lease(id)).expect("a put");
    }
    let info = client.lease_get(None, id, false).expect("the lease");
    assert!((500_000..=600_000).contains(&info.ttl_ms) && info.granted_ttl_ms == 600_000 && info.keys.is_empty());
    assert_eq!(client.lease_get(None, id, true).expect("the lease").keys, [&b"a/x\0y"[..], b"b"]);
    assert_eq!(store.in_namespace("a/").lease_get(None, id, true).expect("the lease").keys, [b"x\0y"]);
    assert_eq!(client.lease_list(None), Ok(vec![id]));
    client.lease_revoke(None, id).expect("revoked");
    assert_eq!((store.content(), client.lease_list(None)), (String::new(), Ok(vec![])));
}

#[test]
fn futures_grant_renew_and_revoke_a_lease_with_a_chosen_id() {
    let (store, lease) = (Store::empty(), Lease { id: -7, ttl_ms: 600_000 });
    assert_eq!(store.client.lease_grant_async(None, 600_000, -7).completed().take_lease(), Ok(lease));
    refused(store.client.lease_grant(None, 600_000, -7), ETCD_API_LEASE_EXISTS);
    assert_eq!(store.client.lease_keep_alive_async(None, -7).completed().take_lease(), Ok(lease));
    assert_eq!(store.client.lease_revoke_async(None, -7).completed().take_status(), Ok(()));
    assert!(store.oracle.leases().is_empty());
}

#[test]
fn every_call_reports_a_missing_lease_in_the_same_way() {
    let store = Store::empty();
    for id in [0, 404] {
        refused(store.client.lease_revoke(None, id), ETCD_API_LEASE_NOT_FOUND);
        refused(store.client.lease_keep_alive(None, id), ETCD_API_LEASE_NOT_FOUND);
        refused(store.client.lease_get(None, id, true), ETCD_API_LEASE_NOT_FOUND);
        refused(store.client.resume_session(None, id), ETCD_API_LEASE_NOT_FOUND);
    }
}

#[test]
fn a_ttl_out_of_range_is_refused() {
    let store = Store::empty();
    invalid(store.client.lease_grant(None, 0, 0), "ttl_ms");
    invalid(store.client.session(None, -1), "ttl_ms");
    refused(store.client.lease_grant(None, i64::MAX, 0), ETCD_API_LEASE_TTL_TOO_LARGE);
    refused(store.client.session(None, i64::MAX), ETCD_API_LEASE_TTL_TOO_LARGE);
}

mod slow {
    use super::*;

    #[test]
    fn the_keys_of_a_lease_are_refused_to_a_user_who_may_not_read_them() {
        if skips_without(&["3.7"]) {
            return;
        }
        let server = v3_only().version("3.7").plain().auth("root", "toor").start();
        let root = config(&server).credentials("root", "toor").build();
        root.auth().user_add("bob", "secret").expect("a user");
        let id = root.lease_grant(None, 600_000, 0).expect("a lease").id;
        root.kv().put_with("k", "v", &with_lease(id)).expect("a put");
        let bob = config(&server).credentials("bob", "secret").build();
        refused(bob.lease_get(None, id, true), ETCD_API_PERMISSION_DENIED);
        bob.lease_get(None, id, false).expect("the times");
    }
}
