//! An endpoint that keeps a call waiting: another one is asked as well, the first response counts, and the slow one is
//! not waited for by later calls.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::{Response, SetOptions};
use etcd_client::{Client, Config, Context, Error, ErrorKind, LogLevel, Outcome};
use etcd_test_clients::{ValueText, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, refused_endpoint, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, LARGE, Member, Protocol};
use crate::operations::OPERATIONS;

fn get(client: &Client, timeout_ms: u64) -> Result<Response, Error> {
    client.keys().get("/k").timeout(ms(timeout_ms)).wait()
}

fn set(client: &Client, timeout_ms: u64, resend: Option<bool>) -> Result<Response, Error> {
    let options = match resend {
        Some(on) => SetOptions::new().resend(on),
        None => SetOptions::new(),
    };
    client.keys().set_with("/k", "v", &options).timeout(ms(timeout_ms)).wait()
}

/// Warnings take so long.
fn logging_slowly(config: Config, pause: Duration) -> Config {
    config.log(LogLevel::Warn, move |_, _| thread::sleep(pause))
}

/// The followers of a leader that has died lose the requests that they get before the election.
#[on_both_protocols]
fn what_may_be_resent_gets_one_more_try_after_header_timeouts(protocol: Protocol) {
    let leader = refused_endpoint();
    let client_of = |members: &[Member; 2]| {
        let endpoints = [leader.endpoint(), members[0].endpoint(), members[1].endpoint()];
        protocol.client_with(&endpoints, |config| config.set("header_timeout", "500ms").set("resend_sets", "true"))
    };
    let followers = [(); 2].map(|()| protocol.member_in_turn([IsSilent, Answers]));
    assert!(set(&client_of(&followers), 20_000, None).expect("the election is over").was_resent());

    let followers = [(); 2].map(|()| protocol.member_in_turn([IsSilent, Answers]));
    let failure = client_of(&followers).keys().create("/k", "v").wait().expect_err("it must not be resent");
    assert_eq!((failure.outcome(), followers.each_ref().map(Member::writes)), (Outcome::MaybeApplied, [1, 0]));

    let without_quorum = [(); 2].map(|()| protocol.member_in_turn([IsSilent]));
    let failure = set(&client_of(&without_quorum), 20_000, None).expect_err("an outage");
    assert_eq!((failure.kind(), without_quorum.each_ref().map(Member::writes)), (ErrorKind::Cluster, [2, 2]));
}

#[test]
fn the_answer_of_an_endpoint_that_was_overtaken_still_counts() {
    let gate = Gate::new();
    let (slow, other) = (V2.member(WaitsAt(Place::Start, gate.clone())), V2.member(IsSilent));
    let client = V2.client_of([&slow, &other]);
    thread::scope(|scope| {
        let call = scope.spawn(|| get(&client, 3000));
        other.wait_for_calls(1);
        gate.open();
        assert_eq!(call.join().expect("it returns").expect("the slow answer").value_text(), "/k");
    });
    other.wait_for_abandoned(1);
    get(&client, 3000).expect("the endpoint that answered is pinned");
    assert_eq!((slow.calls(), other.calls()), (2, 1));
}

// etcd loses a request without a word when the leader dies that it was handed to.
#[on_both_protocols]
fn a_request_that_the_only_endpoint_has_lost_is_sent_again(protocol: Protocol) {
    let member = protocol.member_in_turn([IsSilent, Answers]);
    let started = Instant::now();
    let answer = get(&protocol.client_of([&member]), 1000).expect("the second answer");
    assert!(!answer.was_resent(), "a read leaves nothing behind");
    assert!(started.elapsed() >= Duration::from_millis(450), "half of the deadline");
    assert_eq!(member.calls(), 2);
}

#[test]
fn a_large_answer_that_is_on_its_way_is_not_asked_for_again() {
    let (sending, other) = (V2.member(Drips(100 << 10, Duration::from_millis(60))), V2.member(Answers));
    let answer = get(&V2.client_of([&sending, &other]), 3000).expect("the large answer");
    assert_eq!((answer.value_text().len(), other.calls()), (LARGE, 0));
}

#[on_both_protocols]
fn what_came_for_earlier_calls_does_not_count(protocol: Protocol) {
    let freezing = protocol.member_in_turn([Drips(LARGE, Duration::ZERO), IsSilent]);
    let other = protocol.member(Answers);
    let client = protocol.client_of([&freezing, &other]);
    get(&client, 10_000).expect("a large answer");
    let started = Instant::now();
    get(&client, 1500).expect("the other's answer, over a connection that was used before");
    assert!(started.elapsed() < Duration::from_millis(950), "one share: {:?}", started.elapsed());
}

