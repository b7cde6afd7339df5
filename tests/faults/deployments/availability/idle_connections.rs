//! What docs/guide/limits.md says about unused connections, seen from a C program.

use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use etcd_test_deployments::dialogue::Dialogue;
use etcd_test_deployments::installed::compile_c;
use etcd_test_deployments::servers::{etcd, etcd_with_v2};
use etcd_test_support::stage::Program;
use etcd_test_support::{EtcdCluster, EtcdServer, Relay, TlsFiles, stalls, wait_until};

/// A member waits 6 s for a client that does not react.
const QUICK_STOP: Duration = Duration::from_secs(3);

/// Several times the interval at which the client reads an unused connection.
const QUIET_TIME: Duration = Duration::from_secs(3);

fn program() -> Program {
    compile_c("tests/faults/deployments/availability/idle_client.c")
}

struct IdleClient(Dialogue);

impl IdleClient {
    /// `settings` has names and values in turn.
    fn start(program: &Program, endpoints: &str, settings: &[&str]) -> IdleClient {
        let mut command = Command::new(program);
        command.args(["endpoints", endpoints]).args(settings);
        IdleClient(Dialogue::start(command))
    }

    #[track_caller]
    fn run(&self, steps: &[&str]) {
        for step in steps {
            assert_eq!(self.0.ask(step), "ok", "{step}");
        }
    }

    /// The local ports of its connections.
    fn ports(&self) -> Vec<String> {
        self.0.ask("ports").split_whitespace().map(str::to_owned).collect()
    }

    fn count(&self, what: &str) -> u64 {
        self.0.ask(what).parse().expect("a number")
    }
}

#[track_caller]
fn assert_stops_quickly(member: &EtcdServer) {
    let start = Instant::now();
    let ((), stalled) = stalls::measure(|| member.terminate());
    let taken = start.elapsed();
    println!("the shutdown took {taken:?}");
    assert!(taken < QUICK_STOP + stalled, "the shutdown took {taken:?}");
}

#[test]
fn with_a_background_thread_no_unused_connection_delays_a_shutdown() {
    let program = program();
    let server = etcd().start();
    let cases: [&[&str]; 3] = [&["get-async"], &["get", "get-async"], &["get-async", "get"]];
    let clients = cases.map(|steps| {
        let client = IdleClient::start(&program, &server.endpoint(), &["protocol", "v3"]);
        client.run(steps);
        client
    });
    assert_stops_quickly(&server);
    server.start_again();
    server.wait_healthy();
    for client in clients {
        assert_eq!(client.ports(), [""; 0]);
        client.run(&["set", "get-async"]);
    }
}

/// A refused write leaves the revocation of its lease to the next call, which returns before that has its response.
#[test]
fn nor_does_one_on_which_a_blocking_call_has_left_a_request() {
    let server = etcd().start();
    let program = program();
    let clients = [(); 8].map(|()| {
        let client = IdleClient::start(&program, &server.endpoint(), &["protocol", "v3"]);
        client.run(&["get-async", "set"]);
        assert_ne!(client.0.ask("create"), "ok");
        client.run(&["get"]);
        client
    });
    assert_stops_quickly(&server);
    server.start_again();
    server.wait_healthy();
    for client in clients {
        client.run(&["set", "get"]);
    }
}

#[test]
fn nor_does_one_to_another_member_of_the_cluster() {
    let cluster = EtcdCluster::start_with(3, etcd());
    let program = program();
    let clients: Vec<_> = (0..6).map(|_| IdleClient::start(&program, &cluster.endpoints().join(","), &[])).collect();
    for (client, first_call) in clients.iter().zip(["get", "set"].into_iter().cycle()) {
        client.run(&[first_call, "get-async"]);
    }
    assert_stops_quickly(&cluster.members()[cluster.followers()[0]]);
}

