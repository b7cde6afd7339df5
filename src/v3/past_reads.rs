//! Checks the revisions of the gets in a transaction that writes. A get at a compacted or future revision fails its
//! transaction, but only at the members that have not dropped it.

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{EndpointAttempt, Result};
use super::rights::copy;
use super::txn_survey::{COMPARE, PastRead, Survey, messages_in};
use super::wire::messages::request_op::Request::{RequestRange, RequestTxn};
use super::wire::messages::{Compare, RangeRequest, RequestOp, TxnRequest, TxnResponse};
use super::wire::method;
use crate::common::error::{self, Error};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message::PREFIX_LEN;

impl EndpointAttempt<'_> {
    /// Fails as etcd does if the branch that would run now gets at a revision that the store does not have. It misses a
    /// compaction that comes afterwards, and a write that makes the other branch run. `txn` has its gRPC prefix.
    pub(super) async fn require_revisions(&self, txn: &Bytes, survey: &Survey<'_>) -> Result<()> {
        let check = TxnRequest {
            compare: comparisons_of(txn)?,
            success: oldest_and_newest(&survey.past_reads_of_then)?,
            failure: oldest_and_newest(&survey.past_reads_of_else)?,
        };
        self.send_auxiliary::<TxnResponse>(method::TXN, &check).await?;
        Ok(())
    }
}

/// An operation to add to the branch that has these reads. No member drops a nested get.
pub fn nested_check(reads: &[PastRead<'_>]) -> error::Result<Option<RequestOp>> {
    if reads.is_empty() {
        return Ok(None);
    }
    let check = TxnRequest { success: oldest_and_newest(reads)?, ..TxnRequest::default() };
    Ok(Some(RequestOp { request: Some(RequestTxn(check)) }))
}

/// A store has all revisions between two that it has.
fn oldest_and_newest(reads: &[PastRead<'_>]) -> error::Result<Vec<RequestOp>> {
    let Some(oldest) = reads.iter().min_by_key(|read| read.revision) else { return Ok(Vec::new()) };
    let newest = reads.iter().max_by_key(|read| read.revision).unwrap_or(oldest);
    let mut gets = vec![count_of(oldest)?];
    if newest.revision != oldest.revision {
        gets.push(count_of(newest)?);
    }
    Ok(gets)
}

fn count_of(read: &PastRead<'_>) -> error::Result<RequestOp> {
    let get = RangeRequest { key: copy(read.key)?, revision: read.revision, count_only: true, ..Default::default() };
    Ok(RequestOp { request: Some(RequestRange(get)) })
}

/// Their keys and values share the memory of `txn`.
fn comparisons_of(txn: &Bytes) -> error::Result<Vec<Compare>> {
    let mut comparisons = Vec::new();
    for (list, element) in messages_in(txn.get(PREFIX_LEN..).unwrap_or_default()) {
        if list != COMPARE {
            continue;
        }
        let Ok(comparison) = Compare::decode(txn.slice_ref(element)) else {
            return Err(Error::new(Status::Internal, "a transaction has a malformed comparison"));
        };
        memory::reserve(&mut comparisons, 1, "a transaction")?;
        comparisons.push(comparison);
    }
    Ok(comparisons)
}