#[on_both_protocols]
fn an_answer_that_trickles_is_overtaken(protocol: Protocol) {
    let trickling = protocol.member(Drips(100, Duration::from_millis(10)));
    let other = protocol.member(Answers);
    assert_eq!(get(&protocol.client_of([&trickling, &other]), 1500).expect("the other's answer").value_text(), "/k");
}

#[on_both_protocols]
fn a_short_deadline_is_not_cut_into_pieces_that_are_too_short_for_anybody(protocol: Protocol) {
    let silent = protocol.member(IsSilent);
    let failure = get(&protocol.client_of([&silent]), 400).expect_err("silent");
    assert_eq!((failure.kind(), failure.list().len()), (ErrorKind::DeadlineExceeded, 1));
    assert_eq!(silent.calls(), 1);
}

// A process that was suspended, or that logs slowly.
#[test]
fn nobody_is_asked_any_more_when_the_deadline_has_passed_unnoticed() {
    let silent = [V2.member(IsSilent), V2.member(IsSilent), V2.member(IsSilent)];
    let endpoints = silent.each_ref().map(Member::endpoint);
    let client = V2.client_with(&endpoints, |config| logging_slowly(config, Duration::from_millis(900)));
    assert_eq!(get(&client, 900).expect_err("all are silent").kind(), ErrorKind::DeadlineExceeded);
    assert_eq!(silent.each_ref().map(Member::calls), [1, 0, 0]);
}

#[on_both_protocols]
fn nobody_is_asked_when_the_deadline_has_passed_while_another_one_failed(protocol: Protocol) {
    let (refused, good) = (refused_endpoint(), protocol.member(Answers));
    let endpoints = [refused.endpoint(), good.endpoint()];
    let client = protocol.client_with(&endpoints, |config| logging_slowly(config, Duration::from_millis(500)));
    assert_eq!(get(&client, 400).expect_err("late").kind(), ErrorKind::DeadlineExceeded);
    assert_eq!(good.calls(), 0);
}

/// Whether the thread goes on that was stopped.
static GOES_ON: AtomicBool = AtomicBool::new(false);

/// The thread that gets the signal stands still for a while, whatever it was waiting for.
extern "C" fn stand_still(_: i32) {
    let mut left = libc::timespec { tv_sec: 1, tv_nsec: 400_000_000 };
    // SAFETY: `left` is valid for reads and writes.
    while unsafe { libc::nanosleep(&left, &mut left) } != 0 {}
    GOES_ON.store(true, Ordering::Relaxed);
}

// As a process that is stopped, or a machine that is suspended.
#[test]
fn a_server_is_not_judged_by_a_time_in_which_its_caller_stood_still() {
    // SAFETY: the handler does nothing but sleep and store, and no other test uses this signal.
    unsafe { libc::signal(libc::SIGUSR2, stand_still as extern "C" fn(i32) as libc::sighandler_t) };
    for protocol in [Protocol::V2, Protocol::V3] {
        GOES_ON.store(false, Ordering::Relaxed);
        let gate = Gate::new();
        let patient = gate.clone();
        let alive = protocol.member_by(move |asked| match asked {
            Asked::Check => Answers,
            _ => WaitsAt(Place::Start, patient.clone()),
        });
        let other = protocol.member(Answers);
        let client = protocol.client_of([&alive, &other]);
        thread::scope(|scope| {
            let (tell, caller) = std::sync::mpsc::channel();
            let call = scope.spawn(move || {
                // SAFETY: it has no conditions.
                tell.send(unsafe { libc::pthread_self() }).expect("somebody listens");
                // The server's share of the deadline passes while the caller stands still.
                client.keys().create("/k", "v").timeout(ms(2400)).wait()
            });
            let caller = caller.recv().expect("a thread");
            alive.wait_for_calls(1);
            // SAFETY: the thread is joined below.
            assert_eq!(unsafe { libc::pthread_kill(caller, libc::SIGUSR2) }, 0);
            wait_until("the caller goes on", || GOES_ON.load(Ordering::Relaxed));
            let went_on = Instant::now();
            wait_until("it has had the time to judge", || went_on.elapsed() > Duration::from_millis(50));
            gate.open();
            call.join().expect("it returns").expect("the answer counts");
        });
        assert_eq!(other.calls(), 0, "{protocol:?}");
    }
}

#[test]
fn whoever_was_overtaken_is_listed_once_by_its_endpoint() {
    let silent = [V2.member(IsSilent), V2.member(IsSilent)];
    let failure = get(&V2.client_of(silent.each_ref()), 1200).expect_err("both are silent");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::DeadlineExceeded, vec![ErrorKind::Timeout; 2]));
    let listed: Vec<_> = failure.list().filter_map(|entry| entry.endpoint().map(str::to_owned)).collect();
    assert_eq!(listed, silent.each_ref().map(Member::endpoint));
}

