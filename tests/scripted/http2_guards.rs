//! Servers that abuse HTTP/2, or use it oddly. `docs/contributing/http2-guards.md` lists the cases.

use etcd_test_harness::capi::status::*;
use etcd_test_support::scripted_grpc::frame::{
    CONTINUATION, DATA, END_HEADERS, END_STREAM, Frame, GOAWAY, HEADERS, RST_STREAM, SETTINGS, WINDOW_UPDATE,
};
use etcd_test_support::{GrpcReply, ScriptedGrpc};

use crate::member::Protocol::V3;
use crate::member::v3::{answer, is_write, writes};

const PADDED: u8 = 8;
const CANCEL: [u8; 4] = [0, 0, 0, 8];
const FLOODED: &str = "1 MiB of frames";
const UNREQUESTED: &str = "a request that was not sent";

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
    client.get("/k").expect("a read");
    client.create("/k", "v").map(drop).map_err(|failure| {
        assert_eq!((failure.outcome, writes(&server)), (ETCD_MAYBE_APPLIED, 1), "{failure:?}");
        failure.message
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

/// It is finite, so a client without a guard reaches the answer behind it, and no test waits for a deadline.
fn flood(frame: &[u8]) -> Vec<u8> {
    frame.repeat((2 << 20) / frame.len())
}

#[test]
fn a_flood_of_empty_data_is_cut_off() {
    fails_with(FLOODED, |id, [head, body, end]| vec![head, flood(&frame(DATA, 0, id, &[])), body, end]);
    fails_with(FLOODED, |_, answer| vec![flood(&frame(DATA, 0, CLOSED, &[])), answer.concat()]);
}

#[test]
fn a_flood_of_padding_is_cut_off() {
    fails_with(FLOODED, |id, [head, body, end]| vec![head, flood(&padded(id, &[])), body, end]);
}

#[test]
fn a_flood_of_empty_continuations_is_cut_off() {
    fails_with(FLOODED, |id, [head, body, end]| {
        let (first, last) = (frame(HEADERS, END_STREAM, id, &end[9..]), frame(CONTINUATION, END_HEADERS, id, &[]));
        vec![head, body, first, flood(&frame(CONTINUATION, 0, id, &[])), last]
    });
}

#[test]
fn a_flood_of_table_sizes_on_a_closed_stream_is_cut_off() {
    fails_with(FLOODED, |_, answer| vec![flood(&frame(HEADERS, END_HEADERS, CLOSED, &[0x20; 100])), answer.concat()]);
}

#[test]
fn a_flood_of_resets_is_cut_off() {
    fails_with(FLOODED, |_, [head, body, end]| vec![head, flood(&frame(RST_STREAM, 0, CLOSED, &CANCEL)), body, end]);
}

#[test]
fn a_flood_of_settings_or_unknown_frames_is_cut_off() {
    fails_with(FLOODED, |_, [head, body, end]| vec![head, flood(&frame(SETTINGS, 0, 0, &[0; 6000])), body, end]);
    fails_with(FLOODED, |_, [head, body, end]| vec![head, flood(&frame(0xff, 0, 0, &[])), body, end]);
}

#[test]
fn a_flood_of_informational_heads_is_cut_off() {
    fails_with(FLOODED, |id, answer| {
        vec![flood(&Frame::headers(id, 0, &[(":status", "103")]).encode()), answer.concat()]
    });
}

#[test]
fn single_bytes_with_the_most_padding_and_empty_frames_make_an_answer() {
    succeeds(|id, [head, body, end]| {
        let pieces = body[9..].chunks(1).flat_map(|byte| [padded(id, byte), frame(DATA, 0, id, &[])].concat());
        vec![head, pieces.collect(), end]
    });
}

#[test]
fn the_rest_of_a_large_answer_on_a_closed_stream_is_no_flood() {
    succeeds(|_, answer| vec![flood(&frame(DATA, 0, CLOSED, &[0; 16 << 10])), answer.concat()]);
}

#[test]
fn data_on_an_idle_stream_is_refused() {
    fails_with(UNREQUESTED, |id, answer| vec![frame(DATA, 0, id + 2, b"x"), answer.concat()]);
    fails_with(UNREQUESTED, |_, answer| vec![frame(DATA, 0, 2, b"x"), answer.concat()]);
}

#[test]
fn a_reset_of_an_idle_stream_is_refused() {
    fails_with(UNREQUESTED, |id, answer| vec![frame(RST_STREAM, 0, id + 2, &CANCEL), answer.concat()]);
}

#[test]
fn a_window_for_an_idle_stream_is_refused() {
    fails_with(UNREQUESTED, |id, answer| vec![frame(WINDOW_UPDATE, 0, id + 2, &[0, 0, 0, 1]), answer.concat()]);
}

#[test]
fn settings_cannot_overflow_the_window_of_a_stream() {
    fails_with("a window of 2 GiB", |id, answer| {
        let largest_window = frame(SETTINGS, 0, 0, &[0, 4, 0x7f, 0xff, 0xff, 0xff]);
        vec![frame(WINDOW_UPDATE, 0, id, &[0, 0, 0, 1]), largest_window, answer.concat()]
    });
}

#[test]
fn a_head_needs_a_status() {
    fails_with("without an HTTP status", |id, [_, body, end]| vec![frame(HEADERS, END_HEADERS, id, &[]), body, end]);
}

#[test]
fn an_answer_outlasts_a_later_reset_or_invalid_frame() {
    succeeds(|id, answer| vec![answer.concat(), frame(RST_STREAM, 0, id, &CANCEL)]);
    succeeds(|_, answer| vec![answer.concat(), frame(DATA, 0, 0, &[])]);
}

#[test]
fn the_message_and_its_status_decide_whether_an_answer_is_whole() {
    succeeds(|id, [_, body, end]| {
        let head = Frame::headers(id, 0, &[(":status", "200"), ("content-length", "1"), ("content-length", "2")]);
        vec![head.encode(), body, end]
    });
    succeeds(|id, [head, body, end]| vec![head, body, frame(HEADERS, END_HEADERS, id, &end[9..])]);
}

#[test]
fn a_goaway_cannot_disown_an_answered_write() {
    succeeds(|id, [head, body, end]| vec![head, go_away(0, 0), go_away(id + 2, 0), body, end]);
}

#[test]
fn a_second_goaway_keeps_the_reason_of_the_first() {
    fails_with("ENHANCE_YOUR_CALM", |id, _| vec![go_away(id, 11), go_away(id, 0)]);
}
