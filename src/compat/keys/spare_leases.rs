//! Leases whose last key was deleted. They are not revoked, because watches use them to distinguish a delete from an
//! expiry. Until one expires, the next key with the same TTL can reuse it, so a lock that is taken and released all day
//! needs only one lease.

use std::time::{Duration, Instant};

use super::lease::Lease;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::keys::Ttl;

/// Further leases are left to expire.
const MAX_SPARES: usize = 1024;

#[derive(Debug, Default)]
pub struct SpareLeases(Mutex<Vec<Spare>>);

#[derive(Debug, Clone, Copy)]
struct Spare {
    lease: Lease,
    expires_at: Instant,
}

impl SpareLeases {
    /// Keeps an unused lease that expires after `remaining`.
    pub fn keep(&self, lease: Lease, remaining: Duration) {
        let now = clock::read();
        let Some(expires_at) = now.checked_add(remaining) else { return };
        let mut spares = self.0.lock();
        if spares.len() >= MAX_SPARES {
            spares.retain(|spare| spare.expires_at > now);
        }
        if spares.len() < MAX_SPARES {
            spares.push(Spare { lease, expires_at });
        }
    }

    /// Takes the newest lease with this TTL, so that the older ones expire.
    pub fn take(&self, ttl: Ttl) -> Option<Lease> {
        let now = clock::read();
        let mut spares = self.0.lock();
        let fits = |spare: &Spare| u64::try_from(spare.lease.ttl).ok() == Some(ttl.seconds()) && spare.expires_at > now;
        let position = spares.iter().rposition(fits)?;
        Some(spares.remove(position).lease)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_is_taken_once_for_the_same_ttl_and_never_after_its_end() {
        let spares = SpareLeases::default();
        let minute = Ttl::from_ms(60_000).expect("a TTL");
        let keep = |id, ttl, remaining| spares.keep(Lease { id, ttl, is_spare: false }, Duration::from_secs(remaining));
        keep(1, 60, 30);
        keep(2, 90, 30);
        keep(3, 60, 0);
        assert_eq!(spares.take(minute).map(|lease| lease.id), Some(1));
        assert!(spares.take(minute).is_none());
        (0..5000).for_each(|id| keep(id, 60, 60));
        assert_eq!(spares.0.lock().len(), MAX_SPARES);
    }
}
