//! Transactions as they are written down here, and their answers as they are read.

use bytes::Bytes;

use super::messages::compare::{CompareResult, CompareTarget, TargetUnion};
use super::messages::request_op::Request;
use super::messages::response_op::Response;
use super::messages::{
    Compare, DeleteRangeRequest, DeleteRangeResponse, KeyValue, PutRequest, PutResponse, RangeRequest, RangeResponse,
    RequestOp, ResponseOp, TxnRequest, TxnResponse,
};
use crate::common::error::{Error, Result};
use crate::common::status::Status;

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

/// The server looks at all that is there: only for what is nearly always empty.
pub fn is_empty(from: Bytes, end: Bytes) -> Compare {
    let union = TargetUnion::CreateRevision(0);
    Compare { range_end: end, ..compare(from, CompareResult::Equal, CompareTarget::Create, union) }
}

pub fn holds(key: Bytes, value: Bytes) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Value, TargetUnion::Value(value))
}

/// 0 is that of a missing key.
pub fn was_changed_at(key: Bytes, revision: i64) -> Compare {
    compare(key, CompareResult::Equal, CompareTarget::Mod, TargetUnion::ModRevision(revision))
}

pub fn read(request: RangeRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestRange(request)) }
}

pub fn read_one(key: Bytes) -> RequestOp {
    read(RangeRequest { key, ..Default::default() })
}

/// The first key there, without its value.
pub fn read_first(from: Bytes, end: Bytes) -> RequestOp {
    read(RangeRequest { key: from, range_end: end, limit: 1, keys_only: true, ..Default::default() })
}

pub fn put(request: PutRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestPut(request)) }
}

/// Its answer has what was there.
pub fn delete(key: Bytes) -> RequestOp {
    let request = DeleteRangeRequest { key, prev_kv: true, ..Default::default() };
    RequestOp { request: Some(Request::RequestDeleteRange(request)) }
}

/// Its answer has their number alone.
pub fn delete_all(from: Bytes, end: Bytes) -> RequestOp {
    let request = DeleteRangeRequest { key: from, range_end: end, prev_kv: false };
    RequestOp { request: Some(Request::RequestDeleteRange(request)) }
}

pub fn nested(request: TxnRequest) -> RequestOp {
    RequestOp { request: Some(Request::RequestTxn(request)) }
}

/// The answers to the requests of a transaction, in their order.
pub struct Answers(std::vec::IntoIter<ResponseOp>);

impl Answers {
    pub fn of(response: TxnResponse) -> Answers {
        Answers(response.responses.into_iter())
    }

    pub fn read(&mut self) -> Result<RangeResponse> {
        match self.next() {
            Some(Response::ResponseRange(answer)) => Ok(answer),
            other => Err(unlike("a range", other)),
        }
    }

    pub fn read_one(&mut self) -> Result<Option<KeyValue>> {
        Ok(self.read()?.kvs.into_iter().next())
    }

    pub fn put(&mut self) -> Result<PutResponse> {
        match self.next() {
            Some(Response::ResponsePut(answer)) => Ok(answer),
            other => Err(unlike("a put", other)),
        }
    }

    pub fn delete(&mut self) -> Result<DeleteRangeResponse> {
        match self.next() {
            Some(Response::ResponseDeleteRange(answer)) => Ok(answer),
            other => Err(unlike("a delete", other)),
        }
    }

    pub fn nested(&mut self) -> Result<TxnResponse> {
        match self.next() {
            Some(Response::ResponseTxn(answer)) => Ok(answer),
            other => Err(unlike("a transaction", other)),
        }
    }

    fn next(&mut self) -> Option<Response> {
        self.0.next().and_then(|answer| answer.response)
    }
}

fn unlike(expected: &str, other: Option<Response>) -> Error {
    let came = if other.is_some() { "something else" } else { "nothing" };
    let text = format!("the answer to a transaction has {came} where that to {expected} belongs; is it etcd?");
    Error::new(Status::InvalidResponse, text)
}
