//! A renewal counts only if no other leader had been elected when it was sent.

use etcd_client::ErrorKind;
use etcd_client::keys::SetOptions;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::{Refusal, Version};
use etcd_test_simulation::front::Front;
use etcd_test_simulation::machine::{self, Process, now};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

/// Returns after 9.9 seconds. The others have a new leader then, and member 0 goes on as the old one for a second.
fn depose_leader(world: &World) {
    sleep_until(ms(5000));
    world.etcd.process(0).stop();
    for (from, to) in [(0, 1), (0, 2), (1, 0), (2, 0)] {
        _ = Condition::OneWay { from: Host::Member(from), to: Host::Member(to) }.impose();
    }
    sleep_until(ms(9900));
    assert_ne!(world.etcd.leader(), 0);
    world.etcd.process(0).resume();
}

fn has_asked_deposed(world: &World) -> bool {
    let requests = world.etcd.requests();
    requests.iter().any(|request| Asked::of(request) == Renew && request.member == 0 && request.at >= ms(9900))
}

/// Runs a test behind a proxy three times, so that its requests begin at each member in turn. The deposed leader must
/// get a renewal in one of the runs.
fn behind_proxy(test: fn(&World, &Client)) {
    let reached_deposed = [0, 1, 2].map(|shift| {
        simulate(Setup { front: Front::Proxy, ..Setup::default() }, move |world| {
            let client = Client::new(world.config()).expect("a client");
            (0..shift).for_each(|_| drop(client.kv().get("shift").wait()));
            test(world, &client);
            has_asked_deposed(world)
        })
    });
    assert!(reached_deposed.contains(&true));
}

/// How long the new leader keeps a lease. It reports whole seconds.
fn left_at_leader(world: &World, lease: i64) -> Duration {
    let config = world.config_for(&[Host::Member(world.etcd.leader()).url()]);
    let asking =
        World::start_process(1).spawn_thread(move || Client::new(config).expect("a client").leases().get(lease).wait());
    asking.join().expect("the lease").ttl + ms(999)
}

#[test]
fn a_renewal_by_a_deposed_leader_does_not_extend_a_session() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), TTL);
        depose_leader(world);
        session.context().wait_timeout(ms(60_000)).expect("a wait");
        assert_eq!((times_of(world, Renew)[0], now()), (ms(10_000), ms(28_000)));
    });
}

#[test]
fn a_read_at_another_member_does_not_vouch_for_a_deposed_leader() {
    behind_proxy(|world, client| {
        let session = session(client, TTL);
        depose_leader(world);
        sleep_until(ms(10_500));
        assert!(session.time_left() + ms(2000) <= left_at_leader(world, session.lease()));
        sleep_until(ms(60_000));
        session.check().expect("it is held");
    });
}

#[test]
fn a_single_renewal_and_a_resume_need_the_same_proof() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let lease = client.leases().grant(TTL).wait().expect("a lease").id;
        depose_leader(world);
        let (renewal, resume) = (client.leases().keep_alive(lease).start(), client.resume_session(lease).start());
        assert!(renewal.wait().is_err() && resume.wait().is_err());
    });
    behind_proxy(|world, client| {
        let lease = client.leases().grant(TTL).wait().expect("a lease").id;
        depose_leader(world);
        if client.leases().keep_alive(lease).timeout(ms(500)).wait().is_ok() {
            assert!(left_at_leader(world, lease) >= TTL - ms(500));
        }
    });
}

#[test]
fn a_refresh_does_not_rely_on_a_deposed_leader() {
    // The renewal, the question for its keys and the write go to three members, so only one order gets that far.
    let refreshed = [0, 1, 2].map(|shift| {
        simulate(Setup { front: Front::Proxy, ..Setup::default() }, move |world| {
            let client = Client::new(world.config()).expect("a client");
            let options = SetOptions::new().ttl(TTL);
            client.keys().set_with("/k", "v", &options).wait().expect("a key");
            let refresh = options.refresh(true).no_value_on_success(true);
            // The second one leaves a lease to reuse.
            for _ in 0..2 {
                client.keys().set_with("/k", "", &refresh).wait().expect("a refresh");
            }
            (0..shift).for_each(|_| drop(client.kv().get("shift").wait()));
            depose_leader(world);
            let result = client.keys().set_with("/k", "", &refresh).timeout(ms(500)).wait();
            let lease = world.etcd.store().all_changes().last().expect("the key").lease;
            assert!(result.is_err() || left_at_leader(world, lease) >= TTL - ms(500));
            has_asked_deposed(world)
        })
    });
    assert!(refreshed.contains(&true));
}

