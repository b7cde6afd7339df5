//! Watches on a real etcd: what they bring, from where, and in which order.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::{Action, DeleteOptions, PrevExist, Response, SetOptions, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_clients::{ValueText, client, ms, text};
use etcd_test_support::{EtcdServer, Oracle, wait_until};

use crate::server_faults::cannot_update_a_directory;
use crate::without_v2::{STATISTICS, removed_with, told_as};

const PATIENCE: Duration = Duration::from_secs(20);

fn next(watcher: &mut Watcher) -> Response {
    watcher.next().timeout(PATIENCE).wait().expect("an event")
}

/// Runs the writes, and then takes the first event.
fn first_event_of<T>(watcher: &mut Watcher, writes: impl FnOnce() -> T) -> (Response, T) {
    watcher.ready().wait().expect("the watch has begun");
    let result = writes();
    (next(watcher), result)
}

/// The number of watchers that the server has right now.
fn watchers_of(server: &EtcdServer) -> u64 {
    let stats = Oracle::new(server.endpoint()).request("GET", "/v2/stats/store", &[]).json();
    stats["watchers"].as_u64().expect("a count")
}

fn recursive_after(after_index: u64) -> WatchOptions {
    WatchOptions::new().after_index(after_index).recursive(true)
}

#[test]
fn every_kind_of_change_is_an_event_with_what_was_there_before() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/start", "").wait().expect("set").index();
    client.keys().set("/w/a", "1").wait().expect("set");
    client.keys().create("/w/b", "2").wait().expect("create");
    client.keys().update("/w/a", "3").wait().expect("update");
    let swap = SetOptions::new().prev_value("3");
    client.keys().set_with("/w/a", "4", &swap).wait().expect("compare-and-swap");
    let compare = DeleteOptions::new().prev_value("4");
    client.keys().delete_with("/w/a", &compare).wait().expect("compare-and-delete");
    client.keys().delete("/w/b").wait().expect("delete");
    client.keys().set_with("/w/c", "5", &SetOptions::new().ttl(ms(1000))).wait().expect("set with TTL");

    let mut watcher = client.keys().watch_with("/w", &recursive_after(start)).expect("a watcher");
    let seen: Vec<_> = (0..8)
        .map(|_| {
            let event = next(&mut watcher);
            let (node, before) = (event.node().expect("a node"), event.prev_node().map(|node| text(node.value())));
            (event.action_name().to_owned(), text(node.key()), text(node.value()), before, node.modified_index())
        })
        .collect();
    let expected = [
        ("set", "/w/a", "1", None),
        ("create", "/w/b", "2", None),
        ("update", "/w/a", "3", Some("1")),
        ("compareAndSwap", "/w/a", "4", Some("3")),
        ("compareAndDelete", "/w/a", "", Some("4")),
        ("delete", "/w/b", "", Some("2")),
        ("set", "/w/c", "5", None),
        ("expire", "/w/c", "", Some("5")),
    ];
    let expected: Vec<_> = expected
        .into_iter()
        .zip(start + 1..)
        .map(|((action, key, value, before), index)| {
            (
                told_as(action, before.is_some()).to_owned(),
                key.to_owned(),
                value.to_owned(),
                before.map(str::to_owned),
                index,
            )
        })
        .collect();
    assert_eq!(seen, expected);
}

#[test]
fn a_watch_from_now_on_sees_what_comes_and_not_what_was() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    client.keys().set("/k", "old").wait().expect("set");
    let mut watcher = client.keys().watch("/k").expect("a watcher");
    let (event, set) = first_event_of(&mut watcher, || client.keys().set("/k", "new").wait().expect("set"));
    assert_eq!((event.value_text(), event.action()), ("new", Action::Set));
    assert_eq!(event.index(), set.index(), "the index is the event's own, not that of the beginning");
}

#[test]
fn a_watch_of_a_key_is_not_woken_by_its_neighbours_and_children() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/start", "").wait().expect("set").index();
    for key in ["/dir/child", "/dirt", "/other"] {
        client.keys().set(key, "x").wait().expect("set");
    }
    let action = if cannot_update_a_directory(&client) {
        client.keys().delete_with("/dir", &DeleteOptions::new().recursive(true)).wait().expect("delete");
        "delete"
    } else {
        let update = SetOptions::new().dir(true).prev_exist(PrevExist::Exist);
        client.keys().set_with("/dir", "", &update).wait().expect("update");
        told_as("update", true)
    };
    let mut watcher = client.keys().watch_with("/dir", &WatchOptions::new().after_index(start)).expect("a watcher");
    let event = next(&mut watcher);
    assert_eq!((event.action_name(), text(event.node().expect("a node").key()).as_str()), (action, "/dir"));
}

