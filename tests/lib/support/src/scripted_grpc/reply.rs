//! What a scripted gRPC server does with a call.

use std::time::Duration;

use super::frame::{DATA, END_STREAM, Frame, GOAWAY, HEADERS, RST_STREAM};
use crate::gate::Gate;

/// The answer to a call, step by step.
#[derive(Clone, Debug, Default)]
pub struct GrpcReply {
    pub(super) steps: Vec<Step>,
}

#[derive(Clone, Debug)]
pub(super) enum Step {
    /// A frame on the stream of the call.
    OnStream(Frame),
    /// A frame on the connection, as it is.
    OnConnection(Frame),
    /// The server closes, and will not look at this call.
    GoAwayWithout,
    /// The server closes after this call.
    GoAwayAfter,
    Raw(Vec<u8>),
    /// Bytes as they are, in pieces of that size, with a pause after each.
    Drip(Vec<u8>, usize, Duration),
    /// A frame again and again, until the gate is open.
    Flood(Frame, Gate),
    Wait(Gate),
    Close,
    Reset,
}

impl GrpcReply {
    /// No answer, for as long as the client waits.
    pub fn silence() -> Self {
        Self::default()
    }

    /// A message of protobuf, and the end of the call.
    pub fn message(message: &[u8]) -> Self {
        Self::head().data(message).status(0, "")
    }

    /// A refusal, as etcd sends it: all in the head.
    pub fn refusal(code: u32, message: &str) -> Self {
        let (code, message) = (code.to_string(), escaped(message));
        let headers =
            [(":status", "200"), ("content-type", TYPE), ("grpc-status", &*code), ("grpc-message", &*message)];
        Self::default().headers(END_STREAM, &headers)
    }

    /// A response from a server that speaks HTTP/2 but not gRPC.
    pub fn http_status(status: u16) -> Self {
        Self::default().headers(END_STREAM, &[(":status", &*status.to_string()), ("content-type", "text/html")])
    }

    /// The head of an answer.
    pub fn head() -> Self {
        Self::default().headers(0, &[(":status", "200"), ("content-type", TYPE)])
    }

    /// The server ends the stream with this code of HTTP/2, such as 7 for "refused: it was not looked at".
    pub fn reset_stream(code: u32) -> Self {
        Self::default().then(Step::OnStream(Frame::new(RST_STREAM, 0, 0, code.to_be_bytes())))
    }

    /// The server goes away without having looked at the call.
    pub fn go_away_without_it() -> Self {
        Self::default().then(Step::GoAwayWithout).close()
    }

    /// Bytes as they are.
    pub fn raw(bytes: impl Into<Vec<u8>>) -> Self {
        Self::default().bytes(bytes)
    }

    /// More bytes as they are.
    pub fn bytes(self, bytes: impl Into<Vec<u8>>) -> Self {
        self.then(Step::Raw(bytes.into()))
    }

    /// Bytes as they are, in pieces of that size, with a pause after each.
    pub fn drip(bytes: impl Into<Vec<u8>>, size: usize, pause: Duration) -> Self {
        Self::default().then(Step::Drip(bytes.into(), size, pause))
    }

    /// Another message.
    pub fn data(self, message: &[u8]) -> Self {
        let mut bytes = vec![0];
        bytes.extend_from_slice(&u32::try_from(message.len()).expect("a message").to_be_bytes());
        bytes.extend_from_slice(message);
        // As much as every client takes in a frame.
        bytes.chunks(16 << 10).fold(self, |reply, piece| reply.piece(piece))
    }

    /// A part of a message, as it is.
    pub fn piece(self, bytes: &[u8]) -> Self {
        self.then(Step::OnStream(Frame::new(DATA, 0, 0, bytes)))
    }

    /// The end of the call.
    pub fn status(self, code: u32, message: &str) -> Self {
        let (code, message) = (code.to_string(), escaped(message));
        self.headers(END_STREAM, &[("grpc-status", &code), ("grpc-message", &message)])
    }

    /// Headers on the stream of the call.
    pub fn headers(self, flags: u8, headers: &[(&str, &str)]) -> Self {
        self.then(Step::OnStream(Frame::headers(0, flags, headers)))
    }

    /// A frame on the connection.
    pub fn frame(self, frame: Frame) -> Self {
        self.then(Step::OnConnection(frame))
    }

    /// A frame on the connection, again and again without a pause, until the gate is open or the client has gone.
    pub fn flood(self, frame: Frame, until: &Gate) -> Self {
        self.then(Step::Flood(frame, until.clone()))
    }

    /// The server announces that it closes after this call.
    pub fn go_away_after_it(self) -> Self {
        self.then(Step::GoAwayAfter)
    }

    /// Waits until the gate is open.
    pub fn wait(self, gate: &Gate) -> Self {
        self.then(Step::Wait(gate.clone()))
    }

    /// The steps of another reply.
    pub fn followed_by(mut self, rest: Self) -> Self {
        self.steps.extend(rest.steps);
        self
    }

    /// Closes the connection.
    pub fn close(self) -> Self {
        self.then(Step::Close)
    }

    /// Resets the connection.
    pub fn reset(self) -> Self {
        self.then(Step::Reset)
    }

    /// Its frames as they are on the wire, for a call on that stream.
    pub fn frames(&self, stream: u32) -> Vec<Vec<u8>> {
        let frame = |step: &Step| match step {
            Step::OnStream(frame) => Some(Frame { stream, ..frame.clone() }.encode()),
            Step::OnConnection(frame) => Some(frame.encode()),
            _ => None,
        };
        self.steps.iter().filter_map(frame).collect()
    }

    /// Whether this reply ends the call.
    pub(super) fn ends(&self) -> bool {
        let ends = |step: &Step| match step {
            Step::OnStream(frame) => frame.kind == RST_STREAM || (frame.kind == HEADERS && frame.has(END_STREAM)),
            _ => false,
        };
        self.steps.iter().any(ends)
    }

    /// The position and gate of the first wait, unless raw bytes before it may have left a frame unfinished.
    pub(super) fn first_wait_between_frames(&self) -> Option<(usize, Gate)> {
        for (position, step) in self.steps.iter().enumerate() {
            match step {
                Step::Wait(gate) if !gate.is_open() => return Some((position, gate.clone())),
                Step::Raw(bytes) | Step::Drip(bytes, ..) if !bytes.is_empty() => return None,
                _ => {}
            }
        }
        None
    }

    fn then(mut self, step: Step) -> Self {
        self.steps.push(step);
        self
    }
}

const TYPE: &str = "application/grpc";

/// The payload of a GOAWAY: the last stream that is looked at, and no error.
pub(super) fn go_away(last: u32) -> Frame {
    let mut payload = last.to_be_bytes().to_vec();
    payload.extend_from_slice(&[0; 4]);
    Frame::new(GOAWAY, 0, 0, payload)
}

fn escaped(message: &str) -> String {
    message.replace('%', "%25")
}
