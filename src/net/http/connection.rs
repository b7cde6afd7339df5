//! One HTTP/1.1 connection, whichever library carries it. Its byte counts show whether a request may have left, which
//! decides whether that may be sent to another endpoint.

use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;

use super::carrier::Carrier;
use super::error::ConnectionError;
use super::headers;
use super::headers::{Headers, MAX_HEAD_BYTES};
use super::on_hyper::OnHyper;
use super::on_reqwest::OnReqwest;
use super::outgoing::Outgoing;
use crate::common::memory;
use crate::net::cluster_id::ClusterId;
use crate::net::dns::addresses::Route;
use crate::net::permits::Permit;
use crate::net::socket::{MAX_UNCHECKED_IDLE, Socket, Stream};
use crate::net::transport::ByteCounts;
use crate::rt::clock;

/// reqwest doubles its buffer while reads fill it, and aborts the process if there is no memory for that. So the room is
/// checked each time that this much of a body has arrived.
const BYTES_BETWEEN_CHECKS: usize = memory::LARGE / 4;
const MAX_BUFFER: usize = 512 << 10;

pub struct Connection {
    /// The requests that it is for. Its engine may be hyper all the same, if reqwest could not open it.
    pub carrier: Carrier,
    /// The cluster id that the server has reported on this connection.
    pub cluster: Option<ClusterId>,
    /// Whether the server has been asked for that, even if it has told none.
    pub is_checked: bool,
    engine: Engine,
    byte_counts: Arc<ByteCounts>,
    route: Option<Route>,
    idle_since: Instant,
    requests: u64,
    permit: Option<Permit>,
    /// How much of the current body has arrived since the last check for room.
    unchecked_bytes: usize,
    has_large_buffer: bool,
}

enum Engine {
    Reqwest(OnReqwest),
    Hyper(OnHyper),
}

#[derive(Debug)]
pub struct Head {
    pub http_status: u16,
    pub headers: Headers,
    /// Whether the server leaves the connection open.
    pub may_be_reused: bool,
}

impl Connection {
    pub async fn on_hyper(stream: Stream, carrier: Carrier) -> Box<Connection> {
        let socket = Socket::new(stream);
        let (byte_counts, route) = (socket.byte_counts().clone(), socket.route().cloned());
        Connection::new(carrier, Engine::Hyper(OnHyper::new(socket).await), byte_counts, route)
    }

    pub(super) fn on_reqwest(engine: OnReqwest, route: Option<Route>) -> Box<Connection> {
        Connection::new(Carrier::Reqwest, Engine::Reqwest(engine), Arc::default(), route)
    }

    fn new(carrier: Carrier, engine: Engine, byte_counts: Arc<ByteCounts>, route: Option<Route>) -> Box<Connection> {
        Box::new(Connection {
            carrier,
            cluster: None,
            is_checked: false,
            engine,
            byte_counts,
            route,
            idle_since: clock::now(),
            requests: 0,
            permit: None,
            unchecked_bytes: 0,
            has_large_buffer: false,
        })
    }

    /// Holds the request's permit until the connection becomes idle.
    pub fn hold_permit(&mut self, permit: Option<Permit>) {
        self.permit = permit;
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    pub fn route(&self) -> Option<&Route> {
        self.route.as_ref()
    }

    /// Whether an earlier request used this connection. Only then can the server have closed it while it was idle.
    pub fn is_reused(&self) -> bool {
        self.requests > 1
    }

    /// For a connection that has to wait for its first request, so that the server may close it meanwhile.
    pub fn count_as_used(&mut self) {
        self.requests += 1;
    }

    pub fn idle_since(&self) -> Instant {
        self.idle_since
    }

    /// Whether the last response was read to its end. If its request is not yet written, reqwest takes no other anyway.
    pub fn is_finished(&self) -> bool {
        match &self.engine {
            Engine::Reqwest(engine) => engine.announced_length().is_none(),
            Engine::Hyper(engine) => engine.announced_length().is_none() && engine.is_ready(),
        }
    }

    pub fn mark_idle(&mut self) {
        (self.permit, self.idle_since) = (None, clock::now());
    }

    /// Sends a request and returns the head of the response.
    pub async fn send(&mut self, outgoing: &Outgoing<'_>, may_resend: bool) -> Result<Head, ConnectionError> {
        let was_idle_long = clock::now().saturating_duration_since(self.idle_since) > MAX_UNCHECKED_IDLE;
        let may_be_closed = self.requests > 0 && (!may_resend || was_idle_long);
        (self.requests, self.unchecked_bytes) = (self.requests + 1, 0);
        if self.has_large_buffer || !self.is_reused() {
            check_room()?;
        }
        let head = match &mut self.engine {
            Engine::Reqwest(engine) => engine.send(outgoing, may_be_closed, &self.byte_counts).await?,
            Engine::Hyper(engine) => engine.send(outgoing, may_be_closed).await?,
        };
        // reqwest has no setting for this limit, and gives up only at 408 KiB.
        if matches!(self.engine, Engine::Reqwest(_)) && headers::size_of_head(&head) > MAX_HEAD_BYTES {
            return Err(ConnectionError::HeadTooLarge);
        }
        let may_be_reused = headers::keeps_alive(&head);
        Ok(Head { http_status: head.status.as_u16(), headers: Headers(head.headers), may_be_reused })
    }

    /// How many more bytes the head has announced for the body, or None if that was read to its end.
    pub fn announced_length(&self) -> Option<u64> {
        match &self.engine {
            Engine::Reqwest(engine) => engine.announced_length(),
            Engine::Hyper(engine) => engine.announced_length(),
        }
    }

    /// Returns the next piece of the body, or None at its end. Nothing is lost if the future is dropped.
    pub async fn next_piece(&mut self) -> Result<Option<Bytes>, ConnectionError> {
        if self.unchecked_bytes >= BYTES_BETWEEN_CHECKS && matches!(self.engine, Engine::Reqwest(_)) {
            (self.unchecked_bytes, self.has_large_buffer) = (0, true);
            check_room()?;
        }
        let piece = std::future::poll_fn(|context| match &mut self.engine {
            Engine::Reqwest(engine) => engine.poll_piece(context, &self.byte_counts),
            Engine::Hyper(engine) => engine.poll_piece(context),
        });
        let piece = piece.await?;
        self.unchecked_bytes = self.unchecked_bytes.saturating_add(piece.as_ref().map_or(0, Bytes::len));
        Ok(piece)
    }

    /// Only the bytes on the socket prove that a server has refused a new connection, and reqwest hides them.
    pub fn may_hide_refusal(&self) -> bool {
        matches!(self.engine, Engine::Reqwest(_)) && !self.is_reused()
    }
}

fn check_room() -> Result<(), ConnectionError> {
    memory::check_available(MAX_BUFFER, "the buffer of a connection").map_err(ConnectionError::Failed)
}

// The tests use Unix socket pairs.
#[cfg(test)]
#[cfg(unix)]
#[path = "connection_tests.rs"]
mod tests;
