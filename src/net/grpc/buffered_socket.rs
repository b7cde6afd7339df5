//! The socket under an HTTP/2 connection, with a buffer each way. No operation blocks.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::AsyncWrite;
use tokio_util::io::poll_read_buf;

use super::connection::MAX_OUTPUT;
use super::error::ConnectionError;
use crate::common::memory;
use crate::net::socket::{IdleState, Socket};

/// The size of the input buffer. It holds several frames of the largest size.
const INPUT_SIZE: usize = 64 << 10;

/// Its size after a read has filled it. The more responses one read takes, the more calls are woken together.
const LARGE_INPUT_SIZE: usize = 256 << 10;

const CLOSED: &str = "the server closed it";

/// An HTTP/2 server always sends its settings first. Go's HTTP/1.1 server closes without a response.
const CLOSED_BEFORE_SETTINGS: &str = "the server closed it without a word of HTTP/2; if this port is for HTTP alone, gRPC is at the URLs of etcd's \
                        --listen-client-urls";

pub struct BufferedSocket {
    socket: Socket,
    pub incoming: Vec<u8>,
    /// Empty once all of it has been sent.
    pub outgoing: Vec<u8>,
    /// How many bytes of `outgoing` have been sent.
    sent: usize,
    /// The error that stopped writing.
    write_error: Option<io::Error>,
}

impl BufferedSocket {
    pub fn new(socket: Socket) -> BufferedSocket {
        let (incoming, outgoing) = (Vec::with_capacity(INPUT_SIZE), Vec::with_capacity(MAX_OUTPUT));
        BufferedSocket { socket, incoming, outgoing, sent: 0, write_error: None }
    }

    /// Asks the kernel whether there is input. Fails if the connection is closed.
    pub fn has_input(&mut self) -> Result<bool, ConnectionError> {
        match self.socket.idle_state() {
            IdleState::Silent => Ok(false),
            IdleState::Readable => Ok(true),
            IdleState::Closed => Err(self.closed(CLOSED)),
        }
    }

    /// Sends the buffered bytes, and returns whether all have left. A later read reports any failure.
    pub fn send(&mut self, context: &mut Context<'_>) -> bool {
        if !self.outgoing.is_empty() && self.write_error.is_none() {
            match self.poll_write_out(context) {
                Poll::Ready(Ok(())) => {
                    self.outgoing.clear();
                    self.sent = 0;
                }
                Poll::Ready(Err(error)) => self.write_error = Some(error),
                Poll::Pending => {}
            }
        }
        self.outgoing.is_empty()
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

    /// Reads once into `incoming`, and returns whether anything came. An error is the end of the connection.
    pub fn receive(&mut self, context: &mut Context<'_>) -> Result<bool, ConnectionError> {
        // A server sends its refusal and then closes, but a write may see the close first.
        let is_closing = |kind| matches!(kind, io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe);
        if let Some(error) = self.write_error.take_if(|error| !is_closing(error.kind())) {
            return Err(error.into());
        }
        let is_first = self.socket.byte_counts().read() == 0;
        match poll_read_buf(Pin::new(&mut self.socket), context, &mut self.incoming) {
            Poll::Pending => Ok(false),
            Poll::Ready(Ok(0)) => Err(self.closed(if is_first { CLOSED_BEFORE_SETTINGS } else { CLOSED })),
            Poll::Ready(Ok(_)) if is_first && self.incoming.starts_with(b"HTTP/1.") => Err(ConnectionError::HttpOnly),
            Poll::Ready(Ok(_)) => Ok(true),
            // The first error caused the others.
            Poll::Ready(Err(error)) => Err(self.write_error.take().unwrap_or(error).into()),
        }
    }

    /// Discards the input that has been processed.
    pub fn consume(&mut self, length: usize) {
        let was_filled = self.incoming.len() == INPUT_SIZE;
        self.incoming.drain(..length);
        // Without memory, the small buffer will do.
        if was_filled
            && self.incoming.capacity() < LARGE_INPUT_SIZE
            && memory::check_available(LARGE_INPUT_SIZE, "input").is_ok()
        {
            let _ = self.incoming.try_reserve_exact(LARGE_INPUT_SIZE - self.incoming.len());
        }
    }

    fn closed(&mut self, how: &'static str) -> ConnectionError {
        self.write_error.take().unwrap_or_else(|| io::Error::new(io::ErrorKind::UnexpectedEof, how)).into()
    }
}
