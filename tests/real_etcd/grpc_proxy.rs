//! What is behind etcd's own proxy for gRPC, which answers some questions itself.

use etcd_test_harness::Client;
use etcd_test_harness::capi::status::*;
use etcd_test_support::{EtcdServer, GrpcProxy, transport};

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
