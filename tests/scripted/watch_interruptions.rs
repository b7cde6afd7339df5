//! Whatever a watch is doing, it can be ended from anywhere at once; and what has come is not lost by it.

use std::sync::Arc;
use std::sync::atomic::{AtomicPtr, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::keys::watcher::{etcd_watcher, etcd_watcher_free, etcd_watcher_next};
use etcd_client::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Watch, Watcher};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, HangingListener, Place, Reply, ScriptedServer, refused_endpoint, wait_until};

use crate::member::Does::{self, *};
use crate::member::{Asked, Member, Protocol};
use crate::watching::*;

/// Far more than the few milliseconds that it takes, for a busy machine.
const AT_ONCE: Duration = Duration::from_millis(500);

/// A place where a watch can be stuck.
struct Stuck {
    name: &'static str,
    endpoint: String,
    options: Watch,
    /// Waits until it is stuck there.
    reached: Box<dyn Fn()>,
    _keeps: Box<dyn std::any::Any>,
}

fn stuck_at(name: &'static str, member: Member, is_there: fn(&Member) -> bool) -> Stuck {
    let member = Arc::new(member);
    let (endpoint, waiting) = (member.endpoint(), member.clone());
    let reached = Box::new(move || wait_until(name, || is_there(&waiting)));
    Stuck { name, endpoint, options: after(10), reached, _keeps: Box::new(member) }
}

/// A connection is not visible from outside before it is there; the time is only to get there.
fn stuck_without_a_connection(name: &'static str, endpoint: String, keeps: impl std::any::Any) -> Stuck {
    let reached = Box::new(|| thread::sleep(Duration::from_millis(60)));
    Stuck { name, endpoint, options: after(10), reached, _keeps: Box::new(keeps) }
}

fn places(protocol: Protocol) -> Vec<Stuck> {
    let (hanging, refused) = (HangingListener::new(), refused_endpoint());
    let was_asked = |member: &Member| !member.asked().is_empty();
    let is_watched = |member: &Member| !member.watched_from().is_empty();
    let brings = |does: Does| {
        protocol.member_by(move |asked| if matches!(asked, Asked::Watch(_)) { does.clone() } else { Answers })
    };
    let resync = protocol.member_by(|asked| match asked {
        Asked::Watch(_) => HasForgotten,
        Asked::Check => Answers,
        _ => IsSilent,
    });
    let state = stuck_at("the state", resync, |member| member.reads() > 0);
    let mut places = vec![
        stuck_without_a_connection("connecting", hanging.endpoint(), hanging),
        stuck_at("the head", protocol.member(IsSilent), was_asked),
        stuck_at("half a head", protocol.member(StallsAt(Place::MidHead)), was_asked),
        stuck_at("an event", brings(Brings(30, vec![])), is_watched),
        stuck_at("half an event", brings(StallsAt(Place::MidBody)), is_watched),
        Stuck { options: Watch { resync: true, ..after(10) }, ..state },
        stuck_without_a_connection("back-off", refused.endpoint(), refused),
    ];
    if protocol == Protocol::V2 {
        places.extend([the_end_of_a_refusal(), the_history()]);
    }
    places
}

fn the_end_of_a_refusal() -> Stuck {
    let server = ScriptedServer::always(refusal(400, 401, 9).stall_at(Place::MidBody));
    stuck_at("the end of a refusal", Member::V2(server), |member| !member.asked().is_empty())
}

fn the_history() -> Stuck {
    let server = ScriptedServer::by(|request| match if is_check(request) { 99 } else { wait_index(request) } {
        11 => stream(20, &[event(12)]),
        0 => stream(20, &[]),
        _ => Reply::new(200).stall_at(Place::Start),
    });
    stuck_at("the history", Member::V2(server), |member| member.asked().len() >= 3)
}

