//! What follows from what happens to a call on its way: who is asked next, who is asked as well, and when it ends.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::attempt::{Attempt, Failed};
use super::call_log::{CallLog, VisitNumber, as_configured};
use super::endpoint::Endpoint;
use super::health::Trouble;
use super::ring::Round;
use super::unavailable::nobody_answered;
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::status::Status;
use crate::net::deadline::{Budget, LONGEST_SHARE, SHORTEST_SECOND_TRY, fair_share};
use crate::net::progress::Progress;
use crate::rt::clock;

/// An endpoint from which so much has come during its share is sending a large answer, which another one could only send
/// once more.
const FLOWING: u64 = 64 << 10;

/// How long a member that has not answered a call may take to answer that it is alive.
const SIGN_OF_LIFE: Duration = Duration::from_secs(2);

/// The time limits of a call.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    pub deadline: Option<Instant>,
    pub header_timeout: Option<Duration>,
    pub connect_timeout: Option<Duration>,
    /// Whether an endpoint that keeps the call waiting is overtaken. A watch waits by its nature.
    pub may_overtake: bool,
}

/// An endpoint to ask.
pub type NextAttempt<'r> = (VisitNumber, &'r Arc<Endpoint>, Arc<Progress>);

/// An attempt that is over.
pub struct AttemptResult<T> {
    pub number: VisitNumber,
    pub progress: Arc<Progress>,
    pub result: std::result::Result<T, Failed>,
}

