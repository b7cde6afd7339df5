//! An endpoint: a URL, and what this client has learned about the server there.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Instant;

use super::health::Health;
use crate::common::error::Error;
use crate::net::cluster_id::ClusterId;
use crate::net::message::Target;
use crate::net::url::Url;

/// Clones share their health and their last check.
#[derive(Debug, Clone)]
pub struct Endpoint {
    url: Url,
    cluster: Option<ClusterId>,
    health: Arc<Health>,
    last_check: Arc<LastCheck>,
}

impl Endpoint {
    /// An endpoint about which nothing is known yet.
    pub fn new(url: Url) -> Endpoint {
        Endpoint { url, cluster: None, health: Arc::default(), last_check: Arc::default() }
    }

    /// Marks an endpoint that a member has advertised: requests go there only if the server belongs to `cluster`.
    pub fn with_cluster(self, cluster: Option<ClusterId>) -> Endpoint {
        Endpoint { cluster, ..self }
    }

    pub fn cluster(&self) -> Option<ClusterId> {
        self.cluster
    }

    pub fn health(&self) -> &Health {
        &self.health
    }

    pub fn last_check(&self) -> &LastCheck {
        &self.last_check
    }

    /// The target of a request to this endpoint, without credentials.
    pub fn request_target(&self, path_and_query: String) -> Target {
        Target {
            origin: self.origin().clone(),
            host_header: self.host_header().clone(),
            path_and_query,
            credentials: None,
            cluster: self.cluster,
        }
    }
}

impl Deref for Endpoint {
    type Target = Url;

    fn deref(&self) -> &Url {
        &self.url
    }
}

/// A member check: when it started, and either the member's store index (0 if not reported) or the error.
#[derive(Debug, Clone)]
pub struct Check {
    pub started_at: Instant,
    pub result: Result<u64, Error>,
}

/// Locked during a check, so that concurrent callers share its result.
pub type LastCheck = tokio::sync::Mutex<Option<Check>>;
