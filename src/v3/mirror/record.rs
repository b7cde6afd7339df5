//! A key-value in an allocation of its own, so that it does not keep its page or batch in memory.

use std::cell::Cell;
use std::sync::Arc;

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::memory::SmallAllocations;

const WHAT: &str = "a mirror";

thread_local! {
    /// Of all batches of all mirrors, because only their sum may be large.
    static ALLOCATIONS: Cell<SmallAllocations> = Cell::default();
}

/// Fails before the allocations of the mirrors use up the memory.
pub fn announce_allocation(bytes: usize) -> Result<()> {
    let mut allocations = ALLOCATIONS.get();
    let result = allocations.add(bytes, WHAT);
    ALLOCATIONS.set(allocations);
    result
}

#[derive(Clone)]
pub struct Record {
    /// The value, a NUL, the key, a NUL and four numbers. The value separates the key, which every search reads, from
    /// the reference count.
    bytes: Arc<[u8]>,
    key: Span,
}

impl Record {
    pub fn key(&self) -> &[u8] {
        self.key.of(&self.bytes)
    }

    pub fn value(&self) -> &[u8] {
        self.value_span().of(&self.bytes)
    }

    fn value_span(&self) -> Span {
        Span { start: 0, len: self.key.start - 1 }
    }

    /// The buffer to which `entry` refers.
    pub fn buffer(&self) -> &[u8] {
        self.bytes.get(..=self.key.end()).unwrap_or_default()
    }

    /// Like `buffer`, but keeps the record alive.
    pub fn share(&self) -> Bytes {
        Bytes::from_owner(self.bytes.clone())
    }

    pub fn entry(&self) -> Entry {
        let numbers = self.bytes.as_rchunks().1.last_chunk().copied().unwrap_or_default();
        let [version, create_revision, mod_revision, lease] = numbers.map(i64::from_ne_bytes);
        Entry { key: self.key, value: self.value_span(), version, create_revision, mod_revision, lease }
    }
}

/// Copies key-values into records, and fails before memory runs out.
#[derive(Default)]
pub struct Copier {
    scratch: Vec<u8>,
}

impl Copier {
    pub fn copy(&mut self, buffer: &[u8], entry: &Entry) -> Result<Record> {
        let numbers = [entry.version, entry.create_revision, entry.mod_revision, entry.lease].map(i64::to_ne_bytes);
        let pieces = [entry.value.of(buffer), b"\0", entry.key.of(buffer), b"\0", numbers.as_flattened()];
        let size = pieces.iter().map(|piece| piece.len()).sum();
        self.scratch.clear();
        memory::reserve(&mut self.scratch, size, WHAT)?;
        pieces.iter().for_each(|piece| self.scratch.extend_from_slice(piece));
        announce_allocation(size)?;
        memory::check_available(size, WHAT)?;
        let key = Span { start: entry.value.len + 1, len: entry.key.len };
        Ok(Record { bytes: self.scratch.as_slice().into(), key })
    }
}
