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
        let backup = server.back_up();
        Scene { watcher, watching, writing, relay, backup, server }
    }

    fn put(&self, key: &str, value: &str) {
        self.writing.kv().put(key, value).wait().expect("a put");
    }

    /// Returns when the client has the event, which the watcher has yet to take.
    fn put_for_watcher(&mut self, key: &str, value: &str) {
        self.put("watched/first", "same");
        next(&mut self.watcher).expect("an event, which shows that the watch is created");
        let mut witness = self.watching.kv().watch("witness").expect("a watcher");
        witness.ready().timeout(PATIENCE).wait().expect("a watch");
        self.put(key, value);
        self.put("witness", "same");
        next(&mut witness).expect("the later event");
    }

    /// The new history differs in this value alone, and has one more event.
    fn restore_with(&self, key: &str, value: &str) {
        self.relay.block();
        self.server.restore(&self.backup);
        wait_for("etcd answers the writer", || self.writing.kv().get("witness").wait().ok());
        self.put("watched/first", "same");
        self.put(key, value);
        self.put("witness", "same");
        self.put("watched/later", "new");
        self.relay.route_to(self.server.endpoint());
    }

    fn assert_state_has(&mut self, key: &str, value: &str) {
        let state = next(&mut self.watcher).expect("the state");
        assert!(state.is_state, "the watcher has gone on in another history");
        assert!(
            state.events.iter().any(|event| event.kv.key() == key.as_bytes() && event.kv.value() == value.as_bytes())
        );
    }
}

fn next(watcher: &mut Watcher) -> Result<Batch> {
    wait_for("the end of the outage", || match watcher.next().timeout(PATIENCE).wait() {
        Err(failure) if failure.kind() == ErrorKind::Cluster => None,
        result => Some(result),
    })
}

fn next_without_memory(watcher: &mut Watcher) -> Result<Batch> {
    let (result, was_refused) = refusing(0..usize::MAX, || next(watcher));
    assert!(was_refused);
    result
}

#[test]
fn without_memory_for_the_compared_value() {
    in_a_process_of_its_own("restored_large_keys::without_memory_for_the_compared_value", || {
        let mut scene = Scene::start(AMPLE);
        scene.put_for_watcher("watched/k", &"lost".repeat(LARGE / 4));
        next(&mut scene.watcher).expect("the event");
        let value = "n".repeat(LARGE);
        scene.restore_with("watched/k", &value);

        let failure = next_without_memory(&mut scene.watcher).expect_err("the check is put off");
        assert_eq!(failure.kind(), ErrorKind::NoMemory, "{failure:?}");
        scene.assert_state_has("watched/k", &value);
    });
}

#[test]
fn without_memory_to_remember_the_key() {
    in_a_process_of_its_own("restored_large_keys::without_memory_to_remember_the_key", || {
        let mut scene = Scene::start(AMPLE);
        let key = format!("watched/{}", "k".repeat(LARGE));
        scene.put_for_watcher(&key, "lost");
        let batch = next_without_memory(&mut scene.watcher).or_else(|failure| {
            assert_eq!(failure.kind(), ErrorKind::NoMemory, "{failure:?}");
            next(&mut scene.watcher)
        });
        assert!(batch.expect("the event").events[0].kv.key() == key.as_bytes());

        scene.restore_with(&key, "new");
        scene.assert_state_has(&key, "new");
    });
}

#[test]
fn with_a_compared_value_above_the_limit_for_responses() {
    let mut scene = Scene::start(LARGE / 2);
    scene.put_for_watcher("watched/k", &"lost".repeat(LARGE / 4));
    next(&mut scene.watcher).expect("the event");
    scene.restore_with("watched/k", &"n".repeat(LARGE));

    let failure = next(&mut scene.watcher).expect_err("the state has that value too");
    assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
    scene.put("watched/k", "small");
    scene.assert_state_has("watched/k", "small");
}

#[test]
fn a_value_above_the_limit_for_responses_does_not_stop_a_watcher_that_reconnects() {
    let mut scene = Scene::start(LARGE / 2);
    let value = "same".repeat(LARGE / 4);
    scene.put_for_watcher("watched/k", &value);
    next(&mut scene.watcher).expect("the event");
    scene.restore_with("watched/k", &value);

    let batch = next(&mut scene.watcher).expect("the next event");
    assert!(!batch.is_state);
    assert_eq!(batch.events[0].kv.key(), b"watched/later");
}
