//! Contexts: a call always comes back, and a context error beats everything else.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::{Context, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, ScriptedServer, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Protocol};
use crate::operations::{Effect, OPERATIONS};

const STALLS: [Place; 4] = [Place::Start, Place::MidHead, Place::AfterHead, Place::MidBody];

fn wait(what: &str, time: Duration) {
    let started = Instant::now();
    wait_until(what, || started.elapsed() > time);
}

// TestHTTPClusterClientDoCanceledContext
#[on_both_protocols]
fn a_context_that_is_over_sends_nothing(protocol: Protocol) {
    let member = protocol.member(Answers);
    let client = protocol.client_of([&member]);
    let cancelled = Context::new();
    cancelled.cancel();
    let passed = Context::with_timeout(Duration::ZERO);
    for operation in OPERATIONS {
        for (context, kind) in [(&cancelled, ErrorKind::Canceled), (&passed, ErrorKind::DeadlineExceeded)] {
            let failure = operation.run_with(&client, context).expect_err("it is over");
            assert_eq!((failure.kind(), failure.outcome()), (kind, Outcome::NotApplied), "{}", operation.name);
        }
    }
    assert_eq!(member.connections(), 0);
}

// TestHTTPClusterClientDoDeadlineExceedContext; TestSimpleHTTPClientDoCancelContextResponseBodyClosedWithBlockingBody
#[on_both_protocols]
fn a_deadline_ends_a_call_wherever_the_server_stalls(protocol: Protocol) {
    for place in STALLS {
        let member = protocol.member(StallsAt(place));
        let started = Instant::now();
        // Long enough for the request to leave on a busy machine, and too short for a second one.
        let context = Context::with_timeout(ms(480));
        let client = protocol.client_of([&member]);
        let failure = client.keys().get("/k").context(&context).wait().expect_err("stalled");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{place:?}");
        assert_eq!(context.ended(), Some(ErrorKind::DeadlineExceeded), "{place:?}");
        let took = started.elapsed();
        assert!(took >= Duration::from_millis(480) && took < Duration::from_secs(3), "{place:?}: {took:?}");
        assert_eq!(
            failure.endpoint(),
            Some(member.endpoint().as_str()),
            "the error names the endpoint that it waited for"
        );
        member.wait_for_abandoned(1);
    }
}

// TestSimpleHTTPClientDoCancelContext and its relatives
#[on_both_protocols]
fn cancelling_wakes_a_blocked_call_within_milliseconds(protocol: Protocol) {
    for place in STALLS {
        let member = protocol.member(StallsAt(place));
        let client = protocol.client_of([&member]);
        let context = Context::new();
        thread::scope(|scope| {
            let call = scope.spawn(|| {
                let failure = client.keys().get("/k").context(&context).wait().expect_err("cancelled");
                (failure, Instant::now())
            });
            member.wait_for_calls(1);
            let cancelled = Instant::now();
            context.cancel();
            let (failure, returned) = call.join().expect("the call returns");
            assert_eq!(failure.kind(), ErrorKind::Canceled, "{place:?}");
            // Go returns the bare error of the context. Ours also says where the call was.
            assert_eq!(kinds(&failure), [ErrorKind::Canceled], "{place:?}");
            assert_eq!(failure.endpoint(), Some(member.endpoint().as_str()), "{place:?}");
            let took = returned.saturating_duration_since(cancelled);
            assert!(took < Duration::from_millis(500), "{place:?}: {took:?}");
        });
        member.wait_for_abandoned(1);
        client.close(ms(10_000)).expect("nothing is left to wait for");
    }
}

// TestSimpleHTTPClientDoCancelContextResponseBodyClosed; TestHTTPClusterClientDo
#[on_both_protocols]
fn a_cancelled_call_keeps_the_pin_and_its_late_answer_is_discarded(protocol: Protocol) {
    let gate = Gate::new();
    let pinned = protocol.member_in_turn([WaitsAt(Place::Start, gate.clone()), Answers]);
    let other = protocol.member(Answers);
    let client = protocol.client_of([&pinned, &other]);
    let context = Context::new();
    thread::scope(|scope| {
        let call = scope.spawn(|| client.keys().get("/late").context(&context).wait());
        pinned.wait_for_calls(1);
        context.cancel();
        assert_eq!(call.join().expect("it returns").expect_err("cancelled").kind(), ErrorKind::Canceled);
    });
    gate.open();
    assert_eq!(client.keys().get("/next").wait().expect("its own answer").value_text(), "/next");
    assert_eq!([pinned.calls(), other.calls()], [2, 0]);
}

