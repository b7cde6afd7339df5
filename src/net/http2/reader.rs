//! Turns the bytes from a server into validated frames. Joins and decompresses header blocks.

use super::Violation;
use super::frame::{HEAD_LEN, MAX_HEADER_BYTES, MAX_PAYLOAD, MAX_STREAM_ID, MAX_WINDOW, Reason, flag, kind, setting};
use super::header_decoder::{HeaderDecoder, TOO_LARGE};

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
    GoAway {
        last_stream: u32,
        reason: Reason,
        details: &'a [u8],
    },
    WindowUpdate {
        stream: u32,
        increment: u32,
    },
    /// An acknowledgement, a part of a header block, or a kind of frame that a client may ignore.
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
            (payload.len() == 8).then_some(Frame::Other).ok_or(WRONG_LENGTH)?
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
