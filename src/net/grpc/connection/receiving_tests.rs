//! What the connection makes of particular frames, and what it sends in return.

use std::time::Duration;

use super::*;
use crate::net::grpc::connection::fuzz::Sent;
use crate::net::grpc::http2::frame::{MAX_PAYLOAD, MAX_STREAM_ID};
use crate::net::grpc::http2::fuzz::{HEAD, TRAILERS, conversation};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::{Code, Refusal};

const LAST: u8 = flag::END_HEADERS | flag::END_STREAM;

/// A connection whose clock stands still.
struct Client {
    connection: Connection,
    now: Instant,
}

impl Client {
    fn new() -> Client {
        Client { connection: Connection::established(), now: Instant::now() }
    }

    fn call(&mut self, length: usize, is_streaming: bool) -> Vec<Sent> {
        self.connection.call(vec![0; length], is_streaming);
        self.connection.take_frames(self.now)
    }

    fn receive(&mut self, kind: u8, flags: u8, id: u32, payload: &[u8]) -> Vec<Sent> {
        let mut input = Vec::new();
        frame::write(&mut input, kind, flags, id, payload);
        self.connection.receive(&input, self.now);
        self.connection.take_frames(self.now)
    }

    fn set_stream_window(&mut self, size: u8) -> Vec<Sent> {
        self.receive(kind::SETTINGS, 0, 0, &[0, 4, 0, 0, 0, size])
    }

    fn result(&mut self, id: u32) -> Result<Result<bytes::Bytes, Refusal>, ConnectionError> {
        let mut stream = self.connection.remove(id).expect("a stream");
        assert!(stream.ending.is_some(), "stream {id} has not ended");
        stream.take_response()
    }
}

fn data_bytes(sent: &[Sent]) -> usize {
    sent.iter().filter(|(kind, ..)| *kind == kind::DATA).map(|(.., payload)| payload.len()).sum()
}

#[test]
fn padded_continued_and_interleaved_frames_reach_their_calls() {
    let mut client = Client::new();
    for is_streaming in [false, true, false, false, false] {
        client.call(5, is_streaming);
    }
    client.connection.receive(&conversation(), client.now);
    assert_eq!(client.result(1).expect("a response"), Ok("ok".into()));
    assert_eq!(client.connection.take_piece(3).expect("a piece"), b"\0\0\0\0\x01a");
    assert_eq!(client.result(5).expect("a response"), Err(Refusal::new(Code::UNAVAILABLE, "no leader")));
    assert!(matches!(client.result(7), Err(ConnectionError::NotTaken(why)) if why.contains("REFUSED_STREAM")));
    assert!(matches!(client.result(9), Err(ConnectionError::NotTaken(why)) if why.contains("GOAWAY")));
    assert_eq!(client.connection.counts().waiting, 1);
}

#[test]
fn an_invalid_frame_fails_the_connection() {
    for (kind, flags, id, payload) in [
        (kind::DATA, flag::PADDED, 1, &[2, 0][..]),
        (kind::DATA, 0, 0, &[]),
        (kind::DATA, 0, 1, &[0; MAX_PAYLOAD + 1]),
        (kind::HEADERS, LAST, 3, HEAD),
        (kind::CONTINUATION, flag::END_HEADERS, 1, HEAD),
        (kind::SETTINGS, 0, 0, &[0, 4, 128, 0, 0, 0]),
        (kind::SETTINGS, flag::ACK, 0, &[0; 6]),
        (kind::PING, 0, 0, &[0; 7]),
        (kind::PING, flag::ACK, 0, &[0; 7]),
        (kind::WINDOW_UPDATE, 0, 0, &[0; 4]),
        (kind::WINDOW_UPDATE, 0, 1, &MAX_WINDOW.to_be_bytes()),
        (kind::PUSH_PROMISE, 0, 1, &[0, 0, 0, 2]),
        (kind::HEADERS, LAST, 0, HEAD),
        (kind::GOAWAY, 0, 1, &[0; 8]),
    ] {
        let mut client = Client::new();
        client.call(5, false);
        client.receive(kind, flags, id, payload);
        assert!(client.connection.failure().is_some(), "kind {kind} on stream {id}");
    }
}

#[test]
fn the_first_frame_must_be_the_settings() {
    let mut client = Client { connection: Connection::for_test(), now: Instant::now() };
    client.receive(kind::PING, 0, 0, &[0; 8]);
    assert!(client.connection.failure().is_some());
}

