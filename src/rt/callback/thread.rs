//! The thread that runs a client's callbacks when the application supplies no queue. It starts when the first callback
//! is registered. A slow callback delays other callbacks, but never network I/O.

use std::sync::Arc;
use std::task::Wake;
use std::time::Instant;

use super::deferred;
use super::queue::{CallbackQueue, Job, PollTimeout};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::sync::Mutex;
use crate::rt::thread::JoinableThread;

#[derive(Default)]
pub struct CallbackThread {
    jobs: CallbackQueue<()>,
    state: Mutex<ThreadState>,
}

#[derive(Default)]
struct ThreadState {
    /// Whether a thread is running and will see a job pushed now.
    is_running: bool,
    /// Once set, the thread exits when it has no work. A later job starts a new thread.
    exit_when_idle: bool,
    /// The number of reservations for callbacks that will be pushed later.
    reserved: usize,
    /// Set if nobody will join the thread. Keeping its handle would then keep its stack.
    is_detached: bool,
    thread: Option<Arc<JoinableThread>>,
}

/// Keeps the callback thread alive.
pub struct Reservation(Arc<CallbackThread>);

impl CallbackThread {
    /// For callbacks that belong to no client. The thread exits as soon as it has no work, and is not joined.
    pub fn transient() -> Arc<CallbackThread> {
        let state = Mutex::new(ThreadState { exit_when_idle: true, is_detached: true, ..ThreadState::default() });
        Arc::new(CallbackThread { jobs: CallbackQueue::default(), state })
    }

    /// Starts the thread when a callback is registered, so that nothing can fail when the callback is due.
    pub fn reserve(self: &Arc<CallbackThread>) -> Result<Reservation> {
        let mut state = self.state.lock();
        self.ensure_running(&mut state)?;
        state.reserved += 1;
        Ok(Reservation(self.clone()))
    }

    pub fn push(self: &Arc<CallbackThread>, job: Job) {
        let mut state = self.state.lock();
        // Cannot fail, because this queue is never closed.
        let _ = self.jobs.push(job);
        // If no thread can be started, the job waits for the next try or for `stop`.
        let _ = self.ensure_running(&mut state);
        drop(state);
        deferred::wake_after_ready_tasks(self.clone().into());
    }

    fn ensure_running(self: &Arc<CallbackThread>, state: &mut ThreadState) -> Result<()> {
        if state.is_running {
            return Ok(());
        }
        let serving = Arc::clone(self);
        let thread = JoinableThread::start("etcd-callbacks", move || serving.run()).map_err(|error| {
            Error::new(Status::Internal, format!("cannot start the thread that runs callbacks: {error}"))
        })?;
        state.is_running = true;
        state.thread = (!state.is_detached).then_some(thread);
        Ok(())
    }

    fn run(&self) {
        loop {
            self.jobs.serve(PollTimeout::Infinite, u64::MAX);
            let mut state = self.state.lock();
            // `push` takes the same lock, so either it sees that the thread has exited or the thread sees its job.
            if state.exit_when_idle && state.reserved == 0 && self.jobs.is_empty() {
                state.is_running = false;
                return;
            }
        }
    }

    /// Lets the thread exit once it has no work. Does not block.
    pub fn request_stop(&self) {
        self.state.lock().exit_when_idle = true;
        self.jobs.wakeup();
    }

    /// Like `request_stop`, but waits. Returns whether the thread exited by `until`. Several threads may call this at
    /// once.
    pub fn stop(&self, until: Option<Instant>) -> bool {
        let mut state = self.state.lock();
        state.exit_when_idle = true;
        let (thread, is_running) = (state.thread.clone(), state.is_running);
        drop(state);
        if is_running {
            self.jobs.wakeup();
        }
        if !thread.is_none_or(|thread| thread.join_until(until)) {
            return false;
        }
        // Run the jobs for which no thread could be started.
        if !self.jobs.is_empty() && !self.state.lock().is_running {
            self.jobs.serve(PollTimeout::Zero, u64::MAX);
        }
        true
    }
}

