//! Runs the application's callbacks, either on a queue that the application polls or on the client's callback thread.
//! This file tracks whether the current thread is inside a callback, where a blocking call would deadlock.
//!
//! Main types: `CallbackTarget` (where a callback runs), `CallbackQueue` (the pending jobs) and `CallbackThread`
//! (serves a queue when the application supplies none).
//!
//! Start reading at `target.rs`. `queue.rs` decides when an event loop's descriptor is readable and when a poll
//! returns. `thread.rs` starts and stops the callback thread. `task.rs` runs a future as a series of jobs, which is how
//! watch events reach a callback. `deferred.rs` wakes other threads once for a batch of results.

pub mod deferred;
pub mod queue;
pub mod target;
pub mod task;
pub mod thread;

use std::cell::Cell;

use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::ffi::panics;

thread_local! {
    static DEPTH: Cell<u32> = const { Cell::new(0) };
    static CALLED: Cell<u64> = const { Cell::new(0) };
}

/// Runs application code. Blocking calls made from it fail with `WouldDeadlock`.
pub fn inside<T>(code: impl FnOnce() -> T) -> T {
    struct DepthGuard;
    impl Drop for DepthGuard {
        fn drop(&mut self) {
            DEPTH.with(|depth| depth.set(depth.get().saturating_sub(1)));
        }
    }
    DEPTH.with(|depth| depth.set(depth.get().saturating_add(1)));
    let _guard = DepthGuard;
    panics::as_the_host(code)
}

/// Like `inside`, and counts the callback so that a poll can report how many it ran.
pub fn call<T>(callback: impl FnOnce() -> T) -> T {
    CALLED.with(|called| called.set(called.get().wrapping_add(1)));
    inside(callback)
}

/// How many counted callbacks this thread has run so far.
pub fn called() -> u64 {
    CALLED.with(Cell::get)
}

/// Identifies the current thread. Unlike `std::thread::current`, this still works while the thread exits.
pub fn thread_id() -> usize {
    DEPTH.with(|depth| std::ptr::from_ref(depth).addr())
}

pub fn is_inside() -> bool {
    DEPTH.with(|depth| depth.get() > 0)
}

/// Returns `WouldDeadlock` inside a callback. Blocking calls check this first.
pub fn check_may_block() -> Result<()> {
    match is_inside() {
        true => Err(Error::new(Status::WouldDeadlock, "a blocking call was made inside a callback of this library")),
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_callback_is_known_until_it_returns_also_by_a_panic() {
        assert!(!is_inside());
        assert!(inside(is_inside));
        let _ = std::panic::catch_unwind(|| inside(|| std::panic::resume_unwind(Box::new(()))));
        assert!(!is_inside());
    }

    #[test]
    fn only_callbacks_are_counted() {
        let before = called();
        call(|| inside(|| assert!(is_inside())));
        assert_eq!(called() - before, 1);
    }
}
