//! Parses a response head: its status, its headers, whether the connection is reusable, and where the body ends (RFC
//! 9112, 6.3).

use std::io;
use std::mem::MaybeUninit;

use bytes::{Bytes, BytesMut};

use super::chunks::{ChunkDecoder, Piece};
use super::headers::{Headers, ValueRanges};
use super::{ConnectionError, MAX_HEAD_BYTES, MAX_HEADERS};

#[derive(Debug)]
pub struct Head {
    pub http_status: u16,
    pub headers: Headers,
    pub framing: Framing,
    /// Whether the server leaves the connection open (RFC 9112, 9.3).
    pub may_be_reused: bool,
}

/// The result of parsing the start of the input.
enum Parsed {
    Incomplete,
    /// An interim (1xx) head of this length. Another head follows.
    Interim(usize),
    /// A final head of this length.
    Head(usize, HeadInfo),
}

/// The information parsed from a head, without its bytes.
struct HeadInfo {
    http_status: u16,
    ranges: ValueRanges,
    framing_headers: FramingHeaders,
    may_be_reused: bool,
}

/// Takes the head from the front of `incoming`, or returns None if it is incomplete.
pub fn take(incoming: &mut BytesMut) -> Result<Option<Head>, ConnectionError> {
    let (length, HeadInfo { http_status, ranges, framing_headers, may_be_reused }) = loop {
        if incoming.is_empty() {
            return Ok(None);
        }
        match parse(incoming) {
            Err(ConnectionError::Malformed(_)) if unfold(incoming) => {}
            Err(error) => return Err(error),
            Ok(Parsed::Incomplete) => return Ok(None),
            Ok(Parsed::Interim(bytes)) => drop(incoming.split_to(bytes)),
            Ok(Parsed::Head(length, info)) => break (length, info),
        }
    };
    let framing = match http_status {
        // 101 is included because the client never requests an upgrade.
        101 | 204 | 304 => Framing::Length(0),
        _ => framing_headers.framing().ok_or(ConnectionError::Malformed("invalid content-length parsed"))?,
    };
    let headers = Headers::new(incoming.split_to(length).freeze(), ranges);
    Ok(Some(Head { http_status, headers, framing, may_be_reused }))
}

/// Not inlined, because the header array needs a large stack frame.
#[inline(never)]
fn parse(bytes: &[u8]) -> Result<Parsed, ConnectionError> {
    let mut space = [const { MaybeUninit::uninit() }; MAX_HEADERS];
    let mut response = httparse::Response::new(&mut []);
    let config = httparse::ParserConfig::default();
    let length = match config.parse_response_with_uninit_headers(&mut response, bytes, &mut space) {
        Ok(httparse::Status::Complete(length)) => length,
        Ok(httparse::Status::Partial) if bytes.len() > MAX_HEAD_BYTES => return Err(ConnectionError::HeadTooLarge),
        Ok(httparse::Status::Partial) => return Ok(Parsed::Incomplete),
        Err(_) if begins_http2(bytes) => return Err(ConnectionError::Http2),
        Err(error) => return Err(parse_error(error)),
    };
    if length > MAX_HEAD_BYTES {
        return Err(ConnectionError::HeadTooLarge);
    }
    let (http_status, is_http_11) = (response.code.unwrap_or_default(), response.version == Some(1));
    if matches!(http_status, 100 | 102..=199) {
        return Ok(Parsed::Interim(length));
    }
    let (mut framing_headers, mut connection) = (FramingHeaders::default(), ConnectionOptions::default());
    let mut ranges = ValueRanges::default();
    for header in response.headers.iter() {
        // The length of the name distinguishes nearly all of etcd's headers.
        match header.name.len() {
            14 if header.name.eq_ignore_ascii_case("content-length") => {
                framing_headers.content_length(header.value);
                ranges.record(bytes, header.name, header.value);
            }
            17 if header.name.eq_ignore_ascii_case("transfer-encoding") => {
                framing_headers.transfer_encoding(header.value)
            }
            10 if header.name.eq_ignore_ascii_case("connection") => connection.record(header.value),
            _ => ranges.record(bytes, header.name, header.value),
        }
    }
    if framing_headers.has_transfer_encoding && !is_http_11 {
        return Err(ConnectionError::Malformed("unexpected transfer-encoding parsed"));
    }
    let may_be_reused = http_status != 101 && !connection.close && (is_http_11 || connection.keep_alive);
    Ok(Parsed::Head(length, HeadInfo { http_status, ranges, framing_headers, may_be_reused }))
}

