//! Compiles the synchronization code of `src/rt`, unchanged, against loom's locks and atomics.
// Their unit tests belong to the library, and are compiled there.
#![cfg(not(test))]

#[path = "../../../src/rt"]
pub mod rt {
    pub mod completion;
    pub mod waiting;

    pub mod lane {
        #[path = "sleeper_portable.rs"]
        pub mod sleeper;
        pub mod wakeup;
    }

    /// Replaces `src/rt/clock.rs`.
    pub mod clock {
        #[expect(clippy::disallowed_methods, reason = "this stands for the wrapper")]
        pub fn read() -> std::time::Instant {
            std::time::Instant::now()
        }
    }

    /// Replaces `src/rt/sync.rs`.
    pub mod sync {
        pub use loom::sync::atomic::{AtomicU8, Ordering};
        pub use loom::sync::{Condvar, MutexGuard};
        pub use std::process::id as process_id;

        #[derive(Default)]
        pub struct Mutex<T>(loom::sync::Mutex<T>);

        impl<T> Mutex<T> {
            pub fn new(value: T) -> Mutex<T> {
                Mutex(loom::sync::Mutex::new(value))
            }

            pub fn lock(&self) -> MutexGuard<'_, T> {
                self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
            }
        }
    }

    /// Replaces `src/rt/callback/mod.rs`, because loom's threads need loom's thread-local storage.
    pub mod callback {
        pub mod queue;
        pub mod task;

        use std::cell::Cell;

        loom::thread_local! {
            static CALLED: Cell<u64> = Cell::new(0);
        }

        pub fn call<T>(callback: impl FnOnce() -> T) -> T {
            CALLED.with(|called| called.set(called.get() + 1));
            callback()
        }

        pub fn called() -> u64 {
            CALLED.with(Cell::get)
        }
    }
}

/// Replaces `src/common`: no simulation runs here.
pub mod common {
    pub mod simulation {
        pub trait Simulation {
            fn wait_while(&self, condition: &mut dyn FnMut() -> bool, until: Option<std::time::Instant>);
        }

        pub fn current() -> Option<&'static dyn Simulation> {
            None
        }
    }
}

/// Replaces `src/ffi` with a model of a readiness descriptor.
pub mod ffi {
    pub mod readiness {
        use loom::sync::{Condvar, Mutex};

        #[derive(Default)]
        pub struct Readiness {
            is_raised: Mutex<bool>,
            raised: Condvar,
        }

        impl Readiness {
            pub fn new() -> Option<Readiness> {
                Some(Readiness::default())
            }

            /// Blocks until the descriptor is readable, which stands in for `poll`.
            pub fn descriptor(&self) -> i32 {
                let mut is_raised = self.is_raised.lock().expect("unpoisoned");
                while !*is_raised {
                    is_raised = self.raised.wait(is_raised).expect("unpoisoned");
                }
                0
            }

            pub fn raise(&self) {
                *self.is_raised.lock().expect("unpoisoned") = true;
                self.raised.notify_all();
            }

            pub fn lower(&self) {
                *self.is_raised.lock().expect("unpoisoned") = false;
            }
        }
    }
}