#[test]
fn hidden_keys_stay_hidden_from_a_watch_of_the_tree_also_in_history() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    let start = client.keys().set("/start", "").wait().expect("set").index();
    client.keys().set("/t/_hidden", "x").wait().expect("set");
    client.keys().set("/t/seen", "x").wait().expect("set");
    let mut watcher = client.keys().watch_with("/t", &recursive_after(start)).expect("a watcher");
    assert_eq!(text(next(&mut watcher).node().expect("a node").key()), "/t/seen");
    let mut hidden =
        client.keys().watch_with("/t/_hidden", &WatchOptions::new().after_index(start)).expect("a watcher");
    assert_eq!(text(next(&mut hidden).node().expect("a node").key()), "/t/_hidden");
}

#[test]
fn the_removal_of_the_watched_key_or_directory_itself_is_one_event() {
    for (key, recursive) in [("/key", false), ("/key", true), ("/dir", true)] {
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let mut watcher = client.keys().watch_with(key, &WatchOptions::new().recursive(recursive)).expect("a watcher");
        let child = if key == "/dir" { "/dir/child" } else { key };
        let (first, index) = first_event_of(&mut watcher, || {
            client.keys().set(child, "1").wait().expect("set");
            let delete = DeleteOptions::new().recursive(key == "/dir");
            client.keys().delete_with(key, &delete).wait().expect("delete");
            client.keys().set(child, "2").wait().expect("set").index()
        });
        let (removal, second) = (next(&mut watcher), next(&mut watcher));
        let indexes = [first, removal, second].map(|event| event.index());
        assert_eq!(indexes, [index - 2, index - 1, index], "{key}, recursive: {recursive}");
    }
}

#[test]
fn a_deleted_directory_wakes_the_watches_below_it_and_not_those_beside_it() {
    let server = EtcdServer::start();
    let client = client(&server.endpoint());
    client.keys().set("/pfx/a/b", "x").wait().expect("set");
    let start = client.keys().set("/pfxother/k", "x").wait().expect("set").index();
    client.keys().delete_with("/pfx", &DeleteOptions::new().recursive(true)).wait().expect("delete");
    client.keys().set("/pfxother/k", "y").wait().expect("set");
    let mut below = client.keys().watch_with("/pfx/a/b", &WatchOptions::new().after_index(start)).expect("a watcher");
    let event = next(&mut below);
    let removed = removed_with("/pfx", "/pfx/a/b");
    assert_eq!((event.action_name(), text(event.node().expect("a node").key()).as_str()), ("delete", removed));
    let mut beside = client.keys().watch_with("/pfxother", &recursive_after(start)).expect("a watcher");
    assert_eq!(next(&mut beside).action_name(), "set", "etcd's history gives the deletion of /pfx here");
}

/// Writes 2400 events that concern no watch, at most 1600 a second: a watch needs 200 ms to check the history of 1000.
fn write_a_burst(client: &Client) {
    let write = || {
        for _ in 0..600 {
            let started = Instant::now();
            client.keys().set("/noise", "x").wait().expect("set");
            thread::sleep(Duration::from_micros(2500).saturating_sub(started.elapsed()));
        }
    };
    thread::scope(|scope| (0..4).for_each(|_| drop(scope.spawn(write))));
}

mod slow {
    use super::*;

    /// Writers wait for a reader that is so far behind, because etcd's history holds only 1000 events.
    const NEAR: usize = 500;

    #[test]
    fn a_burst_of_three_thousand_events_arrives_complete_and_in_order() {
        const COUNT: usize = 3000;
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        for stream in [true, false] {
            let start = client.keys().set("/start", "").wait().expect("set").index();
            let options = recursive_after(start).stream(stream);
            let mut watcher = client.keys().watch_with("/burst", &options).expect("a watcher");
            let read = AtomicUsize::new(0);
            thread::scope(|scope| {
                scope.spawn(|| {
                    for number in 0..COUNT {
                        assert_eq!(next(&mut watcher).value_text(), number.to_string(), "stream: {stream}");
                        read.fetch_add(1, Ordering::Relaxed);
                    }
                });
                for number in 0..COUNT {
                    wait_until("the reader keeps up", || number < read.load(Ordering::Relaxed) + NEAR);
                    client.keys().set(&format!("/burst/{}", number % 7), number.to_string()).wait().expect("set");
                }
            });
        }
    }

