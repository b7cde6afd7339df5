//! A lock, a session or a registration can still be used after its end, and then changes nothing.

use etcd_client::capi::status::*;

use crate::fixture::{Etcd, NAME, PATIENCE_MS, TTL_MS, fails};
use crate::harness::KvPut;

#[test]
fn a_released_lock_cannot_touch_the_next_one_of_its_session() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = session.acquire(None, NAME, "first").expect("the lock");
    let revision = lock.revision();
    lock.release(None).expect("released");
    assert_eq!((lock.status(), lock.revision()), (ETCD_ERR_LEASE_LOST, revision));

    let next = session.acquire(None, NAME, "next").expect("the lock");
    fails(lock.release(None), ETCD_ERR_LEASE_LOST);
    fails(lock.set_value(None, "stale"), ETCD_ERR_LEASE_LOST);
    fails(etcd.client.kv().put_fenced("k", "stale", &KvPut::default(), &lock), ETCD_ERR_LEASE_LOST);
    drop(lock);
    assert_eq!(etcd.values(), ["next"]);
    next.release(None).expect("still held");
}

#[test]
fn a_closed_session_has_lost_its_lease_and_its_locks() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = session.acquire(None, NAME, "held").expect("the lock");
    session.close(None).expect("closed");
    assert_eq!([session.status(), lock.status()], [ETCD_ERR_LEASE_LOST; 2]);
    fails(session.close(None), ETCD_ERR_LEASE_LOST);
    fails(session.acquire(None, NAME, "late"), ETCD_ERR_LEASE_LOST);
    assert!(etcd.values().is_empty());
}

#[test]
fn a_detached_session_and_its_locks_are_closed_and_release_nothing() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let lock = session.acquire(None, NAME, "detached").expect("the lock");
    assert_eq!(session.detach(), ETCD_OK);
    assert_eq!([session.detach(), session.status(), lock.status()], [ETCD_ERR_CLOSED; 3]);
    fails(lock.release(None), ETCD_ERR_CLOSED);
    fails(lock.set_value(None, "new"), ETCD_ERR_CLOSED);
    fails(session.try_lock(None, "other", ""), ETCD_ERR_CLOSED);
    fails(session.close(None), ETCD_ERR_CLOSED);
    drop((lock, session));
    etcd.client.close(PATIENCE_MS).expect("closed");
    assert_eq!(etcd.values(), ["detached"]);
}

#[test]
fn freeing_a_session_ends_its_close() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    etcd.server.stop_process();
    let closing = session.close_async(None);
    drop(session);
    let result = closing.completed().take_status();
    etcd.server.continue_process();
    fails(result, ETCD_ERR_CLOSED);
}

#[test]
fn a_new_value_is_refused_for_the_reason_that_ended_the_registration() {
    let etcd = Etcd::empty();
    let [closed, overwritten] = ["closed", "overwritten"].map(|key| {
        let registration = etcd.client.register(key, "ours", TTL_MS).expect("a registration");
        registration.wait(None).expect("written");
        registration
    });
    closed.close(None).expect("closed");
    assert_eq!(closed.set_value("late"), ETCD_ERR_CLOSED);
    etcd.oracle.put("overwritten", "theirs");
    fails(overwritten.close(None), ETCD_ERR_CONDITION);
    assert_eq!(overwritten.set_value("late"), ETCD_ERR_CONDITION);
    assert_eq!(etcd.values(), ["theirs"]);
}
