//! When an endpoint last proved that its cluster can commit.
//!
//! A write that was sent to a dead member, or through a member to a dead leader, cannot be recalled or safely repeated. A
//! read can. So the keys API sends a write only where a quorum has just answered, and reads first if none has. A busy
//! client's writes are the proof for each other.

use std::time::{Duration, Instant};

use super::caller::Caller;
use crate::common::mutex::Mutex;
use crate::rt::clock;

/// How long an answer counts as proof, from its arrival. A write that begins later after a member's death is not lost to it.
const MAX_AGE: Duration = Duration::from_millis(50);

#[derive(Debug, Default)]
pub struct LastQuorum(Mutex<Option<Answer>>);

#[derive(Debug, Clone, Copy)]
struct Answer {
    arrived_at: Instant,
    revision: i64,
}

impl LastQuorum {
    /// Records an answer that has needed the quorum. `revision` is that of the v3 store, or 0 if the answer has none.
    pub fn record(&self, arrived_at: Instant, revision: i64) {
        let mut last = self.0.lock();
        // Concurrent answers arrive in any order. An older revision is dropped, because history may have gone back since.
        let known = last.filter(|last| arrived_at < last.arrived_at + MAX_AGE).map_or(0, |last| last.revision);
        *last = Some(Answer { arrived_at, revision: revision.max(known) });
    }

    pub(super) fn forget(&self) {
        *self.0.lock() = None;
    }

    fn recent_revision(&self) -> Option<i64> {
        self.0.lock().filter(|last| clock::since(last.arrived_at) < MAX_AGE).map(|last| last.revision)
    }
}

impl Caller {
    /// The revision that the endpoint of the next call has recorded, if it has just proved a quorum.
    pub fn recent_quorum(&self) -> Option<i64> {
        self.cluster.ring.current().round().next()?.health().last_quorum.recent_revision()
    }

    /// For the read that precedes a write.
    pub fn preparing_write(&self) -> Caller {
        Caller { prepares_write: true, ..self.clone() }
    }
}
