//! `selection=balanced`: clients return to their first choice, and their streams follow.

use std::collections::BTreeSet;
use std::time::Duration;

use etcd_client::{Client, Config};
use etcd_test_simulation::etcd::messages::Member;
use etcd_test_simulation::etcd::{Command, PASSWORD, Treatment, USER, Version, member_id};
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

const SECOND: Duration = Duration::from_secs(1);

fn balanced(config: Config) -> Config {
    config.set("selection", "balanced")
}

/// The member that serves a get.
fn member_of(world: &World, client: &Client) -> usize {
    client.kv().get("k").wait().expect("a get");
    world.etcd.requests().iter().rfind(|request| Asked::of(request) == Read).expect("a request").member
}

/// Makes a get each second. Returns when the member has changed, and to which.
fn moves(world: &World, client: &Client, seconds: u32) -> Vec<(Duration, usize)> {
    let (start, mut last) = (now(), member_of(world, client));
    let look = |_| {
        sleep(SECOND);
        let member = member_of(world, client);
        (std::mem::replace(&mut last, member) != member).then(|| (now() - start, member))
    };
    (0..seconds).filter_map(look).collect()
}

/// The member is down for a few seconds, in which each client makes a call.
fn restart(world: &World, member: usize, clients: &[Client]) {
    world.etcd.kill(member);
    sleep(3 * SECOND);
    clients.iter().for_each(|client| _ = member_of(world, client));
    world.etcd.start_again(member);
}

#[test]
fn after_a_rolling_restart_clients_return_one_by_one_and_no_call_fails() {
    on_cluster(|world| {
        let clients: Vec<_> = (0..120).map(|_| Client::new(balanced(world.config())).expect("a client")).collect();
        let members = || clients.iter().map(|client| member_of(world, client)).collect::<Vec<_>>();
        let first_choices = members();
        for member in 0..3 {
            restart(world, member, &clients);
            sleep(3 * SECOND);
        }
        let mut before = members();
        assert!(!before.contains(&2));
        for _ in 0..24 {
            sleep(5 * SECOND);
            let after = members();
            assert!(before.iter().zip(&after).filter(|(before, after)| before != after).count() <= 20);
            before = after;
        }
        assert_eq!(before, first_choices);
        let counts = [0, 1, 2].map(|member| before.iter().filter(|chosen| **chosen == member).count());
        assert!(counts.iter().all(|count| (24..=56).contains(count)), "{counts:?}");
    });
}

#[test]
fn by_default_a_client_keeps_its_endpoint_and_checks_no_other() {
    on_cluster(|world| {
        let client = [client_of(world, &[1, 2, 0])];
        restart(world, 1, &client);
        assert_eq!((moves(world, &client[0], 300), times_of(world, QuorumCheck)), (vec![], vec![]));
    });
}

#[test]
fn a_client_at_its_first_choice_checks_nothing() {
    on_cluster(|world| {
        let client = [client_with(world, &[1, 2, 0], balanced)];
        restart(world, 1, &client);
        let moved = moves(world, &client[0], 100);
        assert!(matches!(moved[..], [(after, 1)] if after >= 40 * SECOND), "{moved:?}");
        let checks = times_of(world, QuorumCheck).len();
        assert_eq!((moves(world, &client[0], 300), times_of(world, QuorumCheck).len()), (vec![], checks));
    });
}

#[test]
fn slow_checks_keep_a_client_away_only_if_its_own_member_is_quicker() {
    for (slow, last) in [(&[0, 1, 2][..], 1), (&[1], 2)] {
        on_cluster(move |world| {
            let client = [client_with(world, &[1, 2, 0], balanced)];
            restart(world, 1, &client);
            treat_at(world, slow, QuorumCheck, Treatment::ServeAfter(ms(1500)));
            sleep(200 * SECOND);
            assert_eq!(member_of(world, &client[0]), last);
        });
    }
}

#[test]
fn a_member_that_flaps_attracts_nobody() {
    let flaps: [fn(&World); 2] = [
        // No check meets so short an outage.
        |world| {
            world.etcd.kill(1);
            world.etcd.start_again(1);
        },
        |world| {
            world.etcd.process(1).stop();
            sleep(5 * SECOND);
            world.etcd.process(1).resume();
        },
    ];
    for flap in flaps {
        on_cluster(move |world| {
            let clients = [(); 10].map(|()| client_with(world, &[1, 2, 0], balanced));
            restart(world, 1, &clients);
            for _ in 0..10 {
                sleep(35 * SECOND);
                assert_eq!(clients.each_ref().map(|client| member_of(world, client)), [2; 10]);
                flap(world);
            }
            sleep(100 * SECOND);
            assert_eq!(clients.each_ref().map(|client| member_of(world, client)), [1; 10]);
        });
    }
}

#[test]
fn while_the_first_choice_is_down_the_second_gets_its_clients_back() {
    on_cluster(|world| {
        let client = [client_with(world, &[1, 2, 0], balanced)];
        world.etcd.kill(1);
        let cut = Condition::OneWay { from: CLIENT, to: Host::Member(2) }.impose();
        assert_eq!(member_of(world, &client[0]), 0);
        cut.lift();
        assert!(matches!(moves(world, &client[0], 120)[..], [(_, 2)]));
    });
}

