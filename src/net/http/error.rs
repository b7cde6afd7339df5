//! Finds the cause in an error of reqwest or hyper, and words it. reqwest's own text is never shown, because it has the
//! URL, and with it a key or a value.

use std::error::Error as StdError;
use std::{fmt, io};

use super::headers::{MAX_HEAD_BYTES, MAX_HEADERS};
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::message::Target;
use crate::net::tls::advice;

/// Why there is no complete response.
#[derive(Debug)]
pub enum ConnectionError {
    /// The response is not valid HTTP.
    Malformed(String),
    /// What the server has sent does not even begin like a response.
    OtherProtocol(String),
    /// The server speaks HTTP/2, so it did not understand the request.
    Http2,
    /// The head exceeds the limit on its size or on the number of headers.
    HeadTooLarge,
    Socket(io::Error),
    /// The fault is not the connection's: the request is invalid, or memory is scarce.
    Failed(Error),
}

impl ConnectionError {
    pub(super) fn of(error: &(dyn StdError + 'static)) -> ConnectionError {
        if let Some(cause) = find::<io::Error>(error) {
            return ConnectionError::of_io(cause, error);
        }
        // hyper has no method that tells a client these kinds.
        match (root_cause(error), find::<hyper::Error>(error)) {
            (text, _) if text == "message head is too large" => ConnectionError::HeadTooLarge,
            (text, _)
                if ["invalid HTTP version parsed", "received unexpected message from connection"].contains(&&*text) =>
            {
                ConnectionError::OtherProtocol(text)
            }
            (text, Some(cause)) if cause.is_parse() => ConnectionError::Malformed(text),
            _ if is_given_back(error) => {
                ConnectionError::Socket(io::Error::new(io::ErrorKind::BrokenPipe, "the server has closed it"))
            }
            _ => ConnectionError::closed(),
        }
    }

    fn of_io(cause: &io::Error, error: &(dyn StdError + 'static)) -> ConnectionError {
        let is_from_write =
            find::<hyper::Error>(error).is_some_and(|it| it.to_string() == "error writing a body to connection");
        let copy = || match cause.raw_os_error() {
            Some(code) => io::Error::from_raw_os_error(code),
            None => io::Error::new(cause.kind(), root_cause(error)),
        };
        ConnectionError::Socket(match (find::<rustls::Error>(error), cause.kind()) {
            (Some(tls), kind) => io::Error::new(kind, tls.clone()),
            // Apart from TLS, only hyper's decoder of chunks reports these kinds.
            (None, io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput) => {
                return ConnectionError::Malformed(root_cause(error));
            }
            _ if is_from_write => io::Error::new(io::ErrorKind::BrokenPipe, copy()),
            _ if cause.to_string().contains("close_notify") => advice::cut_off(),
            (None, _) => copy(),
        })
    }

    /// Whether the server may have refused the connection itself: it speaks no HTTP/1.1, has rejected the client's
    /// certificate, or has closed before the request was written.
    pub fn suggests_refusal(&self) -> bool {
        matches!(self, ConnectionError::OtherProtocol(_)) || self.is_client_rejected() || self.is_from_write()
    }

    /// Whether a proven refusal of another connection is of the kind that this error suggests.
    pub fn agrees_with(&self, refusal: &ConnectionError) -> bool {
        self.is_from_write() || self.is_client_rejected() == refusal.is_client_rejected()
    }

    fn is_client_rejected(&self) -> bool {
        matches!(self, ConnectionError::Socket(it) if advice::from_io_error(it).is_some_and(advice::is_client_rejected))
    }

    fn is_from_write(&self) -> bool {
        matches!(self, ConnectionError::Socket(error) if error.kind() == io::ErrorKind::BrokenPipe)
    }

    /// `phase` says when it has happened.
    pub fn explain(self, target: &Target, phase: &str) -> Error {
        match self {
            ConnectionError::Malformed(why) | ConnectionError::OtherProtocol(why) => not_http(target, &why),
            ConnectionError::Http2 => grpc_only_error(target),
            ConnectionError::HeadTooLarge => head_too_large(target),
            ConnectionError::Socket(error) => connection_broke(target, &root_cause(&error), phase).caused_by(&error),
            ConnectionError::Failed(error) => error.at(&target.origin.to_string()),
        }
    }

    pub(super) fn closed() -> ConnectionError {
        let text = "connection closed before message completed";
        ConnectionError::Socket(io::Error::new(io::ErrorKind::UnexpectedEof, text))
    }

    pub(super) fn invalid_request(why: impl fmt::Display) -> ConnectionError {
        let why = format!("gives a request that HTTP cannot carry: {why}");
        ConnectionError::Failed(Error::invalid_argument("key", why))
    }
}

/// `io::Error::source` skips the error that it wraps.
fn causes<'a>(error: &'a (dyn StdError + 'static)) -> impl Iterator<Item = &'a (dyn StdError + 'static)> {
    std::iter::successors(Some(error), |&error| match error.downcast_ref::<io::Error>() {
        Some(error) => error.get_ref().map(|inner| inner as _),
        None => error.source(),
    })
}

/// The innermost cause of this type.
pub(super) fn find<'a, T: StdError + 'static>(error: &'a (dyn StdError + 'static)) -> Option<&'a T> {
    causes(error).filter_map(|cause| cause.downcast_ref()).last()
}

/// Whether the connection had ended before hyper took the request from its queue.
pub(super) fn is_given_back(error: &(dyn StdError + 'static)) -> bool {
    causes(error).filter_map(|cause| cause.downcast_ref::<hyper::Error>()).any(|it| it.is_canceled() || it.is_closed())
}

/// Whether reqwest has failed to open its socket, as opposed to the tunnel or the handshake that follows.
pub(super) fn is_from_socket(error: &(dyn StdError + 'static)) -> bool {
    causes(error).any(|cause| cause.to_string().starts_with("tcp "))
}

fn root_cause(error: &(dyn StdError + 'static)) -> String {
    causes(error).last().unwrap_or(error).to_string()
}

fn not_http(target: &Target, cause: &str) -> Error {
    let origin = target.origin.to_string();
    let text = format!("{origin} does not answer in HTTP: {cause}; is it an etcd client port?");
    Error::new(Status::InvalidResponse, text).at(&origin)
}

fn connection_broke(target: &Target, cause: &str, phase: &str) -> Error {
    let origin = target.origin.to_string();
    let reason = format!("the connection broke {phase}: {cause}");
    Error::new(Status::Io, format!("{origin}: {reason}")).at(&origin).with_reason(&reason)
}

fn head_too_large(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "the head of the answer of {origin} is larger than {MAX_HEAD_BYTES} bytes or {MAX_HEADERS} headers; \
         is it an etcd client port?"
    );
    Error::new(Status::InvalidResponse, text).at(&origin)
}

/// The error for a port that serves gRPC but not HTTP/1.1.
pub fn grpc_only_error(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "v2 API is not served by {origin}: it speaks gRPC alone; where etcd serves HTTP at all, it is at the URLs of its \
         --listen-client-http-urls"
    );
    Error::new(Status::ApiNotServed, text).at(&origin)
}
