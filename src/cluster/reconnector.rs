//! What the watches of both protocols and the renewals of leases do from one stream to the next: they report the
//! endpoint that has failed, pass over it until none is left, and pause.

use std::sync::Arc;
use std::time::Duration;

use super::Cluster;
use super::attempt::{Attempt, run_attempts};
use super::caller::Caller;
use super::endpoint::Endpoint;
use super::failover::{Failover, Limits};
use super::health::{Evidence, State, Symptom};
use super::selection::Endpoints;
use super::unavailable::cluster_unavailable;
use crate::common::backoff::Backoff;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::rt::future::boxed_cold;

/// Opens a stream at the first endpoint that responds. Also returns the errors of those that have failed before it, for
/// `Reconnector::record`. With `hedge_after`, the next endpoint is tried beside one that takes so long.
pub async fn open<A: Attempt>(
    caller: &Caller,
    attempt: &A,
    idle_timeout: Option<Duration>,
    hedge_after: Option<Duration>,
) -> Result<(A::Response, Arc<Endpoint>, Vec<Error>)> {
    if !caller.cluster.membership.has(A::NEED) {
        boxed_cold(|| caller.verdict(A::NEED)).await?;
    }
    let connect_timeout = [caller.config().connect_timeout, idle_timeout].into_iter().flatten().min();
    let limits = Limits { connect_timeout, max_share: hedge_after, ..Limits::default() };
    let mut failover = Failover::new(caller, caller.cluster.ring.current().round(), Effect::Read, limits);
    let (stream, endpoint) = run_attempts(attempt, &mut failover).await?;
    Ok((stream, endpoint, failover.call_log.take_errors(Status::Timeout, "")))
}

pub struct Reconnector {
    pub pauses: Backoff,
    /// The failures since a member last delivered data, passed a check, or kept a stream until it was cut.
    failures: Vec<Error>,
    had_second_chance: bool,
    /// How often the stream has gone on only because a name has more addresses.
    other_addresses_tried: usize,
}

impl Reconnector {
    pub fn new(pauses: Backoff) -> Reconnector {
        Reconnector { pauses, failures: Vec::new(), had_second_chance: false, other_addresses_tried: 0 }
    }

    /// Gives every endpoint another turn. Returns the failures so far.
    pub fn forget_failures(&mut self) -> Vec<Error> {
        (self.had_second_chance, self.other_addresses_tried) = (false, 0);
        std::mem::take(&mut self.failures)
    }

    /// Records an error, replacing any earlier one from the same endpoint.
    pub fn record(&mut self, error: Error) {
        self.failures.retain(|failure| failure.endpoint() != error.endpoint());
        self.failures.push(error);
    }

    /// Marks the endpoint as failed and moves the pin past it. Returns an error only once every endpoint has failed.
    pub fn fail_over(&mut self, cluster: &Cluster, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        let endpoints = cluster.ring.current();
        endpoints.pin_after(endpoint);
        self.record(error.clone().at(endpoint.url()));
        let goes_on = self.failures.len() < endpoints.list().len()
            || self.tries_other_address(&endpoints)
            || self.gives_second_chance(&error);
        let symptom = match endpoint.health().state() {
            // A call or a check has found that, and knows more.
            State::Down(symptom) if !endpoint.health().is_healthy() => symptom,
            _ => Symptom::of(&error, Duration::ZERO),
        };
        cluster.report(endpoint.as_ref(), Evidence::of_failure(symptom, &error, !goes_on));
        if goes_on {
            return Ok(());
        }
        Err(cluster_unavailable(self.forget_failures()))
    }

    fn tries_other_address(&mut self, endpoints: &Endpoints) -> bool {
        let others = endpoints.list().iter().map(|endpoint| endpoint.address_count().saturating_sub(1)).sum();
        let has_one = self.other_addresses_tried < others;
        self.other_addresses_tried += usize::from(has_one);
        has_one
    }

    /// Whether the stream tries once more before it says that no endpoint answers. Those that failed before the last
    /// one may be back. And proxies cut streams now and then, so only the next one shows whether an endpoint has failed.
    fn gives_second_chance(&mut self, error: &Error) -> bool {
        let is_unreachable = matches!(error.status(), Status::Timeout | Status::Connect | Status::Dns | Status::Tls);
        if self.had_second_chance || (is_unreachable && self.failures.len() == 1) {
            return false;
        }
        self.had_second_chance = true;
        true
    }
}
