//! Sends a transaction that has no room for the check of `past_reads.rs`.
//!
//! The keys at a past revision never change. So its gets at a revision are sent beforehand, each by itself, and a get that
//! cannot fail takes their place. No member then has a revision to judge, whatever is written or compacted meanwhile. A
//! branch whose get has failed is sent without its operations, and the call fails if that branch runs. So etcd does not
//! check the rights for those operations, and a revision that is written meanwhile still counts as a future one.

use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result, decode_error};
use super::kv::decode::invalid_field;
use super::read_set::ReadSet;
use super::refusal_code::RefusalCode;
use super::rights::copy;
use super::txn_survey::{COMPARE, FAILURE, PastRead, SUCCESS, Survey, bytes_in, elements_of, operations_in};
use super::wire::decode::DecodeError;
use super::wire::encoded::{Encoded, EncodedOp, EncodedTxn, EncodedTxnResponse, without_prefix};
use super::wire::messages::RangeRequest;
use super::wire::method;
use super::wire::reader::{Field, Reader, copy_fields};
use crate::cluster::attempt::Failed;
use crate::common::error::{self, Effect, Error};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message::encode;
use crate::rt::future::{BoxFuture, join_bounded};

/// Each may receive a response of the largest size before their sum is checked.
const MAX_RUNNING_GETS: usize = 8;

/// The fields of `TxnResponse`. Every response has its header in the first.
const HEADER: u64 = 1;
const SUCCEEDED: u64 = 2;
const RESPONSES: u64 = 3;

/// The response to a get that was sent beforehand.
struct DetachedRead {
    position: usize,
    /// Without its header, because the part has the revision of the transaction.
    response: Vec<u8>,
}

enum Branch {
    /// Ordered by position.
    Read(Vec<DetachedRead>),
    Failing(AttemptError),
}

impl EndpointAttempt<'_> {
    /// Like `send_agreed_txn`. `survey` is that of `txn`.
    pub(super) fn send_with_detached_reads<'s>(
        &'s self,
        read_set: Option<&'s ReadSet>,
        txn: &'s Bytes,
        survey: &'s Survey<'s>,
        effect: Effect,
    ) -> BoxFuture<'s, Result<Bytes>> {
        Box::pin(async move {
            let then_branch = self.read_for_branch(txn, &survey.past_reads_of_then).await?;
            let else_branch = self.read_for_branch(txn, &survey.past_reads_of_else).await?;
            let fields = without_prefix(txn);
            let rest = encode(&EncodedTxn {
                compare: memory::collect(elements_of(&fields, COMPARE), "a transaction")?,
                success: then_branch.operations(&fields, SUCCESS, &survey.past_reads_of_then)?,
                failure: else_branch.operations(&fields, FAILURE, &survey.past_reads_of_else)?,
            })?;
            // What is left may show fewer rights and puts, so it gets a survey of its own.
            let response = self.send_agreed_txn(read_set, &rest, effect).await?;

            let unusable =
                |why| decode_error(self.endpoint.url(), method::TXN, why, effect, self.api.config().max_body);
            let succeeded = has_succeeded(&response).map_err(unusable)?;
            match if succeeded { then_branch } else { else_branch } {
                Branch::Read(reads) => Ok(with_reads(&response, succeeded, reads).map_err(unusable)?),
                Branch::Failing(attempt_error) => Err(attempt_error),
            }
        })
    }

    async fn read_for_branch(&self, txn: &Bytes, past_reads: &[PastRead<'_>]) -> Result<Branch> {
        let total_len = AtomicUsize::new(0);
        let mut reading = memory::vec_with_capacity(past_reads.len(), "a transaction")?;
        for past_read in past_reads {
            reading.push(self.read_detached(txn, past_read, &total_len));
        }
        let reads = memory::vec_with_capacity(past_reads.len(), "a transaction")?;
        match join_bounded(reading.into_iter(), MAX_RUNNING_GETS, reads).await {
            Ok(mut reads) => {
                reads.sort_unstable_by_key(|read| read.position);
                Ok(Branch::Read(reads))
            }
            Err(attempt_error) if fails_only_its_branch(&attempt_error) => Ok(Branch::Failing(attempt_error)),
            Err(attempt_error) => Err(attempt_error),
        }
    }

    /// Adds the length of the response to `total_len`, because the limit is for all responses of a branch together.
    async fn read_detached(&self, txn: &Bytes, read: &PastRead<'_>, total_len: &AtomicUsize) -> Result<DetachedRead> {
        let Ok(mut get) = RangeRequest::decode(txn.slice_ref(read.get)) else {
            return Err(Error::new(Status::Internal, "a transaction has a malformed get").into());
        };
        // A member that lags would take a revision for a future one.
        get.serializable = false;
        let response = self.send_auxiliary_encoded(method::RANGE, encode(&get)?).await?;
        let max_body = self.api.config().max_body;
        let unusable = |why| decode_error(self.endpoint.url(), method::RANGE, why, Effect::Read, max_body);
        if total_len.fetch_add(response.len(), Ordering::Relaxed) + response.len() > max_body {
            return Err(unusable(DecodeError::TooLarge).into());
        }
        let response = fields_of(&response, |number| number != HEADER).map_err(unusable)?;
        Ok(DetachedRead { position: read.position, response })
    }
}

