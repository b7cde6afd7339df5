//! How many asynchronous calls are carried out at once. The others wait in turn, and have no more than what they are to do: a
//! call under way has timers, a connection and many times the memory, and one whose time is over before its turn has cost the
//! server nothing.

use tokio::sync::{Semaphore, SemaphorePermit};

use crate::net::slots::SLOTS;
use crate::rt::lane::admission::AnsweredBy;

/// Calls on which the cluster has to agree leave some places to the others: where it cannot agree on anything, each member
/// still answers from its memory.
const AGREED: usize = SLOTS - SLOTS / 8;

pub struct AsyncAdmission {
    calls: Semaphore,
    agreed: Semaphore,
}

/// Lets the next call in when it is dropped.
pub struct Admitted<'a> {
    _call: Option<SemaphorePermit<'a>>,
    _agreed: Option<SemaphorePermit<'a>>,
}

impl Default for AsyncAdmission {
    fn default() -> AsyncAdmission {
        AsyncAdmission { calls: Semaphore::new(SLOTS), agreed: Semaphore::new(AGREED) }
    }
}

impl AsyncAdmission {
    /// None where the call has to wait.
    pub fn try_admit(&self, answering: AnsweredBy) -> Option<Admitted<'_>> {
        let agreed = match answering {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => Some(self.agreed.try_acquire().ok()?),
        };
        Some(Admitted { _call: Some(self.calls.try_acquire().ok()?), _agreed: agreed })
    }

    /// First come, first served.
    pub async fn admit(&self, answering: AnsweredBy) -> Admitted<'_> {
        // That there is no permit never happens: nobody closes these semaphores.
        let agreed = match answering {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => self.agreed.acquire().await.ok(),
        };
        Admitted { _call: self.calls.acquire().await.ok(), _agreed: agreed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_on_which_the_cluster_agrees_leave_places_to_the_others() {
        let admission = AsyncAdmission::default();
        let all = |answering| std::iter::from_fn(|| admission.try_admit(answering)).collect::<Vec<_>>();
        let agreed = all(AnsweredBy::Cluster);
        let others = all(AnsweredBy::Member);
        assert_eq!((agreed.len(), others.len()), (AGREED, SLOTS - AGREED));
        drop(agreed);
        assert_eq!(all(AnsweredBy::Member).len(), AGREED, "the others may have all places");
    }
}
