//! The histories of the keys API, from v2 clients that know only gateways (`etcdc serve-v2`).
//!
//! A gateway promises more than etcd v2: a write that it answers with the status 500 has had no effect. The checkers are told so.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

use etcd_client::{ApiCode, Config, Error, Outcome, Protocol};
use etcd_test_checker::watch_events::Seen;
use etcd_test_clients::PATIENT;
use etcd_test_support::{Api, EtcdServer, Laboratory, Oracle, V2Gateway, wait_for, wait_until};

use crate::client_log::logging;
use crate::faults::{BETWEEN, Faulty, Progress, drive_all};
use crate::linearizable::{self, assert_in_order, assert_linearizable, without_answers};
use crate::load_client::LoadClient;
use crate::schedule::{Fault, Kind, Lasts, Step, Victim};
use crate::settings::Seed;
use crate::watch_check::{self, assert_seen};
use crate::watchers::{Target, busy_key, quiet_key};
use crate::workload::Workload;

const WATCHED: &str = "/watched";
const CALLED: &str = "/called";
/// Long enough for an election, and short because writes without an answer wait for it.
const SHORT_TIMEOUT_SECONDS: u64 = 2;
const SOME_WRITES: Lasts = Lasts::Writes(50);
/// Nearly always, the first loss of the answers finds a write under way.
const TRIES: usize = 10;
/// The first of them come while the gateway still trusts the quorum, and the last ones when it does not.
const PLAIN_WRITES: usize = 16;
const PACE: Duration = Duration::from_millis(10);

/// The clients outwait the gateways, so that they hear each verdict.
fn config(endpoints: &[String]) -> Config {
    logging(etcd_test_clients::config(endpoints).protocol(Protocol::V2).request_timeout(PATIENT))
}

/// How many writes the gateways have answered with the error 300.
#[derive(Debug, Default)]
struct Verdicts {
    in_doubt: AtomicUsize,
    without_effect: AtomicUsize,
}

impl Verdicts {
    fn judge(&self, error: &Error) -> Outcome {
        match (error.api_code(), error.http_status(), error.outcome()) {
            (Some(ApiCode::RAFT_INTERNAL), Some(400), outcome) => {
                assert_eq!(outcome, Outcome::MaybeApplied, "{error:?}");
                self.in_doubt.fetch_add(1, Relaxed);
                outcome
            }
            // The client cannot know that this status comes from a gateway.
            (Some(ApiCode::RAFT_INTERNAL), Some(500), Outcome::MaybeApplied) => {
                self.without_effect.fetch_add(1, Relaxed);
                Outcome::NotApplied
            }
            (_, _, outcome) => outcome,
        }
    }
}

/// What a test does its faults to, while the loads run.
struct Stage<'a> {
    laboratory: &'a Laboratory,
    gateways: &'a [V2Gateway<'a>],
    client: &'a LoadClient,
    progress: &'a Progress,
    verdicts: &'a Verdicts,
}

impl Stage<'_> {
    fn break_cluster(&self, step: Step) {
        drive_all(self.laboratory, self.client, [step].into_iter(), BETWEEN, self.progress);
    }

    /// The loads outwait the loss of the quorum, so it lasts until a gateway has refused a plain get.
    fn break_majority(&self, fault: Fault) {
        println!("{fault:?}");
        let http = Oracle::new(self.client.endpoint_in_use()).over(Api::V2);
        let Ok(broken) = self.laboratory.inject(fault) else { return };
        wait_until("a get has the status 500", || http.request("GET", "/v2/keys/", &[]).status == 500);
        drop(broken);
        self.laboratory.heal();
    }

    fn kill_gateway_in_use(&self) {
        self.progress.wait(SOME_WRITES, "before the kill of a gateway");
        let endpoint = self.client.endpoint_in_use();
        let gateway = self.gateways.iter().find(|gateway| gateway.endpoint() == endpoint).expect("a gateway");
        gateway.assert_alive();
        gateway.kill();
        self.progress.wait(SOME_WRITES, "without a gateway");
        gateway.restart();
    }

    /// Returns the keys whose writes got the status 500. The members still carry out what they are sent, so a write that
    /// was wrongly said to have no effect shows.
    fn write_without_answers(&self, dir: &str) -> Vec<String> {
        // The loads hold their writes back after the first failure, and plain HTTP does not.
        let http = &Oracle::new(self.client.endpoint_in_use()).over(Api::V2);
        let put = |key: &String| http.request("PUT", &format!("/v2/keys{key}"), &[("value", "")]).status;
        let keys: Vec<_> = (0..PLAIN_WRITES).map(|number| format!("{dir}/{number}")).collect();
        let kind = without_answers(self.laboratory, true).fault.kind;
        let _faults = [0, 1, 2].map(|number| self.laboratory.inject(Fault { kind, victim: Victim::Member(number) }));
        thread::scope(|scope| {
            let start = |key| {
                let writer = scope.spawn(move || put(key));
                thread::sleep(PACE);
                (key, writer)
            };
            let writers: Vec<_> = keys.iter().map(start).collect();
            let statuses = writers.into_iter().map(|(key, writer)| (key, writer.join().expect("no panic")));
            statuses.filter(|(_, status)| *status == 500).map(|(key, _)| key.clone()).collect()
        })
    }

    fn exists(&self, key: &str) -> bool {
        wait_for("a get is answered", || match self.client.keys().get(key).wait() {
            Ok(_) => Some(true),
            Err(error) => error.is_key_not_found().then_some(false),
        })
    }

    /// Goes on until both answers to a failed write have been seen.
    fn lose_answers(&self) {
        for number in 0..TRIES {
            self.progress.wait(SOME_WRITES, "before the loss of the answers");
            let refused = self.write_without_answers(&format!("/without-answers-{number}"));
            self.laboratory.heal();
            self.progress.wait(SOME_WRITES, "after the loss of the answers");
            println!("{} of {PLAIN_WRITES} plain writes got the status 500", refused.len());
            for key in &refused {
                assert!(!self.exists(key), "{key} was written in spite of the status 500");
            }
            if !refused.is_empty() && self.verdicts.in_doubt.load(Relaxed) > 0 {
                return;
            }
        }
        panic!("one of the statuses 400 and 500 was not seen in {TRIES} tries: {:?}", self.verdicts);
    }
}