/// Blocks in `next` at each place, interrupts it, and checks how it ends and how fast.
fn interrupted_by(protocol: Protocol, status: i32, interrupt: impl Fn(&Client, &Watcher, &Context)) {
    for place in places(protocol) {
        let client = protocol.client(std::slice::from_ref(&place.endpoint));
        let watcher = watch(&client, &place.options);
        let context = Context::new();
        thread::scope(|scope| {
            let waiting = scope.spawn(|| {
                loop {
                    match watcher.next_with(Some(&context)) {
                        // What is on the way there.
                        Ok(_) => {}
                        Err(failure) if failure.status == ETCD_ERR_CLUSTER => {}
                        Err(failure) => return (failure, Instant::now()),
                    }
                }
            });
            (place.reached)();
            let interrupted = Instant::now();
            interrupt(&client, &watcher, &context);
            let took = interrupted.elapsed();
            assert!(took < AT_ONCE, "{}: the interruption itself took {took:?}", place.name);
            let (failure, returned) = waiting.join().expect("no panic");
            assert_eq!(failure.status, status, "{}: {failure:?}", place.name);
            let took = returned.saturating_duration_since(interrupted);
            assert!(took < AT_ONCE, "{}: {took:?}", place.name);
        });
    }
}

#[on_both_protocols]
fn a_cancelled_context_wakes_next_wherever_it_is(protocol: Protocol) {
    interrupted_by(protocol, ETCD_ERR_CANCELED, |_, _, context| context.cancel());
}

#[on_both_protocols]
fn stop_wakes_next_wherever_it_is_and_waits_for_it(protocol: Protocol) {
    interrupted_by(protocol, ETCD_ERR_CLOSED, |_, watcher, _| assert_eq!(watcher.stop(10_000), ETCD_OK));
}

#[on_both_protocols]
fn the_close_of_the_client_wakes_next_wherever_it_is(protocol: Protocol) {
    interrupted_by(protocol, ETCD_ERR_CLOSED, |client, _, _| client.close(10_000).expect("closed in time"));
}

#[on_both_protocols]
fn a_deadline_ends_next_wherever_it_is(protocol: Protocol) {
    let places = places(protocol);
    thread::scope(|scope| {
        for place in &places {
            let (name, endpoint, options) = (place.name, place.endpoint.clone(), place.options);
            scope.spawn(move || {
                let watcher = watch(&protocol.client(&[endpoint]), &options);
                let (started, context) = (Instant::now(), Context::with_timeout_ms(300));
                let failure = loop {
                    match watcher.next_with(Some(&context)) {
                        Ok(_) => {}
                        Err(failure) if failure.status == ETCD_ERR_CLUSTER => {}
                        Err(failure) => break failure,
                    }
                };
                assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED, "{name}: {failure:?}");
                let took = started.elapsed();
                assert!(took >= Duration::from_millis(300) && took < Duration::from_millis(1300), "{name}: {took:?}");
            });
        }
    });
}

pub(crate) fn raw_next(watcher: *mut etcd_watcher) -> i32 {
    // SAFETY: the test keeps the watcher alive until this call has begun; the outputs may be NULL.
    unsafe { etcd_watcher_next(watcher, std::ptr::null(), std::ptr::null_mut(), std::ptr::null_mut()) }
}

#[on_both_protocols]
fn free_in_another_thread_wakes_next_wherever_it_is(protocol: Protocol) {
    for place in places(protocol) {
        let client = protocol.client(std::slice::from_ref(&place.endpoint));
        let watcher = watch(&client, &place.options);
        let raw = AtomicPtr::new(watcher.raw());
        std::mem::forget(watcher);
        thread::scope(|scope| {
            let waiting = scope.spawn(|| {
                // Errors and events on the way there are few; the last call is blocked when the free comes.
                let mut status = ETCD_OK;
                for _ in 0..if matches!(place.name, "the history") { 2 } else { 1 } {
                    status = raw_next(raw.load(Ordering::SeqCst));
                }
                (status, Instant::now())
            });
            if place.name == "back-off" {
                // There next returns by itself.
                assert_eq!(waiting.join().expect("no panic").0, ETCD_ERR_CLUSTER);
                // SAFETY: no thread uses it any more.
                unsafe { etcd_watcher_free(raw.load(Ordering::SeqCst)) };
                return;
            }
            (place.reached)();
            // The second call of the reader must have begun, which nothing but time can tell.
            thread::sleep(Duration::from_millis(100));
            let freed = Instant::now();
            // SAFETY: the reader is inside its last call, and does not touch the pointer again.
            unsafe { etcd_watcher_free(raw.load(Ordering::SeqCst)) };
            let (status, returned) = waiting.join().expect("no panic");
            assert_eq!(status, ETCD_ERR_CLOSED, "{}", place.name);
            assert!(returned.saturating_duration_since(freed) < AT_ONCE, "{}", place.name);
        });
    }
}

