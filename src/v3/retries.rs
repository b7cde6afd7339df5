//! Repeats a request until its call's deadline, for calls that must outlast an election or the death of a member.
//! Failover alone gives up when each endpoint has failed once.

use std::time::{Duration, Instant};

use super::Api;
use super::refusal_code::RefusalCode;
use crate::cluster::call::pause_after;
use crate::cluster::unavailable::{may_be_starting, timeout_as_outage};
use crate::common::backoff::Backoff;
use crate::common::error::{Error, Outcome, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::future::{BoxFuture, boxed_cold};

const PAUSES: Backoff = Backoff::between(Duration::from_millis(10), Duration::from_millis(250));

/// A member that is alive can still lose a request. The time doubles, so that a slow transfer gets through in the end.
const FIRST_TIMEOUT: Duration = Duration::from_secs(10);

/// A call without a deadline begins no further try after this time.
const MAX_WAIT: Duration = Duration::from_secs(60);

/// The tries of one call.
pub struct Retries {
    pauses: Backoff,
    timeout: Duration,
    started: Instant,
    /// Until then, a cluster that accepts no connection fails the call at once, as it fails any other.
    has_met_cluster: bool,
    has_paused: bool,
}

impl Retries {
    pub fn new() -> Retries {
        Retries {
            pauses: PAUSES,
            timeout: FIRST_TIMEOUT,
            started: clock::now(),
            has_met_cluster: false,
            has_paused: false,
        }
    }

    /// Runs `send` until etcd answers. It must be safe to repeat. Also returns whether a write may have been applied by
    /// a try that has failed.
    pub async fn run<'a, T>(
        &mut self,
        api: &Api,
        send: &(dyn Fn(Api) -> BoxFuture<'a, Result<T>> + Sync),
    ) -> Result<(T, Outcome)> {
        let (context, mut outcome) = (api.caller.context.as_ref(), Outcome::NotApplied);
        loop {
            let ends_sooner = context.and_then(Context::deadline).is_some_and(|end| end <= clock::now() + self.timeout);
            let limited = within(context, Some(self.timeout).filter(|_| !ends_sooner));
            let mut error = match send(api.with_context(limited)).await {
                Ok(answer) => {
                    self.has_met_cluster = true;
                    return Ok((answer, outcome));
                }
                Err(error) => error,
            };
            outcome = outcome.max(error.outcome());
            // A refused connection hides the failure of the one that had the write.
            self.has_met_cluster |= outcome != Outcome::NotApplied;
            if error.status() == Status::DeadlineExceeded && context.is_none_or(|whole| whole.status() == Status::Ok) {
                (error, self.timeout) = (timeout_as_outage(error), self.timeout.saturating_mul(2));
            } else if !self.is_outage(&error) {
                return Err(error.with_outcome(outcome));
            }
            self.has_met_cluster = true;
            boxed_cold(|| self.pause(api, error.with_outcome(outcome))).await?;
        }
    }

    /// Waits before the next try. Fails with `error` if there is none.
    pub async fn pause(&mut self, api: &Api, error: Error) -> Result<()> {
        if std::mem::replace(&mut self.has_paused, true) {
            api.cluster().ring.current().record_failed_retry(&error);
        }
        let has_deadline = api.caller.context.as_ref().and_then(Context::deadline).is_some();
        let waits_for_ready = api.caller.waits_for_ready() && may_be_starting(&error);
        while has_deadline || waits_for_ready || clock::since(self.started) < MAX_WAIT {
            pause_after(&api.caller, error.clone(), self.pauses.next_pause()).await?;
            if !api.cluster().ring.current().are_known_down() {
                return Ok(());
            }
        }
        Err(error)
    }

    fn is_outage(&self, error: &Error) -> bool {
        let may_pass = |error: &Error| match error.status() {
            Status::Io | Status::Timeout | Status::HttpStatus | Status::NoLeader => true,
            Status::Connect | Status::Dns | Status::Tls => self.has_met_cluster,
            _ => RefusalCode::TooManyRequests.is_in(error),
        };
        may_pass(error) || (error.status() == Status::Cluster && error.list().iter().any(may_pass))
    }
}