/// Whether etcd would have applied the other branch in spite of it.
fn fails_only_its_branch(attempt_error: &AttemptError) -> bool {
    match attempt_error {
        AttemptError::Refused(refusal) => RefusalCode::Compacted.is(refusal) || RefusalCode::FutureRevision.is(refusal),
        AttemptError::Answered(error) | AttemptError::Failed(Failed::Final(error)) => {
            error.status() == Status::TooLarge
        }
        _ => false,
    }
}

impl Branch {
    /// The field `branch` of `txn` with a count in place of each past read, so that all operations keep their positions.
    fn operations(&self, txn: &Bytes, branch: u64, past_reads: &[PastRead<'_>]) -> error::Result<Vec<EncodedOp>> {
        if let Branch::Failing(_) = self
            && let Some(past_read) = past_reads.first()
        {
            // Without any operation, a member that lags could answer the transaction alone.
            return Ok(vec![count_of(past_read.key)?]);
        }
        let mut operations = operations_in(txn, branch)?;
        for past_read in past_reads {
            if let Some(operation) = operations.get_mut(past_read.position) {
                *operation = count_of(past_read.key)?;
            }
        }
        Ok(operations)
    }
}

fn count_of(key: &[u8]) -> error::Result<EncodedOp> {
    let count = encode(&RangeRequest { key: copy(key)?, count_only: true, ..RangeRequest::default() })?;
    Ok(Encoded::Range(without_prefix(&count)).into())
}

/// Reads the whole response, so that a broken one does not pass for that of the else branch.
fn has_succeeded(response: &[u8]) -> std::result::Result<bool, DecodeError> {
    let mut reader = Reader::new(response).ok_or(DecodeError::TooLarge)?;
    let mut succeeded = false;
    while !reader.is_empty() {
        match reader.field() {
            Some((SUCCEEDED, Field::Number(number))) => succeeded = number != 0,
            Some((HEADER | RESPONSES, Field::Delimited(_))) => {}
            None | Some((HEADER | SUCCEEDED | RESPONSES, _)) => return Err(invalid_field()),
            Some(_) => {}
        }
    }
    Ok(succeeded)
}

/// The response that the caller's own transaction would have got.
fn with_reads(response: &Bytes, succeeded: bool, reads: Vec<DetachedRead>) -> std::result::Result<Bytes, DecodeError> {
    let mut responses = operations_in(response, RESPONSES).map_err(DecodeError::Failed)?;
    for read in reads {
        let Some(EncodedOp { content: Some(Encoded::Range(part)) }) = responses.get_mut(read.position) else {
            continue;
        };
        let mut joined = fields_of(part, |number| number == HEADER)?;
        memory::reserve(&mut joined, read.response.len(), "an answer").map_err(DecodeError::Failed)?;
        joined.extend_from_slice(&read.response);
        *part = joined.into();
    }
    let header = response.slice_ref(bytes_in(response, HEADER));
    let message = encode(&EncodedTxnResponse { header, succeeded, responses }).map_err(DecodeError::Failed)?;
    Ok(without_prefix(&message))
}

fn fields_of(message: &[u8], is_wanted: fn(u64) -> bool) -> std::result::Result<Vec<u8>, DecodeError> {
    let mut fields = memory::vec_with_capacity(message.len(), "an answer").map_err(DecodeError::Failed)?;
    copy_fields(message, is_wanted, &mut fields).ok_or_else(invalid_field)?;
    Ok(fields)
}
