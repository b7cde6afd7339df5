//! Whatever a watch is doing, it can be ended from anywhere at once; and what has come is not lost by it.

use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys::WatchOptions;
use etcd_client::{Client, Config, Context, ErrorKind};
use etcd_test_clients::{ValueText, client_over_v2, config_over_v2, ms};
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
    options: WatchOptions,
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
        Stuck { options: after(10).resync(true), ..state },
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
fn interrupted_by(protocol: Protocol, status: ErrorKind, interrupt: impl Fn(&Client, &Context)) {
    for place in places(protocol) {
        let client = protocol.client(std::slice::from_ref(&place.endpoint));
        let mut watcher = watch(&client, &place.options);
        let context = Context::new();
        thread::scope(|scope| {
            let waiting = scope.spawn(|| {
                loop {
                    match watcher.next().context(&context).wait() {
                        // What is on the way there.
                        Ok(_) => {}
                        Err(failure) if failure.kind() == ErrorKind::Cluster => {}
                        Err(failure) => return (failure, Instant::now()),
                    }
                }
            });
            (place.reached)();
            let interrupted = Instant::now();
            interrupt(&client, &context);
            let took = interrupted.elapsed();
            assert!(took < AT_ONCE, "{}: the interruption itself took {took:?}", place.name);
            let (failure, returned) = waiting.join().expect("no panic");
            assert_eq!(failure.kind(), status, "{}: {failure:?}", place.name);
            let took = returned.saturating_duration_since(interrupted);
            assert!(took < AT_ONCE, "{}: {took:?}", place.name);
        });
    }
}

#[on_both_protocols]
fn a_cancelled_context_wakes_next_wherever_it_is(protocol: Protocol) {
    interrupted_by(protocol, ErrorKind::Canceled, |_, context| context.cancel());
}

#[on_both_protocols]
fn the_close_of_the_client_wakes_next_wherever_it_is(protocol: Protocol) {
    interrupted_by(protocol, ErrorKind::Closed, |client, _| client.close(ms(10_000)).expect("closed in time"));
}

#[on_both_protocols]
fn a_deadline_ends_next_wherever_it_is(protocol: Protocol) {
    let places = places(protocol);
    thread::scope(|scope| {
        for place in &places {
            let (name, endpoint, options) = (place.name, place.endpoint.clone(), &place.options);
            scope.spawn(move || {
                let mut watcher = watch(&protocol.client(&[endpoint]), options);
                let (started, context) = (Instant::now(), Context::with_timeout(ms(300)));
                let failure = loop {
                    match watcher.next().context(&context).wait() {
                        Ok(_) => {}
                        Err(failure) if failure.kind() == ErrorKind::Cluster => {}
                        Err(failure) => break failure,
                    }
                };
                assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{name}: {failure:?}");
                let took = started.elapsed();
                assert!(took >= Duration::from_millis(300) && took < Duration::from_millis(1300), "{name}: {took:?}");
            });
        }
    });
}

#[on_both_protocols]
fn a_drop_in_another_thread_wakes_next_wherever_it_is(protocol: Protocol) {
    for place in places(protocol) {
        let client = protocol.client(std::slice::from_ref(&place.endpoint));
        let mut watcher = watch(&client, &place.options);
        // The history brings an event on the way. The last call is blocked when the drop comes.
        let on_the_way = (place.name == "the history").then(|| watcher.next());
        let last = watcher.next();
        let waiting = thread::spawn(|| {
            if let Some(call) = on_the_way {
                drop(call.wait());
            }
            let failure = last.wait().expect_err("no event");
            (failure, Instant::now())
        });
        if place.name == "back-off" {
            // There next returns by itself.
            assert_eq!(waiting.join().expect("no panic").0.kind(), ErrorKind::Cluster);
            continue;
        }
        (place.reached)();
        // The last call of the reader must have begun, which nothing but time can tell.
        thread::sleep(ms(100));
        let dropped = Instant::now();
        drop(watcher);
        let (failure, returned) = waiting.join().expect("no panic");
        assert_eq!(failure.kind(), ErrorKind::Closed, "{}", place.name);
        assert!(returned.saturating_duration_since(dropped) < AT_ONCE, "{}", place.name);
    }
}

#[on_both_protocols]
fn a_context_that_is_over_takes_no_event_and_makes_no_traffic(protocol: Protocol) {
    let member = bringing(protocol, vec![31]);
    let mut watcher = watch(&protocol.client_of([&member]), &after(30));
    let cancelled = Context::new();
    cancelled.cancel();
    assert_eq!(watcher.next().context(&cancelled).wait().expect_err("cancelled").kind(), ErrorKind::Canceled);
    assert_eq!(
        watcher.next().timeout(Duration::ZERO).wait().expect_err("too late").kind(),
        ErrorKind::DeadlineExceeded
    );
    assert_eq!(member.connections(), 0);
    assert_eq!(indexes(&mut watcher, 1), [31]);
    assert_eq!(watcher.next().context(&cancelled).wait().expect_err("cancelled").kind(), ErrorKind::Canceled);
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
    let hasty = |config: Config| config.set("header_timeout", "100ms").request_timeout(ms(150));
    let mut watcher = watch(&protocol.client_with(&[member.endpoint()], hasty), &WatchOptions::new());
    thread::scope(|scope| {
        let (waiting, started) = (scope.spawn(|| watcher.next().wait()), Instant::now());
        wait_until("both timeouts have passed", || started.elapsed() > Duration::from_millis(600));
        gate.open();
        assert_eq!(waiting.join().expect("no panic").expect("an event").value_text(), "v31");
    });
    assert_eq!(member.watched_from(), [0], "asked once");
}

#[test]
fn a_watch_without_a_stream_waits_for_its_head_beyond_both_timeouts() {
    let gate = Gate::new();
    let server = ScriptedServer::always(one(31).wait_at(Place::Start, &gate));
    let client =
        Client::new(config_over_v2(&[server.endpoint()]).set("header_timeout", "50ms").request_timeout(ms(100)))
            .expect("a client");
    let mut watcher = watch(&client, &after(30).stream(false));
    assert_eq!(watcher.next().timeout(ms(300)).wait().expect_err("nothing yet").kind(), ErrorKind::DeadlineExceeded);
    gate.open();
    assert_eq!(indexes(&mut watcher, 1), [31]);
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
        let client = client_over_v2(&server.endpoint());
        let mut watcher = watch(&client, &WatchOptions::new());
        let (mut seen, mut cancelled) = (Vec::new(), 0);
        while seen.len() < usize::try_from(COUNT).expect("small") {
            let context = Context::with_timeout(ms(u64::try_from(seen.len() % 3).expect("small") + 1));
            thread::scope(|scope| {
                scope.spawn(|| context.cancel());
                match watcher.next().context(&context).wait() {
                    Ok(event) => seen.push(event.index()),
                    Err(failure) => {
                        assert!(
                            [ErrorKind::Canceled, ErrorKind::DeadlineExceeded].contains(&failure.kind()),
                            "{failure:?}"
                        );
                        cancelled += 1;
                    }
                }
            });
            if cancelled % 7 == 0
                && let Ok(event) = watcher.next().timeout(ms(1000)).wait()
            {
                seen.push(event.index());
            }
        }
        assert!(cancelled > 10, "the test has cancelled only {cancelled} times");
        let expected: Vec<u64> = (31..).take(seen.len()).collect();
        assert_eq!(seen, expected);
    }
}
