//! Leases whose last key was deleted. They stay until their time is over, because a watch tells by them that the key was deleted and
//! has not expired; until then the next key with the same TTL can have one. So a lock that is taken and released all day long needs one.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::lease::Lease;
use crate::types::keys::Ttl;

/// Who deletes more at once leaves the others to their end.
const MOST: usize = 1024;

#[derive(Debug, Default)]
pub struct SpareLeases(Mutex<Vec<Spare>>);

#[derive(Debug, Clone, Copy)]
struct Spare {
    lease: Lease,
    ends: Instant,
}

impl SpareLeases {
    /// One that nothing uses any more, and that ends after `left`.
    pub fn keep(&self, lease: Lease, left: Duration) {
        let now = Instant::now();
        let Some(ends) = now.checked_add(left) else { return };
        let mut spares = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if spares.len() >= MOST {
            spares.retain(|spare| spare.ends > now);
        }
        if spares.len() < MOST {
            spares.push(Spare { lease, ends });
        }
    }

    /// The one that was kept last, so that the others end.
    pub fn take(&self, ttl: Ttl) -> Option<Lease> {
        let now = Instant::now();
        let mut spares = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let fits = |spare: &Spare| u64::try_from(spare.lease.ttl).ok() == Some(ttl.seconds()) && spare.ends > now;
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
        let keep = |id, ttl, left| spares.keep(Lease { id, ttl, is_spare: false }, Duration::from_secs(left));
        keep(1, 60, 30);
        keep(2, 90, 30);
        keep(3, 60, 0);
        assert_eq!(spares.take(minute).map(|lease| lease.id), Some(1));
        assert!(spares.take(minute).is_none());
        (0..5000).for_each(|id| keep(id, 60, 60));
        assert_eq!(spares.0.lock().expect("no panic").len(), MOST);
    }
}
