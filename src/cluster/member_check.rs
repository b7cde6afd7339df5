//! Asks a member whether it is alive and belongs to a cluster that can decide. One answer serves every watch on the
//! member, so that a thousand quiet watches cost it no more than one.

use std::time::{Duration, Instant};

use super::caller::Caller;
use super::endpoint::{Check, Endpoint};
use super::health::{Proof, Trouble};
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::{Budget, LONGEST_SHARE};
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::rt::resources::Resources;

/// How old the proof may be that a member is not cut off from the others, where its plain answers are to be trusted.
const PROOF_LASTS: Duration = Duration::from_secs(3);

/// The requests that check one member. The client implements this, because they depend on the protocol.
pub trait Probe: Send + Sync {
    /// Succeeds if the member belongs to the majority. Returns the store's index, or 0 if the member reports none.
    fn read_with_quorum<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        patience: Duration,
    ) -> BoxFuture<'a, Result<u64, Error>>;

    /// Succeeds if the member answers a request that needs no other member.
    fn is_alive<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        patience: Duration,
    ) -> BoxFuture<'a, Result<(), Error>>;
}

/// Checks that the member answers, without waiting for a slot that its unanswered requests may hold.
pub async fn is_alive(caller: &Caller, endpoint: &Endpoint, patience: Duration) -> Result<(), Error> {
    caller.cluster.probe.is_alive(&caller.unbounded(), endpoint, patience).await
}

/// An answer to a question not older than `fresh`; a new question may take `patience`.
pub async fn check(caller: &Caller, endpoint: &Endpoint, fresh: Duration, patience: Duration) -> Check {
    let asked_at = Instant::now();
    // Another watch may be asking right now, and more patiently.
    let Ok(mut last) = clock::timeout(patience, endpoint.last_check().lock()).await else {
        let text = format!("no answer to the question of another watch after {} ms", patience.as_millis());
        return Check { asked_at, result: Err(Error::new(Status::Timeout, text).at(endpoint.url())) };
    };
    if let Some(check) = &*last
        && check.asked_at.elapsed() < fresh
    {
        return check.clone();
    }
    // On the internal runtime nothing else looks after what a burst has left over.
    caller.pool.close_idle(Instant::now());
    // In a box, because one asks and thousands may wait.
    let check = Check { asked_at: Instant::now(), result: Box::pin(ask(caller, endpoint, patience)).await };
    *last = Some(check.clone());
    check
}

/// A new question by one who may stand still on the way: it holds nothing that others would wait for.
pub async fn check_without_lock(caller: &Caller, endpoint: &Endpoint, patience: Duration) -> Result<u64, Error> {
    let check = Check { asked_at: Instant::now(), result: Box::pin(ask(caller, endpoint, patience)).await };
    if let Ok(mut last) = endpoint.last_check().try_lock()
        && last.as_ref().is_none_or(|last| last.asked_at < check.asked_at)
    {
        *last = Some(check.clone());
    }
    check.result
}

/// Asks, and notes what the answer says about the endpoint.
async fn ask(caller: &Caller, endpoint: &Endpoint, patience: Duration) -> Result<u64, Error> {
    let started = Instant::now();
    let asked = caller.cluster.probe.read_with_quorum(caller, endpoint, patience).await;
    note(endpoint, started, asked.as_ref().err());
    asked
}

/// Notes what a question to the quorum says about the endpoint, which has failed with `error` or was answered.
pub fn note(endpoint: &Endpoint, asked_at: Instant, error: Option<&Error>) {
    match error {
        None => endpoint.health().answered(Proof::Quorum),
        // Whether it is gone or cut off: only the quorum can show that it is neither.
        Some(error) if error.status() == Status::Timeout => endpoint.health().failed(Trouble::Isolated),
        Some(error) => endpoint.health().failed(Trouble::of(error, asked_at.elapsed())),
    }
}

/// That the member had a majority a moment ago, so that what it answers by itself is not older than that.
pub async fn require_majority(caller: &Caller, endpoint: &Endpoint, budget: &Budget) -> Result<(), Error> {
    // Within its share, so that where nobody can show it the call ends by that, and not by its deadline.
    let share = budget.share.and_then(|share| share.checked_duration_since(Instant::now()));
    let patience = share.unwrap_or(LONGEST_SHARE).mul_f64(0.8);
    let check = check(&caller.unbounded(), endpoint, PROOF_LASTS, patience).await;
    check.result.map(|_| ()).map_err(|error| {
        let (url, why) = (endpoint.url(), error.message());
        let text = format!(
            "{url} cannot show that it belongs to the majority of its cluster, so what it knows may be old: {why}"
        );
        Error::new(Status::NoLeader, text).at(url).with_http_status(error.http_status())
    })
}
