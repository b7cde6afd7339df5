//! A watch of the keys API on which nobody waits passes to the next watcher, or pauses. Neither loses an event silently.

use etcd_client::keys::{WatchOptions, Watcher};
use etcd_client::kv::Txn;
use etcd_client::testing::with_skip_and_linger;
use etcd_client::{ApiCode, Client, Error, ErrorKind};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{self, Condition};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;
use crate::watch_restores::{change, restore};

const MAX_IDLE: usize = 32;

fn after(after_index: u64) -> WatchOptions {
    WatchOptions::new().after_index(after_index).recursive(true)
}

fn lingering(after_index: u64) -> WatchOptions {
    with_skip_and_linger(after(after_index), 0, Some(ms(60_000)))
}

fn first_key(client: &Client, watch: &WatchOptions) -> String {
    next_key(&mut client.keys().watch_with("/d", watch).expect("a watcher"))
}

fn first_failure(client: &Client, key: &str, watch: &WatchOptions, within_ms: u64) -> Error {
    let mut watcher = client.keys().watch_with(key, watch).expect("a watcher");
    watcher.next().timeout(ms(within_ms)).wait().expect_err("a failure")
}

fn next_key(watcher: &mut Watcher) -> String {
    key_of(&watcher.next().timeout(ms(5000)).wait().expect("an event"))
}

fn put_together(client: &Client, keys: &[&str]) -> u64 {
    let transaction = keys.iter().fold(Txn::new(), |transaction, key| transaction.put(*key, "v"));
    client.kv().commit(&transaction).wait().expect("a commit").header.revision as u64
}

fn wait_in_vain(client: &Client, key: &str, watch: &WatchOptions) -> Watcher {
    let mut watcher = client.keys().watch_with(key, watch).expect("a watcher");
    assert_eq!(watcher.next().timeout(ms(200)).wait().expect_err("no event").kind(), ErrorKind::DeadlineExceeded);
    watcher
}

/// With one unread watcher before them, `MAX_IDLE` of these are the most that pause nothing.
fn unread_watchers(client: &Client, count: usize) -> Vec<Watcher> {
    (0..count).map(|_| wait_in_vain(client, "/quiet", &WatchOptions::new())).collect()
}

fn read_one(client: &Client, key: &str, after_index: u64) -> u64 {
    index(client.keys().watch_with(key, &after(after_index)).expect("a watcher").next().timeout(ms(1000)).wait())
}

fn watches_created(world: &World) -> usize {
    asked(world).iter().filter(|(.., asked)| matches!(asked, Asked::WatchFrom(_))).count()
}

#[test]
fn a_new_watcher_for_each_event_takes_over_the_watch_of_the_last() {
    on_cluster(|world| {
        let (client, written) = (client_of(world, &[0]), [(); 20].map(|()| write(world, "new")));
        written.into_iter().for_each(|index| assert_eq!(read_one(&client, "/k", index - 1), index));
        let index = write(world, "between two watchers");
        assert_eq!((read_one(&client, "/k", index - 1), watches_created(world)), (index, 1));
        sleep(ms(1100));
        let index = write(world, "after the watch has paused");
        assert_eq!((read_one(&client, "/k", index - 1), watches_created(world)), (index, 2));
        client.set_endpoints(&world.endpoints[..2]).expect("set");
        let index = write(world, "after a member was added");
        assert_eq!((read_one(&client, "/k", index - 1), watches_created(world)), (index, 2));
        client.set_endpoints(&world.endpoints[2..]).expect("set");
        let index = write(world, "perhaps in another cluster");
        assert_eq!((read_one(&client, "/k", index - 1), watches_created(world)), (index, 3));
    });
}

#[test]
fn a_watcher_of_other_events_takes_over_nothing() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let [a, b, c] = ["/d/a", "/e/b", "/d/c"].map(|key| index(client.keys().set(key, "v").wait()));
        let both =
            client.kv().commit(&Txn::new().put("/d/x", "1").put("/d/y", "1")).wait().expect("a commit").header.revision
                as u64;
        let last = index(client.keys().set("/d/z", "v").wait());
        for (key, after, expected) in
            [("/d", FIRST, a), ("/d", FIRST, a), ("/e", a, b), ("/d", c, both), ("/d", both, last)]
        {
            assert_eq!(read_one(&client, key, after), expected);
        }
        let mut flat = client.keys().watch_with("/d", &WatchOptions::new().after_index(a)).expect("a watcher");
        assert_eq!(flat.next().timeout(ms(300)).wait().expect_err("no event").kind(), ErrorKind::DeadlineExceeded);
    });
}

