//! Builds the comparisons and operations of a transaction, and reads its responses.

use bytes::Bytes;

use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::v3::wire::messages::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::response_op::Response;
use crate::v3::wire::messages::{
    Compare, DeleteRangeRequest, DeleteRangeResponse, KeyValue, PutRequest, PutResponse, RangeRequest, RangeResponse,
    RequestOp, ResponseOp, TxnRequest, TxnResponse,
};

fn compare(key: Bytes, result: CompareResult, target: CompareTarget, union: TargetUnion) -> Compare {
    let (result, target) = (result as i32, target as i32);
    Compare { result, target, key, range_end: Bytes::new(), target_union: Some(union) }
}

pub fn is_missing(key: Bytes) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Version, TargetUnion::Version(0))
}

pub fn exists(key: Bytes) -> Compare {
    compare(key, CompareResult::Greater, CompareTarget::Version, TargetUnion::Version(0))
}

pub fn never(key: Bytes) -> Compare {
    compare(key, CompareResult::Less, CompareTarget::Version, TargetUnion::Version(0))
}

/// The server scans the whole range, so use this only for ranges that are nearly always empty.
pub fn is_empty(from: Bytes, end: Bytes) -> Compare {
    let union = TargetUnion::CreateRevision(0);
    Compare { range_end: end, ..compare(from, CompareResult::Equal, CompareTarget::Create, union) }
}

pub fn has_value(key: Bytes, value: Bytes) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Value, TargetUnion::Value(value))
}

/// A missing key has lease 0. On etcd before 3.3, this always holds.
pub fn has_lease(key: Bytes, lease: i64) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Lease, TargetUnion::Lease(lease))
}

pub fn has_lease_above(key: Bytes, lease: i64) -> Compare {
    compare(key, CompareResult::Greater, CompareTarget::Lease, TargetUnion::Lease(lease))
}

/// A missing key has revision 0.
#[cfg(feature = "migrate")]
pub fn was_created_at(key: Bytes, revision: i64) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Create, TargetUnion::CreateRevision(revision))
}

/// A missing key has revision 0.
pub fn was_changed_at(key: Bytes, revision: i64) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Mod, TargetUnion::ModRevision(revision))
}

pub fn was_changed_before(key: Bytes, revision: i64) -> Compare {
    compare(key, CompareResult::Less, CompareTarget::Mod, TargetUnion::ModRevision(revision))
}

pub fn was_changed_after(key: Bytes, revision: i64) -> Compare {
    compare(key, CompareResult::Greater, CompareTarget::Mod, TargetUnion::ModRevision(revision))
}

pub fn read(request: RangeRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestRange(request)) }
}

pub fn read_one(key: Bytes) -> RequestOp {
    read(RangeRequest { key, ..Default::default() })
}

/// Reads a key without its value.
pub fn read_key(key: Bytes) -> RequestOp {
    read(RangeRequest { key, keys_only: true, ..Default::default() })
}

/// Reads the first key of the range, without its value.
pub fn read_first(from: Bytes, end: Bytes) -> RequestOp {
    read(RangeRequest { key: from, range_end: end, limit: 1, keys_only: true, ..Default::default() })
}

pub fn put(request: PutRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestPut(request)) }
}

/// The response contains the deleted key and value.
pub fn delete(key: Bytes) -> RequestOp {
    let request = DeleteRangeRequest { key, prev_kv: true, ..Default::default() };
    RequestOp { request: Some(Request::RequestDeleteRange(request)) }
}

/// The response contains only the number of deleted keys.
pub fn delete_all(from: Bytes, end: Bytes) -> RequestOp {
    let request = DeleteRangeRequest { key: from, range_end: end, prev_kv: false };
    RequestOp { request: Some(Request::RequestDeleteRange(request)) }
}

pub fn nested(request: TxnRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestTxn(request)) }
}

/// Adds a comparison that always holds for each read that has none, so that all members of a cluster judge the transaction
/// alike. In etcd 3.4 and 3.5, those that do not answer the client drop the reads before they check permissions.
pub fn with_compared_reads(mut request: TxnRequest) -> TxnRequest {
    for operation in request.success.iter().chain(&request.failure) {
        let Some(Request::RequestRange(read)) = &operation.request else { continue };
        if !request.compare.iter().any(|other| covers(other, read)) {
            let always =
                compare(read.key.clone(), CompareResult::Greater, CompareTarget::Version, TargetUnion::Version(-1));
            // It comes last, because etcd reads nothing after a comparison that fails.
            request.compare.push(Compare { range_end: read.range_end.clone(), ..always });
        }
    }
    request
}

fn covers(compare: &Compare, read: &RangeRequest) -> bool {
    compare.key == read.key && (compare.range_end == read.range_end || read.range_end.is_empty())
}

/// Wraps nested operations on keys in a range, so that all members of a cluster judge them alike. Those before 3.4.42,
/// 3.5.28 and 3.6.9 check permissions only at the top level. Without a comparison the second branch never runs, but every
/// member wants the rights for it: to read and write the whole range.
pub fn envelope(operations: Vec<RequestOp>, from: Bytes, end: Bytes) -> TxnRequest {
    TxnRequest { compare: Vec::new(), success: operations, failure: vec![rights_for(from, end)] }
}

/// For the second branch of an envelope. With an empty end it is about one key.
pub fn rights_for(from: Bytes, end: Bytes) -> RequestOp {
    let never_run = DeleteRangeRequest { key: from, range_end: end, prev_kv: true };
    RequestOp { request: Some(Request::RequestDeleteRange(never_run)) }
}

/// The responses to the operations of a transaction, in order.
pub struct Responses(std::vec::IntoIter<ResponseOp>);

impl Responses {
    pub fn new(response: TxnResponse) -> Responses {
        Responses(response.responses.into_iter())
    }

    pub fn read(&mut self) -> Result<RangeResponse> {
        match self.next() {
            Some(Response::ResponseRange(response)) => Ok(response),
            other => Err(unexpected("a range", other)),
        }
    }

    pub fn read_one(&mut self) -> Result<Option<KeyValue>> {
        Ok(self.read()?.kvs.into_iter().next())
    }

    pub fn put(&mut self) -> Result<PutResponse> {
        match self.next() {
            Some(Response::ResponsePut(response)) => Ok(response),
            other => Err(unexpected("a put", other)),
        }
    }

    pub fn delete(&mut self) -> Result<DeleteRangeResponse> {
        match self.next() {
            Some(Response::ResponseDeleteRange(response)) => Ok(response),
            other => Err(unexpected("a delete", other)),
        }
    }

    pub fn last_delete(self) -> Result<DeleteRangeResponse> {
        Responses(Vec::from_iter(self.0.last()).into_iter()).delete()
    }

    /// Follows nested transactions down to the one whose chosen branch nests no further.
    pub fn innermost(&mut self) -> Result<TxnResponse> {
        let response = match self.next() {
            Some(Response::ResponseTxn(response)) => response,
            other => return Err(unexpected("a transaction", other)),
        };
        match response.responses.first() {
            Some(ResponseOp { response: Some(Response::ResponseTxn(_)) }) => Responses::new(response).innermost(),
            _ => Ok(response),
        }
    }

    fn next(&mut self) -> Option<Response> {
        self.0.next().and_then(|response| response.response)
    }
}

fn unexpected(expected: &str, other: Option<Response>) -> Error {
    let found = if other.is_some() { "something else" } else { "nothing" };
    let text = format!("the answer to a transaction has {found} where that to {expected} belongs; is it etcd?");
    Error::new(Status::InvalidResponse, text)
}
