//! Error messages for failed exchanges.
//!
//! The messages for TLS failures are in `tls/advice.rs`.

use std::error::Error as StdError;
use std::io;
use std::time::Instant;

use super::deadline::{Limit, Reason};
use super::http1::{ConnectionError, MAX_HEAD_BYTES, MAX_HEADERS};
use super::message::Target;
use super::tls::advice;
use crate::common::error::Error;
use crate::common::status::Status;

pub fn timeout(target: &Target, limit: Limit, started: Instant, activity: &str) -> Error {
    let waited = limit.at.saturating_duration_since(started).as_millis();
    let (status, why) = match limit.reason {
        Reason::ConnectTimeout => (Status::Connect, "the connect timeout passed"),
        Reason::HeaderTimeout => (Status::Timeout, "the header timeout passed"),
    };
    let origin = target.origin.to_string();
    Error::new(status, format!("{origin}: {why} after {waited} ms while {activity}")).at(&origin)
}

/// etcd sniffs the protocol in the first 4096 bytes of a plain connection and resets it when the request line is longer.
const SNIFFED_BYTES: usize = 4096;

/// The error for a failure before the response head was complete.
pub fn head_error(target: &Target, cause: &ConnectionError) -> Error {
    match cause {
        ConnectionError::HeadTooLarge => head_too_large(target),
        ConnectionError::Http2 => grpc_only_error(target),
        ConnectionError::Malformed(why) => not_http(target, why),
        ConnectionError::Socket(error) => socket_error(target, error, "before the answer"),
    }
}

/// The error for a failure after the response head.
pub fn body_error(target: &Target, error: &io::Error) -> Error {
    socket_error(target, error, "in the middle of the answer")
}

fn socket_error(target: &Target, error: &io::Error, phase: &str) -> Error {
    let cause = root_cause(error);
    if is_bad_framing(error) { not_http(target, &cause) } else { connection_broke(target, &cause, phase) }
}

fn not_http(target: &Target, cause: &str) -> Error {
    let origin = target.origin.to_string();
    let text = format!("{origin} does not answer in HTTP: {cause}; is it an etcd client port?");
    Error::new(Status::InvalidResponse, text).at(&origin)
}

fn connection_broke(target: &Target, cause: &str, phase: &str) -> Error {
    let origin = target.origin.to_string();
    let mut text = format!("{origin}: the connection broke {phase}: {cause}");
    if target.path_and_query.len() > SNIFFED_BYTES - 16 && !target.origin.scheme.is_encrypted() {
        text.push_str("; etcd resets plain connections whose first request line is longer than 4096 bytes");
    }
    Error::new(Status::Io, text).at(&origin)
}

fn head_too_large(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "the head of the answer of {origin} is larger than {MAX_HEAD_BYTES} bytes or {MAX_HEADERS} headers; \
         is it an etcd client port?"
    );
    Error::new(Status::InvalidResponse, text).at(&origin)
}

/// Whether chunks are malformed, or have oversized extensions or trailers. A socket reports these error kinds only for
/// TLS failures.
fn is_bad_framing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput)
        && advice::from_io_error(error).is_none()
}

fn root_cause(error: &dyn StdError) -> String {
    let mut cause = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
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
