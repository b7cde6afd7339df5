//! Calls at a server that breaks the rules of HTTP/2, or uses it oddly.

use etcd_client::Outcome;
use etcd_test_support::scripted_grpc::frame::{DATA, END_HEADERS, Frame, GOAWAY, HEADERS, PING, RST_STREAM};
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};

use crate::member::Protocol::V3;
use crate::member::v3::{answer, is_write, writes};

const PADDED: u8 = 8;
const CANCEL: [u8; 4] = [0, 0, 0, 8];

/// The stream of the read that precedes the write.
const CLOSED: u32 = 1;

/// Gets the stream of a write and the head, body and trailers of its answer. Returns what to send in their place.
type Script = fn(u32, [Vec<u8>; 3]) -> Vec<Vec<u8>>;

/// Returns the message of the write's error.
fn write(script: Script) -> Result<(), String> {
    let server = ScriptedGrpc::by(move |call| {
        if !is_write(call) {
            return answer(call);
        }
        let frames = answer(call).frames(call.stream).try_into().expect("three frames");
        GrpcReply::raw(script(call.stream, frames).concat()).close()
    });
    let client = V3.client(&[server.endpoint()]);
    client.keys().get("/k").wait().expect("a read");
    client.keys().create("/k", "v").wait().map(drop).map_err(|failure| {
        assert_eq!((failure.outcome(), writes(&server)), (Outcome::MaybeApplied, 1), "{failure:?}");
        failure.to_string()
    })
}

#[track_caller]
fn fails_with(expected: &str, script: Script) {
    let message = write(script).expect_err(expected);
    assert!(message.contains(expected), "{message}");
}

#[track_caller]
fn succeeds(script: Script) {
    assert_eq!(write(script), Ok(()));
}

fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    Frame::new(kind, flags, stream, payload).encode()
}

fn padded(stream: u32, data: &[u8]) -> Vec<u8> {
    frame(DATA, PADDED, stream, &[&[255], data, &[0; 255]].concat())
}

fn go_away(last_stream: u32, reason: u32) -> Vec<u8> {
    frame(GOAWAY, 0, 0, &[last_stream, reason].map(u32::to_be_bytes).concat())
}

#[test]
fn single_bytes_with_the_most_padding_and_empty_frames_make_an_answer() {
    succeeds(|id, [head, body, end]| {
        let pieces = body[9..].chunks(1).flat_map(|byte| [padded(id, byte), frame(DATA, 0, id, &[])].concat());
        vec![head, pieces.collect(), end]
    });
}

#[test]
fn the_rest_of_a_large_answer_on_a_closed_stream_does_no_harm() {
    succeeds(|_, answer| vec![frame(DATA, 0, CLOSED, &[0; 16 << 10]).repeat(128), answer.concat()]);
}

#[test]
fn an_invalid_frame_before_the_answer_leaves_the_write_in_doubt() {
    fails_with("invalid HTTP/2", |id, answer| vec![frame(DATA, 0, id + 2, b"x"), answer.concat()]);
    fails_with("invalid HTTP/2", |id, [_, body, end]| vec![frame(HEADERS, END_HEADERS, id, &[]), body, end]);
}

#[test]
fn an_answer_outlasts_a_later_reset_or_invalid_frame() {
    succeeds(|id, answer| vec![answer.concat(), frame(RST_STREAM, 0, id, &CANCEL)]);
    succeeds(|_, answer| vec![answer.concat(), frame(DATA, 0, 0, &[])]);
}

#[test]
fn a_goaway_cannot_disown_an_answered_write() {
    fails_with("GOAWAY", |_, [head, body, end]| vec![head, go_away(0, 0), body, end]);
}

#[test]
fn the_answer_to_a_bandwidth_ping_is_not_held_back_for_good() {
    let server = ScriptedGrpc::by(|call| match is_write(call) {
        true => GrpcReply::raw(frame(PING, 0, 0, &[2, 4, 16, 16, 9, 14, 7, 7])).followed_by(answer(call)),
        false => answer(call),
    });
    let client = V3.client(&[server.endpoint()]);
    client.keys().create("/k", "v").wait().expect("a write");
    wait_until("the ping is answered", || {
        client.keys().get("/k").wait().expect("a read");
        server.pongs() > 0
    });
    assert_eq!((server.pongs(), server.connections()), (1, 1));
}
