//! A cluster of three whose members are frozen, killed and started again.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use etcd_client::keys::GetOptions;
use etcd_client::{Client, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, client, client_of_all, config, kinds, ms, starting_at_first};
use etcd_test_support::{EtcdCluster, Oracle};

use crate::without_v2::let_it_find_out;

pub(crate) fn quorum() -> GetOptions {
    GetOptions::new().quorum(true)
}

/// The cluster that all tests with faults share, one after another. Each finds three healthy members.
pub(crate) fn cluster() -> MutexGuard<'static, Option<EtcdCluster>> {
    static CLUSTER: Mutex<Option<EtcdCluster>> = Mutex::new(None);
    let mut cluster = CLUSTER.lock().unwrap_or_else(PoisonError::into_inner);
    let members = cluster.get_or_insert_with(|| EtcdCluster::start(3));
    for member in members.members() {
        // A test that failed may have left one frozen or dead.
        if member.pid().is_none() {
            member.start_again();
        }
        member.continue_process();
    }
    members.wait_healthy();
    cluster
}

/// A client of the whole cluster that starts at that member.
pub(crate) fn client_from(cluster: &EtcdCluster, first: usize) -> Client {
    let client = starting_at_first(&config(&cluster.endpoints()), &cluster[first].endpoint());
    let_it_find_out(&client);
    client
}

fn timed<T>(call: impl FnOnce() -> T) -> (T, Duration) {
    let started = Instant::now();
    (call(), started.elapsed())
}

#[test]
fn a_frozen_member_costs_a_call_its_fair_share_of_the_deadline_and_the_next_call_nothing() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    const DEADLINE: Duration = Duration::from_millis(3000);
    // Of three endpoints each gets a third; the rest is for a busy machine.
    const SHARE: Duration = Duration::from_millis(1000);
    const SLACK: Duration = Duration::from_millis(600);
    assert!(SHARE * 3 == DEADLINE);
    Oracle::new(cluster[0].endpoint()).set("/frozen", "one");
    let (leader, follower) = (cluster.leader(), cluster.followers()[0]);

    for (frozen, warm) in [(follower, true), (follower, false), (leader, false)] {
        // A quorum get would also wait for the election.
        let config = config(&cluster.endpoints()).set("quorum_reads", (frozen != leader).to_string());
        let client = starting_at_first(&config, &cluster[frozen].endpoint());
        let_it_find_out(&client);
        if warm {
            client.keys().get_with("/frozen", &quorum()).wait().expect("before the fault");
        }
        cluster[frozen].stop_process();
        let (got, took) = timed(|| client.keys().get("/frozen").timeout(DEADLINE).wait());
        assert_eq!(got.expect("another member answers").value_text(), "one");
        assert!(took < SHARE + SLACK, "the get took {took:?} of {DEADLINE:?}");
        let (got, took) = timed(|| client.keys().get("/frozen").timeout(DEADLINE).wait());
        assert_eq!(got.expect("the pinned member answers").value_text(), "one");
        assert!(took < SLACK, "the second get took {took:?}: the pin has not moved");
        cluster[frozen].continue_process();
        cluster.wait_healthy();
    }
}

#[test]
fn when_all_members_are_down_the_error_lists_each_and_when_they_are_back_the_client_works_again() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let client = client_of_all(&cluster.endpoints());
    client.keys().set("/down", "one").wait().expect("before the fault");
    for member in cluster.members() {
        member.kill();
    }
    let order = client.endpoints().expect("the endpoints");
    let failures = [
        client.keys().get("/down").wait().expect_err("all are down"),
        client.keys().set("/down", "two").wait().expect_err("all are down"),
        client.keys().create("/new", "one").wait().expect_err("all are down"),
        client.keys().create_in_order("/down-queue", "one").wait().expect_err("all are down"),
        client.keys().delete("/down").wait().expect_err("all are down"),
        client.version().wait().expect_err("all are down"),
    ];
    for (number, failure) in failures.iter().enumerate() {
        assert_eq!(
            (failure.kind(), failure.outcome()),
            (ErrorKind::Cluster, Outcome::NotApplied),
            "{number}: {failure:?}"
        );
        assert_eq!(kinds(failure), [ErrorKind::Connect; 3]);
        let mut tried: Vec<_> = failure.list().map(|entry| entry.endpoint().expect("an endpoint").to_owned()).collect();
        for (entry, endpoint) in failure.list().zip(&tried) {
            assert!(entry.to_string().contains(endpoint), "{entry}");
        }
        let mut expected = order.clone();
        tried.sort();
        expected.sort();
        assert_eq!(tried, expected, "each endpoint once");
    }
    cluster.members().iter().for_each(|member| member.start_again());
    cluster.wait_healthy();
    assert_eq!(client.keys().get_with("/down", &quorum()).wait().expect("back").value_text(), "one");
    client.keys().create("/new", "two").wait().expect("it was not created before");
    assert_eq!(Oracle::new(cluster[0].endpoint()).value_by_quorum("/new").as_deref(), Some("two"));
}

#[test]
fn without_a_majority_a_local_get_answers_and_what_needs_the_majority_does_not() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let left = cluster.followers()[0];
    let client = client_from(cluster, left);
    client.keys().set("/majority", "one").wait().expect("before the fault");
    // The get goes through the member itself, so that it has the value.
    assert_eq!(client.keys().get_with("/majority", &quorum()).wait().expect("before the fault").value_text(), "one");
    for number in (0..3).filter(|number| *number != left) {
        cluster[number].kill();
    }
    let only = etcd_test_clients::client(&cluster[left].endpoint());
    let local = Client::new(config(&cluster.endpoints()).set("quorum_reads", "false")).expect("a client");
    assert_eq!(local.keys().get("/majority").wait().expect("from what the member has").value_text(), "one");
    let get = only.keys().get("/majority").timeout(ms(1000)).wait().expect_err("no majority");
    assert_eq!((get.kind(), get.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied), "{get:?}");
    let set = only.keys().set("/majority", "two").timeout(ms(1000)).wait().expect_err("no majority");
    assert_eq!((set.kind(), set.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied), "{set:?}");
    cluster.members().iter().filter(|member| member.pid().is_none()).for_each(|member| member.start_again());
    cluster.wait_healthy();
    assert_eq!(client.keys().get("/majority").wait().expect("a majority again").value_text(), "one");
}

#[test]
fn a_get_at_any_member_sees_what_was_acknowledged_by_another() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let clients: Vec<_> = cluster.endpoints().iter().map(|endpoint| client(endpoint)).collect();
    for number in 0..60 {
        let value = number.to_string();
        clients[number % 3].keys().set("/quorum", &value).wait().expect("set");
        for client in &clients {
            assert_eq!(client.keys().get("/quorum").wait().expect("got").value_text(), value);
        }
    }
}