#[on_both_protocols]
fn a_deadline_ends_a_call_that_is_still_connecting(protocol: Protocol) {
    let hanging = HangingListener::new();
    let client = protocol.client(&[hanging.endpoint()]);
    let context = Context::with_timeout(ms(150));
    let failure = client.keys().create("/k", "v").context(&context).wait().expect_err("no connection");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::DeadlineExceeded, Outcome::NotApplied));
    assert!(failure.to_string().contains("waiting for the connection"), "{failure}");
}

#[test]
fn the_outcome_of_a_call_that_was_cut_off_is_honest() {
    let silent = V2.member(IsSilent);
    thread::scope(|scope| {
        for operation in OPERATIONS {
            let client = V2.client_of([&silent]);
            scope.spawn(move || {
                // Long enough for the request to leave on a busy machine.
                let failure = operation.run_with(&client, &Context::with_timeout(ms(1000))).expect_err(operation.name);
                let expected =
                    if operation.effect == Effect::Read { Outcome::NotApplied } else { Outcome::MaybeApplied };
                assert_eq!(
                    (failure.kind(), failure.outcome()),
                    (ErrorKind::DeadlineExceeded, expected),
                    "{}",
                    operation.name
                );
            });
        }
    });
}

// "Context errors have priority over everything else collected so far", and the list is kept.
#[on_both_protocols]
fn a_context_error_wins_and_keeps_what_was_collected(protocol: Protocol) {
    let (failing, silent) = (protocol.member(IsBehindABrokenGateway), protocol.member(IsSilent));
    let context = Context::with_timeout(ms(200));
    let client = protocol.client_of([&failing, &silent]);
    let failure = client.keys().get("/k").context(&context).wait().expect_err("the deadline passes");
    assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded);
    assert_eq!(kinds(&failure), [ErrorKind::HttpStatus, ErrorKind::Timeout]);
    assert_eq!(failure.list().next().expect("an entry").http_status(), Some(502));
}

#[on_both_protocols]
fn without_a_context_the_request_timeout_counts(protocol: Protocol) {
    let member = protocol.member(StallsAt(Place::MidBody));
    let client = protocol.client_with(&[member.endpoint()], |config| config.request_timeout(ms(120)));
    let started = Instant::now();
    assert_eq!(client.keys().get("/k").wait().expect_err("stalled").kind(), ErrorKind::DeadlineExceeded);
    assert!(started.elapsed() >= Duration::from_millis(120));
}

// Go's #3425: the first hung endpoint eats the whole deadline.
#[test]
fn a_hung_endpoint_costs_its_fair_share_of_the_deadline() {
    let hanging = HangingListener::new();
    let never_reading = ScriptedServer::never_reading();
    let stalled_body = V2.member(StallsAt(Place::MidBody));
    thread::scope(|scope| {
        // A request that has not been sent moves on sooner.
        for (hung, share_ms) in
            [(hanging.endpoint(), 240), (never_reading.endpoint(), 950), (stalled_body.endpoint(), 950)]
        {
            scope.spawn(move || {
                let good = V2.member(Answers);
                let client =
                    V2.client_with(&[hung.clone(), good.endpoint()], |config| config.set("quorum_reads", "false"));
                let context = Context::with_timeout(ms(3000));
                let started = Instant::now();
                client.keys().get("/k").context(&context).wait().expect("the second endpoint answers");
                let took = started.elapsed();
                // A third: as much is spared for asking both once more.
                assert!(
                    took >= Duration::from_millis(share_ms) && took < Duration::from_millis(share_ms + 1050),
                    "{hung}: {took:?}"
                );
                let started = Instant::now();
                client.keys().get("/k").wait().expect("the second endpoint is pinned");
                assert!(started.elapsed() < Duration::from_millis(500), "{hung}: later calls pay nothing");
            });
        }
    });
}

