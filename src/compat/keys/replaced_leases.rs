//! Uses the lease of an overwritten value for the next one, so that a heartbeat by sets costs etcd one proposal and not three.
//! The key cannot simply keep its lease, because watchers take the same lease and value for a refresh.
//!
//! A lease is kept only if this client has written both values with the same TTL. So a program that writes once leaves none
//! behind, and the others leave about one for each concurrent call.

use std::pin::pin;
use std::time::{Duration, Instant};

use super::lease::{Lease, renew};
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::Ttl;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::wire::messages::{LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};
use crate::v3::wire::method;

/// Further leases are revoked.
const MAX_KEPT: usize = 1024;

/// A grpc-proxy passes renewals on only twice a second, or not at all. If one takes this much longer than another request
/// to the leader, new leases are granted for `PAUSE`.
const MAX_RENEWAL_LAG: Duration = Duration::from_millis(100);
const PAUSE: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct ReplacedLeases(Mutex<Kept>);

#[derive(Default)]
struct Kept {
    /// Each with the time at which it expires.
    leases: Vec<(Lease, Instant)>,
    paused_until: Option<Instant>,
}

impl ReplacedLeases {
    /// Returns false if the caller has to release the lease.
    pub fn keep(&self, lease: Lease, expires_at: Instant) -> bool {
        let (now, mut kept) = (clock::now(), self.0.lock());
        kept.leases.retain(|(_, expires_at)| *expires_at > now);
        let is_kept = kept.leases.len() < MAX_KEPT && kept.paused_until < Some(now);
        kept.leases.extend(is_kept.then_some((lease, expires_at)));
        is_kept
    }

    /// Returns a lease without keys whose TTL has just begun again. One that is of no use is left to expire.
    pub async fn reuse(&self, attempt: EndpointAttempt<'_>, ttl: Ttl) -> Option<Lease> {
        let id = self.take(ttl)?;
        // Another program may have attached keys to it.
        let query = LeaseTimeToLiveRequest { id, keys: true };
        let mut asking = pin!(attempt.send_auxiliary::<LeaseTimeToLiveResponse>(method::LEASE_TIME_TO_LIVE, &query));
        let mut renewing = pin!(renew(attempt, id, ttl));
        let responses = match first(renewing.as_mut(), asking.as_mut()).await {
            First::Left(renewed) => (Ok(renewed), asking.await),
            First::Right(answer) => (clock::timeout(MAX_RENEWAL_LAG, renewing).await, answer),
        };
        let (Ok(Ok(renewed)), Ok(answer)) = responses else {
            *self.0.lock() = Kept { leases: Vec::new(), paused_until: Some(clock::read() + PAUSE) };
            return None;
        };
        renewed.filter(|_| answer.keys.is_empty())
    }

    /// Takes the newest, so that those of a past burst expire.
    fn take(&self, ttl: Ttl) -> Option<i64> {
        let (now, mut kept) = (clock::now(), self.0.lock());
        let fits =
            |(lease, expires_at): &(Lease, Instant)| u64::try_from(lease.ttl) == Ok(ttl.seconds()) && *expires_at > now;
        let position = kept.leases.iter().rposition(fits)?;
        Some(kept.leases.remove(position).0.id)
    }
}
