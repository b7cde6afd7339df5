//! Watches with something between the client and etcd: a proxy that holds answers back, and one address for several members.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;

use etcd_test_harness::{Client, Watch};
use etcd_test_support::child_process::spawn_for_life;
use etcd_test_support::{EtcdServer, Oracle, PrivateDir, free_port, wait_until};

use crate::faults::{client_from, cluster};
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
        let mut command = Command::new(std::env::var_os("ETCD_BINARY").unwrap_or_else(|| "etcd".into()));
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("ETCD_")) {
            command.env_remove(name);
        }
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
    if ONE_CONNECTION_PER_WATCH.skips() {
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

/// One address for several members, each connection to the next of them.
struct Balancer {
    endpoint: String,
    /// The member that has the latest watch with a stream.
    has_the_watch: Arc<Mutex<Option<usize>>>,
}

impl Balancer {
    /// It lives as long as the process.
    fn of(ports: Vec<u16>) -> Balancer {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let endpoint = format!("http://{}", listener.local_addr().expect("an address"));
        let has_the_watch = Arc::new(Mutex::new(None));
        let (noted, next) = (has_the_watch.clone(), AtomicUsize::new(0));
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let member = next.fetch_add(1, Ordering::SeqCst) % ports.len();
                let Ok(server) = TcpStream::connect((Ipv4Addr::LOCALHOST, ports[member])) else { continue };
                let (client, server, noted) = (Arc::new(client), Arc::new(server), noted.clone());
                let back = (server.clone(), client.clone());
                thread::spawn(move || forward(&back.0, &back.1, |_| {}));
                thread::spawn(move || {
                    forward(&client, &server, |bytes| {
                        if bytes.windows(11).any(|bytes| bytes == b"stream=true") {
                            *noted.lock().expect("no panic") = Some(member);
                        }
                    });
                });
            }
        });
        Balancer { endpoint, has_the_watch }
    }
}

fn forward(mut from: &TcpStream, mut to: &TcpStream, note: impl Fn(&[u8])) {
    let mut buffer = [0; 16 << 10];
    while let Ok(count @ 1..) = from.read(&mut buffer) {
        note(&buffer[..count]);
        if to.write_all(&buffer[..count]).is_err() {
            break;
        }
    }
    for stream in [from, to] {
        // It may be closed already.
        let _ = stream.shutdown(Shutdown::Both);
    }
}

#[test]
fn behind_one_address_for_all_members_a_watch_goes_on_when_its_own_freezes() {
    if ONE_CONNECTION_PER_WATCH.skips() {
        return;
    }
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let balancer = Balancer::of(cluster.members().iter().map(EtcdServer::port).collect());
    let oracle = Oracle::new(cluster[cluster.leader()].endpoint());
    oracle.set("/behind", "before");
    let start = oracle.index();
    let client = Client::of(&balancer.endpoint);
    let options = Watch { after_index: start, idle_timeout_ms: 3000, ..Watch::default() };
    let watcher = client.watch("/behind", &options).expect("a watcher");
    let has_the_watch = || {
        watcher.next_within(100).expect_err("nothing has happened");
        *balancer.has_the_watch.lock().expect("no panic")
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
