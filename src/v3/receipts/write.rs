//! Turns a put, delete or transaction into the transaction that also advances a receipt, and converts the response back.
//!
//! Two of etcd's rules shape it. A branch cannot both put and delete a key, so a delete leaves out the range of the
//! receipts. And the rights for nested writes take another request (see `v3/agreed_txn.rs`), so as much as possible stays at
//! the top.

use std::ops::Range;

use bytes::{Buf, Bytes};
use prost::Message;

use super::pool::Receipt;
use crate::common::error::{Error, Result};
use crate::net::grpc::message::{PREFIX_LEN, encode};
use crate::types::kv::range::{ReceiptRange, UNBOUNDED};
use crate::types::kv::response::PartKind;
use crate::types::kv::txn::MAX_OPERATIONS;
use crate::v3::wire::messages::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::v3::wire::messages::request_op::Request::{self, RequestDeleteRange, RequestPut, RequestRange, RequestTxn};
use crate::v3::wire::messages::response_op::Response::{ResponseDeleteRange, ResponsePut, ResponseRange, ResponseTxn};
use crate::v3::wire::messages::{
    Compare, DeleteRangeRequest, DeleteRangeResponse, KeyValue, PutRequest, PutResponse, RangeRequest, RequestOp,
    ResponseOp, TxnRequest, TxnResponse,
};

/// In place of a lease, for a receipt that keeps the one that it has.
pub(super) const SAME_LEASE: i64 = 0;
/// Guarding and rebuilding recurse.
pub const MAX_NESTING: usize = 16;

/// A write as it would be sent without a receipt.
pub struct Write {
    /// A single put or delete is its only operation.
    pub(super) txn: TxnRequest,
    kind: PartKind,
    /// The keys of all receipts with this prefix, in the store.
    pub(super) reserved: ReceiptRange,
    /// Whether its operations are the transactions of several calls. The receipt does not tell which of them have written.
    pub nests_calls: bool,
}

/// `R` is the comparison of the receipt. The caller's transaction is `if C then T else E`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    /// `if R then T`, without comparisons.
    Flat,
    /// `if R and C then T else (if R then E)`.
    ElseNested,
    /// `if R then (if C then T else E)`, for branches that together exceed etcd's limit.
    Nested,
}

pub(super) enum Reply {
    /// This copy ran. The response is that of the caller's transaction.
    Ran(TxnResponse),
    /// The receipt was not as expected, so this copy did nothing.
    Found(Option<KeyValue>),
}

impl Write {
    /// `message` is an encoded request with its gRPC prefix.
    pub fn new(kind: PartKind, message: &Bytes, reserved: ReceiptRange) -> Result<Write> {
        let message = message.slice(PREFIX_LEN.min(message.len())..);
        let only = |request| TxnRequest { success: vec![operation(request)], ..TxnRequest::default() };
        let txn = match kind {
            PartKind::Put => PutRequest::decode(message).map(RequestPut).map(only),
            PartKind::Delete => DeleteRangeRequest::decode(message).map(RequestDeleteRange).map(only),
            _ => TxnRequest::decode(message),
        };
        let txn = txn.map_err(|why| Error::invalid_argument("txn", why))?;
        let write = Write { txn, kind, reserved, nests_calls: false };
        let is_about_receipts = |request: &Request| match request {
            RequestPut(put) => write.reserved.contains(&put.key),
            RequestDeleteRange(delete) => write.pieces(delete).is_empty(),
            RequestRange(_) | RequestTxn(_) => false,
        };
        if write.has(&is_about_receipts) {
            let why = "is among the receipts, which only the library writes; use a client without receipts for that";
            return Err(Error::invalid_argument("key", why));
        }
        Ok(write)
    }

    /// Whether it needs room in the store.
    pub fn has_put(&self) -> bool {
        self.has(&|request| matches!(request, RequestPut(_)))
    }

    fn has(&self, is_wanted: &dyn Fn(&Request) -> bool) -> bool {
        contains(&self.txn.success, is_wanted) || contains(&self.txn.failure, is_wanted)
    }

    /// The transaction to send. It moves the receipt to `lease`, unless that is `SAME_LEASE`.
    pub(super) fn guard(&self, receipt: &Receipt, lease: i64) -> (TxnRequest, Layout) {
        let mark = |operations: &[RequestOp], branches: &str| self.mark(operations, branches, receipt, lease);
        let TxnRequest { compare, success, failure } = &self.txn;
        if compare.is_empty() {
            return (if_unchanged(receipt, mark(success, "t")), Layout::Flat);
        }
        let txn = TxnRequest {
            compare: compare.iter().cloned().chain([is_unchanged(receipt)]).collect(),
            success: mark(success, "t"),
            failure: vec![operation(RequestTxn(if_unchanged(receipt, mark(failure, "e"))))],
        };
        if counted_operations(&txn) <= MAX_OPERATIONS {
            return (txn, Layout::ElseNested);
        }
        (if_unchanged(receipt, mark(&[operation(RequestTxn(self.txn.clone()))], "")), Layout::Nested)
    }

