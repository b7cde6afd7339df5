//! The progress of an attempt. Failover reads it while the attempt runs, or after it was interrupted.

use std::sync::Arc;
use std::time::Instant;

use super::dns::addresses::Route;
use super::transport::{ByteCounts, LARGE_UPLOAD};
use crate::common::mutex::Mutex;

/// A server that delivers this much during a share is sending a large response.
const LARGE_DOWNLOAD: u64 = 64 << 10;

#[derive(Debug, Default)]
pub struct Progress(Mutex<AttemptState>);

#[derive(Debug, Default)]
struct AttemptState {
    phase: Phase,
    mark: Option<Mark>,
    route: Option<Route>,
    /// Whether an earlier copy of the request was sent on a connection that broke. It stays true for the whole attempt,
    /// because the response to a later copy does not show the outcome of the first.
    sent_before: bool,
    was_applied: bool,
    /// Whether the caller asks for less if the response breaks off.
    is_divisible: bool,
    /// A measure of what the server has confirmed of a large request, and its value at the last `take_advance`.
    uploaded: u64,
    uploaded_before: u64,
    received_before: u64,
    /// When a request that prepares the main one was last answered.
    prepared_at: Option<Instant>,
    /// Until this time the attempt does not count as slow, even if its share has passed.
    due_at: Option<Instant>,
    /// Of the latest request before or after the main one.
    auxiliary: Option<Arc<Progress>>,
}

/// Where the current request is.
#[derive(Debug)]
enum Mark {
    /// On a connection of its own, with its counters and their values before this request.
    Exclusive { byte_counts: Arc<ByteCounts>, written: u64, read: u64 },
    /// On a shared connection. It counts as sent, because another thread can send it at any moment.
    Shared { received: u64, announced: u64 },
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Connecting,
    Login,
    Auxiliary,
    Head,
    Body,
}

impl AttemptState {
    fn running_auxiliary(&self) -> Option<&Progress> {
        self.auxiliary.as_deref().filter(|_| self.phase == Phase::Auxiliary)
    }

    fn is_sent(&self) -> bool {
        self.was_applied
            || self.sent_before
            || self.mark.as_ref().is_some_and(|mark| match mark {
                Mark::Exclusive { byte_counts, written, .. } => byte_counts.written() > *written,
                Mark::Shared { .. } => true,
            })
    }
}

impl Progress {
    /// `route` is the one in use when the attempt begins.
    pub fn new(route: Option<Route>) -> Arc<Progress> {
        Arc::new(Progress(Mutex::new(AttemptState { route, ..AttemptState::default() })))
    }

    /// That of its latest connection, once it has had one.
    pub fn route(&self) -> Option<Route> {
        let state = self.0.lock();
        state.running_auxiliary().and_then(Progress::route).or_else(|| state.route.clone())
    }

