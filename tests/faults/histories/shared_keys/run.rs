//! Runs the threads and watchers of the load, and collects their history.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard};
use std::thread;
use std::time::Duration;

use etcd_client::{ApiCode, Client};
use etcd_test_checker::Clock;
use etcd_test_checker::shared_keys::{Call, History, Outcome, Pulse};
use etcd_test_load::shared_keys::{BRIEF_KEYS, DIRECTORY, Recorder, Role, Stage, Watching, Worker};
use etcd_test_support::{wait_for, wait_until};

use super::clients::{Clients, Who};
use crate::faults::{Ended, Progress, StopWhenDropped};
use crate::settings::{Seed, elapsed};

const PULSE_KEY: &str = "/pulse";
const PULSE_INTERVAL: Duration = Duration::from_millis(100);
const WATCHERS: [Who; 2] = [Who::Tenant, Who::Far];

#[derive(Debug, Clone, Copy)]
pub(super) struct Thread {
    pub(super) who: Who,
    pub(super) role: Role,
    /// Between its steps.
    pub(super) pause_ms: u64,
}

pub(super) struct Run<'a> {
    clients: &'a Clients,
    clock: Clock,
    history: Mutex<History>,
    is_calm: AtomicBool,
    pub(super) progress: Progress,
}

/// The run as one thread of the load sees it, whose calls count as progress.
struct Counting<'a> {
    run: &'a Run<'a>,
    thread: usize,
}

impl Run<'_> {
    /// The threads work until `conduct` returns.
    pub(super) fn history_of(clients: &Clients, threads: &[Thread], seed: Seed, conduct: impl FnOnce(&Run)) -> History {
        println!("{:.3} s: the history begins", elapsed());
        let progress = Progress::of(threads.len());
        let run = Run { clients, clock: Clock::start(), history: Mutex::default(), is_calm: true.into(), progress };
        let first_index = clients.near.keys().set(PULSE_KEY, "").wait().expect("a healthy cluster").index();
        let positions = WATCHERS.map(|_| AtomicU64::new(first_index));
        let is_over = &AtomicBool::new(false);
        thread::scope(|scope| {
            let run = &run;
            let _stopping = StopWhenDropped(is_over);
            scope.spawn(|| run.observe(is_over));
            for (who, position) in WATCHERS.into_iter().zip(&positions) {
                scope.spawn(move || run.watch(who, position, is_over));
            }
            run.work_during(threads, seed, conduct);
            run.look_at_the_end();
            let last = run.last_created();
            wait_until("the watchers have caught up", || positions.iter().all(|reached| reached.load(Relaxed) >= last));
        });
        run.history.into_inner().expect("no panic")
    }

    /// From now on, calls may fail.
    pub(super) fn end_calm(&self) {
        self.is_calm.store(false, Relaxed);
    }

    fn work_during(&self, threads: &[Thread], seed: Seed, conduct: impl FnOnce(&Run)) {
        let stop = &AtomicBool::new(false);
        thread::scope(|scope| {
            let _stopping = StopWhenDropped(stop);
            for (number, thread) in threads.iter().enumerate() {
                scope.spawn(move || self.work(number, *thread, seed, stop));
            }
            conduct(self);
        });
    }

    fn work(&self, number: usize, Thread { who, role, pause_ms }: Thread, seed: Seed, stop: &AtomicBool) {
        let stage = Counting { run: self, thread: number };
        let recorder = Recorder { stage: &stage, ..self.recorder(who) };
        let mut worker = Worker::new(recorder, number as u64, seed.sequence(number as u64));
        while !stop.load(Relaxed) {
            worker.step(role);
            thread::sleep(Duration::from_millis(pause_ms));
        }
    }

    fn watch(&self, who: Who, position: &AtomicU64, is_over: &AtomicBool) {
        let mut watching = Watching::new(self.recorder(who), position.load(Relaxed));
        while !is_over.load(Relaxed) {
            // After an error the watcher resumes by itself, or else it never catches up.
            if let Ok(event) = watching.next() {
                watching.record(&event);
                position.store(watching.watched.until, Relaxed);
            }
        }
        self.history().watchers.push(watching.watched);
    }

    fn observe(&self, is_over: &AtomicBool) {
        let observer = &self.clients.observer;
        while !is_over.load(Relaxed) {
            let start = self.now();
            // The term comes first, because a later one could be that of a leader which has committed nothing yet.
            if let Ok(status) = observer.maintenance().status(None).wait()
                && observer.keys().set(PULSE_KEY, "").wait().is_ok()
                && has_leader_caught_up(observer)
            {
                self.history().pulses.push(Pulse { during: start..self.now(), term: status.raft_term });
            }
            thread::sleep(PULSE_INTERVAL);
        }
    }

    /// Records how the brief keys go, and then which keys and leases are left.
    fn look_at_the_end(&self) {
        let recorder = self.recorder(Who::Near);
        wait_until("the brief keys have expired", || {
            recorder.get(BRIEF_KEYS, true).is_some_and(|left| left.is_empty())
        });
        let files = wait_for("a listing of all keys", || recorder.get(DIRECTORY, true));
        let leases = wait_for("the list of leases", || self.clients.near.leases().list().wait().ok());
        let used = files.iter().filter(|file| file.ttl.is_some()).count();
        self.history().empty_leases = leases.len().saturating_sub(used);
    }

    /// The index of the last acknowledged write that has an event in any case.
    fn last_created(&self) -> u64 {
        let history = self.history();
        let creates = history.calls.iter().filter(|call| call.request.is_write() && call.previous.is_none());
        creates.flat_map(|call| &call.nodes).map(|node| node.created_index).max().expect("a new key")
    }

    fn recorder(&self, who: Who) -> Recorder<'_> {
        Recorder { stage: self, client: self.clients.of(who), number: who as usize }
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().expect("no panic")
    }
}

/// The leader answers a question about a lease only when it has applied all that is committed. Its followers can be quicker.
fn has_leader_caught_up(observer: &Client) -> bool {
    const NO_SUCH_LEASE: i64 = 1;
    let lease = observer.leases().get(NO_SUCH_LEASE).wait();
    lease.is_err_and(|failure| failure.api_code() == Some(ApiCode::LEASE_NOT_FOUND))
}

impl Stage for Run<'_> {
    fn now(&self) -> u64 {
        self.clock.now()
    }

    fn is_calm(&self) -> bool {
        self.is_calm.load(Relaxed)
    }

    fn record(&self, call: Call) {
        self.history().calls.push(call);
    }
}

impl Stage for Counting<'_> {
    fn now(&self) -> u64 {
        self.run.now()
    }

    fn is_calm(&self) -> bool {
        self.run.is_calm()
    }

    fn record(&self, call: Call) {
        let ended = match call.outcome {
            // A fault can aim at the member of the near client, which must therefore have had a success.
            Outcome::Done { .. } if call.request.is_write() && call.client == Who::Near as usize => Ended::Written,
            // Without a quorum a write fails at its lease or login already, so any failure shows the outage.
            Outcome::Failed { .. } => Ended::Undecided,
            _ => Ended::Otherwise,
        };
        self.run.progress.note(self.thread, ended);
        self.run.record(call);
    }
}
