//! The frames of HTTP/2: those that a client writes, and a reader that validates the server's and joins their header
//! blocks.

use std::fmt;

use super::Violation;
use super::hpack::{HeaderDecoder, TOO_LARGE};

pub const HEAD_LEN: usize = 9;

/// The size that every peer accepts. This client neither sends nor allows larger frames.
pub const MAX_PAYLOAD: usize = 16 << 10;

/// The flow-control window of a connection and of its streams, until the peer announces another.
pub const DEFAULT_WINDOW: u32 = 65_535;
pub const MAX_WINDOW: u32 = (1 << 31) - 1;
pub const MAX_STREAM_ID: u32 = (1 << 31) - 1;

/// The limit for one block of response headers, compressed or not. etcd's are far smaller.
pub const MAX_HEADER_BYTES: usize = 64 << 10;

pub mod kind {
    pub const DATA: u8 = 0;
    pub const HEADERS: u8 = 1;
    pub const RST_STREAM: u8 = 3;
    pub const SETTINGS: u8 = 4;
    pub const PUSH_PROMISE: u8 = 5;
    pub const PING: u8 = 6;
    pub const GOAWAY: u8 = 7;
    pub const WINDOW_UPDATE: u8 = 8;
    pub const CONTINUATION: u8 = 9;
}

pub mod flag {
    pub const END_STREAM: u8 = 1;
    pub const ACK: u8 = 1;
    pub const END_HEADERS: u8 = 4;
    pub const PADDED: u8 = 8;
    pub const PRIORITY: u8 = 32;
}

pub mod setting {
    pub const HEADER_TABLE_SIZE: u16 = 1;
    pub const ENABLE_PUSH: u16 = 2;
    pub const MAX_CONCURRENT_STREAMS: u16 = 3;
    pub const INITIAL_WINDOW_SIZE: u16 = 4;
    pub const MAX_HEADER_LIST_SIZE: u16 = 6;
}

/// The error code of a reset or a GOAWAY.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reason(pub u32);

impl Reason {
    pub const NO_ERROR: Reason = Reason(0);
    pub const REFUSED_STREAM: Reason = Reason(7);
    pub const CANCEL: Reason = Reason(8);
}

impl fmt::Display for Reason {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        const NAMES: &str = "NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED \
                             FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM \
                             INADEQUATE_SECURITY HTTP_1_1_REQUIRED";
        match NAMES.split(' ').nth(self.0 as usize) {
            Some(name) => formatter.write_str(name),
            None => write!(formatter, "error code {}", self.0),
        }
    }
}

/// Appends a frame whose payload is at most `MAX_PAYLOAD` bytes.
pub fn write(out: &mut Vec<u8>, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
    let [.., high, middle, low] = payload.len().to_be_bytes();
    let [a, b, c, d] = stream.to_be_bytes();
    out.extend_from_slice(&[high, middle, low, kind, flags, a, b, c, d]);
    out.extend_from_slice(payload);
}

/// Appends the client's first bytes. Only streams limit what the server sends: the connection gets the largest window.
pub fn write_preface(out: &mut Vec<u8>, stream_window: u32) {
    let mut settings = Vec::new();
    for (setting, value) in [
        (setting::ENABLE_PUSH, 0),
        (setting::INITIAL_WINDOW_SIZE, stream_window),
        (setting::MAX_HEADER_LIST_SIZE, MAX_HEADER_BYTES as u32),
    ] {
        settings.extend_from_slice(&setting.to_be_bytes());
        settings.extend_from_slice(&value.to_be_bytes());
    }
    out.extend_from_slice(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    write(out, kind::SETTINGS, 0, 0, &settings);
    write_window_update(out, 0, MAX_WINDOW - DEFAULT_WINDOW);
}

/// Appends a header block of any length.
pub fn write_headers(out: &mut Vec<u8>, stream: u32, mut block: &[u8]) {
    let mut kind = kind::HEADERS;
    while let Some((piece, rest)) = block.split_at_checked(MAX_PAYLOAD) {
        write(out, kind, 0, stream, piece);
        (kind, block) = (kind::CONTINUATION, rest);
    }
    write(out, kind, flag::END_HEADERS, stream, block);
}

pub fn write_window_update(out: &mut Vec<u8>, stream: u32, increment: u32) {
    write(out, kind::WINDOW_UPDATE, 0, stream, &increment.to_be_bytes());
}

pub fn write_cancel(out: &mut Vec<u8>, stream: u32) {
    write(out, kind::RST_STREAM, 0, stream, &Reason::CANCEL.0.to_be_bytes());
}

pub const WINDOW_TOO_LARGE: Violation = Violation("a window of 2 GiB or more");
const WRONG_LENGTH: Violation = Violation("an HTTP/2 frame of the wrong length");

#[derive(Debug, PartialEq, Eq)]
pub enum Frame<'a> {
    /// `padded_len` is what counts for flow control.
    Data {
        stream: u32,
        bytes: &'a [u8],
        padded_len: u32,
        is_last: bool,
    },
    Headers {
        stream: u32,
        fields: Fields,
        is_last: bool,
    },
    Reset {
        stream: u32,
        reason: Reason,
    },
    Settings(Settings),
    Ping([u8; 8]),
    PingAck,
    GoAway {
        last_stream: u32,
        reason: Reason,
        details: &'a [u8],
    },
    WindowUpdate {
        stream: u32,
        increment: u32,
    },
    /// An acknowledgement of settings, a part of a header block, or a kind of frame that a client may ignore.
    Other,
}

