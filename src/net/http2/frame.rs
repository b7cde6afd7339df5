//! The numbers of HTTP/2, and the frames that a client writes.

use std::fmt;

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
