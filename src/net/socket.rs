//! A connected socket, plain or TLS: notices that it was closed while idle, and explains errors of TLS.

use std::io;
use std::io::Read;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use rustls::ProtocolVersion;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_rustls::client::TlsStream;

use super::dns::addresses::Route;
use super::tls::advice;
use super::transport::{ByteCounts, Transport};

/// The first bytes of an alert record in every TLS version.
const TLS_ALERT: &[u8] = &[21, 3];

pub enum Stream {
    Plain(Transport),
    Tls(Box<TlsStream<Transport>>),
}

/// The stream as HTTP sees it.
pub struct Socket {
    stream: Stream,
    byte_counts: Arc<ByteCounts>,
}

impl Socket {
    pub fn new(stream: Stream) -> Socket {
        let byte_counts = match &stream {
            Stream::Plain(transport) => transport.byte_counts().clone(),
            Stream::Tls(stream) => stream.get_ref().0.byte_counts().clone(),
        };
        Socket { stream, byte_counts }
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    pub fn route(&self) -> Option<&Route> {
        match &self.stream {
            Stream::Plain(transport) => transport.route.as_ref(),
            Stream::Tls(stream) => stream.get_ref().0.route.as_ref(),
        }
    }

    /// Prepares for a request. With `check_closed`, fails if the server has closed the connection.
    pub fn begin_request(&mut self, check_closed: bool) -> io::Result<()> {
        self.byte_counts.set_request_started(false);
        match check_closed && self.is_dead() {
            true => Err(io::Error::new(io::ErrorKind::NotConnected, "the server closed the idle connection")),
            false => Ok(()),
        }
    }

    /// Any input between two requests, whether EOF or an unsolicited response, makes the connection unusable. This asks
    /// the kernel, because tokio sees new input only after its driver has run.
    fn is_dead(&mut self) -> bool {
        match &mut self.stream {
            Stream::Plain(transport) => {
                !matches!(transport.peek(), Err(error) if error.kind() == io::ErrorKind::WouldBlock)
            }
            Stream::Tls(stream) => drain_tls_records(stream).is_err(),
        }
    }

    pub fn transport(&mut self) -> &mut Transport {
        match &mut self.stream {
            Stream::Plain(transport) => transport,
            Stream::Tls(stream) => stream.get_mut().0,
        }
    }

    /// Replaces a write error with a pending TLS alert. A server sends the alert before it closes, but a write sees the
    /// close first.
    fn explain_write_error(&mut self, error: io::Error) -> io::Error {
        let Stream::Tls(stream) = &mut self.stream else { return error };
        match drain_tls_records(stream) {
            Err(UnexpectedInput::Refused(refusal)) => {
                self.classify_tls_error(io::Error::new(io::ErrorKind::InvalidData, refusal))
            }
            _ => error,
        }
    }

    /// Clarifies a TLS error, and marks the request as unsent if the error proves that.
    ///
    /// In TLS 1.3 the client finishes its handshake before the server has checked its certificate, so a rejection
    /// arrives in place of the first response. The server has not read the request in that case.
    fn classify_tls_error(&self, error: io::Error) -> io::Error {
        let Stream::Tls(stream) = &self.stream else { return error };
        let session = stream.get_ref().1;
        let is_first = self.byte_counts.read() == 0 && session.tls13_tickets_received() == 0;
        if is_first
            && session.protocol_version() == Some(ProtocolVersion::TLSv1_3)
            && advice::from_io_error(&error).is_some_and(advice::is_client_rejected)
        {
            self.byte_counts.mark_unsent();
        }
        if error.kind() == io::ErrorKind::UnexpectedEof {
            return advice::cut_off();
        }
        error
    }
}

/// Bounds the reading of TLS records that a server sends on an idle connection.
const MAX_IDLE_READS: usize = 64;

/// Input found on a TLS connection that should be silent.
enum UnexpectedInput {
    /// Unsolicited data.
    Data,
    End,
    Refused(rustls::Error),
}

/// Processes TLS's own records, such as session tickets, which may arrive at any time.
fn drain_tls_records(stream: &mut TlsStream<Transport>) -> Result<(), UnexpectedInput> {
    let (transport, session) = stream.get_mut();
    for _ in 0..MAX_IDLE_READS {
        // Records may have been buffered with the end of the previous response.
        let state = session.process_new_packets().map_err(UnexpectedInput::Refused)?;
        if state.plaintext_bytes_to_read() > 0 {
            return Err(UnexpectedInput::Data);
        }
        if state.peer_has_closed() {
            return Err(UnexpectedInput::End);
        }
        match session.read_tls(&mut Unbuffered(transport)) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Ok(0) | Err(_) => return Err(UnexpectedInput::End),
            Ok(_) => {}
        }
    }
    Err(UnexpectedInput::Data)
}

struct Unbuffered<'a>(&'a mut Transport);

impl Read for Unbuffered<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read_now(buffer)
    }
}

impl AsyncRead for Socket {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let socket = self.get_mut();
        let before = buffer.filled().len();
        let result = ready!(match &mut socket.stream {
            Stream::Plain(stream) => Pin::new(stream).poll_read(context, buffer),
            Stream::Tls(stream) => Pin::new(stream).poll_read(context, buffer),
        });
        let received = buffer.filled().get(before..).unwrap_or_default();
        let is_first = socket.byte_counts.read() == 0;
        socket.byte_counts.add_read(received.len());
        if is_first && received.starts_with(TLS_ALERT) {
            // The server parsed the request as a TLS record and rejected it.
            socket.byte_counts.mark_unsent();
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, advice::UnexpectedTlsRecord)));
        }
        Poll::Ready(result.map_err(|error| socket.classify_tls_error(error)))
    }
}

impl AsyncWrite for Socket {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let socket = self.get_mut();
        socket.byte_counts.set_request_started(true);
        let result = ready!(match &mut socket.stream {
            Stream::Plain(stream) => Pin::new(stream).poll_write(context, bytes),
            Stream::Tls(stream) => Pin::new(stream).poll_write(context, bytes),
        });
        Poll::Ready(result.map_err(|error| socket.explain_write_error(error)))
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let socket = self.get_mut();
        let result = ready!(match &mut socket.stream {
            Stream::Plain(stream) => Pin::new(stream).poll_flush(context),
            Stream::Tls(stream) => Pin::new(stream).poll_flush(context),
        });
        Poll::Ready(result.map_err(|error| socket.explain_write_error(error)))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.get_mut().stream {
            Stream::Plain(stream) => Pin::new(stream).poll_shutdown(context),
            Stream::Tls(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}

/// A connection that has been idle for longer is checked for an unread FIN before its next use. The check costs a
/// system call, so back-to-back calls make it only for requests that could not be sent again.
pub const MAX_UNCHECKED_IDLE: Duration = Duration::from_millis(1);
