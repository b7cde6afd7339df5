//! Wakes a lane from any thread. A running lane polls once more, and a waiting lane returns from `poll`.

use std::os::fd::RawFd;
use std::sync::Arc;
use std::task::Wake;

use crate::ffi::readiness::Readiness;
use crate::rt::sync::{AtomicU8, Ordering};

const IDLE: u8 = 0;
const WOKEN: u8 = 1;
const WAITING: u8 = 2;

pub struct Wakeup {
    state: AtomicU8,
    readiness: Readiness,
}

impl Wakeup {
    /// Returns `None` if the process is out of descriptors.
    pub fn new() -> Option<Wakeup> {
        Some(Wakeup { state: AtomicU8::new(IDLE), readiness: Readiness::new()? })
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
        if self.state.swap(WOKEN, Ordering::AcqRel) == WAITING {
            self.readiness.raise();
        }
    }
}