/// Replaces obsolete line folding (RFC 9112, 5.2) with spaces. Returns whether there was any.
fn unfold(bytes: &mut [u8]) -> bool {
    let (mut found, mut begin, mut is_status_line) = (false, 0, true);
    while let Some(length) = bytes.get(begin..).and_then(|rest| rest.iter().position(|byte| *byte == b'\n')) {
        let end = begin + length;
        match bytes.get(end + 1) {
            Some(b' ' | b'\t') if !is_status_line => {
                let line_end = bytes.get_mut(end.saturating_sub(1)..=end).unwrap_or_default();
                line_end.iter_mut().filter(|byte| matches!(byte, b'\r' | b'\n')).for_each(|byte| *byte = b' ');
                found = true;
            }
            // The empty line at the end of the head.
            Some(b'\r' | b'\n') | None => break,
            Some(_) => {}
        }
        (begin, is_status_line) = (end + 1, false);
    }
    found
}

/// An HTTP/2 server starts with a SETTINGS frame regardless of what it receives. Matches one shorter than 64 KiB.
fn begins_http2(bytes: &[u8]) -> bool {
    matches!(bytes, [0, _, _, 4, ..])
}

fn parse_error(error: httparse::Error) -> ConnectionError {
    ConnectionError::Malformed(match error {
        httparse::Error::TooManyHeaders => return ConnectionError::HeadTooLarge,
        httparse::Error::Version => "invalid HTTP version parsed",
        httparse::Error::Status => "invalid HTTP status-code parsed",
        _ => "invalid HTTP header parsed",
    })
}

/// The options in the Connection headers.
#[derive(Debug, Default)]
struct ConnectionOptions {
    close: bool,
    keep_alive: bool,
}

