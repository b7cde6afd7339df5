//! Contexts: a call always comes back, and a context error beats everything else.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_client::capi::status::*;
use etcd_test_harness::{Context, Get};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, ScriptedServer, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Protocol};
use crate::operations::{Effect, with_context};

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
    let passed = Context::with_timeout_ms(0);
    for operation in with_context() {
        for (context, status) in [(&cancelled, ETCD_ERR_CANCELED), (&passed, ETCD_ERR_DEADLINE_EXCEEDED)] {
            let failure = operation.run_with(&client, context).expect_err("it is over");
            assert_eq!((failure.status, failure.outcome), (status, ETCD_NOT_APPLIED), "{}", operation.name);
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
        let context = Context::with_timeout_ms(480);
        let client = protocol.client_of([&member]);
        let failure = client.get_with(Some(&context), "/k", &Get::default()).expect_err("stalled");
        assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED, "{place:?}");
        assert_eq!(context.status(), ETCD_ERR_DEADLINE_EXCEEDED, "{place:?}");
        let took = started.elapsed();
        assert!(took >= Duration::from_millis(480) && took < Duration::from_secs(3), "{place:?}: {took:?}");
        assert_eq!(failure.endpoint, Some(member.endpoint()), "the error names the endpoint that it waited for");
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
                let failure = client.get_with(Some(&context), "/k", &Get::default()).expect_err("cancelled");
                (failure, Instant::now())
            });
            member.wait_for_calls(1);
            let cancelled = Instant::now();
            context.cancel();
            let (failure, returned) = call.join().expect("the call returns");
            assert_eq!(failure.status, ETCD_ERR_CANCELED, "{place:?}");
            // Go returns the bare error of the context. Ours also says where the call was.
            assert_eq!(failure.statuses(), [ETCD_ERR_CANCELED], "{place:?}");
            assert_eq!(failure.endpoint, Some(member.endpoint()), "{place:?}");
            let took = returned.saturating_duration_since(cancelled);
            assert!(took < Duration::from_millis(500), "{place:?}: {took:?}");
        });
        member.wait_for_abandoned(1);
        client.close(10_000).expect("nothing is left to wait for");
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
        let call = scope.spawn(|| client.get_with(Some(&context), "/late", &Get::default()));
        pinned.wait_for_calls(1);
        context.cancel();
        assert_eq!(call.join().expect("it returns").expect_err("cancelled").status, ETCD_ERR_CANCELED);
    });
    gate.open();
    assert_eq!(client.get("/next").expect("its own answer").value(), "/next");
    assert_eq!([pinned.calls(), other.calls()], [2, 0]);
}

#[on_both_protocols]
fn a_deadline_ends_a_call_that_is_still_connecting(protocol: Protocol) {
    let hanging = HangingListener::new();
    let client = protocol.client(&[hanging.endpoint()]);
    let context = Context::with_timeout_ms(150);
    let failure = client.create_with(Some(&context), "/k", "v").expect_err("no connection");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_DEADLINE_EXCEEDED, ETCD_NOT_APPLIED));
    assert!(failure.message.contains("waiting for the connection"), "{}", failure.message);
}