    pub fn describe(&self) -> &'static str {
        match self.0.lock().phase {
            Phase::Connecting => "waiting for the connection",
            Phase::Login => "waiting for the login token",
            Phase::Auxiliary | Phase::Head => "waiting for the answer",
            Phase::Body => "reading the answer",
        }
    }

    pub fn set_due_at(&self, due_at: Instant) {
        self.0.lock().due_at = Some(due_at);
    }

    /// When the answer is due, if the request has not yet had the time for a round trip.
    pub fn due_after(&self, now: Instant) -> Option<Instant> {
        let state = self.0.lock();
        let own = state.due_at.filter(|due_at| now < *due_at);
        own.max(state.running_auxiliary().and_then(|auxiliary| auxiliary.due_after(now)))
    }

    /// Whether a byte of the request may have reached the server.
    pub fn is_sent(&self) -> bool {
        self.0.lock().is_sent()
    }

    /// The number of response bytes received.
    pub fn received(&self) -> u64 {
        self.0.lock().mark.as_ref().map_or(0, |mark| match mark {
            Mark::Exclusive { byte_counts, read, .. } => byte_counts.read().saturating_sub(*read),
            Mark::Shared { received, .. } => *received,
        })
    }

    /// The size of the gRPC response that is arriving, or 0.
    pub fn announced(&self) -> u64 {
        match self.0.lock().mark {
            Some(Mark::Shared { announced, .. }) => announced,
            _ => 0,
        }
    }

    /// Whether more of a large request has reached the server, or of a large response has come from it, since the last
    /// call of this. That also goes for a request before or after the main one.
    pub fn take_advance(&self) -> bool {
        if let Some(auxiliary) = self.0.lock().running_auxiliary() {
            return auxiliary.take_advance();
        }
        let (received, mut state) = (self.received(), self.0.lock());
        let uploaded = match &state.mark {
            Some(Mark::Exclusive { byte_counts, written, .. }) if byte_counts.written() > written + LARGE_UPLOAD => {
                byte_counts.acknowledged().saturating_sub(*written)
            }
            _ => state.uploaded,
        };
        let downloaded = received.saturating_sub(std::mem::replace(&mut state.received_before, received));
        std::mem::replace(&mut state.uploaded_before, uploaded) < uploaded || downloaded >= LARGE_DOWNLOAD
    }

    /// Records how far a large request on a shared connection has got.
    pub fn set_uploaded(&self, uploaded: u64) {
        self.0.lock().uploaded = uploaded;
    }

    /// Whether it waits for a gRPC request, whose connection finds out by PINGs whether the server is still there.
    pub fn has_watchdog(&self) -> bool {
        let state = self.0.lock();
        matches!(state.mark, Some(Mark::Shared { .. })) || matches!(state.phase, Phase::Login | Phase::Auxiliary)
    }

    /// Records that the attempt waits for a request before or after its main one, and returns the progress of that.
    pub fn start_auxiliary(&self) -> Arc<Progress> {
        let mut state = self.0.lock();
        state.phase = Phase::Auxiliary;
        state.auxiliary.insert(Arc::default()).clone()
    }

    pub fn was_sent_before(&self) -> bool {
        self.0.lock().sent_before
    }

    pub fn is_divisible(&self) -> bool {
        self.0.lock().is_divisible
    }

    /// Records whether the caller asks for less if the response breaks off.
    pub fn set_divisible(&self, is_divisible: bool) {
        self.0.lock().is_divisible = is_divisible;
    }

    /// Starts another request of the same attempt.
    pub fn next_request(&self) {
        let mut state = self.0.lock();
        (state.phase, state.mark) = (Phase::Connecting, None);
    }

    /// Records whether the next request waits for a login.
    pub fn set_logging_in(&self, is_logging_in: bool) {
        self.0.lock().phase = if is_logging_in { Phase::Login } else { Phase::Connecting };
    }

    /// Records that the request is about to be sent on the connection with these counters.
    pub fn start_sending(&self, byte_counts: &Arc<ByteCounts>, route: Option<&Route>) {
        let mark = Mark::Exclusive {
            byte_counts: byte_counts.clone(),
            written: byte_counts.written(),
            read: byte_counts.read(),
        };
        let mut state = self.0.lock();
        (state.phase, state.mark) = (Phase::Head, Some(mark));
        // The target of a redirect has no route, and its failure counts against the address that has sent the request there.
        state.route = route.cloned().or(state.route.take());
    }

    /// Records that the request is about to be queued on a shared connection.
    pub fn start_queued(&self, due_at: Instant, route: Option<&Route>) {
        let mut state = self.0.lock();
        (state.due_at, state.route) = (Some(due_at), route.cloned());
        (state.phase, state.mark) = (Phase::Head, Some(Mark::Shared { received: 0, announced: 0 }));
    }

    /// Records how much of the response has arrived on a shared connection.
    pub fn set_received(&self, bytes: usize, announced: usize) {
        let mut state = self.0.lock();
        (state.phase, state.mark) =
            (Phase::Body, Some(Mark::Shared { received: bytes as u64, announced: announced as u64 }));
    }

    /// Records that the server has applied the operation, so no other endpoint may repeat it. Further requests only
    /// fetch details of the result.
    pub fn mark_applied(&self) {
        self.0.lock().was_applied = true;
    }

    /// Records the response to a request that prepares the main one.
    pub fn mark_prepared(&self, now: Instant) {
        self.0.lock().prepared_at = Some(now);
    }

    /// When the last such response has arrived, if one has since the last call of this.
    pub fn take_prepared_at(&self) -> Option<Instant> {
        self.0.lock().prepared_at.take()
    }

    /// Records that the response head has arrived.
    pub fn start_reading(&self) {
        self.0.lock().phase = Phase::Body;
    }

    /// Records that the request starts again on another connection.
    pub fn start_resend(&self) {
        let mut state = self.0.lock();
        *state = AttemptState {
            sent_before: state.is_sent(),
            is_divisible: state.is_divisible,
            route: state.route.take(),
            ..AttemptState::default()
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_response_to_a_request_before_the_main_one_is_an_advance() {
        let progress = Progress::default();
        progress.start_auxiliary().set_received(1 << 20, 1 << 21);
        assert!(progress.take_advance());
        assert!(!progress.take_advance());
    }
}
