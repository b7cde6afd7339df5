//! The id of a cluster: by it a server shows that it belongs to the cluster which has told its address, and not to another one that
//! listens there from here.

use std::fmt;
use std::num::NonZeroU64;

use super::grpc::connection::{Channel, ConnectionError};
use super::http1::headers::{Headers, Name};
use super::message::{Request, Target};
use super::url::Origin;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::future::BoxFuture;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterId(NonZeroU64);

impl ClusterId {
    /// As v3 tells it; some proxies answer by themselves, and send 0.
    pub fn new(id: u64) -> Option<ClusterId> {
        NonZeroU64::new(id).map(ClusterId)
    }

    /// As v2 tells it: in hexadecimal, with each answer about members or keys.
    pub fn of(headers: &Headers) -> Option<ClusterId> {
        let id = headers.text(Name::EtcdClusterId)?;
        u64::from_str_radix(id, 16).ok().and_then(ClusterId::new)
    }

    /// An error where a server has told another id. One that tells none is no etcd, or a proxy of etcd's.
    pub fn expect(self, told: Option<ClusterId>, origin: &Origin) -> Result<()> {
        told.filter(|told| *told != self).map_or(Ok(()), |other| Err(self.refuse(other, origin)))
    }

    fn refuse(self, other: ClusterId, origin: &Origin) -> Error {
        let origin = origin.to_string();
        let text = format!(
            "{origin} belongs to another cluster ({other}, not {self}) and is left alone: a member or a redirect names this address, which \
             leads elsewhere from here; etcd's --advertise-client-urls must be addresses that clients can reach"
        );
        Error::new(Status::InvalidResponse, text).at(&origin)
    }
}

impl fmt::Display for ClusterId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:x}", self.0)
    }
}

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// Returns None if the server reports no id.
    fn send_grpc<'a>(
        &self,
        channel: &'a mut Channel,
        hop: &'a Target,
    ) -> BoxFuture<'a, std::result::Result<Option<ClusterId>, ConnectionError>>;
}
