//! The single requests of sessions, locks and registrations: their time limit, their failures, and when a read is due
//! again. etcd sends no event for the keys that went or came back when its cluster was restored or rebuilt, so the
//! starts of a watch must tell.

use std::time::Duration;

use crate::client::dispatcher::Dispatcher;
use crate::cluster::unavailable::timeout_as_outage;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::watch::continuity::MIN_RESTORE_TIME;

/// Gives a request the client's request timeout, however long its call may wait for a lock. A call that waits for its
/// cluster to start needs all its time.
pub async fn with_timeout<T, F: Future<Output = Result<T>>>(
    dispatcher: &Dispatcher,
    send: impl FnOnce(Dispatcher) -> F,
) -> Result<T> {
    let context = dispatcher.caller.context.as_ref();
    let left = context.and_then(Context::deadline).map(|deadline| deadline.saturating_duration_since(clock::read()));
    let timeout = dispatcher.caller.config().request_timeout.filter(|_| !dispatcher.caller.waits_for_ready());
    let timeout = timeout.filter(|timeout| left.is_none_or(|left| *timeout < left));
    send(dispatcher.with_context(within(context, timeout))).await.map_err(|error| match context {
        // The caller must not take this timeout for the end of its context.
        Some(context) if context.status() == Status::Ok => {
            let outcome = error.outcome();
            timeout_as_outage(error).with_outcome(outcome)
        }
        _ => error,
    })
}

/// Whether the cluster has failed, and not the request.
pub fn is_outage(error: &Error) -> bool {
    match error.status() {
        Status::Api => RefusalCode::TooManyRequests.is_in(error),
        status => {
            status == Status::DeadlineExceeded
                || (Status::Cluster.number()..Status::Api.number()).contains(&status.number())
        }
    }
}

pub struct Reconnects {
    /// Until the first start: the uptime before the request from which the watch continues.
    asked_at: Option<Duration>,
}

impl Reconnects {
    pub fn since(asked_at: Duration) -> Reconnects {
        Reconnects { asked_at: Some(asked_at) }
    }

    /// Call this when etcd has created the watch. Returns whether history may have gone back before.
    pub fn on_created(&mut self) -> bool {
        self.asked_at.take().is_none_or(|asked_at| clock::uptime() >= asked_at + MIN_RESTORE_TIME)
    }
}
