//! One HTTP/2 connection with one call at a time. It has no task of its own: waiting for a response drives it.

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
use super::message::{Malformed, MessageBuffer, PREFIX_LEN};
use super::status::{Code, Refusal};
use crate::common::error::Error;
use crate::common::percent;
use crate::net::cluster_id::ClusterId;
use crate::net::slots::Slot;
use crate::net::socket::{ByteCounts, IdleState, MAX_UNCHECKED_IDLE, Socket, Stream};

/// The flow-control window, large enough for a listing to arrive without pauses.
const WINDOW: u32 = 4 << 20;

/// The limit for all headers of a response together. etcd's are far smaller.
const MAX_HEADER_BYTES: u32 = 64 << 10;

/// The limit for input before the response head, where only a few control frames are expected.
const MAX_BYTES_BEFORE_HEAD: u64 = 1 << 20;

/// The limit for input on an idle connection: SETTINGS, PING and GOAWAY frames.
const MAX_IDLE_BYTES: u64 = 64 << 10;

pub struct Channel {
    sender: SendRequest<Bytes>,
    driver: ConnectionDriver,
    byte_counts: Arc<ByteCounts>,
    idle_since: Instant,
    calls: u64,
    slot: Option<Slot>,
    /// The cluster that the server has been checked against.
    pub cluster: Option<ClusterId>,
}

/// Why a call has no response.
#[derive(Debug)]
pub enum ConnectionError {
    /// The server reported that it did not process the request.
    NotTaken(String),
    /// The connection ended.
    Socket(io::Error),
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
    /// Starts HTTP/2 on a connection. Sends nothing before the first request.
    pub async fn open(stream: Stream) -> Result<Channel, h2::Error> {
        let socket = Socket::new(stream);
        let byte_counts = socket.byte_counts().clone();
        let socket = BufferedSocket::new(socket);
        let mut builder = h2::client::Builder::new();
        builder
            .enable_push(false)
            .initial_window_size(WINDOW)
            .initial_connection_window_size(WINDOW)
            .max_header_list_size(MAX_HEADER_BYTES);
        let (sender, connection) = builder.handshake(socket.clone()).await?;
        let driver = ConnectionDriver { connection, socket, has_ended: false };
        Ok(Channel { sender, driver, byte_counts, idle_since: Instant::now(), calls: 0, slot: None, cluster: None })
    }

