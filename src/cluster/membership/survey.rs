//! The task that asks all servers, and keeps the verdicts. It has no caller and no deadline.
//!
//! A round ends when a rule applies, when every server has answered or failed, or a second after the first answer. After a
//! round without a verdict, the survey goes on for as long as a server is silent, because that may only be far away.

use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use super::report::{Report, no_cluster, no_protocol};
use super::servers::Servers;
use super::state::{Facts, Membership, Need, State};
use super::verdict::{Api, Chosen, FIRST_WITHOUT_V2, choose_cluster, choose_protocol, distinct_ids};
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::health::{Evidence, MIN_SILENCE, Symptom};
use crate::cluster::retry::is_transient;
use crate::common::error::{Error, Result, short_list};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{first, join_all};

/// The second is counted in ticks. Without a thread, a task stands still between calls, and such a pause counts as one.
const TICK: Duration = Duration::from_millis(100);
const TICKS_IN_ROUND: u32 = 10;

/// How long a verdict waits for the pinned endpoint, before calls begin at another.
const HEAD_START: Duration = Duration::from_millis(250);

pub struct Survey {
    caller: Caller,
    need: Need,
    generation: u64,
    /// The pinned endpoint comes first.
    endpoints: Vec<Servers>,
}

impl Survey {
    pub fn start(caller: Caller, need: Need, state: &mut State) {
        let mut endpoints: Vec<Servers> = Vec::new();
        for endpoint in caller.cluster.ring.current().round() {
            if endpoints.iter().all(|other| !other.endpoint.is_same_endpoint(&endpoint)) {
                endpoints.push(Servers::of(endpoint));
            }
        }
        let poison = caller.cluster.poison.clone();
        let survey = Arc::new(Survey { caller, need, generation: state.generation, endpoints });
        state.rounds(need).running = Arc::downgrade(&survey);
        rt::spawn(poison.guard(async move {
            // The judging is polled after the questions, and so sees each answer without a wakeup of its own.
            first(pin!(survey.ask()), pin!(survey.judge())).await;
        }));
    }

    fn membership(&self) -> &Membership {
        &self.caller.cluster.membership
    }

    /// Completes only when the endpoints have been replaced.
    async fn ask(&self) {
        let membership = self.membership();
        let has_choice = self.need == Need::Protocol && membership.protocol() == Protocol::Auto;
        let needs_only_count = self.endpoints.len() == 1 && !has_choice && !membership.has(self.need);
        let endpoints = self.endpoints.iter().enumerate();
        let asking =
            endpoints.map(|(position, servers)| servers.ask(&self.caller, self.need, position == 0, needs_only_count));
        let asking: Vec<_> = asking.collect();
        let mut asking = pin!(async {
            join_all(asking).await;
            std::future::pending::<()>().await
        });
        loop {
            let changed = pin!(membership.changed.notified());
            if membership.state.lock().generation != self.generation {
                return;
            }
            first(changed, asking.as_mut()).await;
        }
    }

    pub fn reports(&self) -> Vec<Report> {
        let own = self.membership().id();
        let mut reports = Vec::new();
        for servers in &self.endpoints {
            // An address from a sync, such as localhost, may lead to an unrelated cluster from here.
            let advertised_by = servers.endpoint.cluster();
            let counts = |report: &Report| advertised_by.is_none() || [None, advertised_by, own].contains(&report.id);
            reports.extend(servers.reports().into_iter().filter(counts));
        }
        // A learner tells no id, but may be all that the application has given.
        if let [only] = &mut reports[..] {
            only.has_answered |= only.serves_v3;
        }
        reports
    }

    async fn until(&self, holds: impl Fn(&[Report]) -> bool) {
        std::future::poll_fn(|_| if holds(&self.reports()) { Poll::Ready(()) } else { Poll::Pending }).await
    }

    /// Whether no further answer could change the verdict.
    fn is_decided(&self, reports: &[Report]) -> bool {
        let known = self.membership().known();
        let has_protocol = |cluster: Chosen| choose_protocol(reports, cluster, &known, false).is_some();
        choose_cluster(reports, &known, false)
            .is_some_and(|cluster| self.need == Need::Cluster || has_protocol(cluster))
    }

