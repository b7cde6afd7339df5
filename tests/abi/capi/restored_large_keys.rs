//! A watcher with a state notices a restore, although memory or the limit for responses is too small for what it compares.

use std::time::Duration;

use etcd_client::kv::{Batch, WatchOptions, Watcher};
use etcd_client::{Client, ErrorKind, Protocol, Result};
use etcd_test_clients::{PATIENT, config};
use etcd_test_support::{EtcdServer, PrivateDir, Relay, wait_for};

use crate::alone::in_a_process_of_its_own;
use crate::refusing_allocator::refusing;

const PATIENCE: Duration = Duration::from_secs(30);
const LARGE: usize = 300_000;
const AMPLE: usize = 256 << 20;

/// The watcher's client reaches etcd through the relay, and so returns only when the test lets it.
struct Scene {
    watcher: Watcher,
    watching: Client,
    writing: Client,
    relay: Relay,
    backup: PrivateDir,
    server: EtcdServer,
}

impl Scene {
    fn start(max_response_bytes: usize) -> Scene {
        let server = EtcdServer::builder().plain().without_auth().start();
        let relay = Relay::to(server.endpoint());
        let config_of = |endpoint| config(&[endpoint]).protocol(Protocol::V3).request_timeout(PATIENT);
        let limited = config_of(relay.endpoint()).set("max_response_bytes", max_response_bytes.to_string());
        let watching = Client::new(limited).expect("a client");
        let writing = Client::new(config_of(server.endpoint())).expect("a client");
        let options = WatchOptions::new().prefix(true).state(true);
        let mut watcher = watching.kv().watch_with("watched/", &options).expect("a watcher");
        assert!(next(&mut watcher).expect("the state").is_state);
        watcher.ready().timeout(PATIENCE).wait().expect("a watch");
        let backup = server.back_up();
        Scene { watcher, watching, writing, relay, backup, server }
    }

    fn put(&self, key: &str, value: &str) {
        self.writing.kv().put(key, value).wait().expect("a put");
    }

    fn put_and_watch(&mut self, key: &str, value: &str) {
        self.put(key, value);
        next(&mut self.watcher).expect("the event");
    }

    /// The new history has these puts, and one more that a watcher gets if it goes on.
    fn restore_with(&self, puts: &[(&str, &str)]) {
        self.relay.block();
        self.server.restore(&self.backup);
        wait_for("etcd answers the writer", || self.writing.kv().get("any").wait().ok());
        for (key, value) in puts {
            self.put(key, value);
        }
        self.put("watched/later", "new");
    }

    fn reconnect(&mut self) -> Result<Batch> {
        self.relay.route_to(self.server.endpoint());
        next(&mut self.watcher)
    }
}

fn next(watcher: &mut Watcher) -> Result<Batch> {
    next_after(ErrorKind::Cluster, watcher)
}

/// The watcher tries again by itself, so it may have met the same failure once more before its cause was gone.
fn next_after(former: ErrorKind, watcher: &mut Watcher) -> Result<Batch> {
    wait_for("the end of the failures", || match watcher.next().timeout(PATIENCE).wait() {
        Err(failure) if [ErrorKind::Cluster, former].contains(&failure.kind()) => None,
        result => Some(result),
    })
}

fn without_memory<T>(body: impl FnOnce() -> T) -> T {
    let (result, was_refused) = refusing(0..usize::MAX, body);
    assert!(was_refused);
    result
}

fn assert_is_state_with(batch: Result<Batch>, key: &str, value: &str) {
    let state = batch.expect("the state");
    assert!(state.is_state, "the watcher has gone on in another history");
    assert!(state.events.iter().any(|event| event.kv.key() == key.as_bytes() && event.kv.value() == value.as_bytes()));
}

#[test]
fn without_memory_for_the_compared_value() {
    in_a_process_of_its_own("restored_large_keys::without_memory_for_the_compared_value", || {
        let mut scene = Scene::start(AMPLE);
        scene.put_and_watch("watched/k", &"a".repeat(LARGE));
        let value = "b".repeat(LARGE);
        scene.restore_with(&[("watched/k", &value)]);

        let failure = without_memory(|| scene.reconnect()).expect_err("the check is put off");
        assert_eq!(failure.kind(), ErrorKind::NoMemory, "{failure:?}");
        assert_is_state_with(next_after(ErrorKind::NoMemory, &mut scene.watcher), "watched/k", &value);
    });
}

#[test]
fn without_memory_to_remember_the_key() {
    in_a_process_of_its_own("restored_large_keys::without_memory_to_remember_the_key", || {
        let mut scene = Scene::start(AMPLE);
        let mut witness = scene.watching.kv().watch("witness").expect("a watcher");
        witness.ready().timeout(PATIENCE).wait().expect("a watch");
        let key = format!("watched/{}", "k".repeat(LARGE));
        // The watcher looks at no further event until this one has been taken.
        let filler = "f".repeat(LARGE);
        scene.put("watched/filler", &filler);
        scene.put(&key, "lost");
        scene.put("witness", "same");
        next(&mut witness).expect("the event that follows the key's on the stream");

        let result = without_memory(|| {
            next(&mut scene.watcher).expect("the filler");
            next(&mut scene.watcher)
        });
        let batch = result.or_else(|_| next_after(ErrorKind::NoMemory, &mut scene.watcher)).expect("the event");
        assert!(batch.events[0].kv.key() == key.as_bytes());

        scene.restore_with(&[("watched/filler", &filler), (&key, "new"), ("witness", "same")]);
        assert_is_state_with(scene.reconnect(), &key, "new");
    });
}

#[test]
fn with_a_compared_value_above_the_limit_for_responses() {
    let mut scene = Scene::start(LARGE / 2);
    scene.put_and_watch("watched/k", &"a".repeat(LARGE));
    scene.restore_with(&[("watched/k", &"b".repeat(LARGE))]);

    let failure = scene.reconnect().expect_err("the state has that value too");
    assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
    scene.put("watched/k", "small");
    assert_is_state_with(next_after(ErrorKind::TooLarge, &mut scene.watcher), "watched/k", "small");
}

#[test]
fn a_value_above_the_limit_for_responses_does_not_stop_a_watcher_that_reconnects() {
    let mut scene = Scene::start(LARGE / 2);
    let value = "a".repeat(LARGE);
    scene.put_and_watch("watched/k", &value);
    scene.restore_with(&[("watched/k", &value)]);

    let batch = scene.reconnect().expect("the next event");
    assert!(!batch.is_state);
    assert_eq!(batch.events[0].kv.key(), b"watched/later");
}
