//! Mirrors and watchers whose cluster is restored from a copy, and passes their revision before they return.

use std::time::Duration;

use etcd_client::coordination::Mirror;
use etcd_client::kv::{EventKind, KeyValue, WatchOptions, Watcher};
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_simulation::etcd::messages::RangeRequest;
use etcd_test_simulation::etcd::{Refusal, Request, Rules, Treatment};
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::{self, Condition, Host};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;

/// Another client puts these keys, and deletes those with a minus sign.
pub fn change(world: &World, keys: &'static [&'static str]) {
    let apply = |client: &Client, key: &str| match key.strip_prefix('-') {
        Some(key) => client.kv().delete(key).wait().map(drop),
        None => client.kv().put(key, format!("{:?}", now())).wait().map(drop),
    };
    as_other_client(world, move |client| keys.iter().try_for_each(|key| apply(client, key))).expect("writes");
    sleep(ms(100));
}

/// The client returns only after `changes`.
pub fn restore(world: &World, copied_at: Duration, changes: &'static [&'static str]) {
    let away = Condition::Partition(vec![CLIENT]).impose();
    (0..3).for_each(|member| world.etcd.kill(member));
    world.etcd.restore(copied_at, std::iter::empty());
    Process::WORLD.enter(|| (0..3).for_each(|member| world.etcd.start_again(member)));
    sleep(ms(5000));
    change(world, changes);
    away.lift();
    network::reset_connections(Host::Client(0));
}

fn fields(kv: &KeyValue) -> impl PartialEq {
    (kv.key(), kv.value(), kv.version(), kv.create_revision(), kv.mod_revision(), kv.lease())
}

fn has_keys_of_the_store(client: &Client, mirror: &Mirror) -> bool {
    let stored = client.kv().get_with("m/", &by_prefix()).wait().expect("a get");
    let mirrored = mirror.get_with("m/", &by_prefix()).expect("a get");
    mirrored.kvs.iter().map(fields).eq(stored.kvs.iter().map(fields))
}

#[test]
fn a_state_is_compared_in_both_directions() {
    let cases: [[&[&str]; 3]; 6] = [
        // Before the copy, lost by the restore, and written after it.
        [&["m/a", "m/b"], &["-m/a"], &["x", "x"]],
        [&[], &["x", "x"], &["m/a", "x", "x"]],
        [&["m/a", "m/b"], &["x", "x"], &["m/a", "x", "x"]],
        [&["m/a", "m/b", "m/c"], &["-m/a"], &["-m/b", "x"]],
        [&["m/a", "m/b"], &["m/a"], &["x", "x"]],
        [&["m/a", "m/b"], &["x", "x"], &["-m/a", "x", "x"]],
    ];
    for case @ [kept, lost, written] in cases {
        on_cluster(move |world| {
            change(world, kept);
            let (client, copied_at) = (client_of(world, &[1]), now() - ms(50));
            let mirror = client.mirror("m/").expect("a mirror");
            let mut watcher = client.kv().watch_with("m/", &prefix_with_state()).expect("a watcher");
            assert!(next_batch(&mut watcher).is_state);
            change(world, lost);
            sleep(ms(10_000));
            while watcher.next().timeout(ms(1)).wait().is_ok() {}
            restore(world, copied_at, written);
            sleep(ms(15_000));
            assert!(has_keys_of_the_store(&client, &mirror), "{case:?}");
            assert_eq!(mirror.replacements(), 1, "{case:?}");
            assert!(watcher.next().timeout(ms(1)).wait().is_ok_and(|batch| batch.is_state), "{case:?}");
        });
    }
}

#[test]
fn a_watcher_that_began_without_its_state_notices_a_restore_too() {
    on_cluster(|world| {
        change(world, &["m/a"]);
        let copied_at = now() - ms(50);
        change(world, &["m/a"]);
        let options = prefix_with_state().after_revision(world.etcd.store().revision);
        let mut watcher = client_of(world, &[1]).kv().watch_with("m/", &options).expect("a watcher");
        watcher.ready().wait().expect("a watch");
        restore(world, copied_at, &["x", "x"]);
        sleep(ms(15_000));
        assert!(next_batch(&mut watcher).is_state);
    });
}

