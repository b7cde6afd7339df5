//! Replaces `src/ffi` with a model of a readiness descriptor.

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