#[on_both_protocols]
fn a_set_that_went_to_two_endpoints_says_so(protocol: Protocol) {
    let (slow, good) = (protocol.member(IsSilent), protocol.member(Answers));
    let client = protocol.client_with(&[slow.endpoint(), good.endpoint()], |config| config.set("resend_sets", "true"));
    assert!(set(&client, 1500, None).expect("the second answers").was_resent());
    assert!(!set(&client, 1500, None).expect("only the second is asked").was_resent());
}

// Over v3 it is guarded instead: see `tests/real_etcd/at_most_once.rs`.
#[test]
fn a_set_that_must_not_be_sent_again_is_not_and_says_that_it_may_have_happened() {
    for (resends_sets, resend) in [(false, None), (true, Some(false))] {
        let (slow, good) = (V2.member(IsSilent), V2.member(Answers));
        let client = V2.client_with(&[slow.endpoint(), good.endpoint()], |config| {
            config.set("resend_sets", resends_sets.to_string())
        });
        let failure = set(&client, 4000, resend).expect_err("the first is silent");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied));
        assert_eq!((slow.writes(), good.writes()), (1, 0));
        set(&client, 4000, resend).expect("the second is pinned");
    }
}

#[on_both_protocols]
fn one_set_can_be_sent_again_where_the_others_must_not(protocol: Protocol) {
    let (slow, good) = (protocol.member(IsSilent), protocol.member(Answers));
    let client = protocol.client_of([&slow, &good]);
    assert!(set(&client, 1500, Some(true)).expect("the second answers").was_resent());
}

// A host that swallows packets: nothing was sent, so every operation goes on.
#[test]
fn what_must_not_be_sent_twice_goes_elsewhere_while_it_has_not_been_sent() {
    thread::scope(|scope| {
        for operation in OPERATIONS.iter().filter(|operation| !operation.may_resend()) {
            scope.spawn(move || {
                let (hanging, good) = (HangingListener::new(), V2.member(Answers));
                let client = V2.client(&[hanging.endpoint(), good.endpoint()]);
                let response = operation.run_with(&client, &Context::with_timeout(ms(2000))).expect(operation.name);
                assert!(!response.was_resent(), "{}", operation.name);
                assert_eq!(good.calls(), 1, "{}", operation.name);
            });
        }
    });
}

#[on_both_protocols]
fn a_bad_endpoint_is_asked_after_all_good_ones_until_a_look_in_the_background_finds_it_good(protocol: Protocol) {
    let gate = Gate::new();
    let bad = protocol.member(WaitsAt(Place::Start, gate.clone()));
    let flaky = protocol.member_in_turn([Answers, IsBehindABrokenGateway, Answers]);
    let good = protocol.member(Answers);
    let client = protocol.client_of([&flaky, &bad, &good]);
    get(&client, 1500).expect("the first");
    get(&client, 1500).expect("the second is overtaken by the third");
    assert_eq!((flaky.calls(), bad.calls(), good.calls()), (2, 1, 1));
    // A look goes on beside the calls.
    let call = || drop(get(&client, 3000).expect("the third"));
    wait_until("a look at the bad endpoint", || {
        call();
        bad.checks() > 0
    });
    assert_eq!(bad.calls(), 1, "no call has asked it since");
    gate.open();
    let mut looks = (bad.checks(), Instant::now());
    wait_until("the endpoint is good again, and no longer looked at", || {
        call();
        if bad.checks() != looks.0 {
            looks = (bad.checks(), Instant::now());
        }
        looks.1.elapsed() > Duration::from_millis(2500)
    });
    assert_eq!(good.checks(), 0, "a good endpoint is left in peace");
}

#[on_both_protocols]
fn a_call_passes_over_endpoints_that_are_known_to_be_bad(protocol: Protocol) {
    let bad = protocol.member(IsSilent);
    let flaky = protocol.member_in_turn([Answers, IsBehindABrokenGateway, Answers]);
    let good = protocol.member(Answers);
    let client = protocol.client_of([&bad, &flaky, &good]);
    get(&client, 1500).expect("the second, after the first has had its share");
    let started = Instant::now();
    get(&client, 20_000).expect("the third, because the second fails");
    get(&client, 20_000).expect("the third is pinned");
    assert!(started.elapsed() < Duration::from_secs(3), "nobody waits for the first again");
    assert_eq!((bad.calls(), flaky.calls(), good.calls()), (1, 2, 2));
}

