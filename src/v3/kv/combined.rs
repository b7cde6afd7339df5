//! Puts requests about single keys together into a transaction, and takes its response apart.

use std::hash::{DefaultHasher, Hasher};

use bytes::Bytes;

use super::decode::{OP_DELETE_RANGE, OP_PUT, OP_RANGE};
use super::encode::SUCCESS;
use super::request::{Expected, KvRequest};
use crate::common::error::{Effect, Error, Result};
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message::PREFIX_LEN;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::PutOptions;
use crate::types::kv::range::Namespace;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::kv::txn::Step;
use crate::v3::wire::reader::{Field, Reader};
use crate::v3::wire::writer::Writer;

/// The calls that can share a transaction with others of their kind. Deletes stay apart from puts, which a full store refuses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyCall {
    Get,
    SerializableGet,
    Put,
    Delete,
}

impl KeyCall {
    pub fn is_write(self) -> bool {
        matches!(self, KeyCall::Put | KeyCall::Delete)
    }
}

/// A request that does the same inside a transaction.
#[derive(Clone, Copy)]
pub struct SingleKey {
    pub kind: KeyCall,
    pub names_lease: bool,
}

impl SingleKey {
    /// A write that returns the previous value is none: that can be too large for the others' response, and older servers
    /// check the permission to read it only outside transactions.
    pub(super) fn of(operation: &Operation<'_>) -> Option<SingleKey> {
        let (kind, lease) = match operation.action {
            Action::Get(query) if query.serializable => (KeyCall::SerializableGet, 0),
            Action::Get(_) => (KeyCall::Get, 0),
            Action::Put(PutOptions {
                lease,
                ttl_seconds: None,
                prev_kv: false,
                ignore_value: false,
                ignore_lease: false,
                prev_revision: None,
            }) => (KeyCall::Put, lease),
            Action::Delete { prev_kv: false, prev_revision: None } => (KeyCall::Delete, 0),
            Action::Put(_) | Action::Delete { .. } | Action::Compare(..) => return None,
        };
        operation.range.is_single().then_some(SingleKey { kind, names_lease: lease != 0 })
    }
}

impl KvRequest {
    /// `messages` are those of requests of this `kind`.
    pub fn combined(kind: KeyCall, messages: &[Bytes], namespace: &Namespace) -> Result<KvRequest> {
        let (field, part) = match kind {
            KeyCall::Get | KeyCall::SerializableGet => (OP_RANGE, PartKind::Get),
            KeyCall::Put => (OP_PUT, PartKind::Put),
            KeyCall::Delete => (OP_DELETE_RANGE, PartKind::Delete),
        };
        let mut request = KvRequest::empty(namespace);
        request.effect = if kind.is_write() { Effect::OneShotWrite } else { Effect::Read };
        (request.is_serializable, request.steps) = (kind == KeyCall::SerializableGet, messages.len());
        for _ in messages {
            request.outline.push(Step::Operation(Expected { kind: part, new_lease: None }))?;
        }
        request.message = Writer::nested(&|writer| {
            for message in messages {
                writer.begin(SUCCESS)?;
                writer.explicit_bytes(field, [message.get(PREFIX_LEN..).unwrap_or_default(), b""]);
                writer.end();
            }
            Ok(())
        })?;
        Ok(request)
    }

    pub fn has_operations(&self) -> bool {
        self.steps > 0
    }

    /// Of a request about a single key, which is its first field.
    pub fn key_hash(&self) -> u64 {
        let (message, mut hasher) = (self.message.get(PREFIX_LEN..).unwrap_or_default(), DefaultHasher::new());
        if let Some((_, Field::Delimited(key))) = Reader::new(message).and_then(|mut reader| reader.field()) {
            hasher.write(key.span().of(message));
        }
        hasher.finish()
    }
}

/// The response that one operation would have got alone. It has its own memory, because it may be kept for long.
pub fn part_of(whole: &KvResponse, position: usize) -> Result<Box<KvResponse>> {
    let missing = || Error::new(Status::Internal, "the response of a batch lacks one of its calls");
    let Part { kind, count, more, entries, .. } = whole.root.parts.get(position).ok_or_else(missing)?;
    let len = entries.iter().map(|entry| entry.key.len as usize + entry.value.len as usize + 2).sum();
    let mut buffer = memory::vec_with_capacity(len, "an answer")?;
    let mut copy = |span: Span| {
        let start = buffer.len() as u32;
        buffer.extend_from_slice(span.of(&whole.buffer));
        buffer.push(0);
        Span { start, ..span }
    };
    let entries =
        entries.iter().map(|entry| Entry { key: copy(entry.key), value: copy(entry.value), ..*entry }).collect();
    let root = Part { revision: whole.root.revision, count: *count, more: *more, entries, ..Part::empty(*kind) };
    Ok(Box::new(KvResponse { buffer: buffer.into(), root, responder: whole.responder }))
}
