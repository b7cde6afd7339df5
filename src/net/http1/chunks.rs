//! An incremental decoder for chunked bodies. It buffers no body data. It accepts and rejects the same input as hyper,
//! with the same messages.

use std::io;

use bytes::{Buf, Bytes, BytesMut};

use super::{MAX_HEAD_BYTES, MAX_HEADERS};

/// Extensions are ignored but limited. The limit applies to the whole body, or to each chunk of a streaming body,
/// because a long watch would eventually reach a total limit.
const MAX_EXTENSION_BYTES: usize = 16 << 10;

#[derive(Debug, Default)]
pub struct ChunkDecoder {
    state: ChunkState,
    /// The bytes left in the current chunk. While its size is being parsed, the size so far.
    remaining: u64,
    /// The size of the extensions so far or, after the last chunk, of the trailers.
    metadata_bytes: u32,
    is_streaming: bool,
    trailers: u32,
    /// The current trailer line.
    line: Vec<u8>,
}

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum ChunkState {
    #[default]
    Start,
    Size,
    SizeSpace,
    Extension,
    SizeLf,
    Data,
    DataCr,
    DataLf,
    /// The start of a line after the last chunk.
    LineStart,
    Trailer,
    TrailerLf,
    EndLf,
    End,
}

/// The result of decoding the next bytes of a body.
#[derive(Debug, PartialEq, Eq)]
pub enum Piece {
    Data(Bytes),
    End,
    /// The input is exhausted.
    NeedsMore,
}

impl ChunkDecoder {
    /// A decoder for an open-ended body, such as that of a watch.
    pub fn streaming() -> ChunkDecoder {
        ChunkDecoder { is_streaming: true, ..ChunkDecoder::default() }
    }

    /// Takes the next piece of the body from the front of `bytes`.
    pub fn next(&mut self, bytes: &mut BytesMut) -> io::Result<Piece> {
        let announced = self.announced_length(bytes)?;
        match self.state {
            ChunkState::End => Ok(Piece::End),
            ChunkState::Data if !bytes.is_empty() => {
                let length = usize::try_from(announced).unwrap_or(usize::MAX).min(bytes.len());
                self.consume(length);
                Ok(Piece::Data(bytes.split_to(length).freeze()))
            }
            _ => Ok(Piece::NeedsMore),
        }
    }

    /// Consumes the framing before the next data and returns the length of that data, which may not have arrived yet.
    /// Returns 0 at the end of the body or if the framing is incomplete.
    pub fn announced_length(&mut self, bytes: &mut BytesMut) -> io::Result<u64> {
        let mut taken = 0;
        let mut result = Ok(());
        for byte in bytes.iter() {
            if matches!(self.state, ChunkState::Data | ChunkState::End) {
                break;
            }
            match self.step(*byte) {
                Ok(state) => self.state = state,
                Err(error) => {
                    result = Err(error);
                    break;
                }
            }
            taken += 1;
        }
        bytes.advance(taken);
        result.map(|()| if self.state == ChunkState::Data { self.remaining } else { 0 })
    }

    /// Records that `bytes` bytes of the current chunk were consumed.
    pub fn consume(&mut self, bytes: usize) {
        self.remaining = self.remaining.saturating_sub(bytes as u64);
        if self.remaining == 0 {
            self.state = ChunkState::DataCr;
        }
    }

    pub fn has_ended(&self) -> bool {
        self.state == ChunkState::End
    }

    /// The error for a connection that closes in the current state.
    pub fn eof_error(&self) -> io::Error {
        let why = match self.state {
            ChunkState::Data => "end of file before message length reached",
            _ => "unexpected EOF during chunk size line",
        };
        io::Error::new(io::ErrorKind::UnexpectedEof, why)
    }

