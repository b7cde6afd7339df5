//! One HTTP/1.1 connection, driven by the task that uses it. It tracks whether any byte of a request was written,
//! because that decides whether the request may be sent to another endpoint.

use std::io;
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Instant;

use bytes::{Buf, Bytes, BytesMut};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_util::io::poll_read_buf;

use super::head::Head;
use super::{ConnectionError, head};
use crate::common::error::{Error, Result};
use crate::net::cluster_id::ClusterId;
use crate::net::dns::addresses::Route;
use crate::net::extra_headers::ExtraHeaders;
use crate::net::message::{Request, Target};
use crate::net::permits::Permit;
use crate::net::proxy::Via;
use crate::net::socket::{MAX_UNCHECKED_IDLE, Socket, Stream};
use crate::net::transport::ByteCounts;
use crate::net::url::Origin;
use crate::rt::clock;

/// Limits the bytes read until the final head is complete, including all interim (1xx) heads and any excess of a read.
const MAX_BYTES_UNTIL_HEAD: u64 = 1 << 20;

/// A body up to this size is written together with its head, in one system call.
const MAX_INLINE_BODY: usize = 16 << 10;

/// The read size when the length of the data is unknown.
const READ_SIZE: usize = 16 << 10;

/// A smaller read is not worth its system call.
const MIN_READ_SIZE: usize = 4 << 10;

pub struct Connection {
    socket: Socket,
    /// Bytes received but not yet consumed.
    incoming: BytesMut,
    outgoing: Outgoing,
    idle_since: Instant,
    requests: u64,
    permit: Option<Permit>,
    /// The cluster id that a server reported on this connection, and that server's origin.
    cluster: Option<(ClusterId, Arc<Origin>)>,
    /// Whether the last response was read exactly to its end, which leaves any excess bytes undetected in the socket.
    may_have_unread_bytes: bool,
}

/// The request being written.
#[derive(Default)]
struct Outgoing {
    /// The head, followed by the body if that is small.
    buffer: Vec<u8>,
    written: usize,
    /// The unwritten part of a larger body.
    body: Bytes,
    /// Whether part of the request may still be unwritten or unflushed.
    is_pending: bool,
}

impl Connection {
    pub fn new(stream: Stream) -> Connection {
        Connection {
            socket: Socket::new(stream),
            incoming: BytesMut::new(),
            outgoing: Outgoing::default(),
            idle_since: clock::read(),
            requests: 0,
            permit: None,
            cluster: None,
            may_have_unread_bytes: false,
        }
    }

    /// Holds the request's permit until the connection becomes idle.
    pub fn hold_permit(&mut self, permit: Option<Permit>) {
        self.permit = permit;
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        self.socket.byte_counts()
    }

    /// Whether an earlier request used this connection. Only then can the server have closed it while it was idle.
    pub fn is_reused(&self) -> bool {
        self.requests > 1
    }

    pub fn idle_since(&self) -> Instant {
        self.idle_since
    }

    /// Serializes the request. Nothing is written until `send`.
    pub fn prepare(
        &mut self,
        request: &Request,
        target: &Target,
        via: Option<&Via>,
        headers: &ExtraHeaders,
    ) -> Result<()> {
        let outgoing = &mut self.outgoing;
        outgoing.buffer.clear();
        write_head(&mut outgoing.buffer, request, target, via, headers)?;
        outgoing.body = Bytes::new();
        match request.body.len() <= MAX_INLINE_BODY {
            true => outgoing.buffer.extend_from_slice(&request.body),
            false => outgoing.body = request.body.clone(),
        }
        (outgoing.written, outgoing.is_pending) = (0, true);
        Ok(())
    }

    /// Sends the prepared request and returns the head of the response.
    pub async fn send(&mut self, may_resend: bool) -> Result<Head, ConnectionError> {
        let may_have_unread_bytes = std::mem::take(&mut self.may_have_unread_bytes);
        let was_idle_long = || clock::now().saturating_duration_since(self.idle_since) > MAX_UNCHECKED_IDLE;
        let may_be_dead = || !may_resend || may_have_unread_bytes || was_idle_long();
        let needs_check = self.requests > 0 && may_be_dead();
        self.requests += 1;
        self.socket.begin_request(needs_check)?;
        let read_before = self.byte_counts().read();
        let mut write_error = None;
        std::future::poll_fn(|context| {
            if write_error.is_none()
                && let Poll::Ready(Err(error)) = self.poll_write(context)
            {
                write_error = Some(error);
            }
            match self.poll_head(context, read_before) {
                Poll::Ready(Ok(head)) => Poll::Ready(Ok(head)),
                // A server that refuses a request responds and then closes. The write may fail before that response is
                // read.
                Poll::Pending if write_error.as_ref().is_none_or(is_closed_by_peer) => Poll::Pending,
                polled => match write_error.take() {
                    Some(error) => Poll::Ready(Err(error.into())),
                    None => polled,
                },
            }
        })
        .await
    }

