//! Rebuilds the response of a write whose own was lost. The receipt tells its revision and branch, and etcd's history
//! has the keys before and after it.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::write::{Write, branch, contains, join, only_txn, overlap, requests};
use crate::cluster::retry::{Cause, Retries};
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::status::Status;
use crate::rt::future::{BoxFuture, join_bounded};
use crate::v3::Api;
use crate::v3::request::Request;
use crate::v3::wire::messages::compare::{CompareResult, TargetUnion};
use crate::v3::wire::messages::request_op::Request::{RequestDeleteRange, RequestPut, RequestRange, RequestTxn};
use crate::v3::wire::messages::response_op::Response::{ResponseDeleteRange, ResponsePut, ResponseRange, ResponseTxn};
use crate::v3::wire::messages::{
    Compare, DeleteRangeRequest, DeleteRangeResponse, KeyValue, PutRequest, PutResponse, RangeRequest, RangeResponse,
    ResponseHeader, ResponseOp, TxnRequest, TxnResponse, request_op,
};
use crate::v3::wire::method;

/// Leaves most streams of a connection to other calls, also behind a proxy that allows only 100.
const CALLS_AT_ONCE: usize = 32;

/// The errors of the calls of a batch whose parts could not be rebuilt, by position. Those parts are empty.
pub type LostParts = BTreeMap<usize, Error>;

/// `header` has the revision of the write, and `branches` is from its receipt.
pub async fn rebuild(
    api: &Api,
    retries: &mut Retries,
    write: &Write,
    header: ResponseHeader,
    branches: &[u8],
) -> Result<(TxnResponse, LostParts)> {
    let explain = |error: &Error| not_rebuilt(error, write, branches, header.revision);
    let mut lost = LostParts::new();
    let rebuilt = match write.nests_calls {
        true => rebuild_calls(api, write, header, &mut lost).await,
        false => Replay::new(api, retries, write, header).txn(&write.txn, branches).await,
    };
    let response = rebuilt.map_err(|error| explain(&error))?;
    lost.values_mut().for_each(|error| *error = explain(error));
    Ok((TxnResponse { header: Some(header), ..response }, lost))
}

/// No call of a batch touches what another writes. So they are rebuilt side by side, which spares each the round trips of
/// the others.
async fn rebuild_calls(api: &Api, write: &Write, header: ResponseHeader, lost: &mut LostParts) -> Result<TxnResponse> {
    let mut calls = Vec::new();
    for (position, request) in requests(&write.txn.success).enumerate() {
        calls.push(async move {
            match Replay::new(api, &mut Retries::for_call(), write, header).operation(request, b"").await {
                // A refusal can be about the keys of one call, while an outage would hold up each of them in turn.
                Err(error) if Cause::of(&error) != Cause::Refused => Err(error),
                result => Ok((position, result)),
            }
        });
    }
    let mut rebuilt = join_bounded(calls.into_iter(), CALLS_AT_ONCE, Vec::new()).await?;
    rebuilt.sort_unstable_by_key(|(position, _)| *position);
    let responses = rebuilt.into_iter().map(|(position, result)| {
        result.unwrap_or_else(|error| {
            lost.insert(position, error);
            ResponseOp { response: Some(ResponseTxn(TxnResponse::default())) }
        })
    });
    Ok(TxnResponse { header: None, succeeded: true, responses: responses.collect() })
}

fn not_rebuilt(error: &Error, write: &Write, branches: &[u8], revision: i64) -> Error {
    let (what, outcome) = match has_written(&write.txn, branches) {
        _ if write.nests_calls => ("the write was applied if its comparisons held", Outcome::MaybeApplied),
        true => ("the write was applied", Outcome::Applied),
        false => ("a comparison or the lock kept the write from changing anything", Outcome::NotApplied),
    };
    let text = format!("{what} at revision {revision}, but its response was lost and cannot be rebuilt: {error}");
    error.with_message(text).with_outcome(outcome)
}

/// Whether the branch that the receipt names has a put or a delete.
fn has_written(txn: &TxnRequest, branches: &[u8]) -> bool {
    let Some((first, rest)) = branches.split_first() else { return true };
    let operations = branch(txn, *first == b't');
    match only_txn(operations) {
        Some(nested) => has_written(nested, rest),
        None => contains(operations, &|request| !matches!(request, RequestRange(_))),
    }
}

struct Replay<'a> {
    api: &'a Api,
    retries: &'a mut Retries,
    write: &'a Write,
    header: ResponseHeader,
    /// The ranges that the operations so far have changed.
    written: Vec<(Bytes, Bytes)>,
    /// The ranges of the gets that were answered from the state after the write. No later operation may change them.
    read_afterwards: Vec<(Bytes, Bytes)>,
}

