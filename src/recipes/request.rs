//! The single requests of sessions, locks and registrations: their time limit, their failures, and when a read is due
//! again. etcd sends no event for the keys that went or came back when its cluster was restored or rebuilt, so the
//! starts of a watch must tell.

use std::time::Duration;

use crate::cluster::call::Answered;
use crate::cluster::retry::{Retries, TRY_TIMEOUT};
use crate::cluster::unavailable::timeout_as_outage;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::types::value::Value;
use crate::v3::procedure::Procedure;
use crate::v3::watch::commits::MIN_RESTORE_TIME;
use crate::v3::{Api, kv};

/// Gives a request the client's request timeout, however long its call may wait for a lock. A call that waits for its
/// cluster needs all its time, so there only each try of `repeat` has that timeout.
pub async fn with_timeout<T, F: Future<Output = Result<T>>>(api: &Api, send: impl FnOnce(Api) -> F) -> Result<T> {
    let context = api.caller.context.as_ref();
    let left = context.and_then(Context::deadline).map(|deadline| deadline.saturating_duration_since(clock::now()));
    let is_left_to_context = context.is_some() && api.caller.waits_for_ready();
    let timeout = api.config().request_timeout.filter(|_| !is_left_to_context);
    let timeout = timeout.filter(|timeout| left.is_none_or(|left| *timeout < left));
    send(api.with_context(within(context, timeout))).await.map_err(|error| match context {
        // The caller must not take this timeout for the end of its context.
        Some(context) if context.status() == Status::Ok => {
            let outcome = error.outcome();
            timeout_as_outage(error).with_outcome(outcome)
        }
        _ => error,
    })
}

/// Sends a request that is safe to repeat until etcd answers, so that its call outlasts an election.
pub async fn repeat(api: &Api, request: &dyn Procedure) -> Result<Answered<Value>> {
    kv::record_native_call(api);
    let has_own_loop = api.caller.is_background || api.caller.is_retried;
    let mut retries = Retries::for_call().with_timeout(api.config().request_timeout.unwrap_or(TRY_TIMEOUT));
    api.run_with_retries(request, (!has_own_loop).then_some(&mut retries)).await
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
