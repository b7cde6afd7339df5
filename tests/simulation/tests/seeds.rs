//! The search itself: a few fixed seeds, and what makes a failure useful.

use etcd_test_simulation::properties::Check;
use etcd_test_simulation::schedule::{Fault, Kind, Schedule, Who};
use etcd_test_simulation::search;

/// A debug build runs these in less than half a minute on two processors.
const SEEDS: u64 = 12;

/// Only the last fault matters: the only member never returns.
const HOPELESS: &str = "(
    seed: 1,
    setup: (version: V3_4_23, members: 1, front: Balancer, has_users: true, latency_us: 300),
    loads: [
        (client: 0, seed: 1, work: Calls(pause_ms: 9000, large_bytes: 0, limits: Default)),
        (client: 1, seed: 2, work: Calls(pause_ms: 9000, large_bytes: 3000, limits: Mixed)),
    ],
    faults: [
        (at_ms: 2000, for_ms: 500, kind: Unplug(1)),
        (at_ms: 50000, for_ms: None, kind: Kill(Member(0))),
    ],
)";

#[test]
fn the_first_seeds_violate_nothing() {
    let summary = search::search(1..=SEEDS, |_| {});
    assert_eq!(summary.schedules, SEEDS);
    assert!(summary.failures.is_empty(), "{:?}; repeat one: make simulate SEED=N", summary.failures);
}

#[test]
fn a_failure_shrinks_to_the_fault_that_matters() {
    let schedule: Schedule = HOPELESS.parse().unwrap();
    let small = search::shrink(&schedule, Check::CallsFail);
    assert_eq!(small.faults, [Fault { at_ms: 50_000, for_ms: None, kind: Kind::Kill(Who::Member(0)) }]);
    assert_eq!((small.loads.len(), small.setup.has_users), (1, false));

    let description = search::describe(&small, Check::CallsFail);
    assert!(description.contains("  50.000  FAULT Kill(Member(0))\n"), "{description}");
    assert!(description.ends_with("VIOLATION: recovery: a client's calls keep failing\n"), "{description}");
    assert!(description.lines().count() < 35, "{description}");
}

#[test]
fn a_schedule_is_read_as_it_was_written() {
    for schedule in (0..500).map(Schedule::from_seed) {
        assert_eq!(schedule.to_string().parse(), Ok(schedule));
    }
}
