//! When each lease ends, as the client has last heard it, and whether that can have changed.
//!
//! Every client of the keys API that renews a lease also gives its key a new revision, and a new leader restarts all leases.
//! So the end of one of the library's leases holds as long as the key's revision and the term do. Any other lease can be
//! renewed without a trace.

use std::collections::HashMap;
use std::time::Duration;

use super::lease::is_ours;
use crate::common::mutex::Mutex;
use crate::common::random;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{KeyValue, ResponseHeader};

/// About 10 MB.
const MAX_KNOWN: usize = 112_000;

#[derive(Default)]
pub struct KnownLeases {
    table: Mutex<Table>,
    /// Leases share these by the remainder of their id, so that nothing has to be removed.
    turns: [tokio::sync::Mutex<()>; 32],
}

#[derive(Default)]
struct Table {
    leases: HashMap<i64, Known>,
    /// How many were left by the last `prune`.
    survivors: usize,
}

impl Table {
    /// Forgets the leases that have ended. Of too many others it forgets a random part, so that a larger listing still finds
    /// some.
    fn prune(&mut self) {
        self.leases.retain(|_, known| known.is_fresh() || !known.remainder().is_zero());
        if self.leases.len() > MAX_KNOWN / 16 * 15 {
            let factor = random::generator().u64(..) | 1;
            self.leases.retain(|lease, _| lease.cast_unsigned().wrapping_mul(factor) >> 60 != 0);
        }
        self.survivors = self.leases.len();
    }
}

#[derive(Clone, Copy)]
pub struct Known {
    /// The seconds that were left at `heard_at`.
    pub ttl: i64,
    heard_at: Moment,
    /// What the store had reached by then.
    revision: i64,
    /// 0 if a watcher has asked.
    term: u64,
    /// Whether this client has attached it, and may use it again for another value.
    pub is_reusable: bool,
}

impl Known {
    pub fn new(ttl: i64, heard_at: Moment, header: &ResponseHeader) -> Known {
        Known { ttl, heard_at, revision: header.revision, term: header.raft_term, is_reusable: false }
    }

    fn is_fresh(&self) -> bool {
        self.heard_at.age().as_secs() == 0
    }

    pub fn remainder(&self) -> Duration {
        Duration::from_secs(u64::try_from(self.ttl).unwrap_or(0)).saturating_sub(self.heard_at.age())
    }
}

impl KnownLeases {
    pub fn remember(&self, lease: i64, known: Known) {
        let mut table = self.table.lock();
        // A watcher can ask about this client's own write before that has returned, and learns less.
        let is_better = |old: &Known| old.is_reusable && old.revision >= known.revision && old.is_fresh();
        if known.term == 0 && table.leases.get(&lease).is_some_and(is_better) {
            return;
        }
        if table.leases.len() >= (2 * table.survivors).clamp(1024, MAX_KNOWN) {
            table.prune();
        }
        if table.leases.try_reserve(1).is_ok() {
            table.leases.insert(lease, known);
        }
    }

    pub fn last(&self, lease: i64) -> Option<Known> {
        self.table.lock().leases.get(&lease).copied()
    }

    /// What is known of a key's lease, unless that may have changed. `header` came with the key.
    pub fn current(&self, key: &KeyValue, header: &ResponseHeader) -> Option<Known> {
        let known = is_ours(key.lease).then(|| self.last(key.lease))??;
        let is_unchanged = key.mod_revision <= known.revision && header.raft_term == known.term;
        (is_unchanged && !known.remainder().is_zero()).then_some(known)
    }

    /// Whether the estimate for an event of this revision is as good as an answer, which counts whole seconds.
    pub fn is_fresh(&self, lease: i64, revision: i64) -> bool {
        self.last(lease).is_some_and(|known| known.is_fresh() && (revision <= known.revision || !is_ours(lease)))
    }

    /// Lets the watchers that have got the same event ask one after the other, so that one answer serves them all.
    pub async fn turn(&self, lease: i64) -> Option<tokio::sync::MutexGuard<'_, ()>> {
        Some(self.turns.get(lease as usize % self.turns.len())?.lock().await)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_leases_of_a_large_listing_are_known_and_their_number_is_bounded() {
        let leases = KnownLeases::default();
        let known = Known::new(3600, Moment::now(), &ResponseHeader::default());
        for (count, expected) in [(100_000, 100_000..=100_000), (150_000, 100_000..=MAX_KNOWN)] {
            (0..count).for_each(|lease| leases.remember(lease, known));
            assert!(expected.contains(&(0..count).filter_map(|lease| leases.last(lease)).count()));
        }
    }
}
