//! Replaces `src/ffi` with models of a readiness descriptor and of the futex.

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

pub mod futex {
    use std::time::Duration;

    use loom::sync::{Condvar, Mutex};

    use crate::sync::{AtomicU32, Ordering};

    struct Sleeper {
        word: usize,
        bits: u32,
        is_woken: bool,
    }

    /// As in the kernel, one lock covers the look at the word and the start of the sleep.
    #[derive(Default)]
    pub struct Kernel {
        sleepers: Mutex<Vec<Sleeper>>,
        woken: Condvar,
    }

    loom::lazy_static! {
        pub static ref KERNEL: Kernel = Kernel::default();
    }

    /// No time passes here, so a lost wakeup is a deadlock.
    pub struct Deadline;

    impl Deadline {
        pub fn after(_: Duration) -> Option<Deadline> {
            None
        }
    }

    pub fn wait(word: &AtomicU32, expected: u32, bits: u32, _: Option<&Deadline>) -> bool {
        let mut sleepers = KERNEL.sleepers.lock().expect("unpoisoned");
        if word.load(Ordering::Relaxed) == expected {
            let number = sleepers.len();
            sleepers.push(Sleeper { word: word.number(), bits, is_woken: false });
            while !sleepers[number].is_woken {
                sleepers = KERNEL.woken.wait(sleepers).expect("unpoisoned");
            }
        }
        true
    }

    pub fn wake(word: &AtomicU32, bits: u32) {
        for sleeper in KERNEL.sleepers.lock().expect("unpoisoned").iter_mut() {
            sleeper.is_woken |= sleeper.word == word.number() && sleeper.bits & bits != 0;
        }
        KERNEL.woken.notify_all();
    }
}
