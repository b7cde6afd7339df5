//! When each lease ends, as the client has last heard it, and whether that can have changed.
//!
//! Every client of the keys API that renews a file's lease also gives the file a new revision, and a new leader restarts all
//! leases. So the end of such a lease holds as long as the key's revision and the term do. Any other lease, also that of a
//! directory, can be renewed without a trace.

use std::collections::HashMap;
use std::time::Duration;

use super::format::is_of_file;
use super::lease::Grant;
use crate::common::mutex::Mutex;
use crate::common::random;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{KeyValue, LeaseTimeToLiveResponse, ResponseHeader};

/// About 15 MB.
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

#[derive(Debug, Clone, Copy)]
pub struct Known {
    /// The seconds that were left at `counted_from`.
    ttl: i64,
    counted_from: Moment,
    /// The seconds with which it was granted, which no renewal exceeds. 0 if they are unknown.
    pub granted_ttl: i64,
    /// Whether the answer took at most a second. A later one may have been that old when it arrived.
    was_prompt: bool,
    /// What the store had reached by then.
    revision: i64,
    /// 0 if a watcher has asked.
    term: u64,
    /// Whether etcd has said that it has ended.
    pub is_gone: bool,
    /// Whether it had left the key for which the client asked.
    pub is_detached: bool,
    /// Set if this client has granted it.
    grant: Option<Grant>,
}

impl Known {
    /// For a grant or a renewal that has just been answered. It holds for no key until it has a header.
    pub fn new(ttl: i64, asked_at: Moment) -> Known {
        Known {
            ttl,
            counted_from: Moment::now(),
            granted_ttl: ttl,
            was_prompt: asked_at.age() <= Duration::from_secs(1),
            revision: 0,
            term: 0,
            is_gone: false,
            is_detached: false,
            grant: None,
        }
    }

    pub fn detached(self) -> Known {
        Known { is_detached: true, ..self }
    }

    pub fn as_of(self, header: &ResponseHeader) -> Known {
        Known { revision: header.revision, term: header.raft_term, ..self }
    }

    pub fn with_grant(self, grant: Grant) -> Known {
        Known { grant: Some(grant), ..self }
    }

    /// What it had left at the answer. For a grant or a renewal, that is its whole TTL.
    pub fn seconds(&self) -> i64 {
        self.ttl
    }

    fn is_fresh(&self) -> bool {
        self.counted_from.age().as_secs() == 0
    }

    pub fn remainder(&self) -> Duration {
        Duration::from_secs(u64::try_from(self.ttl).unwrap_or(0)).saturating_sub(self.counted_from.age())
    }
}

impl KnownLeases {
    /// What an answer of etcd means.
    pub fn interpret(&self, lease: i64, answer: &LeaseTimeToLiveResponse, asked_at: Moment) -> Known {
        if answer.ttl >= 0 {
            // etcd rounds the TTL down, and v2 rounds it up.
            let ttl = answer.ttl.saturating_add(1).min(answer.granted_ttl);
            let mut known = Known { ttl, ..Known::new(answer.granted_ttl, asked_at) };
            // That can add a second already, so the time of the answer must not add to it.
            if known.was_prompt {
                known.counted_from = asked_at;
            }
            return known;
        }
        let granted_ttl = answer.granted_ttl.max(self.granted_ttl(lease));
        Known { is_gone: true, granted_ttl, ..Known::new(0, asked_at) }
    }

    pub fn remember(&self, lease: i64, mut known: Known) {
        let mut table = self.table.lock();
        if known.grant.is_none()
            && let Some(old) = table.leases.get(&lease)
        {
            // A watcher can ask about this client's own write before that has returned, and learns less.
            if known.term == 0 && old.grant.is_some() && old.revision >= known.revision && old.is_fresh() {
                return;
            }
            known.grant = old.grant;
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

    /// Returns 0 if it is unknown.
    pub fn granted_ttl(&self, lease: i64) -> i64 {
        self.last(lease).map_or(0, |known| known.granted_ttl)
    }

    pub fn grant(&self, lease: i64) -> Option<Grant> {
        self.last(lease)?.grant
    }

    /// What is known of a key's lease, unless that may have changed. `header` came with the key.
    pub fn current(&self, key: &KeyValue, header: &ResponseHeader) -> Option<Known> {
        let known = is_of_file(key.lease).then(|| self.last(key.lease))??;
        let is_unchanged = key.mod_revision <= known.revision && header.raft_term == known.term;
        let has_key = !known.is_gone && !known.is_detached;
        (is_unchanged && has_key && known.was_prompt && !known.remainder().is_zero()).then_some(known)
    }

    /// What is known for an event of this revision, if it is as good as an answer, which counts whole seconds.
    pub fn fresh(&self, lease: i64, revision: i64) -> Option<Known> {
        let known = self.last(lease)?;
        (known.is_fresh() && known.was_prompt && (revision <= known.revision || !is_of_file(lease))).then_some(known)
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
        let known = Known::new(3600, Moment::now());
        for (count, expected) in [(100_000, 100_000..=100_000), (150_000, 100_000..=MAX_KNOWN)] {
            (0..count).for_each(|lease| leases.remember(lease, known));
            assert!(expected.contains(&(0..count).filter_map(|lease| leases.last(lease)).count()));
        }
    }
}