    fn step(&mut self, byte: u8) -> io::Result<ChunkState> {
        match (self.state, byte) {
            (ChunkState::Start | ChunkState::Size, b'0'..=b'9' | b'a'..=b'f' | b'A'..=b'F') => self.digit(byte),
            (ChunkState::Start, _) => Err(invalid_input("Invalid chunk size line: missing size digit")),
            (ChunkState::Size | ChunkState::SizeSpace, b'\t' | b' ') => Ok(ChunkState::SizeSpace),
            (ChunkState::Size | ChunkState::SizeSpace, b';') => Ok(ChunkState::Extension),
            (ChunkState::Size | ChunkState::SizeSpace | ChunkState::Extension, b'\r') => Ok(ChunkState::SizeLf),
            (ChunkState::Size, _) => Err(invalid_input("Invalid chunk size line: Invalid Size")),
            (ChunkState::SizeSpace, _) => Err(invalid_input("Invalid chunk size linear white space")),
            (ChunkState::Extension, b'\n') => Err(invalid_data("invalid chunk extension contains newline")),
            (ChunkState::Extension, _) => self.extension(),
            (ChunkState::SizeLf, b'\n') => Ok(self.begin_chunk()),
            (ChunkState::SizeLf, _) => Err(invalid_input("Invalid chunk size LF")),
            (ChunkState::DataCr, b'\r') => Ok(ChunkState::DataLf),
            (ChunkState::DataCr, _) => Err(invalid_input("Invalid chunk body CR")),
            (ChunkState::DataLf, b'\n') => Ok(ChunkState::Start),
            (ChunkState::DataLf, _) => Err(invalid_input("Invalid chunk body LF")),
            (ChunkState::LineStart, b'\r') => Ok(ChunkState::EndLf),
            (ChunkState::Trailer, b'\r') => Ok(ChunkState::TrailerLf),
            (ChunkState::LineStart | ChunkState::Trailer, _) => self.trailer(byte),
            (ChunkState::TrailerLf, b'\n') => self.end_of_trailer(),
            (ChunkState::TrailerLf, _) => Err(invalid_input("Invalid trailer end LF")),
            (ChunkState::EndLf, b'\n') => Ok(ChunkState::End),
            (ChunkState::EndLf, _) => Err(invalid_input("Invalid chunk end LF")),
            (ChunkState::Data | ChunkState::End, _) => Ok(self.state),
        }
    }

    fn digit(&mut self, byte: u8) -> io::Result<ChunkState> {
        let digit = char::from(byte).to_digit(16).unwrap_or(0);
        let size = self.remaining.checked_mul(16).and_then(|size| size.checked_add(digit.into()));
        self.remaining = size.ok_or_else(|| invalid_data("invalid chunk size: overflow"))?;
        Ok(ChunkState::Size)
    }

    fn extension(&mut self) -> io::Result<ChunkState> {
        self.metadata_bytes = self.metadata_bytes.saturating_add(1);
        match self.metadata_bytes < MAX_EXTENSION_BYTES as u32 {
            true => Ok(ChunkState::Extension),
            false => Err(invalid_data("chunk extensions over limit")),
        }
    }

    /// Called at the end of a chunk's size line.
    fn begin_chunk(&mut self) -> ChunkState {
        if self.is_streaming || self.remaining == 0 {
            self.metadata_bytes = 0;
        }
        if self.remaining == 0 { ChunkState::LineStart } else { ChunkState::Data }
    }

    fn trailer(&mut self, byte: u8) -> io::Result<ChunkState> {
        self.line.push(byte);
        self.metadata_bytes = self.metadata_bytes.saturating_add(1);
        match self.metadata_bytes < MAX_HEAD_BYTES as u32 {
            true => Ok(ChunkState::Trailer),
            false => Err(invalid_data("chunk trailers bytes over limit")),
        }
    }

    /// Trailers are ignored but validated, because a malformed one suggests another protocol.
    fn end_of_trailer(&mut self) -> io::Result<ChunkState> {
        if self.trailers >= MAX_HEADERS as u32 {
            return Err(invalid_data("chunk trailers count overflow"));
        }
        self.trailers = self.trailers.saturating_add(1);
        let line = std::mem::take(&mut self.line);
        let mut parts = line.splitn(2, |byte| *byte == b':');
        let name = parts.next().unwrap_or_default();
        let value = parts.next().ok_or_else(|| invalid_input("invalid header name"))?;
        http::HeaderName::from_bytes(name).map_err(|_| invalid_input("invalid header name"))?;
        http::HeaderValue::from_bytes(value.trim_ascii()).map_err(|_| invalid_input("invalid header value"))?;
        Ok(ChunkState::LineStart)
    }
}

fn invalid_input(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, why)
}

