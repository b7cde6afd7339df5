//! Reads a response as gRPC: its head, its status, and the only message of a unary call. It does no I/O.

use bytes::{Buf, Bytes};
use http::header::CONTENT_TYPE;
use http::{HeaderMap, StatusCode};

use super::error::ConnectionError;
use super::message;
use super::message::{Malformed, PREFIX_LEN};
use super::status::{Code, Refusal};
use crate::common::error::one_line;
use crate::common::memory::MAX_PREALLOCATION;
use crate::common::{memory, percent};

/// The server's final status, or why there is none.
pub type Ending = Result<Result<(), Refusal>, ConnectionError>;

/// Returns the ending, if the head already ends the call.
pub fn ending_in_head(http_status: StatusCode, headers: &HeaderMap) -> Option<Ending> {
    match (http_status, status_in(headers)) {
        (StatusCode::OK, None) => {
            let other = headers.get(CONTENT_TYPE).filter(|value| !value.as_bytes().starts_with(b"application/grpc"))?;
            let other: String = String::from_utf8_lossy(other.as_bytes()).chars().take(100).collect();
            Some(Err(ConnectionError::Malformed(format!("an answer of the type {}", one_line(&other)))))
        }
        // A refusal has no body, and its trailers are in the head.
        (StatusCode::OK, Some(status)) | (_, Some(status @ Err(_))) => Some(Ok(status)),
        // It comes from an HTTP server that does not know the method's path.
        (StatusCode::NOT_FOUND, _) => Some(Err(ConnectionError::HttpOnly { is_not_found: true })),
        (other, _) => Some(Err(ConnectionError::HttpStatus(other.as_u16()))),
    }
}

pub fn ending_in_trailers(trailers: Option<&HeaderMap>) -> Ending {
    let missing = || ConnectionError::Malformed("an answer without the status of gRPC".to_owned());
    trailers.and_then(status_in).ok_or_else(missing)
}

fn status_in(headers: &HeaderMap) -> Option<Result<(), Refusal>> {
    let code = Code(headers.get("grpc-status")?.to_str().ok()?.parse().ok()?);
    if code == Code::OK {
        return Some(Ok(()));
    }
    let text = headers.get("grpc-message").map(|text| String::from_utf8_lossy(text.as_bytes())).unwrap_or_default();
    Some(Err(Refusal::new(code, &percent::decode(&text))))
}

/// The body of a unary call's response.
pub struct UnaryBody {
    bytes: Vec<u8>,
    /// The length that its prefix has announced, the prefix included.
    announced: usize,
    max_size: usize,
}

impl UnaryBody {
    pub fn new(max_size: usize) -> UnaryBody {
        UnaryBody { bytes: Vec::new(), announced: 0, max_size }
    }

    pub fn received(&self) -> usize {
        self.bytes.len()
    }

    pub fn announced(&self) -> usize {
        self.announced
    }

    /// An error ends the call.
    pub fn add(&mut self, piece: &[u8]) -> Result<(), ConnectionError> {
        self.reserve_message(piece)?;
        memory::reserve(&mut self.bytes, piece.len(), "an answer")?;
        self.bytes.extend_from_slice(piece);
        Ok(())
    }

    /// Checks the message against its prefix, and allocates once for all of it.
    fn reserve_message(&mut self, more: &[u8]) -> Result<(), ConnectionError> {
        let start = if self.bytes.is_empty() { more } else { &self.bytes };
        let length = message::framed_length(start, self.max_size);
        if length == Err(Malformed::TooLarge) {
            let head = self.bytes.iter().chain(more).skip(PREFIX_LEN).take(message::HEAD_LEN);
            return Err(ConnectionError::TooLarge(head.copied().collect()));
        }
        let Some(total) = length? else { return Ok(()) };
        if self.bytes.len() + more.len() > total {
            return Err(Malformed::MoreThanOne.into());
        }
        self.announced = total;
        // The announced size is untrusted, so cap it.
        let missing = total.min(MAX_PREALLOCATION).saturating_sub(self.bytes.len());
        Ok(memory::reserve(&mut self.bytes, missing, "an answer")?)
    }

    /// Returns the message without its prefix, once the body has ended.
    pub fn take_message(&mut self) -> Result<Bytes, Malformed> {
        let bytes = std::mem::take(&mut self.bytes);
        match message::framed_length(&bytes, self.max_size)? {
            Some(total) if total == bytes.len() => {
                let mut message = Bytes::from(bytes);
                message.advance(PREFIX_LEN);
                Ok(message)
            }
            Some(total) if total < bytes.len() => Err(Malformed::MoreThanOne),
            _ => Err(Malformed::Unfinished),
        }
    }
}
