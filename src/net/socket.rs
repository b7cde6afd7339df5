//! A connected socket as HTTP sees it, plain or inside TLS, and what has happened on its wire.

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

use super::tls::alerts;
#[cfg(unix)]
use crate::ffi::poll;
#[cfg(unix)]
use crate::rt::lane::socket::LaneSocket;

/// What has happened on the wire, readable while the connection is busy.
#[derive(Debug, Default)]
pub struct ByteCounts {
    /// Bytes of requests given to the kernel, encrypted or not: what TLS still holds back has not gone out.
    written: AtomicU64,
    /// Whether HTTP has begun to write its request. What TLS says before that, such as that it closes too, is no part of it.
    has_begun: AtomicBool,
    /// Bytes of HTTP. What TLS says about itself, such as a session ticket or its end, is no part of an answer.
    read: AtomicU64,
}

impl ByteCounts {
    pub fn written(&self) -> u64 {
        self.written.load(Ordering::Relaxed)
    }

    pub fn read(&self) -> u64 {
        self.read.load(Ordering::Relaxed)
    }

    /// Only who uses the connection counts, so that a plain addition will do.
    fn count(counter: &AtomicU64, bytes: usize) {
        counter.store(counter.load(Ordering::Relaxed).saturating_add(bytes as u64), Ordering::Relaxed);
    }

    /// The server refused to speak with us at all: it can have understood nothing that was written.
    pub fn nothing_was_received(&self) {
        self.written.store(0, Ordering::Relaxed);
    }
}

/// A turn moves no more than this: a server that never pauses must not keep its call from looking at the time, nor others from
/// having their turn. A few bytes on the wire can be much to do, such as a chunk for each byte of a body.
const BYTES_IN_A_TURN: usize = 256 << 10;

/// The socket itself. It offers no vectored writes: `writev` knows no MSG_NOSIGNAL and would
/// kill the host process with SIGPIPE when the server has gone.
pub struct Transport {
    kind: Kind,
    byte_counts: Arc<ByteCounts>,
    received: u64,
    is_handshaking: bool,
    /// Bytes that came and went since it was last waited for.
    in_turn: usize,
}

enum Kind {
    #[cfg(unix)]
    Lane(LaneSocket),
    Tcp(TcpStream),
    #[cfg(unix)]
    Unix(UnixStream),
}

impl From<TcpStream> for Transport {
    fn from(stream: TcpStream) -> Transport {
        Transport {
            kind: Kind::Tcp(stream),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            in_turn: 0,
        }
    }
}

#[cfg(unix)]
impl From<LaneSocket> for Transport {
    fn from(socket: LaneSocket) -> Transport {
        Transport {
            kind: Kind::Lane(socket),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            in_turn: 0,
        }
    }
}

#[cfg(unix)]
impl From<UnixStream> for Transport {
    fn from(stream: UnixStream) -> Transport {
        Transport {
            kind: Kind::Unix(stream),
            byte_counts: Arc::default(),
            received: 0,
            is_handshaking: false,
            in_turn: 0,
        }
    }
}

impl Transport {
    /// Ends a turn that has moved enough, though there may be more to move at once.
    fn poll_turn(&mut self, context: &mut Context<'_>) -> Poll<()> {
        if self.in_turn < BYTES_IN_A_TURN {
            return Poll::Ready(());
        }
        self.in_turn = 0;
        context.waker().wake_by_ref();
        Poll::Pending
    }

    /// How many bytes the server has sent.
    pub fn received(&self) -> u64 {
        self.received
    }

    /// A server that refuses the handshake says why and closes, and may do so before we have written our part: while the
    /// handshake lasts, a write that fails is passed over, and the next read tells the reason.
    pub fn set_handshaking(&mut self, is_handshaking: bool) {
        self.is_handshaking = is_handshaking;
    }

    /// Whether there is something to read, without taking it, and without waiting for it, as a lane's socket would by itself.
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
            Kind::Lane(lane) => socket2::SockRef::from(lane.socket()),
            Kind::Tcp(stream) => socket2::SockRef::from(stream),
            #[cfg(unix)]
            Kind::Unix(stream) => socket2::SockRef::from(stream),
        }
    }
}

