//! What each call of the keys API does when its share or its deadline ends.

use etcd_client::keys::{DeleteOptions, GetOptions, Keys, PrevExist, Response, SetOptions};
use etcd_client::{Call, ErrorKind, Outcome};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process, now};
use etcd_test_simulation::network;

use crate::fixture::Asked::*;
use crate::fixture::*;

type Case = (&'static str, fn(Keys<'_>) -> Call<Response>);

const READS: [Case; 2] =
    [("get", |keys| keys.get("/k")), ("quorum get", |keys| keys.get_with("/k", &GetOptions::new().quorum(true)))];

const PLAIN_SETS: [Case; 2] = [
    ("set", |keys| keys.set("/k", "w")),
    ("set with TTL", |keys| keys.set_with("/k", "w", &SetOptions::new().ttl(ms(5000)))),
];

/// Those that must not be sent twice.
const ONE_SHOTS: [Case; 8] = [
    ("create", |keys| keys.create("/new", "w")),
    ("update", |keys| keys.set_with("/k", "w", &SetOptions::new().prev_exist(PrevExist::Exist))),
    ("swap by value", |keys| keys.set_with("/k", "w", &SetOptions::new().prev_value("v"))),
    ("swap by index", |keys| keys.set_with("/k", "w", &SetOptions::new().prev_index(FIRST))),
    ("make a directory", |keys| keys.set_with("/new", "", &SetOptions::new().dir(true))),
    ("refresh", |keys| keys.set_with("/k", "", &SetOptions::new().refresh(true).ttl(ms(5000)))),
    ("delete", |keys| keys.delete("/k")),
    ("delete by index", |keys| keys.delete_with("/k", &DeleteOptions::new().prev_index(FIRST))),
];

#[test]
fn the_outcome_of_a_call_that_was_cut_off_is_honest() {
    let reads = READS.map(|call| (call, Read, Outcome::NotApplied));
    let writes = PLAIN_SETS.into_iter().chain(ONE_SHOTS).map(|call| (call, Write, Outcome::MaybeApplied));
    for ((name, call), kind, outcome) in writes.chain(reads) {
        on_cluster(move |world| {
            treat_at(world, &[0], kind, Ignore);
            let failure = call(client_of(world, &[0]).keys()).timeout(ms(100)).wait().expect_err(name);
            let told = (now(), failure.kind(), failure.outcome());
            assert_eq!(told, (ms(100), ErrorKind::DeadlineExceeded, outcome), "{name}");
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
            let response = call(client.keys()).timeout(ms(2000)).wait().expect(name);
            assert_eq!((asked_for(world, Write), response.was_resent()), (vec![(ms(2000) / 3, 2)], false), "{name}");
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
        assert_eq!((now(), failure.kind()), (ms(600), ErrorKind::DeadlineExceeded));
        assert_eq!((failure.list().len(), network::traffic(CLIENT).connects - before), (1, 1));
    });
}