#[test]
fn the_outcome_of_a_call_that_was_cut_off_is_honest() {
    let silent = V2.member(IsSilent);
    thread::scope(|scope| {
        for operation in with_context() {
            let client = V2.client_of([&silent]);
            scope.spawn(move || {
                // Long enough for the request to leave on a busy machine.
                let failure = operation.run_with(&client, &Context::with_timeout_ms(1000)).expect_err(operation.name);
                let expected = if operation.effect == Effect::Read { ETCD_NOT_APPLIED } else { ETCD_MAYBE_APPLIED };
                assert_eq!(
                    (failure.status, failure.outcome),
                    (ETCD_ERR_DEADLINE_EXCEEDED, expected),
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
    let context = Context::with_timeout_ms(200);
    let client = protocol.client_of([&failing, &silent]);
    let failure = client.get_with(Some(&context), "/k", &Get::default()).expect_err("the deadline passes");
    assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED);
    assert_eq!(failure.statuses(), [ETCD_ERR_HTTP_STATUS, ETCD_ERR_TIMEOUT]);
    assert_eq!(failure.list[0].http_status, 502);
}

#[on_both_protocols]
fn without_a_context_the_request_timeout_counts(protocol: Protocol) {
    let member = protocol.member(StallsAt(Place::MidBody));
    let client = protocol.client_with(&[member.endpoint()], |config| config.request_timeout_ms(120));
    let started = Instant::now();
    assert_eq!(client.get("/k").expect_err("stalled").status, ETCD_ERR_DEADLINE_EXCEEDED);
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
                let client = V2.client_with(&[hung.clone(), good.endpoint()], |config| {
                    config.protocol(ETCD_PROTOCOL_V2).quorum_reads(false)
                });
                let context = Context::with_timeout_ms(3000);
                let started = Instant::now();
                client.get_with(Some(&context), "/k", &Get::default()).expect("the second endpoint answers");
                let took = started.elapsed();
                // A third: as much is spared for asking both once more.
                assert!(
                    took >= Duration::from_millis(share_ms) && took < Duration::from_millis(share_ms + 1050),
                    "{hung}: {took:?}"
                );
                let started = Instant::now();
                client.get("/k").expect("the second endpoint is pinned");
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
    let context = Context::with_timeout_ms(2000);
    thread::scope(|scope| {
        let call = scope.spawn(|| client.create_with(Some(&context), "/k", "v"));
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
    let impatient = |endpoints: &[String]| protocol.client_with(endpoints, |config| config.header_timeout_ms(100));
    let started = Instant::now();
    impatient(&[silent.endpoint(), good.endpoint()]).get("/k").expect("the second endpoint answers");
    assert!(started.elapsed() >= Duration::from_millis(100) && started.elapsed() < Duration::from_secs(3));
    let alone = impatient(&[silent.endpoint()]);
    let failure = alone.get("/k").expect_err("no headers");
    assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_TIMEOUT]));
    assert!(failure.list[0].message.contains("header timeout"), "{failure:?}");
    let failure = alone.create("/k", "v").expect_err("no headers");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_TIMEOUT, ETCD_MAYBE_APPLIED));
    silent.wait_for_abandoned(3);
}

#[on_both_protocols]
fn a_header_timeout_does_not_count_for_the_body(protocol: Protocol) {
    let gate = Gate::new();
    let member = protocol.member(WaitsAt(Place::MidBody, gate.clone()));
    let client = protocol.client_with(&[member.endpoint()], |config| config.header_timeout_ms(800));
    thread::scope(|scope| {
        let call = scope.spawn(|| client.get("/k"));
        member.wait_for_calls(1);
        wait("two header timeouts", Duration::from_millis(1600));
        gate.open();
        assert_eq!(call.join().expect("it returns").expect("the slow body counts").value(), "/k");
    });
}

#[on_both_protocols]
fn a_connect_timeout_ends_the_attempt_and_every_operation_goes_on(protocol: Protocol) {
    let (hanging, good) = (HangingListener::new(), protocol.member(Answers));
    let impatient = |endpoints: &[String]| protocol.client_with(endpoints, |config| config.connect_timeout_ms(100));
    let client = impatient(&[hanging.endpoint(), good.endpoint()]);
    client.create("/k", "v").expect("nothing was sent to the first");
    let failure = impatient(&[hanging.endpoint()]).get("/k").expect_err("no connection");
    assert_eq!(failure.statuses(), [ETCD_ERR_CONNECT]);
    assert!(failure.list[0].message.contains("connect timeout"), "{failure:?}");
}

#[on_both_protocols]
fn close_wakes_blocked_calls_and_refuses_new_ones(protocol: Protocol) {
    let silent = protocol.member(IsSilent);
    let client = protocol.client_of([&silent]);
    thread::scope(|scope| {
        let calls: Vec<_> = (0..8).map(|_| scope.spawn(|| client.create("/k", "v").expect_err("closed"))).collect();
        silent.wait_for_calls(8);
        client.close(10_000).expect("closed in time");
        for call in calls {
            let failure = call.join().expect("it returns");
            assert_eq!((failure.status, failure.outcome), (ETCD_ERR_CLOSED, ETCD_MAYBE_APPLIED));
        }
    });
    assert_eq!(client.get("/k").expect_err("closed").status, ETCD_ERR_CLOSED);
    client.close(0).expect("closing twice is fine");
    silent.wait_for_ended(silent.connections());
}
