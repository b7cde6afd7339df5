//! A connection belongs to the client, and not to the call that has opened or used it.

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use etcd_client::{Client, Config, Context, ErrorKind};
use etcd_test_clients::{metric, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, GrpcReply, Place, RawServer, Relay, ScriptedGrpc, wait_until};

use crate::member::Does::*;
use crate::member::Protocol;

#[on_both_protocols]
fn a_connection_goes_on_opening_after_its_call_and_the_next_call_uses_it(protocol: Protocol) {
    let (authority, member) = protocol.trusted_member(Answers);
    // Only the first handshake ever proceeds.
    let gates = [Gate::new(), Gate::new()];
    let (held, relay) = (gates.clone(), Relay::to(member.endpoint()));
    let link = RawServer::start(move |number, client| {
        held[number.min(1)].wait();
        relay.adopt(client);
    });
    let client = Client::new(protocol.trusting(&authority, &[link.https()])).expect("a client");
    let get = |context: &Context| client.keys().get("/k").context(context).wait();
    let first = Context::new();
    thread::scope(|scope| {
        let getting = scope.spawn(|| get(&first));
        wait_until("the first call connects", || link.connections() > 0);
        first.cancel();
        assert_eq!(getting.join().expect("it returns").expect_err("cancelled").kind(), ErrorKind::Canceled);
    });
    gates[0].open();
    let second = get(&Context::with_timeout(ms(20_000)));
    gates[1].open();
    second.expect("the first connection");
}

#[test]
fn an_answer_that_arrives_between_two_calls_of_a_lone_thread_is_no_silence() {
    const ROUND_TRIP: Duration = Duration::from_millis(500);
    let context = Arc::new(Context::new());
    let has_returned = Gate::new();
    let (first, held) = (context.clone(), has_returned.clone());
    let member = ScriptedGrpc::by(move |_| {
        first.cancel();
        held.wait();
        GrpcReply::refusal(3, "etcdserver: key is not provided")
    });
    let relay = Relay::to(member.endpoint());
    let link = RawServer::start(move |_, client| {
        thread::sleep(ROUND_TRIP);
        relay.adopt(client);
    });
    let client = Protocol::V3.client(&[link.http()]);
    assert_eq!(client.kv().get("k").context(&context).wait().expect_err("cancelled").kind(), ErrorKind::Canceled);
    has_returned.open();
    thread::sleep(2 * ROUND_TRIP);
    assert_eq!(client.kv().get("k").wait().expect_err("refused").kind(), ErrorKind::Api);
    assert_eq!(link.connections(), 1);
}

#[on_both_protocols]
fn a_connection_that_has_proved_silent_takes_the_idle_ones_along(protocol: Protocol) {
    const THREADS: usize = 4;
    let gate = Gate::new();
    let member = protocol.member(WaitsAt(Place::Start, gate.clone()));
    let relay = Relay::to(member.endpoint());
    let client = protocol.client_with(&[relay.endpoint()], |config: Config| config.set("batch_reads", "false"));
    let call_on_own_connection = || match protocol {
        Protocol::V2 => drop(client.keys().get("/k").context(&Context::new()).wait().expect("an answer")),
        // Small requests would share one.
        Protocol::V3 => {
            drop(client.kv().put("k", vec![0; 100_000]).context(&Context::new()).wait().expect("an answer"))
        }
    };
    thread::scope(|scope| {
        for calls in 1..=THREADS {
            scope.spawn(call_on_own_connection);
            member.wait_for_calls(calls);
        }
        gate.open();
    });
    assert_eq!(member.connections(), THREADS);
    // Silence is measured against the round trip, which the wait at the gate has lengthened.
    client.keys().get("/k").wait().expect("a quick answer");
    relay.forget_connections();
    // It has too little time for a second copy.
    let lost = client.keys().get("/k").timeout(ms(240)).wait();
    assert_eq!(lost.expect_err("a forgotten connection").kind(), ErrorKind::DeadlineExceeded);
    let attempts = metric(&client, "attempts_total");
    client.keys().get("/k").wait().expect("a new connection");
    assert_eq!(metric(&client, "attempts_total"), attempts + 1.0);
}

mod long {
    use super::*;
    use crate::member::Protocol::V3;

    #[on_both_protocols]
    fn a_connection_that_has_rested_for_a_minute_is_not_used(protocol: Protocol) {
        let member = protocol.member(Answers);
        let relay = Relay::to(member.endpoint());
        let client = protocol.client(&[relay.endpoint()]);
        client.keys().create("/k", "v").wait().expect("a first write");
        thread::sleep(Duration::from_secs(61));
        relay.forget_connections();
        client.keys().create("/k", "v").wait().expect("a new connection");
    }

    #[test]
    fn a_connection_whose_handshake_has_stood_still_for_a_minute_is_not_used() {
        let gate = Gate::new();
        let member = V3.member(Answers);
        let relay = Arc::new(Relay::to(member.endpoint()));
        let (held, adopting) = (gate.clone(), relay.clone());
        let link = RawServer::start(move |_, client| {
            held.wait();
            adopting.adopt(client);
        });
        let client = V3.client(&[link.http()]);
        client.keys().get("/k").timeout(ms(500)).wait().expect_err("no handshake");
        gate.open();
        thread::sleep(Duration::from_secs(61));
        relay.forget_connections();
        client.kv().put("k", "v").wait().expect("a new connection");
    }
}
