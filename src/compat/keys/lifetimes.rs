//! When leases end: what v2 shows as the `ttl` and `expiration` of a node.

use std::time::{SystemTime, UNIX_EPOCH};

use super::lease;
use super::lease::Lease;
use super::spare_leases::SpareLeases;
use crate::common::{error, memory};
use crate::rt::future;
use crate::types::response::{Builder, Expiration, Lifetime};
use crate::v3;
use crate::v3::endpoint_session::{EndpointSession, Result};
use crate::v3::messages::{KeyValue, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};

/// etcd tells the end of one lease at a time. So many questions are on their way together.
const AT_ONCE: usize = 16;

const LEASES: &str = "the leases of an answer";

/// By the id of their lease, in ascending order.
#[derive(Debug, Default)]
pub struct Lifetimes(Vec<Known>);

#[derive(Debug, Clone, Copy)]
struct Known {
    lease: i64,
    ttl: i64,
    expiration: Expiration,
}

impl Lifetimes {
    /// Of a lease that was granted just now.
    pub fn of_new(lease: Lease) -> Lifetimes {
        Lifetimes(vec![Known::new(lease.id, lease.ttl)])
    }

    pub fn knows(&self, lease: i64) -> bool {
        self.of(lease).is_some()
    }

    /// Whether the lease has run out, or is not there any more.
    pub fn is_over(&self, lease: i64) -> bool {
        self.of(lease).is_some_and(|known| known.ttl == 0)
    }

    /// Asks for the leases of these keys.
    pub async fn ask(session: EndpointSession<'_>, keys: impl Iterator<Item = &KeyValue>) -> Result<Lifetimes> {
        let mut leases = memory::collected(keys.map(|key| key.lease).filter(|lease| *lease != 0), LEASES)?;
        leases.sort_unstable();
        leases.dedup();
        let mut known = match leases.as_slice() {
            [] => Vec::new(),
            [lease] => vec![look(session, *lease).await?],
            _ => {
                let known = memory::list(leases.len(), LEASES)?;
                future::join_bounded(leases.into_iter().map(|lease| look(session, lease)), AT_ONCE, known).await?
            }
        };
        known.sort_unstable_by_key(|known| known.lease);
        Ok(Lifetimes(known))
    }

    /// The same for a key that has left its lease just now.
    pub async fn ask_of_left(
        session: EndpointSession<'_>,
        spares: &SpareLeases,
        key: &KeyValue,
        was_deleted: bool,
    ) -> Result<Lifetimes> {
        let request = LeaseTimeToLiveRequest { id: key.lease, keys: true };
        let answer = session.send_auxiliary(v3::method::LEASE_TIME_TO_LIVE, &request).await?;
        lease::leave(session, spares, &answer, was_deleted);
        Ok(Lifetimes(vec![Known::told(key.lease, &answer)]))
    }

    /// Both together.
    pub fn and(mut self, other: Lifetimes) -> Lifetimes {
        self.0.extend(other.0);
        self.0.sort_unstable_by_key(|known| known.lease);
        self
    }

    /// Nothing where the key has no lease.
    pub fn add(&self, builder: &mut Builder, lease: i64) -> error::Result<Lifetime> {
        match self.of(lease) {
            Some(known) => builder.add_lifetime(known.ttl, Some(known.expiration)),
            None => Ok(Lifetime::default()),
        }
    }

    fn of(&self, lease: i64) -> Option<&Known> {
        let position = self.0.binary_search_by_key(&lease, |known| known.lease).ok()?;
        self.0.get(position)
    }
}

impl Known {
    /// etcd rounds down and v2 up. A lease that has run out, whose keys are about to go, has -1.
    fn told(lease: i64, answer: &LeaseTimeToLiveResponse) -> Known {
        let ttl = if answer.ttl < 0 { 0 } else { answer.ttl.saturating_add(1).min(answer.granted_ttl) };
        Known::new(lease, ttl)
    }

    fn new(lease: i64, ttl: i64) -> Known {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let unix_seconds = i64::try_from(now.as_secs()).unwrap_or(0).saturating_add(ttl);
        let nanoseconds = i32::try_from(now.subsec_nanos()).unwrap_or(0);
        Known { lease, ttl, expiration: Expiration { unix_seconds, nanoseconds } }
    }
}

async fn look(session: EndpointSession<'_>, lease: i64) -> Result<Known> {
    let request = LeaseTimeToLiveRequest { id: lease, keys: false };
    Ok(Known::told(lease, &session.send_auxiliary(v3::method::LEASE_TIME_TO_LIVE, &request).await?))
}
