//! Waits for what ends a call from outside: its context, its deadline, or the closing of its client.

use std::pin::pin;
use std::task::Poll;
use std::time::Instant;

use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::closing::Closing;
use crate::rt::context::Context;
use crate::rt::future::boxed_cold;

/// Completes when the context is cancelled, the client is closed or the deadline passes.
pub async fn interruption(context: Option<&Context>, closed: &Closing, deadline: Option<Instant>) -> Status {
    let mut cancelled = pin!(async {
        match context {
            Some(context) if context.has_hold() => boxed_cold(|| context.cancelled_or_lost()).await,
            Some(context) => context.cancelled().await,
            None => std::future::pending().await,
        }
    });
    let mut closed = pin!(closed.closed());
    let mut expired = pin!(async {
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
        if !context.is_some_and(Context::is_for_cleanup) && closed.as_mut().poll(waker).is_ready() {
            return Poll::Ready(Status::Closed);
        }
        // The clock is checked before the timer, which rounds up to the next millisecond.
        if deadline.is_some_and(|deadline| deadline <= clock::now()) {
            return Poll::Ready(Status::DeadlineExceeded);
        }
        expired.as_mut().poll(waker).map(|()| Status::DeadlineExceeded)
    })
    .await
}
