//! A watcher of the keys API over v3 delivers each change, or reports a gap.

use etcd_client::keys::{SetOptions, WatchOptions, Watcher};
use etcd_client::kv::PutOptions;
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, text};
use etcd_test_simulation::etcd::messages::WatchRequest;
use etcd_test_simulation::etcd::messages::watch_request::RequestUnion;
use etcd_test_simulation::etcd::{Rules, Treatment, Version};
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::{self, Condition};
use etcd_test_simulation::world::{Setup, simulate, sleep};

use crate::fixture::*;
use crate::watch_restores::{change, restore};

fn recursive(resync: bool) -> WatchOptions {
    WatchOptions::new().after_index(1).recursive(true).resync(resync)
}

/// The action and key of each event until there is a pause.
fn drain(watcher: &mut Watcher) -> Vec<String> {
    let events = std::iter::from_fn(|| watcher.next().timeout(ms(3000)).wait().ok());
    events
        .map(|event| {
            format!("{} {}", event.action_name(), event.node().map(|node| text(node.key())).unwrap_or_default())
        })
        .collect()
}

#[test]
fn a_user_with_narrow_rights_learns_of_a_restore() {
    let rules = Rules { has_narrow_rights: true, ..Rules::default() };
    simulate(Setup { has_users: true, rules, ..Setup::default() }, |world| {
        change(world, &["/d/a"]);
        let (client, copied_at) = (client_of(world, &[1]), now() - ms(50));
        let [mut plain, mut resyncing] =
            [false, true].map(|resync| client.keys().watch_with("/d", &recursive(resync)).expect("a watcher"));
        change(world, &["/d/b", "/d/c"]);
        assert_eq!([&mut plain, &mut resyncing].map(|watcher| drain(watcher).len()), [3, 3]);
        restore(world, copied_at, &[]);
        sleep(ms(20_000));
        assert_eq!(plain.next().timeout(ms(1000)).wait().expect_err("a gap").kind(), ErrorKind::InvalidResponse);
        assert_eq!(drain(&mut resyncing), ["resync /d"]);
    });
}

#[test]
fn a_user_with_rights_on_the_contents_alone_learns_of_a_restore_that_has_passed_the_index() {
    let rules = Rules { has_narrow_rights: true, ..Rules::default() };
    simulate(Setup { has_users: true, rules, ..Setup::default() }, |world| {
        change(world, &["/contents/a"]);
        let (client, copied_at) = (client_of(world, &[1]), now() - ms(50));
        let mut watcher = client.keys().watch_with("/contents", &recursive(true)).expect("a watcher");
        change(world, &["/contents/b"]);
        assert_eq!(drain(&mut watcher), ["create /contents/a", "create /contents/b"]);
        let away = Condition::Partition(vec![CLIENT]).impose();
        network::reset_connections(CLIENT);
        assert_eq!(watcher.next().timeout(ms(60_000)).wait().expect_err("an outage").kind(), ErrorKind::Cluster);
        restore(world, copied_at, &["/x", "/x", "/x"]);
        away.lift();
        let mut results = (0..20).map(|_| watcher.next().timeout(ms(3000)).wait());
        assert_eq!(results.find_map(Result::ok).expect("the state").action_name(), "resync");
    });
}

#[test]
fn a_restored_cluster_that_has_passed_the_index_causes_a_resync_also_beside_a_namespace() {
    on_cluster(|world| {
        change(world, &["/d/a"]);
        let (client, copied_at) = (client_with(world, &[1], |config| config.namespace("other/")), now() - ms(50));
        let mut watcher = client.keys().watch_with("/d", &recursive(true)).expect("a watcher");
        change(world, &["/d/b"]);
        assert_eq!(drain(&mut watcher), ["create /d/a", "create /d/b"]);
        network::reset_connections(CLIENT);
        assert_eq!(drain(&mut watcher), [""; 0], "a reconnect alone is no gap");
        restore(world, copied_at, &["x", "x", "x"]);
        sleep(ms(20_000));
        assert_eq!(drain(&mut watcher), ["resync /d"]);
    });
}

