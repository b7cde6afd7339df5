//! Leases without keys that wait for the next key with their TTL.

use std::time::{Duration, Instant};

use super::lease::Lease;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::keys::Ttl;

pub const MAX_POOLED: usize = 1024;

/// Each lease with the time at which it expires.
#[derive(Debug, Default)]
pub struct LeasePool(Mutex<Vec<(Lease, Instant)>>);

impl LeasePool {
    /// Keeps a lease that expires after `remaining`. Returns false if there is no room for it.
    pub fn keep(&self, lease: Lease, remaining: Duration) -> bool {
        let (now, mut leases) = (clock::read(), self.0.lock());
        if leases.len() >= MAX_POOLED {
            leases.retain(|(_, expires_at)| *expires_at > now);
        }
        let expires_at = now.checked_add(remaining).filter(|_| leases.len() < MAX_POOLED);
        leases.extend(expires_at.map(|expires_at| (lease, expires_at)));
        expires_at.is_some()
    }

    /// Takes the newest lease with this TTL, so that those of a past burst expire.
    pub fn take(&self, ttl: Ttl) -> Option<Lease> {
        let (now, mut leases) = (clock::read(), self.0.lock());
        let fits =
            |(lease, expires_at): &(Lease, Instant)| u64::try_from(lease.ttl) == Ok(ttl.seconds()) && *expires_at > now;
        let position = leases.iter().rposition(fits)?;
        Some(leases.remove(position).0)
    }

    pub fn clear(&self) {
        self.0.lock().clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_is_taken_once_for_the_same_ttl_and_never_after_its_end() {
        let (pool, minute) = (LeasePool::default(), Ttl::from_ms(60_000).expect("a TTL"));
        let keep =
            |id, ttl, remaining| pool.keep(Lease { id, ttl, ..Lease::default() }, Duration::from_secs(remaining));
        assert!(keep(1, 60, 30) && keep(2, 90, 30) && keep(3, 60, 0));
        assert_eq!(pool.take(minute).map(|lease| lease.id), Some(1));
        assert!(pool.take(minute).is_none());
        assert_eq!((0..5000).filter(|id| keep(*id, 60, 60)).count(), MAX_POOLED - 1);
    }
}