#[on_both_protocols]
fn when_all_are_bad_every_one_is_still_tried(protocol: Protocol) {
    let members = [0, 1, 2].map(|_| protocol.member_in_turn([HasNoLeader, Answers]));
    let client = protocol.client_of(members.each_ref());
    assert_eq!(get(&client, 5000).expect_err("no leader").list().len(), 3);
    get(&client, 5000).expect("they have recovered, and a call finds out before a look does");
}

/// A context that neither ends nor can be cancelled.
fn without_end() -> Context {
    Context::new()
}

// The deadline itself ends the wait for the last one, also when another one was asked before.
#[test]
fn a_write_that_must_not_be_sent_twice_waits_for_the_last_endpoint_until_the_deadline() {
    let (refused, frozen) = (refused_endpoint(), V2.member(IsSilent));
    let client = V2.client(&[refused.endpoint(), frozen.endpoint()]);
    let failure = client.members().add(["http://a:1"]).timeout(ms(800)).wait().expect_err("frozen");
    assert_eq!(
        (failure.kind(), failure.outcome()),
        (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied),
        "{failure:?}"
    );
    assert_eq!(kinds(&failure), [ErrorKind::Connect, ErrorKind::Timeout], "{failure:?}");
    assert_eq!(frozen.checks(), 0, "nobody asks whether it is alive");
}

// A stopped member costs a call at most its fair share of the deadline.
#[test]
fn a_write_that_must_not_be_sent_twice_is_given_up_at_the_end_of_the_share_of_a_dead_endpoint() {
    let (frozen, other) = (V2.member(IsSilent), V2.member(Answers));
    let client = V2.client_of([&frozen, &other]);
    let create = || client.keys().create("/k", "v").timeout(ms(2000)).wait();
    let started = Instant::now();
    let failure = create().expect_err("frozen");
    let took = started.elapsed();
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied), "{failure:?}");
    assert!(took >= Duration::from_millis(950) && took < Duration::from_millis(1700), "half of it: {took:?}");
    assert_eq!(other.calls(), 0);
    let started = Instant::now();
    create().expect("the other endpoint");
    assert!(started.elapsed() < Duration::from_millis(700), "later calls pay nothing");
}

// Programs with a timer of their own end calls in this way, and never by a deadline.
#[test]
fn calls_that_are_cancelled_again_and_again_leave_a_silent_endpoint() {
    let (silent, other) = (V2.member(IsSilent), V2.member(Answers));
    let client = V2.client_of([&silent, &other]);
    let started = Instant::now();
    wait_until("a call reaches the other endpoint", || {
        let context = Context::new();
        thread::scope(|scope| {
            scope.spawn(|| {
                context.wait_timeout(ms(100)).expect("a wait");
                context.cancel();
            });
            client.keys().get("/k").context(&context).wait().is_ok()
        })
    });
    assert!(started.elapsed() >= Duration::from_secs(1), "a few cancellations say nothing about an endpoint");
}

#[on_both_protocols]
fn a_probe_with_little_time_does_not_end_a_write_before_its_deadline(protocol: Protocol) {
    let members = [(); 3].map(|()| protocol.member(IsSilent));
    let failure = set(&protocol.client_of(members.each_ref()), 150, Some(false)).expect_err("no answer");
    assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
}

mod slow {
    use super::*;

    // Promise 2: no call hangs because a server is stopped.
    #[test]
    fn without_a_deadline_a_frozen_endpoint_is_given_up_and_a_slow_one_is_waited_for() {
        let gate = Gate::new();
        let patient = gate.clone();
        let slow = V2.member_by(move |asked| match asked {
            Asked::Check => Answers,
            _ => WaitsAt(Place::Start, patient.clone()),
        });
        let (frozen, other) = (V2.member(IsSilent), V2.member(Answers));
        let write = |member| V2.client_of([member, &other]).keys().create("/k", "v").context(&without_end()).wait();
        thread::scope(|scope| {
            let waiting = scope.spawn(|| write(&slow));
            let read = scope.spawn(|| {
                let alone = V2.client_of([&frozen]);
                alone.keys().get("/k").context(&without_end()).wait().expect_err("frozen")
            });
            let written = write(&frozen).expect_err("frozen");
            assert_eq!((written.kind(), written.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied), "{written:?}");
            assert!(written.to_string().contains("given up"), "{written:?}");
            let read = read.join().expect("it returns");
            assert_eq!((read.kind(), kinds(&read)), (ErrorKind::Cluster, vec![ErrorKind::Timeout]), "{read:?}");
            assert!(!waiting.is_finished());
            gate.open();
            waiting.join().expect("it returns").expect("the slow answer counts");
        });
        assert_eq!([&slow, &frozen, &other].map(Member::writes), [1, 1, 0], "nothing is sent twice");
    }
}