#[test]
fn the_background_thread_reads_connections_with_tls_too_and_then_sleeps() {
    let files = TlsFiles::new();
    let server = etcd().tls(&files).start();
    let program = program();
    let client = IdleClient::start(&program, &server.endpoint(), &["ca_file", &files.ca_path()]);
    client.run(&["get", "get-async"]);
    let ports = client.ports();
    thread::sleep(QUIET_TIME);
    client.run(&["get", "get-async"]);
    assert_eq!(client.ports(), ports, "reading has not harmed the connections");

    assert_stops_quickly(&server);
    wait_until("the connections are closed", || client.ports().is_empty());
    let before = client.count("sleeps");
    thread::sleep(2 * QUIET_TIME);
    let sleeps = client.count("sleeps") - before;
    assert!(sleeps <= 4, "the process has been woken {sleeps} times");
}

#[test]
fn a_client_that_only_makes_calls_sends_nothing_between_them() {
    let server = etcd_with_v2().start();
    let relay = Relay::to(server.endpoint());
    let program = program();
    let [blocking, mixed] = [(); 2].map(|()| IdleClient::start(&program, &relay.endpoint(), &[]));
    blocking.run(&["set", "get"]);
    mixed.run(&["set", "get", "get-async"]);
    let sent = relay.sent().len();
    thread::sleep(QUIET_TIME);
    assert_eq!(relay.sent().len(), sent);
    assert_eq!((blocking.count("threads"), mixed.count("threads")), (1, 2));
}

#[test]
fn a_program_of_blocking_calls_gets_no_thread_and_outlasts_the_restart_that_it_delays() {
    let server = etcd().start();
    let program = program();
    let client = IdleClient::start(&program, &server.endpoint(), &["protocol", "v3"]);
    client.run(&["get"]);
    let start = Instant::now();
    let ((), stalled) = stalls::measure(|| server.terminate());
    assert!(start.elapsed() < Duration::from_secs(6) + QUICK_STOP + stalled, "{:?}", start.elapsed());
    server.start_again();
    server.wait_healthy();
    client.run(&["set", "get"]);
    assert_eq!(client.count("threads"), 1);
}

mod long {
    use super::*;

    /// The settings and the blocking call for each kind of connection.
    const KINDS: [([&str; 2], &str); 3] =
        [(["protocol", "v3"], "get"), (["v2_transport", "reqwest"], "set"), (["v2_transport", "hyper"], "set")];

    #[test]
    fn the_background_thread_closes_a_connection_after_a_minute() {
        let server = etcd_with_v2().start();
        let program = program();
        let clients = KINDS.map(|(settings, call)| {
            let client = IdleClient::start(&program, &server.endpoint(), &settings);
            client.run(&[call, "get-async"]);
            (client.ports(), client)
        });
        thread::sleep(Duration::from_secs(50));
        for (ports, client) in &clients {
            assert!(!ports.is_empty());
            assert_eq!(&client.ports(), ports);
        }
        thread::sleep(Duration::from_secs(12));
        for (_, client) in &clients {
            assert_eq!(client.ports(), [""; 0]);
        }
    }

    #[test]
    fn a_later_call_to_another_endpoint_keeps_a_connection_of_reqwest_for_at_most_another_minute() {
        let server = etcd_with_v2().start();
        let former = Relay::to(server.endpoint());
        let program = program();
        let client = IdleClient::start(&program, &former.endpoint(), &["v2_transport", "reqwest"]);
        client.run(&["set", "get-async"]);
        thread::sleep(Duration::from_secs(5));
        client.run(&[&server.endpoint(), "set"]);
        thread::sleep(Duration::from_secs(62));
        assert_eq!(client.ports(), [""; 0]);
    }

    #[test]
    fn without_that_thread_the_next_call_closes_them_and_opens_another() {
        let server = etcd_with_v2().start();
        let former = Relay::to(server.endpoint());
        let program = program();
        let clients = KINDS.map(|(settings, call)| {
            let client = IdleClient::start(&program, &former.endpoint(), &settings);
            client.run(&[call, &server.endpoint(), call]);
            (client.ports(), client, call)
        });
        thread::sleep(Duration::from_secs(62));
        for (old_ports, client, call) in clients {
            assert_eq!(client.ports(), old_ports, "nothing happens between calls");
            client.run(&[call, call]);
            let ports = client.ports();
            assert_eq!(ports.len(), 1, "{ports:?}");
            assert!(!old_ports.contains(&ports[0]), "{ports:?} after {old_ports:?}");
            assert_eq!(client.count("threads"), 1);
        }
    }
}