    fn poll_write(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let Connection { socket, outgoing, .. } = self;
        if !outgoing.is_pending {
            return Poll::Ready(Ok(()));
        }
        let mut socket = Pin::new(socket);
        while let Some(rest) = outgoing.buffer.get(outgoing.written..).filter(|rest| !rest.is_empty()) {
            outgoing.written += nonzero(ready!(socket.as_mut().poll_write(context, rest))?)?;
        }
        while !outgoing.body.is_empty() {
            let written = nonzero(ready!(socket.as_mut().poll_write(context, &outgoing.body))?)?;
            outgoing.body.advance(written);
        }
        ready!(socket.poll_flush(context))?;
        // An empty `Bytes` can still keep a large allocation alive.
        outgoing.body = Bytes::new();
        outgoing.is_pending = false;
        Poll::Ready(Ok(()))
    }

    fn poll_head(&mut self, context: &mut Context<'_>, read_before: u64) -> Poll<Result<Head, ConnectionError>> {
        loop {
            match head::take(&mut self.incoming) {
                Ok(Some(head)) => return Poll::Ready(Ok(head)),
                Ok(None) => {}
                Err(error) => {
                    if matches!(error, ConnectionError::Http2) {
                        self.byte_counts().mark_unsent();
                    }
                    return Poll::Ready(Err(error));
                }
            }
            // An endless series of interim (1xx) heads counts as an oversized head.
            if self.byte_counts().read().saturating_sub(read_before) > MAX_BYTES_UNTIL_HEAD {
                return Poll::Ready(Err(ConnectionError::HeadTooLarge));
            }
            if ready!(self.poll_fill(context))? == 0 {
                let closed = "connection closed before message completed";
                return Poll::Ready(Err(io::Error::new(io::ErrorKind::UnexpectedEof, closed).into()));
            }
        }
    }

    /// Bytes received but not yet consumed.
    pub fn incoming(&mut self) -> &mut BytesMut {
        &mut self.incoming
    }

    /// Reads more bytes into `incoming`. Returns 0 if the server has closed the connection.
    pub async fn read(&mut self) -> io::Result<usize> {
        std::future::poll_fn(|context| {
            self.continue_write(context);
            self.poll_fill(context)
        })
        .await
    }

    /// Like `read`, but reserves no buffer while it waits, for connections that may be silent for hours.
    pub async fn read_streaming(&mut self) -> io::Result<usize> {
        if self.incoming.is_empty() {
            // Free the buffer before the wait.
            self.incoming = BytesMut::new();
        }
        std::future::poll_fn(|context| self.poll_read_via_stack(context)).await
    }

    /// Not inlined, to keep this buffer out of the stack frames of other reads.
    #[inline(never)]
    fn poll_read_via_stack(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        let mut space = [MaybeUninit::uninit(); READ_SIZE];
        let mut buffer = ReadBuf::uninit(&mut space);
        ready!(Pin::new(&mut self.socket).poll_read(context, &mut buffer))?;
        self.incoming.extend_from_slice(buffer.filled());
        Poll::Ready(Ok(buffer.filled().len()))
    }

    /// Reads directly into `buffer`, up to its capacity.
    pub async fn read_into(&mut self, mut buffer: impl bytes::BufMut) -> io::Result<usize> {
        self.may_have_unread_bytes = true;
        std::future::poll_fn(|context| {
            self.continue_write(context);
            poll_read_buf(Pin::new(&mut self.socket), context, &mut buffer)
        })
        .await
    }

    /// Ensures that `incoming` can hold `bytes` bytes in total, including those already received.
    pub fn ensure_capacity(&mut self, bytes: usize) {
        let more = bytes.saturating_sub(self.incoming.len());
        if self.incoming.capacity() >= bytes || self.incoming.try_reclaim(more) {
            return;
        }
        // `reserve` would double the capacity, beyond the size for which a failed allocation may abort the process.
        let mut buffer = BytesMut::with_capacity(bytes);
        buffer.extend_from_slice(&self.incoming);
        self.incoming = buffer;
    }

