//! Many waiters: what a handover costs, and what they leave to other calls.

use std::thread;

use etcd_client::Client;
use etcd_client::coordination::{LockOptions, Session};
use etcd_client::kv::GetOptions;
use etcd_test_support::wait_until;

use crate::locks::fixture::*;

const WATCHES: &str = "etcd_debugging_mvcc_watcher_total";

#[test]
fn a_handover_takes_one_request_from_each_side() {
    let server = start_server();
    let client = Client::new(config(server.endpoint())).expect("a client");
    let (mut lock, sessions) = (acquire(&session(&client), ""), [(); 10].map(|()| session(&client)));
    let mut waiters = Vec::new();
    for session in &sessions {
        waiters.push(session.lock(NAME).start());
        // A write before its watches exist would make a waiter read again.
        wait_until("the waiter watches", || server.metric(WATCHES) == 1 + 2 * waiters.len() as u64);
    }
    let requests =
        || ["Txn", "Range", "Put", "DeleteRange"].map(|method| server.count_of_calls(method)).iter().sum::<u64>();
    let before = requests();
    for waiter in waiters {
        lock.release().wait().expect("released");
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
    let client = Client::new(config(server.endpoint())).expect("a client");
    let granting: Vec<_> = (0..1000).map(|_| client.session(TTL).start()).collect();
    let sessions: Vec<Session> = granting.into_iter().map(|call| call.wait().expect("a session")).collect();
    // Several queues, because etcd's work grows with the square of a queue's length.
    let name = |number: usize| format!("job/{}", number % 20);
    thread::scope(|scope| {
        let locks: Vec<_> = (0..20)
            .map(|number| client.lock_with(name(number), &LockOptions::new().ttl(TTL)).wait().expect("the lock"))
            .collect();
        let mut waiters = Vec::new();
        for (number, session) in sessions.iter().enumerate() {
            if number < 100 {
                scope.spawn(move || drop(session.lock(name(number)).wait().expect("the lock")));
            } else {
                waiters.push(session.lock(name(number)).start());
            }
        }
        let counting = GetOptions::new().prefix(true).count_only(true);
        let entries = || client.kv().get_with("job/", &counting).wait().expect("a count").count;
        // In steps, because a busy machine needs longer for all than one wait allows.
        (1..=10).for_each(|step| wait_until("more wait", || entries() >= 102 * step));
        finished(client.kv().put("other", "").start()).expect("written");
        drop(won(sessions[0].lock_with("free", &LockOptions::new().no_wait(true)).start()));
        drop(locks);
        for step in (0..10).rev() {
            wait_until("more have had the lock", || {
                // Dropping a lock that was won hands it on.
                waiters.retain_mut(|waiter| result_now(waiter).map(|result| result.expect("the lock")).is_none());
                entries() <= 102 * step
            });
        }
    });
}
