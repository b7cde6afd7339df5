//! Collects a watch's failures as it moves from endpoint to endpoint, until none is left.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Symptom;
use crate::cluster::ring::Endpoints;
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;

/// After this time an endpoint may be back. A timeout counts for longer, because it takes long to repeat.
const FAILURE_LASTS: Duration = Duration::from_secs(1);
const TIMEOUT_LASTS: Duration = Duration::from_secs(10);

/// Endpoints that take long to fail make every failure old, so a second chance is given only once in this time.
const SECOND_CHANCE_LASTS: Duration = Duration::from_secs(60);

/// The failures since a member last delivered data or passed a check.
#[derive(Default)]
pub struct Failures {
    list: Vec<(Error, Instant)>,
    second_chance_at: Option<Instant>,
    /// How often the watch has gone on only because a name has more addresses.
    other_addresses_tried: usize,
}

impl Failures {
    pub fn clear(&mut self) {
        *self = Failures::default();
    }

    /// Records an error, replacing any earlier one from the same endpoint.
    pub fn record(&mut self, error: Error) {
        self.list.retain(|(failure, _)| failure.endpoint() != error.endpoint());
        self.list.push((error, clock::read()));
    }

    /// Marks the endpoint as failed and moves the pin past it. Returns an error only once every endpoint has failed.
    pub fn fail_over(&mut self, cluster: &Cluster, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        let endpoints = cluster.ring.current();
        // Keep the symptom that a member check may already have recorded.
        if endpoint.health().is_healthy() {
            endpoint.health().record_failure(Symptom::of(&error, Duration::ZERO));
        }
        endpoints.pin_after(endpoint);
        self.record(error.at(endpoint.url()));
        if self.list.len() < endpoints.list().len()
            || self.tries_other_address(&endpoints)
            || self.gives_second_chance()
        {
            return Ok(());
        }
        Err(cluster_unavailable(std::mem::take(self).list.into_iter().map(|(error, _)| error).collect()))
    }

    fn tries_other_address(&mut self, endpoints: &Endpoints) -> bool {
        let others = endpoints.list().iter().map(|endpoint| endpoint.address_count().saturating_sub(1)).sum();
        let has_one = self.other_addresses_tried < others;
        self.other_addresses_tried += usize::from(has_one);
        has_one
    }

    /// Whether the watch must try again before it says that no endpoint answers.
    fn gives_second_chance(&mut self) -> bool {
        let is_old = |(error, at): &(Error, Instant)| {
            clock::since(*at) >= if error.status() == Status::Timeout { TIMEOUT_LASTS } else { FAILURE_LASTS }
        };
        let had_one = self.second_chance_at.is_some_and(|at| clock::since(at) < SECOND_CHANCE_LASTS);
        let gives_one = !had_one && self.list.iter().any(is_old);
        if gives_one {
            self.second_chance_at = Some(clock::read());
        }
        gives_one
    }
}
