//! The steps of a write over v3. It follows a quorum read, unless a quorum has just answered: see
//! `cluster/last_quorum.rs`. A plain set then tries `overwrite.rs`, which can be sent again. Anything else is sent once.

use std::sync::atomic::Ordering;

use super::overwrite::{self, Guard};
use super::{KeysProcedure, Step};
use crate::cluster::call::Answered;
use crate::cluster::policy::{Policy, Source};
use crate::cluster::steps::{Steps, with_earlier};
use crate::common::error::{Effect, Result};
use crate::rt::clock;
use crate::rt::future::boxed_cold;
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::probes::{probe_read, proves_quorum};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::wire::messages::{RangeRequest, RangeResponse};
use crate::v3::wire::method;

pub(super) async fn run(api: Api, procedure: &mut KeysProcedure<'_>) -> Result<Value> {
    if procedure.effect.may_resend() {
        return api.run(procedure).await;
    }
    let steps = Steps::begin(api.caller);
    let api = &Api { caller: steps.caller.clone(), state: api.state };
    if let Some(revision) = api.caller.recent_quorum() {
        let is_guarded = !procedure.state.guard_misses.is_likely();
        return send(api, procedure, Guard { revision, is_own: false }, is_guarded).await;
    }
    let read = boxed_cold(|| read_with_quorum(api, procedure)).await?;
    let Proof { guard, is_key_missing } = read.response.into_object()?;
    send(api, procedure, guard, !is_key_missing).await.map_err(|error| with_earlier(error, read.errors))
}

/// `is_guarded` says whether a plain set tries the guard, whose revision is 0 if none is known.
async fn send(api: &Api, procedure: &mut KeysProcedure<'_>, guard: Guard, is_guarded: bool) -> Result<Value> {
    if !procedure.is_plain_set() || guard.revision == 0 {
        return api.run(procedure).await;
    }
    let misses = &procedure.state.guard_misses;
    if is_guarded && let Some(response) = overwrite::run(api, procedure, guard).await? {
        misses.record(false);
        return Ok(response);
    }
    procedure.step = Step::Whole;
    let response = api.run(procedure).await?;
    let replaced_revision = procedure.notes.replaced_revision.load(Ordering::Relaxed);
    misses.record(!(1..=guard.revision).contains(&replaced_revision));
    Ok(response)
}

/// Leaves the pin at a member with a quorum. The response is a `Proof`.
async fn read_with_quorum(api: &Api, write: &KeysProcedure<'_>) -> Result<Answered<Value>> {
    api.run_at(&api.caller.all_endpoints(), &QuorumRead { write }).await
}

struct Proof {
    guard: Guard,
    is_key_missing: bool,
}

struct QuorumRead<'a> {
    write: &'a KeysProcedure<'a>,
}

impl QuorumRead<'_> {
    /// A plain set counts its own key. That saves a new key the guard which it would fail, and needs no other rights than
    /// the set.
    fn request(&self) -> RangeRequest {
        let mut request = RangeRequest { count_only: true, ..probe_read(false) };
        if self.write.is_plain_set() && !self.write.tree_key.is_root() {
            request.key = self.write.tree_key.file();
        }
        request
    }
}

impl Procedure for QuorumRead<'_> {
    fn describe(&self) -> String {
        self.write.describe()
    }

    fn policy(&self) -> Policy<'_> {
        Policy { source: Source::Quorum, ..Policy::of(Effect::Read) }
    }

    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            if let Err(attempt_error) = attempt.login(None).await {
                return Err(self.write.with_v2_code(attempt_error, attempt.endpoint));
            }
            let response = match attempt.send(method::RANGE, &self.request(), Effect::Read).await {
                Err(AttemptError::Refused(refusal)) if proves_quorum(&refusal) => RangeResponse::default(),
                response => {
                    response.map_err(|attempt_error| self.write.with_v2_code(attempt_error, attempt.endpoint))?
                }
            };
            let last_quorum = &attempt.endpoint.health().last_quorum;
            last_quorum.record(clock::now(), response.header.map_or(0, |header| header.revision));
            let guard = Guard { revision: last_quorum.revision(), is_own: response.header.is_some() };
            let proof = Proof { guard, is_key_missing: response.count == 0 };
            Ok(Value::Object(Box::new(proof)))
        })
    }
}
