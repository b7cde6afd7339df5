//! Watches on a real cluster whose members are killed, frozen, restarted and cut off: no event is lost, none comes twice.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::{Response, WatchOptions, Watcher};
use etcd_client::{Client, ErrorKind, Protocol};
use etcd_test_clients::{ValueText, client, config, ms, text};
use etcd_test_support::{Api, EtcdCluster, EtcdServer, Oracle, Relay, wait_until};

use super::faults::{client_from, cluster};
use super::load::StopWhenDropped;
use crate::without_v2::let_no_guest_in;

const PATIENCE: Duration = Duration::from_secs(30);
const IDLE: Duration = Duration::from_secs(1);

fn options(after_index: u64, stream: bool) -> WatchOptions {
    WatchOptions::new().after_index(after_index).recursive(true).stream(stream).idle_timeout(IDLE)
}

/// The next event, whatever is told about the cluster until then.
fn next_at_last(watcher: &mut Watcher) -> Response {
    let until = Instant::now() + Duration::from_secs(30);
    loop {
        match watcher.next().timeout(PATIENCE).wait() {
            Ok(event) => return event,
            Err(failure) => assert!(failure.kind() == ErrorKind::Cluster && Instant::now() < until, "{failure:?}"),
        }
    }
}

/// Reads numbers until the last one, which is negative, and gives all with their indexes.
fn read_to_end(watcher: &mut Watcher) -> Vec<(u64, i64)> {
    let mut seen = Vec::new();
    loop {
        let event = next_at_last(watcher);
        let number: i64 = event.value_text().parse().expect("a number");
        if number < 0 {
            return seen;
        }
        seen.push((event.node().expect("a node").modified_index(), number));
    }
}

/// Writes numbers through a client of its own as fast as the cluster takes them, while `fault` happens to it. Watches of both
/// kinds, which begin at that member, must see in the order of their indexes what was written.
fn under_load(cluster: &EtcdCluster, first: usize, name: &str, fault: impl FnOnce()) {
    let key = format!("/under-load/{name}");
    let start = Oracle::new(cluster[first].endpoint()).index();
    let (done, written) = (AtomicBool::new(false), AtomicUsize::new(0));
    thread::scope(|scope| {
        let readers: Vec<_> = [true, false]
            .into_iter()
            .map(|stream| {
                let client = client_from(cluster, first);
                let mut watcher = client.keys().watch_with("/under-load", &options(start, stream)).expect("a watcher");
                scope.spawn(move || {
                    let _client = client;
                    (stream, read_to_end(&mut watcher))
                })
            })
            .collect();
        let writer = scope.spawn(|| {
            let client = Client::new(config(&cluster.endpoints()).request_timeout(ms(6000))).expect("a client");
            let mut acknowledged = Vec::new();
            for number in 0_i64.. {
                if done.load(Ordering::SeqCst) {
                    break;
                }
                if let Ok(set) = client.keys().set(&key, number.to_string()).wait() {
                    acknowledged.push((set.node().expect("a node").modified_index(), number));
                    written.fetch_add(1, Ordering::SeqCst);
                }
                // The history has to last for as long as a member is trusted.
                thread::sleep(Duration::from_millis(5));
            }
            let stop = || client.keys().set(&key, "-1").wait().is_ok();
            wait_until("the last write", stop);
            acknowledged
        });
        let stopping = StopWhenDropped(&done);
        fault();
        let before = written.load(Ordering::SeqCst);
        wait_until("writes after the fault", || written.load(Ordering::SeqCst) > before + 20);
        drop(stopping);
        let acknowledged = writer.join().expect("no panic");
        for reader in readers {
            let (stream, seen) = reader.join().expect("no panic");
            assert!(seen.windows(2).all(|two| two[0].0 < two[1].0), "{name}: order, stream: {stream}");
            // A write that was repeated after a fault may be in the store twice; an acknowledged one must be there.
            let lost: Vec<_> = acknowledged.iter().filter(|write| !seen.contains(write)).collect();
            assert!(lost.is_empty(), "{name}: lost {lost:?} of {}, stream: {stream}", acknowledged.len());
        }
    });
}