    async fn wait_for_round(&self) {
        let decided = async {
            self.until(|reports| self.is_decided(reports) || reports.iter().all(|report| report.is_complete)).await;
            let is_ready = |reports: &[Report]| {
                let is_whole = |report: &Report| report.is_complete && report.has_answered;
                let has_whole = reports.iter().any(is_whole) || reports.iter().all(|report| report.is_complete);
                has_whole && self.endpoints.first().is_none_or(Servers::has_asked_endpoint)
            };
            _ = clock::timeout(HEAD_START, self.until(is_ready)).await;
        };
        let second = async {
            self.until(|reports| reports.iter().any(|report| report.has_answered)).await;
            for _ in 0..TICKS_IN_ROUND {
                clock::sleep(TICK).await;
            }
        };
        first(pin!(decided), pin!(second)).await;
    }

    async fn judge(&self) {
        loop {
            self.wait_for_round().await;
            let reports = self.reports();
            let is_last = reports.iter().all(|report| report.is_complete);
            let known = self.membership().known();
            let is_first_verdict = !self.membership().has(self.need);
            let is_in_doubt = is_first_verdict && !self.is_decided(&reports);
            self.record_risk_of_health(&reports);
            let Some(cluster) = choose_cluster(&reports, &known, true) else {
                self.end_round(&reports, None, Err(no_cluster(&reports)), is_last);
                if is_last { return self.report_outage(&reports) } else { continue }
            };
            self.take_cluster(&reports, cluster, known.id);
            let result = match (self.need, choose_protocol(&reports, cluster, &self.membership().known(), true)) {
                (Need::Cluster, _) => Ok(()),
                (Need::Protocol, Some(api)) => self.take_protocol(&reports, api).await,
                (Need::Protocol, None)
                    if reports.iter().any(|report| cluster.includes(report) && !report.is_complete) =>
                {
                    continue;
                }
                (Need::Protocol, None) => Err(no_protocol(&reports)),
            };
            if result.is_ok() && is_in_doubt {
                self.warn_of_missing_answers(&reports);
            }
            return self.end_round(&reports, Some(cluster), result, true);
        }
    }

    /// Changes the client's state, unless the endpoints have been replaced.
    fn update<T>(&self, change: impl FnOnce(&mut State) -> T) -> Option<T> {
        let mut state = self.membership().state.lock();
        if state.generation == self.generation { Some(change(&mut state)) } else { None }
    }

    /// This holds for any of the clusters, because `/health` may name any server.
    fn record_risk_of_health(&self, reports: &[Report]) {
        let is_too_new = |report: &Report| report.release >= Some(FIRST_WITHOUT_V2);
        let may_serve_v2 = |report: &Report| report.serves_v2 != Some(false) && !is_too_new(report);
        let is_risky = reports.iter().any(is_too_new) && reports.iter().any(may_serve_v2);
        self.update(|state| state.facts.health_may_crash_member |= is_risky);
    }

    fn take_cluster(&self, reports: &[Report], cluster: Chosen, former: Option<ClusterId>) {
        let membership = self.membership();
        let members = || reports.iter().filter(|report| cluster.includes(report));
        let has_moved = former.is_some() && former != cluster.0;
        self.update(|state| {
            if has_moved {
                state.facts =
                    Facts { health_may_crash_member: state.facts.health_may_crash_member, ..Facts::default() };
                membership.set_has(Need::Protocol, false);
            }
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

    async fn take_protocol(&self, reports: &[Report], api: Api) -> Result<()> {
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

    fn warn_of_missing_answers(&self, reports: &[Report]) {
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
    fn report_outage(&self, reports: &[Report]) {
        let cluster = &self.caller.cluster;
        for (position, servers) in self.endpoints.iter().enumerate() {
            let is_down = servers.reports().iter().all(|report| !report.has_answered);
            let Some(error) = servers.reports().first().map(Report::to_error).filter(|_| is_down) else { continue };
            let waited = if error.status() == Status::Timeout { MIN_SILENCE } else { Duration::ZERO };
            let is_last = position + 1 == self.endpoints.len();
            cluster
                .report(servers.endpoint.as_ref(), Evidence::of_failure(Symptom::of(&error, waited), &error, is_last));
        }
        cluster.ring.current().outage.on_failed_round(no_cluster(reports).list());
    }

    fn end_round(&self, reports: &[Report], cluster: Option<Chosen>, result: Result<()>, is_last: bool) {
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
                rounds.running = Default::default();
            }
        });
        self.membership().changed.notify_waiters();
    }
}
