//! What follows from a round of the survey: the client's state, its pinned endpoint, and the lines in its log.

use std::time::Duration;

use super::failure::no_cluster;
use super::report::Report;
use super::state::{Facts, Need, State};
use super::survey::Survey;
use super::verdict::{Api, Chosen, FIRST_WITHOUT_V2, distinct_ids};
use crate::cluster::config::Protocol;
use crate::cluster::health::{Evidence, MIN_SILENCE, Symptom};
use crate::cluster::retry::is_transient;
use crate::common::error::{Error, Result, short_list};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;

impl Survey {
    /// Changes the client's state, unless the endpoints have been replaced.
    fn update<T>(&self, change: impl FnOnce(&mut State) -> T) -> Option<T> {
        let mut state = self.membership().state.lock();
        if state.generation == self.generation { Some(change(&mut state)) } else { None }
    }

    /// This holds for any of the clusters, because `/health` may name any server.
    pub(super) fn record_risk_of_health(&self, reports: &[Report]) {
        let is_too_new = |report: &Report| report.release >= Some(FIRST_WITHOUT_V2);
        let may_serve_v2 = |report: &Report| report.serves_v2 != Some(false) && !is_too_new(report);
        let is_risky = reports.iter().any(is_too_new) && reports.iter().any(may_serve_v2);
        self.update(|state| state.facts.health_may_crash_member |= is_risky);
    }

    pub(super) fn take_cluster(&self, reports: &[Report], cluster: Chosen, former: Option<ClusterId>) {
        let membership = self.membership();
        let members = || reports.iter().filter(|report| cluster.includes(report));
        let has_moved = former.is_some() && former != cluster.0;
        let uncheckable = self.endpoints.iter().filter(|servers| servers.drop_the_question());
        let uncheckable = uncheckable.map(|servers| servers.endpoint.origin().clone()).collect();
        self.update(|state| {
            if has_moved {
                state.facts =
                    Facts { health_may_crash_member: state.facts.health_may_crash_member, ..Facts::default() };
                membership.set_has(Need::Protocol, false);
            }
            state.facts.uncheckable = uncheckable;
            // A client with one server has no choice, and follows it whatever it lists.
            let has_several_members =
                reports.len() > 1 && members().any(|member| member.has_several_members == Some(true));
            state.facts.has_several_members |= has_several_members;
            state.facts.has_v2 |= members().any(|member| member.serves_v2 == Some(true));
            if let Some(id) = cluster.0 {
                membership.id.set(id);
            }
            membership.set_has(Need::Cluster, true);
        });
        let Some(member) = members().next() else { return };
        if let (true, Some(old), Some(new)) = (has_moved, former, cluster.0) {
            self.caller.cluster.log_replacement(&member.url, old, new);
        }
        // A call finds out at once about an endpoint that refuses, but not about one that is silent or of another cluster.
        let fails_at_once = |error: &Error| is_transient(error) && error.status() != Status::Timeout;
        let is_good = |report: &Report| cluster.includes(report) || report.error.as_ref().is_some_and(fails_at_once);
        let Some(pinned) = self.endpoints.first() else { return };
        pinned.prefer_member_of(cluster);
        if !pinned.reports().iter().any(is_good) {
            self.caller.cluster.ring.current().pin_to(|endpoint| *endpoint.shared_url() == member.url);
        }
    }

    pub(super) async fn take_protocol(&self, reports: &[Report], api: Api) -> Result<()> {
        let membership = self.membership();
        let former = membership.protocol();
        let mut too_new = None;
        let protocol = match api {
            Api::V2 => Protocol::V2,
            Api::V3 => Protocol::V3,
            Api::V3UnlessOthersUseV2 => {
                let found = self.caller.look_for_second_store(reports, membership.facts().second_store).await;
                self.update(|state| {
                    state.facts.has_v2 |= found.has_v2;
                    state.facts.second_store = found.in_use.clone();
                });
                found.require_none_in_use(reports)?;
                Protocol::V3
            }
            Api::TooNewForV2(member) => {
                too_new = Some(member);
                if former == Protocol::V2 { Protocol::V2 } else { Protocol::V3 }
            }
        };
        self.update(|state| {
            membership.set_protocol(protocol);
            membership.set_has(Need::Protocol, protocol == Protocol::V3 || too_new.is_none());
            state.facts.too_new = too_new;
        });
        if former == Protocol::Auto {
            self.drop_other_api(protocol);
        }
        self.caller.cluster.require_v2_is_safe()
    }

    /// An idle connection of a client without a thread would delay its member's shutdown.
    fn drop_other_api(&self, protocol: Protocol) {
        if protocol == Protocol::V3 {
            self.caller.pool.close_idle_http1();
            let text =
                "this client speaks etcd v3 from now on, where the keys API shares its keys with every v3 program";
            self.caller.config().log.write(Level::Info, text);
        } else if let Some(pinned) = self.endpoints.first() {
            self.caller.pool.channels().forget_idle(pinned.endpoint.origin());
        }
    }

    pub(super) fn warn_of_missing_answers(&self, reports: &[Report]) {
        let missing: Vec<&str> =
            reports.iter().filter(|report| !report.has_answered).map(|report| &*report.url).collect();
        if missing.is_empty() {
            return;
        }
        let text = format!(
            "this client has chosen without an answer from {}, which could belong to the right cluster or serve v2; set \
             «etcd_config_set_cluster_id» and «etcd_config_set_protocol» to rule that out",
            short_list(&missing, ", ")
        );
        self.caller.config().log.write(Level::Warn, &text);
    }

    /// The calls that fail have tried no endpoint, so the log and the calls that wait learn of an outage here.
    pub(super) fn report_outage(&self, reports: &[Report]) {
        let cluster = &self.caller.cluster;
        for (position, servers) in self.endpoints.iter().enumerate() {
            let of_endpoint = || reports.iter().filter(|report| report.url == *servers.endpoint.shared_url());
            let is_down = of_endpoint().all(|report| !report.has_answered);
            let Some(error) = of_endpoint().next().map(Report::to_error).filter(|_| is_down) else { continue };
            let waited = if error.status() == Status::Timeout { MIN_SILENCE } else { Duration::ZERO };
            let is_last = position + 1 == self.endpoints.len();
            cluster
                .report(servers.endpoint.as_ref(), Evidence::of_failure(Symptom::of(&error, waited), &error, is_last));
        }
        cluster.ring.current().outage.on_failed_round(no_cluster(reports).list());
    }

    pub(super) fn end_round(&self, reports: &[Report], cluster: Option<Chosen>, result: Result<()>, is_last: bool) {
        let ids = distinct_ids(reports);
        let only_cluster = cluster.or((ids.len() <= 1).then_some(Chosen(ids.first().copied())));
        let members = || reports.iter().filter(|report| only_cluster.is_some_and(|cluster| cluster.includes(report)));
        let api = match self.membership().protocol() {
            Protocol::Auto if members().any(|member| member.serves_v2 == Some(true)) => Protocol::V2,
            Protocol::Auto => Protocol::V3,
            protocol => protocol,
        };
        self.update(|state| {
            let rounds = state.rounds(self.need);
            rounds.ended += 1;
            rounds.failure = result.err();
            rounds.api_of_only_cluster = members().next().map(|_| api);
            if is_last {
                rounds.running = None;
            }
        });
        self.membership().changed.notify_waiters();
    }
}
