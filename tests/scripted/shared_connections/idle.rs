//! A connection that died while idle costs a write nothing, and the client needs no pings for that. The background thread
//! reads idle connections.

use std::thread;
use std::time::Duration;

use etcd_client::Client;
use etcd_test_support::scripted_grpc::frame::{Frame, GOAWAY, PING};
use etcd_test_support::{Gate, GrpcReply, Laboratory, ScriptedGrpc, wait_until};

use super::{after, answer, calls_with, config, connected, mentions, on_threads};

#[test]
fn writes_notice_a_closed_connection_before_they_are_sent() {
    let server = ScriptedGrpc::by(answer);
    let client = connected(&server);
    for has_unread_input in [true, false] {
        if has_unread_input {
            server.say_to_idle(&Frame::new(PING, 0, 0, [0; 8]));
        }
        assert!(server.close_idle_connections() > 0);
        on_threads(16, |_| drop(client.kv().put("key", "v").wait().expect("a new connection")), || {});
    }
    assert_eq!((calls_with(&server, "key").len(), server.pings()), (32, 0));
}

#[test]
fn a_write_passes_several_closed_connections_after_an_outage_of_a_proxy() {
    const UNAVAILABLE: u32 = 14;
    let gate = Gate::new();
    let held = gate.clone();
    let server = ScriptedGrpc::by(move |call| match call {
        _ if mentions(call, "held") => after(&held, answer(call)),
        _ if mentions(call, "down") => GrpcReply::refusal(UNAVAILABLE, "no healthy upstream"),
        _ => answer(call),
    });
    let client = connected(&server);
    // Large requests do not share a connection.
    let large = "x".repeat(100_000);
    let release = || {
        wait_until("three puts wait", || calls_with(&server, "held").len() == 3);
        gate.open();
    };
    on_threads(3, |_| drop(client.kv().put("held", large.as_str()).wait().expect("an answer")), release);
    client.kv().get("down").wait().expect_err("the proxy has no member");
    assert!(server.close_idle_connections() >= 2);
    client.kv().put("key", "v").wait().expect("a new connection");
}

#[test]
fn the_background_thread_answers_pings_on_idle_connections_and_closes_them_at_a_goaway() {
    let server = ScriptedGrpc::by(answer);
    let client = connected(&server);
    let call_both_ways = || {
        client.kv().get("key").start().wait().expect("a get");
        client.kv().put("key", "v").wait().expect("a put");
    };
    for round in 1..=2 {
        call_both_ways();
        server.say_to_idle(&Frame::new(PING, 0, 0, [0; 8]));
        wait_until("the connection has answered", || server.pongs() == round);
    }
    assert_eq!(server.connections(), 1);

    let last_stream_and_no_error = [0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0];
    server.say_to_idle(&Frame::new(GOAWAY, 0, 0, last_stream_and_no_error));
    server.wait_for_ended(1);
    call_both_ways();
    assert_eq!((server.connections(), server.pings()), (2, 0));
}

mod long {
    use super::*;

    #[test]
    #[ignore = "takes 40 seconds: make test-scripted TIER=long"]
    fn tcp_keepalive_notices_a_connection_that_was_cut_off() {
        /// More than the kernel needs, and less than the time after which the client closes an idle connection.
        const IDLE: Duration = Duration::from_secs(38);
        let healthy = ScriptedGrpc::by(answer);
        let healthy_client = connected(&healthy);
        let laboratory = Laboratory::start(1);
        laboratory.in_client_namespace(|| {
            let client = Client::new(config(laboratory.member(0).endpoint())).expect("a client");
            client.kv().put("key", "1").wait().expect("a connection");
            let Ok(cut) = laboratory.cut_off(0) else { return };
            // A restart makes the member forget the connection, which the client is not told.
            drop(laboratory.kill(0));
            thread::sleep(IDLE);
            cut.end();
            client.kv().put("key", "2").wait().expect("a new connection");
        });
        healthy_client.kv().put("key", "v").wait().expect("the same connection");
        assert_eq!((healthy.connections(), healthy.pings()), (1, 0));
    }
}
