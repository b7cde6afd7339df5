//! The result of a key-value call: the bytes that the server sent, and tables of positions in them. `pack` puts its
//! key-values in one block: six numbers for each, and then all keys and values.
//!
//! A call of a scan returns a claim to a page and not the page itself, so a future that nobody takes loses no keys.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::common::error::Result;
use crate::common::key_value::Entry;
use crate::common::mutex::Mutex;
use crate::types::packed::{Packed, Packer};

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

pub fn pack<'a>(buffer: &[u8], entries: impl Iterator<Item = &'a Entry> + Clone) -> Result<Packed> {
    pack_with_types(entries.map(|entry| (None, buffer, entry)))
}

/// Each entry has its own buffer. The type of an event comes before the six numbers.
pub fn pack_with_types<'a, 'b>(
    rows: impl Iterator<Item = (Option<i32>, &'a [u8], &'b Entry)> + Clone,
) -> Result<Packed> {
    let number_count = rows.clone().map(|(kind, _, entry)| usize::from(kind.is_some()) + numbers(entry).len()).sum();
    let byte_count = rows.clone().map(|(_, _, entry)| entry.key.len as usize + entry.value.len as usize).sum();
    let mut packer = Packer::with_room(number_count, byte_count)?;
    for (kind, _, entry) in rows.clone() {
        if let Some(kind) = kind {
            packer.add_numbers([kind.into()]);
        }
        packer.add_numbers(numbers(entry));
    }
    for (_, buffer, entry) in rows {
        packer.add_bytes(entry.key.of(buffer));
        packer.add_bytes(entry.value.of(buffer));
    }
    Ok(packer.finish())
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
