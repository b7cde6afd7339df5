//! Go's `Mutex`, and the server's lock service, which runs the same code.

use std::thread;

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Future, Lock, Session};
use etcd_test_support::{EtcdServer, wait_until};
use serde_json::json;

use super::lease::session;
use crate::kv::store::{config, v3_only};

/// "name", as the JSON gateway takes it.
pub(super) const NAME_IN_BASE64: &str = "bmFtZQ==";

/// The lock "name" on a server of its own, because freed locks are released after their test has ended.
pub(super) struct Queue {
    pub(super) client: Client,
    pub(super) server: EtcdServer,
}

impl Queue {
    pub(super) fn new() -> Queue {
        let server = v3_only().start();
        Queue { client: config(&server).build(), server }
    }

    /// Returns when a new session's entry is in the queue.
    pub(super) fn join(&self, value: &str) -> (Session, Future) {
        let session = session(&self.client);
        let acquiring = session.acquire_async(Some(&Context::with_timeout_ms(60_000)), "name", value);
        self.wait_for_entry(session.lease());
        (session, acquiring)
    }

    pub(super) fn hold(&self, value: &str) -> (Session, Lock) {
        let (session, acquiring) = self.join(value);
        (session, acquiring.finish_lock().expect("the lock"))
    }

    pub(super) fn wait_for_entry(&self, lease: i64) {
        let store = self.server.oracle().v3();
        wait_until("the entry is in the queue", || store.all().iter().any(|entry| entry.lease == lease));
    }
}

#[test]
fn mutex_lock_single_node() {
    let queue = Queue::new();
    let waiters = [(); 5].map(|()| queue.join(""));
    for (place, (_, acquiring)) in waiters.iter().enumerate() {
        let lock = acquiring.finish_lock().expect("the lock");
        assert!(waiters[place + 1..].iter().all(|(_, later)| !later.is_ready()));
        lock.release(None).expect("release");
    }
}

#[test]
fn mutex_try_lock_single_node() {
    let queue = Queue::new();
    let sessions = [(); 5].map(|()| session(&queue.client));
    let tries = sessions.each_ref().map(|session| session.try_lock_async(None, "name", ""));
    let results = tries.each_ref().map(Future::finish_lock);
    let failures: Vec<_> = results.iter().filter_map(|result| Some(result.as_ref().err()?.status)).collect();
    assert_eq!(failures, [ETCD_ERR_LOCKED; 4]);
}

#[test]
fn mutex_session_relock() {
    let queue = Queue::new();
    let (session, first) = queue.hold("");
    let second = session.acquire_async(None, "name", "");
    assert_eq!(second.wait(100), ETCD_ERR_NOT_READY);
    first.release(None).expect("release");
    assert!(second.finish_lock().expect("the lock").revision() > first.revision());
}

#[test]
fn mutex_waits_on_current_holder() {
    let queue = Queue::new();
    let ((_first, lock), (victim, _waiting), (_last, acquiring)) = (queue.hold(""), queue.join(""), queue.join(""));
    victim.close(None).expect("close");
    assert_eq!(acquiring.wait(200), ETCD_ERR_NOT_READY);
    lock.release(None).expect("release");
    acquiring.finish_lock().expect("the lock");
}

#[test]
fn mutex_lock_session_expired() {
    let queue = Queue::new();
    let ((_first, lock), (second, acquiring)) = (queue.hold(""), queue.join(""));
    queue.server.oracle().v3().revoke(second.lease());
    lock.release(None).expect("release");
    assert_eq!(acquiring.failure().status, ETCD_ERR_LEASE_LOST);
}

#[test]
fn mutex_unlock() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("");
    lock.release(None).expect("release");
    assert_eq!(lock.release(None).expect_err("released").status, ETCD_ERR_LEASE_LOST);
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
        lock.release(None).expect("release");
        locking.join().expect("their lock")
    });
    let (_last, acquiring) = queue.join("");
    assert_eq!(acquiring.wait(100), ETCD_ERR_NOT_READY);
    store.ask("/v3/lock/unlock", &json!({ "key": theirs["key"] }));
    acquiring.finish_lock().expect("the lock");
}
