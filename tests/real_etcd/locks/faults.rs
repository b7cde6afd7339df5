//! Broken connections, late requests and outages leave no entry behind.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, KvPut, Session};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Gate, Relay, wait_for, wait_until};

use crate::locks::fixture::*;

fn behind_link(etcd: &Etcd) -> (Relay, Client, Session) {
    let link = Relay::to(etcd.server.endpoint());
    let client = config(link.endpoint()).build();
    let session = session(&client);
    // Opens the connection of the background thread, so that a fault hits a request and not a handshake.
    finished(&client.lock_holder_async(None, NAME));
    (link, client, session)
}

/// Lets a delayed transaction reach etcd.
fn deliver(etcd: &Etcd, gate: &Gate) {
    let before = etcd.server.count_of_calls("Txn");
    gate.open();
    wait_until("etcd has the request", || etcd.server.count_of_calls("Txn") > before);
}

#[test]
fn a_connection_cut_at_any_byte_fails_no_call_and_leaves_no_entry() {
    let etcd = Etcd::empty();
    for fault in [Fault::CutRequest, Fault::CutResponse] {
        let (link, _client, session) = behind_link(&etcd);
        // Each call has its own name, so that none removes the entry of another.
        for bytes in 0..200 {
            link.break_next("cut here", fault(bytes));
            let lock = session.acquire(None, format!("{bytes:03}"), "cut here").expect("the request is sent again");
            lock.release(None).expect("released");
        }
        etcd.wait_for_values(&[]);
        assert_eq!(session.status(), ETCD_OK);
    }
}

#[test]
fn entries_that_arrive_after_the_removal_are_removed_too() {
    let etcd = Etcd::empty();
    let (link, _client, session) = behind_link(&etcd);
    let gates = [Gate::new(), Gate::new()];
    for gate in &gates {
        link.break_next("delayed", Fault::Delay(gate.clone()));
        acquire(&session, "delayed").release(None).expect("released");
    }
    for gate in &gates {
        let before = etcd.oracle.revision();
        gate.open();
        wait_until("the entry has come and gone", || etcd.oracle.revision() == before + 2);
        assert!(etcd.values().is_empty());
    }
}

#[test]
fn a_late_request_does_not_harm_a_later_acquisition() {
    let etcd = Etcd::empty();
    let ((link, _client, session), gate) = (behind_link(&etcd), Gate::new());
    link.break_next("delayed", Fault::Delay(gate.clone()));
    acquire(&session, "delayed").release(None).expect("released");
    let lock = acquire(&session, "later");
    deliver(&etcd, &gate);
    assert_eq!(lock.context(None).wait(100), ETCD_ERR_NOT_READY);
    assert_eq!(etcd.values(), ["later"]);
}

#[test]
fn a_late_release_does_not_harm_a_later_acquisition() {
    let etcd = Etcd::empty();
    let ((link, _client, session), gate) = (behind_link(&etcd), Gate::new());
    let first = acquire(&session, "first");
    // The tag and length of a comparison's key, which a watch of that key does not have.
    link.break_next("\x1a\x14job/", Fault::Delay(gate.clone()));
    first.release(None).expect("the request is sent again");
    let later = acquire(&session, "later");
    assert!(later.revision() > first.revision());
    deliver(&etcd, &gate);
    later.set_value(None, "new").expect("still held");
    later.release(None).expect("still held");
}

#[test]
fn what_is_given_up_during_an_outage_is_removed_afterwards() {
    let etcd = Etcd::empty();
    let (link, client, holder) = behind_link(&etcd);
    let (lock, other) = (acquire(&holder, "holder"), session(&client));
    let waiter = etcd.enqueue(&other, "waiter");
    link.block();
    waiter.cancel();
    finished(&waiter).take_lock().expect_err("cancelled");
    lock.release(Some(&Context::with_timeout_ms(300))).expect_err("no connection");
    assert_eq!((lock.status(), etcd.values().len()), (ETCD_ERR_LEASE_LOST, 2));
    link.route_to(etcd.server.endpoint());
    etcd.wait_for_values(&[]);
}

