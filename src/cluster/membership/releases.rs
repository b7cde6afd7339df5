//! Asks all members for their releases. Every member applies a write, so one that no call goes to still counts.
//!
//! That is a task of its own, and no call waits for it, because a member may be down. Every endpoint has to answer.
//! The other members are asked at the URLs that they advertise, which a balancer's clients often cannot reach, so those
//! count only if they answer. They are asked again, with growing pauses, until they have.

use std::sync::Arc;
use std::time::Duration;

use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::cluster::probe::OtherMember;
use crate::cluster::retry::Cause;
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::net::url::Origin;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{join, join_all};
use crate::types::maintenance::Release;

/// After this time, a server that was too old may have been upgraded or removed.
const RECHECK_AFTER: Duration = Duration::from_secs(60);

/// Only a client whose endpoints keep changing knows more servers.
const MAX_SERVERS: usize = 64;

/// Whether a release has what a request needs. It gets None for a server that does not tell its release.
pub type IsNewEnough<'a> = &'a dyn Fn(Option<Release>) -> bool;

pub struct Releases(Mutex<State>);

struct State {
    reports: Vec<Report>,
    coverage: Coverage,
    /// When an incomplete survey is repeated, as an uptime.
    retry_at: Duration,
    pauses: Backoff,
}

/// Whose releases the last survey has found.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Coverage {
    Incomplete,
    /// Those of all endpoints. The other members have been tried.
    Endpoints,
    Members,
}

struct Report {
    server: Arc<Origin>,
    /// None if it does not tell.
    release: Option<Release>,
    /// When it was last asked, as an uptime.
    asked_at: Duration,
}

/// What is known about the servers together.
struct Verdict {
    is_any_too_old: bool,
    coverage: Coverage,
    /// The caller must start it.
    needs_survey: bool,
}

impl Default for Releases {
    fn default() -> Releases {
        let state = State {
            reports: Vec::new(),
            coverage: Coverage::Incomplete,
            retry_at: Duration::ZERO,
            pauses: pauses::RECHECK,
        };
        Releases(Mutex::new(state))
    }
}

impl Releases {
    /// Returns None if the server was never asked, and Some(None) if it does not tell.
    fn of(&self, server: &Arc<Origin>) -> Option<Option<Release>> {
        self.0.lock().reports.iter().find(|report| report.server == *server).map(|report| report.release)
    }

    pub fn record(&self, server: &Arc<Origin>, release: Option<Release>) {
        let reports = &mut self.0.lock().reports;
        reports.retain(|report| report.server != *server);
        reports.truncate(MAX_SERVERS - 1);
        reports.insert(0, Report { server: server.clone(), release, asked_at: clock::uptime() });
    }

    /// With `needs_all`, a survey is also due until one has heard from all members.
    fn judge(&self, is_new_enough: IsNewEnough<'_>, needs_all: bool) -> Verdict {
        let state = &mut *self.0.lock();
        let mut verdict = Verdict { is_any_too_old: false, coverage: state.coverage, needs_survey: false };
        for report in &mut state.reports {
            if is_new_enough(report.release) {
                continue;
            }
            verdict.is_any_too_old = true;
            if clock::uptime() >= report.asked_at + RECHECK_AFTER {
                report.asked_at = clock::uptime();
                verdict.needs_survey = true;
            }
        }
        if needs_all
            && state.coverage < Coverage::Members
            && !verdict.is_any_too_old
            && clock::uptime() >= state.retry_at
        {
            state.retry_at = clock::uptime() + state.pauses.next_pause();
            verdict.needs_survey = true;
        }
        verdict
    }

    /// Forgets the servers that are not among those of a survey, because they have been removed. Returns the
    /// coverage of the survey before.
    fn end_survey(&self, servers: &[Arc<Origin>], coverage: Coverage) -> Coverage {
        let mut state = self.0.lock();
        state.reports.retain(|report| servers.contains(&report.server));
        std::mem::replace(&mut state.coverage, coverage)
    }

