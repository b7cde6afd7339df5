//! One call on a channel, with one message or many each way. It knows whether the server can have got its request.
//! Dropping it cancels the request.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Instant;

use bytes::Bytes;
use h2::client::ResponseFuture;
use h2::{Reason, RecvStream, SendStream};
use tokio_util::sync::WaitForCancellationFutureOwned;

use super::channel::{Channel, Demands, Departure, SHARED_WINDOW};
use super::error::{ConnectionError, describe_go_away};
use super::message::{Malformed, MessageBuffer};
use super::request::GrpcRequest;
use super::response::{Ending, UnaryBody, ending_in_head, ending_in_trailers};
use super::status::Refusal;
use super::upload::{MAX_SMALL_REQUEST, Message, Upload};
use crate::rt::clock;
use crate::rt::turn::turn;

pub type CallResult = Result<Result<Bytes, Refusal>, ConnectionError>;

pub enum Next {
    Message(Bytes),
    End(Result<(), Refusal>),
}

pub struct Call {
    channel: Arc<Channel>,
    /// Its position among the calls of the channel.
    number: u64,
    started_at: Instant,
    is_write: bool,
    is_streaming: bool,
    stays_open: bool,
    demands: Demands,
    upload: Upload,
    message_len: u64,
    /// How many bytes the socket had sent before the call.
    written_before: u64,
    /// None once the call has left the channel.
    stream: Option<Stream>,
    has_head: bool,
    body: UnaryBody,
    ending: Option<Ending>,
    /// Set when the call leaves the channel.
    may_be_processed: bool,
    /// h2 does not tell an open stream of a GOAWAY, and its owner may want to move.
    going_away: Option<Pin<Box<WaitForCancellationFutureOwned>>>,
}

struct Stream {
    outgoing: SendStream<Message>,
    incoming: Incoming,
}

enum Incoming {
    Head(ResponseFuture),
    Body(RecvStream),
}

impl Call {
    /// Queues the request, which the channel's task sends. `max_response` limits a unary response.
    pub fn start(channel: Arc<Channel>, request: GrpcRequest, max_response: usize) -> Call {
        let started_at = clock::now();
        let upload = Upload::default();
        let is_large = request.message.len() > MAX_SMALL_REQUEST || request.expects_large_response;
        let demands = Demands { is_large, is_owed: true, is_costly: request.is_costly };
        let written_before = channel.byte_counts().written();
        let (number, opened) = channel.add(&request, &upload, demands, started_at);
        let (stream, ending) = match opened {
            Ok((response, outgoing)) => (Some(Stream { outgoing, incoming: Incoming::Head(response) }), None),
            Err(error) => (None, Some(Err(error))),
        };
        Call {
            number,
            started_at,
            is_write: request.effect.is_write(),
            is_streaming: request.is_streaming,
            stays_open: request.stays_open,
            demands,
            upload,
            message_len: request.message.len() as u64,
            written_before,
            stream,
            has_head: false,
            body: UnaryBody::new(max_response),
            ending,
            may_be_processed: false,
            going_away: if request.is_streaming { Some(Box::pin(channel.until_going_away())) } else { None },
            channel,
        }
    }

    pub fn channel(&self) -> &Arc<Channel> {
        &self.channel
    }

    pub fn started_at(&self) -> Instant {
        self.started_at
    }

    /// Whether the response has begun.
    pub fn has_head(&self) -> bool {
        self.has_head
    }

    /// What has arrived of a unary response.
    pub fn body(&self) -> &UnaryBody {
        &self.body
    }

    /// Grows while the request reaches the server. TCP acknowledges it sooner, but flow control works also through a relay.
    pub fn uploaded(&self) -> u64 {
        self.channel.acknowledged().saturating_sub(self.written_before) + self.upload.taken()
    }

    /// Whether no call has used its connection before.
    pub fn is_first(&self) -> bool {
        self.number == 0
    }

    /// Whether `error` may be due to the connection's age or load, and so says nothing about the server.
    pub fn may_be_stale(&self, error: &ConnectionError) -> bool {
        matches!(error, ConnectionError::NotTaken(_)) || (!self.is_first() && self.channel.has_answered())
    }

    /// Whether the server has closed the connection for this call, after earlier ones.
    pub fn was_overtaken(&self, error: &ConnectionError) -> bool {
        matches!(error, ConnectionError::NotTaken(_))
            && !self.is_first()
            && self.channel.is_going_away()
            && !self.channel.has_complaint()
    }

