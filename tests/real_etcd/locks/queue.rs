//! Who gets a lock, and when.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use etcd_test_harness::capi::admin::roles::ETCD_READ_WRITE;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvDelete, KvPut};
use etcd_test_support::{EtcdServer, wait_for, wait_until};

use super::fixture::*;

#[test]
fn sessions_get_the_lock_in_order_with_rising_revisions() {
    let etcd = Etcd::empty();
    let mut lock = etcd.hold("holder");
    let sessions = [(); 4].map(|()| etcd.session());
    let waiters =
        [2, 0, 3, 1].map(|number| (sessions[number].lease(), etcd.enqueue(&sessions[number], &number.to_string())));
    for (lease, waiter) in waiters {
        assert_waits(&waiter);
        lock.release(None).expect("released");
        let next = won(&waiter);
        assert!(next.revision() > lock.revision());
        assert_eq!(next.key(), format!("job/{lease:x}").as_bytes());
        let stored = etcd.client.kv().get(next.key()).expect("the key");
        assert_eq!((stored.kv().create_revision, stored.kv().lease), (next.revision(), lease));
        lock = next;
    }
}

#[test]
fn a_try_names_the_holder_and_writes_nothing() {
    let etcd = Etcd::empty();
    let (holder, waiter) = (etcd.session(), etcd.session());
    let lock = holder.try_lock(None, NAME, "holder").expect("a free lock");
    let _waiting = etcd.enqueue(&waiter, "waiter");
    let revision = etcd.oracle.revision();
    for session in [&etcd.session(), &holder, &waiter] {
        let failure = fails(session.try_lock(None, NAME, "late"), ETCD_ERR_LOCKED);
        assert_eq!((failure.api_index, failure.outcome), (revision as u64, ETCD_NOT_APPLIED));
        assert_eq!(failure.kv.map(|kv| (kv.key, kv.value)), Some((lock.key(), b"holder".to_vec())));
    }
    assert_eq!(etcd.oracle.revision(), revision);
}

#[test]
fn a_waiter_that_gives_up_leaves_and_lets_nobody_pass_the_holder() {
    let etcd = Etcd::empty();
    let (lock, first, second) = (etcd.hold("holder"), etcd.session(), etcd.session());
    let (leaving, staying) = (etcd.enqueue(&first, "first"), etcd.enqueue(&second, "second"));
    leaving.cancel();
    fails(finished(&leaving).take_lock(), ETCD_ERR_CANCELED);
    for ms in [0, 1, 2, 50] {
        fails(first.acquire(Some(&Context::with_timeout_ms(ms)), NAME, "again"), ETCD_ERR_DEADLINE_EXCEEDED);
    }
    etcd.wait_for_values(&["holder", "second"]);
    assert_waits(&staying);
    drop(lock);
    won(&staying);
}

#[test]
fn a_waiter_without_its_entry_or_lease_fails_while_the_holder_stays() {
    let etcd = Etcd::empty();
    let (_lock, session) = (etcd.hold("holder"), etcd.session());
    let waiter = etcd.enqueue(&session, "deleted");
    etcd.client.kv().delete(format!("job/{:x}", session.lease())).expect("deleted");
    let failure = fails(finished(&waiter).take_lock(), ETCD_ERR_LEASE_LOST);
    assert!(!failure.message.contains("new session"), "{}", failure.message);
    let waiter = etcd.enqueue(&session, "revoked");
    etcd.oracle.revoke(session.lease());
    let failure = fails(finished(&waiter).take_lock(), ETCD_ERR_LEASE_LOST);
    assert!(failure.message.contains("acquire the lock again with a new session"), "{}", failure.message);
    fails(session.acquire(None, "free", ""), ETCD_ERR_LEASE_LOST);
    assert_eq!(session.status(), ETCD_ERR_LEASE_LOST);
}

#[test]
fn a_waiter_that_is_deleted_with_the_holder_does_not_win() {
    let etcd = Etcd::empty();
    let (_lock, session) = (etcd.hold("holder"), etcd.session());
    let waiter = etcd.enqueue(&session, "waiter");
    etcd.client.kv().delete_with("job/", &KvDelete::prefix()).expect("deleted");
    fails(finished(&waiter).take_lock(), ETCD_ERR_LEASE_LOST);
}

#[test]
fn threads_that_share_sessions_exclude_each_other() {
    let etcd = Etcd::empty();
    let (sessions, kv, is_held) = ([etcd.session(), etcd.session()], etcd.client.kv(), &AtomicBool::new(false));
    thread::scope(|scope| {
        for session in sessions.iter().cycle().take(6) {
            scope.spawn(move || {
                for round in 0..10 {
                    let lock = session.try_lock(None, NAME, "").unwrap_or_else(|failure| {
                        assert!(failure.status == ETCD_ERR_LOCKED && failure.kv.is_some(), "{failure:?}");
                        acquire(session, "")
                    });
                    assert!(!is_held.swap(true, Ordering::SeqCst));
                    assert_eq!(kv.get(lock.key()).expect("the key").kv().create_revision, lock.revision());
                    is_held.store(false, Ordering::SeqCst);
                    if round % 2 == 0 {
                        lock.release(None).expect("released");
                    }
                }
            });
        }
    });
    etcd.wait_for_values(&[]);
}

