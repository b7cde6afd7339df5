//! A client's tokio runtime, of which every call is a task. It has one thread at most.
//!
//! A blocking caller that is alone *turns* the runtime itself, so a single-threaded program starts no thread. The thread
//! starts with the first work that nobody waits for, or with a second caller, and then stays. From then on callers park.
//! Tasks reach the runtime through `inbox.rs`, and a blocking caller gets its result through `reply.rs`.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use tokio::runtime::Builder;
use tokio::sync::Notify;
use tokio::task::coop::unconstrained;
use tokio_util::sync::CancellationToken;

use super::callback::deferred::Deferring;
use super::clock::RESUMED_AT;
use super::context::Context;
use super::future::{BoxFuture, First, first};
use super::group_park::GroupPark;
use super::inbox::{BoxedTask, Inbox};
use super::reply::Reply;
use super::spawn::spawn_boxed;
use super::thread::JoinableThread;
use super::{clock, one_shot, park};
use crate::common::error::{Error, Outcome, Result};
use crate::common::mutex::Mutex;
use crate::common::simulation;
use crate::common::status::Status;
use crate::ffi::sigpipe;

/// The runtime polls 61 tasks between two checks of its sockets. Spawning fewer than that at a time keeps a burst of
/// new tasks from starving the running ones.
const SPAWN_BATCH: usize = 48;

/// How long a caller whose context has ended waits for a runtime that runs no task.
const GRACE: Duration = Duration::from_millis(250);

#[cfg_attr(test, derive(Default))]
pub struct Runtime(Arc<Shared>);

#[derive(Default)]
struct Shared {
    inbox: Arc<Inbox>,
    group_park: GroupPark,
    /// Whether a task may write to a socket in a way that raises SIGPIPE.
    raises_sigpipe: bool,
    state: Mutex<State>,
    /// How many callers are in `turn`.
    turning: AtomicUsize,
    /// Set by the thread itself, which cannot run while the loader's lock is held.
    is_on_thread: AtomicBool,
    thread_has_begun: Notify,
    stop: CancellationToken,
    /// See `clock::RESUMED_AT`. It is kept here while no thread turns the runtime.
    resumed_at: Mutex<Option<Instant>>,
}

#[derive(Default)]
struct State {
    /// Made for the first call.
    tokio: Option<Arc<Tokio>>,
    thread: Option<Arc<JoinableThread>>,
    /// Never reset, so that a call that races with close cannot start a thread that is never stopped.
    is_stopped: bool,
}

/// None only while it is dropped.
struct Tokio(Option<tokio::runtime::Runtime>);

/// When a blocking call ends, as long as the runtime runs.
#[derive(Clone, Copy)]
pub struct Limit<'a> {
    pub context: Option<&'a Context>,
    pub deadline: Option<Instant>,
    /// Whether it may be part of a batch, and then ends with the other calls of that.
    pub may_share_request: bool,
}

impl Runtime {
    pub fn new(raises_sigpipe: bool) -> Runtime {
        Runtime(Arc::new(Shared { raises_sigpipe, ..Shared::default() }))
    }

