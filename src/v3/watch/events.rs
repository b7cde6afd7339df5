//! Turns the messages of a watch into batches of whole revisions, none of them twice. As in `v3/kv/decode.rs`, keys and
//! values stay in the received buffer.

use bytes::Bytes;

use crate::common::error::Error;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::types::kv::events::{Chunk, EVENTS, Events};
use crate::v3::kv::decode::{into_mutable, invalid_field, malformed, read_entry, read_previous, terminate_entry};
use crate::v3::wire::decode::DecodeError;
use crate::v3::wire::reader::Field::{Delimited, Number};
use crate::v3::wire::reader::Reader;

/// The fields of a `WatchResponse` besides its events.
#[derive(Debug, Default, Clone, Copy)]
pub struct Envelope {
    pub watch_id: i64,
    pub cluster_id: u64,
    /// The store's revision when the member collected the events.
    pub revision: i64,
    /// Whether the next message of this watch continues the response.
    pub is_fragment: bool,
    pub event_count: usize,
}

impl Envelope {
    /// Returns None if the message has no events, creates or cancels a watch, or is malformed.
    pub fn of_events(message: &[u8]) -> Option<Envelope> {
        let (mut reader, mut envelope) = (Reader::new(message)?, Envelope::default());
        while !reader.is_empty() {
            match reader.field()? {
                (1, Delimited(header)) => envelope.read_header(header)?,
                (2, Number(id)) => envelope.watch_id = id,
                (3 | 4, Number(0)) => {}
                (7, Number(fragment)) => envelope.is_fragment = fragment != 0,
                (11, Delimited(_)) => envelope.event_count += 1,
                (1..=4 | 7 | 11, _) => return None,
                _ => {}
            }
        }
        (envelope.event_count > 0).then_some(envelope)
    }

    fn read_header(&mut self, mut header: Reader<'_>) -> Option<()> {
        while !header.is_empty() {
            match header.field()? {
                (1, Number(id)) => self.cluster_id = id.cast_unsigned(),
                (3, Number(revision)) => self.revision = revision,
                _ => {}
            }
        }
        Some(())
    }
}

pub struct EventDecoder<'a> {
    /// Every key must begin with it, and is returned without it.
    pub namespace: &'a [u8],
    /// Some versions of etcd also send the previous key-values that only another watch has asked for.
    pub prev_kv: bool,
    /// Events up to this revision are dropped.
    pub after_revision: i64,
    /// The request has these filters too, but kine ignores them.
    pub skip_puts: bool,
    pub skip_deletes: bool,
}

impl EventDecoder<'_> {
    /// Decodes a message of `count` events. In the result, revisions never fall.
    pub fn decode(&self, message: Bytes, count: usize) -> Result<Chunk, DecodeError> {
        let entries = memory::vec_with_capacity(count, EVENTS).map_err(DecodeError::Failed)?;
        let mut chunk = Chunk { entries, ..Chunk::default() };
        let mut reader = Reader::new(&message).ok_or(DecodeError::TooLarge)?;
        while !reader.is_empty() {
            if let (11, Delimited(event)) = reader.field().ok_or_else(invalid_field)? {
                self.add_event(event, &mut chunk)?;
            }
        }
        let mut buffer = into_mutable(message)?;
        for entry in chunk.entries.iter_mut().chain(&mut chunk.previous).filter(|entry| entry.key.len > 0) {
            terminate_entry(entry, &mut buffer);
        }
        Ok(Chunk { buffer: buffer.freeze(), ..chunk })
    }

    fn add_event(&self, mut reader: Reader<'_>, chunk: &mut Chunk) -> Result<(), DecodeError> {
        let (mut is_delete, mut entry, mut previous) = (false, Entry::default(), Entry::default());
        while !reader.is_empty() {
            match reader.field().ok_or_else(invalid_field)? {
                (1, Number(kind @ (0 | 1))) => is_delete = kind == 1,
                (1, Number(_)) => return Err(malformed("an event is neither a put nor a delete")),
                (2, Delimited(field)) => entry = read_entry(field, self.namespace)?,
                (3, Delimited(field)) if self.prev_kv => previous = read_previous(field, self.namespace, &entry)?,
                (1 | 2, _) => return Err(invalid_field()),
                _ => {}
            }
        }
        if entry.mod_revision <= 0 {
            return Err(malformed("an event has no revision"));
        }
        let is_skipped = if is_delete { self.skip_deletes } else { self.skip_puts };
        if is_skipped || entry.mod_revision <= self.after_revision {
            return Ok(());
        }
        if chunk.entries.last().is_some_and(|last| last.mod_revision > entry.mod_revision) {
            return Err(malformed("its events are not in the order of their revisions"));
        }
        let (index, capacity) = (chunk.entries.len(), chunk.entries.capacity());
        push_sparse(&mut chunk.deletes, is_delete, index, capacity)?;
        push_sparse(&mut chunk.previous, previous, index, capacity)?;
        chunk.entries.push(entry);
        Ok(())
    }
}

