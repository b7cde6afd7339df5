//! The lines of the log about the endpoints and the cluster. Calls, watches, renewals and checks all report here.

use std::sync::Arc;

use super::Cluster;
use super::config::Protocol;
use super::endpoint::Endpoint;
use super::state_log::Trouble;
use crate::common::error::Error;
use crate::common::log::Level;
use crate::common::status::Status;
use crate::rt::clock;

impl Cluster {
    /// `is_last` says that the reporter has tried every other endpoint. Their states alone do not show that the cluster
    /// is down, because nobody asks an endpoint that has failed while another one answers.
    #[cold]
    pub fn log_failure(&self, endpoint: &Endpoint, error: &Error, is_last: bool) {
        let (log, url) = (&self.config.log, endpoint.url());
        if !log.is_enabled(Level::Warn) {
            return;
        }
        // A server without the v2 API has not failed if the client goes on to speak v3 with it.
        let is_detection =
            error.status() == Status::ApiNotServed && error.http_status() != 0 && self.protocol.get() == Protocol::Auto;
        let (own, now) = (self.own_endpoint(url).filter(|_| !is_detection), clock::read());
        let of_endpoint = own.as_ref().and_then(|own| own.state_log().count_failure(Trouble::of(error), now));
        let is_down = is_last
            && own.is_some()
            && self.ring.current().list().iter().all(|endpoint| endpoint.state_log().is_failing());
        let of_cluster = is_down.then(|| self.state_log.count_failure(Trouble::Outage, now)).flatten();
        let line = match (of_endpoint, of_cluster) {
            (Some(repeats), None) => format!("endpoint {url} failed: {error}{repeats}"),
            (Some(repeats), Some(_)) => {
                format!("endpoint {url} failed: {error}{repeats}; no endpoint is left, so the cluster is unavailable")
            }
            (None, Some(repeats)) => {
                format!("the cluster is unavailable: every endpoint has failed, the last one with: {error}{repeats}")
            }
            (None, None) => return log.debug(format_args!("an attempt at {url} failed: {error}")),
        };
        log.write(Level::Warn, &line);
    }

    /// For an endpoint that has shown that it works.
    #[inline]
    pub fn log_response(&self, endpoint: &Endpoint) {
        if endpoint.state_log().is_failing() || self.state_log.is_failing() {
            self.log_recovery(endpoint.url());
        }
    }

    #[cold]
    fn log_recovery(&self, url: &str) {
        let (Some(own), now) = (self.own_endpoint(url), clock::read()) else { return };
        let line = match (own.state_log().count_recovery(now), self.state_log.count_recovery(now)) {
            (Some(repeats), None) => format!("endpoint {url} is good again{repeats}"),
            (Some(repeats), Some(_)) => format!("endpoint {url} is good again{repeats}, so the cluster is available"),
            (None, Some(repeats)) => format!("the cluster is available again, at {url}{repeats}"),
            (None, None) => return,
        };
        self.config.log.write(Level::Info, &line);
    }

    /// None for a server that only a single call has named, or that is no longer an endpoint.
    pub(super) fn own_endpoint(&self, url: &str) -> Option<Arc<Endpoint>> {
        self.ring.current().list().iter().find(|endpoint| endpoint.url() == url).cloned()
    }
}
