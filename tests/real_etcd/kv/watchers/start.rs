//! A watch from an inclusive revision.

use etcd_test_harness::KvWatch;
use etcd_test_harness::capi::refusal_codes::ETCD_API_COMPACTED;
use etcd_test_support::wait_until;

use super::{ready, text};
use crate::kv::store::{Store, config, invalid, refused, v3_only};

fn from(revision: i64) -> KvWatch<'static> {
    KvWatch { start_revision: Some(revision), ..KvWatch::prefix() }
}

#[test]
fn a_past_a_next_and_a_future_revision_are_the_first_to_come() {
    let store = Store::with(&["k1", "k2"]);
    let watchers = [2, 3, 5].map(|step| ready(&store.client, "k", from(store.base + step)));
    (3..=5).for_each(|key| _ = store.oracle.put(format!("k{key}"), "new"));
    let firsts = watchers.each_ref().map(|watcher| text(&watcher.batch().events[..1]));
    assert_eq!(firsts, ["k2=old", "k3=new", "k5=new"]);
    invalid(store.kv().watch("k", &from(0)), "_set_start_revision");
    invalid(store.kv().watch("k", &from(1).after(1)), "_set_start_revision");
}

#[test]
fn revision_1_is_the_whole_history_and_notices_a_compaction_at_2() {
    let server = v3_only().start();
    let client = config(&server).build();
    let early = ready(&client, "k", from(1));
    assert_eq!(client.kv().put("k", "1").expect("a put").revision, 2);
    assert_eq!([early, ready(&client, "k", from(1))].map(|watcher| text(&watcher.batch().events)), ["k=1", "k=1"]);
    client.kv().compact(2, true).expect("a compaction");
    assert_eq!(refused(client.kv().watch("k", &from(1)).expect("a watcher").result(), ETCD_API_COMPACTED).api_index, 1);
}

#[test]
fn a_watch_that_waits_does_not_hold_up_the_progress_of_another() {
    let store = Store::empty();
    let (waiting, quiet) =
        (ready(&store.client, "k", from(store.base + 1000)), ready(&store.client, "q", KvWatch::prefix()));
    let revision = store.oracle.put("k", "too early");
    wait_until("the quiet watcher follows the store", || quiet.revision() == revision);
    assert_eq!((waiting.revision(), waiting.next_within(1).is_err()), (store.base + 999, true));
}
