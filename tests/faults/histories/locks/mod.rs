//! Processes compete for one lock while they and the members fail: a writer overlaps nobody, no write of a former holder
//! is stored, and no entry is orphaned.
//!
//! `contender.c` and `tests/lib/go/v3/contender` are the processes, `contest.rs` injects the faults, and `record.rs` counts.

mod contenders;
mod contest;
mod notes;
mod record;
mod table;

use std::iter::once;
use std::path::Path;
use std::thread;
use std::time::Instant;

use etcd_test_support::{Laboratory, fault_page, go_program, stage};

pub(crate) use self::contest::Step;
use self::contest::Step::*;
use self::record::Record;
use crate::schedule::Kind::{CutOff, Deafen, Freeze, Isolate, Kill, LoseAnswers, LosePackets, SlowDisk};
use crate::settings::{Seed, length};

const CONTENDER: &str = "tests/faults/histories/locks/contender.c";
const PROCESSES: usize = 20;
const TTL_SECONDS: u64 = 5;

/// Checks a contest of four processes that have these endpoints. The cluster's store must be new.
pub(crate) fn check_at(laboratory: &Laboratory, endpoints: &[String], steps: impl Iterator<Item = Step>) {
    let program = stage::compile_c(CONTENDER, &[]);
    let record = contest::run_at(laboratory, endpoints, &[program.as_ref(); 4], 2, Seed::choose("locks"), steps);
    record.score(0..4).assert_correct();
}

#[test]
fn a_writer_holds_the_lock_alone() {
    let program = stage::compile_c(CONTENDER, &[]);
    let steps = [CutOffHolder, Leader(Kill), StopHolder, KillHolder, OfReader(&StopHolder)];
    contest::run(&[program.as_ref(); 4], 2, Seed::choose("locks"), steps.into_iter()).score(0..4).assert_correct();
}

#[test]
fn a_holder_that_reaches_only_a_deposed_leader_learns_of_the_loss_in_time() {
    let program = stage::compile_c(CONTENDER, &[]);
    let record = contest::run(&[program.as_ref(); 4], TTL_SECONDS, Seed::choose("locks"), once(DeposeLeaderOfHolder));
    // Without a network of its own, the step was skipped.
    if record.faults > 0 {
        record.score(0..4).assert_correct();
    }
}

/// Alternates between faults of processes and of members. A member has one or two at a time.
fn long_contest(programs: &[&Path], seed: Seed) -> Record {
    let of_readers = [OfReader(&CutOffHolder), OfReader(&KillHolder), OfReader(&StopHolder)];
    let of_processes =
        [CutOffHolder, KillHolder, StopHolder, KillHolder, CutOffHolder, StopAny].into_iter().chain(of_readers).cycle();
    let alone = [Freeze, Kill, CutOff, Isolate].map(|kind| [Leader(kind), Follower(kind)]);
    let together = [(Freeze, Isolate), (Isolate, LoseAnswers), (Freeze, Deafen), (SlowDisk, LosePackets)]
        .map(|(first, second)| [LeaderWithBoth(first, second), FollowerWithBoth(first, second)]);
    let round = |(alone, together): ([Step; 2], [Step; 2])| once(DeposeLeaderOfHolder).chain(alone).chain(together);
    let of_members = alone.into_iter().zip(together).flat_map(round).cycle();
    let steps = of_processes.zip(of_members).flat_map(<[Step; 2]>::from);
    let mut started = None;
    let in_time = steps.take_while(|_| started.get_or_insert_with(Instant::now).elapsed() < length());
    contest::run(programs, TTL_SECONDS, seed, in_time)
}

fn conditions(alone: &Record, mixed: &Record) -> String {
    let go = include_str!("../../../lib/go/v3/go.mod")
        .lines()
        .find(|line| line.contains("etcd/client/v3"))
        .expect("a version")
        .trim();
    format!(
        "etcd {}; Go: {go}. {PROCESSES} processes for {} s, with a TTL of {TTL_SECONDS} s: ours alone had {} faults, \
         and the mixed contest {}.",
        alone.etcd_version,
        length().as_secs(),
        alone.faults,
        mixed.faults,
    )
}

mod long {
    use super::*;

    #[test]
    #[ignore = "long: make bench NAME=lock-contest"]
    fn twenty_processes_compete_alone_and_beside_go() {
        let program = stage::compile_c(CONTENDER, &[]);
        let go = go_program::build("tests/lib/go/v3/contender", "go-contender").expect("Go");
        let (seed, half) = (Seed::choose("locks"), PROCESSES / 2);
        let ours: [&Path; PROCESSES] = [program.as_ref(); PROCESSES];
        let mut both = ours;
        both[half..].fill(&go);
        let (alone, mixed) = thread::scope(|scope| {
            let mixed = scope.spawn(|| long_contest(&both, seed.next()));
            (long_contest(&ours, seed), mixed.join().expect("the mixed contest"))
        });
        let scores = [alone.score(0..PROCESSES), mixed.score(0..half), mixed.score(half..PROCESSES)];
        fault_page::publish("lock contest", &format!("{}\n{}\n", table::table(&scores), conditions(&alone, &mixed)));
        scores[0].assert_correct();
        scores[1].assert_correct();
        assert!(scores[0].shared > 0 && scores[1].shared > 0, "no readers have met: {scores:#?}");
    }
}