// A check over another connection reports no problem.
#[test]
fn a_watch_behind_a_balancer_leaves_the_frozen_member_at_the_end_of_its_connection() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let (victim, other) = (cluster.followers()[0], cluster.leader());
    let balancer = Relay::to(cluster[victim].endpoint());
    let client = Client::new(config(&[balancer.endpoint()]).protocol(Protocol::V3)).expect("a client");
    let mut watcher = client.keys().watch_with("/balanced", &options(0, true)).expect("a watcher");
    let oracle = Oracle::new(cluster[other].endpoint()).over(Api::V3);
    wait_until("it is watched", || {
        oracle.set("/balanced", "before");
        watcher.next().timeout(ms(100)).wait().is_ok()
    });
    balancer.route_to(cluster[other].endpoint());
    cluster[victim].stop_process();
    oracle.set("/balanced", "after");
    let started = Instant::now();
    loop {
        let event = watcher.next().timeout(PATIENCE).wait().expect("an event, and no word of the member");
        if event.value_text() == "after" {
            break;
        }
    }
    assert!(started.elapsed() < Duration::from_secs(10), "{:?}", started.elapsed());
    healthy_again(cluster);
}

fn healthy_again(cluster: &EtcdCluster) {
    for member in cluster.members() {
        if member.pid().is_none() {
            member.start_again();
        }
        member.continue_process();
    }
    cluster.wait_healthy();
}

#[test]
fn a_killed_and_restarted_member_loses_no_event_of_a_watch() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let victim = cluster.followers()[0];
    under_load(cluster, victim, "kill", || {
        thread::sleep(Duration::from_millis(300));
        cluster[victim].kill();
        thread::sleep(Duration::from_millis(500));
        healthy_again(cluster);
    });
}

#[test]
fn a_frozen_member_is_left_and_no_event_is_lost_or_comes_twice() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let victim = cluster.followers()[0];
    under_load(cluster, victim, "freeze", || {
        thread::sleep(Duration::from_millis(300));
        cluster[victim].stop_process();
        thread::sleep(Duration::from_millis(3500));
    });
    healthy_again(cluster);
}

#[test]
fn a_change_of_the_leader_loses_no_event_of_a_watch() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let leader = cluster.leader();
    under_load(cluster, leader, "leader", || {
        thread::sleep(Duration::from_millis(300));
        cluster[leader].kill();
        let started = Instant::now();
        wait_until("another leader is elected", || {
            started.elapsed() > Duration::from_millis(300) && cluster.leader() != leader
        });
        thread::sleep(Duration::from_millis(500));
        healthy_again(cluster);
    });
}

#[test]
fn an_idle_watch_of_a_cluster_without_a_majority_is_told_and_heals() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let left = cluster.followers()[0];
    let client = client_from(cluster, left);
    let start = client.keys().set("/isolated", "before").wait().expect("set").index();
    wait_until("the member has it", || Oracle::new(cluster[left].endpoint()).index() >= start);
    let mut watcher = client.keys().watch_with("/isolated", &options(start, true)).expect("a watcher");
    watcher.next().timeout(ms(200)).wait().expect_err("it is idle");
    for number in (0..3).filter(|number| *number != left) {
        cluster[number].stop_process();
    }
    let started = Instant::now();
    let failure = watcher.next().timeout(PATIENCE).wait().expect_err("nobody can speak for the cluster");
    assert_eq!(failure.kind(), ErrorKind::Cluster, "{failure:?}");
    assert_eq!(failure.list().len(), 3, "each endpoint once: {failure:?}");
    // For each endpoint the silence and the question, and once more for the one that seems to be alive.
    assert!(started.elapsed() < Duration::from_millis(15_000), "{:?}", started.elapsed());
    healthy_again(cluster);
    Oracle::new(cluster[left].endpoint()).set("/isolated", "after");
    assert_eq!(next_at_last(&mut watcher).value_text(), "after");
}

#[test]
fn a_watch_survives_the_restart_of_its_only_member_at_any_time() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/start", "").wait().expect("set").index();
    let mut quiet = client.keys().watch_with("/quiet", &WatchOptions::new().idle_timeout(IDLE)).expect("a watcher");
    quiet.next().timeout(ms(300)).wait().expect_err("nothing yet");
    for (stream, key) in [(true, "/streamed"), (false, "/one-by-one")] {
        let mut busy = client.keys().watch_with(key, &options(start, stream)).expect("a watcher");
        for round in 0..2 {
            client.keys().set(key, format!("{round}-first")).wait().expect("set");
            assert_eq!(next_at_last(&mut busy).value_text(), format!("{round}-first"));
            server.kill();
            let failure = busy.next().timeout(PATIENCE).wait().expect_err("it is down");
            assert_eq!(failure.kind(), ErrorKind::Cluster);
            server.restart();
            Oracle::new(server.endpoint()).set(key, &format!("{round}-second"));
            assert_eq!(next_at_last(&mut busy).value_text(), format!("{round}-second"), "stream: {stream}");
        }
    }
    Oracle::new(server.endpoint()).set("/quiet", "at last");
    assert_eq!(next_at_last(&mut quiet).value_text(), "at last");
}

