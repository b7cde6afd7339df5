//! The task that asks all servers, and judges their reports. It has no caller and no deadline.
//!
//! A round ends when a rule applies, when every server has answered or failed, or a second after the first answer. If none
//! answers, it ends at the header timeout. After a round without a verdict, the survey goes on for as long as a server is
//! silent, because that may only be far away.

use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use super::failure::{blame_header_timeout, no_cluster, no_protocol};
use super::report::Report;
use super::servers::Servers;
use super::state::{Membership, Need, Reporting, State};
use super::verdict::{Chosen, choose_cluster, choose_protocol};
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::net::deadline::MAX_WAIT;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{first, join_all};

/// The second is counted in ticks. Without a thread, a task stands still between calls, and such a pause counts as one.
const TICK: Duration = Duration::from_millis(100);
const TICKS_IN_ROUND: u32 = 10;

/// How long a verdict waits for the pinned endpoint, before calls begin at another.
const HEAD_START: Duration = Duration::from_millis(250);

pub struct Survey {
    pub(super) caller: Caller,
    pub(super) need: Need,
    pub(super) generation: u64,
    /// The pinned endpoint comes first.
    pub(super) endpoints: Vec<Servers>,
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
        state.rounds(need).running = Some(Arc::<Survey>::downgrade(&survey));
        rt::spawn(poison.guard(async move {
            // The judging is polled after the questions, and so sees each answer without a wakeup of its own.
            first(pin!(survey.ask()), pin!(survey.judge())).await;
        }));
    }

    pub(super) fn membership(&self) -> &Membership {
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

    /// Returns the reports at the end of the round.
    async fn wait_for_round(&self) -> Vec<Report> {
        let mut passed_timeout = None;
        let waiting = async {
            let header_timeout = self.caller.config().header_timeout.unwrap_or(MAX_WAIT);
            if clock::timeout(header_timeout, self.until(has_any_answered)).await.is_err() {
                passed_timeout = Some(header_timeout);
                return;
            }
            for _ in 0..TICKS_IN_ROUND {
                clock::sleep(TICK).await;
            }
        };
        first(pin!(self.until_decided()), pin!(waiting)).await;
        let mut reports = self.reports();
        if let Some(limit) = passed_timeout {
            blame_header_timeout(&mut reports, limit);
        }
        reports
    }

    async fn until_decided(&self) {
        self.until(|reports| self.is_decided(reports) || are_all_complete(reports)).await;
        let is_ready = |reports: &[Report]| {
            let has_whole = reports.iter().any(|report| report.is_complete && report.has_answered);
            (has_whole || are_all_complete(reports)) && self.endpoints.first().is_none_or(Servers::has_asked_endpoint)
        };
        _ = clock::timeout(HEAD_START, self.until(is_ready)).await;
    }

    async fn judge(&self) {
        loop {
            let reports = self.wait_for_round().await;
            if self.conclude(&reports).await.is_break() {
                return;
            }
        }
    }

    async fn conclude(&self, reports: &[Report]) -> ControlFlow<()> {
        let membership = self.membership();
        let known = membership.known();
        let is_in_doubt = !membership.has(self.need) && !self.is_decided(reports);
        self.record_risk_of_health(reports);
        let Some(cluster) = choose_cluster(reports, &known, true) else {
            let is_last = are_all_complete(reports);
            self.end_round(reports, None, Err(no_cluster(reports)), is_last);
            if is_last || !has_any_answered(reports) {
                self.report_outage(reports);
            }
            return if is_last { ControlFlow::Break(()) } else { ControlFlow::Continue(()) };
        };
        self.take_cluster(reports, cluster, known.id);
        let has_more_to_tell = |report: &Report| cluster.includes(report) && !report.is_complete;
        let result = match (self.need, choose_protocol(reports, cluster, &membership.known(), true)) {
            (Need::Cluster, _) => Ok(()),
            (Need::Protocol, Some(api)) => self.take_protocol(reports, api).await,
            (Need::Protocol, None) if reports.iter().any(has_more_to_tell) => return ControlFlow::Continue(()),
            (Need::Protocol, None) => Err(no_protocol(reports)),
        };
        if result.is_ok() && is_in_doubt {
            self.warn_of_missing_answers(reports);
        }
        self.end_round(reports, Some(cluster), result, true);
        ControlFlow::Break(())
    }
}

fn has_any_answered(reports: &[Report]) -> bool {
    reports.iter().any(|report| report.has_answered)
}

fn are_all_complete(reports: &[Report]) -> bool {
    reports.iter().all(|report| report.is_complete)
}

impl Reporting for Survey {
    fn reports(&self) -> Vec<Report> {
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
}
