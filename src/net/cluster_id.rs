//! The id of a cluster. It shows whether a server belongs to the cluster that advertised its address, or to another one
//! that has the same address from this host.

use std::fmt;
use std::num::NonZeroU64;
use std::sync::atomic::{AtomicU64, Ordering};

use super::grpc::status::Refusal;
use super::http::headers::{Headers, Name};
use super::url::Origin;
use crate::common::error::{Error, Result};
use crate::common::status::Status;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterId(NonZeroU64);

impl ClusterId {
    /// Takes the id from a v3 response. Returns None for 0, which some proxies send in responses of their own.
    pub fn new(id: u64) -> Option<ClusterId> {
        NonZeroU64::new(id).map(ClusterId)
    }

    pub fn number(self) -> u64 {
        self.0.get()
    }

    /// Parses the hexadecimal id that v2 sends with every response about members or keys.
    pub fn from_headers(headers: &Headers) -> Option<ClusterId> {
        let id = headers.text(Name::EtcdClusterId)?;
        u64::from_str_radix(id, 16).ok().and_then(ClusterId::new)
    }

    /// Fails if the server reported a different id. A server that reports none is an etcd proxy, or not etcd.
    pub fn verify(self, reported: Option<ClusterId>, origin: &Origin) -> Result<()> {
        reported.filter(|reported| *reported != self).map_or(Ok(()), |other| Err(self.mismatch_error(other, origin)))
    }

    fn mismatch_error(self, other: ClusterId, origin: &Origin) -> Error {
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

/// An id that several threads read and write. It may be unknown.
#[derive(Debug, Default)]
pub struct SharedClusterId(AtomicU64);

impl SharedClusterId {
    pub fn get(&self) -> Option<ClusterId> {
        ClusterId::new(self.0.load(Ordering::Relaxed))
    }

    pub fn set(&self, id: ClusterId) {
        self.0.store(id.0.get(), Ordering::Relaxed);
    }

    /// Sets it only if it is unknown, and returns what it is then.
    pub fn get_or_set(&self, id: ClusterId) -> ClusterId {
        let known = self.0.compare_exchange(0, id.0.get(), Ordering::Relaxed, Ordering::Relaxed).err();
        known.and_then(ClusterId::new).unwrap_or(id)
    }

    /// Returns false, and changes nothing, unless it is `old`.
    pub fn replace(&self, old: ClusterId, new: ClusterId) -> bool {
        self.0.compare_exchange(old.0.get(), new.0.get(), Ordering::Relaxed, Ordering::Relaxed).is_ok()
    }
}

/// What a server says when it is asked for the id of its cluster over gRPC.
#[derive(Debug)]
pub enum Reported {
    Id(ClusterId),
    /// It is a proxy, or not etcd.
    Nothing,
    /// It is starting, is a learner, or is a proxy without a member.
    NotYet(Refusal),
}

impl Reported {
    pub fn id(&self) -> Option<ClusterId> {
        if let Reported::Id(id) = self { Some(*id) } else { None }
    }
}
