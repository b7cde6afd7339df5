//! A watch of the keys API on which nobody waits passes to the next watcher, or pauses. Neither loses an event silently.

use etcd_client::keys::{WatchOptions, Watcher};
use etcd_client::kv::Txn;
use etcd_client::{ApiCode, Client, ErrorKind};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;
use crate::watch_restores::{change, restore};

const MAX_IDLE: usize = 32;

fn after(after_index: u64) -> WatchOptions {
    WatchOptions::new().after_index(after_index).recursive(true)
}

fn next_key(watcher: &mut Watcher) -> String {
    key_of(&watcher.next().timeout(ms(5000)).wait().expect("an event"))
}

fn put_together(client: &Client, keys: &[&str]) {
    let transaction = keys.iter().fold(Txn::new(), |transaction, key| transaction.put(*key, "v"));
    client.kv().commit(&transaction).wait().expect("a commit");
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
