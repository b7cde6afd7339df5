//! The value of a lock, and those who read it.

use etcd_client::ErrorKind;
use etcd_test_clients::{ValueText, ms};

use crate::locks::fixture::*;
use crate::space::plain_kvs;

#[test]
fn an_observer_sees_each_leader_each_value_and_the_vacancy() {
    let etcd = Etcd::empty();
    let observe = |known| {
        let mut observer = etcd.client.observe_lock(NAME, known).start();
        assert_waits(&mut observer);
        observer
    };
    assert!(etcd.client.lock_holder(NAME).wait().expect("an answer").kvs.is_empty());
    let observer = observe(0);
    let lock = etcd.hold("first");
    let first = finished(observer).expect("a leader");
    assert_eq!(first.value_text(), "first");

    let (mut observer, session) = (observe(first.kvs[0].mod_revision()), etcd.session());
    let waiter = etcd.enqueue(&session, "second");
    assert_waits(&mut observer);
    lock.set_value("changed").wait().expect("a value");
    let changed = finished(observer).expect("a value");
    assert_eq!(
        (changed.value_text(), changed.kvs[0].create_revision(), changed.kvs[0].lease()),
        ("changed", lock.revision(), first.kvs[0].lease())
    );
    let leader = etcd.client.lock_holder(NAME).wait().expect("a leader");
    assert_eq!(plain_kvs(&leader.kvs), plain_kvs(&changed.kvs));

    // The next leader's mod revision is lower than the known one.
    let observer = observe(changed.kvs[0].mod_revision());
    drop(lock);
    let second = finished(observer).expect("a leader");
    assert_eq!(second.value_text(), "second");

    let observer = observe(second.kvs[0].mod_revision());
    drop(won(waiter));
    assert!(finished(observer).expect("a vacancy").kvs.is_empty());
}

#[test]
fn an_observer_needs_no_history_and_ends_with_its_context() {
    let etcd = Etcd::empty();
    let lock = etcd.hold("leader");
    etcd.oracle.put("other", "");
    etcd.client.kv().compact(etcd.oracle.put("other", "")).wait().expect("compacted");
    assert_eq!(etcd.client.observe_lock(NAME, 1).wait().expect("a leader").value_text(), "leader");
    fails(etcd.client.observe_lock(NAME, lock.revision()).timeout(ms(50)).wait(), ErrorKind::DeadlineExceeded);
    fails(etcd.client.observe_lock(NAME, -1).wait(), ErrorKind::InvalidArgument);
}
