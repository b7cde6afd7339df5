//! Decodes the responses of the KV service. Keys and values stay in the received buffer, and get their terminating NUL
//! there. The field numbers are those of `v3/wire/etcd.proto`.

use bytes::{Bytes, BytesMut};

use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::types::kv::response::PartKind::{Delete, Get, Put, Txn};
use crate::types::kv::response::{KvResponse, Part, PartKind, Responder};
use crate::v3::wire::decode::DecodeError;
use crate::v3::wire::reader::Field::{Delimited, Number};
use crate::v3::wire::reader::Reader;

/// The fields of `RequestOp` and `ResponseOp`.
pub const OP_RANGE: u64 = 1;
pub const OP_PUT: u64 = 2;
pub const OP_DELETE_RANGE: u64 = 3;
pub const OP_TXN: u64 = 4;

const WHAT: &str = "an answer";

type Result<T> = std::result::Result<T, DecodeError>;

/// Whether the first bytes of a transaction's response show that it has taken an else branch that begins with a get.
pub fn begins_refusal_with_get(head: &[u8]) -> bool {
    // `succeeded` would stand between the header and the results.
    Reader::new(head).is_some_and(|mut reader| {
        matches!(reader.field(), Some((1, Delimited(_))))
            && reader.enter() == Some(3)
            && reader.enter() == Some(OP_RANGE)
    })
}

pub struct Decoder<'a> {
    /// Every key must begin with it, and is returned without it.
    namespace: &'a [u8],
    /// The bytes that tables may still take. An entry takes up to ten times its encoded size.
    remaining: usize,
    tables: SmallAllocations,
    responder: Responder,
}

impl<'a> Decoder<'a> {
    /// `limit` bounds the memory of the tables, unless they are small anyway.
    pub fn new(namespace: &'a [u8], limit: usize) -> Decoder<'a> {
        Decoder {
            namespace,
            remaining: limit.max(memory::LARGE),
            tables: SmallAllocations::default(),
            responder: Responder::default(),
        }
    }

    /// Decodes a response with at most `nesting` levels of transactions below it. The revision is 0 without a header.
    pub fn decode(mut self, message: Bytes, kind: PartKind, nesting: usize) -> Result<KvResponse> {
        let mut root = self.read_root(Reader::new(&message).ok_or(DecodeError::TooLarge)?, kind, nesting)?;
        if root.entries.is_empty() && root.parts.is_empty() {
            return Ok(KvResponse { buffer: Bytes::new(), root, responder: self.responder });
        }
        let mut buffer = into_mutable(message)?;
        finish(&mut root, &mut buffer);
        Ok(KvResponse { buffer: buffer.freeze(), root, responder: self.responder })
    }

    /// Keeps the unfinished transactions in a list, because recursion this deep could overflow a small stack.
    fn read_root(&mut self, mut reader: Reader<'_>, kind: PartKind, nesting: usize) -> Result<Part> {
        let (mut part, mut unfinished) = (Part::empty(kind), Vec::new());
        loop {
            if let Some(operation) = self.read_fields(&mut reader, &mut part)? {
                let (kind, message) = read_operation(operation)?;
                if kind == Txn && unfinished.len() >= nesting {
                    return Err(malformed("it nests deeper than the request"));
                }
                unfinished.push((reader, part));
                (reader, part) = (message, Part::empty(kind));
            } else if let Some((rest, mut txn)) = unfinished.pop() {
                self.push(&mut txn.parts, part)?;
                (reader, part) = (rest, txn);
            } else {
                return Ok(part);
            }
        }
    }

    /// Reads to the end of the message, or to the next `ResponseOp` of a transaction, which it returns.
    fn read_fields<'r>(&mut self, reader: &mut Reader<'r>, part: &mut Part) -> Result<Option<Reader<'r>>> {
        while !reader.is_empty() {
            let (number, field) = reader.field().ok_or_else(invalid_field)?;
            match (part.kind, number, field) {
                (_, 1, Delimited(header)) => {
                    read_header(header, &mut part.revision, &mut self.responder).ok_or_else(invalid_field)?
                }
                (Get | Put, 2, Delimited(entry)) | (Delete, 3, Delimited(entry)) => {
                    if part.entries.is_empty() {
                        self.allocate_entries(part, 1 + count_fields(*reader, number))?;
                    }
                    self.add_entry(entry, part)?;
                }
                (Get, 3, Number(more)) => part.more = more != 0,
                (Get, 4, Number(count)) | (Delete, 2, Number(count)) => part.count = count,
                (Txn, 2, Number(succeeded)) => part.succeeded = succeeded != 0,
                (Txn, 3, Delimited(operation)) => return Ok(Some(operation)),
                (_, 1, _) | (Get, 2..=4, _) | (Put, 2, _) | (Delete | Txn, 2..=3, _) => return Err(invalid_field()),
                _ => {}
            }
        }
        Ok(None)
    }

    /// A table that grows would be copied, and end up with up to twice the memory that it needs.
    fn allocate_entries(&mut self, part: &mut Part, count: usize) -> Result<()> {
        let bytes = count.checked_mul(size_of::<Entry>()).filter(|bytes| *bytes <= self.remaining);
        self.tables.add(bytes.ok_or(DecodeError::TooLarge)?, WHAT).map_err(DecodeError::Failed)?;
        part.entries = memory::vec_with_capacity(count, WHAT).map_err(DecodeError::Failed)?;
        Ok(())
    }

    fn add_entry(&mut self, reader: Reader<'_>, part: &mut Part) -> Result<()> {
        let entry = read_entry(reader, self.namespace)?;
        if part.kind == Put && !part.entries.is_empty() {
            return Err(malformed("a put has two previous values"));
        }
        self.push(&mut part.entries, entry)
    }

    fn push<T>(&mut self, table: &mut Vec<T>, row: T) -> Result<()> {
        self.remaining = self.remaining.checked_sub(size_of::<T>()).ok_or(DecodeError::TooLarge)?;
        if table.len() == table.capacity() {
            self.tables.add(table.len().max(4) * size_of::<T>(), WHAT).map_err(DecodeError::Failed)?;
            memory::reserve(table, 1, WHAT).map_err(DecodeError::Failed)?;
        }
        table.push(row);
        Ok(())
    }
}

