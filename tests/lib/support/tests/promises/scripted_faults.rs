//! Answers that go wrong at a chosen place, and connections that do.

use std::io::{ErrorKind, Write};
use std::time::{Duration, Instant};

use etcd_test_support::{Gate, Place, Reply, ScriptedServer, wait_until};

use super::wire::{End, GET, Wire};

const HEAD: &str = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n";
const WHOLE: &str = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nabcdef";

fn answer() -> Reply {
    Reply::new(200).body("abcdef")
}

/// What one client gets on one connection, to its end.
fn outcome(reply: Reply) -> (String, End) {
    Wire::to(&ScriptedServer::always(reply)).send(GET).read_to_end()
}

#[test]
fn a_connection_closes_without_an_answer() {
    assert_eq!(outcome(Reply::hang_up()), (String::new(), End::Fin));
}

#[test]
fn a_connection_is_reset_without_an_answer() {
    assert_eq!(outcome(Reply::reset()), (String::new(), End::Reset));
}

#[test]
fn an_answer_is_cut_at_each_place() {
    let whole = format!("{HEAD}abcdef");
    let places = [
        (Place::Start, 0),
        (Place::MidHead, HEAD.len() / 2),
        (Place::AfterHead, HEAD.len()),
        (Place::MidBody, HEAD.len() + 3),
        (Place::AfterBytes(5), 5),
        (Place::End, whole.len()),
    ];
    for (place, count) in places {
        assert_eq!(outcome(answer().close_at(place)), (whole[..count].into(), End::Fin), "closed at {place:?}");
        assert_eq!(outcome(answer().reset_at(place)), (whole[..count].into(), End::Reset), "reset at {place:?}");
    }
}

#[test]
fn a_raw_answer_is_cut_too() {
    let raw = format!("{HEAD}abcdef");
    assert_eq!(outcome(Reply::raw(raw.as_str()).close_at(Place::MidBody)), (format!("{HEAD}abc"), End::Fin));
}

#[test]
fn chunks_end_without_the_last_one() {
    let reply = Reply::new(200).unfinished_chunks(["abc"]).close_at(Place::End);
    let expected = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n";
    assert_eq!(outcome(reply), (expected.into(), End::Fin));
}

#[test]
fn chunks_are_cut_between_two_of_them_and_inside_one() {
    let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    let reply = Reply::new(200).chunks(["abc", "def"]);
    assert_eq!(outcome(reply.clone().close_at(Place::AfterChunks(0))), (head.into(), End::Fin));
    assert_eq!(outcome(reply.clone().close_at(Place::AfterChunks(1))), (format!("{head}3\r\nabc\r\n"), End::Fin));
    assert_eq!(outcome(reply.close_at(Place::AfterBytes(head.len() + 5))), (format!("{head}3\r\nab"), End::Fin));
}

#[test]
fn a_stall_ends_with_the_release_and_the_rest_of_the_answer_follows() {
    for (place, count) in [(Place::Start, 0), (Place::MidHead, HEAD.len() / 2), (Place::MidBody, HEAD.len() + 3)] {
        let server = ScriptedServer::always(answer().stall_at(place));
        let whole = format!("{HEAD}abcdef");
        let mut wire = Wire::to(&server);
        wire.send(GET);
        assert_eq!(wire.read(count), whole[..count], "before the stall at {place:?}");
        assert!(wire.is_silent(), "stalled at {place:?}");
        server.release();
        assert_eq!(wire.read(whole.len() - count), whole[count..], "after the stall at {place:?}");
        wire.expect(&whole);
    }
}

#[test]
fn an_answer_waits_for_its_gates_in_turn() {
    let (first, second) = (Gate::new(), Gate::new());
    let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    let reply = Reply::new(200).chunks(["a", "b"]);
    let reply = reply.wait_at(Place::AfterChunks(1), &second).wait_at(Place::AfterHead, &first);
    let server = ScriptedServer::always(reply);
    let mut wire = Wire::to(&server);
    wire.send(GET);
    assert_eq!(wire.read(head.len()), head);
    assert!(wire.is_silent());
    first.open();
    assert_eq!(wire.read(6), "1\r\na\r\n");
    assert!(wire.is_silent());
    second.open();
    assert_eq!(wire.read(11), "1\r\nb\r\n0\r\n\r\n");
}

#[test]
fn a_connection_is_closed_after_its_answer_once_the_gate_opens() {
    let gate = Gate::new();
    let server = ScriptedServer::always(answer().wait_at(Place::End, &gate).close_at(Place::End));
    let mut wire = Wire::to(&server);
    wire.expect(&format!("{HEAD}abcdef"));
    assert!(wire.is_silent());
    gate.open();
    assert_eq!(wire.read_to_end(), (String::new(), End::Fin));
}

#[test]
fn a_drip_takes_its_time_and_arrives_whole() {
    let pause = Duration::from_millis(5);
    let server = ScriptedServer::always(answer().drip(4, pause));
    let whole = format!("{HEAD}abcdef");
    let start = Instant::now();
    let mut wire = Wire::to(&server);
    wire.expect(&whole);
    let pieces = u32::try_from(whole.len().div_ceil(4)).unwrap();
    assert!(start.elapsed() >= pause * (pieces - 1), "{:?}", start.elapsed());
    wire.expect(&whole);
}

#[test]
fn a_connection_that_is_never_read_fills_up() {
    let server = ScriptedServer::never_reading();
    let mut wire = Wire::to(&server);
    wire.stream.set_write_timeout(Some(Duration::from_millis(200))).unwrap();
    let error = wire.stream.write_all(&vec![b'x'; 64 << 20]).expect_err("nobody reads");
    assert_eq!(error.kind(), ErrorKind::WouldBlock);
}

#[test]
fn an_idle_connection_is_closed_silently_once_told_to() {
    let server = ScriptedServer::always(answer());
    let mut wire = Wire::to(&server);
    wire.expect(WHOLE).expect(WHOLE);
    assert_eq!(server.close_idle_connections(), 1);
    wire.stream.set_nonblocking(true).unwrap();
    assert_eq!(wire.stream.peek(&mut [0]).unwrap(), 0, "the FIN is there when the call returns");
    Wire::to(&server).expect(WHOLE);
}

#[test]
fn a_request_on_a_connection_that_was_closed_silently_is_answered_by_a_reset() {
    let server = ScriptedServer::always(answer());
    let mut wire = Wire::to(&server);
    wire.expect(WHOLE);
    server.close_idle_connections();
    wire.send(GET);
    wait_until("the reset ends the connection for writing", || wire.stream.write_all(GET).is_err());
    assert_eq!(server.requests().len(), 1);
}
