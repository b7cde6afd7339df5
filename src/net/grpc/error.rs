//! The ways in which a gRPC call ends without a response, and their messages.

use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use super::message::Malformed;
use crate::common::error::Error;

/// Why a call has no response.
#[derive(Debug, Clone)]
pub enum ConnectionError {
    /// The request was not sent, or the server reported that it did not process it.
    NotTaken(String),
    /// The connection ended.
    Socket(Arc<io::Error>),
    /// The connection was given up, because it owed a response and sent nothing for this long.
    Silent(Duration),
    /// The server reset only this stream.
    Reset(String),
    /// The server speaks HTTP but not gRPC, so it did not understand the request.
    /// It has the status 404 if it came over HTTP/2.
    HttpOnly { is_not_found: bool },
    /// The response is not valid HTTP/2 or gRPC.
    Malformed(String),
    /// The response came from an intermediary, or from a server that is not etcd.
    HttpStatus(u16),
    /// It has the first bytes of a unary call's response, as far as they have arrived.
    TooLarge(Box<[u8]>),
    /// Something else, such as a lack of memory.
    Failed(Error),
}

impl ConnectionError {
    pub fn closed() -> ConnectionError {
        io::Error::new(io::ErrorKind::UnexpectedEof, "the server closed it").into()
    }

    /// For an error that h2 has found in what the server has sent.
    pub fn violation(error: &h2::Error) -> ConnectionError {
        ConnectionError::Malformed(format!("invalid HTTP/2: {error}"))
    }

    /// Whether an HTTP server has answered in place of gRPC.
    pub fn is_http_response(&self) -> bool {
        matches!(self, ConnectionError::HttpOnly { .. } | ConnectionError::HttpStatus(_))
    }

    /// Whether something before etcd has said "unavailable". gRPC maps all but the first two of these to that code.
    pub fn is_unavailable_at_proxy(&self) -> bool {
        matches!(self, ConnectionError::HttpStatus(408 | 421 | 429 | 502..=504))
    }
}

impl From<Malformed> for ConnectionError {
    fn from(malformed: Malformed) -> ConnectionError {
        let what = match malformed {
            Malformed::TooLarge => return ConnectionError::TooLarge(Box::default()),
            Malformed::Compressed => "a compressed message, which nobody asked for",
            Malformed::Unfinished => "an answer without a whole message",
            Malformed::MoreThanOne => "more than one message",
        };
        ConnectionError::Malformed(what.to_owned())
    }
}

impl From<Error> for ConnectionError {
    fn from(error: Error) -> ConnectionError {
        ConnectionError::Failed(error)
    }
}

impl From<io::Error> for ConnectionError {
    fn from(error: io::Error) -> ConnectionError {
        ConnectionError::Socket(Arc::new(error))
    }
}

/// Takes an error that a GOAWAY has caused. Only its text has the server's own words, which h2 has escaped.
pub fn describe_go_away(error: &h2::Error) -> String {
    const MAX_CHARS: usize = 200;
    let reason = error.reason().unwrap_or(h2::Reason::NO_ERROR);
    match error.to_string().split_once(" (b\"") {
        Some((_, words)) => {
            let words: String = words.trim_end_matches("\")").chars().take(MAX_CHARS).collect();
            format!("GOAWAY with {reason:?}: {words}")
        }
        None => format!("GOAWAY with {reason:?}"),
    }
}

/// An HTTP/2 server always sends its settings first. Go's HTTP/1.1 server closes without a response.
#[derive(Debug)]
pub struct ClosedBeforeSettings;

impl fmt::Display for ClosedBeforeSettings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(
            "the server closed it without a word of HTTP/2; if this port is for HTTP alone, gRPC is at the URLs of etcd's \
             --listen-client-urls",
        )
    }
}

impl std::error::Error for ClosedBeforeSettings {}

pub fn is_closed_at_once(cause: &io::Error) -> bool {
    cause.get_ref().is_some_and(|inner| inner.is::<ClosedBeforeSettings>())
}
