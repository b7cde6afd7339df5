//! Threads that keep calling from several processors get up to four connections, and no call depends on the further ones.
#![cfg(target_os = "linux")]

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;

use etcd_test_harness::Client;
use etcd_test_support::stalls::{pin_this_thread, processors};
use etcd_test_support::{GrpcCall, GrpcReply, ScriptedGrpc, holds_unless_stalled, wait_until};

use super::{OnDrop, SUSPECT_STALL, answer, calls_with, connected, on_threads};
use crate::member::v3::is_on_a_watch_stream;

const THREADS: usize = 8;

/// Two of the processors that this process may use.
fn two_processors() -> Option<[usize; 2]> {
    let found = processors().first_chunk().copied();
    if found.is_none() {
        etcd_test_support::report_skip("parallel connections need two processors");
    }
    found
}

/// Writes from both processors until the condition holds. No write may fail.
fn put_until(client: &Client, processors: [usize; 2], what: &str, condition: impl Fn() -> bool) {
    let is_over = AtomicBool::new(false);
    let load = |number: usize| {
        pin_this_thread(processors[number % 2]);
        while !is_over.load(SeqCst) {
            client.kv().put("load", "v").expect("an answer");
        }
    };
    on_threads(THREADS, load, || {
        let _ends_load = OnDrop(|| is_over.store(true, SeqCst));
        wait_until(what, condition);
    });
}

/// The client tries a new connection with a watch.
fn trying(reply: GrpcReply) -> ScriptedGrpc {
    ScriptedGrpc::by(move |call| if is_on_a_watch_stream(call) { reply.clone() } else { answer(call) })
}

fn connections_of(calls: impl IntoIterator<Item = GrpcCall>) -> BTreeSet<usize> {
    calls.into_iter().map(|call| call.connection).collect()
}

fn tried(server: &ScriptedGrpc) -> BTreeSet<usize> {
    connections_of(server.calls().into_iter().filter(is_on_a_watch_stream))
}

#[test]
fn busy_threads_on_two_processors_spread_over_connections() {
    if etcd_test_harness::skips_with_futures("the connections of blocking calls") {
        return;
    }
    let Some(processors) = two_processors() else { return };
    holds_unless_stalled("writes use a further connection", SUSPECT_STALL, || {
        let server = trying(GrpcReply::head().data(&[]));
        let is_used = || !tried(&server).is_disjoint(&connections_of(calls_with(&server, "load")));
        put_until(&connected(&server), processors, "a try", || is_used() || server.connections() > 3);
        is_used()
    });
}

#[test]
fn a_connection_that_is_accepted_and_not_served_gets_no_call() {
    if etcd_test_harness::skips_with_futures("the connections of blocking calls") {
        return;
    }
    let Some(processors) = two_processors() else { return };
    for reply in [GrpcReply::silence(), GrpcReply::silence().close()] {
        holds_unless_stalled("all writes are on the first connection", SUSPECT_STALL, || {
            let server = trying(reply.clone());
            put_until(&connected(&server), processors, "two tries", || server.connections() >= 3);
            connections_of(calls_with(&server, "load")) == BTreeSet::from([0])
        });
    }
}
