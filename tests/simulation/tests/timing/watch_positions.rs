//! When the position of a watcher or a mirror moves without an event, and when it must not.

use etcd_client::kv::{EventKind, Txn, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client};
use etcd_test_simulation::etcd::messages::WatchRequest;
use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::{Treatment, Version};
use etcd_test_simulation::machine::Process;
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};
use prost::Message;

use crate::fixture::*;

fn on_each_version(test: impl Fn(&World) + Copy + 'static) {
    for version in Version::ALL {
        simulate(Setup { version, ..Setup::default() }, test);
    }
}

fn put(world: &World, key: &'static str) -> i64 {
    as_other_client(world, move |client| client.kv().put(key, "v").wait().expect("a put").header.revision)
}

fn ready(client: &Client, options: WatchOptions) -> Watcher {
    let watcher = client.kv().watch_with("k", &options).expect("a watcher");
    watcher.ready().wait().expect("a watch");
    watcher
}

#[test]
fn a_position_waits_for_history_however_long_the_member_takes() {
    on_each_version(|world| {
        let [saved, missed] = ["other", "k"].map(|key| put(world, key));
        // No read of the first or last revision shows that the key was there.
        let last = as_other_client(world, |client| client.kv().delete("k").wait().expect("a delete").header.revision);
        // Each load makes a watch wait for its turn, which comes by chance.
        world.etcd.load_history(true);
        let client = client_of(world, &[1]);
        let _ahead = ready(&client, WatchOptions::new().after_revision(last));
        let mut watchers: Vec<_> = (0..20).map(|_| ready(&client, WatchOptions::new().after_revision(saved))).collect();
        sleep(ms(15_000));
        let has_event = |watcher: &mut Watcher| {
            let revision = watcher.revision();
            assert_eq!(revision, Some(saved), "it has passed an event that nobody has taken");
            watcher
                .next()
                .timeout(ms(1))
                .wait()
                .inspect(|batch| assert_eq!(batch.events[0].kv.mod_revision(), missed))
                .is_ok()
        };
        assert!(watchers.iter_mut().map(has_event).filter(|has_event| *has_event).count() < 20, "some still wait");
    });
}

// Newer servers report no progress while a watch of the stream starts after the store's revision.
#[test]
fn a_quiet_watcher_follows_an_idle_store_beside_one_that_starts_after_it() {
    on_each_version(|world| {
        let client = client_of(world, &[1]);
        let mut quiet = ready(&client, WatchOptions::new());
        let revision = put(world, "other");
        let mut ahead = ready(&client, WatchOptions::new().after_revision(revision));
        sleep(ms(9000));
        assert_eq!(quiet.revision(), Some(revision));
        let next = put(world, "k");
        assert_eq!([&mut quiet, &mut ahead].map(|watcher| next_batch(watcher).revision), [next; 2]);
        assert!(ahead.next().timeout(ms(1000)).wait().is_err(), "no event comes twice");
    });
}

// An old server never says that a watch has read a history without events.
#[test]
fn a_watcher_that_resumes_before_a_short_history_without_events_follows_the_store() {
    on_each_version(|world| {
        let [saved, ..] = ["k", "other", "other"].map(|key| put(world, key));
        let mut watcher = ready(&client_of(world, &[1]), WatchOptions::new().after_revision(saved));
        for _ in 0..2 {
            let revision = put(world, "other");
            sleep(ms(6000));
            assert_eq!(watcher.revision(), Some(revision));
        }
        assert_eq!(put(world, "k"), next_batch(&mut watcher).revision);
    });
}

#[test]
fn a_quiet_mirror_on_a_busy_store_stays_current_without_reading_again_and_again() {
    on_each_version(|world| {
        let mirror = client_of(world, &[1]).mirror("m/").expect("a mirror");
        sleep(ms(2000));
        put(world, "other");
        network::reset_connections(Host::Member(1));
        for _ in 0..80 {
            put(world, "other");
            sleep(ms(500));
            assert!(mirror.age().is_some_and(|age| age < ms(5000)));
        }
        assert_eq!(times_of(world, Asked::Read).into_iter().find(|at| *at > ms(15_000)), None);
        let revision = put(world, "m/a");
        assert_eq!(mirror.changed(revision - 1).wait().expect("a change"), revision);
    });
}

#[test]
fn a_watch_can_start_where_the_error_of_a_compaction_says() {
    for (version, lost_before_compaction) in [(Version::V3_4_23, 0), (Version::V3_7_4, 1)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let [saved, _, compacted, next] = ["k", "other", "other", "k"].map(|key| put(world, key));
            as_other_client(world, move |client| {
                client.kv().compact_physically(compacted).wait().expect("a compaction")
            });
            let client = client_of(world, &[1]);
            let mut watcher =
                client.kv().watch_with("k", &WatchOptions::new().after_revision(saved)).expect("a watcher");
            let last_lost =
                next_result(&mut watcher).expect_err("a lost history").api_index().expect("a revision").cast_signed();
            assert_eq!(last_lost, compacted - lost_before_compaction);
            assert_eq!(next_batch(&mut ready(&client, WatchOptions::new().after_revision(last_lost))).revision, next);
        });
    }
}

