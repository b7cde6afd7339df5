//! The socket below TLS, with the byte counts that show whether a request was sent.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
#[cfg(unix)]
use tokio::net::UnixStream;

use super::dns::addresses::Route;
#[cfg(feature = "test-simulation")]
use crate::common::simulation;
use crate::ffi::send_queue;
use crate::rt::turn::wake_after_turn;

/// The kernel is asked how far a request has got only while so much may be on its way, since that costs a system call.
pub const LARGE_UPLOAD: u64 = 32 << 10;

/// The traffic of a connection, readable while the connection is in use. reqwest hides its socket, so there a request
/// and the head of a response each count as one byte.
#[derive(Debug, Default)]
pub struct ByteCounts {
    /// Request bytes passed to the kernel, encrypted or not. Excludes bytes that TLS still buffers.
    written: AtomicU64,
    /// How many of those the peer is known to have acknowledged. What the relay of a dialer accepts does not count.
    acknowledged: AtomicU64,
    /// Whether HTTP has started to write its request. Earlier TLS records, such as close_notify, are not counted.
    request_started: AtomicBool,
    /// HTTP bytes received. Excludes TLS's own records, such as session tickets and close_notify.
    read: AtomicU64,
}

impl ByteCounts {
    pub fn written(&self) -> u64 {
        self.written.load(Ordering::Relaxed)
    }

    pub fn acknowledged(&self) -> u64 {
        self.acknowledged.load(Ordering::Relaxed)
    }

    pub fn read(&self) -> u64 {
        self.read.load(Ordering::Relaxed)
    }

    pub fn add_written(&self, bytes: usize) {
        ByteCounts::count(&self.written, bytes);
    }

    pub fn add_read(&self, bytes: usize) {
        ByteCounts::count(&self.read, bytes);
    }

