//! Auto-sync in the background, where failures end nothing.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::{Client, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, client_over_v2, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::wait_until;

use crate::member::Does::*;
use crate::member::{Asked, Member, Protocol};

/// Advertises itself while it is `up`, and fails otherwise.
fn member(protocol: Protocol, up: &Arc<AtomicBool>) -> Member {
    let (own, up) = (Arc::<Mutex<Vec<Vec<String>>>>::default(), up.clone());
    let told = own.clone();
    let member = protocol.member_by(move |asked| match asked {
        _ if !up.load(Ordering::SeqCst) => IsBehindABrokenGateway,
        Asked::Members => Lists(told.lock().expect("the URL").clone(), 0),
        _ => Answers,
    });
    own.lock().expect("the URL").push(vec![member.endpoint()]);
    member
}

fn healthy_member(protocol: Protocol) -> Member {
    member(protocol, &Arc::new(AtomicBool::new(true)))
}

fn wait_for_lists(member: &Member, count: usize) {
    wait_until("the members are asked for", || member.lists() >= count);
}

fn ended_within(limit: Duration, started: Instant) {
    assert!(started.elapsed() < limit, "it took {:?}", started.elapsed());
}

const AT_ONCE: Duration = Duration::from_millis(1000);

#[on_both_protocols]
fn a_close_ends_it_at_once(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.start_auto_sync(ms(3_600_000)).expect("started");
    wait_for_lists(&member, 1);
    let started = Instant::now();
    client.close(ms(5000)).expect("closed");
    ended_within(AT_ONCE, started);
    assert_eq!(client.start_auto_sync(ms(1)).expect_err("closed").kind(), ErrorKind::Closed);
    client.stop_auto_sync().expect("stopped");
    member.wait_for_ended(member.connections());
}

// Go panics.
#[test]
fn an_interval_of_zero_is_refused() {
    let client = client_over_v2("http://127.0.0.1:1");
    let failure = client.start_auto_sync(Duration::ZERO).expect_err("refused");
    assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
    assert!(failure.to_string().starts_with("interval in ms: "), "{failure}");
}

#[on_both_protocols]
fn in_the_background_failures_are_one_warning_and_it_goes_on(protocol: Protocol) {
    let up = Arc::new(AtomicBool::new(false));
    let (member, journal) = (member(protocol, &up), Journal::new());
    let client = Client::new(journal.on(protocol.config(&[member.endpoint()]), LogLevel::Warn)).expect("a client");
    client.start_auto_sync(ms(50)).expect("started");
    let warnings =
        || journal.lines().iter().filter(|(_, line)| line.contains("auto-sync failed and tries again in")).count();
    wait_until("a sync has failed", || warnings() > 0);
    let requests_per_sync = member.lists();
    wait_for_lists(&member, 3 * requests_per_sync);
    up.store(true, Ordering::SeqCst);
    let failed = member.lists();
    wait_for_lists(&member, failed + 3);
    assert_eq!(warnings(), 1, "repeats are counted");
    client.keys().get("/k").wait().expect("calls go on meanwhile");
}

#[on_both_protocols]
fn after_a_stop_no_sync_starts_and_a_second_start_replaces_the_first(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.stop_auto_sync().expect("stopped");
    client.start_auto_sync(ms(10)).expect("started");
    wait_for_lists(&member, 5);
    client.start_auto_sync(ms(3_600_000)).expect("replaced");
    // What was on its way when the old one was given up, and the first sync of the new one.
    wait_until("the requests cease", || {
        let before = member.lists();
        thread::sleep(Duration::from_millis(150));
        member.lists() == before
    });
    client.start_auto_sync(ms(10)).expect("replaced");
    let before = member.lists();
    wait_for_lists(&member, before + 3);
    client.stop_auto_sync().expect("stopped");
    client.stop_auto_sync().expect("stopped");
    thread::sleep(Duration::from_millis(50));
    let stopped = member.lists();
    thread::sleep(Duration::from_millis(200));
    assert_eq!(member.lists(), stopped);
    client.close(Duration::ZERO).expect("closed");
}

#[on_both_protocols]
fn a_client_that_is_dropped_takes_its_auto_sync_along(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.start_auto_sync(ms(10)).expect("started");
    wait_for_lists(&member, 3);
    let started = Instant::now();
    drop(client);
    ended_within(AT_ONCE, started);
    member.wait_for_ended(member.connections());
}
