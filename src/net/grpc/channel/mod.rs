//! A connection that calls share, without a thread of its own.
//!
//! A call queues its request. One waiting call is the *reader*: it waits for the socket, reads for all, and wakes the
//! calls whose responses have arrived. When it leaves, another call becomes the reader. No call holds a lock or the
//! socket while it waits, so any call can replace a reader whose thread is stuck. Between calls, `net/idle.rs`
//! has the channel read.
//!
//! Main types: `Channel`, `Sharing` (who runs its calls), `Availability` (whether a new call should use it) and
//! `Watchdog` (gives up a connection that owes a response and sends no byte, not even to a PING).
//!
//! Start reading at `Channel`, where calls come and go. `io.rs` decides which call reads and writes.

mod io;

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use self::io::BufferedSocket;
use super::connection::Connection;
use super::error::ConnectionError;
use super::request::Authority;
use super::stream::Stream;
use crate::common::mutex::{Mutex, MutexGuard};
use crate::net::cluster_id::SharedClusterId;
use crate::net::deadline::{MAX_WAIT, MIN_RETRY_TIME};
use crate::net::dns::addresses::Route;
use crate::net::socket::{MAX_UNCHECKED_IDLE, Socket};
use crate::net::transport::ByteCounts;
use crate::rt::clock::Sleep;
use crate::rt::{clock, lane};

/// New calls avoid a connection that has sent its waiting calls nothing for a round trip and this long. It is below
/// `MIN_RETRY_TIME`, so that a second attempt does not use the connection that may have lost the first.
const MAX_SILENCE: Duration = Duration::from_millis(200);
const _: () = assert!(MAX_SILENCE.as_millis() < MIN_RETRY_TIME.as_millis());

/// A call that gives up after a round trip and this much silence retires the connection.
const MAX_SILENCE_AT_CANCEL: Duration = Duration::from_millis(20);

/// A longer handshake has probably waited for a frozen member or a stopped process. Taken as the round trip, it would hide
/// the silence of a dead connection for as long. On a link that is really slower, the first response raises the estimate.
const MAX_FIRST_ROUND_TRIP: Duration = Duration::from_secs(1);

/// One slow response raises the estimate of the round trip by this much, beyond doubling it.
const ROUND_TRIP_STEP: Duration = Duration::from_millis(10);

/// The socket never blocks, so a thread that holds it for this long has been stopped.
const MAX_SOCKET_USE: Duration = Duration::from_millis(50);

/// How many reads may look for the end of an idle connection behind its other input.
const IDLE_CHECKS: u8 = 4;

/// Who runs the calls of a channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// The application's threads, any of which may be stuck.
    Threads,
    /// The tasks of one runtime.
    Tasks,
    /// One task, which need not wait for all of its calls at once.
    OneTask,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Availability {
    Free,
    /// The call would delay this many others, or be delayed by them.
    Busy(usize),
    /// It takes no call now, but may later.
    Unavailable,
    Retired,
}

pub struct Channel {
    state: Mutex<State>,
    sharing: Sharing,
    byte_counts: Arc<ByteCounts>,
    /// The cluster that the server has been checked against.
    pub cluster: SharedClusterId,
    /// Lets the first writes of a client share one question for that.
    pub asking_for_cluster: tokio::sync::Mutex<()>,
    /// None if the endpoint is no host name.
    pub route: Option<Route>,
    pub opened_at: Instant,
}

struct State {
    connection: Connection,
    /// None while a call reads or writes, and after the last call has left a retired connection.
    socket: Option<Box<BufferedSocket>>,
    /// When a call last took the socket.
    used_at: Instant,
    /// The stream whose call waits for the socket.
    reader: Option<u32>,
    /// When bytes last arrived, or else when the connection was opened.
    heard_at: Instant,
    /// Since when the server has owed a response and sent nothing.
    silent_since: Option<Instant>,
    /// While it is positive, the socket is checked for a close before anything is written.
    checks_left: u8,
    /// Whether a call was cancelled after the last write. The last call to leave then writes once more.
    has_unsent_cancel: bool,
    /// A moving average of the time from a request to its response.
    response_time: Duration,
    /// Follows a quicker response at once, and slower ones step by step.
    round_trip: Duration,
    watchdog: Watchdog,
}

type Locked<'a> = MutexGuard<'a, State>;

/// A stream that has left its channel.
pub struct Removed {
    pub stream: Box<Stream>,
    /// Whether the server may have acted on the request, or may still do so.
    pub may_be_processed: bool,
}