/// Adds the row at `index` to a table that stays empty as long as all rows have the default value.
fn push_sparse<T: Copy + Default + Eq>(
    table: &mut Vec<T>,
    row: T,
    index: usize,
    capacity: usize,
) -> Result<(), DecodeError> {
    if table.is_empty() {
        if row == T::default() {
            return Ok(());
        }
        *table = memory::vec_with_capacity(capacity, EVENTS).map_err(DecodeError::Failed)?;
        table.resize(index, T::default());
    }
    table.push(row);
    Ok(())
}

/// Joins fragments, between which etcd may split a revision.
#[derive(Default)]
pub struct Assembler {
    /// The events up to this revision have been passed on. A member that lags or has received a snapshot may send them
    /// again.
    complete: i64,
    /// The events of the one revision that the next fragment may continue, and their size in memory.
    unfinished: Vec<Chunk>,
    unfinished_weight: usize,
}

impl Assembler {
    pub fn after(revision: i64) -> Assembler {
        Assembler { complete: revision, ..Assembler::default() }
    }

    pub fn complete(&self) -> i64 {
        self.complete
    }

    pub fn unfinished_weight(&self) -> usize {
        self.unfinished_weight
    }

    /// Takes the events after `complete` of one message, and returns the revisions that they complete.
    pub fn add(&mut self, mut chunk: Chunk, is_fragment: bool) -> Result<Option<Events>, Error> {
        if !is_fragment {
            self.push(chunk)?;
            return Ok(self.finish());
        }
        reach(Branch::WatchHasFragments);
        let Some((_, last)) = chunk.revisions() else { return Ok(None) };
        let mut batch = None;
        if self.unfinished_revision() != Some(last) {
            let start = chunk.entries.partition_point(|entry| entry.mod_revision < last);
            let tail = chunk.split_off(start)?;
            self.push(std::mem::replace(&mut chunk, tail))?;
            batch = self.finish();
            self.complete = last - 1;
        }
        self.push(chunk)?;
        Ok(batch)
    }

    fn finish(&mut self) -> Option<Events> {
        self.complete = self.unfinished_revision()?;
        self.unfinished_weight = 0;
        Some(Events { is_state: false, revision: self.complete, chunks: std::mem::take(&mut self.unfinished) })
    }

    fn unfinished_revision(&self) -> Option<i64> {
        Some(self.unfinished.last()?.revisions()?.1)
    }

    fn push(&mut self, chunk: Chunk) -> Result<(), Error> {
        if chunk.entries.is_empty() {
            return Ok(());
        }
        match self.unfinished.len() {
            // Most batches have one chunk.
            0 => self.unfinished.reserve_exact(1),
            _ => memory::reserve(&mut self.unfinished, 1, EVENTS)?,
        }
        self.unfinished_weight = self.unfinished_weight.saturating_add(chunk.weight());
        self.unfinished.push(chunk);
        Ok(())
    }
}
