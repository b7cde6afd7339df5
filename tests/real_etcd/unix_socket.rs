//! Endpoints that are Unix sockets.

use etcd_client::{ApiCode, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, client, config, kinds, starting_at_first};
use etcd_test_support::{EtcdServer, Oracle, PrivateDir};

use crate::space::refusal;

#[test]
fn keys_are_set_and_read_over_a_unix_socket() {
    let etcd = EtcdServer::builder().plain().without_auth().also_listening("unix://localhost:1").start();
    let socket = etcd.unix_endpoint("localhost:1");
    let client = client(&socket);
    assert_eq!(client.endpoints().expect("the endpoints"), std::slice::from_ref(&socket));
    let oracle = etcd.oracle();
    for number in 0..20 {
        let value = number.to_string();
        client.keys().set("/a", &value).wait().expect("set");
        assert_eq!(oracle.value("/a"), Some(value.clone()));
        assert_eq!(client.keys().get("/a").wait().expect("got").value_text(), value);
    }
    let large = "é".repeat(500_000);
    client.keys().set("/large", &large).wait().expect("set");
    assert!(client.keys().get("/large").wait().expect("got").value_text() == large);
    let failure = refusal(client.keys().get("/none").wait(), ApiCode::KEY_NOT_FOUND);
    assert_eq!(failure.endpoint(), Some(socket.as_str()));
}

#[test]
fn a_socket_that_is_not_there_is_a_connection_that_cannot_be_made() {
    let dir = PrivateDir::on_disk();
    let gone = format!("unix://{}", dir.path().join("gone").display());
    let failure = client(&gone).keys().create("/a", "one").wait().expect_err("nobody listens");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Connect]), "{failure:?}");
    assert_eq!(failure.outcome(), Outcome::NotApplied);
    assert!(failure.to_string().contains(&gone), "{failure}");

    let there = EtcdServer::start();
    let both = config(&[gone.clone(), there.endpoint()]);
    starting_at_first(&both, &gone).keys().create("/a", "one").wait().expect("the other endpoint answers");
    assert_eq!(Oracle::new(there.endpoint()).value("/a").as_deref(), Some("one"));
}