    /// For new endpoints, which may be those of another cluster.
    pub fn ask_anew(&self) {
        let mut state = self.0.lock();
        state.coverage = Coverage::Incomplete;
        state.retry_at = Duration::ZERO;
        state.pauses.reset();
    }
}

impl Caller {
    /// Whether a server was too old when it last answered. Such a one is asked again from time to time.
    pub fn is_any_member_too_old(&self, is_new_enough: IsNewEnough<'_>) -> bool {
        self.judge_releases(is_new_enough, false).is_any_too_old
    }

    /// Whether the members have been asked, and none is too old. The first call starts asking them.
    pub fn are_all_members_new_enough(&self, is_new_enough: IsNewEnough<'_>) -> bool {
        let verdict = self.judge_releases(is_new_enough, true);
        verdict.coverage >= Coverage::Endpoints && !verdict.is_any_too_old
    }

    fn judge_releases(&self, is_new_enough: IsNewEnough<'_>, needs_all: bool) -> Verdict {
        let verdict = self.cluster.releases.judge(is_new_enough, needs_all);
        if verdict.needs_survey {
            rt::spawn(self.cluster.poison.guard(self.unbounded().survey_releases()));
        }
        verdict
    }

    async fn survey_releases(self) {
        let cluster = &self.cluster;
        let current = cluster.ring.current();
        let endpoints = current.list();
        let asking = endpoints.iter().map(|endpoint| cluster.probe.ask_for_release(&self, endpoint, ALIVE_TIMEOUT));
        let (_, others) = join(join_all(asking.collect()), self.ask_other_members(endpoints)).await;
        let Ok(others) = others else { return };
        if !Arc::ptr_eq(&current, &cluster.ring.current()) {
            return;
        }
        let has_answered = |server: &Arc<Endpoint>| cluster.releases.of(server.origin()).is_some();
        let silent = others.iter().find(|member| !member.endpoints.iter().any(has_answered));
        let coverage = match silent {
            _ if !endpoints.iter().all(has_answered) => Coverage::Incomplete,
            Some(_) => Coverage::Endpoints,
            None => Coverage::Members,
        };
        let advertised = others.iter().flat_map(|member| &member.endpoints);
        let servers: Vec<_> = endpoints.iter().chain(advertised).map(|server| server.origin().clone()).collect();
        let before = cluster.releases.end_survey(&servers, coverage);
        if let Some(member) = silent
            && coverage == Coverage::Endpoints
            && before == Coverage::Incomplete
        {
            let text = format!(
                "{} cannot be asked for its release, and an old member would apply a batch of transactions that the others \
                 refuse; turn batch_transactions off unless you know that every member is new enough",
                member.description
            );
            self.config().log.write(Level::Warn, &text);
        }
    }

    /// Asks the members that are no endpoints, and returns them. Fails if another try may find them.
    async fn ask_other_members(&self, endpoints: &[Arc<Endpoint>]) -> Result<Vec<OtherMember>> {
        let mut members = match self.cluster.probe.list_other_members(self).await {
            Ok(listed) => listed.members,
            Err(error) if may_pass(&error) => return Err(error),
            Err(_) => Vec::new(),
        };
        let is_endpoint = |url: &Arc<Endpoint>| endpoints.iter().any(|endpoint| endpoint.origin() == url.origin());
        members.retain(|member| !member.endpoints.iter().any(is_endpoint));
        let advertised = members.iter().flat_map(|member| &member.endpoints);
        join_all(advertised.map(|url| self.ask_advertised(url)).collect()).await;
        Ok(members)
    }

    async fn ask_advertised(&self, url: &Endpoint) {
        let target = url.request_target(String::new());
        let asking = self.cluster.probe.fetch_public_release(self.sender(), &target);
        if let Ok(Some(release)) = clock::timeout(ALIVE_TIMEOUT, asking).await {
            self.cluster.releases.record(url.origin(), Some(release));
        }
    }
}

/// A proxy that bars the list of members, or a refusal by etcd, will not.
fn may_pass(error: &Error) -> bool {
    let is_barred = error.list().iter().any(|error| error.http_status() == 403);
    error.status().is_interruption() || (Cause::of(error) <= Cause::Unreachable && !is_barred)
}