#[test]
fn a_reconnect_to_the_same_history_brings_no_state() {
    on_cluster(|world| {
        change(world, &["m/a", "m/b", "m/c"]);
        let mut watcher = client_of(world, &[1]).kv().watch_with("m/", &prefix_with_state()).expect("a watcher");
        assert!(next_batch(&mut watcher).is_state);
        for changes in [&["-m/a"][..], &["m/a", "m/a", "x"], &["m/d", "-m/d", "-m/b"]] {
            change(world, changes);
            while watcher.next().timeout(ms(1)).wait().is_ok() {}
            restore(world, now(), &["x"]);
            sleep(ms(15_000));
            assert_eq!(watcher.next().timeout(ms(1)).wait().expect_err("nothing").kind(), ErrorKind::DeadlineExceeded);
        }
    });
}

fn ready(client: &Client, prefix: &str, options: WatchOptions) -> Watcher {
    let watcher = client.kv().watch_with(prefix, &options).expect("a watcher");
    watcher.ready().wait().expect("a watch");
    watcher
}

#[track_caller]
fn assert_ends_by_restore(watcher: &mut Watcher) {
    let failure = watcher.next().timeout(ms(1)).wait().expect_err("a gap");
    assert_eq!(failure.api_code(), Some(ApiCode::FUTURE_REVISION), "{failure:?}");
}

#[test]
fn a_watcher_without_a_state_misses_its_last_event() {
    let cases: [[&[&str]; 2]; 5] = [
        // Lost by the restore, and written after it.
        [&["m/b"], &["x", "x"]],
        [&["m/a"], &["m/a", "x"]],
        [&["m/a", "m/a"], &["m/a", "x", "x"]],
        [&["-m/a"], &["x", "x"]],
        [&["m/b", "-m/b"], &["x", "x", "x"]],
    ];
    for [lost, written] in cases {
        on_cluster(move |world| {
            change(world, &["m/a"]);
            let (client, copied_at) = (client_of(world, &[1]), now() - ms(50));
            let [mut busy, mut quiet] =
                ["m/", "quiet/"].map(|prefix| ready(&client, prefix, WatchOptions::new().prefix(true)));
            change(world, lost);
            assert_eq!(next_events(&mut busy, lost.len()).len(), lost.len());
            restore(world, copied_at, written);
            sleep(ms(15_000));
            assert_ends_by_restore(&mut busy);
            assert_ends_by_restore(&mut quiet);
        });
    }
}

#[test]
fn the_last_event_outlasts_quiet_reconnects_and_needs_no_wider_rights() {
    let rules = Rules { has_narrow_rights: true, ..Rules::default() };
    simulate(Setup { has_users: true, rules, ..Setup::default() }, |world| {
        change(world, &["small/a"]);
        let (client, copied_at) = (client_with(world, &[1], |config| config.namespace("small/")), now() - ms(50));
        let mut watcher = ready(&client, "", WatchOptions::new().prefix(true).skip_puts(true));
        change(world, &["-small/a"]);
        assert_eq!(next_batch(&mut watcher).events[0].kind, EventKind::Delete);
        for _ in 0..2 {
            network::reset_connections(CLIENT);
            assert_eq!(
                watcher.next().timeout(ms(10_000)).wait().expect_err("nothing").kind(),
                ErrorKind::DeadlineExceeded
            );
        }
        restore(world, copied_at, &["small/x", "small/x"]);
        sleep(ms(20_000));
        assert_ends_by_restore(&mut watcher);
    });
}

