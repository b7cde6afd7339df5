//! A call as the APIs other than keys see it: something to ask the cluster with. Whether it blocks or goes on by itself is
//! the client's business.

use std::pin::Pin;
use std::sync::Arc;

use super::Cluster;
use super::call::Destination;
use super::config::Config;
use crate::common::error::Result;
use crate::net::exchange::Session;
use crate::net::pool::Pool;
use crate::rt::context::{Context, within};

/// In a box, so that the whole engine is compiled once, and not into each of the calls.
pub type Boxed<T> = Pin<Box<dyn Future<Output = Result<T>> + Send>>;

/// Runs on the runtime to which the connections of `pool` belong.
#[derive(Clone)]
pub struct Caller {
    pub cluster: Arc<Cluster>,
    pub pool: Arc<Pool>,
    /// None means the client's request timeout, for each request.
    pub context: Option<Context>,
}

impl Caller {
    pub fn config(&self) -> &Config {
        &self.cluster.config
    }

    /// A caller without a context whose requests do not wait for a slot: for watches and member checks.
    pub fn unbounded(&self) -> Caller {
        Caller { cluster: self.cluster.clone(), pool: self.pool.unbounded(), context: None }
    }

    /// A caller without a context whose requests wait for a slot.
    pub fn bounded(&self) -> Caller {
        Caller { cluster: self.cluster.clone(), pool: self.pool.bounded(), context: None }
    }

    /// Sends requests over this caller's connections.
    pub fn session(&self) -> Session<'_> {
        Session {
            connector: &self.cluster.connector,
            pool: &self.pool,
            max_body: self.config().max_body,
            body_lasts: false,
        }
    }

    /// For a call of several requests, which all of them together have the time of one call for.
    pub fn with_shared_deadline(self) -> Caller {
        let context = self.context.or_else(|| within(None, self.cluster.config.request_timeout));
        Caller { context, ..self }
    }

    /// The endpoints of the client, from the pinned one on.
    pub fn all_endpoints(&self) -> Destination {
        Destination { endpoints: self.cluster.ring.current(), with_credentials: true }
    }
}
