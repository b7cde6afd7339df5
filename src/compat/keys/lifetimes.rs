//! Fetches the remaining time of leases, which v2 shows as the `ttl` and `expiration` of a node.

use std::time::UNIX_EPOCH;

use super::lease;
use super::lease::Lease;
use super::spare_leases::SpareLeases;
use crate::common::{error, memory};
use crate::rt::clock;
use crate::rt::future;
use crate::types::response::{Builder, Expiration, Lifetime};
use crate::v3::endpoint_session::{EndpointSession, Result};
use crate::v3::messages::{KeyValue, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};
use crate::v3::method;

/// etcd reports one lease per request. This many requests run concurrently.
const MAX_CONCURRENT: usize = 16;

const LEASES: &str = "the leases of an answer";

/// The lifetimes of leases, sorted by lease id.
#[derive(Debug, Default)]
pub struct Lifetimes(Vec<LeaseLifetime>);

#[derive(Debug, Clone, Copy)]
struct LeaseLifetime {
    lease: i64,
    ttl: i64,
    expiration: Expiration,
}

impl Lifetimes {
    /// The lifetime of a lease that was just granted.
    pub fn from_granted(lease: Lease) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::new(lease.id, lease.ttl)])
    }

    pub fn contains(&self, lease: i64) -> bool {
        self.find(lease).is_some()
    }

    /// Whether the lease has expired or no longer exists.
    pub fn has_expired(&self, lease: i64) -> bool {
        self.find(lease).is_some_and(|known| known.ttl == 0)
    }

    /// Fetches the lifetimes of these keys' leases.
    pub async fn fetch(session: EndpointSession<'_>, keys: impl Iterator<Item = &KeyValue>) -> Result<Lifetimes> {
        let mut leases = memory::collect(keys.map(|key| key.lease).filter(|lease| *lease != 0), LEASES)?;
        leases.sort_unstable();
        leases.dedup();
        let mut known = match leases.as_slice() {
            [] => Vec::new(),
            [lease] => vec![fetch_one(session, *lease).await?],
            _ => {
                let known = memory::vec_with_capacity(leases.len(), LEASES)?;
                future::join_bounded(leases.into_iter().map(|lease| fetch_one(session, lease)), MAX_CONCURRENT, known)
                    .await?
            }
        };
        known.sort_unstable_by_key(|known| known.lease);
        Ok(Lifetimes(known))
    }

    /// Fetches the lifetime of the lease that a key had until just now, and releases that lease.
    pub async fn fetch_and_release(
        session: EndpointSession<'_>,
        spares: &SpareLeases,
        key: &KeyValue,
        was_deleted: bool,
    ) -> Result<Lifetimes> {
        let request = LeaseTimeToLiveRequest { id: key.lease, keys: true };
        let response = session.send_auxiliary(method::LEASE_TIME_TO_LIVE, &request).await?;
        lease::release(session, spares, &response, was_deleted);
        Ok(Lifetimes(vec![LeaseLifetime::from_response(key.lease, &response)]))
    }

    pub fn merge(mut self, other: Lifetimes) -> Lifetimes {
        self.0.extend(other.0);
        self.0.sort_unstable_by_key(|known| known.lease);
        self
    }

    /// Adds a lease's lifetime to a response. The result is empty for a key without a lease.
    pub fn add(&self, builder: &mut Builder, lease: i64) -> error::Result<Lifetime> {
        match self.find(lease) {
            Some(known) => builder.add_lifetime(known.ttl, Some(known.expiration)),
            None => Ok(Lifetime::default()),
        }
    }

    fn find(&self, lease: i64) -> Option<&LeaseLifetime> {
        let position = self.0.binary_search_by_key(&lease, |known| known.lease).ok()?;
        self.0.get(position)
    }
}

impl LeaseLifetime {
    /// etcd rounds the TTL down and v2 rounds it up. An expired lease, whose keys are about to be removed, has -1.
    fn from_response(lease: i64, response: &LeaseTimeToLiveResponse) -> LeaseLifetime {
        let ttl = if response.ttl < 0 { 0 } else { response.ttl.saturating_add(1).min(response.granted_ttl) };
        LeaseLifetime::new(lease, ttl)
    }

    fn new(lease: i64, ttl: i64) -> LeaseLifetime {
        let now = clock::wall_time().duration_since(UNIX_EPOCH).unwrap_or_default();
        let unix_seconds = i64::try_from(now.as_secs()).unwrap_or(0).saturating_add(ttl);
        let nanoseconds = i32::try_from(now.subsec_nanos()).unwrap_or(0);
        LeaseLifetime { lease, ttl, expiration: Expiration { unix_seconds, nanoseconds } }
    }
}

async fn fetch_one(session: EndpointSession<'_>, lease: i64) -> Result<LeaseLifetime> {
    let request = LeaseTimeToLiveRequest { id: lease, keys: false };
    Ok(LeaseLifetime::from_response(lease, &session.send_auxiliary(method::LEASE_TIME_TO_LIVE, &request).await?))
}
