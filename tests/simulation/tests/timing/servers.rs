//! An endpoint is not a member: a name has several addresses, a proxy chooses, and a server may be of another cluster.

use std::time::Duration;

use etcd_client::{Client, Context, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, kinds};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// What Envoy says of a member that is down.
const UNAVAILABLE: Refusal = Refusal { grpc_code: 14, message: "upstream connect error" };

/// A client whose only endpoint is a name. The leader has the last address.
fn client_of_name(world: &World) -> Client {
    Client::new(world.config_for(&[network::add_name("etcd.test", [1, 2, 0].map(Host::Member).into())]))
        .expect("a client")
}

pub fn make_stray(world: &World, member: usize) {
    world.etcd.kill(member);
    world.etcd.make_stray(member);
    world.etcd.start_again(member);
    // It elects itself.
    sleep(ms(2000));
}

/// Two members come back with another id, as after a restore. The third is out of reach.
fn restore_two_members(world: &World) {
    (0..3).for_each(|member| world.etcd.kill(member));
    world.etcd.rebuild(false, std::iter::empty());
    (0..2).for_each(|member| world.etcd.start_again(member));
    Outage::Unreachable.strike(world, 2);
    sleep(ms(3000));
}

#[test]
fn a_new_connection_passes_over_an_address_that_does_not_answer() {
    for (outage, wait) in [(Outage::Down, 0), (Outage::Unreachable, 250), (Outage::Frozen, 250)] {
        on_cluster(move |world| {
            outage.strike(world, 1);
            update(&client_of_name(world), &Context::new()).expect("the second address");
            assert_eq!(asked(world), [(ms(wait), 2, QuorumCheck), (ms(wait), 2, Write)], "{outage:?}");
        });
    }
}

#[test]
fn a_name_that_has_lost_its_address_says_so_when_the_last_one_refuses() {
    on_cluster(|world| {
        let client =
            Client::new(world.config_for(&[network::add_name("etcd.test", vec![Host::Member(1)])])).expect("a client");
        get(&client, 3000).expect("a get");
        let _unknown = Condition::NoNameServer.impose();
        world.etcd.kill(1);
        let failure = get(&client, 3000).expect_err("no server");
        assert!(
            ["refused", "cannot resolve 'etcd.test'"].iter().all(|part| failure.to_string().contains(part)),
            "{failure:?}"
        );
    });
}

#[test]
fn a_read_that_waits_at_one_address_is_also_sent_to_the_next() {
    on_cluster(|world| {
        treat_at(world, &[1], Read, Ignore);
        let client = client_of_name(world);
        get(&client, 3000).expect("the second address");
        get(&client, 3000).expect("the client stays there");
        // Three addresses share the time as three endpoints do.
        assert_eq!(asked_for(world, Read), [(ms(0), 1), (ms(750), 2), (ms(750), 2)]);
    });
}

#[test]
fn a_read_leaves_the_address_that_its_connection_has_led_to() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        treat_at(world, &[2], Read, Ignore);
        get(&client_of_name(world), 3000).expect("the third address");
        assert_eq!(asked_for(world, Read), [(ms(0), 2), (ms(750), 0)]);
    });
}

#[test]
fn a_late_failure_at_one_address_does_not_count_against_the_next() {
    for (at_second, members) in [(ServeAfter(ms(500)), &[1, 2, 2][..]), (Ignore, &[1, 2, 0, 0])] {
        on_cluster(move |world| {
            let client = client_of_name(world);
            get(&client, 3000).expect("a get");
            world.etcd.forget_requests();
            let _far = Condition::Delay { host: Host::Member(1), each_way: ms(500) }.impose();
            treat(world, move |member, asked| match (member, asked) {
                (1, Read) => Refuse(Refusal::NO_LEADER),
                (2, Read) => at_second.clone(),
                _ => Serve,
            });
            (0..2).for_each(|_| drop(get(&client, 3000).expect("another address")));
            let reads = asked_for(world, Read);
            assert!(reads.iter().map(|(_, member)| member).eq(members), "{reads:?}");
        });
    }
}

