//! What is behind etcd's own proxy for gRPC, which answers some questions itself.

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Get, Set};
use etcd_test_support::{EtcdServer, GrpcProxy, transport, wait_until};

const NO_CERTIFICATES: &str = "the proxy has none";

#[test]
fn a_proxy_tells_the_version_of_its_server_and_no_wrong_leader() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = Client::of(&proxy.endpoint());
    let (version, _) = client.version().expect("the proxy knows it");
    assert_eq!(version, Client::of(&server.endpoint()).version().expect("a version").0);
    let failure = client.members_leader(None).expect_err("it names no member");
    assert_eq!(failure.status, ETCD_ERR_NO_LEADER, "{failure:?}");
    assert!(failure.message.contains("it is a proxy; ask a member"), "{failure:?}");
}

#[test]
fn a_cluster_with_passwords_is_healthy_behind_a_proxy() {
    let server = EtcdServer::builder().enable_v2(false).plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let admin = Client::of(&server.endpoint());
    admin.auth().user_add("root", "toor").expect("a user");
    admin.auth().user_grant("root", &["root"]).expect("its role");
    admin.auth().enable().expect("passwords");
    let client = Config::new(&[proxy.endpoint()]).credentials("root", "toor").build();
    assert!(client.health(None).expect("an answer"));
}

#[test]
fn a_sync_takes_the_address_that_a_proxy_tells_without_scheme() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = Client::of(&proxy.endpoint().replace("127.0.0.1", "localhost"));
    client.sync().expect("a sync");
    assert_eq!(client.endpoints()[0], proxy.endpoint());
    client.set("/k", "v").expect("a set");
    assert_eq!(client.get("/k").expect("a get").value(), "v");
}

#[test]
fn a_request_that_is_too_large_for_a_proxy_names_the_limit_of_the_proxy() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = Config::new(&[proxy.endpoint()]).protocol(ETCD_PROTOCOL_V3).patient().build();
    for (len, limit) in [(3_000_000, "--max-send-bytes"), (5_000_000, "4194304 bytes")] {
        let value = "x".repeat(len);
        for failure in [client.kv().put("k", &value).err(), client.create("/k", &value).err()] {
            let message = failure.expect("too large").message;
            assert!(message.contains("proxy") && message.contains(limit), "{message}");
            assert!(!message.contains("--max-request-bytes"), "{message}");
        }
    }
}

#[test]
fn a_key_from_the_cache_of_a_proxy_does_not_show_the_ttl_from_before_its_refresh() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client_of = |endpoint| Config::new(&[endpoint]).protocol(ETCD_PROTOCOL_V3).patient().build();
    let writer = client_of(server.endpoint());
    writer.set_with(None, "/k", "v", &Set { ttl_ms: Some(100_000), ..Set::default() }).expect("a set");
    client_of(proxy.endpoint()).get_locally("/k", &Get::default()).expect("a get that fills the cache");
    let refresh = Set { ttl_ms: Some(900_000), refresh: true, ..Set::default() };
    writer.set_with(None, "/k", "", &refresh).expect("a refresh");
    let cached = client_of(proxy.endpoint()).get_locally("/k", &Get::default()).expect("a get").node.expect("a node");
    assert!(cached.ttl_is_guessed, "{cached:?}");
    let node = client_of(proxy.endpoint()).get("/k").expect("a get").node.expect("a node");
    assert!(node.ttl > 100 && !node.ttl_is_guessed, "{node:?}");
}

#[test]
fn the_keys_of_an_expired_directory_are_gone_behind_a_proxy_too() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = Config::new(&[proxy.endpoint()]).protocol(ETCD_PROTOCOL_V3).patient().build();
    let expiring = Set { dir: true, ttl_ms: Some(4000), ..Set::default() };
    client.set_with(None, "/services/one", "", &expiring).expect("a directory");
    client.set("/services/one/host", "v").expect("a set");
    assert_eq!(client.get("/services/one/host").expect("a get that fills the cache").value(), "v");
    wait_until("the directory has expired", || server.oracle().v3().leases().is_empty());
    assert_eq!(client.get("/services/one/host").expect_err("it has gone").api_code, ETCD_API_KEY_NOT_FOUND);
}
