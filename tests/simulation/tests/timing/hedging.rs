//! A member that keeps a read waiting: when another one is asked as well, and whose answer counts.

use std::time::Duration;

use etcd_client::{Context, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{ValueText, kinds};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process, now};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate};

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn a_hung_endpoint_costs_its_fair_share_of_the_deadline() {
    for outage in [Outage::Unreachable, Outage::Frozen] {
        on_cluster(move |world| {
            let client = familiar_client_of(world, &[1, 2]);
            outage.strike(world, 1);
            get(&client, 3000).expect("the second answers");
            get(&client, 3000).expect("the second is pinned");
            assert_eq!(asked(world), [(ms(1000), 2, Read); 2], "{outage:?}");
            assert_eq!(now(), ms(1000));
        });
    }
}

#[test]
fn the_answer_of_an_endpoint_that_was_overtaken_still_counts() {
    on_cluster(|world| {
        treat(world, |member, _| if member == 0 { ServeAfter(ms(1500)) } else { Ignore });
        let client = client_of(world, &[0, 1]);
        get(&client, 3000).expect("the slow answer");
        treat(world, |_, _| Serve);
        get(&client, 3000).expect("the endpoint that answered is pinned");
        assert_eq!(asked(world), [(ms(0), 0, Read), (ms(1000), 1, Read), (ms(1500), 0, Read)]);
    });
}

#[test]
fn whoever_was_overtaken_is_listed_once_by_its_endpoint() {
    on_cluster(|world| {
        treat(world, |_, _| Ignore);
        let failure = get(&client_of(world, &[0, 1]), 1200).expect_err("both are silent");
        // The spare share goes to the first again.
        assert_eq!(asked(world), [(ms(0), 0, Read), (ms(400), 1, Read), (ms(800), 0, Read)]);
        assert_eq!((now(), failure.kind()), (ms(1200), ErrorKind::DeadlineExceeded));
        assert_eq!(kinds(&failure), [ErrorKind::Timeout; 2]);
        let listed: Vec<_> = failure.list().filter_map(|entry| entry.endpoint().map(str::to_owned)).collect();
        assert_eq!(listed, world.endpoints[..2]);
    });
}

// A share is 5 seconds at most, and an answer is on its way if 64 KiB of it arrive in each.
#[test]
fn a_large_answer_is_asked_for_again_only_if_it_trickles() {
    for (kib_per_second, others) in [(20, vec![]), (10, vec![(ms(5000), 2)])] {
        on_cluster(move |world| {
            let value = "v".repeat(300 << 10);
            write(world, &value);
            let _slow = Condition::Rate { host: Host::Member(1), bytes_per_second: kib_per_second << 10 }.impose();
            let client = client_of(world, &[1, 2]);
            client.kv().delete("absent").wait().expect("the survey");
            let began = now();
            assert!(get(&client, 60_000).expect("the large answer").value_text() == value);
            let reads: Vec<_> = asked_for(world, Read).into_iter().map(|(at, member)| (at - began, member)).collect();
            assert_eq!(reads[1..], others, "{kib_per_second} KiB/s");
        });
    }
}

// It gets the longest share, and then 2 seconds to show that it is alive.
#[test]
fn without_a_deadline_a_read_gives_a_frozen_endpoint_up() {
    on_cluster(|world| {
        Outage::Frozen.strike(world, 0);
        let client = client_of(world, &[0]);
        let failure = client.keys().get("/k").context(&Context::new()).wait().expect_err("frozen");

        assert_eq!((now(), failure.kind(), kinds(&failure)), (ms(7000), ErrorKind::Cluster, vec![ErrorKind::Timeout]));
    });
}

// The first call goes to v2. Once a member has said that it has none, the others get a second to contradict it.
#[test]
fn members_that_are_down_or_silent_do_not_keep_a_client_from_v3() {
    for (outage, expected) in [(Outage::Down, ms(0)), (Outage::Unreachable, ms(1000)), (Outage::Frozen, ms(1000))] {
        for members in [[1, 2], [2, 1]] {
            on_cluster(move |world| {
                outage.strike(world, 1);
                let client = client_with(world, &members, |config| config.protocol(Protocol::Auto));
                assert_eq!(get(&client, 6000).expect("an answer").value_text(), "v");
                assert_eq!((client.protocol(), now()), (Protocol::V3, expected), "{outage:?} in {members:?}");
            });
        }
    }
}

