//! Go's `Mutex`, and the server's lock service, which runs the same code.

use std::collections::VecDeque;
use std::thread;
use std::time::Duration;

use etcd_client::coordination::{Lock, LockOptions, Session};
use etcd_client::kv::PutOptions;
use etcd_client::{Client, ErrorKind, Pending};
use etcd_test_clients::ms;
use etcd_test_support::{EtcdServer, wait_until};
use serde_json::json;

use super::lease::session;
use crate::kv::store::{assert_waits, client_of, not_applied, v3_only};

/// "name", as the JSON gateway takes it.
pub(super) const NAME_IN_BASE64: &str = "bmFtZQ==";

/// The lock "name" on a server of its own, because dropped locks are released after their test has ended.
pub(super) struct Queue {
    pub(super) client: Client,
    pub(super) server: EtcdServer,
}

impl Queue {
    pub(super) fn new() -> Queue {
        let server = v3_only().start();
        Queue { client: client_of(&server), server }
    }

    /// Returns when a new session's entry is in the queue.
    pub(super) fn join(&self, value: &str) -> (Session, Pending<Lock>) {
        let session = session(&self.client);
        let acquiring =
            session.lock_with("name", &LockOptions::new().value(value)).timeout(Duration::from_secs(60)).start();
        self.wait_for_entry(session.lease());
        (session, acquiring)
    }

    pub(super) fn hold(&self, value: &str) -> (Session, Lock) {
        let (session, acquiring) = self.join(value);
        (session, acquiring.wait().expect("the lock"))
    }

    pub(super) fn wait_for_entry(&self, lease: i64) {
        let store = self.server.oracle().v3();
        wait_until("the entry is in the queue", || store.all().iter().any(|entry| entry.lease == lease));
    }
}

#[test]
fn mutex_lock_single_node() {
    let queue = Queue::new();
    let (_sessions, mut waiters): (Vec<_>, VecDeque<_>) = (0..5).map(|_| queue.join("")).unzip();
    while let Some(acquiring) = waiters.pop_front() {
        let lock = acquiring.wait().expect("the lock");
        assert!(!waiters.iter().any(|waiter| waiter.is_ready()));
        lock.release().wait().expect("release");
    }
}

#[test]
fn mutex_try_lock_single_node() {
    let queue = Queue::new();
    let sessions = [(); 5].map(|()| session(&queue.client));
    let tries = sessions.each_ref().map(|session| session.lock_with("name", &LockOptions::new().no_wait(true)).start());
    let results = tries.map(Pending::wait);
    let failures: Vec<_> = results.iter().filter_map(|result| Some(result.as_ref().err()?.kind())).collect();
    assert_eq!(failures, [ErrorKind::Locked; 4]);
}

#[test]
fn mutex_session_relock() {
    let queue = Queue::new();
    let (session, first) = queue.hold("");
    let second = session.lock("name").start();
    assert_waits(&second, ms(100));
    let first_revision = first.revision();
    first.release().wait().expect("release");
    assert!(second.wait().expect("the lock").revision() > first_revision);
}

#[test]
fn mutex_waits_on_current_holder() {
    let queue = Queue::new();
    let ((_first, lock), (victim, _waiting), (_last, acquiring)) = (queue.hold(""), queue.join(""), queue.join(""));
    victim.close().wait().expect("close");
    assert_waits(&acquiring, ms(200));
    lock.release().wait().expect("release");
    drop(acquiring.wait().expect("the lock"));
}

#[test]
fn mutex_lock_session_expired() {
    let queue = Queue::new();
    let ((_first, lock), (second, acquiring)) = (queue.hold(""), queue.join(""));
    queue.server.oracle().v3().revoke(second.lease());
    lock.release().wait().expect("release");
    assert_eq!(acquiring.wait().expect_err("the session has ended").kind(), ErrorKind::LeaseLost);
}

#[test]
fn mutex_unlock() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("");
    let fenced = PutOptions::new().lock(&lock);
    lock.release().wait().expect("release");
    // A release takes the lock, so only a write under it can show that it is no longer held.
    not_applied(queue.client.kv().put_with("a", "", &fenced).wait(), ErrorKind::LeaseLost);
}

#[test]
fn v3_lock_lock_waiter() {
    let queue = Queue::new();
    let store = queue.server.oracle().v3();
    let ((_first, lock), lease) = (queue.hold(""), store.grant());
    let theirs = thread::scope(|scope| {
        let request = json!({ "name": NAME_IN_BASE64, "lease": lease.to_string() });
        let store = &store;
        let locking = scope.spawn(move || store.ask("/v3/lock/lock", &request));
        queue.wait_for_entry(lease);
        assert!(!locking.is_finished());
        lock.release().wait().expect("release");
        locking.join().expect("their lock")
    });
    let (_last, acquiring) = queue.join("");
    assert_waits(&acquiring, ms(100));
    store.ask("/v3/lock/unlock", &json!({ "key": theirs["key"] }));
    drop(acquiring.wait().expect("the lock"));
}
