//! Watchers whose etcd is restored from a copy that lacks the last 20 of 120 writes.

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::refusal_codes::ETCD_API_FUTURE_REVISION;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Failure, KvWatch, Watch};
use etcd_test_support::{EtcdServer, Relay, wait_for};

use crate::without_v2::NO_V2_ANYWHERE;

const PATIENCE_MS: i64 = 30_000;

/// The watchers' client reaches etcd through the relay, and so returns only when the test lets it.
struct Scene {
    watching: Client,
    writing: Client,
    relay: Relay,
    server: EtcdServer,
}

impl Scene {
    fn start(protocol: i32) -> Scene {
        let server = EtcdServer::builder().plain().without_auth().start();
        let relay = Relay::to(server.endpoint());
        let client_of = |endpoint| Config::new(&[endpoint]).protocol(protocol).patient().build();
        Scene { watching: client_of(relay.endpoint()), writing: client_of(server.endpoint()), relay, server }
    }

    /// Returns the last index.
    fn write(&self, count: usize, value: &str) -> u64 {
        (0..count).map(|_| self.writing.set("/w/k", value).expect("a set").index).fold(0, u64::max)
    }

    /// `read_all` takes the events of the 120 writes.
    fn lose_writes(&self, read_all: impl FnOnce(), writes_after: usize) {
        self.write(100, "kept");
        let backup = self.server.back_up();
        self.write(20, "lost");
        read_all();
        self.relay.block();
        self.server.restore(&backup);
        wait_for("etcd answers the writer", || self.writing.get("/w/k").ok());
        self.write(writes_after, "new");
        self.relay.route_to(self.server.endpoint());
    }
}

fn after_outage<T>(next: impl Fn() -> Result<T, Failure>) -> Result<T, Failure> {
    wait_for("the end of the outage", || {
        Some(next()).filter(|it| !matches!(it, Err(it) if it.status == ETCD_ERR_CLUSTER))
    })
}

fn keys_watchers_notice_it(protocol: i32, writes_after: usize) {
    let scene = Scene::start(protocol);
    let after_index = scene.write(1, "first");
    let [plain, resyncing] = [false, true].map(|resync| {
        let options = Watch { after_index, recursive: true, resync, ..Watch::default() };
        scene.watching.watch("/w", &options).expect("a watcher")
    });
    let read_all = || {
        for watcher in [&plain, &resyncing].repeat(120) {
            watcher.next_within(PATIENCE_MS).expect("an event");
        }
    };
    scene.lose_writes(read_all, writes_after);

    let state = after_outage(|| resyncing.next_within(PATIENCE_MS)).expect("the state");
    assert_eq!((&*state.action, &*state.node.expect("a directory").children[0].value), ("resync", "new"));
    let assert_gap = || {
        let failure = after_outage(|| plain.next_within(PATIENCE_MS)).expect_err("a gap");
        assert_eq!(failure.status, ETCD_ERR_INVALID_RESPONSE, "{failure:?}");
    };
    assert_gap();
    // The gap stays when the store has passed the watcher's index.
    scene.write(30, "later");
    (0..3).for_each(|_| assert_gap());
    assert_eq!(resyncing.next_within(PATIENCE_MS).expect("an event").value(), "later");
}

#[test]
fn a_watcher_over_v2_notices_a_lower_index() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    keys_watchers_notice_it(ETCD_PROTOCOL_V2, 1);
}

#[test]
fn a_keys_watcher_over_v3_notices_another_history() {
    keys_watchers_notice_it(ETCD_PROTOCOL_V3, 25);
}

#[test]
fn a_watcher_of_the_v3_api_notices_another_history() {
    let scene = Scene::start(ETCD_PROTOCOL_V3);
    let options = KvWatch::default().after(scene.write(1, "first").cast_signed());
    let watcher = scene.watching.kv().watch("/w/k", &options).expect("a watcher");
    scene.lose_writes(|| assert_eq!(watcher.events(120).len(), 120), 25);
    let failure = after_outage(|| watcher.next_within(PATIENCE_MS)).expect_err("a gap");
    assert_eq!(failure.api_code, ETCD_API_FUTURE_REVISION, "{failure:?}");
}