#[test]
fn a_stopped_watcher_stays_stopped_beside_its_successor() {
    on_cluster(|world| {
        let (client, written) = (client_of(world, &[0]), [(); 2].map(|()| write(world, "new")));
        let mut first = client.keys().watch_with("/k", &after(FIRST)).expect("a watcher");
        assert_eq!(index(first.next().timeout(ms(1000)).wait()), written[0]);
        let [early, late] = [(); 2].map(|()| first.next().timeout(ms(1000)));
        drop(first);
        let mut second = client.keys().watch_with("/k", &after(written[0])).expect("a watcher");
        assert_eq!(early.wait().expect_err("stopped").kind(), ErrorKind::Closed);
        assert_eq!(index(second.next().timeout(ms(1000)).wait()), written[1]);
        assert_eq!(late.wait().expect_err("still stopped").kind(), ErrorKind::Closed);
        sleep(ms(3000));
        let later = write(world, "later");
        assert_eq!(index(second.next().timeout(ms(1000)).wait()), later);
        assert_eq!(watches_created(world), 1);
    });
}

#[test]
fn a_watch_is_not_taken_over_for_another_user() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let (client, written) = (client_of(world, &[0]), [(); 2].map(|()| write(world, "new")));
        assert_eq!(read_one(&client, "/k", written[0] - 1), written[0]);
        let mut watcher = client.keys().watch_with("/k", &after(written[0])).expect("a watcher");
        client.set_credentials("stranger", "wrong").expect("set");
        assert_eq!(
            watcher.next().timeout(ms(5000)).wait().expect_err("no such user").api_code(),
            Some(ApiCode::UNAUTHORIZED)
        );
    });
}

#[test]
fn a_watcher_goes_on_inside_a_transaction_with_or_without_the_former_watch() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let before = put_together(&client, &["/d/a", "/d/b", "/d/c"]) - 1;
        put_together(&client, &["/d/d", "/d/e"]);
        let after_skipping = |skip| first_key(&client, &with_skip_and_linger(after(before), skip, None));
        assert_eq!([0, 1, 2].map(after_skipping), ["/d/a", "/d/b", "/d/c"]);
        assert_eq!(watches_created(world), 1);
        assert_eq!([2, 3, 4].map(after_skipping), ["/d/c", "/d/d", "/d/d"]);
    });
}

#[test]
fn a_lingering_watch_keeps_its_progress_through_a_compaction_and_an_outage() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        wait_in_vain(&client, "/k", &lingering(FIRST));
        change(world, &["/x", "/y", "/z"]);
        sleep(ms(20_000));
        compact(world, 5);
        let away = Condition::Partition(vec![CLIENT]).impose();
        network::reset_connections(CLIENT);
        assert_eq!(first_failure(&client, "/k", &lingering(FIRST), 60_000).kind(), ErrorKind::Cluster);
        away.lift();
        sleep(ms(120_000));
        let written = write(world, "new");
        assert_eq!(read_one(&client, "/k", FIRST), written);
    });
}

#[test]
fn the_next_watcher_learns_once_of_a_restore_that_the_lingering_watch_has_noticed() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let copied_at = now();
        sleep(ms(100));
        let written = write(world, "lost");
        wait_in_vain(&client, "/k", &lingering(written));
        restore(world, copied_at, &[]);
        sleep(ms(20_000));
        assert_eq!(first_failure(&client, "/k", &lingering(written), 1000).kind(), ErrorKind::InvalidResponse);
        wait_in_vain(&client, "/k", &lingering(written));
    });
}

#[test]
fn a_watch_that_was_left_behind_pauses_but_keeps_the_rest_of_a_transaction() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let both = put_together(&client, &["/d/a", "/d/b"]);
        change(world, &["/d/c", "/d/d", "/d/e"]);
        let keys = [both - 1, both, both + 2].map(|index| first_key(&client, &lingering(index)));
        assert_eq!(keys, ["/d/a", "/d/c", "/d/e"]);
        compact(world, (both + 3) as i64);
        let skipping_one = with_skip_and_linger(after(both - 1), 1, Some(ms(60_000)));
        assert_eq!(first_key(&client, &skipping_one), "/d/b");
        let gap = first_failure(&client, "/d", &lingering(both + 1), 5000);
        assert_eq!(gap.api_code(), Some(ApiCode::EVENT_INDEX_CLEARED));
    });
}

