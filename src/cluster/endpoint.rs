//! An endpoint: a URL, the addresses of its name, and what the client knows about the server there.

use std::net::{IpAddr, SocketAddr};
use std::ops::Deref;
use std::sync::Arc;

use super::health::Health;
use super::member_check::LastChecks;
use crate::common::error::Result;
use crate::net::cluster_id::ClusterId;
use crate::net::connector::Connector;
use crate::net::dns::addresses::{Addresses, Route};
use crate::net::message::Target;
use crate::net::url::{Address, Origin, Url};

/// An origin, and which of the addresses of its name.
pub type ServerKey = (Arc<Origin>, u64);

/// Where a request or a stream has gone.
pub struct Server<'a> {
    pub endpoint: &'a Endpoint,
    /// None if the host is no name, or the address is not known.
    pub route: Option<Route>,
}

impl<'a> From<&'a Endpoint> for Server<'a> {
    fn from(endpoint: &'a Endpoint) -> Server<'a> {
        Server { endpoint, route: None }
    }
}

/// Clones share their addresses, their health and their last checks.
#[derive(Debug, Clone)]
pub struct Endpoint {
    url: Arc<Url>,
    cluster: Option<ClusterId>,
    is_for_own_cluster: bool,
    /// None unless its host is a name.
    addresses: Option<Arc<Addresses>>,
    health: Arc<Health>,
    last_checks: Arc<LastChecks>,
}

impl Endpoint {
    /// An endpoint about which nothing is known yet.
    pub fn new(url: Url) -> Endpoint {
        let is_name = matches!(&url.origin().address, Address::Tcp { host, .. } if host.parse::<IpAddr>().is_err());
        Endpoint {
            url: Arc::new(url),
            cluster: None,
            is_for_own_cluster: true,
            addresses: if is_name { Some(Arc::default()) } else { None },
            health: Arc::default(),
            last_checks: Arc::default(),
        }
    }

    /// For a call that names its server, and wants its answer whichever cluster it belongs to.
    pub fn for_any_cluster(&self) -> Endpoint {
        Endpoint { is_for_own_cluster: false, ..self.clone() }
    }

    /// For questions without credentials, which any cluster may answer. They go to one `address` of its name, if that is given.
    pub fn for_survey(&self, address: Option<SocketAddr>) -> Endpoint {
        let url = Arc::new(Url::clone(self).with_own_credentials(None));
        let addresses = address.map(Addresses::only).or(self.addresses.clone());
        Endpoint { url, addresses, cluster: None, ..self.for_any_cluster() }
    }

    pub fn is_for_own_cluster(&self) -> bool {
        self.is_for_own_cluster
    }

    /// Returns the addresses of its name, or none if the library does not resolve that.
    pub async fn look_up(&self, connector: &Connector) -> Result<Vec<SocketAddr>> {
        let Some(addresses) = &self.addresses else { return Ok(Vec::new()) };
        connector.look_up(self.origin(), addresses).await
    }

    /// See `Addresses::prefer`.
    pub fn prefer(&self, address: SocketAddr) {
        if let Some(addresses) = &self.addresses {
            addresses.prefer(address);
        }
    }

    /// The address of its name that is in use now.
    pub fn route(&self) -> Option<Route> {
        self.addresses.as_ref().map(Addresses::route)
    }

    /// The server that it leads to now.
    pub fn server_key(&self) -> ServerKey {
        (self.origin().clone(), self.addresses.as_ref().map_or(0, |addresses| addresses.position()))
    }

    /// How many addresses its name had at the last lookup.
    pub fn address_count(&self) -> usize {
        self.addresses.as_ref().map_or(1, |addresses| addresses.count())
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

    pub(super) fn last_checks(&self) -> &LastChecks {
        &self.last_checks
    }

    /// The target of a request to this endpoint, without credentials.
    pub fn request_target(&self, path_and_query: String) -> Target {
        Target {
            origin: self.origin().clone(),
            host_header: self.host_header().clone(),
            path_and_query,
            base: if self.has_path_or_query() { Some(self.url.clone()) } else { None },
            credentials: None,
            cluster: self.cluster,
            is_for_own_cluster: self.is_for_own_cluster,
            addresses: self.addresses.clone(),
            traceparent: None,
        }
    }
}

impl Deref for Endpoint {
    type Target = Url;

    fn deref(&self) -> &Url {
        &self.url
    }
}