// A refusal does not say which member it comes from, or in which term.
#[test]
fn a_user_who_may_read_no_key_gets_the_proof_in_another_way() {
    for (version, refused, witness) in [
        (Version::V3_7_4, &["Range"][..], "MemberList"),
        (Version::V3_4_23, &["Range"], "Txn"),
        (Version::V3_4_23, &["Range", "Status"], "Txn"),
        (Version::V3_5_5, &["Range", "MemberList"], "Txn"),
    ] {
        for is_deposed in [false, true] {
            simulate(Setup { version, ..Setup::default() }, move |world| {
                world.etcd.intercept(|request| match refused.contains(&&*request.method) {
                    true => Refuse(Refusal::PERMISSION_DENIED),
                    false => Serve,
                });
                let session = session(&client_of(world, &[0]), TTL);
                if is_deposed {
                    depose_leader(world);
                }
                sleep_until(ms(10_500));
                assert_eq!(session.time_left(), ms(if is_deposed { 17_500 } else { 27_500 }));
                assert_eq!(&*world.etcd.requests().last().expect("a request").method, witness);
            });
        }
    }
}

#[test]
fn one_read_confirms_all_renewals_before_it() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let _sessions: Vec<_> = (0..300).map(|_| session(&client, TTL)).collect();
        sleep_until(ms(25_000));
        assert_eq!(times_of(world, QuorumCheck), [ms(10_000), ms(20_000)]);
    });
}

// A proxy may have sent it to a member that has stopped.
#[test]
fn an_unanswered_read_is_sent_again_on_the_same_connection() {
    on_cluster(|world| {
        let mut first = Some(Ignore);
        treat(world, move |_, asked| if asked == QuorumCheck { first.take().unwrap_or(Serve) } else { Serve });
        let session = session(&client_of(world, &[0]), TTL);
        sleep_until(ms(11_500));
        assert_eq!(times_of(world, QuorumCheck), [ms(10_000), ms(11_000)]);
        assert_eq!((times_of(world, Renew), session.time_left()), (vec![ms(10_000)], ms(26_500)));
    });
}

#[test]
fn a_silent_stream_gets_a_rival_after_ten_seconds_however_long_the_ttl_is() {
    on_cluster(|world| {
        treat_at(world, &[0], Renew, Ignore);
        let _session = session(&client_of(world, &[0, 1]), seconds(300));
        sleep_until(seconds(150));
        let [(first, 0), (second, 1)] = asked_for(world, Renew)[..] else { panic!("{:?}", asked(world)) };
        assert_eq!(second - first, seconds(10));
    });
}

#[test]
fn renewals_move_to_another_address_of_a_name() {
    for treatment in [Ignore, Refuse(Refusal::NO_LEADER)] {
        simulate(Setup { front: Front::Name, ..Setup::default() }, move |world| {
            treat_at(world, &[0], Renew, treatment);
            let session = session(&Client::new(world.config()).expect("a client"), TTL);
            sleep_until(seconds(21));
            let members: Vec<_> = asked_for(world, Renew).into_iter().map(|(_, member)| member).collect();
            assert_eq!((&members[..2], session.time_left() > ms(20_000)), (&[0, 1][..], true));
        });
    }
}

#[test]
fn a_keep_alive_of_a_key_notices_a_suspend() {
    on_cluster(|world| {
        let (client, process) = (client_of(world, &[0]), Process::current());
        let futures = ["/a", "/b", "/c"].map(|key| {
            client.keys().set(key, "v").wait().expect("a key");
            client.keys().keep_alive(key, "", ms(60_000)).start()
        });
        sleep(ms(1000));
        Process::WORLD.spawn(async move {
            process.suspend();
            machine::sleep(seconds(55)).await;
            process.wake_up();
        });
        assert_eq!(futures.map(|future| future.wait().expect_err("a loss").kind()), [ErrorKind::LeaseLost; 3]);
        assert!(now() <= ms(56_250), "{:?}", now());
    });
}
