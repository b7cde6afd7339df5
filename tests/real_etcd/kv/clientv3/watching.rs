//! What the tests of watches share.

use etcd_client::kv::{Batch, Event, EventKind, WatchOptions, Watcher};
use etcd_client::{Client, ErrorKind, Result};
use etcd_test_clients::PATIENT;
use etcd_test_support::{Relay, wait_for};

use crate::kv::store::{Store, config_at};
use crate::kv::watchers::next_events;

/// A watcher whose watch etcd has.
pub(super) fn watch_with(client: &Client, key: &str, options: WatchOptions) -> Watcher {
    let watcher = client.kv().watch_with(key, &options).expect("a watcher");
    despite_outages(|| watcher.ready().wait()).expect("a watch");
    watcher
}

pub(super) fn watch_key(client: &Client, key: &str) -> Watcher {
    watch_with(client, key, WatchOptions::new())
}

pub(super) fn next(watcher: &mut Watcher) -> Result<Batch> {
    despite_outages(|| watcher.next().timeout(PATIENT).wait())
}

fn despite_outages<T>(mut call: impl FnMut() -> Result<T>) -> Result<T> {
    let is_outage = |result: &Result<T>| result.as_ref().is_err_and(|failure| failure.kind() == ErrorKind::Cluster);
    wait_for("the end of the outage", || Some(call()).filter(|result| !is_outage(result)))
}

/// A client whose connections the test can cut.
pub(super) fn behind_balancer(store: &Store) -> (Relay, Client) {
    let balancer = Relay::to(store.server.endpoint());
    let client = Client::new(config_at(balancer.endpoint())).expect("a client");
    (balancer, client)
}

/// Makes the changes, one revision each: `a=1 -a` is a put and a delete. Returns the last revision.
pub(super) fn write(store: &Store, changes: &str) -> i64 {
    changes.split(' ').fold(0, |_, change| match change.split_once('=') {
        Some((key, value)) => store.oracle.put(key, value),
        None => store.kv().delete(&change[1..]).wait().expect("a delete").header.revision,
    })
}

/// In the notation of [`write`].
pub(super) fn shown(events: &[Event]) -> String {
    let show = |Event { kind, kv, .. }: &Event| match kind {
        EventKind::Delete => format!("-{}", kv.key().escape_ascii()),
        EventKind::Put => format!("{}={}", kv.key().escape_ascii(), kv.value().escape_ascii()),
    };
    events.iter().map(show).collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub(super) fn assert_sees(watcher: &mut Watcher, changes: &str) {
    assert_eq!(shown(&next_events(watcher, changes.split(' ').count())), changes);
}

/// Makes the changes, which must be the watcher's next events.
#[track_caller]
pub(super) fn assert_follows(store: &Store, watcher: &mut Watcher, changes: &str) {
    write(store, changes);
    assert_sees(watcher, changes);
}
