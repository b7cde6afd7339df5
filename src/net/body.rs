//! A response whose body is still arriving. It is read whole, up to the size limit, or piece by piece for a watch.
//!
//! Over v3, `grpc/message.rs` limits the size of a response, and `v3/wire/decode.rs` the memory that it takes when decoded.

use bytes::Bytes;

use super::http::connection::{Connection, Head};
use super::http::headers::Headers;
use super::message::{HttpResponse, Target};
use super::pool::Pool;
use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::{MAX_PREALLOCATION, over_limit_message};
use crate::common::status::Status;

pub struct StreamingResponse {
    pub http_status: u16,
    pub headers: Headers,
    may_be_reused: bool,
    connection: Box<Connection>,
    /// The first piece of the body, if `wait_for_body` has read it.
    first_piece: Option<Bytes>,
}

impl StreamingResponse {
    pub fn new(head: Head, connection: Box<Connection>) -> StreamingResponse {
        let Head { http_status, headers, may_be_reused } = head;
        StreamingResponse { http_status, headers, may_be_reused, connection, first_piece: None }
    }

    /// Copies the head out of the connection's buffer, because it may be needed until the body ends.
    pub fn take_head(&mut self) -> HttpResponse {
        let headers = std::mem::take(&mut self.headers).detached();
        HttpResponse { http_status: self.http_status, headers, body: Bytes::new() }
    }

    /// Releases the permit when the response turns out to need an unbounded wait. Permits are for short requests.
    pub fn release_permit(&mut self) {
        self.connection.hold_permit(None);
    }

    /// Waits for the first piece of the body, or for the end of an empty body.
    pub async fn wait_for_body(&mut self, target: &Target) -> Result<(), Error> {
        self.first_piece = self.next_piece(target).await?;
        Ok(())
    }

    /// Returns the next piece of the body, or None at its clean end.
    pub async fn next_piece(&mut self, target: &Target) -> Result<Option<Bytes>, Error> {
        if let Some(piece) = self.first_piece.take() {
            return Ok(Some(piece));
        }
        let piece = self.connection.next_piece().await;
        piece.map_err(|cause| cause.explain(target, "in the middle of the answer").with_http_status(self.http_status))
    }

    /// Returns the connection to the pool if the body was read to its end.
    pub fn return_to_pool(self, pool: &Pool, target: &Target) {
        // A watch may be abandoned in the middle of its body.
        if self.may_be_reused && self.connection.is_finished() {
            pool.put(&target.origin, self.connection);
        }
    }

    /// Reads the whole response and returns the connection to `pool`.
    pub async fn complete(mut self, pool: &Pool, target: &Target, max_body: usize) -> Result<HttpResponse, Error> {
        let body = self.read_to_end(target, max_body).await?;
        let (http_status, headers) = (self.http_status, std::mem::take(&mut self.headers));
        // The member may be cut off from its cluster, and a balancer may give a new connection another one.
        if http_status != 500 {
            self.return_to_pool(pool, target);
        }
        Ok(HttpResponse { http_status, headers, body })
    }

    /// Most bodies arrive in one piece, which is returned without a copy.
    async fn read_to_end(&mut self, target: &Target, max_body: usize) -> Result<Bytes, Error> {
        let (mut first, mut joined) = (self.first_piece.take().unwrap_or_default(), Vec::new());
        loop {
            let announced = self.connection.announced_length().unwrap_or(0);
            let announced = usize::try_from(announced).unwrap_or(usize::MAX);
            if announced.saturating_add(first.len() + joined.len()) > max_body {
                return Err(self.too_large(target, max_body));
            }
            match self.next_piece(target).await? {
                None => return Ok(if joined.is_empty() { first } else { joined.into() }),
                Some(piece) if first.is_empty() && joined.is_empty() => first = piece,
                Some(piece) => {
                    // The announced size is untrusted, so cap the allocation.
                    let expected = if joined.is_empty() { announced.min(MAX_PREALLOCATION) } else { 0 };
                    self.reserve(&mut joined, first.len() + piece.len().max(expected), target)?;
                    joined.extend_from_slice(&std::mem::take(&mut first));
                    joined.extend_from_slice(&piece);
                }
            }
        }
    }

    fn reserve(&self, joined: &mut Vec<u8>, more: usize, target: &Target) -> Result<(), Error> {
        memory::reserve(joined, more, "an answer")
            .map_err(|error| error.at(&target.origin.to_string()).with_http_status(self.http_status))
    }

    fn too_large(&self, target: &Target, max_body: usize) -> Error {
        let text = format!("the answer of {} is {}", target.url(), over_limit_message(max_body));
        Error::new(Status::TooLarge, text).at(&target.origin.to_string()).with_http_status(self.http_status)
    }
}
