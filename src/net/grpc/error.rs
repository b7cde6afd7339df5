//! The ways in which a gRPC call ends without a response, and their messages.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use super::message::Malformed;
use crate::common::error::Error;
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::exchange::Session;
use crate::net::http2::Violation;
use crate::net::message::Target;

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
    HttpOnly,
    /// The response is not valid HTTP/2 or gRPC.
    Malformed(String),
    /// The response came from an intermediary, or from a server that is not etcd.
    HttpStatus(u16),
    TooLarge,
    /// Something else, such as a lack of memory.
    Failed(Error),
}

impl ConnectionError {
    /// Whether an HTTP server has answered in place of gRPC.
    pub fn is_http_response(&self) -> bool {
        matches!(self, ConnectionError::HttpOnly | ConnectionError::HttpStatus(_))
    }
}

impl From<Malformed> for ConnectionError {
    fn from(malformed: Malformed) -> ConnectionError {
        let what = match malformed {
            Malformed::TooLarge => return ConnectionError::TooLarge,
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

impl From<Violation> for ConnectionError {
    fn from(violation: Violation) -> ConnectionError {
        ConnectionError::Malformed(violation.0.to_owned())
    }
}

impl Session<'_> {
    pub fn explain_grpc_error(&self, cause: ConnectionError, target: &Target, phase: &str) -> Error {
        let origin = target.origin.to_string();
        let error = |status: Status, text: String| Error::new(status, text).at(&origin);
        match cause {
            ConnectionError::NotTaken(why) => error(Status::Io, format!("{origin}: {why}")),
            ConnectionError::Socket(cause) => {
                let tls_error = self.connector.tls_failure(&target.origin, &cause);
                tls_error
                    .unwrap_or_else(|| error(Status::Io, format!("{origin}: the connection broke {phase}: {cause}")))
            }
            ConnectionError::Silent(limit) => error(
                Status::Timeout,
                format!(
                    "{origin}: the connection was given up {phase}, after {} s without a byte; the server hangs, or \
                     the network has lost the connection",
                    limit.as_secs()
                ),
            ),
            ConnectionError::Reset(why) => {
                error(Status::Io, format!("{origin}: the server ended the call {phase}: {why}"))
            }
            ConnectionError::HttpOnly => error(
                Status::ApiNotServed,
                format!(
                    "{origin} speaks HTTP and no gRPC, which etcd v3 is: give the endpoints of etcd's --listen-client-urls, \
                     and not those of --listen-client-http-urls"
                ),
            ),
            ConnectionError::Malformed(what) => error(
                Status::InvalidResponse,
                format!("{origin} does not answer in gRPC ({what}); is it an etcd client port?"),
            ),
            ConnectionError::HttpStatus(http_status) => {
                let advice = match http_status {
                    413 => "the request is too large for a proxy before etcd (client_max_body_size in nginx)",
                    _ => "is a proxy before etcd?",
                };
                let text = format!("{origin} answered HTTP {http_status} in place of gRPC; {advice}");
                let status = if http_status >= 500 { Status::HttpStatus } else { Status::InvalidResponse };
                error(status, text).with_http_status(http_status)
            }
            ConnectionError::TooLarge => error(
                Status::TooLarge,
                format!("the answer of {} is {}", target.url(), over_limit_message(self.max_body)),
            ),
            ConnectionError::Failed(failed) => failed.at(&origin),
        }
    }
}
