//! The ways in which a lock ends.

use etcd_test_harness::Context;
use etcd_test_harness::capi::status::*;
use etcd_test_support::wait_until;

use crate::locks::fixture::*;

#[test]
fn a_released_lock_cannot_touch_the_next_one_of_its_session() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = acquire(&session, "first");
    let context = lock.context(None);
    lock.release(None).expect("released");
    assert_eq!((lock.status(), context.status(), etcd.values().len()), (ETCD_ERR_LEASE_LOST, ETCD_ERR_CANCELED, 0));
    let next = acquire(&session, "next");
    fails(lock.release(None), ETCD_ERR_LEASE_LOST);
    fails(lock.set_value(None, "stale"), ETCD_ERR_LEASE_LOST);
    drop(lock);
    next.release(None).expect("still held");
}

#[test]
fn a_deleted_key_ends_the_lock_and_not_the_session() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = acquire(&session, "");
    etcd.client.kv().delete(lock.key()).expect("deleted");
    assert_ends(&lock.context(None), ETCD_ERR_LEASE_LOST);
    assert_eq!((lock.status(), session.status()), (ETCD_ERR_LEASE_LOST, ETCD_OK));
    let again = acquire(&session, "");
    etcd.client.kv().delete(again.key()).expect("deleted");
    fails(again.release(None), ETCD_ERR_LEASE_LOST);
}

#[test]
fn the_context_of_the_call_does_not_limit_the_lock() {
    let etcd = Etcd::empty();
    let parent = Context::new();
    let lock = etcd.client.lock(Some(&parent), NAME, "", TTL_MS).expect("the lock");
    let (child, own) = (lock.context(Some(&parent)), lock.context(None));
    parent.cancel();
    assert_eq!((child.status(), own.status(), lock.status()), (ETCD_ERR_CANCELED, ETCD_OK, ETCD_OK));
    etcd.oracle.revoke(etcd.oracle.all()[0].lease);
    assert_ends(&own, ETCD_ERR_LEASE_LOST);
}

#[test]
fn a_lock_that_is_freed_or_never_taken_is_released() {
    let etcd = Etcd::empty();
    let (lock, session) = (etcd.hold("holder"), etcd.session());
    let context = lock.context(None);
    drop(etcd.enqueue(&session, "abandoned"));
    drop(lock);
    assert_eq!(context.status(), ETCD_ERR_CANCELED);
    etcd.wait_for_values(&[]);
    finished(&session.try_lock_async(None, NAME, "untaken"));
    etcd.wait_for_values(&[]);
    drop(acquire(&crate::locks::fixture::session(&config(etcd.server.endpoint()).build()), "all handles freed"));
    etcd.wait_for_values(&[]);
}

#[test]
fn freeing_or_closing_a_session_ends_its_waiters() {
    let etcd = Etcd::empty();
    let (holder, freed, closed) = (etcd.session(), etcd.session(), etcd.session());
    let lock = acquire(&holder, "holder");
    let waiters = [
        etcd.enqueue(&freed, "freed"),
        etcd.enqueue(&closed, "closed"),
        closed.acquire_async(Some(&closed.context(None)), NAME, ""),
    ];
    drop(freed);
    closed.close(None).expect("closed");
    for waiter in &waiters {
        fails(finished(waiter).take_lock(), ETCD_ERR_CLOSED);
    }
    etcd.wait_for_values(&["holder"]);
    holder.close(None).expect("closed");
    assert_eq!((lock.status(), lock.context(None).status()), (ETCD_ERR_LEASE_LOST, ETCD_ERR_CANCELED));
    fails(holder.acquire(None, NAME, ""), ETCD_ERR_LEASE_LOST);
}

#[test]
fn closing_the_client_releases_everything_but_detached_locks() {
    let etcd = Etcd::empty();
    let (detached, session) = (etcd.session(), etcd.session());
    let lock = acquire(&detached, "detached");
    assert_eq!((detached.detach(), lock.status()), (ETCD_OK, ETCD_ERR_CLOSED));
    assert_eq!(lock.context(None).status(), ETCD_ERR_CANCELED);
    fails(lock.release(None), ETCD_ERR_CLOSED);
    fails(lock.set_value(None, "new"), ETCD_ERR_CLOSED);
    fails(detached.try_lock(None, "other", ""), ETCD_ERR_CLOSED);
    let (waiter, untaken) = (etcd.enqueue(&session, "waiter"), session.acquire_async(None, "untaken", ""));
    let observer = etcd.client.lock_observe_async(None, "nobody", 0);
    finished(&untaken);
    drop((lock, etcd.client.lock(None, "freed", "", TTL_MS).expect("the lock")));
    etcd.client.close(PATIENCE_MS).expect("closed");
    assert_eq!(etcd.values(), ["detached"]);
    fails(waiter.take_lock(), ETCD_ERR_CLOSED);
    fails(observer.take_kv(), ETCD_ERR_CLOSED);
}

#[test]
fn a_session_of_its_own_ends_with_the_lock() {
    let etcd = Etcd::empty();
    let take = || etcd.client.try_lock(None, NAME, "", 0);
    let wait_for_leases = |count| wait_until("the lease is revoked", || etcd.oracle.leases().len() == count);
    fails(etcd.client.lock(None, NAME, "", -1), ETCD_ERR_INVALID_ARGUMENT);
    let lock = take().expect("the lock");
    assert_eq!(etcd.oracle.granted_ttl(etcd.oracle.all()[0].lease), 60);
    fails(take(), ETCD_ERR_LOCKED);
    wait_for_leases(1);
    lock.release(None).expect("released");
    assert!(etcd.oracle.leases().is_empty());
    drop(take().expect("the lock"));
    wait_for_leases(0);
    let lock = take().expect("the lock");
    fails(lock.release(Some(&Context::with_timeout_ms(0))), ETCD_ERR_DEADLINE_EXCEEDED);
    wait_for_leases(0);
    let lock = take().expect("the lock");
    etcd.client.kv().delete(lock.key()).expect("deleted");
    wait_for_leases(0);
}
