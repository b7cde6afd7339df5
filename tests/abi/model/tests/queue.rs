//! Checks `CallbackQueue` in every interleaving of push, poll, wakeup and close.

use std::sync::Arc;

use etcd_test_model::rt::callback;
use etcd_test_model::rt::callback::queue::{CallbackQueue, Job, PollTimeout, Signal};
use loom::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use loom::thread;

#[derive(Clone)]
struct Flag(Arc<AtomicBool>);

impl Signal for Flag {
    fn raise(&self) {
        self.0.store(true, Ordering::SeqCst);
    }
    fn lower(&self) {
        self.0.store(false, Ordering::SeqCst);
    }
}

type Queue = Arc<CallbackQueue<Flag>>;

fn queue() -> (Queue, Flag) {
    let (queue, flag) = (Queue::default(), Flag(Arc::new(AtomicBool::new(false))));
    queue.signal(|| Some(flag.clone()), |_| ());
    (queue, flag)
}

/// Counts how many jobs ran and how many were dropped.
#[derive(Clone)]
struct Counts {
    ran: Arc<AtomicUsize>,
    dropped: Arc<AtomicUsize>,
}

struct DropCounter(Arc<AtomicUsize>);

impl Drop for DropCounter {
    fn drop(&mut self) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }
}

impl Counts {
    fn new() -> Counts {
        Counts { ran: Arc::new(AtomicUsize::new(0)), dropped: Arc::new(AtomicUsize::new(0)) }
    }

    fn job(&self) -> Job {
        let (ran, held) = (self.ran.clone(), DropCounter(self.dropped.clone()));
        Box::new(move || {
            callback::call(|| ran.fetch_add(1, Ordering::SeqCst));
            drop(held);
        })
    }

    fn get(&self) -> (usize, usize) {
        (self.ran.load(Ordering::SeqCst), self.dropped.load(Ordering::SeqCst))
    }
}

fn push(queue: &Queue, job: Job) {
    assert!(queue.push(job).is_ok());
    queue.announce();
}

fn poll_until(queue: &Queue, count: u64) {
    let mut ran = 0;
    while ran < count {
        ran += queue.poll(PollTimeout::Infinite, 1);
    }
}

#[test]
fn no_job_is_lost_and_nobody_waits_for_ever() {
    loom::model(|| {
        let ((queue, flag), counts) = (queue(), Counts::new());
        let pushing = (queue.clone(), counts.job());
        let pusher = thread::spawn(move || push(&pushing.0, pushing.1));
        push(&queue, counts.job());
        poll_until(&queue, 2);
        pusher.join().expect("no panic");
        assert_eq!(counts.get(), (2, 2));
        assert!(!flag.0.load(Ordering::SeqCst), "nothing waits, and the event loop may sleep");
    });
}

#[test]
fn two_threads_that_poll_get_a_job_each() {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(3);
    model.check(|| {
        let ((queue, flag), counts) = (queue(), Counts::new());
        let polling = queue.clone();
        let poller = thread::spawn(move || poll_until(&polling, 1));
        let pushing = (queue.clone(), counts.job(), counts.job());
        let pusher = thread::spawn(move || {
            // One announcement must wake both threads.
            assert!(pushing.0.push(pushing.1).is_ok());
            push(&pushing.0, pushing.2);
        });
        poll_until(&queue, 1);
        poller.join().expect("no panic");
        pusher.join().expect("no panic");
        assert_eq!(counts.get(), (2, 2));
        assert!(!flag.0.load(Ordering::SeqCst));
    });
}

#[test]
fn the_signal_is_up_while_a_job_waits() {
    loom::model(|| {
        let ((queue, flag), counts) = (queue(), Counts::new());
        push(&queue, counts.job());
        let pushing = (queue.clone(), counts.job());
        let pusher = thread::spawn(move || push(&pushing.0, pushing.1));
        queue.poll(PollTimeout::Zero, 1);
        pusher.join().expect("no panic");
        assert_eq!(flag.0.load(Ordering::SeqCst), !queue.is_empty());
        assert!(!queue.is_empty());
    });
}

#[test]
fn a_job_is_run_or_dropped_once_when_the_queue_closes_meanwhile() {
    loom::model(|| {
        let ((queue, _), counts) = (queue(), Counts::new());
        let pushing = (queue.clone(), counts.job());
        let pusher = thread::spawn(move || drop(pushing.0.push(pushing.1)));
        let polling = queue.clone();
        let poller = thread::spawn(move || polling.poll(PollTimeout::Zero, 1));
        queue.close();
        pusher.join().expect("no panic");
        let ran = poller.join().expect("no panic");
        assert_eq!(counts.get(), (usize::try_from(ran).expect("small"), 1));
    });
}

#[test]
fn a_wakeup_is_not_lost() {
    loom::model(|| {
        let (queue, flag) = queue();
        let waking = queue.clone();
        let waker = thread::spawn(move || waking.wakeup());
        assert_eq!(queue.poll(PollTimeout::Infinite, 1), 0);
        waker.join().expect("no panic");
        assert!(!flag.0.load(Ordering::SeqCst));
    });
}

#[test]
fn two_wakeups_wake_two_threads() {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(3);
    model.check(|| {
        let (queue, flag) = queue();
        let polling = queue.clone();
        let poller = thread::spawn(move || polling.poll(PollTimeout::Infinite, 1));
        let waking = queue.clone();
        let waker = thread::spawn(move || {
            waking.wakeup();
            waking.wakeup();
        });
        assert_eq!(queue.poll(PollTimeout::Infinite, 1), 0);
        assert_eq!(poller.join().expect("no panic"), 0);
        waker.join().expect("no panic");
        assert!(!flag.0.load(Ordering::SeqCst));
    });
}

/// Polls as the C++ header does: one callback at a time, until there is none.
fn poll_singly(queue: &Queue) {
    if queue.poll(PollTimeout::Infinite, 1) > 0 {
        while queue.run_pending(1) > 0 {}
    }
}

#[test]
fn a_thread_that_polls_one_callback_at_a_time_leaves_the_wakeup_of_another() {
    etcd_test_model::check(3, || {
        let ((queue, _), counts) = (queue(), Counts::new());
        push(&queue, counts.job());
        let pollers = [queue.clone(), queue.clone()].map(|queue| thread::spawn(move || poll_singly(&queue)));
        queue.wakeup();
        queue.wakeup();
        pollers.into_iter().for_each(|poller| poller.join().expect("no panic"));
        assert_eq!(counts.get(), (1, 1));
    });
}

#[test]
fn a_job_that_only_frees_user_data_uses_up_no_second_wakeup() {
    etcd_test_model::check(3, || {
        let (queue, _) = queue();
        push(&queue, Box::new(|| {}));
        let pollers =
            [queue.clone(), queue.clone()].map(|queue| thread::spawn(move || queue.poll(PollTimeout::Infinite, 1)));
        queue.wakeup();
        queue.wakeup();
        pollers.into_iter().for_each(|poller| assert_eq!(poller.join().expect("no panic"), 0));
    });
}
