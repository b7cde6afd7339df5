//! Records the attempts of one call: which endpoints were tried, which are pending, and why the others failed. The log
//! outlives the attempts, so that a cancelled call can still report its outcome.

use std::sync::Arc;
use std::time::{Duration, Instant};

use smallvec::SmallVec;

use super::Cluster;
use super::endpoint::{Endpoint, Server};
use super::health::{Evidence, MIN_SILENCE, Symptom, concerns_all_addresses};
use super::retry::Cause;
use crate::common::error::{Effect, Error, Finding, Outcome};
use crate::common::status::Status;
use crate::net::deadline::MIN_RETRY_TIME;
use crate::net::progress::Progress;
use crate::rt::clock;

#[derive(Clone)]
pub struct CallLog {
    effect: Effect,
    /// Nearly always holds one entry.
    visits: SmallVec<Visit, 1>,
    outcome: Outcome,
    /// Counted apart from `visits`, which `take_errors` empties.
    endpoints_tried: u32,
    resends: u32,
    /// The endpoint that has answered, or else the last that was tried.
    pub last_endpoint: Option<Arc<Endpoint>>,
    /// Why all endpoints have failed, if the call has then waited for the cluster.
    pub last_round: Option<Error>,
}

/// An attempt that the log has registered.
#[derive(Clone)]
pub struct NextAttempt {
    pub number: VisitNumber,
    pub endpoint: Arc<Endpoint>,
    pub progress: Arc<Progress>,
}

/// The call's attempts at one endpoint: one for each address of its name, and another if the request was resent while
/// one was pending.
#[derive(Debug, Clone)]
struct Visit {
    endpoint: Arc<Endpoint>,
    started: Instant,
    /// The attempts that are running.
    running: SmallVec<Arc<Progress>, 1>,
    was_resent: bool,
    /// The progress of the newest attempt, even if that has ended.
    newest: Arc<Progress>,
    addresses_tried: usize,
    /// When it failed, if that was for a reason which can pass at any moment.
    failed_at: Option<Instant>,
    was_returned_to: bool,
    /// When it refused the connection, if that is how it failed last.
    refused_at: Option<Instant>,
    error: Option<Error>,
}

/// Identifies a visit within its `CallLog`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct VisitNumber(usize);

impl VisitNumber {
    pub const FIRST: VisitNumber = VisitNumber(0);
}

impl CallLog {
    pub fn new(effect: Effect) -> CallLog {
        CallLog {
            effect,
            visits: SmallVec::new(),
            outcome: Outcome::NotApplied,
            endpoints_tried: 0,
            resends: 0,
            last_endpoint: None,
            last_round: None,
        }
    }

    pub fn effect(&self) -> Effect {
        self.effect
    }

    pub fn attempts(&self) -> u32 {
        self.endpoints_tried.saturating_add(self.resends)
    }

    pub fn failovers(&self) -> u64 {
        self.endpoints_tried.saturating_sub(1).into()
    }

    /// The combined outcome of all attempts, including the running ones.
    pub fn outcome(&self) -> Outcome {
        if self.effect.is_write() && self.visits.iter().any(Visit::is_sent) {
            Outcome::MaybeApplied
        } else {
            self.outcome
        }
    }

    pub fn begin(&mut self, endpoint: Arc<Endpoint>) -> NextAttempt {
        let progress = Progress::new(endpoint.route());
        self.endpoints_tried = self.endpoints_tried.saturating_add(1);
        self.last_endpoint = Some(endpoint.clone());
        self.visits.push(Visit {
            endpoint: endpoint.clone(),
            started: clock::now(),
            running: SmallVec::inline([progress.clone()]),
            was_resent: false,
            newest: progress.clone(),
            addresses_tried: 1,
            failed_at: None,
            was_returned_to: false,
            refused_at: None,
            error: None,
        });
        NextAttempt { number: VisitNumber(self.visits.len().saturating_sub(1)), endpoint, progress }
    }

