//! Who gets a lock, and when.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use etcd_client::admin::Permission;
use etcd_client::coordination::LockOptions;
use etcd_client::kv::{DeleteOptions, PutOptions};
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome};
use etcd_test_clients::{KeysText, ms};
use etcd_test_support::{EtcdServer, wait_for, wait_until};

use super::fixture::*;

#[test]
fn sessions_get_the_lock_in_order_with_rising_revisions() {
    let etcd = Etcd::empty();
    let mut lock = etcd.hold("holder");
    let sessions = [(); 4].map(|()| etcd.session());
    let waiters =
        [2, 0, 3, 1].map(|number| (sessions[number].lease(), etcd.enqueue(&sessions[number], &number.to_string())));
    for (lease, mut waiter) in waiters {
        let revision = lock.revision();
        assert_waits(&mut waiter);
        lock.release().wait().expect("released");
        let next = won(waiter);
        assert!(next.revision() > revision);
        assert_eq!(next.key(), format!("job/{lease:x}").as_bytes());
        let stored = etcd.client.kv().get(next.key()).wait().expect("the key");
        assert_eq!((stored.kvs[0].create_revision(), stored.kvs[0].lease()), (next.revision(), Some(lease)));
        lock = next;
    }
}

#[test]
fn a_try_names_the_holder_and_writes_nothing() {
    let etcd = Etcd::empty();
    let (holder, waiter) = (etcd.session(), etcd.session());
    let lock = try_to_lock(&holder, "holder").expect("a free lock");
    let _waiting = etcd.enqueue(&waiter, "waiter");
    let revision = etcd.oracle.revision();
    for session in [&etcd.session(), &holder, &waiter] {
        let failure = fails(try_to_lock(session, "late"), ErrorKind::Locked);
        assert_eq!((failure.api_index(), failure.outcome()), (Some(revision as u64), Outcome::NotApplied));
        let named = failure.kv().expect("a holder");
        assert_eq!(named.key(), lock.key());
        assert_eq!(named.value(), b"holder");
        assert!(failure.to_string().contains(&format!("the key '{}'", lock.key().escape_ascii())), "{failure}");
    }
    assert_eq!(etcd.oracle.revision(), revision);
}

#[test]
fn a_waiter_that_gives_up_leaves_and_lets_nobody_pass_the_holder() {
    let etcd = Etcd::empty();
    let (lock, first, second) = (etcd.hold("holder"), etcd.session(), etcd.session());
    let context = Context::new();
    let leaving =
        etcd.enqueue_call(first.lock_with(NAME, &LockOptions::new().value("first")).context(&context), "first");
    let mut staying = etcd.enqueue(&second, "second");
    context.cancel();
    fails(finished(leaving), ErrorKind::Canceled);
    for timeout in [ms(0), ms(1), ms(2), ms(50)] {
        let again = first.lock_with(NAME, &LockOptions::new().value("again"));
        fails(again.timeout(timeout).wait(), ErrorKind::DeadlineExceeded);
    }
    etcd.wait_for_values(&["holder", "second"]);
    assert_waits(&mut staying);
    drop(lock);
    drop(won(staying));
}

#[test]
fn a_waiter_without_its_entry_or_lease_fails_while_the_holder_stays() {
    let etcd = Etcd::empty();
    let (_lock, session) = (etcd.hold("holder"), etcd.session());
    let waiter = etcd.enqueue(&session, "deleted");
    etcd.client.kv().delete(format!("job/{:x}", session.lease())).wait().expect("deleted");
    let failure = fails(finished(waiter), ErrorKind::LeaseLost);
    assert!(!failure.to_string().contains("new session"), "{failure}");
    let waiter = etcd.enqueue(&session, "revoked");
    etcd.oracle.revoke(session.lease());
    let failure = fails(finished(waiter), ErrorKind::LeaseLost);
    assert!(failure.to_string().contains("acquire the lock again with a new session"), "{failure}");
    fails(session.lock("free").wait(), ErrorKind::LeaseLost);
    fails(session.check(), ErrorKind::LeaseLost);
}

#[test]
fn a_waiter_that_is_deleted_with_the_holder_does_not_win() {
    let etcd = Etcd::empty();
    let (_lock, session) = (etcd.hold("holder"), etcd.session());
    let waiter = etcd.enqueue(&session, "waiter");
    etcd.client.kv().delete_with("job/", &DeleteOptions::new().prefix(true)).wait().expect("deleted");
    fails(finished(waiter), ErrorKind::LeaseLost);
}

#[test]
fn threads_that_share_sessions_exclude_each_other() {
    let etcd = Etcd::empty();
    let (sessions, kv, is_held) = ([etcd.session(), etcd.session()], etcd.client.kv(), &AtomicBool::new(false));
    thread::scope(|scope| {
        for session in sessions.iter().cycle().take(6) {
            scope.spawn(move || {
                for round in 0..10 {
                    let lock = try_to_lock(session, "").unwrap_or_else(|failure| {
                        assert!(failure.kind() == ErrorKind::Locked && failure.kv().is_some(), "{failure:?}");
                        acquire(session, "")
                    });
                    assert!(!is_held.swap(true, Ordering::SeqCst));
                    assert_eq!(kv.get(lock.key()).wait().expect("the key").kvs[0].create_revision(), lock.revision());
                    is_held.store(false, Ordering::SeqCst);
                    if round % 2 == 0 {
                        lock.release().wait().expect("released");
                    }
                }
            });
        }
    });
    etcd.wait_for_values(&[]);
}

