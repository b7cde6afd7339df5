//! Takes one write to a certain end. It is sent until etcd answers. If the answer is a refusal while another copy may
//! still be on its way, the receipt is advanced without the write, which blocks that copy.

use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;

use super::pool::{LEASE_TTL, NO_BRANCH, Reading, Receipt, Receipts, SharedLease};
use super::replay::{self, LostParts};
use super::write::{Layout, Reply, SAME_LEASE, Write, found, if_unchanged, operation, put_receipt};
use crate::cluster::call::{Answered, unless_interrupted};
use crate::cluster::retry::Retries;
use crate::common::error::{Effect, Error, Outcome, Result, one_line};
use crate::common::random;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{First, boxed_cold, first};
use crate::v3::Api;
use crate::v3::endpoint_attempt::decode_error;
use crate::v3::features::Feature;
use crate::v3::read_set::ReadSet;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::request::Request;
use crate::v3::wire::decode::{Decode, DecodeError};
use crate::v3::wire::messages::request_op::Request::RequestDeleteRange;
use crate::v3::wire::messages::{
    DeleteRangeRequest, KeyValue, LeaseGrantRequest, LeaseGrantResponse, RangeRequest, RangeResponse, RequestOp,
    ResponseHeader, TxnResponse,
};
use crate::v3::wire::method;

pub struct Answer<T> {
    pub response: T,
    pub endpoint: Arc<str>,
}

/// Returns the response that etcd would have sent without a receipt. `api` must have the deadline of the whole call.
/// `needs` is the newest feature that the write itself uses.
pub async fn deliver(
    api: &Api,
    write: &Write,
    needs: Option<Feature>,
    read_set: Option<&ReadSet>,
) -> Result<(Answer<Bytes>, LostParts)> {
    let (receipt, is_in_doubt, has_late_copy) = Default::default();
    let mut delivery =
        Delivery { api, write, needs, read_set, retries: Retries::for_call(), receipt, is_in_doubt, has_late_copy };
    let result = delivery.run().await;
    let (Answer { response, endpoint }, lost_parts) = result.map_err(|error| match delivery.is_in_doubt {
        true => error.with_outcome(Outcome::MaybeApplied),
        false => error,
    })?;
    let outcome = if response.succeeded && !write.nests_calls { Outcome::Applied } else { Outcome::MaybeApplied };
    let response = write.encode_response(response).map_err(|error| error.with_outcome(outcome))?;
    Ok((Answer { response, endpoint }, lost_parts))
}

/// Sends a delete once and without a receipt, but leaves out those of other writes. Returns None if it touches none.
pub async fn deliver_once(api: &Api, write: &Write, needs: Option<Feature>) -> Result<Option<Answer<Bytes>>> {
    let Some(txn) = write.without_receipt() else { return Ok(None) };
    let mut request = Request::new(method::TXN, &txn, Effect::OneShotWrite)?;
    request.needs = needs;
    request.members_may_disagree = true;
    let Answered { response, endpoint, .. } = api.send(&request, None).await?;
    let response =
        write.as_asked(&write.txn, response).ok_or_else(|| unexpected(api, &endpoint, Effect::OneShotWrite))?;
    let response = write.encode_response(response).map_err(|error| error.with_outcome(Outcome::MaybeApplied))?;
    Ok(Some(Answer { response, endpoint }))
}

struct Delivery<'a> {
    api: &'a Api,
    write: &'a Write,
    needs: Option<Feature>,
    read_set: Option<&'a ReadSet>,
    retries: Retries,
    /// Goes back to the pool however the call ends.
    receipt: Option<Receipt>,
    /// Whether a copy of the write may have run, or still can.
    is_in_doubt: bool,
    /// Whether one got no response.
    has_late_copy: bool,
}

impl Drop for Delivery<'_> {
    fn drop(&mut self) {
        self.receipt.take().into_iter().for_each(|receipt| self.pool().put_back(receipt));
    }
}

/// What the store had in place of the expected receipt.
type Found = Answer<(ResponseHeader, Option<KeyValue>)>;

