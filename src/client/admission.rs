//! Limits how much of a client's work on the background thread runs at once.
//!
//! Further asynchronous calls wait in a queue and hold only their arguments. A running call needs timers and far more
//! memory, and a call that expires in the queue costs the server nothing. `Pacing` lets thousands of registrations load
//! a cluster like a few.

use std::pin::pin;

use tokio::sync::{Notify, Semaphore, SemaphorePermit};

use crate::common::backoff::{Backoff, pauses};
use crate::common::mutex::Mutex;
use crate::net::permits::PERMITS_PER_ORIGIN;
use crate::rt::clock;
use crate::rt::future::first;

/// Native calls share a connection, so that more of them can run than there are permits for connections.
const MAX_NATIVE_CALLS: usize = 256;

/// Who has to answer a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnsweredBy {
    /// One member, from its memory.
    Member,
    /// A quorum.
    Cluster,
}

/// Where a call waits for admission.
#[derive(Debug, Clone, Copy)]
pub enum Queue {
    /// Calls that may speak v2, and then need a connection each.
    General(AnsweredBy),
    /// Calls of the native v3 API.
    Native(AnsweredBy),
}

pub struct AsyncAdmission {
    general: Limit,
    native: Limit,
}

struct Limit {
    calls: Semaphore,
    quorum_calls: Semaphore,
}

impl Limit {
    /// Calls that need a quorum leave some permits free, because a member can still serve plain reads without one.
    fn new(calls: usize) -> Limit {
        Limit { calls: Semaphore::new(calls), quorum_calls: Semaphore::new(calls - calls / 8) }
    }
}

/// Admits the next call when dropped.
pub struct Admitted<'a> {
    _call: Option<SemaphorePermit<'a>>,
    _quorum_call: Option<SemaphorePermit<'a>>,
}

impl Default for AsyncAdmission {
    fn default() -> AsyncAdmission {
        AsyncAdmission { general: Limit::new(PERMITS_PER_ORIGIN), native: Limit::new(MAX_NATIVE_CALLS) }
    }
}

impl AsyncAdmission {
    /// Returns None if the call has to wait.
    pub fn try_admit(&self, queue: Queue) -> Option<Admitted<'_>> {
        let (limit, answered_by) = self.limit(queue);
        let quorum_calls = match answered_by {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => Some(limit.quorum_calls.try_acquire().ok()?),
        };
        Some(Admitted { _call: Some(limit.calls.try_acquire().ok()?), _quorum_call: quorum_calls })
    }

    /// Waits for a permit. Calls are admitted in order of arrival.
    pub async fn admit(&self, queue: Queue) -> Admitted<'_> {
        let (limit, answered_by) = self.limit(queue);
        // `acquire` cannot fail, because these semaphores are never closed.
        let quorum_calls = match answered_by {
            AnsweredBy::Member => None,
            AnsweredBy::Cluster => limit.quorum_calls.acquire().await.ok(),
        };
        Admitted { _call: limit.calls.acquire().await.ok(), _quorum_call: quorum_calls }
    }

    fn limit(&self, queue: Queue) -> (&Limit, AnsweredBy) {
        match queue {
            Queue::General(answered_by) => (&self.general, answered_by),
            Queue::Native(answered_by) => (&self.native, answered_by),
        }
    }
}

const MAX_REGISTRATION_REQUESTS: usize = 64;

/// What the registrations of a client share.
pub struct Pacing {
    requests: Semaphore,
    /// Held by the registration that tries next in an outage.
    next_try: Semaphore,
    pauses: Mutex<Backoff>,
    recovered: Notify,
}

impl Default for Pacing {
    fn default() -> Pacing {
        Pacing {
            requests: Semaphore::new(MAX_REGISTRATION_REQUESTS),
            next_try: Semaphore::new(1),
            pauses: Mutex::new(pauses::BACKGROUND),
            recovered: Notify::new(),
        }
    }
}

impl Pacing {
    pub async fn permit(&self) -> Option<SemaphorePermit<'_>> {
        self.requests.acquire().await.ok()
    }

    /// Lets one registration go on after each pause, and all when one has succeeded.
    pub async fn wait_in_outage(&self) {
        let own_turn = async {
            let _next = self.next_try.acquire().await;
            let pause = self.pauses.lock().next_pause();
            clock::sleep(pause).await;
        };
        first(pin!(self.recovered.notified()), pin!(own_turn)).await;
    }

    pub fn on_success(&self) {
        self.pauses.lock().reset();
        self.recovered.notify_waiters();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_on_which_the_cluster_agrees_leave_places_to_the_others() {
        let admission = AsyncAdmission::default();
        let all =
            |answered_by| std::iter::from_fn(|| admission.try_admit(Queue::General(answered_by))).collect::<Vec<_>>();
        let quorum_calls = all(AnsweredBy::Cluster);
        let others = all(AnsweredBy::Member);
        assert_eq!((quorum_calls.len(), others.len()), (56, 8));
        assert!(admission.try_admit(Queue::Native(AnsweredBy::Cluster)).is_some(), "native calls have their own limit");
        drop(quorum_calls);
        assert_eq!(all(AnsweredBy::Member).len(), 56, "the others may have all places");
    }
}
