//! `etcd_lock_acquire_for_lease`: the locks of plain leases.

use std::thread;

use etcd_client::capi::status::*;
use etcd_test_support::Relay;
use etcd_test_support::relay::Fault;
use serde_json::json;

use crate::fixture::{Etcd, NAME, PATIENCE_MS, TTL_MS, config, fails};
use crate::harness::Context;

fn grant(etcd: &Etcd, lease: i64) -> i64 {
    etcd.oracle.ask("/v3/lease/grant", &json!({"ID": lease.to_string(), "TTL": TTL_MS / 1000}));
    lease
}

#[test]
fn a_lease_waits_in_the_queue_of_sessions_and_keeps_its_lock() {
    let etcd = Etcd::empty();
    let lease = grant(&etcd, 0xab);
    let holder = etcd.hold("first");
    let session = etcd.session();
    let (held, last) = thread::scope(|scope| {
        let waiter = scope.spawn(|| etcd.client.lock_for_lease(None, NAME, Some("second"), lease));
        etcd.wait_for_values(&["first", "second"]);
        let last = etcd.enqueue(&session, "last");
        assert!(!waiter.is_finished());
        holder.release(None).expect("released");
        (waiter.join().expect("no panic").expect("the lock"), last)
    });
    assert_eq!(held.revision, etcd.oracle.revision());
    assert_eq!(held.kvs[0].key, b"job/ab");
    assert_eq!(held.kvs[0].lease, lease);

    let again = etcd.client.lock_for_lease(None, NAME, None, lease).expect("the lock");
    assert_eq!(again.kvs[0].create_revision, held.kvs[0].create_revision);
    assert_eq!(etcd.values()[0], "second");
    etcd.client.lock_for_lease(None, NAME, Some("changed"), lease).expect("the lock");
    assert_eq!(etcd.values()[0], "changed");
    assert_eq!(last.wait(50), ETCD_ERR_NOT_READY);
    etcd.oracle.revoke(lease);
    last.finish_lock().expect("the lock");
}

#[test]
fn any_name_serves_but_only_a_lease_that_exists() {
    let etcd = Etcd::empty();
    let lease = grant(&etcd, 0xab);
    for (name, key) in [("", "/ab"), ("job/", "job//ab")] {
        assert_eq!(etcd.client.lock_for_lease(None, name, None, lease).expect("the lock").kvs[0].key, key.as_bytes());
    }
    fails(etcd.client.lock_for_lease(None, "other", None, 0), ETCD_ERR_INVALID_ARGUMENT);
    fails(etcd.client.lock_for_lease(None, "other", None, 0xcd), ETCD_ERR_API);
    assert_eq!(etcd.values().len(), 2);
}

#[test]
fn a_call_that_fails_removes_an_entry_that_waits_and_none_that_holds() {
    let etcd = Etcd::empty();
    let holder = grant(&etcd, 0xab);
    etcd.client.lock_for_lease(None, NAME, Some("holds"), holder).expect("the lock");
    let soon = Context::with_timeout_ms(500);
    fails(etcd.client.lock_for_lease(Some(&soon), NAME, Some("waits"), grant(&etcd, 0xcd)), ETCD_ERR_DEADLINE_EXCEEDED);
    etcd.wait_for_values(&["holds"]);

    let link = Relay::to(etcd.server.endpoint());
    let client = config(link.endpoint()).build();
    link.break_next("unanswered", Fault::LoseResponses);
    let context = Context::with_timeout_ms(PATIENCE_MS);
    thread::scope(|scope| {
        let call = scope.spawn(|| client.lock_for_lease(Some(&context), NAME, Some("unanswered"), holder));
        etcd.wait_for_values(&["unanswered"]);
        context.cancel();
        fails(call.join().expect("no panic"), ETCD_ERR_CANCELED);
    });
    link.cut();
    // This waits for the key's turn, and so for any removal.
    client.lock_for_lease(None, NAME, None, holder).expect("the lock");
    assert_eq!(etcd.values(), ["unanswered"]);
}

#[test]
fn closing_the_client_removes_the_entry_of_a_waiter() {
    let etcd = Etcd::empty();
    let _holder = etcd.hold("holds");
    let link = Relay::to(etcd.server.endpoint());
    let client = config(link.endpoint()).build();
    thread::scope(|scope| {
        let call = scope.spawn(|| client.lock_for_lease(None, NAME, Some("waits"), grant(&etcd, 0xab)));
        etcd.wait_for_values(&["holds", "waits"]);
        link.cut();
        client.close(5000).expect("closed");
        fails(call.join().expect("no panic"), ETCD_ERR_CLOSED);
    });
    assert_eq!(etcd.values(), ["holds"]);
}

#[test]
fn an_entry_that_was_sent_twice_stays() {
    let etcd = Etcd::empty();
    let lease = grant(&etcd, 0xab);
    let link = Relay::to(etcd.server.endpoint());
    let client = config(link.endpoint()).build();
    link.break_next("cut here", Fault::CutResponse(0));
    let held = client.lock_for_lease(None, NAME, Some("cut here"), lease).expect("the request is sent again");
    assert!(link.has_struck());
    // The watch for late copies would take this change for one, and remove the entry.
    for _ in 0..20 {
        let again = client.lock_for_lease(None, NAME, None, lease).expect("the lock");
        assert_eq!(again.kvs[0].create_revision, held.kvs[0].create_revision);
    }
}