#[test]
fn continued_headers_are_limited_and_cannot_be_interrupted() {
    for (kind, expected) in [(kind::CONTINUATION, "larger than"), (kind::DATA, "in the middle")] {
        let mut client = Client::new();
        client.call(5, false);
        client.receive(kind::HEADERS, 0, 1, HEAD);
        for _ in 0..4 {
            client.receive(kind, 0, 1, &[0; MAX_PAYLOAD]);
        }
        assert!(matches!(client.result(1), Err(ConnectionError::Malformed(why)) if why.contains(expected)));
    }
}

#[test]
fn a_window_that_shrinks_below_zero_holds_the_request_back() {
    let mut client = Client::new();
    client.set_stream_window(100);
    assert_eq!(data_bytes(&client.call(200, false)), 100);
    assert_eq!(data_bytes(&client.set_stream_window(40)), 0);
    assert_eq!(data_bytes(&client.receive(kind::WINDOW_UPDATE, 0, 1, &[0, 0, 0, 61])), 1);
    assert_eq!(data_bytes(&client.set_stream_window(50)), 10);
}

#[test]
fn the_last_stream_id_is_used_and_later_calls_are_not_sent() {
    let mut client = Client::new();
    client.connection.next_id = MAX_STREAM_ID;
    assert_eq!(client.call(5, false)[0].2, MAX_STREAM_ID);
    assert!(client.call(5, false).is_empty() && client.connection.is_retired());
    assert!(matches!(client.result(MAX_STREAM_ID + 2), Err(ConnectionError::NotTaken(_))));
    client.receive(kind::HEADERS, flag::END_HEADERS, MAX_STREAM_ID, HEAD);
    client.receive(kind::DATA, 0, MAX_STREAM_ID, &[0; 5]);
    client.receive(kind::HEADERS, LAST, MAX_STREAM_ID, TRAILERS);
    assert!(matches!(client.result(MAX_STREAM_ID), Ok(Ok(_))));
}

#[test]
fn the_connection_window_is_refilled_even_for_the_padding_of_a_cancelled_call() {
    let mut client = Client::new();
    client.call(5, false);
    client.connection.remove(1);
    client.connection.used_window = MAX_WINDOW / 2 - 3;
    let mut receive = || client.receive(kind::DATA, flag::PADDED, 1, &[2, 0, 0]);
    assert_eq!(receive(), [(kind::RST_STREAM, 0, 1, vec![0, 0, 0, 8])]);
    assert_eq!(receive(), [(kind::WINDOW_UPDATE, 0, 0, (MAX_WINDOW / 2 + 3).to_be_bytes().into())]);
    assert!(receive().is_empty());
}

