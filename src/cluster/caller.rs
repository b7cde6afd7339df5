//! `Caller`: the cluster, connections and context that a call needs to send requests, and what ends it from outside. It
//! is the same for blocking and asynchronous calls.

use std::ffi::CStr;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::Poll;
use std::time::Instant;

use super::Cluster;
use super::batch_progress::BatchProgress;
use super::config::Config;
use super::selection::Endpoints;
use super::steps::Tally;
use super::trace::Trace;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::net::exchange::Sender;
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::completion::Completion;
use crate::rt::context::{Closing, Context, within};
use crate::rt::future::boxed_cold;
use crate::types::value::Value;

/// A boxed call, so that the failover code is compiled once instead of into every operation.
pub type Boxed<T> = Pin<Box<dyn Future<Output = Result<T>> + Send>>;

pub type PendingResult = Completion<Result<Value>>;

/// Must be used on the runtime that owns the connections of `pool`.
#[derive(Clone)]
pub struct Caller {
    pub cluster: Arc<Cluster>,
    pub pool: Arc<Pool>,
    /// If None, each request gets the client's request timeout.
    pub context: Option<Context>,
    /// Whether the library repeats this work by itself, and no call of the application depends on one try.
    pub is_background: bool,
    /// Whether this is one try of `Retries`.
    pub is_retried: bool,
    /// False for a call that has waited for the survey by rules of its own.
    pub needs_verdict: bool,
    pub trace: Option<Arc<Trace>>,
    /// Set for the steps of a call that has several.
    pub tally: Option<Arc<Tally>>,
    /// Set for the request of a batch, which is no call itself.
    pub batch_progress: Option<Arc<BatchProgress>>,
}

impl Caller {
    /// For a call of the application.
    pub fn new(cluster: Arc<Cluster>, pool: Arc<Pool>, context: Option<Context>) -> Caller {
        Caller {
            cluster,
            pool,
            context,
            is_background: false,
            is_retried: false,
            needs_verdict: true,
            trace: None,
            tally: None,
            batch_progress: None,
        }
    }

    pub fn config(&self) -> &Config {
        &self.cluster.config
    }

    /// Background work and `Retries` repeat their requests by themselves.
    pub fn waits_for_ready(&self) -> bool {
        self.config().waits_for_ready && !self.is_background && !self.is_retried
    }

    /// The name of the call in the metrics.
    pub fn operation(&self) -> Option<&'static CStr> {
        self.trace.as_ref().map(|trace| trace.operation)
    }

    pub fn traceparent(&self) -> Option<Arc<String>> {
        self.trace.as_ref()?.traceparent()
    }

    pub fn traced_endpoint(&self) -> Option<Arc<str>> {
        self.trace.as_ref()?.endpoint()
    }

    /// The deadline of a call that began at `started`.
    pub fn deadline(&self, started: Instant) -> Option<Instant> {
        match &self.context {
            Some(context) => context.deadline(),
            None => started.checked_add(self.config().request_timeout?),
        }
    }

    /// A background caller whose requests do not wait for a permit: for watches and member checks.
    pub fn unbounded(&self) -> Caller {
        Caller { is_background: true, ..Caller::new(self.cluster.clone(), self.pool.unbounded(), None) }
    }

    /// A background caller whose requests wait for a permit.
    pub fn bounded(&self) -> Caller {
        Caller { is_background: true, ..Caller::new(self.cluster.clone(), self.pool.bounded(), None) }
    }

    pub fn without_verdict(self) -> Caller {
        Caller { needs_verdict: false, ..self }
    }

    /// Sends requests over this caller's connections.
    pub fn sender(&self) -> Sender<'_> {
        Sender {
            connector: &self.cluster.connector,
            pool: &self.pool,
            own_cluster: &self.cluster,
            max_body: self.config().max_body,
            carrier: self.config().v2_transport,
        }
    }

    /// Makes all requests of a call share one request timeout, unless the call already has a context.
    pub fn with_shared_deadline(self) -> Caller {
        let context = self.context.or_else(|| within(None, self.cluster.config.request_timeout));
        Caller { context, ..self }
    }

    /// All endpoints of the client, starting at the pinned one.
    pub fn all_endpoints(&self) -> Destination {
        Destination { endpoints: self.cluster.ring.current(), with_credentials: true }
    }
}

/// The endpoints that a call may use.
#[derive(Debug, Clone)]
pub struct Destination {
    pub endpoints: Arc<Endpoints>,
    /// Whether the client's user name and password may be sent there.
    pub with_credentials: bool,
}

/// Completes when the context is cancelled, the client is closed or the deadline passes.
pub async fn interruption(context: Option<&Context>, closed: &Closing, deadline: Option<Instant>) -> Status {
    let mut cancelled = pin!(async {
        match context {
            Some(context) if context.has_ownership() => boxed_cold(|| context.cancelled_or_lost()).await,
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
