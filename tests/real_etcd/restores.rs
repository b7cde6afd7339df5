//! Watchers whose etcd is restored from a copy that lacks the last 20 of 120 writes.

use std::time::Duration;

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, Client, Error, ErrorKind, Protocol, kv};
use etcd_test_clients::{PATIENT, ValueText, config, text};
use etcd_test_support::{EtcdServer, Relay, wait_for};

use crate::without_v2::NO_V2_ANYWHERE;

const PATIENCE: Duration = Duration::from_secs(30);

/// The watchers' client reaches etcd through the relay, and so returns only when the test lets it.
struct Scene {
    watching: Client,
    writing: Client,
    relay: Relay,
    server: EtcdServer,
}

impl Scene {
    fn start(protocol: Protocol) -> Scene {
        let server = EtcdServer::builder().plain().without_auth().start();
        let relay = Relay::to(server.endpoint());
        let client_of =
            |endpoint| Client::new(config(&[endpoint]).protocol(protocol).request_timeout(PATIENT)).expect("a client");
        Scene { watching: client_of(relay.endpoint()), writing: client_of(server.endpoint()), relay, server }
    }

    /// Returns the last index.
    fn write(&self, count: usize, value: &str) -> u64 {
        (0..count).map(|_| self.writing.keys().set("/w/k", value).wait().expect("a set").index()).fold(0, u64::max)
    }

    /// `read_all` takes the events of the 120 writes.
    fn lose_writes(&self, read_all: impl FnOnce(), writes_after: usize) {
        self.write(100, "kept");
        let backup = self.server.back_up();
        self.write(20, "lost");
        read_all();
        self.relay.block();
        self.server.restore(&backup);
        wait_for("etcd answers the writer", || self.writing.keys().get("/w/k").wait().ok());
        self.write(writes_after, "new");
        self.relay.route_to(self.server.endpoint());
    }
}

fn after_outage<T>(mut next: impl FnMut() -> Result<T, Error>) -> Result<T, Error> {
    wait_for("the end of the outage", || {
        Some(next()).filter(|it| !matches!(it, Err(it) if it.kind() == ErrorKind::Cluster))
    })
}

fn keys_watchers_notice_it(protocol: Protocol, writes_after: usize) {
    let scene = Scene::start(protocol);
    let after_index = scene.write(1, "first");
    let [mut plain, mut resyncing] = [false, true].map(|resync| {
        let options = WatchOptions::new().after_index(after_index).recursive(true).resync(resync);
        scene.watching.keys().watch_with("/w", &options).expect("a watcher")
    });
    let read_all = || {
        for _ in 0..120 {
            for watcher in [&mut plain, &mut resyncing] {
                watcher.next().timeout(PATIENCE).wait().expect("an event");
            }
        }
    };
    scene.lose_writes(read_all, writes_after);

    let state = after_outage(|| resyncing.next().timeout(PATIENCE).wait()).expect("the state");
    assert_eq!(state.action_name(), "resync");
    let child = state.node().expect("a directory").children().next().expect("a child");
    assert_eq!(text(child.value()), "new");
    let mut assert_gap = || {
        let failure = after_outage(|| plain.next().timeout(PATIENCE).wait()).expect_err("a gap");
        assert_eq!(failure.kind(), ErrorKind::InvalidResponse, "{failure:?}");
    };
    assert_gap();
    // The gap stays when the store has passed the watcher's index.
    scene.write(30, "later");
    (0..3).for_each(|_| assert_gap());
    assert_eq!(resyncing.next().timeout(PATIENCE).wait().expect("an event").value_text(), "later");
}

#[test]
fn a_watcher_over_v2_notices_a_lower_index() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    keys_watchers_notice_it(Protocol::V2, 1);
}

#[test]
fn a_keys_watcher_over_v3_notices_another_history() {
    keys_watchers_notice_it(Protocol::V3, 25);
}

#[test]
fn a_watcher_of_the_v3_api_notices_another_history() {
    let scene = Scene::start(Protocol::V3);
    let options = kv::WatchOptions::new().after_revision(scene.write(1, "first").cast_signed());
    let mut watcher = scene.watching.kv().watch_with("/w/k", &options).expect("a watcher");
    let read_all = || {
        let mut events = 0;
        while events < 120 {
            events += after_outage(|| watcher.next().timeout(PATIENCE).wait()).expect("a batch").events.len();
        }
        assert_eq!(events, 120);
    };
    scene.lose_writes(read_all, 25);
    let failure = after_outage(|| watcher.next().timeout(PATIENCE).wait()).expect_err("a gap");
    assert_eq!(failure.api_code(), Some(ApiCode::FUTURE_REVISION), "{failure:?}");
}
