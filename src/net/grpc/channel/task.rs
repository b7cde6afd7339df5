//! The task of a connection. It drives h2, notes what arrives, and closes the socket when no call needs it any more.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use h2::client::{Builder, Connection, SendRequest};
use h2::{Ping, PingPong, Reason};

use super::watchdog::{SILENCE_LIMIT, Verdict, Watchdog};
use super::wire::Wire;
use super::{MAX_WINDOW, Shared, Sharing, State};
use crate::common::simulation;
use crate::common::simulation::{Branch, reach};
use crate::net::grpc::error::{ConnectionError, describe_go_away};
use crate::net::grpc::upload::Message;
use crate::net::idle::{IDLE_TIMEOUT, has_expired};
use crate::rt::clock;
use crate::rt::clock::Sleep;
use crate::rt::future::BoxFuture;
use crate::rt::turn::turn;

/// The limit for the headers of a response.
const MAX_HEADER_BYTES: u32 = 64 << 10;

/// The memory that h2 may spend on small frames which wait for their stream's owner. A window full of events needs a third.
const SMALL_FRAME_BUDGET: usize = 64 << 20;

/// The size of the frame that answers a ping.
const PONG_LEN: u64 = 17;

/// A request waits for this task for longer only if the runtime stands still. A blocking caller stays for longer than this.
const MAX_QUEUE_TIME: Duration = Duration::from_millis(100);

pub(super) struct Task {
    shared: Arc<Shared>,
    connection: Connection<Wire, Message>,
    /// It has no stream, so it fails only when the connection takes no more.
    spare_sender: SendRequest<Message>,
    ping_pong: Option<PingPong>,
    watchdog: Watchdog,
    idle_timer: Option<Sleep>,
    /// The window that the server has been told.
    window: u32,
    /// How many bytes had arrived at the last look.
    read: u64,
    /// Set during `poll_overdue_calls`.
    turn: Option<BoxFuture<'static, ()>>,
}

impl Task {
    /// Returns when the server allows a stream, which its first settings need not do (RFC 9113, 6.5.2).
    pub async fn shake_hands(shared: Arc<Shared>) -> Result<(SendRequest<Message>, Task), ConnectionError> {
        let window = shared.state.lock().window;
        let (sender, mut connection) = builder(window).handshake(shared.wire.clone()).await.map_err(malformed)?;
        let mut task = Task {
            shared,
            ping_pong: connection.ping_pong(),
            connection,
            spare_sender: sender.clone(),
            watchdog: Watchdog::default(),
            idle_timer: None,
            window,
            read: 0,
            turn: None,
        };
        let settling = std::future::poll_fn(|context| match task.poll_connection(context) {
            Poll::Ready(failure) => Poll::Ready(Err(failure)),
            Poll::Pending if task.connection.max_concurrent_send_streams() > 0 => Poll::Ready(Ok(())),
            Poll::Pending => Poll::Pending,
        });
        settling.await?;
        Ok((sender, task))
    }

    /// Lets h2 read and write. Is ready when the connection has ended.
    fn poll_connection(&mut self, context: &mut Context<'_>) -> Poll<ConnectionError> {
        let wire = &self.shared.wire;
        wire.begin_turn();
        let polled = Pin::new(&mut self.connection).poll(context);
        wire.send(context);
        self.take_news(context);
        let failure = match (self.shared.wire.take_failure(), polled) {
            (Some(failure), _) => failure,
            (None, Poll::Pending) => return Poll::Pending,
            (None, Poll::Ready(Err(error))) if error.is_library() => malformed(error),
            (None, Poll::Ready(_)) => ConnectionError::closed(),
        };
        Poll::Ready(match (failure, &self.shared.state.lock().complaint) {
            (ConnectionError::Socket(cause), Some(complaint)) => {
                io::Error::new(cause.kind(), format!("the server closed it after {complaint}")).into()
            }
            (failure, _) => failure,
        })
    }

    /// Whatever the server has said has arrived during the last poll of h2.
    fn take_news(&mut self, context: &mut Context<'_>) {
        let read = self.shared.byte_counts.read();
        let arrived = read - std::mem::replace(&mut self.read, read);
        if arrived == 0 {
            return;
        }
        self.watchdog.reset();
        let now = clock::now();
        let mut state = self.shared.state.lock();
        // A member that hangs on a request still answers pings.
        let is_pong = self.ping_pong.as_mut().is_some_and(|ping_pong| ping_pong.poll_pong(context).is_ready());
        if !is_pong || arrived > PONG_LEN {
            state.heard_at = now;
        }
        state.silent_since = if state.owed_calls > 0 { Some(now) } else { None };
        state.max_streams = self.connection.max_concurrent_send_streams();
        let Poll::Ready(Err(refusal)) = self.spare_sender.poll_ready(context) else { return };
        state.is_retired = true;
        if refusal.is_go_away() && refusal.is_remote() {
            if refusal.reason() != Some(Reason::NO_ERROR) {
                state.complaint = Some(describe_go_away(&refusal));
            }
            // The owners of streams decide when to leave.
            self.shared.going_away.cancel();
        }
    }

