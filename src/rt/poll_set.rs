//! The sockets and timers that the current thread's lane waits for.
//!
//! A lane polls every future in every iteration, and a pending future must state its interest again each time. So there
//! is nothing to deregister, and sockets and timers need no wakers. Combinators that poll only their woken children,
//! such as `FuturesUnordered`, do not work on a lane.

use std::cell::RefCell;
use std::mem::ManuallyDrop;
use std::os::fd::{AsRawFd, RawFd};
use std::pin::Pin;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Weak};
use std::time::Instant;

use socket2::Socket;

use super::clock;
use crate::ffi::poll::{Interest, PollFd};

pub type BoxedTask = Pin<Box<dyn Future<Output = ()> + Send>>;

pub struct PollSet {
    /// The cached time of this iteration.
    pub now: Instant,
    /// Set while tasks left by the previous call are polled. Their timers use this in place of `now`.
    pub tasks_suspended_at: Option<Instant>,
    pub interests: Vec<PollFd>,
    /// The sockets of the previous wait, with their readiness.
    pub polled: Vec<PollFd>,
    /// The last socket registered for a blocking read.
    pub reader: Option<RawFd>,
    /// The socket whose read may block in this iteration.
    pub may_block: Option<RawFd>,
    /// When the earliest timer is due.
    pub next_timer: Option<Instant>,
    /// Spawned tasks, which run alongside the call.
    pub tasks: Vec<BoxedTask>,
    /// Set while the call runs in the lane's tokio runtime.
    pub runtime: Option<Arc<RuntimeUsers>>,
    /// The sockets of `interests`, for that runtime.
    pub sockets: Vec<(Weak<Socket>, tokio::io::Interest)>,
}

/// Each connection that lives in a lane's runtime holds a reference to this.
#[derive(Default)]
pub struct RuntimeUsers {
    pub was_any_dropped: AtomicBool,
}

impl Default for PollSet {
    fn default() -> PollSet {
        let (interests, polled, tasks) = (Vec::new(), Vec::new(), Vec::new());
        PollSet {
            now: clock::read(),
            tasks_suspended_at: None,
            interests,
            polled,
            reader: None,
            may_block: None,
            next_timer: None,
            tasks,
            runtime: None,
            sockets: Vec::new(),
        }
    }
}

thread_local! {
    /// Has no destructor, so that it stays usable while the thread exits. The driver removes each set that it installs.
    static CURRENT: RefCell<ManuallyDrop<Option<Box<PollSet>>>> = const { RefCell::new(ManuallyDrop::new(None)) };
}

/// Installs `set` on this thread and returns the previous one.
pub fn replace(set: Option<Box<PollSet>>) -> Option<Box<PollSet>> {
    CURRENT.with(|current| std::mem::replace(&mut **current.borrow_mut(), set))
}

/// Applies `change` to this thread's set. Returns `None` outside a lane.
pub fn with<T>(change: impl FnOnce(&mut PollSet) -> T) -> Option<T> {
    CURRENT.with(|current| current.borrow_mut().as_deref_mut().map(change))
}

pub fn is_on_lane() -> bool {
    CURRENT.with(|current| current.borrow().is_some())
}

/// The cached time, or `None` outside a lane.
pub fn now() -> Option<Instant> {
    with(|set| set.now)
}

/// Adds a socket to the next wait.
pub fn register(socket: &Arc<Socket>, interest: Interest) {
    with(|set| {
        if !set.interests.last().is_some_and(|last| last.is(socket.as_raw_fd(), interest)) {
            set.interests.push(PollFd::new(socket.as_raw_fd(), interest));
        }
        if set.runtime.is_some() {
            let more =
                if interest == Interest::Read { tokio::io::Interest::READABLE } else { tokio::io::Interest::WRITABLE };
            match set.sockets.iter_mut().find(|(known, _)| known.as_ptr() == Arc::as_ptr(socket)) {
                Some((_, interest)) => *interest |= more,
                None => set.sockets.push((Arc::downgrade(socket), more)),
            }
        }
    });
}

/// Adds a socket to the next wait, and offers to wait in its read instead.
pub fn register_blocking_read(socket: &Arc<Socket>) {
    register(socket, Interest::Read);
    with(|set| set.reader = Some(socket.as_raw_fd()));
}

/// The sockets that the lane's runtime has to wait for. One may have been closed since it was added.
pub fn take_sockets() -> impl Iterator<Item = (Arc<Socket>, tokio::io::Interest)> {
    let sockets = with(|set| std::mem::take(&mut set.sockets)).unwrap_or_default();
    sockets.into_iter().filter_map(|(socket, interest)| Some((socket.upgrade()?, interest)))
}

/// Whether a read of this socket may block, because the lane has nothing else to do. True at most once per iteration.
pub fn may_block(descriptor: RawFd) -> bool {
    with(|set| set.may_block.take_if(|may_block| *may_block == descriptor).is_some()).unwrap_or(false)
}

/// Returns whether the last wait found the socket ready, and clears that readiness.
pub fn take_ready(descriptor: RawFd, interest: Interest) -> bool {
    let take = |entry: &mut PollFd| entry.is(descriptor, interest) && entry.take_ready();
    with(|set| set.polled.iter_mut().any(take)).unwrap_or(false)
}

/// Discards stale readiness: a new socket may reuse the descriptor of one closed in this iteration.
pub fn clear_ready(descriptor: RawFd) {
    with(|set| set.polled.retain(|entry| !entry.is_of(descriptor)));
}

/// Returns whether `at` has been reached, and sets a timer for it if not. Returns `None` outside a lane.
pub fn poll_timer(at: Instant) -> Option<bool> {
    with(|set| {
        let is_due = at <= set.tasks_suspended_at.unwrap_or(set.now);
        if !is_due {
            set.next_timer = Some(set.next_timer.map_or(at, |next_timer| next_timer.min(at)));
        }
        is_due
    })
}
