//! The ways in which a lock ends.

use std::time::Duration;

use etcd_client::coordination::LockOptions;
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_support::wait_until;

use crate::locks::fixture::*;

#[test]
fn a_released_lock_cannot_touch_the_next_one_of_its_session() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = acquire(&session, "first");
    let context = lock.context();
    let stale = lock.set_value("stale");
    lock.release().wait().expect("released");
    assert_eq!(context.ended(), Some(ErrorKind::Canceled));
    assert!(etcd.values().is_empty());
    let next = acquire(&session, "next");
    // The release has dropped the lock, which ends its calls.
    fails(stale.wait(), ErrorKind::Closed);
    assert_eq!(etcd.values(), ["next"]);
    next.release().wait().expect("still held");
}

#[test]
fn a_deleted_key_ends_the_lock_and_not_the_session() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = acquire(&session, "");
    etcd.client.kv().delete(lock.key()).wait().expect("deleted");
    assert_ends(&lock.context(), ErrorKind::LeaseLost);
    fails(lock.check(), ErrorKind::LeaseLost);
    session.check().expect("still held");
    let again = acquire(&session, "");
    etcd.client.kv().delete(again.key()).wait().expect("deleted");
    fails(again.release().wait(), ErrorKind::LeaseLost);
}

#[test]
fn the_context_of_the_call_does_not_limit_the_lock() {
    let etcd = Etcd::empty();
    let parent = Context::new();
    let lock = etcd.client.lock_with(NAME, &LockOptions::new().ttl(TTL)).context(&parent).wait().expect("the lock");
    let (child, own) = (lock.context_within(&parent), lock.context());
    parent.cancel();
    assert_eq!(child.ended(), Some(ErrorKind::Canceled));
    assert_eq!(own.ended(), None);
    lock.check().expect("still held");
    etcd.oracle.revoke(etcd.oracle.all()[0].lease);
    assert_ends(&own, ErrorKind::LeaseLost);
}

#[test]
fn a_lock_that_is_dropped_or_never_taken_is_released() {
    let etcd = Etcd::empty();
    let (lock, session) = (etcd.hold("holder"), etcd.session());
    let context = lock.context();
    drop(etcd.enqueue(&session, "abandoned"));
    drop(lock);
    assert_eq!(context.ended(), Some(ErrorKind::Canceled));
    etcd.wait_for_values(&[]);
    drop(etcd.enqueue_call(session.lock_with(NAME, &LockOptions::new().value("untaken").no_wait(true)), "untaken"));
    etcd.wait_for_values(&[]);
    let client = Client::new(config(etcd.server.endpoint())).expect("a client");
    let lock = acquire(&crate::locks::fixture::session(&client), "all is dropped");
    drop(lock);
    drop(client);
    etcd.wait_for_values(&[]);
}

#[test]
fn dropping_or_closing_a_session_ends_its_waiters() {
    let etcd = Etcd::empty();
    let (holder, dropped, closed) = (etcd.session(), etcd.session(), etcd.session());
    let lock = acquire(&holder, "holder");
    let waiters = [
        etcd.enqueue(&dropped, "dropped"),
        etcd.enqueue(&closed, "closed"),
        closed.lock(NAME).context(&closed.context()).start(),
    ];
    drop(dropped);
    closed.close().wait().expect("closed");
    for waiter in waiters {
        fails(finished(waiter), ErrorKind::Closed);
    }
    etcd.wait_for_values(&["holder"]);
    let late = holder.lock(NAME);
    holder.close().wait().expect("closed");
    fails(lock.check(), ErrorKind::LeaseLost);
    assert_eq!(lock.context().ended(), Some(ErrorKind::Canceled));
    // A call that was made before the close ends like the waiters.
    fails(late.wait(), ErrorKind::Closed);
}

#[test]
fn closing_the_client_releases_everything_but_detached_locks() {
    let etcd = Etcd::empty();
    let (detached, session) = (etcd.session(), etcd.session());
    let lock = acquire(&detached, "detached");
    let late = detached.lock_with("other", &LockOptions::new().no_wait(true));
    detached.detach().expect("detached");
    fails(lock.check(), ErrorKind::Closed);
    assert_eq!(lock.context().ended(), Some(ErrorKind::Canceled));
    fails(lock.set_value("new").wait(), ErrorKind::Closed);
    fails(lock.release().wait(), ErrorKind::Closed);
    fails(late.wait(), ErrorKind::Closed);
    let mut waiter = etcd.enqueue(&session, "waiter");
    let mut observer = etcd.client.observe_lock("nobody", 0).start();
    let _untaken = etcd.enqueue_call(session.lock_with("untaken", &LockOptions::new().value("untaken")), "untaken");
    drop(etcd.client.lock_with("dropped", &LockOptions::new().ttl(TTL)).wait().expect("the lock"));
    etcd.client.close(PATIENCE).expect("closed");
    assert_eq!(etcd.values(), ["detached"]);
    fails(result_now(&mut waiter).expect("it has ended"), ErrorKind::Closed);
    fails(result_now(&mut observer).expect("it has ended"), ErrorKind::Closed);
}

#[test]
fn a_session_of_its_own_ends_with_the_lock() {
    let etcd = Etcd::empty();
    let take = || etcd.client.lock_with(NAME, &LockOptions::new().no_wait(true)).wait();
    let wait_for_leases = |count| wait_until("the lease is revoked", || etcd.oracle.leases().len() == count);
    let lock = take().expect("the lock");
    assert_eq!(etcd.oracle.granted_ttl(etcd.oracle.all()[0].lease), 60);
    fails(take(), ErrorKind::Locked);
    wait_for_leases(1);
    lock.release().wait().expect("released");
    assert!(etcd.oracle.leases().is_empty());
    drop(take().expect("the lock"));
    wait_for_leases(0);
    let lock = take().expect("the lock");
    fails(lock.release().timeout(Duration::ZERO).wait(), ErrorKind::DeadlineExceeded);
    wait_for_leases(0);
    let lock = take().expect("the lock");
    etcd.client.kv().delete(lock.key()).wait().expect("deleted");
    wait_for_leases(0);
}
