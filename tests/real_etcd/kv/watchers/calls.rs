//! Blocking calls, futures and callbacks on one watcher.

use std::sync::{Arc, mpsc};

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvWatch, Queue};
use etcd_test_support::wait_until;

use super::{ready, text};
use crate::kv::store::{Store, not_applied};

#[test]
fn an_ended_context_and_an_untaken_future_lose_no_batch() {
    let store = Store::empty();
    let watcher = ready(&store.client, "k", KvWatch { idle_timeout_ms: Some(0), ..KvWatch::default() });
    not_applied(watcher.next_within(10), ETCD_ERR_DEADLINE_EXCEEDED);
    not_applied(watcher.next_async(Some(&Context::with_timeout_ms(10))).finish_events(), ETCD_ERR_DEADLINE_EXCEEDED);
    drop(watcher.next_async(None));
    let cancelled = watcher.next_async(None);
    cancelled.cancel();
    let untaken = watcher.next_async(None);
    not_applied(cancelled.finish_events(), ETCD_ERR_CANCELED);
    store.oracle.put("k", "1");
    assert_eq!(untaken.wait(-1), ETCD_OK);
    drop(untaken);
    not_applied(watcher.next_within(0), ETCD_ERR_DEADLINE_EXCEEDED);
    assert_eq!(watcher.revision(), store.base);

    let first = watcher.next_async(None);
    assert_eq!(first.wait(-1), ETCD_OK);
    store.oracle.put("k", "2");
    let second = watcher.next_async(None);
    assert_eq!([first, second].map(|future| text(&future.finish_events().expect("a batch").events)), ["k=1", "k=2"]);
}

#[test]
fn a_callback_on_a_queue_gets_the_batches_and_excludes_other_readers() {
    let store = Store::with(&["k"]);
    let watcher = Arc::new(ready(&store.client, "k", KvWatch::default().with_state()));
    let (queue, (sender, received), inner) = (Queue::default(), mpsc::channel(), watcher.clone());
    let (started, told) = watcher.start(Some(&queue), move |batch| {
        let elsewhere = std::thread::scope(|scope| scope.spawn(|| inner.revision()).join().expect("no panic"));
        let blocking = inner.ready().expect_err("a callback must not block").status;
        sender.send((batch, [elsewhere, inner.revision()], blocking)).expect("a receiver");
    });
    started.expect("a start");
    watcher.ready().expect("it is no reader");
    not_applied(watcher.next_with(None), ETCD_ERR_BUSY);
    not_applied(watcher.start(None, drop).0, ETCD_ERR_BUSY);
    wait_until("the state arrives", || queue.poll(0, 0) >= 0 && told.called() > 0);
    let (batch, revisions, blocking) = received.recv().expect("a callback");
    assert_eq!(text(&batch.expect("a state").events), "k=old");
    assert_eq!((revisions, blocking), ([0, store.base + 1], ETCD_ERR_WOULD_DEADLOCK));

    store.oracle.put("k", "unseen");
    assert_eq!(watcher.stop(0), ETCD_OK);
    wait_until("the callback is dropped", || queue.poll(0, 0) >= 0 && told.dropped() == 1);
    assert_eq!((told.called(), watcher.revision()), (1, store.base + 1));
}

#[test]
fn the_watchers_of_both_apis_say_that_the_session_of_their_context_was_lost() {
    let store = Store::empty();
    let session = store.client.session(None, 1000).expect("a session");
    let context = session.context(None);
    let (native, of_keys) = (ready(&store.client, "k", KvWatch::default()), store.client.watch_key("/k"));
    store.oracle.revoke(session.lease());
    for failure in [native.next_with(Some(&context)).err(), of_keys.next_with(Some(&context)).err()] {
        let failure = failure.expect("no event");
        assert_eq!(failure.status, ETCD_ERR_LEASE_LOST);
        assert!(failure.message.contains("the lock or session of the context was lost"), "{failure:?}");
    }
}
