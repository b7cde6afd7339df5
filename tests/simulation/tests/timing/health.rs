//! When a member counts as bad, and when as good again.

use std::time::Duration;

use etcd_client::kv::{GetOptions, GetResponse};
use etcd_client::{Client, Error, ErrorKind};
use etcd_test_clients::kinds;
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::front::Front;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// Between two calls of a busy program. It divides every bound below, so the bounds hold for the next call too.
const STEP: Duration = Duration::from_millis(50);

#[test]
fn a_silent_endpoint_gets_checks_instead_of_calls_until_it_answers_one() {
    on_cluster(|world| {
        let mut unanswered = 0..2;
        treat(
            world,
            move |member, asked| {
                if member == 0 && asked != WatchProbe && unanswered.next().is_some() { Ignore } else { Serve }
            },
        );
        let client = client_of(world, &[0, 1]);
        get(&client, 1500).expect("the first is overtaken");
        let overtaken_at = now();
        while now() < ms(10_000) {
            sleep(STEP);
            assert_eq!(timed(|| get(&client, 1500).is_ok()), (true, Duration::ZERO));
        }
        let checks = asked_for(world, QuorumCheck);
        let [(first, 0), (second, 0), (first_again, 0)] = checks[..] else { panic!("{checks:?}") };
        assert_pause(first - overtaken_at, ms(500));
        assert_pause(second - first, ms(1000));
        assert_eq!(first_again - first, ms(2000));
        assert_eq!(asked_for(world, Read).iter().filter(|(_, member)| *member == 0).count(), 1);
    });
}

// Programs with a timer of their own end calls in this way, and never by a deadline.
#[test]
fn calls_that_are_cancelled_again_and_again_leave_a_silent_endpoint_after_a_second() {
    on_cluster(|world| {
        treat_at(world, &[0], Read, Ignore);
        let client = client_of(world, &[0, 1]);
        for _ in 0..4 {
            let context = cancellable();
            let call = client.keys().get("/k").context(&context).start();
            sleep(ms(250));
            context.cancel();
            assert_eq!(call.wait().expect_err("silent").kind(), ErrorKind::Canceled);
        }
        client.keys().get("/k").wait().expect("the other endpoint");
        assert_eq!(asked_for(world, Read), [(ms(0), 0), (ms(250), 0), (ms(500), 0), (ms(750), 0), (ms(1000), 1)]);
    });
}

#[test]
fn advertised_endpoints_that_cannot_be_reached_cost_one_sync_two_seconds_and_later_calls_nothing() {
    simulate(Setup { front: Front::Balancer, ..Setup::default() }, |world| {
        write(world, "v");
        (0..3).for_each(|member| Outage::Unreachable.strike(world, member));
        let client = Client::new(world.config()).expect("a client");
        client.sync().wait().expect("a sync");
        assert_eq!((now(), client.endpoints().expect("the endpoints").len()), (ms(2000), 4));
        client.keys().get("/k").wait().expect("the configured endpoint answers");
        client.sync().wait().expect("nothing has changed");
        client.keys().get("/k").wait().expect("the pin is where it was");
        assert_eq!(now(), ms(2000));
    });
}

/// A client that reads only from members that have shown their majority within the last 3 seconds.
fn careful(world: &World, members: &[usize]) -> Client {
    client_with(world, members, |config| config.set("refuse_isolated", "true").request_timeout(ms(2000)))
}

/// A read that the member answers from what it has.
fn read(client: &Client) -> Result<GetResponse, Error> {
    client.kv().get_with("k", &GetOptions::new().serializable(true)).wait()
}

fn cut_off_member_0(world: &World) {
    treat_at(world, &[0], QuorumCheck, Refuse(Refusal::TIMED_OUT));
}

#[test]
fn a_member_that_is_cut_off_is_believed_until_its_last_proof_is_three_seconds_old() {
    on_cluster(|world| {
        let client = careful(world, &[0]);
        read(&client).expect("it is not cut off");
        cut_off_member_0(world);
        sleep_until(ms(2999));
        read(&client).expect("the proof still holds");
        sleep_until(ms(3000));
        let failure = read(&client).expect_err("it may be old");
        assert_eq!((failure.kind(), kinds(&failure)), (ErrorKind::Cluster, vec![ErrorKind::NoLeader]));
        assert!(failure.to_string().contains("cannot show that it belongs to the majority"), "{failure:?}");
        let expected = [(ms(0), 0, QuorumCheck), (ms(0), 0, Read), (ms(2999), 0, Read), (ms(3000), 0, QuorumCheck)];
        assert_eq!(asked(world), expected);
    });
}

#[test]
fn another_member_is_asked_instead_of_one_that_is_cut_off() {
    on_cluster(|world| {
        let client = careful(world, &[0, 1]);
        read(&client).expect("the first");
        cut_off_member_0(world);
        for at in [2999, 3000] {
            sleep_until(ms(at));
            read(&client).expect("somebody can be believed");
        }
        assert_eq!(asked_for(world, Read), [(ms(0), 0), (ms(2999), 0), (ms(3000), 1)]);
    });
}

#[test]
fn a_member_that_is_back_is_believed_after_its_next_check() {
    on_cluster(|world| {
        cut_off_member_0(world);
        let client = careful(world, &[0]);
        read(&client).expect_err("it is cut off");
        treat(world, |_, _| Serve);
        while read(&client).is_err() {
            assert!(now() < ms(3000), "it is never believed");
            sleep(STEP);
        }
        let checks = times_of(world, QuorumCheck);
        let [failed, passed] = checks[..] else { panic!("{checks:?}") };
        assert_pause(passed - failed, ms(500));
        // The call that starts the check does not wait for it.
        assert_eq!(times_of(world, Read), [passed + STEP]);
    });
}

// The check gets four fifths of the share, and its result serves the next call too.
#[test]
fn gets_of_a_member_that_cannot_show_its_majority_end_before_their_deadline_and_say_why() {
    on_cluster(|world| {
        treat_at(world, &[0], QuorumCheck, Ignore);
        let client = careful(world, &[0]);
        for _ in 0..2 {
            let failure = read(&client).expect_err("it may be old");
            let told = (now(), failure.kind(), kinds(&failure));
            assert_eq!(told, (ms(800), ErrorKind::Cluster, vec![ErrorKind::NoLeader]));
            assert!(failure.to_string().contains("cannot show that it belongs to the majority"), "{failure:?}");
        }
        assert_eq!(asked(world), [(ms(0), 0, QuorumCheck)]);
    });
}
