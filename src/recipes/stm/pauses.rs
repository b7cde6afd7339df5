//! Decides how long an update waits after etcd has refused its commit, and when it is too late for another.

use std::time::{Duration, Instant};

use crate::client::turns::HANDOVERS_IN_A_ROW;
use crate::common::random;
use crate::rt::clock;

/// After a conflict, the pause is up to this many times the duration of the failed commit. It doubles with each conflict.
const MAX_PAUSE_FACTOR: u32 = 32;
const MIN_COMMIT_TIME: Duration = Duration::from_millis(1);
pub const MAX_PAUSE: Duration = Duration::from_secs(1);

/// No run begins this many commits before the deadline, which would probably leave its own commit in doubt.
const MIN_COMMITS_LEFT: u32 = 3;

#[derive(Default)]
pub struct Pauses {
    conflicts: u32,
    /// When the first conflict was, and how long after it the next burst begins.
    next_burst: Option<(Instant, Duration)>,
    /// The tries that are left of the current burst.
    burst: u32,
}

impl Pauses {
    /// Returns None if the next run should begin at once, with what the refused commit has read.
    ///
    /// The updates of another client can follow each other so closely that random tries miss their few gaps. So an update
    /// that has lost for long tries in a burst, which lasts from one such gap to the next.
    pub fn next(&mut self, commit_time: Duration, deadline: Option<Instant>) -> Option<Duration> {
        self.conflicts = self.conflicts.saturating_add(1);
        let (began, wait) = self.next_burst.get_or_insert_with(|| (clock::now(), patience(deadline)));
        let lost_for = clock::since(*began);
        if self.burst == 0 && lost_for >= *wait {
            self.burst = HANDOVERS_IN_A_ROW + 2;
        }
        if self.burst > 0 {
            (self.burst, *wait) = (self.burst - 1, lost_for.saturating_mul(2));
            return None;
        }
        // Random, so that the losers do not meet again. In units of a commit, so that it fits any network.
        let factor = 2_u32.saturating_pow(self.conflicts).min(MAX_PAUSE_FACTOR);
        let longest = commit_time.max(MIN_COMMIT_TIME).saturating_mul(factor).min(MAX_PAUSE);
        (self.conflicts > 1).then(|| longest.mul_f64(random::generator().f64()))
    }
}

/// How long an update puts up with getting nowhere, before it tries another way.
pub fn patience(deadline: Option<Instant>) -> Duration {
    (time_left(deadline) / 4).clamp(MIN_COMMIT_TIME, MAX_PAUSE)
}

/// Whether a run that begins after `pause` would commit too near to the deadline.
pub fn is_too_late_to_run(deadline: Option<Instant>, pause: Duration, commit_time: Duration) -> bool {
    time_left(deadline) <= pause + commit_time.saturating_mul(MIN_COMMITS_LEFT).min(MAX_PAUSE)
}

/// Whether a commit that begins now, and takes this many requests, would end after the deadline. A run can use up its
/// time after it has begun. The margin is for the time that etcd takes to write.
pub fn is_too_late_to_commit(deadline: Option<Instant>, round_trip: Duration, requests: u32) -> bool {
    time_left(deadline) < round_trip.saturating_mul(requests).saturating_add(round_trip / 4).min(MAX_PAUSE)
}

fn time_left(deadline: Option<Instant>) -> Duration {
    deadline.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()))
}