    /// Is ready with the error for the calls that are left.
    fn poll_until_closed(&mut self, context: &mut Context<'_>) -> Poll<ConnectionError> {
        let shared = self.shared.clone();
        loop {
            let mut state = shared.state.lock();
            // The rest of a cancelled write must not reach the server later.
            if state.is_unneeded() && shared.wire.is_backed_up() {
                return Poll::Ready(ConnectionError::closed());
            }
            state.task.get_or_insert_with(|| context.waker().clone());
            // h2 refuses while the server has not acknowledged the last change, which then wakes this task.
            if state.window != self.window && self.connection.set_initial_window_size(state.window).is_ok() {
                self.window = state.window;
            }
            drop(state);
            if let Poll::Ready(failure) = self.poll_connection(context) {
                return Poll::Ready(failure);
            }
            let state = shared.state.lock();
            if state.is_unneeded() {
                return Poll::Ready(ConnectionError::closed());
            }
            if state.owed_calls == 0 {
                return self.poll_expiry(&state, context).map(|()| ConnectionError::closed());
            }
            match ready!(self.watchdog.poll(&state, context)) {
                Verdict::Ping => self.ping(),
                Verdict::GiveUp => {
                    reach(Branch::SilentConnectionIsGivenUp);
                    return Poll::Ready(ConnectionError::Silent(SILENCE_LIMIT));
                }
            }
        }
    }

    /// If a log callback has blocked the runtime since a request was queued, its caller may have returned. So the calls
    /// first get the chance to take their requests back.
    fn poll_overdue_calls(&mut self, context: &mut Context<'_>) -> Poll<()> {
        let queued_at = self.shared.state.lock().queued_at.take();
        if queued_at.is_some_and(|at| clock::since(at) >= MAX_QUEUE_TIME) {
            self.turn = Some(Box::pin(turn()));
        }
        if let Some(turn) = &mut self.turn {
            ready!(turn.as_mut().poll(context));
            self.turn = None;
        }
        Poll::Ready(())
    }

    fn ping(&mut self) {
        if let Some(ping_pong) = &mut self.ping_pong {
            // h2 refuses while the last one has no answer.
            _ = ping_pong.send_ping(Ping::opaque());
        }
    }

    /// Is ready when no call has used the connection for too long. The timer is moved only when it has fired.
    fn poll_expiry(&mut self, state: &State, context: &mut Context<'_>) -> Poll<()> {
        if state.calls > 0 || self.shared.sharing == Sharing::OneTask {
            return Poll::Pending;
        }
        loop {
            let now = clock::now();
            if has_expired(state.used_at, now) {
                return Poll::Ready(());
            }
            self.idle_timer.take_if(|timer| timer.at() <= now);
            let timer = self.idle_timer.get_or_insert_with(|| clock::sleep_until(state.used_at + IDLE_TIMEOUT));
            ready!(Pin::new(timer).poll(context));
            self.idle_timer = None;
        }
    }
}

impl Future for Task {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        ready!(self.poll_overdue_calls(context));
        let failure = ready!(self.poll_until_closed(context));
        self.shared.state.lock().failure = Some(failure);
        Poll::Ready(())
    }
}

impl Drop for Task {
    /// h2 then ends the streams that are left, whose calls take the failure from the channel.
    fn drop(&mut self) {
        self.shared.wire.close();
        let mut state = self.shared.state.lock();
        state.is_retired = true;
        state.failure.get_or_insert_with(ConnectionError::closed);
        state.task = None;
    }
}

impl State {
    fn is_unneeded(&self) -> bool {
        self.is_retired && self.calls == 0
    }
}

fn builder(window: u32) -> Builder {
    let mut builder = Builder::new();
    builder.enable_push(false).initial_max_send_streams(0).max_header_list_size(MAX_HEADER_BYTES);
    builder
        .initial_window_size(window)
        .initial_connection_window_size(MAX_WINDOW)
        .data_frame_budget(SMALL_FRAME_BUDGET);
    // The late responses of many cancelled calls are no attack.
    builder.max_local_error_reset_streams(None);
    if simulation::current().is_some() {
        // h2 reads the real clock to forget cancelled streams.
        builder.reset_stream_duration(Duration::MAX);
    }
    builder
}

fn malformed(error: h2::Error) -> ConnectionError {
    ConnectionError::violation(&error)
}
