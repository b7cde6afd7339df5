//! One call on a channel, with one message or many each way. Dropping it cancels the request.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::channel::{Channel, Sharing};
use super::connection::{Connection, FIRST_STREAM};
use super::error::ConnectionError;
use super::message::{Malformed, MessageBuffer};
use super::request::GrpcRequest;
use super::status::Refusal;
use super::stream::Stream;
use crate::common::faults;
use crate::rt::clock;

/// How long a call relies on other threads before it looks at the socket itself. This is the delay that a stuck thread
/// can cause. It starts at a multiple of the channel's response time and doubles, so that slow responses cost few wakeups.
const MIN_TAKEOVER_INTERVAL: Duration = Duration::from_millis(10);

const MAX_TAKEOVER_INTERVAL: Duration = Duration::from_millis(100);

const RESPONSE_TIMES_BEFORE_TAKEOVER: u32 = 4;

pub type CallResult = Result<Result<Bytes, Refusal>, ConnectionError>;

pub struct Call {
    channel: Arc<Channel>,
    id: u32,
    started_at: Instant,
    /// None if the channel's calls all run on one thread.
    takeover_at: Option<Instant>,
    /// Set when the call leaves the channel.
    may_be_processed: Option<bool>,
}

impl Call {
    /// Queues the request. From now on, another call may send it. `max_response` limits a unary response.
    pub fn start(channel: Arc<Channel>, request: GrpcRequest, max_response: usize) -> Call {
        let now = clock::now();
        let (id, response_time) = channel.add(Stream::new(request, max_response), now);
        let interval = response_time.saturating_mul(RESPONSE_TIMES_BEFORE_TAKEOVER);
        let interval = faults::postponed(interval.clamp(MIN_TAKEOVER_INTERVAL, MAX_TAKEOVER_INTERVAL));
        let takeover_at = now.checked_add(interval).filter(|_| channel.sharing() == Sharing::Threads);
        Call { channel, id, started_at: now, takeover_at, may_be_processed: None }
    }

    pub fn channel(&self) -> &Arc<Channel> {
        &self.channel
    }

    pub fn started_at(&self) -> Instant {
        self.started_at
    }

    /// Waits until the stream has ended or `is_ready`. A unary call is woken only by its end.
    pub fn poll_until(&mut self, context: &mut Context<'_>, is_ready: &mut dyn FnMut(&Stream) -> bool) -> Poll<()> {
        let Some(takeover_at) = &mut self.takeover_at else {
            return self.channel.poll(self.id, context, false, is_ready);
        };
        let now = clock::now();
        let is_overdue = *takeover_at <= now;
        if is_overdue {
            faults::on_takeover();
            *takeover_at = now + now.saturating_duration_since(self.started_at).min(MAX_TAKEOVER_INTERVAL);
        }
        let polled = self.channel.poll(self.id, context, is_overdue, is_ready);
        if polled.is_pending() {
            // On a lane, one poll sets the timer for the next wait.
            let _ = Pin::new(&mut clock::sleep_until(*takeover_at)).poll(context);
        }
        polled
    }

    /// Waits for the response of a unary call.
    pub fn poll_response(&mut self, context: &mut Context<'_>) -> Poll<CallResult> {
        ready!(self.poll_until(context, &mut |_| false));
        Poll::Ready(self.take_response())
    }

    /// Leaves the channel with the response of a unary call that has ended.
    pub fn take_response(&mut self) -> CallResult {
        self.leave().ok_or(Malformed::Unfinished)?.take_response()
    }

    /// Leaves the channel. Returns whether the server may have acted on the request, or may still do so.
    pub fn close(&mut self) -> bool {
        self.leave();
        self.may_be_processed != Some(false)
    }

    fn leave(&mut self) -> Option<Box<Stream>> {
        if self.may_be_processed.is_some() {
            return None;
        }
        let removed = self.channel.remove(self.id, self.started_at)?;
        self.may_be_processed = Some(removed.may_be_processed);
        Some(removed.stream)
    }

    /// Whether no call has used its connection before.
    pub fn is_first(&self) -> bool {
        self.id == FIRST_STREAM
    }

    /// Whether `error` may be due to the connection's age or load, and so says nothing about the server.
    pub fn may_be_stale(&self, error: &ConnectionError) -> bool {
        matches!(error, ConnectionError::NotTaken(_))
            || (self.id != FIRST_STREAM && self.with_connection(|connection, _| connection.has_answered()))
    }

    /// Whether the server has closed the connection for this call, after earlier ones.
    pub fn was_overtaken(&self, error: &ConnectionError) -> bool {
        matches!(error, ConnectionError::NotTaken(_))
            && self.id != FIRST_STREAM
            && self.with_connection(|connection, _| connection.is_going_away() && !connection.has_complaint())
    }

    /// Calls `access` with the connection and the id of this call's stream.
    pub(super) fn with_connection<T>(&self, access: impl FnOnce(&mut Connection, u32) -> T) -> T {
        self.channel.with_connection(|connection| access(connection, self.id))
    }

    /// Queues another message. It is sent during the next wait for a response, which also reports any failure.
    pub fn send_message(&self, message: Bytes) {
        self.with_connection(|connection, id| connection.send_more(id, Some(message)));
    }

    /// Ends the request after the queued messages.
    pub fn end_request(&self) {
        self.with_connection(|connection, id| connection.send_more(id, None));
    }

    /// Returns the next message, or the call's final status. `incoming` keeps what has arrived of later messages.
    /// Cancel-safe: the future can be dropped and the wait resumed later.
    pub async fn next(&mut self, incoming: &mut MessageBuffer, max_size: usize) -> Result<Next, ConnectionError> {
        loop {
            if let Some(message) = incoming.take(max_size)? {
                return Ok(Next::Message(message));
            }
            std::future::poll_fn(|context| self.poll_until(context, &mut |stream| !stream.pieces.is_empty())).await;
            let Some(piece) = self.with_connection(Connection::take_piece) else {
                return self.final_status(incoming).map(Next::End);
            };
            incoming.add(piece.into())?;
        }
    }

    fn final_status(&self, incoming: &MessageBuffer) -> Result<Result<(), Refusal>, ConnectionError> {
        match self.with_connection(|connection, id| connection.stream(id)?.ending.clone()) {
            Some(ending) if ending.is_err() || incoming.is_empty() => ending,
            _ => Err(Malformed::Unfinished.into()),
        }
    }

    /// Returns the first message, whatever status follows. The request ends only afterwards, because etcd's
    /// `grpc-proxy` abandons it otherwise.
    pub async fn first_message(&mut self, max_size: usize) -> CallResult {
        match self.next(&mut MessageBuffer::default(), max_size).await? {
            Next::Message(message) => {
                self.end_request();
                // One poll sends the end, or leaves that to the call that has the socket.
                let send = |context: &mut Context<'_>| {
                    let _ = self.poll_until(context, &mut |stream| stream.has_sent_end());
                    Poll::Ready(())
                };
                std::future::poll_fn(send).await;
                Ok(Ok(message))
            }
            Next::End(Err(refusal)) => Ok(Err(refusal)),
            Next::End(Ok(())) => Err(Malformed::Unfinished.into()),
        }
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        self.leave();
    }
}

// The tests use a scripted server, which needs Unix.
#[cfg(test)]
#[cfg(unix)]
#[path = "call_tests.rs"]
mod tests;

pub enum Next {
    Message(Bytes),
    End(Result<(), Refusal>),
}
