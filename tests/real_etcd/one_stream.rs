//! Watches on etcd v3, which every etcd has: all of a client share one stream.

use std::thread;
use std::time::{Duration, Instant};

use etcd_test_harness::capi::client::config::ETCD_PROTOCOL_V3;
use etcd_test_harness::{Client, Config, Watch, Watcher};
use etcd_test_support::{Api, EtcdServer, wait_until};

const PATIENCE_MS: i64 = 20_000;

fn client(server: &EtcdServer) -> Client {
    Config::new(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V3).build()
}

fn next(watcher: &Watcher) -> String {
    watcher.next_within(PATIENCE_MS).expect("an event").value().to_owned()
}

/// What the server counts.
fn count(server: &EtcdServer, name: &str) -> u64 {
    let metrics = server.oracle().get("/metrics");
    let line = metrics.text().lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    line.and_then(|count| count.parse().ok()).expect("a count")
}

fn streams(server: &EtcdServer) -> u64 {
    count(server, "etcd_debugging_mvcc_watch_stream_total")
}

#[test]
fn a_thousand_watches_take_one_stream_which_ends_with_the_last_of_them() {
    const COUNT: usize = 1000;
    let server = EtcdServer::start();
    let client = client(&server);
    let start = client.set("/start", "").expect("set").index;
    let options = Watch { after_index: start, ..Watch::default() };
    let watchers: Vec<_> =
        (0..COUNT).map(|number| client.watch(&format!("/many/{number}"), &options).expect("a watcher")).collect();
    wait_until("all are registered", || {
        // On a busy machine a millisecond can be over before the watch begins.
        watchers.iter().for_each(|watcher| drop(watcher.next_within(1).expect_err("nothing yet")));
        count(&server, "etcd_debugging_mvcc_watcher_total") >= COUNT as u64
    });
    assert_eq!(streams(&server), 1);
    for (number, watcher) in watchers.iter().enumerate() {
        client.set(&format!("/many/{number}"), &number.to_string()).expect("set");
        assert_eq!(next(watcher), number.to_string());
    }
    drop(watchers);
    wait_until("no stream is left", || streams(&server) == 0);
    client.close(PATIENCE_MS).expect("closed");
}

#[test]
fn watchers_that_come_and_go_leave_nothing_on_the_server() {
    let server = EtcdServer::start();
    let client = client(&server);
    let options = Watch { after_index: client.set("/start", "").expect("set").index, ..Watch::default() };
    let kept = client.watch("/kept", &options).expect("a watcher");
    for number in 0..300 {
        // Some go before the server has answered.
        let watcher = client.watch("/gone", &options).expect("a watcher");
        watcher.next_within(number % 3).expect_err("nothing yet");
    }
    wait_until("one watch and one stream are left", || {
        kept.next_within(300).expect_err("nothing yet");
        count(&server, "etcd_debugging_mvcc_watcher_total") == 1 && streams(&server) == 1
    });
    client.set("/kept", "event").expect("set");
    assert_eq!(next(&kept), "event");
}

#[test]
fn a_reader_that_takes_nothing_keeps_no_other_waiting_and_misses_nothing() {
    const COUNT: usize = 600;
    let server = EtcdServer::start();
    let client = client(&server);
    let start = client.set("/start", "").expect("set").index;
    let options = Watch { after_index: start, recursive: true, ..Watch::default() };
    let (slow, fast) = (client.watch("/tree", &options), client.watch("/tree", &options));
    let (slow, fast) = (slow.expect("a watcher"), fast.expect("a watcher"));
    let value = "x".repeat(64 << 10);
    client.set("/tree/first", "first").expect("set");
    assert_eq!((next(&slow), next(&fast)), ("first".to_owned(), "first".to_owned()));
    // Far more than the queue of the slow one and all buffers on the way can hold.
    thread::scope(|scope| {
        scope
            .spawn(|| (0..COUNT).for_each(|number| drop(client.set(&format!("/tree/{number}"), &value).expect("set"))));
        let keys: Vec<_> =
            (0..COUNT).map(|_| fast.next_within(PATIENCE_MS).expect("an event").node.expect("a node").key).collect();
        assert_eq!(keys, (0..COUNT).map(|number| format!("/tree/{number}")).collect::<Vec<_>>());
    });
    let keys: Vec<_> =
        (0..COUNT).map(|_| slow.next_within(PATIENCE_MS).expect("an event").node.expect("a node").key).collect();
    assert_eq!(keys, (0..COUNT).map(|number| format!("/tree/{number}")).collect::<Vec<_>>());
    assert_eq!(streams(&server), 1);
}

#[test]
fn an_event_that_is_too_large_is_told_to_its_watch_and_disturbs_no_other() {
    let server = EtcdServer::start();
    let client = Config::new(&[server.endpoint()]).protocol(ETCD_PROTOCOL_V3).max_response_bytes(100_000).build();
    let start = client.set("/start", "").expect("set").index;
    let options = Watch { after_index: start, ..Watch::default() };
    let (large, small) = (client.watch("/large", &options), client.watch("/small", &options));
    let (large, small) = (large.expect("a watcher"), small.expect("a watcher"));
    client.set("/large", &"x".repeat(200_000)).expect("set");
    client.set("/small", "x").expect("set");
    for _ in 0..2 {
        let failure = large.next_within(PATIENCE_MS).expect_err("too large");
        assert_eq!(failure.status, etcd_test_harness::capi::status::ETCD_ERR_TOO_LARGE, "{failure:?}");
    }
    assert_eq!(next(&small), "x");
}

#[test]
fn a_watch_wakes_at_once_when_it_is_stopped_freed_or_closed_with_its_client() {
    let server = EtcdServer::start();
    let client = client(&server);
    let (stopped, closed) = (client.watch_key("/stopped"), client.watch_key("/closed"));
    let woken = |watcher: &Watcher, end: &dyn Fn()| {
        thread::scope(|scope| {
            let waiting = scope.spawn(|| (watcher.next().expect_err("no event").status, Instant::now()));
            thread::sleep(Duration::from_millis(300));
            let ended = Instant::now();
            end();
            let (status, woken) = waiting.join().expect("no panic");
            assert_eq!(status, etcd_test_harness::capi::status::ETCD_ERR_CLOSED);
            assert!(woken.saturating_duration_since(ended) < Duration::from_millis(500));
        });
    };
    woken(&stopped, &|| assert_eq!(stopped.stop(PATIENCE_MS), 0));
    woken(&closed, &|| client.close(PATIENCE_MS).expect("closed"));
    wait_until("no stream is left", || streams(&server) == 0);
}

#[test]
fn a_client_that_begins_with_a_watch_finds_out_that_there_is_no_v2() {
    let server = EtcdServer::builder().enable_v2(false).start();
    let client = Config::new(&[server.endpoint()]).build();
    let watcher = client.watch_key("/first");
    thread::scope(|scope| {
        let event = scope.spawn(|| next(&watcher));
        wait_until("the watch is registered", || {
            (0..3).all(|_| count(&server, "etcd_debugging_mvcc_watcher_total") > 0)
        });
        server.oracle().over(Api::V3).set("/first", "event");
        assert_eq!(event.join().expect("no panic"), "event");
    });
}
