//! The watchers of the v3 API.

mod batches;
mod calls;
mod history;
mod sizes;
mod start;

use etcd_client::kv::{Batch, Event, EventKind, WatchOptions, Watcher};
use etcd_client::{Client, Context, ErrorKind, Result};
use etcd_test_clients::PATIENT;
use etcd_test_support::wait_for;

/// A watcher that etcd has accepted.
pub(super) fn ready(client: &Client, key: &str, options: WatchOptions) -> Watcher {
    let watcher = client.kv().watch_with(key, &options).expect("a watcher");
    let answer =
        || Some(watcher.ready().wait()).filter(|result| !matches!(result, Err(it) if it.kind() == ErrorKind::Cluster));
    wait_for("an answer to the watch", answer).expect("an accepted watch");
    watcher
}

/// The next result within a minute that is not an outage.
pub(super) fn next_result(watcher: &mut Watcher) -> Result<Batch> {
    let context = Context::with_timeout(PATIENT);
    loop {
        match watcher.next().context(&context).wait() {
            Err(failure) if failure.kind() == ErrorKind::Cluster => {}
            result => return result,
        }
    }
}

#[track_caller]
pub(super) fn next_batch(watcher: &mut Watcher) -> Batch {
    let batch = next_result(watcher).expect("a batch");
    assert!(batch.is_state || !batch.events.is_empty(), "only a state can be empty");
    batch
}

/// The events of the next batches, until there are at least `count`.
#[track_caller]
pub(super) fn next_events(watcher: &mut Watcher, count: usize) -> Vec<Event> {
    let mut events = Vec::new();
    while events.len() < count {
        events.extend(next_batch(watcher).events);
    }
    events
}

/// `key=value` for a put and `-key` for a delete.
pub(super) fn text(events: &[Event]) -> String {
    let one = |Event { kind, kv, .. }: &Event| match kind {
        EventKind::Delete => format!("-{}", kv.key().escape_ascii()),
        EventKind::Put => format!("{}={}", kv.key().escape_ascii(), kv.value().escape_ascii()),
    };
    events.iter().map(one).collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub(super) fn assert_state(watcher: &mut Watcher, expected: &str) {
    let state = next_batch(watcher);
    assert_eq!((state.is_state, &*text(&state.events)), (true, expected));
}