impl<'a> Delivery<'a> {
    fn pool(&self) -> &'a Receipts {
        &self.api.state.receipts
    }

    async fn run(&mut self) -> Result<(Answer<TxnResponse>, LostParts)> {
        let mut has_lost_receipt = false;
        loop {
            let receipt = match self.receipt.take().or_else(|| self.pool().take_idle()) {
                Some(receipt) => receipt,
                None => boxed_cold(|| self.create_receipt()).await?,
            };
            let receipt = self.receipt.insert(Receipt { number: receipt.number + 1, ..receipt }).clone();
            let (found, refusal) = match self.send(&receipt).await {
                Ok(Ok(answer)) => return Ok((answer, LostParts::new())),
                Ok(Err(found)) => (found, None),
                Err(error) if !self.is_in_doubt || error.status().is_interruption() => return Err(error),
                Err(error) => match boxed_cold(|| self.settle(&receipt, &error)).await {
                    Ok(Some(found)) => (found, Some(error)),
                    Ok(None) => {
                        self.is_in_doubt = false;
                        return Err(error.not_applied());
                    }
                    Err(unsettled) if unsettled.status().is_interruption() => return Err(unsettled),
                    Err(_) => return Err(error),
                },
            };
            let Answer { response: (header, found), endpoint } = found;
            let reading = match found {
                None if self.is_in_doubt => boxed_cold(|| self.read_history(receipt, header.revision)).await?,
                found => self.receipt.as_mut().map_or(Reading::Lost, |receipt| receipt.read(found.as_ref())),
            };
            match reading {
                Reading::Ran { revision, branches } => {
                    reach(Branch::ResponseIsRebuilt);
                    self.is_in_doubt = false;
                    let header = ResponseHeader { revision, ..header };
                    let rebuilt = Box::pin(replay::rebuild(self.api, &mut self.retries, self.write, header, &branches));
                    let (response, lost_parts) = rebuilt.await?;
                    return Ok((Answer { response, endpoint }, lost_parts));
                }
                Reading::Blocked => {
                    reach(Branch::ReceiptShowsOtherWrite);
                    self.is_in_doubt = false;
                    refusal.map_or(Ok(()), |refusal| Err(refusal.not_applied()))?;
                }
                Reading::Lost => {
                    reach(Branch::ReceiptIsLost);
                    self.receipt = None;
                    self.pool().forget_idle();
                    if self.is_in_doubt {
                        return Err(lost(&endpoint, "so only the keys can tell what has happened; read them"));
                    }
                    if std::mem::replace(&mut has_lost_receipt, true) {
                        let error = lost(&endpoint, "so nothing was changed; find what deletes the receipts");
                        boxed_cold(|| self.retries.pause(&self.api.caller, error)).await?;
                    }
                }
            }
        }
    }

    /// Reads a receipt that no longer exists at revision `gone` as it last was. No copy of the write can run any more.
    async fn read_history(&mut self, mut receipt: Receipt, mut gone: i64) -> Result<Reading> {
        reach(Branch::ReceiptIsReadFromHistory);
        self.receipt = None;
        self.pool().forget_idle();
        let (mut low, mut last) = (receipt.mod_revision, None);
        while low < gone {
            let revision = low.midpoint(gone);
            let get = RangeRequest { key: receipt.key.clone(), revision, ..RangeRequest::default() };
            match self.ask::<RangeResponse>(method::RANGE, &get).await.map(|mut answer| answer.response.kvs.pop()) {
                Ok(Some(found)) if found.create_revision == receipt.create_revision => {
                    (low, last) = (revision + 1, Some(found))
                }
                Ok(_) => gone = revision,
                Err(error) if RefusalCode::Compacted.is_in(&error) => (low, last) = (revision + 1, None),
                Err(error) if RefusalCode::FutureRevision.is_in(&error) => return Ok(Reading::Lost),
                Err(error) => return Err(error),
            }
        }
        let is_unchanged = last.as_ref().is_some_and(|last| last.mod_revision == receipt.mod_revision);
        Ok(if is_unchanged { Reading::Blocked } else { receipt.read(last.as_ref()) })
    }

    /// Sends the write until etcd answers.
    async fn send(&mut self, receipt: &Receipt) -> Result<Result<Answer<TxnResponse>, Found>> {
        let mut lease = self.lease().await?;
        loop {
            let keeps_lease = lease == receipt.lease && self.api.prefers_ignore_lease();
            let (txn, layout) = self.write.guard(receipt, if keeps_lease { SAME_LEASE } else { lease });
            let needs = self.needs.max((layout != Layout::Flat).then_some(Feature::NestedTransaction));
            let mut request = Request::new(method::TXN, &txn, Effect::IdempotentWrite)?;
            request.needs = needs.max(keeps_lease.then_some(Feature::IgnoreValueOrLease));
            request.members_may_disagree = !self.write.nests_calls;
            request.read_set = self.read_set;
            let result = self.api.send(&request, Some(&mut self.retries)).await;
            let has_late_copy = result.as_ref().map_or_else(Error::outcome, |one| one.outcome) != Outcome::NotApplied;
            self.has_late_copy |= has_late_copy;
            self.is_in_doubt |= has_late_copy || request.is_refusal_ambiguous();
            match result {
                Ok(answer) => return self.interpret(answer, layout, lease),
                // The refusal does not say which lease is missing. The receipt's own exists as long as the receipt.
                Err(error) if lease != receipt.lease && RefusalCode::LeaseNotFound.is_in(&error) => {
                    self.pool().retire_lease(lease);
                    lease = receipt.lease;
                }
                Err(error)
                    if error.status() == Status::Unsupported && keeps_lease && !self.api.prefers_ignore_lease() => {}
                Err(error) => return Err(explain_limit(error)),
            }
        }
    }

    fn interpret(
        &mut self,
        Answered { response, endpoint, .. }: Answered<TxnResponse>,
        layout: Layout,
        lease: i64,
    ) -> Result<Result<Answer<TxnResponse>, Found>> {
        let header = response.header.unwrap_or_default();
        match self.write.reply(response, layout).filter(|_| header.revision > 0) {
            Some(Reply::Ran(response)) => {
                self.advance_receipt(header.revision, lease);
                Ok(Ok(Answer { response, endpoint }))
            }
            Some(Reply::Found(found)) => Ok(Err(Answer { response: (header, found), endpoint })),
            None => {
                self.is_in_doubt = true;
                Err(self.unexpected(&endpoint))
            }
        }
    }

    fn advance_receipt(&mut self, mod_revision: i64, lease: i64) {
        if let Some(receipt) = &mut self.receipt {
            (receipt.mod_revision, receipt.lease) = (mod_revision, lease);
        }
    }

    /// Finds out what has become of a write that ended in `error`. Returns None if it has not run, and no longer can.
    async fn settle(&mut self, receipt: &Receipt, error: &Error) -> Result<Option<Found>> {
        reach(Branch::WriteIsSettled);
        // A full store says so before or after it applies a write, so without another copy a read tells. That also
        // works on the older servers that refuse every transaction then.
        if RefusalCode::NoSpace.is_in(error) && !self.has_late_copy {
            let get = RangeRequest { key: receipt.key.clone(), ..RangeRequest::default() };
            let Answered { response, endpoint, .. } = self.ask::<RangeResponse>(method::RANGE, &get).await?;
            let found = response.kvs.into_iter().next();
            let has_changed = found.as_ref().is_none_or(|found| found.mod_revision != receipt.mod_revision);
            let response = (response.header.unwrap_or_default(), found);
            return Ok(has_changed.then_some(Answer { response, endpoint }));
        }
        match self.if_unchanged(receipt, put_receipt(receipt, NO_BRANCH, receipt.lease)).await {
            Err(error) if RefusalCode::NoSpace.is_in(&error) => {
                let delete = DeleteRangeRequest { key: receipt.key.clone(), ..DeleteRangeRequest::default() };
                let found = self.if_unchanged(receipt, operation(RequestDeleteRange(delete))).await?.err();
                self.receipt.take_if(|_| found.is_none());
                Ok(found)
            }
            result => Ok(result?.map(|revision| self.advance_receipt(revision, receipt.lease)).err()),
        }
    }

    /// Runs one operation if the receipt is as expected, and returns its revision.
    async fn if_unchanged(&mut self, receipt: &Receipt, operation: RequestOp) -> Result<Result<i64, Found>> {
        let txn = if_unchanged(receipt, vec![operation]);
        let Answered { response, endpoint, .. } = self.ask::<TxnResponse>(method::TXN, &txn).await?;
        let header = response.header.unwrap_or_default();
        if response.succeeded {
            return Ok(Ok(header.revision));
        }
        let found = found(response).ok_or_else(|| self.unexpected(&endpoint))?;
        Ok(Err(Answer { response: (header, found), endpoint }))
    }

    /// A write cannot create its receipt: its late copy would run again after somebody has deleted that key.
    async fn create_receipt(&mut self) -> Result<Receipt> {
        let mut has_lost_lease = false;
        loop {
            let no_chance = || Error::new(Status::Internal, "the system has no random numbers for a receipt");
            let name = format!("{:016x}", random::unique().ok_or_else(no_chance)?);
            let (key, lease) = ([&self.write.reserved.start, name.as_bytes()].concat().into(), self.lease().await?);
            let absent = Receipt { key, create_revision: 0, mod_revision: 0, lease, number: 0 };
            let revision = match self.if_unchanged(&absent, put_receipt(&absent, NO_BRANCH, lease)).await {
                Ok(Ok(revision)) => revision,
                // Another copy of this request has created it.
                Ok(Err(Answer { response: (_, Some(found)), .. })) => found.create_revision,
                Ok(Err(Answer { endpoint, .. })) => return Err(self.unexpected(&endpoint)),
                Err(error) if RefusalCode::LeaseNotFound.is_in(&error) => {
                    self.pool().retire_lease(lease);
                    if std::mem::replace(&mut has_lost_lease, true) {
                        self.retries.pause(&self.api.caller, error).await?;
                    }
                    continue;
                }
                Err(error) => return Err(self.explain_permission(error)),
            };
            return Ok(Receipt { create_revision: revision, mod_revision: revision, ..absent });
        }
    }

    async fn lease(&mut self) -> Result<i64> {
        match self.pool().current_lease() {
            Some(lease) => Ok(lease),
            None => boxed_cold(|| self.grant_lease()).await,
        }
    }

    async fn grant_lease(&mut self) -> Result<i64> {
        let (pool, caller) = (self.pool(), &self.api.caller);
        let shared = unless_interrupted(caller.context.as_ref(), &caller.cluster.closed, pool.shared_lease()).await?;
        let _granting = match shared {
            SharedLease::Granted(lease) => return Ok(lease),
            SharedLease::ToGrant(guard) => guard,
        };
        // A second copy of this request, or one that is given up, leaves a lease without keys, which expires.
        let (request, asked_at) =
            (LeaseGrantRequest { id: 0, ttl: LEASE_TTL.as_secs().cast_signed() }, clock::uptime());
        let asking = self.ask::<LeaseGrantResponse>(method::LEASE_GRANT, &request);
        let granted = match first(pin!(asking), pin!(pool.lease_of_another())).await {
            First::Left(granted) => granted?,
            First::Right(lease) => return Ok(lease),
        };
        if granted.response.id == 0 {
            return Err(self.unexpected(&granted.endpoint));
        }
        pool.add_lease(granted.response.id, asked_at);
        Ok(granted.response.id)
    }

    /// Counts as a read, because it cannot apply the caller's write.
    async fn ask<T: Decode>(&mut self, method: &'static str, request: &impl Message) -> Result<Answered<T>> {
        self.api.send(&Request::new(method, request, Effect::Read)?, Some(&mut self.retries)).await
    }

    fn explain_permission(&self, error: Error) -> Error {
        if !RefusalCode::PermissionDenied.is_in(&error) {
            return error;
        }
        let (prefix, url) = (String::from_utf8_lossy(&self.write.reserved.start), error.endpoint().unwrap_or_default());
        error.with_message(format!(
            "permission denied at {url} for the receipts below '{}', so the write was not sent; grant {} \
             readwrite on that prefix, or name another prefix for receipts",
            one_line(&prefix),
            self.api.cluster().describe_user(url)
        ))
    }

    fn unexpected(&self, endpoint: &str) -> Error {
        unexpected(self.api, endpoint, Effect::Read)
    }
}

fn unexpected(api: &Api, endpoint: &str, effect: Effect) -> Error {
    let why = DecodeError::Malformed("it does not match a request about a receipt".to_owned());
    decode_error(endpoint, method::TXN, why, effect, api.config().max_body)
}

fn explain_limit(error: Error) -> Error {
    match RefusalCode::TooManyOps.is_in(&error) {
        true => error.with_message(format!("{error}; a receipt counts as one operation, or two beside comparisons, and a delete across the receipts as two")),
        false => error,
    }
}

fn lost(endpoint: &str, consequence: &str) -> Error {
    let why = "it has expired or was deleted, or the cluster was restored";
    Error::new(Status::Io, format!("the receipt of this write is gone at {endpoint} ({why}), {consequence}"))
        .at(endpoint)
}
