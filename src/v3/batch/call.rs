//! Runs a key-value call of the application, alone or in a batch.

use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use super::queue::{Batches, Candidate, Entry, Runners, Ticket};
use super::seats::{Ending, Seat};
use crate::cluster::call::describe_interruption;
use crate::cluster::caller::interruption;
use crate::common::error::Result;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::rt::{clock, lane};
use crate::types::kv::response::KvResponse;
use crate::v3::kv::{KvRequest, SingleKey};
use crate::v3::{Api, kv};

/// A larger request costs etcd more for its bytes than for being a request.
const MAX_MESSAGE_LEN: usize = 8 << 10;

pub async fn run(batches: &Arc<Batches>, api: &Api, request: &KvRequest) -> Result<Box<KvResponse>> {
    let started = clock::now();
    let Some(candidate) = candidate(api, request, started) else { return kv::run(api, request).await };
    let (ticket, entry) = batches.enter(api, &candidate, started);
    match entry {
        Entry::Alone => ticket.finish(&candidate, kv::run(api, request).await, started),
        Entry::Seated(seat) => Box::pin(run_seated(api, &candidate, ticket, seat, started)).await,
    }
}

fn candidate<'a>(api: &'a Api, request: &'a KvRequest, started: Instant) -> Option<Candidate<'a>> {
    let (caller, SingleKey { kind, names_lease }) = (&api.caller, request.single_key?);
    let is_wanted = if kind.is_write() { api.config().batches_writes } else { api.config().batches_reads };
    // Older servers check the permissions for the other keys of a lease only outside transactions.
    if !is_wanted
        || request.message.len() > MAX_MESSAGE_LEN
        || caller.traceparent().is_some()
        || (names_lease && api.has_user())
    {
        return None;
    }
    let runners = if lane::shares_sockets() { Runners::Threads } else { Runners::Tasks };
    // On Windows, the sockets of a request are tied to the lane that has begun it.
    (runners == Runners::Threads || caller.pool.is_background()).then(|| Candidate {
        request,
        kind,
        runners,
        context: caller.context.as_ref(),
        deadline: caller.deadline(started),
    })
}

async fn run_seated(
    api: &Api,
    candidate: &Candidate<'_>,
    ticket: Ticket<'_>,
    mut seat: Seat<'_>,
    started: Instant,
) -> Result<Box<KvResponse>> {
    kv::record_native_call(api);
    let (caller, context) = (&api.caller, candidate.context);
    let waited = {
        let interrupted = pin!(interruption(context, &caller.cluster.closed, candidate.deadline));
        first(pin!(std::future::poll_fn(|waker| seat.poll(waker))), interrupted).await
    };
    let left = match waited {
        First::Left(()) => None,
        First::Right(status) => seat.leave().map(|is_in_request| (status, is_in_request)),
    };
    let result = match (left, seat.ending()) {
        (Some((status, is_in_request)), _) => {
            Err(seat.progress().interrupted(status, describe_interruption(status, started, context), is_in_request))
        }
        (None, Some((Ending::Answered(response), Some(part)))) => kv::part_of(response, part),
        (None, Some((Ending::Failed(error), Some(_)))) => Err(error.clone()),
        (None, _) => {
            drop(seat);
            let context = context.cloned().unwrap_or_else(|| Context::since(started, candidate.deadline));
            let (api, sent_at) = (api.with_context(Some(context)), clock::now());
            return ticket.finish(candidate, Box::pin(kv::run(&api, candidate.request)).await, sent_at);
        }
    };
    seat.progress().record_call(caller, started, result.is_err());
    result
}
