//! What is behind etcd's own proxy for gRPC, which answers some questions itself.

use etcd_client::keys::{GetOptions, SetOptions};
use etcd_client::{ApiCode, Client, ErrorKind, Protocol};
use etcd_test_clients::{PATIENT, ValueText, client, config, ms};
use etcd_test_support::{EtcdServer, GrpcProxy, transport, wait_until};

const NO_CERTIFICATES: &str = "the proxy has none";

#[test]
fn a_proxy_tells_the_version_of_its_server_and_no_wrong_leader() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = client(&proxy.endpoint());
    let version = client.version().wait().expect("the proxy knows it").server;
    assert_eq!(version, etcd_test_clients::client(&server.endpoint()).version().wait().expect("a version").server);
    let failure = client.members().leader().wait().expect_err("it names no member");
    assert_eq!(failure.kind(), ErrorKind::NoLeader, "{failure:?}");
    assert!(failure.to_string().contains("it is a proxy; ask a member"), "{failure:?}");
}

#[test]
fn a_cluster_with_passwords_is_healthy_behind_a_proxy() {
    let server = EtcdServer::builder().enable_v2(false).plain().without_auth().start();
    let proxy = GrpcProxy::of(&server);
    let admin = client(&server.endpoint());
    admin.users().add("root", "toor").wait().expect("a user");
    admin.users().grant("root", ["root"]).wait().expect("its role");
    admin.auth().enable().wait().expect("passwords");
    let client = Client::new(config(&[proxy.endpoint()]).credentials("root", "toor")).expect("a client");
    assert!(client.health(None).wait().expect("an answer"));
}

#[test]
fn a_sync_takes_the_address_that_a_proxy_tells_without_scheme() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client = client(&proxy.endpoint().replace("127.0.0.1", "localhost"));
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints")[0], proxy.endpoint());
    client.keys().set("/k", "v").wait().expect("a set");
    assert_eq!(client.keys().get("/k").wait().expect("a get").value_text(), "v");
}

#[test]
fn a_request_that_is_too_large_for_a_proxy_names_the_limit_of_the_proxy() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client =
        Client::new(config(&[proxy.endpoint()]).protocol(Protocol::V3).request_timeout(PATIENT)).expect("a client");
    for (len, limit) in [(3_000_000, "--max-send-bytes"), (5_000_000, "4194304 bytes")] {
        let value = "x".repeat(len);
        for failure in [client.kv().put("k", &value).wait().err(), client.keys().create("/k", &value).wait().err()] {
            let message = failure.expect("too large").to_string();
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
    let client_of =
        |endpoint| Client::new(config(&[endpoint]).protocol(Protocol::V3).request_timeout(PATIENT)).expect("a client");
    let writer = client_of(server.endpoint());
    writer.keys().set_with("/k", "v", &SetOptions::new().ttl(ms(100_000))).wait().expect("a set");
    let local = GetOptions::new().quorum(false);
    client_of(proxy.endpoint()).keys().get_with("/k", &local).wait().expect("a get that fills the cache");
    let refresh = SetOptions::new().ttl(ms(900_000)).refresh(true);
    writer.keys().set_with("/k", "", &refresh).wait().expect("a refresh");
    let response = client_of(proxy.endpoint()).keys().get_with("/k", &local).wait().expect("a get");
    let cached = response.node().expect("a node");
    assert!(cached.is_ttl_guessed(), "{cached:?}");
    let response = client_of(proxy.endpoint()).keys().get("/k").wait().expect("a get");
    let node = response.node().expect("a node");
    assert!(node.ttl_seconds() > Some(100) && !node.is_ttl_guessed(), "{node:?}");
}

#[test]
fn the_keys_of_an_expired_directory_are_gone_behind_a_proxy_too() {
    if transport::skips_over_tls(NO_CERTIFICATES) {
        return;
    }
    let server = EtcdServer::start();
    let proxy = GrpcProxy::of(&server);
    let client =
        Client::new(config(&[proxy.endpoint()]).protocol(Protocol::V3).request_timeout(PATIENT)).expect("a client");
    let expiring = SetOptions::new().dir(true).ttl(ms(4000));
    client.keys().set_with("/services/one", "", &expiring).wait().expect("a directory");
    client.keys().set("/services/one/host", "v").wait().expect("a set");
    assert_eq!(client.keys().get("/services/one/host").wait().expect("a get that fills the cache").value_text(), "v");
    wait_until("the directory has expired", || server.oracle().v3().leases().is_empty());
    assert_eq!(
        client.keys().get("/services/one/host").wait().expect_err("it has gone").api_code(),
        Some(ApiCode::KEY_NOT_FOUND)
    );
}
