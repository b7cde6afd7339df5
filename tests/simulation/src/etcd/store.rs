//! The keys at every revision. A compaction only hides history, so that the checks can still see all of it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use bytes::Bytes;

use super::messages::KeyValue;

/// As in a request: an empty end means one key, and a zero byte means no end.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KeyRange {
    pub key: Bytes,
    pub end: Bytes,
}

impl KeyRange {
    pub(super) fn new(key: &Bytes, end: &Bytes) -> KeyRange {
        KeyRange { key: key.clone(), end: end.clone() }
    }

    pub fn single(key: impl AsRef<[u8]>) -> KeyRange {
        KeyRange { key: Bytes::copy_from_slice(key.as_ref()), end: Bytes::new() }
    }

    /// For a prefix of text.
    pub fn prefix(prefix: &str) -> KeyRange {
        let end = prefix.as_bytes().split_last().map_or(vec![0], |(last, start)| [start, &[last + 1]].concat());
        KeyRange { end: end.into(), ..KeyRange::single(prefix) }
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        match &*self.end {
            [] => key == self.key,
            [0] => key >= &*self.key,
            end => key >= &*self.key && key < end,
        }
    }
}

pub struct Store {
    pub revision: i64,
    /// The revision of the last compaction, or 0.
    pub compacted: i64,
    /// In the order in which they were made. A delete has the version 0.
    changes: Vec<KeyValue>,
    /// The positions of each key's changes.
    keys: BTreeMap<Bytes, Vec<usize>>,
    /// The keys that each lease has ever had.
    leased: BTreeMap<i64, BTreeSet<Bytes>>,
}

impl Default for Store {
    fn default() -> Store {
        Store { revision: 1, compacted: 0, changes: Vec::new(), keys: BTreeMap::new(), leased: BTreeMap::new() }
    }
}

impl Store {
    /// The keys of a range as they were at a revision, in their order.
    pub fn range<'a>(&'a self, range: &'a KeyRange, revision: i64) -> impl Iterator<Item = &'a KeyValue> {
        let from_start = self.keys.range::<[u8], _>((Bound::Included(&*range.key), Bound::Unbounded));
        from_start.take_while(|(key, _)| range.contains(key)).filter_map(move |(_, changes)| self.at(changes, revision))
    }

    pub fn get(&self, key: &[u8], revision: i64) -> Option<&KeyValue> {
        self.at(self.keys.get(key)?, revision)
    }

    pub(super) fn keys_of_lease(&self, id: i64) -> impl Iterator<Item = &KeyValue> {
        let candidates = self.leased.get(&id).into_iter().flatten();
        candidates.filter_map(|key| self.get(key, self.revision)).filter(move |stored| stored.lease == id)
    }

    fn at(&self, positions: &[usize], revision: i64) -> Option<&KeyValue> {
        let count = positions.partition_point(|position| self.changes[*position].mod_revision <= revision);
        positions[..count].last().map(|position| &self.changes[*position]).filter(|change| change.version != 0)
    }

    /// The changes after one revision, up to and including another.
    pub fn changes(&self, after: i64, through: i64) -> &[KeyValue] {
        let count = |revision| self.changes.partition_point(|change| change.mod_revision <= revision);
        &self.changes[count(after)..count(through.max(after))]
    }

    pub fn all_changes(&self) -> &[KeyValue] {
        &self.changes
    }

    /// The size of all changes, as a watcher would get them.
    pub fn history_bytes(&self) -> u64 {
        self.changes.iter().map(|change| prost::Message::encoded_len(change) as u64).sum()
    }

    /// The revision that a command in progress sees: the next one, once it has changed something.
    pub(super) fn visible_revision(&self) -> i64 {
        self.changes.last().map_or(self.revision, |last| last.mod_revision)
    }

    pub(super) fn put(&mut self, key: Bytes, value: Bytes, lease: i64) {
        let mod_revision = self.revision + 1;
        let old = self.get(&key, mod_revision);
        let (version, create_revision) = old.map_or((1, mod_revision), |old| (old.version + 1, old.create_revision));
        if lease != 0 {
            self.leased.entry(lease).or_default().insert(key.clone());
        }
        self.add(KeyValue { key, create_revision, mod_revision, version, value, lease });
    }

    pub(super) fn delete(&mut self, key: Bytes) {
        self.add(KeyValue { key, mod_revision: self.revision + 1, ..KeyValue::default() });
    }

    fn add(&mut self, change: KeyValue) {
        self.keys.entry(change.key.clone()).or_default().push(self.changes.len());
        self.changes.push(change);
    }

    /// All changes of one command share a revision: `End` in `mvcc/kvstore_txn.go`.
    pub(super) fn end_command(&mut self) {
        self.revision = self.visible_revision();
    }
}
