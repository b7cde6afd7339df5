//! Watches to which nothing comes, though the store moves on: the live connection is kept as long as it brings what it should, and
//! a connection that has died, or a proxy that holds answers back, costs time and no event.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use etcd_client::keys::{Action, WatchOptions};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{client_over_v2, ms};
use etcd_test_support::{Gate, Place, Reply, Request, ScriptedServer, wait_until};

use crate::watching::*;

fn impatient(index: u64) -> WatchOptions {
    after(index).idle_timeout(ms(1000))
}

/// The store's index, which a test moves.
fn store_at(index: u64) -> (Arc<AtomicU64>, impl Fn() -> u64) {
    let store = Arc::new(AtomicU64::new(index));
    let now = store.clone();
    (store, move || now.load(Ordering::SeqCst))
}

#[test]
fn a_watch_that_has_found_an_event_in_the_history_has_caught_up_with_its_next_request() {
    let server = ScriptedServer::by(|request| match wait_index(request) {
        11 => stream(20, &[event(12)]),
        _ => stream(20, &[event(21)]),
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &after(10));
    assert_eq!(indexes(&mut watcher, 2), [12, 21]);
    assert_eq!(wait_indexes(&server.requests()), [11, 13]);
}

#[test]
fn a_live_stream_is_kept_when_the_store_outruns_its_history_elsewhere() {
    let (store, now) = store_at(30);
    let happens = Gate::new();
    let waiting = happens.clone();
    let server = ScriptedServer::by(move |request| match request {
        // The store advances by a thousand events with each check.
        request if is_check(request) => alive(store.fetch_add(1000, Ordering::SeqCst) + 1000),
        request if is_stream(request) && wait_index(request) == 0 => {
            stream(30, &[event(1_000_000)]).wait_at(Place::AfterHead, &waiting)
        }
        _ => refusal(400, 401, now()),
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &WatchOptions::new().idle_timeout(ms(1000)));
    wait_until("the member was asked some times", || {
        let failure = watcher.next().timeout(ms(50)).wait().expect_err("nothing has happened to the key");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
        server.requests().iter().filter(|request| is_check(request)).count() >= 4
    });
    happens.open();
    assert_eq!(indexes(&mut watcher, 1), [1_000_000]);
    assert_eq!(server.requests().iter().filter(|request| is_stream(request)).count(), 1);
}

// A NAT or a firewall has forgotten the connection, or the member that serves it has stopped, and others answer at the same URL.
#[test]
fn what_a_dead_connection_does_not_bring_comes_from_the_history() {
    for events in [vec![40], vec![40, 41, 42]] {
        let happened = events.clone();
        let server = ScriptedServer::by(move |request| match request {
            request if is_check(request) => alive(50),
            request if wait_index(request) == 31 && is_stream(request) => stream(30, &[]),
            request => match happened.iter().find(|index| **index >= wait_index(request)) {
                Some(index) => head(50).chunks([event(*index)]),
                None => stream(50, &[event(51)]),
            },
        });
        let mut watcher = watch(&client_over_v2(&server.endpoint()), &impatient(30));
        assert_eq!(indexes(&mut watcher, events.len() + 1), [events, vec![51]].concat());
    }
}

#[test]
fn where_a_dead_connection_has_swallowed_more_than_the_history_holds_the_watch_does_not_pass_over_it() {
    for resync in [false, true] {
        let ends = Gate::new();
        let waiting = ends.clone();
        let server = ScriptedServer::by(move |request| match request {
            request if is_check(request) => alive(5000),
            request if !is_watch(request) => {
                let body = r#"{"action":"get","node":{"key":"/k","value":"state","modifiedIndex":2000}}"#;
                Reply::etcd(200, 5000, body)
            }
            request if is_stream(request) && wait_index(request) == 0 => {
                stream(30, &[]).wait_at(Place::End, &waiting).reset_at(Place::End)
            }
            request if wait_index(request) <= 4000 => refusal(400, 401, 5000),
            request if wait_index(request) <= 5000 => head(5000).unfinished_chunks(Vec::<String>::new()),
            _ => stream(5000, &[event(5001)]),
        });
        let options = WatchOptions::new().resync(resync).idle_timeout(ms(1000));
        let mut watcher = watch(&client_over_v2(&server.endpoint()), &options);
        wait_until("the history was looked into", || {
            watcher.next().timeout(ms(50)).wait().expect_err("nothing comes");
            server.requests().iter().any(|request| is_watch(request) && !is_stream(request))
        });
        ends.open();
        let told = loop {
            match watcher.next().timeout(PATIENCE).wait() {
                Err(failure) if failure.kind() == ErrorKind::Cluster => {}
                told => break told,
            }
        };
        match told {
            Ok(state) => assert_eq!((resync, state.action()), (true, Action::Resync)),
            Err(failure) => {
                assert_eq!((resync, failure.api_code()), (false, Some(ApiCode::EVENT_INDEX_CLEARED)), "{failure:?}")
            }
        }
    }
}

/// A proxy in front of a store that hands an answer on when it is complete: an event of a single answer comes, and nothing else.
/// It opens `checked` once a check has read the store's index; the server records a request before that.
fn buffering(now: impl Fn() -> u64 + Send + 'static, passes_heads: bool, checked: Gate) -> ScriptedServer {
    ScriptedServer::by(move |request| {
        let held_back = if passes_heads { head(now()).unfinished_chunks(Vec::<String>::new()) } else { Reply::raw("") };
        match request {
            request if is_check(request) => {
                let reply = alive(now());
                checked.open();
                reply
            }
            request if is_stream(request) || wait_index(request) > now() => held_back,
            request => head(now()).chunks([event(wait_index(request))]),
        }
    })
}

#[test]
fn behind_a_proxy_that_holds_streams_back_a_watch_asks_without_one() {
    std::thread::scope(|scope| {
        for (passes_heads, after_index) in [(false, 0), (false, 30), (true, 0), (true, 30)] {
            scope.spawn(move || {
                let (store, now) = store_at(30);
                let checked = Gate::new();
                let server = buffering(now, passes_heads, checked.clone());
                let mut watcher = watch(&client_over_v2(&server.endpoint()), &impatient(after_index));
                wait_until("the watch has begun", || {
                    watcher.next().timeout(ms(10)).wait().is_err() && checked.is_open()
                });
                store.store(33, Ordering::SeqCst);
                assert_eq!(indexes(&mut watcher, 3), [31, 32, 33], "heads pass: {passes_heads}");
                let streams = server.requests().iter().filter(|request| is_stream(request)).count();
                assert_eq!(streams, 1, "heads pass: {passes_heads}");
            });
        }
    });
}

#[test]
fn a_gateway_that_does_not_wait_as_long_as_the_watch_is_asked_again_without_a_word() {
    let ends = Gate::new();
    let waiting = ends.clone();
    let mut watches = 0;
    let server = ScriptedServer::by(move |request| {
        if is_check(request) {
            return alive(30);
        }
        watches += 1;
        if watches == 1 { Reply::new(504).wait_at(Place::Start, &waiting) } else { one(31) }
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &after(30).stream(false));
    wait_until("the member was asked whether it is alive", || {
        watcher.next().timeout(ms(20)).wait().expect_err("nothing has happened");
        // The first check only tells that the watch has begun.
        server.requests().iter().filter(|request| is_check(request)).count() > 1
    });
    ends.open();
    assert_eq!(indexes(&mut watcher, 1), [31]);
}

// Proxies end what takes them too long; the Go client asks again.
#[test]
fn an_answer_without_an_event_is_asked_for_again_while_the_history_is_read() {
    for empty in [Reply::etcd(200, 20, ""), Reply::etcd(200, 20, "\n"), head(20).chunks(Vec::<String>::new())] {
        let mut ended = [14, 16].into_iter().peekable();
        let server = ScriptedServer::by(move |request| match wait_index(request) {
            0 => stream(20, &[event(21)]),
            index if ended.next_if_eq(&index).is_some() => empty.clone(),
            index if index <= 20 => one(index),
            _ => stream(20, &[event(21)]),
        });
        let mut watcher = watch(&client_over_v2(&server.endpoint()), &after(10));
        assert_eq!(indexes(&mut watcher, 11), (11..=21).collect::<Vec<_>>());
    }
}

#[test]
fn a_quiet_watch_is_moved_along_as_soon_as_the_store_runs_away() {
    let (runs, ends) = (Gate::new(), Gate::new());
    let (running, ending) = (runs.clone(), ends.clone());
    let mut was_asked = false;
    let server = ScriptedServer::by(move |request| match request {
        request if is_check(request) => alive(30),
        // Of the whole store, and of an index that is still to come.
        request if is_of_the_store(request) => match std::mem::replace(&mut was_asked, true) {
            false => head(30).chunks([event_of("/other", "", 300)]).wait_at(Place::AfterHead, &running),
            true => stream(300, &[]),
        },
        request if is_stream(request) && wait_index(request) == 0 => {
            stream(30, &[]).wait_at(Place::End, &ending).reset_at(Place::End)
        }
        request if is_stream(request) => stream(2000, &[event(2001)]),
        _ => stream(300, &[]),
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &WatchOptions::new());
    let mut look = |is_it: fn(&Request) -> bool| {
        watcher.next().timeout(ms(20)).wait().expect_err("nothing has happened to the key");
        server.requests().iter().any(is_it)
    };
    wait_until("the client listens", || look(is_of_the_store));
    let ended = server.connections() - server.open_connections();
    runs.open();
    wait_until("the watch looks into the history", || look(|request| is_watch(request) && wait_index(request) == 31));
    // The client closes that request's connection when it has found nothing there.
    server.wait_for_ended(ended + 1);
    ends.open();
    while watcher.next().timeout(PATIENCE).wait().is_err() {}
    let streams = server.requests().into_iter().filter(|request| is_stream(request) && is_watch(request));
    assert_eq!(streams.map(|request| wait_index(&request)).collect::<Vec<_>>(), [0, 301]);
}