    /// Registers a second attempt at the first pending endpoint that has had only one, beginning at `from`.
    pub fn begin_resend(&mut self, from: VisitNumber) -> Option<NextAttempt> {
        let number = from.0 + self.visits.get(from.0..)?.iter().position(Visit::can_resend)?;
        self.visits.get_mut(number)?.was_resent = true;
        self.begin_again(number)
    }

    /// Registers an attempt at the first endpoint that has failed or is slow at one address, and has more.
    pub fn begin_at_other_address(&mut self) -> Option<NextAttempt> {
        let number = self.visits.iter().position(Visit::has_other_address)?;
        let visit = self.visits.get_mut(number)?;
        visit.started = clock::now();
        visit.addresses_tried += 1;
        self.begin_again(number)
    }

    /// Registers an attempt at an endpoint that failed a while ago, or that the call has left during an election. Each
    /// endpoint gets one such attempt.
    ///
    /// One that has let the header timeout pass gets it only if the call `affords_timeout` again. An outage would otherwise
    /// end at the deadline, and not with a cluster error.
    pub fn begin_return(&mut self, affords_timeout: bool) -> Option<NextAttempt> {
        let has_left_election = self.has_left_election();
        let is_due = |visit: &Visit| {
            if !visit.may_return() || (visit.has_passed_header_timeout() && !affords_timeout) {
                return false;
            }
            if has_left_election {
                return visit.lacks_leader();
            }
            visit.failed_at.is_some_and(|failed_at| clock::since(failed_at) >= MIN_RETRY_TIME)
        };
        let number = self.visits.iter().position(is_due)?;
        self.return_to(number)
    }

    /// Registers an attempt at an endpoint that refused the connection a while ago, however often it has.
    pub fn begin_return_after_refusal(&mut self) -> Option<NextAttempt> {
        let is_due = |visit: &Visit| {
            visit.running.is_empty() && visit.refused_at.is_some_and(|at| clock::since(at) >= MIN_RETRY_TIME)
        };
        let number = self.visits.iter().position(is_due)?;
        self.return_to(number)
    }

    fn return_to(&mut self, number: usize) -> Option<NextAttempt> {
        let visit = self.visits.get_mut(number)?;
        visit.started = clock::now();
        visit.was_returned_to = true;
        self.begin_again(number)
    }

    /// Whether a member has refused the write only because it was asked not to wait for a leader. The last one is not.
    pub fn has_left_election(&self) -> bool {
        self.effect.is_write()
            && !self.visits.last().is_some_and(Visit::lacks_leader)
            && self.visits.iter().any(|visit| visit.may_return() && visit.lacks_leader())
    }

    /// How many further addresses the names of the endpoints that were tried have.
    pub fn untried_addresses(&self) -> usize {
        self.visits.iter().map(Visit::untried_addresses).sum()
    }

    /// See `Progress::has_watchdog`.
    pub fn has_watchdog(&self, number: VisitNumber) -> bool {
        self.visits.get(number.0).is_some_and(|visit| visit.running.iter().any(|progress| progress.has_watchdog()))
    }

    /// See `Progress::take_advance`.
    pub fn take_advance(&self, number: VisitNumber) -> bool {
        self.visits.get(number.0).is_some_and(|visit| visit.running.iter().any(|progress| progress.take_advance()))
    }

    fn begin_again(&mut self, number: usize) -> Option<NextAttempt> {
        let visit = self.visits.get_mut(number)?;
        let progress = Progress::new(visit.endpoint.route());
        visit.running.push(progress.clone());
        visit.newest = progress.clone();
        self.resends += 1;
        Some(NextAttempt { number: VisitNumber(number), endpoint: visit.endpoint.clone(), progress })
    }

    /// How many endpoints qualify for `begin_resend`.
    pub fn resendable_count(&self) -> usize {
        self.visits.iter().filter(|visit| visit.can_resend()).count()
    }

