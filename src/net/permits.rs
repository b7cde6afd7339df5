//! Limits the concurrent requests to one endpoint. Further requests wait in a queue. Otherwise
//! a thousand watches that read the history at the same moment would open thousands of connections.
//! `dialer.rs` limits its threads in the same way.

use std::collections::HashMap;
use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::url::Origin;
use crate::common::mutex::Mutex;

/// For asynchronous calls and background work, and for blocking calls. With three members, both together leave room in a
/// process that is limited to 1024 descriptors.
pub const PERMITS_PER_ORIGIN: usize = 64;
pub const BLOCKING_PERMITS_PER_ORIGIN: usize = 128;

/// Redirects can add any number of origins, so unused entries are dropped once the map is larger than this.
const MAX_UNUSED_ORIGINS: usize = 64;

pub struct Permits {
    per_origin: usize,
    origins: Mutex<HashMap<Arc<Origin>, OriginPermits>>,
}

impl Default for Permits {
    fn default() -> Permits {
        Permits::new(PERMITS_PER_ORIGIN)
    }
}

#[derive(Clone)]
struct OriginPermits {
    permits: Arc<Semaphore>,
    /// Counts the readers: one reference for each, plus this one.
    readers: Arc<()>,
}

impl OriginPermits {
    fn new(count: usize) -> OriginPermits {
        OriginPermits { permits: Arc::new(Semaphore::new(count)), readers: Arc::default() }
    }

    fn is_in_use(&self) -> bool {
        Arc::strong_count(&self.permits) > 1 || Arc::strong_count(&self.readers) > 1
    }
}

/// A permit for one request, released on drop.
pub struct Permit {
    _permit: OwnedSemaphorePermit,
}

/// Registers a bulk reader until dropped. Each such reader could use all permits of an origin.
pub struct PermitShare(Arc<()>);

impl PermitShare {
    /// How many permits this reader may request at once. Readers share half of the permits equally. With more, each would
    /// wait long and then receive a burst.
    pub fn share(&self) -> usize {
        let readers = Arc::strong_count(&self.0).saturating_sub(1).max(1);
        (PERMITS_PER_ORIGIN / 2 / readers).max(1)
    }
}

impl Permits {
    pub fn new(per_origin: usize) -> Permits {
        Permits { per_origin, origins: Mutex::default() }
    }

    /// Waits for a permit in FIFO order. Never returns None, because the semaphore is never closed.
    pub async fn take(&self, origin: &Arc<Origin>) -> Option<Permit> {
        let permits = self.for_origin(origin).permits;
        permits.acquire_owned().await.ok().map(|permit| Permit { _permit: permit })
    }

    pub fn register_reader(&self, origin: &Arc<Origin>) -> PermitShare {
        PermitShare(self.for_origin(origin).readers)
    }

    fn for_origin(&self, origin: &Arc<Origin>) -> OriginPermits {
        let mut origins = self.origins.lock();
        if origins.len() > MAX_UNUSED_ORIGINS {
            origins.retain(|_, entry| entry.is_in_use());
        }
        origins.entry(origin.clone()).or_insert_with(|| OriginPermits::new(self.per_origin)).clone()
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use super::*;
    use crate::net::url::Url;

    fn origin(port: usize) -> Arc<Origin> {
        let list = Url::parse_list(&format!("http://localhost:{port}")).expect("an endpoint");
        list.first().expect("one").origin().clone()
    }

    fn poll_once<T>(future: impl Future<Output = T>) -> Option<T> {
        match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(ready) => Some(ready),
            Poll::Pending => None,
        }
    }

    #[test]
    fn places_are_counted_for_each_origin_and_given_back() {
        let permits = Permits::default();
        let mut taken: Vec<_> =
            (0..PERMITS_PER_ORIGIN).map(|_| poll_once(permits.take(&origin(1))).expect("a place")).collect();
        assert!(poll_once(permits.take(&origin(1))).is_none(), "one more has to wait");
        assert!(poll_once(permits.take(&origin(2))).is_some(), "another endpoint has its own");
        taken.pop();
        assert!(poll_once(permits.take(&origin(1))).is_some());
    }

    #[test]
    fn readers_share_alike() {
        let permits = Permits::default();
        let first = permits.register_reader(&origin(1));
        assert_eq!(first.share(), PERMITS_PER_ORIGIN / 2);
        let others: Vec<_> = (0..3).map(|_| permits.register_reader(&origin(1))).collect();
        let _elsewhere = permits.register_reader(&origin(2));
        assert_eq!(first.share(), PERMITS_PER_ORIGIN / 8);
        drop(others);
        assert_eq!(first.share(), PERMITS_PER_ORIGIN / 2);
        let _many: Vec<_> = (0..1000).map(|_| permits.register_reader(&origin(1))).collect();
        assert_eq!(first.share(), 1, "everybody gets on");
    }

    #[test]
    fn origins_without_use_are_forgotten_and_others_are_not() {
        let permits = Permits::default();
        let _taken: Vec<_> = (0..PERMITS_PER_ORIGIN).map(|_| poll_once(permits.take(&origin(1)))).collect();
        (2..1000).for_each(|port| drop(poll_once(permits.take(&origin(port)))));
        assert!(permits.origins.lock().len() <= MAX_UNUSED_ORIGINS + 2);
        assert!(poll_once(permits.take(&origin(1))).is_none(), "its places are in use");
    }
}
