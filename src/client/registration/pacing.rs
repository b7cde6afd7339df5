//! What the registrations of a client share, so that thousands of them load a cluster like a few.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::{Notify, Semaphore, SemaphorePermit};

use crate::common::backoff::Backoff;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::future::first;

const MAX_REQUESTS: usize = 64;

const OUTAGE_PAUSES: Backoff = Backoff::between(Duration::from_millis(20), Duration::from_secs(4));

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
            requests: Semaphore::new(MAX_REQUESTS),
            next_try: Semaphore::new(1),
            pauses: Mutex::new(OUTAGE_PAUSES),
            recovered: Notify::new(),
        }
    }
}

impl Pacing {
    pub(super) async fn permit(&self) -> Option<SemaphorePermit<'_>> {
        self.requests.acquire().await.ok()
    }

    /// Lets one registration go on after each pause, and all when one has succeeded.
    pub(super) async fn wait_in_outage(&self) {
        let own_turn = async {
            let _next = self.next_try.acquire().await;
            let pause = self.pauses.lock().next_pause();
            clock::sleep(pause).await;
        };
        first(pin!(self.recovered.notified()), pin!(own_turn)).await;
    }

    pub(super) fn on_success(&self) {
        self.pauses.lock().reset();
        self.recovered.notify_waiters();
    }
}
