//! The steps of a write over v3. It follows a quorum read, unless a quorum has just answered: see
//! `cluster/last_quorum.rs`. A plain set then tries `overwrite.rs`, which can be sent again. Anything else is sent once.

use std::sync::atomic::Ordering;

use super::{KeysProcedure, Step, overwrite};
use crate::cluster::policy::{Policy, Source};
use crate::cluster::steps::Steps;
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
    let misses = &procedure.state.guard_misses;
    let recent = api.caller.recent_quorum();
    let guard = match recent {
        Some(revision) if procedure.is_plain_set() && !misses.is_likely() => revision,
        Some(_) => 0,
        None => boxed_cold(|| read_with_quorum(api, procedure)).await?,
    };
    if guard > 0 {
        if let Some(response) = overwrite::run(api, procedure, guard).await? {
            return Ok(response);
        }
        procedure.step = Step::Whole;
        return api.run(procedure).await;
    }
    let response = api.run(procedure).await?;
    if procedure.is_plain_set() {
        let overwritten = procedure.notes.replaced_revision.load(Ordering::Relaxed);
        misses.record(!(1..=recent.unwrap_or(0)).contains(&overwritten));
    }
    Ok(response)
}

/// Leaves the pin at a member with a quorum. Returns the guard for an overwrite, or 0 if the write is none.
async fn read_with_quorum(api: &Api, write: &KeysProcedure<'_>) -> Result<i64> {
    // The same round trip tells a plain set whether its key exists, and its user has the right to read that key.
    let request = match write.is_plain_set() && !write.tree_key.is_root() {
        true => RangeRequest { key: write.tree_key.file(), keys_only: true, ..RangeRequest::default() },
        false => probe_read(false),
    };
    api.with_caller(api.caller.preparing_write()).run(&QuorumRead { request, write }).await?.into_object()
}

struct QuorumRead<'a> {
    request: RangeRequest,
    write: &'a KeysProcedure<'a>,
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
            let response = match attempt.send(method::RANGE, &self.request, Effect::Read).await {
                Err(AttemptError::Refused(refusal)) if proves_quorum(&refusal) => RangeResponse::default(),
                response => {
                    response.map_err(|attempt_error| self.write.with_v2_code(attempt_error, attempt.endpoint))?
                }
            };
            let revision = response.header.map_or(0, |header| header.revision);
            attempt.endpoint.health().last_quorum.record(clock::now(), revision);
            let is_overwrite = self.write.is_plain_set() && !response.kvs.is_empty();
            Ok(Value::Object(Box::new(if is_overwrite { revision } else { 0 })))
        })
    }
}