    /// The write with only its deletes changed. None if they need no change.
    pub(super) fn without_receipt(&self) -> Option<TxnRequest> {
        let TxnRequest { compare, success, failure } = &self.txn;
        let (success, failure) = (self.sparing_receipts(success), self.sparing_receipts(failure));
        Some(TxnRequest { compare: compare.clone(), success, failure }).filter(|txn| *txn != self.txn)
    }

    /// Adds the put of the receipt to a branch. If that is just another transaction, as with a fence, the put goes into
    /// both of its branches, so that the receipt records which one ran.
    fn mark(&self, operations: &[RequestOp], branches: &str, receipt: &Receipt, lease: i64) -> Vec<RequestOp> {
        if let Some(nested) = only_txn(operations) {
            let mark = |operations, branch| self.mark(operations, &format!("{branches}{branch}"), receipt, lease);
            let (success, failure) = (mark(&nested.success, 't'), mark(&nested.failure, 'e'));
            return vec![operation(RequestTxn(TxnRequest { compare: nested.compare.clone(), success, failure }))];
        }
        let mut marked = self.sparing_receipts(operations);
        marked.push(put_receipt(receipt, branches, lease));
        marked
    }

    fn sparing_receipts(&self, operations: &[RequestOp]) -> Vec<RequestOp> {
        let mut spared = Vec::with_capacity(operations.len() + 1);
        for request in requests(operations) {
            match request {
                RequestDeleteRange(delete) => {
                    spared.extend(self.pieces(delete).into_iter().map(RequestDeleteRange).map(operation));
                }
                RequestTxn(TxnRequest { compare, success, failure }) => {
                    let (success, failure) = (self.sparing_receipts(success), self.sparing_receipts(failure));
                    spared.push(operation(RequestTxn(TxnRequest { compare: compare.clone(), success, failure })));
                }
                other => spared.push(operation(other.clone())),
            }
        }
        spared
    }

    /// The parts of a delete before and after the receipts.
    pub(super) fn pieces(&self, delete: &DeleteRangeRequest) -> Vec<DeleteRangeRequest> {
        let Range { start, end } = &self.reserved;
        if !overlap((&delete.key, &delete.range_end), (start, end)) {
            return vec![delete.clone()];
        }
        let before = (delete.key < start).then(|| DeleteRangeRequest { range_end: start.clone(), ..delete.clone() });
        let goes_on = delete.range_end == UNBOUNDED || delete.range_end > end;
        before.into_iter().chain(goes_on.then(|| DeleteRangeRequest { key: end.clone(), ..delete.clone() })).collect()
    }

    /// Returns None if the response does not fit the request.
    pub(super) fn reply(&self, response: TxnResponse, layout: Layout) -> Option<Reply> {
        let header = response.header;
        let own = match (layout, response.succeeded) {
            (Layout::Flat | Layout::ElseNested, true) => response,
            (Layout::Nested, true) => nested_response(response)?,
            (Layout::Flat | Layout::Nested, false) => return found(response).map(Reply::Found),
            (Layout::ElseNested, false) => match nested_response(response)? {
                otherwise if otherwise.succeeded => TxnResponse { succeeded: false, ..otherwise },
                otherwise => return found(otherwise).map(Reply::Found),
            },
        };
        Some(Reply::Ran(TxnResponse { header, ..self.as_asked(&self.txn, own)? }))
    }

    /// Joins the pieces of each delete, and drops the response about the receipt.
    pub(super) fn as_asked(&self, txn: &TxnRequest, response: TxnResponse) -> Option<TxnResponse> {
        let mut sent = response.responses.into_iter().map(|operation| operation.response);
        let mut responses = Vec::new();
        for request in requests(branch(txn, response.succeeded)) {
            let response = match (request, sent.next()??) {
                (RequestTxn(txn), ResponseTxn(nested)) => ResponseTxn(self.as_asked(txn, nested)?),
                (RequestDeleteRange(delete), ResponseDeleteRange(first)) if self.pieces(delete).len() > 1 => {
                    let ResponseDeleteRange(second) = sent.next()?? else { return None };
                    ResponseDeleteRange(join(first, second)?)
                }
                (_, response) => response,
            };
            responses.push(ResponseOp { response: Some(response) });
        }
        Some(TxnResponse { responses, ..response })
    }

