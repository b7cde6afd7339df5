//! What a watcher with a state remembers of its keys, to notice after a reconnect that history has gone back.
//!
//! A cluster that is restored or rebuilt can have the same id, and a higher revision than before. Its keys at the
//! watcher's position then differ in one of four ways: the newest put is missing, a key is newer than that, a later
//! delete is missing, or their number is another.

use std::collections::VecDeque;

use super::history::{History, newer_than};
use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::types::kv::events::Events;
use crate::types::kv::options::{Query, Sort, SortField};

/// An earlier delete that is missing shows in the number of keys, unless another has made up for it.
const MAX_DELETES: usize = 4;
const COMPARED_VALUE_LEN: usize = 64;

#[derive(Default)]
pub struct Summary {
    /// None if the watcher does not see all changes, or has not seen the beginning.
    count: Option<i64>,
    newest_put: Option<KnownPut>,
    /// The last keys that were deleted since that put.
    deleted: VecDeque<Vec<u8>>,
}

struct KnownPut {
    key: Vec<u8>,
    value_start: Vec<u8>,
    mod_revision: i64,
    /// A revision at which the key had this value.
    seen_at: i64,
    is_deleted: bool,
}

#[derive(PartialEq, Eq)]
pub enum Comparison {
    Same,
    Different,
    /// The revision has been compacted.
    Impossible,
    /// The summary knows too little.
    Undecided,
}

impl Summary {
    /// For a watcher that resumes at `revision` without a state.
    pub async fn read(history: &History, revision: i64) -> Result<Option<Summary>> {
        let sort = Some(Sort { field: SortField::ModRevision, descending: true });
        let found = history.get_range(Query { revision, sort, limit: 1, ..Query::default() }).await?;
        Ok(found.and_then(|found| {
            let newest_put = match found.root.entries.first() {
                Some(entry) => Some(KnownPut::of(entry, &found.buffer, revision)?),
                None => None,
            };
            Some(Summary { count: Some(found.root.count), newest_put, deleted: VecDeque::new() })
        }))
    }

    pub fn count(&self) -> Option<i64> {
        self.count
    }

    /// Without memory for a key, it forgets what it knew.
    pub fn record(&mut self, events: &Events, is_filtered: bool) {
        if events.is_state {
            *self = Summary { count: (!is_filtered).then_some(events.len() as i64), ..Summary::default() };
        }
        if self.try_record(events).is_none() {
            *self = Summary::default();
        }
    }

    fn try_record(&mut self, events: &Events) -> Option<()> {
        let puts = events.iter().filter(|event| !event.is_delete);
        if let Some(put) = puts.max_by_key(|put| put.entry.mod_revision) {
            let seen_at = if events.is_state { events.revision } else { put.entry.mod_revision };
            self.newest_put = Some(KnownPut::of(put.entry, put.buffer, seen_at)?);
            self.deleted.clear();
        }
        let Some(count) = self.count.as_mut().filter(|_| !events.is_state) else { return Some(()) };
        for event in events.iter() {
            let is_new = !event.is_delete && event.entry.create_revision == event.entry.mod_revision;
            *count += i64::from(is_new) - i64::from(event.is_delete);
            if let Some(put) = self.newest_put.as_mut().filter(|put| event.entry.mod_revision > put.mod_revision) {
                put.is_deleted |= put.key == event.key();
            }
        }
        let newest = self.newest_put.as_ref().map_or(0, |put| put.mod_revision);
        for delete in events.iter().rev().filter(|event| event.entry.mod_revision > newest).take(MAX_DELETES) {
            self.deleted.truncate(MAX_DELETES - 1);
            self.deleted.push_front(memory::copy_bytes(delete.key(), "a key").ok()?);
        }
        Some(())
    }

    /// Compares it with the cluster's keys at `revision`.
    pub async fn compare(&self, history: &History, revision: i64) -> Result<Comparison> {
        let newest = self.newest_put.as_ref().map_or(0, |put| put.mod_revision);
        if let Some(count) = self.count {
            let found = history.get_range(newer_than(newest, revision)).await?;
            let Some(found) = found else { return Ok(Comparison::Impossible) };
            if found.root.count != count || found.root.entries.iter().any(|entry| entry.mod_revision > newest) {
                return Ok(Comparison::Different);
            }
        }
        if let Some(put) = &self.newest_put {
            // The later revision is less likely to be compacted.
            let seen_at = if self.count.is_some() && !put.is_deleted { revision } else { put.seen_at };
            if put.is_missing(history, seen_at).await? {
                return Ok(Comparison::Different);
            }
        }
        for key in &self.deleted {
            let found = history.get_key(key, Query { revision, count_only: true, ..Query::default() }).await?;
            if found.is_some_and(|found| found.root.count > 0) {
                return Ok(Comparison::Different);
            }
        }
        Ok(if self.count.is_some() { Comparison::Same } else { Comparison::Undecided })
    }
}

impl KnownPut {
    fn of(put: &Entry, buffer: &[u8], seen_at: i64) -> Option<KnownPut> {
        let (key, value) = (memory::copy_bytes(put.key.of(buffer), "a key").ok()?, put.value.of(buffer));
        let value_start = value.get(..COMPARED_VALUE_LEN).unwrap_or(value).to_vec();
        Some(KnownPut { key, value_start, mod_revision: put.mod_revision, seen_at, is_deleted: false })
    }

    /// Returns false if the history is too short to tell.
    async fn is_missing(&self, history: &History, revision: i64) -> Result<bool> {
        let found = history.get_key(&self.key, Query { revision, ..Query::default() }).await?;
        Ok(found.filter(|found| found.root.revision >= revision).is_some_and(|found| {
            !found.root.entries.iter().any(|entry| {
                entry.mod_revision == self.mod_revision && entry.value.of(&found.buffer).starts_with(&self.value_start)
            })
        }))
    }
}
