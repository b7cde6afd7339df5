//! Auto-sync: as Go's, which ends with the first failure, and in the background, where failures end nothing.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::client::log::ETCD_LOG_WARN;
use etcd_client::capi::status::*;
use etcd_test_harness::{Client, Context};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::wait_until;

use crate::log::Journal;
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

// TestHTTPClusterClientAutoSyncCancelContext
#[on_both_protocols]
fn a_cancelled_auto_sync_returns_at_once(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    let context = Context::new();
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.auto_sync(Some(&context), 3_600_000));
        wait_for_lists(&member, 1);
        thread::sleep(Duration::from_millis(50));
        let started = Instant::now();
        context.cancel();
        assert_eq!(syncing.join().expect("the thread").status, ETCD_ERR_CANCELED);
        ended_within(AT_ONCE, started);
    });
    let over = Context::new();
    over.cancel();
    assert_eq!(client.auto_sync(Some(&over), 1000).status, ETCD_ERR_CANCELED);
}

// TestHTTPClusterClientAutoSyncFail
#[on_both_protocols]
fn auto_sync_returns_the_first_failure(protocol: Protocol) {
    let up = Arc::new(AtomicBool::new(true));
    let member = member(protocol, &up);
    let client = protocol.client_of([&member]);
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.auto_sync(None, 5));
        wait_for_lists(&member, 5);
        up.store(false, Ordering::SeqCst);
        let failure = syncing.join().expect("the thread");
        assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_HTTP_STATUS]));
    });
    assert_eq!(client.auto_sync(None, 3_600_000).status, ETCD_ERR_CLUSTER, "the first sync is made at once");
}

#[on_both_protocols]
fn auto_sync_ends_by_the_deadline_of_its_context_and_not_by_the_request_timeout(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.config(&[member.endpoint()]).request_timeout_ms(150).build();
    let started = Instant::now();
    let failure = client.auto_sync(Some(&Context::with_timeout_ms(500)), 20);
    assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED);
    assert!(started.elapsed() >= Duration::from_millis(490), "{:?}", started.elapsed());
    assert!(member.lists() > 3);
    let failure = client.auto_sync(Some(&Context::with_timeout_ms(60)), 3_600_000);
    assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED);
}

#[on_both_protocols]
fn one_sync_of_an_auto_sync_without_a_deadline_takes_the_request_timeout_at_most(protocol: Protocol) {
    let member = protocol.member(IsSilent);
    let client = protocol.config(&[member.endpoint()]).request_timeout_ms(200).build();
    let started = Instant::now();
    assert_eq!(client.auto_sync(None, 1000).status, ETCD_ERR_DEADLINE_EXCEEDED);
    assert_eq!(client.auto_sync(Some(&Context::new()), 1000).status, ETCD_ERR_DEADLINE_EXCEEDED);
    ended_within(Duration::from_secs(2), started);
}

#[on_both_protocols]
fn a_close_ends_both_kinds_at_once(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.start_auto_sync(3_600_000).expect("started");
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.auto_sync(None, 3_600_000));
        wait_for_lists(&member, 2);
        thread::sleep(Duration::from_millis(50));
        let started = Instant::now();
        client.close(5000).expect("closed");
        assert_eq!(syncing.join().expect("the thread").status, ETCD_ERR_CLOSED);
        ended_within(AT_ONCE, started);
    });
    assert_eq!(client.start_auto_sync(1).expect_err("closed").status, ETCD_ERR_CLOSED);
    assert_eq!(client.auto_sync(None, 1).status, ETCD_ERR_CLOSED);
    client.stop_auto_sync();
    member.wait_for_ended(member.connections());
}

// Go panics.
#[test]
fn an_interval_that_is_not_positive_is_refused() {
    let client = Client::over_v2("http://127.0.0.1:1");
    for interval in [0, -1, i64::MIN] {
        let failures = [client.auto_sync(None, interval), client.start_auto_sync(interval).expect_err("refused")];
        for failure in failures {
            assert_eq!(failure.status, ETCD_ERR_INVALID_ARGUMENT);
            assert!(failure.message.starts_with("interval_ms: "), "{}", failure.message);
        }
    }
}

#[on_both_protocols]
fn in_the_background_failures_are_one_warning_and_it_goes_on(protocol: Protocol) {
    let up = Arc::new(AtomicBool::new(false));
    let (member, journal) = (member(protocol, &up), Journal::new());
    let client = journal.on(protocol.config(&[member.endpoint()]), ETCD_LOG_WARN).build();
    client.start_auto_sync(50).expect("started");
    let warnings =
        || journal.lines().iter().filter(|(_, line)| line.contains("auto-sync failed and tries again in")).count();
    wait_until("a sync has failed", || warnings() > 0);
    let requests_per_sync = member.lists();
    wait_for_lists(&member, 3 * requests_per_sync);
    up.store(true, Ordering::SeqCst);
    let failed = member.lists();
    wait_for_lists(&member, failed + 3);
    assert_eq!(warnings(), 1, "repeats are counted");
    client.get("/k").expect("calls go on meanwhile");
}

#[on_both_protocols]
fn after_a_stop_no_sync_starts_and_a_second_start_replaces_the_first(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.stop_auto_sync();
    client.start_auto_sync(10).expect("started");
    wait_for_lists(&member, 5);
    client.start_auto_sync(3_600_000).expect("replaced");
    // What was on its way when the old one was given up, and the first sync of the new one.
    wait_until("the requests cease", || {
        let before = member.lists();
        thread::sleep(Duration::from_millis(150));
        member.lists() == before
    });
    client.start_auto_sync(10).expect("replaced");
    let before = member.lists();
    wait_for_lists(&member, before + 3);
    client.stop_auto_sync();
    client.stop_auto_sync();
    thread::sleep(Duration::from_millis(50));
    let stopped = member.lists();
    thread::sleep(Duration::from_millis(200));
    assert_eq!(member.lists(), stopped);
    client.close(0).expect("closed");
}

#[on_both_protocols]
fn a_client_that_is_freed_takes_its_auto_sync_along(protocol: Protocol) {
    let member = healthy_member(protocol);
    let client = protocol.client_of([&member]);
    client.start_auto_sync(10).expect("started");
    wait_for_lists(&member, 3);
    let started = Instant::now();
    drop(client);
    ended_within(AT_ONCE, started);
    member.wait_for_ended(member.connections());
}
