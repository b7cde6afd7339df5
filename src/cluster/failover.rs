//! The retry policy: decides when a call tries the next endpoint, hedges or gives up. Each attempt gets a share of the
//! time until the deadline. `Failover::on_failure` decides whether a failed request, such as a write, is sent again;
//! `Failover::on_timeout` decides what happens when a share expires.
//!
//! `Effect::may_resend` says which requests are safe to send twice. By the same rule, `net/exchange.rs` and
//! `v3/resends.rs` resend a request that met a stale pooled connection.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::attempt::Failed;
use super::call_log::{CallLog, NextAttempt, VisitNumber, with_configured_url};
use super::caller::Caller;
use super::endpoint::{Endpoint, Server};
use super::health::{Evidence, Proof, Symptom};
use super::member_check::{ALIVE_TIMEOUT, MIN_CHECK_TIMEOUT, start_due_checks};
use super::membership::state::Need;
use super::policy::Length;
use super::retry::{Retries, may_be_starting};
use super::selection::Round;
use super::unavailable::cluster_unavailable;
use crate::common::error::{Effect, Error, Result};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::{Budget, MAX_SHARE, MAX_WAIT, MIN_RETRY_TIME, fair_share};
use crate::rt::clock;

/// The time limits of a call.
#[derive(Debug, Clone, Copy, Default)]
pub struct Limits {
    pub deadline: Option<Instant>,
    pub header_timeout: Option<Duration>,
    pub connect_timeout: Option<Duration>,
    /// The longest wait before a slow endpoint is hedged. None for requests that are expected to wait.
    pub max_share: Option<Duration>,
    /// Whether further rounds follow while the cluster may be starting.
    pub waits_for_ready: bool,
}

/// What to do when the alarm fires.
pub enum OnTimeout {
    /// Hedge: start another attempt and keep the running ones.
    Start(NextAttempt),
    /// No other endpoint may be tried. Check within this timeout that the member is alive.
    CheckAlive(VisitNumber, Arc<Endpoint>, Duration),
    Wait,
}

/// The result of a liveness check. The call keeps waiting only for a live endpoint.
#[derive(PartialEq, Eq)]
pub enum Alive {
    Yes,
    No,
}

/// The failover state of one call.
pub struct Failover<'a> {
    pub caller: &'a Caller,
    pub round: Round,
    limits: Limits,
    pub call_log: CallLog,
    /// The pauses between its rounds, once it has begun to wait for its cluster.
    retries: Option<Box<Retries>>,
    /// The endpoint tried last, until it fails or its share expires.
    newest: Option<VisitNumber>,
    /// The endpoint of `newest`, if its share was set before its name had been resolved.
    unresolved: Option<Arc<Endpoint>>,
    /// When the share of `newest` expires. After the last share, it is when the pending endpoints are looked at again.
    share_end: Option<Instant>,
    share_length: Duration,
    /// The liveness check of `newest`, scheduled to finish by the end of its share.
    scheduled_check: Option<ScheduledCheck>,
    quiet: Option<Quiet>,
}

/// The endpoint that has passed the last check, the bytes received from it, and since when these are unchanged.
struct Quiet {
    number: VisitNumber,
    received: u64,
    since: Instant,
}

#[derive(Clone, Copy)]
struct ScheduledCheck {
    at: Instant,
    /// The rest of the share. A duration rather than an instant, because the process may stall past the share's end.
    timeout: Duration,
}

