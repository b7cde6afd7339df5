//! Decides which call of a channel reads and writes, and does it. The socket has a buffer each way, and never blocks.
//!
//! A call takes the socket out of the shared state for one write and one read, so that others can queue requests
//! meanwhile. A call that finds it gone relies on that call to look for more work when it puts the socket back.
//!
//! Calls whose responses arrived together tend to send their next requests together. So while woken calls have yet to
//! return, requests are only queued, and one system call sends them all after the last of those calls.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, Waker, ready};
use std::time::Instant;

use tokio::io::AsyncWrite;
use tokio_util::io::poll_read_buf;

use super::{Channel, Locked, SILENCE_LIMIT, Sharing, State, Verdict, unlock};
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::ffi::thread::Blocked;
use crate::net::grpc::connection::MAX_OUTPUT;
use crate::net::grpc::error::{ClosedBeforeSettings, ConnectionError};
use crate::net::grpc::stream::Stream;
use crate::net::socket::{IdleState, Socket};
use crate::rt::clock;

/// The size of one read between calls, and the most reads in a row. Together they cover the response to a cancelled call.
const UNATTENDED_READ_SIZE: usize = 4 << 10;
const MAX_UNATTENDED_READS: usize = 64;

/// What a call waits for in the socket, after its turn with it.
#[derive(Clone, Copy, Default)]
struct Interests {
    input: bool,
    space: bool,
}

impl Channel {
    /// Does this call's part of the I/O until its stream has ended or `is_ready`. With `is_overdue`, the call has slept
    /// for a while and stops relying on the others.
    pub(in crate::net::grpc) fn poll(
        &self,
        id: u32,
        context: &mut Context<'_>,
        is_overdue: bool,
        is_ready: &mut dyn FnMut(&Stream) -> bool,
    ) -> Poll<()> {
        let (mut signals, mut interests) = (None, Interests::default());
        let mut state = self.lock();
        if is_overdue || self.sharing == Sharing::OneTask {
            state.take_over(id);
        }
        let polled = loop {
            let Some(stream) = state.connection.stream(id) else { break Poll::Ready(()) };
            stream.waker = None;
            if is_ready(stream) || stream.ending.is_some() {
                // The owner of a stream may do other things before it waits again.
                if stream.request.is_streaming
                    && self.sharing == Sharing::Tasks
                    && state.reader.take_if(|reader| *reader == id).is_some()
                {
                    state.connection.wake(None);
                }
                break Poll::Ready(());
            }
            // A stream that stays open on its own connection may be waiting for an event.
            let is_owed = self.sharing != Sharing::OneTask || stream.is_request_complete;
            if !state.connection.to_wake.is_empty() {
                // A woken thread may take this one's processor, so the socket must not be held now.
                unlock(state);
                state = self.lock();
                continue;
            }
            let Some(socket) = self.take_socket_if_needed(&mut state, id, interests) else {
                if is_owed && interests.input && state.connection.is_response_owed() && state.act_on_silence(context) {
                    continue;
                }
                if let Some(stream) = state.connection.stream(id) {
                    stream.waker = Some(context.waker().clone());
                }
                break Poll::Pending;
            };
            (state, interests) = self.use_socket(state, socket, id, context, &mut signals);
        };
        unlock(state);
        polled
    }

    fn take_socket_if_needed(&self, state: &mut State, id: u32, interests: Interests) -> Option<Box<BufferedSocket>> {
        let is_gathering = state.connection.counts().returning > 0;
        if is_gathering && state.reader.is_none() {
            return None;
        }
        let is_reader = *state.reader.get_or_insert(id) == id;
        let is_held_back = interests.space || (interests.input && state.checks_left > 0);
        let has_output = state.connection.has_output() && !is_held_back;
        if is_reader {
            if interests.input && !has_output {
                return None;
            }
            if state.socket.is_none() {
                // The call that has the socket becomes the reader.
                state.reader = None;
            }
        } else if !has_output || is_gathering {
            return None;
        } else if self.sharing == Sharing::Tasks {
            // The reader runs after the other tasks that are ready, and sends their requests too.
            state.connection.wake(state.reader);
            return None;
        }
        state.socket.take()
    }