#[test]
fn a_write_that_one_address_refuses_goes_to_each_of_the_others_once() {
    on_cluster(|world| {
        let client = client_of_name(world);
        treat_at(world, &[1, 2], Write, Refuse(Refusal::NO_LEADER));
        update(&client, &Context::new()).expect("the last address");
        treat_at(world, &[0, 1, 2], Write, Refuse(Refusal::NO_LEADER));
        let failure = update(&client, &Context::new()).expect_err("no leader");
        assert_eq!((kinds(&failure), failure.outcome()), (vec![ErrorKind::NoLeader], Outcome::NotApplied));
        assert_eq!(asked_for(world, Write), [1, 2, 0, 0, 1, 2].map(|member| (Duration::ZERO, member)));
    });
}

#[test]
fn a_session_and_a_watcher_leave_an_address_that_fails_them() {
    for is_frozen in [true, false] {
        on_cluster(move |world| {
            let client = client_of_name(world);
            let lock = client.lock_with("job", &lasting(ms(9000))).wait().expect("a lock");
            let mut watcher = client.kv().watch("key").expect("a watcher");
            watcher.ready().wait().expect("ready");
            sleep(ms(4000));
            match is_frozen {
                true => Outage::Frozen.strike(world, 1),
                false => treat(world, |member, asked| if member == 1 && asked != WatchProbe { Ignore } else { Serve }),
            }
            sleep(ms(30_000));
            lock.check().expect("it is held");
            as_other_client(world, |other| drop(other.kv().put("key", "v").wait().expect("a put")));
            assert_eq!(timed(|| next_events(&mut watcher, 1)).1, Duration::ZERO);
        });
    }
}

#[test]
fn a_new_watcher_reports_no_error_while_another_address_answers() {
    on_cluster(|world| {
        let client = client_of_name(world);
        let mut watcher = client.kv().watch("key").expect("a watcher");
        watcher.ready().wait().expect("ready");
        Outage::Frozen.strike(world, 1);
        as_other_client(world, |other| drop(other.kv().put("key", "v").wait().expect("a put")));
        watcher.next().timeout(ms(5000)).wait().expect("the event");
    });
}

#[test]
fn a_read_is_repeated_at_a_proxy_that_says_unavailable_and_a_write_is_not() {
    on_cluster(|world| {
        let (client, mut turns) = (client_of(world, &[0]), (0..3).cycle());
        treat(world, move |_, _| if turns.next() == Some(2) { Serve } else { Refuse(UNAVAILABLE) });
        (0..10).for_each(|_| drop(client.kv().get("k").wait().expect("a get")));

        treat(world, |_, _| Refuse(UNAVAILABLE));
        let (read, took) = timed(|| client.kv().get("k").wait());
        assert_eq!((read.expect_err("all are down").kind(), took), (ErrorKind::Cluster, ms(132)));
        let before = asked_for(world, Read).len();
        client.kv().get("k").wait().expect_err("all are still down");
        assert_eq!(asked_for(world, Read).len(), before + 2);
        assert_eq!(client.kv().put("k", "v").wait().expect_err("unavailable").outcome(), Outcome::MaybeApplied);
        assert_eq!(asked_for(world, Write).len(), 1);
    });
}

#[test]
fn a_member_that_comes_back_as_a_cluster_of_its_own_gets_no_calls() {
    for is_name in [false, true] {
        on_cluster(move |world| {
            let client = if is_name { client_of_name(world) } else { client_of(world, &[1, 2, 0]) };
            get(&client, 3000).expect("a get");
            make_stray(world, 1);
            assert_eq!(get(&client, 3000).expect("a member of the cluster").value_text(), "v");
            update(&client, &Context::new()).expect("a write");
            assert_eq!((asked_for(world, Write), now()), (vec![(ms(2000), 2)], ms(2000)));
        });
    }
}

#[test]
fn a_client_that_names_its_cluster_never_follows_another() {
    on_cluster(|world| {
        let response = get(&client_of(world, &[0]), 3000).expect("a get");
        let id = response.cluster_id().expect("an id");
        make_stray(world, 1);
        let alone = Client::new(world.config_for(&world.endpoints[1..2]).set("cluster_id", id)).expect("a client");
        for _ in 0..2 {
            let error = alone.kv().put("k", "stray").wait().expect_err("only another cluster answers");
            assert_eq!(error.kind(), ErrorKind::Cluster);
            assert!(error.to_string().contains(id), "{error:?}");
            sleep(ms(30_000));
        }
        assert_eq!(asked_for(world, Write), []);

        let evenly_split =
            Client::new(world.config_for(&world.endpoints[1..]).set("cluster_id", id)).expect("a client");
        assert_eq!(get(&evenly_split, 3000).expect("a member of the cluster").cluster_id(), Some(id));
    });
}

