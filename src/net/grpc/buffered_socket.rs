//! The socket under an HTTP/2 connection. h2 takes ownership of its socket, so this one is shared to allow inspection.
//! It coalesces small writes and keeps the original I/O error, of which h2 passes on only the text.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::net::socket::{IdleState, Socket};

/// The write buffer is sent when it reaches this size.
const MAX_BUFFERED: usize = 64 << 10;

/// A larger write buffer is freed once it has been sent.
const MAX_IDLE_CAPACITY: usize = 16 << 10;

const CLOSED: &str = "the server closed it";

/// An HTTP/2 server always sends its settings first. Go's HTTP/1.1 server closes without a response.
const CLOSED_BEFORE_SETTINGS: &str = "the server closed it without a word of HTTP/2; if this port is for HTTP alone, gRPC is at the URLs of etcd's \
                        --listen-client-urls";

/// Only one owner uses it at a time, so the lock is never contended.
#[derive(Clone)]
pub struct BufferedSocket(Arc<Mutex<SocketState>>);

struct SocketState {
    socket: Socket,
    outgoing: Vec<u8>,
    /// How many bytes of `outgoing` have been sent.
    sent: usize,
    /// The error that stopped writing.
    failure: Option<io::Error>,
    /// Whether input may remain after `failure`.
    is_readable: bool,
}

/// The server responded in HTTP/1.1, so it did not understand the request.
#[derive(Debug)]
pub struct AnsweredInHttp1;

impl std::fmt::Display for AnsweredInHttp1 {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the server answers in HTTP/1.1")
    }
}

impl std::error::Error for AnsweredInHttp1 {}

impl BufferedSocket {
    pub fn new(socket: Socket) -> BufferedSocket {
        let (outgoing, failure) = (Vec::new(), None);
        let state = SocketState { socket, outgoing, sent: 0, failure, is_readable: true };
        BufferedSocket(Arc::new(Mutex::new(state)))
    }

    /// Checks for input or a close since the last response.
    pub fn idle_state(&self) -> IdleState {
        self.state().socket.idle_state()
    }

    /// Sends the buffered bytes. A later read reports any failure, after the server's remaining data.
    pub fn send(&self, context: &mut Context<'_>) {
        let _ = self.state().poll_send(context);
    }

    /// Whether the socket can be pooled. A few control frames may stay buffered until the next request, but no more.
    pub fn is_reusable(&self) -> bool {
        let state = self.state();
        state.outgoing.len() <= MAX_IDLE_CAPACITY && state.failure.is_none()
    }

    /// Takes the error that ended the connection.
    pub fn take_failure(&self) -> Option<io::Error> {
        self.state().failure.take()
    }

    fn state(&self) -> MutexGuard<'_, SocketState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl SocketState {
    fn poll_send(&mut self, context: &mut Context<'_>) -> Poll<()> {
        if self.outgoing.is_empty() {
            return Poll::Ready(());
        }
        match ready!(self.poll_write_out(context)) {
            Ok(()) if self.outgoing.capacity() <= MAX_IDLE_CAPACITY => self.outgoing.clear(),
            Ok(()) => self.outgoing = Vec::new(),
            Err(error) => {
                // A server sends its refusal and then closes, but the write may see the close first.
                let is_closing = matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe);
                self.fail(error, is_closing);
                // The next read reports the error.
                context.waker().wake_by_ref();
            }
        }
        self.sent = 0;
        Poll::Ready(())
    }

    fn poll_write_out(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut socket = Pin::new(&mut self.socket);
        while let Some(rest) = self.outgoing.get(self.sent..).filter(|rest| !rest.is_empty()) {
            match ready!(socket.as_mut().poll_write(context, rest))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                written => self.sent += written,
            }
        }
        socket.poll_flush(context)
    }

    fn fail(&mut self, error: io::Error, is_readable: bool) {
        self.outgoing = Vec::new();
        self.is_readable = is_readable;
        // Keep the first error, which caused the others.
        self.failure.get_or_insert(error);
    }

    fn poll_read(&mut self, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let (before, is_first) = (buffer.filled().len(), self.socket.byte_counts().read() == 0);
        ready!(Pin::new(&mut self.socket).poll_read(context, buffer))?;
        let received = buffer.filled().get(before..).unwrap_or_default();
        if received.is_empty() {
            self.fail(
                io::Error::new(io::ErrorKind::UnexpectedEof, if is_first { CLOSED_BEFORE_SETTINGS } else { CLOSED }),
                true,
            );
        }
        if is_first && received.starts_with(b"HTTP/1.") {
            self.socket.byte_counts().mark_unsent();
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, AnsweredInHttp1)));
        }
        Poll::Ready(Ok(()))
    }
}

/// Copies an error for h2, so that the original can be kept.
fn copy_of(error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), error.to_string())
}

impl AsyncRead for BufferedSocket {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let mut state = self.state();
        if let Some(failure) = state.failure.as_ref().filter(|_| !state.is_readable) {
            return Poll::Ready(Err(copy_of(failure)));
        }
        let read = ready!(state.poll_read(context, buffer));
        Poll::Ready(read.map_err(|error| {
            let copy = copy_of(&error);
            state.fail(error, false);
            copy
        }))
    }
}

impl AsyncWrite for BufferedSocket {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let mut state = self.state();
        if state.outgoing.len() >= MAX_BUFFERED {
            ready!(state.poll_send(context));
        }
        let taken = bytes.get(..MAX_BUFFERED - state.outgoing.len()).unwrap_or(bytes);
        // After a failure, output is discarded and does not count as sent.
        if state.failure.is_none() {
            // `Vec`'s own doubling could exceed the size up to which a failed allocation may abort the process.
            let (length, capacity) = (state.outgoing.len(), state.outgoing.capacity());
            if length + taken.len() > capacity {
                let new_capacity = (length + taken.len()).next_power_of_two();
                state.outgoing.reserve_exact(new_capacity - length);
            }
            state.outgoing.extend_from_slice(taken);
        }
        Poll::Ready(Ok(taken.len()))
    }

    /// Does nothing: the connection's driver calls `send` when h2 has written everything.
    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    /// Does nothing: the socket closes when the connection is dropped.
    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
