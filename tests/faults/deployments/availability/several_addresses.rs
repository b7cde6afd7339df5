//! An endpoint is a name with several addresses, and the client also meets a stray member. Only some servers serve v2.

use std::fs;
use std::net::TcpListener;
use std::process::Command;
use std::thread;
use std::time::Duration;

use etcd_test_deployments::servers::{etcd, etcd_with_v2};
use etcd_test_support::relay::Mode;
use etcd_test_support::{EtcdCluster, EtcdServer, EtcdServerBuilder, PrivateDir, Relay, report_skip};

use crate::python::Python;

const IS_TIED: &str = "
    def is_tied(client):
        with raises(Error) as raised:
            client.keys.set('/leader', 'me')
        return 'serves v2, and the endpoints belong to different clusters' in str(raised.exception)
";

fn skips_without_mount_namespace() -> bool {
    let has_one = Command::new("unshare").args(["--mount", "true"]).status().is_ok_and(|status| status.success());
    if !has_one {
        report_skip(format_args!("a name with several addresses: it needs a mount namespace"));
    }
    !has_one
}

fn listen_for(relay: Relay, listener: TcpListener) {
    thread::spawn(move || {
        for connection in listener.incoming() {
            relay.adopt(connection.expect("a connection"));
        }
    });
}

/// Makes the servers reachable on one port, from 127.0.0.2 on, and returns the port.
fn relay_to_all(servers: &[&EtcdServer]) -> u16 {
    let mut port = 0;
    for (last_byte, server) in (2..).zip(servers) {
        let listener = TcpListener::bind((format!("127.0.0.{last_byte}"), port)).expect("a free port");
        port = listener.local_addr().expect("an address").port();
        listen_for(Relay::to(server.endpoint()), listener);
    }
    port
}

/// In this process, the name `etcd.test` has these addresses.
fn python_with_name(dir: &PrivateDir, addresses: &[&str], endpoints: &[String]) -> Python {
    let hosts = dir.path().join("hosts");
    let lines: Vec<_> = addresses.iter().map(|address| format!("{address} etcd.test\n")).collect();
    fs::write(&hosts, lines.concat()).expect("written");
    let python = Python::with_hosts(endpoints, &hosts);
    python.run(IS_TIED);
    python
}

fn etcd_that_can_serve_v2() -> EtcdServerBuilder {
    etcd_with_v2().enable_v2(false)
}

/// Its next start is without v2 again.
fn restart_with_v2(server: &EtcdServer) {
    server.start_again_with(&["--enable-v2=true"]);
    server.wait_healthy();
}

#[test]
fn an_address_that_was_down_at_the_first_vote_keeps_its_v2_store_from_being_overlooked() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd().start();
    let with_v2 = etcd_with_v2().start();
    let port = relay_to_all(&[&stray]);
    let dir = PrivateDir::in_memory();
    let python =
        python_with_name(&dir, &["127.0.0.2", "127.0.0.3", "127.0.0.4"], &[format!("http://etcd.test:{port}")]);
    python.run(
        "
        clients = [Client(endpoints) for _ in range(16)]
        for client in clients:
            client.kv.put('key', 'at the only server in reach')
        ",
    );

    listen_for(Relay::to(with_v2.endpoint()), TcpListener::bind(("127.0.0.3", port)).expect("the same port"));
    python.run(
        "
        # The calls go on through a review, in which the third address must not get the answer of another.
        def stays_tied(client):
            end = time.monotonic() + 3
            while time.monotonic() < end:
                assert is_tied(client)
                time.sleep(0.1)

        for staying in [background(stays_tied, client) for client in clients]:
            staying.result()
        ",
    );
}

#[test]
fn a_name_rules_out_v3_until_the_address_that_has_served_v2_refuses_it() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd().start();
    let with_v2 = etcd_that_can_serve_v2().start();
    restart_with_v2(&with_v2);
    let port = relay_to_all(&[&stray]);
    let dir = PrivateDir::in_memory();
    let python =
        python_with_name(&dir, &["127.0.0.2", "127.0.0.3", "127.0.0.4"], &[format!("http://etcd.test:{port}")]);
    python.run("client = Client(endpoints); client.kv.put('key', 'at the only server in reach')");
    listen_for(Relay::to(with_v2.endpoint()), TcpListener::bind(("127.0.0.3", port)).expect("the same port"));
    python.run("assert is_tied(client)");

    with_v2.kill();
    python.run("assert is_tied(client) and is_tied(client)");

    with_v2.restart();
    python.run("client.keys.set('/leader', 'me'); equal(client.protocol, 3)");
}

#[test]
fn a_server_that_listens_on_one_family_of_addresses_speaks_for_its_name() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd().start();
    let with_v2 = etcd_that_can_serve_v2().start();
    let port = relay_to_all(&[&with_v2]);
    with_v2.kill();
    let dir = PrivateDir::in_memory();
    let python = python_with_name(&dir, &["::1", "127.0.0.2"], &[stray.endpoint(), format!("http://etcd.test:{port}")]);
    python.run("client = Client(endpoints); client.kv.put('key', 'at the only server in reach')");
    restart_with_v2(&with_v2);
    python.run("assert is_tied(client)");

    with_v2.restart();
    python.run("client.keys.set('/leader', 'me'); equal(client.protocol, 3)");
}

#[test]
fn a_client_with_a_majority_takes_v3_once_its_name_has_lost_v2_although_a_stray_member_serves_it() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd_with_v2().start();
    let cluster = EtcdCluster::start_with(3, etcd_that_can_serve_v2());
    restart_with_v2(&cluster[2]);
    let port = relay_to_all(&[&cluster[0], &cluster[1], &cluster[2]]);
    let dir = PrivateDir::in_memory();
    let endpoints = [format!("http://etcd.test:{port}"), stray.endpoint()];
    let python = python_with_name(&dir, &["127.0.0.2", "127.0.0.3", "127.0.0.4"], &endpoints);
    python.run("client = Client(endpoints); client.is_healthy(); equal(client.protocol, 0)");

    cluster[2].kill();
    python.run("raises(Error, client.keys.set, '/leader', 'me'); equal(client.protocol, 0)");

    cluster[2].restart();
    python.run("client.keys.set('/leader', 'me'); equal(client.protocol, 3)");
}

#[test]
fn a_near_deadline_leaves_a_distant_server_the_time_to_say_that_it_has_lost_v2() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd().start();
    let with_v2 = etcd_that_can_serve_v2().start();
    let slow_link = Relay::to(with_v2.endpoint());
    slow_link.set_mode(Mode::Slow { delay: Duration::from_millis(150), bytes_per_second: 1_000_000 });
    let listener = TcpListener::bind("127.0.0.2:0").expect("a free port");
    let port = listener.local_addr().expect("an address").port();
    listen_for(slow_link, listener);
    with_v2.kill();
    let dir = PrivateDir::in_memory();
    let python = python_with_name(&dir, &["::1", "127.0.0.2"], &[stray.endpoint(), format!("http://etcd.test:{port}")]);
    python.run("client = Client(endpoints); client.kv.put('key', 'at the only server in reach')");
    restart_with_v2(&with_v2);
    python.run("assert is_tied(client)");

    with_v2.restart();
    python.run(
        "
        Loop(lambda: client.keys.set('/leader', 'me', timeout=1)).wait_for_success()
        equal(client.protocol, 3)
        ",
    );
}
