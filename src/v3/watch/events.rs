//! Decodes the events of a watch. As in `v3/kv/decode.rs`, keys and values stay in the received buffer.

use bytes::Bytes;

use crate::common::key_value::Entry;
use crate::common::memory;
use crate::types::kv::events::{Chunk, EVENTS};
use crate::v3::decode::DecodeError;
use crate::v3::kv::decode::{into_mutable, invalid_field, malformed, read_entry, terminate_entry};
use crate::v3::kv::reader::Field::{Delimited, Number};
use crate::v3::kv::reader::Reader;

type Result<T> = std::result::Result<T, DecodeError>;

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
}

impl EventDecoder<'_> {
    /// Decodes a message of `count` events. In the result, revisions never fall.
    pub fn decode(&self, message: Bytes, count: usize) -> Result<Chunk> {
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

    fn add_event(&self, mut reader: Reader<'_>, chunk: &mut Chunk) -> Result<()> {
        let (mut is_delete, mut entry, mut previous) = (false, Entry::default(), Entry::default());
        while !reader.is_empty() {
            match reader.field().ok_or_else(invalid_field)? {
                (1, Number(kind @ (0 | 1))) => is_delete = kind == 1,
                (1, Number(_)) => return Err(malformed("an event is neither a put nor a delete")),
                (2, Delimited(field)) => entry = read_entry(field, self.namespace)?,
                (3, Delimited(field)) if self.prev_kv => previous = read_entry(field, self.namespace)?,
                (1 | 2, _) => return Err(invalid_field()),
                _ => {}
            }
        }
        if entry.mod_revision <= 0 {
            return Err(malformed("an event has no revision"));
        }
        if entry.mod_revision <= self.after_revision {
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
fn push_sparse<T: Copy + Default + Eq>(table: &mut Vec<T>, row: T, index: usize, capacity: usize) -> Result<()> {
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
