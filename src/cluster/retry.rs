//! The one rule for trying again: what an error says about another try, and the loop.
//!
//! A call ends when each endpoint has failed, unless it waits for its cluster, for which it takes its pauses from here.
//! Recipes and receipts go further: `Retries::run` makes a call again if that is safe. Loops with a schedule of their
//! own, such as those that keep a stream open, take only `Cause` and the pauses of `common/backoff.rs`.

use std::time::{Duration, Instant};

use super::call::pause_after;
use super::caller::Caller;
use super::unavailable::timeout_as_outage;
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::{Error, Finding, Outcome, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::future::{BoxFuture, boxed_cold};

/// The API code of etcd's "too many requests".
pub const TOO_MANY_REQUESTS: i32 = 1023;

/// Why a request has failed. The earlier a cause stands here, the sooner it passes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// A server was reached, but it broke off, stayed silent, is overloaded or has no leader.
    Unavailable,
    /// No server was reached.
    Unreachable,
    /// What answers has the wrong certificate, belongs to another cluster, or is not etcd.
    Misconfigured,
    /// What answers lacks the API.
    Unserved,
    /// etcd or the library has decided about the request itself.
    Refused,
    /// The context has ended, or the client was closed.
    Interrupted,
}

impl Cause {
    /// Of several endpoints, the one that gives most hope counts.
    pub fn of(error: &Error) -> Cause {
        use Status::*;
        match error.status() {
            Cluster => error.list().iter().map(Cause::of).fold(Cause::Misconfigured, Cause::min),
            Io | Timeout | HttpStatus | NoLeader => Cause::Unavailable,
            Api if error.server().is_some_and(|server| server.code == TOO_MANY_REQUESTS) => Cause::Unavailable,
            Connect | Dns => Cause::Unreachable,
            Tls if error.finding() == Some(Finding::TlsHangup) => Cause::Unreachable,
            Tls | InvalidResponse | EmptyBody | TooManyRedirects | BadRedirect | NoEndpoints | NoLeaderEndpoint => {
                Cause::Misconfigured
            }
            ApiNotServed => Cause::Unserved,
            Api | Auth | Members | TooLarge | Condition | Locked => Cause::Refused,
            Ok | InvalidArgument | WouldDeadlock | Forked | Busy | AlreadyTaken | NotReady | Unsupported => {
                Cause::Refused
            }
            NoMemory | Panic | Internal => Cause::Refused,
            Canceled | DeadlineExceeded | LeaseLost | Closed => Cause::Interrupted,
        }
    }
}

/// Whether the endpoints have failed, and not the request.
pub fn is_outage(error: &Error) -> bool {
    Cause::of(error) < Cause::Refused
}

/// Whether it can pass although nobody changes a setting, a permission or the request.
pub fn is_transient(error: &Error) -> bool {
    Cause::of(error) <= Cause::Unreachable || error.status() == Status::NoMemory
}

/// Whether the application's wait for a mirror or a registration ends with it, although they keep trying.
pub fn ends_waits(error: &Error) -> bool {
    error.status() == Status::Api || matches!(Cause::of(error), Cause::Misconfigured | Cause::Unserved | Cause::Refused)
}

/// Whether a client with `wait_for_ready` waits: no endpoint has taken the request, and one of them may yet come up.
pub fn may_be_starting(error: &Error) -> bool {
    error.status() == Status::Cluster
        && error.outcome() == Outcome::NotApplied
        && Cause::of(error) <= Cause::Unreachable
}

/// The time of one try for a client without a request timeout. A member that is alive can still lose a request.
pub const TRY_TIMEOUT: Duration = Duration::from_secs(10);
/// A call without a deadline begins no further try after this time.
const MAX_RETRY_TIME: Duration = Duration::from_secs(60);

/// The tries of one call, or of one step of background work.
pub struct Retries {
    pauses: Backoff,
    /// The last of the causes after which it tries again.
    outlasts: Cause,
    /// Of the next try. None if the try limits itself.
    timeout: Option<Duration>,
    /// None if it goes on until it is interrupted.
    gives_up_at: Option<Instant>,
    has_paused: bool,
}

