//! A watch from an inclusive revision.

use etcd_client::ApiCode;
use etcd_client::kv::WatchOptions;
use etcd_test_clients::ms;
use etcd_test_support::wait_until;

use super::{next_batch, next_result, ready, text};
use crate::kv::store::{Store, client_of, invalid, refused, v3_only};

fn from(revision: i64) -> WatchOptions {
    WatchOptions::new().prefix(true).start_revision(revision)
}

#[test]
fn a_past_a_next_and_a_future_revision_are_the_first_to_come() {
    let store = Store::with(&["k1", "k2"]);
    let watchers = [2, 3, 5].map(|step| ready(&store.client, "k", from(store.base + step)));
    (3..=5).for_each(|key| _ = store.oracle.put(format!("k{key}"), "new"));
    let firsts = watchers.map(|mut watcher| text(&next_batch(&mut watcher).events[..1]));
    assert_eq!(firsts, ["k2=old", "k3=new", "k5=new"]);
    invalid(store.kv().watch_with("k", &from(0)), "start_revision");
    invalid(store.kv().watch_with("k", &from(1).after_revision(1)), "start_revision");
}

#[test]
fn revision_1_is_the_whole_history_and_notices_a_compaction_at_2() {
    let server = v3_only().start();
    let client = client_of(&server);
    let early = ready(&client, "k", from(1));
    assert_eq!(client.kv().put("k", "1").wait().expect("a put").header.revision, 2);
    assert_eq!(
        [early, ready(&client, "k", from(1))].map(|mut watcher| text(&next_batch(&mut watcher).events)),
        ["k=1", "k=1"]
    );
    client.kv().compact_physically(2).wait().expect("a compaction");
    assert_eq!(
        refused(next_result(&mut client.kv().watch_with("k", &from(1)).expect("a watcher")), ApiCode::COMPACTED)
            .api_index(),
        Some(1)
    );
}

#[test]
fn a_watch_that_waits_does_not_hold_up_the_progress_of_another() {
    let store = Store::empty();
    let mut waiting = ready(&store.client, "k", from(store.base + 1000));
    let quiet = ready(&store.client, "q", WatchOptions::new().prefix(true));
    let revision = store.oracle.put("k", "too early");
    wait_until("the quiet watcher follows the store", || quiet.revision() == Some(revision));
    assert_eq!((waiting.revision(), waiting.next().timeout(ms(1)).wait().is_err()), (Some(store.base + 999), true));
}
