//! Why endpoints have failed a watch, one after another: it goes on elsewhere until none is left.

use std::sync::Arc;
use std::time::Duration;

use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Trouble;
use crate::cluster::unavailable::nobody_answered;
use crate::common::error::{Error, Result};

/// Those since a member has last brought something or was found alive.
#[derive(Default)]
pub struct Failures(Vec<Error>);

impl Failures {
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// One for each endpoint, the last one.
    pub fn note(&mut self, error: Error) {
        self.0.retain(|failure| failure.endpoint() != error.endpoint());
        self.0.push(error);
    }

    /// Leaves the endpoint. Only when every endpoint in turn has failed, whoever watches is told.
    pub fn go_elsewhere(&mut self, cluster: &Cluster, error: Error, endpoint: &Arc<Endpoint>) -> Result<()> {
        let endpoints = cluster.ring.current();
        // A look at the member, if there was one, has noted what is wrong with it.
        if endpoint.health().is_good() {
            endpoint.health().failed(Trouble::of(&error, Duration::ZERO));
        }
        endpoints.pin_behind(endpoint);
        self.note(error.at(endpoint.url()));
        if self.0.len() < endpoints.list().len() {
            return Ok(());
        }
        Err(nobody_answered(std::mem::take(&mut self.0)))
    }
}
