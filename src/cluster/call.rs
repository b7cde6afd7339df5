//! Runs one call under its deadline and context. Handles cancellation, expiry and the closing of the client, and builds
//! the errors for them.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use super::attempt::{Attempt, run_attempts};
use super::call_log::CallLog;
use super::caller::{Caller, interruption};
use super::config::SelectionMode;
use super::failover::{Failover, Limits};
use super::member_check::start_due_checks;
use super::nearest::Race;
use super::policy::Length;
use super::selection::Endpoints;
use super::unavailable::describe_others;
use crate::common::error::{Error, Outcome, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::metrics::CallRecord;
use crate::common::status::Status;
use crate::net::deadline::MAX_SHARE;
use crate::net::message::HttpResponse;
use crate::rt::clock;
use crate::rt::context::{Closing, Context};
use crate::rt::future::{First, boxed_cold, first};

/// A response, with the details that are needed to report an error about it.
#[derive(Debug)]
pub struct Answered<T = HttpResponse> {
    pub response: T,
    pub endpoint: Arc<str>,
    /// The outcome of the call's other attempts.
    pub outcome: Outcome,
    pub errors: Vec<Error>,
}

impl<T> Answered<T> {
    /// Adds the outcome and errors of the other attempts to an error decoded from this response.
    pub fn annotate(self, error: Error) -> Error {
        error.with_outcome(self.outcome).with_list(self.errors)
    }
}

/// Tries `endpoints` in turn until one responds, the call fails or it is interrupted.
pub async fn run<A: Attempt>(
    caller: &Caller,
    attempt: &A,
    endpoints: &Arc<Endpoints>,
) -> Result<Answered<A::Response>> {
    let config = caller.config();
    let context = caller.context.as_ref();
    let started = clock::now();
    let after_verdict;
    let mut endpoints = endpoints;
    if !caller.cluster.membership.has(A::NEED) && caller.needs_verdict && endpoints.are_for_own_cluster() {
        let is_ring = Arc::ptr_eq(endpoints, &caller.cluster.ring.current());
        boxed_cold(|| caller.wait_for_verdict(A::NEED, started)).await?;
        // The application may have replaced the endpoints meanwhile.
        after_verdict = if is_ring { caller.cluster.ring.current() } else { endpoints.clone() };
        endpoints = &after_verdict;
    }
    let deadline = caller.deadline(started);
    let policy = attempt.policy();
    let is_limited = policy.length != Length::Unlimited;
    let limits = Limits {
        deadline,
        header_timeout: if is_limited { config.header_timeout } else { None },
        connect_timeout: config.connect_timeout,
        max_share: if is_limited { Some(MAX_SHARE) } else { None },
        // A call that names a member wants to know about that one now.
        waits_for_ready: caller.waits_for_ready() && Arc::ptr_eq(endpoints, &caller.cluster.ring.current()),
    };
    let mut failover = Failover::new(caller, endpoints.round(), policy.effect, limits);
    let mut interruption = pin!(interruption(context, &caller.cluster.closed, deadline));
    // Checked first, so that a call whose context has already ended sends nothing.
    if let Poll::Ready(status) = poll_once(interruption.as_mut()).await {
        let why = describe_interruption(status, started, context);
        return Err(interruption_error(status, why, &mut failover.call_log));
    }
    faults::here(Site::Call, policy.subject);
    start_due_checks(caller, endpoints);
    let race = if config.selection_mode == SelectionMode::Nearest { Race::start(caller, endpoints) } else { None };
    // Attempts are polled first, so that a ready response wins over a deadline that has just passed.
    let result = first(pin!(run_attempts(attempt, &mut failover)), interruption.as_mut()).await;
    let Failover { call_log, round, .. } = &mut failover;
    let answered_by = if let First::Left(Ok((_, endpoint))) = &result { Some(endpoint) } else { None };
    record(caller, call_log, started, answered_by.is_none());
    if let Some(batch) = &caller.batch_progress {
        let outcome = match &result {
            First::Left(Ok(_)) => policy.effect.outcome_if_unanswered(),
            First::Left(Err(error)) => error.outcome(),
            First::Right(_) => Outcome::NotApplied,
        };
        batch.end_request(call_log, outcome.max(call_log.outcome()));
    }
    if let Some(race) = race {
        let answered_at_first_try = if call_log.attempts() == 1 { answered_by } else { None };
        race.finish(caller, endpoints, answered_at_first_try);
    }
    match result {
        First::Left(Ok((response, endpoint))) => {
            let outcome = call_log.outcome();
            let errors = call_log.take_errors(Status::Timeout, "overtaken by another endpoint");
            Ok(Answered { response, endpoint: endpoint.shared_url().clone(), outcome, errors })
        }
        // An interruption takes precedence over the errors of the attempts.
        First::Left(Err(error)) => match poll_once(interruption.as_mut()).await {
            Poll::Ready(status) => {
                Err(interrupted_after_failure(status, &describe_interruption(status, started, context), error))
            }
            Poll::Pending => Err(error),
        },
        First::Right(status) => {
            if status == Status::Canceled && is_limited {
                call_log.report_cancellation(&caller.cluster);
            }
            if status == Status::DeadlineExceeded && !deadline.is_some_and(clock::detect_stall) {
                call_log.report_silence(&caller.cluster, "the deadline passed", round.left() == 0);
                // The endpoint used up the time of this call; the next call starts elsewhere.
                if let Some((endpoint, _)) = call_log.newest_running() {
                    round.pin_after(endpoint);
                }
            }
            Err(interruption_error(status, describe_interruption(status, started, context), call_log))
        }
    }
}

/// Adds a call to its trace and to the metrics. The request of a batch is no call.
pub(super) fn record(caller: &Caller, call_log: &CallLog, started: Instant, has_failed: bool) {
    let mut attempts = call_log.attempts();
    if attempts > 0 && caller.batch_progress.is_none() {
        let call = CallRecord {
            duration: clock::now().saturating_duration_since(started),
            attempts: attempts.into(),
            failovers: call_log.failovers(),
            has_failed,
        };
        match &caller.tally {
            Some(tally) => attempts = u32::try_from(tally.add(call)).unwrap_or(attempts),
            None => caller.cluster.metrics.record_call(caller.operation(), &call),
        }
    }
    if let Some(trace) = &caller.trace {
        trace.record(attempts, call_log.last_endpoint.as_ref().map(|endpoint| endpoint.shared_url()));
    }
}

/// Records a call that has failed for want of a verdict. Each server in its error counts as an attempt.
pub(super) fn record_unsent(caller: &Caller, started: Instant, error: &Error) {
    if caller.batch_progress.is_some() {
        return;
    }
    let attempts = u32::try_from(error.list().len().max(1)).unwrap_or(u32::MAX);
    let call =
        CallRecord { duration: clock::since(started), attempts: attempts.into(), failovers: 0, has_failed: true };
    match &caller.tally {
        Some(tally) => _ = tally.add(call),
        None => caller.cluster.metrics.record_call(caller.operation(), &call),
    }
    if let Some(trace) = &caller.trace {
        trace.record(attempts, None);
    }
}

/// Waits before a call tries again. If it is interrupted meanwhile, its error also tells of `failure`.
pub async fn pause_after(caller: &Caller, failure: Error, pause: Duration) -> Result<()> {
    let paused = unless_interrupted(caller.context.as_ref(), &caller.cluster.closed, clock::sleep(pause)).await;
    paused.map_err(|interruption| interrupted_after_failure(interruption.status(), interruption.message(), failure))
}

/// Runs a future that is not itself a call, unless the context ends or the client is closed first.
pub async fn unless_interrupted<T>(
    context: Option<&Context>,
    closed: &Closing,
    future: impl Future<Output = T>,
) -> Result<T> {
    let started = clock::now();
    let mut interruption = pin!(interruption(context, closed, context.and_then(Context::deadline)));
    // As in `run`: nothing starts after an interruption, and a ready result wins.
    if let Poll::Ready(status) = poll_once(interruption.as_mut()).await {
        return Err(Error::new(status, describe_interruption(status, started, context)));
    }
    match first(pin!(future), interruption).await {
        First::Left(result) => Ok(result),
        First::Right(status) => Err(Error::new(status, describe_interruption(status, started, context))),
    }
}

async fn poll_once<F: Future>(mut future: Pin<&mut F>) -> Poll<F::Output> {
    std::future::poll_fn(|context| Poll::Ready(future.as_mut().poll(context))).await
}

pub fn describe_interruption(status: Status, started: Instant, context: Option<&Context>) -> String {
    // Includes the time that an asynchronous call waited for admission.
    let began = context.and_then(Context::call_started_at).unwrap_or(started);
    let after = clock::since(began).as_millis();
    match status {
        Status::Canceled => {
            let what = context.map_or("the context", Context::cancelled_subject);
            format!("{what} was cancelled after {after} ms")
        }
        Status::LeaseLost => {
            let cause = context.and_then(Context::loss).map(|loss| format!("{}, so ", loss.cause()));
            format!("{}the session or lock of the context was lost after {after} ms", cause.unwrap_or_default())
        }
        Status::Closed => format!("the client was closed after {after} ms"),
        _ => format!("the deadline passed after {after} ms"),
    }
}

pub(super) fn interruption_error(status: Status, why: String, call_log: &mut CallLog) -> Error {
    let outcome = call_log.outcome();
    let newest = call_log.newest_running().map(|(endpoint, activity)| (endpoint.clone(), activity));
    let status_of_pending = if status == Status::DeadlineExceeded { Status::Timeout } else { status };
    let list = call_log.take_errors(status_of_pending, &why);
    if let Some(failure) = call_log.last_round.take()
        && outcome == Outcome::NotApplied
    {
        return interrupted_after_failure(status, &why, failure);
    }
    let Some((endpoint, activity)) = newest else {
        return Error::new(status, format!("{why}; nothing was sent")).with_outcome(outcome).with_list(list);
    };
    let failed = describe_others(&list, endpoint.url());
    Error::new(status, format!("{why}, while {activity} of {}{failed}", endpoint.url()))
        .at(endpoint.url())
        .with_outcome(outcome)
        .with_list(list)
}

/// Builds the error of a call that both failed and was interrupted. The status is the interruption's; the list and the
/// outcome come from the attempts.
pub(super) fn interrupted_after_failure(status: Status, why: &str, error: Error) -> Error {
    let text = format!("{why}; until then: {}", error.message());
    let list = if error.list().is_empty() { vec![error.clone()] } else { error.list().to_vec() };
    let combined = Error::new(status, text).with_outcome(error.outcome()).with_list(list);
    match error.endpoint() {
        Some(endpoint) => combined.at(endpoint),
        None => combined,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_request_reports_the_time_of_the_whole_call() {
        let context = crate::rt::context::within(None, Some(std::time::Duration::from_millis(20)));
        let (closed, runtime) = (
            Closing::default(),
            tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime"),
        );
        let wait = || runtime.block_on(unless_interrupted(context.as_ref(), &closed, std::future::pending::<()>()));
        wait().expect_err("the first request uses up the time");
        let error = wait().expect_err("no time is left");
        let ms = error.message().split(' ').find_map(|word| word.parse::<u64>().ok());
        assert!(ms >= Some(20), "{error}");
    }
}
