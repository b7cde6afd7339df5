//! The newest event that a stream has brought, by which `restore_check.rs` notices a restored cluster.

use std::sync::Weak;

use super::commits::Moment;
use crate::common::error::Result;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::types::kv::events::{Event, Events};

/// The bytes of the longest value that is compared. A longer one is not read, because that could time out on a slow link.
const MAX_COMPARED_VALUE_LEN: usize = 4096;

/// The newest event that the watchers of a stream have got, on it or on an earlier stream with the same history.
#[derive(Default)]
pub struct LastEvent {
    pub(super) change: Mutex<Change>,
    /// Locked during a check, so that the watchers share it.
    pub(super) last_check: tokio::sync::Mutex<Option<Check>>,
}

#[derive(Default)]
pub(super) struct Change {
    /// 0 if there has been none.
    pub revision: i64,
    /// As it is in the store, with any namespace.
    pub key: Vec<u8>,
    /// Empty for `Kind::Delete` and `Kind::LargePut`.
    pub value: Vec<u8>,
    pub kind: Kind,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    #[default]
    Put,
    LargePut,
    Delete,
}

pub(super) struct Check {
    /// Identifies the stream for which it was made.
    pub successor: Weak<LastEvent>,
    /// That of the event. A slow watcher can record a newer one after the stream has ended.
    pub revision: i64,
    pub ended_at: Moment,
    pub is_lost: Result<bool>,
}

impl LastEvent {
    pub fn record(&self, events: &Events, namespace: &[u8]) -> Result<()> {
        let Some(event) = events.iter().next_back().filter(|_| !events.is_state) else { return Ok(()) };
        let mut change = self.change.lock();
        if event.entry.mod_revision > change.revision {
            change.set(namespace, &event)?;
        }
        Ok(())
    }
}

impl Change {
    /// Reuses its buffers, because it runs for each batch. Changes nothing if there is no memory for the key.
    fn set(&mut self, namespace: &[u8], event: &Event<'_>) -> Result<()> {
        let growth = namespace.len().saturating_add(event.key().len()).saturating_sub(self.key.len());
        memory::reserve(&mut self.key, growth, "a key")?;
        self.revision = event.entry.mod_revision;
        self.kind = match event.is_delete {
            true => Kind::Delete,
            false if event.value().len() > MAX_COMPARED_VALUE_LEN => Kind::LargePut,
            false => Kind::Put,
        };
        self.key.clear();
        self.key.extend_from_slice(namespace);
        self.key.extend_from_slice(event.key());
        self.value.clear();
        if self.kind == Kind::Put {
            self.value.extend_from_slice(event.value());
        }
        Ok(())
    }

    pub fn try_clone(&self) -> Result<Change> {
        Ok(Change { key: memory::copy_bytes(&self.key, "a key")?, value: self.value.clone(), ..*self })
    }
}
