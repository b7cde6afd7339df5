//! One connection, driven by whoever uses it. It knows whether a byte of a request has gone out, because that decides whether
//! the request may be sent elsewhere.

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
use super::last_head::LastHead;
use super::{ConnectionError, head, request};
use crate::common::error::Result;
use crate::net::cluster_id::ClusterId;
use crate::net::message::{Request, Target};
use crate::net::proxy::Via;
use crate::net::slots::Slot;
use crate::net::socket::{ByteCounts, REST_WITHOUT_A_LOOK, Socket, Stream};
use crate::net::url::Origin;
use crate::rt::clock;

/// All interim heads (1xx) together, and what a single read brings behind the head.
const MOST_BEFORE_HEAD: u64 = 1 << 20;

/// A body that is not larger goes out with its head, in one system call.
const SENT_AT_ONCE: usize = 16 << 10;

/// How much is read at once where nothing is announced.
const READ_AT_ONCE: usize = 16 << 10;

/// With less room than this a read is not worth its system call.
const LEAST_ROOM: usize = 4 << 10;

pub struct Connection {
    socket: Socket,
    /// What has come and was not taken yet.
    incoming: BytesMut,
    last_head: LastHead,
    outgoing: Outgoing,
    resting_since: Instant,
    requests: u64,
    place: Option<Slot>,
    /// What a server behind it has shown.
    cluster: Option<(ClusterId, Arc<Origin>)>,
    /// Whether the last answer was read to its end and no further, so that what stands behind it is still to be seen.
    ends_unseen: bool,
}

/// A request on its way.
#[derive(Default)]
struct Outgoing {
    /// Its head, and with it a small body.
    beginning: Vec<u8>,
    written: usize,
    /// What is left of a larger body.
    body: Bytes,
    /// Whether something of it may still be here.
    is_under_way: bool,
}

impl Connection {
    pub fn new(stream: Stream) -> Connection {
        Connection {
            socket: Socket::new(stream),
            incoming: BytesMut::new(),
            last_head: LastHead::default(),
            outgoing: Outgoing::default(),
            resting_since: Instant::now(),
            requests: 0,
            place: None,
            cluster: None,
            ends_unseen: false,
        }
    }

    /// Until it rests, its request has this place.
    pub fn hold(&mut self, place: Option<Slot>) {
        self.place = place;
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        self.socket.byte_counts()
    }

    /// Whether an earlier request went over it; only then can it have been closed behind our back.
    pub fn is_reused(&self) -> bool {
        self.requests > 1
    }

    pub fn resting_since(&self) -> Instant {
        self.resting_since
    }

    /// Lays the request out; nothing goes out before `send`.
    pub fn prepare(&mut self, request: &Request, hop: &Target, via: Option<&Via>) -> Result<()> {
        let outgoing = &mut self.outgoing;
        outgoing.beginning.clear();
        request::write_head(&mut outgoing.beginning, request, hop, via)?;
        outgoing.body = Bytes::new();
        match request.body.len() <= SENT_AT_ONCE {
            true => outgoing.beginning.extend_from_slice(&request.body),
            false => outgoing.body = request.body.clone(),
        }
        (outgoing.written, outgoing.is_under_way) = (0, true);
        Ok(())
    }

    /// Sends what was prepared and gives the answer's head.
    pub async fn send(&mut self, may_resend: bool) -> std::result::Result<Head, ConnectionError> {
        let ends_unseen = std::mem::take(&mut self.ends_unseen);
        let has_rested = || clock::now().saturating_duration_since(self.resting_since) > REST_WITHOUT_A_LOOK;
        let may_be_dead = || !may_resend || ends_unseen || has_rested();
        let look = self.requests > 0 && may_be_dead();
        self.requests += 1;
        self.socket.begin_request(look)?;
        let read_before = self.byte_counts().read();
        let mut unwritten = None;
        std::future::poll_fn(|context| {
            if unwritten.is_none()
                && let Poll::Ready(Err(error)) = self.poll_write(context)
            {
                unwritten = Some(error);
            }
            match self.poll_head(context, read_before) {
                Poll::Ready(Ok(head)) => Poll::Ready(Ok(head)),
                // A server that refuses says why, and then closes: the write may meet the closing first.
                Poll::Pending if unwritten.as_ref().is_none_or(is_closing) => Poll::Pending,
                came => match unwritten.take() {
                    Some(error) => Poll::Ready(Err(error.into())),
                    None => came,
                },
            }
        })
        .await
    }

    fn poll_write(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let Connection { socket, outgoing, .. } = self;
        if !outgoing.is_under_way {
            return Poll::Ready(Ok(()));
        }
        let mut socket = Pin::new(socket);
        while let Some(rest) = outgoing.beginning.get(outgoing.written..).filter(|rest| !rest.is_empty()) {
            outgoing.written += some(ready!(socket.as_mut().poll_write(context, rest))?)?;
        }
        while !outgoing.body.is_empty() {
            let written = some(ready!(socket.as_mut().poll_write(context, &outgoing.body))?)?;
            outgoing.body.advance(written);
        }
        ready!(socket.poll_flush(context))?;
        // What is empty may still be a piece of something large.
        outgoing.body = Bytes::new();
        outgoing.is_under_way = false;
        Poll::Ready(Ok(()))
    }

