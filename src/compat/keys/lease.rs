//! The leases of keys with a TTL. Each such key has its own.

use std::time::Duration;

use super::call::KeysCall;
use super::state::SpareLeases;
use crate::cluster::endpoint::Endpoint;
use crate::common::random;
use crate::net::deadline::Budget;
use crate::net::progress::Progress;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::keys::Ttl;
use crate::v3::Api;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::lease::{auxiliary, is_proven};
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{
    LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseTimeToLiveResponse, ResponseHeader,
};
use crate::v3::wire::method;

/// The ids of the library's leases start with "v2k". Any other lease may hold keys that the library does not know of.
const TAG: i64 = 0x0076_326b;
const TAG_SHIFT: u32 = 40;

/// Set in the id of a lease granted for a refresh, so that watches can recognize the refresh and report no event.
const REFRESH_BIT: i64 = 1 << (TAG_SHIFT - 1);

/// A revoke is abandoned after this time, since the lease expires anyway.
const REVOKE_TIMEOUT: Duration = Duration::from_secs(3);

/// Why a key gets a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    Value,
    Refresh,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct Lease {
    pub id: i64,
    /// In seconds. It may exceed the requested TTL, because etcd grants no less than an election takes.
    pub ttl: i64,
    /// Whether it belonged to a deleted key, whose event a watch may not have processed yet.
    pub is_spare: bool,
    /// The header of its renewal. None for a new lease.
    pub renewal: Option<ResponseHeader>,
    /// When it was granted or renewed for this call.
    pub began_at: Option<Moment>,
}

impl Lease {
    /// A leader that was deposed still answers renewals. `current` is from a quorum, and not older than the call.
    pub fn is_proven_by(&self, current: &ResponseHeader) -> bool {
        self.renewal.is_none_or(|renewal| is_proven(&renewal, current))
    }
}

pub fn is_ours(id: i64) -> bool {
    id >> TAG_SHIFT == TAG
}

/// Whether a put that changed a key's lease from `before` to `id` was a refresh.
pub fn is_refreshed(id: i64, before: Option<i64>) -> bool {
    is_ours(id) && (id & REFRESH_BIT != 0 || before == Some(id))
}

fn new_id(reason: Reason) -> i64 {
    let random = random::generator().i64(0..REFRESH_BIT);
    TAG << TAG_SHIFT | random | if reason == Reason::Refresh { REFRESH_BIT } else { 0 }
}

#[inline(never)]
pub fn grant(KeysCall { attempt, state, .. }: KeysCall<'_>, ttl: Ttl, reason: Reason) -> BoxFuture<'_, Result<Lease>> {
    Box::pin(async move {
        if reason == Reason::Value
            && let Some(spare) = state.spare_leases.take(ttl)
        {
            match renew(attempt, spare.id, ttl).await {
                Ok(Some(lease)) => return Ok(Lease { is_spare: true, ..lease }),
                Ok(None) | Err(AttemptError::Refused(_)) => {}
                Err(attempt_error) => return Err(attempt_error),
            }
        }
        if reason == Reason::Value
            && let Some(lease) = Box::pin(state.replaced_leases.reuse(attempt, ttl)).await
        {
            return Ok(lease);
        }
        let ttl = i64::try_from(ttl.seconds()).unwrap_or(i64::MAX);
        loop {
            // Two random ids collide about once in 10^12.
            if let Some(granted) = auxiliary::grant(attempt, new_id(reason), ttl).await? {
                return Ok(Lease {
                    id: granted.id,
                    ttl: granted.ttl,
                    began_at: Some(Moment::now()),
                    ..Lease::default()
                });
            }
        }
    })
}

/// Restarts a lease. Returns None if it has expired or has a different TTL.
pub async fn renew(attempt: EndpointAttempt<'_>, id: i64, ttl: Ttl) -> Result<Option<Lease>> {
    let renewed: LeaseKeepAliveResponse =
        attempt.send_auxiliary(method::LEASE_KEEP_ALIVE, &LeaseKeepAliveRequest { id }).await?;
    // The response has the granted TTL, which counts from now, or 0 if the lease has expired.
    let has_same_ttl = u64::try_from(renewed.ttl).ok() == Some(ttl.seconds());
    Ok(has_same_ttl.then_some(Lease {
        id,
        ttl: renewed.ttl,
        is_spare: false,
        renewal: renewed.header,
        began_at: Some(Moment::now()),
    }))
}

/// Revokes a lease that a key no longer uses, or keeps it as a spare. It is left alone if `info` shows that other
/// programs have attached keys to it.
pub fn release(attempt: EndpointAttempt<'_>, spares: &SpareLeases, info: &LeaseTimeToLiveResponse, was_deleted: bool) {
    let Ok(left @ 1..) = u64::try_from(info.ttl) else { return };
    if !is_ours(info.id) || !info.keys.is_empty() {
        return;
    }
    match was_deleted || spares.was_taken(info.id) {
        false => spawn_revoke(attempt, info.id),
        true if info.id & REFRESH_BIT != 0 => {}
        true => {
            let lease = Lease { id: info.id, ttl: info.granted_ttl, is_spare: true, ..Lease::default() };
            spares.keep(lease, Duration::from_secs(left));
        }
    }
}

/// Revokes an empty lease of the library. The call does not wait for the result.
fn spawn_revoke(attempt: EndpointAttempt<'_>, id: i64) {
    if is_ours(id) {
        let revoking = revoke(attempt.api.with_context(None), attempt.endpoint.clone(), id);
        rt::spawn(attempt.api.cluster().poison.guard(revoking));
    }
}

/// Releases the lease of a refused write, unless an earlier copy of the request got no response and may have attached
/// it.
pub fn release_unused(attempt: EndpointAttempt<'_>, spares: &SpareLeases, lease: Lease) {
    match attempt.progress.was_sent_before() {
        true => {}
        false if lease.is_spare => {
            spares.keep(lease, Duration::from_secs(u64::try_from(lease.ttl).unwrap_or(0)));
        }
        false => spawn_revoke(attempt, lease.id),
    }
}

async fn revoke(api: Api, endpoint: Endpoint, id: i64) {
    let budget = Budget::default();
    let progress = Progress::default();
    let credentials = api.cluster().credentials_at(&endpoint);
    let (api, endpoint, credentials) = (&api, &endpoint, credentials.as_ref());
    let attempt = EndpointAttempt { api, endpoint, credentials, budget: &budget, progress: &progress };
    // If this fails, the lease expires on its own.
    drop(clock::timeout(REVOKE_TIMEOUT, auxiliary::revoke(attempt, id)).await);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_leases_are_known_by_their_ids() {
        for reason in [Reason::Value, Reason::Refresh].repeat(500) {
            let id = new_id(reason);
            assert!(is_ours(id) && id > 0);
            assert_eq!(is_refreshed(id, Some(7)), reason == Reason::Refresh);
            assert!(is_refreshed(id, Some(id)), "the same lease as before, and a value brings a new one");
        }
        for foreign in [0, 1, -1, i64::MAX, 0x694d_7b01_2345_6789] {
            assert!(!is_ours(foreign) && !is_refreshed(foreign, Some(foreign)));
        }
    }
}
