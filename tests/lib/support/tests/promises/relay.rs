//! Connections that the relay cuts, forgets, delays or stalls.

use std::io::{ErrorKind, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::time::Duration;

use etcd_test_support::relay::{Fault, Mode};
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Gate, Relay};

/// A backend whose end of each connection the test holds itself.
struct Backend(TcpListener);

impl Backend {
    fn new() -> Backend {
        Backend(TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap())
    }

    fn endpoint(&self) -> String {
        format!("http://{}", self.0.local_addr().unwrap())
    }

    fn accept(&self) -> TcpStream {
        // Linux applies this timeout to `accept`, and the accepted socket inherits it.
        socket2::SockRef::from(&self.0).set_read_timeout(Some(CEILING)).unwrap();
        let (stream, _) = self.0.accept().expect("the relay connects");
        stream.set_read_timeout(Some(CEILING)).unwrap();
        stream
    }

    /// The client's and the server's end of a new connection through the relay.
    fn through(&self, relay: &Relay) -> (TcpStream, TcpStream) {
        (connect(&relay.endpoint()), self.accept())
    }
}

fn start() -> (Backend, Relay) {
    let backend = Backend::new();
    let relay = Relay::to(backend.endpoint());
    (backend, relay)
}

fn connect(endpoint: &str) -> TcpStream {
    let stream = TcpStream::connect(endpoint.trim_start_matches("http://")).expect("connect");
    stream.set_read_timeout(Some(CEILING)).unwrap();
    stream
}

fn send(mut stream: &TcpStream, text: &str) {
    stream.write_all(text.as_bytes()).unwrap();
}

#[track_caller]
fn assert_receives(mut stream: &TcpStream, text: &str) {
    let mut bytes = vec![0; text.len()];
    stream.read_exact(&mut bytes).unwrap();
    assert_eq!(String::from_utf8_lossy(&bytes), text);
}

#[track_caller]
fn assert_passes(from: &TcpStream, to: &TcpStream, text: &str) {
    send(from, text);
    assert_receives(to, text);
}

/// Exactly this text comes, and then the end of the connection.
#[track_caller]
fn assert_ends_after(mut stream: &TcpStream, text: &str) {
    let mut rest = String::new();
    stream.read_to_string(&mut rest).unwrap();
    assert_eq!(rest, text);
}

/// Neither a byte nor the end comes for a while.
#[track_caller]
fn assert_silent(stream: &TcpStream) {
    stream.set_read_timeout(Some(Duration::from_millis(100))).unwrap();
    assert_eq!(stream.peek(&mut [0]).map_err(|error| error.kind()), Err(ErrorKind::WouldBlock));
    stream.set_read_timeout(Some(CEILING)).unwrap();
}

#[test]
fn a_cut_closes_open_connections_and_a_block_new_ones_too() {
    let (backend, relay) = start();
    for close in [Relay::cut, Relay::block] {
        let (client, server) = backend.through(&relay);
        close(&relay);
        assert_ends_after(&client, "");
        assert_ends_after(&server, "");
    }
    assert_ends_after(&connect(&relay.endpoint()), "");
    relay.route_to(backend.endpoint());
    let (client, server) = backend.through(&relay);
    assert_passes(&client, &server, "hello");
}

#[test]
fn a_forgotten_connection_passes_neither_bytes_nor_its_end() {
    let (backend, relay) = start();
    let (client, server) = backend.through(&relay);
    relay.forget_connections();
    send(&client, "request");
    assert_silent(&server);
    send(&server, "response");
    drop(server);
    assert_silent(&client);
    let (client, server) = backend.through(&relay);
    assert_passes(&client, &server, "hello");
}

#[test]
fn only_the_next_request_with_the_text_is_cut() {
    let (backend, relay) = start();
    let (client, server) = backend.through(&relay);
    relay.break_next("this", Fault::CutRequest(3));
    assert_passes(&client, &server, "another");
    send(&client, "cut this");
    assert_ends_after(&server, "cut");
    assert_ends_after(&client, "");
    let (client, server) = backend.through(&relay);
    assert_passes(&client, &server, "cut this");
    relay.break_next("short", Fault::CutRequest(6));
    assert_passes(&client, &server, "short");
    assert_passes(&server, &client, "response");
}

#[test]
fn a_response_is_cut() {
    let (backend, relay) = start();
    let (client, server) = backend.through(&relay);
    relay.break_next("request", Fault::CutResponse(4));
    assert_passes(&client, &server, "request");
    assert_passes(&server, &client, "re");
    send(&server, "sponse");
    assert_ends_after(&client, "sp");
}

#[test]
fn a_delayed_request_arrives_after_its_client_has_lost_the_connection() {
    let ((backend, relay), gate) = (start(), Gate::new());
    let (client, server) = backend.through(&relay);
    relay.break_next("request", Fault::Delay(gate.clone()));
    send(&client, "request");
    assert_ends_after(&client, "");
    send(&server, "to nobody");
    assert_silent(&server);
    gate.open();
    assert_receives(&server, "request");
    assert_silent(&server);
}

#[test]
fn responses_are_lost_on_all_connections_until_a_cut() {
    let (backend, relay) = start();
    relay.break_next("first", Fault::LoseResponses);
    for request in ["first", "second"] {
        let (client, server) = backend.through(&relay);
        assert_passes(&client, &server, request);
        send(&server, "response");
        assert_silent(&client);
    }
    relay.cut();
    let (client, server) = backend.through(&relay);
    assert_passes(&server, &client, "response");
}

#[test]
fn each_connection_is_cut_after_so_many_bytes() {
    let (backend, relay) = start();
    relay.set_mode(Mode::CutAfter(4));
    for _ in 0..2 {
        let (client, server) = backend.through(&relay);
        send(&server, "response");
        assert_ends_after(&client, "resp");
    }
}

#[test]
fn a_body_stalls_until_the_mode_ends() {
    let (backend, relay) = start();
    for (at_once, later) in [("HTTP/1.1 200 OK\r\n\r\n0123456789", "rest"), ("half", "HALF")] {
        let (client, server) = backend.through(&relay);
        relay.set_mode(Mode::StallBodies);
        send(&server, &format!("{at_once}{later}"));
        assert_receives(&client, at_once);
        assert_silent(&client);
        relay.set_mode(Mode::Normal);
        assert_receives(&client, later);
    }
}

#[test]
fn an_idle_connection_is_closed_but_not_that_of_a_call_or_a_watch() {
    let (backend, relay) = start();
    let ((caller, called), (watcher, watched)) = (backend.through(&relay), backend.through(&relay));
    assert_passes(&caller, &called, "GET /a");
    assert_passes(&watcher, &watched, "GET /a?wait=true");
    relay.set_mode(Mode::CloseIdle);
    assert_passes(&watched, &watcher, "event");
    assert_silent(&caller);
    send(&called, "response");
    assert_ends_after(&caller, "response");
    assert_silent(&watcher);
}
