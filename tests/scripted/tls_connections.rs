//! Connections over TLS: kept, resumed, found dead, cut off, and never the reason that a write happens twice or not at all.

use std::io::{Read, Write};
use std::net::Shutdown;
use std::thread;
use std::time::Duration;

use etcd_client::{Client, Config, ErrorKind, Outcome};
use etcd_test_clients::{config_over_v2, kinds, ms};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::relay::Mode;
use etcd_test_support::tls_server::{ANSWER, TlsStream, answer_all, answer_read_before_write, read_request};
use etcd_test_support::{Authority, Place, RawServer, Relay};

use crate::member::Does::{Answers, HangsUpAt};
use crate::member::Protocol;
use crate::operations::write_once;

/// An authority, and a server with its certificate.
pub(crate) fn server(behave: impl Fn(usize, TlsStream) + Send + Sync + 'static) -> (Authority, RawServer) {
    let authority = Authority::new("tests");
    let config = authority.server(&LOCAL_NAMES).server_config(None);
    (authority, RawServer::tls(config, behave))
}

pub(crate) fn client(authority: &Authority, server: &RawServer) -> Client {
    Client::new(trusting(authority, server)).expect("a client")
}

pub(crate) fn trusting(authority: &Authority, server: &RawServer) -> Config {
    config_over_v2(&[]).endpoints([server.https()]).set("ca_pem", authority.pem())
}

fn close(mut stream: TlsStream) {
    stream.conn.send_close_notify();
    let _ = stream.flush();
    let _ = stream.sock.shutdown(Shutdown::Both);
}

#[on_both_protocols]
fn one_thread_uses_one_connection_and_one_handshake(protocol: Protocol) {
    let (authority, member) = protocol.trusted_member(Answers);
    let client = Client::new(protocol.trusting(&authority, &[member.endpoint()])).expect("a client");
    for _ in 0..20 {
        client.keys().create("/foo", "bar").wait().expect("answered");
    }
    assert_eq!(member.front.connections(), 1);
}

#[on_both_protocols]
fn sessions_are_resumed_by_every_thread_of_a_client(protocol: Protocol) {
    let (authority, member) = protocol.trusted_member(HangsUpAt(Place::End));
    let client = Client::new(protocol.trusting(&authority, &[member.endpoint()])).expect("a client");
    for _ in 0..3 {
        thread::scope(|scope| scope.spawn(|| client.keys().get("/foo").wait().expect("answered")).join().map(drop))
            .expect("ran");
        member.front.wait_for_ended(member.front.connections());
    }
    let kinds: Vec<_> = member.front.handshakes().iter().map(|kind| format!("{kind:?}")).collect();
    assert_eq!(kinds, ["Full", "Resumed", "Resumed"]);
}

// What naive clients do: the write goes out on a connection that the server has closed, and its outcome is unknown.
#[on_both_protocols]
fn a_connection_that_the_server_closed_while_it_rested_fails_no_write(protocol: Protocol) {
    let authority = Authority::new("tests");
    let identity = authority.server(&LOCAL_NAMES);
    for says_goodbye in [true, false] {
        let config = identity.server_config(None);
        let member = protocol.tls_member_that_ends(config, HangsUpAt(Place::End), says_goodbye);
        let client = Client::new(protocol.trusting(&authority, &[member.endpoint()])).expect("a client");
        for number in 1..=5 {
            client.keys().create("/foo", "bar").wait().expect("a fresh connection");
            assert_eq!(member.front.connections(), number);
            member.front.wait_for_ended(number);
        }
    }
}

#[test]
fn session_tickets_that_come_late_do_not_make_a_connection_dead() {
    let (authority, server) = server(|_, mut stream| {
        while read_request(&mut stream).is_some() {
            let _ = stream.write_all(ANSWER.as_bytes());
            let _ = stream.flush();
            // A message of TLS itself, after the answer: it asks the client to renew its keys.
            let _ = stream.conn.refresh_traffic_keys();
            let _ = stream.conn.complete_io(&mut stream.sock);
            let _ = stream.flush();
        }
    });
    let client = client(&authority, &server);
    for _ in 0..20 {
        client.keys().create("/foo", "bar").wait().expect("answered");
        thread::sleep(Duration::from_millis(3));
    }
    assert_eq!(server.connections(), 1, "it was not dead");
}

#[on_both_protocols]
fn an_end_without_close_notify_in_the_middle_of_an_answer_is_a_cut_answer(protocol: Protocol) {
    let authority = Authority::new("tests");
    let config = authority.server(&LOCAL_NAMES).server_config(None);
    let member = protocol.tls_member_that_ends(config, HangsUpAt(Place::MidBody), false);
    let client = Client::new(protocol.trusting(&authority, &[member.endpoint()])).expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("cut off");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Io, Outcome::MaybeApplied), "{failure:?}");
    assert!(failure.to_string().contains("in the middle of the answer"), "{failure:?}");
}

