//! The only endpoint is a name that leads to a stray member and to a server with v2.

use std::fs;
use std::net::TcpListener;
use std::process::Command;
use std::thread;

use etcd_test_deployments::servers::{etcd, etcd_with_v2};
use etcd_test_support::{EtcdServer, PrivateDir, Relay, report_skip};

use crate::python::Python;

fn relay_to(server: &EtcdServer, listener: TcpListener) {
    let relay = Relay::to(server.endpoint());
    thread::spawn(move || {
        for connection in listener.incoming() {
            relay.adopt(connection.expect("a connection"));
        }
    });
}

#[test]
fn an_address_that_was_down_at_the_first_vote_keeps_its_v2_store_from_being_overlooked() {
    if !Command::new("unshare").args(["--mount", "true"]).status().is_ok_and(|status| status.success()) {
        report_skip(format_args!("a name with several addresses: it needs a mount namespace"));
        return;
    }
    let stray = etcd().start();
    let with_v2 = etcd_with_v2().start();
    let first_address = TcpListener::bind("127.0.0.2:0").expect("a free port");
    let port = first_address.local_addr().expect("an address").port();
    relay_to(&stray, first_address);
    let dir = PrivateDir::in_memory();
    let hosts = dir.path().join("hosts");
    fs::write(&hosts, "127.0.0.2 etcd.test\n127.0.0.3 etcd.test\n127.0.0.4 etcd.test\n").expect("written");
    let python = Python::with_hosts(&[format!("http://etcd.test:{port}")], &hosts);
    python.run(
        "
        clients = [Client(endpoints) for _ in range(16)]
        for client in clients:
            client.kv.put('key', 'at the only server in reach')
        ",
    );

    relay_to(&with_v2, TcpListener::bind(("127.0.0.3", port)).expect("the same port"));
    python.run(
        "
        def is_tied(client):
            with raises(Error) as raised:
                client.keys.set('/leader', 'me')
            return 'serves v2, and the endpoints belong to different clusters' in str(raised.exception)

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