    /// Writes once and, as the reader, reads once. The lock is released meanwhile.
    fn use_socket<'a>(
        &'a self,
        mut state: Locked<'a>,
        mut socket: Box<BufferedSocket>,
        id: u32,
        context: &mut Context<'_>,
        signals: &mut Option<Blocked>,
    ) -> (Locked<'a>, Interests) {
        let (is_checking, mut is_reader) = (state.checks_left > 0, state.reader == Some(id));
        let now = clock::now();
        self.prepare_output(&mut state, &mut socket, now);
        let has_dependents = state.connection.counts().waiting > 1;
        self.block_signals(has_dependents, signals);
        drop(state);

        let has_input = if is_checking { socket.has_input() } else { Ok(false) };
        let is_checked = is_checking && matches!(has_input, Ok(false));
        let mut interests = Interests { input: false, space: has_input.is_ok() && !socket.send(context) };
        let received = has_input.and_then(|has_input| {
            // Only the reader waits for the socket, so a call that has to wait for it becomes the reader.
            is_reader |= has_input || interests.space;
            if is_reader && !is_checked { socket.receive(context) } else { Ok(false) }
        });

        let mut state = self.lock();
        match received {
            Ok(false) if is_checked => state.checks_left = 0,
            // A check that was requested meanwhile still has to be made.
            Ok(false) => interests.input = is_reader && (is_checking || state.checks_left == 0),
            Ok(true) => {
                state.process_input(&mut socket, now);
                state.checks_left = state.checks_left.saturating_sub(1);
            }
            Err(error) => state.connection.fail(&error),
        }
        if is_reader {
            state.reader = Some(id);
        }
        state.socket = Some(socket);
        (state, interests)
    }

    fn prepare_output(&self, state: &mut State, socket: &mut BufferedSocket, now: Instant) {
        state.used_at = state.used_at.max(now);
        if state.checks_left == 0 && socket.outgoing.is_empty() {
            state.connection.write(&mut socket.outgoing, self.byte_counts.written(), now);
            state.has_unsent_cancel = false;
        }
    }

    /// A signal handler can take any time, so none may run on a thread that holds the responses of other threads.
    /// Call it before the lock is released: that can be a system call, after which a handler would run.
    fn block_signals(&self, has_dependents: bool, signals: &mut Option<Blocked>) {
        if has_dependents && self.sharing == Sharing::Threads && signals.is_none() {
            *signals = Blocked::asynchronous();
        }
    }

    /// Reads what has arrived while no call did, acknowledges it, and closes the connection if the server is done with it.
    /// This does not count as a use. It holds the lock throughout, so it is only for a thread that blocks all signals.
    pub fn read_unattended(&self, now: Instant) {
        let mut state = self.lock();
        // A task that waits is woken by the socket, unless it stands still on a lane between two calls.
        if state.connection.counts().waiting > 0 && self.sharing != Sharing::Threads {
            return;
        }
        let Some(mut socket) = state.socket.take() else { return };
        for _ in 0..MAX_UNATTENDED_READS {
            match socket.receive_now() {
                Ok(true) => state.process_input(&mut socket, now),
                Ok(false) => break,
                Err(error) => state.connection.fail(&error),
            }
            if state.connection.failure().is_some() {
                break;
            }
        }
        // The next request must not wait for a task that stands still.
        state.connection.forget_returning();
        let is_unused = state.connection.counts().waiting == 0;
        // A forked child keeps the socket open, so the server may learn of nothing but this acknowledgement.
        if is_unused && socket.outgoing.is_empty() {
            state.connection.write(&mut socket.outgoing, self.byte_counts.written(), now);
            if !socket.send(&mut Context::from_waker(Waker::noop())) {
                state.connection.retire();
            }
        }
        if !(is_unused && state.connection.is_retired()) {
            state.socket = Some(socket);
        }
        unlock(state);
    }

    /// Makes sure that the remaining calls have a reader, and that their requests are sent.
    pub(super) fn leave<'a>(&'a self, mut state: Locked<'a>, must_flush: bool) {
        let counts = state.connection.counts();
        if counts.returning > 0 && !must_flush {
            return unlock(state);
        }
        let mut signals = None;
        let mut sends = match counts.waiting {
            0 => state.has_unsent_cancel || state.connection.has_control_frames(),
            // A new reader sends them itself, and by then this thread may have queued its next request.
            _ => self.sharing == Sharing::Threads && state.reader.is_some(),
        };
        while sends
            && state.connection.has_output()
            && let Some(mut socket) = state.socket.take_if(|socket| socket.outgoing.is_empty())
        {
            self.prepare_output(&mut state, &mut socket, clock::now());
            self.block_signals(counts.waiting > 0, &mut signals);
            drop(state);
            socket.send(&mut Context::from_waker(Waker::noop()));
            state = self.lock();
            state.socket = Some(socket);
            // The last call may have been cancelled while this one had the socket.
            sends = state.connection.counts().waiting == 0 && std::mem::take(&mut state.has_unsent_cancel);
        }
        let unused = state.pass_on();
        unlock(state);
        drop(unused);
    }
}