    /// How many endpoints qualify for either kind of return, now or after a while.
    pub fn returnable_count(&self) -> usize {
        self.visits.iter().filter(|visit| visit.is_returnable()).count()
    }

    /// Whether a write that must not be sent twice is under way.
    pub fn has_sent_one_shot(&self) -> bool {
        !self.effect.may_resend() && self.visits.iter().any(Visit::is_sent)
    }

    /// Whether only the first of the running attempts may send the request. A write that is safe to repeat is no exception
    /// until a copy is under way, because a needless second copy would leave its outcome in doubt.
    pub fn is_race_to_send(&self) -> bool {
        self.effect.is_write() && !(self.effect.may_resend() && self.visits.iter().any(Visit::is_sent))
    }

    /// Records the end of an attempt. If it sent a write more than once, the outcome of the earlier copy is unknown.
    pub fn record_end(&mut self, number: VisitNumber, progress: &Arc<Progress>) {
        if self.effect.is_write() && progress.was_sent_before() {
            self.outcome = Outcome::MaybeApplied;
        }
        if let Some(visit) = self.visits.get_mut(number.0) {
            visit.running.retain(|running| !Arc::ptr_eq(running, progress));
        }
    }

    /// How long the endpoint has had to answer.
    pub fn waited(&self, number: VisitNumber) -> Duration {
        self.visits.get(number.0).map_or(Duration::ZERO, Visit::waited)
    }

    /// Records that the attempts at this endpoint were cancelled.
    pub fn record_cancel(&mut self, number: VisitNumber) {
        if let Some(visit) = self.visits.get_mut(number.0) {
            visit.running.clear();
        }
    }

    /// Records that the attempts at the other addresses of this endpoint were cancelled.
    pub fn keep_sent(&mut self, number: VisitNumber) {
        if let Some(visit) = self.visits.get_mut(number.0) {
            visit.running.retain(|progress| progress.is_sent());
        }
    }

    /// Records why the endpoint failed; `sent` says that it may have acted on the request.
    pub fn record_failure(&mut self, number: VisitNumber, error: Error, sent: bool) {
        let outcome = if sent && self.effect.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        self.outcome = self.outcome.max(outcome);
        if let Some(visit) = self.visits.get_mut(number.0) {
            if concerns_all_addresses(&error) {
                visit.addresses_tried = usize::MAX;
            }
            visit.failed_at = match Cause::of(&error) {
                // etcd loses the requests that it has passed to a leader that dies, right when they arrive.
                Cause::Unavailable if sent && error.finding() == Some(Finding::HeaderTimeout) => Some(visit.started),
                // An endpoint that has been given up as silent would cost that time again.
                Cause::Unavailable if error.status() == Status::Timeout => None,
                Cause::Unavailable => Some(clock::now()),
                Cause::Unreachable if visit.waited() < MIN_RETRY_TIME => Some(clock::now()),
                _ => None,
            };
            let is_refused = error.finding() == Some(Finding::ConnectionRefused);
            visit.refused_at = is_refused.then(clock::now);
            // The first attempt may have been applied, however the second one failed.
            let before = visit.error.as_ref().map_or(Outcome::NotApplied, Error::outcome);
            visit.error = Some(with_configured_url(error, &visit.endpoint).with_outcome(outcome.max(before)));
        }
    }

    pub fn endpoint(&self, number: VisitNumber) -> Option<&Arc<Endpoint>> {
        self.visits.get(number.0).map(|visit| &visit.endpoint)
    }

