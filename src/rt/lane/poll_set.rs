//! What the call on this thread's lane waits for. A lane polls everything in each turn, so whoever waits says so anew in each
//! turn: nothing has to be registered, taken back or woken by itself. What asks only those of its parts that were woken has
//! no place on a lane.

use std::cell::RefCell;
use std::mem::ManuallyDrop;
use std::os::fd::RawFd;
use std::pin::Pin;
use std::time::Instant;

use crate::ffi::poll::{Interest, PollFd};

pub type Task = Pin<Box<dyn Future<Output = ()> + Send>>;

pub struct PollSet {
    /// When it began.
    pub now: Instant,
    /// While tasks are polled that have stood still: since when.
    pub tasks_rest_since: Option<Instant>,
    pub wanted: Vec<PollFd>,
    /// The sockets that the turn before has waited for.
    pub found: Vec<PollFd>,
    /// The last one that would be read.
    pub reader: Option<RawFd>,
    /// The one whose read may wait for itself, in this turn.
    pub may_wait: Option<RawFd>,
    /// When something follows from the passing of time.
    pub alarm: Option<Instant>,
    /// What goes on beside the call.
    pub tasks: Vec<Task>,
}

impl Default for PollSet {
    fn default() -> PollSet {
        let (wanted, found, tasks) = (Vec::new(), Vec::new(), Vec::new());
        PollSet {
            now: Instant::now(),
            tasks_rest_since: None,
            wanted,
            found,
            reader: None,
            may_wait: None,
            alarm: None,
            tasks,
        }
    }
}

thread_local! {
    /// Without a destructor, so that it is there to the very end of the thread; whoever puts a turn here takes it back.
    static HERE: RefCell<ManuallyDrop<Option<Box<PollSet>>>> = const { RefCell::new(ManuallyDrop::new(None)) };
}

/// Puts a turn in place; gives what was there.
pub fn replace(turn: Option<Box<PollSet>>) -> Option<Box<PollSet>> {
    HERE.with(|here| std::mem::replace(&mut **here.borrow_mut(), turn))
}

/// None where no lane runs.
pub fn with<T>(change: impl FnOnce(&mut PollSet) -> T) -> Option<T> {
    HERE.with(|here| here.borrow_mut().as_deref_mut().map(change))
}

pub fn is_here() -> bool {
    HERE.with(|here| here.borrow().is_some())
}

/// The time; None where no lane runs.
pub fn now() -> Option<Instant> {
    with(|turn| turn.now)
}

/// Waits for news of a socket.
pub fn want(descriptor: RawFd, interest: Interest) {
    with(|turn| {
        turn.wanted.push(PollFd::new(descriptor, interest));
        if interest == Interest::Read {
            turn.reader = Some(descriptor);
        }
    });
}

/// Whether the read of a socket may wait for itself, because the lane has nothing else to do; it may do so once.
pub fn may_wait(descriptor: RawFd) -> bool {
    with(|turn| turn.may_wait.take_if(|may_wait| *may_wait == descriptor).is_some()).unwrap_or(false)
}

/// Whether the last wait has brought news of it, which are told once.
pub fn take_ready(descriptor: RawFd, interest: Interest) -> bool {
    let take = |wanted: &mut PollFd| wanted.is(descriptor, interest) && wanted.take_ready();
    with(|turn| turn.found.iter_mut().any(take)).unwrap_or(false)
}

/// A socket that is new may have the descriptor of one that was closed in this turn.
pub fn clear_ready(descriptor: RawFd) {
    with(|turn| turn.found.retain(|wanted| !wanted.is_of(descriptor)));
}

/// Waits for a time: whether it has come; None where no lane runs.
pub fn alarm(at: Instant) -> Option<bool> {
    with(|turn| {
        let has_come = at <= turn.tasks_rest_since.unwrap_or(turn.now);
        if !has_come {
            turn.alarm = Some(turn.alarm.map_or(at, |alarm| alarm.min(at)));
        }
        has_come
    })
}
