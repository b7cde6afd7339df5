//! Lets the calls that wait for a cluster take turns, so that a thousand of them cost it no more than a few. This only
//! lengthens their pauses: it says nothing about a single server, and chooses none.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use super::unavailable::has_reached_no_member;
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;

/// For this long, a round that found the cluster down stands for those of the other calls that wait for it.
const SHARED_ROUND: Duration = Duration::from_millis(200);

/// A proxy accepts connections while its members are down. But it also fails a call for one dead member, so only this
/// many failed retries in a row show that the cluster is down.
const MIN_FAILED_RETRIES: usize = 8;

#[derive(Debug, Default)]
pub struct Outage {
    /// Of all calls, since the last response.
    failed_retries: AtomicUsize,
    failed_rounds: AtomicU64,
    /// The end of the last round that found the cluster down.
    seen_at: Mutex<Option<Instant>>,
}

impl Outage {
    /// Whether a call has just found the cluster down, so that one that pauses need not try too.
    pub fn was_just_seen(&self) -> bool {
        self.seen_at.lock().is_some_and(|at| clock::since(at) < SHARED_ROUND)
    }

    /// How often every endpoint has failed a call.
    pub fn failed_rounds(&self) -> u64 {
        self.failed_rounds.load(Ordering::Relaxed)
    }

    /// Takes the error of each endpoint.
    pub fn on_failed_round(&self, errors: &[Error]) {
        self.failed_rounds.fetch_add(1, Ordering::Relaxed);
        if errors.iter().all(|error| matches!(error.status(), Status::Connect | Status::Dns)) {
            *self.seen_at.lock() = Some(clock::now());
        }
    }

    /// Records the failure of a call that had paused. A first round does not count: it never waits for its turn, so
    /// requests that always fail could keep the paused calls from theirs.
    pub fn on_failed_retry(&self, error: &Error) {
        if has_reached_no_member(error) && self.failed_retries.fetch_add(1, Ordering::Relaxed) >= MIN_FAILED_RETRIES - 1
        {
            *self.seen_at.lock() = Some(clock::now());
        }
    }

    pub fn on_response(&self) {
        if self.failed_retries.load(Ordering::Relaxed) > 0 {
            self.failed_retries.store(0, Ordering::Relaxed);
            *self.seen_at.lock() = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_many_failed_retries_in_a_row_show_that_the_cluster_behind_a_proxy_is_down() {
        let (outage, of_proxy) = (Outage::default(), Error::new(Status::HttpStatus, "502"));
        let retry = |error: &Error| outage.on_failed_retry(&error.clone().with_list(vec![error.clone()]));
        for _ in 0..2 {
            (1..MIN_FAILED_RETRIES).for_each(|_| retry(&of_proxy));
            retry(&of_proxy.clone().with_grpc_code(14));
            outage.on_failed_round(std::slice::from_ref(&of_proxy));
            assert!(outage.seen_at.lock().is_none());
            retry(&of_proxy);
            assert!(outage.seen_at.lock().is_some());
            outage.on_response();
        }
    }
}
