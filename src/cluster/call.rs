//! One call from its context to its answer: what ends it early, and what it reports then.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::Poll;
use std::time::Instant;

use super::attempt::Attempt;
use super::attempts::run_attempts;
use super::call_log::CallLog;
use super::caller::Caller;
use super::failover::Limits;
use super::recheck::start_due_checks;
use super::ring::{Endpoints, Round};
use crate::common::error::{Effect, Error, Outcome, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::rt::clock;
use crate::rt::closing::Closing;
use crate::rt::context::Context;

/// An answer with what a later error about it has to know.
#[derive(Debug)]
pub struct Answered<T = HttpResponse> {
    pub answer: T,
    pub endpoint: Arc<str>,
    /// What attempts before this one may have done.
    pub outcome: Outcome,
    pub errors: Vec<Error>,
}

impl<T> Answered<T> {
    /// Adds to the error that the answer turned out to be what came before it.
    pub fn explain(self, error: Error) -> Error {
        error.with_outcome(self.outcome).with_list(self.errors)
    }
}

/// Where a call may go.
#[derive(Debug, Clone)]
pub struct Destination {
    pub endpoints: Arc<Endpoints>,
    /// Whether the client's user name and password may be sent there.
    pub with_credentials: bool,
}

/// What a call is about.
pub struct CallInfo<'a> {
    pub effect: Effect,
    /// For the tests of panics.
    pub text: &'a [u8],
}

/// Attempts a call at one of `endpoints` after the other, until one answers or the call's time is over.
pub async fn run<A: Attempt>(
    caller: &Caller,
    attempt: &A,
    subject: CallInfo<'_>,
    endpoints: &Endpoints,
) -> Result<Answered<A::Answer>> {
    let (config, context) = (caller.config(), caller.context.as_ref());
    // A large request has taken its time.
    let started = clock::look();
    let deadline = match context {
        Some(context) => context.deadline(),
        None => config.request_timeout.and_then(|timeout| started.checked_add(timeout)),
    };
    let limits = Limits {
        deadline,
        header_timeout: config.header_timeout,
        connect_timeout: config.connect_timeout,
        may_overtake: true,
    };
    let mut round = endpoints.round();
    let mut history = CallLog::new(subject.effect);
    let mut interruption = pin!(interruption(context, &caller.cluster.closed, deadline));
    // Asked before anything is sent: a call whose context is over sends nothing.
    if let Poll::Ready(status) = poll_once(interruption.as_mut()).await {
        return Err(interrupted(status, why(status, started, context), &round, history, false));
    }
    faults::here(Site::Call, subject.text);
    start_due_checks(caller, endpoints);
    let ended = {
        let mut walking = pin!(run_attempts(attempt, &mut round, &limits, &mut history, &config.log));
        std::future::poll_fn(|waker| {
            // The walk first: an answer that is there counts, even when the deadline has just passed.
            if let Poll::Ready(result) = walking.as_mut().poll(waker) {
                return Poll::Ready(Ok(result));
            }
            interruption.as_mut().poll(waker).map(Err)
        })
        .await
    };
    match ended {
        Ok(Ok((answer, endpoint))) => {
            let outcome = history.outcome();
            let errors = history.take_errors(Status::Timeout, "overtaken by another endpoint");
            Ok(Answered { answer, endpoint: endpoint.shared_url().clone(), outcome, errors })
        }
        // A context error beats everything that was collected.
        Ok(Err(error)) => match poll_once(interruption.as_mut()).await {
            Poll::Ready(status) => Err(overtaken(status, &why(status, started, context), error)),
            Poll::Pending => Err(error),
        },
        Err(status) => {
            let stood_still = deadline.is_some_and(clock::has_stood_still);
            Err(interrupted(status, why(status, started, context), &round, history, !stood_still))
        }
    }
}

