//! Where a watcher continues after a cut connection, and the progress reports that move this point.

use std::time::Duration;

use etcd_client::kv::WatchOptions;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_clients::{PATIENT, ms};
use etcd_test_support::{EtcdCluster, wait_until};

use super::watching::*;
use crate::kv::store::{Store, client_of, config, refused, v3_only};

#[test]
fn watch_reconn_request() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    balancer.block();
    let mut watcher = client.kv().watch_with("a", &WatchOptions::new().after_revision(store.base)).expect("a watcher");
    watcher.next().timeout(ms(100)).wait().expect_err("no connection");
    balancer.route_to(store.server.endpoint());
    assert_follows(&store, &mut watcher, "a=1");
}

#[test]
fn watch_reconn_init() {
    let store = Store::with(&["a"]);
    let (balancer, client) = behind_balancer(&store);
    let mut watcher = watch_key(&client, "a");
    balancer.block();
    write(&store, "a=1");
    balancer.route_to(store.server.endpoint());
    assert_sees(&mut watcher, "a=1");
}

#[test]
fn watch_reconn_running() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let mut watcher = watch_key(&client, "a");
    assert_follows(&store, &mut watcher, "a=1");
    balancer.cut();
    assert_follows(&store, &mut watcher, "a=2");
}

#[test]
fn watch_resume_after_disconnect() {
    let store = Store::empty();
    write(&store, "b=1 a=1 a=2");
    let (balancer, client) = behind_balancer(&store);
    let mut watcher = watch_with(&client, "a", WatchOptions::new().after_revision(store.base));
    balancer.cut();
    assert_sees(&mut watcher, "a=1 a=2");
}

#[test]
fn watch_resume_compacted() {
    let store = Store::empty();
    let (balancer, client) = behind_balancer(&store);
    let mut watcher = watch_key(&client, "a");
    balancer.block();
    store.kv().compact_physically(write(&store, "a=1 a=2")).wait().expect("a compaction");
    balancer.route_to(store.server.endpoint());
    refused(next(&mut watcher), ApiCode::COMPACTED);
}

#[test]
fn v3_no_events_lost_on_compact() {
    const PUTS: i64 = 80;
    let (store, value) = (Store::empty(), vec![0; 256 << 10]);
    let mut watcher = watch_key(&store.client, "a");
    (0..PUTS).for_each(|_| drop(store.kv().put("a", &value).wait().expect("a put")));
    store.kv().compact_physically(store.base + PUTS).wait().expect("a compaction");
    let mut version = 0;
    while version < PUTS {
        let batch = next(&mut watcher);
        let Ok(batch) = batch else { return drop(refused(batch, ApiCode::COMPACTED)) };
        for event in batch.events {
            version += 1;
            assert_eq!(event.kv.version(), version);
        }
    }
}

#[test]
fn watch_with_require_leader() {
    let cluster = EtcdCluster::start_with(2, v3_only().plain().without_auth());
    let client = Client::new(config(&cluster[0]).request_timeout(Duration::from_secs(1))).expect("a client");
    let mut watcher = watch_key(&client, "a");
    cluster[1].kill();
    wait_until("the watcher reports that there is no leader", || {
        let failure = watcher.next().timeout(PATIENT).wait().expect_err("no event");
        assert_eq!(failure.kind(), ErrorKind::Cluster, "{failure:?}");
        failure.list().any(|cause| cause.to_string().contains("leader"))
    });
}

#[test]
fn v3_watch_progress_on_member_restart() {
    let server = v3_only().start();
    let client = client_of(&server);
    let put = |key, value| server.oracle().v3().put(key, value);
    put("a", "1");
    let revision = put("other", "");
    let [mut busy, mut quiet] = ["a", "b"].map(|key| watch_with(&client, key, WatchOptions::new().after_revision(1)));
    assert_eq!(busy.revision(), Some(1), "the event is not delivered yet");
    assert_sees(&mut busy, "a=1");
    for watcher in [&mut busy, &mut quiet] {
        wait_until("a progress report", || {
            watcher.next().timeout(ms(20)).wait().expect_err("a report is no batch");
            watcher.revision() == Some(revision)
        });
    }
    client.kv().compact_physically(revision).wait().expect("a compaction");
    server.restart();
    put("a", "2");
    put("b", "2");
    assert_sees(&mut busy, "a=2");
    assert_sees(&mut quiet, "b=2");
}
