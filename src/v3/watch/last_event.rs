//! Notices a restored cluster that has passed the watchers' revisions, for watchers that have no state to compare.
//!
//! A restore keeps the beginning of the history. So if the newest event that a stream has brought is still there at its
//! revision, all earlier ones are too. One check therefore serves all watchers of that stream, also those without events.
//! Its reads are linearizable, so a member that lags waits. They need only the right to a key that the user has watched.

use std::sync::{Arc, Weak};

use super::commits::Moment;
use super::reads::History;
use crate::common::error::Result;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::types::kv::events::{Event, Events};
use crate::types::kv::options::{Front, Query};
use crate::types::kv::range::KeyRange;
use crate::v3::Api;
use crate::v3::refusal_code::RefusalCode;

/// The bytes of the longest value that is compared. A longer one is not read, because that could time out on a slow link.
const MAX_COMPARED_VALUE_LEN: usize = 4096;

/// The newest event that the watchers of a stream have got, on it or on an earlier stream with the same history.
#[derive(Default)]
pub struct LastEvent {
    change: Mutex<Change>,
    /// Locked during a check, so that the watchers share it.
    last_check: tokio::sync::Mutex<Option<Check>>,
}

#[derive(Default)]
struct Change {
    /// 0 if there has been none.
    revision: i64,
    /// As it is in the store, with any namespace.
    key: Vec<u8>,
    /// Empty for `Kind::Delete` and `Kind::LargePut`.
    value: Vec<u8>,
    kind: Kind,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum Kind {
    #[default]
    Put,
    LargePut,
    Delete,
}

struct Check {
    /// Identifies the stream for which it was made.
    successor: Weak<LastEvent>,
    /// That of the event. A slow watcher can record a newer one after the stream has ended.
    revision: i64,
    ended_at: Moment,
    is_lost: Result<bool>,
}

impl LastEvent {
    pub fn record(&self, events: &Events, history: &History) {
        let Some(event) = events.iter().next_back().filter(|_| !events.is_state) else { return };
        let mut change = self.change.lock();
        // Without memory, a restore goes unnoticed until the next event.
        if event.entry.mod_revision > change.revision && change.set(history.namespace().prefix(), &event).is_err() {
            *change = Change::default();
        }
    }

    /// Whether the cluster's history lacks the event. Returns false if a compaction hides the answer. An event that is
    /// not lost passes to `successor`, which belongs to the next stream.
    pub async fn is_lost(&self, api: &Api, successor: &Arc<LastEvent>) -> Result<bool> {
        let asked_at = Moment::now();
        let mut last_check = self.last_check.lock().await;
        let revision = self.change.lock().revision;
        if revision == 0 {
            return Ok(false);
        }
        if let Some(check) = &*last_check
            && check.successor.ptr_eq(&Arc::downgrade(successor))
            && check.revision == revision
            && (check.is_lost.is_ok() || check.ended_at > asked_at)
        {
            return check.is_lost.clone();
        }
        let is_lost = self.check(api, successor).await;
        let successor = Arc::downgrade(successor);
        *last_check = Some(Check { successor, revision, ended_at: Moment::now(), is_lost: is_lost.clone() });
        is_lost
    }

    async fn check(&self, api: &Api, successor: &LastEvent) -> Result<bool> {
        let change = self.change.lock().try_clone()?;
        let range = KeyRange::single(&change.key)?.try_to_owned()?;
        // That front has no namespace, and the key has its own already.
        let history = History { api: api.clone(), range, front: Front::Keys };
        match change.is_in(&history).await {
            Ok(Some(false)) => return Ok(true),
            Ok(Some(true) | None) => {}
            Err(error) if RefusalCode::FutureRevision.is_in(&error) => return Ok(true),
            Err(error) => return Err(error),
        }
        let mut newest = successor.change.lock();
        if change.revision > newest.revision {
            *newest = change;
        }
        Ok(false)
    }
}

impl Change {
    /// Reuses its buffers, because it runs for each batch.
    fn set(&mut self, namespace: &[u8], event: &Event<'_>) -> Result<()> {
        self.revision = event.entry.mod_revision;
        self.kind = match event.is_delete {
            true => Kind::Delete,
            false if event.value().len() > MAX_COMPARED_VALUE_LEN => Kind::LargePut,
            false => Kind::Put,
        };
        self.key.clear();
        memory::reserve(&mut self.key, namespace.len().saturating_add(event.key().len()), "a key")?;
        self.key.extend_from_slice(namespace);
        self.key.extend_from_slice(event.key());
        self.value.clear();
        if self.kind == Kind::Put {
            self.value.extend_from_slice(event.value());
        }
        Ok(())
    }

    fn try_clone(&self) -> Result<Change> {
        Ok(Change { key: memory::copy_bytes(&self.key, "a key")?, value: self.value.clone(), ..*self })
    }

    /// Returns None if its revision has been compacted.
    async fn is_in(&self, history: &History) -> Result<Option<bool>> {
        let query = Query { revision: self.revision, keys_only: self.kind != Kind::Put, ..Query::default() };
        let Some(after) = history.get_range(query).await? else { return Ok(None) };
        if let Some(entry) = after.root.entries.first() {
            // One transaction can delete a range and put a key of it again, which a filter hides.
            let has_value = self.kind != Kind::Put || entry.value.of(&after.buffer) == self.value;
            return Ok(Some(entry.mod_revision == self.revision && has_value));
        }
        if self.kind != Kind::Delete {
            return Ok(Some(false));
        }
        let before = history.get_range(Query { revision: self.revision - 1, ..query }).await?;
        Ok(before.map(|before| !before.root.entries.is_empty()))
    }
}
