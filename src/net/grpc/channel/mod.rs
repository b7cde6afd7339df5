//! An HTTP/2 connection that calls share. h2 speaks the protocol. This folder adds what h2 does not know: whether the
//! connection is fit for another call, whether its server is still there, and which bytes have left.
//!
//! Main types: `Channel`, and `Availability` (whether a new call should use it).
//!
//! Start reading at `Channel`, where calls come and go. `task.rs` drives h2, `wire.rs` is the socket below it, and
//! `watchdog.rs` gives up a connection that owes a response and sends no byte, not even to a PING.

mod task;
mod watchdog;
mod wire;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Waker;
use std::time::{Duration, Instant};

use h2::SendStream;
use h2::client::{ResponseFuture, SendRequest};
use tokio_util::sync::{CancellationToken, WaitForCancellationFutureOwned};

use self::task::Task;
pub use self::watchdog::SILENCE_LIMIT;
use self::wire::Wire;
use super::error::ConnectionError;
use super::request::{Authority, GrpcRequest};
use super::upload::{MAX_SMALL_REQUEST, Message, Upload};
use crate::common::mutex::Mutex;
use crate::net::cluster_id::{ClusterId, SharedClusterId};
use crate::net::deadline::MIN_RETRY_TIME;
use crate::net::dns::addresses::Route;
use crate::net::idle::has_expired;
use crate::net::socket::{MAX_UNCHECKED_IDLE, Socket};
use crate::net::transport::ByteCounts;
use crate::rt;
use crate::rt::clock;
use crate::types::maintenance::Release;

/// The flow-control window of a response beside other calls: their responses wait for no more of it than this.
pub const SHARED_WINDOW: u32 = 256 << 10;

/// The least window of a response that has the connection to itself, large enough for a listing to arrive without pauses.
const EXCLUSIVE_WINDOW: u32 = 4 << 20;

/// The window of the connection, which never holds a stream back.
const MAX_WINDOW: u32 = (1 << 31) - 1;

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

/// Who uses a channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// Any call of the client.
    Calls,
    /// One task, which decides when to leave it.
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

/// Dropping it closes the connection.
pub struct Channel {
    shared: Arc<Shared>,
    sender: SendRequest<Message>,
    authority: Authority,
    /// The cluster that the server has been checked against.
    pub cluster: SharedClusterId,
    is_checked: AtomicBool,
    /// What the server has said of its release, which it cannot change without closing the connection. None if it does not
    /// tell. A proxy's connection does outlive an upgrade.
    pub release: Mutex<Option<Option<Release>>>,
    /// None if the endpoint is no host name.
    pub route: Option<Route>,
    pub opened_at: Instant,
}

/// What a channel shares with its task.
struct Shared {
    state: Mutex<State>,
    wire: Wire,
    byte_counts: Arc<ByteCounts>,
    sharing: Sharing,
    /// Cancelled by a GOAWAY.
    going_away: CancellationToken,
}

struct State {
    /// The calls that have not left.
    calls: usize,
    /// How many of them have each flag of `Demands`.
    large_calls: usize,
    owed_calls: usize,
    costly_calls: usize,
    /// Those of the calls whose request is large.
    uploads: Vec<Upload>,
    /// How many calls have asked for a stream.
    calls_begun: u64,
    /// The number of the latest call whose response has begun.
    latest_answered: Option<u64>,
    /// The server's limit on calls, which is 0 until its settings have arrived.
    max_streams: usize,
    /// The window that responses should have.
    window: u32,
    /// When the oldest request came that the task has not seen.
    queued_at: Option<Instant>,
    /// When a call last came or left.
    used_at: Instant,
    /// When bytes other than the answer to a ping last arrived, or else when the connection was opened.
    heard_at: Instant,
    /// Since when the server has owed a response and sent nothing.
    silent_since: Option<Instant>,
    /// Follows a quicker response at once, and slower ones step by step.
    round_trip: Duration,
    /// How many bytes had arrived when a call last got its whole response. None before the first.
    read_at_response: Option<u64>,
    /// Whether it takes no new calls. Those that it has continue.
    is_retired: bool,
    /// What a GOAWAY has given as the server's reason, if that is an error.
    complaint: Option<String>,
    /// Why the connection has ended, if it has.
    failure: Option<ConnectionError>,
    task: Option<Waker>,
}

