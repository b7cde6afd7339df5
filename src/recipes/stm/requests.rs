//! Sends the reads and the commit of a run.

use std::sync::Arc;

use bytes::Bytes;

use super::run::{Run, operation};
use crate::client::turns::KnownKeys;
use crate::cluster::retry::Retries;
use crate::common::error::{Error, Outcome, Result};
use crate::common::key_value::KeyValue;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::KvCall;
use crate::types::kv::operation::Action;
use crate::types::kv::options::Query;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::kv::txn::{Fence, MAX_OPERATIONS, Txn};
use crate::v3::kv::KvRequest;
use crate::v3::kv::decode::begins_refusal_with_get;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::watch::commits::Moment;
use crate::v3::{Api, kv};

/// Reads keys at the run's revision. The first read is linearizable, and gives that revision.
pub async fn fetch(api: &Api, run: &Mutex<Run>, keys: Vec<Vec<u8>>) -> Result<()> {
    for keys in keys.chunks(MAX_OPERATIONS) {
        let (revision, mut gets) = (run.lock().revision, Txn::default());
        let get = |key| operation(key, Action::Get(Query { revision, ..Query::default() }), b"");
        let request = &match keys {
            [key] => KvRequest::new(&KvCall::Single(get(key)?), &api.config().namespace),
            _ => keys
                .iter()
                .try_for_each(|key| gets.add(&get(key)?))
                .and_then(|()| KvRequest::new(&KvCall::Commit(&gets), &api.config().namespace)),
        }?;
        let answered = api.run_with_retries(request, Some(&mut Retries::for_call())).await;
        let response: Box<KvResponse> = answered.map_err(as_conflict_if_revision_is_gone)?.response.try_into()?;
        let KvResponse { buffer, root, responder } = *response;
        let mut run = run.lock();
        run.read_at.get_or_insert_with(Moment::now);
        (run.revision, run.responder) = (if revision == 0 { root.revision } else { revision }, responder);
        let parts = if root.parts.is_empty() { std::slice::from_ref(&root) } else { &root.parts };
        for (key, part) in keys.iter().zip(parts) {
            let stored = part.entries.first().map(|&entry| KeyValue { buffer: buffer.clone(), entry });
            run.set_stored(memory::copy_bytes(key, "a key")?, stored);
        }
    }
    Ok(())
}

/// How many requests `commit` would make now, one after the other.
pub fn count_for_commit(api: &Api, run: &Mutex<Run>) -> Result<u32> {
    let needs_fetch = !run.lock().keys_of_unknown_leases()?.is_empty();
    let for_receipt = api.cluster().receipt_range.as_ref().map_or(0, |_| api.state.receipts.requests_before_write());
    Ok(u32::from(needs_fetch) + for_receipt + 1)
}

/// After a conflict, `Run::known` has what the commit has read, if anything.
pub async fn commit(api: &Api, run: &Mutex<Run>, fence: Option<&Fence>) -> Result<Box<KvResponse>> {
    run.lock().check()?;
    let unknown_leases = run.lock().keys_of_unknown_leases()?;
    fetch(api, run, unknown_leases).await?;
    let ignores_leases = api.prefers_ignore_lease();
    let result = match send_commit(api, run, fence, ignores_leases).await {
        Err(error) if error.status() == Status::Unsupported && ignores_leases => {
            send_commit(api, run, fence, false).await
        }
        result => result,
    };
    match result {
        Err(doubt) if doubt.status() == Status::Condition && !is_conflict(&doubt) => {
            let text = "the cluster was replaced during the commit; read the keys to find its outcome";
            Err(Error::new(Status::Io, text).with_outcome(doubt.outcome()))
        }
        result => result,
    }
}

async fn send_commit(
    api: &Api,
    run: &Mutex<Run>,
    fence: Option<&Fence>,
    ignores_leases: bool,
) -> Result<Box<KvResponse>> {
    let Some(mut txn) = run.lock().transaction(ignores_leases)? else {
        // The reads were linearizable, and at one revision.
        return Ok(run.lock().response(Bytes::new(), Part { succeeded: true, ..Part::empty(PartKind::Txn) }));
    };
    txn.fence = fence.map(Fence::try_clone).transpose()?;
    if let Some(key) = run.lock().only_key().filter(|_| fence.is_none()) {
        // This is also the only form in which kine takes a comparison.
        txn.start_else()?;
        txn.add(&operation(key, Action::Get(Query::default()), b"")?)?;
    }
    let request = KvRequest::new(&KvCall::Commit(&txn), &api.config().namespace)?;
    let mut request = request.with_receipt(api.cluster().receipt_range.as_ref())?;
    request.read_set = run.lock().read_set(api)?;
    let started = clock::now();
    let response = kv::run(api, &request).await.map_err(|error| {
        // With receipts, an earlier copy of the request may have been applied although this one was refused.
        let is_refused = api.cluster().receipt_range.is_none() && begins_refusal_with_get(error.response_head());
        if is_refused { conflict() } else { error }
    })?;
    if response.root.succeeded {
        return Ok(response);
    }
    reach(Branch::UpdateMeetsConflict);
    let mut run = run.lock();
    if let Some((key, read)) = run.only_key().zip(response.root.parts.iter().find(|part| part.kind == PartKind::Get)) {
        let found = read.entries.first().map(|&entry| KeyValue { buffer: response.buffer.clone(), entry });
        let keys = [(memory::copy_bytes(key, "a key")?, found)].into();
        run.known = Some(Arc::new(KnownKeys::new(api, keys, &response, clock::since(started))));
    }
    Err(conflict())
}

pub fn conflict() -> Error {
    Error::new(Status::Condition, "a key has changed since it was read; run the function again")
}

/// Whether the function has to run again.
pub fn is_conflict(error: &Error) -> bool {
    error.status() == Status::Condition && error.outcome() == Outcome::NotApplied
}

fn as_conflict_if_revision_is_gone(error: Error) -> Error {
    match RefusalCode::Compacted.is_in(&error) || RefusalCode::FutureRevision.is_in(&error) {
        true => {
            Error::new(Status::Condition, "etcd no longer has the revision of the first read; run the function again")
        }
        false => error,
    }
}
