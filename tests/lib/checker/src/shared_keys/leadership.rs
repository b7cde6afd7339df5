//! When the cluster changed its leader or could not commit, and what that does to the end of a TTL.

use std::ops::Range;

use super::history::{Call, Pulse, SECOND};

/// etcd looks for expired keys twice a second, and then has to commit their removal.
const LATENESS: u64 = SECOND;
/// If two pulses span more, the cluster has stalled for longer than `LATENESS` has room for.
const MAX_PULSE_SPAN: u64 = SECOND * 4 / 10;
/// A new leader adds this to each TTL that it restarts.
const ELECTION_TIMEOUT: u64 = SECOND;

pub(super) struct Leadership {
    /// Oldest first.
    gaps: Vec<Gap>,
}

struct Gap {
    during: Range<u64>,
    has_election: bool,
}

/// The latest times for a key with a TTL.
pub(super) struct Expiry {
    pub(super) ttl_ends_at: u64,
    pub(super) is_gone_at: u64,
}

impl Leadership {
    pub(super) fn new(pulses: &[Pulse]) -> Leadership {
        let mut gaps = Vec::new();
        for (position, (before, after)) in pulses.iter().zip(pulses.iter().skip(1)).enumerate() {
            let during = before.during.start..after.during.end;
            let is_stall = during.end - during.start > MAX_PULSE_SPAN;
            // A pulse has the term from before its write, which may have been the first of the next leader.
            let precedes_new_term = pulses.get(position + 2).is_some_and(|next| next.term != after.term);
            let has_election = before.term != after.term || (is_stall && precedes_new_term);
            if has_election || is_stall {
                gaps.push(Gap { during, has_election });
            }
        }
        Leadership { gaps }
    }

    /// Whether a write can have seen two terms. Under faults, a member can still have a term that ended before the call.
    pub(super) fn can_have_moved(&self, write: &Call) -> bool {
        let follows_election = self.gaps.iter().any(|gap| gap.has_election && gap.during.start <= write.end);
        write.request.ttl().is_some() && follows_election && !self.was_healthy_during(write)
    }

    pub(super) fn has_changed_between(&self, start: u64, end: u64) -> bool {
        self.gaps.iter().any(|gap| gap.has_election && gap.during.start <= end && start <= gap.during.end)
    }

    /// A busy machine can cause an election without any fault.
    pub(super) fn was_healthy_during(&self, call: &Call) -> bool {
        call.was_calm && !self.has_changed_between(call.start, call.end)
    }

    /// For a TTL that had been granted by `granted_by`, as it stands at the time `now`.
    pub(super) fn expiry(&self, granted_by: u64, ttl: u64, now: u64) -> Expiry {
        // It begins when the leader applies the grant. A follower with a quicker disk can have answered long before.
        let stall = self.gaps.iter().rfind(|gap| gap.during.contains(&granted_by));
        let began_by = stall.map_or(granted_by, |gap| gap.during.end);
        let mut ttl_ends_at = began_by + ttl * SECOND;
        let mut is_gone_at = ttl_ends_at + LATENESS;
        for gap in &self.gaps {
            if gap.during.start > is_gone_at.min(now) {
                break;
            }
            if gap.has_election {
                ttl_ends_at = ttl_ends_at.max(gap.during.end + ELECTION_TIMEOUT + ttl * SECOND);
            }
            is_gone_at = ttl_ends_at.max(gap.during.end) + LATENESS;
        }
        Expiry { ttl_ends_at, is_gone_at }
    }
}