    /// Waits until the response has begun, or the call has ended.
    pub fn poll_head(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let Some(Stream { incoming, .. }) = &mut self.stream else { return Poll::Ready(()) };
        let Incoming::Head(response) = incoming else { return Poll::Ready(()) };
        let (head, body) = match ready!(Pin::new(response).poll(context)) {
            Ok(response) => response.into_parts(),
            Err(error) => {
                self.end(Err(self.explain(&error)));
                return Poll::Ready(());
            }
        };
        *incoming = Incoming::Body(body);
        self.channel.on_head(self.number);
        match ending_in_head(head.status, &head.headers) {
            Some(ending) => self.end(ending),
            None => {
                self.has_head = true;
                self.set_demands(Demands { is_owed: !self.stays_open, ..self.demands });
            }
        }
        Poll::Ready(())
    }

    /// Returns the next piece of the body, or None when the call has ended.
    fn poll_piece(&mut self, context: &mut Context<'_>) -> Poll<Option<Bytes>> {
        ready!(self.poll_head(context));
        let Some(Stream { incoming: Incoming::Body(body), .. }) = &mut self.stream else { return Poll::Ready(None) };
        let trailers = match ready!(body.poll_data(context)) {
            Some(Ok(piece)) => {
                // It fails only for more than has arrived.
                _ = body.flow_control().release_capacity(piece.len());
                return Poll::Ready(Some(piece));
            }
            Some(Err(error)) => Err(error),
            None => ready!(body.poll_trailers(context)),
        };
        self.end(match trailers {
            Ok(trailers) => ending_in_trailers(trailers.as_ref()),
            Err(error) => Err(self.explain(&error)),
        });
        Poll::Ready(None)
    }

    /// Waits for the end of a unary call.
    pub fn poll_end(&mut self, context: &mut Context<'_>) -> Poll<()> {
        while let Some(piece) = ready!(self.poll_piece(context)) {
            let announced_before = self.body.announced();
            if let Err(error) = self.body.add(&piece) {
                self.end(Err(error));
            } else if announced_before == 0 && self.body.announced() > SHARED_WINDOW as usize {
                self.set_demands(Demands { is_large: true, ..self.demands });
                self.channel.widen_window(self.body.announced());
            }
        }
        Poll::Ready(())
    }

    /// Waits for the response of a unary call.
    pub fn poll_response(&mut self, context: &mut Context<'_>) -> Poll<CallResult> {
        self.poll_end(context).map(|()| self.take_response())
    }

    /// The response of a unary call that has ended.
    pub fn take_response(&mut self) -> CallResult {
        match self.ending.take().ok_or(Malformed::Unfinished)?? {
            Ok(()) => Ok(Ok(self.body.take_message()?)),
            // etcd refuses in place of a response, so this status comes from something between.
            Err(Refusal { code, message, .. }) if self.is_write && self.body.received() > 0 => {
                Err(ConnectionError::Reset(format!("{message} (gRPC code {})", code.0)))
            }
            Err(refusal) => Ok(Err(refusal)),
        }
    }

    /// Queues another message. The next wait for a response reports any failure.
    pub fn send_message(&mut self, message: Bytes) {
        if let Some(stream) = &mut self.stream {
            _ = stream.outgoing.send_data(message.into(), false);
        }
    }

    /// Returns the next message, or the call's final status. `incoming` keeps what has arrived of later messages.
    /// Cancel-safe: the future can be dropped and the wait resumed later.
    pub async fn next(&mut self, incoming: &mut MessageBuffer, max_size: usize) -> Result<Next, ConnectionError> {
        loop {
            if let Some(message) = incoming.take(max_size)? {
                return Ok(Next::Message(message));
            }
            let waiting = std::future::poll_fn(|context| {
                self.going_away.take_if(|going_away| going_away.as_mut().poll(context).is_ready());
                self.poll_piece(context)
            });
            match (waiting.await, &self.ending) {
                // A copy, because an event that the application keeps would otherwise keep the whole buffer of h2.
                (Some(piece), _) => incoming.add(Bytes::copy_from_slice(&piece))?,
                (None, Some(ending)) if ending.is_err() || incoming.is_empty() => return ending.clone().map(Next::End),
                (None, _) => return Err(Malformed::Unfinished.into()),
            }
        }
    }