#[test]
fn a_try_succeeds_right_after_its_session_freed_the_lock() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let revisions = [(); 20].map(|()| session.try_lock(None, NAME, "").expect("a free lock").revision());
    assert!(revisions.is_sorted_by(|earlier, later| earlier < later));
}

#[test]
fn a_resumed_session_takes_its_entry_over() {
    let etcd = Etcd::empty();
    let sessions = [(); 4].map(|()| etcd.session());
    let old = acquire(&sessions[0], "0");
    let waiters = [1, 2, 3].map(|number| etcd.enqueue(&sessions[number], &number.to_string()));
    let [holder, waiter, trier] = [0, 1, 2].map(|number| {
        assert_eq!(sessions[number].detach(), ETCD_OK);
        etcd.client.resume_session(None, sessions[number].lease()).expect("resumed")
    });
    fails(finished(&waiters[0]).take_lock(), ETCD_ERR_CLOSED);
    let lock = holder.try_lock(None, NAME, "holder").expect("its own lock");
    assert_eq!(lock.revision(), old.revision());
    drop(old);
    let waiting = etcd.enqueue(&waiter, "waiter");
    fails(trier.try_lock(None, NAME, "trier"), ETCD_ERR_LOCKED);
    etcd.wait_for_values(&["holder", "waiter", "3"]);
    assert_waits(&waiting);
    lock.release(None).expect("released");
    won(&waiting);
}

#[test]
fn names_are_checked_and_nest() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    for name in ["", "/", "job/", &"n".repeat(65_537)] {
        fails(session.acquire(None, name, ""), ETCD_ERR_INVALID_ARGUMENT);
        fails(etcd.client.try_lock(None, name, "", 0), ETCD_ERR_INVALID_ARGUMENT);
        fails(etcd.client.lock_holder(None, name), ETCD_ERR_INVALID_ARGUMENT);
        fails(etcd.client.lock_observe(None, name, 0), ETCD_ERR_INVALID_ARGUMENT);
    }
    let _locks = [&b"n/b"[..], b"n0", b"nn", b"\0\xff"].map(|name| session.try_lock(None, name, "").expect("free"));
    fails(etcd.session().try_lock(None, "n", ""), ETCD_ERR_LOCKED);
}

#[test]
fn without_a_context_waiting_outlasts_the_request_timeout() {
    let etcd = Etcd::empty();
    let (lock, hasty) = (etcd.hold("holder"), config(etcd.server.endpoint()).request_timeout_ms(300).build());
    let session = wait_for("a session", || hasty.session(None, TTL_MS).ok());
    let (waiter, observer) = (etcd.enqueue(&session, "waiter"), hasty.lock_observe_async(None, NAME, lock.revision()));
    thread::scope(|scope| {
        let blocked = scope.spawn(|| hasty.lock(None, NAME, "", TTL_MS));
        let states = (waiter.wait(500), observer.is_ready());
        drop((lock, waiter));
        assert_eq!(states, (ETCD_ERR_NOT_READY, false));
        blocked.join().expect("no panic").expect("the lock");
    });
}

#[test]
fn a_user_in_a_namespace_needs_rights_on_the_prefix_only() {
    let server = EtcdServer::builder().enable_v2(false).plain().auth("root", "toor").start();
    let root = config(server.endpoint()).credentials("root", "toor").build();
    root.auth().user_add("bob", "secret").expect("a user");
    root.auth().role_add("app").expect("a role");
    root.auth().role_grant("app", &["/app/job/*"], ETCD_READ_WRITE).expect("a permission");
    root.auth().user_grant("bob", &["app"]).expect("a grant");
    let bob = config(server.endpoint()).credentials("bob", "secret").namespace("/app/").build();
    let (first, second, observer) = (session(&bob), session(&bob), bob.lock_observe_async(None, NAME, 0));
    let lock = first.try_lock(None, NAME, "").expect("a free lock");
    assert_eq!(finished(&observer).take_kv().expect("a holder").keys(), [format!("job/{:x}", first.lease())]);
    let waiter = second.acquire_async(None, NAME, "");
    wait_until("both have an entry", || root.lock_holder(None, "/app/job").expect("the queue").count == 2);
    lock.set_value(None, "new").expect("a value");
    for failure in [
        fails(first.acquire(None, "other", ""), ETCD_ERR_API),
        fails(bob.kv().put_fenced("other", "", &KvPut::default(), &lock), ETCD_ERR_API),
    ] {
        assert_eq!(failure.api_code, ETCD_API_PERMISSION_DENIED);
    }
    lock.release(None).expect("released");
    let lock = won(&waiter);
    root.kv().delete([&b"/app/"[..], &lock.key()].concat()).expect("deleted");
    assert_ends(&lock.context(None), ETCD_ERR_LEASE_LOST);
}
