//! Watches on which nothing arrives: when their member is checked, and when it is left.
//!
//! The first check comes after a second of silence. The silence that is allowed then doubles, up to 70% of the idle
//! timeout. Of the other 30%, a check may take four fifths but at least 500 ms, and a new stream all and a second more.

use std::time::Duration;

use etcd_client::keys::{WatchOptions, Watcher};
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition, Direction, Host};
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

const DEFAULT_IDLE: Duration = ms(10_000);
const SHORT_IDLE: Duration = ms(2000);

/// A watch that has begun, and waits for the next change of `/k`.
fn watch(client: &Client, idle_timeout: Duration) -> Watcher {
    let options = WatchOptions::new().after_index(FIRST).idle_timeout(idle_timeout);
    let mut watcher = client.keys().watch_with("/k", &options).expect("a watcher");
    assert_eq!(watcher.next().timeout(ms(1)).wait().expect_err("no event").kind(), ErrorKind::DeadlineExceeded);
    watcher
}

/// Asserts that member 2 takes the watch over at this time, from where it was.
#[track_caller]
fn assert_moves_at(world: &World, watcher: &mut Watcher, at_ms: u64) {
    assert_eq!(watcher.next().timeout(ms(5000)).wait().expect_err("no event").kind(), ErrorKind::DeadlineExceeded);
    let first_at_2 = asked_for(world, WatchFrom(FIRST + 1)).into_iter().find(|(_, member)| *member == 2);
    assert_eq!(first_at_2, Some((ms(at_ms), 2)));
    let revision = write(world, "next");
    assert_eq!(index(watcher.next().timeout(ms(1)).wait()), revision);
}

#[test]
fn a_hundred_quiet_watches_ask_their_member_as_often_as_one() {
    for count in [1, 100] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let _watchers: Vec<_> = (0..count).map(|_| watch(&client, DEFAULT_IDLE)).collect();
            sleep_until(ms(30_000));
            assert_eq!(times_of(world, QuorumCheck), [1000, 3000, 7000, 14_000, 21_000, 28_000].map(ms));
            assert_eq!(times_of(world, WatchFrom(FIRST + 1)).len(), count, "nobody watches anew");
        });
    }
}

#[test]
fn without_an_idle_timeout_silence_is_trusted_as_in_go() {
    on_cluster(|world| {
        let mut watcher = watch(&client_of(world, &[1, 2]), Duration::ZERO);
        treat(world, |_, _| Ignore);
        assert_eq!(watcher.next().timeout(ms(60_000)).wait().expect_err("silence").kind(), ErrorKind::DeadlineExceeded);
        let mut asked = asked(world);
        asked.retain(|(.., asked)| *asked != Other);
        assert_eq!(asked, [(ms(0), 1, WatchProbe), (ms(0), 1, WatchFrom(FIRST + 1))]);
    });
}

#[test]
fn a_member_that_opens_no_stream_costs_at_most_the_idle_timeout() {
    for (outage, at_ms) in [(Outage::Unreachable, 1600), (Outage::Frozen, 1600)] {
        on_cluster(move |world| {
            let client = familiar_client_of(world, &[1, 2]);
            outage.strike(world, 1);
            assert_moves_at(world, &mut watch(&client, SHORT_IDLE), at_ms);
        });
    }
}

#[test]
fn a_member_that_fails_its_first_check_is_left() {
    for (treatment, at_ms) in [(Refuse(Refusal::TIMED_OUT), 1000), (Ignore, 1500)] {
        on_cluster(move |world| {
            treat_at(world, &[1], QuorumCheck, treatment);
            assert_moves_at(world, &mut watch(&client_of(world, &[1, 2]), SHORT_IDLE), at_ms);
        });
    }
}

// An event makes the silence that is allowed short again.
#[test]
fn a_member_that_falls_silent_after_events_is_left_without_loss() {
    on_cluster(|world| {
        let mut watcher = watch(&client_of(world, &[1, 2]), DEFAULT_IDLE);
        sleep_until(ms(20_000));
        let delivered = write(world, "delivered");
        assert_eq!(index(watcher.next().timeout(ms(1)).wait()), delivered);
        network::silence_connections(Host::Member(1), Direction::Both);
        let swallowed = write(world, "swallowed");
        assert_eq!(index(watcher.next().timeout(DEFAULT_IDLE).wait()), swallowed);
        assert_eq!(asked_for(world, WatchFrom(swallowed)), [(ms(20_000 + 1000 + 2400), 2)]);
    });
}

/// Another client changes `/k` ten times a second, while `act` runs and until `end_ms`.
fn with_events(world: &World, end_ms: u64, act: impl FnOnce()) {
    let config = world.config_for(&world.endpoints[..1]);
    let writer = World::start_process(1).spawn_thread(move || {
        let client = Client::new(config).expect("a client");
        while now() < ms(end_ms) {
            client.kv().put("/k", vec![b'v'; 1000]).wait().expect("a put");
            sleep(ms(100));
        }
    });
    act();
    writer.join();
}