    /// A server may start to respond before it has the whole request, and need the remainder to finish. It may also
    /// stop reading, so write errors are ignored.
    fn continue_write(&mut self, context: &mut Context<'_>) {
        if self.outgoing.is_pending {
            let _ = self.poll_write(context);
        }
    }

    fn poll_fill(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        // If the buffer is empty, this reclaims all the memory of the last response.
        if self.incoming.is_empty() || self.incoming.capacity() - self.incoming.len() < MIN_READ_SIZE {
            self.ensure_capacity(self.incoming.len() + READ_SIZE);
        }
        poll_read_buf(Pin::new(&mut self.socket), context, &mut self.incoming)
    }

    pub fn route(&self) -> Option<&Route> {
        self.socket.route()
    }

    /// Marks the connection idle after a complete response. Returns whether it can be reused.
    pub fn mark_idle(&mut self) -> bool {
        self.permit = None;
        self.idle_since = clock::now();
        // Unsolicited bytes may have followed the response.
        self.incoming.is_empty() && !self.outgoing.is_pending
    }

    /// Records the cluster id that `origin` reported. The origin is kept because a proxy connection serves several.
    pub fn set_cluster(&mut self, cluster: ClusterId, origin: &Arc<Origin>) {
        self.cluster = Some((cluster, origin.clone()));
    }

    pub fn is_verified_for(&self, cluster: ClusterId, origin: &Arc<Origin>) -> bool {
        self.cluster.as_ref().is_some_and(|(known, known_origin)| {
            *known == cluster && (Arc::ptr_eq(known_origin, origin) || known_origin == origin)
        })
    }
}

/// After these errors a read is certain to end, so it is safe to wait for a response.
fn is_closed_by_peer(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe)
}

fn nonzero(written: usize) -> io::Result<usize> {
    if written == 0 { Err(io::ErrorKind::WriteZero.into()) } else { Ok(written) }
}

// The tests use Unix socket pairs.
#[cfg(test)]
#[cfg(unix)]
#[path = "connection_tests.rs"]
mod tests;

/// The limit of HTTP libraries and proxies. etcd's own limit is lower.
const MAX_TARGET_BYTES: usize = (u16::MAX - 1) as usize;

const USER_AGENT: &str = concat!("\r\nUser-Agent: libetcd_client/", env!("CARGO_PKG_VERSION"));

/// Appends the request's head to `outgoing`. `via` is the forwarding proxy, if any, which needs the absolute URL.
fn write_head(
    outgoing: &mut Vec<u8>,
    request: &Request,
    target: &Target,
    via: Option<&Via>,
    headers: &ExtraHeaders,
) -> Result<()> {
    if target.path_and_query.len() > MAX_TARGET_BYTES {
        let why =
            format!("gives a request that HTTP cannot carry: its target has {} bytes", target.path_and_query.len());
        return Err(Error::invalid_argument("key", why));
    }
    let mut push = |parts: &[&str]| parts.iter().for_each(|part| outgoing.extend_from_slice(part.as_bytes()));
    push(&[request.method.as_str(), " "]);
    if via.is_some() {
        push(&["http://", &target.host_header]);
    }
    push(&[&target.path_and_query, " HTTP/1.1\r\nHost: ", &target.host_header, USER_AGENT]);
    if let Some(content_type) = request.content_type {
        push(&["\r\nContent-Type: ", content_type]);
    }
    headers.iter().for_each(|(name, value)| push(&["\r\n", name, ": ", value]));
    if let Some(traceparent) = &target.traceparent {
        push(&["\r\ntraceparent: ", traceparent]);
    }
    if let Some(credentials) = target.credentials.as_ref().filter(|credentials| !credentials.authorization().is_empty())
    {
        push(&["\r\nAuthorization: ", credentials.authorization()]);
    }
    if let Some(credentials) = via.and_then(|via| via.credentials.as_ref()) {
        push(&["\r\nProxy-Authorization: ", credentials.authorization()]);
    }
    // Some proxies respond with 411 if the length is missing (RFC 9110, 8.6).
    if !request.body.is_empty() || matches!(request.method, http::Method::PUT | http::Method::POST) {
        push(&["\r\nContent-Length: ", &request.body.len().to_string()]);
    }
    push(&["\r\n\r\n"]);
    Ok(())
}
