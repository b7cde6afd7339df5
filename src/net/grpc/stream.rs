//! The state of one call on a connection: what is left to send, what has arrived, and how it ended.

use std::collections::VecDeque;
use std::task::Waker;

use bytes::{Buf, Bytes};

use super::error::ConnectionError;
use super::http2::frame::{Fields, HEAD_LEN, MAX_PAYLOAD, MAX_WINDOW, flag, kind};
use super::http2::{Violation, frame};
use super::message;
use super::message::{Malformed, PREFIX_LEN};
use super::request::GrpcRequest;
use super::status::{Code, Refusal};
use crate::common::error::one_line;
use crate::common::memory::MAX_PREALLOCATION;
use crate::common::{memory, percent};

/// The flow-control window of a response beside other calls: their responses wait for no more of it than this.
pub const SHARED_WINDOW: u32 = 256 << 10;

/// The window of a response that has the connection to itself, large enough for a listing to arrive without pauses.
pub const EXCLUSIVE_WINDOW: u32 = 4 << 20;

/// A larger request does not fit into a server's first window, so other requests would wait for it.
pub const MAX_SMALL_REQUEST: usize = 64 << 10;

const NO_STATUS: Violation = Violation("an answer without the status of gRPC");

/// The server's final status, or why there is none.
pub type Ending = Result<Result<(), Refusal>, ConnectionError>;

pub struct Stream {
    /// Its message shrinks as it is sent.
    pub request: GrpcRequest,
    /// The further messages of a streaming request.
    pub queued: VecDeque<Bytes>,
    /// Whether the request ends after the queued messages.
    pub is_request_complete: bool,
    /// How many bytes the socket had sent when the headers were written. None until then.
    pub started_at_byte: Option<u64>,
    pub sent_bytes: u64,
    has_sent_end: bool,
    pub send_window: i64,
    receive_window: u32,
    /// The limit for the response of a unary call.
    max_response: usize,
    pub has_head: bool,
    /// The length that the response of a unary call has announced, with its prefix.
    pub announced: usize,
    /// The response of a unary call.
    pub body: Vec<u8>,
    /// What a streaming call has yet to take, in pieces so small that their allocation cannot fail.
    pub pieces: VecDeque<Vec<u8>>,
    /// Whether the request or the response is large enough to delay other calls.
    pub is_large: bool,
    pub ending: Option<Ending>,
    /// Set while the call sleeps.
    pub waker: Option<Waker>,
    /// Whether the call was woken for its ending, and has yet to take it.
    pub is_returning: bool,
}

impl Stream {
    pub fn new(request: GrpcRequest, max_response: usize) -> Box<Stream> {
        Box::new(Stream {
            queued: VecDeque::new(),
            is_request_complete: !request.is_streaming,
            started_at_byte: None,
            sent_bytes: 0,
            has_sent_end: false,
            send_window: 0,
            receive_window: SHARED_WINDOW,
            max_response,
            has_head: false,
            announced: 0,
            body: Vec::new(),
            pieces: VecDeque::new(),
            is_large: request.message.len() > MAX_SMALL_REQUEST || request.expects_large_response,
            ending: None,
            waker: None,
            is_returning: false,
            request,
        })
    }

    pub fn has_sent_end(&self) -> bool {
        self.has_sent_end
    }

    /// Whether the server can have a whole request, and so act on it.
    pub fn has_sent_message(&self) -> bool {
        self.has_sent_end || (self.request.is_streaming && self.sent_bytes > 0)
    }

    /// Appends as much of the request as both windows allow, and keeps `out` within `max_len`. Returns whether nothing
    /// is left.
    pub fn write_data(&mut self, id: u32, connection_window: &mut i64, out: &mut Vec<u8>, max_len: usize) -> bool {
        loop {
            let message = &mut self.request.message;
            if message.is_empty() {
                *message = self.queued.pop_front().unwrap_or_default();
            }
            if message.is_empty() && (self.has_sent_end || !self.is_request_complete) {
                return true;
            }
            let Some(space) = max_len.checked_sub(out.len() + HEAD_LEN) else { return false };
            let window = usize::try_from(self.send_window.min(*connection_window)).unwrap_or(0);
            let length = message.len().min(window).min(space).min(MAX_PAYLOAD);
            if length == 0 && !message.is_empty() {
                return false;
            }
            self.has_sent_end = self.is_request_complete && length == message.len() && self.queued.is_empty();
            let flags = if self.has_sent_end { flag::END_STREAM } else { 0 };
            frame::write(out, kind::DATA, flags, id, message.get(..length).unwrap_or_default());
            message.advance(length);
            self.sent_bytes += length as u64;
            self.send_window -= length as i64;
            *connection_window -= length as i64;
        }
    }

