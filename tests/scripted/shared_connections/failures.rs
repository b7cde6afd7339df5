//! A connection fails under many calls. Each gets the right outcome, and the next call gets a new connection.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use etcd_client::{Client, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::ms;
use etcd_test_support::scripted_grpc::frame::{Frame, GOAWAY, PING};
use etcd_test_support::{Gate, GrpcCall, GrpcReply, ScriptedGrpc, holds_unless_stalled, wait_until};

use super::{
    SUSPECT_STALL, after, answer, assert_get, calls_with, connected, mentions, on_threads, status_and_outcome,
};

const CALLS: usize = 16;

/// Runs `call` on many threads. When all calls have arrived, those on the first connection get the reply of `fault`.
/// Returns how many requests were sent again.
fn resent_after(fault: fn(&GrpcCall) -> GrpcReply, call: impl Fn(&Client, usize) -> bool + Sync) -> usize {
    let mut resent = 0;
    holds_unless_stalled("all calls are on one connection", SUSPECT_STALL, || {
        let gate = Gate::new();
        let held = gate.clone();
        let server = ScriptedGrpc::by(move |call| match call.connection == 0 && !mentions(call, "first") {
            true => after(&held, fault(call)),
            false => answer(call),
        });
        let client = connected(&server);
        let is_shared = || server.wait_for_calls(1 + CALLS)[..=CALLS].iter().all(|call| call.connection == 0);
        let release = || {
            server.wait_for_calls(1 + CALLS);
            gate.open();
        };
        on_threads(CALLS, |number| assert!(call(&client, number) || !is_shared(), "call {number}"), release);
        resent = calls_with(&server, "key").len() - CALLS;
        if is_shared() {
            client.kv().put("next", "v").wait().expect("a new connection");
            assert_ne!(calls_with(&server, "next")[0].connection, 0);
            server.wait_for_ended(1);
        }
        is_shared()
    });
    resent
}

#[test]
fn a_broken_connection_repeats_reads_and_leaves_writes_undecided() {
    let is_undecided = |failure: Error| failure.kind() == ErrorKind::Io && failure.outcome() == Outcome::MaybeApplied;
    let call = |client: &Client, number| match number % 2 {
        0 => client.kv().get("key").wait().is_ok(),
        _ => client.kv().put("key", "v").wait().is_err_and(is_undecided),
    };
    assert_eq!(resent_after(|_| GrpcReply::silence().reset(), call), CALLS / 2);
    assert_eq!(resent_after(|_| GrpcReply::silence().close(), call), CALLS / 2);
}

#[test]
fn goaway_repeats_only_the_writes_that_the_server_did_not_take() {
    // The first call has stream 1, so the server takes five writes.
    const LAST_STREAM: u32 = 11;
    let go_away = |call: &GrpcCall| {
        let notice = GrpcReply::silence().frame(Frame::new(GOAWAY, 0, 0, [LAST_STREAM.to_be_bytes(), [0; 4]].concat()));
        if call.stream <= LAST_STREAM { notice.followed_by(answer(call)) } else { notice }
    };
    assert_eq!(resent_after(go_away, |client, _| client.kv().put("key", "v").wait().is_ok()), CALLS - 5);
}

/// A connection that gets a key with `lost` answers no call again: it only sends a ping for each.
fn losing_connections() -> ScriptedGrpc {
    let mut lost = BTreeSet::new();
    ScriptedGrpc::by(move |call| {
        lost.extend(mentions(call, "lost").then_some(call.connection));
        let ping = GrpcReply::silence().frame(Frame::new(PING, 0, 0, [0; 8]));
        if lost.contains(&call.connection) { ping } else { answer(call) }
    })
}

/// A client that has made one call, and the time that this took. Its estimate of the round trip is no longer than that.
fn connected_with_round_trip(server: &ScriptedGrpc) -> (Client, Duration) {
    let started = Instant::now();
    let client = connected(server);
    (client, started.elapsed())
}

/// The client counts silence from its last read, which the acknowledgement of the last ping proves, and allows for a round trip.
fn wait_for_silence(server: &ScriptedGrpc, round_trip: Duration) {
    wait_until("the client has read everything", || server.pongs() >= CALLS);
    std::thread::sleep(round_trip + ms(250));
}

#[test]
fn a_silent_connection_leaves_writes_undecided_and_is_closed() {
    let server = losing_connections();
    let (client, round_trip) = connected_with_round_trip(&server);
    let context = Context::new();
    let write = |_| {
        let result = client.kv().put("lost", "v").context(&context).wait();
        assert_eq!(status_and_outcome(result), (ErrorKind::Canceled, Outcome::MaybeApplied));
    };
    on_threads(CALLS, write, || {
        wait_for_silence(&server, round_trip);
        context.cancel();
    });
    server.wait_for_ended(1);
    client.kv().put("next", "v").wait().expect("a new connection");
    assert_eq!(calls_with(&server, "lost").len(), CALLS);
}

#[test]
fn new_calls_avoid_a_silent_connection_on_which_others_still_wait() {
    let server = losing_connections();
    let (client, round_trip) = connected_with_round_trip(&server);
    let context = Context::new();
    let write = |_| drop(client.kv().put("lost", "v").context(&context).wait());
    on_threads(CALLS, write, || {
        wait_for_silence(&server, round_trip);
        let result = client.kv().put("next", "v").timeout(ms(30_000)).wait();
        context.cancel();
        result.expect("a new connection");
    });
    assert_get(&client, "last");
}
