//! Threads of one client that make their calls at the same moments, so that the calls share requests.

use std::time::Duration;

use super::program::Program;
use crate::machine::{Process, Thread};
use crate::schedule::{LOAD_ENDS_AT, Load};
use crate::{machine, world};

const ROUND_MS: u64 = 3100;

/// Runs `work` on so many threads, and waits for them.
pub(super) fn run(program: &Program, threads: u64, work: impl FnOnce(&Program) + Clone + 'static) {
    let start = |number| {
        // Above the seeds of all loads, and of the threads of other crowds.
        let load = Load { seed: 100 * program.load.seed + number, ..program.load };
        let (member, work) = (Program::new(program.shared.clone(), load, program.client.clone()), work.clone());
        Process::current().spawn_thread(move || work(&member))
    };
    (0..threads).map(start).collect::<Vec<_>>().into_iter().for_each(Thread::join);
}

/// Makes two calls in each round. `call` gets a number that is the same for all threads at that step.
///
/// The rounds of all crowds begin together, so that the calls of one client meet the writes of another.
pub(super) fn in_rounds(program: &Program, mut call: impl FnMut(u64)) {
    loop {
        let round = machine::now().as_millis() as u64 / ROUND_MS + 1;
        world::sleep(Duration::from_millis(round * ROUND_MS).min(LOAD_ENDS_AT).saturating_sub(machine::now()));
        if !program.is_running() {
            return;
        }
        for step in (0..2).filter(|_| program.shared.lulls.get() == 0) {
            // A few come while the request of the others is under way.
            if program.below(5) == 0 {
                straggle(program);
            }
            call(round + step);
        }
    }
}

/// Sleeps for a time that can be a part of any link's round trip.
pub(super) fn straggle(program: &Program) {
    world::sleep(Duration::from_micros(program.below(200) << program.below(11)));
}
