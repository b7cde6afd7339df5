//! A connection on hyper, over a socket of ours, which counts the bytes that leave. The call that uses it also drives
//! it, so nothing is written after the call has ended.

use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker, ready};

use bytes::Bytes;
use http::response::Parts;
use hyper::body::{Body as _, Incoming};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use reqwest::Body;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, ReadBuf};
use tokio::task::coop::unconstrained;

use super::error::ConnectionError;
use super::headers::MAX_HEAD_BYTES;
use super::outgoing::Outgoing;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::net::socket::Socket;

/// An endless series of interim (1xx) heads counts as an oversized head.
const MAX_BYTES_UNTIL_HEAD: u64 = 1 << 20;

/// A request up to this size is joined into one write, since our sockets have no vectored ones.
const MAX_JOINED_WRITE: usize = 16 << 10;

/// hyper doubles its buffer when a read fills it. This keeps it below the size for which a failed allocation may abort.
const MAX_READ: u64 = memory::LARGE as u64 / 2 - 1;

pub struct OnHyper {
    sender: Option<http1::SendRequest<Body>>,
    driver: Driver,
    /// That of the current response.
    body: Option<Incoming>,
}

struct Driver {
    /// None after the connection has ended.
    connection: Option<Box<http1::Connection<TokioIo<Io>, Body>>>,
    shared: Arc<Shared>,
    /// Sets `Shared::is_woken`.
    waker: Waker,
}

struct Shared {
    state: Mutex<State>,
    /// hyper's two halves wake each other. Passing that on would cost a poll of the whole call each time.
    is_woken: AtomicBool,
}

struct State {
    socket: Socket,
    /// That of the call, which only the socket gets.
    waker: Waker,
    phase: Phase,
    /// It says more than what hyper makes of it.
    failure: Option<ConnectionError>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// Nothing is read yet, so that what a server of another protocol says first is taken for its response.
    Unwritten,
    /// With the number of bytes received.
    Head(u64),
    Body,
}

impl OnHyper {
    pub async fn new(socket: Socket) -> OnHyper {
        let state = State { socket, waker: Waker::noop().clone(), phase: Phase::Unwritten, failure: None };
        let shared = Arc::new(Shared { state: Mutex::new(state), is_woken: AtomicBool::new(false) });
        let mut builder = http1::Builder::new();
        builder.max_header_size(MAX_HEAD_BYTES).max_buf_size(MAX_HEAD_BYTES).writev(true);
        builder.title_case_headers(true).allow_obsolete_multiline_headers_in_responses(true);
        let (sender, connection) = builder.handshake(TokioIo::new(Io(shared.clone()))).await.ok().unzip();
        let driver = Driver { connection: connection.map(Box::new), waker: shared.clone().into(), shared };
        OnHyper { sender, driver, body: None }
    }

    pub async fn send(&mut self, outgoing: &Outgoing<'_>, may_be_closed: bool) -> Result<Parts, ConnectionError> {
        let OnHyper { sender: Some(sender), driver, body } = self else { return Err(ConnectionError::closed()) };
        {
            let mut state = driver.shared.state.lock();
            state.socket.begin_request(may_be_closed).map_err(ConnectionError::Socket)?;
            state.phase = Phase::Unwritten;
        }
        let mut responding = pin!(sender.send_request(request(outgoing).map_err(ConnectionError::invalid_request)?));
        let response =
            std::future::poll_fn(|call| driver.poll(call, |context| responding.as_mut().poll(context))).await;
        let (head, incoming) = response.map_err(|error| driver.explain(&error))?.into_parts();
        (driver.shared.state.lock().phase, *body) = (Phase::Body, Some(incoming));
        Ok(head)
    }

    pub fn is_ready(&self) -> bool {
        self.sender.as_ref().is_some_and(http1::SendRequest::is_ready)
    }

    pub fn announced_length(&self) -> Option<u64> {
        self.body.as_ref().map(|body| body.size_hint().lower())
    }

    pub fn poll_piece(&mut self, call: &mut Context<'_>) -> Poll<Result<Option<Bytes>, ConnectionError>> {
        while let Some(body) = &mut self.body {
            let polled = self.driver.poll(call, |context| Pin::new(&mut *body).poll_frame(context));
            let Some(frame) = ready!(polled) else { break };
            if let Ok(piece) = frame.map_err(|error| self.driver.explain(&error))?.into_data() {
                return Poll::Ready(Ok(Some(piece)));
            }
        }
        self.body = None;
        Poll::Ready(Ok(None))
    }
}

