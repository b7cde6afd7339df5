//! The condition that a lock is still held in the store.

use super::operation::{Action, Operand, Operation, Relation};
use super::range::{KeyRange, Namespace, RangeEnd};
use crate::common::error::Result;
use crate::common::memory;

#[derive(Debug)]
pub struct Fence {
    /// Includes the lock's namespace, because the client that writes may have another.
    key: Vec<u8>,
    create_revision: i64,
    /// The lock's queue, if no entry in it may be older.
    queue: Option<KeyRange<'static>>,
}

impl Fence {
    pub fn new(namespace: &Namespace, key: &[u8], create_revision: i64) -> Result<Fence> {
        let key = memory::collect(namespace.prefix().iter().chain(key).copied(), "a key")?;
        Ok(Fence { key, create_revision, queue: None })
    }

    /// Also demands that the lock's entry is the oldest, for a lock whose predecessor a restore can bring back.
    pub fn first_in_queue(self) -> Result<Fence> {
        let prefix = self.key.iter().rposition(|byte| *byte == b'/').and_then(|slash| self.key.get(..=slash));
        let queue = KeyRange::new(prefix.unwrap_or(&self.key), RangeEnd::Prefix)?.try_to_owned()?;
        Ok(Fence { queue: Some(queue), ..self })
    }

    pub fn try_clone(&self) -> Result<Fence> {
        let queue = self.queue.as_ref().map(KeyRange::try_to_owned).transpose()?;
        Ok(Fence { key: memory::copy_bytes(&self.key, "a key")?, queue, ..*self })
    }

    pub fn comparisons(&self) -> Vec<Operation<'_>> {
        let mut all = vec![compare(&self.key, b"", Relation::Equal, self.create_revision)];
        let before = self.create_revision.saturating_sub(1);
        all.extend(self.queue.iter().map(|queue| compare(&queue.key, &queue.end, Relation::Greater, before)));
        all
    }
}

fn compare<'a>(key: &'a [u8], end: &'a [u8], relation: Relation, revision: i64) -> Operation<'a> {
    let range = KeyRange { key: key.into(), end: end.into() };
    Operation { action: Action::Compare(relation, Operand::Fence(revision)), range, value: b"" }
}

/// The options of a put or delete. The fence is apart, because it belongs to the call and not to the operation.
#[derive(Debug, Default)]
pub struct Fenced<T> {
    pub options: T,
    pub fence: Option<Fence>,
}
