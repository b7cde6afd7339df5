//! What becomes of the lease of a key that is deleted.

use etcd_client::keys::{PrevExist, WatchOptions};
use etcd_client::{ApiCode, Client, Protocol};
use etcd_test_clients::{ms, text};
use etcd_test_support::{GrpcProxy, wait_until};

use crate::inexact::{node, start, with_ttl};
use crate::native;
use crate::stores::client;

const SECONDS: u64 = 1000;

fn take(client: &Client, lock: &str) {
    let only_new = with_ttl(SECONDS * 1000).prev_exist(PrevExist::NoExist);
    client.keys().set_with(lock, "me", &only_new).wait().expect("taken");
}

fn lease_of(endpoint: &str, key: &str) -> i64 {
    native::pairs(endpoint).into_iter().find(|pair| pair.key == key).expect("it is there").lease
}

#[test]
fn a_lock_that_is_taken_and_released_needs_one_lease_and_a_watch_tells_a_delete_from_the_end_of_a_ttl() {
    const TIMES: usize = 20;
    let (server, v3) = start();
    let after_index = v3.keys().get("/").wait().expect("the root").index();
    let mut watcher = v3.keys().watch_with("/lock", &WatchOptions::new().after_index(after_index)).expect("a watcher");
    for _ in 0..TIMES {
        take(&v3, "/lock");
        v3.keys().delete("/lock").wait().expect("released");
    }
    assert_eq!(native::leases(&server.endpoint()).len(), 1);
    let mut action = || watcher.next().timeout(ms(30_000)).wait().expect("an event").action_name().to_owned();
    for _ in 0..TIMES {
        assert_eq!([action(), action()], ["create", "delete"]);
    }
    v3.keys().set_with("/lock", "me", &with_ttl(1000)).wait().expect("set");
    assert_eq!([action(), action()], ["create", "expire"]);
}

#[test]
fn a_late_watcher_is_told_a_delete_although_the_lease_was_reused_and_replaced() {
    let (server, v3) = start();
    let endpoint = server.endpoint();
    let after_index = v3.keys().get("/").wait().expect("the root").index();
    take(&v3, "/lock");
    let reused = lease_of(&endpoint, "/lock");
    v3.keys().delete("/lock").wait().expect("released");
    take(&v3, "/reuses");
    assert_eq!(lease_of(&endpoint, "/reuses"), reused);
    take(&v3, "/other");
    let other = lease_of(&endpoint, "/other").to_string();
    // Leases are given back in the order of the calls.
    for key in ["/reuses", "/other"] {
        v3.keys().set(key, "for good").wait().expect("set");
    }
    wait_until("the other lease is revoked", || {
        v3.keys().get("/other").wait().is_ok() && !native::leases(&endpoint).contains(&other)
    });

    let mut watcher = v3.keys().watch_with("/lock", &WatchOptions::new().after_index(after_index)).expect("a watcher");
    let mut action = || watcher.next().timeout(ms(30_000)).wait().expect("an event").action_name().to_owned();
    assert_eq!([action(), action()], ["create", "delete"]);
    take(&v3, "/lock");
    assert_eq!(lease_of(&endpoint, "/lock"), reused);
}

#[test]
fn who_fails_to_take_a_lock_has_the_lease_for_the_next_try() {
    let (server, v3) = start();
    take(&v3, "/mine");
    v3.keys().delete("/mine").wait().expect("released");
    v3.keys().set("/theirs", "another").wait().expect("set");
    let only_new = with_ttl(SECONDS * 1000).prev_exist(PrevExist::NoExist);
    for _ in 0..5 {
        assert_eq!(
            v3.keys().set_with("/theirs", "me", &only_new).wait().expect_err("it is taken").api_code(),
            Some(ApiCode::NODE_EXIST)
        );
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
    v3.keys().delete("/lock").wait().expect("released");
    take(&v3, "/lock");
    assert_ne!(lease_of(&endpoint, "/lock"), lease);
    v3.keys().set("/lock", "for good").wait().expect("set");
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
        v3.keys().set(key, "for good").wait().expect("set");
    }
    wait_until("the other one is given back", || {
        v3.keys().get("/alone").wait().is_ok() && native::leases(&endpoint).len() == 1
    });
    assert_ne!(lease_of(&endpoint, "/theirs"), 0);
}

#[test]
fn a_key_is_refreshed_through_the_proxy_of_etcd() {
    let (server, _) = start();
    let proxy = GrpcProxy::of(&server);
    let v3 = client(&proxy.endpoint(), Protocol::V3);
    v3.keys().set_with("/worker", "10.0.0.7", &with_ttl(SECONDS * 1000)).wait().expect("set");
    let refresh = with_ttl(SECONDS * 1000).refresh(true);
    for _ in 0..3 {
        let refreshed = v3.keys().set_with("/worker", "", &refresh).wait().expect("refreshed");
        let refreshed = node(&refreshed);
        assert_eq!(
            (text(refreshed.value()), refreshed.ttl_seconds()),
            ("10.0.0.7".into(), Some(SECONDS.cast_signed()))
        );
    }
    assert_eq!(native::value(&server.endpoint(), "/worker"), b"10.0.0.7");
}