    pub fn server(&self, number: VisitNumber) -> Option<Server<'_>> {
        self.visits.get(number.0).map(Visit::server)
    }

    pub fn error(&self, number: VisitNumber) -> Option<&Error> {
        self.visits.get(number.0)?.error.as_ref()
    }

    /// Whether no part of the request has been sent to the endpoint yet.
    pub fn is_unsent(&self, number: VisitNumber) -> bool {
        self.visits.get(number.0).is_some_and(|visit| !visit.is_sent())
    }

    /// See `Progress::due_after`.
    pub fn due_at(&self, number: VisitNumber) -> Option<Instant> {
        self.visits.get(number.0)?.due_at()
    }

    /// See `Progress::take_prepared_at`.
    pub fn take_prepared_at(&self, number: VisitNumber) -> Option<Instant> {
        self.visits.get(number.0)?.running.last()?.take_prepared_at()
    }

    /// How many bytes of the response have arrived.
    pub fn received(&self, number: VisitNumber) -> u64 {
        let received = |visit: &Visit| visit.running.iter().map(|progress| progress.received()).sum();
        self.visits.get(number.0).map_or(0, received)
    }

    /// The endpoints whose response is pending, in the order tried.
    pub fn running(&self) -> impl Iterator<Item = VisitNumber> {
        let running = self.visits.iter().enumerate().filter(|(_, visit)| !visit.running.is_empty());
        running.map(|(number, _)| VisitNumber(number))
    }

    /// The timeout error for an endpoint that has not responded.
    pub fn no_response_error(&self, number: VisitNumber, why: &str) -> Error {
        let no_visit = || Error::new(Status::Internal, "an attempt without an endpoint");
        self.visits.get(number.0).map_or_else(no_visit, |visit| visit.timeout_error(why))
    }

    /// Returns one error per unsuccessful endpoint, in the order tried. Pending endpoints get an error made from
    /// `status` and `why`.
    pub fn take_errors(&mut self, status: Status, why: &str) -> Vec<Error> {
        let effect = self.effect;
        // The common case: the only endpoint tried has responded.
        if self.visits.iter().all(|visit| visit.error.is_none() && visit.running.is_empty()) {
            return Vec::new();
        }
        let visits = std::mem::take(&mut self.visits).into_iter();
        visits.filter_map(|visit| visit.into_error(status, why, effect)).collect()
    }

    /// Reports the endpoints that have been pending for a significant time. `why` says what has ended the wait, and
    /// `is_last` that the call has tried them all.
    pub fn report_silence(&self, cluster: &Cluster, why: &str, is_last: bool) {
        for visit in &self.visits {
            if !visit.running.is_empty() && visit.due_at().is_none() && visit.waited() >= MIN_SILENCE {
                let error = visit.timeout_error(why);
                cluster.report(visit.server(), Evidence::of_failure(Symptom::Silent, &error, is_last));
            }
        }
    }

    /// Reports the endpoints at which call after call is cancelled before anything has arrived.
    pub fn report_cancellation(&self, cluster: &Cluster) {
        for visit in &self.visits {
            let is_silent = !visit.running.is_empty() && visit.running.iter().all(|progress| progress.received() == 0);
            if is_silent && visit.endpoint.health().count_cancelled(clock::wait_start(visit.started), clock::now()) {
                let error = visit.timeout_error("another call without an answer was cancelled");
                cluster.report(visit.server(), Evidence::Failure(Symptom::Silent, &error));
            }
        }
    }

    /// The most recently tried endpoint that is still pending, and a description of what its attempt is doing.
    pub fn newest_running(&self) -> Option<(&Arc<Endpoint>, &'static str)> {
        let visit = self.visits.iter().rev().find(|visit| !visit.running.is_empty())?;
        Some((&visit.endpoint, visit.activity()))
    }
}

impl Visit {
    fn waited(&self) -> Duration {
        clock::now().saturating_duration_since(clock::wait_start(self.started))
    }

    fn is_sent(&self) -> bool {
        self.running.iter().any(|progress| progress.is_sent())
    }

    fn can_resend(&self) -> bool {
        !self.running.is_empty() && !self.was_resent
    }

