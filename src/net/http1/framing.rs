//! Determines where a body ends (RFC 9112, 6.3).

use std::io;

use bytes::{Bytes, BytesMut};

use super::chunks::{ChunkDecoder, Piece};

#[derive(Debug)]
pub enum Framing {
    /// The number of bytes remaining.
    Length(u64),
    Chunked(ChunkDecoder),
    UntilClose,
}

impl Framing {
    /// Adapts the framing to an open-ended body, such as that of a watch.
    pub fn into_streaming(self) -> Framing {
        match self {
            Framing::Chunked(_) => Framing::Chunked(ChunkDecoder::streaming()),
            other => other,
        }
    }

    /// Takes the next piece of the body from `incoming`.
    pub fn next(&mut self, incoming: &mut BytesMut) -> io::Result<Piece> {
        match self {
            Framing::Length(0) => Ok(Piece::End),
            Framing::Chunked(chunks) => chunks.next(incoming),
            _ if incoming.is_empty() => Ok(Piece::NeedsMore),
            Framing::Length(remaining) => {
                let length = usize::try_from(*remaining).unwrap_or(usize::MAX).min(incoming.len());
                *remaining = remaining.saturating_sub(length as u64);
                Ok(Piece::Data(incoming.split_to(length).freeze()))
            }
            Framing::UntilClose => Ok(Piece::Data(incoming.split().freeze())),
        }
    }

    /// Consumes the framing before the next piece and returns the length of that piece, which may not have arrived yet.
    /// Returns 0 if no piece starts here or its length is unknown.
    pub fn announced_length(&mut self, incoming: &mut BytesMut) -> io::Result<u64> {
        match self {
            Framing::Length(remaining) => Ok(*remaining),
            Framing::Chunked(chunks) => chunks.announced_length(incoming),
            Framing::UntilClose => Ok(0),
        }
    }

    /// Records that the caller consumed `bytes` announced bytes without calling `next`.
    pub fn consume(&mut self, bytes: usize) {
        match self {
            Framing::Length(remaining) => *remaining = remaining.saturating_sub(bytes as u64),
            Framing::Chunked(chunks) => chunks.consume(bytes),
            Framing::UntilClose => {}
        }
    }

    /// Whether the whole body was read, so that another response can follow.
    pub fn has_ended(&self) -> bool {
        match self {
            Framing::Length(remaining) => *remaining == 0,
            Framing::Chunked(chunks) => chunks.has_ended(),
            Framing::UntilClose => false,
        }
    }

    /// Called when the server closes the connection. Fails if that truncates the body.
    pub fn on_eof(&self) -> io::Result<()> {
        match self {
            Framing::UntilClose => Ok(()),
            Framing::Chunked(chunks) => Err(chunks.eof_error()),
            Framing::Length(_) => {
                Err(io::Error::new(io::ErrorKind::UnexpectedEof, "end of file before message length reached"))
            }
        }
    }
}

/// Accumulates the Content-Length and Transfer-Encoding headers in order of appearance.
#[derive(Debug, Default, Clone, Copy)]
pub struct FramingHeaders {
    length: Option<u64>,
    has_bad_length: bool,
    has_transfer_encoding: bool,
    /// Whether the last, outermost coding is chunked.
    is_chunked: bool,
}

impl FramingHeaders {
    /// Repeated lengths must be equal.
    pub fn content_length(&mut self, value: &[u8]) {
        for text in value.split(|byte| *byte == b',') {
            match (parse_decimal(text.trim_ascii()), self.length) {
                (Some(length), None) => self.length = Some(length),
                (Some(length), Some(before)) if length == before => {}
                _ => self.has_bad_length = true,
            }
        }
    }

    pub fn transfer_encoding(&mut self, value: &[u8]) {
        self.has_transfer_encoding = true;
        let last = value.rsplit(|byte| *byte == b',').next().unwrap_or_default();
        self.is_chunked = last.trim_ascii().eq_ignore_ascii_case(b"chunked");
    }

    /// Returns None for invalid or conflicting lengths. Transfer-Encoding overrides Content-Length.
    pub fn framing(&self) -> Option<Framing> {
        match self {
            FramingHeaders { has_transfer_encoding: true, is_chunked: true, .. } => {
                Some(Framing::Chunked(ChunkDecoder::default()))
            }
            FramingHeaders { has_transfer_encoding: true, .. } => Some(Framing::UntilClose),
            FramingHeaders { has_bad_length: true, .. } => None,
            FramingHeaders { length: Some(length), .. } => Some(Framing::Length(*length)),
            _ => Some(Framing::UntilClose),
        }
    }

    pub fn has_transfer_encoding(&self) -> bool {
        self.has_transfer_encoding
    }
}

/// Parses digits only, as Go does. Rust's parser would also accept a plus sign.
pub fn parse_decimal(text: &[u8]) -> Option<u64> {
    let add = |number: u64, digit: &u8| match digit {
        b'0'..=b'9' => number.checked_mul(10)?.checked_add(u64::from(digit - b'0')),
        _ => None,
    };
    if text.is_empty() { None } else { text.iter().try_fold(0, add) }
}

/// Takes `length` bytes of an announced piece. They must already be in `incoming`.
pub fn take_buffered(incoming: &mut BytesMut, framing: &mut Framing, length: usize) -> Bytes {
    framing.consume(length);
    incoming.split_to(length.min(incoming.len())).freeze()
}
