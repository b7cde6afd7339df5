//! Uses the lease of an overwritten value for the next one, so that a heartbeat by sets costs etcd one proposal and not three.
//! The key cannot simply keep its lease, because watchers take the same lease and value for a refresh.
//!
//! A lease is kept only if this client has written both values with the same TTL. So a program that writes once leaves none
//! behind, and the others leave about one for each concurrent call.

use std::pin::pin;
use std::time::{Duration, Instant};

use super::lease::{Lease, renew};
use super::lease_pool::LeasePool;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::Ttl;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::wire::messages::{LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};
use crate::v3::wire::method;

/// A grpc-proxy passes renewals on only twice a second, or not at all. If one of the two requests for a used lease takes
/// this much longer than the other, new leases are granted for `PAUSE`.
const MAX_LAG: Duration = Duration::from_millis(100);
const PAUSE: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct ReplacedLeases {
    pool: LeasePool,
    paused_until: Mutex<Option<Instant>>,
}

impl ReplacedLeases {
    /// Returns false if the caller has to release the lease.
    pub fn keep(&self, lease: Lease, remaining: Duration) -> bool {
        *self.paused_until.lock() < Some(clock::now()) && self.pool.keep(lease, remaining)
    }

    /// Returns a lease without keys whose TTL has just begun again. One that is of no use is left to expire.
    pub async fn reuse(&self, attempt: EndpointAttempt<'_>, ttl: Ttl) -> Option<Lease> {
        let id = self.pool.take(ttl)?.id;
        // Another program may have attached keys to it.
        let query = LeaseTimeToLiveRequest { id, keys: true };
        let mut asking = pin!(attempt.send_auxiliary::<LeaseTimeToLiveResponse>(method::LEASE_TIME_TO_LIVE, &query));
        let mut renewing = pin!(renew(attempt, id, ttl));
        let responses = match first(renewing.as_mut(), asking.as_mut()).await {
            First::Left(renewed) => (Ok(renewed), clock::timeout(MAX_LAG, asking).await),
            First::Right(answer) => (clock::timeout(MAX_LAG, renewing).await, Ok(answer)),
        };
        let (Ok(Ok(renewed)), Ok(Ok(answer))) = responses else {
            *self.paused_until.lock() = Some(clock::read() + PAUSE);
            self.pool.clear();
            return None;
        };
        renewed.filter(|_| answer.keys.is_empty())
    }
}
