//! Makes every member of a full store refuse a transaction whose puts are all nested.
//!
//! Before 3.5.36, 3.6.17 and 3.7.3, a member counts only the puts at the top level, but also in a branch that does not run.
//! So the transaction gets an else branch that never runs, with a put. If it needs its own else branch, it is nested in the
//! then branch. The new top level needs the same rights as the old one, because older members check no others.

use bytes::Bytes;

use super::kv::decode::OP_TXN;
use super::rights::{comparison_that_reads, copy};
use super::txn_survey::{Delete, Keys, SUCCESS, Survey, messages_in, operations_in};
use super::wire::decode::DecodeError;
use super::wire::encoded::{Encoded, EncodedTxn};
use super::wire::messages::request_op::Request::{RequestDeleteRange, RequestPut};
use super::wire::messages::{DeleteRangeRequest, PutRequest, RequestOp, TxnRequest};
use super::wire::reader::copy_fields;
use crate::common::error::Result;
use crate::common::memory;
use crate::net::grpc::message::encode;

pub struct ShownPut {
    /// The transaction without the rest of its top level, and with its gRPC prefix.
    pub then_branch: Bytes,
    /// Comparisons that always hold, and the else branch.
    pub rest: TxnRequest,
    is_nested: bool,
}

impl ShownPut {
    /// `txn` has no gRPC prefix, and puts `key`. The right to read `compared` is shown too.
    pub fn new(txn: &Bytes, survey: &Survey<'_>, key: &[u8], compared: &[Keys<'_>]) -> Result<ShownPut> {
        // A get at a revision is nested so that no member drops it.
        let is_nested = !survey.comparisons.is_empty()
            || survey.else_has_more_than_deletes
            || !survey.past_reads_of_then.is_empty();
        let put = Keys { key, end: b"" };
        let mut read = memory::collect(compared.iter().chain(&survey.comparisons).copied(), "a transaction")?;
        let mut rest = TxnRequest::default();
        for delete in &survey.deletes {
            if delete.branch == SUCCESS && !is_nested {
                continue;
            }
            memory::reserve(&mut rest.failure, 2, "a transaction")?;
            if !delete.keys.has(key) {
                rest.failure.push(piece_of(delete, delete.keys)?);
                continue;
            }
            rest.failure.extend(pieces_around(delete, key)?);
            if delete.returns_previous {
                memory::reserve(&mut read, 1, "a transaction")?;
                read.push(put);
            }
        }
        memory::reserve(&mut rest.failure, 1, "a transaction")?;
        rest.failure.push(put_of(key)?);
        read.sort_unstable();
        read.dedup();
        memory::reserve(&mut rest.compare, read.len(), "a transaction")?;
        for keys in &read {
            rest.compare.push(comparison_that_reads(keys)?);
        }
        let success = if is_nested { vec![Encoded::Txn(txn.clone()).into()] } else { operations_in(txn, SUCCESS)? };
        let then_branch = encode(&EncodedTxn { success, ..EncodedTxn::default() })?;
        Ok(ShownPut { then_branch, rest, is_nested })
    }

    /// The response that the caller's own transaction would have got.
    pub fn as_asked(&self, response: Bytes) -> Result<Bytes, DecodeError> {
        const HEADER: u64 = 1;
        const RESPONSES: u64 = 3;
        if !self.is_nested {
            return Ok(response);
        }
        let malformed = || DecodeError::Malformed("it lacks the part of a nested transaction".to_owned());
        let part = field_of(&response, RESPONSES).ok_or_else(malformed)?;
        let inner = field_of(part, OP_TXN).ok_or_else(malformed)?;
        let mut joined = memory::vec_with_capacity(response.len(), "an answer").map_err(DecodeError::Failed)?;
        // Only the outermost header is filled in.
        copy_fields(&response, |number| number == HEADER, &mut joined).ok_or_else(malformed)?;
        copy_fields(inner, |number| number != HEADER, &mut joined).ok_or_else(malformed)?;
        Ok(joined.into())
    }
}

pub fn put_of(key: &[u8]) -> Result<RequestOp> {
    let put = PutRequest { key: copy(key)?, ..PutRequest::default() };
    Ok(RequestOp { request: Some(RequestPut(put)) })
}

/// etcd refuses a branch that both deletes and puts a key.
fn pieces_around(delete: &Delete<'_>, key: &[u8]) -> Result<Vec<RequestOp>> {
    let mut pieces = Vec::new();
    if delete.keys.key < key {
        pieces.push(piece_of(delete, Keys { end: key, ..delete.keys })?);
    }
    let next: Vec<u8> = memory::collect(key.iter().copied().chain([0]), "a key")?;
    if delete.keys.has(&next) {
        pieces.push(piece_of(delete, Keys { key: &next, ..delete.keys })?);
    }
    Ok(pieces)
}

fn piece_of(delete: &Delete<'_>, keys: Keys<'_>) -> Result<RequestOp> {
    let piece =
        DeleteRangeRequest { key: copy(keys.key)?, range_end: copy(keys.end)?, prev_kv: delete.returns_previous };
    Ok(RequestOp { request: Some(RequestDeleteRange(piece)) })
}

fn field_of(message: &[u8], wanted: u64) -> Option<&[u8]> {
    messages_in(message).find(|(number, _)| *number == wanted).map(|(_, content)| content)
}
