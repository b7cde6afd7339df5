//! What the quorum reads of a stream have shown. All mirrors on the stream share it, so an idle one costs no work.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use crate::common::mutex::Mutex;
use crate::rt::clock;

/// No cluster is replaced faster.
pub const MIN_RESTORE_TIME: Duration = Duration::from_millis(500);

/// A mirror that is further behind than this many reads is confirmed by reads of its own.
const MAX_COMMITS: usize = 16;

/// A time whose age includes suspends of the machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// Orders the moments, because a read and a call that follows it can fall into the same tick of the clock.
    number: u64,
    pub instant: Instant,
    uptime: Duration,
}

impl Moment {
    pub fn now() -> Moment {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        Moment { number: COUNT.fetch_add(1, Ordering::AcqRel), instant: clock::now(), uptime: clock::uptime() }
    }

    pub fn age(self) -> Duration {
        clock::since(self.instant).max(clock::uptime().saturating_sub(self.uptime))
    }
}

/// Revisions, each with the last time at which the cluster had committed nothing later. Oldest first.
#[derive(Default)]
pub struct Commits(Mutex<VecDeque<(i64, Moment)>>);

impl Commits {
    /// `revision` is that of a linearizable read which was sent at this time.
    pub fn record(&self, revision: i64, sent_at: Moment) {
        let mut commits = self.0.lock();
        commits.retain(|(earlier, _)| *earlier < revision);
        if commits.len() == MAX_COMMITS {
            commits.pop_front();
        }
        commits.push_back((revision, sent_at));
    }

    /// The last time at which the changes up to `revision` were all that the cluster had committed.
    pub fn current_at(&self, revision: i64) -> Option<Moment> {
        self.0.lock().iter().rfind(|(committed, _)| *committed <= revision).map(|(_, at)| *at)
    }
}
