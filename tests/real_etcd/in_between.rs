//! Calls with something between the client and etcd: a proxy that holds answers back, and one address for several members.

use std::process::{Child, Stdio};

use etcd_test_harness::{Client, Watch};
use etcd_test_support::child_process::spawn_for_life;
use etcd_test_support::etcd_program::etcd_with_v2;
use etcd_test_support::stage::command_without_settings;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdServer, Oracle, PrivateDir, Relay, free_port, wait_until};

use super::faults::{client_from, cluster};
use crate::without_v2::ONE_CONNECTION_PER_WATCH;

const PATIENCE_MS: i64 = 30_000;

/// etcd's own proxy for the v2 API, which etcd 3.5 has no more. It hands an answer on when that is complete, or has 4 KiB.
struct EtcdProxy {
    process: Child,
    endpoint: String,
    _data: PrivateDir,
}

impl EtcdProxy {
    fn to(server: &EtcdServer) -> EtcdProxy {
        let (endpoint, data) = (format!("http://127.0.0.1:{}", free_port()), PrivateDir::in_memory());
        let mut command = command_without_settings(etcd_with_v2());
        command.args(["--proxy", "on", "--listen-client-urls", &endpoint, "--data-dir"]).arg(data.path());
        command.args(["--initial-cluster", &format!("{}={}", server.name(), server.peer_url())]);
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let process = spawn_for_life(command).expect("start the proxy");
        let proxy = EtcdProxy { process, endpoint, _data: data };
        let client = Client::of(&proxy.endpoint);
        wait_until("the proxy answers", || client.get("/").is_ok());
        proxy
    }
}

impl Drop for EtcdProxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[test]
fn behind_etcds_own_proxy_events_come_though_it_holds_streams_back() {
    if ONE_CONNECTION_PER_WATCH.skips() || skips_over_tls("the proxy has no certificates") {
        return;
    }
    let server = EtcdServer::start();
    server.oracle().set("/k", "before");
    let start = server.oracle().index();
    let proxy = EtcdProxy::to(&server);
    let client = Client::of(&proxy.endpoint);
    let watcher = client.watch("/k", &Watch { after_index: start, ..Watch::default() }).expect("a watcher");
    watcher.next_within(100).expect_err("nothing has happened");
    for value in ["one", "two", "three"] {
        server.oracle().set("/k", value);
        assert_eq!(watcher.next_within(PATIENCE_MS).expect("an event").value(), value);
    }
}

#[test]
fn behind_one_address_for_all_members_a_watch_goes_on_when_its_own_freezes() {
    if ONE_CONNECTION_PER_WATCH.skips() || skips_over_tls("the relay cannot read which request is the watch") {
        return;
    }
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let balancer = Relay::round_robin(cluster.members().iter().map(EtcdServer::endpoint).collect());
    let oracle = Oracle::new(cluster[cluster.leader()].endpoint());
    oracle.set("/behind", "before");
    let start = oracle.index();
    let client = Client::of(&balancer.endpoint());
    let options = Watch { after_index: start, idle_timeout_ms: 3000, ..Watch::default() };
    let watcher = client.watch("/behind", &options).expect("a watcher");
    let has_the_watch = || {
        watcher.next_within(100).expect_err("nothing has happened");
        balancer.last_backend_for("stream=true")
    };
    wait_until("a member has the watch", || has_the_watch().is_some());
    let frozen = has_the_watch().expect("a member");
    cluster[frozen].stop_process();
    let writer = client_from(cluster, (frozen + 1) % 3);
    wait_until("the others have a leader", || writer.set("/behind", "after").is_ok());
    let event = loop {
        // Some connections lead to the frozen member still.
        if let Ok(event) = watcher.next_within(PATIENCE_MS) {
            break event;
        }
    };
    cluster[frozen].continue_process();
    assert_eq!(event.value(), "after");
}

#[test]
fn a_read_outlasts_a_dying_member_that_still_accepts_a_connection() {
    let server = EtcdServer::builder().start();
    let dying = Relay::to(server.endpoint());
    let balancer = Relay::round_robin(vec![dying.endpoint(), dying.endpoint(), server.endpoint()]);
    let client = Client::of(&balancer.endpoint());
    client.kv().put("k", "v").expect("a put");
    dying.block();
    assert_eq!(client.kv().get("k").expect("a get").value(), "v");
}
