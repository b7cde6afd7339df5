//! A queue of pending callbacks, served by the application's event loop or by the callback thread.

use std::collections::VecDeque;
use std::panic::AssertUnwindSafe;
use std::time::Instant;

use crate::rt::callback;
use crate::rt::sync::{Condvar, Mutex, MutexGuard, process_id};
use crate::rt::waiting::wait_while;

/// A unit of work for the thread that runs callbacks. Dropping it without running it frees its user data.
pub type Job = Box<dyn FnOnce() + Send>;

/// Notifies an event loop that jobs are pending.
pub trait Signal: Send {
    fn raise(&self);
    fn lower(&self);
}

/// How long a poll waits for a job.
#[derive(Debug, Clone, Copy)]
pub enum PollTimeout {
    Zero,
    Until(Instant),
    Infinite,
}

pub struct CallbackQueue<S> {
    state: Mutex<QueueState<S>>,
    changed: Condvar,
    process: u32,
}

/// The result of one call to `serve`.
pub struct Served {
    pub called: u64,
    pub had_jobs: bool,
    pub was_woken: bool,
}

struct QueueState<S> {
    jobs: VecDeque<Job>,
    /// Raised while a job or a wakeup is pending.
    signal: Option<S>,
    is_raised: bool,
    /// Pending wakeups. Each makes one poll return.
    wakeups: usize,
    is_closed: bool,
    waiters: usize,
}

impl<S> Default for CallbackQueue<S> {
    fn default() -> CallbackQueue<S> {
        let state = QueueState {
            jobs: VecDeque::new(),
            signal: None,
            is_raised: false,
            wakeups: 0,
            is_closed: false,
            waiters: 0,
        };
        CallbackQueue { state: Mutex::new(state), changed: Condvar::new(), process: process_id() }
    }
}

impl<S: Signal> CallbackQueue<S> {
    /// Adds a job, which `announce` must follow. Returns the job as the error if the queue is closed.
    pub fn push(&self, job: Job) -> Result<(), Job> {
        let mut state = self.state.lock();
        if state.is_closed {
            return Err(job);
        }
        state.jobs.push_back(job);
        Ok(())
    }

    /// Raises the signal and wakes a waiting thread for each job.
    pub fn announce(&self) {
        let mut state = self.state.lock();
        state.update_signal();
        let to_wake = state.waiters.min(state.jobs.len());
        // A woken thread may take this one's processor, and would then wait for the lock.
        drop(state);
        (0..to_wake).for_each(|_| self.changed.notify_one());
    }

    /// Runs jobs, including those pushed meanwhile, until `max_callbacks` callbacks have run or the queue is empty. If
    /// there is no job, waits for one up to `timeout`. Returns the number of callbacks that ran.
    pub fn poll(&self, timeout: PollTimeout, max_callbacks: u64) -> u64 {
        loop {
            let served = self.serve(timeout, max_callbacks);
            // A job that only frees user data is not a callback, and a result of 0 must mean that none is pending.
            if served.called > 0 || !served.had_jobs || served.was_woken {
                return served.called;
            }
        }
    }

    /// One round of `poll`. Returns even if none of the jobs ran a callback.
    pub fn serve(&self, timeout: PollTimeout, max_callbacks: u64) -> Served {
        let (state, was_woken) = self.wait_for_work(timeout);
        Served { was_woken, ..self.run_jobs(state, max_callbacks) }
    }

    /// Like `poll`, but neither waits nor uses up a wakeup.
    pub fn run_pending(&self, max_callbacks: u64) -> u64 {
        self.run_jobs(self.state.lock(), max_callbacks).called
    }

