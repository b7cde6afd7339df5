//! Asks all members for their releases. Every member applies a write, so one that no call goes to still counts.
//!
//! That is a task of its own, and no call waits for it, because a member may be down. Every endpoint has to answer.
//! The other members are asked at the URLs that they advertise, which a balancer's clients often cannot reach, so those
//! count only if they answer. They are asked again, with growing pauses, until they have.

use std::sync::Arc;

use super::releases::{Coverage, IsNewEnough, Verdict};
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check::ALIVE_TIMEOUT;
use crate::cluster::probe::OtherMember;
use crate::cluster::retry::Cause;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{join, join_all};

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
