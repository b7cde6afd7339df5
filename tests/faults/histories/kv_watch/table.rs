//! A table of docs/performance.md: our watcher and mirror compared with Go's clientv3.

use std::thread;
use std::time::Duration;

use etcd_test_checker::watches::Guarantee;
use etcd_test_support::fault_page::publish;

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

const HEAD: &str = "| fault | watcher | mirror | clientv3 | clientv3, tuned |\n|---|---|---|---|---|\n";

/// Also returns the longer delay of our two readers.
fn row(go: Option<&GoProgram>, name: &str, scenario: Scenario) -> (String, Duration) {
    let laboratory = start(builder());
    let setup = Setup { length: LENGTH, go, ..Setup::new(&laboratory) };
    let verdicts = setup.check_with(scenario, |run| {
        assert_all_at_watched(run);
        scenario.strike(run)
    });
    let mut longest = Duration::ZERO;
    for ours in verdicts.iter().filter(|verdict| MEASURED.contains(&verdict.name)) {
        assert!(ours.delay.is_some_and(|delay| delay < RECOVERY), "{name}: the {} took {:?}", ours.name, ours.delay);
        longest = longest.max(ours.delay.unwrap_or_default());
    }
    let cell = |name: &&str| {
        let verdict = verdicts.iter().find(|verdict| verdict.name == *name);
        verdict.map_or("-".into(), |verdict| recovery(verdict) + &violations(verdict))
    };
    let cells: Vec<_> = MEASURED.iter().chain(&GO_SETTINGS).map(cell).collect();
    (format!("| {name} | {} |\n", cells.join(" | ")), longest)
}

/// A reader at another member would not meet the fault.
fn assert_all_at_watched(run: &Run<'_>) {
    let is_unwatched = |offset| run.laboratory.member(run.other(offset)).oracle().v3().watch_count() == 0;
    assert!(is_unwatched(1) && is_unwatched(2), "another member has a watch");
}

fn violations(verdict: &Verdict) -> String {
    let count = |guarantee| verdict.violations.iter().filter(|violation| violation.of == guarantee).count();
    let lost = count(Guarantee::Reliable) + count(Guarantee::TrueState);
    let counts = [(lost, "lost"), (count(Guarantee::Unique), "doubled"), (count(Guarantee::Ordered), "out of order")];
    counts.iter().filter(|(count, _)| *count > 0).map(|(count, kind)| format!(", **{count} {kind}**")).collect()
}

fn recovery(verdict: &Verdict) -> String {
    match verdict.delay.map(|delay| delay.as_secs_f64()) {
        None => "never".into(),
        Some(..0.1) => "< 0.1 s".into(),
        Some(seconds) => format!("{seconds:.1} s"),
    }
}

mod long {
    use super::*;

    #[test]
    #[ignore = "measures for minutes: make bench NAME=recovery"]
    fn watchers_and_mirrors_recover_within_10_seconds() {
        let go =
            GoProgram::build().inspect_err(|why| etcd_test_support::report_skip(format_args!("the Go client: {why}")));
        let rows: Vec<_> = thread::scope(|scope| {
            let go = go.as_ref().ok();
            let measure = move |rows: &[(&str, Scenario)]| {
                rows.iter().map(|&(name, scenario)| row(go, name, scenario)).collect::<Vec<_>>()
            };
            let parts = ROWS.chunks(ROWS.len().div_ceil(CLUSTERS));
            let parts: Vec<_> = parts.map(|rows| scope.spawn(move || measure(rows))).collect();
            parts.into_iter().flat_map(|part| part.join().expect("no panic")).collect()
        });
        let longest = rows.iter().map(|(_, delay)| delay.as_secs_f64()).fold(0.0, f64::max);
        let rows: String = rows.into_iter().map(|(row, _)| row).collect();
        let etcd = builder().start().oracle().get("/version").json();
        let text = format!(
            "Watchers and mirrors had every write within **{longest:.1} s**.\n\n\
         {HEAD}{rows}\netcd {}; Go: {}. A fault lasts at least {} s, and {CLUSTERS} clusters run at the same time.\n",
            etcd["etcdserver"].as_str().expect("a version"),
            go.as_ref().map_or_else(|why| format!("not run: {why}"), GoProgram::version),
            LENGTH.as_secs(),
        );
        publish("recovery of watchers", &text);
    }
}