#[test]
fn an_unread_stream_buffers_one_window_at_most() {
    let mut client = Client::new();
    client.call(5, true);
    client.receive(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
    for _ in 0..SHARED_WINDOW as usize / MAX_PAYLOAD {
        assert!(client.receive(kind::DATA, 0, 1, &[0; MAX_PAYLOAD]).is_empty());
    }
    assert_eq!(client.receive(kind::DATA, 0, 1, &[0])[0].0, kind::RST_STREAM);
}

#[test]
fn a_response_that_is_alone_gets_a_window_of_its_announced_length() {
    const LENGTH: u32 = 50 << 20;
    let mut client = Client::new();
    client.connection.add(Stream::new(GrpcRequest::read("/test.Echo/Echo", "question".into(), None), usize::MAX));
    client.connection.take_frames(client.now);
    client.receive(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
    let sent = client.receive(kind::DATA, 0, 1, &[&[0][..], &LENGTH.to_be_bytes()].concat());
    assert_eq!(sent, [(kind::WINDOW_UPDATE, 0, 1, (LENGTH + 5).to_be_bytes().into())]);
    assert!(client.receive(kind::DATA, 0, 1, &[0; MAX_PAYLOAD]).is_empty());
}

#[test]
fn only_the_bandwidth_ping_waits_for_a_later_or_blocked_request() {
    let (mut client, ack) = (Client::new(), (kind::PING, flag::ACK, 0, BANDWIDTH_PING.to_vec()));
    assert_eq!(client.receive(kind::PING, 0, 0, &[1; 8]), [(kind::PING, flag::ACK, 0, vec![1; 8])]);
    assert!(client.receive(kind::PING, 0, 0, &BANDWIDTH_PING).is_empty());
    assert!(!client.call(5, false).contains(&ack));
    client.now += Duration::from_secs(1);
    assert!(client.call(5, false).contains(&ack));
    assert!(!client.call(5, false).contains(&ack));
    assert!(client.receive(kind::PING, 0, 0, &BANDWIDTH_PING).is_empty());
    assert!(client.call(100_000, false).contains(&ack));
    assert_eq!(client.receive(kind::PING, 0, 0, &BANDWIDTH_PING), [ack]);
}

#[test]
fn no_window_update_precedes_the_headers_of_its_stream() {
    let mut client = Client::new();
    let id = client.connection.call("request", true);
    assert_eq!(client.connection.take_piece(id), None);
    assert_eq!(client.connection.take_frames(client.now)[0].0, kind::HEADERS);
}

#[test]
fn a_stream_that_both_sides_ended_is_not_reset() {
    let mut client = Client::new();
    client.call(5, false);
    client.receive(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
    assert!(client.receive(kind::DATA, flag::END_STREAM, 1, &[0; 5]).is_empty());
    assert!(matches!(client.result(1), Err(ConnectionError::Malformed(_))));
}

#[test]
fn a_refusal_with_invalid_utf8_keeps_its_text() {
    let mut client = Client::new();
    client.call(5, false);
    client.receive(kind::HEADERS, LAST, 1, b"\x88\0\x0bgrpc-status\x012\0\x0cgrpc-message\x04caf\xe9");
    assert_eq!(client.result(1).expect("a response"), Err(Refusal::new(Code::UNKNOWN, "caf\u{fffd}")));
}

#[test]
fn a_frame_for_a_queued_request_fails_the_connection() {
    for kind in [kind::DATA, kind::HEADERS, kind::RST_STREAM, kind::WINDOW_UPDATE] {
        let mut client = Client::new();
        let id = client.connection.call("queued", false);
        assert!(client.receive(kind, flag::END_HEADERS, id, &HEAD.repeat(4)).is_empty());
        assert!(client.connection.failure().is_some(), "kind {kind}");
    }
}

#[test]
fn acknowledgements_do_not_pile_up_for_a_server_that_reads_none() {
    for (kind, payload) in [(kind::PING, &[0; 8][..]), (kind::SETTINGS, &[])] {
        let (mut connection, mut input) = (Connection::established(), Vec::new());
        frame::write(&mut input, kind, 0, 0, payload);
        connection.receive(&input.repeat(10_000), Instant::now());
        assert!(connection.control.len() < MAX_UNSENT_CONTROL + input.len() && connection.is_retired());
    }
}

#[test]
fn a_stream_is_reset_once_however_many_invalid_frames_it_gets() {
    let mut client = Client::new();
    client.call(5, false);
    assert_eq!((0..10).flat_map(|_| client.receive(kind::DATA, 0, 1, b"no head")).count(), 1);
}

#[test]
fn small_frames_of_an_unread_stream_share_one_piece() {
    let mut client = Client::new();
    client.call(5, true);
    client.receive(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
    for payload in [&[][..], &[7]].repeat(100) {
        client.receive(kind::DATA, 0, 1, payload);
    }
    assert_eq!(client.connection.stream(1).expect("a stream").pieces, [vec![7; 100]]);
}

#[test]
fn a_quiet_stream_outlasts_any_number_of_pings_and_window_updates() {
    for (kind, flags, payload) in
        [(kind::PING, 0, &[0; 8][..]), (kind::PING, flag::ACK, &[0; 8]), (kind::WINDOW_UPDATE, 0, &[0, 0, 0, 1])]
    {
        let mut client = Client::new();
        client.call(5, true);
        client.receive(kind::HEADERS, flag::END_HEADERS, 1, HEAD);
        client.connection.bytes_without_response = MAX_BYTES_WITHOUT_RESPONSE;
        client.receive(kind, flags, 0, payload);
        client.receive(kind::DATA, 0, 1, &[]);
        assert!(!client.connection.is_retired(), "kind {kind}");
    }
}

#[test]
fn the_late_heads_of_cancelled_calls_are_no_flood() {
    let mut client = Client::new();
    client.call(5, false);
    client.connection.bytes_without_response = MAX_BYTES_WITHOUT_RESPONSE;
    client.connection.remove(1);
    client.receive(kind::HEADERS, LAST, 1, HEAD);
    assert!(!client.connection.is_retired());
}
