//! Compiles the synchronization code of `src/rt`, unchanged, against loom's locks and atomics. The other files of this
//! folder replace what that code imports.
// Their unit tests belong to the library, and are compiled there.
#![cfg(not(test))]

// `deferred.rs` names tokio's runtime.
extern crate self as tokio;

#[macro_use]
mod local;
pub mod common;
pub mod ffi;
pub mod runtime;
pub mod sync;
pub mod thread;

#[path = "../../../../src/rt"]
pub mod rt {
    pub mod completion;
    pub mod inbox;
    pub mod park;
    pub mod wait_group;
    pub mod waiting;

    pub use crate::{sync, thread};

    /// Replaces `src/rt/clock.rs`.
    pub mod clock {
        #[expect(clippy::disallowed_methods, reason = "this stands for the wrapper")]
        pub fn now() -> std::time::Instant {
            std::time::Instant::now()
        }
    }

    /// Replaces `src/rt/callback/mod.rs`, which needs the library's handling of panics.
    pub mod callback {
        pub mod deferred;
        pub mod queue;
        pub mod task;
        pub mod thread;

        use std::cell::Cell;

        thread_local! {
            static CALLED: Cell<u64> = const { Cell::new(0) };
        }

        pub fn call<T>(callback: impl FnOnce() -> T) -> T {
            CALLED.set(CALLED.get() + 1);
            callback()
        }

        pub fn called() -> u64 {
            CALLED.get()
        }
    }
}

/// Checks the interleavings in which threads are preempted up to `preemptions` times. More would add thousands of runs,
/// but no new behaviour.
pub fn check(preemptions: usize, test: impl Fn() + Send + Sync + 'static) {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(preemptions);
    model.check(test);
}
