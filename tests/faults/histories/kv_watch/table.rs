//! The table of docs/faults.md: our watcher and mirror beside Go's clientv3.

use std::thread;
use std::time::Duration;

use etcd_test_checker::watches::Guarantee;
use etcd_test_support::fault_page::{date, machine, write_section};

use super::go_client::{GO_SETTINGS, GoProgram};
use super::readers::MEASURED;
use super::record::Verdict;
use super::run::{Run, Setup};
use super::scenarios::Scenario::{self, *};
use super::{builder, start};
use crate::schedule::Kind;

const LENGTH: Duration = Duration::from_secs(15);
const RECOVERY: Duration = Duration::from_secs(10);
/// So many rows are measured at the same time.
const CLUSTERS: usize = 3;

const ROWS: &[(&str, Scenario)] = &[
    ("the member is killed", Follower(Kind::Kill)),
    ("the member is stopped", Follower(Kind::Freeze)),
    ("the member is isolated from its peers", Follower(Kind::Isolate)),
    ("the member is cut off", Follower(Kind::CutOff)),
    ("the member's cable is unplugged", Follower(Kind::Unplug)),
    ("the member lags: each disk sync takes 100 ms", Follower(Kind::SlowDisk)),
    ("the leader is killed, the member is a follower", Election),
    ("the member is the leader, and is stopped", Leader(Kind::Freeze)),
    ("the member is the leader, and is isolated", Leader(Kind::Isolate)),
    ("rolling restart", Follower(Kind::RollingRestart)),
    ("a NAT drops the packets of open connections", NatForgets),
    ("a balancer discards the bytes of open connections for good", BalancerForgets),
    ("the member is stopped behind a balancer's one address", FrozenBehindBalancer),
];

const HEAD: &str = "\
| fault (the member: the watched one) | lost / doubled / out of order: watcher | mirror | Go | Go, tuned | recovery: watcher | mirror | Go | Go, tuned |
|---|---|---|---|---|---|---|---|---|
";

const METHOD: &str = "\
Each row is one run, in which an `etcd_kv_watcher`, an `etcd_mirror` and two Go watches follow one prefix, each with its own client.
A writer on each member's machine commits up to 20 transactions a second. Ours and *Go* have default settings. *Go, tuned* has
`WithRequireLeader`, and keep-alive pings every 10 s (gRPC's minimum) with a timeout of 1 s. Both Go programs watch again when their channel closes.

- **lost / doubled / out of order**: events, compared with etcd's history. Lost ones have not come 30 s after the fault.
  A mirror is read after each change: a read that differs from the store at its revision counts as lost, and a falling revision as out of order.
- **recovery**: the longest time from the acknowledgement of a write until the reader has it. When the leader fails, the writers also wait,
  for up to 6 s, so those rows show only the delay that remains afterwards.

`make test-watches` checks these and the other guarantees of etcd's robustness tests under all faults of the laboratory, on etcd 3.4 to 3.7.
";

#[test]
#[ignore = "measures for minutes: make faults"]
fn watchers_and_mirrors_recover_within_10_seconds() {
    let go = GoProgram::build();
    let rows: String = thread::scope(|scope| {
        let go = go.as_ref().ok();
        let measure = move |rows: &[(&str, Scenario)]| {
            rows.iter().map(|&(name, scenario)| row(go, name, scenario)).collect::<String>()
        };
        let parts = ROWS.chunks(ROWS.len().div_ceil(CLUSTERS));
        let parts: Vec<_> = parts.map(|rows| scope.spawn(move || measure(rows))).collect();
        parts.into_iter().map(|part| part.join().expect("no panic")).collect()
    });
    let etcd = builder().start().oracle().get("/version").json();
    let text = format!(
        "Written by `make faults` on {}: {}, etcd {} (three members), a debug build of libetcd_client {}; Go: {}.\n\
         A fault lasts at least {} seconds, and {CLUSTERS} clusters run at the same time.\n\n{HEAD}{rows}\n{METHOD}",
        date(),
        machine(),
        etcd["etcdserver"].as_str().expect("a version"),
        env!("CARGO_PKG_VERSION"),
        go.as_ref().map_or_else(|why| format!("not run: {why}"), GoProgram::version),
        LENGTH.as_secs(),
    );
    write_section("Watchers and mirrors", &text);
}

fn row(go: Option<&GoProgram>, name: &str, scenario: Scenario) -> String {
    let laboratory = start(builder());
    let setup = Setup { length: LENGTH, go, ..Setup::new(&laboratory) };
    let verdicts = setup.check_with(scenario, |run| {
        assert_all_at_watched(run);
        scenario.strike(run)
    });
    for ours in verdicts.iter().filter(|verdict| MEASURED.contains(&verdict.name)) {
        assert!(ours.delay.is_some_and(|delay| delay < RECOVERY), "{name}: the {} took {:?}", ours.name, ours.delay);
    }
    let cells = |cell: fn(&Verdict) -> String| {
        let of = |name: &&str| verdicts.iter().find(|verdict| verdict.name == *name).map_or("-".into(), cell);
        MEASURED.iter().chain(&GO_SETTINGS).map(of).collect::<Vec<_>>().join(" | ")
    };
    format!("| {name} | {} | {} |\n", cells(counts), cells(recovery))
}

/// A reader at another member would not meet the fault.
fn assert_all_at_watched(run: &Run<'_>) {
    let is_unwatched = |offset| run.laboratory.member(run.other(offset)).oracle().v3().watch_count() == 0;
    assert!(is_unwatched(1) && is_unwatched(2), "another member has a watch");
}

fn counts(verdict: &Verdict) -> String {
    let count = |guarantee| verdict.violations.iter().filter(|violation| violation.of == guarantee).count();
    let lost = count(Guarantee::Reliable) + count(Guarantee::TrueState);
    format!("{lost} / {} / {}", count(Guarantee::Unique), count(Guarantee::Ordered))
}

fn recovery(verdict: &Verdict) -> String {
    match verdict.delay.map(|delay| delay.as_secs_f64()) {
        None => "none".into(),
        Some(..0.1) => "< 0.1 s".into(),
        Some(seconds) => format!("{seconds:.1} s"),
    }
}
