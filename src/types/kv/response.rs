//! The result of a key-value call: the bytes that the server sent, and tables of positions in them. `Packed` has its
//! key-values in one block: six numbers for each, and then all keys and values.
//!
//! A call of a scan returns a claim to a page and not the page itself, so a future that nobody takes loses no keys.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::mutex::Mutex;

pub struct KvResponse {
    /// Holds the keys and values of all parts.
    pub buffer: Bytes,
    pub root: Part,
    pub responder: Responder,
}

/// The member that has sent a response. All 0 if there is none, or it does not tell.
#[derive(Debug, Clone, Copy, Default)]
pub struct Responder {
    pub cluster_id: u64,
    pub member_id: u64,
    pub raft_term: u64,
}

/// What a response answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartKind {
    Get,
    Put,
    Delete,
    Txn,
    Compact,
}

/// The response to a call, or to one operation of a transaction.
#[derive(Debug)]
pub struct Part {
    pub kind: PartKind,
    pub revision: i64,
    /// The keys in the range of a get, or those that a delete removed.
    pub count: i64,
    pub more: bool,
    /// False only for a transaction whose comparisons did not hold.
    pub succeeded: bool,
    pub entries: Vec<Entry>,
    pub parts: Vec<Part>,
}

impl Part {
    /// The meaning of a message without fields.
    pub fn empty(kind: PartKind) -> Part {
        let succeeded = kind != PartKind::Txn;
        Part { kind, revision: 0, count: 0, more: false, succeeded, entries: Vec::new(), parts: Vec::new() }
    }
}

/// Holds more than one page only if the application has several calls open at once.
#[derive(Default)]
pub struct Pages(Mutex<State>);

#[derive(Default)]
struct State {
    pages: VecDeque<KvResponse>,
    /// Exceeds the number of pages only at the end of the scan.
    claims: usize,
}

/// The right to take the oldest page. Dropping it leaves the page to the next call.
pub struct PageClaim(Option<Arc<Pages>>);

impl Pages {
    pub fn has_unclaimed(&self) -> bool {
        let state = self.0.lock();
        state.pages.len() > state.claims
    }

    /// Adds a page, if there is a new one, and claims one.
    pub fn claim(self: &Arc<Pages>, new: Option<KvResponse>) -> PageClaim {
        let mut state = self.0.lock();
        state.pages.extend(new);
        state.claims += 1;
        PageClaim(Some(self.clone()))
    }
}

impl PageClaim {
    /// Passes the page to `receive`, unless the scan has ended. The page stays if `receive` fails.
    pub fn take(mut self, receive: &dyn Fn(&KvResponse) -> Result<()>) -> Result<()> {
        let Some(pages) = self.0.take() else { return Ok(()) };
        let mut state = pages.0.lock();
        state.claims -= 1;
        state.pages.front().map_or(Ok(()), receive)?;
        state.pages.pop_front();
        Ok(())
    }
}

impl Drop for PageClaim {
    fn drop(&mut self) {
        if let Some(pages) = &self.0 {
            pages.0.lock().claims -= 1;
        }
    }
}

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
