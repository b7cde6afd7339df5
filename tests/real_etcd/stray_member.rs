//! A new client begins at an endpoint that has come back empty, as a cluster of its own.

use etcd_client::keys::WatchOptions;
use etcd_client::{ApiCode, Client, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{ValueText, client, config, starting_at_first};
use etcd_test_support::{EtcdCluster, EtcdServer, Relay};

use crate::without_v2::protocol;

fn protocols() -> [Protocol; 2] {
    [Protocol::Auto, protocol()]
}

fn client_at_first(endpoints: &[String], protocol: Protocol) -> Client {
    starting_at_first(&config(endpoints).protocol(protocol), &endpoints[0])
}

#[test]
fn every_first_call_goes_to_the_cluster_of_most_endpoints() {
    let cluster = EtcdCluster::start(2);
    let stray = EtcdServer::start();
    let endpoints = [stray.endpoint(), cluster[0].endpoint(), cluster[1].endpoint()];
    let real = client(&cluster[0].endpoint());
    let created = real.keys().create("/leader", "old").wait().expect("the first leader");
    let index = created.node().expect("a node").modified_index();
    for protocol in protocols() {
        let new_client = || client_at_first(&endpoints, protocol);
        assert_eq!(
            new_client().keys().create("/leader", "new").wait().expect_err("it is taken").api_code(),
            Some(ApiCode::NODE_EXIST)
        );
        assert_eq!(new_client().keys().get("/leader").wait().expect("the leader").value_text(), "old");
        assert_eq!(new_client().members().list().wait().expect("the members").len(), 2);
        assert_eq!(new_client().keys().get("/leader").start().wait().expect("the leader").value_text(), "old");

        let writer = new_client();
        let mut watcher =
            new_client().keys().watch_with("/data", &WatchOptions::new().after_index(index)).expect("a watcher");
        writer.keys().set("/data", "v").wait().expect("a set");
        assert_eq!(watcher.next().wait().expect("an event").value_text(), "v");
    }
    let alone = client(&stray.endpoint());
    for key in ["/leader", "/data"] {
        assert_eq!(
            alone.keys().get(key).wait().expect_err("the stray member has got no write").api_code(),
            Some(ApiCode::KEY_NOT_FOUND)
        );
    }
}

#[test]
fn calls_fail_unsent_while_the_stray_member_alone_answers() {
    let real = EtcdServer::start();
    let stray = EtcdServer::start();
    client(&real.endpoint()).keys().set("/config", "real").wait().expect("a set");
    for protocol in protocols() {
        let relays = [Relay::to(real.endpoint()), Relay::to(real.endpoint())];
        relays.iter().for_each(Relay::block);
        let client = client_at_first(&[stray.endpoint(), relays[0].endpoint(), relays[1].endpoint()], protocol);
        for failure in [client.keys().get("/config").wait().err(), client.keys().set("/config", "default").wait().err()]
        {
            let failure = failure.expect("one of three");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Cluster, Outcome::NotApplied), "{failure:?}");
            assert!(failure.to_string().contains("which has one member"), "{failure:?}");
        }
        assert_eq!(client.members().list().wait().expect("a cluster that is being set up").len(), 1);
        relays.iter().for_each(|relay| relay.route_to(real.endpoint()));
        assert_eq!(client.keys().get("/config").wait().expect("the real cluster").value_text(), "real");
    }
    let failure = client(&stray.endpoint()).keys().get("/config").wait().expect_err("it has got no write");
    assert_eq!(failure.api_code(), Some(ApiCode::KEY_NOT_FOUND));
}