/// The response headers that gRPC needs.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Fields {
    /// None if it is missing or no number.
    pub http_status: Option<u16>,
    /// None if it is missing or no number.
    pub grpc_status: Option<u32>,
    /// Percent-encoded.
    pub grpc_message: Vec<u8>,
    /// Empty unless it is another than gRPC's.
    pub other_content_type: Vec<u8>,
}

/// The settings that the server has changed.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Settings {
    pub header_table_size: Option<u32>,
    pub max_streams: Option<u32>,
    pub stream_window: Option<u32>,
}

#[derive(Default)]
pub struct FrameReader {
    headers: HeaderDecoder,
    partial_block: Option<PartialBlock>,
}

/// A header block that continues in the next frame.
struct PartialBlock {
    stream: u32,
    is_last: bool,
    bytes: Vec<u8>,
}

impl FrameReader {
    /// Takes one frame from the start of `input`. Returns None, and takes nothing, if the frame is incomplete.
    pub fn next<'a>(&mut self, input: &mut &'a [u8]) -> Result<Option<Frame<'a>>, Violation> {
        let Some((head, rest)) = input.split_first_chunk::<HEAD_LEN>() else { return Ok(None) };
        let [high, middle, low, kind, flags, stream @ ..] = *head;
        let length = u32::from_be_bytes([0, high, middle, low]);
        if length as usize > MAX_PAYLOAD {
            return Err(Violation("an HTTP/2 frame larger than 16 KiB"));
        }
        let Some((payload, rest)) = rest.split_at_checked(length as usize) else { return Ok(None) };
        *input = rest;
        let stream = u32::from_be_bytes(stream) & MAX_STREAM_ID;
        if let Some(block) = self.partial_block.take() {
            if (kind, stream) != (kind::CONTINUATION, block.stream) {
                return Err(Violation("another frame in the middle of headers"));
            }
            return self.continue_block(block, flags, payload).map(Some);
        }
        let is_last = flags & flag::END_STREAM != 0;
        Ok(Some(match (kind, stream) {
            (kind::DATA, 1..) => Frame::Data { stream, bytes: unpadded(flags, payload)?, padded_len: length, is_last },
            (kind::HEADERS, 1..) => {
                let priority_len = if flags & flag::PRIORITY != 0 { 5 } else { 0 };
                let block = unpadded(flags, payload)?.get(priority_len..).ok_or(WRONG_LENGTH)?;
                match flags & flag::END_HEADERS {
                    0 => self.continue_block(PartialBlock { stream, is_last, bytes: Vec::new() }, flags, block)?,
                    _ => Frame::Headers { stream, fields: self.fields(block)?, is_last },
                }
            }
            _ => control_frame(kind, flags, stream, payload)?,
        }))
    }

    #[cold]
    fn continue_block(&mut self, mut block: PartialBlock, flags: u8, more: &[u8]) -> Result<Frame<'static>, Violation> {
        if block.bytes.len() + more.len() > MAX_HEADER_BYTES {
            return Err(TOO_LARGE);
        }
        block.bytes.reserve_exact(MAX_HEADER_BYTES - block.bytes.len());
        block.bytes.extend_from_slice(more);
        if flags & flag::END_HEADERS == 0 {
            self.partial_block = Some(block);
            return Ok(Frame::Other);
        }
        Ok(Frame::Headers { stream: block.stream, fields: self.fields(&block.bytes)?, is_last: block.is_last })
    }

    fn fields(&mut self, block: &[u8]) -> Result<Fields, Violation> {
        let mut fields = Fields::default();
        self.headers.decode(block, |name, value| match name {
            b":status" => fields.http_status = decimal(value).and_then(|status| status.try_into().ok()),
            b"grpc-status" => fields.grpc_status = decimal(value),
            b"grpc-message" => fields.grpc_message = value.to_vec(),
            b"content-type" if !value.starts_with(b"application/grpc") => fields.other_content_type = value.to_vec(),
            _ => {}
        })?;
        Ok(fields)
    }
}

