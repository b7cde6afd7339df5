//! With default settings, gets and writes of all kinds are linearizable, and in-order creates happen once, whatever happens to the cluster.

use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;
use std::thread;
use std::time::Instant;

use etcd_client::{Config, Protocol};
use etcd_test_checker::in_order_queue::{self, Create, Entry};
use etcd_test_checker::{Answer, Call, Clock, History, linearizability};
use etcd_test_support::Laboratory;

use crate::client_log::logging;
use crate::faults::{BETWEEN_BEHIND_PROXY, Progress, StopWhenDropped, drive, drive_all};
use crate::laboratory::laboratory;
use crate::load_client::LoadClient;
use crate::queue::{create, entries};
use crate::schedule::{ALL, Fault, Kind, Lasts, Step, Victim, schedule};
use crate::settings::{REQUEST_TIMEOUT, Seed};
use crate::workload::Workload;

const CREATORS: usize = 2;
/// About every third fault is noticed: a plain set was in hand when it began, and others wrote and read in between.
const TRIES: usize = 60;

fn config(endpoints: &[String]) -> Config {
    logging(etcd_test_clients::config(endpoints).request_timeout(REQUEST_TIMEOUT))
}

pub(crate) fn client(endpoints: &[String]) -> LoadClient {
    LoadClient::new(config(endpoints))
}

/// What one run under faults has left.
pub(crate) struct Run {
    pub(crate) history: History,
    creates: Vec<Create>,
    entries: Vec<Entry>,
}

/// Runs a workload, and creators of in-order entries beside it, while `steps` happen to the cluster.
fn run(
    cluster: &Laboratory,
    config: fn(&[String]) -> Config,
    workload: &Workload,
    dir: &str,
    steps: impl Iterator<Item = Step> + Send,
) -> Run {
    cluster.in_client_namespace(|| {
        let client = LoadClient::new(config(&cluster.endpoints()));
        during(&client, workload, dir, |progress| drive(cluster, &client, steps, progress))
    })
}

/// The same while `faults` runs.
pub(crate) fn during(client: &LoadClient, workload: &Workload, dir: &str, faults: impl FnOnce(&Progress)) -> Run {
    let (stop, clock, queue) = (AtomicBool::new(false), Clock::start(), format!("{dir}/queue"));
    thread::scope(|scope| {
        let (stop, queue) = (&stop, &queue);
        let stopping = StopWhenDropped(stop);
        let creators: Vec<_> =
            (0..CREATORS).map(|thread| scope.spawn(move || create(client, queue, thread, clock, stop))).collect();
        let history = workload.run(client, stop, |progress| {
            let stopping = stopping;
            faults(progress);
            drop(stopping);
        });
        let creates = creators.into_iter().flat_map(|creator| creator.join().expect("no panic")).collect();
        Run { history, creates, entries: entries(client, queue) }
    })
}

pub(crate) fn assert_linearizable(history: &History) {
    let started = Instant::now();
    let judged = linearizability::check(history).unwrap_or_else(|violation| panic!("{violation}"));
    let undecided = history.count(|operation| operation.answer == Answer::Maybe);
    println!("{judged:?} in {:?}, {undecided} undecided", started.elapsed());
    assert!(judged.answered > 500, "a running load: {judged:?}");
}

/// Checks a client of these endpoints, which lead to the v3 API, while `steps` happen to the cluster.
pub(crate) fn check_at(cluster: &Laboratory, endpoints: &[String], steps: impl Iterator<Item = Step> + Send) {
    let workload = Workload::new("/keys", Seed::choose("keys"));
    let run = cluster.in_client_namespace(|| {
        let client = LoadClient::new(config(endpoints).protocol(Protocol::V3));
        during(&client, &workload, "/keys", |progress| {
            drive_all(cluster, &client, steps, BETWEEN_BEHIND_PROXY, progress)
        })
    });
    assert_linearizable(&run.history);
    assert_in_order("/keys", &run);
}

/// The one run with all faults that several tests look at.
fn under_all_faults() -> &'static Run {
    static RUN: OnceLock<Run> = OnceLock::new();
    RUN.get_or_init(|| {
        let seed = Seed::choose("all faults");
        run(&laboratory(), config, &Workload::new("/all-faults", seed), "/all-faults", schedule(seed, ALL))
    })
}

#[test]
fn calls_are_linearizable_under_all_faults() {
    assert_linearizable(&under_all_faults().history);
}

#[test]
fn in_order_creates_happen_once_and_in_order_under_all_faults() {
    assert_in_order("/all-faults", under_all_faults());
}

pub(crate) fn assert_in_order(dir: &str, Run { creates, entries, .. }: &Run) {
    println!("{} creates, {} entries", creates.len(), entries.len());
    assert!(entries.len() > 100, "a running load");
    in_order_queue::check(&format!("{dir}/queue"), creates, entries)
        .unwrap_or_else(|violations| panic!("{violations}"));
}

/// The history as a client would tell it that takes "no answer" for "not applied".
fn with_broken_outcomes(mut history: History) -> History {
    linearizability::check(&history).unwrap_or_else(|violation| panic!("as it was told: {violation}"));
    for operation in history.0.values_mut().flatten() {
        if operation.answer == Answer::Maybe && operation.call != Call::Get {
            operation.answer = Answer::NotApplied;
        }
    }
    history
}

/// What makes the calls at the member that is asked end without an answer, though they are carried out: at once, or when it
/// goes on.
pub(crate) fn without_answers(cluster: &Laboratory, at_once: bool) -> Step {
    let kind = if at_once && cluster.without_namespaces().is_none() { Kind::LoseAnswers } else { Kind::Freeze };
    Step { fault: Fault { kind, victim: Victim::Pinned }, lasts: Lasts::RunningCalls }
}

/// Keeps answers back under a load on one key, until the checker finds a violation in what `told` makes of the history.
fn must_be_found(name: &str, config: fn(&[String]) -> Config, at_once: bool, told: fn(History) -> History) {
    let laboratory = laboratory();
    let mut seed = Seed::choose(name);
    for number in 0..TRIES {
        let dir = format!("/{}-{number}", name.replace(' ', "-"));
        let step = without_answers(&laboratory, at_once);
        let mut workload = Workload::new(&dir, seed);
        workload.keys.truncate(1);
        // Enough of them that a plain set is in the member's hands when the fault begins.
        workload.threads = 16;
        let history = run(&laboratory, config, &workload, &dir, [step].into_iter()).history;
        match linearizability::check(&told(history)) {
            Err(violation) => return println!("found at try {number}: {violation}"),
            Ok(judged) => println!("try {number}: nobody could notice: {judged:?}"),
        }
        seed = seed.next();
    }
    panic!("{name}: nothing was found in {TRIES} tries");
}

#[test]
fn a_client_that_takes_no_answer_for_not_applied_is_found() {
    must_be_found("broken outcomes", config, true, with_broken_outcomes);
}

#[test]
fn a_client_that_resends_its_sets_is_found() {
    must_be_found("second copies", |endpoints| config(endpoints).set("resend_sets", "true"), false, |history| history);
}