#[test]
fn a_new_watch_leaves_a_stream_that_brings_events_and_loses_requests() {
    for (joins_at, ready_at) in [(7100, 4000 + 7000), (15_000, 15_000 + 3500)] {
        on_cluster(move |world| {
            let client = client_of(world, &[1, 2]);
            let _busy = watch(&client, DEFAULT_IDLE);
            sleep_until(ms(100));
            with_events(world, 20_000, || {
                sleep_until(ms(2050));
                network::silence_connections(CLIENT, Direction::Requests);
                sleep_until(ms(joins_at));
                client.kv().watch("new").expect("a watcher").ready().wait().expect("ready");
                assert_eq!(now(), ms(ready_at));
            });
        });
    }
}

// The link carries half of the events, which have two values. So a response waits for about as long as they have been written.
#[test]
fn a_stream_whose_responses_wait_behind_events_is_kept() {
    for (joins_at, least_wait) in [(5000, 5000), (38_000, 3000)] {
        on_cluster(move |world| {
            let client = client_of(world, &[1, 2]);
            let _busy = watch(&client, DEFAULT_IDLE);
            let _slow = Condition::Rate { host: CLIENT, bytes_per_second: 10_000 }.impose();
            with_events(world, 20_000, || {
                sleep_until(ms(joins_at));
                let watcher = client.kv().watch("new").expect("a watcher");
                let (_, took) = timed(|| watcher.ready().context(&Context::new()).wait().expect("ready"));
                assert!(took >= ms(least_wait), "{took:?}");
                sleep_until(ms(50_000));
            });
            assert_eq!(asked(world).iter().filter(|(.., asked)| matches!(asked, WatchFrom(_))).count(), 2);
        });
    }
}

#[test]
fn one_watch_that_waits_long_for_its_beginning_does_not_hold_up_another_that_does_not() {
    on_cluster(|world| {
        let client = familiar_client_of(world, &[1, 2]);
        Outage::Frozen.strike(world, 1);
        let _patient = watch(&client, ms(60_000));
        sleep_until(ms(1200));
        // The time counts from the beginning of the stream that they share.
        assert_moves_at(world, &mut watch(&client, SHORT_IDLE), 1600);
    });
}

#[test]
fn one_watch_that_waits_long_for_a_sign_of_life_does_not_hold_up_another_that_does_not() {
    on_cluster(|world| {
        treat_at(world, &[1], QuorumCheck, Ignore);
        let client = client_of(world, &[1, 2]);
        let _patient = watch(&client, ms(60_000));
        sleep_until(ms(1200));
        // The check that began at 1000 ms begins again, with the shorter time.
        assert_moves_at(world, &mut watch(&client, SHORT_IDLE), 1200 + 500);
    });
}

// With this idle timeout a check begins after 140 ms of silence, and fails 500 ms later.
#[test]
fn a_failure_of_long_ago_is_forgotten_when_a_member_was_found_alive() {
    on_cluster(|world| {
        let mut passed = 0..1;
        treat(world, move |member, asked| match asked {
            QuorumCheck if member == 1 || passed.next().is_none() => Ignore,
            _ => Serve,
        });
        let failure =
            watch(&client_of(world, &[1, 2]), ms(200)).next().timeout(ms(60_000)).wait().expect_err("both fail");
        assert_eq!((failure.kind(), failure.list().len()), (ErrorKind::Cluster, 2));
        let watches = asked_for(world, WatchFrom(FIRST + 1));
        let [(first, 1), (second, 2), (first_again, 1), (last, 2)] = watches[..] else { panic!("{watches:?}") };
        assert_pause(second - first - ms(640), ms(50));
        assert_pause(first_again - second - ms(140 + 640), ms(100));
        assert_eq!(now() - last, ms(640));
    });
}

#[test]
fn the_reader_is_told_when_every_member_has_failed_its_check() {
    on_cluster(|world| {
        treat_at(world, &[1, 2], QuorumCheck, Ignore);
        let failure =
            watch(&client_of(world, &[1, 2]), DEFAULT_IDLE).next().timeout(ms(60_000)).wait().expect_err("both fail");
        // The first is tried again, because it may have recovered meanwhile.
        assert_eq!((now(), failure.kind()), (3 * ms(1000 + 2400), ErrorKind::Cluster));
    });
}

// A program that makes a watcher for each event can use it again.
#[test]
fn the_stream_stays_for_a_second_after_its_last_watch_has_stopped() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let mut unread = client.keys().watch("/k").expect("a watcher");
        let next = unread.next();
        drop(unread);
        assert_eq!((next.wait().expect_err("stopped").kind(), open_connections()), (ErrorKind::Closed, 0));
        let mut watcher = watch(&client, DEFAULT_IDLE);
        let next = watcher.next();
        drop(watcher);
        assert_eq!(next.wait().expect_err("stopped").kind(), ErrorKind::Closed);
        sleep(ms(999));
        assert_eq!(open_connections(), 1);
        sleep(ms(2));
        assert_eq!(open_connections(), 0);
    });
}
