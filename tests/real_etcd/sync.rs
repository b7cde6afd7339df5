//! Sync, health and statistics of real clusters.

use std::time::{Duration, Instant};

use etcd_client::{Client, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, client, client_of_all, config, ms, starting_at_first};
use etcd_test_support::{EtcdCluster, EtcdServer, Relay, transport, wait_until};

use super::faults::cluster;
use crate::without_v2;

fn sorted(mut list: Vec<String>) -> Vec<String> {
    list.sort();
    list
}

#[test]
fn one_member_is_enough_to_find_the_others() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = client(&cluster[1].endpoint());
    client.sync().wait().expect("a sync");
    assert_eq!(sorted(client.endpoints().expect("the endpoints")), sorted(cluster.endpoints()));
    client.keys().set("/synced", "yes").wait().expect("a set");
    // A plain get answers from what the member has, which need not be the latest write.
    wait_until("every member has the key", || {
        cluster.members().iter().all(|member| member.oracle().value("/synced").is_some())
    });
    cluster[1].kill();
    assert_eq!(client.keys().get("/synced").wait().expect("another member answers").value_text(), "yes");
    cluster[1].restart();
}

/// Where calls start.
fn name_of_whom_it_asks(client: &Client, cluster: &EtcdCluster) -> String {
    if without_v2::has_statistics() {
        let stats = client.stats("self").wait().expect("the statistics");
        let name = stats.split(r#""name":""#).nth(1).and_then(|rest| rest.split('"').next()).map(str::to_owned);
        return name.expect("a name");
    }
    let running = || cluster.members().iter().filter(|member| member.is_running());
    let reads = || running().map(|member| member.count_of_calls("Range") + member.count_of_calls("Txn"));
    let before: Vec<_> = reads().collect();
    // A key that is not there is an answer too.
    let _ = client.keys().get("/asked-first").wait();
    let asked = running().zip(reads().zip(before)).find(|(_, (after, before))| after > before);
    asked.expect("a member that was asked").0.name().to_owned()
}

#[test]
fn leader_mode_follows_the_leader_over_an_election() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = Client::new(config(&cluster.endpoints()).set("selection", "leader")).expect("a client");
    let asked_first = || name_of_whom_it_asks(&client, cluster);
    let first = cluster.leader();
    client.sync().wait().expect("a sync");
    assert_eq!(asked_first(), cluster[first].name());
    cluster[first].kill();
    let second = cluster.leader();
    assert_ne!(first, second);
    wait_until("a sync finds the new leader", || client.sync().wait().is_ok());
    assert_eq!(asked_first(), cluster[second].name());
    cluster[first].restart();
}

#[test]
fn the_background_sync_survives_a_dead_cluster_and_finds_it_again() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = Client::new(config(&[cluster[0].endpoint()]).request_timeout(ms(2000))).expect("a client");
    client.start_auto_sync(ms(100)).expect("started");
    wait_until("the members are found", || client.endpoints().expect("the endpoints").len() == 3);
    cluster.members().iter().for_each(EtcdServer::kill);
    let failure = client.keys().get("/k").wait().expect_err("nobody there");
    assert_eq!(failure.kind(), ErrorKind::Cluster);
    client.set_endpoints([cluster[2].endpoint()]).expect("set");
    cluster.members().iter().for_each(EtcdServer::start_again);
    wait_until("the members are found again", || client.endpoints().expect("the endpoints").len() == 3);
    cluster.wait_healthy();
    client.keys().set("/k", "v").wait().expect("a set");
    client.close(ms(5000)).expect("closed");
}

#[test]
fn advertised_urls_out_of_reach_leave_the_configured_one_working() {
    let hanging = etcd_test_support::HangingListener::new();
    let nowhere = hanging.endpoint().replacen("http", transport::scheme(), 1);
    let server = EtcdServer::builder().extra_args([format!("--advertise-client-urls={nowhere}")]).start();
    let client = client(&server.endpoint());
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints"), [nowhere, server.endpoint()]);
    for _ in 0..3 {
        let started = Instant::now();
        client.keys().set("/k", "v").wait().expect("the configured endpoint answers");
        assert!(started.elapsed() < Duration::from_millis(1000), "{:?}", started.elapsed());
        client.sync().wait().expect("a sync");
    }
}