#[test]
fn a_restored_cluster_that_has_passed_the_index_ends_a_watcher_without_resync() {
    on_cluster(|world| {
        change(world, &["/d/a"]);
        let (client, copied_at) = (client_of(world, &[1]), now() - ms(50));
        let mut watcher = client.keys().watch_with("/d", &recursive(false)).expect("a watcher");
        change(world, &["/d/b"]);
        assert_eq!(drain(&mut watcher), ["create /d/a", "create /d/b"]);
        restore(world, copied_at, &["/d/c", "/d/d"]);
        sleep(ms(20_000));
        for _ in 0..2 {
            assert_eq!(watcher.next().timeout(ms(5000)).wait().expect_err("a gap").kind(), ErrorKind::InvalidResponse);
        }
    });
}

#[test]
fn a_delete_that_an_old_server_has_erased_is_reported_as_a_gap() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        change(world, &["/d/a"]);
        let client = client_of(world, &[1]);
        let mut watcher = client.keys().watch_with("/d", &recursive(false)).expect("a watcher");
        assert_eq!(drain(&mut watcher), ["create /d/a"]);
        let away = Condition::Partition(vec![CLIENT]).impose();
        network::reset_connections(CLIENT);
        change(world, &["-/d/a"]);
        as_other_client(world, |other| other.kv().compact_physically(3).wait().expect("a compaction"));
        change(world, &["/d/b"]);
        away.lift();
        assert_eq!(
            watcher.next().timeout(ms(20_000)).wait().expect_err("a gap").api_code(),
            Some(ApiCode::EVENT_INDEX_CLEARED)
        );
    });
}

#[test]
fn an_erased_delete_is_reported_as_a_gap_although_a_second_compaction_hides_it() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        change(world, &["/d/a"]);
        let client = client_of(world, &[1]);
        let mut watcher = client.keys().watch_with("/d", &recursive(false)).expect("a watcher");
        assert_eq!(drain(&mut watcher), ["create /d/a"]);
        let away = Condition::Partition(vec![CLIENT]).impose();
        network::reset_connections(CLIENT);
        change(world, &["-/d/a", "/d/b"]);
        compact(world, 3);
        away.lift();
        compact_between_history_and_check(world, 3, 4);
        assert_eq!(
            watcher.next().timeout(ms(20_000)).wait().expect_err("a gap").api_code(),
            Some(ApiCode::EVENT_INDEX_CLEARED)
        );
    });
}

#[test]
fn a_quiet_watcher_that_has_resumed_on_an_old_server_outlasts_a_later_compaction() {
    simulate(Setup { version: Version::V3_4_23, ..Setup::default() }, |world| {
        change(world, &["/d/a"]);
        let client = client_of(world, &[1]);
        let mut watcher = client.keys().watch_with("/d", &recursive(false)).expect("a watcher");
        assert_eq!(drain(&mut watcher), ["create /d/a"]);
        change(world, &["/x", "/y", "/z"]);
        network::reset_connections(CLIENT);
        assert_eq!(drain(&mut watcher), [""; 0]);
        compact(world, 5);
        change(world, &["/d/b"]);
        assert_eq!(drain(&mut watcher), ["create /d/b"]);
    });
}

#[test]
fn a_new_value_on_the_same_lease_is_no_refresh() {
    on_cluster(|world| {
        let (client, with_ttl) = (client_of(world, &[0]), SetOptions::new().ttl(ms(60_000)));
        client.keys().set_with("/d/a", "1", &with_ttl).wait().expect("a set");
        client.keys().set_with("/d/a", "", &with_ttl.refresh(true)).wait().expect("a refresh");
        client.kv().put_with("/d/a", "2", &PutOptions::new().ignore_lease(true)).wait().expect("a put");
        assert_eq!(
            drain(&mut client.keys().watch_with("/d", &recursive(false)).expect("a watcher")),
            ["create /d/a", "set /d/a"]
        );
    });
}

#[test]
fn a_new_key_is_a_set_on_request_unless_it_is_in_order() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.set("new_keys_as_set", "true"));
        client.keys().set("/d/a", "1").wait().expect("a set");
        client.keys().create_in_order("/d", "2").wait().expect("a create");
        let events = drain(&mut client.keys().watch_with("/d", &recursive(false)).expect("a watcher"));
        assert_eq!(events, ["set /d/a", "create /d/00000000000000000004"]);
    });
}

