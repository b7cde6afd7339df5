//! Watches on members that refuse, hang, reset and fall silent: the same position at the next one, and no spinning.

use std::pin::pin;
use std::task::{self, Waker};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::ErrorKind;
use etcd_client::keys::{WatchOptions, Watcher};
use etcd_test_clients::{client_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, Reply, ScriptedServer, refused_endpoint, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Member, Protocol};
use crate::watching::*;

const SHORT_IDLE: Duration = ms(400);

fn impatient(index: u64) -> WatchOptions {
    after(index).idle_timeout(SHORT_IDLE)
}

/// Brings this to every watch, and is asked in vain whether it is alive.
fn falls_silent(index: u64, events: &'static [u64]) -> Member {
    V2.member_by(move |asked| if asked == Asked::Check { IsSilent } else { Brings(index, events.to_vec()) })
}

#[on_both_protocols]
fn the_next_endpoint_is_asked_for_the_same_index(protocol: Protocol) {
    let refused = refused_endpoint();
    let failures = [HangsUp, Resets, HasNoLeader, IsBehindABrokenGateway, ResetsAt(Place::MidBody)];
    let firsts = failures.map(|does| protocol.member(does));
    for first in firsts.iter().map(Member::endpoint).chain([refused.endpoint()]) {
        let second = protocol.member(Answers);
        let client = protocol.client(&[first.clone(), second.endpoint()]);
        assert_eq!(indexes(&mut watch(&client, &after(19)), 1), [20], "{first}");
        assert_eq!(second.watched_from(), [20]);
    }
}

#[test]
fn a_member_that_cannot_be_reached_or_does_not_answer_costs_the_idle_timeout() {
    let (hanging, deaf) = (HangingListener::new(), ScriptedServer::never_reading());
    let cut_off = V2.member_by(|asked| if asked == Asked::Check { IsUndecided } else { Brings(19, vec![]) });
    let members = [V2.member(IsSilent), V2.member(StallsAt(Place::MidHead)), falls_silent(19, &[]), cut_off];
    let firsts = members.iter().map(Member::endpoint).chain([hanging.endpoint(), deaf.endpoint()]);
    thread::scope(|scope| {
        for first in firsts {
            scope.spawn(move || {
                let second = V2.member(Answers);
                let client = V2.client(&[first.clone(), second.endpoint()]);
                let started = Instant::now();
                assert_eq!(indexes(&mut watch(&client, &impatient(19)), 1), [20], "{first}");
                // Ample time for the history, and then as long as a member may be silent.
                assert!(started.elapsed() < Duration::from_millis(4000), "{first}: {:?}", started.elapsed());
                assert_eq!(second.watched_from()[0], 20);
            });
        }
    });
}

#[test]
fn a_member_that_falls_silent_after_events_is_left_without_loss() {
    let (first, second) = (falls_silent(19, &[20, 21]), V2.member(Answers));
    let client = V2.client_of([&first, &second]);
    assert_eq!(indexes(&mut watch(&client, &impatient(19)), 3), [20, 21, 22]);
    assert_eq!(second.watched_from()[0], 22);
}

#[test]
fn without_an_idle_timeout_silence_is_trusted_as_in_go() {
    let member = V2.member_by(|asked| if asked == Asked::Check { Answers } else { Brings(19, vec![]) });
    let client = V2.client_of([&member]);
    let mut watcher = watch(&client, &after(19).idle_timeout(Duration::ZERO));
    assert_eq!(watcher.next().timeout(ms(1500)).wait().expect_err("silence").kind(), ErrorKind::DeadlineExceeded);
    assert_eq!((member.checks(), member.watched_from().len()), (0, 1));
}

/// They share the questions to their member.
fn is_not_held_up(first: &Member, by_a_patient_one_that: impl Fn() -> bool) {
    let second = V2.member(Answers);
    let client = V2.client_of([first, &second]);
    let mut patient = watch(&client, &after(19).idle_timeout(ms(60_000)));
    let mut impatient = watch(&client, &impatient(19));
    patient.next().timeout(ms(100)).wait().expect_err("silence");
    wait_until("the patient one waits for the member", by_a_patient_one_that);
    let started = Instant::now();
    assert_eq!(indexes(&mut impatient, 1), [20]);
    assert!(started.elapsed() < Duration::from_secs(5), "{:?}", started.elapsed());
}

#[test]
fn one_watch_that_waits_long_for_its_beginning_does_not_hold_up_another_that_does_not() {
    let frozen = V2.member(IsSilent);
    is_not_held_up(&frozen, || !frozen.asked().is_empty());
}

#[test]
fn one_watch_that_waits_long_for_a_sign_of_life_does_not_hold_up_another_that_does_not() {
    let silent = falls_silent(19, &[]);
    is_not_held_up(&silent, || silent.checks() > 0);
}