#[test]
fn an_advertised_address_where_another_cluster_listens_is_left_alone() {
    let stranger = EtcdServer::start();
    let advertised = format!("--advertise-client-urls={}", stranger.endpoint());
    let server = EtcdServer::builder().extra_args([advertised]).start();
    let client = client(&server.endpoint());
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints"), [stranger.endpoint(), server.endpoint()]);
    client.keys().set("/k", "v").wait().expect("the configured endpoint answers");
    server.kill();
    let (set, get) = (client.keys().set("/k", "v").wait().map(drop), client.keys().get("/k").wait().map(drop));
    for answer in [set, get, client.version().wait().map(drop), client.health(None).wait().map(drop)] {
        let failure = answer.expect_err("nobody of its cluster is there");
        assert!(failure.to_string().contains("belongs to another cluster"), "{failure:?}");
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{failure:?}");
    }
    let failure =
        etcd_test_clients::client(&stranger.endpoint()).keys().get("/k").wait().expect_err("nobody has written there");
    assert_eq!(failure.kind(), ErrorKind::Api, "{failure:?}");
}

#[test]
fn a_configured_endpoint_of_another_cluster_gets_no_calls_even_when_no_other_answers() {
    let (own, stranger) = (EtcdServer::start(), EtcdServer::start());
    let relay = Relay::to(own.endpoint());
    let endpoints = [relay.endpoint(), own.endpoint()];
    let mut shuffled = std::iter::repeat_with(|| Client::new(config(&endpoints)).expect("a client"));
    let client = shuffled.find(|client| client.endpoints().expect("the endpoints") == endpoints).expect("that order");
    client.kv().put("native", "own").wait().expect("a put");
    client.keys().set("/k", "own").wait().expect("a set");
    relay.route_to(stranger.endpoint());
    relay.cut();
    assert_eq!(client.kv().get("native").wait().expect("a get").value_text(), "own");
    own.kill();
    assert_eq!(client.kv().get("native").wait().expect_err("one of two is no majority").kind(), ErrorKind::Cluster);
}

#[test]
fn calls_to_a_member_that_a_sync_has_found_are_single_requests() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint().replace("127.0.0.1", "localhost"));
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints")[0], server.endpoint());
    client.keys().set("/k", "v").wait().expect("a set");
    let looks = server.count_of_calls("Watch");
    (0..10).for_each(|_| drop(client.keys().get("/k").wait().expect("a get")));
    assert_eq!(server.count_of_calls("Watch"), looks, "its cluster is known by the connection");
}

#[test]
fn health_is_what_each_member_says() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = client_of_all(&cluster.endpoints());
    for member in cluster.members() {
        assert!(client.health(Some(&member.endpoint())).wait().expect("an answer"));
    }
    assert!(client.health(None).wait().expect("an answer"));
    cluster[0].kill();
    let failure = client.health(Some(&cluster[0].endpoint())).wait().expect_err("a dead member");
    assert_eq!(failure.kind(), ErrorKind::Connect, "{failure:?}");
    cluster[1].kill();
    // Alone, the third has no majority.
    wait_until("the last member says so", || {
        client.health(Some(&cluster[2].endpoint())).wait().is_ok_and(|is_healthy| !is_healthy)
    });
    cluster[0].start_again();
    cluster[1].start_again();
    cluster.wait_healthy();
}

#[test]
fn statistics_of_all_kinds_are_found_wherever_the_call_starts() {
    if without_v2::STATISTICS.skips() {
        let failure = client(&EtcdServer::start().endpoint()).stats("self").wait().expect_err("none");
        assert_eq!(failure.kind(), ErrorKind::Unsupported, "{failure:?}");
        assert!(failure.to_string().contains("/metrics"), "{failure}");
        return;
    }
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    for member in cluster.members() {
        let client = starting_at_first(&config(&cluster.endpoints()), &member.endpoint());
        assert!(client.stats("self").wait().expect("self").contains(&format!(r#""name":"{}""#, member.name())));
        assert!(client.stats("store").wait().expect("store").contains(r#""getsSuccess""#));
        assert!(client.stats("leader").wait().expect("leader").contains(r#""followers""#));
    }
    let follower = cluster.followers()[0];
    let failure = etcd_test_clients::client(&cluster[follower].endpoint())
        .stats("leader")
        .wait()
        .expect_err("the leader is no endpoint");
    assert_eq!(failure.kind(), ErrorKind::NoLeaderEndpoint);
    assert!(failure.to_string().contains(&cluster[cluster.leader()].endpoint()), "{failure}");
}

#[test]
fn a_member_that_joins_later_is_found_by_the_next_sync() {
    let cluster = EtcdCluster::start(1);
    let client = client(&cluster[0].endpoint());
    client.sync().wait().expect("a sync");
    assert_eq!(client.endpoints().expect("the endpoints"), cluster.endpoints());
    let joined = cluster.join("late");
    client.sync().wait().expect("a sync");
    assert_eq!(
        sorted(client.endpoints().expect("the endpoints")),
        sorted(vec![cluster[0].endpoint(), joined.endpoint()])
    );
}
