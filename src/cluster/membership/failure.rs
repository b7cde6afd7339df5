//! The errors for reports that give no verdict.

use std::time::Duration;

use super::report::Report;
use crate::cluster::unavailable::cluster_unavailable;
use crate::common::error::{Error, Finding, short_list};
use crate::common::status::Status;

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
        let is_not_etcd = |error: &Error| error.status() == Status::InvalidResponse && error.http_status() != 0;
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

/// The error for a call that has given up when the cluster was clear, but not all else that the client needs.
pub(super) fn still_asking(reports: &[Report]) -> Error {
    let text = "the client is still asking its servers what they serve; try again, or allow more time";
    Error::new(Status::Cluster, text).with_list(reports.iter().filter_map(|report| report.error.clone()).collect())
}