    /// Takes the head or the trailers. Returns the ending, if they end the call.
    pub fn on_headers(&mut self, fields: Fields, is_last: bool) -> Option<Ending> {
        let status = fields.grpc_status.map(|code| match Code(code) {
            Code::OK => Ok(()),
            code => Err(Refusal::new(code, &percent::decode(&String::from_utf8_lossy(&fields.grpc_message)))),
        });
        if self.has_head {
            return Some(status.ok_or_else(|| NO_STATUS.into()));
        }
        match (fields.http_status, status) {
            (None, _) => return Some(Err(Violation("an answer without an HTTP status").into())),
            (Some(100..200), _) if !is_last => {}
            (Some(200), None) if !fields.other_content_type.is_empty() => {
                let content_type = String::from_utf8_lossy(&fields.other_content_type);
                let content_type = one_line(&content_type.chars().take(100).collect::<String>());
                return Some(Err(ConnectionError::Malformed(format!("an answer of the type {content_type}"))));
            }
            (Some(200), None) if !is_last => self.has_head = true,
            // A refusal has no body, and its trailers are in the head.
            (Some(200), status) | (_, status @ Some(Err(_))) => return Some(status.ok_or_else(|| NO_STATUS.into())),
            // It comes from an HTTP server that does not know the method's path.
            (Some(404), _) => return Some(Err(ConnectionError::HttpOnly { is_not_found: true })),
            (Some(other), _) => return Some(Err(ConnectionError::HttpStatus(other))),
        }
        None
    }

    /// Takes a part of the body. An error ends the call.
    pub fn on_data(&mut self, bytes: &[u8], padded_len: u32, is_last: bool) -> Result<(), ConnectionError> {
        if !self.has_head {
            return Err(Violation("a body before its headers").into());
        }
        let window = self.receive_window.checked_sub(padded_len);
        self.receive_window = window.unwrap_or(0);
        if !self.request.is_streaming {
            self.reserve_message(bytes)?;
            memory::reserve(&mut self.body, bytes.len(), "an answer")?;
            self.body.extend_from_slice(bytes);
        } else if window.is_none() {
            // Only the window limits what a stream buffers.
            return Err(Violation("more data than flow control allows").into());
        } else if let Some(last) = self.pieces.back_mut().filter(|last| last.len() + bytes.len() <= MAX_PAYLOAD) {
            last.extend_from_slice(bytes);
        } else if !bytes.is_empty() {
            self.pieces.push_back(bytes.to_vec());
        }
        if is_last { Err(NO_STATUS.into()) } else { Ok(()) }
    }

    /// Checks the only message of a response against its prefix, and allocates once for all of it.
    fn reserve_message(&mut self, more: &[u8]) -> Result<(), ConnectionError> {
        let start = if self.body.is_empty() { more } else { &self.body };
        let length = message::framed_length(start, self.max_response);
        if length == Err(Malformed::TooLarge) {
            let head = self.body.iter().chain(more).skip(PREFIX_LEN).take(message::HEAD_LEN);
            return Err(ConnectionError::TooLarge(head.copied().collect()));
        }
        let Some(total) = length? else { return Ok(()) };
        if self.body.len() + more.len() > total {
            return Err(Malformed::MoreThanOne.into());
        }
        self.announced = total;
        self.is_large |= total > SHARED_WINDOW as usize;
        // The announced size is untrusted, so cap it.
        let missing = total.min(MAX_PREALLOCATION).saturating_sub(self.body.len());
        Ok(memory::reserve(&mut self.body, missing, "an answer")?)
    }

    /// Widens the response's window to `size` when it is running out. Returns the increment to send.
    pub fn widen_window(&mut self, mut size: u32) -> Option<u32> {
        let missing = u32::try_from(self.announced.saturating_sub(self.body.len())).unwrap_or(MAX_WINDOW);
        let is_needed = match self.request.is_streaming {
            true => self.pieces.is_empty() && self.receive_window < size / 2,
            // It delays no other call, so all of it may come within one round trip.
            false if size == EXCLUSIVE_WINDOW && missing > EXCLUSIVE_WINDOW => {
                size = missing.saturating_add(SHARED_WINDOW).min(MAX_WINDOW);
                self.receive_window < missing.min(MAX_WINDOW / 2)
            }
            false => self.receive_window < if self.is_large { size / 2 } else { MAX_PAYLOAD as u32 },
        };
        (is_needed && self.has_head && self.ending.is_none())
            .then(|| size - std::mem::replace(&mut self.receive_window, size))
    }

    /// The result of a unary call that has ended.
    pub fn take_response(&mut self) -> Result<Result<Bytes, Refusal>, ConnectionError> {
        if let Err(refusal) = self.ending.take().ok_or(Malformed::Unfinished)?? {
            // etcd refuses in place of a response, so this status comes from something between.
            if self.request.effect.is_write() && !self.body.is_empty() {
                let Refusal { code, message, .. } = refusal;
                return Err(ConnectionError::Reset(format!("{message} (gRPC code {})", code.0)));
            }
            return Ok(Err(refusal));
        }
        let body = std::mem::take(&mut self.body);
        match message::framed_length(&body, self.max_response)? {
            Some(total) if total == body.len() => {
                let mut message = Bytes::from(body);
                message.advance(PREFIX_LEN);
                Ok(Ok(message))
            }
            Some(total) if total < body.len() => Err(Malformed::MoreThanOne.into()),
            _ => Err(Malformed::Unfinished.into()),
        }
    }
}
