//! A connected socket, plain or TLS, with the byte counts that show whether a request was sent.

use std::io;
use std::io::Read;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use rustls::ProtocolVersion;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
#[cfg(unix)]
use tokio::net::UnixStream;
use tokio_rustls::client::TlsStream;

use super::tls::advice;
#[cfg(unix)]
use crate::ffi::poll;
#[cfg(unix)]
use crate::rt::lane::socket::LaneSocket;

/// The traffic of a connection, readable while the connection is in use.
#[derive(Debug, Default)]
pub struct ByteCounts {
    /// Request bytes passed to the kernel, encrypted or not. Excludes bytes that TLS still buffers.
    written: AtomicU64,
    /// Whether HTTP has started to write its request. Earlier TLS records, such as close_notify, are not counted.
    request_started: AtomicBool,
    /// HTTP bytes received. Excludes TLS's own records, such as session tickets and close_notify.
    read: AtomicU64,
}

impl ByteCounts {
    pub fn written(&self) -> u64 {
        self.written.load(Ordering::Relaxed)
    }

    pub fn read(&self) -> u64 {
        self.read.load(Ordering::Relaxed)
    }

    /// Only the connection's user writes the counters, so the addition need not be atomic.
    fn count(counter: &AtomicU64, bytes: usize) {
        counter.store(counter.load(Ordering::Relaxed).saturating_add(bytes as u64), Ordering::Relaxed);
    }

    /// Marks everything as unsent: the server rejected the connection, so it cannot have understood a request.
    pub fn mark_unsent(&self) {
        self.written.store(0, Ordering::Relaxed);
    }
}

/// A task yields after this many bytes, so that a server that never pauses cannot block timeouts or starve other tasks.
/// Few bytes can mean much work, such as a body with one chunk per byte.
const MAX_BYTES_PER_POLL: usize = 256 << 10;

/// The socket itself. It offers no vectored writes: `writev` knows no MSG_NOSIGNAL and would
/// kill the host process with SIGPIPE when the server has gone.
pub struct Transport {
    kind: SocketKind,
    byte_counts: Arc<ByteCounts>,
    received: u64,
    is_handshaking: bool,
    /// Bytes read and written since the last yield or pending read.
    bytes_since_yield: usize,
}

enum SocketKind {
    #[cfg(unix)]
    Lane(LaneSocket),
    Tcp(TcpStream),
    #[cfg(unix)]
    Unix(UnixStream),
}

impl From<TcpStream> for Transport {
    fn from(stream: TcpStream) -> Transport {
        Transport {
            kind: SocketKind::Tcp(stream),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            bytes_since_yield: 0,
        }
    }
}

#[cfg(unix)]
impl From<LaneSocket> for Transport {
    fn from(socket: LaneSocket) -> Transport {
        Transport {
            kind: SocketKind::Lane(socket),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            bytes_since_yield: 0,
        }
    }
}

#[cfg(unix)]
impl From<UnixStream> for Transport {
    fn from(stream: UnixStream) -> Transport {
        Transport {
            kind: SocketKind::Unix(stream),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            bytes_since_yield: 0,
        }
    }
}

impl Transport {
    /// Yields after `MAX_BYTES_PER_POLL`, even if the socket is still ready.
    fn poll_yield(&mut self, context: &mut Context<'_>) -> Poll<()> {
        if self.bytes_since_yield < MAX_BYTES_PER_POLL {
            return Poll::Ready(());
        }
        self.bytes_since_yield = 0;
        context.waker().wake_by_ref();
        Poll::Pending
    }

    /// Prepares for use by several calls in turn.
    pub fn share(&mut self) {
        #[cfg(unix)]
        if let SocketKind::Lane(socket) = &mut self.kind {
            socket.share();
        }
    }

    /// How many bytes the server has sent.
    pub fn received(&self) -> u64 {
        self.received
    }