    /// Holds the call's slot until the channel becomes idle.
    pub fn hold_slot(&mut self, slot: Option<Slot>) {
        self.slot = slot;
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    /// Whether it has carried an earlier call. Only such a channel can have been closed unnoticed.
    pub fn is_reused(&self) -> bool {
        self.calls > 1
    }

    pub fn idle_since(&self) -> Instant {
        self.idle_since
    }

    /// Whether it can carry another call, as far as is known before sending. Processes the frames that arrived while it
    /// was idle.
    pub async fn is_open(&mut self, may_resend: bool) -> bool {
        if self.calls == 0 || (may_resend && self.idle_since.elapsed() <= MAX_UNCHECKED_IDLE) {
            return !self.driver.has_ended;
        }
        let before = self.byte_counts.read();
        while !self.driver.has_ended && self.byte_counts.read().saturating_sub(before) <= MAX_IDLE_BYTES {
            match self.driver.socket.idle_state() {
                IdleState::Silent => return true,
                IdleState::Closed => return false,
                IdleState::Readable => self.driver.read_pending(&self.byte_counts).await,
            }
        }
        false
    }

    /// Sends a request with one message and waits for the response head. A streaming request is closed only after the
    /// response has arrived, because etcd's `grpc-proxy` abandons it otherwise.
    pub async fn send(
        &mut self,
        head: http::Request<()>,
        message: Bytes,
        is_streaming: bool,
    ) -> Result<GrpcResponse, ConnectionError> {
        let (mut request, mut pending) = self.send_head(head).await?;
        request.send_data(message, !is_streaming).map_err(|error| self.driver.classify_error(error))?;
        let response = pending.head(self).await?;
        Ok(GrpcResponse { request: is_streaming.then_some(request), ..response })
    }

    /// Sends a request with one message and closes the request stream.
    pub async fn send_without_waiting(
        &mut self,
        head: http::Request<()>,
        message: Bytes,
    ) -> Result<PendingResponse, ConnectionError> {
        let (mut request, pending) = self.send_head(head).await?;
        request.send_data(message, true).map_err(|error| self.driver.classify_error(error))?;
        Ok(pending)
    }

    /// Sends the head of a request; its messages follow.
    pub async fn send_head(
        &mut self,
        head: http::Request<()>,
    ) -> Result<(SendStream<Bytes>, PendingResponse), ConnectionError> {
        self.calls += 1;
        let Channel { sender, driver, .. } = self;
        driver.drive(|context| sender.poll_ready(context)).await?;
        let (response, request) = sender.send_request(head, false).map_err(|error| driver.classify_error(error))?;
        Ok((request, PendingResponse(response)))
    }

    /// Queues another message of a streaming request. It is sent during the next wait for a response.
    pub fn send_message(&self, request: &mut SendStream<Bytes>, message: Bytes) -> Result<(), ConnectionError> {
        request.send_data(message, false).map_err(|error| self.driver.classify_error(error))
    }

    /// Releases the slot after the response has been read. Returns whether the channel can carry another call.
    pub fn mark_idle(&mut self) -> bool {
        self.slot = None;
        self.idle_since = Instant::now();
        !self.driver.has_ended && self.driver.socket.is_reusable()
    }
}

/// Performs a connection's I/O while a caller waits on it.
struct ConnectionDriver {
    connection: Connection<BufferedSocket, Bytes>,
    socket: BufferedSocket,
    has_ended: bool,
}

impl ConnectionDriver {
    /// Polls the connection until `awaited` is ready.
    async fn drive<T>(
        &mut self,
        mut awaited: impl FnMut(&mut Context<'_>) -> Poll<Result<T, h2::Error>>,
    ) -> Result<T, ConnectionError> {
        std::future::poll_fn(|context| {
            // `awaited` changes only when the connection is polled, which happens here, so it needs no waker.
            let noop_context = &mut Context::from_waker(Waker::noop());
            let mut result = awaited(noop_context);
            if result.is_pending() {
                self.poll_connection(context);
                result = awaited(noop_context);
            }
            match result {
                Poll::Ready(result) => Poll::Ready(result.map_err(|error| self.classify_error(error))),
                Poll::Pending if self.has_ended => Poll::Ready(Err(self.close_error())),
                Poll::Pending => {
                    // Send only while waiting. etcd pings with each response, and the ack can go with the next request.
                    self.socket.send(context);
                    Poll::Pending
                }
            }
        })
        .await
    }

    /// Processes input and buffers output. If the connection ends, the awaited operation reports why.
    fn poll_connection(&mut self, context: &mut Context<'_>) {
        if !self.has_ended {
            self.has_ended = Pin::new(&mut self.connection).poll(context).is_ready();
        }
    }

    /// Sends pending output without waiting. Otherwise it would be sent with the next call.
    async fn flush(&mut self) {
        std::future::poll_fn(|context| {
            self.poll_connection(context);
            self.socket.send(context);
            Poll::Ready(())
        })
        .await;
    }

    /// Reads input that the kernel already has. Waits only until the runtime notices it.
    async fn read_pending(&mut self, byte_counts: &ByteCounts) {
        let before = byte_counts.read();
        std::future::poll_fn(|context| {
            self.poll_connection(context);
            if self.has_ended || byte_counts.read() > before { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
    }

    fn classify_error(&self, error: h2::Error) -> ConnectionError {
        // A GOAWAY fails only the streams that the server will not process.
        if error.is_remote() && (error.is_go_away() || error.reason() == Some(Reason::REFUSED_STREAM)) {
            return ConnectionError::NotTaken(format!("it did not take the request ({error})"));
        }
        if error.is_io() {
            return self.close_error();
        }
        match error.is_remote() {
            true => ConnectionError::Reset(error.to_string()),
            false => ConnectionError::Malformed(error.to_string()),
        }
    }

    fn close_error(&self) -> ConnectionError {
        match self.socket.take_failure() {
            Some(error) if error.get_ref().is_some_and(|inner| inner.is::<AnsweredInHttp1>()) => {
                ConnectionError::HttpOnly
            }
            Some(error) => ConnectionError::Socket(error),
            None => ConnectionError::Socket(io::ErrorKind::UnexpectedEof.into()),
        }
    }
}

/// A response whose head has not arrived yet.
pub struct PendingResponse(ResponseFuture);

impl PendingResponse {
    /// Waits for the head. Cancel-safe: the future can be dropped and the wait resumed later.
    pub async fn head(&mut self, channel: &mut Channel) -> Result<GrpcResponse, ConnectionError> {
        let Channel { driver, byte_counts, .. } = channel;
        let before = byte_counts.read();
        let waiting = driver.drive(|context| match Pin::new(&mut self.0).poll(context) {
            Poll::Pending if byte_counts.read().saturating_sub(before) > MAX_BYTES_BEFORE_HEAD => Poll::Ready(Ok(None)),
            result => result.map_ok(Some),
        });
        let Some(response) = waiting.await? else {
            return Err(ConnectionError::Malformed(format!("{MAX_BYTES_BEFORE_HEAD} bytes and no answer among them")));
        };
        let (head, body) = response.into_parts();
        // A refusal has no body, and its trailers are in the head.
        let early_status = parse_status(&head.headers)?;
        if head.status != http::StatusCode::OK && !matches!(early_status, Some(Err(_))) {
            // 404 comes from an HTTP server that does not know the method's path.
            let is_unknown = head.status == http::StatusCode::NOT_FOUND;
            return Err(if is_unknown {
                ConnectionError::HttpOnly
            } else {
                ConnectionError::HttpStatus(head.status.as_u16())
            });
        }
        Ok(GrpcResponse { body, incoming: MessageBuffer::default(), early_status, request: None })
    }
}

/// A response whose head has arrived. Its messages may be an open-ended stream.
pub struct GrpcResponse {
    body: RecvStream,
    incoming: MessageBuffer,
    /// The call's status, if the head contained it.
    early_status: Option<Result<(), Refusal>>,
    /// The request stream, if it still has to be closed.
    request: Option<SendStream<Bytes>>,
}

impl GrpcResponse {
    /// Returns the next message, or the call's final status.
    pub async fn next(&mut self, channel: &mut Channel, max_size: usize) -> Result<Next, ConnectionError> {
        loop {
            if let Some(message) = self.incoming.take(max_size)? {
                return Ok(Next::Message(message));
            }
            if let Some(status) = self.early_status.take() {
                return Ok(Next::End(status));
            }
            let piece = channel.driver.drive(|context| self.body.poll_data(context).map(Option::transpose)).await?;
            match piece {
                Some(piece) => {
                    let released = self.body.flow_control().release_capacity(piece.len());
                    released.map_err(|error| channel.driver.classify_error(error))?;
                    self.incoming.add(piece)?;
                }
                None if !self.incoming.is_empty() => return Err(Malformed::Unfinished.into()),
                None => {
                    let trailers = channel.driver.drive(|context| self.body.poll_trailers(context)).await?;
                    let status = trailers.as_ref().map(parse_status).transpose()?.flatten();
                    let missing_status =
                        || ConnectionError::Malformed("an answer without the status of gRPC".to_owned());
                    return status.map(Next::End).ok_or_else(missing_status);
                }
            }
        }
    }

    /// The received part of a message that is too large.
    pub fn partial_message(&self) -> &[u8] {
        self.incoming.buffered().get(PREFIX_LEN..).unwrap_or_default()
    }

    /// Skips that message, including the part that has yet to arrive.
    pub fn skip(&mut self) {
        self.incoming.skip();
    }

    /// Reads the response of a call that returns exactly one message.
    pub async fn single_message(
        &mut self,
        channel: &mut Channel,
        max_size: usize,
    ) -> Result<Result<Bytes, Refusal>, ConnectionError> {
        let message = match self.next(channel, max_size).await? {
            Next::Message(message) => message,
            Next::End(Err(refusal)) => return Ok(Err(refusal)),
            Next::End(Ok(())) => return Err(Malformed::Unfinished.into()),
        };
        if let Some(mut request) = self.request.take() {
            // This message is the result, whatever status follows. Closing may fail if the server has ended the call.
            let _ = request.send_data(Bytes::new(), true);
            channel.driver.flush().await;
            return Ok(Ok(message));
        }
        match self.next(channel, max_size).await? {
            Next::Message(_) => Err(Malformed::MoreThanOne.into()),
            Next::End(status) => Ok(status.map(|()| message)),
        }
    }
}

pub enum Next {
    Message(Bytes),
    End(Result<(), Refusal>),
}

/// Parses the gRPC status in headers or trailers, if there is one.
fn parse_status(headers: &HeaderMap) -> Result<Option<Result<(), Refusal>>, ConnectionError> {
    let Some(status) = headers.get("grpc-status") else { return Ok(None) };
    let code = status.to_str().ok().and_then(|code| code.parse().ok());
    let code = Code(code.ok_or_else(|| ConnectionError::Malformed(format!("the gRPC status {status:?}")))?);
    if code == Code::OK {
        return Ok(Some(Ok(())));
    }
    let message = headers.get("grpc-message").map_or("", |message| message.to_str().unwrap_or_default());
    Ok(Some(Err(Refusal::new(code, &percent::decode(message)))))
}

// The tests use a scripted server, which needs Unix.
#[cfg(test)]
#[cfg(unix)]
#[path = "connection_tests.rs"]
mod tests;