#[test]
fn a_watcher_goes_on_when_its_cluster_returns() {
    on_cluster(|world| {
        change(world, &["/d/a"]);
        let client = client_of(world, &[1]);
        let mut watcher = client.keys().watch_with("/d", &recursive(false)).expect("a watcher");
        assert_eq!(drain(&mut watcher), ["create /d/a"]);
        let restart = |meanwhile: &dyn Fn()| {
            world.etcd.kill(1);
            meanwhile();
            Process::WORLD.enter(|| world.etcd.start_again(1));
            sleep(ms(20_000));
        };
        restart(&|| world.etcd.make_stray(1));
        change(world, &["/d/b"]);
        restart(&|| world.etcd.rejoin(1));
        assert_eq!(
            watcher.next().timeout(ms(1000)).wait().expect_err("another cluster").kind(),
            ErrorKind::InvalidResponse
        );
        assert_eq!(key_of(&watcher.next().timeout(ms(20_000)).wait().expect("the missed event")), "/d/b");
    });
}

#[test]
fn a_watcher_from_now_on_has_what_is_written_while_its_stream_is_opened() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/k", "before").start().wait().expect("a set");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(300) }.impose();
        let mut watcher = client.keys().watch("/k").expect("a watcher");
        watcher.next().timeout(ms(310)).wait().expect_err("no event yet");
        let written = write(world, "after");
        assert_eq!(index(watcher.next().timeout(ms(10_000)).wait()), written);
        // The same stream must not take a later watcher back.
        let mut later = client.keys().watch("/k").expect("a watcher");
        assert_eq!(later.next().timeout(ms(10_000)).wait().expect_err("no event").kind(), ErrorKind::DeadlineExceeded);
    });
}

#[test]
fn so_has_a_watcher_whose_user_may_read_only_the_contents_of_the_directory() {
    let rules = Rules { has_narrow_rights: true, ..Rules::default() };
    simulate(Setup { has_users: true, rules, ..Setup::default() }, |world| {
        let client = client_of(world, &[0]);
        client.keys().set("/k", "before").start().wait().expect("a set");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(300) }.impose();
        let mut watcher =
            client.keys().watch_with("/contents", &WatchOptions::new().recursive(true)).expect("a watcher");
        watcher.next().timeout(ms(310)).wait().expect_err("no event yet");
        change(world, &["/contents/a"]);
        assert_eq!(key_of(&watcher.next().timeout(ms(10_000)).wait().expect("an event")), "/contents/a");
    });
}

// etcd's time to split a response grows with the square of its events.
#[test]
fn a_watcher_of_small_values_asks_for_no_fragments() {
    on_cluster(|world| {
        index(
            client_of(world, &[0])
                .keys()
                .watch_with("/k", &recursive(false))
                .expect("a watcher")
                .next()
                .timeout(ms(1000))
                .wait(),
        );
        let requests = world.etcd.requests();
        let create = requests.iter().find(|it| Asked::of(it) == Asked::WatchFrom(FIRST)).expect("a watch");
        let create = decode::<WatchRequest>(create).request_union;
        assert!(matches!(create, Some(RequestUnion::CreateRequest(create)) if !create.fragment));
    });
}

#[test]
fn a_new_watcher_that_goes_back_to_its_start_keeps_that_through_an_outage() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/k", "before").wait().expect("a set");
        treat(world, |_, asked| match asked {
            Asked::WatchFrom(0) => Treatment::ServeAfter(ms(100)),
            Asked::WatchFrom(_) => Treatment::Ignore,
            _ => Treatment::Serve,
        });
        let mut watcher = client.keys().watch("/k").expect("a watcher");
        client.keys().set("/k", "own").wait().expect("a set");
        sleep(ms(200));
        let partition = Condition::Partition(vec![CLIENT]).impose();
        assert_eq!(watcher.next().timeout(ms(60_000)).wait().expect_err("an outage").kind(), ErrorKind::Cluster);
        treat(world, |_, _| Treatment::Serve);
        partition.lift();
        assert_eq!(watcher.next().timeout(ms(60_000)).wait().expect("an event").value_text(), "own");
    });
}