/// Counts the fields with this number, up to the first invalid one.
fn count_fields(mut reader: Reader<'_>, wanted: u64) -> usize {
    std::iter::from_fn(|| reader.field()).filter(|(number, _)| *number == wanted).count()
}

/// Reads a `KeyValue`, whose key must begin with `namespace`.
#[inline(always)]
pub fn read_entry(reader: Reader<'_>, namespace: &[u8]) -> Result<Entry> {
    require_key(read_fields(reader, namespace)?)
}

/// Reads the previous `KeyValue` of an event. kine 0.13 gives it only a mod revision and a value.
pub fn read_previous(reader: Reader<'_>, namespace: &[u8], current: &Entry) -> Result<Entry> {
    let mut previous = read_fields(reader, namespace)?;
    // A key outside the namespace also reads as empty, and only a reading without the namespace tells the two apart.
    if previous.key.len == 0 && previous.create_revision == 0 && read_fields(reader, b"")?.key.len == 0 {
        (previous.key, previous.create_revision) = (current.key, current.create_revision);
    }
    require_key(previous)
}

#[inline(always)]
fn read_fields(mut reader: Reader<'_>, namespace: &[u8]) -> Result<Entry> {
    let mut entry = Entry::default();
    while !reader.is_empty() {
        match reader.field().ok_or_else(invalid_field)? {
            (1, Delimited(key)) => entry.key = key.strip_prefix(namespace).map_or(Span::default(), |key| key.span()),
            (2, Number(revision)) => entry.create_revision = revision,
            (3, Number(revision)) => entry.mod_revision = revision,
            (4, Number(version)) => entry.version = version,
            (5, Delimited(value)) => entry.value = value.span(),
            (6, Number(lease)) => entry.lease = lease,
            (1..=6, _) => return Err(invalid_field()),
            _ => {}
        }
    }
    Ok(entry)
}

#[inline(always)]
fn require_key(entry: Entry) -> Result<Entry> {
    if entry.key.len == 0 {
        return Err(malformed("a key is empty or outside the namespace"));
    }
    Ok(entry)
}

/// Returns the one response that a `ResponseOp` holds.
fn read_operation(mut reader: Reader<'_>) -> Result<(PartKind, Reader<'_>)> {
    let mut found = None;
    while !reader.is_empty() {
        let response = match reader.field().ok_or_else(invalid_field)? {
            (OP_RANGE, Delimited(message)) => (Get, message),
            (OP_PUT, Delimited(message)) => (Put, message),
            (OP_DELETE_RANGE, Delimited(message)) => (Delete, message),
            (OP_TXN, Delimited(message)) => (Txn, message),
            _ => continue,
        };
        if found.replace(response).is_some() {
            return Err(malformed("an operation has two responses"));
        }
    }
    found.ok_or_else(|| malformed("an operation has no response"))
}

/// Only the outermost header names the member.
fn read_header(mut header: Reader<'_>, revision: &mut i64, responder: &mut Responder) -> Option<()> {
    while !header.is_empty() {
        match header.field()? {
            (1, Number(id)) => responder.cluster_id = id.cast_unsigned(),
            (2, Number(id)) => responder.member_id = id.cast_unsigned(),
            (3, Number(number)) => *revision = number,
            (4, Number(term)) => responder.raft_term = term.cast_unsigned(),
            _ => {}
        }
    }
    Some(())
}

/// Copies the message only if it shares its buffer.
pub fn into_mutable(message: Bytes) -> Result<BytesMut> {
    message.try_into_mut().or_else(|shared| {
        let copy = memory::copy_bytes(&shared, WHAT).map_err(DecodeError::Failed)?;
        Ok(Bytes::from(copy).into())
    })
}

/// Terminates all keys and values, and gives nested transactions the revision that etcd omits there.
fn finish(part: &mut Part, buffer: &mut [u8]) {
    for entry in &mut part.entries {
        terminate_entry(entry, buffer);
    }
    for nested in &mut part.parts {
        if nested.revision == 0 {
            nested.revision = part.revision;
        }
        finish(nested, buffer);
    }
}

#[inline(always)]
pub fn terminate_entry(entry: &mut Entry, buffer: &mut [u8]) {
    terminate(&mut entry.key, buffer);
    match entry.value.len {
        // An empty value is not in the message, so it shares the NUL of its key.
        0 => entry.value.start = entry.key.start + entry.key.len,
        _ => terminate(&mut entry.value, buffer),
    }
}

/// Overwrites the byte after a field, which is the tag of the next one. The last field of the buffer first moves back
/// by one byte, over its own length or namespace.
fn terminate(span: &mut Span, buffer: &mut [u8]) {
    if span.end() == buffer.len() {
        buffer.copy_within(span.start as usize.., span.start as usize - 1);
        span.start -= 1;
    }
    if let Some(next) = buffer.get_mut(span.end()) {
        *next = 0;
    }
}

pub fn invalid_field() -> DecodeError {
    malformed("a field is truncated or has the wrong type")
}

#[cold]
#[inline(never)]
pub fn malformed(why: &str) -> DecodeError {
    DecodeError::Malformed(why.to_owned())
}

#[cfg(test)]
#[path = "decode_tests.rs"]
mod tests;
