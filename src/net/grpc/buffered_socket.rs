//! The socket under an HTTP/2 connection, which keeps it to itself: shared, so that it can be asked what it has met. What is said in
//! many pieces goes out in one, and what breaks is remembered as it was: h2 hands on no more than its words.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::net::socket::{IdleState, Socket};

/// So much is collected before it goes out.
const SENT_AT_ONCE: usize = 64 << 10;

/// More room than this is given back when all has gone out.
const KEPT_ROOM: usize = 16 << 10;

const CLOSED: &str = "the server closed it";

/// A server of HTTP/2 says its settings before it does anything; Go's HTTP/1.1 closes without an answer.
const WORDLESS: &str = "the server closed it without a word of HTTP/2; if this port is for HTTP alone, gRPC is at the URLs of etcd's \
                        --listen-client-urls";

/// One side uses it at a time, so that the lock is never waited for.
#[derive(Clone)]
pub struct BufferedSocket(Arc<Mutex<State>>);

struct State {
    socket: Socket,
    outgoing: Vec<u8>,
    /// How much of it has gone out.
    gone: usize,
    /// Why nothing more is written.
    failure: Option<io::Error>,
    /// Whether there may still be something to read behind that.
    reads_on: bool,
}

/// The server has answered in HTTP/1.1: it has understood nothing.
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
        let state = State { socket, outgoing, gone: 0, failure, reads_on: true };
        BufferedSocket(Arc::new(Mutex::new(state)))
    }

    /// What has happened on it since the last answer.
    pub fn resting(&self) -> IdleState {
        self.state().socket.resting()
    }

    /// Sends what was written. That it fails is told by the next read, behind all that the server has still said.
    pub fn send(&self, context: &mut Context<'_>) {
        let _ = self.state().poll_send(context);
    }

    /// A few words of HTTP/2 may wait for the next request, and nothing large.
    pub fn may_rest(&self) -> bool {
        let state = self.state();
        state.outgoing.len() <= KEPT_ROOM && state.failure.is_none()
    }

    /// Why it has ended, once.
    pub fn take_failure(&self) -> Option<io::Error> {
        self.state().failure.take()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn poll_send(&mut self, context: &mut Context<'_>) -> Poll<()> {
        if self.outgoing.is_empty() {
            return Poll::Ready(());
        }
        match ready!(self.poll_write_out(context)) {
            Ok(()) if self.outgoing.capacity() <= KEPT_ROOM => self.outgoing.clear(),
            Ok(()) => self.outgoing = Vec::new(),
            Err(error) => {
                // A server that refuses says why, and then closes: the write may meet the closing first.
                let is_closing = matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe);
                self.fail(error, is_closing);
                // The next read tells it.
                context.waker().wake_by_ref();
            }
        }
        self.gone = 0;
        Poll::Ready(())
    }

    fn poll_write_out(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut socket = Pin::new(&mut self.socket);
        while let Some(rest) = self.outgoing.get(self.gone..).filter(|rest| !rest.is_empty()) {
            match ready!(socket.as_mut().poll_write(context, rest))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                written => self.gone += written,
            }
        }
        socket.poll_flush(context)
    }

    fn fail(&mut self, error: io::Error, reads_on: bool) {
        self.outgoing = Vec::new();
        self.reads_on = reads_on;
        // The first one is the reason of the others.
        self.failure.get_or_insert(error);
    }

    fn poll_read(&mut self, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let (before, is_first) = (buffer.filled().len(), self.socket.byte_counts().read() == 0);
        ready!(Pin::new(&mut self.socket).poll_read(context, buffer))?;
        let came = buffer.filled().get(before..).unwrap_or_default();
        if came.is_empty() {
            self.fail(io::Error::new(io::ErrorKind::UnexpectedEof, if is_first { WORDLESS } else { CLOSED }), true);
        }
        if is_first && came.starts_with(b"HTTP/1.") {
            self.socket.byte_counts().nothing_was_received();
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, AnsweredInHttp1)));
        }
        Poll::Ready(Ok(()))
    }
}

/// What h2 gets of an error that is kept.
fn copy_of(error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), error.to_string())
}

impl AsyncRead for BufferedSocket {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let mut state = self.state();
        if let Some(failure) = state.failure.as_ref().filter(|_| !state.reads_on) {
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
        if state.outgoing.len() >= SENT_AT_ONCE {
            ready!(state.poll_send(context));
        }
        let taken = bytes.get(..SENT_AT_ONCE - state.outgoing.len()).unwrap_or(bytes);
        // Nobody listens any more, and what was still to be said is no part of what went out.
        if state.failure.is_none() {
            // By itself it would double, and be larger in the end than what a lack of memory may end the process for.
            let (length, capacity) = (state.outgoing.len(), state.outgoing.capacity());
            if length + taken.len() > capacity {
                let room = (length + taken.len()).next_power_of_two();
                state.outgoing.reserve_exact(room - length);
            }
            state.outgoing.extend_from_slice(taken);
        }
        Poll::Ready(Ok(taken.len()))
    }

    /// Whoever drives the connection sends when it has said everything.
    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    /// It is closed with its connection.
    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