impl Wake for CallbackThread {
    fn wake(self: Arc<Self>) {
        self.jobs.announce();
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.reserved = state.reserved.saturating_sub(1);
        let may_exit = state.exit_when_idle && state.reserved == 0;
        drop(state);
        if may_exit {
            self.0.jobs.wakeup();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use super::*;

    fn thread_name(callbacks: &Arc<CallbackThread>) -> Option<String> {
        let (sender, receiver) = channel();
        callbacks.push(Box::new(move || drop(sender.send(std::thread::current().name().map(str::to_owned)))));
        receiver.recv().expect("the job ran")
    }

    #[test]
    fn jobs_run_on_a_thread_of_its_own_which_ends() {
        let callbacks = Arc::new(CallbackThread::default());
        let reserved = callbacks.reserve().expect("a thread");
        assert_eq!(thread_name(&callbacks).as_deref(), Some("etcd-callbacks"));
        assert!(!callbacks.stop(Some(Instant::now())), "something will come");
        drop(reserved);
        assert!(callbacks.stop(None) && callbacks.stop(None));
    }

    #[test]
    fn what_waits_when_it_is_stopped_is_done_and_what_comes_later_too() {
        let callbacks = Arc::new(CallbackThread::default());
        let (sender, receiver) = channel();
        for number in 0..100 {
            let sender = sender.clone();
            callbacks.push(Box::new(move || sender.send(number).expect("somebody counts")));
        }
        assert!(callbacks.stop(None));
        assert_eq!(receiver.try_iter().count(), 100);
        assert_eq!(thread_name(&callbacks).as_deref(), Some("etcd-callbacks"));
        assert!(callbacks.stop(None), "that thread ends by itself");
    }

    #[test]
    fn a_transient_thread_leaves_no_handle() {
        let callbacks = CallbackThread::transient();
        assert!(thread_name(&callbacks).is_some());
        assert!(callbacks.state.lock().thread.is_none());
    }

    #[test]
    fn a_passing_thread_ends_behind_a_job_that_is_no_callback() {
        let callbacks = CallbackThread::transient();
        let (sender, receiver) = channel();
        callbacks.push(Box::new(move || sender.send(()).expect("somebody waits")));
        receiver.recv().expect("the job ran");
        std::thread::sleep(std::time::Duration::from_secs(2));
        assert!(
            !callbacks.state.lock().is_running,
            "the thread is still there, strong {}",
            Arc::strong_count(&callbacks)
        );
    }

    #[test]
    fn after_a_job_that_panics_the_next_one_runs() {
        let callbacks = Arc::new(CallbackThread::default());
        callbacks.push(Box::new(|| panic!("a bug")));
        std::thread::sleep(std::time::Duration::from_millis(300));
        let (sender, receiver) = channel();
        callbacks.push(Box::new(move || sender.send(()).expect("somebody waits")));
        receiver.recv_timeout(std::time::Duration::from_secs(2)).expect("the job ran");
    }

    #[test]
    fn a_second_stop_waits_as_well() {
        let callbacks = Arc::new(CallbackThread::default());
        let (sender, receiver) = channel::<()>();
        callbacks.push(Box::new(move || receiver.recv().unwrap_or_default()));
        let soon = || Some(Instant::now() + std::time::Duration::from_millis(100));
        assert!(!callbacks.stop(soon()), "first: not in time");
        assert!(!callbacks.stop(soon()), "second: the callback still runs");
        drop(sender);
    }

    #[test]
    fn a_stop_beside_jobs_that_are_no_callbacks_ends() {
        for round in 0..3000 {
            let callbacks = Arc::new(CallbackThread::default());
            drop(callbacks.reserve().expect("a thread"));
            let pushing = callbacks.clone();
            let pusher = std::thread::spawn(move || (0..200).for_each(|_| pushing.push(Box::new(|| {}))));
            (0..round * 10).for_each(|_| std::hint::spin_loop());
            assert!(callbacks.stop(Some(Instant::now() + std::time::Duration::from_secs(3))), "round {round}");
            pusher.join().expect("no panic");
            callbacks.request_stop();
        }
    }
}