    /// Returns the first message, whatever status follows. The request ends only afterwards, because etcd's
    /// `grpc-proxy` abandons it otherwise.
    pub async fn first_message(&mut self, max_size: usize) -> CallResult {
        match self.next(&mut MessageBuffer::default(), max_size).await? {
            Next::Message(message) => {
                if let Some(stream) = &mut self.stream {
                    _ = stream.outgoing.send_data(Bytes::new().into(), true);
                    // The channel's task sends that end before the stream is dropped.
                    turn().await;
                }
                Ok(Ok(message))
            }
            Next::End(Err(refusal)) => Ok(Err(refusal)),
            Next::End(Ok(())) => Err(Malformed::Unfinished.into()),
        }
    }

    /// Leaves the channel. Returns whether the server may have acted on the request, or may still do so.
    pub fn close(&mut self) -> bool {
        // h2 goes on sending a request whose response is complete, even without a handle.
        if !self.is_taken() {
            _ = self.poll_head(&mut Context::from_waker(Waker::noop()));
        }
        if self.stream.is_some() {
            self.leave(if self.is_streaming && self.has_head { Departure::Finished } else { Departure::Cancelled });
        }
        self.may_be_processed
    }

    fn end(&mut self, ending: Ending) {
        let departure = match &ending {
            Ok(_) if self.has_head && !self.is_streaming => Departure::Answered(Some(clock::since(self.started_at))),
            Ok(_) => Departure::Answered(None),
            // A proxy that answers may be asked again.
            Err(error) if error.is_http_response() => Departure::Finished,
            Err(_) => Departure::Broken,
        };
        self.leave(departure);
        self.may_be_processed &=
            !matches!(ending, Err(ConnectionError::NotTaken(_) | ConnectionError::HttpOnly { .. }));
        self.ending = Some(ending);
    }

    fn leave(&mut self, departure: Departure) {
        let Some(stream) = self.stream.take() else { return };
        let is_answered = matches!(stream.incoming, Incoming::Body(_));
        self.may_be_processed = is_answered || self.may_have_left();
        drop(stream);
        // Nothing else would end the rest of such a request.
        if is_answered && !self.is_taken() {
            self.channel.retire();
        }
        self.channel.remove(&self.upload, self.demands, departure, clock::now());
    }

    fn is_taken(&self) -> bool {
        self.upload.taken() == self.message_len
    }

    /// Whether the last byte of the message has left, or would even if the stream were dropped now.
    fn may_have_left(&self) -> bool {
        match self.channel.failure() {
            Some(_) => self.is_taken() && self.channel.byte_counts().written() > self.written_before,
            None => self.is_taken() || self.channel.is_backed_up(),
        }
    }

    fn set_demands(&mut self, demands: Demands) {
        if demands != self.demands {
            self.channel.change_demands(std::mem::replace(&mut self.demands, demands), demands);
        }
    }

    #[cold]
    fn explain(&self, error: &h2::Error) -> ConnectionError {
        let (true, Some(reason)) = (error.is_remote(), error.reason()) else {
            return match error.is_io() {
                true => self.channel.failure().unwrap_or_else(ConnectionError::closed),
                false => ConnectionError::violation(error),
            };
        };
        if error.is_go_away() {
            // The task sees only the connection's latest error, which may be another by now.
            self.channel.on_go_away();
            // A stream with a response was processed, and so were those before it, whatever the server says now.
            return match self.channel.has_answered_from(self.number) {
                true => ConnectionError::Reset(format!("it sent {}", describe_go_away(error))),
                false => {
                    ConnectionError::NotTaken(format!("it did not take the request ({})", describe_go_away(error)))
                }
            };
        }
        // RFC 9113 makes REFUSED_STREAM a proof, but HAProxy sends it also for a request that it has passed on.
        if reason == Reason::REFUSED_STREAM && !self.has_head && !(self.is_write && self.may_have_left()) {
            return ConnectionError::NotTaken(format!("it did not take the request ({reason:?})"));
        }
        ConnectionError::Reset(format!("it reset the stream with {reason:?}"))
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        self.close();
    }
}

// The tests use a scripted server, which needs Unix.
#[cfg(test)]
#[cfg(unix)]
#[path = "call_tests.rs"]
mod tests;
