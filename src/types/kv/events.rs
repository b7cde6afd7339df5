//! A batch of a watcher on v3: the messages that the server sent, and tables of positions in them.

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;

/// Names the allocation in out-of-memory errors.
pub const EVENTS: &str = "the events of a watch";

/// A whole state, or all changes of one or more revisions.
#[derive(Default)]
pub struct Events {
    pub is_state: bool,
    pub revision: i64,
    pub chunks: Vec<Chunk>,
}

/// The events of one message.
#[derive(Default)]
pub struct Chunk {
    pub buffer: Bytes,
    pub entries: Vec<Entry>,
    /// Whether each entry is a delete. Empty if none is.
    pub deletes: Vec<bool>,
    /// The previous key-value of each entry, with an empty key where there is none. Empty if no entry has one.
    pub previous: Vec<Entry>,
}

#[derive(Clone, Copy)]
pub struct Event<'a> {
    pub buffer: &'a Bytes,
    pub entry: &'a Entry,
    pub previous: Option<&'a Entry>,
    pub is_delete: bool,
}

impl Events {
    pub fn len(&self) -> usize {
        self.chunks.iter().map(|chunk| chunk.entries.len()).sum()
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = Event<'_>> {
        self.chunks.iter().flat_map(Chunk::iter)
    }

    /// Its size in memory.
    pub fn weight(&self) -> usize {
        self.chunks.iter().map(Chunk::weight).sum()
    }
}

impl Chunk {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = Event<'_>> {
        self.entries.iter().enumerate().map(|(index, entry)| {
            let previous = self.previous.get(index).filter(|previous| previous.key.len > 0);
            Event { buffer: &self.buffer, entry, previous, is_delete: self.is_delete(index) }
        })
    }

    pub fn is_delete(&self, index: usize) -> bool {
        self.deletes.get(index) == Some(&true)
    }

    /// The revisions of the first and the last event.
    pub fn revisions(&self) -> Option<(i64, i64)> {
        Some((self.entries.first()?.mod_revision, self.entries.last()?.mod_revision))
    }

    /// Its size in memory.
    pub fn weight(&self) -> usize {
        /// The chunk itself, its place in a queue, and the allocator's bookkeeping.
        const OVERHEAD: usize = 320;
        OVERHEAD + self.buffer.len() + (self.entries.capacity() + self.previous.capacity()) * size_of::<Entry>()
    }

    /// Removes and returns the events from this index on.
    pub fn split_off(&mut self, index: usize) -> Result<Chunk> {
        fn split<T>(table: &mut Vec<T>, index: usize) -> Result<Vec<T>> {
            memory::collect(table.drain(index.min(table.len())..), EVENTS)
        }
        Ok(Chunk {
            buffer: self.buffer.clone(),
            entries: split(&mut self.entries, index)?,
            deletes: split(&mut self.deletes, index)?,
            previous: split(&mut self.previous, index)?,
        })
    }
}

impl<'a> Event<'a> {
    pub fn key(&self) -> &'a [u8] {
        self.entry.key.of(self.buffer)
    }

    pub fn value(&self) -> &'a [u8] {
        self.entry.value.of(self.buffer)
    }
}
