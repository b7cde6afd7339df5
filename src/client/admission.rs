//! Limits how many asynchronous calls run at once. The rest wait in a queue and hold only their arguments. A running
//! call needs timers, a connection and far more memory, and a call that expires in the queue costs the server nothing.

use tokio::sync::{Semaphore, SemaphorePermit};

use crate::net::slots::SLOTS_PER_ORIGIN;
use crate::rt::lane::admission::AnsweredBy;

/// Calls that need a quorum leave some slots free, because a member can still serve plain reads without one.
const MAX_QUORUM_CALLS: usize = SLOTS_PER_ORIGIN - SLOTS_PER_ORIGIN / 8;

pub struct AsyncAdmission {
    calls: Semaphore,
    quorum_calls: Semaphore,
}

/// Admits the next call when dropped.
pub struct Admitted<'a> {
    _call: Option<SemaphorePermit<'a>>,
    _quorum_call: Option<SemaphorePermit<'a>>,
}

impl Default for AsyncAdmission {
    fn default() -> AsyncAdmission {
        AsyncAdmission { calls: Semaphore::new(SLOTS_PER_ORIGIN), quorum_calls: Semaphore::new(MAX_QUORUM_CALLS) }
    }
}

impl AsyncAdmission {
    /// Returns None if the call has to wait.
    pub fn try_admit(&self, answered_by: AnsweredBy) -> Option<Admitted<'_>> {
        let quorum_calls = match answered_by {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => Some(self.quorum_calls.try_acquire().ok()?),
        };
        Some(Admitted { _call: Some(self.calls.try_acquire().ok()?), _quorum_call: quorum_calls })
    }

    /// Waits for a slot. Calls are admitted in order of arrival.
    pub async fn admit(&self, answered_by: AnsweredBy) -> Admitted<'_> {
        // `acquire` cannot fail, because these semaphores are never closed.
        let quorum_calls = match answered_by {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => self.quorum_calls.acquire().await.ok(),
        };
        Admitted { _call: self.calls.acquire().await.ok(), _quorum_call: quorum_calls }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_on_which_the_cluster_agrees_leave_places_to_the_others() {
        let admission = AsyncAdmission::default();
        let all = |answered_by| std::iter::from_fn(|| admission.try_admit(answered_by)).collect::<Vec<_>>();
        let quorum_calls = all(AnsweredBy::Cluster);
        let others = all(AnsweredBy::Member);
        assert_eq!((quorum_calls.len(), others.len()), (MAX_QUORUM_CALLS, SLOTS_PER_ORIGIN - MAX_QUORUM_CALLS));
        drop(quorum_calls);
        assert_eq!(all(AnsweredBy::Member).len(), MAX_QUORUM_CALLS, "the others may have all places");
    }
}
