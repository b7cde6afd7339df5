//! Runs simulated processes on one real thread. When no task is ready, the time jumps to the next timer.
//!
//! Start reading at `run`. `clock.rs` has the timers, `process.rs` stops and kills, `thread.rs` lets code block, and
//! `signal.rs` waits for a condition. Each real thread has a machine of its own.

mod clock;
mod process;
mod signal;
mod thread;

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Wake, Waker};

pub use self::clock::{Timer, count_read, now, sleep, sleep_until, timeout, timers_set, wake_at};
pub use self::process::Process;
pub use self::signal::Signal;
pub use self::thread::{Thread, block_on, wait_while};

/// No correct code needs this many polls without the time passing.
const MAX_POLLS_AT_ONCE: u64 = 2_000_000;

thread_local! {
    /// By task number. None after the task has ended, and while it is polled.
    static TASKS: RefCell<Vec<Option<Task>>> = const { RefCell::new(Vec::new()) };
    static READY: RefCell<VecDeque<Arc<Wakeup>>> = const { RefCell::new(VecDeque::new()) };
    /// The owner of the task that is polled.
    static OWNER: Cell<Owner> = const { Cell::new(Owner { process: Process::WORLD, runtime: None }) };
}

struct Task {
    future: Pin<Box<dyn Future<Output = ()>>>,
    owner: Owner,
}

#[derive(Clone, Copy)]
struct Owner {
    process: Process,
    /// The number of the task with which this one ends.
    runtime: Option<usize>,
}

struct Wakeup {
    task: usize,
    is_queued: AtomicBool,
}

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        if !self.is_queued.swap(true, Ordering::Relaxed) {
            READY.with_borrow_mut(|ready| ready.push_back(self));
        }
    }
}

/// Why a run ended before its main thread did.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stuck {
    /// No task is ready, and no timer is set.
    Idle,
    /// Tasks keep waking each other, so that no time passes.
    Spinning,
}

/// Starts a new machine, and runs it until the simulated thread `main` has returned.
pub fn run<T: 'static>(seed: u64, main: impl FnOnce() -> T + 'static) -> Result<T, Stuck> {
    struct Shutdown;
    impl Drop for Shutdown {
        fn drop(&mut self) {
            // Dropping a task can start another.
            while drop_tasks(|_| true) > 0 {}
            TASKS.take();
            READY.take();
        }
    }

    clock::reset();
    process::reset(seed);
    let _shutdown = Shutdown;
    let main = Process::WORLD.spawn_thread(main);
    let mut polls = 0;
    while !main.has_ended() {
        match READY.with_borrow_mut(VecDeque::pop_front) {
            Some(wakeup) => poll(wakeup),
            None => {
                let before = now();
                clock::fire_next_timer().ok_or(Stuck::Idle)?;
                polls *= u64::from(now() == before);
            }
        }
        polls += 1;
        if polls > MAX_POLLS_AT_ONCE {
            return Err(Stuck::Spinning);
        }
    }
    Ok(main.join())
}

/// Starts a task beside the current one.
pub fn spawn(future: impl Future<Output = ()> + 'static) {
    add_task(OWNER.get(), Box::pin(future));
}

/// Starts a task that takes those which it spawns with it when it ends.
pub fn start_runtime(main: impl Future<Output = ()> + 'static) {
    let runtime = Some(TASKS.with_borrow(Vec::len));
    add_task(Owner { runtime, ..OWNER.get() }, Box::pin(main));
}

fn add_task(owner: Owner, future: Pin<Box<dyn Future<Output = ()>>>) {
    let task = TASKS.with_borrow_mut(|tasks| {
        tasks.push(Some(Task { future, owner }));
        tasks.len() - 1
    });
    Arc::new(Wakeup { task, is_queued: AtomicBool::new(false) }).wake();
}

fn poll(wakeup: Arc<Wakeup>) {
    let number = wakeup.task;
    clock::begin_poll();
    wakeup.is_queued.store(false, Ordering::Relaxed);
    let Some(mut task) = TASKS.with_borrow_mut(|tasks| tasks[number].take()) else { return };
    let (owner, waker) = (task.owner, Waker::from(wakeup));
    let has_ended = owner.process.is_running_or_wake_later(&waker)
        && as_owner(owner, || task.future.as_mut().poll(&mut Context::from_waker(&waker)).is_ready());
    if has_ended {
        as_owner(owner, || drop(task));
        if owner.runtime == Some(number) {
            while drop_tasks(|other| other.runtime == owner.runtime) > 0 {}
        }
    } else {
        TASKS.with_borrow_mut(|tasks| tasks[number] = Some(task));
    }
}

/// Returns how many it has dropped.
fn drop_tasks(is_selected: impl Fn(Owner) -> bool) -> usize {
    let take = |slot: &mut Option<Task>| slot.take_if(|task| is_selected(task.owner));
    let selected: Vec<Task> = TASKS.with_borrow_mut(|tasks| tasks.iter_mut().filter_map(take).collect());
    selected.into_iter().map(|task| as_owner(task.owner, || drop(task))).count()
}

fn as_owner<T>(owner: Owner, body: impl FnOnce() -> T) -> T {
    let outer = OWNER.replace(owner);
    let result = owner.process.with_its_state(body);
    OWNER.set(outer);
    result
}