impl State {
    fn process_input(&mut self, socket: &mut BufferedSocket, now: Instant) {
        let length = self.connection.receive(&socket.incoming, now);
        socket.consume(length);
        self.heard_at = now;
        self.watchdog.reset();
        self.silent_since = self.connection.is_response_owed().then_some(now);
    }

    /// Returns whether it has changed the connection.
    fn act_on_silence(&mut self, context: &mut Context<'_>) -> bool {
        match self.watchdog.poll(&self.connection, context) {
            Poll::Pending => return false,
            Poll::Ready(Verdict::Ping) => self.connection.ping(),
            Poll::Ready(Verdict::GiveUp) => {
                reach(Branch::SilentConnectionIsGivenUp);
                self.connection.fail(&ConnectionError::Silent(SILENCE_LIMIT));
            }
        }
        true
    }

    /// Makes the call the reader, or moves it to another connection if a stopped thread has the socket.
    fn take_over(&mut self, id: u32) {
        self.reader = Some(id);
        self.connection.forget_returning();
        if self.is_socket_stuck(clock::now()) {
            self.connection.withdraw(id, "a stopped thread held the connection");
        }
    }

    /// Wakes a call for the work that is left. Returns the socket if no call will need it again.
    fn pass_on(&mut self) -> Option<Box<BufferedSocket>> {
        let has_unsent = !self.socket.as_ref()?.outgoing.is_empty();
        if self.connection.counts().waiting > 0 {
            if self.reader.is_none() || has_unsent || self.connection.has_output() {
                self.connection.wake(self.reader);
            }
            return None;
        }
        // The rest of a cancelled write must not reach the server with some later call.
        if has_unsent {
            self.connection.retire();
        }
        self.socket.take_if(|_| self.connection.is_retired() && self.connection.stream_count() == 0)
    }
}

/// The size of the input buffer. It holds several frames of the largest size.
const INPUT_SIZE: usize = 64 << 10;

/// Its size after a read has filled it. The more responses one read takes, the more calls are woken together.
const LARGE_INPUT_SIZE: usize = 256 << 10;

const CLOSED: &str = "the server closed it";

pub struct BufferedSocket {
    socket: Socket,
    pub incoming: Vec<u8>,
    /// Empty once all of it has been sent.
    pub outgoing: Vec<u8>,
    /// How many bytes of `outgoing` have been sent.
    sent: usize,
    /// The error that stopped writing.
    write_error: Option<io::Error>,
}

