//! What becomes of the lease of a key that is deleted.

use etcd_test_harness::Watch;
use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::capi::keys::options::ETCD_PREV_NO_EXIST;
use etcd_test_harness::{Client, Set};
use etcd_test_support::{GrpcProxy, wait_until};

use crate::inexact::{node, start, with_ttl};
use crate::native;
use crate::stores::client;

const SECONDS: i64 = 1000;

fn take(client: &Client, lock: &str) {
    let only_new = Set { prev_exist: ETCD_PREV_NO_EXIST, ..with_ttl(SECONDS * 1000) };
    client.set_with(None, lock, "me", &only_new).expect("taken");
}

fn lease_of(endpoint: &str, key: &str) -> i64 {
    native::pairs(endpoint).into_iter().find(|pair| pair.key == key).expect("it is there").lease
}

#[test]
fn a_lock_that_is_taken_and_released_needs_one_lease_and_a_watch_tells_a_delete_from_the_end_of_a_ttl() {
    const TIMES: usize = 20;
    let (server, v3) = start();
    let after_index = v3.get("/").expect("the root").index;
    let watcher = v3.watch("/lock", &Watch { after_index, ..Watch::default() }).expect("a watcher");
    for _ in 0..TIMES {
        take(&v3, "/lock");
        v3.delete("/lock").expect("released");
    }
    assert_eq!(native::leases(&server.endpoint()).len(), 1);
    let action = || watcher.next_within(30_000).expect("an event").action;
    for _ in 0..TIMES {
        assert_eq!([action(), action()], ["create", "delete"]);
    }
    v3.set_with(None, "/lock", "me", &with_ttl(1000)).expect("set");
    assert_eq!([action(), action()], ["create", "expire"]);
}

#[test]
fn a_late_watcher_is_told_a_delete_although_the_lease_was_reused_and_replaced() {
    let (server, v3) = start();
    let endpoint = server.endpoint();
    let after_index = v3.get("/").expect("the root").index;
    take(&v3, "/lock");
    let reused = lease_of(&endpoint, "/lock");
    v3.delete("/lock").expect("released");
    take(&v3, "/reuses");
    assert_eq!(lease_of(&endpoint, "/reuses"), reused);
    take(&v3, "/other");
    let other = lease_of(&endpoint, "/other").to_string();
    // Leases are given back in the order of the calls.
    for key in ["/reuses", "/other"] {
        v3.set(key, "for good").expect("set");
    }
    wait_until("the other lease is revoked", || {
        v3.get("/other").is_ok() && !native::leases(&endpoint).contains(&other)
    });

    let watcher = v3.watch("/lock", &Watch { after_index, ..Watch::default() }).expect("a watcher");
    let action = || watcher.next_within(30_000).expect("an event").action;
    assert_eq!([action(), action()], ["create", "delete"]);
    take(&v3, "/lock");
    assert_eq!(lease_of(&endpoint, "/lock"), reused);
}

#[test]
fn who_fails_to_take_a_lock_has_the_lease_for_the_next_try() {
    let (server, v3) = start();
    take(&v3, "/mine");
    v3.delete("/mine").expect("released");
    v3.set("/theirs", "another").expect("set");
    let only_new = Set { prev_exist: ETCD_PREV_NO_EXIST, ..with_ttl(SECONDS * 1000) };
    for _ in 0..5 {
        assert_eq!(v3.set_with(None, "/theirs", "me", &only_new).expect_err("it is taken").api_code, 105);
    }
    take(&v3, "/mine");
    assert_eq!(native::leases(&server.endpoint()).len(), 1);
}

#[test]
fn a_lease_that_another_program_uses_too_is_left_to_it() {
    let (server, v3) = start();
    let endpoint = server.endpoint();
    take(&v3, "/lock");
    let lease = lease_of(&endpoint, "/lock");
    native::put_with_lease(&endpoint, "/theirs", b"", lease);
    v3.delete("/lock").expect("released");
    take(&v3, "/lock");
    assert_ne!(lease_of(&endpoint, "/lock"), lease);
    v3.set("/lock", "for good").expect("set");
    assert_eq!(lease_of(&endpoint, "/theirs"), lease);
}

#[test]
fn a_set_over_a_key_ends_no_lease_that_another_program_uses_too() {
    let (server, v3) = start();
    let endpoint = server.endpoint();
    for key in ["/shared", "/alone"] {
        take(&v3, key);
    }
    native::put_with_lease(&endpoint, "/theirs", b"", lease_of(&endpoint, "/shared"));
    // Leases are given back in the order of the calls.
    for key in ["/shared", "/alone"] {
        v3.set(key, "for good").expect("set");
    }
    wait_until("the other one is given back", || v3.get("/alone").is_ok() && native::leases(&endpoint).len() == 1);
    assert_ne!(lease_of(&endpoint, "/theirs"), 0);
}

#[test]
fn a_key_is_refreshed_through_the_proxy_of_etcd() {
    let (server, _) = start();
    let proxy = GrpcProxy::of(&server);
    let v3 = client(&proxy.endpoint(), ETCD_PROTOCOL_V3);
    v3.set_with(None, "/worker", "10.0.0.7", &with_ttl(SECONDS * 1000)).expect("set");
    let refresh = Set { refresh: true, ..with_ttl(SECONDS * 1000) };
    for _ in 0..3 {
        let refreshed = node(v3.set_with(None, "/worker", "", &refresh).expect("refreshed"));
        assert_eq!((refreshed.value.as_str(), refreshed.ttl), ("10.0.0.7", SECONDS));
    }
    assert_eq!(native::value(&server.endpoint(), "/worker"), b"10.0.0.7");
}
