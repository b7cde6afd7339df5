//! Many waiters: what a handover costs, and what they leave to other calls.

use std::thread;

use etcd_test_harness::{KvGet, KvPut, Session};
use etcd_test_support::wait_until;

use crate::locks::fixture::*;

const WATCHES: &str = "etcd_debugging_mvcc_watcher_total";

#[test]
fn a_handover_takes_one_request_from_each_side() {
    let server = start_server();
    let client = config(server.endpoint()).build();
    let (mut lock, sessions) = (acquire(&session(&client), ""), [(); 10].map(|()| session(&client)));
    let mut waiters = Vec::new();
    for session in &sessions {
        waiters.push(session.acquire_async(None, NAME, ""));
        // A write before its watches exist would make a waiter read again.
        wait_until("the waiter watches", || server.metric(WATCHES) == 1 + 2 * waiters.len() as u64);
    }
    let requests =
        || ["Txn", "Range", "Put", "DeleteRange"].map(|method| server.count_of_calls(method)).iter().sum::<u64>();
    let before = requests();
    for waiter in &waiters {
        lock.release(None).expect("released");
        lock = won(waiter);
    }
    // The metric can show a watch just before it has its revision, so a rare second read remains.
    let sent = requests() - before;
    assert!((20..23).contains(&sent), "{sent} requests for 10 handovers");
    drop(lock);
    wait_until("each session keeps one watch", || server.metric(WATCHES) == sessions.len() as u64);
    drop(sessions);
    wait_until("no watch is left", || server.metric(WATCHES) == 0);
}

#[test]
fn a_thousand_waiters_leave_room_for_other_calls() {
    let server = start_server();
    let client = config(server.endpoint()).build();
    let granting: Vec<_> = (0..1000).map(|_| client.session_async(None, TTL_MS)).collect();
    let sessions: Vec<Session> =
        granting.iter().map(|future| finished(future).take_session().expect("a session")).collect();
    // Several queues, because etcd's work grows with the square of a queue's length.
    let name = |number: usize| format!("job/{}", number % 20);
    thread::scope(|scope| {
        let locks: Vec<_> =
            (0..20).map(|number| client.lock(None, name(number), "", TTL_MS).expect("the lock")).collect();
        for (number, session) in sessions.iter().enumerate() {
            if number < 100 {
                scope.spawn(move || drop(session.acquire(None, name(number), "").expect("the lock")));
            } else {
                drop(session.acquire_async(None, name(number), ""));
            }
        }
        let entries =
            || client.kv().get_with("job/", &KvGet { count_only: true, ..KvGet::prefix() }).expect("a count").count;
        // In steps, because a busy machine needs longer for all than one wait allows.
        (1..=10).for_each(|step| wait_until("more wait", || entries() >= 102 * step));
        finished(&client.kv().put_async("other", "", &KvPut::default())).take_kv().expect("written");
        won(&sessions[0].try_lock_async(None, "free", ""));
        drop(locks);
        (0..10).rev().for_each(|step| wait_until("more have had the lock", || entries() <= 102 * step));
    });
}