/// What a call asks of its connection.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Demands {
    /// Its request or its response is large enough to delay other calls.
    pub is_large: bool,
    /// The server owes it a response. A stream that stays open may only be waiting for an event.
    pub is_owed: bool,
    /// See `GrpcRequest::is_costly`.
    pub is_costly: bool,
}

/// The handles of a call's stream. Dropping them all cancels it, and makes h2 discard what it has not taken of the request.
/// `send_reset` would still send that.
pub(super) type Handles = (ResponseFuture, SendStream<Message>);

/// How a call leaves.
pub(super) enum Departure {
    /// The server has ended it with a status. It has the time that a unary response took.
    Answered(Option<Duration>),
    /// Its owner has had what it wanted of a stream, or the server has given an answer that says nothing against the connection.
    Finished,
    Cancelled,
    /// The fault may lie with this connection.
    Broken,
}

impl Channel {
    /// Starts HTTP/2 on a connection. It waits for the server's settings, because the kernel of a member that hangs still
    /// accepts connections.
    pub async fn open(socket: Socket, authority: Authority, sharing: Sharing) -> Result<Arc<Channel>, ConnectionError> {
        let opened_at = clock::now();
        let route = socket.route().cloned();
        let shared = Arc::new(Shared {
            state: Mutex::new(State::new(sharing, opened_at)),
            byte_counts: socket.byte_counts().clone(),
            wire: Wire::new(socket),
            sharing,
            going_away: CancellationToken::new(),
        });
        let (sender, task) = Task::shake_hands(shared.clone()).await?;
        rt::spawn(task);
        let mut state = shared.state.lock();
        state.used_at = clock::now();
        state.round_trip = clock::since(opened_at).min(MAX_FIRST_ROUND_TRIP);
        drop(state);
        Ok(Arc::new(Channel {
            shared,
            sender,
            authority,
            cluster: SharedClusterId::default(),
            is_checked: AtomicBool::new(false),
            release: Mutex::default(),
            route,
            opened_at,
        }))
    }

    /// Whether the server has been asked for its cluster, even if it has told none.
    pub fn is_checked(&self) -> bool {
        self.is_checked.load(Ordering::Relaxed)
    }

    pub fn mark_checked(&self, cluster: Option<ClusterId>) {
        if let Some(cluster) = cluster {
            self.cluster.set(cluster);
        }
        self.is_checked.store(true, Ordering::Relaxed);
    }

    pub fn byte_counts(&self) -> &Arc<ByteCounts> {
        &self.shared.byte_counts
    }

    pub fn sharing(&self) -> Sharing {
        self.shared.sharing
    }

    pub fn availability(&self, is_large_request: bool, now: Instant) -> Availability {
        let state = self.shared.state.lock();
        // Without a thread, an answer that came after its call had ended is still unread.
        let is_silent = state.is_silent_for(MAX_SILENCE, now) && !self.shared.wire.has_input();
        // Without a thread, the task cannot close it between calls.
        let is_useless = is_silent || state.is_full() || has_expired(state.used_at, now);
        if state.is_retired || (state.calls == 0 && is_useless) {
            Availability::Retired
        } else if state.is_full() {
            Availability::Unavailable
        } else if is_silent || state.large_calls > 0 || (is_large_request && state.calls > 0) {
            Availability::Busy(state.calls)
        } else {
            Availability::Free
        }
    }

    /// Since when the server has owed a response, if its silence suggests a dead connection.
    pub fn suspect_since(&self, now: Instant) -> Option<Instant> {
        let state = self.shared.state.lock();
        let limit = if state.is_retired { MAX_SILENCE_AT_CANCEL } else { MAX_SILENCE };
        state.silent_since.filter(|_| state.is_silent_for(limit, now))
    }

    /// When bytes other than a pong last arrived. While they do, the connection is alive, however long a message is.
    pub fn heard_at(&self) -> Instant {
        self.shared.state.lock().heard_at
    }

    /// Whether the server has sent a GOAWAY.
    pub fn is_going_away(&self) -> bool {
        self.shared.going_away.is_cancelled()
    }