#[test]
fn deletions_are_noticed_after_an_outage_with_a_compaction() {
    let etcd = Etcd::empty();
    let (link, client, session) = behind_link(&etcd);
    let lock = etcd.hold("holder");
    let (observer, waiter) = (client.lock_observe_async(None, NAME, lock.revision()), etcd.enqueue(&session, "waiter"));
    let [kept, deleted] = ["kept", "deleted"].map(|name| session.acquire(None, name, "").expect("the lock"));
    wait_until("all wait for events", || etcd.server.metric("etcd_debugging_mvcc_watcher_total") >= 6);
    link.block();
    lock.release(None).expect("released");
    etcd.client.kv().delete(deleted.key()).expect("deleted");
    etcd.client.kv().compact(etcd.oracle.put("other", ""), true).expect("compacted");
    link.route_to(etcd.server.endpoint());
    assert_eq!(finished(&observer).take_kv().expect("a leader").value(), "waiter");
    won(&waiter);
    assert_ends(&deleted.context(None), ETCD_ERR_LEASE_LOST);
    assert_eq!(kept.status(), ETCD_OK);
    etcd.client.kv().delete(kept.key()).expect("deleted");
    assert_ends(&kept.context(None), ETCD_ERR_LEASE_LOST);
}

#[test]
fn a_holder_that_is_cut_off_knows_before_the_next_one_wins() {
    let server = start_server();
    let link = Relay::to(server.endpoint());
    let (cut_off, other) = (config(link.endpoint()).build(), config(server.endpoint()).build());
    let lock = wait_for("a lock with a short TTL", || cut_off.lock(None, NAME, "", 2000).ok());
    let context = lock.context(None);
    link.block();
    let _next = acquire(&session(&other), "");
    assert_eq!((context.status(), lock.status()), (ETCD_ERR_LEASE_LOST, ETCD_ERR_LEASE_LOST));
    fails(lock.release(None), ETCD_ERR_LEASE_LOST);
}

#[test]
fn releasing_a_lost_lock_removes_the_entry_that_etcd_still_has() {
    let server = start_server();
    let link = Relay::to(server.endpoint());
    let (cut_off, other) = (config(link.endpoint()).build(), config(server.endpoint()).build());
    let lock = wait_for("a lock with a short TTL", || cut_off.session(None, 2000).ok()?.acquire(None, NAME, "").ok());
    link.block();
    // Without a lease the entry cannot expire. After a stall it is gone already, and this changes nothing.
    drop(other.kv().put_fenced(lock.key(), "", &KvPut::default(), &lock));
    assert_ends(&lock.context(None), ETCD_ERR_LEASE_LOST);
    // After this call, the background thread has seen the loss too.
    finished(&cut_off.kv().get_async(NAME, &Default::default()));
    link.route_to(server.endpoint());
    wait_until("the entry is removed", || {
        fails(lock.release(None), ETCD_ERR_LEASE_LOST);
        server.oracle().v3().all().is_empty()
    });
}

#[test]
fn calls_end_while_etcd_is_frozen() {
    let server = start_server();
    let session = session(&config(server.endpoint()).build());
    let lock = acquire(&session, "");
    server.stop_process();
    let calls = [lock.set_value_async(Some(&lock.context(None)), "new"), lock.set_value_async(None, "new")];
    drop(lock);
    for call in &calls {
        fails(finished(call).take_status(), ETCD_ERR_CLOSED);
    }
    fails(session.acquire(Some(&Context::with_timeout_ms(20)), "other", ""), ETCD_ERR_DEADLINE_EXCEEDED);
    server.continue_process();
    wait_until("no entry is left", || server.oracle().v3().all().is_empty());
}
