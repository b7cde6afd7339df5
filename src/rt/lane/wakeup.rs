//! Wakes a lane from any thread. A running lane polls once more, and a waiting one returns from `poll` or its sleep.

use std::os::fd::RawFd;
use std::sync::Arc;
use std::task::Wake;
use std::time::Duration;

use super::sleeper::Sleeper;
use crate::ffi::readiness::Readiness;
use crate::rt::sync::{AtomicU8, Ordering};

const IDLE: u8 = 0;
const WOKEN: u8 = 1;
const WAITING: u8 = 2;
const SLEEPING: u8 = 3;

pub struct Wakeup {
    state: AtomicU8,
    readiness: Readiness,
    sleeper: Sleeper,
}

impl Wakeup {
    /// Returns `None` if the process is out of descriptors.
    pub fn new() -> Option<Wakeup> {
        Some(Wakeup { state: AtomicU8::new(IDLE), readiness: Readiness::new()?, sleeper: Sleeper::default() })
    }

    /// Becomes readable when the lane is woken during a wait.
    pub fn descriptor(&self) -> RawFd {
        self.readiness.descriptor()
    }

    /// Discards earlier wakeups.
    pub fn reset(&self) {
        // The next poll must see the writes of earlier wakers, which a plain store would not ensure.
        self.state.swap(IDLE, Ordering::AcqRel);
    }

    /// Whether a wakeup is pending, in which case the lane must not block.
    pub fn is_woken(&self) -> bool {
        self.state.load(Ordering::Acquire) == WOKEN
    }

    /// Marks the lane as waiting. Returns false if a wakeup was pending, in which case the lane must not block.
    pub fn begin_wait(&self) -> bool {
        let waits = self.state.compare_exchange(IDLE, WAITING, Ordering::AcqRel, Ordering::Acquire).is_ok();
        if !waits {
            self.reset();
        }
        waits
    }

    /// Waits for a wakeup or the timeout, without a descriptor. Returns false if a wakeup was pending.
    pub fn sleep(&self, timeout: Option<Duration>) -> bool {
        let sleeps = self.state.compare_exchange(IDLE, SLEEPING, Ordering::AcqRel, Ordering::Acquire).is_ok();
        if sleeps {
            self.sleeper.sleep(timeout, || self.is_woken());
        }
        self.reset();
        sleeps
    }

    /// Ends a wait. `is_readable` is whether the descriptor became readable.
    pub fn end_wait(&self, is_readable: bool) {
        self.reset();
        if is_readable {
            self.readiness.lower();
        }
    }
}

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        match self.state.swap(WOKEN, Ordering::AcqRel) {
            WAITING => self.readiness.raise(),
            SLEEPING => self.sleeper.wake(),
            _ => {}
        }
    }
}
