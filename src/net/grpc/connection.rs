//! One HTTP/2 connection with one call at a time. Nothing happens on it by itself: whoever waits for an answer drives it.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Instant;

use bytes::Bytes;
use h2::client::{Connection, ResponseFuture, SendRequest};
use h2::{Reason, RecvStream, SendStream};
use http::HeaderMap;

use super::buffered_socket::{AnsweredInHttp1, BufferedSocket};
use super::message::{Incoming, Malformed, PREFIX};
use super::status::{Code, Refusal};
use crate::common::error::Error;
use crate::common::percent;
use crate::net::cluster_id::ClusterId;
use crate::net::slots::Slot;
use crate::net::socket::{ByteCounts, IdleState, REST_WITHOUT_A_LOOK, Socket, Stream};

/// What the server may send before it hears that we have read it: enough for a listing to come without pauses.
const WINDOW: u32 = 4 << 20;

/// All headers of an answer together; etcd's are far smaller.
const MOST_HEADER_BYTES: u32 = 64 << 10;

/// All that may come before the head of an answer, where nothing but a few words of HTTP/2 are expected.
const MOST_BEFORE_HEAD: u64 = 1 << 20;

/// What may have come while it rested: settings, pings, and the word that the server closes.
const MOST_IN_REST: u64 = 64 << 10;

pub struct Channel {
    sender: SendRequest<Bytes>,
    link: Link,
    byte_counts: Arc<ByteCounts>,
    resting_since: Instant,
    calls: u64,
    place: Option<Slot>,
    /// To which the server has shown that it belongs.
    pub cluster: Option<ClusterId>,
}

/// Why a call has no answer.
#[derive(Debug)]
pub enum ConnectionError {
    /// The server has said that it did not take the request.
    NotTaken(String),
    /// The connection ended.
    Socket(io::Error),
    /// The server ended the call, and nothing else.
    Reset(String),
    /// It speaks HTTP and no gRPC, and has understood nothing.
    HttpAlone,
    /// It speaks HTTP/2 in a way that makes no sense, or no gRPC.
    Malformed(String),
    /// Somebody on the way has answered, or a server that is not etcd.
    HttpStatus(u16),
    TooLarge,
    /// Something else, such as a lack of memory.
    Failed(Error),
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

impl Channel {
    /// Begins HTTP/2 on a connection. Nothing goes out before the first request.
    pub async fn open(stream: Stream) -> Result<Channel, h2::Error> {
        let socket = Socket::new(stream);
        let byte_counts = socket.byte_counts().clone();
        let socket = BufferedSocket::new(socket);
        let mut builder = h2::client::Builder::new();
        builder
            .enable_push(false)
            .initial_window_size(WINDOW)
            .initial_connection_window_size(WINDOW)
            .max_header_list_size(MOST_HEADER_BYTES);
        let (sender, connection) = builder.handshake(socket.clone()).await?;
        let link = Link { connection, socket, has_ended: false };
        Ok(Channel { sender, link, byte_counts, resting_since: Instant::now(), calls: 0, place: None, cluster: None })
    }

