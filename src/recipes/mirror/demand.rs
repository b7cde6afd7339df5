//! Passes what the callers of a mirror wait for to its task, which serves them all with one confirmation.

use tokio::sync::Notify;

use super::snapshot::Snapshots;
use crate::common::mutex::Mutex;
use crate::v3::watch::commits::Moment;

#[derive(Clone, Copy)]
pub enum Wanted {
    /// A confirmation, provided that the store has reached this revision.
    Revision(i64),
    /// A confirmation that begins after this time.
    CurrentAt(Moment),
}

/// Callers repeat their demand for as long as they wait.
#[derive(Default)]
pub struct Demand {
    pending: Mutex<Pending>,
    raised: Notify,
}

#[derive(Default)]
struct Pending {
    lowest_revision: Option<i64>,
    latest_time: Option<Moment>,
}

impl Demand {
    pub fn raise(&self, wanted: Wanted) {
        let mut pending = self.pending.lock();
        match wanted {
            Wanted::Revision(revision) => {
                pending.lowest_revision = Some(pending.lowest_revision.unwrap_or(revision).min(revision));
            }
            Wanted::CurrentAt(time) => pending.latest_time = pending.latest_time.max(Some(time)),
        }
        drop(pending);
        self.raised.notify_one();
    }

    /// Waits until a confirmation is wanted. Returns the revision that the store must have reached for it to help.
    pub async fn next(&self, snapshots: &Snapshots) -> i64 {
        loop {
            self.raised.notified().await;
            let Pending { lowest_revision, latest_time } = std::mem::take(&mut *self.pending.lock());
            // A second confirmation for a caller that has its answer would delay the next caller.
            if latest_time > snapshots.latest().confirmed_at {
                return 0;
            }
            if let Some(revision) = lowest_revision {
                return revision;
            }
        }
    }
}
