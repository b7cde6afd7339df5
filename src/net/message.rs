//! An HTTP request, its target, its response, and the two ways in which it can fail.

use std::borrow::Cow;
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;

use super::cluster_id::ClusterId;
use super::dns::addresses::Addresses;
use super::http::headers::Headers;
use super::url::{Origin, Url};
use crate::common::error::{Effect, Error};
use crate::common::memory;
use crate::common::secrets::Credentials;

pub const JSON: &str = "application/json";

/// An HTTP request, independent of the endpoint.
#[derive(Clone)]
pub struct Request {
    pub method: http::Method,
    /// Encoded, without the endpoint's own path.
    pub path: String,
    /// Encoded and sorted, without `?`.
    pub query: Cow<'static, str>,
    pub content_type: Option<&'static str>,
    pub body: Bytes,
    pub effect: Effect,
    /// Whether it asks proxies not to answer from a cache.
    pub is_uncached: bool,
    /// Whether the body has a user's new password.
    pub has_password: bool,
}

/// Omits the body, which may hold a password.
impl fmt::Debug for Request {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}?{} with {} bytes", self.method, self.path, self.query, self.body.len())
    }
}

impl Request {
    /// A read without a query.
    pub fn get(path: impl Into<String>) -> Request {
        Request {
            method: http::Method::GET,
            path: path.into(),
            query: "".into(),
            content_type: None,
            body: Bytes::new(),
            effect: Effect::Read,
            is_uncached: false,
            has_password: false,
        }
    }

    /// A write that must not be sent twice, with an optional JSON body.
    pub fn write(method: http::Method, path: String, json: Option<String>) -> Request {
        let content_type = if json.is_some() { Some(JSON) } else { None };
        let body = json.unwrap_or_default().into();
        Request { method, content_type, body, effect: Effect::OneShotWrite, ..Request::get(path) }
    }

    /// Whether this is a key read that any member serves locally, as the query shows.
    pub fn is_plain_read(&self) -> bool {
        self.effect == Effect::Read && self.query.starts_with("quorum=false")
    }

    pub fn is_quorum_read(&self) -> bool {
        self.effect == Effect::Read && self.query.starts_with("quorum=true")
    }
}

/// The destination of one request: the endpoint itself, or the location of a redirect.
#[derive(Debug, Clone)]
pub struct Target {
    pub origin: Arc<Origin>,
    pub host_header: Arc<str>,
    pub path_and_query: String,
    /// The endpoint's URL, if that has a path or a query. A proxy may serve each member below a path of its own.
    pub base: Option<Arc<Url>>,
    pub credentials: Option<Credentials>,
    /// The cluster that the server must belong to. Set for addresses that the application did not configure.
    pub cluster: Option<ClusterId>,
    /// Whether the request is meant for the client's cluster, and not for whichever server is there.
    pub is_for_own_cluster: bool,
    /// None unless the origin is an endpoint with a host name.
    pub addresses: Option<Arc<Addresses>>,
    pub traceparent: Option<Arc<String>>,
}

impl Target {
    /// A server of which nothing is known or expected.
    pub fn new(origin: Arc<Origin>, host_header: Arc<str>, path_and_query: String) -> Target {
        Target {
            origin,
            host_header,
            path_and_query,
            base: None,
            credentials: None,
            cluster: None,
            is_for_own_cluster: false,
            addresses: None,
            traceparent: None,
        }
    }

    /// A copy for another request to the same member.
    pub fn with_path(&self, path: &str) -> Target {
        let path_and_query = match &self.base {
            Some(base) => base.path_and_query(path, ""),
            None => path.to_owned(),
        };
        Target { path_and_query, ..self.clone() }
    }

    /// A copy that need not reach the client's own cluster. An advertised address must still belong to `cluster`.
    pub fn for_any_cluster(&self) -> Target {
        Target { is_for_own_cluster: false, ..self.clone() }
    }

    /// For a question that whichever cluster is there may answer. It must not see the credentials.
    pub fn anonymous(&self) -> Target {
        Target { credentials: None, cluster: None, ..self.for_any_cluster() }
    }

    /// The header for its credentials. A token has none, because it is only for v3.
    pub fn authorization(&self) -> Option<&str> {
        self.credentials.as_ref().map(Credentials::authorization).filter(|header| !header.is_empty())
    }

    /// Which address of the origin's name it leads to now, if that is known.
    pub fn address_in_use(&self) -> Option<SocketAddr> {
        self.addresses.as_ref()?.in_use()
    }

    /// How many addresses the origin's name had at the last lookup.
    pub fn address_count(&self) -> usize {
        self.addresses.as_ref().map_or(1, |addresses| addresses.count())
    }

    pub fn url(&self) -> String {
        format!("{}{}", self.origin, self.path_and_query)
    }
}

/// A complete response.
#[derive(Debug, Clone)]
pub struct HttpResponse {
    pub http_status: u16,
    pub headers: Headers,
    pub body: Bytes,
}

impl HttpResponse {
    /// Copies the response out of the connection's larger buffer, so that keeping it does not keep the buffer. A large
    /// body already has its own allocation.
    pub fn detached(self) -> HttpResponse {
        let body = if self.body.len() <= memory::LARGE { Bytes::copy_from_slice(&self.body) } else { self.body };
        HttpResponse { http_status: self.http_status, headers: self.headers.detached(), body }
    }
}

/// Whether an HTTP status is about the server or the connection, so that the request may succeed later or elsewhere.
pub fn means_later_or_elsewhere(http_status: u16) -> bool {
    matches!(http_status, 408 | 421 | 429 | 500..)
}

/// Why there is no complete response.
#[derive(Debug)]
pub enum Failure {
    /// The server cannot have acted on the request.
    NotSent(Error),
    /// The server may have acted on it.
    Unknown(Error),
}
