//! When a session is renewed and where, when it counts as lost, and how long closing waits.
//!
//! With a TTL of 30 seconds, a renewal is due after 10. Without an answer it also goes to another member after 20, and
//! to one more every 2 seconds. The session is lost after 28. A stream that fails is replaced after 20 ms.

use std::time::Duration;

use etcd_client::coordination::Session;
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::{LeaseGrantRequest, LeaseKeepAliveRequest, LeaseRevokeRequest};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};
use prost::Message;

use crate::fixture::Asked::*;
use crate::fixture::*;

const TTL: Duration = ms(30_000);

fn session(client: &Client) -> Session {
    client.session(TTL).wait().expect("a session")
}

/// When the renewal was sent from which the session counts its time.
fn renewed_at(session: &Session) -> Duration {
    now() + session.time_left() - ms(28_000)
}

/// The connection of each renewal.
fn streams(world: &World) -> Vec<usize> {
    let requests = world.etcd.requests();
    requests.iter().filter(|request| Asked::of(request) == Renew).map(|request| request.connection).collect()
}

#[test]
fn all_sessions_share_one_stream_which_ends_with_the_last() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let sessions: Vec<_> = (0..300).map(|_| session(&client)).collect();
        sleep_until(ms(10_500));
        assert_eq!(times_of(world, Renew), [ms(10_000); 300]);
        assert_eq!(streams(world), [streams(world)[0]; 300]);
        assert!(sessions.iter().all(|session| renewed_at(session) == ms(10_000)));
        drop(sessions);
        // That is noticed 2 seconds after the renewals. The connection for calls stays.
        sleep_until(ms(11_999));
        assert_eq!(open_connections(), 2);
        sleep_until(ms(12_001));
        assert_eq!(open_connections(), 1);
    });
}

#[test]
fn a_renewal_without_an_answer_also_goes_to_other_members_after_a_third_of_the_ttl() {
    on_cluster(|world| {
        treat_at(world, &[0, 1], Renew, Ignore);
        let session = session(&client_of(world, &[0, 1, 2]));
        sleep_until(ms(33_000));
        assert_eq!(asked_for(world, Renew), [(ms(10_000), 0), (ms(20_000), 1), (ms(22_000), 2), (ms(32_000), 2)]);
        assert_eq!(renewed_at(&session), ms(32_000));
    });
}

// Otherwise the member would hold the renewal until its own timeout.
#[test]
fn a_member_without_a_leader_is_told_to_refuse_renewals_at_once() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[1, 2]));
        let _cut_off = Condition::OneWay { from: Host::Member(0), to: Host::Member(1) }.impose();
        sleep_until(ms(11_000));
        assert_eq!((asked_for(world, Renew), renewed_at(&session)), (vec![(ms(10_020), 2)], ms(10_020)));
    });
}

#[test]
fn the_only_endpoint_gets_a_new_stream_after_any_failure() {
    let ends_without_error = Refuse(Refusal { grpc_code: 0, message: "" });
    for (treatment, resets, again_at) in [
        (Ignore, false, 20_000),
        (Ignore, true, 10_020),
        (Refuse(Refusal::NO_LEADER), false, 10_020),
        (ends_without_error, false, 10_020),
    ] {
        on_cluster(move |world| {
            let session = session(&client_of(world, &[0]));
            let mut first = Some(treatment);
            treat(world, move |member, _| {
                if resets && first.is_some() {
                    network::reset_connections(Host::Member(member));
                }
                first.take().unwrap_or(Serve)
            });
            sleep_until(ms(again_at + 1));
            assert_eq!(times_of(world, Renew), [ms(10_000), ms(again_at)]);
            assert_ne!(streams(world)[0], streams(world)[1]);
            assert_eq!(renewed_at(&session), ms(again_at));
        });
    }
}

#[test]
fn an_expired_login_is_replaced() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let client = client_of(world, &[0]);
        client.kv().get("k").wait().expect("a login");
        sleep_until(ms(1000));
        let session = session(&client);
        world.etcd.expire_tokens();
        sleep_until(ms(12_000));
        // The member takes 80 ms to check a password.
        assert_eq!(times_of(world, Login), [ms(0), ms(11_020)]);
        assert_eq!((times_of(world, Renew), renewed_at(&session)), (vec![ms(11_000), ms(11_100)], ms(11_100)));
    });
}

// etcd ends the stream at such a lease, and never reads the renewals behind it.
#[test]
fn a_lease_that_may_not_be_renewed_does_not_hold_up_the_others() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let (first, second) = (session(&client), session(&client));
        let forbidden = first.lease();
        world.etcd.intercept(move |request| match Asked::of(request) {
            Renew if decode::<LeaseKeepAliveRequest>(request).id == forbidden => Refuse(Refusal::PERMISSION_DENIED),
            _ => Serve,
        });
        sleep_until(ms(11_000));
        assert_eq!([&first, &second].map(renewed_at), [0, 10_020].map(ms));
    });
}

#[test]
fn the_time_counts_from_the_sending_of_a_renewal() {
    on_cluster(|world| {
        treat_at(world, &[0], Renew, ServeAfter(ms(200)));
        let session = session(&client_of(world, &[0]));
        sleep_until(ms(10_199));
        assert_eq!(session.time_left(), ms(28_000 - 10_199));
        sleep_until(ms(10_201));
        assert_eq!(session.time_left(), ms(28_000 - 201));
    });
}