    #[test]
    fn a_burst_of_many_writers_arrives_complete_and_in_the_order_of_its_indexes() {
        const WRITERS: usize = 16;
        const EACH: usize = 250;
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let start = client.keys().set("/start", "").wait().expect("set").index();
        let mut watcher = client.keys().watch_with("/burst", &recursive_after(start)).expect("a watcher");
        let (written, read) = (AtomicUsize::new(0), AtomicUsize::new(0));
        let indexes = thread::scope(|scope| {
            let reader = scope.spawn(|| {
                let index = |_| {
                    let index = next(&mut watcher).node().expect("a node").modified_index();
                    read.fetch_add(1, Ordering::Relaxed);
                    index
                };
                (0..WRITERS * EACH).map(index).collect::<Vec<_>>()
            });
            for writer in 0..WRITERS {
                let (client, written, read) = (&client, &written, &read);
                scope.spawn(move || {
                    for number in 0..EACH {
                        wait_until("the reader keeps up", || {
                            written.load(Ordering::Relaxed) < read.load(Ordering::Relaxed) + NEAR
                        });
                        client.keys().set(&format!("/burst/{writer}"), number.to_string()).wait().expect("set");
                        written.fetch_add(1, Ordering::Relaxed);
                    }
                });
            }
            reader.join().expect("no panic")
        });
        assert_eq!(indexes, (start + 1..).take(WRITERS * EACH).collect::<Vec<_>>());
    }

    #[test]
    fn a_reader_that_is_too_slow_is_told_and_sees_no_gap() {
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let mut watcher = client.keys().watch_with("/slow", &WatchOptions::new().recursive(true)).expect("a watcher");
        let (first, _) = first_event_of(&mut watcher, || client.keys().set("/slow/k", "first").wait().expect("set"));
        // More than the queue here and the buffers between can hold, and then more than the history there.
        let value = "x".repeat(64 << 10);
        for number in 0..480 {
            client.keys().set(&format!("/slow/{number}"), &value).wait().expect("set");
        }
        for _ in 0..1100 {
            client.keys().set("/noise", "x").wait().expect("set");
        }
        server.oracle().forget_before(server.oracle().index());
        let mut last = first.node().expect("a node").modified_index();
        let failure = loop {
            match watcher.next().timeout(PATIENCE).wait() {
                Ok(event) => {
                    let index = event.node().expect("a node").modified_index();
                    assert_eq!(index, last + 1, "a gap");
                    last = index;
                }
                Err(failure) => break failure,
            }
        };
        assert_eq!(
            (failure.kind(), failure.api_code()),
            (ErrorKind::Api, Some(ApiCode::EVENT_INDEX_CLEARED)),
            "after {last}: {failure:?}"
        );
        assert!(failure.api_index() > Some(last + 1000), "the index to go on from: {failure:?}");
        let again = watcher.next().timeout(PATIENCE).wait().expect_err("still cleared");
        assert_eq!(again.api_code(), Some(ApiCode::EVENT_INDEX_CLEARED), "it does not jump over the gap by itself");
    }

    // etcd 3.4 does not end a stream that it has dropped.
    #[test]
    fn a_stream_that_the_server_has_dropped_without_a_word_is_noticed_on_a_store_that_is_quiet_again() {
        const COUNT: usize = 450;
        for idle_timeout_ms in [10_000, 0] {
            let server = EtcdServer::start();
            let client = client(&server.endpoint());
            let key = format!("/dropped-{idle_timeout_ms}");
            let options = WatchOptions::new().recursive(true).idle_timeout(ms(idle_timeout_ms));
            let mut watcher = client.keys().watch_with(&key, &options).expect("a watcher");
            first_event_of(&mut watcher, || client.keys().set(&format!("{key}/k"), "first").wait().expect("set"));
            // More than the queue here and the buffers between can hold, and less than the history there.
            let value = "x".repeat(64 << 10);
            let written = (0..COUNT)
                .map(|number| client.keys().set(&format!("{key}/{}", number % 8), &value).wait().expect("set").index());
            let written: Vec<_> = written.collect();
            let read: Vec<_> =
                (0..COUNT).map(|_| next(&mut watcher).node().expect("a node").modified_index()).collect();
            assert_eq!(read, written, "idle timeout: {idle_timeout_ms}");
        }
    }

