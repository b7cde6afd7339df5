//! What a watcher with a state remembers of its keys, to notice after a reconnect that history has gone back.

use std::collections::VecDeque;

use super::reads::{History, newer_than};
use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::types::kv::events::Events;
use crate::types::kv::options::{Query, Sort, SortField};

/// How many deleted keys a `Summary` remembers. A missing earlier delete shows in the number of keys, unless another
/// difference cancels it out.
const MAX_DELETES: usize = 4;
const COMPARED_VALUE_LEN: usize = 64;

/// A cluster that is restored or rebuilt can have the same id, and a higher revision than before. Its keys at the
/// watcher's position then differ in one of four ways: the newest put is missing, a key is newer than that, a later
/// delete is missing, or their number differs.
#[derive(Default)]
pub struct Summary {
    /// None if the watcher does not see all changes, or has not seen the beginning.
    pub count: Option<i64>,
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
        let Some(found) = found else { return Ok(None) };
        let newest_put =
            found.root.entries.first().map(|put| KnownPut::of(put, &found.buffer, revision)).transpose()?;
        Ok(Some(Summary { count: Some(found.root.count), newest_put, deleted: VecDeque::new() }))
    }

    /// Changes nothing if there is no memory to copy a key.
    pub fn record(&mut self, events: &Events, is_filtered: bool) -> Result<()> {
        let puts = events.iter().filter(|event| !event.is_delete);
        let newest_put = puts.max_by_key(|put| put.entry.mod_revision).map(|put| {
            let seen_at = if events.is_state { events.revision } else { put.entry.mod_revision };
            KnownPut::of(put.entry, put.buffer, seen_at)
        });
        let newest_put = newest_put.transpose()?;
        if events.is_state {
            let count = (!is_filtered).then_some(events.len() as i64);
            *self = Summary { count, newest_put, deleted: VecDeque::new() };
            return Ok(());
        }
        let newest = newest_put.as_ref().or(self.newest_put.as_ref()).map_or(0, |put| put.mod_revision);
        let later = events.iter().rev().filter(|event| self.count.is_some() && event.entry.mod_revision > newest);
        let deleted = later.take(MAX_DELETES).map(|delete| memory::copy_bytes(delete.key(), "a key"));
        let deleted: Vec<Vec<u8>> = deleted.collect::<Result<_>>()?;

        if newest_put.is_some() {
            self.newest_put = newest_put;
            self.deleted.clear();
        }
        for key in deleted {
            self.deleted.truncate(MAX_DELETES - 1);
            self.deleted.push_front(key);
        }
        self.count_keys(events);
        Ok(())
    }

    fn count_keys(&mut self, events: &Events) {
        let Some(count) = &mut self.count else { return };
        for event in events.iter() {
            let is_new = !event.is_delete && event.entry.create_revision == event.entry.mod_revision;
            *count += i64::from(is_new) - i64::from(event.is_delete);
            if let Some(put) = self.newest_put.as_mut().filter(|put| event.entry.mod_revision > put.mod_revision) {
                put.is_deleted |= put.key == event.key();
            }
        }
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
    fn of(put: &Entry, buffer: &[u8], seen_at: i64) -> Result<KnownPut> {
        let key = memory::copy_bytes(put.key.of(buffer), "a key")?;
        let value = put.value.of(buffer);
        let value_start = value.get(..COMPARED_VALUE_LEN).unwrap_or(value).to_vec();
        Ok(KnownPut { key, value_start, mod_revision: put.mod_revision, seen_at, is_deleted: false })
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