impl BufferedSocket {
    pub fn new(socket: Socket) -> BufferedSocket {
        let (incoming, outgoing) = (Vec::with_capacity(INPUT_SIZE), Vec::with_capacity(MAX_OUTPUT));
        BufferedSocket { socket, incoming, outgoing, sent: 0, write_error: None }
    }

    /// Asks the kernel whether there is input. Fails if the connection is closed.
    pub fn has_input(&mut self) -> Result<bool, ConnectionError> {
        match self.socket.idle_state() {
            IdleState::Silent => Ok(false),
            IdleState::Readable => Ok(true),
            IdleState::Closed => Err(self.closed(CLOSED)),
        }
    }

    /// Sends the buffered bytes, and returns whether all have left. A later read reports any failure.
    pub fn send(&mut self, context: &mut Context<'_>) -> bool {
        if !self.outgoing.is_empty() && self.write_error.is_none() {
            match self.poll_write_out(context) {
                Poll::Ready(Ok(())) => {
                    self.outgoing.clear();
                    self.sent = 0;
                }
                Poll::Ready(Err(error)) => self.write_error = Some(error),
                Poll::Pending => {}
            }
        }
        self.outgoing.is_empty()
    }

    fn poll_write_out(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut socket = Pin::new(&mut self.socket);
        while let Some(rest) = self.outgoing.get(self.sent..).filter(|rest| !rest.is_empty()) {
            match ready!(socket.as_mut().poll_write(context, rest))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                written => self.sent += written,
            }
        }
        socket.poll_flush(context)
    }

    /// Reads once into `incoming`, and returns whether anything came. An error is the end of the connection.
    pub fn receive(&mut self, context: &mut Context<'_>) -> Result<bool, ConnectionError> {
        // A server sends its refusal and then closes, but a write may see the close first.
        let is_closing = |kind| matches!(kind, io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe);
        if let Some(error) = self.write_error.take_if(|error| !is_closing(error.kind())) {
            return Err(error.into());
        }
        let is_first = self.socket.byte_counts().read() == 0;
        match poll_read_buf(Pin::new(&mut self.socket), context, &mut self.incoming) {
            Poll::Pending => Ok(false),
            Poll::Ready(Ok(0)) if is_first => Err(self.closed(ClosedBeforeSettings)),
            Poll::Ready(Ok(0)) => Err(self.closed(CLOSED)),
            Poll::Ready(Ok(_)) if is_first && self.incoming.starts_with(b"HTTP/1.") => {
                Err(ConnectionError::HttpOnly { is_not_found: false })
            }
            Poll::Ready(Ok(_)) => Ok(true),
            // The first error caused the others.
            Poll::Ready(Err(error)) => Err(self.write_error.take().unwrap_or(error).into()),
        }
    }

    /// Like `receive`, on any thread. Nobody is woken when more arrives.
    fn receive_now(&mut self) -> Result<bool, ConnectionError> {
        let mut piece = [0; UNATTENDED_READ_SIZE];
        match self.socket.read_now(&mut piece) {
            Ok(0) => Err(self.closed(CLOSED)),
            Ok(length) => {
                self.incoming.extend_from_slice(piece.get(..length).unwrap_or_default());
                Ok(true)
            }
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::Interrupted) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    /// Discards the input that has been processed.
    pub fn consume(&mut self, length: usize) {
        let was_filled = self.incoming.len() == INPUT_SIZE;
        self.incoming.drain(..length);
        // Without memory, the small buffer will do.
        if was_filled
            && self.incoming.capacity() < LARGE_INPUT_SIZE
            && memory::check_available(LARGE_INPUT_SIZE, "input").is_ok()
        {
            let _ = self.incoming.try_reserve_exact(LARGE_INPUT_SIZE - self.incoming.len());
        }
    }

    fn closed(&mut self, how: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> ConnectionError {
        self.write_error.take().unwrap_or_else(|| io::Error::new(io::ErrorKind::UnexpectedEof, how)).into()
    }
}