impl AsyncRead for Transport {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let transport = self.get_mut();
        ready!(transport.poll_turn(context));
        let before = buffer.filled().len();
        let polled = match &mut transport.kind {
            #[cfg(unix)]
            Kind::Lane(socket) => Pin::new(socket).poll_read(context, buffer),
            Kind::Tcp(stream) => Pin::new(stream).poll_read(context, buffer),
            #[cfg(unix)]
            Kind::Unix(stream) => Pin::new(stream).poll_read(context, buffer),
        };
        let Poll::Ready(result) = polled else {
            transport.in_turn = 0;
            return Poll::Pending;
        };
        let came = buffer.filled().len().saturating_sub(before);
        transport.received += came as u64;
        transport.in_turn = transport.in_turn.saturating_add(came);
        Poll::Ready(result)
    }
}

impl AsyncWrite for Transport {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let transport = self.get_mut();
        ready!(transport.poll_turn(context));
        let result = ready!(match &mut transport.kind {
            #[cfg(unix)]
            Kind::Lane(socket) => Pin::new(socket).poll_write(context, bytes),
            Kind::Tcp(stream) => Pin::new(stream).poll_write(context, bytes),
            #[cfg(unix)]
            Kind::Unix(stream) => poll_write_without_sigpipe(stream, context, bytes),
        });
        if result.is_err() && transport.is_handshaking {
            return Poll::Ready(Ok(bytes.len()));
        }
        if let Ok(count) = &result {
            transport.in_turn = transport.in_turn.saturating_add(*count);
            if transport.byte_counts.has_begun.load(Ordering::Relaxed) {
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
            Kind::Lane(socket) => Pin::new(socket).poll_shutdown(context),
            Kind::Tcp(stream) => Pin::new(stream).poll_shutdown(context),
            #[cfg(unix)]
            Kind::Unix(stream) => Pin::new(stream).poll_shutdown(context),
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

/// How a record begins that carries an alert, in whatever version of TLS.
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

    /// A request comes next. With `look`, it is asked before whether the server has closed the connection.
    pub fn begin_request(&mut self, look: bool) -> io::Result<()> {
        self.byte_counts.has_begun.store(false, Ordering::Relaxed);
        match look && self.is_dead() {
            true => Err(io::Error::new(io::ErrorKind::NotConnected, "the server closed the idle connection")),
            false => Ok(()),
        }
    }

    /// Nothing may be waiting between two requests: neither an end of the stream nor an answer that nobody asked for.
    /// The system is asked and not tokio, which learns of news only when its driver has run.
    fn is_dead(&mut self) -> bool {
        match &mut self.stream {
            Stream::Plain(transport) => {
                !matches!(transport.peek(), Err(error) if error.kind() == io::ErrorKind::WouldBlock)
            }
            Stream::Tls(stream) => take_waiting(stream).is_err(),
        }
    }

    /// Unlike before a request of HTTP/1.1 something may be waiting: HTTP/2 has words of its own.
    pub fn resting(&mut self) -> IdleState {
        match &mut self.stream {
            Stream::Plain(transport) => match transport.peek() {
                Ok(0) => IdleState::Closed,
                Ok(_) => IdleState::HasNews,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => IdleState::Silent,
                Err(_) => IdleState::Closed,
            },
            Stream::Tls(stream) => match take_waiting(stream) {
                Ok(()) => IdleState::Silent,
                Err(Waiting::Data) => IdleState::HasNews,
                Err(Waiting::End | Waiting::Refused(_)) => IdleState::Closed,
            },
        }
    }

    /// A server that refuses says so before it closes, and a write meets the closing first.
    fn reason_to_close(&mut self, error: io::Error) -> io::Error {
        let Stream::Tls(stream) = &mut self.stream else { return error };
        match take_waiting(stream) {
            Err(Waiting::Refused(refusal)) => self.judged(io::Error::new(io::ErrorKind::InvalidData, refusal)),
            _ => error,
        }
    }

    /// Says what an error of TLS means, and what it tells about the request.
    ///
    /// In TLS 1.3 the client's part of the handshake is over before the server has looked at its certificate, so a
    /// refusal comes in place of the first answer. It comes before anything that the server could have read after it.
    fn judged(&self, error: io::Error) -> io::Error {
        let Stream::Tls(stream) = &self.stream else { return error };
        let session = stream.get_ref().1;
        let is_first = self.byte_counts.read() == 0 && session.tls13_tickets_received() == 0;
        if is_first
            && session.protocol_version() == Some(ProtocolVersion::TLSv1_3)
            && alerts::of_io(&error).is_some_and(alerts::refuses_the_client)
        {
            self.byte_counts.nothing_was_received();
        }
        if error.kind() == io::ErrorKind::UnexpectedEof {
            return io::Error::new(io::ErrorKind::UnexpectedEof, "it was cut off without TLS's word that it ends");
        }
        error
    }
}

/// What has happened on a connection between two requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdleState {
    Silent,
    HasNews,
    Closed,
}

/// A server may have something to say about TLS itself while a connection rests, but not without end.
const MOST_READS_IN_REST: usize = 64;

/// What was waiting on a TLS connection that should be silent.
enum Waiting {
    /// Something that nobody asked for.
    Data,
    End,
    Refused(rustls::Error),
}

/// Takes in what TLS has to say about itself, such as session tickets, which may come at any time.
fn take_waiting(stream: &mut TlsStream<Transport>) -> Result<(), Waiting> {
    let (transport, session) = stream.get_mut();
    for _ in 0..MOST_READS_IN_REST {
        // It may have been taken in with the end of the answer before.
        let state = session.process_new_packets().map_err(Waiting::Refused)?;
        if state.plaintext_bytes_to_read() > 0 {
            return Err(Waiting::Data);
        }
        if state.peer_has_closed() {
            return Err(Waiting::End);
        }
        match session.read_tls(&mut Unbuffered(transport)) {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Ok(0) | Err(_) => return Err(Waiting::End),
            Ok(_) => {}
        }
    }
    Err(Waiting::Data)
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
        let came = buffer.filled().get(before..).unwrap_or_default();
        let is_first = socket.byte_counts.read() == 0;
        ByteCounts::count(&socket.byte_counts.read, came.len());
        if is_first && came.starts_with(TLS_ALERT) {
            // It took the request for a piece of TLS, and refused it as such.
            socket.byte_counts.nothing_was_received();
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, alerts::AnsweredInTls)));
        }
        Poll::Ready(result.map_err(|error| socket.judged(error)))
    }
}

