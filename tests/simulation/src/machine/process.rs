//! A simulated process: its tasks stop together, and it has a clock and random numbers of its own.

use std::cell::{Cell, RefCell};
use std::task::Waker;
use std::time::{Duration, Instant};

use etcd_client::testing::simulation::RESUMED_AT;

use super::{OWNER, Owner, Thread, add_task, as_owner, drop_tasks, now};

thread_local! {
    static PROCESSES: RefCell<Vec<State>> = const { RefCell::new(Vec::new()) };
    static SEED: Cell<u64> = const { Cell::new(0) };
    /// Set by a thread that has only looked at its condition, so that it wakes no other such thread.
    static WAS_IDLE: Cell<bool> = const { Cell::new(false) };
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Process(usize);

struct State {
    random: fastrand::Rng,
    stops: Periods,
    suspends: Periods,
    /// The tasks that were woken during a stop.
    held: Vec<Waker>,
    /// The threads that wait until anything else has run in this process.
    idle: Vec<Waker>,
    /// The library's record of its last stall, which it keeps for each real thread.
    resumed_at: Option<Instant>,
}

/// Periods that may overlap.
#[derive(Default)]
struct Periods {
    open: usize,
    since: Duration,
    closed_total: Duration,
}

impl Periods {
    fn begin(&mut self) {
        if self.open == 0 {
            self.since = now();
        }
        self.open += 1;
    }

    fn end(&mut self) {
        self.open -= 1;
        if self.open == 0 {
            self.closed_total += now() - self.since;
        }
    }

    fn time_outside(&self) -> Duration {
        (if self.open > 0 { self.since } else { now() }) - self.closed_total
    }
}

pub(super) fn reset(seed: u64) {
    PROCESSES.take();
    SEED.set(seed);
    OWNER.set(Owner { process: Process::start(), runtime: None });
}

pub(super) fn mark_idle() {
    WAS_IDLE.set(true);
}

impl Process {
    /// The process of the network, the faults and the checks. It never stops.
    pub const WORLD: Process = Process(0);

    pub fn start() -> Process {
        PROCESSES.with_borrow_mut(|processes| {
            let number = processes.len();
            let random = fastrand::Rng::with_seed(SEED.get() ^ (number as u64) << 48).fork();
            let (stops, suspends, held, idle) = Default::default();
            processes.push(State { random, stops, suspends, held, idle, resumed_at: None });
            Process(number)
        })
    }

    pub fn current() -> Process {
        OWNER.get().process
    }

    pub fn spawn(self, future: impl Future<Output = ()> + 'static) {
        add_task(Owner { process: self, runtime: None }, Box::pin(future));
    }

    pub fn spawn_thread<T: 'static>(self, body: impl FnOnce() -> T + 'static) -> Thread<T> {
        Thread::start(self, body)
    }

    /// Runs code that does not block as a part of this process, even while it is stopped.
    pub fn enter<T>(self, body: impl FnOnce() -> T) -> T {
        as_owner(Owner { process: self, runtime: None }, body)
    }

    /// Drops its tasks, and with them its sockets.
    pub fn kill(self) {
        while drop_tasks(|owner| owner.process == self) > 0 {}
    }

    /// As SIGSTOP does. Each `stop` needs a `resume`.
    pub fn stop(self) {
        self.with(|state| state.stops.begin());
    }

    pub fn resume(self) {
        self.with(|state| {
            state.stops.end();
            state.held.drain(..).for_each(Waker::wake);
        });
    }

    /// Stops its clock too, as the sleep of a laptop does. Each `suspend` needs a `wake_up`.
    pub fn suspend(self) {
        self.stop();
        self.with(|state| state.suspends.begin());
    }

    pub fn wake_up(self) {
        self.with(|state| state.suspends.end());
        self.resume();
    }

    pub fn is_stopped(self) -> bool {
        self.with(|state| state.stops.open > 0)
    }

    /// The clock of its timers.
    pub fn clock(self) -> Duration {
        self.with(|state| state.suspends.time_outside())
    }

    /// How long it has not been stopped.
    pub fn running_time(self) -> Duration {
        self.with(|state| state.stops.time_outside())
    }

    pub fn random<T>(self, draw: impl FnOnce(&mut fastrand::Rng) -> T) -> T {
        self.with(|state| draw(&mut state.random))
    }

    pub(super) fn is_running_or_wake_later(self, waker: &Waker) -> bool {
        let is_stopped = self.is_stopped();
        if is_stopped {
            self.with(|state| state.held.push(waker.clone()));
        }
        !is_stopped
    }

    pub(super) fn wake_after_activity(self, waker: &Waker) {
        self.with(|state| state.idle.push(waker.clone()));
    }

    pub(super) fn with_its_state<T>(self, body: impl FnOnce() -> T) -> T {
        let (outer, were_idle) =
            (RESUMED_AT.replace(self.with(|state| state.resumed_at)), self.with(|state| state.idle.len()));
        let result = body();
        self.with(|state| {
            state.resumed_at = RESUMED_AT.replace(outer);
            if !WAS_IDLE.take() {
                state.idle.drain(..were_idle.min(state.idle.len())).for_each(Waker::wake);
            }
        });
        result
    }

    fn with<T>(self, access: impl FnOnce(&mut State) -> T) -> T {
        PROCESSES.with_borrow_mut(|processes| access(&mut processes[self.0]))
    }
}
