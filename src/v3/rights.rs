//! Asks for rights with transactions that run nothing, and that every member judges alike.

use std::time::{Duration, Instant};

use bytes::Bytes;

use super::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use super::probes::wants_login;
use super::refusal_code::RefusalCode;
use super::txn_survey::Keys;
use super::wire::messages::compare::{CompareResult, CompareTarget, TargetUnion};
use super::wire::messages::request_op::Request::{self, RequestDeleteRange, RequestRange};
use super::wire::messages::{Compare, DeleteRangeRequest, RangeRequest, RequestOp, TxnRequest, TxnResponse};
use super::wire::method;
use crate::common::error;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::kv::range::UNBOUNDED;
use crate::types::kv::txn::MAX_OPERATIONS;

#[derive(Clone, Copy)]
pub enum Right {
    Read,
    Write,
}

/// How long a right to all keys is trusted, although somebody may turn authentication on.
const MAX_AGE_OF_ALL_RIGHTS: Duration = Duration::from_secs(1);

/// What etcd has said when a client without a token asked for the right to all keys.
#[derive(Default)]
pub struct AllRights(Mutex<Option<Answer>>);

#[derive(Clone, Copy)]
enum Answer {
    Yes(Instant),
    No,
}

impl EndpointAttempt<'_> {
    /// False if the client has all rights or none. A certificate names a user only if the cluster has authentication.
    pub(super) async fn may_have_narrow_rights(&self) -> Result<bool> {
        if !self.api.has_user() {
            return Ok(false);
        }
        if self.login(None).await?.is_some_and(|login| login.token().is_some()) {
            return Ok(true);
        }
        let last_answer = &self.api.state.all_rights.0;
        match *last_answer.lock() {
            Some(Answer::No) => return Ok(true),
            Some(Answer::Yes(asked_at)) if clock::since(asked_at) < MAX_AGE_OF_ALL_RIGHTS => return Ok(false),
            _ => {}
        }
        let asked_at = clock::now();
        let all = Keys { key: UNBOUNDED, end: UNBOUNDED };
        let mut never_run = Vec::new();
        for right in [Right::Read, Right::Write] {
            never_run.push(RequestOp { request: Some(operation_that_needs(right, &all)?) });
        }
        let check = TxnRequest { failure: never_run, ..TxnRequest::default() };
        let answer = match self.send_auxiliary::<TxnResponse>(method::TXN, &check).await {
            Ok(_) => Answer::Yes(asked_at),
            Err(AttemptError::Refused(refusal)) if wants_login(&refusal) => Answer::No,
            Err(AttemptError::Refused(_)) => return Ok(true),
            Err(attempt_error) => return Err(attempt_error),
        };
        *last_answer.lock() = Some(answer);
        Ok(matches!(answer, Answer::No))
    }

    /// Fails as etcd does unless the user has this right for all these keys, which are sorted.
    pub(super) async fn require_right(&self, right: Right, all: &[Keys<'_>]) -> Result<()> {
        // Most users have their rights for a whole prefix, so one request can take the place of many.
        if all.len() > MAX_OPERATIONS {
            let end = common_end(all)?;
            let key = all.first().map_or(UNBOUNDED, |first| first.key);
            match self.ask_for_right(right, &[Keys { key, end: &end }]).await {
                Err(AttemptError::Refused(_)) => {}
                result => return result,
            }
        }
        let mut chunk_len = MAX_OPERATIONS;
        let mut rest = all;
        while !rest.is_empty() {
            let (chunk, later) = rest.split_at(chunk_len.min(rest.len()));
            match self.ask_for_right(right, chunk).await {
                Ok(()) => rest = later,
                // The server has a lower limit than etcd's default.
                Err(AttemptError::Refused(refusal)) if RefusalCode::TooManyOps.is(&refusal) && chunk.len() > 1 => {
                    chunk_len = chunk.len() / 2;
                }
                Err(attempt_error) => return Err(attempt_error),
            }
        }
        Ok(())
    }

    /// etcd checks the rights for a branch even if it does not run. A transaction of only gets does not pass through Raft's
    /// log, so the member that answers judges it alone.
    async fn ask_for_right(&self, right: Right, all: &[Keys<'_>]) -> Result<()> {
        let mut never_run = Vec::new();
        for keys in all {
            never_run.push(RequestOp { request: Some(operation_that_needs(right, keys)?) });
        }
        let check = TxnRequest { failure: never_run, ..TxnRequest::default() };
        self.send_auxiliary::<TxnResponse>(method::TXN, &check).await?;
        Ok(())
    }
}

/// A delete stands for a put too, because one branch may delete a key twice.
fn operation_that_needs(right: Right, keys: &Keys<'_>) -> error::Result<Request> {
    let key = copy(keys.key)?;
    let range_end = copy(keys.end)?;
    Ok(match right {
        Right::Read => RequestRange(RangeRequest { key, range_end, ..RangeRequest::default() }),
        Right::Write => RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv: false }),
    })
}

/// A comparison that always holds, and that needs the right to read these keys.
pub fn comparison_that_reads(keys: &Keys<'_>) -> error::Result<Compare> {
    Ok(Compare {
        result: CompareResult::Greater.into(),
        target: CompareTarget::Version.into(),
        key: copy(keys.key)?,
        range_end: copy(keys.end)?,
        target_union: Some(TargetUnion::Version(-1)),
    })
}

/// A range end that lies behind all these keys.
fn common_end(all: &[Keys<'_>]) -> error::Result<Vec<u8>> {
    if all.iter().any(|keys| keys.end == UNBOUNDED) {
        return Ok(UNBOUNDED.to_vec());
    }
    let last = all.iter().map(|keys| keys.key.max(keys.end)).max().unwrap_or_default();
    memory::collect(last.iter().copied().chain([0]), "a key")
}

pub fn copy(key: &[u8]) -> error::Result<Bytes> {
    Ok(memory::copy_bytes(key, "a key")?.into())
}