#[test]
fn answers_about_other_leases_do_not_count_and_a_context_learns_of_the_loss() {
    for detaches in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let id = client.leases().grant(ms(3_600_000)).wait().expect("another lease").id;
            treat_at(world, &[0], Renew, ServeInstead(LeaseKeepAliveRequest { id }.encode_to_vec().into()));
            let session = session(&client);
            let reason = session.context().wait_timeout(ms(60_000)).expect("a wait");
            assert_eq!((now(), reason), (ms(28_000), Some(ErrorKind::LeaseLost)));
            assert_eq!(
                (error_kind(session.check()), session.time_left()),
                (Some(ErrorKind::LeaseLost), Duration::ZERO)
            );
            let ending = if detaches { session.detach() } else { session.close().wait() };
            assert_eq!(ending.expect_err("lost").kind(), ErrorKind::LeaseLost);
        });
    }
}

#[test]
fn a_revoked_lease_is_lost_at_the_next_renewal() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]));
        let lease = session.lease();
        as_other_client(world, move |client| client.leases().revoke(lease).wait()).expect("a revocation");
        session.context().wait_timeout(ms(60_000)).expect("a wait");
        assert_eq!((now(), error_kind(session.check())), (ms(10_000), Some(ErrorKind::LeaseLost)));
    });
}

#[test]
fn a_registration_takes_a_new_lease_when_its_time_runs_out() {
    on_cluster(|world| {
        treat_at(world, &[0], Renew, Ignore);
        let _registration = client_of(world, &[0]).register("k", "v", TTL).expect("a registration");
        sleep_until(ms(29_000));
        assert_eq!([Grant, Write].map(|kind| times_of(world, kind)), [[ms(0), ms(28_000)]; 2]);
    });
}

#[test]
fn a_cancelled_grant_of_a_session_is_revoked() {
    on_cluster(|world| {
        treat_at(world, &[0], Grant, Ignore);
        let (client, context) = (client_of(world, &[0]), Context::new());
        let future = client.session(Duration::ZERO).context(&context).start();
        sleep(ms(100));
        context.cancel();
        assert_eq!(future.wait().expect_err("no session").kind(), ErrorKind::Canceled);
        client.close(Duration::ZERO).expect("closed");
        assert_eq!(asked(world), [(ms(0), 0, Grant), (ms(100), 0, Revoke)]);
        let requests = world.etcd.requests();
        let [.., grant, revocation] = &requests[..] else { panic!("{requests:?}") };
        assert_eq!(decode::<LeaseRevokeRequest>(revocation).id, decode::<LeaseGrantRequest>(grant).id);
    });
}

/// Asserts how long `close` takes while a revocation gets no answer.
#[track_caller]
fn assert_closing_takes(timeout_ms: u64, expected_ms: u64) {
    on_cluster(move |world| {
        treat_at(world, &[0], Revoke, Ignore);
        let client = client_of(world, &[0]);
        drop(session(&client));
        assert_eq!(timed(|| client.close(ms(timeout_ms)).expect("closed")).1, ms(expected_ms));
    });
}

#[test]
fn closing_the_client_waits_no_longer_than_the_lease_lasts() {
    assert_closing_takes(0, 30_000);
}

// A quarter of the timeout, and 200 ms at most.
#[test]
fn closing_the_client_leaves_time_to_stop_its_threads() {
    assert_closing_takes(400, 300);
    assert_closing_takes(2000, 1800);
}

#[test]
fn only_a_sole_member_proves_a_renewal_while_reads_wait_for_the_disk() {
    for members in [1, 3] {
        simulate(Setup { members, ..Setup::default() }, move |world| {
            let session = session(&client_of(world, &[0]));
            world.etcd.intercept(|request| if &*request.method == "Range" { Ignore } else { Serve });
            sleep(ms(100_000));
            assert_eq!(session.time_left() > Duration::ZERO, members == 1, "with {members} members");
        });
    }
}

/// On a slow disk, etcd holds all renewals until its next commit has ended.
#[test]
fn a_session_lives_while_renewals_are_answered_only_twice_in_its_ttl() {
    simulate(Setup { members: 1, ..Setup::default() }, |world| {
        let (session, began) = (session(&client_of(world, &[0])), now());
        let until_commit = move || ms(15_000 - ((now() - began).as_millis() as u64 + 6000) % 15_000);
        world
            .etcd
            .intercept(move |request| if Asked::of(request) == Renew { ServeAfter(until_commit()) } else { Serve });
        sleep(ms(300_000));
        assert!(session.time_left() > Duration::ZERO);
        assert!(streams(world).len() < 100, "{} renewals", streams(world).len());
    });
}

#[test]
fn renewals_pass_over_a_member_that_calls_have_found_silent() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2, 0]);
        let lock = client.lock_with("job", &lasting(ms(30_000))).wait().expect("a lock");
        sleep(ms(11_000));
        Outage::Unreachable.strike(world, 2);
        treat_at(world, &[1], Read, Refuse(Refusal::NO_LEADER));
        get(&client, 3000).expect("the third member");
        world.etcd.kill(1);
        sleep(ms(10_000));
        assert_eq!(asked_for(world, Renew).last().map(|(_, member)| *member), Some(0));
        lock.check().expect("it is held");
    });
}