#[on_both_protocols]
fn when_all_are_down_the_reader_is_told_and_when_one_is_back_the_same_watch_goes_on(protocol: Protocol) {
    let gate = Gate::new();
    let is_up = gate.clone();
    let member = protocol.member_by(move |_| if is_up.is_open() { Answers } else { IsBehindABrokenGateway });
    let refused = refused_endpoint();
    let mut watcher = watch(&protocol.client(&[member.endpoint(), refused.endpoint()]), &after(19));
    for _ in 0..3 {
        let failure = fails(&mut watcher);
        assert_eq!(failure.kind(), ErrorKind::Cluster, "{failure:?}");
        assert!(
            matches!(
                kinds(&failure)[..],
                [ErrorKind::Connect, ErrorKind::HttpStatus] | [ErrorKind::HttpStatus, ErrorKind::Connect]
            ),
            "{failure:?}"
        );
        for endpoint in [member.endpoint(), refused.endpoint()] {
            assert!(failure.to_string().contains(&endpoint), "{failure:?}");
        }
    }
    gate.open();
    assert_eq!(next_in_spite_of_failures(&mut watcher), 20);
    assert!(member.watched_from().iter().all(|index| [0, 20, 21].contains(index)));
}

/// Failures that were on their way come first.
fn next_in_spite_of_failures(watcher: &mut Watcher) -> u64 {
    let until = Instant::now() + Duration::from_secs(10);
    loop {
        match watcher.next().timeout(PATIENCE).wait() {
            Ok(event) => return event.node().expect("a node").modified_index(),
            Err(failure) => assert!(failure.kind() == ErrorKind::Cluster && Instant::now() < until, "{failure:?}"),
        }
    }
}

#[test]
fn errors_do_not_pile_up_while_nobody_reads() {
    let (gate, is_answered) = (Gate::new(), Gate::new());
    let (is_up, answered) = (gate.clone(), is_answered.clone());
    let member = V2.member_by(move |asked| match asked {
        _ if !is_up.is_open() => IsBehindABrokenGateway,
        Asked::Watch(_) => {
            answered.open();
            Answers
        }
        _ => Answers,
    });
    let mut watcher = watch(&V2.client_of([&member]), &after(19));
    assert_eq!(fails(&mut watcher).kind(), ErrorKind::Cluster);
    wait_until("it was asked again and again", || member.asked().len() >= 5);
    gate.open();
    is_answered.wait();
    assert_eq!(indexes(&mut watcher, 1), [20], "what was wrong while nobody waited is of no interest");
}

#[test]
fn a_failing_member_is_not_asked_in_a_hot_loop_by_any_reader() {
    const TIME: Duration = Duration::from_millis(1500);
    let nobody = |_: &mut Watcher| thread::sleep(TIME);
    let eager = |watcher: &mut Watcher| drop(failures_for(watcher, TIME, ms(500)));
    let polling = |watcher: &mut Watcher| {
        let until = Instant::now() + TIME;
        while Instant::now() < until {
            watcher.next().timeout(ms(1)).wait().expect_err("it fails");
            thread::sleep(Duration::from_millis(20));
        }
    };
    let readers: [fn(&mut Watcher); 3] = [nobody, eager, polling];
    let failures = [IsBehindABrokenGateway, HasNoLeader, HangsUp, Refuses, HangsUpAt(Place::AfterHead)];
    thread::scope(|scope| {
        for (does, reader) in failures.iter().flat_map(|does| readers.iter().map(move |reader| (does, reader))) {
            scope.spawn(move || {
                let member = V2.member(does.clone());
                let mut watcher = watch(&V2.client_of([&member]), &after(19));
                watcher.next().timeout(ms(500)).wait().expect_err("it fails");
                reader(&mut watcher);
                let count = member.asked().len();
                assert!(count <= 15, "{count} requests in {TIME:?}: {does:?}");
            });
        }
    });
}

#[test]
fn a_member_that_fails_slowly_or_ends_each_watch_at_once_is_not_asked_in_a_hot_loop_either() {
    for reply in [Reply::new(500).drip(10, Duration::from_millis(1)), Reply::etcd(200, 30, "")] {
        let server = ScriptedServer::always(reply.clone());
        let client = client_over_v2(&server.endpoint());
        drop(failures_for(&mut watch(&client, &after(19)), ms(1000), ms(300)));
        let count = server.requests().len();
        assert!(count <= 12, "{count} requests in a second: {reply:?}");
    }
}

#[on_both_protocols]
fn a_watch_from_now_on_that_broke_before_its_first_event_resumes_where_it_began(protocol: Protocol) {
    let member = protocol.member_by(|asked| match asked {
        Asked::Watch(0) => BringsAndResets(30, vec![]),
        Asked::Watch(from) => Brings(from - 1, vec![from, from + 1]),
        _ => Answers,
    });
    let mut watcher = watch(&protocol.client_of([&member]), &WatchOptions::new());
    assert_eq!(indexes(&mut watcher, 2), [31, 32]);
    assert_eq!(member.watched_from()[..2], [0, 31]);
}

#[on_both_protocols]
fn the_only_endpoint_has_failed_when_it_breaks_a_new_watch_again(protocol: Protocol) {
    let member = protocol.member_by(|asked| match asked {
        Asked::Watch(_) => BringsAndResets(30, vec![]),
        _ => Answers,
    });
    let mut watcher = watch(&protocol.client_of([&member]), &after(30));
    assert_eq!(fails(&mut watcher).kind(), ErrorKind::Cluster);
    assert!(member.watched_from().len() >= 2, "{:?}", member.asked());
}

