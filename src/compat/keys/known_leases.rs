//! When each lease ends, as the client has last heard it, and whether that can have changed.
//!
//! Every client of the keys API that renews a lease also gives its key a new revision, and a new leader restarts all leases.
//! So the end of one of the library's leases holds as long as the key's revision and the term do. Any other lease can be
//! renewed without a trace.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use super::lease::is_ours;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::v3::wire::messages::{KeyValue, ResponseHeader};

/// With more leases than this, the client forgets them and starts again.
const MAX_KNOWN: usize = 1 << 14;

#[derive(Default)]
pub struct KnownLeases {
    leases: Mutex<HashMap<i64, Known>>,
    /// Leases share these by the remainder of their id, so that nothing has to be removed.
    turns: [tokio::sync::Mutex<()>; 32],
}

#[derive(Clone, Copy)]
pub struct Known {
    /// The seconds that were left at `heard_at`.
    pub ttl: i64,
    heard_at: Instant,
    /// What the store had reached by then.
    revision: i64,
    /// 0 if a watcher has asked.
    term: u64,
    /// Whether this client has attached it, and may use it again for another value.
    pub is_reusable: bool,
}

impl Known {
    pub fn new(ttl: i64, heard_at: Instant, header: &ResponseHeader) -> Known {
        Known { ttl, heard_at, revision: header.revision, term: header.raft_term, is_reusable: false }
    }

    fn is_fresh(&self) -> bool {
        clock::since(self.heard_at).as_secs() == 0
    }

    pub fn remainder(&self) -> Duration {
        Duration::from_secs(u64::try_from(self.ttl).unwrap_or(0)).saturating_sub(clock::since(self.heard_at))
    }
}

impl KnownLeases {
    pub fn remember(&self, lease: i64, known: Known) {
        let mut leases = self.leases.lock();
        // A watcher can ask about this client's own write before that has returned, and learns less.
        let is_better = |old: &Known| old.is_reusable && old.revision >= known.revision && old.is_fresh();
        if known.term == 0 && leases.get(&lease).is_some_and(is_better) {
            return;
        }
        if leases.len() >= MAX_KNOWN {
            leases.clear();
        }
        if leases.try_reserve(1).is_ok() {
            leases.insert(lease, known);
        }
    }

    pub fn last(&self, lease: i64) -> Option<Known> {
        self.leases.lock().get(&lease).copied()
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
