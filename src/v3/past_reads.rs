//! Checks the revisions of the gets in a transaction that writes. A get at a compacted or future revision fails its
//! transaction, but only at the members that have not dropped it. `detached_reads.rs` is for a transaction that has no room
//! for this check.

use super::rights::copy;
use super::txn_survey::PastRead;
use super::wire::messages::request_op::Request::{RequestRange, RequestTxn};
use super::wire::messages::{RangeRequest, RequestOp, TxnRequest};
use crate::common::error::Result;

/// An operation to add to the branch that has these reads. No member drops a nested get.
pub fn nested_check(reads: &[PastRead<'_>]) -> Result<Option<RequestOp>> {
    if reads.is_empty() {
        return Ok(None);
    }
    let check = TxnRequest { success: oldest_and_newest(reads)?, ..TxnRequest::default() };
    Ok(Some(RequestOp { request: Some(RequestTxn(check)) }))
}

/// A store has all revisions between two that it has.
fn oldest_and_newest(reads: &[PastRead<'_>]) -> Result<Vec<RequestOp>> {
    let Some(oldest) = reads.iter().min_by_key(|read| read.revision) else { return Ok(Vec::new()) };
    let newest = reads.iter().max_by_key(|read| read.revision).unwrap_or(oldest);
    let mut gets = vec![count_of(oldest)?];
    if newest.revision != oldest.revision {
        gets.push(count_of(newest)?);
    }
    Ok(gets)
}

fn count_of(read: &PastRead<'_>) -> Result<RequestOp> {
    let get = RangeRequest { key: copy(read.key)?, revision: read.revision, count_only: true, ..Default::default() };
    Ok(RequestOp { request: Some(RequestRange(get)) })
}
