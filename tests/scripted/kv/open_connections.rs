//! A call on a connection that is open already: its counts, limits and outcomes.

use std::time::{Duration, Instant};

use etcd_client::kv::PutResponse;
use etcd_client::{Call, Client, Config, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::{metric, ms};
use etcd_test_support::{Gate, GrpcReply, ScriptedGrpc, holds_unless_stalled, wait_until};

use super::server::{answer, answering, connect, count, method, replying};
use crate::logins::{AUTHENTICATE, UNAUTHENTICATED, logins, token};
use crate::member::Protocol::V3;

type Finish = fn(Call<PutResponse>) -> Result<PutResponse, Error>;

/// A call runs on the caller's thread, or on that of the client.
const FINISHES: [Finish; 2] = [Call::wait, |call| call.start().wait()];

fn put(client: &Client) -> Call<PutResponse> {
    client.kv().put("k", "v")
}

fn connected(endpoints: &[String], change: impl Fn(Config) -> Config) -> Client {
    let client = V3.client_with(endpoints, change);
    connect(&client);
    client
}

fn status_and_outcome(result: Result<PutResponse, Error>) -> (ErrorKind, Outcome) {
    let failure = result.expect_err("a failure");
    (failure.kind(), failure.outcome())
}

#[test]
fn a_slow_blocking_write_is_sent_once_and_counted_once() {
    let gate = Gate::new();
    let held = gate.clone();
    let server = ScriptedGrpc::by(move |call| match method(call) {
        "Put" => GrpcReply::silence().wait(&held).followed_by(answer(call)),
        // The put is answered only after the check whether the member is alive.
        "Probe" => {
            held.open();
            answer(call)
        }
        _ => answer(call),
    });
    let client = connected(&[server.endpoint()], |config| config.request_timeout(Duration::ZERO));
    client.kv().put("k", "v").wait().expect("an answer");
    assert_eq!(count(&server, "Put"), 1);
    assert_eq!(["calls_total", "attempts_total"].map(|name| metric(&client, name)), [3.0, 3.0]);
    assert!(metric(&client, "call_duration_seconds_sum") >= 2.5);
}

#[test]
fn a_quick_call_is_counted() {
    let server = answering();
    let client = connected(&[server.endpoint()], |config| config);
    for finish in FINISHES {
        finish(put(&client)).expect("an answer");
    }
    let counts = ["calls_total", "attempts_total", "failed_calls_total"].map(|name| metric(&client, name));
    assert_eq!(counts, [4.0, 4.0, 0.0]);
}

#[test]
fn a_call_whose_context_has_ended_sends_nothing() {
    let server = answering();
    let (client, cancelled) = (connected(&[server.endpoint()], |config| config), Context::new());
    cancelled.cancel();
    for (context, status) in
        [(cancelled, ErrorKind::Canceled), (Context::with_timeout(Duration::ZERO), ErrorKind::DeadlineExceeded)]
    {
        for finish in FINISHES {
            assert_eq!(status_and_outcome(finish(put(&client).context(&context))), (status, Outcome::NotApplied));
        }
    }
    connect(&client);
    assert_eq!(count(&server, "Put"), 0);
}

#[test]
fn a_write_that_is_interrupted_on_arrival_may_have_been_applied() {
    type Interrupt = fn(&Client, &Context);
    let interruptions: [(Interrupt, _); 2] = [
        (|_, context| context.cancel(), ErrorKind::Canceled),
        (|client, _| drop(client.close(ms(30_000))), ErrorKind::Closed),
    ];
    for (interrupt, status) in interruptions {
        for finish in FINISHES {
            let server = replying("Put", GrpcReply::silence());
            let (client, context) = (connected(&[server.endpoint()], |config| config), Context::new());
            std::thread::scope(|scope| {
                let writer = scope.spawn(|| status_and_outcome(finish(put(&client).context(&context))));
                server.wait_for_calls(3);
                interrupt(&client, &context);
                assert_eq!(writer.join().expect("no panic"), (status, Outcome::MaybeApplied));
            });
            server.wait_for_abandoned(1);
        }
    }
}

#[test]
fn a_short_deadline_or_header_timeout_is_kept() {
    for (deadline_ms, header_timeout) in [(10, "0"), (30_000, "10ms")] {
        holds_unless_stalled("the call ends in time", Duration::from_millis(5), || {
            let server = replying("Put", GrpcReply::silence());
            let client = V3.client_with(&[server.endpoint()], |config| config.set("header_timeout", header_timeout));
            // On a busy machine, the first answer can take longer than so short a header timeout.
            wait_until("the client is connected", || client.kv().get("k").wait().is_ok());
            let started = Instant::now();
            client.kv().put("k", "v").timeout(ms(deadline_ms)).wait().expect_err("no answer");
            started.elapsed() < Duration::from_millis(45)
        });
    }
}

#[test]
fn a_write_stays_with_its_endpoint_when_the_list_is_replaced() {
    for finish in FINISHES {
        let (server, other) = (replying("Put", GrpcReply::silence()), answering());
        let (client, context) = (connected(&[server.endpoint()], |config| config), Context::new());
        std::thread::scope(|scope| {
            let writer = scope.spawn(|| finish(put(&client).context(&context)).expect_err("no answer"));
            server.wait_for_calls(3);
            client.set_endpoints([other.endpoint()]).expect("an endpoint");
            context.cancel();
            let failure = writer.join().expect("no panic");
            assert!(failure.to_string().contains(&server.endpoint()), "{failure:?}");
        });
        assert_eq!(count(&other, "Put"), 0);
    }
}

#[test]
fn a_write_with_an_old_token_is_sent_again_after_one_login() {
    for finish in FINISHES {
        let mut given = 0;
        let server = ScriptedGrpc::by(move |call| match method(call) {
            _ if call.method == AUTHENTICATE => {
                given += 1;
                token(&format!("t{given}"))
            }
            "Put" if call.header("token") != Some("t2") => GrpcReply::refusal(UNAUTHENTICATED, "invalid auth token"),
            _ => answer(call),
        });
        let client = connected(&[server.endpoint()], |config| config.credentials("bob", "hush"));
        finish(put(&client)).expect("an answer");
        let calls = server.calls();
        let tokens: Vec<_> =
            calls.iter().filter(|call| method(call) == "Put").map(|call| call.header("token")).collect();
        assert_eq!((tokens, logins(&server)), (vec![Some("t1"), Some("t2")], 2));
    }
}
