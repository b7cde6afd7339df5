//! Servers on which the v2 API is switched off.

use etcd_client::{Client, Error, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{config, starting_at_first};
use etcd_test_support::{EtcdCluster, EtcdServer, Oracle};

use crate::space::Space;
use crate::without_v2::NO_V2_ANYWHERE;

/// The error says which server it was, its version, and what to do.
fn assert_explains(failure: &Error, endpoint: &str, version: &str) {
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    assert_eq!((failure.http_status(), failure.endpoint()), (Some(404), Some(endpoint)));
    for part in [endpoint, version, "--enable-v2=true"] {
        assert!(failure.to_string().contains(part), "no {part} in: {failure}");
    }
}

#[test]
fn every_call_says_that_v2_is_switched_off_and_how_to_switch_it_on() {
    let off = EtcdServer::builder().enable_v2(false).start();
    let endpoint = off.endpoint();
    let version = Oracle::new(&endpoint).get("/version").json()["etcdserver"].as_str().expect("a version").to_owned();
    let client = Client::new(config(std::slice::from_ref(&endpoint)).protocol(Protocol::V2)).expect("a client");
    let failures = [
        client.keys().get("/a").wait().expect_err("off"),
        client.keys().set("/a", "one").wait().expect_err("off"),
        client.keys().create("/a", "one").wait().expect_err("off"),
        client.keys().update("/a", "one").wait().expect_err("off"),
        client.keys().create_in_order("/a", "one").wait().expect_err("off"),
        client.keys().delete("/a").wait().expect_err("off"),
        client.members().list().wait().expect_err("off"),
        client.members().remove(1).wait().expect_err("off"),
        client.auth().is_enabled().wait().expect_err("off"),
        client.users().add("bob", "secret").wait().expect_err("off"),
        client.roles().remove("r").wait().expect_err("off"),
    ];
    for failure in failures {
        assert_explains(&failure, &endpoint, &version);
    }
    let served = client.version().wait().expect("the version is served all the same");
    assert_eq!(served.server, version);
    assert!(!served.cluster.is_empty());
}

#[test]
fn a_call_goes_on_to_an_endpoint_that_serves_v2() {
    if NO_V2_ANYWHERE.skips() {
        return;
    }
    let cluster = EtcdCluster::start(2);
    cluster[0].start_again_with(&["--enable-v2=false"]);
    cluster.wait_healthy();
    let both = config(&cluster.endpoints()).protocol(Protocol::V2);
    let client = starting_at_first(&both, &cluster[0].endpoint());
    client.keys().create("/a", "one").wait().expect("the other endpoint serves it");
    assert_eq!(cluster[1].oracle().value("/a").as_deref(), Some("one"));
}

#[test]
fn the_version_is_that_of_the_server_and_its_cluster() {
    let space = Space::new();
    let told = space.oracle.get("/version").json();
    let version = space.client.version().wait().expect("the version");
    assert_eq!(told["etcdserver"], version.server);
    assert_eq!(told["etcdcluster"], version.cluster);
}
