//! The program behind `make simulate`.

use std::process::{Command, Output};

use etcd_test_simulation::schedule::Schedule;
use etcd_test_simulation::trace::Lines;

/// Every source of chance: watches that share a stream, leases, logins, a proxy, and faults.
const BUSY: &str = "(
    seed: 1,
    setup: (version: V3_7_4, members: 3, front: Proxy, has_users: true, latency_us: 300),
    loads: [
        (client: 0, seed: 1, work: Calls(pause_ms: 900, large_bytes: 3000, limits: Mixed)),
        (client: 0, seed: 2, work: Mirror(keys: Small, renews_ms: None)),
        (client: 0, seed: 3, work: Watcher(keys: All, start: State, events: All, reader: Stream, resumes_ms: None)),
        (client: 0, seed: 4, work: Lock(ttl_s: 3, hold_ms: 3000, limits: Default)),
        (client: 0, seed: 5, work: Registration(ttl_s: 3, change_ms: 8000)),
        (client: 1, seed: 6, work: KeysCalls(pause_ms: 900, limits: Mixed)),
    ],
    faults: [
        (at_ms: 5000, for_ms: 4000, kind: Kill(Leader)),
        (at_ms: 7000, for_ms: 9000, kind: Cuts(host: Client(0), direction: Both, every_bytes: 2000)),
    ],
)";

fn simulate(argument: &str) -> Output {
    Command::new(env!("CARGO_BIN_EXE_simulate")).arg(argument).env("TRACE", "1").output().expect("the program")
}

#[test]
fn a_schedule_gives_the_same_trace_in_another_process_and_the_same_traffic_without_a_trace() {
    let (schedule, path) = (BUSY.parse::<Schedule>().unwrap(), format!("{}/busy.ron", env!("CARGO_TARGET_TMPDIR")));
    std::fs::write(&path, BUSY).unwrap();
    let printed = String::from_utf8(simulate(&path).stdout).unwrap();
    let (untraced, traced) = (schedule.run(Lines::Skip).trace, schedule.run(Lines::Keep).trace);
    assert!(traced.lines.len() > 1000, "{} lines", traced.lines.len());
    assert!(printed.contains(&traced.lines.iter().map(|line| format!("{line}\n")).collect::<String>()));
    assert!(printed.ends_with(&format!("{:016x}\n", traced.digest)));
    assert_eq!(untraced.digest, traced.digest);
    assert_ne!(Schedule { seed: 2, ..schedule }.run(Lines::Skip).trace.digest, traced.digest);
}

#[test]
fn a_wrong_argument_is_named() {
    for argument in ["9..1", "1..", "tenm", "missing.ron"] {
        let output = simulate(argument);
        assert_eq!(output.status.code(), Some(2));
        assert!(String::from_utf8(output.stderr).unwrap().lines().next().unwrap().contains(argument));
    }
}
