//! Checks that a member is alive and has a quorum. All watches on the member share one result, so a thousand idle
//! watches cost no more than one.
//!
//! Silent and isolated endpoints are checked again beside the calls, so that these do not spend their own time to
//! detect a recovery. That needs no thread, because the result matters only while the program makes calls.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::attempt::Failed;
use super::caller::Caller;
use super::endpoint::{Check, Endpoint, Proof, Symptom};
use super::ring::Endpoints;
use crate::common::error::Error;
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::status::Status;
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::net::dns::addresses::Route;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::rt::resources::Resources;

/// How long after a successful check a member's plain reads are trusted.
const MAX_PROOF_AGE: Duration = Duration::from_secs(3);

/// The requests that check one member. The client implements this, because they depend on the protocol.
pub trait Probe: Send + Sync {
    /// Succeeds if the member belongs to the majority. Returns the store's index, or 0 if the member reports none.
    fn read_with_quorum<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<u64, Error>>;

    /// Like `read_with_quorum`, but etcd checks no password or token for it, so it costs little and changes no login.
    fn is_well<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint, timeout: Duration) -> BoxFuture<'a, bool>;

    /// Whether the member serves the APIs that the client uses, and accepts its login.
    fn serves_client<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, bool>;

    /// Names the v2 path of a key that the user reads or watches, in case a probe may not read its own key.
    fn offer_key(&self, path: Arc<str>);

    /// Succeeds if the member answers a request that needs no other member.
    fn is_alive<'a>(
        &'a self,
        caller: &'a Caller,
        endpoint: &'a Endpoint,
        timeout: Duration,
    ) -> BoxFuture<'a, Result<(), Error>>;

    /// Returns the error that says so if the endpoint is a member's peer port.
    fn find_peer_port<'a>(&'a self, caller: &'a Caller, endpoint: &'a Endpoint) -> BoxFuture<'a, Option<Error>>;
}

/// The time for a request that only improves a message.
const DIAGNOSIS_TIMEOUT: Duration = Duration::from_millis(500);

/// A server that speaks HTTP and no gRPC is most often etcd's peer port, which can name the right one.
pub async fn explain_missing_grpc(caller: &Caller, endpoint: &Endpoint, budget: &Budget, failed: Failed) -> Failed {
    let Failed::NotSent(error) = &failed else { return failed };
    if error.status() != Status::ApiNotServed || error.grpc_code() != 0 {
        return failed;
    }
    let left = budget.share_end.or(budget.deadline).map(|end| end.saturating_duration_since(clock::read()) / 2);
    let timeout = left.map_or(DIAGNOSIS_TIMEOUT, |left| left.min(DIAGNOSIS_TIMEOUT));
    match clock::timeout(timeout, caller.cluster.probe.find_peer_port(&caller.unbounded(), endpoint)).await {
        Ok(Some(found)) => Failed::NotSent(error.with_message(found.message().to_owned())),
        _ => failed,
    }
}

