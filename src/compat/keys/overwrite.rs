//! A plain set of an existing file, in a form that can be sent again, and so outlasts the death of a member or the leader.
//!
//! Its transaction requires `0 < mod revision <= guard`, where the *guard* is a revision that the store has reached. Any
//! write of the key ends that for good. So at most one copy passes, however late it arrives, and never over a newer
//! write. If a copy fails while another is in doubt, the first change of the key after the guard tells whether that one has
//! passed. A set of which no copy has passed is then sent once without the guard.

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::format;
use super::lease::Lease;
use super::{KeysProcedure, Step};
use crate::common::error::{Effect, Error, Finding, Outcome, Result};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::future::boxed_cold;
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, Result as AttemptResult};
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse, ResponseHeader};
use crate::v3::wire::method;

#[derive(Clone, Copy)]
pub(super) struct Guard {
    pub revision: i64,
    /// Whether the call itself has read it. Otherwise a change after it may have happened before the call began.
    pub is_own: bool,
}

/// Returns None if no copy has passed, or ever can.
pub(super) async fn run(api: &Api, procedure: &mut KeysProcedure<'_>, guard: Guard) -> Result<Option<Value>> {
    procedure.step = Step::Overwrite(guard);
    let error = match api.run_guarded(procedure).await {
        Ok(answered) => return Ok(Some(answered.response)),
        Err(error) if error.finding() == Some(Finding::GuardFailed) => error,
        Err(error) => return Err(error),
    };
    if error.outcome() == Outcome::NotApplied {
        return Ok(None);
    }
    procedure.step = Step::FindCopy(guard);
    match boxed_cold(|| api.run(procedure)).await {
        Ok(Value::Nothing) => Ok(None),
        Ok(response) => Ok(Some(response)),
        Err(cause) if cause.outcome() == Outcome::Applied => Err(cause),
        Err(cause) => Err(unknown_outcome(&cause).with_list(error.list().to_vec())),
    }
}

pub fn guard_failed() -> AttemptError {
    let error = Error::new(Status::Internal, "the key is missing, or has just been written");
    AttemptError::Answered(error.with_finding(Some(Finding::GuardFailed)))
}

/// A refusal of the history must not look like one of the set.
fn unknown_outcome(cause: &Error) -> Error {
    let status = if cause.status().is_interruption() { cause.status() } else { Status::Timeout };
    let text =
        format!("the set got no answer, and the history of its key does not tell its outcome: {}", cause.message());
    Error::new(status, text).with_outcome(Outcome::MaybeApplied)
}

/// Builds the response of the copy that has passed. Returns `Value::Nothing` if none has. Every copy must fail by now.
pub(super) async fn find_copy(call: KeysCall<'_>, value: Bytes, guard: Guard) -> AttemptResult<Value> {
    let (header, before) = read_at(call, guard.revision, false).await?;
    let Some(before) = before else { return Ok(Value::Nothing) };
    let revision = find_first_change(call, &before, guard.revision, header.revision).await?;
    let (_, after) = read_at(call, revision, false).await?;
    let Some(after) = after.filter(|after| after.mod_revision > guard.revision && after.value == value) else {
        return Ok(Value::Nothing);
    };
    let attached: Option<Lease> = call.notes.leases_sent.lock().iter().find(|lease| lease.id == after.lease).copied();
    let has_our_lease =
        if call.ttl().is_some() { attached.is_some() } else { format::own_lease(&after.key, after.lease) == 0 };
    if !has_our_lease {
        return Ok(Value::Nothing);
    }
    // A rival's write of the same value is as good as ours only if the key has had it at some time during the call.
    if !guard.is_own && attached.is_none() {
        let (_, latest) = read_at(call, header.revision, true).await?;
        if latest.is_none_or(|latest| latest.mod_revision != revision) {
            let text = "the key has had that value, perhaps from another writer, and has changed since; read the key";
            return Err(AttemptError::Answered(Error::new(Status::Timeout, text)));
        }
    }
    reach(Branch::OverwriteFindsItsCopy);
    let header = ResponseHeader { revision, ..header };
    let mut change = Change { action: "set", header, node: after, was_removed: false, previous: None };
    // The lease of the previous node is left to expire, because the attempt of that copy may have released it already.
    let lifetimes = call.settle(&mut change, attached).await?;
    change.previous = Some(before);
    call.respond(&change, &lifetimes, &lifetimes)
}

/// Bisects the revisions after `unchanged`, at which the key was `before`, and up to `changed`.
async fn find_first_change(
    call: KeysCall<'_>,
    before: &KeyValue,
    mut unchanged: i64,
    mut changed: i64,
) -> AttemptResult<i64> {
    // The key as it is now usually settles it.
    let mut revision = changed;
    while unchanged < revision {
        match read_at(call, revision, true).await?.1 {
            Some(found) if found.mod_revision == before.mod_revision => unchanged = revision,
            Some(found)
                if found.create_revision == before.create_revision
                    && found.version == before.version.saturating_add(1) =>
            {
                return Ok(found.mod_revision);
            }
            Some(found) => changed = found.mod_revision.min(revision),
            None => changed = revision,
        }
        revision = unchanged.midpoint(changed);
    }
    Ok(changed)
}

/// The header has the store's present revision.
async fn read_at(
    call: KeysCall<'_>,
    revision: i64,
    keys_only: bool,
) -> AttemptResult<(ResponseHeader, Option<KeyValue>)> {
    let request = RangeRequest { key: call.tree_key.file(), revision, keys_only, ..RangeRequest::default() };
    let mut response: RangeResponse = call.attempt.send(method::RANGE, &request, Effect::Read).await?;
    Ok((response.header.unwrap_or_default(), response.kvs.pop()))
}
