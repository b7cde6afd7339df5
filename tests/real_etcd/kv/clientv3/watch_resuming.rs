//! Where a watcher continues after a cut connection, and the progress reports that move this point.

use etcd_test_harness::KvWatch;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{EtcdCluster, wait_until};

use super::watching::*;
use crate::kv::store::{Store, config, refused, v3_only};

#[test]
fn watch_reconn_request() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    balancer.block();
    let watcher = client.kv().watch("a", &KvWatch::default().after(store.base)).expect("a watcher");
    watcher.next_within(100).expect_err("no connection");
    balancer.route_to(store.server.endpoint());
    assert_follows(&store, &watcher, "a=1");
}

#[test]
fn watch_reconn_init() {
    let store = Store::with(&["a"]);
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_key(&client, "a");
    balancer.block();
    write(&store, "a=1");
    balancer.route_to(store.server.endpoint());
    assert_sees(&watcher, "a=1");
}

#[test]
fn watch_reconn_running() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_key(&client, "a");
    assert_follows(&store, &watcher, "a=1");
    balancer.cut();
    assert_follows(&store, &watcher, "a=2");
}

#[test]
fn watch_resume_after_disconnect() {
    let store = Store::empty();
    write(&store, "b=1 a=1 a=2");
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_with(&client, "a", KvWatch::default().after(store.base));
    balancer.cut();
    assert_sees(&watcher, "a=1 a=2");
}

#[test]
fn watch_resume_compacted() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let watcher = watch_key(&client, "a");
    balancer.block();
    store.kv().compact(write(&store, "a=1 a=2"), true).expect("a compaction");
    balancer.route_to(store.server.endpoint());
    refused(next(&watcher), ETCD_API_COMPACTED);
}

#[test]
fn v3_no_events_lost_on_compact() {
    const PUTS: i64 = 80;
    let (store, value) = (Store::empty(), vec![0; 256 << 10]);
    let watcher = watch_key(&store.client, "a");
    (0..PUTS).for_each(|_| drop(store.kv().put("a", &value).expect("a put")));
    store.kv().compact(store.base + PUTS, true).expect("a compaction");
    let mut version = 0;
    while version < PUTS {
        let batch = next(&watcher);
        let Ok(batch) = batch else { return drop(refused(batch, ETCD_API_COMPACTED)) };
        for event in batch.events {
            version += 1;
            assert_eq!(event.kv.version, version);
        }
    }
}

#[test]
fn watch_with_require_leader() {
    let cluster = EtcdCluster::start_with(2, v3_only().plain().without_auth());
    let watcher = watch_key(&config(&cluster[0]).request_timeout_ms(1000).build(), "a");
    cluster[1].kill();
    wait_until("the watcher reports that there is no leader", || {
        let failure = watcher.next_within(PATIENCE_MS).expect_err("no event");
        assert_eq!(failure.status, ETCD_ERR_CLUSTER, "{failure:?}");
        failure.detail.contains("leader")
    });
}

#[test]
fn v3_watch_progress_on_member_restart() {
    let server = v3_only().start();
    let client = config(&server).build();
    let put = |key, value| server.oracle().v3().put(key, value);
    put("a", "1");
    let revision = put("other", "");
    let [busy, quiet] = ["a", "b"].map(|key| watch_with(&client, key, KvWatch::default().after(1)));
    assert_eq!(busy.revision(), 1, "the event is not delivered yet");
    assert_sees(&busy, "a=1");
    for watcher in [&busy, &quiet] {
        wait_until("a progress report", || {
            watcher.next_within(20).expect_err("a report is no batch");
            watcher.revision() == revision
        });
    }
    client.kv().compact(revision, true).expect("a compaction");
    server.restart();
    put("a", "2");
    put("b", "2");
    assert_sees(&busy, "a=2");
    assert_sees(&quiet, "b=2");
}
