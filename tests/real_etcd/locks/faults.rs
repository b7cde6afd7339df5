//! Broken connections, late requests and outages leave no entry behind.

use etcd_client::coordination::{LockOptions, Session};
use etcd_client::kv::PutOptions;
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_clients::{ValueText, ms};
use etcd_test_support::relay::Fault;
use etcd_test_support::{Gate, Relay, wait_for, wait_until};

use crate::locks::fixture::*;

fn behind_link(etcd: &Etcd) -> (Relay, Client, Session) {
    let link = Relay::to(etcd.server.endpoint());
    let client = Client::new(config(link.endpoint())).expect("a client");
    let session = session(&client);
    // Opens the connection of the background thread, so that a fault hits a request and not a handshake.
    finished(client.lock_holder(NAME).start()).expect("an answer");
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
            let options = LockOptions::new().value("cut here");
            let lock = session.lock_with(format!("{bytes:03}"), &options).wait().expect("the request is sent again");
            lock.release().wait().expect("released");
        }
        etcd.wait_for_values(&[]);
        session.check().expect("still held");
    }
}

#[test]
fn entries_that_arrive_after_the_removal_are_removed_too() {
    let etcd = Etcd::empty();
    let (link, _client, session) = behind_link(&etcd);
    let gates = [Gate::new(), Gate::new()];
    for gate in &gates {
        link.break_next("delayed", Fault::Delay(gate.clone()));
        acquire(&session, "delayed").release().wait().expect("released");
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
    acquire(&session, "delayed").release().wait().expect("released");
    let lock = acquire(&session, "later");
    deliver(&etcd, &gate);
    assert_eq!(lock.context().wait_timeout(ms(100)).expect("a wait"), None);
    assert_eq!(etcd.values(), ["later"]);
}

#[test]
fn a_late_release_does_not_harm_a_later_acquisition() {
    let etcd = Etcd::empty();
    let ((link, _client, session), gate) = (behind_link(&etcd), Gate::new());
    let first = acquire(&session, "first");
    let first_revision = first.revision();
    // The tag and length of a comparison's key, which a watch of that key does not have.
    link.break_next("\x1a\x14job/", Fault::Delay(gate.clone()));
    first.release().wait().expect("the request is sent again");
    let later = acquire(&session, "later");
    assert!(later.revision() > first_revision);
    deliver(&etcd, &gate);
    later.set_value("new").wait().expect("still held");
    later.release().wait().expect("still held");
}

#[test]
fn what_is_given_up_during_an_outage_is_removed_afterwards() {
    let etcd = Etcd::empty();
    let (link, client, holder) = behind_link(&etcd);
    let (lock, other) = (acquire(&holder, "holder"), session(&client));
    let context = Context::new();
    let waiter =
        etcd.enqueue_call(other.lock_with(NAME, &LockOptions::new().value("waiter")).context(&context), "waiter");
    let held = lock.context();
    link.block();
    context.cancel();
    finished(waiter).expect_err("cancelled");
    lock.release().timeout(ms(300)).wait().expect_err("no connection");
    assert_eq!(held.ended(), Some(ErrorKind::Canceled));
    assert_eq!(etcd.values().len(), 2);
    link.route_to(etcd.server.endpoint());
    etcd.wait_for_values(&[]);
}

#[test]
fn deletions_are_noticed_after_an_outage_with_a_compaction() {
    let etcd = Etcd::empty();
    let (link, client, session) = behind_link(&etcd);
    let lock = etcd.hold("holder");
    let (observer, waiter) = (client.observe_lock(NAME, lock.revision()).start(), etcd.enqueue(&session, "waiter"));
    let [kept, deleted] = ["kept", "deleted"].map(|name| session.lock(name).wait().expect("the lock"));
    wait_until("all wait for events", || etcd.server.metric("etcd_debugging_mvcc_watcher_total") >= 6);
    link.block();
    lock.release().wait().expect("released");
    etcd.client.kv().delete(deleted.key()).wait().expect("deleted");
    etcd.client.kv().compact_physically(etcd.oracle.put("other", "")).wait().expect("compacted");
    link.route_to(etcd.server.endpoint());
    assert_eq!(finished(observer).expect("a leader").value_text(), "waiter");
    drop(won(waiter));
    assert_ends(&deleted.context(), ErrorKind::LeaseLost);
    kept.check().expect("still held");
    etcd.client.kv().delete(kept.key()).wait().expect("deleted");
    assert_ends(&kept.context(), ErrorKind::LeaseLost);
}

#[test]
fn a_holder_that_is_cut_off_knows_before_the_next_one_wins() {
    let server = start_server();
    let link = Relay::to(server.endpoint());
    let cut_off = Client::new(config(link.endpoint())).expect("a client");
    let other = Client::new(config(server.endpoint())).expect("a client");
    let lock =
        wait_for("a lock with a short TTL", || cut_off.lock_with(NAME, &LockOptions::new().ttl(ms(2000))).wait().ok());
    let context = lock.context();
    link.block();
    let _next = acquire(&session(&other), "");
    assert_eq!(context.ended(), Some(ErrorKind::LeaseLost));
    fails(lock.check(), ErrorKind::LeaseLost);
    fails(lock.release().wait(), ErrorKind::LeaseLost);
}

#[test]
fn releasing_a_lost_lock_removes_the_entry_that_etcd_still_has() {
    let server = start_server();
    let link = Relay::to(server.endpoint());
    let cut_off = Client::new(config(link.endpoint())).expect("a client");
    let other = Client::new(config(server.endpoint())).expect("a client");
    let lock = wait_for("a lock with a short TTL", || cut_off.session(ms(2000)).wait().ok()?.lock(NAME).wait().ok());
    link.block();
    // Without a lease the entry cannot expire. After a stall it is gone already, and this changes nothing.
    drop(other.kv().put_with(lock.key(), "", &PutOptions::new().lock(&lock)).wait());
    assert_ends(&lock.context(), ErrorKind::LeaseLost);
    // After this call, the background thread has seen the loss too.
    drop(finished(cut_off.kv().get(NAME).start()));
    link.route_to(server.endpoint());
    fails(lock.release().wait(), ErrorKind::LeaseLost);
    wait_until("the entry is removed", || server.oracle().v3().all().is_empty());
}

#[test]
fn calls_end_while_etcd_is_frozen() {
    let server = start_server();
    let session = session(&Client::new(config(server.endpoint())).expect("a client"));
    let lock = acquire(&session, "");
    server.stop_process();
    let calls = [lock.set_value("new").context(&lock.context()).start(), lock.set_value("new").start()];
    drop(lock);
    for call in calls {
        fails(finished(call), ErrorKind::Closed);
    }
    fails(session.lock("other").timeout(ms(20)).wait(), ErrorKind::DeadlineExceeded);
    server.continue_process();
    wait_until("no entry is left", || server.oracle().v3().all().is_empty());
}
