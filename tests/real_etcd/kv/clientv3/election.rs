//! Go's `Election`, and the server's election service. A leader is the holder of a lock with a value.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KeyValue};
use serde_json::json;

use super::lease::LONG_MS;
use super::mutex::{NAME_IN_BASE64, Queue};
use crate::kv::auth;
use crate::kv::store::config;

impl Queue {
    fn observe(&self, known_revision: i64) -> KeyValue {
        let observed = self.client.lock_observe(Some(&Context::with_timeout_ms(30_000)), "name", known_revision);
        observed.expect("a leader").kv().clone()
    }
}

#[test]
fn election_wait() {
    let queue = Queue::new();
    for value in ["a", "b", "c"] {
        let followers = [(); 3].map(|()| queue.client.lock_observe_async(None, "name", 0));
        let (_session, lock) = queue.hold(value);
        followers.iter().for_each(|follower| assert_eq!(follower.finish_kv().expect("a leader").value(), value));
        lock.release(None).expect("resign");
    }
}

#[test]
fn election_failover() {
    let queue = Queue::new();
    let ((first, _lock), (_second, campaign)) = (queue.hold("a"), queue.join("b"));
    let known = queue.observe(0);
    first.close(None).expect("close");
    assert_eq!([known.value, queue.observe(known.mod_revision).value], [b"a", b"b"]);
    campaign.finish_lock().expect("elected");
}

#[test]
fn election_session_recampaign() {
    let queue = Queue::new();
    let (session, _lock) = queue.hold("a");
    assert_eq!(session.try_lock_async(None, "name", "b").failure().status, ETCD_ERR_LOCKED);
    assert_eq!(queue.observe(0).value, b"a");
}

#[test]
fn election_on_prefix_of_existing_key() {
    let queue = Queue::new();
    queue.server.oracle().v3().put("names", "other");
    assert_eq!(queue.hold("a").1.status(), ETCD_OK);
}

#[test]
fn election_on_session_restart() {
    let queue = Queue::new();
    let ((old, lock), (_waiter, waiting)) = (queue.hold("a"), queue.join("other"));
    assert_eq!(old.detach(), ETCD_OK);
    let resumed = config(&queue.server).build().resume_session(None, old.lease()).expect("a session");
    let again = resumed.acquire(None, "name", "b").expect("still the leader");
    assert_eq!((again.revision(), queue.observe(0).value, waiting.is_ready()), (lock.revision(), b"b".into(), false));
}

#[test]
fn resume_election() {
    let queue = Queue::new();
    let (old, _lock) = queue.hold("a");
    assert_eq!(old.detach(), ETCD_OK);
    let resumed = queue.client.resume_session(None, old.lease()).expect("a session");
    resumed.try_lock(None, "name", "a").expect("still the leader").release(None).expect("resign");
    let observing = queue.client.lock_observe_async(None, "name", 0);
    queue.server.oracle().v3().put("unrelated", "v");
    let _again = resumed.acquire(None, "name", "b").expect("elected");
    assert_eq!(observing.finish_kv().expect("a leader").value(), "b");
}

#[test]
fn election_observe_compacted() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("a");
    let store = queue.server.oracle().v3();
    store.put("unrelated", "1");
    queue.client.kv().compact(store.put("unrelated", "2"), true).expect("compact");
    let observing = queue.client.lock_observe_async(None, "name", queue.observe(0).mod_revision);
    assert_eq!(observing.wait(100), ETCD_ERR_NOT_READY);
    lock.set_value(None, "b").expect("proclaim");
    assert_eq!(observing.finish_kv().expect("the leader").value(), "b");
}

#[test]
fn election_observe_fresh_responses_on_proclaim() {
    let queue = Queue::new();
    let (_session, lock) = queue.hold("a");
    let mut known = queue.observe(0);
    for (version, value) in [(2, b"b"), (3, b"c")] {
        lock.set_value(None, value).expect("proclaim");
        known = queue.observe(known.mod_revision);
        assert_eq!((known.version, known.value.as_slice()), (version, &value[..]));
    }
}

#[test]
fn election_with_auth_enabled() {
    let (server, root) = auth::start();
    let bob = config(&server).credentials("bob", auth::PASSWORD).build();
    for (client, name) in [(&bob, "/own/leader"), (&root, "/other/leader")] {
        let first = client.lock(None, name, "a", LONG_MS).expect("elected");
        let second = client.session(None, LONG_MS).expect("a session");
        let campaign = second.acquire_async(None, name, "b");
        assert_eq!(campaign.wait(100), ETCD_ERR_NOT_READY);
        first.release(None).expect("resign");
        campaign.finish_lock().expect("elected");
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
    assert_eq!((queue.observe(0).value, campaign.wait(100)), (b"a".into(), ETCD_ERR_NOT_READY));
    store.ask("/v3/election/resign", &json!({ "leader": theirs["leader"] }));
    let _lock = campaign.finish_lock().expect("elected");
    assert_eq!(store.ask("/v3/election/leader", &json!({ "name": NAME_IN_BASE64 }))["kv"]["value"], "Yg==");
}