    /// Until it rests, its call has this place.
    pub fn hold(&mut self, place: Option<Slot>) {
        self.place = place;
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    /// Whether an earlier call went over it; only then can it have been closed behind our back.
    pub fn is_reused(&self) -> bool {
        self.calls > 1
    }

    pub fn resting_since(&self) -> Instant {
        self.resting_since
    }

    /// Whether it can carry another call, as far as can be known before the request goes out. What the server has said while
    /// it rested is taken in, and answered.
    pub async fn is_open(&mut self, may_resend: bool) -> bool {
        if self.calls == 0 || (may_resend && self.resting_since.elapsed() <= REST_WITHOUT_A_LOOK) {
            return !self.link.has_ended;
        }
        let before = self.byte_counts.read();
        while !self.link.has_ended && self.byte_counts.read().saturating_sub(before) <= MOST_IN_REST {
            match self.link.socket.resting() {
                IdleState::Silent => return true,
                IdleState::Closed => return false,
                IdleState::HasNews => self.link.take_news(&self.byte_counts).await,
            }
        }
        false
    }

    /// Sends a request whose only message is `message`, and gives the head of the answer. Of one that goes on the end is said when
    /// the answer is there: etcd's `grpc-proxy` gives it up otherwise.
    pub async fn send(
        &mut self,
        head: http::Request<()>,
        message: Bytes,
        goes_on: bool,
    ) -> Result<GrpcResponse, ConnectionError> {
        let (mut request, mut answering) = self.send_head(head).await?;
        request.send_data(message, !goes_on).map_err(|error| self.link.broken(error))?;
        let answer = answering.head(self).await?;
        Ok(GrpcResponse { request: goes_on.then_some(request), ..answer })
    }

    /// Sends a request whose only message is `message`. It ends with that.
    pub async fn send_without_waiting(
        &mut self,
        head: http::Request<()>,
        message: Bytes,
    ) -> Result<PendingResponse, ConnectionError> {
        let (mut request, answering) = self.send_head(head).await?;
        request.send_data(message, true).map_err(|error| self.link.broken(error))?;
        Ok(answering)
    }

    /// Sends the head of a request; its messages follow.
    pub async fn send_head(
        &mut self,
        head: http::Request<()>,
    ) -> Result<(SendStream<Bytes>, PendingResponse), ConnectionError> {
        self.calls += 1;
        let Channel { sender, link, .. } = self;
        link.drive(|context| sender.poll_ready(context)).await?;
        let (response, request) = sender.send_request(head, false).map_err(|error| link.broken(error))?;
        Ok((request, PendingResponse(response)))
    }

    /// One more message of a request that goes on. It goes out when the next answer is waited for.
    pub fn send_message(&self, request: &mut SendStream<Bytes>, message: Bytes) -> Result<(), ConnectionError> {
        request.send_data(message, false).map_err(|error| self.link.broken(error))
    }

    /// After the answer has been read to its end: may the connection carry another call?
    pub fn rest(&mut self) -> bool {
        self.place = None;
        self.resting_since = Instant::now();
        !self.link.has_ended && self.link.socket.may_rest()
    }
}

/// What moves on a connection when it is waited for.
struct Link {
    connection: Connection<BufferedSocket, Bytes>,
    socket: BufferedSocket,
    has_ended: bool,
}

impl Link {
    /// Waits for something that comes over this connection, and lets the connection work meanwhile.
    async fn drive<T>(
        &mut self,
        mut awaited: impl FnMut(&mut Context<'_>) -> Poll<Result<T, h2::Error>>,
    ) -> Result<T, ConnectionError> {
        std::future::poll_fn(|context| {
            // It changes only while the connection works, which it does here alone: nobody has to be woken for it.
            let silent = &mut Context::from_waker(Waker::noop());
            let mut came = awaited(silent);
            if came.is_pending() {
                self.work(context);
                came = awaited(silent);
            }
            match came {
                Poll::Ready(came) => Poll::Ready(came.map_err(|error| self.broken(error))),
                Poll::Pending if self.has_ended => Poll::Ready(Err(self.ended())),
                Poll::Pending => {
                    // Not where the answer is there: etcd sends a ping with each, which is answered with the next request.
                    self.socket.send(context);
                    Poll::Pending
                }
            }
        })
        .await
    }

    /// Takes in what has come, and collects what there is to say. Why it ended is told by what was awaited.
    fn work(&mut self, context: &mut Context<'_>) {
        if !self.has_ended {
            self.has_ended = Pin::new(&mut self.connection).poll(context).is_ready();
        }
    }

    /// Sends what there is to say now, and waits for nothing: otherwise it would go out with the next call.
    async fn speak(&mut self) {
        std::future::poll_fn(|context| {
            self.work(context);
            self.socket.send(context);
            Poll::Ready(())
        })
        .await;
    }

    /// Something is there to be read, and is waited for only until the runtime knows it too.
    async fn take_news(&mut self, byte_counts: &ByteCounts) {
        let before = byte_counts.read();
        std::future::poll_fn(|context| {
            self.work(context);
            if self.has_ended || byte_counts.read() > before { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
    }

    fn broken(&self, error: h2::Error) -> ConnectionError {
        // After a GOAWAY only the streams that the server will not look at end with it.
        if error.is_remote() && (error.is_go_away() || error.reason() == Some(Reason::REFUSED_STREAM)) {
            return ConnectionError::NotTaken(format!("it did not take the request ({error})"));
        }
        if error.is_io() {
            return self.ended();
        }
        match error.is_remote() {
            true => ConnectionError::Reset(error.to_string()),
            false => ConnectionError::Malformed(error.to_string()),
        }
    }

    fn ended(&self) -> ConnectionError {
        match self.socket.take_failure() {
            Some(error) if error.get_ref().is_some_and(|inner| inner.is::<AnsweredInHttp1>()) => {
                ConnectionError::HttpAlone
            }
            Some(error) => ConnectionError::Socket(error),
            None => ConnectionError::Socket(io::ErrorKind::UnexpectedEof.into()),
        }
    }
}

/// The answer to a request that was sent.
pub struct PendingResponse(ResponseFuture);

impl PendingResponse {
    /// Nothing is lost when the wait is broken off and begun again.
    pub async fn head(&mut self, channel: &mut Channel) -> Result<GrpcResponse, ConnectionError> {
        let Channel { link, byte_counts, .. } = channel;
        let before = byte_counts.read();
        let waiting = link.drive(|context| match Pin::new(&mut self.0).poll(context) {
            Poll::Pending if byte_counts.read().saturating_sub(before) > MOST_BEFORE_HEAD => Poll::Ready(Ok(None)),
            came => came.map_ok(Some),
        });
        let Some(response) = waiting.await? else {
            return Err(ConnectionError::Malformed(format!("{MOST_BEFORE_HEAD} bytes and no answer among them")));
        };
        let (head, body) = response.into_parts();
        // A refusal has no body: what stands behind one otherwise is in the head.
        let refused = refusal(&head.headers)?;
        if head.status != http::StatusCode::OK && !matches!(refused, Some(Err(_))) {
            // A server of HTTP that knows no such path.
            let is_unknown = head.status == http::StatusCode::NOT_FOUND;
            return Err(if is_unknown {
                ConnectionError::HttpAlone
            } else {
                ConnectionError::HttpStatus(head.status.as_u16())
            });
        }
        Ok(GrpcResponse { body, incoming: Incoming::default(), refused, request: None })
    }
}

/// An answer of which the head is here. Its messages may come for as long as there is news.
pub struct GrpcResponse {
    body: RecvStream,
    incoming: Incoming,
    /// How the call has ended, when that is known already.
    refused: Option<Result<(), Refusal>>,
    /// That of a call whose end is still to be said.
    request: Option<SendStream<Bytes>>,
}

impl GrpcResponse {
    /// The next message, or how the call has ended.
    pub async fn next(&mut self, channel: &mut Channel, largest: usize) -> Result<Next, ConnectionError> {
        loop {
            if let Some(message) = self.incoming.take(largest)? {
                return Ok(Next::Message(message));
            }
            if let Some(ended) = self.refused.take() {
                return Ok(Next::End(ended));
            }
            let piece = channel.link.drive(|context| self.body.poll_data(context).map(Option::transpose)).await?;
            match piece {
                Some(piece) => {
                    let released = self.body.flow_control().release_capacity(piece.len());
                    released.map_err(|error| channel.link.broken(error))?;
                    self.incoming.add(piece)?;
                }
                None if !self.incoming.is_empty() => return Err(Malformed::Unfinished.into()),
                None => {
                    let trailers = channel.link.drive(|context| self.body.poll_trailers(context)).await?;
                    let ended = trailers.as_ref().map(refusal).transpose()?.flatten();
                    let without = || ConnectionError::Malformed("an answer without the status of gRPC".to_owned());
                    return ended.map(Next::End).ok_or_else(without);
                }
            }
        }
    }

    /// What is here of a message that is too large.
    pub fn begun(&self) -> &[u8] {
        self.incoming.begun().get(PREFIX..).unwrap_or_default()
    }

    /// Leaves that message out, whatever of it is still to come.
    pub fn skip(&mut self) {
        self.incoming.skip();
    }

    /// The only message of a call that brings one.
    pub async fn only(
        &mut self,
        channel: &mut Channel,
        largest: usize,
    ) -> Result<Result<Bytes, Refusal>, ConnectionError> {
        let message = match self.next(channel, largest).await? {
            Next::Message(message) => message,
            Next::End(Err(refusal)) => return Ok(Err(refusal)),
            Next::End(Ok(())) => return Err(Malformed::Unfinished.into()),
        };
        if let Some(mut request) = self.request.take() {
            // However the call ends now, this is its answer. Whoever has ended it already need not be told.
            let _ = request.send_data(Bytes::new(), true);
            channel.link.speak().await;
            return Ok(Ok(message));
        }
        match self.next(channel, largest).await? {
            Next::Message(_) => Err(Malformed::MoreThanOne.into()),
            Next::End(ended) => Ok(ended.map(|()| message)),
        }
    }
}

pub enum Next {
    Message(Bytes),
    End(Result<(), Refusal>),
}

/// What the headers say about the end of a call, if anything.
fn refusal(headers: &HeaderMap) -> Result<Option<Result<(), Refusal>>, ConnectionError> {
    let Some(status) = headers.get("grpc-status") else { return Ok(None) };
    let code = status.to_str().ok().and_then(|code| code.parse().ok());
    let code = Code(code.ok_or_else(|| ConnectionError::Malformed(format!("the gRPC status {status:?}")))?);
    if code == Code::OK {
        return Ok(Some(Ok(())));
    }
    let message = headers.get("grpc-message").map_or("", |message| message.to_str().unwrap_or_default());
    Ok(Some(Err(Refusal::new(code, &percent::decode(message)))))
}

// They speak with a scripted server, which needs a Unix.
#[cfg(test)]
#[cfg(unix)]
#[path = "connection_tests.rs"]
mod tests;
