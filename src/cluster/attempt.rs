//! An attempt runs a call at one endpoint. Each protocol implements it, and it can fail in four ways.
//!
//! `run_attempts` drives those of one call. After a failure it tries the next endpoint, if the request may be resent.
//! If an endpoint is slow it hedges: it also tries the next one, and the first response wins. Of the attempts that have
//! yet to send a write, the first that sends it wins. `failover.rs` makes the decisions; this file polls the futures
//! and the timer.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use super::call_log::{NextAttempt, VisitNumber};
use super::endpoint::Endpoint;
use super::failover::{Alive, Failover, OnTimeout};
use super::health::Proof;
use super::membership::state::Need;
use super::policy::Policy;
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::message::Failure;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::clock::Timeout;
use crate::rt::future::{BoxFuture, boxed_cold};

/// Asks whether the server of a late attempt is alive.
type AliveCheck<'a> = BoxFuture<'a, (VisitNumber, Result<()>)>;

/// How an attempt failed. This decides whether the call may be retried at the next endpoint.
#[derive(Debug, Clone)]
pub enum Failed {
    /// The endpoint cannot have acted on the request. Any operation may be retried.
    NotSent(Error),
    /// The endpoint may have acted on the request. Only operations that are safe to resend are retried.
    Unknown(Error),
    /// The server does not know the outcome and may still apply the request. Writes are not retried.
    Pending(Error),
    /// Every endpoint would fail in the same way. Nothing is retried.
    Final(Error),
}

impl Failed {
    /// Classifies a request that got no complete response.
    pub fn classify(failure: Failure, effect: Effect) -> Failed {
        match failure {
            Failure::NotSent(error) if matches!(error.status(), Status::InvalidArgument | Status::NoMemory) => {
                Failed::Final(error)
            }
            Failure::NotSent(error) => Failed::NotSent(error),
            // The next endpoint would send an equally large response.
            Failure::Unknown(error) if matches!(error.status(), Status::TooLarge | Status::NoMemory) => {
                let outcome = effect.outcome_if_unanswered();
                Failed::Final(error.with_outcome(outcome))
            }
            Failure::Unknown(error) => Failed::Unknown(error),
        }
    }

    pub fn into_error(self) -> Error {
        match self {
            Failed::NotSent(error) | Failed::Unknown(error) | Failed::Pending(error) | Failed::Final(error) => error,
        }
    }
}

/// Runs a call at one endpoint. Each protocol implements this.
pub trait Attempt: Sync {
    /// The endpoint's response, which may be a refusal.
    type Response: Send;

    /// The verdict without which no request may leave.
    const NEED: Need = Need::Cluster;

    fn policy(&self) -> Policy<'_> {
        Policy::of(Effect::Read)
    }

    fn run<'a>(
        &'a self,
        endpoint: &'a Endpoint,
        budget: &'a Budget,
        progress: &'a Progress,
    ) -> impl Future<Output = Result<Self::Response, Failed>> + Send + 'a;

    /// What the response proves about the endpoint's health.
    fn proof(&self, _response: &Self::Response) -> Proof {
        Proof::Alive
    }

    /// Whether the caller tries another request after this failure of all endpoints, so that waiting would be wrong.
    fn has_fallback(&self, _error: &Error) -> bool {
        false
    }

    /// Checks whether a slow endpoint is still alive, within the given timeout. It may report one that is only slow.
    fn is_alive<'a>(
        &'a self,
        _endpoint: &'a Endpoint,
        _timeout: Duration,
    ) -> impl Future<Output = Result<(), Error>> + Send + 'a {
        std::future::ready(Ok(()))
    }
}

