//! Notices that a call has begun at a silent endpoint of which nothing is known yet, as in a new client. It would
//! otherwise wait there for its whole share of the deadline.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use super::call_log::NextAttempt;
use super::caller::Caller;
use super::endpoint::Endpoint;
use super::member_check::{Check, Question, shared_check};
use super::selection::Endpoints;
use crate::common::error::Result;
use crate::net::deadline::MAX_SHARE;
use crate::rt::clock;
use crate::rt::future::{First, first, first_success};

/// The endpoint gets this long for the request, and then as long again for a check, before the others are checked. That
/// head start lets it win on a long link too.
const HEAD_START: Duration = Duration::from_millis(125);

/// The calls that start together share their checks.
const MAX_CHECK_AGE: Duration = Duration::from_secs(1);

/// Completes if another endpoint shows that it runs before that of the attempt does, and the request may still move.
pub async fn until_overtaken(caller: &Caller, attempt: NextAttempt, all: Arc<Endpoints>, is_cheap_to_repeat: bool) {
    let (NextAttempt { endpoint, progress, .. }, all) = (&attempt, all.list());
    let may_move = || match progress.is_sent() {
        true => is_cheap_to_repeat && progress.received() == 0,
        // A handshake is a sign of life, so a slow login or vote does not count.
        false => caller.pool.channels().find_busy(endpoint.origin()).is_none(),
    };
    clock::sleep(HEAD_START).await;
    if may_move() {
        let others = all.iter().filter(|other| other.health().is_healthy() && !other.is_same_endpoint(endpoint));
        let checks: Vec<_> = others.map(|other| check_running(caller, other)).collect();
        let other = async {
            clock::sleep(HEAD_START).await;
            first_success(checks).await
        };
        if matches!(first(pin!(check_running(caller, endpoint)), pin!(other)).await, First::Right(Ok(_))) && may_move()
        {
            return;
        }
    }
    std::future::pending().await
}

async fn check_running(caller: &Caller, endpoint: &Endpoint) -> Result<u64> {
    let is_recent = |check: &Check| check.is_younger_than(MAX_CHECK_AGE);
    shared_check(caller, endpoint, Question::Running, is_recent, MAX_SHARE).await.result
}
