//! What follows when a stream of events or of renewals fails: its endpoint is reported and passed over, until none is
//! left.

use std::sync::Arc;
use std::time::Duration;

use super::Cluster;
use super::endpoint::Endpoint;
use super::health::{Evidence, State, Symptom};
use super::ring::Endpoints;
use super::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};

/// The failures since a member last delivered data or passed a check.
#[derive(Default)]
pub struct Failures {
    list: Vec<Error>,
    had_second_chance: bool,
    /// How often the stream has gone on only because a name has more addresses.
    other_addresses_tried: usize,
}

impl Failures {
    pub fn clear(&mut self) {
        *self = Failures::default();
    }

    /// Records an error, replacing any earlier one from the same endpoint.
    pub fn record(&mut self, error: Error) {
        self.list.retain(|failure| failure.endpoint() != error.endpoint());
        self.list.push(error);
    }

    /// Marks the endpoint as failed and moves the pin past it. Returns an error only once every endpoint has failed.
    pub fn fail_over(&mut self, cluster: &Cluster, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        let endpoints = cluster.ring.current();
        endpoints.pin_after(endpoint);
        self.record(error.clone().at(endpoint.url()));
        let goes_on = self.list.len() < endpoints.list().len()
            || self.tries_other_address(&endpoints)
            || self.gives_second_chance();
        let symptom = match endpoint.health().state() {
            // A call or a check has found that, and knows more.
            State::Down(symptom) if !endpoint.health().is_healthy() => symptom,
            _ => Symptom::of(&error, Duration::ZERO),
        };
        cluster.report(endpoint, Evidence::of_failure(symptom, &error, !goes_on));
        if goes_on {
            return Ok(());
        }
        Err(cluster_unavailable(std::mem::take(self).list))
    }

    fn tries_other_address(&mut self, endpoints: &Endpoints) -> bool {
        let others = endpoints.list().iter().map(|endpoint| endpoint.address_count().saturating_sub(1)).sum();
        let has_one = self.other_addresses_tried < others;
        self.other_addresses_tried += usize::from(has_one);
        has_one
    }

    /// The endpoints that failed before the last one may be back, so the stream tries them before it says that none
    /// answers.
    fn gives_second_chance(&mut self) -> bool {
        self.list.len() > 1 && !std::mem::replace(&mut self.had_second_chance, true)
    }
}
