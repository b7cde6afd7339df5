//! Starts the library's threads. Each has a name, and blocks the signals that come from outside, so that the
//! application's handlers for those never run on it.

use std::io;
use std::sync::Arc;
use std::thread::{Builder, JoinHandle};
use std::time::Instant;

use super::wait_group::WaitGroup;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::simulation;
use crate::common::simulation::{Simulation, Task};
use crate::common::status::Status;
use crate::ffi::{panics, thread};

/// Runs `body` on a new thread with a stack of `bytes` and waits for it. For work too deep for the caller's stack.
pub fn run_with_stack<T: Send + 'static>(
    name: &str,
    bytes: usize,
    body: impl FnOnce() -> T + Send + 'static,
) -> Result<T> {
    thread::never_unload();
    let builder = Builder::new().name(name.to_owned()).stack_size(bytes);
    let started = thread::with_signals_blocked(|| builder.spawn(move || panics::catch(body)));
    let thread = started.map_err(|error| {
        Error::new(Status::Internal, format!("cannot start a thread with a stack of {bytes} bytes: {error}"))
    })?;
    thread.join().unwrap_or_else(|_| Err(Error::new(Status::Panic, "a thread of libetcd_client panicked at its end")))
}

/// Starts a thread without waiting for it.
pub fn spawn(name: &str, body: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    if simulation::current().is_some() {
        return Err(io::Error::other("a real thread would make the simulation differ from run to run"));
    }
    thread::never_unload();
    let builder = Builder::new().name(name.to_owned());
    thread::with_signals_blocked(|| builder.spawn(move || panics::silently(body)))
}

/// A thread that several threads can join, with a timeout.
pub struct JoinableThread {
    alive: Arc<WaitGroup>,
    /// `None` once joined.
    handle: Mutex<Option<JoinHandle<()>>>,
}

impl JoinableThread {
    pub fn start(name: &str, body: impl FnOnce() + Send + 'static) -> io::Result<Arc<JoinableThread>> {
        let alive = Arc::<WaitGroup>::default();
        let running = alive.enter_owned();
        let handle = spawn(name, move || {
            let _running = running;
            body();
        })?;
        Ok(Arc::new(JoinableThread { alive, handle: Mutex::new(Some(handle)) }))
    }

    /// A simulated thread, whose runtime runs `main`.
    pub fn simulate(simulation: &dyn Simulation, main: Task) -> Arc<JoinableThread> {
        let alive = Arc::<WaitGroup>::default();
        let running = alive.enter_owned();
        simulation.start_runtime(Box::pin(async move {
            let _running = running;
            main.await;
        }));
        Arc::new(JoinableThread { alive, handle: Mutex::new(None) })
    }

    /// Waits for the thread to exit and returns whether it did by `until`.
    pub fn join_until(&self, until: Option<Instant>) -> bool {
        if self.alive.wait_for_zero(until) > 0 {
            return false;
        }
        // Only joining ensures that its stack is freed. Hold the lock, so that every caller waits for that. On Windows a
        // thread needs the loader's lock to end, which a destructor that closes the client holds.
        let mut handle = self.handle.lock();
        if let Some(handle) = handle.take()
            && cfg!(not(windows))
        {
            let _ = handle.join();
        }
        true
    }

    /// Whether the system has ended the thread in the middle of its work.
    pub fn was_killed(&self) -> bool {
        self.handle.lock().as_ref().is_some_and(|handle| thread::has_exited(handle) && !handle.is_finished())
    }
}
