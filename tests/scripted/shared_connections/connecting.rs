//! A call waits only briefly for the connection that another call is opening, and uses whichever is ready first.

use etcd_client::Client;
use etcd_test_clients::PATIENT;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{Authority, Gate, RawServer, Relay, ScriptedGrpc, TlsFront, wait_until};

use super::{answer, assert_get, on_threads, promptly};
use crate::member::Protocol;

/// Two calls open a connection each, and only the handshake with this number proceeds.
fn assert_second_call_returns(handshake: usize) {
    let (authority, server) = (Authority::new("tests"), ScriptedGrpc::by(answer));
    let tls = Protocol::V3.over_tls(authority.server(&LOCAL_NAMES).server_config(None));
    let front = TlsFront::start(server.address(), tls, true);
    let gates = [Gate::new(), Gate::new()];
    let (held, relay) = (gates.clone(), Relay::to(front.endpoint()));
    let link = RawServer::start(move |number, client| {
        held[number.min(1)].wait();
        relay.adopt(client);
    });
    let config = Protocol::V3.trusting(&authority, &[link.https()]).request_timeout(PATIENT).connect_timeout(PATIENT);
    let client = Client::new(config).expect("a client");
    let get = |number| {
        wait_until("the earlier call connects", || link.connections() >= number);
        promptly(|| assert_get(&client, "key"));
        if number == 1 {
            gates.iter().for_each(Gate::open);
        }
    };
    on_threads(2, get, || {
        wait_until("both calls connect", || link.connections() >= 2);
        gates[handshake].open();
    });
}

#[test]
fn a_call_that_is_stuck_while_it_connects_delays_no_other() {
    assert_second_call_returns(1);
}

#[test]
fn a_call_that_has_waited_for_a_slow_handshake_does_not_wait_for_its_own_too() {
    assert_second_call_returns(0);
}
