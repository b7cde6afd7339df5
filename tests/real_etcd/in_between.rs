//! Calls with something between the client and etcd: a proxy that holds answers back, and one address for several members.

use std::process::{Child, Stdio};
use std::time::Duration;

use etcd_client::keys::WatchOptions;
use etcd_test_clients::{ValueText, client, ms};
use etcd_test_support::child_process::spawn_for_life;
use etcd_test_support::etcd_program::etcd_with_v2;
use etcd_test_support::stage::command_without_settings;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdServer, Oracle, PrivateDir, Relay, free_port, wait_until};

use super::faults::{client_from, cluster};
use crate::without_v2::ONE_CONNECTION_PER_WATCH;

const PATIENCE: Duration = Duration::from_secs(30);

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
        let client = client(&proxy.endpoint);
        wait_until("the proxy answers", || client.keys().get("/").wait().is_ok());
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
    let client = client(&proxy.endpoint);
    let mut watcher = client.keys().watch_with("/k", &WatchOptions::new().after_index(start)).expect("a watcher");
    watcher.next().timeout(ms(100)).wait().expect_err("nothing has happened");
    for value in ["one", "two", "three"] {
        server.oracle().set("/k", value);
        assert_eq!(watcher.next().timeout(PATIENCE).wait().expect("an event").value_text(), value);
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
    let client = client(&balancer.endpoint());
    let options = WatchOptions::new().after_index(start).idle_timeout(ms(3000));
    let mut watcher = client.keys().watch_with("/behind", &options).expect("a watcher");
    let mut has_the_watch = || {
        watcher.next().timeout(ms(100)).wait().expect_err("nothing has happened");
        balancer.last_backend_for("stream=true")
    };
    wait_until("a member has the watch", || has_the_watch().is_some());
    let frozen = has_the_watch().expect("a member");
    cluster[frozen].stop_process();
    let writer = client_from(cluster, (frozen + 1) % 3);
    wait_until("the others have a leader", || writer.keys().set("/behind", "after").wait().is_ok());
    let event = loop {
        // Some connections lead to the frozen member still.
        if let Ok(event) = watcher.next().timeout(PATIENCE).wait() {
            break event;
        }
    };
    cluster[frozen].continue_process();
    assert_eq!(event.value_text(), "after");
}

#[test]
fn a_read_outlasts_a_dying_member_that_still_accepts_a_connection() {
    let server = EtcdServer::builder().start();
    let dying = Relay::to(server.endpoint());
    let balancer = Relay::round_robin(vec![dying.endpoint(), dying.endpoint(), server.endpoint()]);
    let client = client(&balancer.endpoint());
    client.kv().put("k", "v").wait().expect("a put");
    dying.block();
    assert_eq!(client.kv().get("k").wait().expect("a get").value_text(), "v");
}
