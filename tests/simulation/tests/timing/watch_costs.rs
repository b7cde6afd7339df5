//! What watchers and mirrors ask of a cluster that is idle, away, or just back.

use std::time::Duration;

use etcd_client::Client;
use etcd_client::kv::Watcher;
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Host};
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

fn ready(client: &Client, key: &str) -> Watcher {
    let watcher = client.kv().watch(key).expect("a watcher");
    watcher.ready().wait().expect("a watch");
    watcher
}

fn asked_since(world: &World, start: Duration) -> Vec<Asked> {
    asked(world).into_iter().filter(|(at, ..)| *at >= start).map(|(.., asked)| asked).collect()
}

// A session takes 6 of the 40 messages that an idle client may send in a minute.
#[test]
fn idle_watchers_and_mirrors_send_at_most_34_messages_a_minute() {
    for mirrors in [0, 1, 100] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let _watchers: Vec<_> = (0..10).map(|number| ready(&client, &format!("w{number}"))).collect();
            let mirrors: Vec<_> = (0..mirrors).map(|_| client.mirror("m/").expect("a mirror")).collect();
            sleep_until(ms(20_000));
            while now() < ms(80_000) {
                assert!(mirrors.iter().all(|mirror| mirror.age().is_some_and(|age| age < ms(5000))));
                sleep(ms(100));
            }
            let asked = asked_since(world, ms(20_000));
            assert!(asked.len() <= 34, "{} with {} mirrors: {asked:?}", asked.len(), mirrors.len());
        });
    }
}

#[test]
fn a_mirror_that_may_be_a_minute_old_sends_a_few_messages_a_minute_and_recovers_within_one() {
    on_cluster(|world| {
        let client = client_with(world, &[1, 2], |config| config.set("max_mirror_age", "60s"));
        let mirror = client.mirror("/k").expect("a mirror");
        sleep_until(ms(120_000));
        while now() < ms(720_000) {
            assert!(mirror.age().is_some_and(|age| age < ms(60_000)));
            sleep(ms(1000));
        }
        let asked = asked_since(world, ms(120_000));
        // A read for its age, a check of the member, and two probes of the stream every 57.75 s.
        assert!(asked.len() <= 4 * 11, "{asked:?} in ten minutes");
        Outage::Frozen.strike(world, 1);
        let revision = write(world, "next").cast_signed();
        let (changed, waited) = timed(|| mirror.changed(revision - 1).wait().expect("a change"));
        assert!(changed == revision && waited <= ms(60_000), "{changed} after {waited:?}");
    });
}

#[test]
fn the_pauses_between_streams_grow_in_a_long_outage() {
    on_cluster(|world| {
        let mut watcher = ready(&client_of(world, &[1]), "k");
        treat(world, |_, _| Refuse(Refusal::NO_LEADER));
        network::reset_connections(Host::Member(1));
        while now() < ms(30_000) {
            watcher.next().timeout(ms(1000)).wait().expect_err("an outage");
        }
        let mut tries = times_of(world, WatchProbe);
        tries.retain(|at| *at >= ms(10_000));
        assert!(tries.len() > 5, "{tries:?}");
        tries.windows(2).for_each(|pair| assert_pause(pair[1] - pair[0], ms(3000)));
    });
}

#[test]
fn the_watches_of_a_lock_read_no_history_after_a_reconnect() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let _lock = client.lock_with("job", &lasting(ms(60_000))).wait().expect("a lock");
        sleep(ms(5000));
        write(world, "elsewhere");
        let cut_at = now();
        network::reset_connections(Host::Member(1));
        sleep(ms(500));
        let reads = asked_since(world, cut_at).into_iter().filter(|asked| *asked == Read);
        assert_eq!(reads.count(), 1, "the holder reads its entry");
    });
}

#[test]
fn mirrors_that_need_a_read_at_the_same_time_take_turns() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let mirrors: Vec<_> = (0..200).map(|_| client.mirror("m/").expect("a mirror")).collect();
        sleep(ms(1000));
        // Without reports of progress, only a comparison moves a mirror past this write.
        treat(world, |_, asked| match asked {
            Other => Ignore,
            Read => ServeAfter(ms(100)),
            _ => Serve,
        });
        let revision = write(world, "elsewhere").cast_signed();
        sleep(ms(6000));
        assert!(mirrors.iter().all(|mirror| mirror.revision() == Some(revision)));
        let times = times_of(world, Read).into_iter().filter(|at| *at > ms(1000)).collect::<Vec<_>>();
        let most = times.chunk_by(|left, right| left == right).map(<[_]>::len).max();
        assert!(most <= Some(65), "{most:?} reads at once");
    });
}
