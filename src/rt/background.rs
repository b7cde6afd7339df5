//! The background thread: a client's single-threaded tokio runtime, started on first use. It runs work that has no
//! calling thread, such as asynchronous calls and watches, and blocking calls that get no lane. A panic in a spawned
//! task poisons the client. Tasks reach it through `inbox.rs`.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::sync::mpsc::sync_channel;
use std::time::Instant;

use tokio::runtime::Builder;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

use super::callback::deferred::Deferring;
use super::caretaker::Caretaker;
use super::future::{BoxFuture, First, first};
use super::inbox::Inbox;
use super::park;
use super::poison::Poison;
use super::resources::Resources;
use super::spawn::spawn_boxed;
use super::thread::JoinableThread;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::simulation;
use crate::common::status::Status;
use crate::ffi::panics;

/// The runtime polls 61 tasks between two checks of its sockets. Spawning fewer than that at a time keeps a burst of
/// new tasks from starving the running ones.
const SPAWN_BATCH: usize = 48;

pub struct Background<R> {
    state: Mutex<ThreadState<R>>,
    caretaker: Arc<Caretaker>,
    /// Set when a spawned task panics.
    poison: Arc<Poison>,
}

struct ThreadState<R> {
    worker: Option<Worker<R>>,
    /// Never reset, so that a call that races with close cannot start a thread that is never stopped.
    is_stopped: bool,
}

struct Worker<R> {
    inbox: Arc<Inbox>,
    resources: Arc<R>,
    stop: CancellationToken,
    thread: Arc<JoinableThread>,
}

impl<R: Resources> Background<R> {
    pub fn new(poison: Arc<Poison>, caretaker: Arc<Caretaker>) -> Background<R> {
        let state = Mutex::new(ThreadState { worker: None, is_stopped: false });
        Background { state, caretaker, poison }
    }

    /// Runs a whole call on the background thread and blocks until it ends, which costs one thread switch each way. Not
    /// inlined, because few calls take this path.
    #[cold]
    #[inline(never)]
    pub fn run<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &self,
        call: impl FnOnce(Arc<R>) -> F,
    ) -> Result<T> {
        let (inbox, resources) = self.ensure_started()?;
        let (call, (sender, mut receiver)) = (call(resources), oneshot::channel());
        run_to_end(&inbox, Box::pin(async move { drop(sender.send(call.await)) }))?;
        receiver.try_recv().map_err(|_| ended_early())
    }

    /// Spawns a detached task, which runs until it finishes or the thread stops.
    pub fn spawn<F: Future<Output = ()> + Send + 'static>(&self, task: impl FnOnce(Arc<R>) -> F) -> Result<()> {
        let (inbox, resources) = self.ensure_started()?;
        inbox.put(Box::pin(self.poison.guard(task(resources))));
        Ok(())
    }

    fn ensure_started(&self) -> Result<(Arc<Inbox>, Arc<R>)> {
        let mut state = self.state.lock();
        if state.is_stopped {
            return Err(Error::new(Status::Closed, "the client was closed"));
        }
        let worker = match state.worker.take() {
            Some(worker) => worker,
            None => start(&self.poison, &self.caretaker)?,
        };
        let worker = state.worker.insert(worker);
        Ok((worker.inbox.clone(), worker.resources.clone()))
    }

    /// Stops the thread permanently and returns whether it exited by `until`. Several threads may call this at once.
    pub fn stop(&self, until: Option<Instant>) -> bool {
        let mut state = self.state.lock();
        state.is_stopped = true;
        let Some(worker) = &state.worker else { return true };
        worker.stop.cancel();
        let thread = worker.thread.clone();
        drop(state);
        let has_ended = thread.join_until(until);
        if has_ended {
            let worker = self.state.lock().worker.take();
            drop(worker);
        }
        has_ended
    }
}

impl<R> Drop for Background<R> {
    /// Signals the thread to stop, without waiting for it.
    fn drop(&mut self) {
        if let Some(worker) = self.state.get_mut().worker.take() {
            worker.stop.cancel();
        }
    }
}

/// Not generic, so that it is compiled once and not for each call.
fn run_to_end(inbox: &Inbox, call: BoxFuture<'static, ()>) -> Result<()> {
    let (sender, receiver) = oneshot::channel();
    inbox.put(Box::pin(panics::then(call, move |result| drop(sender.send(result)))));
    // Inside a task of a Rust host, tokio would stop waking this thread once that task's budget is spent.
    let result = park::wait_until(tokio::task::coop::unconstrained(receiver), None).and_then(Result::ok);
    result.unwrap_or_else(|| Err(ended_early()))
}

fn ended_early() -> Error {
    Error::new(Status::Internal, "the internal runtime ended before the call")
}

fn start<R: Resources>(poison: &Arc<Poison>, caretaker: &Arc<Caretaker>) -> Result<Worker<R>> {
    let (stop, inbox) = (CancellationToken::new(), Arc::new(Inbox::default()));
    let (stopped, incoming) = (stop.clone(), CloseOnDrop(inbox.clone()));
    let thread = match simulation::current() {
        Some(simulation) => {
            JoinableThread::simulate(simulation, Box::pin(async move { serve(&incoming, &stopped).await }))
        }
        None => start_thread(incoming, stopped)?,
    };
    inbox.put(Box::pin(poison.guard(caretaker.clone().run())));
    Ok(Worker { inbox, resources: Arc::new(R::for_background(caretaker)), stop, thread })
}

