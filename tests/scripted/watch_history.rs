//! Watches whose place in the history is gone, far behind, or of another cluster.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use etcd_client::keys::{Action, WatchOptions};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, client_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, Place, Reply, ScriptedServer, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Protocol};
use crate::watching::*;

#[on_both_protocols]
fn a_watch_that_has_fallen_out_of_the_history_says_so(protocol: Protocol) {
    let member = protocol.member_by(|asked| if matches!(asked, Asked::Watch(_)) { HasForgotten } else { Answers });
    let failure = fails(&mut watch(&protocol.client_of([&member]), &after(19)));
    assert_eq!(
        (failure.kind(), failure.api_code()),
        (ErrorKind::Api, Some(ApiCode::EVENT_INDEX_CLEARED)),
        "{failure:?}"
    );
}

#[on_both_protocols]
fn a_resync_gives_the_state_and_the_watch_goes_on_from_its_index(protocol: Protocol) {
    let member = protocol.member_by(|asked| match asked {
        Asked::Watch(20) => HasForgotten,
        Asked::Watch(from) => Brings(from - 1, vec![from + 1]),
        _ => Answers,
    });
    let mut watcher = watch(&protocol.client_of([&member]), &after(19).resync(true));
    let state = next(&mut watcher);
    assert_eq!((state.action(), state.index(), state.value_text()), (Action::Resync, 30, "/k"));
    assert_eq!(indexes(&mut watcher, 1), [32]);
    assert_eq!(member.watched_from()[..2], [20, 31]);
    assert!(member.asked().contains(&Asked::QuorumRead), "{:?}", member.asked());
}

// A reader takes `DeadlineExceeded` for the end of its own context: "no event so far".
#[on_both_protocols]
fn a_state_that_does_not_come_in_time_is_an_outage_and_not_the_deadline_of_the_reader(protocol: Protocol) {
    let member = protocol.member_by(|asked| match asked {
        Asked::Watch(_) => HasForgotten,
        Asked::QuorumRead => IsSilent,
        _ => Answers,
    });
    let client = protocol.client_with(&[member.endpoint()], |config| config.request_timeout(ms(300)));
    let failure = fails(&mut watch(&client, &after(19).resync(true)));
    assert_eq!((failure.kind(), kinds(&failure)[0]), (ErrorKind::Cluster, ErrorKind::Timeout), "{failure:?}");
}

#[test]
fn resyncs_that_lead_nowhere_do_not_spin() {
    let member = V2.member_by(|asked| if matches!(asked, Asked::Watch(_)) { HasForgotten } else { Answers });
    let mut watcher = watch(&V2.client_of([&member]), &after(19).resync(true));
    let until = Instant::now() + Duration::from_millis(1500);
    while Instant::now() < until {
        watcher.next().timeout(ms(100)).wait().ok();
    }
    let asked = member.asked().len();
    assert!(asked <= 30, "{asked} requests in 1.5 seconds");
}

#[test]
fn another_cluster_is_told_or_its_state_is_handed_over_and_its_watch_begins_there() {
    let other = |reply: Reply| reply.header("X-Etcd-Cluster-Id", "other");
    for resync in [false, true] {
        let mut opened = 0;
        let server = ScriptedServer::by(move |request| {
            if !is_watch(request) {
                let body = r#"{"action":"get","node":{"key":"/k","value":"state","modifiedIndex":3}}"#;
                return other(Reply::json(200, body).header("X-Etcd-Index", "5"));
            }
            opened += 1;
            match (opened, wait_index(request)) {
                (1, 20) => stream(19, &[event(20)]).reset_at(Place::End),
                (_, 21) => other(Reply::new(200).header("X-Etcd-Index", "5")).unfinished_chunks(Vec::<String>::new()),
                (_, 6) => other(Reply::new(200).header("X-Etcd-Index", "5")).unfinished_chunks([event(6)]),
                (_, index) => panic!("{index}"),
            }
        });
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(19).resync(resync));
        assert_eq!(indexes(&mut watcher, 1), [20]);
        if resync {
            assert_eq!(next(&mut watcher).action(), Action::Resync);
            assert_eq!(indexes(&mut watcher, 1), [6], "the index of the new cluster counts");
        } else {
            let failure = fails(&mut watcher);
            assert_eq!(failure.kind(), ErrorKind::InvalidResponse);
            assert!(failure.to_string().contains("cluster other"), "{failure:?}");
        }
    }
}