#[test]
fn a_watcher_that_lingers_pauses_after_a_wait_in_vain_and_misses_nothing() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let mut watcher = wait_in_vain(&client, "/d", &with_skip_and_linger(after(0), 0, Some(ms(1000))));
        change(world, &["/d/a"]);
        let with_watch = open_connections();
        sleep(ms(3000));
        assert_eq!(open_connections(), with_watch - 1);
        change(world, &["/d/b"]);
        assert_eq!([(); 2].map(|()| next_key(&mut watcher)), ["/d/a", "/d/b"]);
        sleep(ms(3000));
        assert_eq!(open_connections(), with_watch);
    });
}

#[test]
fn an_unread_watcher_loses_its_buffer_only_beyond_the_limit_and_then_reports_its_gap() {
    for (others, keeps_buffer) in [(MAX_IDLE, true), (MAX_IDLE + 1, false)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let mut watcher = wait_in_vain(&client, "/d", &after(FIRST));
            change(world, &["/d/a", "/x", "/y"]);
            let _others = unread_watchers(&client, others);
            compact(world, 5);
            let result =
                watcher.next().timeout(ms(5000)).wait().map(|event| event.index()).map_err(|gap| gap.api_code());
            assert_eq!(result, if keeps_buffer { Ok(3) } else { Err(Some(ApiCode::EVENT_INDEX_CLEARED)) });
        });
    }
}

#[test]
fn a_watcher_that_was_never_read_pauses_beyond_the_limit() {
    for waits_until_ready in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let mut watcher = client.keys().watch_with("/d", &after(0)).expect("a watcher");
            if waits_until_ready {
                watcher.ready().wait().expect("a start");
            }
            sleep(ms(200));
            change(world, &["/d/a", "/x", "/y"]);
            let _others = unread_watchers(&client, MAX_IDLE + 1);
            compact(world, 5);
            assert_eq!(
                watcher.next().timeout(ms(5000)).wait().expect_err("a gap").api_code(),
                Some(ApiCode::EVENT_INDEX_CLEARED)
            );
        });
    }
}

#[test]
fn a_watcher_from_now_leaves_the_former_watch_behind() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let after_index = write(world, "old");
        drop(wait_in_vain(&client, "/k", &lingering(after_index)));
        drop(wait_in_vain(&client, "/k", &after(0)));
        sleep(ms(3000));
        assert_eq!(open_connections(), 0);
    });
}

#[test]
fn a_paused_watcher_resumes_inside_its_transaction() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        put_together(&client, &["/d/a", "/d/b", "/d/c"]);
        change(world, &["/d/d"]);
        let mut watcher = client.keys().watch_with("/d", &after(FIRST)).expect("a watcher");
        for key in ["/d/a", "/d/b", "/d/c", "/d/d"] {
            assert_eq!(next_key(&mut watcher), key);
            unread_watchers(&client, MAX_IDLE + 1);
        }
        assert_eq!(asked_for(world, Asked::WatchFrom(FIRST + 1)).len(), 3);
    });
}

#[test]
fn a_paused_watcher_notices_a_restore() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let copied_at = now();
        sleep(ms(100));
        let mut watcher = wait_in_vain(&client, "/k", &after(write(world, "lost")));
        unread_watchers(&client, MAX_IDLE + 1);
        restore(world, copied_at, &[]);
        sleep(ms(20_000));
        assert_eq!(watcher.next().timeout(ms(20_000)).wait().expect_err("a gap").kind(), ErrorKind::InvalidResponse);
    });
}

#[test]
fn a_pause_keeps_an_unread_resync() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        change(world, &["/d/a", "/x", "/y"]);
        compact(world, 5);
        let mut watcher = client.keys().watch_with("/d", &after(FIRST).resync(true)).expect("a watcher");
        watcher.next().timeout(ms(1)).wait().expect_err("no event yet");
        unread_watchers(&client, MAX_IDLE + 1);
        change(world, &["/d/b"]);
        assert_eq!([(); 2].map(|()| next_key(&mut watcher)), ["/d", "/d/b"]);
    });
}