fn start_thread(incoming: CloseOnDrop, stopped: CancellationToken) -> Result<Arc<JoinableThread>> {
    let failed = |what: &str, error: std::io::Error| {
        Error::new(Status::Internal, format!("cannot start the internal {what}: {error}"))
    };
    let (starting, started) = sync_channel(1);
    // Build the runtime on the new thread: an exiting caller may already have lost its thread-local storage.
    let thread = JoinableThread::start("etcd-client", move || {
        let runtime = match Builder::new_current_thread().enable_io().enable_time().build() {
            Ok(runtime) => runtime,
            Err(error) => return drop(starting.send(Err(error))),
        };
        let _ = starting.send(Ok(()));
        let deferring = Deferring::begin(&runtime);
        runtime.block_on(serve(&incoming, &stopped));
        drop(deferring);
        drop(incoming);
        runtime.shutdown_background();
    })
    .map_err(|error| failed("thread", error))?;
    match started.recv() {
        Ok(built) => built.map_err(|error| failed("runtime", error))?,
        Err(_) => return Err(Error::new(Status::Internal, "the internal thread has ended at its start")),
    }
    Ok(thread)
}

/// Starts the tasks that arrive, until the thread is stopped.
async fn serve(incoming: &CloseOnDrop, stopped: &CancellationToken) {
    let serving = async {
        loop {
            for (number, task) in (1..).zip(incoming.0.take().await) {
                spawn_boxed(task);
                if number % SPAWN_BATCH == 0 {
                    tokio::task::yield_now().await;
                }
            }
        }
    };
    let _: First<(), Infallible> = first(pin!(stopped.cancelled()), pin!(serving)).await;
}

/// Closes the inbox however the thread exits, so that no task stays queued forever.
struct CloseOnDrop(Arc<Inbox>);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        self.0.close();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::*;

    #[test]
    fn it_starts_when_needed_runs_calls_and_stops() {
        let background = Background::<()>::new(Arc::default(), Arc::default());
        let name = background.run(|_| async { std::thread::current().name().map(str::to_owned) }).expect("a result");
        assert_eq!(name.as_deref(), Some("etcd-client"));
        assert!(background.stop(None));
        assert!(background.stop(None), "stopping twice is fine");
    }

    #[test]
    fn a_call_that_panics_there_gives_the_error_with_its_place_and_the_next_one_runs() {
        let background = Background::<()>::new(Arc::default(), Arc::default());
        let error = background.run::<(), _>(|_| async { panic!("the sky falls") }).expect_err("a panic");
        assert_eq!(error.status(), Status::Panic);
        assert!(
            error.message().contains("the sky falls") && error.message().contains(concat!(file!(), ":")),
            "{error}"
        );
        assert_eq!(background.run(|_| async { 7 }).ok(), Some(7));
        assert!(background.stop(None));
    }

    #[test]
    fn a_task_that_panics_there_takes_the_trust() {
        let poison = Arc::new(Poison::default());
        let background = Background::<()>::new(poison.clone(), Arc::default());
        background.spawn(|_| async { panic!("the sky falls") }).expect("started");
        background.run(|_| async {}).expect("after the task");
        let error = poison.check().expect_err("poisoned");
        assert!(error.message().contains(concat!(file!(), ":")), "{error}");
        assert!(background.stop(None));
    }

    #[test]
    fn a_crowd_that_comes_does_not_keep_a_task_waiting_that_is_under_way() {
        let background = Background::<()>::new(Arc::default(), Arc::default());
        let begun = Arc::new(AtomicUsize::new(0));
        let (sender, receiver) = std::sync::mpsc::channel::<()>();
        // Block the thread until the whole burst is queued.
        background.spawn(|_| async move { receiver.recv().unwrap_or_default() }).expect("started");
        let (counted, (report, steps)) = (begun.clone(), std::sync::mpsc::channel());
        let in_progress = async move {
            for _ in 0..10 {
                tokio::task::yield_now().await;
            }
            report.send(counted.load(Ordering::Relaxed)).unwrap_or_default();
        };
        background.spawn(|_| in_progress).expect("started");
        for _ in 0..10_000 {
            let begun = begun.clone();
            let begin = async move { _ = begun.fetch_add(1, Ordering::Relaxed) };
            background.spawn(|_| begin).expect("started");
        }
        drop(sender);
        let meanwhile = steps.recv().expect("ten steps");
        assert!(meanwhile < 5000, "{meanwhile} have begun before its tenth step");
        assert!(background.stop(None));
    }

    #[test]
    fn calls_from_one_task_of_another_runtime_outlast_its_budget() {
        let background = Background::<()>::new(Arc::default(), Arc::default());
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        runtime.block_on(async { (0..200).for_each(|_| background.run(|_| async {}).expect("a result")) });
    }

    #[test]
    fn a_second_stop_waits_as_well() {
        let background = Background::<()>::new(Arc::default(), Arc::default());
        let (sender, receiver) = std::sync::mpsc::channel::<()>();
        background.spawn(|_| async move { receiver.recv().unwrap_or_default() }).expect("started");
        let soon = || Some(Instant::now() + std::time::Duration::from_millis(100));
        std::thread::sleep(std::time::Duration::from_millis(50));
        assert!(!background.stop(soon()), "first: not in time");
        assert!(!background.stop(soon()), "second: the thread is still there");
        drop(sender);
    }
}