    pub fn set_request_started(&self, has_started: bool) {
        self.request_started.store(has_started, Ordering::Relaxed);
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
    /// None unless the endpoint's host name has led here.
    pub route: Option<Route>,
    /// Whether the application's dialer has set up TLS beyond this socket.
    pub is_secured: bool,
    /// Whether the peer may be a relay on this machine, which accepts bytes also while the server is dead.
    pub is_relayed: bool,
    received: u64,
    is_handshaking: bool,
    is_check_due: bool,
    /// Bytes read and written since the last yield or pending read.
    bytes_since_yield: usize,
}

enum SocketKind {
    Tcp(TcpStream),
    #[cfg(unix)]
    Unix(UnixStream),
    #[cfg(feature = "test-simulation")]
    Simulated(Box<dyn simulation::Socket>),
}

impl From<TcpStream> for Transport {
    fn from(stream: TcpStream) -> Transport {
        Transport::new(SocketKind::Tcp(stream))
    }
}

#[cfg(unix)]
impl From<UnixStream> for Transport {
    fn from(stream: UnixStream) -> Transport {
        Transport::new(SocketKind::Unix(stream))
    }
}

#[cfg(feature = "test-simulation")]
impl From<Box<dyn simulation::Socket>> for Transport {
    fn from(socket: Box<dyn simulation::Socket>) -> Transport {
        Transport::new(SocketKind::Simulated(socket))
    }
}

impl Transport {
    fn new(kind: SocketKind) -> Transport {
        Transport {
            kind,
            byte_counts: Arc::default(),
            route: None,
            is_secured: false,
            is_relayed: false,
            received: 0,
            is_handshaking: false,
            is_check_due: false,
            bytes_since_yield: 0,
        }
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    /// Yields after `MAX_BYTES_PER_POLL`, even if the socket is still ready.
    fn poll_yield(&mut self, context: &mut Context<'_>) -> Poll<()> {
        if self.bytes_since_yield < MAX_BYTES_PER_POLL {
            return Poll::Ready(());
        }
        self.bytes_since_yield = 0;
        // Woken at once, this task could run many times before a call takes what h2 has read, and h2 aborts if it has no
        // memory for another frame.
        wake_after_turn(context);
        Poll::Pending
    }

    /// Brings `ByteCounts::acknowledged` up to date.
    pub fn measure_upload(&self) {
        let counts = &self.byte_counts;
        if counts.written() > counts.acknowledged() + LARGE_UPLOAD && !self.is_relayed {
            counts
                .acknowledged
                .fetch_max(counts.written().saturating_sub(self.unacknowledged() as u64), Ordering::Relaxed);
        }
    }

    fn unacknowledged(&self) -> usize {
        #[cfg(feature = "test-simulation")]
        if let SocketKind::Simulated(socket) = &self.kind {
            return socket.unacknowledged();
        }
        self.socket().map_or(0, |socket| send_queue::length(&socket))
    }

    /// Makes the next reads ask the kernel until it has nothing. tokio learns of input only when it looks at its sockets,
    /// which it does not do between the calls of a lone caller.
    pub fn check_for_input(&mut self) {
        self.is_check_due = true;
    }

    fn poll_socket(&mut self, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        if self.is_check_due {
            match self.read_now(buffer.initialize_unfilled()) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => self.is_check_due = false,
                result => return Poll::Ready(result.map(|length| buffer.advance(length))),
            }
        }
        match &mut self.kind {
            SocketKind::Tcp(stream) => Pin::new(stream).poll_read(context, buffer),
            #[cfg(unix)]
            SocketKind::Unix(stream) => Pin::new(stream).poll_read(context, buffer),
            #[cfg(feature = "test-simulation")]
            SocketKind::Simulated(socket) => Pin::new(socket).poll_read(context, buffer),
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

    /// Checks for input without consuming it. Never blocks.
    pub fn peek(&self) -> io::Result<usize> {
        #[cfg(feature = "test-simulation")]
        if let SocketKind::Simulated(socket) = &self.kind {
            return socket.peek();
        }
        self.socket().ok_or(io::ErrorKind::Unsupported)?.peek(&mut [std::mem::MaybeUninit::uninit()])
    }

    /// Reads from the kernel, whatever the runtime has seen so far. Never blocks.
    pub fn read_now(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        #[cfg(feature = "test-simulation")]
        if let SocketKind::Simulated(socket) = &mut self.kind {
            let mut buffer = ReadBuf::new(buffer);
            return match Pin::new(socket).poll_read(&mut Context::from_waker(std::task::Waker::noop()), &mut buffer) {
                Poll::Ready(result) => result.map(|()| buffer.filled().len()),
                Poll::Pending => Err(io::ErrorKind::WouldBlock.into()),
            };
        }
        let socket = self.socket().ok_or(io::ErrorKind::Unsupported)?;
        io::Read::read(&mut &*socket, buffer)
    }

    /// None in the simulation.
    pub fn socket(&self) -> Option<socket2::SockRef<'_>> {
        match &self.kind {
            SocketKind::Tcp(stream) => Some(socket2::SockRef::from(stream)),
            #[cfg(unix)]
            SocketKind::Unix(stream) => Some(socket2::SockRef::from(stream)),
            #[cfg(feature = "test-simulation")]
            SocketKind::Simulated(_) => None,
        }
    }
}

impl AsyncRead for Transport {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let transport = self.get_mut();
        ready!(transport.poll_yield(context));
        let before = buffer.filled().len();
        let polled = transport.poll_socket(context, buffer);
        let Poll::Ready(result) = polled else {
            transport.bytes_since_yield = 0;
            transport.measure_upload();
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
        let polled = match &mut transport.kind {
            SocketKind::Tcp(stream) => Pin::new(stream).poll_write(context, bytes),
            #[cfg(unix)]
            SocketKind::Unix(stream) => poll_write_without_sigpipe(stream, context, bytes),
            #[cfg(feature = "test-simulation")]
            SocketKind::Simulated(socket) => Pin::new(socket).poll_write(context, bytes),
        };
        let Poll::Ready(result) = polled else {
            transport.measure_upload();
            return Poll::Pending;
        };
        if result.is_err() && transport.is_handshaking {
            return Poll::Ready(Ok(bytes.len()));
        }
        if let Ok(count) = &result {
            transport.bytes_since_yield = transport.bytes_since_yield.saturating_add(*count);
            if transport.byte_counts.request_started.load(Ordering::Relaxed) {
                transport.byte_counts.add_written(*count);
            }
        }
        Poll::Ready(result)
    }

    fn poll_flush(self: Pin<&mut Self>, _context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut self.get_mut().kind {
            SocketKind::Tcp(stream) => Pin::new(stream).poll_shutdown(context),
            #[cfg(unix)]
            SocketKind::Unix(stream) => Pin::new(stream).poll_shutdown(context),
            #[cfg(feature = "test-simulation")]
            SocketKind::Simulated(socket) => Pin::new(socket).poll_shutdown(context),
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

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::Write;
    use std::net::TcpListener;

    use super::*;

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
        let on_a_runtime = async {
            let mut transport = Transport::from(TcpStream::connect(address).await.expect("connected"));
            let _peer = fill();
            read_in_one_poll(&mut transport).await
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().expect("a runtime");
        let read = runtime.block_on(on_a_runtime);
        assert!(read <= MAX_BYTES_PER_POLL + (16 << 10), "{read} bytes");
    }
}
