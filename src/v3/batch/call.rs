//! Runs a key-value call of the application, alone or in a batch.

use std::borrow::Cow;
use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use super::queue::{Batches, Candidate, Ticket};
use super::seats::{Ending, Seat};
use crate::cluster::call::describe_interruption;
use crate::cluster::caller::interruption;
use crate::cluster::config::Config;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::types::kv::response::{KvResponse, Responder};
use crate::v3::kv::{Footprint, KeyCall, KvRequest, SingleKey};
use crate::v3::{Api, kv};

/// A larger request costs etcd more for its bytes than for being a request.
const MAX_MESSAGE_LEN: usize = 8 << 10;

pub async fn run(batches: &Arc<Batches>, api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    let Some(mut turn) = enter(batches, api, request) else { return kv::run(api, request).await };
    kv::record_native_call(api);
    if let Some(response) = turn.wait().await? {
        turn.end_in_batch(false);
        return Ok(response);
    }
    let mut result = kv::run(&turn.api(), request).await;
    let last_responder = turn.end_alone(result.as_ref().map(|response| response.buffer.len()).or_else(response_len));
    // grpc-proxy also caches the parts of a transaction, which do not name their member.
    if let Some(response) = result.as_mut().ok().filter(|response| response.responder.cluster_id == 0) {
        response.responder = last_responder;
    }
    result
}

/// The size of the response to a write whose comparison has not held, which would not have failed a batch.
fn response_len(error: &Error) -> Result<usize, &Error> {
    match error.status() {
        Status::Condition => Ok(error.key_value().map_or(0, |current| current.buffer.len())),
        _ => Err(error),
    }
}

/// A call among the others of its kind. It waits for a batch, or goes alone and counts towards the crowd.
pub struct Turn<'a> {
    api: &'a Api,
    candidate: Candidate<'a>,
    seat: Option<Seat>,
    ticket: Ticket<'a>,
    started: Instant,
    /// When its wait for a batch has ended.
    resumed_at: Option<Instant>,
}

/// Returns None for a request that is never part of a batch.
pub fn enter<'a>(batches: &'a Arc<Batches>, api: &'a Api, request: &'a KvRequest) -> Option<Turn<'a>> {
    let started = clock::now();
    let candidate = candidate(api, request, started)?;
    let (ticket, seat) = batches.enter(api, &candidate, started);
    Some(Turn { api, candidate, seat, ticket, started, resumed_at: None })
}

fn candidate<'a>(api: &'a Api, request: &'a KvRequest, started: Instant) -> Option<Candidate<'a>> {
    let caller = &api.caller;
    if request.message.len() > MAX_MESSAGE_LEN || caller.traceparent().is_some() {
        return None;
    }
    let (kind, footprint) = classify(api, request)?;
    Some(Candidate { request, kind, footprint, context: caller.context.as_ref(), deadline: caller.deadline(started) })
}

/// Whether the settings let such a request be part of a batch.
pub fn is_wanted(config: &Config, request: &KvRequest) -> bool {
    match request.single_key {
        Some(SingleKey { kind, .. }) if kind.is_write() => config.batches_writes,
        Some(_) => config.batches_reads,
        None => config.batches_transactions,
    }
}

/// Returns None if the settings or the servers keep such a request out of batches.
fn classify(api: &Api, request: &KvRequest) -> Option<(KeyCall, Option<Arc<Footprint>>)> {
    if !is_wanted(api.config(), request) {
        return None;
    }
    if let Some(SingleKey { kind, names_lease }) = request.single_key {
        // Older servers check the permissions for the other keys of a lease only outside transactions.
        return (!(names_lease && api.has_user())).then_some((kind, None));
    }
    if !api.may_nest_calls() {
        return None;
    }
    let footprint = Footprint::of(request)?;
    // Before 3.4.44, 3.5.30 and 3.6.11, a member overlooks the right to read that value. A lone call shows it.
    if footprint.has_put_that_reads && api.has_user() {
        return None;
    }
    Some((footprint.kind(), Some(Arc::new(footprint))))
}

impl Turn<'_> {
    /// Returns the call's part of a batch, or None if it has to go alone. An error ends the call.
    pub async fn wait(&mut self) -> Result<Option<Box<KvResponse>>> {
        let Some(seat) = &mut self.seat else { return Ok(None) };
        let result = Box::pin(wait_seated(self.api, &self.candidate, seat, self.started)).await;
        self.resumed_at = Some(clock::now());
        match &result {
            Ok(Some(response)) => self.ticket.record_part(&self.candidate, response.buffer.len()),
            Ok(None) => self.seat = None,
            // As for a lone call, an answer counts as a success even if a comparison has not held.
            Err(error) if is_answered(seat) => {
                self.ticket.record_part(&self.candidate, response_len(error).unwrap_or(0));
                self.end_in_batch(false);
            }
            Err(_) => self.end_in_batch(true),
        }
        result
    }

    /// For the call's own requests, which have what the wait has left of its time.
    pub fn api(&self) -> Cow<'_, Api> {
        if self.resumed_at.is_none() || self.candidate.context.is_some() {
            return Cow::Borrowed(self.api);
        }
        Cow::Owned(self.api.with_context(Some(Context::since(self.started, self.candidate.deadline))))
    }

    /// Records a call that has sent no request of its own.
    pub fn end_in_batch(&self, has_failed: bool) {
        let Some(seat) = &self.seat else { return };
        seat.progress().record_call(&self.api.caller, self.started, has_failed);
    }

    /// `result` has the size of the response. Returns who has answered the last batch.
    pub fn end_alone(self, result: Result<usize, &Error>) -> Responder {
        self.ticket.finish(&self.candidate, result, self.resumed_at.unwrap_or(self.started))
    }
}

fn is_answered(seat: &Seat) -> bool {
    let Some((Ending::Answered(answer), part)) = seat.ending() else { return false };
    part.is_none_or(|part| !answer.lost_parts.contains_key(&part))
}

async fn wait_seated(
    api: &Api,
    candidate: &Candidate<'_>,
    seat: &mut Seat,
    started: Instant,
) -> Result<Option<Box<KvResponse>>> {
    let context = candidate.context;
    let waited = {
        let interrupted = pin!(interruption(context, &api.cluster().closed, candidate.deadline));
        first(pin!(std::future::poll_fn(|waker| seat.poll(waker))), interrupted).await
    };
    let left = match waited {
        First::Left(()) => None,
        First::Right(status) => seat.leave().map(|is_in_request| (status, is_in_request)),
    };
    match (left, seat.ending()) {
        (Some((status, is_in_request)), _) => {
            Err(seat.progress().interrupted(status, describe_interruption(status, started, context), is_in_request))
        }
        (None, Some((Ending::Answered(answer), Some(part)))) => {
            candidate.request.result_in(answer, part, api.config()).map(Some)
        }
        (None, Some((Ending::Failed(error), Some(_)))) => Err(error.clone()),
        (None, _) => Ok(None),
    }
}
