//! Fault by fault: the calls and events that our client loses, and the time that it takes to recover.
//!
//! By itself it runs a short form with our client alone. With `ETCD_FAULT_TABLE=1` each fault lasts 15 seconds, the real
//! Go client runs beside ours, both have a header timeout of 1 s, and the tables are printed: `make bench NAME=recovery`.
//! `ETCD_FAULT_ONLY` is a part of the names of the faults that are wanted.
#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

mod course;
mod go_client;
mod judgement;
mod ours;
mod record;
mod scenarios;
mod subject;
mod table;
mod writer;

use std::env;
use std::time::{Duration, Instant};

use etcd_test_support::{EtcdServer, Laboratory, fault_page};

use course::{Lasts, Stage};
use go_client::GoProgram;
use judgement::Judgement;
use scenarios::{SCENARIOS, Scenario};
use subject::{HEADER_TIMEOUT_MS, Subject};
use table::{Row, tables};

/// In the table; some watches need 10 seconds.
const LENGTH: Duration = Duration::from_secs(15);
const LONGEST_SHORT: Duration = Duration::from_secs(12);
/// One deadline.
const CALLS_RECOVER: Duration = Duration::from_secs(5);
/// The deadline of an undecided call and the call after it, on a busy machine.
const ALL_RECOVER: Duration = Duration::from_secs(7);
const WATCHES_RECOVER: Duration = Duration::from_secs(11);

#[test]
fn nothing_is_lost_and_everything_recovers_in_time() {
    let is_long = env::var_os("ETCD_FAULT_TABLE").is_some();
    let lasts = if is_long { Lasts::For(LENGTH) } else { Lasts::UntilRecovered(LONGEST_SHORT) };
    let (subjects, go) = subjects(is_long);
    let header_timeout_ms = if is_long { HEADER_TIMEOUT_MS } else { 0 };
    // Without pre-vote, a member that returns disrupts the leader. That can outlast several header timeouts.
    let etcd = EtcdServer::builder().plain().extra_args(is_long.then_some("--pre-vote"));
    let stage = Stage::new(Laboratory::start_with(3, etcd), header_timeout_ms);
    let only = env::var("ETCD_FAULT_ONLY").unwrap_or_default();
    let wanted = SCENARIOS.iter().enumerate().filter(|(_, scenario)| scenario.is_short || is_long || !only.is_empty());
    let wanted = wanted.filter(|(_, scenario)| scenario.name.contains(&only));
    let rows: Vec<_> = wanted.map(|(number, scenario)| row(&stage, number, scenario, &subjects, lasts)).collect();
    assert!(!rows.is_empty(), "ETCD_FAULT_ONLY is '{only}', which is part of no scenario's name");
    let etcd = stage.laboratory().member(0).oracle().get("/version").json()["etcdserver"].to_string().replace('"', "");
    let go = go.unwrap_or_else(|why| format!("not run: {why}"));
    let pre_vote = if is_long { " with pre-vote" } else { "" };
    let text = format!("{}\netcd {etcd}{pre_vote}; Go: {go}.\n", tables(&rows));
    if only.is_empty() {
        fault_page::publish("recovery of calls", &text);
    } else {
        println!("{text}");
    }
    let complaints: Vec<_> = rows.iter().flat_map(complaints).collect();
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}

/// Our client over both APIs, and Go's where it is wanted and can be had; and the version of that, or why it is not there.
fn subjects(with_go: bool) -> (Vec<Subject>, Result<String, String>) {
    if !with_go {
        return (vec![Subject::Ours, Subject::OursOnV3], Err("only the table compares".into()));
    }
    match GoProgram::build().map(Subject::Go) {
        Ok(go) => {
            let version = go.version();
            (vec![Subject::Ours, Subject::OursOnV3, go], Ok(version))
        }
        Err(why) => {
            etcd_test_support::report_skip(format_args!("the Go client is not in the table: {why}"));
            (vec![Subject::Ours, Subject::OursOnV3], Err(why))
        }
    }
}

fn row(stage: &Stage, number: usize, scenario: &Scenario, subjects: &[Subject], lasts: Lasts) -> Row {
    let started = Instant::now();
    let outcome = stage.run(number, scenario, subjects, lasts).map_err(|skipped| skipped.reason().to_owned());
    println!("{} took {:?}", scenario.name, started.elapsed());
    for (subject, judged) in subjects.iter().zip(outcome.iter().flatten()) {
        let Some(judged) = judged else { continue };
        println!(
            "{}, {:?}: {} calls, lost {:#?}, undecided {:#?}",
            subject.version(),
            subject.store(),
            judged.calls,
            judged.lost,
            judged.undecided
        );
        println!("watch failures: {:#?}", judged.watch_failures);
    }
    Row { name: scenario.name, outcome }
}

/// What our client did not keep under one fault, over v2 and over v3.
fn complaints(row: &Row) -> Vec<String> {
    let Ok(judgements) = &row.outcome else { return Vec::new() };
    let ours = judgements.iter().zip(["v2", "v3"]);
    ours.flat_map(|(judged, api)| judged.iter().flat_map(move |judged| complaints_of(row.name, api, judged))).collect()
}

fn complaints_of(fault: &str, api: &str, judged: &Judgement) -> Vec<String> {
    let Judgement { lost, recovered, others_recovered, events_lost, latest_event, .. } = judged;
    let late = |micros: u64, limit: Duration| Duration::from_micros(micros) > limit;
    let mut complaints = Vec::new();
    let mut complain = |is_broken: bool, what: String| {
        if is_broken {
            complaints.push(format!("{fault}, {api}: {what}"));
        }
    };
    complain(!lost.is_empty(), format!("calls lost: {lost:#?}"));
    complain(
        recovered.is_none_or(|micros| late(micros, ALL_RECOVER))
            || others_recovered.is_some_and(|micros| late(micros, CALLS_RECOVER)),
        format!("recovered in {recovered:?} us, without undecided calls in {others_recovered:?} us"),
    );
    complain(!events_lost.is_empty(), format!("events lost: {events_lost:?}"));
    complain(late(*latest_event, WATCHES_RECOVER), format!("the latest event came after {latest_event} us"));
    complaints
}
