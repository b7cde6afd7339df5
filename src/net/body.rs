//! A response whose body is still arriving. It is read whole, up to the size limit, or piece by piece for a watch.
//!
//! Over v3, `grpc/message.rs` limits the size of a response, and `v3/wire/decode.rs` the memory that it takes when decoded.

use std::io;
use std::sync::Arc;

use bytes::{BufMut, Bytes};

use super::exchange::body_error;
use super::http1::chunks::Piece;
use super::http1::connection::Connection;
use super::http1::head;
use super::http1::head::{Framing, Head};
use super::http1::headers::Headers;
use super::message::{HttpResponse, Target};
use super::pool::Pool;
use super::url::Origin;
use crate::common::error::Error;
use crate::common::memory;
use crate::common::memory::{MAX_PREALLOCATION, over_limit_message};
use crate::common::status::Status;

pub struct StreamingResponse {
    pub http_status: u16,
    pub headers: Headers,
    framing: Framing,
    may_be_reused: bool,
    connection: Box<Connection>,
    /// Whether the body is an open-ended stream of events.
    is_long_lived: bool,
    /// The first piece of the body, if `wait_for_body` has read it.
    first_piece: Option<Bytes>,
    /// The proxy at the other end of the connection, if any.
    proxy: Option<Arc<Origin>>,
}

impl StreamingResponse {
    /// `long_lived_body`: whether the body of a 2xx response is an open-ended stream. Other bodies never are.
    pub fn new(
        head: Head,
        connection: Box<Connection>,
        proxy: Option<Arc<Origin>>,
        long_lived_body: bool,
    ) -> StreamingResponse {
        let Head { http_status, headers, framing, may_be_reused } = head;
        let is_long_lived = long_lived_body && (200..300).contains(&http_status);
        let framing = if is_long_lived { framing.into_streaming() } else { framing };
        StreamingResponse {
            http_status,
            headers,
            framing,
            may_be_reused,
            connection,
            is_long_lived,
            first_piece: None,
            proxy,
        }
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
        self.read_piece().await.map_err(|error| self.read_error(target, &error))
    }

    async fn read_piece(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            match self.framing.next(self.connection.incoming())? {
                Piece::Data(data) => return Ok(Some(data)),
                Piece::End => return Ok(None),
                Piece::NeedsMore => {}
            }
            if self.read_more().await? == 0 {
                return self.framing.on_eof().map(|()| None);
            }
        }
    }

    async fn read_more(&mut self) -> io::Result<usize> {
        if self.is_long_lived { self.connection.read_streaming().await } else { self.connection.read().await }
    }

    /// Returns the connection to the pool if the body was read to its end.
    pub fn return_to_pool(self, pool: &Pool, target: &Target) {
        let mut connection = self.connection;
        // A watch may be abandoned in the middle of its body.
        if self.may_be_reused && self.framing.has_ended() && connection.mark_idle() {
            pool.put(self.proxy.as_ref().unwrap_or(&target.origin), connection);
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
        let mut first = self.first_piece.take().unwrap_or_default();
        let mut joined = Vec::new();
        loop {
            let announced = self.framing.announced_length(self.connection.incoming());
            let announced = announced.map_err(|error| self.read_error(target, &error))?;
            let received = first.len().max(joined.len());
            if announced.saturating_add(received as u64) > max_body as u64 {
                return Err(self.too_large(target, max_body));
            }
            let announced = usize::try_from(announced).unwrap_or(usize::MAX);
            if announced > memory::LARGE || (announced > 0 && received > 0) {
                // Read directly into the result. The announced size is untrusted, so cap the allocation.
                self.reserve(&mut joined, announced.min(MAX_PREALLOCATION).saturating_add(first.len()), target)?;
                joined.extend_from_slice(&std::mem::take(&mut first));
                self.read_announced(&mut joined, announced, target).await?;
                continue;
            }
            if announced > 0 {
                first = self.read_small(announced).await.map_err(|error| self.read_error(target, &error))?;
                continue;
            }
            let Some(piece) = self.read_piece().await.map_err(|error| self.read_error(target, &error))? else {
                return Ok(if joined.is_empty() { first } else { joined.into() });
            };
            if received == 0 {
                first = piece;
            } else {
                self.reserve(&mut joined, piece.len().saturating_add(first.len()), target)?;
                joined.extend_from_slice(&std::mem::take(&mut first));
                joined.extend_from_slice(&piece);
            }
        }
    }

    /// Waits until the whole announced piece is buffered.
    async fn read_small(&mut self, bytes: usize) -> io::Result<Bytes> {
        self.connection.ensure_capacity(bytes);
        while self.connection.incoming().len() < bytes {
            if self.connection.read().await? == 0 {
                self.framing.on_eof()?;
            }
        }
        Ok(head::take_buffered(self.connection.incoming(), &mut self.framing, bytes))
    }

    async fn read_announced(&mut self, joined: &mut Vec<u8>, bytes: usize, target: &Target) -> Result<(), Error> {
        let buffered = self.connection.incoming().len().min(bytes);
        joined.extend_from_slice(&head::take_buffered(self.connection.incoming(), &mut self.framing, buffered));
        let mut left = bytes.saturating_sub(buffered);
        while left > 0 {
            if joined.len() == joined.capacity() {
                self.reserve(joined, left.min(MAX_PREALLOCATION), target)?;
            }
            let room = left.min(joined.capacity() - joined.len());
            let read = self.connection.read_into((&mut *joined).limit(room)).await;
            let read = read.and_then(|read| if read == 0 { self.framing.on_eof().map(|()| 0) } else { Ok(read) });
            let read = read.map_err(|error| self.read_error(target, &error))?;
            self.framing.consume(read);
            left = left.saturating_sub(read);
        }
        Ok(())
    }

    fn reserve(&self, joined: &mut Vec<u8>, more: usize, target: &Target) -> Result<(), Error> {
        memory::reserve(joined, more, "an answer")
            .map_err(|error| error.at(&target.origin.to_string()).with_http_status(self.http_status))
    }

    fn read_error(&self, target: &Target, error: &io::Error) -> Error {
        body_error(target, error).with_http_status(self.http_status)
    }

    fn too_large(&self, target: &Target, max_body: usize) -> Error {
        let text = format!("the answer of {} is {}", target.url(), over_limit_message(max_body));
        Error::new(Status::TooLarge, text).at(&target.origin.to_string()).with_http_status(self.http_status)
    }
}
