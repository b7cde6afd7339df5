//! Watches that have to ask again: how long they pause, and whom they ask.

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{self, Wake, Waker};
use std::time::Duration;

use etcd_client::keys::{self, Response};
use etcd_client::kv::{self};
use etcd_client::{Client, ErrorKind, Pending};
use etcd_test_clients::ValueText;
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::RangeRequest;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};
use prost::Message;

use crate::fixture::Asked::*;
use crate::fixture::*;

fn watch(client: &Client) -> keys::Watcher {
    client
        .keys()
        .watch_with("/k", &keys::WatchOptions::new().after_index(FIRST).idle_timeout(Duration::ZERO))
        .expect("a watcher")
}

/// `None` keeps the default.
fn with_idle_timeout(timeout_ms: Option<u64>) -> kv::WatchOptions {
    let options = kv::WatchOptions::new();
    match timeout_ms {
        Some(timeout_ms) => options.idle_timeout(ms(timeout_ms)),
        None => options,
    }
}

/// Blocks until the call has ended, and leaves its result in it.
fn wait_without_taking(call: &mut Pending<Response>) {
    let has_ended = Arc::new(AtomicBool::new(false));
    let waker = Waker::from(Arc::new(Flag(has_ended.clone())));
    assert!(Pin::new(call).poll(&mut task::Context::from_waker(&waker)).is_pending());
    while !has_ended.load(Ordering::SeqCst) {
        sleep(ms(1));
    }
}

struct Flag(Arc<AtomicBool>);

impl Wake for Flag {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::SeqCst);
    }
}

/// The ceilings of the pauses of a watch that fails again and again.
fn ceilings() -> impl Iterator<Item = Duration> {
    std::iter::successors(Some(ms(50)), |ceiling| Some(ms(3000).min(*ceiling * 2)))
}

#[derive(Debug, Clone, Copy)]
enum Reader {
    Absent,
    Waiting,
    Polling,
}

impl Reader {
    const ALL: [Reader; 3] = [Reader::Absent, Reader::Waiting, Reader::Polling];

    /// Reads from a watch that fails for so long that its pauses reach their limit.
    fn read(self, watcher: &mut keys::Watcher) {
        let end = ms(13_000);
        watcher.next().wait().expect_err("it fails");
        while now() < end {
            match self {
                Reader::Absent => sleep_until(end),
                Reader::Waiting => _ = watcher.next().wait().expect_err("it fails"),
                Reader::Polling => {
                    watcher.next().timeout(ms(1)).wait().expect_err("it fails");
                    sleep(ms(20));
                }
            }
        }
    }
}

fn pauses_between(world: &World, kind: Asked) -> Vec<Duration> {
    let mut times = times_of(world, kind);
    // One try can consist of several requests.
    times.dedup();
    times.windows(2).map(|pair| pair[1] - pair[0]).collect()
}

#[test]
fn a_failing_member_is_not_asked_in_a_hot_loop_by_any_reader() {
    for (reader, resets) in Reader::ALL.into_iter().flat_map(|reader| [(reader, false), (reader, true)]) {
        on_cluster(move |world| {
            treat(world, move |member, _| {
                if resets {
                    network::reset_connections(Host::Member(member));
                }
                Refuse(Refusal::NO_LEADER)
            });
            reader.read(&mut watch(&client_of(world, &[1])));
            let pauses = pauses_between(world, WatchProbe);
            assert!(pauses.len() >= 9, "{reader:?}: {pauses:?}");
            for (pause, ceiling) in pauses.iter().zip(ceilings()) {
                // A reader that returns cuts the pause to 200 ms.
                let least = if let Reader::Polling = reader { ms(200).min(ceiling / 2) } else { ceiling / 2 };
                assert!((least..=ceiling).contains(pause), "{reader:?}: {pauses:?}");
            }
        });
    }
}

#[test]
fn a_cut_at_the_only_endpoint_is_no_outage_however_young_the_stream_is() {
    for idle_timeout_ms in [None, Some(0)] {
        on_cluster(move |world| {
            let options = with_idle_timeout(idle_timeout_ms);
            let mut watcher = client_of(world, &[1]).kv().watch_with("/k", &options).expect("a watcher");
            let cut_after = |watcher: &mut kv::Watcher, quiet_ms| {
                let failure = watcher.next().timeout(ms(quiet_ms)).wait().expect_err("no event");
                assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
                network::reset_connections(CLIENT);
            };
            for _ in 0..3 {
                cut_after(&mut watcher, 400);
                write(world, "next");
                next_result(&mut watcher).expect("an event, and no error before it");
                network::reset_connections(CLIENT);
            }
            // A stream that has lasted shows as well as an event that the endpoint works.
            for quiet_ms in [400, 2000, 400, 2000] {
                cut_after(&mut watcher, quiet_ms);
            }
        });
    }
}