#[test]
fn watches_and_renewals_follow_without_any_call_and_lose_nothing() {
    on_cluster(|world| {
        let client = client_with(world, &[1, 2, 0], balanced);
        let lock = client.lock_with("job", &lasting(ms(3000))).wait().expect("the lock");
        let mut watcher = client.kv().watch("n").expect("a watcher");
        watcher.ready().wait().expect("ready");
        restart(world, 1, &[]);
        let mut members = Vec::new();
        for number in 0..200 {
            let since = now();
            machine::block_on(world.etcd.commit(|_| Command::put("n", number.to_string())));
            assert_eq!(next_events(&mut watcher, 1)[0].kv.value(), number.to_string().as_bytes());
            sleep(SECOND / 2);
            members.extend(asked_for(world, Renew).iter().filter(|(at, _)| *at >= since).map(|(_, member)| *member));
        }
        members.dedup();
        assert_eq!((members, error_kind(lock.check())), (vec![2, 1], None));
        let since = now();
        sleep(60 * SECOND);
        let used: BTreeSet<_> = asked(world).iter().filter(|(at, ..)| *at >= since).map(|asked| asked.1).collect();
        assert_eq!(used, [1].into());
    });
}

#[test]
fn renewals_return_although_the_calls_have_never_left() {
    on_cluster(|world| {
        let client = client_with(world, &[1, 2, 0], balanced);
        let session = client.session(ms(6000)).wait().expect("a session");
        restart(world, 1, &[]);
        let renews_at = || asked_for(world, Renew).last().expect("a renewal").1;
        sleep(30 * SECOND);
        assert_eq!(renews_at(), 2);
        sleep(70 * SECOND);
        assert_eq!((renews_at(), error_kind(session.check())), (1, None));
    });
}

#[test]
fn a_new_member_gets_its_share_after_it_has_been_well_for_a_while() {
    on_cluster(|world| {
        machine::block_on(world.etcd.commit(|_| Command::RemoveMember(member_id(2))));
        let clients: Vec<_> = (0..120)
            .map(|_| Client::new(balanced(world.config_for(&world.endpoints[..1]))).expect("a client"))
            .collect();
        let members = || clients.iter().map(|client| member_of(world, client)).collect::<Vec<_>>();
        let sync = || clients.iter().for_each(|client| client.sync().wait().expect("a sync"));
        sync();
        let before = members();
        assert!((40..=80).contains(&before.iter().filter(|member| **member == 1).count()));
        let member = Member { id: member_id(2), client_urls: vec![world.endpoints[2].clone()], ..Member::default() };
        machine::block_on(world.etcd.commit(|_| Command::AddMember(member)));
        sync();
        assert_eq!(members(), before);
        sleep(100 * SECOND);
        let moved_to: Vec<_> = members().into_iter().zip(before).filter(|(after, before)| after != before).collect();
        assert!((24..=56).contains(&moved_to.len()) && moved_to.iter().all(|(after, _)| *after == 2), "{moved_to:?}");
    });
}

#[test]
fn a_member_that_fails_again_after_each_return_has_to_wait_ever_longer() {
    on_cluster(|world| {
        let (client, mut returns) = ([client_with(world, &[1, 2, 0], balanced)], 0);
        for _ in 0..10 {
            restart(world, 1, &client);
            returns += moves(world, &client[0], 100).len();
        }
        assert!((2..=3).contains(&returns), "{returns}");
        assert!(matches!(moves(world, &client[0], 300)[..], [(_, 1)]));
    });
}

#[test]
fn setting_the_same_endpoints_neither_skips_the_wait_nor_prolongs_it() {
    on_cluster(|world| {
        let client = [client_with(world, &[1, 2, 0], balanced)];
        restart(world, 1, &client);
        let members = [(); 10].map(|()| {
            client[0].set_endpoints(&world.endpoints).expect("set");
            sleep(10 * SECOND);
            member_of(world, &client[0])
        });
        assert_eq!((&members[..3], members[9]), (&[2; 3][..], 1));
    });
}

#[test]
fn a_quiet_watcher_follows_through_a_store_that_is_compacted_all_the_time() {
    for (version, clients) in [(Version::V3_7_4, 8), (Version::V3_4_23, 1)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let clients: Vec<_> = (0..clients).map(|_| client_with(world, &[1, 2, 0], balanced)).collect();
            let watch = |client: &Client| client.kv().watch("quiet").expect("a watcher");
            let watchers: Vec<_> = clients.iter().map(watch).collect();
            watchers.iter().for_each(|watcher| watcher.ready().wait().expect("ready"));
            restart(world, 1, &[]);
            // After any reconnect, an old server needs some seconds of history to confirm a quiet watch.
            let kept = if version == Version::V3_4_23 { 50 } else { 0 };
            for _ in 0..600 {
                sleep(ms(200));
                machine::block_on(world.etcd.commit(|_| Command::put("other", "")));
                machine::block_on(world.etcd.commit(|cluster| Command::Compact(cluster.state.store.revision - kept)));
            }
            assert_eq!(asked(world).last().expect("a request").1, 1);
            machine::block_on(world.etcd.commit(|_| Command::put("quiet", "now")));
            for mut watcher in watchers {
                assert_eq!(next_events(&mut watcher, 1)[0].kv.value(), b"now");
            }
        });
    }
}

#[test]
fn a_client_that_could_not_log_in_again_stays_and_keeps_its_lease() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let client = client_with(world, &[1, 2, 0], balanced);
        let session = client.session(ms(6000)).wait().expect("a session");
        restart(world, 1, &[]);
        sleep(10 * SECOND);
        client.set_credentials(USER, "not yet the password").expect("set");
        sleep(200 * SECOND);
        let renews_at = || asked_for(world, Renew).last().expect("a renewal").1;
        assert_eq!((renews_at(), error_kind(session.check())), (2, None));
        client.set_credentials(USER, PASSWORD).expect("set");
        sleep(100 * SECOND);
        assert_eq!((renews_at(), error_kind(session.check())), (1, None));
    });
}