#[test]
fn a_call_that_names_a_stray_member_does_not_share_the_failure_of_one_that_avoids_it() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2]);
        get(&client, 3000).expect("a get");
        make_stray(world, 1);
        let _far = Condition::Delay { host: CLIENT, each_way: ms(20) }.impose();
        let gets = [0, 0].map(|_| client.kv().get("k").start());
        let statuses: Vec<_> = (0..10).map(|_| client.maintenance().status(Some(&world.endpoints[1])).wait()).collect();
        statuses.into_iter().for_each(|status| drop(status.expect("a status")));
        succeed(gets);
    });
}

#[test]
fn calls_that_meet_a_new_cluster_together_ask_the_endpoints_once() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2, 0]);
        client.keys().get("/k").start().wait().expect("a get");
        restore_two_members(world);
        let (before, patient) = (network::traffic(CLIENT).connects, Context::with_timeout(ms(30_000)));
        succeed([(); 10].map(|()| client.kv().put("k", vec![b'v'; 70_000]).context(&patient).start()));
        // Each large request has a connection of its own.
        assert_eq!(network::traffic(CLIENT).connects - before, 10 + 3);
    });
}

#[test]
fn calls_that_are_shorter_than_the_search_for_the_old_cluster_still_reach_the_new_one() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2, 0]);
        get(&client, 3000).expect("a get");
        restore_two_members(world);
        let put = || client.kv().put("k", "v").timeout(ms(400)).wait();
        assert!((0..10).any(|_| put().is_ok()));
        assert!(now() <= ms(3000 + 1000 + 400), "{:?}", now());
    });
}

#[test]
fn a_stray_member_is_not_followed_because_the_others_of_its_name_are_slower() {
    on_cluster(|world| {
        let client = client_of_name(world);
        get(&client, 3000).expect("a get");
        make_stray(world, 1);
        let _far = [0, 2].map(|member| Condition::Delay { host: Host::Member(member), each_way: ms(100) }.impose());
        assert_eq!(get(&client, 10_000).expect("a member of the cluster").value_text(), "v");
    });
}

#[test]
fn a_client_of_a_stray_member_leaves_it_when_it_is_given_the_name_of_all() {
    on_cluster(|world| {
        make_stray(world, 1);
        let client = client_of(world, &[1]);
        client.kv().put("stray", "v").wait().expect("the only server");
        client.set_endpoints([network::add_name("etcd.test", [1, 2, 0].map(Host::Member).into())]).expect("a name");
        assert_eq!(client.kv().get("stray").wait().expect("a get").kvs.len(), 0);
    });
}

#[test]
fn a_cluster_that_was_replaced_as_a_whole_is_followed_once_most_servers_have_the_new_id() {
    for (members, wait) in [(&[1][..], 0), (&[1, 0], 0), (&[1, 2, 0], 1000)] {
        on_cluster(move |world| {
            let client = client_of(world, members);
            get(&client, 3000).expect("a get");
            restore_two_members(world);
            let (put, took) = timed(|| client.kv().put("k", "v").wait().expect("a put"));
            assert_eq!((put.header.revision, took), (2, ms(wait)), "{members:?}");
        });
    }
}

#[test]
fn a_client_does_not_leave_its_cluster_for_a_stray_member_that_alone_answers() {
    for is_name in [false, true] {
        on_cluster(move |world| {
            let client = if is_name { client_of_name(world) } else { client_of(world, &[1, 2, 0]) };
            get(&client, 3000).expect("a get");
            make_stray(world, 1);
            [0, 2].into_iter().for_each(|member| Outage::Down.strike(world, member));
            if is_name {
                network::add_name("etcd.test", vec![Host::Member(1)]);
            }
            for _ in 0..3 {
                let failure = client.kv().put("k", "v").wait().expect_err("only the stray member");
                assert_eq!(
                    (failure.kind(), failure.outcome()),
                    (ErrorKind::Cluster, Outcome::NotApplied),
                    "{failure:?}"
                );
                sleep(ms(30_000));
            }
            assert_eq!(asked_for(world, Write), []);
        });
    }
}
