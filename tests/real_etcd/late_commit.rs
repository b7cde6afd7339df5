//! A write that a member gave up on may be carried out later, even after a newer one.

use std::thread;
use std::time::Instant;

use etcd_client::{ApiCode, Error, ErrorKind, Outcome};
use etcd_test_clients::{config, kinds, ms, starting_at_first};
use etcd_test_support::relay::Fault;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdCluster, Gate, Oracle, Relay, wait_until};

use super::faults::cluster;
use crate::without_v2::WRITES_WITHOUT_A_DECISION;

/// How many writes a member has received, by its own count.
fn writes_received(cluster: &EtcdCluster, member: usize) -> u64 {
    let metrics = Oracle::new(cluster[member].endpoint()).get("/metrics");
    let lines = metrics.text().lines().filter(|line| line.starts_with("etcd_http_received_total{"));
    let writes = lines.filter(|line| !line.contains("\"GET\"") && !line.contains("\"QGET\""));
    writes.map(|line| line.rsplit(' ').next().and_then(|count| count.parse::<u64>().ok()).expect("a count")).sum()
}

fn assert_undecided(failure: &Error, endpoint: &str) {
    let told = (failure.kind(), failure.http_status(), failure.api_code(), failure.outcome());
    assert_eq!(
        told,
        (ErrorKind::HttpStatus, Some(500), Some(ApiCode::RAFT_INTERNAL), Outcome::MaybeApplied),
        "{failure:?}"
    );
    assert_eq!(failure.api_message(), Some("Raft Internal Error"));
    assert!(failure.api_cause().is_some_and(|cause| cause.contains("timed out")), "{failure:?}");
    assert_eq!(failure.endpoint(), Some(endpoint));
    assert_eq!(kinds(failure), [ErrorKind::HttpStatus], "one endpoint was asked, once");
}

#[test]
fn a_write_on_which_the_cluster_could_not_decide_is_reported_as_such_and_never_sent_again() {
    if WRITES_WITHOUT_A_DECISION.skips() || skips_over_tls("the relay finds a request by its text") {
        return;
    }
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let (leader, followers) = (cluster.leader(), cluster.followers());
    // Each write waits at its relay, after the read that precedes it, until the leader is frozen.
    let relays = [(); 3].map(|()| Relay::to(cluster[followers[0]].endpoint()));
    let is_frozen = Gate::new();
    // etcd gives up after five seconds and two election timeouts; each of two endpoints has more than that.
    let clients = &relays.each_ref().map(|relay| {
        relay.break_next("/v2/keys/late", Fault::Hold(is_frozen.clone()));
        let endpoints = [relay.endpoint(), cluster[followers[1]].endpoint()];
        starting_at_first(&config(&endpoints).request_timeout(ms(15_000)), &endpoints[0])
    });
    let received = || followers.iter().map(|follower| writes_received(cluster, *follower)).sum::<u64>();
    let before = received();

    let started = Instant::now();
    let results = thread::scope(|scope| {
        let set = scope.spawn(|| clients[0].keys().set("/late", "old").wait());
        let create = scope.spawn(|| clients[1].keys().create("/late-created", "one").wait());
        let in_order = scope.spawn(|| clients[2].keys().create_in_order("/late-queue", "one").wait());
        wait_until("the writes are under way", || relays.iter().all(Relay::has_struck));
        cluster[leader].stop_process();
        is_frozen.open();
        [set, create, in_order].map(|call| call.join().expect("the thread"))
    });
    for (result, relay) in results.into_iter().zip(&relays) {
        assert_undecided(&result.expect_err("the cluster could not decide"), &relay.endpoint());
    }
    assert!(started.elapsed().as_secs() >= 5, "etcd itself gave up, after {:?}", started.elapsed());
    assert_eq!(received() - before, 3, "each write reached the cluster once");

    // A newer write is acknowledged; what was undecided may come after it all the same, so `MaybeApplied` is the truth.
    clients[0].keys().set("/late", "new").wait().expect("the others have a new leader");
    cluster[leader].continue_process();
    cluster.wait_healthy();
    let oracle = Oracle::new(cluster[leader].endpoint());
    assert!(["old", "new"].map(String::from).map(Some).contains(&oracle.value_by_quorum("/late")));
    assert!([None, Some("one".to_owned())].contains(&oracle.value_by_quorum("/late-created")));
    let queue = oracle.get("/v2/keys/late-queue?quorum=true");
    let entries = queue.json()["node"]["nodes"].as_array().map_or(0, Vec::len);
    assert!(entries <= 1, "{}", queue.text());
}