fn control_frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Result<Frame<'_>, Violation> {
    Ok(match (kind, stream) {
        (kind::SETTINGS, 0) if flags & flag::ACK != 0 => {
            payload.is_empty().then_some(Frame::Other).ok_or(WRONG_LENGTH)?
        }
        (kind::PING, 0) if flags & flag::ACK != 0 => {
            (payload.len() == 8).then_some(Frame::PingAck).ok_or(WRONG_LENGTH)?
        }
        (kind::SETTINGS, 0) => Frame::Settings(settings(payload)?),
        (kind::PING, 0) => Frame::Ping(payload.try_into().map_err(|_| WRONG_LENGTH)?),
        (kind::RST_STREAM, 1..) => Frame::Reset { stream, reason: Reason(number(payload)?) },
        (kind::GOAWAY, 0) => {
            let (last_stream, reason) = payload.get(..4).zip(payload.get(4..8)).ok_or(WRONG_LENGTH)?;
            let (last_stream, details) = (number(last_stream)? & MAX_STREAM_ID, payload.get(8..).unwrap_or_default());
            Frame::GoAway { last_stream, reason: Reason(number(reason)?), details }
        }
        (kind::WINDOW_UPDATE, _) => match number(payload)? & MAX_WINDOW {
            0 => return Err(Violation("a window that grows by nothing")),
            increment => Frame::WindowUpdate { stream, increment },
        },
        (kind::PUSH_PROMISE, _) => return Err(Violation("a pushed response, which this client has disabled")),
        (kind::DATA | kind::HEADERS | kind::RST_STREAM..=kind::CONTINUATION, _) => {
            return Err(Violation("an HTTP/2 frame on the wrong stream"));
        }
        _ => Frame::Other,
    })
}

fn settings(mut payload: &[u8]) -> Result<Settings, Violation> {
    let mut settings = Settings::default();
    while let Some((&[high, low, a, b, c, d], rest)) = payload.split_first_chunk() {
        let value = u32::from_be_bytes([a, b, c, d]);
        match u16::from_be_bytes([high, low]) {
            // The smallest size counts, because it may have emptied the server's table.
            setting::HEADER_TABLE_SIZE => {
                settings.header_table_size = Some(value.min(settings.header_table_size.unwrap_or(value)));
            }
            setting::MAX_CONCURRENT_STREAMS => settings.max_streams = Some(value),
            setting::INITIAL_WINDOW_SIZE if value > MAX_WINDOW => return Err(WINDOW_TOO_LARGE),
            setting::INITIAL_WINDOW_SIZE => settings.stream_window = Some(value),
            _ => {}
        }
        payload = rest;
    }
    if payload.is_empty() { Ok(settings) } else { Err(WRONG_LENGTH) }
}

fn unpadded(flags: u8, payload: &[u8]) -> Result<&[u8], Violation> {
    if flags & flag::PADDED == 0 {
        return Ok(payload);
    }
    let (padding, rest) = payload.split_first().ok_or(WRONG_LENGTH)?;
    rest.len().checked_sub(usize::from(*padding)).and_then(|end| rest.get(..end)).ok_or(WRONG_LENGTH)
}

fn number(payload: &[u8]) -> Result<u32, Violation> {
    payload.try_into().map(u32::from_be_bytes).map_err(|_| WRONG_LENGTH)
}

fn decimal(digits: &[u8]) -> Option<u32> {
    let add = |number: u32, digit: &u8| number.checked_mul(10)?.checked_add(char::from(*digit).to_digit(10)?);
    digits.iter().try_fold(0, add).filter(|_| !digits.is_empty())
}