impl ConnectionOptions {
    fn record(&mut self, value: &[u8]) {
        for token in value.split(|byte| *byte == b',').map(<[u8]>::trim_ascii) {
            self.close |= token.eq_ignore_ascii_case(b"close");
            self.keep_alive |= token.eq_ignore_ascii_case(b"keep-alive");
        }
    }
}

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::http1::headers::Name;

    fn taken(bytes: &str) -> Result<Option<Head>, ConnectionError> {
        take(&mut BytesMut::from(bytes))
    }

    fn head(lines: &str) -> Head {
        taken(&format!("{lines}\r\n\r\n")).expect("sensible").expect("a head")
    }

    #[test]
    fn a_head_is_taken_and_what_is_behind_it_left() {
        let mut incoming =
            BytesMut::from("HTTP/1.1 100 Continue\r\n\r\n\r\nHTTP/1.1 201 Created\r\nX-Etcd-Index: 7\r\n\r\nbody");
        let head = take(&mut incoming).expect("sensible").expect("a head");
        assert_eq!((head.http_status, head.headers.get(Name::EtcdIndex)), (201, Some(&b"7"[..])));
        assert_eq!(&incoming[..], b"body");
    }

    #[test]
    fn a_head_that_is_not_there_yet_is_waited_for_but_not_for_ever() {
        assert!(taken("HTTP/1.1 200 OK\r\nA: b\r\n").expect("sensible so far").is_none());
        let endless = format!("HTTP/1.1 200 OK\r\nA: {}", "x".repeat(MAX_HEAD_BYTES));
        assert!(matches!(taken(&endless), Err(ConnectionError::HeadTooLarge)));
        assert!(matches!(taken(&format!("{endless}\r\n\r\n")), Err(ConnectionError::HeadTooLarge)));
        let many = format!("HTTP/1.1 200 OK\r\n{}\r\n", "A: b\r\n".repeat(MAX_HEADERS + 1));
        assert!(matches!(taken(&many), Err(ConnectionError::HeadTooLarge)));
    }

    #[test]
    fn what_is_no_head_is_refused() {
        for (bytes, why) in [
            ("nonsense\r\n\r\n", "version"),
            ("HTTP/1.1 xyz OK\r\n\r\n", "status-code"),
            ("HTTP/1.1 200 OK\r\n folded: x\r\n\r\n", "header"),
            ("HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n", "content-length"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 1, 2\r\n\r\n", "content-length"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n", "content-length"),
            ("HTTP/1.1 200 OK\r\nContent-Length: +1\r\n\r\n", "content-length"),
            ("HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "transfer-encoding"),
        ] {
            let refused = taken(bytes);
            assert!(
                matches!(&refused, Err(ConnectionError::Malformed(message)) if message.contains(why)),
                "{bytes}: {refused:?}"
            );
        }
    }

    #[test]
    fn a_line_that_goes_on_in_the_next_one_is_one_line() {
        let lines = "HTTP/1.1 200 OK\r\nX-Note: one\r\n two\r\n\tthree\nX-Etcd-Index:\r\n 7\r\nContent-Length: 3\n ";
        let mut incoming = BytesMut::from(format!("{lines}\r\n\r\na\n b").as_str());
        let head = take(&mut incoming).expect("sensible").expect("a head");
        assert_eq!(head.headers.get(Name::EtcdIndex), Some(&b"7"[..]));
        assert!(matches!(head.framing, Framing::Length(3)));
        assert_eq!(&incoming[..], b"a\n b", "a body is left as it is");
        assert!(taken("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n 2\r\n\r\n").is_err(), "that is no number");
        assert!(taken("HTTP/1.1 200 OK\nA: b\x0c\n c\n\n").is_err(), "a form feed is no part of a line end");
    }

    #[test]
    fn a_server_that_speaks_http_2_alone_is_recognised() {
        let settings = [0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0x40, 0];
        let taken = take(&mut BytesMut::from(&settings[..]));
        assert!(matches!(taken, Err(ConnectionError::Http2)));
    }

    #[test]
    fn the_end_of_the_body_is_known_from_the_lines() {
        let framing = |lines: &str| head(lines).framing;
        assert!(matches!(framing("HTTP/1.1 200 OK\r\nContent-Length: 3"), Framing::Length(3)));
        assert!(matches!(framing("HTTP/1.1 200 OK\r\nContent-Length: 3, 3\r\nContent-Length: 3"), Framing::Length(3)));
        assert!(matches!(framing("HTTP/1.1 204 None\r\nContent-Length: 3"), Framing::Length(0)));
        assert!(matches!(framing("HTTP/1.1 200 OK"), Framing::UntilClose));
        let chunked = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\ntransfer-encoding: gzip, Chunked";
        assert!(matches!(framing(chunked), Framing::Chunked(_)));
        assert!(matches!(framing(&format!("{chunked}\r\nTransfer-Encoding: gzip")), Framing::UntilClose));
    }

    #[test]
    fn the_connection_stays_where_the_server_leaves_it_open() {
        for (lines, stays) in [
            ("HTTP/1.1 200 OK", true),
            ("HTTP/1.1 200 OK\r\nConnection: x, Close", false),
            ("HTTP/1.1 101 Switching", false),
            ("HTTP/1.0 200 OK", false),
            ("HTTP/1.0 200 OK\r\nconnection: Keep-Alive", true),
        ] {
            assert_eq!(head(lines).may_be_reused, stays, "{lines}");
        }
    }
}
