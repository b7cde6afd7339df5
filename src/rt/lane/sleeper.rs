//! Puts a lane to sleep that waits for no socket. Lanes sleep in groups on one futex, so that one system call wakes all
//! whose responses arrived together. With a call for each, the first woken thread would take the waker's processor.

use std::cell::Cell;
use std::time::Duration;

use crate::ffi::futex;
use crate::rt::sync::{AtomicU32, Ordering};

const GROUPS: usize = 8;
const GROUP_SIZE: usize = u32::BITS as usize;

/// Counts the wakeups of each group, so that a thread does not go to sleep after its own.
static WAKEUPS: [AtomicU32; GROUPS] = [const { AtomicU32::new(0) }; GROUPS];

static SLEEPERS: AtomicU32 = AtomicU32::new(0);

thread_local! {
    /// The bits to wake in each group, while `together` runs.
    static DEFERRED: Cell<Option<[u32; GROUPS]>> = const { Cell::new(None) };
}

/// Two sleepers can get the same bit, which only costs them needless wakeups.
pub struct Sleeper {
    group: usize,
    bit: u32,
}

impl Default for Sleeper {
    fn default() -> Sleeper {
        let number = SLEEPERS.fetch_add(1, Ordering::Relaxed) as usize;
        Sleeper { group: number / GROUP_SIZE % GROUPS, bit: 1 << (number % GROUP_SIZE) }
    }
}

impl Sleeper {
    /// Sleeps until `is_woken` or the timeout; it may return earlier. Make `is_woken` true before calling `wake`.
    pub fn sleep(&self, timeout: Option<Duration>, is_woken: impl Fn() -> bool) {
        let Some(wakeups) = WAKEUPS.get(self.group) else { return };
        let deadline = timeout.and_then(futex::Deadline::after);
        loop {
            let seen = wakeups.load(Ordering::Acquire);
            if is_woken() || !futex::wait(wakeups, seen, self.bit, deadline.as_ref()) {
                return;
            }
        }
    }

    pub fn wake(&self) {
        let deferred = DEFERRED.get();
        let mut groups = deferred.unwrap_or_default();
        if let Some(bits) = groups.get_mut(self.group) {
            *bits |= self.bit;
        }
        if deferred.is_some() { DEFERRED.set(Some(groups)) } else { wake_groups(groups) }
    }
}

/// Runs `wake_each`, and combines its wakeups.
pub fn together(wake_each: impl FnOnce()) {
    DEFERRED.set(Some(DEFERRED.get().unwrap_or_default()));
    wake_each();
    wake_groups(DEFERRED.take().unwrap_or_default());
}

fn wake_groups(groups: [u32; GROUPS]) {
    for (wakeups, bits) in WAKEUPS.iter().zip(groups).filter(|(_, bits)| *bits != 0) {
        wakeups.fetch_add(1, Ordering::Release);
        futex::wake(wakeups, bits);
    }
}
