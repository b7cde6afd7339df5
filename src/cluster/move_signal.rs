//! Knows at which endpoints the client's streams are, and tells them to move. Each stream looks for itself, at a moment at
//! which it can leave without a loss.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use super::endpoint::Endpoint;
use crate::common::mutex::Mutex;
use crate::net::url::Origin;

/// Kept by a stream for as long as it is at its endpoint.
#[derive(Default, Clone)]
pub struct MoveSignal(Option<Arc<AtomicBool>>);

impl MoveSignal {
    pub fn should_move(&self) -> bool {
        self.0.as_ref().is_some_and(|flag| flag.load(Ordering::Relaxed))
    }
}

/// The streams at one origin share a flag.
#[derive(Default)]
pub struct Streams(Mutex<Vec<(Arc<Origin>, Weak<AtomicBool>)>>);

impl Streams {
    pub fn arrive_at(&self, endpoint: &Endpoint) -> MoveSignal {
        let mut all = self.0.lock();
        all.retain(|(_, flag)| flag.strong_count() > 0);
        let known = all.iter().filter(|(origin, _)| origin == endpoint.origin()).find_map(|(_, flag)| flag.upgrade());
        MoveSignal(Some(known.unwrap_or_else(|| {
            let flag = Arc::default();
            all.push((endpoint.origin().clone(), Arc::downgrade(&flag)));
            flag
        })))
    }

    /// Those that were told to move do not count.
    pub(super) fn are_at(&self, endpoint: &Endpoint) -> bool {
        self.0.lock().iter().any(|(origin, flag)| origin == endpoint.origin() && flag.strong_count() > 0)
    }

    pub(super) fn move_from(&self, endpoint: &Endpoint) {
        let mut all = self.0.lock();
        let flags = all.extract_if(.., |(origin, _)| origin == endpoint.origin());
        flags.filter_map(|(_, flag)| flag.upgrade()).for_each(|flag| flag.store(true, Ordering::Relaxed));
    }
}