    #[test]
    fn history_that_is_gone_is_an_error_with_the_index_or_a_resync() {
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        client.keys().set("/r/b/deep", "2").wait().expect("set");
        client.keys().set("/r/a", "1").wait().expect("set");
        for number in 0..1100 {
            client.keys().set("/noise", number.to_string()).wait().expect("set");
        }
        let current = client.keys().get("/r/a").wait().expect("get").index();
        server.oracle().forget_before(current);
        let mut strict = client.keys().watch_with("/r", &recursive_after(1)).expect("a watcher");
        let failure = strict.next().timeout(PATIENCE).wait().expect_err("cleared");
        assert_eq!(
            (failure.kind(), failure.api_code(), failure.api_index()),
            (ErrorKind::Api, Some(ApiCode::EVENT_INDEX_CLEARED), Some(current))
        );

        let mut watcher = client.keys().watch_with("/r", &recursive_after(1).resync(true)).expect("a watcher");
        let state = next(&mut watcher);
        assert_eq!((state.action_name(), state.action(), state.index()), ("resync", Action::Resync, current));
        let children: Vec<_> = state.node().expect("a node").children().collect();
        let keys: Vec<_> = children.iter().map(|child| text(child.key())).collect();
        assert_eq!(keys, ["/r/a", "/r/b"]);
        assert_eq!(text(children[1].children().next().expect("a child").value()), "2", "recursive as the watch");
        client.keys().set("/r/a", "3").wait().expect("set");
        assert_eq!(next(&mut watcher).value_text(), "3", "the watch goes on from the state");

        let mut nothing = client.keys().watch_with("/absent", &recursive_after(1).resync(true)).expect("a watcher");
        let state = next(&mut nothing);
        assert_eq!((state.action(), state.node().is_none(), state.index() >= current), (Action::Resync, true, true));
    }

    #[test]
    fn a_quiet_watch_on_a_busy_store_outlives_the_history_and_a_restart() {
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let mut watcher =
            client.keys().watch_with("/quiet", &WatchOptions::new().idle_timeout(ms(1000))).expect("a watcher");
        let (first, _) = first_event_of(&mut watcher, || client.keys().set("/quiet", "first").wait().expect("set"));
        assert_eq!(first.value_text(), "first");
        let mut positions = Vec::new();
        for round in 0..6 {
            positions.push(server.oracle().index());
            for number in 0..400 {
                client.keys().set("/noise", format!("{round}-{number}")).wait().expect("set");
            }
            // It is time itself that matters: a store that moves 400 events in a second and a half.
            thread::sleep(Duration::from_millis(1500));
        }
        server.oracle().forget_before(positions[3]);
        server.restart();
        client.keys().set("/quiet", "second").wait().expect("set");
        assert_eq!(next(&mut watcher).value_text(), "second", "2400 events of others later");
    }

    #[test]
    fn a_quiet_watch_outlives_a_burst_that_begins_while_it_checks_the_history() {
        if STATISTICS.skips() {
            return;
        }
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let mut watcher =
            client.keys().watch_with("/quiet", &WatchOptions::new().idle_timeout(ms(3000))).expect("a watcher");
        first_event_of(&mut watcher, || client.keys().set("/quiet", "first").wait().expect("set"));
        // Three watchers: the watch, its subscription to the store's index, and its check. Slow writes make a check due.
        wait_until("the watch checks the history", || {
            client.keys().set("/noise", "x").wait().expect("set");
            thread::sleep(Duration::from_millis(30));
            watchers_of(&server) >= 3
        });
        write_a_burst(&client);
        // The last check concludes from 200 ms of silence, so it needs this time.
        thread::sleep(Duration::from_millis(500));
        server.restart();
        client.keys().set("/quiet", "second").wait().expect("set");
        assert_eq!(next(&mut watcher).value_text(), "second");
    }

    #[test]
    fn a_quiet_watch_outlives_a_burst_that_is_longer_than_the_history_and_a_restart() {
        let server = EtcdServer::start();
        let client = client(&server.endpoint());
        let mut watcher =
            client.keys().watch_with("/quiet", &WatchOptions::new().idle_timeout(ms(3000))).expect("a watcher");
        let (first, _) = first_event_of(&mut watcher, || client.keys().set("/quiet", "first").wait().expect("set"));
        assert_eq!(first.value_text(), "first");
        // The pauses between two looks at the member must have become long: it is time itself that matters.
        thread::sleep(Duration::from_millis(8500));
        write_a_burst(&client);
        client.keys().set("/quiet", "second").wait().expect("set");
        assert_eq!(next(&mut watcher).value_text(), "second", "its stream was never broken");
        thread::sleep(Duration::from_millis(3500));
        write_a_burst(&client);
        thread::sleep(Duration::from_millis(500));
        server.restart();
        client.keys().set("/quiet", "third").wait().expect("set");
        assert_eq!(next(&mut watcher).value_text(), "third", "it was moved along during the burst");
    }
}