    /// Whether a GOAWAY has named an error.
    pub fn has_complaint(&self) -> bool {
        self.shared.state.lock().complaint.is_some()
    }

    /// Whether a call has had a response. Only such a connection can have gone stale.
    pub fn has_answered(&self) -> bool {
        self.shared.state.lock().read_at_response.is_some()
    }

    pub fn is_retired(&self) -> bool {
        self.shared.state.lock().is_retired
    }

    /// How many calls the server takes at once.
    pub fn max_streams(&self) -> usize {
        self.shared.state.lock().max_streams
    }

    /// How many more calls the server takes now.
    pub fn free_streams(&self) -> usize {
        let state = self.shared.state.lock();
        if state.is_retired { 0 } else { state.max_streams.saturating_sub(state.calls) }
    }

    pub fn round_trip(&self) -> Duration {
        self.shared.state.lock().round_trip
    }

    /// When a call last used it.
    pub fn used_at(&self) -> Instant {
        self.shared.state.lock().used_at
    }

    /// Takes no more calls, and closes when those that it has have left.
    pub(super) fn retire(&self) {
        self.shared.state.lock().retire();
    }
}

/// What `Call` needs.
impl Channel {
    /// Gives h2 a request. Returns the number of the call among those of the channel, and its stream.
    pub(super) fn add(
        &self,
        request: &GrpcRequest,
        upload: &Upload,
        demands: Demands,
        now: Instant,
    ) -> (u64, Result<Handles, ConnectionError>) {
        let mut state = self.shared.state.lock();
        let number = state.calls_begun;
        state.calls_begun += 1;
        let opened = if state.is_retired {
            Err(not_sent("the connection was closing"))
        } else if state.is_full() {
            // h2 would hold the request back, although another connection could take it.
            Err(not_sent("the server allows no more calls on the connection (--max-concurrent-streams)"))
        } else {
            self.open_stream(request, upload)
        };
        if opened.is_err() {
            return (number, opened);
        }
        let was_idle = now.saturating_duration_since(state.used_at) > MAX_UNCHECKED_IDLE;
        if state.calls == 0 && (was_idle || !request.effect.may_resend()) {
            self.shared.wire.check_for_input();
        }
        if request.message.len() > MAX_SMALL_REQUEST {
            state.uploads.push(upload.clone());
        }
        state.count_in(demands);
        state.used_at = now;
        state.queued_at.get_or_insert(now);
        state.silent_since.get_or_insert(now);
        if self.sharing() == Sharing::Calls && state.has_small_calls() {
            state.window = SHARED_WINDOW;
        }
        (number, opened)
    }

    fn open_stream(&self, request: &GrpcRequest, upload: &Upload) -> Result<Handles, ConnectionError> {
        let head = request.head(&self.authority)?;
        // A sender may keep a handle of its stream, so each call has its own.
        let (response, mut stream) = self.sender.clone().send_request(head, false).map_err(not_sent)?;
        stream.send_data(upload.message(request.message.clone()), !request.stays_open).map_err(not_sent)?;
        Ok((response, stream))
    }

    /// Records that the response of a call has begun.
    pub(super) fn on_head(&self, number: u64) {
        let mut state = self.shared.state.lock();
        state.latest_answered = state.latest_answered.max(Some(number));
    }

    pub(super) fn change_demands(&self, before: Demands, after: Demands) {
        let mut state = self.shared.state.lock();
        state.count_out(before);
        state.count_in(after);
        if state.owed_calls == 0 {
            state.silent_since = None;
        }
    }

    /// Lets a response of this length arrive within one round trip, if that delays no other call.
    pub(super) fn widen_window(&self, length: usize) {
        let mut state = self.shared.state.lock();
        let wanted = u32::try_from(length).unwrap_or(MAX_WINDOW).clamp(EXCLUSIVE_WINDOW, MAX_WINDOW);
        if !state.has_small_calls() && wanted > state.window {
            state.window = wanted;
            state.wake_task();
        }
    }

