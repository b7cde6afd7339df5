//! Puts the requests of several calls together into a transaction, and takes its response apart.

use std::sync::Arc;

use bytes::Bytes;

use super::call::mismatched_parts;
use super::footprint::MAX_STEPS;
use super::request::{Expected, KvRequest};
use crate::cluster::call::Answered;
use crate::cluster::config::Config;
use crate::common::error::{Effect, Result};
use crate::common::key_value::{Entry, Span};
use crate::common::memory;
use crate::net::grpc::message::{PREFIX_LEN, encode};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::PutOptions;
use crate::types::kv::range::Namespace;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::kv::txn::Step;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::decode_error;
use crate::v3::features::Feature;
use crate::v3::receipts::replay::LostParts;
use crate::v3::wire::decode::DecodeError;
use crate::v3::wire::encoded::{Encoded, EncodedTxn, without_prefix};
use crate::v3::wire::messages::PutRequest;
use crate::v3::wire::method;
use crate::v3::wire::reader::{Field, Reader};

/// The calls that can share a transaction with others of their kind. Deletes stay apart from puts, which a full store refuses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyCall {
    Get,
    SerializableGet,
    Put,
    Delete,
    TxnWithPut,
    TxnWithoutPut,
}

impl KeyCall {
    pub fn is_write(self) -> bool {
        !matches!(self, KeyCall::Get | KeyCall::SerializableGet)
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

/// The response to a request that several calls may share.
pub struct BatchAnswer {
    pub response: Box<KvResponse>,
    pub endpoint: Arc<str>,
    pub lost_parts: LostParts,
}

impl BatchAnswer {
    pub fn complete(Answered { response, endpoint, .. }: Answered<Value>) -> Result<BatchAnswer> {
        Ok(BatchAnswer { response: response.try_into()?, endpoint, lost_parts: LostParts::new() })
    }
}

impl KvRequest {
    /// `messages` are those of requests of this `kind`. `nested_put` is a key that one of them puts in a transaction.
    pub fn combined(
        kind: KeyCall,
        messages: &[Bytes],
        nested_put: Option<&[u8]>,
        namespace: &Namespace,
    ) -> Result<KvRequest> {
        let (operation, part): (fn(Bytes) -> Encoded, _) = match kind {
            KeyCall::Get | KeyCall::SerializableGet => (Encoded::Range, PartKind::Get),
            KeyCall::Put => (Encoded::Put, PartKind::Put),
            KeyCall::Delete => (Encoded::DeleteRange, PartKind::Delete),
            KeyCall::TxnWithPut | KeyCall::TxnWithoutPut => (Encoded::Txn, PartKind::Txn),
        };
        let mut request = KvRequest::empty(namespace);
        request.effect = if kind.is_write() { Effect::OneShotWrite } else { Effect::Read };
        (request.is_serializable, request.steps) = (kind == KeyCall::SerializableGet, messages.len());
        if part == PartKind::Txn {
            (request.nests_calls, request.needs) = (true, Some(Feature::NestedPermissions));
            // Each level takes a step to begin and one to end.
            request.nesting = 1 + MAX_STEPS / 2;
        }
        for _ in messages {
            request.outline.push(Step::Operation(Expected { kind: part, new_lease: None }))?;
        }
        let operations = messages.iter().map(|message| operation(without_prefix(message)).into());
        let mut txn = EncodedTxn { success: memory::collect(operations, "a request")?, ..EncodedTxn::default() };
        // The quota of older servers overlooks nested puts. This one never runs, but makes a full store refuse them.
        if let Some(key) = nested_put {
            let put = PutRequest { key: memory::copy_bytes(key, "a key")?.into(), ..PutRequest::default() };
            txn.failure.push(Encoded::Put(without_prefix(&encode(&put)?)).into());
        }
        request.message = encode(&txn)?;
        Ok(request)
    }

    pub fn has_operations(&self) -> bool {
        self.steps > 0
    }

    /// Of a request about a single key, which is its first field.
    pub fn key(&self) -> &[u8] {
        let message = self.message.get(PREFIX_LEN..).unwrap_or_default();
        match Reader::new(message).and_then(|mut reader| reader.field()) {
            Some((_, Field::Delimited(key))) => key.span().of(message),
            _ => b"",
        }
    }

    /// The result that this request would have got alone. It has its own memory, because it may be kept for long.
    pub fn result_in(&self, batch: &BatchAnswer, position: usize, config: &Config) -> Result<Box<KvResponse>> {
        let BatchAnswer { response: whole, endpoint, lost_parts } = batch;
        if let Some(error) = lost_parts.get(&position) {
            return Err(error.clone());
        }
        let unusable = |why| decode_error(endpoint, method::TXN, why, self.effect, config.max_body);
        let part =
            whole.root.parts.get(position).filter(|part| part.kind != PartKind::Txn || self.outline.matches(part));
        let part = part.ok_or_else(|| unusable(mismatched_parts()))?;
        let buffer =
            memory::vec_with_capacity(buffer_len(part), "an answer").map_err(DecodeError::Failed).map_err(unusable)?;
        let mut extract = Extract { whole, buffer, is_before_change: has_change(part) };
        let root = extract.part(part);
        let response = KvResponse { buffer: extract.buffer.into(), root, responder: whole.responder };
        self.undo_rewrite(response, endpoint).map(Box::new)
    }
}

/// Copies the part of one call out of the response to its batch.
struct Extract<'a> {
    whole: &'a KvResponse,
    buffer: Vec<u8>,
    /// Whether the call's first change is yet to come. Until then it sees its keys as they were at the previous revision,
    /// although etcd reports the new one as soon as another call has written.
    is_before_change: bool,
}

impl Extract<'_> {
    fn part(&mut self, part: &Part) -> Part {
        self.is_before_change &= !is_change(part);
        let revision = self.whole.root.revision - i64::from(self.is_before_change && part.kind != PartKind::Txn);
        let copy = |entry: &Entry| Entry { key: self.span(entry.key), value: self.span(entry.value), ..*entry };
        let entries = part.entries.iter().map(copy).collect();
        Part { revision, entries, parts: part.parts.iter().map(|nested| self.part(nested)).collect(), ..*part }
    }

    fn span(&mut self, span: Span) -> Span {
        let start = self.buffer.len() as u32;
        self.buffer.extend_from_slice(span.of(&self.whole.buffer));
        self.buffer.push(0);
        Span { start, ..span }
    }
}

/// The bytes of all keys and values, each with its NUL.
fn buffer_len(part: &Part) -> usize {
    let own = part.entries.iter().map(|entry| entry.key.len as usize + entry.value.len as usize + 2);
    own.chain(part.parts.iter().map(buffer_len)).sum()
}

fn is_change(part: &Part) -> bool {
    part.kind == PartKind::Put || (part.kind == PartKind::Delete && part.count > 0)
}

fn has_change(part: &Part) -> bool {
    is_change(part) || part.parts.iter().any(has_change)
}
