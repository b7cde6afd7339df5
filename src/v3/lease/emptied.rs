//! Revokes the leases that the writes of both APIs have emptied, so that leases grow with the live keys.
//!
//! Another program may have attached a key to such a lease. So it is revoked only just after etcd has shown it empty.

use std::time::Duration;

use super::auxiliary;
use crate::net::deadline::{Budget, MAX_WAIT};
use crate::rt;
use crate::rt::clock;
use crate::rt::future::join_bounded;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::wire::messages::{LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};
use crate::v3::wire::method;

/// How many leases are revoked at a time. etcd writes them to its disk together, and the usual limits on streams allow it.
pub const REVOKES_AT_ONCE: usize = 96;

/// A revoke is abandoned after this time, since the lease expires anyway.
const REVOKE_TIMEOUT: Duration = Duration::from_secs(3);

/// Starts a revoke that no call waits for. Closing the client does.
pub fn spawn(api: &Api, revoke: impl Future<Output = ()> + Send + 'static) {
    let running = api.state.running_revokes.enter();
    rt::spawn(api.cluster().poison.guard(async move {
        revoke.await;
        drop(running);
    }));
}

/// Whether the answer to a question for a lease's keys shows it alive and empty.
pub fn is_empty(description: &LeaseTimeToLiveResponse) -> bool {
    description.ttl > 0 && description.keys.is_empty()
}

/// For a lease that is known to be empty.
pub async fn revoke(attempt: EndpointAttempt<'_>, id: i64) {
    drop(clock::timeout(REVOKE_TIMEOUT, auxiliary::revoke(attempt, id)).await);
}

/// Neither request needs the right to any key. Fails only if the endpoint does.
pub async fn revoke_if_empty(attempt: EndpointAttempt<'_>, id: i64) -> Result<()> {
    let request = LeaseTimeToLiveRequest { id, keys: true };
    // A blocking client may read the answer only during its next call.
    match clock::timeout(MAX_WAIT, attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &request)).await {
        Ok(Ok(description)) if is_empty(&description) => revoke(attempt, id).await,
        // etcd refuses the question if the lease has a key that this user may not read.
        Ok(Ok(_) | Err(AttemptError::Refused(_))) | Err(_) => {}
        Ok(Err(attempt_error)) => return Err(attempt_error),
    }
    Ok(())
}

pub async fn revoke_all_at(attempt: EndpointAttempt<'_>, ids: &[i64]) -> Result<()> {
    let revokes = ids.iter().copied().map(|id| revoke_if_empty(attempt, id));
    join_bounded(revokes, REVOKES_AT_ONCE, Vec::new()).await.map(drop)
}

/// This avoids the failover, because a proxy that bars these requests must not count as a failed endpoint.
pub async fn revoke_all(api: &Api, ids: &[i64]) {
    for endpoint in api.cluster().ring.current().round() {
        let member = api.at_member(&endpoint, Budget::default());
        if revoke_all_at(member.attempt(), ids).await.is_ok() {
            return;
        }
    }
}
