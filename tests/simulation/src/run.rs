//! Runs one schedule, from its first call to its verdict.

use std::panic::{self, AssertUnwindSafe};
use std::rc::Rc;
use std::time::Duration;

use etcd_client::Client;
use etcd_client::coordination::Session;

use crate::etcd::Command;
use crate::faults;
use crate::load::{self, Program, Shared};
use crate::machine::{self, Process, Thread};
use crate::properties::watches::stored_summary;
use crate::properties::{Check, Judge, Verdict, cost, holders};
use crate::schedule::{Keys, LOAD_ENDS_AT, Load, Schedule};
use crate::seams::{Branches, HURRY};
use crate::trace::{self, Lines, Trace};
use crate::world::{self, World};

/// As many as any schedule names.
const MAX_CLIENTS: usize = 4;
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Report {
    pub verdict: Verdict,
    pub branches: Branches,
    pub trace: Trace,
    /// The simulated time that it took.
    pub duration: Duration,
}

impl Schedule {
    pub fn run(&self, lines: Lines) -> Report {
        let judge = Rc::new(Judge::default());
        let (schedule, shared_judge) = (self.clone(), judge.clone());
        let main = |world| conduct(&Rc::new(Shared::new(schedule, world, shared_judge)));
        let running = AssertUnwindSafe(|| World::run(self.seed, self.setup, lines, main));
        let (branches, trace) = match panic::catch_unwind(running) {
            Ok(ending) => {
                ending.result.unwrap_or_else(|stuck| judge.report(Check::Spins, format_args!("{stuck:?}")));
                (ending.branches, ending.trace)
            }
            Err(panic) => {
                let text = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref().copied());
                judge.report(Check::Panics, text.unwrap_or_default());
                (Branches::new(), trace::end())
            }
        };
        Report { verdict: judge.verdict(), branches, trace, duration: machine::now() }
    }
}

fn conduct(shared: &Rc<Shared>) {
    let (schedule, etcd, judge) = (&shared.schedule, &shared.world.etcd, &shared.judge);
    // Balanced clients then move after 5 to 10 seconds, among the faults.
    HURRY.set(8);
    let processes: Vec<_> = (0..MAX_CLIENTS).map(World::start_process).collect();
    let new_client = |number: usize| processes[number].enter(|| shared.new_client(number));
    let clients: Vec<_> = (0..MAX_CLIENTS).map(new_client).collect();
    let loads = start(shared, &processes, &clients);
    let have_ended = || loads.iter().all(Thread::has_ended);

    // A watcher on a dead stream would seem current if nothing were written.
    world::sleep(LOAD_ENDS_AT - Duration::from_secs(1));
    for prefix in [Keys::Small.prefix(), Keys::Large.prefix(), &format!("{}/", load::DIRECTORY)] {
        let write = etcd.commit(|_| Command::put(format!("{prefix}last"), ""));
        // A schedule that is written by hand may leave no quorum.
        machine::block_on(machine::timeout(load::RECOVERY, write));
    }

    // A load may wait for the recovery of three things in turn, and for their last calls.
    let patience = (0..MAX_CLIENTS).map(|client| shared.patience(client)).max().unwrap_or_default();
    if wait_for(3 * patience + Duration::from_secs(30), have_ended) {
        check_queue_empties(shared);
    }
    shared.open_calls.check_none_is_left(judge);
    cost::check(etcd, judge, schedule, *shared.effort.borrow(), &shared.trouble);

    // This ends the calls that are stuck, whose outcomes belong to the history too.
    shared.is_over.set(true);
    close(shared, &processes, clients);
    wait_for(Duration::from_secs(5), have_ended);
    shared.calls.check(etcd, judge, schedule.settings);
    shared.shared_keys.check(etcd, judge);
    holders::check_fenced_writes(etcd, judge);
}

/// Starts the faults, the checks that run beside them, and the loads, whose threads it returns.
fn start(shared: &Rc<Shared>, processes: &[Process], clients: &[Client]) -> Vec<Thread<()>> {
    // These clients know their cluster before the first fault. `Work::Newcomers` has those that do not.
    for number in shared.schedule.clients() {
        let client = clients[number].clone();
        processes[number].spawn_thread(move || drop(client.kv().delete("first").wait()));
    }
    for &fault in &shared.schedule.faults {
        let (shared, processes) = (shared.clone(), processes.to_vec());
        let handles = clients.to_vec();
        machine::spawn(async move { faults::inject(&shared, &processes, &handles, fault).await });
    }
    let observed = shared.clone();
    machine::spawn(async move { observed.availability.observe(&observed).await });
    if shared.schedule.loads.iter().any(|load| load.work.shares_keys()) {
        let observed = shared.clone();
        machine::spawn(async move { observed.shared_keys.observe(&observed.world.etcd).await });
    }
    let checking = shared.clone();
    machine::spawn(async move { checking.holders.check_expiries(&checking.world.etcd, &checking.judge).await });
    let start_load = |load: &Load| {
        let program = Program::new(shared.clone(), *load, clients[load.client].clone());
        processes[load.client].spawn_thread(move || program.run())
    };
    shared.schedule.loads.iter().map(start_load).collect()
}

/// Closing a client revokes the leases of its sessions.
fn close(shared: &Shared, processes: &[Process], clients: Vec<Client>) {
    let Shared { judge, trouble, world, .. } = shared;
    let lease_if_held = |session: &Rc<Session>| session.check().is_ok().then(|| session.lease());
    let held: Vec<_> = shared.sessions.borrow().iter().filter_map(lease_if_held).collect();
    let calm = trouble.calm().filter(|_| !trouble.has_silent_connections());
    let closing = processes.iter().zip(clients);
    let closing = closing.map(|(process, client)| process.spawn_thread(move || client.close(CLOSE_TIMEOUT)));
    for thread in closing.collect::<Vec<_>>() {
        thread.join().unwrap_or_else(|failure| judge.report(Check::NeverReturns, failure));
    }
    if trouble.has_stayed(calm) && held.iter().any(|lease| world.etcd.cluster().state.leases.contains_key(lease)) {
        judge.report(Check::Outcome, "a client was closed, and the lease of its session is still there");
    }
}

/// Nobody holds the lock or waits for it any more, but the sessions are still open.
fn check_queue_empties(shared: &Shared) {
    let (etcd, queue) = (&shared.world.etcd, holders::queue());
    if !wait_for(load::RECOVERY, || etcd.store().range(&queue, i64::MAX).next().is_none()) {
        shared.judge.report(Check::EntryLeft, stored_summary(etcd.store().range(&queue, i64::MAX)));
    }
}

/// Returns whether the condition came true in time.
fn wait_for(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let until = machine::now() + limit;
    while !condition() && machine::now() < until {
        world::sleep(Duration::from_millis(250));
    }
    condition()
}