fn invalid_data(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the body's data and the bytes after its end.
    fn decoded(pieces: &[&[u8]]) -> io::Result<(Vec<u8>, Vec<u8>)> {
        decoded_by(ChunkDecoder::default(), pieces)
    }

    fn decoded_by(mut chunks: ChunkDecoder, pieces: &[&[u8]]) -> io::Result<(Vec<u8>, Vec<u8>)> {
        let mut data = Vec::new();
        let mut bytes = BytesMut::new();
        let mut pieces = pieces.iter();
        loop {
            match chunks.next(&mut bytes)? {
                Piece::Data(piece) => data.extend_from_slice(&piece),
                Piece::End => {
                    let remaining = pieces.flat_map(|piece| piece.iter().copied());
                    return Ok((data, bytes.iter().copied().chain(remaining).collect()));
                }
                Piece::NeedsMore => match pieces.next() {
                    Some(piece) => bytes = BytesMut::from(*piece),
                    None => return Err(chunks.eof_error()),
                },
            }
        }
    }

    fn decode_error(body: &[u8]) -> (io::ErrorKind, String) {
        let error = decoded(&[body]).expect_err("a refusal");
        (error.kind(), error.to_string())
    }

    #[test]
    fn chunks_are_found_at_every_split() {
        let body = b"3\r\nabc\r\nA ;name=\"value\"\r\n0123456789\r\n0000\r\nTrailer: 1\r\nOther:\r\n\r\nNEXT";
        let expected = (b"abc0123456789".to_vec(), b"NEXT".to_vec());
        for first in 0..=body.len() {
            for second in first..=body.len() {
                let pieces = [&body[..first], &body[first..second], &body[second..]];
                assert_eq!(decoded(&pieces).expect("a body"), expected, "cut at {first} and {second}");
            }
        }
    }

    #[test]
    fn every_truncated_body_is_told_from_a_whole_one() {
        let body = b"3\r\nabc\r\n2;x\r\nde\r\n0\r\nA: b\r\n\r\n";
        for length in 0..body.len() {
            let (kind, why) = decode_error(&body[..length]);
            assert_eq!(kind, io::ErrorKind::UnexpectedEof, "{length} bytes: {why}");
        }
        assert!(decode_error(b"5\r\nabc").1.contains("before message length reached"));
    }

    #[test]
    fn sizes_that_are_none_are_refused() {
        for size in ["", "x", "-1", "1x", "1 2", "0x1", "\u{661}", " 1", ";", "\n"] {
            let (kind, why) = decode_error(format!("{size}\r\na\r\n").as_bytes());
            assert_eq!(kind, io::ErrorKind::InvalidInput, "{size:?}: {why}");
        }
        assert_eq!(decode_error(b"10000000000000000\r\n").1, "invalid chunk size: overflow");
        let (kind, _) = decode_error(b"ffffffffffffffff\r\nabc");
        assert_eq!(kind, io::ErrorKind::UnexpectedEof, "the largest of all, and cut off");
    }

    #[test]
    fn what_is_between_the_chunks_is_looked_at() {
        for body in [&b"1\r\nab"[..], b"1\r\na\rb", b"1\ra", b"0\r\n\ra", b"0\r\nA: b\rc", b"0\r\nno trailer\r\n"] {
            assert_eq!(decode_error(body).0, io::ErrorKind::InvalidInput, "{body:?}");
        }
        assert_eq!(decode_error(b"1;a\nb").0, io::ErrorKind::InvalidData);
    }

    #[test]
    fn extensions_and_trailers_are_bounded_but_not_over_a_whole_watch() {
        let long = "x".repeat(MAX_EXTENSION_BYTES);
        assert_eq!(decode_error(format!("1;{long}").as_bytes()).1, "chunk extensions over limit");
        let chunk = format!("1;{}\r\na\r\n", "x".repeat(MAX_EXTENSION_BYTES - 1));
        let body = chunk.repeat(3) + "0\r\n\r\n";
        assert_eq!(decoded_by(ChunkDecoder::streaming(), &[body.as_bytes()]).expect("a body").0, b"aaa");
        assert_eq!(decode_error(body.as_bytes()).1, "chunk extensions over limit");
        let endless = format!("0\r\nA: {}", "x".repeat(MAX_HEAD_BYTES));
        assert_eq!(decode_error(endless.as_bytes()).1, "chunk trailers bytes over limit");
        let many = format!("0\r\n{}", "A: b\r\n".repeat(MAX_HEADERS + 1));
        assert_eq!(decode_error(many.as_bytes()).1, "chunk trailers count overflow");
    }
}
