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
pub struct LastQuorum(Mutex<Answers>);

#[derive(Debug, Default)]
struct Answers {
    arrived_at: Option<Instant>,
    /// Of the v3 store, or 0. A refusal proves the quorum but has no revision, and keeps this one only if it is recent.
    revision: i64,
    revision_arrived_at: Option<Instant>,
}

impl LastQuorum {
    /// Records an answer that has needed the quorum. `revision` is that of the v3 store, or 0 if the answer has none.
    pub fn record(&self, arrived_at: Instant, revision: i64) {
        let mut answers = self.0.lock();
        answers.arrived_at = Some(arrived_at);
        // Concurrent answers arrive in any order. But a higher revision does not last, because history may have gone back.
        let is_overtaken = revision < answers.revision && is_recent(answers.revision_arrived_at);
        if !is_overtaken {
            answers.revision = revision;
            answers.revision_arrived_at = Some(arrived_at);
        }
    }

    /// A revision that the store has reached, or 0.
    pub fn revision(&self) -> i64 {
        self.0.lock().revision
    }

    pub(super) fn forget(&self) {
        *self.0.lock() = Answers::default();
    }

    fn recent_revision(&self) -> Option<i64> {
        let answers = self.0.lock();
        if is_recent(answers.arrived_at) { Some(answers.revision) } else { None }
    }
}

fn is_recent(arrived_at: Option<Instant>) -> bool {
    arrived_at.is_some_and(|arrived_at| clock::since(arrived_at) < MAX_AGE)
}

impl Caller {
    /// The revision that the endpoint of the next call has recorded, if it has just proved a quorum.
    pub fn recent_quorum(&self) -> Option<i64> {
        self.cluster.ring.current().round().next()?.health().last_quorum.recent_revision()
    }
}