impl Channel {
    /// Starts HTTP/2 on a connection. Sends nothing yet.
    pub fn new(socket: Socket, authority: Authority, sharing: Sharing) -> Arc<Channel> {
        let (byte_counts, route) = (socket.byte_counts().clone(), socket.route().cloned());
        let state = State {
            connection: Connection::new(authority),
            socket: Some(Box::new(BufferedSocket::new(socket))),
            used_at: clock::now(),
            reader: None,
            heard_at: clock::now(),
            silent_since: None,
            checks_left: 0,
            has_unsent_cancel: false,
            response_time: Duration::ZERO,
            round_trip: Duration::ZERO,
            watchdog: Watchdog::default(),
        };
        Arc::new(Channel {
            state: Mutex::new(state),
            sharing,
            byte_counts,
            cluster: SharedClusterId::default(),
            asking_for_cluster: Default::default(),
            route,
            opened_at: clock::read(),
        })
    }

    /// Waits for the server's settings, because the kernel of a member that hangs still accepts connections. Only the
    /// owner of a new channel may call this.
    pub async fn exchange_settings(&self) -> Result<(), ConnectionError> {
        let started = clock::read();
        std::future::poll_fn(|context| {
            let State { connection, socket: Some(socket), .. } = &mut *self.lock() else { return Poll::Ready(Ok(())) };
            // A server may allow no stream at first (RFC 9113, 6.5.2).
            while !connection.has_settings() || connection.is_full() {
                connection.write(&mut socket.outgoing, 0, started);
                socket.send(context);
                if !socket.receive(context)? {
                    return Poll::Pending;
                }
                let length = connection.receive(&socket.incoming, started);
                socket.consume(length);
                connection.failure().cloned().map_or(Ok(()), Err)?;
            }
            Poll::Ready(Ok::<(), ConnectionError>(()))
        })
        .await?;
        let now = clock::read();
        let mut state = self.lock();
        state.used_at = now;
        state.heard_at = now;
        state.round_trip = now.saturating_duration_since(started).min(MAX_FIRST_ROUND_TRIP);
        Ok(())
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.byte_counts
    }

    pub fn sharing(&self) -> Sharing {
        self.sharing
    }

    pub fn availability(&self, is_large_request: bool, now: Instant) -> Availability {
        let state = self.lock();
        let (counts, is_silent) = (state.connection.counts(), state.is_silent_for(MAX_SILENCE, now));
        if state.connection.is_retired() || (counts.waiting == 0 && (is_silent || state.connection.is_full())) {
            Availability::Retired
        } else if state.connection.is_full() || state.is_socket_stuck(now) {
            Availability::Unavailable
        } else if is_silent || counts.large > 0 || (is_large_request && counts.waiting > 0) {
            Availability::Busy(counts.waiting)
        } else {
            Availability::Free
        }
    }

    /// Since when the server has owed a response, if its silence suggests a dead connection.
    pub fn suspect_since(&self, now: Instant) -> Option<Instant> {
        let state = self.lock();
        let limit = if state.connection.is_retired() { MAX_SILENCE_AT_CANCEL } else { MAX_SILENCE };
        state.silent_since.filter(|_| state.is_silent_for(limit, now))
    }

    /// When bytes last arrived. While they do, the connection is alive, however long a message is.
    pub fn heard_at(&self) -> Instant {
        self.lock().heard_at
    }

    /// Grows while requests reach the server. TCP acknowledges them sooner, but HTTP/2 does so also through a relay.
    pub fn uploaded(&self) -> u64 {
        self.byte_counts.acknowledged().saturating_add(self.lock().connection.granted())
    }

    /// Whether the server has sent a GOAWAY.
    pub fn is_going_away(&self) -> bool {
        self.lock().connection.is_going_away()
    }

    /// Whether it has closed its socket for good.
    pub fn is_closed(&self) -> bool {
        let state = self.lock();
        state.socket.is_none() && state.connection.is_retired()
    }

    /// How many more calls the server takes now.
    pub fn free_streams(&self) -> usize {
        self.lock().connection.free_streams()
    }

    pub fn round_trip(&self) -> Duration {
        self.lock().round_trip
    }

    /// When a call last used it.
    pub fn used_at(&self) -> Instant {
        self.lock().used_at
    }

    /// Queues a request, which is sent when its call is polled or with another one. Returns the id of its stream,
    /// and how long recent calls took.
    pub(super) fn add(&self, stream: Box<Stream>, now: Instant) -> (u32, Duration) {
        let mut state = self.lock();
        let is_first = state.connection.stream_count() == 0;
        let was_idle = now.saturating_duration_since(state.used_at) > MAX_UNCHECKED_IDLE;
        if was_idle || (is_first && !stream.request.effect.may_resend() && state.connection.has_answered()) {
            state.checks_left = IDLE_CHECKS;
        }
        state.silent_since.get_or_insert(now);
        (state.connection.add(stream), state.response_time)
    }

