//! A call waits only briefly for the connection that another call is opening, and uses whichever is ready first.

use std::net::{Shutdown, TcpStream};
use std::{io, thread};

use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{Authority, Gate, RawServer, ScriptedGrpc, TlsFront, wait_until};

use super::{answer, assert_get, on_threads, promptly};
use crate::member::Protocol;

fn forward(mut from: &TcpStream, mut to: &TcpStream) {
    let _ = io::copy(&mut from, &mut to);
    let _ = to.shutdown(Shutdown::Both);
}

/// Two calls open a connection each, and only the handshake with this number proceeds.
fn assert_second_call_returns(handshake: usize) {
    let (authority, server) = (Authority::new("tests"), ScriptedGrpc::by(answer));
    let tls = Protocol::V3.over_tls(authority.server(&LOCAL_NAMES).server_config(None));
    let front = TlsFront::start(server.address(), tls, true);
    let gates = [Gate::new(), Gate::new()];
    let (held, target) = (gates.clone(), front.address());
    let link = RawServer::start(move |number, client| {
        held[number.min(1)].wait();
        let Ok(server) = TcpStream::connect(target) else { return };
        thread::scope(|scope| {
            scope.spawn(|| forward(&client, &server));
            forward(&server, &client);
        });
    });
    let client = Protocol::V3.trusting(&authority, &[link.https()]).patient().connect_timeout_ms(60_000).build();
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
