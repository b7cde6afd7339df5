//! The socket as h2 sees it. It has buffers, because h2 would make a system call for each frame.
//!
//! h2 never hears of a failure, and only finds the socket pending. It would keep no more than the error's text, and forget
//! a GOAWAY before it. The task takes the failure, and drops h2.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use tokio::io::{AsyncRead, AsyncWrite, BufReader, BufWriter, ReadBuf};

use crate::common::mutex::Mutex;
use crate::net::grpc::error::{ClosedBeforeSettings, ConnectionError};
use crate::net::socket::Socket;
use crate::rt::clock;

/// The size of the buffer each way. It holds several frames of the largest size.
const BUFFER_SIZE: usize = 64 << 10;

/// The frame that answers the ping by which gRPC for Go measures the bandwidth. It sends the next with the next request, so
/// a prompt answer would double the packets of a lone call. Nothing fails while this one is unanswered.
const BANDWIDTH_PONG: &[u8] = &[0, 0, 8, 6, 1, 0, 0, 0, 0, 2, 4, 16, 16, 9, 14, 7, 7];

/// After this time, that frame leaves with the next one.
const PONG_DELAY: Duration = Duration::from_millis(10);

#[derive(Clone)]
pub(super) struct Wire(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    /// None once it is closed.
    socket: Option<BufReader<BufWriter<Socket>>>,
    /// Whether a write has had to wait since the turn began.
    is_backed_up: bool,
    /// A server sends its refusal and then closes, but a write may see the close first. So only the read then ends the
    /// connection, and what is written meanwhile is discarded.
    closed_for_writing: Option<io::Error>,
    failure: Option<ConnectionError>,
    /// Whether h2 has flushed since its last write, which it does only between frames.
    is_between_frames: bool,
    /// Set while `BANDWIDTH_PONG` is held back.
    pong_due_at: Option<Instant>,
}

impl Wire {
    pub fn new(socket: Socket) -> Wire {
        let socket = Some(BufReader::with_capacity(BUFFER_SIZE, BufWriter::with_capacity(BUFFER_SIZE, socket)));
        Wire(Arc::new(Mutex::new(State { socket, ..State::default() })))
    }

    /// See `Transport::check_for_input`. h2 reads before it writes, so no request leaves on a connection that has ended.
    pub fn check_for_input(&self) {
        if let Some(socket) = &mut self.0.lock().socket {
            socket.get_mut().get_mut().transport().check_for_input();
        }
    }

    /// Whether the kernel holds bytes that have not been read.
    pub fn has_input(&self) -> bool {
        let socket = &mut self.0.lock().socket;
        socket.as_mut().is_some_and(|socket| matches!(socket.get_mut().get_mut().transport().peek(), Ok(1..)))
    }

    pub fn measure_upload(&self) {
        if let Some(socket) = &mut self.0.lock().socket {
            socket.get_mut().get_mut().transport().measure_upload();
        }
    }

    /// Call this before h2 is polled.
    pub fn begin_turn(&self) {
        self.0.lock().is_backed_up = false;
    }

    /// Call this after h2 was polled. It sends all that h2 has written.
    pub fn send(&self, context: &mut Context<'_>) {
        _ = self.0.lock().poll_writing((), |socket| socket.poll_flush(context));
    }

    pub fn is_backed_up(&self) -> bool {
        self.0.lock().is_backed_up
    }

    pub fn take_failure(&self) -> Option<ConnectionError> {
        self.0.lock().failure.take()
    }

    /// Discards what has not been sent.
    pub fn close(&self) {
        self.0.lock().socket = None;
    }
}

impl State {
    fn fail<T>(&mut self, failure: ConnectionError) -> Poll<T> {
        self.failure = Some(failure);
        Poll::Pending
    }

    fn open_socket(&mut self) -> Option<&mut BufReader<BufWriter<Socket>>> {
        self.socket.as_mut().filter(|_| self.failure.is_none())
    }

    /// `discarded` is the result if nothing can be written any more.
    fn poll_writing<T>(
        &mut self,
        discarded: T,
        write: impl FnOnce(Pin<&mut BufWriter<Socket>>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if self.closed_for_writing.is_some() {
            return Poll::Ready(Ok(discarded));
        }
        let Some(socket) = self.open_socket() else { return Poll::Pending };
        let polled = write(Pin::new(socket.get_mut()));
        self.is_backed_up |= polled.is_pending();
        match ready!(polled) {
            Ok(written) => Poll::Ready(Ok(written)),
            Err(error) if matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe) => {
                self.closed_for_writing = Some(error);
                Poll::Ready(Ok(discarded))
            }
            Err(error) => self.fail(error.into()),
        }
    }
}

impl AsyncRead for Wire {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        let Some(socket) = state.open_socket() else { return Poll::Pending };
        let is_first = socket.get_ref().get_ref().byte_counts().read() == 0;
        let before = buffer.filled().len();
        let result = ready!(Pin::new(socket).poll_read(context, buffer));
        let failure = match (result, buffer.filled().get(before..).unwrap_or_default()) {
            (Err(error), _) => error.into(),
            (Ok(()), []) if is_first => io::Error::new(io::ErrorKind::UnexpectedEof, ClosedBeforeSettings).into(),
            (Ok(()), []) => ConnectionError::closed(),
            (Ok(()), received) if is_first && received.starts_with(b"HTTP/1.") => {
                return state.fail(ConnectionError::HttpOnly { is_not_found: false });
            }
            (Ok(()), _) => return Poll::Ready(Ok(())),
        };
        // The first error caused the others.
        let failure = state.closed_for_writing.take().map_or(failure, ConnectionError::from);
        state.fail(failure)
    }
}

impl AsyncWrite for Wire {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let mut state = self.0.lock();
        if state.is_between_frames && bytes == BANDWIDTH_PONG && state.pong_due_at.is_none() {
            state.pong_due_at = Some(clock::now() + PONG_DELAY);
            return Poll::Ready(Ok(bytes.len()));
        }
        if state.is_between_frames && state.pong_due_at.is_some_and(|due_at| clock::now() >= due_at) {
            // The buffer takes so few bytes whole, or not at all.
            ready!(state.poll_writing(0, |socket| socket.poll_write(context, BANDWIDTH_PONG)))?;
            state.pong_due_at = None;
        }
        state.is_between_frames = false;
        state.poll_writing(bytes.len(), |socket| socket.poll_write(context, bytes))
    }

    /// `Wire::send` flushes the socket.
    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.lock().is_between_frames = true;
        Poll::Ready(Ok(()))
    }

    /// `Wire::close` does that.
    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
