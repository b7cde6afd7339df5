//! Writes that use neither the library nor the client's network: one thread on each member's machine.

use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::Context;
use etcd_test_checker::Seeded;
use etcd_test_checker::watches::{Entry, History};
use etcd_test_support::oracle::{Stored, V3Store};
use etcd_test_support::{EtcdServer, wait_for, wait_until};

const PAUSE: Duration = Duration::from_millis(50);
const BUSY_KEYS: [&str; 4] = ["a", "b", "c", "d"];
/// Its watcher mostly resumes from progress reports.
pub(super) const QUIET_KEY: &str = "quiet";
const UNWATCHED_KEY: &str = "/unwatched";

/// An acknowledged transaction.
pub(super) struct Write {
    pub(super) revision: i64,
    pub(super) at: Instant,
    /// None deletes the key.
    operations: Vec<(String, Option<String>)>,
}

pub(super) struct Writers<'a> {
    /// Where the history is read.
    member: &'a EtcdServer,
    /// It has no keys at the revision `start`.
    pub(super) prefix: String,
    pub(super) start: i64,
    acknowledged: Mutex<Vec<Write>>,
    /// What was read before it was compacted.
    saved: Mutex<History>,
}

impl<'a> Writers<'a> {
    pub(super) fn new(member: &'a EtcdServer) -> Self {
        let start = write_unwatched(&member.oracle().v3());
        let (acknowledged, saved) = Default::default();
        Writers { member, prefix: format!("/watched/{start}/"), start, acknowledged, saved }
    }

    pub(super) fn run(&self, member: &EtcdServer, mut random: Seeded, stop: &Context) {
        let store = member.oracle().v3();
        while stop.ended().is_none() {
            let (first, count) = (random.below(4) as usize, 1 + random.below(3) as usize);
            let keys = BUSY_KEYS.into_iter().cycle().skip(first).take(count);
            let keys = keys.chain((random.below(200) == 0).then_some(QUIET_KEY));
            let operations = keys.map(|key| (key, (random.below(3) > 0).then(|| random.below(1 << 32))));
            self.write(&store, operations);
            if random.below(8) == 0 {
                store.try_write(&[(UNWATCHED_KEY.into(), Some(String::new()))]);
            }
            thread::sleep(PAUSE);
        }
    }

    fn write(&self, store: &V3Store, operations: impl IntoIterator<Item = (&'a str, Option<u64>)>) -> Option<i64> {
        let in_full =
            |(key, value): (_, Option<u64>)| (format!("{}{key}", self.prefix), value.map(|it| it.to_string()));
        let operations: Vec<_> = operations.into_iter().map(in_full).collect();
        let revision = store.try_write(&operations)?;
        // Deletes alone may have changed nothing.
        if operations.iter().any(|(_, value)| value.is_some()) {
            self.acknowledged.lock().expect("no panic").push(Write { revision, at: Instant::now(), operations });
        }
        Some(revision)
    }

    /// Waits for so many more writes, and returns the revision of the last.
    pub(super) fn wait(&self, count: usize) -> i64 {
        let acknowledged = || self.acknowledged.lock().expect("no panic");
        let mut len = acknowledged().len();
        let wanted = len + count;
        while len < wanted {
            wait_until("another write", || acknowledged().len() > len);
            len = acknowledged().len();
        }
        acknowledged()[len - 1].revision
    }

    /// Makes a revision of which every reader gets an event.
    pub(super) fn write_for_all(&self) -> i64 {
        let store = self.member.oracle().v3();
        wait_for("a write for all readers", || {
            self.write(&store, [("marker", Some(0))])?;
            self.write(&store, [("marker", None), ("b", Some(0)), (QUIET_KEY, Some(0))])
        })
    }

    /// Compacts at a revision without deletes, because older etcds lose those (`server_faults.rs`).
    pub(super) fn compact(&self) {
        let oracle = self.member.oracle();
        let compacted = write_unwatched(&oracle.clone().v3());
        let mut changes = self.history().changes;
        changes.retain(|change| change.mod_revision <= compacted);
        let version = oracle.get("/version").json();
        let erases_deletes = matches!(version["etcdserver"].as_str(), Some("3.4.23" | "3.5.5"));
        *self.saved.lock().expect("no panic") = History { changes, compacted, erases_deletes };
        oracle.forget_before(compacted as u64);
    }

    fn history(&self) -> History {
        let mut history = self.saved.lock().expect("no panic").clone();
        let changes = self.member.oracle().v3().changes_after(self.start.max(history.compacted));
        history.changes.extend(changes.into_iter().map(entry).filter(|entry| entry.key.starts_with(&self.prefix)));
        history
    }

    /// The store's history, which must contain every acknowledged put.
    pub(super) fn finish(self) -> (History, Vec<Write>) {
        let (history, writes) = (self.history(), self.acknowledged.into_inner().expect("no panic"));
        for Write { revision, operations, .. } in &writes {
            for (key, value) in operations {
                let change =
                    history.changes.iter().find(|change| change.mod_revision == *revision && change.key == *key);
                let stored = change.filter(|change| change.version != 0).map(|change| &change.value);
                assert_eq!(stored, value.as_ref(), "etcd's history of {key} at {revision}");
            }
        }
        (history, writes)
    }
}

fn write_unwatched(store: &V3Store) -> i64 {
    wait_for("a write", || store.try_write(&[(UNWATCHED_KEY.into(), Some(String::new()))]))
}

fn entry(Stored { key, value, version, create_revision, mod_revision, .. }: Stored) -> Entry {
    let [key, value] = [key, value].map(|bytes| String::from_utf8(bytes).expect("text"));
    Entry { key, value, version, create_revision, mod_revision }
}
