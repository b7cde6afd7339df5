//! Panic injection, for the tests. Compiles to nothing without the `test-faults` feature.

/// A point where a test can inject a panic.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Site {
    /// A call runs.
    Call,
    /// The response to a keys call is decoded.
    Decode,
    /// A tree that is too deep for the caller's stack is decoded on a separate thread.
    DeepDecode,
    /// The log callback is about to be called.
    Log,
    /// A response is converted for C.
    Give,
    /// A watcher's background task runs.
    Follower,
    /// A watcher reads the events that it missed.
    CatchUp,
    /// The background auto-sync.
    AutoSync,
    /// A failed endpoint is checked again.
    Look,
    /// A host name is resolved.
    Lookup,
}

#[cfg(not(feature = "test-faults"))]
#[inline(always)]
pub fn here(_site: Site, _subject: &[u8]) {}

#[cfg(feature = "test-faults")]
pub use armed::{here, panic_once};

#[cfg(feature = "test-faults")]
mod armed {
    use crate::common::mutex::Mutex;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::Site;

    static ARMED: Mutex<Vec<(Site, String)>> = Mutex::new(Vec::new());
    /// The length of `ARMED`, so that tests without faults skip the lock.
    static COUNT: AtomicUsize = AtomicUsize::new(0);

    /// Makes `site` panic the next time it is reached with a subject that contains `subject`. Tests run in parallel, so
    /// each uses its own keys or ports as subjects.
    pub fn panic_once(site: Site, subject: &str) {
        let mut armed = ARMED.lock();
        armed.push((site, subject.to_owned()));
        COUNT.store(armed.len(), Ordering::Release);
    }

    /// Panics if a matching fault is armed. The panic reports the caller's location.
    #[track_caller]
    #[allow(clippy::panic)]
    pub fn here(site: Site, subject: &[u8]) {
        if COUNT.load(Ordering::Acquire) == 0 {
            return;
        }
        let mut armed = ARMED.lock();
        let contains = |part: &str| subject.windows(part.len()).any(|window| window == part.as_bytes());
        let Some(found) = armed.iter().position(|(at, part)| *at == site && contains(part)) else { return };
        armed.swap_remove(found);
        COUNT.store(armed.len(), Ordering::Release);
        drop(armed);
        panic!("a fault that a test asked for: {site:?}");
    }
}
