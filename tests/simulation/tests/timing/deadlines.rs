//! What each call of the keys API does when its share or its deadline ends.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Context, Delete, Failure, Get, Response, Set};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process, now};
use etcd_test_simulation::network;

use crate::fixture::Asked::*;
use crate::fixture::*;

type Call = (&'static str, fn(&Client, Option<&Context>) -> Result<Response, Failure>);

const READS: [Call; 2] = [
    ("get", |c, x| c.get_with(x, "/k", &Get::default())),
    ("quorum get", |c, x| c.get_with(x, "/k", &Get { quorum: true, ..Get::default() })),
];

const PLAIN_SETS: [Call; 2] = [
    ("set", |c, x| c.set_with(x, "/k", "w", &Set::default())),
    ("set with TTL", |c, x| c.set_with(x, "/k", "w", &Set { ttl_ms: Some(5000), ..Set::default() })),
];

/// Those that must not be sent twice.
const ONE_SHOTS: [Call; 8] = [
    ("create", |c, x| c.create_with(x, "/new", "w")),
    ("update", |c, x| c.set_with(x, "/k", "w", &Set { prev_exist: 1, ..Set::default() })),
    ("swap by value", |c, x| c.set_with(x, "/k", "w", &Set { prev_value: Some("v"), ..Set::default() })),
    ("swap by index", |c, x| c.set_with(x, "/k", "w", &Set { prev_index: FIRST, ..Set::default() })),
    ("make a directory", |c, x| c.set_with(x, "/new", "", &Set { dir: true, ..Set::default() })),
    ("refresh", |c, x| c.set_with(x, "/k", "", &Set { refresh: true, ttl_ms: Some(5000), ..Set::default() })),
    ("delete", |c, x| c.delete_with(x, "/k", &Delete::default())),
    ("delete by index", |c, x| c.delete_with(x, "/k", &Delete { prev_index: FIRST, ..Delete::default() })),
];

#[test]
fn the_outcome_of_a_call_that_was_cut_off_is_honest() {
    let reads = READS.map(|call| (call, Read, ETCD_NOT_APPLIED));
    let writes = PLAIN_SETS.into_iter().chain(ONE_SHOTS).map(|call| (call, Write, ETCD_MAYBE_APPLIED));
    for ((name, call), kind, outcome) in writes.chain(reads) {
        on_cluster(move |world| {
            treat_at(world, &[0], kind, Ignore);
            let failure = call(&client_of(world, &[0]), Some(&Context::with_timeout_ms(100))).expect_err(name);
            let told = (now(), failure.status, failure.outcome);
            assert_eq!(told, (ms(100), ETCD_ERR_DEADLINE_EXCEEDED, outcome), "{name}");
            assert_eq!(times_of(world, kind), [ms(0)], "{name}");
        });
    }
}

#[test]
fn what_must_not_be_sent_twice_goes_elsewhere_while_it_has_not_been_sent() {
    for (name, call) in ONE_SHOTS {
        on_cluster(move |world| {
            let client = familiar_client_of(world, &[1, 2]);
            Outage::Unreachable.strike(world, 1);
            let response = call(&client, Some(&Context::with_timeout_ms(2000))).expect(name);
            assert_eq!((asked_for(world, Write), response.was_resent), (vec![(ms(2000) / 3, 2)], false), "{name}");
        });
    }
}

#[test]
fn nobody_is_asked_any_more_when_the_deadline_has_passed_unnoticed() {
    on_cluster(|world| {
        let client = familiar_client_of(world, &[0, 1, 2]);
        let before = network::traffic(CLIENT).connects;
        treat(world, |_, _| Ignore);
        let process = Process::current();
        // From just before the end of the first share, and too briefly to count as a stall, which would renew the share.
        Process::WORLD.spawn(async move {
            machine::sleep_until(ms(199)).await;
            process.stop();
            machine::sleep_until(ms(600)).await;
            process.resume();
        });
        let failure = get(&client, 600).expect_err("all are silent");
        assert_eq!((now(), failure.status), (ms(600), ETCD_ERR_DEADLINE_EXCEEDED));
        assert_eq!((failure.list.len(), network::traffic(CLIENT).connects - before), (1, 1));
    });
}