/// Runs what is no request of its own, until the context ends or the client is closed.
pub async fn unless_interrupted<T>(
    context: Option<&Context>,
    closed: &Closing,
    future: impl Future<Output = T>,
) -> Result<T> {
    let started = clock::look();
    let mut interruption = pin!(interruption(context, closed, context.and_then(Context::deadline)));
    // As in a call: nothing begins when it is over already, and a result that is there counts.
    if let Poll::Ready(status) = poll_once(interruption.as_mut()).await {
        return Err(Error::new(status, why(status, started, context)));
    }
    let mut future = pin!(future);
    let ended = std::future::poll_fn(|waker| match future.as_mut().poll(waker) {
        Poll::Ready(result) => Poll::Ready(Ok(result)),
        Poll::Pending => interruption.as_mut().poll(waker).map(Err),
    });
    ended.await.map_err(|status| Error::new(status, why(status, started, context)))
}

async fn poll_once<F: Future>(mut future: Pin<&mut F>) -> Poll<F::Output> {
    std::future::poll_fn(|context| Poll::Ready(future.as_mut().poll(context))).await
}

/// Ends when the call has to: cancelled, past its deadline, or the client closed.
async fn interruption(context: Option<&Context>, closed: &Closing, deadline: Option<Instant>) -> Status {
    let mut cancelled = pin!(async {
        match context {
            Some(context) => context.cancelled().await,
            None => std::future::pending().await,
        }
    });
    let mut closed = pin!(closed.closed());
    let mut passed = pin!(async {
        match deadline {
            Some(deadline) => clock::sleep_until(deadline).await,
            None => std::future::pending().await,
        }
    });
    std::future::poll_fn(|waker| {
        if cancelled.as_mut().poll(waker).is_ready() {
            let status = context.map_or(Status::Canceled, Context::status);
            return Poll::Ready(if status == Status::Ok { Status::Canceled } else { status });
        }
        if closed.as_mut().poll(waker).is_ready() {
            return Poll::Ready(Status::Closed);
        }
        // The clock is asked before the timer, which rounds up to the next millisecond.
        if deadline.is_some_and(|deadline| deadline <= clock::now()) {
            return Poll::Ready(Status::DeadlineExceeded);
        }
        passed.as_mut().poll(waker).map(|()| Status::DeadlineExceeded)
    })
    .await
}

fn why(status: Status, started: Instant, context: Option<&Context>) -> String {
    // An asynchronous call has waited for its turn before.
    let began = context.and_then(Context::call_began).unwrap_or(started);
    let after = began.elapsed().as_millis();
    match status {
        Status::Canceled => {
            let what = context.map_or("the context", Context::what_was_cancelled);
            format!("{what} was cancelled after {after} ms")
        }
        Status::Closed => format!("the client was closed after {after} ms"),
        _ => format!("the deadline passed after {after} ms"),
    }
}

/// `blames`: whether a deadline that has passed says something about who was asked.
fn interrupted(status: Status, why: String, round: &Round<'_>, mut history: CallLog<'_>, blames: bool) -> Error {
    let outcome = history.outcome();
    let newest = history.newest_running();
    if status == Status::DeadlineExceeded && blames {
        history.note_the_silent();
        if let Some((endpoint, _)) = &newest {
            // The endpoint used up the time of this call; the next call starts elsewhere.
            round.pin_behind(endpoint);
        }
    }
    let entry = if status == Status::DeadlineExceeded { Status::Timeout } else { status };
    let list = history.take_errors(entry, &why);
    let Some((endpoint, doing)) = newest else {
        return Error::new(status, format!("{why}; nothing was sent")).with_outcome(outcome).with_list(list);
    };
    let failed = match list.len() {
        0 | 1 => String::new(),
        count => format!(" (without success before: {})", count.saturating_sub(1)),
    };
    Error::new(status, format!("{why}, while {doing} of {}{failed}", endpoint.url()))
        .at(endpoint.url())
        .with_outcome(outcome)
        .with_list(list)
}

/// The walk failed and the context is over too: the context's status, the walk's list and outcome.
fn overtaken(status: Status, why: &str, error: Error) -> Error {
    let text = format!("{why}; until then: {}", error.message());
    let list = if error.list().is_empty() { vec![error.clone()] } else { error.list().to_vec() };
    let overtaken = Error::new(status, text).with_outcome(error.outcome()).with_list(list);
    match error.endpoint() {
        Some(endpoint) => overtaken.at(endpoint),
        None => overtaken,
    }
}
