//! Watches that chance would rarely make.

use etcd_test_simulation::etcd::messages::request_op::Request;
use etcd_test_simulation::etcd::messages::*;

use super::assert_watches_alike;
use super::stream::Watches;
use crate::wire::Wire;

fn all_from(start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest { key: "a".into(), range_end: "z".into(), start_revision, ..Default::default() }
}

#[test]
fn large_batches_come_in_fragments_to_those_who_ask() {
    assert_watches_alike(|server| {
        let wire = Wire::connect(server);
        for (key, kib) in [("a", 700), ("b", 700), ("c", 700), ("a", 1400), ("b", 1), ("c", 900)] {
            wire.put(key, vec![b'v'; kib << 10], 0);
        }
        let mut watches = Watches::open(&wire);
        for (fragment, prev_kv) in [(true, false), (true, true), (false, false)] {
            watches.create(WatchCreateRequest { fragment, prev_kv, ..all_from(1) });
        }
        watches.settle();
        // One revision, which is large only with its previous values.
        let all = DeleteRangeRequest { key: "a".into(), range_end: "z".into(), prev_kv: false };
        wire.compare::<DeleteRangeResponse>("KV/DeleteRange", &all);
        assert!(watches.settle().iter().any(|response| response.fragment));
    });
}

#[test]
fn a_long_history_comes_in_batches_of_a_thousand_revisions() {
    assert_watches_alike(|server| {
        let wire = Wire::connect(server);
        let first = wire.put("b", "", 0);
        // At once, so that etcd can write many with one sync. They are all the same, so their order does not matter.
        let put = PutRequest { key: "a".into(), ..PutRequest::default() };
        for _ in 0..11 {
            let calls: Vec<_> = (0..100).map(|_| wire.begin("KV/Put", &put)).collect();
            calls.into_iter().for_each(|mut call| drop(call.receive::<PutResponse>().expect("a put")));
        }
        let last = wire.put("b", "", 0);
        let mut watches = Watches::open(&wire);
        [first, last - 1000, last - 999].into_iter().for_each(|start| watches.create(all_from(start)));
        // Only the revisions with the watch's keys count, but they count before its filters.
        watches.create(WatchCreateRequest { key: "b".into(), start_revision: first, ..Default::default() });
        watches.create(WatchCreateRequest { filters: vec![0], ..all_from(first) });
        assert!(watches.settle().iter().any(|response| response.events.len() == 1000));
    });
}

#[test]
fn progress_without_a_watch_and_with_a_future_or_a_compacted_one() {
    assert_watches_alike(|server| {
        let wire = Wire::connect(server);
        wire.put("a", "1", 0);
        wire.compact(wire.put("a", "2", 0));
        let mut watches = Watches::open(&wire);
        let ask = |watches: &mut Watches| {
            watches.settle();
            watches.ask_for_progress();
            watches.settle();
        };
        ask(&mut watches);
        watches.create(all_from(0));
        ask(&mut watches);
        for start_revision in [1000, 1] {
            watches.create(WatchCreateRequest { watch_id: 5, ..all_from(start_revision) });
            ask(&mut watches);
            watches.cancel(5);
            ask(&mut watches);
        }
        // On both sides of the revision at which a watch ceases to be a future one. `ask` first adds one revision.
        for ahead in [1, 2] {
            watches.create(all_from(watches.revision + ahead));
            ask(&mut watches);
        }
    });
}

#[test]
fn a_watch_that_starts_at_a_compaction_with_a_delete() {
    assert_watches_alike(|server| {
        let wire = Wire::connect(server);
        wire.put("a", "1", 0);
        let revision = wire.put("b", "1", 0) + 1;
        let delete = Request::RequestDeleteRange(DeleteRangeRequest { key: "a".into(), ..Default::default() });
        let put = Request::RequestPut(PutRequest { key: "b".into(), ..Default::default() });
        let success = [delete, put].map(|request| RequestOp { request: Some(request) }).to_vec();
        wire.compare::<TxnResponse>("KV/Txn", &TxnRequest { success, ..TxnRequest::default() });
        wire.put("b", "3", 0);
        wire.compact(revision);
        let mut watches = Watches::open(&wire);
        for start in revision - 1..=revision + 1 {
            watches.create(WatchCreateRequest { prev_kv: true, ..all_from(start) });
        }
        watches.settle();
    });
}
