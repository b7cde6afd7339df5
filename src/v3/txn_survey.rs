//! Finds what some members would overlook in an encoded transaction. The field numbers are those of `v3/wire/etcd.proto`.
//!
//! Every member checks the rights for the comparisons, puts and deletes at the top level. The rest is *hidden*:
//! - Before 3.7, the members that do not answer the client drop the gets at the top level unseen.
//! - Before 3.4.42, 3.5.28 and 3.6.9, no member checks the rights for a nested transaction.
//! - Before 3.4.44, 3.5.30 and 3.6.11, none checks the right to read the previous value of a put.
//! - Before 3.5.36, 3.6.17 and 3.7.3, a full store overlooks nested puts.

use bytes::Bytes;
use prost::Message;

use super::kv::decode::{OP_DELETE_RANGE, OP_PUT, OP_RANGE, OP_TXN};
use super::wire::encoded::EncodedOp;
use super::wire::reader::{Field, Reader};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::types::kv::range::UNBOUNDED;
use crate::types::kv::txn::MAX_OPERATIONS;

/// The fields of `TxnRequest`.
pub const COMPARE: u64 = 1;
pub const SUCCESS: u64 = 2;
pub const FAILURE: u64 = 3;

/// A key and a range end, as etcd takes them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Keys<'a> {
    pub key: &'a [u8],
    pub end: &'a [u8],
}

impl Keys<'_> {
    pub fn is_single(&self) -> bool {
        self.end.is_empty()
    }

    pub fn has(&self, key: &[u8]) -> bool {
        if self.is_single() { self.key == key } else { self.contains(&Keys { key, end: b"" }) }
    }

    /// `self` is a range.
    fn contains(&self, other: &Keys<'_>) -> bool {
        if other.key < self.key {
            return false;
        }
        if self.end == UNBOUNDED {
            return true;
        }
        if other.is_single() {
            return other.key < self.end;
        }
        other.end != UNBOUNDED && other.end <= self.end
    }
}

/// A get at the top level that names a revision.
#[derive(Clone, Copy)]
pub struct PastRead<'a> {
    pub revision: i64,
    pub key: &'a [u8],
    /// The whole `RangeRequest`.
    pub get: &'a [u8],
    /// Its index among the operations of its branch.
    pub position: usize,
}

/// A delete at the top level.
pub struct Delete<'a> {
    pub keys: Keys<'a>,
    pub returns_previous: bool,
    /// The field of `TxnRequest` that has it.
    pub branch: u64,
}

#[derive(Default)]
pub struct Survey<'a> {
    /// The right to read these is hidden. They are single keys, or ranges of which a get reads every key anyway.
    pub small_reads: Vec<Keys<'a>>,
    /// The other ranges whose right to read is hidden.
    pub large_reads: Vec<Keys<'a>>,
    /// The right to write these is hidden.
    pub writes: Vec<Keys<'a>>,
    /// The first key of one of `writes`.
    pub any_written_key: Option<Keys<'a>>,
    pub past_reads_of_then: Vec<PastRead<'a>>,
    pub past_reads_of_else: Vec<PastRead<'a>>,
    /// These three are about the top level.
    pub comparisons: Vec<Keys<'a>>,
    pub deletes: Vec<Delete<'a>>,
    pub else_has_more_than_deletes: bool,
    /// The operations that have been read so far at the top level.
    then_len: usize,
    else_len: usize,
    shows_a_put: bool,
    nested_put: Option<&'a [u8]>,
    shown_reads: Vec<Keys<'a>>,
    shown_writes: Vec<Keys<'a>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Top,
    Nested,
}

impl<'a> Survey<'a> {
    /// `txn` is a `TxnRequest` of this library, without its gRPC prefix.
    pub fn of(txn: &'a [u8]) -> Result<Survey<'a>> {
        let mut survey = Survey::default();
        // Recursion as deep as transactions may nest could overflow a small stack.
        let mut unread = Vec::new();
        survey.read_txn(txn, Level::Top, &mut unread)?;
        while let Some(nested) = unread.pop() {
            survey.read_txn(nested, Level::Nested, &mut unread)?;
        }
        survey.shown_reads.sort_unstable();
        survey.shown_writes.sort_unstable();
        remove_shown(&mut survey.small_reads, &survey.shown_reads);
        remove_shown(&mut survey.large_reads, &survey.shown_reads);
        remove_shown(&mut survey.writes, &survey.shown_writes);
        survey.any_written_key = survey.writes.first().map(|keys| Keys { end: b"", ..*keys });
        Ok(survey)
    }

    /// Whether every member refuses the transaction to a client that has no rights at all.
    pub fn shows_a_right(&self) -> bool {
        !self.shown_reads.is_empty() || !self.shown_writes.is_empty()
    }

    pub fn has_past_reads(&self) -> bool {
        !self.past_reads_of_then.is_empty() || !self.past_reads_of_else.is_empty()
    }

    /// The key of one put, if there are puts and all are nested.
    pub fn hidden_put(&self) -> Option<&'a [u8]> {
        if self.shows_a_put { None } else { self.nested_put }
    }

    fn read_txn(&mut self, txn: &'a [u8], level: Level, unread: &mut Vec<&'a [u8]>) -> Result<()> {
        for (list, element) in messages_in(txn) {
            if list == COMPARE {
                self.read_comparison(element, level)?;
                continue;
            }
            let operation = messages_in(element).next();
            if level == Level::Top && list != SUCCESS && !matches!(operation, Some((OP_DELETE_RANGE, _))) {
                self.else_has_more_than_deletes = true;
            }
            match operation {
                Some((OP_RANGE, get)) => self.read_get(get, level, list)?,
                Some((OP_PUT, put)) => self.read_put(put, level)?,
                Some((OP_DELETE_RANGE, delete)) => self.read_delete(delete, level, list)?,
                Some((OP_TXN, nested)) => push(unread, nested)?,
                _ => return Err(Error::new(Status::Internal, "a transaction has an operation of no known kind")),
            }
            match level {
                Level::Top if list == SUCCESS => self.then_len += 1,
                Level::Top => self.else_len += 1,
                Level::Nested => {}
            }
        }
        Ok(())
    }