/// Tries endpoints until one responds. Returns the response and that endpoint.
pub(super) async fn run_attempts<A: Attempt>(
    attempt: &A,
    failover: &mut Failover<'_>,
) -> Result<(A::Response, Arc<Endpoint>)> {
    let run_attempt = |next: NextAttempt, budget: Budget| async move {
        let result = attempt.run(&next.endpoint, &budget, &next.progress).await;
        (next, result)
    };
    let mut attempts = Attempts { first_label: None, first: pin!(None), more: Vec::new(), is_race_to_send: false };
    let mut alarm: Option<(Instant, Timeout)> = None;
    let check_alive = |number: VisitNumber, endpoint: Arc<Endpoint>, timeout: Duration| {
        boxed_cold(move || async move { (number, attempt.is_alive(&endpoint, timeout).await) })
    };
    let mut alive_check: Option<(VisitNumber, AliveCheck<'_>)> = None;
    let mut next_attempt = failover.next_attempt();
    loop {
        if let Some(next) = next_attempt.take() {
            attempts.is_race_to_send = failover.call_log.is_race_to_send();
            let label = Label { number: next.number, progress: next.progress.clone() };
            attempts.begin(label, run_attempt(next, failover.budget()));
        }
        failover.show_to_batch();
        let due_at = failover.alarm();
        if alarm.as_ref().map(|(at, _)| *at) != due_at {
            alarm = due_at.map(|at| (at, clock::start_timeout(at.saturating_duration_since(clock::now()))));
        }
        let event = std::future::poll_fn(|context| {
            if let Poll::Ready(event) = attempts.poll(context) {
                return Poll::Ready(event);
            }
            if failover.notice_addresses() {
                return Poll::Ready(Event::NewShare);
            }
            // The result of a running check decides what follows, so the alarm waits for it.
            if let Some((_, check)) = &mut alive_check {
                return check.as_mut().poll(context).map(Event::AliveChecked);
            }
            match &mut alarm {
                Some((_, timer)) => Pin::new(timer).poll(context).map(|()| Event::Alarm),
                None => Poll::Pending,
            }
        });
        match event.await {
            Event::Finished((finished, Ok(response))) => {
                failover.on_response(&finished, attempt.proof(&response));
                return Ok((response, finished.endpoint));
            }
            Event::Finished((finished, Err(failed))) => {
                // An endpoint that has failed needs no liveness check.
                alive_check.take_if(|(checked, _)| *checked == finished.number);
                next_attempt = failover.on_failure(finished, failed)?;
            }
            Event::Sent(number) => {
                alive_check = None;
                attempts.cancel(|label| !label.progress.is_sent());
                failover.on_sent(number);
            }
            Event::NewShare => {}
            Event::Alarm => match failover.on_timeout() {
                OnTimeout::Start(next) => next_attempt = Some(next),
                OnTimeout::CheckAlive(number, endpoint, timeout) => {
                    alive_check = Some((number, check_alive(number, endpoint, timeout)));
                }
                OnTimeout::Wait => {}
            },
            Event::AliveChecked((number, alive)) => {
                alive_check = None;
                if failover.on_alive_check(number, alive, attempt.policy().length)? == Alive::No {
                    attempts.cancel(|label| label.number == number);
                }
            }
            Event::AllFailed => {
                alive_check = None;
                let error = failover.on_all_failed();
                if attempt.has_fallback(&error) {
                    return Err(error);
                }
                next_attempt = boxed_cold(|| failover.next_round(error, A::NEED)).await?;
            }
        }
    }
}

enum Event<T> {
    Finished(T),
    /// A write has left in one of several attempts. No other may be polled again.
    Sent(VisitNumber),
    NewShare,
    Alarm,
    AliveChecked((VisitNumber, Result<()>)),
    AllFailed,
}

/// The running attempts. There is nearly always just one, which needs no allocation.
struct Attempts<'a, F> {
    first_label: Option<Label>,
    first: Pin<&'a mut Option<F>>,
    more: Vec<(Label, Pin<Box<F>>)>,
    /// See `CallLog::is_race_to_send`.
    is_race_to_send: bool,
}

/// What `Attempts` knows about a running attempt.
struct Label {
    number: VisitNumber,
    progress: Arc<Progress>,
}

impl<'a, T, F: Future<Output = T>> Attempts<'a, F> {
    fn begin(&mut self, label: Label, attempt: F) {
        if self.first.is_none() {
            self.first_label = Some(label);
            self.first.set(Some(attempt));
        } else {
            self.more.push((label, Box::pin(attempt)));
        }
    }

    fn poll(&mut self, context: &mut Context<'_>) -> Poll<Event<T>> {
        let is_race = self.is_race_to_send && self.more.len() + usize::from(self.first.is_some()) > 1;
        if let Some(first) = self.first.as_mut().as_pin_mut() {
            if let Poll::Ready(output) = first.poll(context) {
                self.first.set(None);
                return Poll::Ready(Event::Finished(output));
            }
            if is_race
                && let Some(label) = &self.first_label
                && label.progress.is_sent()
            {
                return Poll::Ready(Event::Sent(label.number));
            }
        } else if self.more.is_empty() {
            return Poll::Ready(Event::AllFailed);
        }
        for (position, (label, attempt)) in self.more.iter_mut().enumerate() {
            if let Poll::Ready(output) = attempt.as_mut().poll(context) {
                self.more.swap_remove(position);
                return Poll::Ready(Event::Finished(output));
            }
            if is_race && label.progress.is_sent() {
                return Poll::Ready(Event::Sent(label.number));
            }
        }
        Poll::Pending
    }

    fn cancel(&mut self, is_cancelled: impl Fn(&Label) -> bool) {
        if self.first_label.as_ref().is_some_and(&is_cancelled) {
            self.first.set(None);
        }
        self.more.retain(|(label, _)| !is_cancelled(label));
    }
}