    /// The message that etcd would have sent without a receipt.
    pub(super) fn encode_response(&self, mut response: TxnResponse) -> Result<Bytes> {
        let header = response.header;
        let only = response.responses.pop_if(|_| self.kind != PartKind::Txn).and_then(|only| only.response);
        let mut message = match only {
            Some(ResponsePut(put)) => encode(&PutResponse { header, ..put }),
            Some(ResponseDeleteRange(delete)) => encode(&DeleteRangeResponse { header, ..delete }),
            _ => encode(&response),
        }?;
        message.advance(PREFIX_LEN);
        Ok(message)
    }
}

/// Returns None if there is no memory for it.
pub(super) fn join(mut first: DeleteRangeResponse, second: DeleteRangeResponse) -> Option<DeleteRangeResponse> {
    first.prev_kvs.try_reserve(second.prev_kvs.len()).ok()?;
    first.prev_kvs.extend(second.prev_kvs);
    Some(DeleteRangeResponse { header: second.header, deleted: first.deleted.saturating_add(second.deleted), ..first })
}

fn nested_response(response: TxnResponse) -> Option<TxnResponse> {
    let ResponseTxn(nested) = response.responses.into_iter().next()?.response? else { return None };
    Some(nested)
}

/// What the else branch of `if_unchanged` has read. None if the response is of another kind.
pub(super) fn found(response: TxnResponse) -> Option<Option<KeyValue>> {
    let ResponseRange(read) = response.responses.into_iter().next()?.response? else { return None };
    Some(read.kvs.into_iter().next())
}

/// Runs the operations if the receipt is as expected, and otherwise reads it.
pub(super) fn if_unchanged(receipt: &Receipt, success: Vec<RequestOp>) -> TxnRequest {
    let get = RangeRequest { key: receipt.key.clone(), ..RangeRequest::default() };
    TxnRequest { compare: vec![is_unchanged(receipt)], success, failure: vec![operation(RequestRange(get))] }
}

pub(super) fn put_receipt(receipt: &Receipt, branches: &str, lease: i64) -> RequestOp {
    let (key, value) = (receipt.key.clone(), receipt.value(branches));
    operation(RequestPut(PutRequest { key, value, lease, ignore_lease: lease == SAME_LEASE, ..PutRequest::default() }))
}

/// The mod revision and not the version, which would repeat if a late request created the key again.
fn is_unchanged(receipt: &Receipt) -> Compare {
    comparison(receipt.key.clone(), CompareResult::Equal, receipt.mod_revision)
}

fn comparison(key: Bytes, result: CompareResult, mod_revision: i64) -> Compare {
    let (target, target_union) = (CompareTarget::Mod.into(), Some(TargetUnion::ModRevision(mod_revision)));
    Compare { result: result.into(), target, key, range_end: Bytes::new(), target_union }
}

/// As etcd counts for its limit: the longest lists of all levels together.
pub fn counted_operations(txn: &TxnRequest) -> usize {
    let below = requests(&txn.success).chain(requests(&txn.failure)).map(|request| match request {
        RequestTxn(nested) => counted_operations(nested),
        _ => 0,
    });
    txn.compare.len().max(txn.success.len()).max(txn.failure.len()) + below.max().unwrap_or(0)
}

pub(super) fn operation(request: Request) -> RequestOp {
    RequestOp { request: Some(request) }
}

pub fn requests(operations: &[RequestOp]) -> impl Iterator<Item = &Request> {
    operations.iter().filter_map(|operation| operation.request.as_ref())
}

pub(super) fn branch(txn: &TxnRequest, succeeded: bool) -> &[RequestOp] {
    if succeeded { &txn.success } else { &txn.failure }
}

pub(super) fn only_txn(operations: &[RequestOp]) -> Option<&TxnRequest> {
    if let [RequestOp { request: Some(RequestTxn(txn)) }] = operations { Some(txn) } else { None }
}

/// Looks into nested transactions too.
pub(super) fn contains(operations: &[RequestOp], is_wanted: &dyn Fn(&Request) -> bool) -> bool {
    requests(operations).any(|request| match request {
        RequestTxn(txn) => contains(&txn.success, is_wanted) || contains(&txn.failure, is_wanted),
        request => is_wanted(request),
    })
}

/// Each range is a key and a range end, as etcd takes them.
pub fn overlap(one: (&Bytes, &Bytes), other: (&Bytes, &Bytes)) -> bool {
    let first = one.0.max(other.0);
    [one, other]
        .into_iter()
        .all(|(key, end)| if end.is_empty() { key == first } else { end == UNBOUNDED || first < end })
}