    /// Removes a stream, ended or not, and passes its call's duties on.
    pub(super) fn remove(&self, id: u32, started_at: Instant) -> Option<Removed> {
        let mut state = self.lock();
        let stream = state.connection.remove(id)?;
        let may_be_processed = match (&stream.ending, stream.started_at_byte) {
            (_, None) => false,
            _ if stream.has_head => true,
            (Some(Err(ConnectionError::NotTaken(_) | ConnectionError::HttpOnly { .. })), _) => false,
            (_, Some(start)) => state.connection.failure().is_none() || self.byte_counts.written() > start,
        };
        let is_cancelled = stream.ending.is_none() && !(stream.request.is_streaming && stream.has_head);
        if is_cancelled && self.sharing != Sharing::OneTask {
            // The connection may be dead, or megabytes that nobody wants may be on their way.
            if stream.is_large || state.is_silent_for(MAX_SILENCE_AT_CANCEL, clock::now()) {
                state.connection.retire();
            }
        } else if may_be_processed && !state.connection.is_response_owed() {
            state.silent_since = None;
        }
        if stream.has_head && !stream.request.is_streaming {
            // The last use of the socket saves a reading of the clock.
            let response_time = state.used_at.saturating_duration_since(started_at);
            state.response_time = (state.response_time + response_time) / 2;
            state.round_trip = response_time.min(2 * state.round_trip + ROUND_TRIP_STEP);
        }
        state.reader.take_if(|reader| *reader == id);
        state.has_unsent_cancel |= is_cancelled;
        self.leave(state, is_cancelled);
        Some(Removed { stream, may_be_processed })
    }

    /// Takes no more calls, and closes when those that it has have left.
    pub(super) fn retire(&self) {
        let mut state = self.lock();
        state.connection.retire();
        self.leave(state, false);
    }

    /// Reads or changes the state of the connection.
    pub(super) fn with_connection<T>(&self, access: impl FnOnce(&mut Connection) -> T) -> T {
        access(&mut self.lock().connection)
    }

    fn lock(&self) -> Locked<'_> {
        self.state.lock()
    }
}

impl State {
    fn is_silent_for(&self, limit: Duration, now: Instant) -> bool {
        self.silent_since.is_some_and(|since| now.saturating_duration_since(since) >= limit + self.round_trip)
    }

    fn is_socket_stuck(&self, now: Instant) -> bool {
        self.socket.is_none() && now.saturating_duration_since(self.used_at) >= MAX_SOCKET_USE
    }
}

/// Releases the lock, then wakes the calls that have news, so that they do not wait for it.
fn unlock(mut state: Locked<'_>) {
    if !state.connection.to_wake.is_empty() {
        let wakers = std::mem::take(&mut state.connection.to_wake);
        drop(state);
        lane::wake_together(wakers);
    }
}

/// Silence is counted in ticks, so that a stall of this process counts as one at most.
const TICK: Duration = Duration::from_millis(2500);

/// etcd closes a connection whose PINGs are less than 5 s apart (`--grpc-keepalive-min-time`).
const TICKS_BEFORE_PING: u64 = 2;
const TICKS_IN_ALL: u64 = 4;

/// The least time for which a connection may be silent.
pub const SILENCE_LIMIT: Duration = TICK.saturating_mul(TICKS_IN_ALL as u32);

/// A PING waits behind what was written before it, so each such amount earns another tick.
const UPLOAD_PER_TICK: u64 = 64 << 10;

/// A server goes on with a costly request whose connection is gone, so a repeat would only add to its overload.
const TICKS_FOR_COSTLY: u64 = (MAX_WAIT.as_millis() / TICK.as_millis()) as u64;

pub enum Verdict {
    Ping,
    GiveUp,
}

#[derive(Default)]
pub struct Watchdog {
    timer: Option<Sleep>,
    /// The ticks since bytes arrived. The first of them may have come at once.
    ticks: u64,
}

impl Watchdog {
    /// Records that bytes have arrived.
    pub fn reset(&mut self) {
        self.ticks = 0;
    }

    /// Call this while a response is owed, after a read has found nothing.
    pub fn poll(&mut self, connection: &Connection, context: &mut Context<'_>) -> Poll<Verdict> {
        loop {
            let now = clock::now();
            let timer = self.timer.get_or_insert_with(|| clock::sleep_until(now + TICK));
            // A timer that has expired while nothing was owed would report a stall if it were polled.
            if now < timer.at() {
                ready!(Pin::new(timer).poll(context));
            }
            let whole_ticks = self.ticks;
            (self.timer, self.ticks) = (None, whole_ticks + 1);
            if whole_ticks == TICKS_BEFORE_PING {
                return Poll::Ready(Verdict::Ping);
            }
            if whole_ticks > TICKS_BEFORE_PING && whole_ticks >= ticks_allowed(connection) {
                return Poll::Ready(Verdict::GiveUp);
            }
        }
    }
}

fn ticks_allowed(connection: &Connection) -> u64 {
    let upload: u64 = connection.unanswered().map(|stream| stream.sent_bytes).sum();
    let is_costly = connection.unanswered().any(|stream| stream.request.is_costly);
    upload / UPLOAD_PER_TICK + if is_costly { TICKS_FOR_COSTLY } else { TICKS_IN_ALL }
}