#[test]
fn another_cluster_stays_another_one_when_its_state_cannot_be_read_at_once() {
    let other = |reply: Reply| reply.header("X-Etcd-Cluster-Id", "other");
    let (mut opened, mut asked) = (0, 0);
    let server = ScriptedServer::by(move |request| {
        if !is_watch(request) {
            asked += 1;
            let body = r#"{"action":"get","node":{"key":"/k","value":"state","modifiedIndex":3}}"#;
            return match asked {
                1 => other(refusal(401, 110, 0)),
                _ => other(Reply::json(200, body).header("X-Etcd-Index", "15")),
            };
        }
        opened += 1;
        match (opened, wait_index(request)) {
            (1, 20) => stream(19, &[event(20)]).reset_at(Place::End),
            (_, 21) => other(Reply::new(200).header("X-Etcd-Index", "15")).unfinished_chunks([event(21)]),
            (_, 16) => other(Reply::new(200).header("X-Etcd-Index", "15")).unfinished_chunks([event(16)]),
            (_, index) => panic!("{index}"),
        }
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &after(19).resync(true));
    assert_eq!(indexes(&mut watcher, 1), [20]);
    assert_eq!(fails(&mut watcher).api_code(), Some(ApiCode::UNAUTHORIZED));
    assert_eq!(next(&mut watcher).action(), Action::Resync);
    assert_eq!(indexes(&mut watcher, 1), [16], "nothing of the new cluster is left out");
}

// Silence is not the same as nothing: only a head without an event after it says that the history holds none.
#[test]
fn history_that_answers_late_is_waited_for() {
    for place in [Place::Start, Place::AfterHead] {
        let server = ScriptedServer::by(move |request| match request {
            request if is_check(request) => alive(30),
            request if wait_index(request) == 11 => stream(20, &[event(12)]),
            request if wait_index(request) == 0 => stream(20, &[]),
            request if wait_index(request) == 13 && place == Place::Start => one(15).stall_at(place),
            request if wait_index(request) <= 13 => one(15).drip(40, Duration::from_millis(150)),
            _ => head(20).unfinished_chunks(Vec::<String>::new()),
        });
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &after(10));
        assert_eq!(indexes(&mut watcher, 1), [12]);
        if place == Place::Start {
            let started = Instant::now();
            wait_until("longer than the history takes", || started.elapsed() > Duration::from_millis(2500));
            server.release();
        }
        assert_eq!(indexes(&mut watcher, 1), [15], "{place:?}: what happened at 15 is lost");
    }
}

