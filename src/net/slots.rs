//! How many requests may be under way to one endpoint at once, on the internal runtime: whoever comes later waits in turn.
//! A thousand watches that read the history at the same moment would open thousands of connections otherwise.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::url::Origin;

/// As many as there are lanes.
pub const SLOTS: usize = 64;

/// Redirects can lead anywhere, so that the places of origins which nobody uses are given up.
const MOST_UNUSED: usize = 64;

#[derive(Default)]
pub struct Slots(Mutex<HashMap<Arc<Origin>, AtOrigin>>);

#[derive(Clone)]
struct AtOrigin {
    places: Arc<Semaphore>,
    /// Held by each reader, and here.
    readers: Arc<()>,
}

impl Default for AtOrigin {
    fn default() -> AtOrigin {
        AtOrigin { places: Arc::new(Semaphore::new(SLOTS)), readers: Arc::default() }
    }
}

impl AtOrigin {
    fn is_in_use(&self) -> bool {
        Arc::strong_count(&self.places) > 1 || Arc::strong_count(&self.readers) > 1
    }
}

/// Given back when it is dropped.
pub struct Slot {
    _permit: OwnedSemaphorePermit,
}

/// One of those who could each use all places of an origin, until it is dropped.
pub struct SlotShare(Arc<()>);

impl SlotShare {
    /// How many places it may want at once: half of them are for readers, who share alike. With more, each would wait long for
    /// its turn, and then get much at once.
    pub fn share(&self) -> usize {
        let readers = Arc::strong_count(&self.0).saturating_sub(1).max(1);
        (SLOTS / 2 / readers).max(1)
    }
}

impl Slots {
    /// Waits for a place, first come, first served. None never happens: these places are never closed.
    pub async fn take(&self, origin: &Arc<Origin>) -> Option<Slot> {
        let places = self.of(origin).places;
        places.acquire_owned().await.ok().map(|permit| Slot { _permit: permit })
    }

    pub fn reader(&self, origin: &Arc<Origin>) -> SlotShare {
        SlotShare(self.of(origin).readers)
    }

    fn of(&self, origin: &Arc<Origin>) -> AtOrigin {
        let mut origins = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if origins.len() > MOST_UNUSED {
            origins.retain(|_, at_origin| at_origin.is_in_use());
        }
        origins.entry(origin.clone()).or_default().clone()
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

    fn now<T>(future: impl Future<Output = T>) -> Option<T> {
        match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(ready) => Some(ready),
            Poll::Pending => None,
        }
    }

    #[test]
    fn places_are_counted_for_each_origin_and_given_back() {
        let places = Slots::default();
        let mut taken: Vec<_> = (0..SLOTS).map(|_| now(places.take(&origin(1))).expect("a place")).collect();
        assert!(now(places.take(&origin(1))).is_none(), "one more has to wait");
        assert!(now(places.take(&origin(2))).is_some(), "another endpoint has its own");
        taken.pop();
        assert!(now(places.take(&origin(1))).is_some());
    }

    #[test]
    fn readers_share_alike() {
        let places = Slots::default();
        let first = places.reader(&origin(1));
        assert_eq!(first.share(), SLOTS / 2);
        let others: Vec<_> = (0..3).map(|_| places.reader(&origin(1))).collect();
        let _elsewhere = places.reader(&origin(2));
        assert_eq!(first.share(), SLOTS / 8);
        drop(others);
        assert_eq!(first.share(), SLOTS / 2);
        let _many: Vec<_> = (0..1000).map(|_| places.reader(&origin(1))).collect();
        assert_eq!(first.share(), 1, "everybody gets on");
    }

    #[test]
    fn origins_without_use_are_forgotten_and_others_are_not() {
        let places = Slots::default();
        let _taken: Vec<_> = (0..SLOTS).map(|_| now(places.take(&origin(1)))).collect();
        (2..1000).for_each(|port| drop(now(places.take(&origin(port)))));
        assert!(places.0.lock().expect("unpoisoned").len() <= MOST_UNUSED + 2);
        assert!(now(places.take(&origin(1))).is_none(), "its places are in use");
    }
}