#[test]
fn a_delete_that_an_old_server_erases_is_reported_whenever_the_compaction_comes() {
    for compacts_first in [true, false] {
        simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, move |world| {
            let saved = put(world, "k");
            let erased =
                as_other_client(world, |client| client.kv().delete("k").wait().expect("a delete").header.revision);
            let next = put(world, "k");
            let compact =
                || as_other_client(world, move |client| client.kv().compact_physically(erased).wait().map(drop));
            let client = client_of(world, &[1]);
            let mut watcher =
                client.kv().watch_with("k", &WatchOptions::new().after_revision(saved)).expect("a watcher");
            if !compacts_first {
                // The member reads the history up to 100 ms after it has accepted the watch.
                watcher.ready().wait().expect("a watch");
            }
            compact().expect("a compaction");
            let failure = next_result(&mut watcher).expect_err("a lost history");
            assert_eq!(
                (failure.api_code(), failure.api_index()),
                (Some(ApiCode::COMPACTED), Some(erased.unsigned_abs()))
            );
            assert_eq!(next_batch(&mut ready(&client, WatchOptions::new().after_revision(erased))).revision, next);
        });
    }
}

#[test]
fn after_a_second_compaction_has_hidden_an_erased_delete_a_watch_can_start_where_the_error_says() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        let saved = put(world, "k");
        let erased = as_other_client(world, |client| client.kv().delete("k").wait().expect("a delete").header.revision);
        let [_, last] = [(); 2].map(|()| put(world, "k"));
        compact(world, erased);
        let client = client_of(world, &[1]);
        let mut watcher = client.kv().watch_with("k", &WatchOptions::new().after_revision(saved)).expect("a watcher");
        let reader = Process::current().spawn_thread(move || next_result(&mut watcher));
        compact_between_history_and_check(world, erased, last);
        let failure = reader.join().expect_err("a lost history");
        assert_eq!(
            (failure.api_code(), failure.api_index().expect("a revision").cast_signed()),
            (Some(ApiCode::COMPACTED), last - 1)
        );
        assert_eq!(next_batch(&mut ready(&client, WatchOptions::new().after_revision(last - 1))).revision, last);
    });
}

#[test]
fn a_quiet_watcher_that_has_resumed_far_back_on_an_old_server_outlasts_a_later_compaction() {
    for options in [WatchOptions::new, || WatchOptions::new().state(true)] {
        simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, move |world| {
            let saved = put(world, "k");
            let last = (0..200).map(|_| put(world, "other")).max().expect("a revision");
            let client = client_of(world, &[1]);
            let mut watcher = ready(&client, options().after_revision(saved));
            sleep(ms(1000));
            compact(world, last);
            let next = put(world, "k");
            let batch = next_batch(&mut watcher);
            assert_eq!((batch.revision, batch.is_state), (next, false));
        });
    }
}

#[test]
fn a_watcher_reads_its_state_again_when_a_second_compaction_has_hidden_an_erased_delete() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        let saved = put(world, "k/gone");
        let erased =
            as_other_client(world, |client| client.kv().delete("k/gone").wait().expect("a delete").header.revision);
        let last = (0..200).map(|_| put(world, "other")).max().expect("a revision");
        let client = client_of(world, &[1]);
        let mut watcher = ready(&client, prefix_with_state().after_revision(saved));
        // The member reads the history up to 100 ms after it has accepted the watch.
        compact(world, erased);
        sleep(ms(1000));
        compact(world, last);
        put(world, "k/new");
        let batch = next_batch(&mut watcher);
        assert_eq!((batch.is_state, batch.events.len()), (true, 1));
    });
}

#[test]
fn a_watcher_with_a_state_that_has_moved_by_progress_alone_loses_no_delete_beside_a_put() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        let saved = put(world, "k/gone");
        let client = client_of(world, &[1]);
        let mut watcher = ready(&client, prefix_with_state().after_revision(saved).skip_puts(true));
        let passed = put(world, "other");
        sleep(ms(9000));
        assert_eq!(watcher.revision(), Some(passed));

        let partition = Condition::Partition(vec![CLIENT]).impose();
        network::reset_connections(CLIENT);
        as_other_client(world, |client| {
            let erased = client
                .kv()
                .commit(&Txn::new().put("k/new", "v").delete("k/gone"))
                .wait()
                .expect("a commit")
                .header
                .revision;
            client.kv().compact_physically(erased).wait().expect("a compaction");
        });
        put(world, "other");
        partition.lift();
        assert!(watcher.next().timeout(ms(20_000)).wait().expect("a state").is_state);
    });
}

/// As kine does.
#[test]
fn a_server_that_ignores_filters_brings_no_unwanted_event() {
    on_cluster(|world| {
        world.etcd.intercept(|request| {
            if &*request.method != "Watch" {
                return Treatment::Serve;
            }
            let mut message: WatchRequest = decode(request);
            if let Some(RequestUnion::CreateRequest(create)) = &mut message.request_union {
                create.filters.clear();
            }
            Treatment::ServeInstead(message.encode_to_vec().into())
        });
        let client = client_of(world, &[1]);
        let mut deletes = ready(&client, WatchOptions::new().skip_puts(true));
        let mut puts = ready(&client, WatchOptions::new().skip_deletes(true));
        for _ in 0..2 {
            put(world, "k");
            client.kv().delete("k").wait().expect("a delete");
        }
        assert!(next_events(&mut deletes, 2).iter().all(|event| event.kind == EventKind::Delete));
        assert!(next_events(&mut puts, 2).iter().all(|event| event.kind == EventKind::Put));
        assert!(deletes.next().timeout(ms(1000)).wait().is_err() && puts.next().timeout(ms(1000)).wait().is_err());
    });
}