    fn read_comparison(&mut self, comparison: &'a [u8], level: Level) -> Result<()> {
        const KEY: u64 = 3;
        const RANGE_END: u64 = 64;
        let keys = Keys { key: bytes_in(comparison, KEY), end: bytes_in(comparison, RANGE_END) };
        match level {
            Level::Top => {
                push(&mut self.comparisons, keys)?;
                push(&mut self.shown_reads, keys)
            }
            Level::Nested => self.hide_read(keys),
        }
    }

    fn read_get(&mut self, get: &'a [u8], level: Level, branch: u64) -> Result<()> {
        const REVISION: u64 = 4;
        const SORT_ORDER: u64 = 5;
        let keys = keys_of(get);
        let revision = number_in(get, REVISION);
        if level == Level::Top && revision > 0 {
            let past_reads =
                if branch == SUCCESS { &mut self.past_reads_of_then } else { &mut self.past_reads_of_else };
            let position = if branch == SUCCESS { self.then_len } else { self.else_len };
            push(past_reads, PastRead { revision, key: keys.key, get, position })?;
        }
        // To sort a range, as for the queue of a lock, etcd reads all of it whatever the limit.
        if level == Level::Top && number_in(get, SORT_ORDER) != 0 {
            return push(&mut self.small_reads, keys);
        }
        self.hide_read(keys)
    }

    fn read_put(&mut self, put: &'a [u8], level: Level) -> Result<()> {
        const PREV_KV: u64 = 4;
        let keys = Keys { end: b"", ..keys_of(put) };
        match level {
            Level::Top => self.shows_a_put = true,
            Level::Nested => self.nested_put = Some(keys.key),
        }
        if number_in(put, PREV_KV) != 0 {
            self.hide_read(keys)?;
        }
        push(if level == Level::Top { &mut self.shown_writes } else { &mut self.writes }, keys)
    }

    fn read_delete(&mut self, delete: &'a [u8], level: Level, branch: u64) -> Result<()> {
        const PREV_KV: u64 = 3;
        let keys = keys_of(delete);
        let returns_previous = number_in(delete, PREV_KV) != 0;
        if level == Level::Top {
            push(&mut self.deletes, Delete { keys, returns_previous, branch })?;
        }
        if returns_previous {
            match level {
                Level::Top => push(&mut self.shown_reads, keys)?,
                Level::Nested => self.hide_read(keys)?,
            }
        }
        push(if level == Level::Top { &mut self.shown_writes } else { &mut self.writes }, keys)
    }

    fn hide_read(&mut self, keys: Keys<'a>) -> Result<()> {
        push(if keys.is_single() { &mut self.small_reads } else { &mut self.large_reads }, keys)
    }
}

/// Sorts `hidden`, and leaves each of its entries once. `shown` is sorted.
fn remove_shown(hidden: &mut Vec<Keys<'_>>, shown: &[Keys<'_>]) {
    if hidden.is_empty() {
        return;
    }
    // The limit bounds the time. A range that is overlooked costs only a needless check.
    let shown_ranges: Vec<_> = shown.iter().filter(|keys| !keys.is_single()).take(MAX_OPERATIONS).collect();
    hidden.retain(|keys| shown.binary_search(keys).is_err() && !shown_ranges.iter().any(|range| range.contains(keys)));
    hidden.sort_unstable();
    hidden.dedup();
}

fn push<T>(list: &mut Vec<T>, element: T) -> Result<()> {
    memory::reserve(list, 1, "a transaction")?;
    list.push(element);
    Ok(())
}

fn keys_of(operation: &[u8]) -> Keys<'_> {
    const KEY: u64 = 1;
    const RANGE_END: u64 = 2;
    Keys { key: bytes_in(operation, KEY), end: bytes_in(operation, RANGE_END) }
}

fn fields_in(message: &[u8]) -> impl Iterator<Item = (u64, Field<'_>)> {
    let mut reader = Reader::new(message);
    std::iter::from_fn(move || reader.as_mut()?.field())
}

/// The fields that hold bytes or a message.
pub fn messages_in(message: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    fields_in(message).filter_map(|(number, field)| match field {
        Field::Delimited(content) => Some((number, content.span().of(message))),
        _ => None,
    })
}

/// The operations in one list of a transaction or its response. A malformed one stays empty, which no reader accepts.
pub fn operations_in(message: &Bytes, list: u64) -> Result<Vec<EncodedOp>> {
    let operations = elements_of(message, list).map(|operation| EncodedOp::decode(operation).unwrap_or_default());
    memory::collect(operations, "a transaction")
}

pub fn elements_of(message: &Bytes, list: u64) -> impl Iterator<Item = Bytes> {
    messages_in(message).filter(move |(number, _)| *number == list).map(|(_, element)| message.slice_ref(element))
}

/// Empty if the message lacks that field.
pub fn bytes_in(message: &[u8], wanted: u64) -> &[u8] {
    messages_in(message).find(|(number, _)| *number == wanted).map_or(b"", |(_, bytes)| bytes)
}

fn number_in(message: &[u8], wanted: u64) -> i64 {
    match fields_in(message).find(|(number, _)| *number == wanted) {
        Some((_, Field::Number(number))) => number,
        _ => 0,
    }
}