#[test]
fn a_watch_of_single_events_that_broke_before_its_first_event_resumes_where_it_began() {
    let mut opened = 0;
    let server = ScriptedServer::by(move |request| {
        if is_check(request) {
            return alive(44);
        }
        opened += 1;
        match (opened, wait_index(request)) {
            (1, 0) => stream(41, &[]).reset_at(Place::AfterHead),
            (2.., 0) => stream(44, &[event(45)]),
            (_, index) if index <= 44 => one(index),
            (_, 45) => stream(44, &[event(45)]),
            _ => stream(44, &[]),
        }
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new().stream(false));
    assert_eq!(indexes(&mut watcher, 4), [42, 43, 44, 45]);
}

#[test]
fn a_stream_that_the_server_ends_is_caught_up_with_on_the_same_member() {
    let mut opened = 0;
    let server = ScriptedServer::by(move |request| {
        opened += 1;
        match (opened, wait_index(request)) {
            (1, 0) => head(30).chunks([event(31), event(32)]),
            (_, 0) => stream(40, &[event(41), event(42)]),
            (_, index) if index <= 40 && !request.query().contains("stream") => one(index),
            (_, index) => panic!("{index}"),
        }
    });
    let client = client_over_v2(&server.endpoint());
    let mut watcher = watch(&client, &WatchOptions::new());
    assert_eq!(indexes(&mut watcher, 12), (31..=42).collect::<Vec<_>>());
}

// It has not seen 21 and 22 yet when the watch gets there.
#[on_both_protocols]
fn a_member_that_lags_behind_brings_nothing_twice(protocol: Protocol) {
    let first = protocol.member_by(|asked| match asked {
        Asked::Watch(0) => BringsAndResets(20, vec![21, 22]),
        Asked::Watch(_) => HangsUp,
        _ => Answers,
    });
    let second = protocol.member_by(|asked| match asked {
        Asked::Watch(from) => Brings(20, (from.max(21)..=23).collect()),
        _ => Answers,
    });
    let mut watcher = watch(&protocol.client_of([&first, &second]), &WatchOptions::new());
    assert_eq!(indexes(&mut watcher, 2), [21, 22]);
    drop(first);
    assert_eq!(next_in_spite_of_failures(&mut watcher), 23);
}

#[test]
fn a_hundred_quiet_watches_ask_their_member_as_often_as_one() {
    const IDLE: Duration = ms(1000);
    let member = V2.member_by(|asked| if asked == Asked::Check { Answers } else { Brings(30, vec![]) });
    let client = V2.client_of([&member]);
    let quiet = WatchOptions::new().idle_timeout(IDLE);
    // A new watch pauses one that nobody reads if there are many of those, so each has a reader until all have begun.
    let mut watchers = Vec::new();
    let mut reads = Vec::new();
    for _ in 0..100 {
        let mut watcher = watch(&client, &quiet);
        reads.push(watcher.next().start());
        watchers.push(watcher);
    }
    wait_until("all are there", || member.watched_from().len() >= watchers.len());
    for read in reads {
        assert!(pin!(read).poll(&mut task::Context::from_waker(Waker::noop())).is_pending(), "it is quiet");
    }
    let (before, started) = (member.checks(), Instant::now());
    wait_until("three idle timeouts have passed", || started.elapsed() > Duration::from_millis(3000));
    let asked = member.checks() - before;
    assert!((2..=9).contains(&asked), "{asked} questions in three idle timeouts");
    assert_eq!(member.watched_from().len(), watchers.len(), "and nobody watches anew");
}

#[on_both_protocols]
fn new_endpoints_are_where_a_broken_watch_goes_on(protocol: Protocol) {
    let (old, new) = (protocol.member(Answers), protocol.member(Answers));
    let client = protocol.client_of([&old]);
    let mut watcher = watch(&client, &after(19));
    assert_eq!(indexes(&mut watcher, 1), [20]);
    client.set_endpoints([new.endpoint()]).expect("valid");
    drop(old);
    assert_eq!(indexes(&mut watcher, 1), [21]);
}

mod slow {
    use super::*;

    #[test]
    fn a_failure_of_long_ago_is_forgotten_when_a_member_was_found_alive() {
        let dies = Gate::new();
        let is_dead = dies.clone();
        let first = falls_silent(19, &[]);
        let second = V2.member_by(move |asked| match asked {
            Asked::Check if is_dead.is_open() => IsSilent,
            Asked::Check => Answers,
            _ => Brings(19, vec![]),
        });
        let mut watcher = watch(&V2.client_of([&first, &second]), &impatient(19));
        wait_until("the second has answered that it is alive", || {
            watcher.next().timeout(ms(100)).wait().expect_err("quiet");
            second.checks() >= 4
        });
        dies.open();
        let from = first.asked().len();
        let failure = fails(&mut watcher);
        assert_eq!(kinds(&failure).len(), 2, "{failure:?}");
        assert!(first.asked().len() > from, "the first was asked again before it was called dead: {failure:?}");
    }
}