    pub(super) fn remove(&self, upload: &Upload, demands: Demands, departure: Departure, now: Instant) {
        let read = self.shared.byte_counts.read();
        let mut state = self.shared.state.lock();
        state.count_out(demands);
        state.uploads.retain(|other| other != upload);
        state.used_at = now;
        match departure {
            Departure::Answered(response_time) => {
                state.read_at_response = Some(read);
                if let Some(response_time) = response_time {
                    state.round_trip = response_time.min(2 * state.round_trip + ROUND_TRIP_STEP);
                }
            }
            Departure::Cancelled if self.sharing() == Sharing::Calls => {
                // On a slow link, new calls would wait behind bytes that nobody wants until they too time out and add theirs.
                let unwanted = read.saturating_sub(state.read_at_response.unwrap_or(0));
                let is_clogged = demands.is_large || unwanted > SHARED_WINDOW.into() || self.is_backed_up();
                state.is_retired |= is_clogged || state.is_silent_for(MAX_SILENCE_AT_CANCEL, now);
                // The silence adds up across calls, each of which may have little time.
                return state.wake_task();
            }
            Departure::Cancelled | Departure::Finished => {}
            Departure::Broken => state.is_retired = true,
        }
        if state.owed_calls == 0 && state.failure.is_none() {
            state.silent_since = None;
        }
        if state.calls == 0 {
            state.wake_task();
        }
    }

    /// Whether bytes wait for room in the socket. h2 may then have begun a frame that cannot be taken back.
    pub(super) fn is_backed_up(&self) -> bool {
        self.shared.wire.is_backed_up()
    }

    /// How many bytes the server's machine is known to have got.
    pub(super) fn acknowledged(&self) -> u64 {
        self.shared.wire.measure_upload();
        self.shared.byte_counts.acknowledged()
    }

    /// Why the connection has ended, if it has. Nothing is written afterwards.
    pub(super) fn failure(&self) -> Option<ConnectionError> {
        self.shared.state.lock().failure.clone()
    }

    /// Whether the server has begun to answer this call or a later one.
    pub(super) fn has_answered_from(&self, number: u64) -> bool {
        self.shared.state.lock().latest_answered >= Some(number)
    }

    pub(super) fn on_go_away(&self) {
        self.shared.going_away.cancel();
    }

    pub(super) fn until_going_away(&self) -> WaitForCancellationFutureOwned {
        self.shared.going_away.clone().cancelled_owned()
    }
}

impl Drop for Channel {
    fn drop(&mut self) {
        self.retire();
    }
}

impl State {
    fn new(sharing: Sharing, now: Instant) -> State {
        State {
            calls: 0,
            large_calls: 0,
            owed_calls: 0,
            costly_calls: 0,
            uploads: Vec::new(),
            calls_begun: 0,
            latest_answered: None,
            max_streams: 0,
            window: if sharing == Sharing::OneTask { EXCLUSIVE_WINDOW } else { SHARED_WINDOW },
            queued_at: None,
            used_at: now,
            heard_at: now,
            silent_since: None,
            round_trip: Duration::ZERO,
            read_at_response: None,
            is_retired: false,
            complaint: None,
            failure: None,
            task: None,
        }
    }

    fn count_in(&mut self, demands: Demands) {
        self.calls += 1;
        self.large_calls += usize::from(demands.is_large);
        self.owed_calls += usize::from(demands.is_owed);
        self.costly_calls += usize::from(demands.is_costly);
    }

    fn count_out(&mut self, demands: Demands) {
        self.calls -= 1;
        self.large_calls -= usize::from(demands.is_large);
        self.owed_calls -= usize::from(demands.is_owed);
        self.costly_calls -= usize::from(demands.is_costly);
    }

    /// Whether a large response could delay a call that is not large itself.
    fn has_small_calls(&self) -> bool {
        self.calls > self.large_calls.max(1)
    }

    fn is_full(&self) -> bool {
        self.calls >= self.max_streams
    }

    fn is_silent_for(&self, limit: Duration, now: Instant) -> bool {
        self.silent_since.is_some_and(|since| now.saturating_duration_since(since) >= limit + self.round_trip)
    }

    fn retire(&mut self) {
        self.is_retired = true;
        self.wake_task();
    }

    fn wake_task(&mut self) {
        if let Some(task) = self.task.take() {
            task.wake();
        }
    }
}

fn not_sent(why: impl std::fmt::Display) -> ConnectionError {
    ConnectionError::NotTaken(format!("the request was not sent, because {why}"))
}
