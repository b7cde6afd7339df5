//! Runs a call of the keys API over v2. A write follows a quorum read, unless a quorum has just answered: see
//! `cluster/last_quorum.rs`. A write in flight cannot be saved, because v2 has no guard that watchers would not see.

use std::time::{Duration, Instant};

use super::request::keys_request;
use super::response::{DENIED, denial, index_of};
use crate::cluster::call::Answered;
use crate::cluster::caller::Caller;
use crate::cluster::steps::{Steps, join_errors, with_earlier};
use crate::common::error::{Effect, Result};
use crate::common::mutex::Mutex;
use crate::net::message::Request;
use crate::rt::clock;
use crate::rt::future::boxed_cold;
use crate::types::key_path::ABSENT_KEY;
use crate::types::keys::{GetOptions, Operation};
use crate::v2::call::run_at;

/// How long writes go without the read after it was refused. Each refusal costs etcd a password hash and a line in its log.
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(60);

/// When etcd last refused the read before a write. It checks the user's rights first, so that proves no quorum.
#[derive(Default)]
pub struct ReadRefusal(Mutex<Option<Instant>>);

impl ReadRefusal {
    fn is_recent(&self) -> bool {
        self.0.lock().is_some_and(|refused_at| clock::since(refused_at) < PAUSE_AFTER_REFUSAL)
    }
}

/// The response is still to be decoded, and may be a refusal.
pub async fn run(caller: &Caller, refusal: &ReadRefusal, request: &Request) -> Result<Answered> {
    let needs_read = request.effect == Effect::OneShotWrite && caller.recent_quorum().is_none() && !refusal.is_recent();
    let answered = match needs_read {
        true => boxed_cold(|| read_and_write(caller, refusal, request)).await?,
        false => run_at(caller, caller.all_endpoints(), request).await?,
    };
    if answered.response.http_status == DENIED {
        return Err(denial(&caller.cluster, request, answered));
    }
    Ok(answered)
}

async fn read_and_write(caller: &Caller, refusal: &ReadRefusal, write: &Request) -> Result<Answered> {
    let steps = Steps::begin(caller.clone());
    let caller = &steps.caller;
    let options = GetOptions { quorum: Some(true), ..GetOptions::default() };
    let read = keys_request(&caller.config().keys, &Operation::Get { key: ABSENT_KEY, options: &options })?;
    let read = Request { is_uncached: true, ..read };
    // The endpoint that answers is pinned, so the write begins there.
    let answered = run_at(caller, caller.all_endpoints(), &read).await?;
    if index_of(&answered.response).unwrap_or(0) == 0 {
        *refusal.0.lock() = Some(clock::now());
    }
    match run_at(caller, caller.all_endpoints(), write).await {
        Ok(written) => Ok(Answered { errors: join_errors(answered.errors, &written.errors), ..written }),
        Err(error) => Err(with_earlier(error, answered.errors)),
    }
}