#[on_both_protocols]
fn a_context_that_is_over_takes_no_event_and_makes_no_traffic(protocol: Protocol) {
    let member = bringing(protocol, vec![31]);
    let watcher = watch(&protocol.client_of([&member]), &after(30));
    let cancelled = Context::new();
    cancelled.cancel();
    assert_eq!(watcher.next_with(Some(&cancelled)).expect_err("cancelled").status, ETCD_ERR_CANCELED);
    assert_eq!(watcher.next_within(0).expect_err("too late").status, ETCD_ERR_DEADLINE_EXCEEDED);
    assert_eq!(member.connections(), 0);
    assert_eq!(indexes(&watcher, 1), [31]);
    assert_eq!(watcher.next_with(Some(&cancelled)).expect_err("cancelled").status, ETCD_ERR_CANCELED);
}

/// Sends these events to every watch, after index 30.
pub(crate) fn bringing(protocol: Protocol, events: Vec<u64>) -> Member {
    protocol.member_by(move |asked| match asked {
        Asked::Watch(_) => Brings(30, events.clone()),
        _ => Answers,
    })
}

#[on_both_protocols]
fn neither_header_timeout_nor_request_timeout_ends_a_watch(protocol: Protocol) {
    let gate = Gate::new();
    let held = gate.clone();
    let member = protocol.member_by(move |asked| match asked {
        Asked::Watch(_) => BringsLater(30, vec![], held.clone(), vec![31]),
        _ => Answers,
    });
    let hasty = |config: Config| config.header_timeout_ms(100).request_timeout_ms(150);
    let watcher = watch(&protocol.client_with(&[member.endpoint()], hasty), &Watch::default());
    thread::scope(|scope| {
        let (waiting, started) = (scope.spawn(|| watcher.next()), Instant::now());
        wait_until("both timeouts have passed", || started.elapsed() > Duration::from_millis(600));
        gate.open();
        assert_eq!(waiting.join().expect("no panic").expect("an event").value(), "v31");
    });
    assert_eq!(member.watched_from(), [0], "asked once");
}

#[test]
fn a_watch_without_a_stream_waits_for_its_head_beyond_both_timeouts() {
    let gate = Gate::new();
    let server = ScriptedServer::always(one(31).wait_at(Place::Start, &gate));
    let client = Config::over_v2(&[server.endpoint()]).header_timeout_ms(50).request_timeout_ms(100).build();
    let watcher = watch(&client, &Watch { stream: false, ..after(30) });
    assert_eq!(watcher.next_within(300).expect_err("nothing yet").status, ETCD_ERR_DEADLINE_EXCEEDED);
    gate.open();
    assert_eq!(indexes(&watcher, 1), [31]);
}

mod slow {
    use super::*;

    #[test]
    fn events_that_arrive_together_with_a_cancellation_are_not_lost() {
        const COUNT: u64 = 3000;
        // On a busy machine there are pauses after which the watch asks again, from where it is.
        let server = ScriptedServer::by(move |request| {
            if !is_watch(request) {
                return refusal(404, 100, 30 + COUNT);
            }
            let next = wait_index(request).max(31);
            let events: Vec<String> = (next..31 + COUNT).map(event).collect();
            let pieces = events.chunks(3).map(<[String]>::concat);
            head(next - 1).unfinished_chunks(pieces).drip(300, Duration::from_micros(200))
        });
        let client = Client::over_v2(&server.endpoint());
        let watcher = watch(&client, &Watch::default());
        let (mut seen, mut cancelled) = (Vec::new(), 0);
        while seen.len() < usize::try_from(COUNT).expect("small") {
            let context = Context::with_timeout_ms(i64::try_from(seen.len() % 3).expect("small") + 1);
            thread::scope(|scope| {
                scope.spawn(|| context.cancel());
                match watcher.next_with(Some(&context)) {
                    Ok(event) => seen.push(event.index),
                    Err(failure) => {
                        assert!(
                            [ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED].contains(&failure.status),
                            "{failure:?}"
                        );
                        cancelled += 1;
                    }
                }
            });
            if cancelled % 7 == 0
                && let Ok(event) = watcher.next_within(1000)
            {
                seen.push(event.index);
            }
        }
        assert!(cancelled > 10, "the test has cancelled only {cancelled} times");
        let expected: Vec<u64> = (31..).take(seen.len()).collect();
        assert_eq!(seen, expected);
    }
}