#[test]
fn a_body_up_to_the_end_of_the_connection_is_cut_without_close_notify() {
    let (authority, server) = server(move |_, mut stream| {
        if answer_read_before_write(&mut stream).is_some() && read_request(&mut stream).is_some() {
            let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{{}}");
            let _ = stream.flush();
            let _ = stream.sock.shutdown(Shutdown::Both);
        }
    });
    let failure = client(&authority, &server).keys().create("/foo", "bar").wait().expect_err("cut off");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Io, Outcome::MaybeApplied), "{failure:?}");
}

#[on_both_protocols]
fn a_handshake_that_is_cut_at_any_byte_sends_nothing(protocol: Protocol) {
    // The server's part of a handshake takes about a thousand bytes.
    for length in [0, 1, 5, 6, 100, 500] {
        let (authority, whole) = protocol.trusted_member(Answers);
        let cutter = Relay::to(whole.endpoint());
        cutter.set_mode(Mode::CutAfter(length));
        let client = Client::new(protocol.trusting(&authority, &[cutter.endpoint()])).expect("a client");
        let failure = client.keys().create("/foo", "bar").wait().expect_err("cut off");
        assert_eq!(kinds(&failure), [ErrorKind::Tls], "{length}: {failure:?}");
        assert_eq!(failure.outcome(), Outcome::NotApplied, "{length}");
        let words = if length == 0 { "at the first TLS message" } else { "in the middle of the TLS handshake" };
        assert!(failure.to_string().contains(words), "{length}: {failure:?}");
    }
}

#[on_both_protocols]
fn a_server_that_never_answers_the_handshake_costs_no_more_than_the_deadline(protocol: Protocol) {
    let silent = RawServer::start(|_, stream| etcd_test_support::tls_server::wait_for_close(&stream));
    let client = Client::new(protocol.trusting_raw(&Authority::new("tests"), &silent).connect_timeout(ms(200)))
        .expect("a client");
    let failure = client.keys().create("/foo", "bar").wait().expect_err("silence");
    assert_eq!((kinds(&failure), failure.outcome()), (vec![ErrorKind::Connect], Outcome::NotApplied), "{failure:?}");
}

// SIGPIPE has its default action in a program that is not Rust's: tests/abi/capi/tls.rs checks that too.
#[on_both_protocols]
fn a_server_that_closes_while_a_large_write_goes_out_fails_the_call_and_no_more(protocol: Protocol) {
    let authority = Authority::new("tests");
    let config = protocol.over_tls(authority.server(&LOCAL_NAMES).server_config(None));
    let closing = RawServer::tls(config, move |number, mut stream| {
        if protocol == Protocol::V2 && number == 0 {
            answer_read_before_write(&mut stream);
        }
        drop(stream.write_all(protocol.greeting()).and_then(|()| stream.read_exact(&mut [0; 1000])));
    });
    let client = Client::new(protocol.trusting_raw(&authority, &closing)).expect("a client");
    let failure = write_once(&client, &"x".repeat(2 << 20)).expect_err("closed");
    let expected = match protocol {
        Protocol::V2 => (ErrorKind::Io, Outcome::MaybeApplied),
        // Flow control has held its end back.
        Protocol::V3 => (ErrorKind::Cluster, Outcome::NotApplied),
    };
    assert_eq!((failure.kind(), failure.outcome()), expected, "{failure:?}");
}

#[on_both_protocols]
fn nothing_of_a_request_is_ever_seen_on_the_wire(protocol: Protocol) {
    let (authority, member) = protocol.trusted_member(Answers);
    let tap = Relay::to(member.endpoint());
    let client =
        Client::new(protocol.trusting(&authority, &[tap.endpoint()]).credentials("user", "secret")).expect("a client");
    client.keys().set("/keyname", "valuetext").wait().expect("answered");
    drop(client);
    let bytes = tap.sent();
    assert_eq!(bytes[..2], [22, 3], "a TLS handshake");
    let text = String::from_utf8_lossy(&bytes);
    for word in ["HTTP", "PUT", "keyname", "valuetext", "secret", "Basic", "dXNlcjpzZWNyZXQ"] {
        assert!(!text.contains(word), "{word}");
    }
}

#[test]
fn a_redirect_may_lead_from_plain_text_to_tls_and_never_back() {
    use etcd_test_support::{Reply, ScriptedServer};
    let (authority, encrypted) = server(|_, mut stream| answer_all(&mut stream));
    let up = ScriptedServer::always(Reply::new(307).header("Location", &format!("{}/x", encrypted.https())));
    let config = config_over_v2(&[up.endpoint()]).set("ca_pem", authority.pem());
    Client::new(config).expect("a client").keys().set("/foo", "bar").wait().expect("followed");
    assert_eq!(encrypted.connections(), 1);

    let plain = ScriptedServer::always(Reply::new(200));
    let location = plain.endpoint();
    let (authority, down) = server(move |_, mut stream| {
        if read_request(&mut stream).is_some() {
            let _ = write!(stream, "HTTP/1.1 307 No\r\nLocation: {location}/\r\nContent-Length: 0\r\n\r\n");
            close(stream);
        }
    });
    let failure = client(&authority, &down).keys().create("/foo", "bar").wait().expect_err("a downgrade");
    assert_eq!(kinds(&failure), [ErrorKind::BadRedirect], "{failure:?}");
    assert_eq!(plain.connections(), 0);
}