    /// Runs a call as a task, and blocks until it ends. If it has begun and has no output, the error's outcome is
    /// `MaybeApplied`.
    pub fn run<T: Send + 'static>(&self, call: BoxFuture<'static, T>, limit: Limit<'_>) -> Result<T> {
        let (reply, task) = Reply::of(call);
        self.run_until(task, pin!(reply.ended()), limit)?;
        reply.take().unwrap_or_else(|has_begun| Err(standstill_error(limit.context, has_begun)))
    }

    /// Not generic, so that it is compiled once and not for each call.
    fn run_until(&self, task: BoxedTask, mut ended: Ended<'_>, limit: Limit<'_>) -> Result<()> {
        if self.0.is_on_thread.load(Ordering::Acquire) {
            self.0.inbox.put(task);
        } else if simulation::current().is_none() && one_shot::can_start_runtime() {
            if self.turn(task, ended.as_mut())? {
                return Ok(());
            }
        } else {
            self.start_thread()?;
            self.0.inbox.put(task);
        }
        self.park(ended, limit);
        Ok(())
    }

    /// Turns the runtime until the task has ended, and returns true, or until the thread takes over.
    fn turn(&self, task: BoxedTask, ended: Ended<'_>) -> Result<bool> {
        let shared = &self.0;
        let tokio = shared.tokio(&mut shared.state.lock())?;
        if shared.turning.fetch_add(1, Ordering::Relaxed) > 0 {
            // Where no thread may start, tokio lets the callers take turns.
            _ = self.start_thread();
        }
        let running = async {
            // From inside the runtime, this needs no system call to wake it.
            shared.inbox.put(task);
            let thread_has_begun = pin!(shared.thread_has_begun.notified());
            !shared.is_on_thread.load(Ordering::Acquire)
                && first(pin!(ended), thread_has_begun).await == First::Left(())
        };
        let turn = || shared.block_on(&tokio, running);
        let has_ended = if shared.raises_sigpipe { sigpipe::suppressed(turn) } else { turn() };
        shared.turning.fetch_sub(1, Ordering::Relaxed);
        Ok(has_ended)
    }

    /// Waits for a task that another thread runs. That keeps the limit, unless it is stuck in a callback, waits for the
    /// loader's lock, or was ended by Windows at the exit of the process.
    fn park(&self, mut ended: Ended<'_>, limit: Limit<'_>) {
        let mut cancelled = pin!(async {
            match limit.context {
                Some(context) => context.cancelled().await,
                None => std::future::pending().await,
            }
        });
        loop {
            let next_check = limit.context.and_then(Context::check_ownerships).map(|pause| clock::now() + pause);
            let until = [limit.deadline, next_check].into_iter().flatten().min();
            let ended = pin!(ended.as_mut());
            let either = first(ended, cancelled.as_mut());
            let waited = match limit.may_share_request {
                true => self.0.group_park.wait_until(either, until),
                false => park::wait_until(either, until),
            };
            match waited {
                Some(First::Left(())) => return,
                None if until != limit.deadline => {}
                None | Some(First::Right(())) => break,
            }
        }
        while self.runs_tasks(ended.as_mut()) {}
    }

    /// Waits for `GRACE`, and returns whether a new task has run in that time. Returns false at once if the call ends.
    fn runs_tasks(&self, mut ended: Ended<'_>) -> bool {
        let has_run = Arc::new(AtomicBool::new(false));
        let sign = has_run.clone();
        self.0.inbox.put(Box::pin(async move { sign.store(true, Ordering::Relaxed) }));
        // In two halves, because a stop of the whole process may use up one of them.
        for _ in 0..2 {
            if park::wait_until(ended.as_mut(), clock::now().checked_add(GRACE / 2)).is_some() {
                return false;
            }
        }
        has_run.load(Ordering::Relaxed)
    }

    /// Spawns a detached task, which runs until it finishes or the runtime stops.
    pub fn spawn(&self, task: BoxedTask) -> Result<()> {
        self.start_thread()?;
        self.0.inbox.put(task);
        Ok(())
    }

    /// Starts the thread unless it exists. Never waits for it, because the caller may hold the loader's lock.
    pub fn start_thread(&self) -> Result<()> {
        let mut state = self.0.state.lock();
        if state.is_stopped {
            return Err(closed());
        }
        if state.thread.is_some() {
            return Ok(());
        }
        let shared = self.0.clone();
        if let Some(simulation) = simulation::current() {
            let main = async move { _ = first(pin!(shared.until_stopped()), pin!(serve(shared.inbox.clone()))).await };
            state.thread = Some(JoinableThread::simulate(simulation, Box::pin(main)));
            return Ok(());
        }
        // A caller that is exiting may have lost the thread-local storage that this needs. The thread then does it.
        if one_shot::has_thread_storage() {
            shared.tokio(&mut state)?;
        }
        let thread = JoinableThread::start("etcd-client", move || shared.run_thread());
        state.thread = Some(thread.map_err(|error| cannot_start("thread", &error))?);
        Ok(())
    }

    /// Whether Windows has ended the thread, as it does before the destructors of a DLL run at the exit of the process.
    pub fn has_lost_thread(&self) -> bool {
        self.0.state.lock().thread.as_ref().is_some_and(|thread| thread.was_killed())
    }

    /// Stops the runtime permanently and returns whether its thread exited by `until`. Several threads may call this at once.
    pub fn stop(&self, until: Option<Instant>) -> bool {
        self.0.request_stop().is_none_or(|thread| thread.join_until(until))
    }
}