    fn run_jobs<'a>(&'a self, mut state: MutexGuard<'a, QueueState<S>>, max_callbacks: u64) -> Served {
        let before = callback::called();
        let called = || callback::called().wrapping_sub(before);
        let mut had_jobs = false;
        while called() < max_callbacks
            && let Some(job) = state.jobs.pop_front()
        {
            drop(state);
            had_jobs = true;
            // A panicking job must not keep the others from running.
            let _ = std::panic::catch_unwind(AssertUnwindSafe(job));
            if process_id() != self.process {
                // The callback forked and this is the child, where the lock may be held forever.
                return Served { called: called(), had_jobs: false, was_woken: false };
            }
            state = self.state.lock();
        }
        // Update once at the end, or jobs that push jobs would toggle the signal repeatedly.
        state.update_signal();
        Served { called: called(), had_jobs, was_woken: false }
    }

    /// Waits for a job, a wakeup or the timeout. Returns the lock and whether a wakeup was consumed.
    fn wait_for_work(&self, timeout: PollTimeout) -> (MutexGuard<'_, QueueState<S>>, bool) {
        let mut state = self.state.lock();
        state.waiters += 1;
        match timeout {
            PollTimeout::Zero => {}
            PollTimeout::Until(until) => {
                state = wait_while(&self.changed, &self.state, state, Some(until), |state| !state.has_work())
            }
            PollTimeout::Infinite => {
                state = wait_while(&self.changed, &self.state, state, None, |state| !state.has_work())
            }
        }
        state.waiters -= 1;
        let was_woken = state.wakeups > 0;
        state.wakeups = state.wakeups.saturating_sub(1);
        (state, was_woken)
    }

    /// Makes one `poll` stop waiting: a current one if there is any, otherwise the next.
    pub fn wakeup(&self) {
        let mut state = self.state.lock();
        state.wakeups = state.wakeups.saturating_add(1);
        state.update_signal();
        if state.waiters > 0 {
            self.changed.notify_one();
        }
    }

    /// Applies `read` to the signal, which `make` creates on first use.
    pub fn signal<R>(&self, make: impl FnOnce() -> Option<S>, read: impl FnOnce(&S) -> R) -> Option<R> {
        let mut state = self.state.lock();
        if state.signal.is_none() {
            state.signal = make();
            state.is_raised = false;
            state.update_signal();
        }
        state.signal.as_ref().map(read)
    }

    /// Rejects further jobs and drops the pending ones on the calling thread.
    pub fn close(&self) {
        let mut state = self.state.lock();
        state.is_closed = true;
        let pending = std::mem::take(&mut state.jobs);
        drop(state);
        // Drop them outside the lock: they free user data, and the application's destructor may use the queue.
        drop(pending);
    }

    pub fn is_empty(&self) -> bool {
        self.state.lock().jobs.is_empty()
    }
}

impl<S: Signal> QueueState<S> {
    fn has_work(&self) -> bool {
        self.wakeups > 0 || !self.jobs.is_empty()
    }

    /// Raises or lowers the signal to match `has_work`.
    fn update_signal(&mut self) {
        let should_be_raised = self.has_work();
        if self.is_raised == should_be_raised {
            return;
        }
        self.is_raised = should_be_raised;
        match (&self.signal, should_be_raised) {
            (Some(signal), true) => signal.raise(),
            (Some(signal), false) => signal.lower(),
            (None, _) => {}
        }
        if !should_be_raised {
            // Release the memory that a burst needed.
            self.jobs.shrink_to(64);
        }
    }
}

/// For a queue that no event loop watches.
impl Signal for () {
    fn raise(&self) {}
    fn lower(&self) {}
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
    use std::time::Duration;

    use super::*;

    #[derive(Default)]
    struct Flag(Arc<AtomicBool>);

    impl Signal for Flag {
        fn raise(&self) {
            self.0.store(true, Ordering::Relaxed);
        }
        fn lower(&self) {
            self.0.store(false, Ordering::Relaxed);
        }
    }

    fn push(queue: &CallbackQueue<Flag>, job: impl FnOnce() + Send + 'static) {
        assert!(queue.push(Box::new(move || callback::call(job))).is_ok());
        queue.announce();
    }

