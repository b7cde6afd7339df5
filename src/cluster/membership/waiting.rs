//! Lets a call wait for a verdict. Its deadline ends only that wait, and not the survey.

use std::pin::pin;
use std::sync::Weak;
use std::time::Instant;

use super::failure::{no_cluster, still_asking};
use super::report::Report;
use super::state::Need;
use super::survey::Survey;
use super::verdict::choose_cluster;
use crate::cluster::call::{describe_interruption, interrupted_after_failure, record_unsent};
use crate::cluster::caller::{Caller, interruption};
use crate::cluster::config::Protocol;
use crate::cluster::retry::{Retries, may_be_starting};
use crate::common::error::{Error, Result, short_list};
use crate::rt::clock;
use crate::rt::future::{First, first};

impl Caller {
    /// For background work, which limits its time and repeats by itself.
    pub async fn verdict(&self, need: Need) -> Result<()> {
        let membership = &self.cluster.membership;
        // Without a thread, a round may have stood still for long, so the failure of one that is running does not count.
        let mut is_stale = membership.state.lock().rounds(need).is_running();
        while !membership.has(need) {
            let failure = self.next_round(need).await.filter(|_| !membership.has(need));
            if let (false, Some(error)) = (std::mem::take(&mut is_stale), failure) {
                return Err(error);
            }
        }
        Ok(())
    }

    /// Waits for the end of a round, and starts a survey unless one is running. Returns the round's failure.
    pub(super) async fn next_round(&self, need: Need) -> Option<Error> {
        let membership = &self.cluster.membership;
        let ended = membership.state.lock().rounds(need).ended;
        loop {
            let changed = pin!(membership.changed.notified());
            {
                let mut state = membership.state.lock();
                if state.rounds(need).ended > ended {
                    return state.rounds(need).failure.clone();
                }
                if !state.rounds(need).is_running() {
                    Survey::start(self.unbounded(), need, &mut state);
                }
            }
            changed.await;
        }
    }

    /// For a call of the application that began at `started`.
    pub async fn wait_for_verdict(&self, need: Need, started: Instant) -> Result<()> {
        self.wait_unless(need, started, &|| false).await
    }

    /// For a call that any server may answer. It only gives the survey the time of a round.
    pub async fn wait_for_survey(&self, need: Need) -> Result<()> {
        self.wait_unless(need, clock::now(), &|| true).await
    }

    /// The API for a call about members, which are the same over both. So it needs no verdict on the protocol. Without
    /// `needs_cluster`, it needs none at all if only one cluster has answered, as one does that is being set up.
    pub async fn api_for_members(&self, needs_cluster: bool) -> Result<Protocol> {
        let membership = &self.cluster.membership;
        let need = if membership.protocol() == Protocol::V3 { Need::Cluster } else { Need::Protocol };
        let answering_api = || {
            let api = membership.state.lock().rounds(need).api_of_only_cluster;
            api.filter(|_| !needs_cluster || membership.has(Need::Cluster))
        };
        self.wait_unless(need, clock::now(), &|| answering_api().is_some()).await?;
        Ok(answering_api().filter(|_| !membership.has(need)).unwrap_or(membership.protocol()))
    }

    /// Like `verdict`, but goes on after a round without one if the client waits for its cluster.
    pub async fn verdict_when_ready(&self, need: Need) -> Result<()> {
        self.repeat_rounds(need, &|| false, &mut None).await
    }

    async fn repeat_rounds(
        &self,
        need: Need,
        can_do_without: &(dyn Fn() -> bool + Sync),
        last_failure: &mut Option<Error>,
    ) -> Result<()> {
        let mut retries = Retries::for_call();
        while let Err(error) = self.verdict(need).await
            && !can_do_without()
        {
            *last_failure = Some(error.clone());
            if !self.waits_for_ready() || !may_be_starting(&error) {
                return Err(error);
            }
            retries.pause(self, error).await?;
        }
        Ok(())
    }

    /// `can_do_without` is asked after a round without a verdict.
    async fn wait_unless(
        &self,
        need: Need,
        started: Instant,
        can_do_without: &(dyn Fn() -> bool + Sync),
    ) -> Result<()> {
        if self.cluster.membership.has(need) {
            return Ok(());
        }
        let mut last_failure = None;
        let waiting = self.repeat_rounds(need, can_do_without, &mut last_failure);
        let context = self.context.as_ref();
        // The interruption comes first, so that a call whose context has ended starts no survey.
        let interrupted = interruption(context, &self.cluster.closed, self.deadline(started));
        let ended = first(pin!(interrupted), pin!(waiting)).await;
        let status = match ended {
            First::Left(status) => status,
            First::Right(result) => return result.inspect_err(|error| record_unsent(self, started, error)),
        };
        let why = describe_interruption(status, started, context);
        let survey = self.cluster.membership.state.lock().rounds(need).running.as_ref().and_then(Weak::upgrade);
        let reports = survey.map(|survey| survey.reports()).unwrap_or_default();
        if last_failure.is_none() && reports.is_empty() {
            return Err(Error::new(status, format!("{why}; nothing was sent")));
        }
        let is_silent = last_failure.is_none() && reports.iter().all(Report::is_silent);
        let has_cluster = choose_cluster(&reports, &self.cluster.membership.known(), false).is_some();
        let explain = || if has_cluster { still_asking(&reports) } else { no_cluster(&reports) };
        let error = interrupted_after_failure(status, &why, last_failure.unwrap_or_else(explain));
        record_unsent(self, started, &error);
        if !is_silent {
            return Err(error);
        }
        let urls: Vec<&str> = error.list().iter().filter_map(Error::endpoint).collect();
        Err(error.with_message(format!("{why}, while waiting for the answer of {}", short_list(&urls, ", "))))
    }
}
