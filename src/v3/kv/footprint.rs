//! Tells whether a transaction does the same when it is nested beside others.
//!
//! etcd evaluates the comparisons of all levels before the first write, while a get sees the writes before it. Neither
//! matters as long as no transaction writes a key that another one compares, reads or writes.

use bytes::Bytes;
use prost::Message;

use super::combined::KeyCall;
use super::request::KvRequest;
use crate::net::grpc::message::PREFIX_LEN;
use crate::types::kv::response::PartKind;
use crate::v3::receipts::write::{counted_operations, overlap, requests};
use crate::v3::server_limits::{RESPONSE_PER_VALUE, RESPONSE_PER_WRITE};
use crate::v3::wire::messages::TxnRequest;
use crate::v3::wire::messages::request_op::Request::{RequestDeleteRange, RequestPut, RequestRange, RequestTxn};

/// A longer transaction costs etcd more for its operations than for being a request.
pub(super) const MAX_STEPS: usize = 16;

/// What a transaction touches in any of its branches, and the room that it takes. The keys are those in the store.
#[derive(Default)]
pub struct Footprint {
    put: Vec<Bytes>,
    deleted: Vec<Bytes>,
    /// The keys and range ends of its comparisons and gets, except for the keys that it also writes.
    read: Vec<(Bytes, Bytes)>,
    /// As `--max-txn-ops` counts them.
    pub operations: usize,
    /// In bytes.
    pub max_response: usize,
    /// Whether a put asks for the previous value.
    pub has_put_that_reads: bool,
}

impl Footprint {
    /// Returns None unless the request is a small transaction that writes. One that only reads stays alone, because etcd
    /// would commit it to its log if it were nested.
    pub fn of(request: &KvRequest) -> Option<Footprint> {
        let is_small_write = request.kind == PartKind::Txn && request.effect.is_write() && request.steps <= MAX_STEPS;
        let endangers_others = request.receipt_write.is_some() && request.is_hard_to_rebuild;
        if !is_small_write || endangers_others || !request.leases.is_empty() {
            return None;
        }
        let txn = TxnRequest::decode(request.message.slice_ref(request.message.get(PREFIX_LEN..)?)).ok()?;
        let (operations, max_response) = (counted_operations(&txn), request.steps * RESPONSE_PER_WRITE);
        let mut footprint = Footprint { operations, max_response, ..Footprint::default() };
        footprint.add(&txn)?;
        let Footprint { put, deleted, read, .. } = &mut footprint;
        read.retain(|(key, end)| !(end.is_empty() && (put.contains(key) || deleted.contains(key))));
        Some(footprint)
    }

    /// Returns None for an operation that could fail the others: one on a range has no bound on its time and response, and
    /// the response to a second delete of a key cannot be rebuilt from a receipt.
    fn add(&mut self, txn: &TxnRequest) -> Option<()> {
        self.read.extend(txn.compare.iter().map(|compare| (compare.key.clone(), compare.range_end.clone())));
        for request in requests(&txn.success).chain(requests(&txn.failure)) {
            let returns_value = match request {
                RequestRange(get) if get.range_end.is_empty() => {
                    self.read.push((get.key.clone(), Bytes::new()));
                    !get.count_only
                }
                RequestPut(put) => {
                    self.put.push(put.key.clone());
                    self.has_put_that_reads |= put.prev_kv;
                    put.prev_kv
                }
                RequestDeleteRange(delete) if delete.range_end.is_empty() && !self.deleted.contains(&delete.key) => {
                    self.deleted.push(delete.key.clone());
                    delete.prev_kv
                }
                RequestTxn(nested) => {
                    self.add(nested)?;
                    false
                }
                RequestRange(_) | RequestDeleteRange(_) => return None,
            };
            self.max_response += usize::from(returns_value) * RESPONSE_PER_VALUE;
        }
        Some(())
    }

    pub fn kind(&self) -> KeyCall {
        if self.put.is_empty() { KeyCall::TxnWithoutPut } else { KeyCall::TxnWithPut }
    }

    pub fn first_put(&self) -> Option<&Bytes> {
        self.put.first()
    }

    pub fn written(&self) -> impl Iterator<Item = &Bytes> {
        self.put.iter().chain(&self.deleted)
    }

    pub fn conflicts_with(&self, other: &Footprint) -> bool {
        self.written().any(|key| other.written().any(|written| written == key) || other.reads(key))
            || other.written().any(|key| self.reads(key))
    }

    fn reads(&self, key: &Bytes) -> bool {
        self.read.iter().any(|(start, end)| overlap((start, end), (key, &Bytes::new())))
    }
}
