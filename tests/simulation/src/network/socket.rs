//! A connection: one pipe each way, in which each piece has its time of arrival.

use std::collections::VecDeque;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use bytes::{Buf, Bytes};
use etcd_client::testing::simulation;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::{Direction, Host, NETWORK, Network};
use crate::{machine, trace};

/// What the kernels at both ends hold for one direction. A later message waits behind all of it.
const BUFFER_SIZE: usize = 1 << 20;
/// A slow link delivers a write in pieces of this size.
const SLOW_PIECE: usize = 16 << 10;
/// The congestion window: what one connection may have in the queue of a shared link.
const SHARED_WINDOW: usize = 64 << 10;
/// TCP sends new bytes for this long without an acknowledgement. Then it only repeats the first ones.
const RETRANSMISSION_TIMEOUT: Duration = Duration::from_millis(200);
/// The first bytes of a TLS handshake. The rest is random, and so stays out of the digest.
const TLS_HELLO: &[u8] = &[22, 3];

pub(super) struct Connection {
    /// The host that opened it, and the other.
    ends: [Host; 2],
    /// What each end sends.
    pipes: [Pipe; 2],
}

#[derive(Default)]
struct Pipe {
    pieces: VecDeque<(Duration, Piece)>,
    unread_bytes: usize,
    /// When a slow link has sent all earlier pieces.
    free_at: Duration,
    /// When a timer wakes the writer that waits for a full window. One for each refused write would multiply them.
    window_opens_at: Duration,
    /// The arrival of the first piece that was written while no acknowledgement could come back.
    unacknowledged_from: Option<Duration>,
    /// Nobody will read what is written from now on.
    is_discarding: bool,
    reader: Arc<Waiter>,
    writer: Arc<Waiter>,
}

enum Piece {
    Data(Bytes),
    End,
    Reset,
}

/// The task that polled last, which is the one to wake when a piece arrives.
#[derive(Default)]
struct Waiter(Mutex<Option<Waker>>);

impl Waiter {
    fn wait<T>(&self, context: &Context<'_>) -> Poll<T> {
        *self.0.lock().expect("no panic") = Some(context.waker().clone());
        Poll::Pending
    }
}

impl Wake for Waiter {
    fn wake(self: Arc<Self>) {
        self.0.lock().expect("no panic").take().into_iter().for_each(Waker::wake);
    }
}

impl Pipe {
    fn push(&mut self, arrival: Duration, piece: Piece) {
        if self.is_discarding {
            return;
        }
        match &piece {
            Piece::Data(bytes) => self.unread_bytes += bytes.len(),
            Piece::End | Piece::Reset => self.is_discarding = true,
        }
        let arrival = self.pieces.back().map_or(arrival, |(earlier, _)| arrival.max(*earlier));
        self.pieces.push_back((arrival, piece));
        machine::wake_at(arrival, self.reader.clone().into());
    }

    /// The arrival and the length of each piece that is on its way, the last one first.
    fn in_flight(&self) -> impl Iterator<Item = (Duration, usize)> {
        let pieces = self.pieces.iter().rev().take_while(|(arrival, _)| *arrival > machine::now());
        pieces.map(|(arrival, piece)| (*arrival, if let Piece::Data(bytes) = piece { bytes.len() } else { 0 }))
    }

    /// Loses what has not been read, and all that follows.
    fn discard(&mut self) {
        (self.pieces, self.unread_bytes, self.is_discarding) = (VecDeque::new(), 0, true);
        self.writer.clone().wake();
    }
}

impl Connection {
    fn wake(&self) {
        self.pipes.iter().for_each(|pipe| pipe.reader.clone().wake());
    }

    pub(super) fn reset(&mut self) {
        for pipe in &mut self.pipes {
            pipe.discard();
            pipe.pieces.push_back((machine::now(), Piece::Reset));
        }
        self.wake();
    }

    pub(super) fn silence(&mut self, direction: Direction) {
        (0..2).filter(|end| direction.includes(*end == 0)).for_each(|end| self.pipes[end].discard());
    }
}

impl Network {
    pub(super) fn open_connection(&mut self, from: Host, to: Host) -> [Socket; 2] {
        self.traffic.entry(from).or_default().open += 1;
        self.connections.push(Connection { ends: [from, to], pipes: Default::default() });
        [0, 1].map(|end| Socket { connection: self.connections.len() - 1, end })
    }