impl AsyncWrite for Socket {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let socket = self.get_mut();
        socket.byte_counts.has_begun.store(true, Ordering::Relaxed);
        let result = ready!(match &mut socket.stream {
            Stream::Plain(stream) => Pin::new(stream).poll_write(context, bytes),
            Stream::Tls(stream) => Pin::new(stream).poll_write(context, bytes),
        });
        Poll::Ready(result.map_err(|error| socket.reason_to_close(error)))
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let socket = self.get_mut();
        let result = ready!(match &mut socket.stream {
            Stream::Plain(stream) => Pin::new(stream).poll_flush(context),
            Stream::Tls(stream) => Pin::new(stream).poll_flush(context),
        });
        Poll::Ready(result.map_err(|error| socket.reason_to_close(error)))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.get_mut().stream {
            Stream::Plain(stream) => Pin::new(stream).poll_shutdown(context),
            Stream::Tls(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}

/// A connection that rested for longer is looked at before its next use: an unread FIN means that the server has
/// closed it. After shorter rests, in back-to-back calls, the look costs a system call and is left to the requests
/// that could not be sent again if the connection turned out to be dead.
pub const REST_WITHOUT_A_LOOK: Duration = Duration::from_millis(1);

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::Write;
    use std::net::TcpListener;

    use super::*;
    use crate::rt::lane::driver::Driver;

    /// Reads in one turn whatever it may.
    async fn read_in_a_turn(transport: &mut Transport) -> usize {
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
        // As much as the system takes without anybody reading.
        let fill = || {
            let (mut theirs, _) = listener.accept().expect("accepted");
            theirs.set_nonblocking(true).expect("nonblocking");
            let mut written = 0;
            while let Ok(bytes) = theirs.write(&[0; 16 << 10]) {
                written += bytes;
            }
            assert!(written > 2 * BYTES_IN_A_TURN, "{written} bytes");
            theirs
        };
        let mut driver = Driver::new().expect("a driver");
        let on_a_lane = async {
            let mut transport = Transport::from(LaneSocket::connect_tcp(address).await.expect("connected"));
            let _theirs = fill();
            read_in_a_turn(&mut transport).await
        };
        let on_a_runtime = async {
            let mut transport = Transport::from(TcpStream::connect(address).await.expect("connected"));
            let _theirs = fill();
            read_in_a_turn(&mut transport).await
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().expect("a runtime");
        for read in [driver.block_on(|| on_a_lane, &mut |_| {}), runtime.block_on(on_a_runtime)] {
            assert!(read <= BYTES_IN_A_TURN + (16 << 10), "{read} bytes");
        }
    }
}
