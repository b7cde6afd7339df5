//! The value of a lock, and those who read it.

use etcd_test_harness::Context;
use etcd_test_harness::capi::status::*;

use crate::locks::fixture::*;

#[test]
fn an_observer_sees_each_leader_each_value_and_the_vacancy() {
    let etcd = Etcd::empty();
    let observe = |known| {
        let observer = etcd.client.lock_observe_async(None, NAME, known);
        assert_waits(&observer);
        observer
    };
    assert!(etcd.client.lock_holder(None, NAME).expect("an answer").kvs.is_empty());
    let observer = observe(0);
    let lock = etcd.hold("first");
    let first = finished(&observer).take_kv().expect("a leader");
    assert_eq!(first.value(), "first");

    let (observer, session) = (observe(first.kv().mod_revision), etcd.session());
    let waiter = etcd.enqueue(&session, "second");
    assert_waits(&observer);
    lock.set_value(None, "changed").expect("a value");
    let changed = finished(&observer).take_kv().expect("a value");
    assert_eq!(
        (changed.value(), changed.kv().create_revision, changed.kv().lease),
        ("changed", lock.revision(), first.kv().lease)
    );
    assert_eq!(etcd.client.lock_holder(None, NAME).expect("a leader").kvs, changed.kvs);

    // The next leader's mod revision is lower than the known one.
    let observer = observe(changed.kv().mod_revision);
    drop(lock);
    let second = finished(&observer).take_kv().expect("a leader");
    assert_eq!(second.value(), "second");

    let observer = observe(second.kv().mod_revision);
    drop(won(&waiter));
    assert!(finished(&observer).take_kv().expect("a vacancy").kvs.is_empty());
}

#[test]
fn an_observer_needs_no_history_and_ends_with_its_context() {
    let etcd = Etcd::empty();
    let lock = etcd.hold("leader");
    etcd.oracle.put("other", "");
    etcd.client.kv().compact(etcd.oracle.put("other", ""), false).expect("compacted");
    assert_eq!(etcd.client.lock_observe(None, NAME, 1).expect("a leader").value(), "leader");
    fails(
        etcd.client.lock_observe(Some(&Context::with_timeout_ms(50)), NAME, lock.revision()),
        ETCD_ERR_DEADLINE_EXCEEDED,
    );
    fails(etcd.client.lock_observe(None, NAME, -1), ETCD_ERR_INVALID_ARGUMENT);
}
