//! Endpoints that are Unix sockets.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config};
use etcd_test_support::{EtcdServer, Oracle, PrivateDir};

use crate::space::refusal;

#[test]
fn keys_are_set_and_read_over_a_unix_socket() {
    let etcd = EtcdServer::builder().plain().without_auth().also_listening("unix://localhost:1").start();
    let socket = etcd.unix_endpoint("localhost:1");
    let client = Client::of(&socket);
    assert_eq!(client.endpoints(), std::slice::from_ref(&socket));
    let oracle = etcd.oracle();
    for number in 0..20 {
        let value = number.to_string();
        client.set("/a", &value).expect("set");
        assert_eq!(oracle.value("/a"), Some(value.clone()));
        assert_eq!(client.get("/a").expect("got").value(), value);
    }
    let large = "é".repeat(500_000);
    client.set("/large", &large).expect("set");
    assert!(client.get("/large").expect("got").value() == large);
    let failure = refusal(client.get("/none"), ETCD_API_KEY_NOT_FOUND);
    assert_eq!(failure.endpoint, Some(socket));
}

#[test]
fn a_socket_that_is_not_there_is_a_connection_that_cannot_be_made() {
    let dir = PrivateDir::on_disk();
    let gone = format!("unix://{}", dir.path().join("gone").display());
    let failure = Client::of(&gone).create("/a", "one").expect_err("nobody listens");
    assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_CONNECT]), "{failure:?}");
    assert_eq!(failure.outcome, ETCD_NOT_APPLIED);
    assert!(failure.message.contains(&gone), "{}", failure.message);

    let there = EtcdServer::start();
    let both = || Config::new(&[gone.clone(), there.endpoint()]);
    Client::starting_at_first(both, &gone).create("/a", "one").expect("the other endpoint answers");
    assert_eq!(Oracle::new(there.endpoint()).value("/a").as_deref(), Some("one"));
}