/// What follows the end of an attempt.
pub enum OnResult<'r, T> {
    Answered(T, &'r Arc<Endpoint>),
    Ask(NextAttempt<'r>),
    Wait,
}

/// What follows when an endpoint has had its share of the time.
pub enum OnTimeout<'r> {
    /// Another one is asked as well.
    Ask(NextAttempt<'r>),
    /// Nothing was sent, and nothing will be: another one is asked instead.
    GiveUp(VisitNumber, Option<NextAttempt<'r>>),
    /// Nobody else may be asked: the member is asked whether it is alive, and has so long to answer.
    CheckAlive(VisitNumber, &'r Arc<Endpoint>, Duration),
    Wait,
}

/// Whether an endpoint is still waited for.
#[derive(PartialEq, Eq)]
pub enum Alive {
    Yes,
    No,
}

/// One call on its way around the ring.
pub struct Failover<'a, 'r, A> {
    attempt: &'a A,
    round: &'a mut Round<'r>,
    limits: &'a Limits,
    history: &'a mut CallLog<'r>,
    log: &'a Log,
    /// The endpoint asked last, as long as it has neither failed nor been overtaken.
    newest: Option<VisitNumber>,
    /// What had come from the newest when its share began.
    received: u64,
    /// When the wait for the newest is over.
    share: Option<Instant>,
    /// When a look at the newest begins, so that it can be judged at the end of its share.
    look: Option<Look>,
}

#[derive(Clone, Copy)]
struct Look {
    at: Instant,
    /// The rest of the share: a length, because the process may stand still until long behind its end.
    rest: Duration,
}

impl<'a, 'r, A: Attempt> Failover<'a, 'r, A> {
    pub fn new(
        attempt: &'a A,
        round: &'a mut Round<'r>,
        limits: &'a Limits,
        history: &'a mut CallLog<'r>,
        log: &'a Log,
    ) -> Failover<'a, 'r, A> {
        Failover { attempt, round, limits, history, log, newest: None, received: 0, share: None, look: None }
    }

    /// When something follows from the passing of time.
    pub fn alarm(&self) -> Option<Instant> {
        self.look.map(|look| look.at).or(self.share)
    }

    /// The next endpoint that was not asked yet.
    pub fn next_attempt(&mut self) -> Option<NextAttempt<'r>> {
        let endpoint = self.round.next_endpoint()?;
        let (number, progress) = self.history.begin(endpoint);
        self.received = 0;
        self.asks(number, self.round.left().saturating_add(1), self.history.effect().may_resend());
        Some((number, endpoint, progress))
    }

    /// An endpoint that still owes its answer, a second time: etcd may have lost the first question.
    fn second_question(&mut self) -> Option<NextAttempt<'r>> {
        let remaining = self.limits.deadline.map(|deadline| deadline.saturating_duration_since(clock::now()));
        // Without a deadline etcd itself answers that it has lost a request.
        if !self.history.effect().may_resend() || remaining.is_none_or(|left| left < SHORTEST_SECOND_TRY) {
            return None;
        }
        let (number, endpoint, progress) = self.history.ask_again()?;
        self.received = self.history.received(number);
        self.asks(number, self.history.askable_again().saturating_add(1), false);
        Some((number, endpoint, progress))
    }

    fn asks(&mut self, number: VisitNumber, left: usize, spare: bool) {
        self.newest = Some(number);
        self.share = self.share_of(left, spare);
        // Where the share is all that is left, the deadline itself ends the wait.
        let ends_first = |share: &Instant| self.limits.deadline.is_none_or(|deadline| *share < deadline);
        let judged = self.share.filter(|share| !self.history.effect().may_resend() && ends_first(share));
        self.look = judged.and_then(|share| {
            let now = clock::now();
            let rest = share.saturating_duration_since(now) / 2;
            now.checked_add(rest).map(|at| Look { at, rest })
        });
    }

    fn share_of(&self, left: usize, spare: bool) -> Option<Instant> {
        if !self.limits.may_overtake {
            return None;
        }
        let now = clock::now();
        let remaining = self.limits.deadline.map(|deadline| deadline.saturating_duration_since(now));
        now.checked_add(fair_share(remaining, left, spare))
    }

    pub fn budget(&self) -> Budget {
        Budget {
            deadline: self.limits.deadline,
            share: self.share,
            header_timeout: self.limits.header_timeout,
            connect_timeout: self.limits.connect_timeout,
            may_resend: self.history.effect().may_resend(),
        }
    }

    pub fn on_result(&mut self, ended: AttemptResult<A::Answer>) -> Result<OnResult<'r, A::Answer>> {
        let AttemptResult { number, progress, result } = ended;
        let Some(endpoint) = self.history.endpoint(number) else { return Ok(OnResult::Wait) };
        self.history.ended(number, &progress);
        let failed = match result {
            Ok(answer) => {
                if !endpoint.health().is_good() {
                    endpoint.health().answered(self.attempt.proof(&answer));
                }
                self.round.pin(endpoint);
                return Ok(OnResult::Answered(answer, endpoint));
            }
            Err(Failed::Final(error)) => {
                let error = as_configured(error, endpoint).with_outcome(self.history.outcome());
                return Err(error.with_list(self.take_errors()));
            }
            Err(failed) => failed,
        };
        let effect = self.history.effect();
        let (sent, goes_on) = match &failed {
            Failed::NotSent(_) => (progress.was_sent_before(), true),
            Failed::Unknown(_) | Failed::Final(_) => (true, effect.may_resend()),
            Failed::Pending(_) => (true, !effect.is_write()),
        };
        let error = failed.into_error();
        endpoint.health().failed(Trouble::of(&error, self.history.waited(number)));
        self.note(number, error, sent);
        if !goes_on {
            self.round.pin_behind(endpoint);
            return Err(self.undecided());
        }
        Ok(self.after_a_failure(number))
    }

    fn after_a_failure(&mut self, number: VisitNumber) -> OnResult<'r, A::Answer> {
        if self.newest != Some(number) {
            if self.share.is_none() && self.limits.deadline.is_none() {
                // It may have been the one that was being judged: the others are next.
                self.share = clock::now().checked_add(LONGEST_SHARE);
            }
            return OnResult::Wait;
        }
        self.newest = None;
        if let Some(question) = self.next_attempt() {
            return OnResult::Ask(question);
        }
        // Those that were overtaken get some more time before they are asked again.
        self.share = match self.history.askable_again() {
            0 => None,
            count => self.share_of(count.saturating_add(1), false),
        };
        OnResult::Wait
    }

    /// Time has passed.
    pub fn on_timeout(&mut self) -> OnTimeout<'r> {
        if let Some(look) = self.look.take() {
            return self.look_begins(look.rest);
        }
        self.share_is_over()
    }

    /// A write that was sent, and must not be sent again, waits for its endpoint - unless that is dead, which is known by the
    /// end of its share.
    fn look_begins(&mut self, rest: Duration) -> OnTimeout<'r> {
        match self.newest.filter(|newest| !self.history.is_unsent(*newest)) {
            Some(newest) => self.judge(newest, rest),
            None => {
                self.share = clock::now().checked_add(rest);
                OnTimeout::Wait
            }
        }
    }

    fn judge(&mut self, number: VisitNumber, patience: Duration) -> OnTimeout<'r> {
        self.share = None;
        self.history
            .endpoint(number)
            .map_or(OnTimeout::Wait, |endpoint| OnTimeout::CheckAlive(number, endpoint, patience))
    }

    fn share_is_over(&mut self) -> OnTimeout<'r> {
        if let Some(newest) = self.newest {
            let received = self.history.received(newest);
            if received >= self.received.saturating_add(FLOWING) {
                self.received = received;
                self.asks(newest, self.round.left().saturating_add(1), self.history.effect().may_resend());
                return OnTimeout::Wait;
            }
        }
        self.share = None;
        let late = self.newest.take();
        if let Some(late) = late {
            self.log_late(late);
            self.history.note_the_silent();
        }
        if self.limits.deadline.is_some_and(|deadline| deadline <= clock::now()) {
            // Perhaps the process was suspended: whoever is asked now is asked in vain.
            return OnTimeout::Wait;
        }
        if !self.history.effect().may_resend() {
            return match late {
                Some(late) => self.share_of_a_one_shot_write_is_over(late),
                None => self.judge_where_no_deadline_ends_the_wait(),
            };
        }
        if let Some(question) = self.next_attempt().or_else(|| self.second_question()) {
            return OnTimeout::Ask(question);
        }
        self.judge_where_no_deadline_ends_the_wait()
    }

    /// What must not be sent twice can go elsewhere only as long as it has not been sent.
    fn share_of_a_one_shot_write_is_over(&mut self, late: VisitNumber) -> OnTimeout<'r> {
        if !self.history.is_unsent(late) {
            // It was sent in the second half of the share.
            return self.judge(late, SIGN_OF_LIFE);
        }
        if self.round.left() == 0 {
            // There is nobody else; the connect timeout and the deadline end this.
            return OnTimeout::Wait;
        }
        let error = self.history.silence(late, "its share of the deadline passed");
        self.history.gave_up(late);
        self.note(late, error, false);
        OnTimeout::GiveUp(late, self.next_attempt())
    }

    fn judge_where_no_deadline_ends_the_wait(&mut self) -> OnTimeout<'r> {
        match self.history.first_running().filter(|_| self.limits.deadline.is_none()) {
            Some(number) => self.judge(number, SIGN_OF_LIFE),
            None => OnTimeout::Wait,
        }
    }

    pub fn on_alive_check(&mut self, number: VisitNumber, alive: Result<()>) -> Result<Alive> {
        let Err(why) = alive else {
            // A deadline ends the wait for one that is alive.
            self.share = if self.limits.deadline.is_none() { clock::now().checked_add(LONGEST_SHARE) } else { None };
            return Ok(Alive::Yes);
        };
        if let Some(endpoint) = self.history.endpoint(number) {
            endpoint.health().failed(Trouble::Silent);
        }
        let error = self.history.silence(number, &format!("given up ({})", why.message()));
        let sent = !self.history.is_unsent(number);
        self.history.gave_up(number);
        self.note(number, error, sent);
        if !self.history.effect().may_resend() {
            if let Some(endpoint) = self.history.endpoint(number) {
                self.round.pin_behind(endpoint);
            }
            return Err(self.undecided());
        }
        self.share = Some(clock::now());
        Ok(Alive::No)
    }

    pub fn all_failed(&mut self) -> Error {
        self.round.pin_behind_start();
        let outcome = self.history.outcome();
        nobody_answered(self.take_errors()).with_outcome(outcome)
    }

    /// A write that must not be sent again: the last endpoint's own error, with all of them in the list.
    fn undecided(&mut self) -> Error {
        let outcome = self.history.outcome();
        let list = self.take_errors();
        let Some(last) = list.last() else { return Error::new(Status::Internal, "an attempt left no error") };
        last.clone().with_outcome(outcome).with_list(list)
    }

    fn take_errors(&mut self) -> Vec<Error> {
        self.history.take_errors(Status::Timeout, "no answer so far")
    }

    /// Records the failure of an attempt.
    fn note(&mut self, number: VisitNumber, error: Error, sent: bool) {
        if self.log.is_enabled(Level::Warn)
            && let Some(endpoint) = self.history.endpoint(number)
        {
            self.log.write(Level::Warn, &format!("endpoint {} failed: {}", endpoint.url(), error.message()));
        }
        self.history.failed(number, error, sent);
    }

    fn log_late(&self, number: VisitNumber) {
        if self.log.is_enabled(Level::Warn) {
            let silence = self.history.silence(number, "its share of the deadline passed");
            self.log.write(Level::Warn, &format!("endpoint is overtaken: {}", silence.message()));
        }
    }
}
