//! An endpoint is a name with several addresses, and the client also meets a stray member. Only some servers serve v2.

use std::fs;
use std::net::TcpListener;
use std::process::Command;
use std::thread;

use etcd_test_deployments::servers::{etcd, etcd_with_v2};
use etcd_test_support::{Api, EtcdCluster, EtcdServer, PrivateDir, Relay, report_skip};

use crate::python::Python;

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
    Python::with_hosts(endpoints, &hosts)
}

#[test]
fn a_stray_member_gets_no_write_while_it_is_the_only_address_in_reach() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd().start();
    let cluster = EtcdCluster::start_with(3, etcd_with_v2());
    let port = relay_to_all(&[&stray]);
    let dir = PrivateDir::in_memory();
    let python =
        python_with_name(&dir, &["127.0.0.2", "127.0.0.3", "127.0.0.4"], &[format!("http://etcd.test:{port}")]);
    python.run(
        "
        clients = [Client(endpoints) for _ in range(16)]
        for client in clients:
            raises(Error, client.kv.put, 'key', 'at the only server in reach')
        ",
    );

    listen_for(Relay::to(cluster[0].endpoint()), TcpListener::bind(("127.0.0.3", port)).expect("the same port"));
    python.run(
        "
        for client in clients:
            client.keys.set('/leader', 'me')
            equal(client.protocol, 2)
        ",
    );
    assert_eq!(cluster[0].oracle().over(Api::V2).value("/leader").as_deref(), Some("me"));
    assert_eq!(stray.oracle().v3().revision(), 1, "the stray member has got a write");
}

#[test]
fn a_server_that_listens_on_one_family_of_addresses_speaks_for_its_name() {
    if skips_without_mount_namespace() {
        return;
    }
    let server = etcd().start();
    let port = relay_to_all(&[&server]);
    let dir = PrivateDir::in_memory();
    // If the address of the other family counted, the server would be one of three.
    let endpoints = [format!("http://etcd.test:{port}"), format!("http://127.0.0.3:{port}")];
    let python = python_with_name(&dir, &["::1", "127.0.0.2"], &endpoints);
    python.run("Client(endpoints).kv.put('key', 'value')");
}

#[test]
fn a_stray_member_that_serves_v2_does_not_keep_the_addresses_of_a_name_from_v3() {
    if skips_without_mount_namespace() {
        return;
    }
    let stray = etcd_with_v2().start();
    let cluster = EtcdCluster::start_with(3, etcd_with_v2().enable_v2(false));
    let port = relay_to_all(&[&cluster[0], &cluster[1], &cluster[2]]);
    let dir = PrivateDir::in_memory();
    let endpoints = [format!("http://etcd.test:{port}"), stray.endpoint()];
    let python = python_with_name(&dir, &["127.0.0.2", "127.0.0.3", "127.0.0.4"], &endpoints);
    python.run("client = Client(endpoints); client.keys.set('/leader', 'me'); equal(client.protocol, 3)");
    assert_eq!(cluster[0].oracle().over(Api::V3).value("/leader").as_deref(), Some("me"));
}