impl Retries {
    /// For a call that outlasts an election or the death of a member. Until it has met the cluster, it fails at once if
    /// no endpoint accepts a connection, as any other call does.
    pub fn for_call() -> Retries {
        let gives_up_at = Some(clock::now() + MAX_RETRY_TIME);
        Retries {
            pauses: pauses::CALL,
            outlasts: Cause::Unavailable,
            timeout: Some(TRY_TIMEOUT),
            gives_up_at,
            has_paused: false,
        }
    }

    /// For work that goes on through any outage, such as the wait for a lock.
    pub fn until_answered() -> Retries {
        Retries {
            pauses: pauses::WAITER,
            outlasts: Cause::Unserved,
            timeout: None,
            gives_up_at: None,
            ..Retries::for_call()
        }
    }

    /// Also tries again after refusals, which a new password or permission can end.
    pub fn until_done() -> Retries {
        Retries { outlasts: Cause::Refused, ..Retries::until_answered() }
    }

    /// Sets the time of the first try.
    pub fn with_timeout(self, timeout: Duration) -> Retries {
        Retries { timeout: Some(timeout), ..self }
    }

    /// Runs `send` until etcd answers. It must be safe to repeat. Also returns whether a write may have been applied by
    /// a try that has failed.
    pub async fn run<'a, T>(
        &mut self,
        caller: &Caller,
        send: &(dyn Fn(Caller) -> BoxFuture<'a, Result<T>> + Sync),
    ) -> Result<(T, Outcome)> {
        let (context, mut outcome) = (caller.context.as_ref(), Outcome::NotApplied);
        loop {
            let left = context.and_then(Context::deadline).map(|end| end.saturating_duration_since(clock::now()));
            let limited = within(context, self.timeout.filter(|timeout| left.is_none_or(|left| *timeout < left)));
            let mut error = match send(Caller { context: limited, is_retried: true, ..caller.clone() }).await {
                Ok(answer) => {
                    self.expect_cluster();
                    return Ok((answer, outcome));
                }
                Err(error) => error,
            };
            outcome = outcome.max(error.outcome());
            // A refused connection hides the failure of the one that had the write.
            if outcome != Outcome::NotApplied || caller.waits_for_ready() {
                self.expect_cluster();
            }
            if error.status() == Status::DeadlineExceeded && context.is_none_or(|whole| whole.status() == Status::Ok) {
                // The time doubles, so that a slow transfer or a slow disk gets through in the end.
                (error, self.timeout) =
                    (timeout_as_outage(error), self.timeout.map(|timeout| timeout.saturating_mul(2)));
            } else if Cause::of(&error) > self.outlasts {
                return Err(error.with_outcome(outcome));
            }
            self.expect_cluster();
            boxed_cold(|| self.pause(caller, error.with_outcome(outcome))).await?;
        }
    }

    fn expect_cluster(&mut self) {
        self.outlasts = self.outlasts.max(Cause::Unreachable);
    }

    /// Waits before the next try, and longer while other calls find the cluster down. Fails with `error` if there is no
    /// next try.
    pub async fn pause(&mut self, caller: &Caller, error: Error) -> Result<()> {
        let ring = &caller.cluster.ring;
        if std::mem::replace(&mut self.has_paused, true) {
            ring.current().outage.on_failed_retry(&error);
        }
        let has_deadline = caller.context.as_ref().and_then(Context::deadline).is_some();
        let waits_for_ready = caller.waits_for_ready() && may_be_starting(&error);
        while has_deadline || waits_for_ready || self.gives_up_at.is_none_or(|at| clock::now() < at) {
            pause_after(caller, error.clone(), self.pauses.next_pause()).await?;
            if !ring.current().outage.was_just_seen() {
                return Ok(());
            }
        }
        Err(error)
    }
}