    fn server(&self) -> Server<'_> {
        Server { endpoint: &self.endpoint, route: self.newest.route() }
    }

    fn due_at(&self) -> Option<Instant> {
        self.running.last()?.due_after(clock::now())
    }

    fn untried_addresses(&self) -> usize {
        self.endpoint.address_count().saturating_sub(self.addresses_tried)
    }

    fn has_other_address(&self) -> bool {
        self.newest.route().is_some_and(|route| !route.is_in_use()) && self.untried_addresses() > 0
    }

    fn may_return(&self) -> bool {
        self.running.is_empty() && !self.was_returned_to
    }

    fn is_returnable(&self) -> bool {
        let has_refused = self.running.is_empty() && self.refused_at.is_some();
        has_refused || (self.may_return() && self.failed_at.is_some())
    }

    fn has_passed_header_timeout(&self) -> bool {
        self.error.as_ref().is_some_and(|error| error.finding() == Some(Finding::HeaderTimeout))
    }

    fn lacks_leader(&self) -> bool {
        self.error.as_ref().is_some_and(|error| error.status() == Status::NoLeader && error.grpc_code() != 0)
    }

    fn activity(&self) -> &'static str {
        self.running.first().map_or("waiting for the answer", |progress| progress.describe())
    }

    fn no_response_error(&self, status: Status, why: &str) -> Error {
        let url = self.endpoint.url();
        Error::new(status, format!("{url}: {why}, while {}", self.activity())).at(url)
    }

    fn timeout_error(&self, why: &str) -> Error {
        self.no_response_error(Status::Timeout, &format!("{why} after {} ms", clock::since(self.started).as_millis()))
    }

    fn into_error(self, status: Status, why: &str, effect: Effect) -> Option<Error> {
        let outcome = if self.is_sent() && effect.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
        let no_response_error = if self.running.is_empty() { None } else { Some(self.no_response_error(status, why)) };
        self.error.or(no_response_error).map(|error| error.with_outcome(outcome))
    }
}

/// Labels the error with the endpoint's configured URL, including its path. The target of a redirect keeps its own URL.
pub fn with_configured_url(error: Error, endpoint: &Endpoint) -> Error {
    let is_elsewhere = error.endpoint().is_some_and(|url| url != endpoint.origin().to_string());
    if is_elsewhere { error } else { error.at(endpoint.url()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::url::Url;

    #[test]
    fn a_second_question_that_fails_does_not_undo_what_the_first_may_have_done() {
        let endpoint = Arc::new(Url::parse("http://h:1").map(Endpoint::new).expect("valid"));
        let mut call_log = CallLog::new(Effect::IdempotentWrite);
        let NextAttempt { number, progress: first, .. } = call_log.begin(endpoint.clone());
        let NextAttempt { progress: second, .. } = call_log.begin_resend(number).expect("it owes its answer");
        call_log.record_end(number, &first);
        call_log.record_failure(number, Error::new(Status::Io, "reset"), true);
        call_log.record_end(number, &second);
        call_log.record_failure(number, Error::new(Status::Connect, "refused"), false);
        assert_eq!(call_log.outcome(), Outcome::MaybeApplied);
        let errors = call_log.take_errors(Status::Timeout, "");
        let reported: Vec<_> = errors.iter().map(|error| (error.status(), error.outcome())).collect();
        assert_eq!(reported, [(Status::Connect, Outcome::MaybeApplied)]);
    }

    #[test]
    fn an_endpoint_is_asked_again_once_and_only_while_it_owes_its_answer() {
        let endpoint = Arc::new(Url::parse("http://h:1").map(Endpoint::new).expect("valid"));
        let mut call_log = CallLog::new(Effect::Read);
        let NextAttempt { number, progress: first, .. } = call_log.begin(endpoint.clone());
        assert_eq!(call_log.resendable_count(), 1);
        assert!(call_log.begin_resend(number).is_some() && call_log.begin_resend(number).is_none());
        let NextAttempt { number: other, progress, .. } = call_log.begin(endpoint.clone());
        call_log.record_end(other, &progress);
        assert!(call_log.begin_resend(number).is_none());
        assert_eq!(call_log.running().next(), Some(number));
        call_log.record_cancel(number);
        assert!(call_log.running().next().is_none() && call_log.newest_running().is_none());
        drop(first);
    }
}
