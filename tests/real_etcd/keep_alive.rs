//! `etcd_keys_keep_alive`, over each protocol that the server speaks. `tests/scripted/keep_alive.rs` has the failures.

use std::thread;
use std::time::Duration;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Future, Node};
use etcd_test_support::{holds_unless_stalled, wait_until};

use crate::space::{Space, server};

const HOUR_MS: i64 = 3_600_000;

fn on_each_protocol(test: fn(&Client, &str)) {
    thread::scope(|scope| {
        for protocol in [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3] {
            let client = Config::new(&[server().endpoint()]).patient().protocol(protocol).build();
            scope.spawn(move || test(&client, &Space::new().key("alive")));
        }
    });
}

fn node(client: &Client, key: &str) -> Node {
    client.get(key).expect("the key").node.expect("a node")
}

/// Starts a keep-alive of a key without a TTL, and waits for its first refresh.
fn kept_alive(client: &Client, key: &str, prev_value: &str) -> Future {
    let future = client.keep_key_alive_async(None, key, prev_value, HOUR_MS);
    wait_until("the key has a TTL", || node(client, key).ttl > 3000);
    future
}

#[test]
fn the_key_outlives_its_ttl_and_expires_after_the_call() {
    on_each_protocol(|client, key| {
        // A stall of the machine rightly ends the call.
        holds_unless_stalled("the key lives for longer than its TTL", Duration::from_millis(500), || {
            client.set(key, "mine").expect("set");
            let end = client.keep_key_alive(Some(&Context::with_timeout_ms(3000)), key, "mine", 2000);
            (end.status, end.outcome) == (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_APPLIED) && client.get(key).is_ok()
        });
        wait_until("the key expires", || client.get(key).is_err_and(|end| end.api_code == ETCD_API_KEY_NOT_FOUND));
    });
}

#[test]
fn the_value_stays_and_cancellation_ends_the_call() {
    on_each_protocol(|client, key| {
        for prev_value in ["", "mine"] {
            let key = &format!("{key}-{prev_value}");
            client.set(key, "mine").expect("set");
            let future = kept_alive(client, key, prev_value);
            future.cancel();
            assert_eq!(future.failure().status, ETCD_ERR_CANCELED);
            assert_eq!(node(client, key).value, "mine");
        }
    });
}

#[test]
fn a_missing_key_is_not_created_and_another_value_is_not_refreshed() {
    on_each_protocol(|client, key| {
        let end = client.keep_key_alive(Some(&Context::with_timeout_ms(60_000)), key, "", HOUR_MS);
        assert_eq!((end.status, end.api_code, end.outcome), (ETCD_ERR_API, ETCD_API_KEY_NOT_FOUND, ETCD_NOT_APPLIED));
        client.create(key, "theirs").expect("create");
        assert_eq!(
            client.keep_key_alive(Some(&Context::with_timeout_ms(60_000)), key, "mine", HOUR_MS).api_code,
            ETCD_API_COMPARE_FAILED
        );
        assert_eq!(node(client, key).ttl, 0);
    });
}

#[test]
fn many_keep_alives_do_not_block_other_calls_and_end_with_the_client() {
    on_each_protocol(|client, dir| {
        let keys: Vec<_> = (0..80).map(|number| format!("{dir}/{number}")).collect();
        keys.iter().for_each(|key| drop(client.set(key, "mine").expect("set")));
        let futures: Vec<_> = keys.iter().map(|key| client.keep_key_alive_async(None, key, "", HOUR_MS)).collect();
        wait_until("all keys have a TTL", || node(client, dir).children.iter().all(|child| child.ttl > 0));
        client.set_async(&keys[0], "next").finish().expect("another call");
        client.close(30_000).expect("close");
        futures.iter().for_each(|future| assert_eq!(future.failure().status, ETCD_ERR_CLOSED));
    });
}
