//! Go's `Election`, and the server's election service. A leader is the holder of a lock with a value.

use std::time::Duration;

use etcd_client::ErrorKind;
use etcd_client::coordination::LockOptions;
use etcd_client::kv::KeyValue;
use etcd_test_clients::{ValueText, ms};
use serde_json::json;

use super::lease::LONG_TTL;
use super::mutex::{NAME_IN_BASE64, Queue};
use crate::kv::auth;
use crate::kv::store::{assert_waits, client_as, client_of};

impl Queue {
    fn observe(&self, known_revision: i64) -> KeyValue {
        let observed = self.client.observe_lock("name", known_revision).timeout(Duration::from_secs(30)).wait();
        let [leader] = observed.expect("a leader").kvs.try_into().expect("one key-value");
        leader
    }
}

#[test]
fn election_wait() {
    let queue = Queue::new();
    for value in ["a", "b", "c"] {
        let followers = [(); 3].map(|()| queue.client.observe_lock("name", 0).start());
        let (_session, lock) = queue.hold(value);
        for follower in followers {
            assert_eq!(follower.wait().expect("a leader").value_text(), value);
        }
        lock.release().wait().expect("resign");
    }
}

#[test]
fn election_failover() {
    let queue = Queue::new();
    let ((first, _lock), (_second, campaign)) = (queue.hold("a"), queue.join("b"));
    let known = queue.observe(0);
    first.close().wait().expect("close");
    assert_eq!([known.value(), queue.observe(known.mod_revision()).value()], [b"a", b"b"]);
    drop(campaign.wait().expect("elected"));
}

#[test]
fn election_session_recampaign() {
    let queue = Queue::new();
    let (session, _lock) = queue.hold("a");
    let again = session.lock_with("name", &LockOptions::new().value("b").no_wait(true));
    assert_eq!(again.wait().expect_err("it is held").kind(), ErrorKind::Locked);
    assert_eq!(queue.observe(0).value(), b"a");
}

#[test]
fn election_on_prefix_of_existing_key() {
    let queue = Queue::new();
    queue.server.oracle().v3().put("names", "other");
    let (_session, lock) = queue.hold("a");
    lock.check().expect("the lock is held");
}

#[test]
fn election_on_session_restart() {
    let queue = Queue::new();
    let ((old, lock), (_waiter, waiting)) = (queue.hold("a"), queue.join("other"));
    let lease = old.lease();
    old.detach().expect("detached");
    let resumed = client_of(&queue.server).resume_session(lease).wait().expect("a session");
    let again = resumed.lock_with("name", &LockOptions::new().value("b")).wait().expect("still the leader");
    assert_eq!((again.revision(), queue.observe(0).value_text(), waiting.is_ready()), (lock.revision(), "b", false));
}

#[test]
fn resume_election() {
    let queue = Queue::new();
    let (old, _lock) = queue.hold("a");
    let lease = old.lease();
    old.detach().expect("detached");
    let resumed = queue.client.resume_session(lease).wait().expect("a session");
    resumed
        .lock_with("name", &LockOptions::new().value("a").no_wait(true))
        .wait()
        .expect("still the leader")
        .release()
        .wait()
        .expect("resign");
    let observing = queue.client.observe_lock("name", 0).start();
    queue.server.oracle().v3().put("unrelated", "v");
    let _again = resumed.lock_with("name", &LockOptions::new().value("b")).wait().expect("elected");
    assert_eq!(observing.wait().expect("a leader").value_text(), "b");
}

#[test]
fn election_observe_compacted() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("a");
    let store = queue.server.oracle().v3();
    store.put("unrelated", "1");
    queue.client.kv().compact_physically(store.put("unrelated", "2")).wait().expect("compact");
    let observing = queue.client.observe_lock("name", queue.observe(0).mod_revision()).start();
    assert_waits(&observing, ms(100));
    lock.set_value("b").wait().expect("proclaim");
    assert_eq!(observing.wait().expect("the leader").value_text(), "b");
}

#[test]
fn election_observe_fresh_responses_on_proclaim() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("a");
    let mut known = queue.observe(0);
    for (version, value) in [(2, b"b"), (3, b"c")] {
        lock.set_value(value).wait().expect("proclaim");
        known = queue.observe(known.mod_revision());
        assert_eq!((known.version(), known.value()), (version, &value[..]));
    }
}

#[test]
fn election_with_auth_enabled() {
    let (server, root) = auth::start();
    let bob = client_as(&server, "bob", auth::PASSWORD);
    for (client, name) in [(&bob, "/own/leader"), (&root, "/other/leader")] {
        let first = client.lock_with(name, &LockOptions::new().value("a").ttl(LONG_TTL)).wait().expect("elected");
        let second = client.session(LONG_TTL).wait().expect("a session");
        let campaign = second.lock_with(name, &LockOptions::new().value("b")).start();
        assert_waits(&campaign, ms(100));
        first.release().wait().expect("resign");
        drop(campaign.wait().expect("elected"));
    }
}

#[test]
fn v3_election_campaign() {
    let queue = Queue::new();
    let store = queue.server.oracle().v3();
    // The values are "a" and "b" in base64.
    let request = json!({ "name": NAME_IN_BASE64, "lease": store.grant().to_string(), "value": "YQ==" });
    let theirs = store.ask("/v3/election/campaign", &request);
    let (_session, campaign) = queue.join("b");
    assert_eq!(queue.observe(0).value(), b"a");
    assert_waits(&campaign, ms(100));
    store.ask("/v3/election/resign", &json!({ "leader": theirs["leader"] }));
    let _lock = campaign.wait().expect("elected");
    assert_eq!(store.ask("/v3/election/leader", &json!({ "name": NAME_IN_BASE64 }))["kv"]["value"], "Yg==");
}