impl<'a> Replay<'a> {
    fn new(api: &'a Api, retries: &'a mut Retries, write: &'a Write, header: ResponseHeader) -> Replay<'a> {
        Replay { api, retries, write, header, written: Vec::new(), read_afterwards: Vec::new() }
    }

    fn txn<'r>(&'r mut self, txn: &'r TxnRequest, branches: &'r [u8]) -> BoxFuture<'r, Result<TxnResponse>> {
        Box::pin(async move {
            let (succeeded, branches) = match branches.split_first() {
                Some((first, rest)) => (*first == b't', rest),
                None => (self.all_held(&txn.compare).await?, branches),
            };
            let mut responses = Vec::new();
            for request in requests(branch(txn, succeeded)) {
                responses.push(self.operation(request, branches).await?);
            }
            Ok(TxnResponse { header: None, succeeded, responses })
        })
    }

    async fn operation(&mut self, request: &request_op::Request, branches: &[u8]) -> Result<ResponseOp> {
        let response = match request {
            RequestRange(get) => ResponseRange(self.get(get).await?),
            RequestPut(put) => ResponsePut(self.put(put).await?),
            RequestDeleteRange(delete) => ResponseDeleteRange(self.delete(delete).await?),
            RequestTxn(nested) => ResponseTxn(self.txn(nested, branches).await?),
        };
        Ok(ResponseOp { response: Some(response) })
    }

    /// On every level, comparisons see the store as it was before the transaction.
    async fn all_held(&mut self, comparisons: &[Compare]) -> Result<bool> {
        for compare in comparisons {
            let get =
                RangeRequest { key: compare.key.clone(), range_end: compare.range_end.clone(), ..Default::default() };
            let is_about_value = matches!(compare.target_union, Some(TargetUnion::Value(_)));
            // etcd 3.7 leaves out the leases together with the values.
            let keys_only = !is_about_value && !matches!(compare.target_union, Some(TargetUnion::Lease(_)));
            let found = self.read_before(RangeRequest { keys_only, ..get }).await?.kvs;
            let held = match found.is_empty() {
                true => !is_about_value && holds(compare, &KeyValue::default()),
                false => found.iter().all(|found| holds(compare, found)),
            };
            if !held {
                return Ok(false);
            }
        }
        Ok(true)
    }

    async fn get(&mut self, get: &RangeRequest) -> Result<RangeResponse> {
        let revision = match get.revision {
            0 if touches(&self.written, &get.key, &get.range_end) => {
                self.read_afterwards.push((get.key.clone(), get.range_end.clone()));
                self.header.revision
            }
            0 => self.header.revision - 1,
            given => given,
        };
        let found = self.read(RangeRequest { revision, ..get.clone() }).await?;
        Ok(RangeResponse { header: self.header_so_far(), ..found })
    }

    async fn put(&mut self, put: &PutRequest) -> Result<PutResponse> {
        // etcd overlooks that a delete of all keys from one on overlaps with a put.
        let prev_kv = match put.prev_kv && !touches(&self.written, &put.key, &Bytes::new()) {
            true => self.read_before(RangeRequest { key: put.key.clone(), ..Default::default() }).await?.kvs.pop(),
            false => None,
        };
        self.record_write(put.key.clone(), Bytes::new())?;
        Ok(PutResponse { header: self.header_so_far(), prev_kv })
    }

    async fn delete(&mut self, delete: &DeleteRangeRequest) -> Result<DeleteRangeResponse> {
        let mut whole = DeleteRangeResponse::default();
        for DeleteRangeRequest { key, range_end, prev_kv } in self.write.pieces(delete) {
            if touches(&self.written, &key, &range_end) {
                return Err(between_revisions());
            }
            let get = RangeRequest { key: key.clone(), range_end: range_end.clone(), ..Default::default() };
            let found = self.read_before(RangeRequest { count_only: !prev_kv, ..get }).await?;
            if found.count > 0 {
                self.record_write(key, range_end)?;
            }
            let piece = DeleteRangeResponse { header: self.header_so_far(), deleted: found.count, prev_kvs: found.kvs };
            whole = join(whole, piece).ok_or_else(|| Error::new(Status::NoMemory, "no memory for the deleted keys"))?;
        }
        Ok(whole)
    }

    fn record_write(&mut self, key: Bytes, range_end: Bytes) -> Result<()> {
        if touches(&self.read_afterwards, &key, &range_end) {
            return Err(between_revisions());
        }
        self.written.push((key, range_end));
        Ok(())
    }

    /// An operation reports the new revision from the first change on.
    fn header_so_far(&self) -> Option<ResponseHeader> {
        Some(ResponseHeader { revision: self.header.revision - i64::from(self.written.is_empty()), ..self.header })
    }

    async fn read_before(&mut self, get: RangeRequest) -> Result<RangeResponse> {
        self.read(RangeRequest { revision: self.header.revision - 1, ..get }).await
    }

    /// Linearizable, because a member that lags may not have the revision yet.
    async fn read(&mut self, get: RangeRequest) -> Result<RangeResponse> {
        let request = Request::new(method::RANGE, &RangeRequest { serializable: false, ..get }, Effect::Read)?;
        Ok(self.api.send(&request, Some(self.retries)).await?.response)
    }
}

fn touches(ranges: &[(Bytes, Bytes)], key: &Bytes, range_end: &Bytes) -> bool {
    ranges.iter().any(|other| overlap((&other.0, &other.1), (key, range_end)))
}

fn between_revisions() -> Error {
    Error::new(Status::Io, "an operation saw its keys half changed by the transaction, which no revision shows")
}

fn holds(compare: &Compare, found: &KeyValue) -> bool {
    let order = match &compare.target_union {
        Some(TargetUnion::Version(version)) => found.version.cmp(version),
        Some(TargetUnion::CreateRevision(revision)) => found.create_revision.cmp(revision),
        Some(TargetUnion::ModRevision(revision)) => found.mod_revision.cmp(revision),
        Some(TargetUnion::Value(value)) => found.value.cmp(value),
        Some(TargetUnion::Lease(lease)) => found.lease.cmp(lease),
        None => Ordering::Equal,
    };
    match compare.result() {
        CompareResult::Equal => order.is_eq(),
        CompareResult::NotEqual => order.is_ne(),
        CompareResult::Greater => order.is_gt(),
        CompareResult::Less => order.is_lt(),
    }
}