fn request(outgoing: &Outgoing<'_>) -> http::Result<http::Request<Body>> {
    let (target, mut request) = (outgoing.target, http::Request::new(outgoing.request.body.clone().into()));
    *request.method_mut() = outgoing.request.method.clone();
    *request.uri_mut() = match outgoing.via {
        Some(_) => format!("http://{}{}", target.host_header, target.path_and_query).try_into()?,
        None => target.path_and_query.parse()?,
    };
    *request.headers_mut() = outgoing.headers()?;
    Ok(request)
}

impl Driver {
    /// Drives the connection until `wanted` is ready, or the socket has to wait.
    fn poll<T>(&mut self, call: &Context<'_>, mut wanted: impl FnMut(&mut Context<'_>) -> Poll<T>) -> Poll<T> {
        let driving = std::future::poll_fn(|context| {
            loop {
                if let Poll::Ready(output) = wanted(context) {
                    return Poll::Ready(output);
                }
                self.shared.state.lock().waker.clone_from(call.waker());
                self.shared.is_woken.store(false, Ordering::Relaxed);
                self.connection.take_if(|connection| Pin::new(connection).poll(context).is_ready());
                if !self.shared.is_woken.load(Ordering::Relaxed) {
                    return Poll::Pending;
                }
            }
        });
        // Once a task's budget is spent, tokio would use our waker later, when nobody looks. The socket yields by itself.
        pin!(unconstrained(driving)).poll(&mut Context::from_waker(&self.waker))
    }

    fn explain(&self, error: &hyper::Error) -> ConnectionError {
        self.shared.state.lock().failure.take().unwrap_or_else(|| ConnectionError::of(error))
    }
}

impl Wake for Shared {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        self.is_woken.store(true, Ordering::Relaxed);
    }
}

/// The socket as hyper sees it.
struct Io(Arc<Shared>);

impl State {
    fn fail(&mut self, failure: ConnectionError) -> io::Error {
        self.failure.get_or_insert(failure);
        io::ErrorKind::Other.into()
    }

    /// A server that refuses a request responds and then closes. A write may fail before that response is read, but
    /// the read is then certain to end.
    fn poll_writing<T>(
        &mut self,
        write: impl FnOnce(Pin<&mut Socket>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if self.failure.is_some() {
            return Poll::Pending;
        }
        match ready!(write(Pin::new(&mut self.socket), &mut Context::from_waker(&self.waker))) {
            Err(error) if matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe) => {
                self.failure = Some(ConnectionError::Socket(error));
                Poll::Pending
            }
            result => Poll::Ready(result.map_err(|error| self.fail(ConnectionError::Socket(error)))),
        }
    }
}

impl AsyncRead for Io {
    fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.state.lock();
        if state.phase == Phase::Unwritten {
            return Poll::Pending;
        }
        let socket = pin!((&mut state.socket).take(MAX_READ));
        let read = ready!(socket.poll_read(&mut Context::from_waker(&state.waker), buffer));
        read.map_err(|error| state.fail(ConnectionError::Socket(error)))?;
        match (state.phase, buffer.filled()) {
            // An HTTP/2 server starts with a SETTINGS frame regardless of what it receives.
            (Phase::Head(0), [0, _, _, 4, ..]) => {
                state.socket.byte_counts().mark_unsent();
                return Poll::Ready(Err(state.fail(ConnectionError::Http2)));
            }
            (Phase::Head(MAX_BYTES_UNTIL_HEAD..), _) => {
                return Poll::Ready(Err(state.fail(ConnectionError::HeadTooLarge)));
            }
            (Phase::Head(before), received) => state.phase = Phase::Head(before + received.len() as u64),
            _ => {}
        }
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Io {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let mut state = self.0.state.lock();
        if state.phase == Phase::Unwritten {
            state.phase = Phase::Head(0);
            context.waker().wake_by_ref();
        }
        state.poll_writing(|socket, context| socket.poll_write(context, bytes))
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        pieces: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        match pieces {
            [head, body] if head.len() + body.len() <= MAX_JOINED_WRITE => {
                self.poll_write(context, &[&**head, body].concat())
            }
            _ => self.poll_write(context, pieces.first().map_or(&[], |first| first)),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.0.state.lock().poll_writing(AsyncWrite::poll_flush)
    }

    /// The socket is closed when it is dropped.
    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
