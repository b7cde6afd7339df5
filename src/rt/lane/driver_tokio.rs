//! The lane driver for systems without `poll` (Windows). Runs a call on the calling thread with the lane's own tokio
//! runtime.

use std::task::Waker;
use std::time::{Duration, Instant};

use tokio::runtime::{Builder, Runtime};

use crate::rt::clock;
use crate::rt::turn::turn;

pub struct Driver(Runtime);

pub use crate::rt::one_shot::can_start_runtime as can_run_here;

impl Driver {
    pub fn new() -> Option<Driver> {
        Builder::new_current_thread().enable_io().enable_time().build().ok().map(Driver)
    }

    /// Every call runs in the runtime here.
    pub fn run<F: Future>(
        &mut self,
        call: impl FnOnce() -> F,
        wants_runtime: bool,
        on_slow: Option<&mut dyn FnMut(Instant)>,
    ) -> F::Output {
        let output = self.block_on(call, on_slow);
        if wants_runtime {
            // It is reqwest's task that closes a socket, and the next call may be long in coming.
            self.0.block_on(turn());
        }
        output
    }

    /// Reports every call as slow, because this driver cannot measure it.
    pub fn block_on<F: Future>(
        &mut self,
        call: impl FnOnce() -> F,
        on_slow: Option<&mut dyn FnMut(Instant)>,
    ) -> F::Output {
        if let Some(on_slow) = on_slow {
            on_slow(clock::read());
        }
        self.0.block_on(call())
    }

    pub fn now(&self) -> Instant {
        clock::read()
    }

    /// Always `None`: the runtime wakes its own tasks.
    pub fn waker(&self) -> Option<&Waker> {
        None
    }

    /// This driver does not measure latency.
    pub fn latency(&self) -> Duration {
        Duration::MAX
    }

    /// Shuts the runtime down. Unlike a plain drop, this does not panic inside another runtime.
    pub fn close(self) {
        self.0.shutdown_background();
    }
}
