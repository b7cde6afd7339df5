//! Collects a watch's failures as it moves from endpoint to endpoint, until none is left.

use std::sync::Arc;
use std::time::Duration;

use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Symptom;
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Result};

/// The failures since a member last delivered data or passed a check.
#[derive(Default)]
pub struct Failures(Vec<Error>);

impl Failures {
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Records an error, replacing any earlier one from the same endpoint.
    pub fn record(&mut self, error: Error) {
        self.0.retain(|failure| failure.endpoint() != error.endpoint());
        self.0.push(error);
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
        if self.0.len() < endpoints.list().len() {
            return Ok(());
        }
        Err(cluster_unavailable(std::mem::take(&mut self.0)))
    }
}