    fn poll_head(
        &mut self,
        context: &mut Context<'_>,
        read_before: u64,
    ) -> Poll<std::result::Result<Head, ConnectionError>> {
        loop {
            match head::take(&mut self.incoming, &mut self.last_head) {
                Ok(Some(head)) => return Poll::Ready(Ok(head)),
                Ok(None) => {}
                Err(broken) => {
                    if matches!(broken, ConnectionError::Http2) {
                        self.byte_counts().nothing_was_received();
                    }
                    return Poll::Ready(Err(broken));
                }
            }
            // One interim head (1xx) after the other is as endless as one head without an end.
            if self.byte_counts().read().saturating_sub(read_before) > MOST_BEFORE_HEAD {
                return Poll::Ready(Err(ConnectionError::EndlessHead));
            }
            if ready!(self.poll_more(context))? == 0 {
                let closed = "connection closed before message completed";
                return Poll::Ready(Err(io::Error::new(io::ErrorKind::UnexpectedEof, closed).into()));
            }
        }
    }

    /// What has come and was not taken yet.
    pub fn incoming(&mut self) -> &mut BytesMut {
        &mut self.incoming
    }

    /// Reads more; 0 at the end of the connection.
    pub async fn read(&mut self) -> io::Result<usize> {
        std::future::poll_fn(|context| {
            self.write_on(context);
            self.poll_more(context)
        })
        .await
    }

    /// The same for a connection that may be silent for hours: it has no memory set aside for what comes.
    pub async fn read_in_rest(&mut self) -> io::Result<usize> {
        if self.incoming.is_empty() {
            // Given back before the wait, not after it.
            (self.incoming, self.last_head) = (BytesMut::new(), LastHead::default());
        }
        std::future::poll_fn(|context| self.poll_by_the_stack(context)).await
    }

    /// Apart, since the stack of other reads need not have this room.
    #[inline(never)]
    fn poll_by_the_stack(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        let mut space = [MaybeUninit::uninit(); READ_AT_ONCE];
        let mut buffer = ReadBuf::uninit(&mut space);
        ready!(Pin::new(&mut self.socket).poll_read(context, &mut buffer))?;
        self.incoming.extend_from_slice(buffer.filled());
        Poll::Ready(Ok(buffer.filled().len()))
    }

    /// Reads straight to where the bytes belong, no more than there is room for.
    pub async fn read_into(&mut self, mut room: impl bytes::BufMut) -> io::Result<usize> {
        self.ends_unseen = true;
        std::future::poll_fn(|context| {
            self.write_on(context);
            poll_read_buf(Pin::new(&mut self.socket), context, &mut room)
        })
        .await
    }

    /// Makes room for so many bytes in one piece, those that have come already among them.
    pub fn make_room(&mut self, bytes: usize) {
        let more = bytes.saturating_sub(self.incoming.len());
        if self.incoming.capacity() >= bytes || self.incoming.try_reclaim(more) {
            return;
        }
        // By itself it would double, and be larger in the end than what a lack of memory may end the process for.
        let mut room = BytesMut::with_capacity(bytes);
        room.extend_from_slice(&self.incoming);
        self.incoming = room;
    }

    /// A server may answer before it has the whole request, and need the rest to go on. That it does not take it is no news.
    fn write_on(&mut self, context: &mut Context<'_>) {
        if self.outgoing.is_under_way {
            let _ = self.poll_write(context);
        }
    }

    fn poll_more(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        // Where nothing waits in it, the memory of the last answer is used again as a whole.
        if self.incoming.is_empty() || self.incoming.capacity() - self.incoming.len() < LEAST_ROOM {
            self.make_room(self.incoming.len() + READ_AT_ONCE);
        }
        poll_read_buf(Pin::new(&mut self.socket), context, &mut self.incoming)
    }

    /// After the answer has been read to its end: may the connection carry another request?
    pub fn rest(&mut self) -> bool {
        self.place = None;
        self.resting_since = clock::now();
        // What nobody asked for may have come behind the answer.
        self.incoming.is_empty() && !self.outgoing.is_under_way
    }

    /// The server of `origin` has shown to which cluster it belongs. A proxy leads to several origins.
    pub fn belongs_to(&mut self, cluster: ClusterId, origin: &Arc<Origin>) {
        self.cluster = Some((cluster, origin.clone()));
    }

    pub fn is_known_of(&self, cluster: ClusterId, origin: &Arc<Origin>) -> bool {
        self.cluster.as_ref().is_some_and(|(known, at)| *known == cluster && (Arc::ptr_eq(at, origin) || at == origin))
    }
}

/// Then there is an end to what can be read, and it is not waited for in vain.
fn is_closing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe)
}

fn some(written: usize) -> io::Result<usize> {
    if written == 0 { Err(io::ErrorKind::WriteZero.into()) } else { Ok(written) }
}

// They speak through pairs of Unix sockets.
#[cfg(test)]
#[cfg(unix)]
#[path = "connection_tests.rs"]
mod tests;
