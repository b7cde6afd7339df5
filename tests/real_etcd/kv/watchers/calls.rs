//! Blocking calls and futures on one watcher.

use std::time::Duration;

use etcd_client::kv::WatchOptions;
use etcd_client::{Context, ErrorKind};
use etcd_test_clients::ms;
use etcd_test_support::wait_until;

use super::{ready, text};
use crate::kv::store::{Store, not_applied};

#[test]
fn an_ended_context_and_an_untaken_future_lose_no_batch() {
    let store = Store::empty();
    let mut watcher = ready(&store.client, "k", WatchOptions::new().idle_timeout(Duration::ZERO));
    not_applied(watcher.next().timeout(ms(10)).wait(), ErrorKind::DeadlineExceeded);
    not_applied(watcher.next().timeout(ms(10)).start().wait(), ErrorKind::DeadlineExceeded);
    drop(watcher.next().start());
    let context = Context::new();
    let cancelled = watcher.next().context(&context).start();
    context.cancel();
    wait_until("the cancelled call ends", || cancelled.is_ready());
    let untaken = watcher.next().start();
    not_applied(cancelled.wait(), ErrorKind::Canceled);
    store.oracle.put("k", "1");
    wait_until("the batch arrives", || untaken.is_ready());
    drop(untaken);
    not_applied(watcher.next().timeout(Duration::ZERO).wait(), ErrorKind::DeadlineExceeded);
    assert_eq!(watcher.revision(), Some(store.base));

    let first = watcher.next().start();
    wait_until("the batch arrives", || first.is_ready());
    store.oracle.put("k", "2");
    let second = watcher.next().start();
    assert_eq!([first, second].map(|future| text(&future.wait().expect("a batch").events)), ["k=1", "k=2"]);
}

#[test]
fn the_watchers_of_both_apis_say_that_the_session_of_their_context_was_lost() {
    let store = Store::empty();
    let session = store.client.session(Duration::from_secs(1)).wait().expect("a session");
    let context = session.context();
    let mut native = ready(&store.client, "k", WatchOptions::new());
    let mut of_keys = store.client.keys().watch("/k").expect("a watcher");
    store.oracle.revoke(session.lease());
    for failure in [native.next().context(&context).wait().err(), of_keys.next().context(&context).wait().err()] {
        let failure = failure.expect("no event");
        assert_eq!(failure.kind(), ErrorKind::LeaseLost);
        assert!(failure.to_string().contains("the lock or session of the context was lost"), "{failure:?}");
    }
}