    pub(super) fn connections_of(&mut self, host: Host) -> impl Iterator<Item = &mut Connection> {
        self.connections.iter_mut().filter(move |connection| connection.ends.contains(&host))
    }

    /// Lets the connections go on after a condition has been lifted.
    pub(super) fn resume_connections(&mut self) {
        for number in 0..self.connections.len() {
            let ends = self.connections[number].ends;
            for end in 0..2 {
                if self.is_open(ends[1 - end], ends[end]) {
                    self.connections[number].pipes[end].unacknowledged_from = None;
                }
            }
            self.connections[number].wake();
        }
    }

    /// The pipe that `socket` reads, if its first piece has arrived.
    fn readable(&mut self, socket: &Socket) -> Option<&mut Pipe> {
        let ends = self.connections[socket.connection].ends;
        let is_open = self.is_open(ends[1 - socket.end], ends[socket.end]);
        let pipe = &mut self.connections[socket.connection].pipes[1 - socket.end];
        let (arrival, ref piece) = *pipe.pieces.front()?;
        let is_held_back = !matches!(piece, Piece::Reset)
            && pipe.unacknowledged_from.is_some_and(|first| arrival > first + RETRANSMISSION_TIMEOUT);
        (is_open && !is_held_back && arrival <= machine::now()).then_some(pipe)
    }

    fn read(&mut self, socket: &Socket, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        while buffer.remaining() > 0
            && let Some(pipe) = self.readable(socket)
        {
            match &mut pipe.pieces[0].1 {
                Piece::Data(bytes) => {
                    let length = bytes.len().min(buffer.remaining());
                    buffer.put_slice(&bytes[..length]);
                    bytes.advance(length);
                    if bytes.is_empty() {
                        pipe.pieces.pop_front();
                    }
                    pipe.unread_bytes -= length;
                    pipe.writer.clone().wake();
                }
                _ if buffer.filled().len() > before => break,
                Piece::End => return Poll::Ready(Ok(())),
                Piece::Reset => return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into())),
            }
        }
        let length = (buffer.filled().len() - before) as u64;
        if socket.end == 0 {
            self.traffic.entry(self.connections[socket.connection].ends[0]).or_default().bytes_received += length;
        }
        if length > 0 { Poll::Ready(Ok(())) } else { Poll::Pending }
    }

    fn write(&mut self, socket: &Socket, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if self.readable(socket).is_some_and(|pipe| matches!(pipe.pieces[0].1, Piece::Reset)) {
            return Poll::Ready(Err(io::ErrorKind::BrokenPipe.into()));
        }
        let is_shared = self.shared_queue(self.connections[socket.connection].ends, socket.end).is_some();
        let Connection { ends, ref pipes } = self.connections[socket.connection];
        let pipe = &pipes[socket.end];
        if is_shared && pipe.in_flight().map(|(_, length)| length).sum::<usize>() >= SHARED_WINDOW {
            let opens_at = pipe.in_flight().last().map(|(arrival, _)| arrival);
            if let Some(arrival) = opens_at.filter(|arrival| *arrival != pipe.window_opens_at) {
                machine::wake_at(arrival, pipe.writer.clone().into());
                self.connections[socket.connection].pipes[socket.end].window_opens_at = arrival;
            }
            return Poll::Pending;
        }
        let (rate, room) = (self.rate(ends), BUFFER_SIZE - pipes[socket.end].unread_bytes);
        let mut length = bytes.len().min(room).min(rate.map_or(usize::MAX, |_| SLOW_PIECE));
        if length == 0 {
            return if bytes.is_empty() { Poll::Ready(Ok(0)) } else { Poll::Pending };
        }
        let is_hello = bytes.starts_with(TLS_HELLO);
        // TCP may split a write anywhere.
        if !self.latency.is_zero() && !is_hello && self.random.u8(..16) == 0 {
            length = self.random.usize(1..=length);
        }
        trace::add_traffic(socket.connection, if is_hello { TLS_HELLO } else { &bytes[..length] });
        let (cut, delay) = (self.find_cut(ends, socket.end == 0, length), self.delay(ends[0], ends[1]));
        let sending = rate.map_or(Duration::ZERO, |rate| Duration::from_nanos(length as u64 * 1_000_000_000 / rate));
        let mut starts_at = machine::now();
        // Lost bytes fill no window here, so megabytes of them would block a link on which TCP had long stopped sending.
        let is_lost = self.connections[socket.connection].pipes[socket.end].is_discarding;
        if let Some(free_at) = self.shared_queue(ends, socket.end).filter(|_| !is_lost) {
            starts_at = starts_at.max(*free_at);
            *free_at = starts_at + sending;
        }
        let is_acknowledged = self.is_open(ends[1 - socket.end], ends[socket.end]);
        let pipes = &mut self.connections[socket.connection].pipes;
        let pipe = &mut pipes[socket.end];
        pipe.free_at = pipe.free_at.max(starts_at) + sending;
        let arrival = pipe.free_at + delay;
        if !is_acknowledged {
            pipe.unacknowledged_from.get_or_insert(arrival);
        }
        pipe.push(arrival, Piece::Data(Bytes::copy_from_slice(&bytes[..cut.unwrap_or(length)])));
        if cut.is_some() {
            pipes.iter_mut().for_each(|pipe| pipe.push(arrival, Piece::Reset));
        }
        if socket.end == 0 {
            self.traffic.entry(ends[0]).or_default().bytes_sent += length as u64;
        }
        Poll::Ready(Ok(length))
    }

    /// What was written before still arrives.
    fn shut_down(&mut self, socket: &Socket) {
        let [from, to] = self.connections[socket.connection].ends;
        let arrival = machine::now() + self.delay(from, to);
        self.connections[socket.connection].pipes[socket.end].push(arrival, Piece::End);
    }
}

