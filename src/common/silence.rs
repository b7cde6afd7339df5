//! Measures how long requests have gone without any response, across the calls that made them.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::mutex::Mutex;

#[derive(Debug, Default)]
pub struct Silence {
    /// Lets the usual call skip the lock.
    has_begun: AtomicBool,
    since: Mutex<Option<Instant>>,
}

impl Silence {
    /// Records a response.
    pub fn end(&self) {
        // Read first, so that the threads of a client do not all write to one cache line.
        if self.has_begun.load(Ordering::Relaxed) {
            self.has_begun.store(false, Ordering::Relaxed);
        }
    }

    /// Records a response that says nothing about the requests which were sent before `sent_at`.
    pub fn end_unless_older_than(&self, sent_at: Instant) {
        if self.since.lock().is_some_and(|since| since >= sent_at) {
            self.end();
        }
    }

    /// Records a request that has had no response since `sent_at`. Returns true once for each `limit` of silence.
    pub fn has_reached(&self, limit: Duration, sent_at: Instant, now: Instant) -> bool {
        let mut since = self.since.lock();
        let had_begun = self.has_begun.swap(true, Ordering::Relaxed);
        let start = since.filter(|_| had_begun).unwrap_or(sent_at);
        let is_reached = now.saturating_duration_since(start) >= limit;
        *since = Some(if is_reached { now } else { start });
        is_reached
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_is_reached_at_intervals_until_a_response() {
        let (silence, start) = (Silence::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        let has_reached = |seconds| silence.has_reached(Duration::from_secs(2), at(seconds), at(seconds));
        assert_eq!([0, 1, 2, 3, 4].map(has_reached), [false, false, true, false, true]);
        silence.end();
        assert_eq!([60, 61, 62].map(has_reached), [false, false, true]);
        silence.end();
        assert!(silence.has_reached(Duration::from_secs(2), at(70), at(72)), "one long wait is enough");
    }
}
