//! What one server has said of itself.

use std::sync::Arc;

use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::types::maintenance::Release;

/// Each fact counts by itself, and None means that the server has not told it.
#[derive(Debug, Clone, Default)]
pub struct Report {
    pub url: Arc<str>,
    /// Whether it has answered or failed all its questions once.
    pub is_complete: bool,
    /// Whether it has told its id, or has shown that it has none, as kine and `grpc-proxy` do.
    pub has_answered: bool,
    pub id: Option<ClusterId>,
    pub has_several_members: Option<bool>,
    pub release: Option<Release>,
    pub serves_v2: Option<bool>,
    pub serves_v3: bool,
    /// Why it lacks a fact.
    pub error: Option<Error>,
}

impl Report {
    pub fn of(url: &Arc<str>) -> Report {
        Report { url: url.clone(), ..Report::default() }
    }

    pub(super) fn is_silent(&self) -> bool {
        !self.has_answered && self.error.is_none()
    }

    /// The entry of an error's list.
    pub(super) fn to_error(&self) -> Error {
        let url = &self.url;
        let size = match self.has_several_members {
            Some(true) => ", which has several members",
            Some(false) => ", which has one member",
            None => "",
        };
        let (status, text) = match (self.id, &self.error) {
            (Some(id), _) => (Status::InvalidResponse, format!("{url} is of the cluster {id}{size}")),
            (None, Some(error)) => return error.clone(),
            (None, None) if self.has_answered => (Status::InvalidResponse, format!("{url} tells no cluster id")),
            (None, None) => (Status::Timeout, format!("{url}: no answer so far")),
        };
        Error::new(status, text).at(url)
    }
}
