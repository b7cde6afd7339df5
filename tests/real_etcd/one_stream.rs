//! Watches on etcd v3, which every etcd has: all of a client share one stream.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::{Response, WatchOptions, Watcher};
use etcd_client::{Call, Client, ErrorKind, Protocol};
use etcd_test_clients::{ValueText, config, ms, text};
use etcd_test_support::{Api, EtcdServer, wait_until};

const PATIENCE: Duration = Duration::from_secs(20);

fn client(server: &EtcdServer) -> Client {
    Client::new(config(&[server.endpoint()]).protocol(Protocol::V3)).expect("a client")
}

fn next(watcher: &mut Watcher) -> String {
    watcher.next().timeout(PATIENCE).wait().expect("an event").value_text().to_owned()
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
    let start = client.keys().set("/start", "").wait().expect("set").index();
    let options = WatchOptions::new().after_index(start);
    let mut watchers: Vec<_> = (0..COUNT)
        .map(|number| client.keys().watch_with(&format!("/many/{number}"), &options).expect("a watcher"))
        .collect();
    wait_until("all are registered", || {
        // On a busy machine a millisecond can be over before the watch begins.
        watchers.iter_mut().for_each(|watcher| drop(watcher.next().timeout(ms(1)).wait().expect_err("nothing yet")));
        count(&server, "etcd_debugging_mvcc_watcher_total") >= COUNT as u64
    });
    assert_eq!(streams(&server), 1);
    for (number, watcher) in watchers.iter_mut().enumerate() {
        client.keys().set(&format!("/many/{number}"), number.to_string()).wait().expect("set");
        assert_eq!(next(watcher), number.to_string());
    }
    drop(watchers);
    wait_until("no stream is left", || streams(&server) == 0);
    client.close(PATIENCE).expect("closed");
}

#[test]
fn watchers_that_come_and_go_leave_nothing_on_the_server() {
    let server = EtcdServer::start();
    let client = client(&server);
    let options = WatchOptions::new().after_index(client.keys().set("/start", "").wait().expect("set").index());
    let mut kept = client.keys().watch_with("/kept", &options).expect("a watcher");
    for number in 0..300 {
        // Some go before the server has answered.
        let mut watcher = client.keys().watch_with("/gone", &options).expect("a watcher");
        watcher.next().timeout(ms(number % 3)).wait().expect_err("nothing yet");
    }
    wait_until("one watch and one stream are left", || {
        kept.next().timeout(ms(300)).wait().expect_err("nothing yet");
        count(&server, "etcd_debugging_mvcc_watcher_total") == 1 && streams(&server) == 1
    });
    client.keys().set("/kept", "event").wait().expect("set");
    assert_eq!(next(&mut kept), "event");
}

#[test]
fn a_reader_that_takes_nothing_keeps_no_other_waiting_and_misses_nothing() {
    const COUNT: usize = 600;
    let server = EtcdServer::start();
    let client = client(&server);
    let start = client.keys().set("/start", "").wait().expect("set").index();
    let options = WatchOptions::new().after_index(start).recursive(true);
    let mut slow = client.keys().watch_with("/tree", &options).expect("a watcher");
    let mut fast = client.keys().watch_with("/tree", &options).expect("a watcher");
    let value = "x".repeat(64 << 10);
    client.keys().set("/tree/first", "first").wait().expect("set");
    assert_eq!((next(&mut slow), next(&mut fast)), ("first".to_owned(), "first".to_owned()));
    // Far more than the queue of the slow one and all buffers on the way can hold.
    thread::scope(|scope| {
        scope.spawn(|| {
            (0..COUNT)
                .for_each(|number| drop(client.keys().set(&format!("/tree/{number}"), &value).wait().expect("set")))
        });
        let keys: Vec<_> = (0..COUNT)
            .map(|_| text(fast.next().timeout(PATIENCE).wait().expect("an event").node().expect("a node").key()))
            .collect();
        assert_eq!(keys, (0..COUNT).map(|number| format!("/tree/{number}")).collect::<Vec<_>>());
    });
    let keys: Vec<_> = (0..COUNT)
        .map(|_| text(slow.next().timeout(PATIENCE).wait().expect("an event").node().expect("a node").key()))
        .collect();
    assert_eq!(keys, (0..COUNT).map(|number| format!("/tree/{number}")).collect::<Vec<_>>());
    assert_eq!(streams(&server), 1);
}

#[test]
fn an_event_that_is_too_large_is_told_to_its_watch_and_disturbs_no_other() {
    let server = EtcdServer::start();
    let client = Client::new(config(&[server.endpoint()]).protocol(Protocol::V3).set("max_response_bytes", "100000"))
        .expect("a client");
    let start = client.keys().set("/start", "").wait().expect("set").index();
    let options = WatchOptions::new().after_index(start);
    let mut large = client.keys().watch_with("/large", &options).expect("a watcher");
    let mut small = client.keys().watch_with("/small", &options).expect("a watcher");
    client.keys().set("/large", "x".repeat(200_000)).wait().expect("set");
    client.keys().set("/small", "x").wait().expect("set");
    for _ in 0..2 {
        let failure = large.next().timeout(PATIENCE).wait().expect_err("too large");
        assert_eq!(failure.kind(), ErrorKind::TooLarge, "{failure:?}");
    }
    assert_eq!(next(&mut small), "x");
}

#[test]
fn a_watch_wakes_at_once_when_it_is_dropped_or_closed_with_its_client() {
    let server = EtcdServer::start();
    let client = client(&server);
    let mut dropped = client.keys().watch("/dropped").expect("a watcher");
    let mut closed = client.keys().watch("/closed").expect("a watcher");
    let woken = |next: Call<Response>, end: Box<dyn FnOnce() + '_>| {
        thread::scope(|scope| {
            let waiting = scope.spawn(|| (next.wait().expect_err("no event").kind(), Instant::now()));
            thread::sleep(Duration::from_millis(300));
            let ended = Instant::now();
            end();
            let (kind, woken) = waiting.join().expect("no panic");
            assert_eq!(kind, ErrorKind::Closed);
            assert!(woken.saturating_duration_since(ended) < Duration::from_millis(500));
        });
    };
    woken(dropped.next(), Box::new(|| drop(dropped)));
    woken(closed.next(), Box::new(|| client.close(PATIENCE).expect("closed")));
    wait_until("no stream is left", || streams(&server) == 0);
}

#[test]
fn a_client_that_begins_with_a_watch_finds_out_that_there_is_no_v2() {
    let server = EtcdServer::builder().enable_v2(false).start();
    let client = Client::new(config(&[server.endpoint()])).expect("a client");
    let mut watcher = client.keys().watch("/first").expect("a watcher");
    thread::scope(|scope| {
        let event = scope.spawn(|| next(&mut watcher));
        wait_until("the watch is registered", || {
            (0..3).all(|_| count(&server, "etcd_debugging_mvcc_watcher_total") > 0)
        });
        server.oracle().over(Api::V3).set("/first", "event");
        assert_eq!(event.join().expect("no panic"), "event");
    });
}
