//! What one server has said of itself, and the error for reports that give no verdict.

use std::sync::Arc;
use std::time::Duration;

use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Finding, short_list};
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

/// For the calls that fail. The questions themselves go on, or a distant server could never answer.
pub(super) fn blame_header_timeout(reports: &mut [Report], limit: Duration) {
    for report in reports.iter_mut().filter(|report| !report.is_complete && report.error.is_none()) {
        let url = &report.url;
        let text =
            format!("{url}: the header timeout passed after {} ms while waiting for the answer", limit.as_millis());
        report.error = Some(Error::new(Status::Timeout, text).at(url).with_finding(Some(Finding::HeaderTimeout)));
    }
}

/// The error for reports that `choose_cluster` cannot judge.
pub(super) fn no_cluster(reports: &[Report]) -> Error {
    let mut list: Vec<Error> = reports.iter().map(Report::to_error).collect();
    if reports.iter().all(|report| report.id.is_none()) {
        // The addresses of a name are one endpoint to the application.
        list.dedup_by(|one, other| one.endpoint() == other.endpoint());
        let is_not_etcd = |error: &Error| error.status() == Status::InvalidResponse;
        return match list.first() {
            Some(first) if list.iter().all(is_not_etcd) => first.clone().with_list(list),
            _ => cluster_unavailable(list),
        };
    }
    let answers: Vec<&str> = list.iter().map(Error::message).collect();
    let advice = match reports.iter().all(|report| report.is_complete) {
        true => "start the other members, remove the wrong or dead endpoints",
        false => "try again when more have answered",
    };
    let text = format!(
        "the servers do not show which cluster is the right one, and a member that has lost its data can pass for a cluster: \
         {}; {advice}, or name the right id with «etcd_config_set_cluster_id»",
        short_list(&answers, "; ")
    );
    Error::new(Status::Cluster, text).with_list(list)
}

/// The error for reports that `choose_protocol` cannot judge.
pub(super) fn no_protocol(reports: &[Report]) -> Error {
    let list = reports.iter().map(|report| report.error.clone().unwrap_or_else(|| report.to_error()));
    cluster_unavailable(list.collect())
}
