//! All key-values of a response in one block: six numbers for each, and then all keys and values.

use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;

const NUMBER_LEN: usize = size_of::<i64>();

pub struct Packed {
    /// Padding that aligns the numbers, the block, and a NUL.
    bytes: Vec<u8>,
    padding: usize,
}

impl Packed {
    pub fn new<'a>(buffer: &[u8], entries: impl Iterator<Item = &'a Entry> + Clone) -> Result<Packed> {
        Packed::with_types(entries.map(|entry| (None, buffer, entry)))
    }

    /// Each entry has its own buffer. The type of an event comes before the six numbers.
    pub fn with_types<'a, 'b>(
        rows: impl Iterator<Item = (Option<i32>, &'a [u8], &'b Entry)> + Clone,
    ) -> Result<Packed> {
        let size = |entry: &Entry| size_of_val(&numbers(entry)) + entry.key.len as usize + entry.value.len as usize;
        let sizes = rows.clone().map(|(kind, _, entry)| kind.map_or(0, |_| NUMBER_LEN) + size(entry));
        let capacity = sizes.sum::<usize>() + NUMBER_LEN;
        let mut bytes = memory::vec_with_capacity::<u8>(capacity, "packed key-values")?;
        let padding = bytes.as_ptr().addr().wrapping_neg() % NUMBER_LEN;
        bytes.resize(padding, 0);
        for (kind, _, entry) in rows.clone() {
            if let Some(kind) = kind {
                bytes.extend_from_slice(&i64::from(kind).to_ne_bytes());
            }
            bytes.extend_from_slice(numbers(entry).map(i64::to_ne_bytes).as_flattened());
        }
        for (_, buffer, entry) in rows {
            bytes.extend_from_slice(entry.key.of(buffer));
            bytes.extend_from_slice(entry.value.of(buffer));
        }
        bytes.push(0);
        Ok(Packed { bytes, padding })
    }

    pub fn block(&self) -> &[u8] {
        self.bytes.get(self.padding..self.bytes.len() - 1).unwrap_or_default()
    }
}

fn numbers(entry: &Entry) -> [i64; 6] {
    [
        entry.key.len.into(),
        entry.value.len.into(),
        entry.version,
        entry.create_revision,
        entry.mod_revision,
        entry.lease,
    ]
}