/// Checks that the member answers, without waiting for a permit that its unanswered requests may hold.
pub async fn is_alive(caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<(), Error> {
    caller.cluster.probe.is_alive(&caller.unbounded(), endpoint, timeout).await
}

/// Returns the last check if it is younger than `max_age`. Otherwise runs a new one, limited by `timeout`.
pub async fn check(caller: &Caller, endpoint: &Endpoint, max_age: Duration, timeout: Duration) -> Check {
    check_unless(caller, endpoint, |check| check.is_younger_than(max_age), timeout).await
}

/// Like `check`, for a caller that decides by itself whether the last check will do.
pub async fn check_unless(
    caller: &Caller,
    endpoint: &Endpoint,
    is_usable: impl FnOnce(&Check) -> bool,
    timeout: Duration,
) -> Check {
    let asked_at = clock::read();
    // Another watch may be running a check with a longer timeout.
    let Ok(mut last) = clock::timeout(timeout, endpoint.last_check().lock()).await else {
        let text = format!("no answer to the question of another watch after {} ms", timeout.as_millis());
        return Check::new(asked_at, Err(Error::new(Status::Timeout, text).at(endpoint.url())));
    };
    if let Some(check) = &*last
        && is_usable(check)
    {
        return check.clone();
    }
    // On the background thread, nothing else closes the idle connections that a burst leaves.
    caller.pool.close_idle(clock::read());
    // Boxed, because one task runs the probe while thousands may wait.
    let check = Check::new(clock::read(), Box::pin(run_probe(caller, endpoint, timeout)).await);
    *last = Some(check.clone());
    check
}

/// Runs a new check without holding the lock, because this task can be suspended between calls.
pub async fn check_without_lock(caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<u64, Error> {
    let check = Check::new(clock::read(), Box::pin(run_probe(caller, endpoint, timeout)).await);
    if let Ok(mut last) = endpoint.last_check().try_lock()
        && last.as_ref().is_none_or(|last| last.started_at < check.started_at)
    {
        *last = Some(check.clone());
    }
    check.result
}

/// Sends a quorum read and updates the endpoint's health.
async fn run_probe(caller: &Caller, endpoint: &Endpoint, timeout: Duration) -> Result<u64, Error> {
    let (started, route) = (clock::read(), endpoint.route());
    let result = caller.cluster.probe.read_with_quorum(caller, endpoint, timeout).await;
    route.iter().filter(|_| result.is_err()).for_each(Route::leave);
    record_result(endpoint, started, result.as_ref().err());
    match &result {
        Ok(_) => caller.cluster.log_response(endpoint),
        Err(error) => caller.cluster.log_failure(endpoint, error, false),
    }
    result
}

/// Updates the endpoint's health after a quorum request. `error` is None if the request succeeded.
pub fn record_result(endpoint: &Endpoint, asked_at: Instant, error: Option<&Error>) {
    match error {
        None => endpoint.health().record_response(Proof::Quorum),
        // The member is down or cut off. Only a quorum response rules out both.
        Some(error) if error.status() == Status::Timeout => endpoint.health().record_failure(Symptom::Isolated),
        Some(error) => endpoint.health().record_failure(Symptom::of(error, clock::since(asked_at))),
    }
}

/// Fails unless the member recently belonged to the majority. This limits how stale its plain reads can be.
pub async fn require_majority(caller: &Caller, endpoint: &Endpoint, budget: &Budget) -> Result<(), Error> {
    // Finishes within the share, so that a cluster without a majority yields this error and not an expired deadline.
    let share = budget.share_end.and_then(|share| share.checked_duration_since(clock::read()));
    let timeout = share.unwrap_or(MAX_SHARE).mul_f64(0.8);
    let check = check(&caller.unbounded(), endpoint, MAX_PROOF_AGE, timeout).await;
    check.result.map(|_| ()).map_err(|error| {
        let (url, why) = (endpoint.url(), error.message());
        let text = format!(
            "{url} cannot show that it belongs to the majority of its cluster, so what it knows may be old: {why}"
        );
        Error::new(Status::NoLeader, text).at(url).with_http_status(error.http_status())
    })
}

/// A member that takes longer remains unhealthy.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(3);

/// Starts a check of every endpoint that is due for one.
pub fn start_due_checks(caller: &Caller, endpoints: &Endpoints) {
    for endpoint in endpoints.list() {
        if endpoint.health().claim_check() {
            // The check must not wait for a permit that the endpoint's unanswered requests may hold.
            rt::spawn(caller.cluster.poison.guard(recheck(caller.unbounded(), endpoint.clone())));
        }
    }
}

/// Checks the endpoint and updates its health.
async fn recheck(caller: Caller, endpoint: Arc<Endpoint>) {
    faults::here(Site::Look, endpoint.url().as_bytes());
    drop(check_without_lock(&caller, &endpoint, RECHECK_TIMEOUT).await);
}
