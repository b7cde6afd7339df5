//! Drives the attempts of one call. After a failure it tries the next endpoint, if the request may be resent. If an
//! endpoint is slow it hedges: it also tries the next one, and the first response wins. `failover.rs` makes the
//! decisions; this file polls the futures and the timer.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use super::attempt::Attempt;
use super::call_log::{CallLog, VisitNumber};
use super::early_attempt::EarlyAttempt;
use super::endpoint::Endpoint;
use super::failover::{Alive, AttemptResult, Failover, Limits, NextAttempt, OnResult, OnTimeout};
use super::ring::Round;
use crate::common::error::Result;
use crate::common::log::Log;
use crate::net::deadline::Budget;
use crate::rt::clock;
use crate::rt::clock::Timeout;
use crate::rt::future::boxed_cold;

/// Tries endpoints until one responds. Returns the response and that endpoint.
pub async fn run_attempts<'r, A: Attempt>(
    attempt: &A,
    early: Option<&EarlyAttempt>,
    round: &mut Round<'r>,
    limits: &Limits,
    call_log: &mut CallLog<'r>,
    log: &Log,
) -> Result<(A::Response, Arc<Endpoint>)> {
    let run_attempt = |(number, endpoint, progress): NextAttempt<'r>, budget: Budget| async move {
        let result = attempt.run(endpoint, &budget, &progress).await;
        AttemptResult { number, progress, result }
    };
    let first = pin!(None);
    let mut attempts = Attempts::new(first);
    let mut alarm: Option<(Instant, Timeout)> = None;
    let check_alive = |number: VisitNumber, endpoint: &'r Arc<Endpoint>, timeout: Duration| {
        boxed_cold(move || async move {
            let alive = attempt.is_alive(endpoint, timeout).await;
            (number, alive)
        })
    };
    let mut alive_check: Option<(VisitNumber, _)> = None;
    let mut failover = Failover::new(attempt, round, limits, call_log, log);
    let mut next_attempt = match early {
        Some(early) => failover.adopt(early),
        None => failover.next_attempt(),
    };
    loop {
        if let Some(next_attempt) = next_attempt.take() {
            attempts.begin(next_attempt.0, run_attempt(next_attempt, failover.budget()));
        }
        let at = failover.alarm();
        if alarm.as_ref().map(|(at, _)| *at) != at {
            alarm = at.map(|at| (at, clock::start_timeout(at.saturating_duration_since(clock::now()))));
        }
        let event = std::future::poll_fn(|context| {
            if let Poll::Ready(finished) = attempts.poll(context) {
                return Poll::Ready(finished.map_or(Event::AllFailed, Event::Finished));
            }
            if let Some(checked) = poll_if_any(&mut alive_check, context) {
                return checked.map(Event::AliveChecked);
            }
            match &mut alarm {
                Some((_, alarm)) => Pin::new(alarm).poll(context).map(|()| Event::Alarm),
                None => Poll::Pending,
            }
        });
        match event.await {
            Event::Finished(finished) => {
                // An endpoint that has responded or failed needs no liveness check.
                alive_check.take_if(|(checked, _)| *checked == finished.number);
                match failover.on_result(finished)? {
                    OnResult::Answered(response, endpoint) => return Ok((response, endpoint.clone())),
                    OnResult::Start(next) => next_attempt = Some(next),
                    OnResult::Wait => {}
                }
            }
            Event::Alarm => match failover.on_timeout() {
                OnTimeout::Start(next) => next_attempt = Some(next),
                OnTimeout::GiveUp(late, next) => {
                    attempts.cancel(late);
                    next_attempt = next;
                }
                OnTimeout::CheckAlive(number, endpoint, timeout) => {
                    alive_check = Some((number, check_alive(number, endpoint, timeout)));
                }
                OnTimeout::Wait => {}
            },
            Event::AliveChecked((number, alive)) => {
                alive_check = None;
                if failover.on_alive_check(number, alive)? == Alive::No {
                    attempts.cancel(number);
                }
            }
            Event::AllFailed => return Err(failover.all_failed()),
        }
    }
}

fn poll_if_any<F: Future>(
    alive_check: &mut Option<(VisitNumber, Pin<Box<F>>)>,
    context: &mut Context<'_>,
) -> Option<Poll<F::Output>> {
    alive_check.as_mut().map(|(_, check_alive)| check_alive.as_mut().poll(context))
}

enum Event<T> {
    Finished(AttemptResult<T>),
    Alarm,
    AliveChecked((VisitNumber, Result<()>)),
    AllFailed,
}

/// The running attempts. There is nearly always just one, which needs no allocation.
struct Attempts<'a, F> {
    first: (VisitNumber, Pin<&'a mut Option<F>>),
    more: Vec<(VisitNumber, Pin<Box<F>>)>,
}

impl<'a, F: Future> Attempts<'a, F> {
    /// `first` is the storage for the first attempt.
    fn new(first: Pin<&'a mut Option<F>>) -> Attempts<'a, F> {
        Attempts { first: (VisitNumber::default(), first), more: Vec::new() }
    }

    fn begin(&mut self, number: VisitNumber, attempt: F) {
        if self.first.1.is_none() {
            self.first.0 = number;
            self.first.1.set(Some(attempt));
        } else {
            self.more.push((number, Box::pin(attempt)));
        }
    }

    /// Returns the result of the first attempt to finish, or None if none is running.
    fn poll(&mut self, context: &mut Context<'_>) -> Poll<Option<F::Output>> {
        if let Some(first) = self.first.1.as_mut().as_pin_mut() {
            if let Poll::Ready(output) = first.poll(context) {
                self.first.1.set(None);
                return Poll::Ready(Some(output));
            }
        } else if self.more.is_empty() {
            return Poll::Ready(None);
        }
        for position in 0..self.more.len() {
            if let Some((_, attempt)) = self.more.get_mut(position)
                && let Poll::Ready(output) = attempt.as_mut().poll(context)
            {
                self.more.swap_remove(position);
                return Poll::Ready(Some(output));
            }
        }
        Poll::Pending
    }

    fn cancel(&mut self, number: VisitNumber) {
        if self.first.0 == number {
            self.first.1.set(None);
        }
        self.more.retain(|(visit, _)| *visit != number);
    }
}
