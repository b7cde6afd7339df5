//! Starts a call's first attempt before the state of failover exists.
//!
//! Nearly every call gets its response from the pinned endpoint within milliseconds, and needs no log of attempts and
//! no shares of its deadline. A call that takes longer, fails or is interrupted continues in `call::run`, which adopts
//! the attempt. So no decision about retries or outcomes is made here.

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use super::caller::{Caller, interruption};
use super::endpoint::{Endpoint, Proof};
use super::member_check::start_due_checks;
use super::ring::Endpoints;
use crate::net::deadline::fair_share;
use crate::rt::clock;

/// How long an attempt runs before `call::run` adopts it.
const MAX_DURATION: Duration = Duration::from_millis(50);

pub struct EarlyAttempt {
    pub endpoints: Arc<Endpoints>,
    /// Of its endpoint, in the list.
    pub position: usize,
    pub started: Instant,
}

impl EarlyAttempt {
    /// Returns None if the call has ended, the pinned endpoint has failed, or failover may have to act before the
    /// adoption.
    pub fn begin(caller: &Caller) -> Option<EarlyAttempt> {
        // Refreshes the cached time, because building a large request can be slow.
        let (started, endpoints) = (clock::refresh(), caller.cluster.ring.current());
        let remaining = caller.deadline(started).map(|deadline| deadline.saturating_duration_since(started));
        // The first alarm is due after half of the share.
        let first_alarm = fair_share(remaining, endpoints.list().len() + 1, false) / 2;
        let has_time = caller.config().header_timeout.unwrap_or(first_alarm).min(first_alarm) >= MAX_DURATION;
        let attempt = EarlyAttempt { position: endpoints.pinned_position(), endpoints, started };
        if !has_time || caller.has_ended(started) || attempt.endpoint()?.health().has_failed() {
            return None;
        }
        start_due_checks(caller, &attempt.endpoints);
        Some(attempt)
    }

    pub fn endpoint(&self) -> Option<&Arc<Endpoint>> {
        self.endpoints.list().get(self.position)
    }

    /// Waits until `poll_response` is ready, the attempt is due for adoption, or the call is interrupted.
    pub async fn wait(&self, caller: &Caller, mut poll_response: impl FnMut(&mut Context<'_>) -> Poll<()>) {
        let until = self.started.checked_add(MAX_DURATION);
        let mut interruption = pin!(interruption(caller.context.as_ref(), &caller.cluster.closed, until));
        std::future::poll_fn(|context| match poll_response(context) {
            Poll::Ready(()) => Poll::Ready(()),
            Poll::Pending => interruption.as_mut().poll(context).map(drop),
        })
        .await;
    }

    /// Records a call that this attempt has answered.
    pub fn record_response(&self, caller: &Caller) {
        self.endpoint().into_iter().for_each(|endpoint| endpoint.health().record_response(Proof::Alive));
        let metrics = &caller.cluster.metrics;
        metrics.call_duration.observe(clock::now().saturating_duration_since(self.started));
        metrics.attempts.add(1);
    }
}