#[test]
fn a_write_that_must_not_be_repeated_may_wait_for_an_endpoint_that_is_alive() {
    let gate = Gate::new();
    let patient = gate.clone();
    // It is alive, and slow, as during an election.
    let slow = V2.member_by(move |asked| match asked {
        Asked::Check => Answers,
        _ => WaitsAt(Place::Start, patient.clone()),
    });
    let other = V2.member(Answers);
    let client = V2.client_of([&slow, &other]);
    let context = Context::with_timeout(ms(2000));
    thread::scope(|scope| {
        let call = scope.spawn(|| client.keys().create("/k", "v").context(&context).wait());
        slow.wait_for_calls(1);
        wait("more than the fair share of the deadline, which is half of it", Duration::from_millis(1200));
        gate.open();
        call.join().expect("it returns").expect("the slow answer counts");
    });
    assert_eq!(other.calls(), 0);
}

// TestSimpleHTTPClientDoHeaderTimeout
#[on_both_protocols]
fn a_header_timeout_ends_an_attempt(protocol: Protocol) {
    let (silent, good) = (protocol.member(IsSilent), protocol.member(Answers));
    let impatient =
        |endpoints: &[String]| protocol.client_with(endpoints, |config| config.set("header_timeout", "100ms"));
    let started = Instant::now();
    impatient(&[silent.endpoint(), good.endpoint()]).keys().get("/k").wait().expect("the second endpoint answers");
    assert!(started.elapsed() >= Duration::from_millis(100) && started.elapsed() < Duration::from_secs(3));
    let alone = impatient(&[silent.endpoint()]);
    let failure = alone.keys().get("/k").wait().expect_err("no headers");
    assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::Timeout]));
    assert!(failure.list().next().expect("an entry").to_string().contains("header timeout"), "{failure:?}");
    let failure = alone.keys().create("/k", "v").wait().expect_err("no headers");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::MaybeApplied));
    silent.wait_for_abandoned(3);
}

#[on_both_protocols]
fn a_header_timeout_does_not_count_for_the_body(protocol: Protocol) {
    let gate = Gate::new();
    let member = protocol.member(WaitsAt(Place::MidBody, gate.clone()));
    let client = protocol.client_with(&[member.endpoint()], |config| config.set("header_timeout", "800ms"));
    thread::scope(|scope| {
        let call = scope.spawn(|| client.keys().get("/k").wait());
        member.wait_for_calls(1);
        wait("two header timeouts", Duration::from_millis(1600));
        gate.open();
        assert_eq!(call.join().expect("it returns").expect("the slow body counts").value_text(), "/k");
    });
}

#[on_both_protocols]
fn a_connect_timeout_ends_the_attempt_and_every_operation_goes_on(protocol: Protocol) {
    let (hanging, good) = (HangingListener::new(), protocol.member(Answers));
    let impatient = |endpoints: &[String]| protocol.client_with(endpoints, |config| config.connect_timeout(ms(100)));
    let client = impatient(&[hanging.endpoint(), good.endpoint()]);
    client.keys().create("/k", "v").wait().expect("nothing was sent to the first");
    let failure = impatient(&[hanging.endpoint()]).keys().get("/k").wait().expect_err("no connection");
    assert_eq!(kinds(&failure), [ErrorKind::Connect]);
    assert!(failure.list().next().expect("an entry").to_string().contains("connect timeout"), "{failure:?}");
}

#[on_both_protocols]
fn close_wakes_blocked_calls_and_refuses_new_ones(protocol: Protocol) {
    let silent = protocol.member(IsSilent);
    let client = protocol.client_of([&silent]);
    thread::scope(|scope| {
        let calls: Vec<_> =
            (0..8).map(|_| scope.spawn(|| client.keys().create("/k", "v").wait().expect_err("closed"))).collect();
        silent.wait_for_calls(8);
        client.close(ms(10_000)).expect("closed in time");
        for call in calls {
            let failure = call.join().expect("it returns");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Closed, Outcome::MaybeApplied));
        }
    });
    assert_eq!(client.keys().get("/k").wait().expect_err("closed").kind(), ErrorKind::Closed);
    client.close(Duration::ZERO).expect("closing twice is fine");
    silent.wait_for_ended(silent.connections());
}