    /// While set, write errors are ignored. A server that refuses the handshake sends an alert and closes, possibly
    /// before we have written our part. The next read then reports the alert.
    pub fn set_handshaking(&mut self, is_handshaking: bool) {
        self.is_handshaking = is_handshaking;
    }

    /// Checks for input without consuming it. Never blocks, although a lane's socket does by default.
    fn peek(&self) -> io::Result<usize> {
        let byte = &mut [std::mem::MaybeUninit::uninit()];
        #[cfg(unix)]
        let peeked = self.socket().recv_with_flags(byte, libc::MSG_PEEK | libc::MSG_DONTWAIT);
        #[cfg(not(unix))]
        let peeked = self.socket().peek(byte);
        peeked
    }

    pub fn socket(&self) -> socket2::SockRef<'_> {
        match &self.kind {
            #[cfg(unix)]
            SocketKind::Lane(lane) => socket2::SockRef::from(lane.socket()),
            SocketKind::Tcp(stream) => socket2::SockRef::from(stream),
            #[cfg(unix)]
            SocketKind::Unix(stream) => socket2::SockRef::from(stream),
        }
    }
}

impl AsyncRead for Transport {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let transport = self.get_mut();
        ready!(transport.poll_yield(context));
        let before = buffer.filled().len();
        let polled = match &mut transport.kind {
            #[cfg(unix)]
            SocketKind::Lane(socket) => Pin::new(socket).poll_read(context, buffer),
            SocketKind::Tcp(stream) => Pin::new(stream).poll_read(context, buffer),
            #[cfg(unix)]
            SocketKind::Unix(stream) => Pin::new(stream).poll_read(context, buffer),
        };
        let Poll::Ready(result) = polled else {
            transport.bytes_since_yield = 0;
            return Poll::Pending;
        };
        let received = buffer.filled().len().saturating_sub(before);
        transport.received += received as u64;
        transport.bytes_since_yield = transport.bytes_since_yield.saturating_add(received);
        Poll::Ready(result)
    }
}

impl AsyncWrite for Transport {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let transport = self.get_mut();
        ready!(transport.poll_yield(context));
        let result = ready!(match &mut transport.kind {
            #[cfg(unix)]
            SocketKind::Lane(socket) => Pin::new(socket).poll_write(context, bytes),
            SocketKind::Tcp(stream) => Pin::new(stream).poll_write(context, bytes),
            #[cfg(unix)]
            SocketKind::Unix(stream) => poll_write_without_sigpipe(stream, context, bytes),
        });
        if result.is_err() && transport.is_handshaking {
            return Poll::Ready(Ok(bytes.len()));
        }
        if let Ok(count) = &result {
            transport.bytes_since_yield = transport.bytes_since_yield.saturating_add(*count);
            if transport.byte_counts.request_started.load(Ordering::Relaxed) {
                ByteCounts::count(&transport.byte_counts.written, *count);
            }
        }
        Poll::Ready(result)
    }

    fn poll_flush(self: Pin<&mut Self>, _context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.get_mut().kind {
            #[cfg(unix)]
            SocketKind::Lane(socket) => Pin::new(socket).poll_shutdown(context),
            SocketKind::Tcp(stream) => Pin::new(stream).poll_shutdown(context),
            #[cfg(unix)]
            SocketKind::Unix(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}

/// The standard library writes to a Unix socket with plain `write`, which raises SIGPIPE.
#[cfg(unix)]
fn poll_write_without_sigpipe(stream: &UnixStream, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
    #[cfg(any(target_os = "linux", target_os = "android"))]
    const FLAGS: i32 = libc::MSG_NOSIGNAL;
    #[cfg(not(any(target_os = "linux", target_os = "android")))]
    const FLAGS: i32 = 0;
    loop {
        let send = || socket2::SockRef::from(stream).send_with_flags(bytes, FLAGS);
        match stream.try_io(tokio::io::Interest::WRITABLE, send) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => ready!(stream.poll_write_ready(context))?,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            result => return Poll::Ready(result),
        }
    }
}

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
            Stream::Plain(transport) => transport.byte_counts.clone(),
            Stream::Tls(stream) => stream.get_ref().0.byte_counts.clone(),
        };
        Socket { stream, byte_counts }
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    /// Prepares for a request. With `check_closed`, fails if the server has closed the connection.
    pub fn begin_request(&mut self, check_closed: bool) -> io::Result<()> {
        self.byte_counts.request_started.store(false, Ordering::Relaxed);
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

    /// Checks an idle HTTP/2 connection. Unlike in HTTP/1.1, input is allowed: the server may send control frames.
    pub fn idle_state(&mut self) -> IdleState {
        match &mut self.stream {
            Stream::Plain(transport) => match transport.peek() {
                Ok(0) => IdleState::Closed,
                Ok(_) => IdleState::Readable,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => IdleState::Silent,
                Err(_) => IdleState::Closed,
            },
            Stream::Tls(stream) => match drain_tls_records(stream) {
                Ok(()) => IdleState::Silent,
                Err(UnexpectedInput::Data) => IdleState::Readable,
                Err(UnexpectedInput::End | UnexpectedInput::Refused(_)) => IdleState::Closed,
            },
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
            return io::Error::new(io::ErrorKind::UnexpectedEof, "it was cut off without TLS's word that it ends");
        }
        error
    }
}

