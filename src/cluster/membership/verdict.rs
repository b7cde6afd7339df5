//! The rules by which a client chooses its cluster and its protocol. They do no I/O and read no clock.
//!
//! Both functions return None without enough evidence. `has_waited` says that every server has answered or failed, or has
//! had its second. Until then, only a rule that no further answer could overturn applies.

use std::sync::Arc;

use super::protocol::Protocol;
use super::report::Report;
use crate::net::cluster_id::ClusterId;
use crate::types::maintenance::Release;

/// The first release of etcd that cannot serve v2. It does not start in a cluster whose v2 store has keys, and
/// crashes for good at a write or a quorum read that another member takes over v2.
pub const FIRST_WITHOUT_V2: Release = Release([3, 6, 0]);

/// The members of a cluster are at most one minor release apart, so a member before this one rules out `FIRST_WITHOUT_V2`.
const LAST_WITH_V2: Release = Release([3, 5, 0]);

/// What the application has set, and what earlier verdicts have found.
#[derive(Debug, Clone, Default)]
pub struct Known {
    pub id: Option<ClusterId>,
    pub is_named: bool,
    pub has_several_members: bool,
    pub protocol: Protocol,
    /// A member that v2 would crash. It may be down now, and would then crash at its next start.
    pub too_new: Option<Arc<str>>,
}

/// The chosen cluster. Without an id, it consists of the servers that have answered and tell none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Chosen(pub Option<ClusterId>);

impl Chosen {
    /// A server without an id is a proxy, and may stand before any cluster.
    pub fn includes(self, report: &Report) -> bool {
        report.has_answered && (report.id == self.0 || (report.id.is_none() && report.is_complete))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Api {
    V2,
    V3,
    /// No server serves v2, but a member that is no endpoint might.
    V3UnlessOthersUseV2,
    /// This member rules out v2.
    TooNewForV2(Arc<str>),
}

pub fn choose_cluster(reports: &[Report], known: &Known, has_waited: bool) -> Option<Chosen> {
    let ids = distinct_ids(reports);
    let servers_of = |id: ClusterId| reports.iter().filter(move |report| report.id == Some(id));
    let has_several_members = |id: ClusterId| servers_of(id).filter_map(|report| report.has_several_members).max();
    let majority = ids.iter().copied().find(|id| 2 * servers_of(*id).count() > reports.len());
    if let Some(own) = known.id {
        // A client leaves its cluster only for the successor after a restore. An emptied member is none.
        if ids.contains(&own) {
            return Some(Chosen(Some(own)));
        }
        let may_be_emptied = |id: ClusterId| known.has_several_members && has_several_members(id) != Some(true);
        let successor = majority.filter(|id| !known.is_named && !may_be_emptied(*id));
        return has_waited.then_some(Chosen(successor.or(known.id)));
    }
    // Emptied members with etcd's default name all have the same id, so a cluster of one is no majority while others may answer.
    let may_have_several = |report: &Report| report.has_several_members.unwrap_or(report.is_complete);
    let is_final = |id: &ClusterId| servers_of(*id).count() == reports.len() || servers_of(*id).any(may_have_several);
    if let Some(id) = majority.filter(is_final) {
        return Some(Chosen(Some(id)));
    }
    if !has_waited {
        return None;
    }
    let large: Vec<ClusterId> = ids.iter().copied().filter(|id| has_several_members(*id) == Some(true)).collect();
    match (&large[..], &ids[..]) {
        ([only], _) => Some(Chosen(Some(*only))),
        ([], _) if majority.is_some() => Some(Chosen(majority)),
        // A proxy may stand before the right cluster, whose id comes with its first response.
        ([], _) if reports.iter().any(|report| Chosen(None).includes(report)) => Some(Chosen(None)),
        // Half is enough for the usual pair of ports 2379 and 4001.
        ([], [only]) if 2 * servers_of(*only).count() >= reports.len() => Some(Chosen(Some(*only))),
        _ => None,
    }
}

pub fn choose_protocol(reports: &[Report], cluster: Chosen, known: &Known, has_waited: bool) -> Option<Api> {
    let members: Vec<&Report> = reports.iter().filter(|report| cluster.includes(report)).collect();
    let has_told_release = |url: &Arc<str>| members.iter().any(|member| member.url == *url && member.release.is_some());
    let too_new = members.iter().find(|member| member.release >= Some(FIRST_WITHOUT_V2)).map(|member| &member.url);
    if let Some(url) = too_new.or(known.too_new.as_ref().filter(|url| !has_told_release(url))) {
        return Some(Api::TooNewForV2(url.clone()));
    }
    let is_old = members.iter().any(|member| member.release.is_some_and(|release| release < LAST_WITH_V2));
    let is_v2_safe = is_old || (has_waited && !members.is_empty());
    let has_v2 = |serves_v2: bool| members.iter().any(|member| member.serves_v2 == Some(serves_v2));
    match known.protocol {
        Protocol::V2 => is_v2_safe.then_some(Api::V2),
        Protocol::V3 => is_v2_safe.then_some(Api::V3),
        // An operator enables v2 for the data that is stored there.
        Protocol::Auto if has_v2(true) => is_v2_safe.then_some(Api::V2),
        Protocol::Auto => {
            let has_v3 = members.iter().any(|member| member.serves_v3);
            (has_waited && has_v2(false) && has_v3).then_some(Api::V3UnlessOthersUseV2)
        }
    }
}

pub fn distinct_ids(reports: &[Report]) -> Vec<ClusterId> {
    let mut ids: Vec<ClusterId> = reports.iter().filter_map(|report| report.id).collect();
    ids.sort_by_key(|id| id.number());
    ids.dedup();
    ids
}

#[cfg(test)]
#[path = "verdict_tests.rs"]
mod tests;
