//! Calls over v3 share a connection, and none of them suffers from what happens to another.

mod cancelling;
mod connecting;
mod failures;
mod idle;
mod large_messages;
mod many_calls;
mod stream_limits;

use std::sync::Barrier;
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::kv;
use etcd_client::testing::messages::{PutResponse, ResponseHeader};
use etcd_client::{Client, Config, Error, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, ms};
use etcd_test_support::{Gate, GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::member::{Protocol, v3};

/// After a stall of this length, a client rightly takes a connection or the thread that uses it for stuck.
const SUSPECT_STALL: Duration = Duration::from_millis(50);

/// Timeouts are so long that no timer rescues a call before its test has failed.
/// These tests count requests, so each call gets its own.
fn config(endpoint: String) -> Config {
    Protocol::V3
        .config(&[endpoint])
        .set("batch_reads", "false")
        .request_timeout(ms(120_000))
        .connect_timeout(ms(120_000))
}

/// A client that has made one call.
fn connected(server: &ScriptedGrpc) -> Client {
    let client = Client::new(config(server.endpoint())).expect("a client");
    assert_get(&client, "first");
    client
}

fn mentions(call: &GrpcCall, word: &str) -> bool {
    call.body.windows(word.len()).any(|bytes| bytes == word.as_bytes())
}

fn calls_with(server: &ScriptedGrpc, word: &str) -> Vec<GrpcCall> {
    server.calls().into_iter().filter(|call| mentions(call, word)).collect()
}

/// Every put succeeds, and every key holds its own name.
fn answer(call: &GrpcCall) -> GrpcReply {
    if !call.method.ends_with("/Put") {
        return v3::answer(call);
    }
    let header = Some(ResponseHeader { revision: 30, ..ResponseHeader::default() });
    GrpcReply::message(&PutResponse { header, ..PutResponse::default() }.encode_to_vec())
}

fn after(gate: &Gate, reply: GrpcReply) -> GrpcReply {
    GrpcReply::silence().wait(gate).followed_by(reply)
}

/// A server whose answers for keys that contain `held` wait for the gate.
fn holding(gate: &Gate) -> ScriptedGrpc {
    let gate = gate.clone();
    ScriptedGrpc::by(move |call| if mentions(call, "held") { after(&gate, answer(call)) } else { answer(call) })
}

fn assert_get(client: &Client, key: &str) {
    assert_eq!(client.kv().get(key).wait().expect(key).value_text(), key);
}

fn status_and_outcome(result: Result<kv::PutResponse, Error>) -> (ErrorKind, Outcome) {
    let failure = result.expect_err("a failure");
    (failure.kind(), failure.outcome())
}

/// Runs `work` on `count` threads that start together, and `meanwhile` on this one.
fn on_threads(count: usize, work: impl Fn(usize) + Sync, meanwhile: impl FnOnce()) {
    let (start, work) = (&Barrier::new(count), &work);
    thread::scope(|scope| {
        for number in 0..count {
            scope.spawn(move || {
                start.wait();
                work(number);
            });
        }
        meanwhile();
    });
}

/// Fails unless `work` ends well before the client's own timers would try another connection.
fn promptly<T>(work: impl FnOnce() -> T) -> T {
    let started = Instant::now();
    let result = work();
    assert!(started.elapsed().as_secs() < 4, "it took {:?}", started.elapsed());
    result
}