/// The state of a connection between two requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdleState {
    Silent,
    Readable,
    Closed,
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

struct Unbuffered<'a>(&'a Transport);

impl Read for Unbuffered<'_> {
    #[cfg(unix)]
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        poll::receive(&self.0.socket(), &mut ReadBuf::new(buffer), poll::Waiting::No)
    }

    #[cfg(not(unix))]
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        (&*self.0.socket()).read(buffer)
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
        ByteCounts::count(&socket.byte_counts.read, received.len());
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
        socket.byte_counts.request_started.store(true, Ordering::Relaxed);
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

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::Write;
    use std::net::TcpListener;

    use super::*;
    use crate::rt::lane::driver::Driver;

    /// Reads until the transport yields.
    async fn read_in_one_poll(transport: &mut Transport) -> usize {
        let mut space = vec![0; 16 << 10];
        std::future::poll_fn(|context| {
            let mut read = 0;
            loop {
                let mut buffer = ReadBuf::new(&mut space);
                match Pin::new(&mut *transport).poll_read(context, &mut buffer) {
                    Poll::Ready(result) => result.expect("read"),
                    Poll::Pending if read > 0 => return Poll::Ready(read),
                    Poll::Pending => return Poll::Pending,
                }
                read += buffer.filled().len();
            }
        })
        .await
    }

    #[test]
    fn a_turn_ends_though_there_is_more_to_read() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a listener");
        let address = listener.local_addr().expect("an address");
        // Writes until the kernel's buffers are full.
        let fill = || {
            let (mut peer, _) = listener.accept().expect("accepted");
            peer.set_nonblocking(true).expect("nonblocking");
            let mut written = 0;
            while let Ok(bytes) = peer.write(&[0; 16 << 10]) {
                written += bytes;
            }
            assert!(written > 2 * MAX_BYTES_PER_POLL, "{written} bytes");
            peer
        };
        let mut driver = Driver::new().expect("a driver");
        let on_a_lane = async {
            let mut transport = Transport::from(LaneSocket::connect_tcp(address).await.expect("connected"));
            let _peer = fill();
            read_in_one_poll(&mut transport).await
        };
        let on_a_runtime = async {
            let mut transport = Transport::from(TcpStream::connect(address).await.expect("connected"));
            let _peer = fill();
            read_in_one_poll(&mut transport).await
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().expect("a runtime");
        for read in [driver.block_on(|| on_a_lane, Some(&mut |_| {})), runtime.block_on(on_a_runtime)] {
            assert!(read <= MAX_BYTES_PER_POLL + (16 << 10), "{read} bytes");
        }
    }
}