impl<'a> Failover<'a> {
    pub fn new(caller: &'a Caller, round: Round, effect: Effect, limits: Limits) -> Failover<'a> {
        Failover {
            caller,
            round,
            limits,
            call_log: CallLog::new(effect),
            retries: None,
            newest: None,
            unresolved: None,
            share_end: None,
            share_length: Duration::ZERO,
            scheduled_check: None,
            quiet: None,
        }
    }

    /// Lets the calls that share the request see the attempts as they are now.
    pub fn show_to_batch(&self) {
        if let Some(batch) = &self.caller.batch_progress {
            batch.show(self.call_log.clone());
        }
    }

    /// When `on_timeout` is next due.
    pub fn alarm(&self) -> Option<Instant> {
        self.scheduled_check.map(|check| check.at).or(self.share_end)
    }

    /// Registers an attempt at the next untried endpoint, or else at another address of one that has failed.
    pub fn next_attempt(&mut self) -> Option<NextAttempt> {
        let next = match self.round.next() {
            Some(endpoint) => self.call_log.begin(endpoint),
            None => {
                let next = self.call_log.begin_at_other_address()?;
                reach(Branch::CallTriesOtherAddress);
                next
            }
        };
        Some(self.with_share(next))
    }

    /// Registers an attempt at an endpoint that has failed, and may have recovered.
    fn go_back(&mut self) -> Option<NextAttempt> {
        let needed = self.limits.header_timeout.unwrap_or_default().saturating_add(MIN_RETRY_TIME);
        let affords_timeout =
            self.limits.deadline.is_none_or(|deadline| deadline.saturating_duration_since(clock::now()) >= needed);
        let mut next = self.call_log.begin_return(affords_timeout);
        if next.is_none() && self.may_return_beside_pending() {
            next = self.call_log.begin_return_after_refusal();
        }
        let next = next?;
        reach(Branch::CallGoesBack);
        Some(self.with_share(next))
    }

    /// In a rolling restart, the pending request may be lost while the other members come back. A call without a deadline
    /// can wait for etcd to report that.
    fn may_return_beside_pending(&self) -> bool {
        let has_pending = self.call_log.running().next().is_some();
        has_pending && self.limits.deadline.is_some() && !self.call_log.has_sent_one_shot()
    }

    /// How many failed endpoints the call can still go back to while it waits for the pending ones.
    fn returns_left(&self) -> usize {
        if self.may_return_beside_pending() { self.call_log.returnable_count() } else { 0 }
    }

    /// When a call with a deadline, whose pending attempts have had their shares, looks for another endpoint again.
    fn next_hedge_at(&self) -> Option<Instant> {
        let others = self.choices() + self.call_log.returnable_count();
        if others == 0 || self.limits.deadline.is_none() {
            return None;
        }
        let now = clock::now();
        let share_end = self.end_of_fair_share(now, others + 1, false)?;
        Some(share_end.max(now + MIN_RETRY_TIME))
    }

    fn with_share(&mut self, next: NextAttempt) -> NextAttempt {
        self.unresolved = if next.endpoint.address_count() == 0 { Some(next.endpoint.clone()) } else { None };
        self.restart_share(next.number);
        next
    }

    /// Divides the time anew if a name has turned out to have several addresses. Returns whether it has.
    pub fn notice_addresses(&mut self) -> bool {
        let resolved = self.unresolved.take_if(|endpoint| endpoint.address_count() > 1);
        if resolved.is_some()
            && let Some(newest) = self.newest
        {
            self.restart_share(newest);
            return true;
        }
        false
    }

    fn restart_share(&mut self, number: VisitNumber) {
        let shares = self.choices() + usize::from(self.call_log.has_left_election()) + 1;
        self.start_share(number, clock::now(), shares, self.call_log.effect().may_resend());
    }

    /// How many endpoints, and further addresses of their names, the call has not tried.
    fn choices(&self) -> usize {
        self.round.left() + self.call_log.untried_addresses()
    }

    /// Registers a second attempt at a pending endpoint, because etcd may have lost the first request.
    fn resend(&mut self, from: VisitNumber) -> Option<NextAttempt> {
        let remaining = self.limits.deadline.map(|deadline| deadline.saturating_duration_since(clock::now()));
        // Without a deadline, the call can wait for etcd to report the lost request.
        if remaining.is_none_or(|remaining| remaining < MIN_RETRY_TIME) {
            return None;
        }
        let next = self.call_log.begin_resend(from)?;
        reach(Branch::CallIsResentToSlowMember);
        let shares = self.call_log.resendable_count() + self.returns_left() + 1;
        self.start_share(next.number, clock::now(), shares, false);
        Some(next)
    }

    fn start_share(&mut self, number: VisitNumber, start: Instant, shares: usize, with_spare: bool) {
        self.newest = Some(number);
        self.set_share(start, self.end_of_fair_share(start, shares, with_spare));
    }

    fn set_share(&mut self, start: Instant, end: Option<Instant>) {
        self.share_end = end;
        self.share_length = end.map_or(Duration::ZERO, |end| end.saturating_duration_since(start));
        self.scheduled_check = None;
        if end.is_some() && !self.call_log.effect().may_resend() {
            let timeout = self.share_length / 2;
            self.scheduled_check = start.checked_add(timeout).map(|at| ScheduledCheck { at, timeout });
        }
    }

    fn end_of_fair_share(&self, start: Instant, shares: usize, with_spare: bool) -> Option<Instant> {
        let max_share = self.limits.max_share?;
        let remaining = self.limits.deadline.map(|deadline| deadline.saturating_duration_since(start));
        start.checked_add(fair_share(remaining, shares, with_spare).min(max_share))
    }

    pub fn budget(&self) -> Budget {
        Budget {
            deadline: self.limits.deadline,
            share_end: self.share_end,
            header_timeout: self.limits.header_timeout,
            connect_timeout: self.limits.connect_timeout,
            may_resend: self.call_log.effect().may_resend(),
            has_next_endpoint: self.choices() > 0,
            is_unresolved: self.unresolved.is_some(),
            needs_leader: false,
            expects_large_response: false,
            opened_by: None,
            caller_resends: false,
        }
    }

    pub fn on_response(&mut self, attempt: &NextAttempt, proof: Proof) {
        let NextAttempt { number, endpoint, progress } = attempt;
        self.call_log.record_end(*number, progress);
        self.caller.cluster.report(endpoint.as_ref(), Evidence::Response(proof));
        self.round.endpoints().outage.on_response();
        self.round.pin(endpoint);
        if self.call_log.attempts() > 1 {
            self.call_log.last_endpoint = Some(endpoint.clone());
        }
    }

    /// Decides between moving on, waiting for the other attempts (None) and giving up (an error).
    pub fn on_failure(&mut self, attempt: NextAttempt, failed: Failed) -> Result<Option<NextAttempt>> {
        let NextAttempt { number, endpoint, progress } = attempt;
        let effect = self.call_log.effect();
        self.call_log.record_end(number, &progress);
        let (error, sent, may_move_on) = match failed {
            Failed::NotSent(error) => (error, progress.was_sent_before(), true),
            Failed::Unknown(error) => (error, true, effect.may_resend()),
            Failed::Pending(error) => (error, true, !effect.is_write()),
            Failed::Final(error) => {
                let error = with_configured_url(error, &endpoint).with_outcome(self.call_log.outcome());
                return Err(error.with_list(self.take_errors()));
            }
        };
        let evidence = self.evidence(Symptom::of(&error, self.call_log.waited(number)), &error);
        // A newer attempt may be at another address of the endpoint.
        self.caller.cluster.report(Server { endpoint: &endpoint, route: progress.route() }, evidence);
        self.call_log.record_failure(number, error, sent);
        if may_move_on { Ok(self.after_failure(number)) } else { Err(self.give_up_write(number)) }
    }

    fn after_failure(&mut self, number: VisitNumber) -> Option<NextAttempt> {
        if self.newest != Some(number) && self.call_log.running().next().is_some() {
            // The failed endpoint may have been under a liveness check. Rearm the alarm to check the others.
            self.share_end = self.share_end.or(self.next_alive_check_at()).or(self.next_hedge_at());
            return None;
        }
        self.newest = None;
        self.scheduled_check = None;
        let is_alone = self.call_log.running().next().is_none();
        if let Some(next) = self.next_attempt() {
            return Some(next);
        }
        let has_only_returns_left = self.call_log.resendable_count() == 0 && self.may_return_beside_pending();
        if (is_alone || has_only_returns_left)
            && let Some(next) = self.go_back()
        {
            return Some(next);
        }
        // An attempt at another address may still run, and is left in turn if it stays silent.
        self.newest = self.call_log.running().find(|running| *running == number);
        // The pending endpoints get more time before the request is resent to them.
        self.share_end = match self.call_log.resendable_count() {
            0 => self.next_hedge_at(),
            count => self.end_of_fair_share(clock::now(), count.saturating_add(1), false),
        };
        None
    }

    /// Decides what to do when the time given by `alarm` is reached.
    pub fn on_timeout(&mut self) -> OnTimeout {
        // A copy would take the link away from a transfer, and a check would wait behind it.
        if let Some(newest) = self.newest
            && self.call_log.take_advance(newest)
        {
            reach(Branch::TransferExtendsShare);
            self.restart_share(newest);
            return OnTimeout::Wait;
        }
        if let Some(scheduled_check) = self.scheduled_check.take() {
            return self.on_check_due(scheduled_check.timeout);
        }
        self.on_share_expired()
    }

    /// A write that was sent and must not be resent keeps waiting unless its endpoint is dead. The check determines
    /// that by the end of the share, unless that is too soon for a healthy member.
    fn on_check_due(&mut self, timeout: Duration) -> OnTimeout {
        if let Some(share_end) = self.share_end
            && let Some(deadline) = self.limits.deadline
            && share_end >= deadline
        {
            // The deadline ends the wait. But a request that prepares the write may hang on a connection that has died.
            if let Some(newest) = self.newest
                && self.call_log.is_unsent(newest)
                && self.call_log.has_watchdog(newest)
                && let Some(second) = self.resend(newest)
            {
                return OnTimeout::Start(second);
            }
            if self.returns_left() > 0 {
                return self.move_on_if_unsent();
            }
            return OnTimeout::Wait;
        }
        if let Some(newest) = self.newest
            && !self.call_log.is_unsent(newest)
        {
            return self.check_alive(newest, timeout.max(MIN_CHECK_TIMEOUT));
        }
        self.share_end = clock::now().checked_add(timeout);
        OnTimeout::Wait
    }

    fn check_alive(&mut self, number: VisitNumber, timeout: Duration) -> OnTimeout {
        self.share_end = None;
        match self.call_log.endpoint(number) {
            Some(endpoint) => OnTimeout::CheckAlive(number, endpoint.clone(), timeout),
            None => OnTimeout::Wait,
        }
    }

    fn on_share_expired(&mut self) -> OnTimeout {
        if let Some(newest) = self.newest {
            // A write may take several requests, and each of them gets a share.
            if !self.call_log.effect().may_resend()
                && let Some(prepared_at) = self.call_log.take_prepared_at(newest)
            {
                self.set_share(prepared_at, prepared_at.checked_add(self.share_length));
                return OnTimeout::Wait;
            }
            // Connecting may have taken most of the share.
            if let Some(due_at) = self.call_log.due_at(newest) {
                self.share_end = Some(due_at);
                return OnTimeout::Wait;
            }
        }
        self.share_end = None;
        let slow = self.newest.take();
        if slow.is_some() {
            self.call_log.report_silence(&self.caller.cluster, "the time for this endpoint ran out", false);
        }
        if self.limits.deadline.is_some_and(|deadline| deadline <= clock::now()) {
            // The deadline has passed, perhaps during a stall, so another attempt would be useless.
            return OnTimeout::Wait;
        }
        if !self.call_log.effect().may_resend() {
            return match slow {
                Some(slow) => self.on_one_shot_share_expired(slow),
                None if self.limits.deadline.is_some() => self.move_on_if_unsent(),
                None => self.check_alive_if_no_deadline(),
            };
        }
        if let Some(next) = self.next_attempt().or_else(|| self.resend(VisitNumber::FIRST)).or_else(|| self.go_back()) {
            reach(Branch::CallIsHedged);
            return OnTimeout::Start(next);
        }
        self.share_end = self.next_hedge_at();
        self.check_alive_if_no_deadline()
    }

    /// A write that takes several requests is unsent again when etcd has refused one.
    fn move_on_if_unsent(&mut self) -> OnTimeout {
        if !self.call_log.has_sent_one_shot()
            && let Some(next) = self.next_attempt().or_else(|| self.go_back())
        {
            reach(Branch::UnsentWriteMovesOn);
            return OnTimeout::Start(next);
        }
        self.share_end = self.next_hedge_at();
        OnTimeout::Wait
    }

    /// A write that must not be sent twice is offered to another endpoint only while it is unsent. The slow attempt
    /// goes on, because on a long link every endpoint needs more than a share.
    fn on_one_shot_share_expired(&mut self, slow: VisitNumber) -> OnTimeout {
        // It was sent in the second half of the share, or a request that prepares it hangs.
        if !self.call_log.is_unsent(slow) || self.call_log.waited(slow) >= MAX_WAIT {
            return self.check_alive(slow, ALIVE_TIMEOUT);
        }
        if let Some(next) = self.next_attempt().or_else(|| self.go_back()) {
            reach(Branch::UnsentWriteMovesOn);
            return OnTimeout::Start(next);
        }
        // The connect timeout or the deadline ends the wait, but a write that is sent meanwhile needs its checks.
        self.share_end = self.next_alive_check_at().or(self.next_hedge_at());
        self.newest = Some(slow);
        OnTimeout::Wait
    }

    /// Records that a write has left in this attempt, and that the others were cancelled before they had sent it.
    pub fn on_sent(&mut self, number: VisitNumber) {
        self.call_log.keep_sent(number);
        let others: Vec<_> = self.call_log.running().filter(|other| *other != number).collect();
        for other in others {
            let error = self.call_log.no_response_error(other, "another endpoint was quicker");
            self.report(other, Evidence::Doubt);
            self.call_log.record_cancel(other);
            self.call_log.record_failure(other, error, false);
        }
        self.restart_share(number);
        // A check may have to connect too.
        if let Some(check) = &mut self.scheduled_check {
            check.timeout = check.timeout.max(self.call_log.waited(number));
        }
    }

    /// When a call without a deadline looks at its pending endpoints again.
    fn next_alive_check_at(&self) -> Option<Instant> {
        if self.limits.deadline.is_some() {
            return None;
        }
        clock::now().checked_add(MAX_SHARE)
    }

    fn check_alive_if_no_deadline(&mut self) -> OnTimeout {
        let oldest = self.call_log.running().next();
        match oldest {
            Some(number) if self.limits.deadline.is_none() => self.check_alive(number, ALIVE_TIMEOUT),
            _ => OnTimeout::Wait,
        }
    }

    pub fn on_alive_check(&mut self, number: VisitNumber, checked: Result<()>, length: Length) -> Result<Alive> {
        let verdict = match checked {
            Err(why) if !self.is_worth_waiting_for(number) => Err(why),
            _ if length == Length::Long => Ok(()),
            _ => self.check_progress(number),
        };
        let Err(why) = verdict else {
            // With a deadline, a live endpoint needs no further share or check. Without one, it is checked again later.
            if self.limits.deadline.is_some() {
                self.newest = None;
            }
            self.share_end = self.next_alive_check_at().or(self.next_hedge_at());
            return Ok(Alive::Yes);
        };
        reach(Branch::SilentMemberIsGivenUp);
        let error = self.call_log.no_response_error(number, &format!("given up ({})", why.message()));
        let sent = !self.call_log.is_unsent(number);
        self.call_log.record_cancel(number);
        self.report(number, self.evidence(Symptom::Silent, &error));
        self.call_log.record_failure(number, error, sent);
        if !self.call_log.effect().may_resend() {
            return Err(self.give_up_write(number));
        }
        self.share_end = Some(clock::now());
        Ok(Alive::No)
    }

    /// A check also fails while it waits for the store, as during a defragmentation, or behind the request itself. With
    /// nowhere else to go, giving up would only make the outcome unknown.
    fn is_worth_waiting_for(&self, number: VisitNumber) -> bool {
        let is_last = self.choices() == 0 && self.call_log.running().all(|other| other == number);
        self.call_log.take_advance(number) || (is_last && self.call_log.has_watchdog(number))
    }

    /// A check may take another connection, or reach another member. So it does not excuse silence for ever.
    fn check_progress(&mut self, number: VisitNumber) -> Result<()> {
        let received = self.call_log.received(number);
        self.quiet.take_if(|quiet| quiet.number != number || quiet.received != received);
        let since = self.quiet.get_or_insert(Quiet { number, received, since: clock::now() }).since;
        let silence = if self.call_log.is_unsent(number) && !self.call_log.effect().may_resend() {
            self.call_log.waited(number)
        } else {
            clock::now().saturating_duration_since(clock::wait_start(since))
        };
        if silence < MAX_WAIT {
            return Ok(());
        }
        let text = format!("it answers checks, but has sent nothing for this call in {} s", MAX_WAIT.as_secs());
        Err(Error::new(Status::Timeout, text))
    }

    /// Ends a round in which every endpoint has failed, and returns its error.
    pub fn on_all_failed(&mut self) -> Error {
        let outcome = self.call_log.outcome();
        let error = cluster_unavailable(self.take_errors()).with_outcome(outcome);
        self.round.endpoints().outage.on_failed_round(error.list());
        self.round.fail();
        error
    }

    /// Pauses, and begins a round at the endpoints that the client has by then. Fails with `error`, which has ended the
    /// last round, if the call does not wait for its cluster or is interrupted.
    pub async fn next_round(&mut self, error: Error, need: Need) -> Result<Option<NextAttempt>> {
        if !self.limits.waits_for_ready || !may_be_starting(&error) {
            return Err(error);
        }
        self.call_log.last_round = Some(error.clone());
        let retries = self.retries.get_or_insert_with(|| Box::new(Retries::for_call()));
        retries.pause(self.caller, error.clone()).await.or(Err(error))?;
        if self.caller.needs_verdict {
            // The application may have replaced the endpoints. The caller of the attempts keeps the deadline.
            self.caller.verdict_when_ready(need).await?;
        }
        self.round = self.caller.cluster.ring.current().round();
        self.quiet = None;
        start_due_checks(self.caller, self.round.endpoints());
        Ok(self.next_attempt())
    }

    /// The error for a write that must not be resent: that of the endpoint which has it, with all errors in its list.
    fn give_up_write(&mut self, number: VisitNumber) -> Error {
        if let Some(endpoint) = self.call_log.endpoint(number) {
            self.round.pin_after(endpoint);
        }
        let outcome = self.call_log.outcome();
        let Some(error) = self.call_log.error(number).cloned() else {
            return Error::new(Status::Internal, "an attempt left no error");
        };
        error.with_outcome(outcome).with_list(self.take_errors())
    }

    fn take_errors(&mut self) -> Vec<Error> {
        self.call_log.take_errors(Status::Timeout, "no answer so far")
    }

    fn evidence<'e>(&self, symptom: Symptom, error: &'e Error) -> Evidence<'e> {
        let is_last = self.round.left() == 0 && self.call_log.running().next().is_none();
        Evidence::of_failure(symptom, error, is_last)
    }

    fn report(&self, number: VisitNumber, evidence: Evidence<'_>) {
        if let Some(server) = self.call_log.server(number) {
            self.caller.cluster.report(server, evidence);
        }
    }
}