/// One end of a connection. Dropping it closes that end.
#[derive(Debug)]
pub struct Socket {
    connection: usize,
    end: usize,
}

impl Socket {
    /// Connections are numbered in the order in which they were opened.
    pub fn connection(&self) -> usize {
        self.connection
    }

    pub fn peer(&self) -> Host {
        NETWORK.with_borrow(|network| network.connections[self.connection].ends[1 - self.end])
    }

    /// Waits for so many bytes without consuming them. Returns fewer if the connection ends first.
    pub async fn first_bytes(&self, length: usize) -> Vec<u8> {
        let look = |network: &mut Network| {
            let mut bytes = Vec::new();
            for (_, piece) in network.readable(self)?.pieces.iter().take_while(|(at, _)| *at <= machine::now()) {
                let Piece::Data(data) = piece else { return Some(bytes) };
                bytes.extend(data.iter().take(length - bytes.len()));
            }
            (bytes.len() == length).then_some(bytes)
        };
        std::future::poll_fn(|context| {
            NETWORK.with_borrow_mut(|network| {
                look(network).map_or_else(|| self.wait_for_input(network, context), Poll::Ready)
            })
        })
        .await
    }

    fn wait_for_input<T>(&self, network: &Network, context: &Context<'_>) -> Poll<T> {
        network.connections[self.connection].pipes[1 - self.end].reader.wait(context)
    }
}

impl simulation::Socket for Socket {
    fn unacknowledged(&self) -> usize {
        NETWORK.with_borrow(|network| {
            let Connection { ends: [one, other], pipes } = &network.connections[self.connection];
            match network.is_open(*one, *other) && network.is_open(*other, *one) {
                true => pipes[self.end].in_flight().map(|(_, length)| length).sum(),
                false => pipes[self.end].unread_bytes,
            }
        })
    }

    fn peek(&self) -> io::Result<usize> {
        NETWORK.with_borrow_mut(|network| match network.readable(self).map(|pipe| &pipe.pieces[0].1) {
            None => Err(io::ErrorKind::WouldBlock.into()),
            Some(Piece::Data(_)) => Ok(1),
            Some(Piece::End) => Ok(0),
            Some(Piece::Reset) => Err(io::ErrorKind::ConnectionReset.into()),
        })
    }
}

impl AsyncRead for Socket {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        NETWORK.with_borrow_mut(|network| match network.read(&self, buffer) {
            Poll::Pending => self.wait_for_input(network, context),
            ready => ready,
        })
    }
}

impl AsyncWrite for Socket {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        NETWORK.with_borrow_mut(|network| match network.write(&self, bytes) {
            Poll::Pending => network.connections[self.connection].pipes[self.end].writer.wait(context),
            ready => ready,
        })
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        NETWORK.with_borrow_mut(|network| network.shut_down(&self));
        Poll::Ready(Ok(()))
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        NETWORK.with_borrow_mut(|network| {
            network.shut_down(self);
            let connection = &mut network.connections[self.connection];
            connection.pipes[1 - self.end].discard();
            network.traffic.entry(connection.ends[0]).or_default().open -= u64::from(self.end == 0);
        });
    }
}