#[test]
fn a_watch_that_is_refused_is_not_asked_for_in_a_hot_loop() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        Reader::Waiting.read(&mut watch(&client_with(world, &[1], |config| config.credentials("", ""))));
        let pauses = pauses_between(world, WatchFrom(FIRST + 1));
        assert!(pauses.len() >= 9, "{pauses:?}");
        pauses.into_iter().zip(ceilings()).for_each(|(pause, ceiling)| assert_pause(pause, ceiling));
    });
}

#[test]
fn a_loop_that_outlasts_the_refusals_of_a_mirror_does_not_spin() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let mirror = client_with(world, &[1], |config| config.credentials("", "")).mirror("k").expect("a mirror");
        let mut refusals = 0;
        while now() < ms(10_000) {
            assert_eq!(mirror.changed(0).wait().expect_err("no login").kind(), ErrorKind::Api);
            refusals += 1;
        }
        assert!((20..60).contains(&refusals), "{refusals}");
    });
}

#[test]
fn the_outage_of_a_future_that_nobody_took_is_not_reported_later() {
    on_cluster(|world| {
        treat(world, |_, _| Refuse(Refusal::NO_LEADER));
        let mut watcher = watch(&client_of(world, &[1]));
        wait_without_taking(&mut watcher.next().start());
        treat(world, |_, _| Serve);
        let revision = write(world, "next");
        assert_eq!(index(watcher.next().wait()), revision);
    });
}

#[test]
fn errors_do_not_pile_up_while_nobody_reads() {
    on_cluster(|world| {
        treat(world, |_, _| Refuse(Refusal::NO_LEADER));
        let mut watcher = watch(&client_of(world, &[1]));
        assert_eq!(watcher.next().wait().expect_err("no leader").kind(), ErrorKind::Cluster);
        sleep(ms(10_000));
        treat(world, |_, _| Serve);
        let revision = write(world, "next");
        // The longest pause, and the member's next pass through its history.
        sleep(ms(3000 + 100));
        assert_eq!(timed(|| index(watcher.next().wait())), (revision, Duration::ZERO));
    });
}

#[test]
fn resyncs_that_lead_nowhere_do_not_spin() {
    on_cluster(|world| {
        // Before the member gets to a watch, the history from its revision is gone.
        treat(world, |_, asked| if matches!(asked, WatchFrom(_)) { ServeAfter(ms(10)) } else { Serve });
        let options = keys::WatchOptions::new().after_index(FIRST).resync(true).idle_timeout(Duration::ZERO);
        let mut watcher = client_of(world, &[1]).keys().watch_with("/k", &options).expect("a watcher");
        for ceiling in ceilings().take(9) {
            watcher.next().timeout(ms(1)).wait().expect_err("no event");
            write(world, "lost");
            let revision = write(world, "kept").cast_signed();
            as_other_client(world, move |client| client.kv().compact(revision).wait()).expect("a compaction");
            // The member notices that in its next pass through the history, of which it makes ten a second.
            let told_at = ms((now().as_millis() as u64 + 9) / 100 * 100 + 100);
            assert_eq!(watcher.next().wait().expect("the state").value_text(), "kept");
            assert_pause(now() - told_at, ceiling);
        }
    });
}

// The member's revision is below the watch's, as that of a new cluster would be. Only a quorum read can tell.
#[test]
fn another_member_tells_the_revision_that_a_lagging_member_cannot_confirm() {
    // A member that is only served waits until it has caught up, which costs its share of the request timeout.
    for (treatment, wait) in [(Refuse(Refusal::TIMED_OUT), 0), (Refuse(Refusal::NO_LEADER), 0), (Serve, 2000)] {
        on_cluster(move |world| {
            world.etcd.change_lag(2, |_| ms(60_000));
            let mut watcher = watch(&client_with(world, &[1, 2], |config| config.request_timeout(ms(6000))));
            let revision = write(world, "seen");
            assert_eq!(index(watcher.next().wait()), revision);
            sleep_until(ms(1000));
            treat(world, move |member, asked| match (member, asked) {
                (1, WatchProbe) => Refuse(Refusal::NO_LEADER),
                (2, QuorumCheck) => treatment.clone(),
                _ => Serve,
            });
            network::reset_connections(Host::Member(1));
            assert_eq!(
                watcher.next().timeout(ms(10_000)).wait().expect_err("no event").kind(),
                ErrorKind::DeadlineExceeded
            );
            let reads: Vec<_> = asked_for(world, QuorumCheck).into_iter().filter(|(at, _)| *at >= ms(1000)).collect();
            assert_eq!((reads.first(), reads.last()), (Some(&(ms(1000), 2)), Some(&(ms(1000 + wait), 1))));
            world.etcd.change_lag(2, |_| Duration::ZERO);
            let revision = write(world, "next");
            assert_eq!(index(watcher.next().wait()), revision);
        });
    }
}

