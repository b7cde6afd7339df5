//! Clients at different distances share keys with TTLs, trees and queues, and see what v2's store would show them.
//! The same load passes over v2 itself, which shows that the checker is fair.

mod clients;
mod run;

use etcd_test_checker::shared_keys::{self, History, Request};
use etcd_test_load::shared_keys::Role;
use etcd_test_support::Api;

use self::clients::{Clients, Who};
use self::run::{Run, Thread};
use crate::faults::drive;
use crate::laboratory::laboratory;
use crate::schedule::{ALL, Lasts, schedule};
use crate::settings::Seed;

/// The near client changes the busy queue and the busy key several times in each round trip of the far one.
const SHARING: &[Thread] = &[
    Thread { who: Who::Near, role: Role::Mixed, pause_ms: 10 },
    Thread { who: Who::Near, role: Role::Appender, pause_ms: 10 },
    Thread { who: Who::Near, role: Role::Refresher, pause_ms: 10 },
    Thread { who: Who::Tenant, role: Role::Mixed, pause_ms: 10 },
    Thread { who: Who::Tenant, role: Role::Setter, pause_ms: 50 },
    Thread { who: Who::Tenant, role: Role::Registrar, pause_ms: 50 },
    Thread { who: Who::Far, role: Role::Registrar, pause_ms: 50 },
    Thread { who: Who::Far, role: Role::Mixed, pause_ms: 10 },
    Thread { who: Who::Far, role: Role::Appender, pause_ms: 50 },
    Thread { who: Who::Far, role: Role::Refresher, pause_ms: 50 },
];

/// Each thread makes so many calls before the first fault, and all of them must succeed.
const HEALTHY_CALLS: usize = 10;
const SHOWN_OF_EACH_PROPERTY: usize = 3;

fn share_under_faults(api: Api) {
    // This test has its own cluster, but must not share the processors with another load.
    let _alone = laboratory();
    let cluster = &clients::start_cluster(api);
    let seed = Seed::choose("shared keys");
    let history = cluster.in_client_namespace(|| {
        let clients = Clients::new(cluster, api);
        Run::history_of(&clients, SHARING, seed, |run| {
            for _ in 0..HEALTHY_CALLS {
                run.progress.wait(Lasts::RunningCalls, "in a healthy cluster");
            }
            run.end_calm();
            drive(cluster, &clients.near, schedule(seed, ALL), &run.progress);
        })
    });
    assert_right(&history);
}

fn assert_right(history: &History) {
    let events = history.calls.iter().filter(|call| call.request == Request::Event).count();
    let calls = history.calls.len() - events;
    println!("{calls} calls, {events} events, {} empty leases", history.empty_leases);
    let mut found = shared_keys::check(history);
    found.sort_by_key(|(property, _)| *property);
    for alike in found.chunk_by(|one, other| one.0 == other.0) {
        for (property, violation) in alike.iter().take(SHOWN_OF_EACH_PROPERTY) {
            println!("{property:?}, one of {}: {violation}", alike.len());
        }
    }
    assert!(found.is_empty(), "{} violations; the terms changed between {:#?}", found.len(), elections(history));
    assert!(calls > 300 && events > 100, "a running load");
}

fn elections(history: &History) -> Vec<String> {
    let changes = history.pulses.windows(2).filter(|pair| pair[0].term != pair[1].term);
    changes.map(|pair| format!("{pair:?}")).collect()
}

#[test]
fn clients_share_keys_under_faults_over_v3() {
    share_under_faults(Api::V3);
}

mod long {
    use super::*;

    /// The jobs take at least 90 s, which is well beyond the minute for which a client keeps its empty leases.
    const JOBS: usize = 2250;
    const WORKING: &[Thread] = &[
        Thread { who: Who::Near, role: Role::Producer, pause_ms: 40 },
        Thread { who: Who::Tenant, role: Role::Consumer, pause_ms: 200 },
    ];

    #[test]
    #[ignore = "long: make faults"]
    fn clients_share_keys_under_faults_over_v2() {
        share_under_faults(Api::V2);
    }

    #[test]
    #[ignore = "long: make faults"]
    fn the_leases_of_finished_jobs_do_not_pile_up() {
        let _alone = laboratory();
        let cluster = &clients::start_cluster(Api::V3);
        let history = cluster.in_client_namespace(|| {
            let clients = Clients::new(cluster, Api::V3);
            let finish_jobs = |run: &Run| run.progress.wait(Lasts::Writes(JOBS), "in a healthy cluster");
            Run::history_of(&clients, WORKING, Seed::choose("jobs"), finish_jobs)
        });
        assert_right(&history);
    }
}
