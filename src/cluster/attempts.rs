//! The engine: walks the ring with one call. An endpoint that fails is followed by the next one, where the request may be
//! sent again; one that keeps the call waiting is overtaken: the next one is asked as well, and whoever answers first counts.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use super::attempt::Attempt;
use super::call_log::{CallLog, VisitNumber};
use super::endpoint::Endpoint;
use super::failover::{Alive, AttemptResult, Failover, Limits, NextAttempt, OnResult, OnTimeout};
use super::ring::Round;
use crate::common::error::Result;
use crate::common::log::Log;
use crate::net::deadline::Budget;
use crate::rt::clock;
use crate::rt::clock::Patience;
use crate::rt::future::boxed_cold;

/// Asks endpoint after endpoint until one answers; gives the answer and who gave it.
pub async fn run_attempts<'r, A: Attempt>(
    attempt: &A,
    round: &mut Round<'r>,
    limits: &Limits,
    history: &mut CallLog<'r>,
    log: &Log,
) -> Result<(A::Answer, Arc<Endpoint>)> {
    let ask = |(number, endpoint, progress): NextAttempt<'r>, budget: Budget| async move {
        let result = attempt.run(endpoint, &budget, &progress).await;
        AttemptResult { number, progress, result }
    };
    let first = pin!(None);
    let mut asked = Attempts::new(first);
    let mut alarm: Option<(Instant, Patience)> = None;
    let judge = |number: VisitNumber, endpoint: &'r Arc<Endpoint>, patience: Duration| {
        boxed_cold(move || async move {
            let alive = attempt.is_alive(endpoint, patience).await;
            (number, alive)
        })
    };
    let mut judging: Option<(VisitNumber, _)> = None;
    let mut failover = Failover::new(attempt, round, limits, history, log);
    let mut question = failover.next_attempt();
    loop {
        if let Some(question) = question.take() {
            asked.begin(question.0, ask(question, failover.budget()));
        }
        let at = failover.alarm();
        if alarm.as_ref().map(|(at, _)| *at) != at {
            alarm = at.map(|at| (at, clock::patience(at.saturating_duration_since(clock::now()))));
        }
        let event = std::future::poll_fn(|context| {
            if let Poll::Ready(ended) = asked.poll(context) {
                return Poll::Ready(ended.map_or(Event::AllFailed, Event::Ended));
            }
            if let Some(judged) = poll_if_any(&mut judging, context) {
                return judged.map(Event::Judged);
            }
            match &mut alarm {
                Some((_, alarm)) => Pin::new(alarm).poll(context).map(|()| Event::Alarm),
                None => Poll::Pending,
            }
        });
        match event.await {
            Event::Ended(ended) => {
                // Whoever has answered or failed need not be judged any more.
                judging.take_if(|(judged, _)| *judged == ended.number);
                match failover.on_result(ended)? {
                    OnResult::Answered(answer, endpoint) => return Ok((answer, endpoint.clone())),
                    OnResult::Ask(next) => question = Some(next),
                    OnResult::Wait => {}
                }
            }
            Event::Alarm => match failover.on_timeout() {
                OnTimeout::Ask(next) => question = Some(next),
                OnTimeout::GiveUp(late, next) => {
                    asked.cancel(late);
                    question = next;
                }
                OnTimeout::CheckAlive(number, endpoint, patience) => {
                    judging = Some((number, judge(number, endpoint, patience)));
                }
                OnTimeout::Wait => {}
            },
            Event::Judged((number, alive)) => {
                judging = None;
                if failover.on_alive_check(number, alive)? == Alive::No {
                    asked.cancel(number);
                }
            }
            Event::AllFailed => return Err(failover.all_failed()),
        }
    }
}

fn poll_if_any<F: Future>(
    judging: &mut Option<(VisitNumber, Pin<Box<F>>)>,
    context: &mut Context<'_>,
) -> Option<Poll<F::Output>> {
    judging.as_mut().map(|(_, judge)| judge.as_mut().poll(context))
}

enum Event<T> {
    Ended(AttemptResult<T>),
    Alarm,
    Judged((VisitNumber, Result<()>)),
    AllFailed,
}

/// Nearly always there is one, which needs no allocation.
pub struct Attempts<'a, F> {
    first: (VisitNumber, Pin<&'a mut Option<F>>),
    more: Vec<(VisitNumber, Pin<Box<F>>)>,
}

impl<'a, F: Future> Attempts<'a, F> {
    /// `first` is where the first attempt lives.
    pub fn new(first: Pin<&'a mut Option<F>>) -> Attempts<'a, F> {
        Attempts { first: (VisitNumber::default(), first), more: Vec::new() }
    }

    pub fn begin(&mut self, number: VisitNumber, attempt: F) {
        if self.first.1.is_none() {
            self.first.0 = number;
            self.first.1.set(Some(attempt));
        } else {
            self.more.push((number, Box::pin(attempt)));
        }
    }

    /// The first that ends; None when none is running.
    pub fn poll(&mut self, context: &mut Context<'_>) -> Poll<Option<F::Output>> {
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

    pub fn cancel(&mut self, number: VisitNumber) {
        if self.first.0 == number {
            self.first.1.set(None);
        }
        self.more.retain(|(of, _)| *of != number);
    }
}