#[test]
fn a_try_succeeds_right_after_its_session_dropped_the_lock() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let revisions = [(); 20].map(|()| try_to_lock(&session, "").expect("a free lock").revision());
    assert!(revisions.is_sorted_by(|earlier, later| earlier < later));
}

#[test]
fn a_resumed_session_takes_its_entry_over() {
    let etcd = Etcd::empty();
    let sessions = [(); 4].map(|()| etcd.session());
    let old = acquire(&sessions[0], "0");
    let [first_waiter, _second, _third] = [1, 2, 3].map(|number| etcd.enqueue(&sessions[number], &number.to_string()));
    let [holder, waiter, trier, _staying] = sessions;
    let [holder, waiter, trier] = [holder, waiter, trier].map(|session| {
        let lease = session.lease();
        session.detach().expect("detached");
        etcd.client.resume_session(lease).wait().expect("resumed")
    });
    fails(finished(first_waiter), ErrorKind::Closed);
    let lock = try_to_lock(&holder, "holder").expect("its own lock");
    assert_eq!(lock.revision(), old.revision());
    drop(old);
    let mut waiting = etcd.enqueue(&waiter, "waiter");
    fails(try_to_lock(&trier, "trier"), ErrorKind::Locked);
    etcd.wait_for_values(&["holder", "waiter", "3"]);
    assert_waits(&mut waiting);
    lock.release().wait().expect("released");
    drop(won(waiting));
}

#[test]
fn names_are_checked_and_nest() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    for name in ["", "/", "job/", &"n".repeat(65_537)] {
        fails(session.lock(name).wait(), ErrorKind::InvalidArgument);
        fails(etcd.client.lock_with(name, &LockOptions::new().no_wait(true)).wait(), ErrorKind::InvalidArgument);
        fails(etcd.client.lock_holder(name).wait(), ErrorKind::InvalidArgument);
        fails(etcd.client.observe_lock(name, 0).wait(), ErrorKind::InvalidArgument);
    }
    let _locks = [&b"n/b"[..], b"n0", b"nn", b"\0\xff"]
        .map(|name| session.lock_with(name, &LockOptions::new().no_wait(true)).wait().expect("free"));
    fails(etcd.session().lock_with("n", &LockOptions::new().no_wait(true)).wait(), ErrorKind::Locked);
}

#[test]
fn without_a_context_waiting_outlasts_the_request_timeout() {
    let etcd = Etcd::empty();
    let lock = etcd.hold("holder");
    let hasty = Client::new(config(etcd.server.endpoint()).request_timeout(ms(300))).expect("a client");
    let session = wait_for("a session", || hasty.session(TTL).wait().ok());
    let mut waiter = etcd.enqueue(&session, "waiter");
    let mut observer = hasty.observe_lock(NAME, lock.revision()).start();
    thread::scope(|scope| {
        let blocked = scope.spawn(|| hasty.lock_with(NAME, &LockOptions::new().ttl(TTL)).wait());
        // It is time itself that matters.
        thread::sleep(ms(500));
        let waited = result_now(&mut waiter).map(|result| result.map(drop));
        let observed = result_now(&mut observer);
        drop(lock);
        drop(waiter);
        assert!(waited.is_none(), "{waited:?}");
        assert!(observed.is_none(), "{observed:?}");
        drop(blocked.join().expect("no panic").expect("the lock"));
    });
}

#[test]
fn a_user_in_a_namespace_needs_rights_on_the_prefix_only() {
    let server = EtcdServer::builder().enable_v2(false).plain().auth("root", "toor").start();
    let root = Client::new(config(server.endpoint()).credentials("root", "toor")).expect("a client");
    root.users().add("bob", "secret").wait().expect("a user");
    root.roles().add("app").wait().expect("a role");
    root.roles().grant_paths("app", ["/app/job/*"], Permission::ReadWrite).wait().expect("a permission");
    root.users().grant("bob", ["app"]).wait().expect("a grant");
    let bob = Client::new(config(server.endpoint()).credentials("bob", "secret").namespace("/app/")).expect("a client");
    let (first, second, observer) = (session(&bob), session(&bob), bob.observe_lock(NAME, 0).start());
    let lock = try_to_lock(&first, "").expect("a free lock");
    assert_eq!(finished(observer).expect("a holder").kvs.keys_text(), [format!("job/{:x}", first.lease())]);
    let waiter = second.lock(NAME).start();
    wait_until("both have an entry", || root.lock_holder("/app/job").wait().expect("the queue").count == 2);
    lock.set_value("new").wait().expect("a value");
    for failure in [
        fails(first.lock("other").wait(), ErrorKind::Api),
        fails(bob.kv().put_with("other", "", &PutOptions::new().lock(&lock)).wait(), ErrorKind::Api),
    ] {
        assert_eq!(failure.api_code(), Some(ApiCode::PERMISSION_DENIED));
    }
    lock.release().wait().expect("released");
    let lock = won(waiter);
    root.kv().delete([&b"/app/"[..], lock.key()].concat()).wait().expect("deleted");
    assert_ends(&lock.context(), ErrorKind::LeaseLost);
}