#[test]
fn a_state_arrives_in_smaller_pages_if_large_ones_time_out() {
    on_cluster(|world| {
        as_other_client(world, |client| (0..40).for_each(|n| drop(client.kv().put(format!("k{n}"), "v").wait())));
        world.etcd.intercept(|request| match Asked::of(request) {
            Read if decode::<RangeRequest>(request).limit > 64 => Ignore,
            _ => Serve,
        });
        let client = client_of(world, &[1]);
        let mut watcher = client.kv().watch_with("k", &prefix_with_state()).expect("a watcher");
        let state = next_result(&mut watcher).expect("no outage");
        assert_eq!((now(), state.is_state, state.events.len()), (ms(5000), true, 40));
        // The first request is small anyway. The large one is sent twice within the timeout, and a small one follows.
        // That has taken long enough for a restore, so the keys are counted.
        assert_eq!(times_of(world, Read), [0, 0, 2500, 5000, 5000].map(ms));
    });
}

#[test]
fn a_stream_that_the_only_endpoint_has_given_to_a_silent_member_is_overtaken_by_another() {
    for (idle_timeout_ms, overtaken_at) in [(None, 2000), (Some(1000), 750)] {
        on_cluster(move |world| {
            let mut probes = 0;
            treat(world, move |_, asked| {
                probes += u32::from(asked == WatchProbe);
                // The first stream has a second probe, in case its server is kine.
                if asked == WatchProbe && probes <= 2 { Ignore } else { Serve }
            });
            let options = with_idle_timeout(idle_timeout_ms);
            let watcher = client_of(world, &[1]).kv().watch_with("k", &options).expect("a watcher");
            assert_eq!(timed(|| watcher.ready().wait().expect("a watch")).1, ms(overtaken_at));
        });
    }
}

#[test]
fn a_state_is_read_again_if_its_revision_is_gone_with_the_cluster() {
    on_cluster(|world| {
        as_other_client(world, |client| (0..40).for_each(|n| drop(client.kv().put(format!("k{n}"), "v").wait())));
        let mut reads = 0;
        treat(world, move |_, asked| {
            reads += u32::from(asked == Read);
            if asked == Read && reads == 2 { Refuse(Refusal::FUTURE_REVISION) } else { Serve }
        });
        let mut watcher = client_of(world, &[1]).kv().watch_with("k", &prefix_with_state()).expect("a watcher");
        assert_eq!(next_result(&mut watcher).expect("no error").events.len(), 40);
    });
}

#[test]
fn a_state_is_read_again_if_its_later_pages_are_from_a_cluster_without_keys() {
    on_cluster(|world| {
        as_other_client(world, |client| (0..40).for_each(|n| drop(client.kv().put(format!("k{n}"), "v").wait())));
        let no_keys = RangeRequest { key: "absent".into(), ..RangeRequest::default() }.encode_to_vec();
        let mut reads = 0;
        treat(world, move |_, asked| {
            reads += u32::from(asked == Read);
            match (asked, reads) {
                (Read, 1) => ServeAfter(ms(600)),
                (Read, 2) => ServeInstead(no_keys.clone().into()),
                _ => Serve,
            }
        });
        let mut watcher = client_of(world, &[1]).kv().watch_with("k", &prefix_with_state()).expect("a watcher");
        assert_eq!(next_result(&mut watcher).expect("no error").events.len(), 40);
    });
}

#[test]
fn a_large_state_is_compared_if_its_count_has_left_time_for_a_restore() {
    on_cluster(|world| {
        as_other_client(world, |client| {
            client.kv().put_many((0..50_001).map(|n| (format!("k{n}"), "v"))).wait().expect("the keys");
        });
        world.etcd.intercept(|request| if Asked::of(request) == Read { ServeAfter(ms(600)) } else { Serve });
        let mut watcher = client_of(world, &[1]).kv().watch_with("k", &prefix_with_state()).expect("a watcher");
        assert_eq!(next_result(&mut watcher).expect("no error").events.len(), 50_001);
        watcher.next().timeout(ms(10_000)).wait().expect_err("no event");
        let requests = world.etcd.requests();
        let mut reads = requests.iter().filter(|request| Asked::of(request) == Read).map(decode::<RangeRequest>);
        assert!(reads.any(|read| read.min_mod_revision > 0), "no read has asked for newer keys");
    });
}