/// Runs calls, in-order creates and watchers through two gateways during `faults`, and checks their histories.
fn check(timeout_seconds: u64, faults: impl FnOnce(&Stage) + Send) {
    let laboratory = &Laboratory::start_with(3, EtcdServer::builder().enable_v2(false).plain());
    let gateways = &[(); 2].map(|()| V2Gateway::in_laboratory(laboratory, timeout_seconds));
    let endpoints = gateways.each_ref().map(V2Gateway::endpoint);
    let keys = [(WATCHED.to_owned(), true), (busy_key(WATCHED, 0), false), (quiet_key(WATCHED, 1), false)];
    let targets = keys.map(|(key, recursive)| Target::new(key, recursive));
    let workload = Workload::new(CALLED, Seed::choose("gateway"));
    let verdicts = &Arc::new(Verdicts::default());
    let mut run = None;
    let seeing = laboratory.in_client_namespace(|| {
        let shared = Arc::clone(verdicts);
        let client = &LoadClient::new(config(&endpoints)).judging_by(move |error| shared.judge(error));
        watch_check::during(client, config, &endpoints, WATCHED, &targets, |_| {
            let conduct = |progress: &Progress| faults(&Stage { laboratory, gateways, client, progress, verdicts });
            run = Some(linearizable::during(client, &workload, CALLED, conduct));
        })
    });
    println!("{verdicts:?}");
    gateways.iter().for_each(V2Gateway::assert_alive);
    let run = run.expect("the load has run");
    assert_linearizable(&run.history);
    assert_in_order(CALLED, &run);
    assert_seen(&targets, &seeing);
    // The checker excuses the events before a resync. Nothing was compacted here, so there is no reason for one.
    for (_, watched) in &seeing.watched {
        let resync = watched.seen.iter().find(|seen| matches!(seen, Seen::Resync { .. }));
        assert!(resync.is_none(), "{}: {resync:?}", watched.name);
    }
}

#[test]
#[ignore = "it needs etcdc: make test-gateway"]
fn the_promises_hold_while_the_leader_gateways_and_answers_are_lost() {
    check(SHORT_TIMEOUT_SECONDS, |stage| {
        stage.break_cluster(Step { fault: Fault { kind: Kind::Kill, victim: Victim::Leader }, lasts: SOME_WRITES });
        // The second kill sends the load back to the gateway that was restarted.
        stage.kill_gateway_in_use();
        stage.kill_gateway_in_use();
        stage.lose_answers();
    });
}

mod long {
    use super::*;
    use crate::faults::in_time;
    use crate::schedule::{ALL, schedule};

    /// The gateway's default. Over a delayed link, the round trips of a write need it.
    const TIMEOUT_SECONDS: u64 = 5;

    #[test]
    #[ignore = "long: make test-gateway"]
    fn the_promises_hold_under_all_faults() {
        check(TIMEOUT_SECONDS, |stage| {
            for Step { fault, lasts } in in_time(schedule(Seed::choose("faults"), ALL), ALL.len()) {
                match fault.victim {
                    Victim::Majority => stage.break_majority(fault),
                    // Only a gateway knows which member it uses.
                    Victim::Pinned => {
                        stage.break_cluster(Step { fault: Fault { victim: Victim::Leader, ..fault }, lasts })
                    }
                    _ => stage.break_cluster(Step { fault, lasts }),
                }
                stage.kill_gateway_in_use();
            }
            stage.lose_answers();
        });
    }
}
