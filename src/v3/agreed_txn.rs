//! Sends a transaction that writes, so that all members apply it or none does.
//!
//! Every member applies what passes through Raft's log, and decides by itself whether to refuse it. One that decides
//! differently has other keys from then on, and no client is told. `txn_survey.rs` finds what some members would overlook.
//! That is shown in an *addition* to the transaction, which changes neither its effect nor its result. For the rights that no
//! addition can show cheaply, `rights.rs` asks beforehand. That takes a round trip, and misses a right that is revoked in
//! between. `past_reads.rs` is for gets at a revision, and `shown_put.rs` for puts that are all nested. The keys API needs
//! none of this, because it builds its transactions with `compat/txn.rs`.

use bytes::Bytes;
use prost::Message;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result, decode_error};
use super::features::Feature;
use super::past_reads::nested_check;
use super::read_set::ReadSet;
use super::refusal_code::RefusalCode;
use super::rights::{Right, comparison_that_reads};
use super::shown_put::{ShownPut, put_of};
use super::txn_survey::{Keys, Survey};
use super::wire::messages::{TxnRequest, TxnResponse};
use super::wire::method;
use super::wire::reader::{Field, Reader};
use crate::common::error::{self, Effect};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::grpc::message::PREFIX_LEN;
use crate::types::kv::txn::MAX_OPERATIONS;

impl EndpointAttempt<'_> {
    /// Like `send_if`, for a transaction that writes. `txn` has its gRPC prefix.
    pub async fn send_agreed_txn(&self, read_set: Option<&ReadSet>, txn: &Bytes, effect: Effect) -> Result<Bytes> {
        let send = |message| self.send_if(read_set, method::TXN, message, effect);
        let fields = txn.get(PREFIX_LEN..).unwrap_or_default();
        let survey = Survey::of(fields)?;
        let compared = self.ask_for_rights_or_compare(&survey).await?;
        if let Some(key) = survey.hidden_put() {
            let shown = ShownPut::new(&txn.slice_ref(fields), &survey, key, compared)?;
            match send(joined(&shown.then_branch, &shown.rest)?).await {
                Ok(response) => {
                    let max_body = self.api.config().max_body;
                    let unusable = |why| decode_error(self.endpoint.url(), method::TXN, why, effect, max_body);
                    return Ok(shown.as_asked(response).map_err(unusable)?);
                }
                Err(AttemptError::Refused(refusal)) if may_be_due_to_shown_put(RefusalCode::of(&refusal)) => {
                    self.require_room(key).await?;
                }
                Err(attempt_error) => return Err(attempt_error),
            }
        }
        if survey.has_past_reads() && !self.can_nest().await? {
            return self.send_with_detached_reads(read_set, txn, &survey, effect).await;
        }
        let mut addition = TxnRequest::default();
        addition.success.extend(nested_check(&survey.past_reads_of_then)?);
        addition.failure.extend(nested_check(&survey.past_reads_of_else)?);
        if !compared.is_empty() {
            for keys in compared {
                addition.compare.push(comparison_that_reads(keys)?);
            }
            if let Some(response) = self.send_with_addition(read_set, txn, &addition, effect).await? {
                return Ok(response);
            }
            self.require_right(Right::Read, compared).await?;
            addition.compare.clear();
        }
        if !survey.has_past_reads() {
            return send(txn.clone()).await;
        }
        match self.send_with_addition(read_set, txn, &addition, effect).await? {
            Some(response) => Ok(response),
            None => self.send_with_detached_reads(read_set, txn, &survey, effect).await,
        }
    }

    /// Returns None if etcd has no room for the addition.
    async fn send_with_addition(
        &self,
        read_set: Option<&ReadSet>,
        txn: &Bytes,
        addition: &TxnRequest,
        effect: Effect,
    ) -> Result<Option<Bytes>> {
        let send = |message| self.send_if(read_set, method::TXN, message, effect);
        match send(joined(txn, addition)?).await {
            Ok(response) => Ok(Some(without_added_part(response, addition))),
            Err(AttemptError::Refused(refusal)) => match RefusalCode::of(&refusal) {
                Some(RefusalCode::TooManyOps | RefusalCode::RequestTooLarge) => Ok(None),
                // kine takes only a few forms of transactions, and has neither members nor users.
                None => send(txn.clone()).await.map(Some),
                Some(_) => Err(AttemptError::Refused(refusal)),
            },
            Err(attempt_error) => Err(attempt_error),
        }
    }

    /// Returns the keys whose right to read is left to comparisons.
    async fn ask_for_rights_or_compare<'s>(&self, survey: &'s Survey<'s>) -> Result<&'s [Keys<'s>]> {
        let hides_rights =
            [&survey.small_reads, &survey.large_reads, &survey.writes].iter().any(|keys| !keys.is_empty());
        if !hides_rights || !self.may_have_narrow_rights().await? {
            // Such a client has all rights or none, so any one stands for all.
            return Ok(if survey.shows_a_right() { &[] } else { survey.any_written_key.as_slice() });
        }
        self.require_right(Right::Read, &survey.large_reads).await?;
        self.require_right(Right::Write, &survey.writes).await?;
        if survey.small_reads.len() > MAX_OPERATIONS {
            self.require_right(Right::Read, &survey.small_reads).await?;
            return Ok(&[]);
        }
        Ok(&survey.small_reads)
    }

    /// Fails if the store is full. It writes nothing, and misses an alarm that is raised afterwards.
    async fn require_room(&self, key: &[u8]) -> Result<()> {
        let check = TxnRequest { failure: vec![put_of(key)?], ..TxnRequest::default() };
        self.send_auxiliary::<TxnResponse>(method::TXN, &check).await?;
        Ok(())
    }

    async fn can_nest(&self) -> Result<bool> {
        match self.require(Feature::NestedTransaction).await {
            Err(AttemptError::Answered(error)) if error.status() == Status::Unsupported => Ok(false),
            result => result.map(|()| true),
        }
    }
}

/// The put takes room. And etcd finds it in a delete that begins at its key, even if that range has no keys.
fn may_be_due_to_shown_put(code: Option<RefusalCode>) -> bool {
    matches!(code, Some(RefusalCode::TooManyOps | RefusalCode::RequestTooLarge | RefusalCode::DuplicateKey))
}

/// In protobuf, the lists of two messages are joined by joining their bytes.
fn joined(txn: &Bytes, addition: &TxnRequest) -> error::Result<Bytes> {
    let total_len = txn.len() + addition.encoded_len();
    let mut message = memory::vec_with_capacity(total_len, "a request")?;
    message.extend_from_slice(txn);
    addition.encode_raw(&mut message);
    if let Some([_, length @ ..]) = message.first_chunk_mut::<PREFIX_LEN>() {
        *length = ((total_len - PREFIX_LEN) as u32).to_be_bytes();
    }
    Ok(message.into())
}

/// Cuts off the last part of the response if that belongs to the addition.
fn without_added_part(mut response: Bytes, addition: &TxnRequest) -> Bytes {
    const SUCCEEDED: u64 = 2;
    const RESPONSES: u64 = 3;
    let Some(mut reader) = Reader::new(&response) else { return response };
    let mut added = &addition.failure;
    let mut start_of_last_part = response.len();
    loop {
        let position = reader.span().start as usize;
        match reader.field() {
            Some((SUCCEEDED, Field::Number(1))) => added = &addition.success,
            Some((RESPONSES, _)) => start_of_last_part = position,
            Some(_) => {}
            None => break,
        }
    }
    if !added.is_empty() {
        response.truncate(start_of_last_part);
    }
    response
}