    #[test]
    fn jobs_run_in_order_and_only_as_many_as_are_wanted() {
        let queue = CallbackQueue::default();
        let order = Arc::new(Mutex::new(Vec::new()));
        for number in 0..5 {
            let order = order.clone();
            push(&queue, move || order.lock().push(number));
        }
        assert_eq!(queue.poll(PollTimeout::Zero, 2), 2);
        assert_eq!(queue.poll(PollTimeout::Infinite, u64::MAX), 3);
        assert_eq!(queue.poll(PollTimeout::Zero, u64::MAX), 0);
        assert_eq!(*order.lock(), [0, 1, 2, 3, 4]);
    }

    #[test]
    fn a_job_that_adds_another_again_and_again_does_not_hold_the_thread_for_ever() {
        fn add(queue: &Arc<CallbackQueue<Flag>>) {
            let again = queue.clone();
            push(queue, move || add(&again));
        }
        let queue = Arc::new(CallbackQueue::default());
        add(&queue);
        assert_eq!(queue.poll(PollTimeout::Zero, 100), 100);
        assert!(!queue.is_empty());
        queue.close();
    }

    #[test]
    fn the_signal_is_up_exactly_while_there_is_something_to_do() {
        let queue = CallbackQueue::default();
        push(&queue, || {});
        let flag = queue.signal(|| Some(Flag::default()), |flag| flag.0.clone()).expect("a signal");
        let is_up = || flag.load(Ordering::Relaxed);
        assert!(is_up(), "made late, and something waited");
        push(&queue, || {});
        queue.poll(PollTimeout::Zero, 1);
        assert!(is_up(), "one is left");
        queue.poll(PollTimeout::Zero, 1);
        assert!(!is_up());
        queue.wakeup();
        assert!(is_up());
        assert_eq!(queue.poll(PollTimeout::Infinite, 1), 0);
        assert!(!is_up());
    }

    #[test]
    fn a_wait_ends_by_a_job_by_a_wakeup_or_by_the_time() {
        let queue = Arc::new(CallbackQueue::<Flag>::default());
        let polling = queue.clone();
        let poller = std::thread::spawn(move || polling.poll(PollTimeout::Infinite, 1));
        push(&queue, || {});
        assert_eq!(poller.join().expect("no panic"), 1);
        let polling = queue.clone();
        let poller = std::thread::spawn(move || polling.poll(PollTimeout::Infinite, 1));
        queue.wakeup();
        assert_eq!(poller.join().expect("no panic"), 0);
        assert_eq!(queue.poll(PollTimeout::Until(Instant::now() + Duration::from_millis(5)), 1), 0);
    }

    #[test]
    fn a_closed_queue_drops_what_waits_and_takes_nothing() {
        let queue = CallbackQueue::<()>::default();
        let dropped = Arc::new(AtomicU32::new(0));
        struct CountDrop(Arc<AtomicU32>);
        impl Drop for CountDrop {
            fn drop(&mut self) {
                self.0.fetch_add(1, Ordering::Relaxed);
            }
        }
        let counted = CountDrop(dropped.clone());
        assert!(queue.push(Box::new(move || drop(counted))).is_ok());
        queue.close();
        assert_eq!(dropped.load(Ordering::Relaxed), 1);
        assert!(queue.push(Box::new(|| {})).is_err());
    }

    #[test]
    fn two_wakeups_for_two_polls() {
        let queue = Arc::new(CallbackQueue::<Flag>::default());
        let (done, ended) = std::sync::mpsc::channel();
        for _ in 0..2 {
            let (polling, done) = (queue.clone(), done.clone());
            std::thread::spawn(move || {
                polling.poll(PollTimeout::Infinite, 1);
                let _ = done.send(());
            });
        }
        while queue.state.lock().waiters < 2 {
            std::thread::yield_now();
        }
        queue.wakeup();
        queue.wakeup();
        let ended = (0..2).filter(|_| ended.recv_timeout(std::time::Duration::from_secs(2)).is_ok()).count();
        assert_eq!(ended, 2, "threads that returned of 2");
    }
}