#[test]
fn a_stream_whose_event_from_the_history_comes_late_loses_nothing() {
    let server = ScriptedServer::by(|request| match request {
        request if is_check(request) => alive(30),
        request if wait_index(request) == 11 => stream(20, &[event(12)]).stall_at(Place::AfterHead),
        request if wait_index(request) == 0 => stream(20, &[event(21)]),
        request if wait_index(request) <= 14 => one(14),
        _ => head(20).chunks([event(21)]),
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &after(10));
    let started = Instant::now();
    watcher.next().timeout(ms(1800)).wait().expect_err("the member is alive, and silent");
    assert!(started.elapsed() > Duration::from_millis(1700));
    server.release();
    assert_eq!(indexes(&mut watcher, 3), [12, 14, 21]);
}

#[test]
fn a_quiet_watch_on_a_store_that_outruns_its_history_is_not_thrown_out_of_it() {
    let started = Instant::now();
    // 3000 events a second, of which it remembers 1000.
    let store = move || 1000 + u64::try_from(started.elapsed().as_millis() * 3).expect("a short test");
    let server = ScriptedServer::by(move |request| match request {
        request if is_check(request) => alive(store()),
        request if wait_index(request) > 0 && wait_index(request) + 1000 < store() => refusal(400, 401, store()),
        _ => stream(store(), &[]),
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new().idle_timeout(ms(1000)));
    let failure = watcher.next().timeout(ms(4500)).wait().expect_err("it is quiet");
    assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
    assert!(server.requests().iter().filter(|request| is_check(request)).count() >= 3);
}

// etcd sends a live watch no hidden keys, but has them in its history.
#[test]
fn a_quiet_watch_keeps_up_with_busy_hidden_keys_below_it() {
    const FIRST: u64 = 30;
    const LAST: u64 = FIRST + 4 * 400;
    let (stream_end, mut store) = (Gate::new(), FIRST);
    let server = ScriptedServer::by(move |request| {
        if is_check(request) {
            if store == LAST {
                stream_end.open();
            }
            store = LAST.min(store + 400);
            return alive(store);
        }
        match wait_index(request) {
            _ if is_of_the_store(request) => stream(store, &[]),
            0 if store == FIRST => head(store).chunks(["\n"]).wait_at(Place::AfterHead, &stream_end),
            0 => stream(store, &[event(store + 1)]),
            from if from + 1000 <= store => refusal(400, 401, store),
            from if from <= store => head(store).chunks([event_of("/k/_status", "", from)]),
            _ => stream(store, &[event(store + 1)]),
        }
    });
    let mut watcher = watch(&client_over_v2(&server.endpoint()), &WatchOptions::new().recursive(true));
    assert_eq!(indexes(&mut watcher, 1), [LAST + 1]);
}

mod slow {
    use super::*;

    /// Watches that read the history at the same time share the member; but one whose reader sleeps wants nothing of it.
    #[test]
    fn watchers_that_nobody_reads_take_nothing_from_others() {
        let large = "x".repeat(5 << 20);
        let server =
            ScriptedServer::by(move |request| match (request.path(), is_watch(request).then(|| wait_index(request))) {
                (_, None) => alive(200),
                (_, Some(0)) => stream(200, &[]),
                ("/v2/keys/k", Some(11)) => stream(200, &[event(11)]),
                ("/v2/keys/k", Some(index)) => one(index),
                (_, Some(11)) => stream(200, &[event_of("/large", "", 11)]),
                (_, Some(index)) => head(index).chunks([event_of("/large", &large, index)]),
            });
        let client = client_over_v2(&server.endpoint());
        let mut unread: Vec<_> =
            (0..3).map(|_| client.keys().watch_with("/large", &after(10)).expect("a watcher")).collect();
        // A watcher begins when a thread waits for it.
        for watcher in &mut unread {
            assert_eq!(indexes(watcher, 1), [11]);
        }
        let (mut asked, mut since) = (0, Instant::now());
        wait_until("their queues are full", || {
            let now = server.requests().len();
            if std::mem::replace(&mut asked, now) != now {
                since = Instant::now();
            }
            asked > unread.len() * 3 && since.elapsed() > Duration::from_millis(500)
        });
        // The connections can be fewer than the concurrent requests, because a quick response frees one for the next.
        wait_until("another watcher has more than 20 requests at once", || {
            let earlier = server.requests().len();
            assert_eq!(indexes(&mut watch(&client, &after(10)), 190), (11..=200).collect::<Vec<_>>());
            let requests = server.requests().split_off(earlier);
            let connections: HashSet<_> =
                requests.iter().filter(|request| request.path() == "/v2/keys/k").map(|it| it.connection).collect();
            connections.len() > 20
        });
    }
}