#[test]
fn a_watch_needs_the_password_and_says_so_when_it_is_wrong() {
    let server = EtcdServer::builder().plain().auth("root", "secret").start();
    let admin = server.oracle();
    let_no_guest_in(&admin);
    let start = admin.index();
    for number in 0..5 {
        admin.set("/secret", &number.to_string());
    }
    for stream in [true, false] {
        let client = Client::new(config(&[server.endpoint()]).credentials("root", "secret")).expect("a client");
        let mut watcher = client.keys().watch_with("/secret", &options(start, stream)).expect("a watcher");
        for number in 0..5 {
            assert_eq!(watcher.next().timeout(PATIENCE).wait().expect("an event").value_text(), number.to_string());
        }
        let config = || config(&[server.endpoint()]);
        for config in [config().credentials("", ""), config().credentials("root", "wrong")] {
            let client = Client::new(config).expect("a client");
            let mut watcher = client.keys().watch_with("/secret", &options(start, stream)).expect("a watcher");
            let failure = watcher.next().timeout(PATIENCE).wait().expect_err("not allowed");
            assert_eq!((failure.kind(), failure.http_status()), (ErrorKind::Api, Some(401)), "{failure:?}");
        }
    }
}

#[test]
fn two_hundred_watches_of_one_client_all_get_their_event_on_one_thread() {
    const COUNT: usize = 200;
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/start", "").wait().expect("set").index();
    let mut watchers: Vec<_> = (0..COUNT)
        .map(|number| {
            let key = format!("/many/{}", number % 50);
            client.keys().watch_with(&key, &options(start, number % 4 > 0)).expect("a watcher")
        })
        .collect();
    for watcher in &mut watchers {
        watcher.next().timeout(ms(1)).wait().expect_err("nothing yet");
    }
    for round in 0..4 {
        for number in 0..50 {
            client.keys().set(&format!("/many/{number}"), format!("{round}")).wait().expect("set");
        }
        if round == 1 {
            server.restart();
        }
    }
    for (number, watcher) in watchers.iter_mut().enumerate() {
        for round in 0..4 {
            assert_eq!(next_at_last(watcher).value_text(), round.to_string(), "watcher {number}");
        }
    }
}

/// A watch that has seen the store at a higher index than it will have when the cluster has been recreated.
fn watch_across_a_new_beginning(resync: bool, check: impl FnOnce(&mut Watcher)) {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/w/start", "").wait().expect("set").index();
    let mut watcher = client.keys().watch_with("/w", &options(start, true).resync(resync)).expect("a watcher");
    for number in 0..100 {
        client.keys().set("/w/k", number.to_string()).wait().expect("set");
        assert_eq!(next_at_last(&mut watcher).value_text(), number.to_string());
    }
    server.start_anew();
    for _ in 0..80 {
        client.keys().set("/w/k", "anew").wait().expect("set");
    }
    check(&mut watcher);
}

#[test]
fn a_cluster_that_was_set_up_anew_under_the_same_name_is_noticed() {
    watch_across_a_new_beginning(false, |watcher| {
        let failure = watcher.next().timeout(PATIENCE).wait().expect_err("the place of the watch means nothing there");
        assert_eq!(failure.kind(), ErrorKind::InvalidResponse, "{failure:?}");
        assert!(failure.to_string().contains("less than it had"), "{failure:?}");
    });
    watch_across_a_new_beginning(true, |watcher| {
        let state = watcher.next().timeout(PATIENCE).wait().expect("the state");
        assert_eq!(state.action_name(), "resync");
        // The watcher can reach the new cluster before the first set does, which then comes as an event.
        let value = match state.node() {
            Some(directory) => text(directory.children().next().expect("the new key").value()),
            None => next_at_last(watcher).value_text().to_owned(),
        };
        assert_eq!(value, "anew");
    });
}