type Ended<'a> = std::pin::Pin<&'a mut dyn Future<Output = ()>>;

impl Drop for Runtime {
    fn drop(&mut self) {
        self.0.request_stop();
    }
}

impl Shared {
    fn tokio(&self, state: &mut State) -> Result<Arc<Tokio>> {
        if state.is_stopped {
            return Err(closed());
        }
        if let Some(tokio) = &state.tokio {
            return Ok(tokio.clone());
        }
        let runtime = Builder::new_current_thread().enable_io().enable_time().build();
        let runtime = runtime.map_err(|error| cannot_start("runtime", &error))?;
        runtime.spawn(serve(self.inbox.clone()));
        Ok(state.tokio.insert(Arc::new(Tokio(Some(runtime)))).clone())
    }

    /// tokio lets one thread at a time run the tasks. Meanwhile the others poll only their `future`.
    fn block_on<T: Default>(&self, tokio: &Tokio, future: impl Future<Output = T>) -> T {
        RESUMED_AT.set(*self.resumed_at.lock());
        let output = tokio.0.as_ref().map(|runtime| runtime.block_on(unconstrained(future)));
        *self.resumed_at.lock() = RESUMED_AT.take();
        output.unwrap_or_default()
    }

    fn run_thread(&self) {
        let built = self.tokio(&mut self.state.lock());
        let Ok(tokio) = built else { return self.inbox.close() };
        let deferring = tokio.0.as_ref().map(Deferring::begin);
        self.block_on(&tokio, self.until_stopped());
        drop(deferring);
    }

    async fn until_stopped(&self) {
        self.is_on_thread.store(true, Ordering::Release);
        self.thread_has_begun.notify_waiters();
        self.stop.cancelled().await;
    }

    /// Returns the thread, if there is one. That then drops the tasks, and with them the connections.
    fn request_stop(&self) -> Option<Arc<JoinableThread>> {
        let mut state = self.state.lock();
        state.is_stopped = true;
        let thread = state.thread.clone();
        let tokio = state.tokio.take();
        drop(state);
        drop(tokio);
        self.stop.cancel();
        thread
    }
}

impl Drop for Tokio {
    /// Unlike a plain drop, this does not panic inside another runtime.
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

/// Starts the tasks that arrive. When it is dropped, even unpolled, it closes the inbox, so that none stays queued for ever.
fn serve(inbox: Arc<Inbox>) -> impl Future<Output = ()> + Send {
    struct CloseOnDrop(Arc<Inbox>);
    impl Drop for CloseOnDrop {
        fn drop(&mut self) {
            self.0.close();
        }
    }
    let incoming = CloseOnDrop(inbox);
    async move {
        let incoming = &incoming;
        loop {
            for (number, task) in (1..).zip(incoming.0.take().await) {
                spawn_boxed(task);
                if number % SPAWN_BATCH == 0 {
                    tokio::task::yield_now().await;
                }
            }
        }
    }
}

fn closed() -> Error {
    Error::new(Status::Closed, "the client was closed")
}

fn cannot_start(what: &str, error: &std::io::Error) -> Error {
    Error::new(Status::Internal, format!("cannot start the internal {what}: {error}"))
}

#[cold]
fn standstill_error(context: Option<&Context>, has_begun: bool) -> Error {
    let status = context.map(Context::status).filter(|status| *status != Status::Ok);
    let text = "the call was given up, because the thread that runs the client's calls stands still; a log callback or a \
                signal handler may be blocking it, or the caller may hold the loader's lock";
    let outcome = if has_begun { Outcome::MaybeApplied } else { Outcome::NotApplied };
    Error::new(status.unwrap_or(Status::DeadlineExceeded), text).with_outcome(outcome)
}

#[cfg(test)]
#[path = "runtime_tests.rs"]
mod tests;
