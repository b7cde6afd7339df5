//! Lets a write over v3 fix the start of the watches that could hear it: see `cluster/watch/start.rs`.

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::wire::decode::index;
use super::wire::messages::request_op::Request;
use super::wire::messages::{DeleteRangeRequest, PutRequest, RangeRequest, RangeResponse, TxnRequest};
use super::wire::method;
use crate::cluster::watch::start::fix_all;
use crate::net::grpc::message::PREFIX_LEN;
use crate::rt::future::BoxFuture;
use crate::types::kv::range::KeyRange;

/// `message` is a write that is about to go to the attempt's endpoint.
pub(super) fn fix_before<'a>(attempt: EndpointAttempt<'a>, method: &str, message: &Bytes) -> BoxFuture<'a, Result<()>> {
    let starts = &attempt.api.cluster().starts_over_v3;
    let message = message.slice(PREFIX_LEN.min(message.len())..);
    let decoded = match method {
        method::PUT => PutRequest::decode(message).map(Request::RequestPut).ok(),
        method::DELETE_RANGE => DeleteRangeRequest::decode(message).map(Request::RequestDeleteRange).ok(),
        method::TXN => TxnRequest::decode(message).map(Request::RequestTxn).ok(),
        method::LEASE_REVOKE => None,
        _ => return Box::pin(std::future::ready(Ok(()))),
    };
    // Any key can be on a lease, or in a transaction that nests too deeply to be decoded.
    let hearing = starts.hearing(|watched| decoded.as_ref().is_none_or(|request| writes_into(request, watched)));
    Box::pin(async move { fix_all(&hearing, |key| read_revision(attempt, key)).await })
}

fn writes_into(request: &Request, range: &KeyRange<'_>) -> bool {
    let overlaps = |key: &[u8], end: &[u8]| range.overlaps(&KeyRange { key: key.into(), end: end.into() });
    match request {
        Request::RequestRange(_) => false,
        Request::RequestPut(put) => overlaps(&put.key, b""),
        Request::RequestDeleteRange(delete) => overlaps(&delete.key, &delete.range_end),
        Request::RequestTxn(txn) => {
            let operations = txn.success.iter().chain(&txn.failure);
            operations.filter_map(|operation| operation.request.as_ref()).any(|inner| writes_into(inner, range))
        }
    }
}

async fn read_revision(attempt: EndpointAttempt<'_>, key: Vec<u8>) -> Result<Option<u64>> {
    let request = RangeRequest { key: key.into(), count_only: true, ..RangeRequest::default() };
    match attempt.send_auxiliary::<RangeResponse>(method::RANGE, &request).await {
        Ok(response) => Ok(Some(index(response.header.unwrap_or_default().revision))),
        Err(AttemptError::Refused(_)) => Ok(None),
        Err(attempt_error) if attempt_error.is_method_barred() => Ok(None),
        Err(attempt_error) => Err(attempt_error),
    }
}