#[test]
fn an_outage_ends_with_a_cluster_error_although_header_timeouts_earn_another_try() {
    for (deadline_ms, tries) in [(5000, 4), (20_000, 6)] {
        on_cluster(move |world| {
            let client = client_with(world, &[0, 1, 2], |config| config.set("header_timeout", "1s"));
            treat(world, |_, asked| if asked == Read { Ignore } else { Serve });
            assert_eq!(get(&client, deadline_ms).expect_err("an outage").kind(), ErrorKind::Cluster, "{deadline_ms}");
            assert_eq!(asked_for(world, Read).len(), tries, "{deadline_ms}");
        });
    }
}

/// Members 1 to 3 are the endpoints. Two of them can be down while the cluster keeps its leader.
fn on_five_members(test: impl FnOnce(&World) + 'static) {
    simulate(Setup { members: 5, ..Setup::default() }, |world| {
        write(world, "v");
        test(world);
    });
}

fn restart_at(world: &World, member: usize, at: Duration) {
    let etcd = world.etcd.clone();
    Process::WORLD.spawn(async move {
        machine::sleep_until(at).await;
        etcd.start_again(member);
    });
}

// In a rolling restart, a member that stops waits for the requests that it has lost, while the others come back.
#[test]
fn a_call_whose_request_is_lost_goes_back_to_a_member_that_has_refused_it() {
    for members in [[1, 2, 3], [2, 1, 3], [2, 3, 1]] {
        for back_at in [1500, 2500, 3500, 4000] {
            on_five_members(move |world| {
                let client = client_of(world, &members);
                client.kv().get("k").wait().expect("a first call");
                treat(world, |member, _| if member == 1 { Ignore } else { Serve });
                Outage::Down.strike(world, 2);
                Outage::Down.strike(world, 3);
                restart_at(world, 3, ms(back_at));
                let result = get(&client, 5000);
                assert!(result.is_ok(), "{members:?}, back at {back_at} ms: {result:?}");
            });
        }
    }
}

#[test]
fn a_write_that_cannot_be_sent_to_a_frozen_member_goes_back_to_one_that_has_refused_it() {
    for members in [[1, 2], [2, 1]] {
        on_five_members(move |world| {
            let client = familiar_client_of(world, &members);
            Outage::Frozen.strike(world, 1);
            Outage::Down.strike(world, 2);
            restart_at(world, 2, ms(3000));
            let result = update(&client, &Context::with_timeout(ms(5000)));
            assert!(result.is_ok(), "{members:?}: {result:?}");
            assert_eq!(asked_for(world, Write).len(), 1);
        });
    }
}

// The set opens a connection to the first member, over which a second copy could leave at once.
#[test]
fn a_write_that_was_sent_late_does_not_go_back_to_another_member() {
    on_five_members(|world| {
        let client = familiar_client_of(world, &[1, 2, 3]);
        treat_at(world, &[2], Write, Ignore);
        Outage::Frozen.strike(world, 1);
        Outage::Frozen.strike(world, 2);
        Outage::Down.strike(world, 3);
        let creating = client.keys().create("/new", "v").timeout(ms(6000)).start();
        sleep_until(ms(2500));
        world.etcd.kill(1);
        world.etcd.process(1).resume();
        sleep_until(ms(4100));
        world.etcd.start_again(1);
        client.keys().set("/other", "v").start().wait().expect("the first member is back");
        world.etcd.forget_requests();
        world.etcd.process(2).resume();

        let failure = creating.wait().expect_err("a failure");
        assert_eq!(
            (failure.kind(), failure.outcome()),
            (ErrorKind::DeadlineExceeded, Outcome::MaybeApplied),
            "{failure:?}"
        );
        assert_eq!(asked_for(world, Write), [(ms(4200), 2)]);
    });
}
