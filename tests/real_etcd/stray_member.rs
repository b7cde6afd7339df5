//! A new client begins at an endpoint that has come back empty, as a cluster of its own.

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_AUTO;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Watch};
use etcd_test_support::{EtcdCluster, EtcdServer, Relay};

use crate::without_v2::protocol;

fn protocols() -> [i32; 2] {
    [ETCD_PROTOCOL_AUTO, protocol()]
}

fn client_at_first(endpoints: &[String], protocol: i32) -> Client {
    Client::starting_at_first(|| Config::new(endpoints).protocol(protocol), &endpoints[0])
}

#[test]
fn every_first_call_goes_to_the_cluster_of_most_endpoints() {
    let cluster = EtcdCluster::start(2);
    let stray = EtcdServer::start();
    let endpoints = [stray.endpoint(), cluster[0].endpoint(), cluster[1].endpoint()];
    let real = Client::of(&cluster[0].endpoint());
    let created = real.create("/leader", "old").expect("the first leader");
    let index = created.node.expect("a node").modified_index;
    for protocol in protocols() {
        let new_client = || client_at_first(&endpoints, protocol);
        assert_eq!(new_client().create("/leader", "new").expect_err("it is taken").api_code, 105);
        assert_eq!(new_client().get("/leader").expect("the leader").value(), "old");
        assert_eq!(new_client().members_list(None).expect("the members").len(), 2);
        assert_eq!(new_client().get_async("/leader").finish().expect("the leader").value(), "old");

        let writer = new_client();
        let watcher =
            new_client().watch("/data", &Watch { after_index: index, ..Watch::default() }).expect("a watcher");
        writer.set("/data", "v").expect("a set");
        assert_eq!(watcher.next().expect("an event").value(), "v");
    }
    let alone = Client::of(&stray.endpoint());
    for key in ["/leader", "/data"] {
        assert_eq!(alone.get(key).expect_err("the stray member has got no write").api_code, 100);
    }
}

#[test]
fn calls_fail_unsent_while_the_stray_member_alone_answers() {
    let real = EtcdServer::start();
    let stray = EtcdServer::start();
    Client::of(&real.endpoint()).set("/config", "real").expect("a set");
    for protocol in protocols() {
        let relays = [Relay::to(real.endpoint()), Relay::to(real.endpoint())];
        relays.iter().for_each(Relay::block);
        let client = client_at_first(&[stray.endpoint(), relays[0].endpoint(), relays[1].endpoint()], protocol);
        for failure in [client.get("/config").err(), client.set("/config", "default").err()] {
            let failure = failure.expect("one of three");
            assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CLUSTER, ETCD_NOT_APPLIED), "{failure:?}");
            assert!(failure.message.contains("which has one member"), "{failure:?}");
        }
        assert_eq!(client.members_list(None).expect("a cluster that is being set up").len(), 1);
        relays.iter().for_each(|relay| relay.route_to(real.endpoint()));
        assert_eq!(client.get("/config").expect("the real cluster").value(), "real");
    }
    assert_eq!(Client::of(&stray.endpoint()).get("/config").expect_err("it has got no write").api_code, 100);
}
