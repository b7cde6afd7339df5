//! What a proxy does and a member does not: it refuses streams, spreads the requests of one connection, and serves only gRPC.

use etcd_test_harness::capi::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V3};
use etcd_test_harness::{Client, Config};
use etcd_test_support::ProxyKind::*;
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::{EtcdServer, EtcdServerBuilder, ReverseProxy, TlsFiles};

fn builder() -> EtcdServerBuilder {
    EtcdServer::builder().enable_v2(false).plain()
}

/// These calls have the same answer over both protocols.
fn assert_tells_of_the_cluster(new_client: impl Fn() -> Client, server: &EtcdServer) {
    assert_eq!(new_client().health(None), Ok(true));
    assert!(new_client().version().expect("a version").0.starts_with("3."));
    assert_eq!(new_client().members_list(None).expect("the members")[0].name, server.name());
    assert_eq!(new_client().members_leader(None).expect("the leader").name, server.name());
}

fn assert_finds_v3(config: impl Fn() -> Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(|| config().build(), server);
    assert_eq!(config().build().auth().user_list(), Ok(Vec::new()));
    let client = config().build();
    client.create("/key", "value").expect("a create");
    assert_eq!(client.protocol(), ETCD_PROTOCOL_V3);
}

/// The proxy's answer could also mean that a member with the v2 API is down, and a guess could choose the wrong store.
fn assert_asks_for_the_protocol(config: impl Fn() -> Config, server: &EtcdServer) {
    assert_tells_of_the_cluster(|| config().build(), server);
    let client = config().build();
    for failure in [client.create("/key", "value").expect_err("no v2"), client.auth().user_list().expect_err("no v2")] {
        assert!(failure.message.contains("etcd_config_set_protocol"), "{failure:?}");
    }
    assert_eq!(client.protocol(), ETCD_PROTOCOL_AUTO);
    assert_finds_v3(|| config().protocol(ETCD_PROTOCOL_V3), server);
}

#[test]
fn v3_is_found_behind_a_plain_nginx() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).start();
    assert_finds_v3(|| Config::new(&[proxy.endpoint()]), &server);
}

// With TLS, nginx takes HTTP/1.1 and passes it on as gRPC.
#[test]
fn v3_is_found_behind_an_nginx_that_passes_on_a_415() {
    if skips_without(&["3.7"]) {
        return;
    }
    let (server, files) = (builder().version("3.7").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_finds_v3(|| Config::new(&[proxy.endpoint()]).ca_file(&files.ca_path()), &server);
}

// Older etcds reset the stream, which nginx reports as 502.
#[test]
fn the_error_names_the_setting_behind_an_nginx_that_answers_502() {
    let (server, files) = (builder().version("3.4").start(), TlsFiles::new());
    let proxy = ReverseProxy::builder(Nginx, &[server.endpoint()]).tls(&files).start();
    assert_asks_for_the_protocol(|| Config::new(&[proxy.endpoint()]).ca_file(&files.ca_path()), &server);
}

#[test]
fn the_error_names_the_setting_behind_a_haproxy_that_closes_the_connection() {
    let server = builder().start();
    let proxy = ReverseProxy::builder(HaproxyHttp2, &[server.endpoint()]).start();
    assert_asks_for_the_protocol(|| Config::new(&[proxy.endpoint()]), &server);
}