#[test]
fn all_watchers_of_a_client_share_one_read_after_a_reconnect() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let keys: Vec<_> = (0..100).map(|number| format!("m/{number:03}")).collect();
        let mut watchers: Vec<_> = keys.iter().map(|key| ready(&client, key, WatchOptions::new())).collect();
        for (key, watcher) in keys.iter().zip(&mut watchers) {
            client.kv().put(key, "v").wait().expect("a put");
            assert_eq!(next_batch(watcher).events.len(), 1);
        }
        sleep(ms(10_000));
        world.etcd.forget_requests();
        network::reset_connections(CLIENT);
        sleep(ms(900));
        let requests = asked(world);
        assert_eq!(requests.iter().filter(|(_, _, asked)| matches!(asked, Asked::WatchFrom(_))).count(), 100);
        assert_eq!(requests.iter().filter(|(_, _, asked)| *asked == Asked::Read).count(), 1);
    });
}

#[test]
fn neither_a_lagging_member_nor_a_compaction_looks_like_a_restore() {
    for is_compacted in [false, true] {
        for last in [&["m/b"], &["-m/a"]] {
            on_cluster(move |world| {
                change(world, &["m/a"]);
                let client = client_of(world, &[1, 2]);
                let mut watcher = ready(&client, "m/", WatchOptions::new().prefix(true));
                world.etcd.change_lag(2, |_| ms(2000));
                change(world, last);
                assert_eq!(next_batch(&mut watcher).events.len(), 1);
                if is_compacted {
                    change(world, &["x", "x"]);
                    sleep(ms(10_000));
                    let revision = world.etcd.store().revision;
                    as_other_client(world, move |other| other.kv().compact_physically(revision).wait())
                        .expect("a compaction");
                }
                world.etcd.kill(1);
                sleep(ms(5000));
                change(world, &["m/c"]);
                assert_eq!(next_batch(&mut watcher).events[0].kv.key(), b"m/c");
            });
        }
    }
}

#[test]
fn every_caller_learns_that_the_cluster_was_replaced() {
    on_cluster(|world| {
        let copied_at = now();
        sleep(ms(100));
        change(world, &["m/a", "m/b", "m/c"]);
        let mirror = std::rc::Rc::new(client_of(world, &[1]).mirror("m/").expect("a mirror"));
        let old = mirror.changed(0).wait().expect("a state");
        let changed = |mirror: &Mirror, known| mirror.changed(known).timeout(ms(60_000)).wait();
        let waiting = [(); 2].map(|()| {
            let mirror = mirror.clone();
            Process::current().spawn_thread(move || changed(&mirror, old))
        });
        restore(world, copied_at, &[]);
        let new = FIRST.cast_signed();
        assert_eq!(waiting.map(|thread| thread.join().ok()), [Some(new); 2]);
        assert_eq!(timed(|| changed(&mirror, old).ok()), (Some(new), Duration::ZERO), "a later call");
        assert_eq!(changed(&mirror, new).expect_err("no change").kind(), ErrorKind::DeadlineExceeded);
    });
}

#[test]
fn a_watcher_goes_on_although_the_key_of_the_last_event_is_no_longer_readable() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let [mut revoked, mut watcher] = ["revoked", "kept"].map(|key| {
            let watcher = client.kv().watch_with(key, &WatchOptions::new()).expect("a watcher");
            watcher.ready().wait().expect("a watch");
            watcher
        });
        change(world, &["revoked"]);
        next_batch(&mut revoked);
        drop(revoked);
        let is_denied =
            |request: &Request| &*request.method == "Range" && decode::<RangeRequest>(request).key == "revoked";
        world.etcd.intercept(move |request| match is_denied(request) {
            true => Treatment::Refuse(Refusal::PERMISSION_DENIED),
            false => Treatment::Serve,
        });
        network::reset_connections(CLIENT);
        change(world, &["kept"]);
        assert_eq!(next_batch(&mut watcher).events.len(), 1);
        assert!(world.etcd.requests().iter().any(is_denied), "it has tried");
    });
}
