//! One gRPC request and its response. As in HTTP/1.1, the point of failure decides whether it may be sent again.

use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;

use super::call::{Call, CallResult};
use super::channel::{Availability, Channel, Sharing};
use super::error::ConnectionError;
use super::request::GrpcRequest;
use super::status::Refusal;
use super::stream::{MAX_SMALL_REQUEST, Stream};
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::{Session, failure, suspend_if_expired, within};
use crate::net::http_errors::timeout;
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::rt::future::boxed_cold;
use crate::rt::{clock, lane};

/// A server that ends this many connections under one request has failed, even if each looked merely stale.
const MAX_STALE_CONNECTIONS: usize = 10;

/// How many connections a request tries in all. Other calls may take a connection's last stream first, which is no
/// fault of the server, so this limit is generous.
const MAX_TRIES: usize = 100;

impl Session<'_> {
    /// Sends a request and reads its single response message.
    pub async fn send_grpc(
        &self,
        request: &GrpcRequest,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<Result<Bytes, Refusal>, Failure> {
        let (started, is_large) = (clock::now(), request.message.len() > MAX_SMALL_REQUEST);
        let failed = |error| failure(error, progress);
        progress.next_request();
        let mut _slot = None;
        if self.pool.is_bounded() {
            _slot = self.slot(&target.origin, target, budget, started).await.map_err(failed)?;
        }
        let (mut tries, mut stale_connections) = (0, 0);
        loop {
            let channel = match self.pool.channels().find(&target.origin, is_large) {
                Some(channel) if is_verified(&channel, target) => channel,
                _ => boxed_cold(|| self.verified_channel(is_large, target, budget, started)).await.map_err(failed)?,
            };
            suspend_if_expired(budget.deadline).await;
            let mut tracked = TrackedCall::start(channel, request, self.max_body, progress);
            if let Some(limit) = budget.header_limit(started)
                && within(Some(limit), tracked.wait(Until::Head)).await.is_err()
            {
                drop(tracked);
                return Err(failed(timeout(target, limit, started, "waiting for the answer")));
            }
            let cause = match tracked.response(request.is_streaming, self.max_body).await {
                Ok(response) => {
                    // Any complete response ends this request. Later failures do not concern it.
                    progress.next_request();
                    return Ok(response);
                }
                Err(cause) => cause,
            };
            if tracked.has_head {
                return Err(Failure::Unknown(self.explain_grpc_error(cause, target, "in the middle of the answer")));
            }
            let availability = tracked.call.channel().availability(is_large, clock::now());
            stale_connections += usize::from(availability == Availability::Retired);
            tries += 1;
            if !tracked.prepare_retry(request, &cause)
                || stale_connections >= MAX_STALE_CONNECTIONS
                || tries >= MAX_TRIES
            {
                return Err(failed(self.explain_grpc_error(cause, target, "before the answer")));
            }
        }
    }

    /// Returns a channel to a server of the target's cluster.
    async fn verified_channel(
        &self,
        is_large_request: bool,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Arc<Channel>, Error> {
        let mut tries = 0;
        loop {
            tries += 1;
            let channel = self.channel(is_large_request, target, budget, started).await?;
            let Some(cluster) = target.cluster.filter(|_| !is_verified(&channel, target)) else { return Ok(channel) };
            let was_used = channel.with_connection(|connection| connection.has_answered());
            let is_retired = || channel.with_connection(|connection| connection.is_retired());
            match self.check_cluster_id_by_grpc(&channel, cluster, target, budget, started).await {
                Ok(()) => return Ok(channel),
                Err(error) if tries >= MAX_TRIES => return Err(error),
                // It was closed while idle, which says nothing about the server.
                Err(_) if was_used && is_retired() => {}
                // The connection had no stream for the query. A failure after sending would have retired it.
                Err(error) if error.status() == Status::Io && !is_retired() => {}
                Err(error) => {
                    channel.retire();
                    return Err(error);
                }
            }
        }
    }

    /// Returns an open channel, or opens one.
    pub async fn channel(
        &self,
        is_large_request: bool,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Arc<Channel>, Error> {
        suspend_if_expired(budget.deadline).await;
        let limit = budget.connect_limit(clock::now(), started);
        let sharing = if lane::shares_sockets() { Sharing::Threads } else { Sharing::Tasks };
        let connect = Box::pin(self.connector.connect_grpc(target, budget.connect_until(limit), sharing));
        let opened = within(limit, self.pool.channels().open(&target.origin, is_large_request, connect)).await;
        self.pool.start_reaper();
        opened.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")))
    }
}

fn is_verified(channel: &Channel, target: &Target) -> bool {
    target.cluster.is_none() || channel.cluster.get() == target.cluster.as_ref()
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Until {
    Head,
    End,
}

/// A call that keeps its attempt's `Progress` up to date, even when it is dropped.
struct TrackedCall<'a> {
    call: Call,
    progress: &'a Progress,
    has_head: bool,
}

impl<'a> TrackedCall<'a> {
    fn start(channel: Arc<Channel>, request: &GrpcRequest, max_size: usize, progress: &'a Progress) -> TrackedCall<'a> {
        progress.start_queued();
        TrackedCall { call: Call::start(channel, request.clone(), max_size), progress, has_head: false }
    }

    fn wait(&mut self, until: Until) -> impl Future<Output = ()> {
        std::future::poll_fn(move |context| {
            let mut received = 0;
            let polled = self.call.poll_until(context, &mut |stream: &Stream| {
                (self.has_head, received) = (stream.has_head, stream.body.len());
                stream.has_head && until == Until::Head
            });
            if self.has_head && polled.is_pending() {
                self.progress.set_received(received);
            }
            polled
        })
    }

    async fn response(&mut self, is_streaming: bool, max_size: usize) -> CallResult {
        if is_streaming {
            self.wait(Until::Head).await;
            return boxed_cold(|| self.call.first_message(max_size)).await;
        }
        self.wait(Until::End).await;
        self.call.take_response()
    }

    /// Returns whether the request goes to the same server again, on another connection. A stale connection says
    /// nothing about the server's health. A request that may have been processed is sent again only if that is harmless.
    fn prepare_retry(mut self, request: &GrpcRequest, cause: &ConnectionError) -> bool {
        if !self.call.may_be_stale(cause) {
            return false;
        }
        if !self.call.close() {
            return true;
        }
        let may_resend = request.effect.may_resend() && !self.progress.was_sent_before();
        let is_resent = may_resend && matches!(cause, ConnectionError::Socket(_));
        if is_resent {
            self.progress.start_resend();
        }
        is_resent
    }
}

impl Drop for TrackedCall<'_> {
    fn drop(&mut self) {
        if !self.call.close() {
            // This copy had no effect, though an earlier one may have had.
            self.progress.next_request();
        }
    }
}
