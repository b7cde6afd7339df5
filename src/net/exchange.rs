//! One HTTP/1.1 request and its response. The point of failure decides whether the request may be sent again.

use std::sync::Arc;
use std::time::Instant;

use super::body::StreamingResponse;
use super::cluster_check::{Asking, OwnCluster};
use super::cluster_id::ClusterId;
use super::connector;
use super::connector::Connector;
use super::deadline::{Budget, Limit};
use super::http_errors::{head_error, timeout};
use super::http1::ConnectionError;
use super::http1::connection::Connection;
use super::http1::head::Head;
use super::message::{Failure, HttpResponse, Request, Target};
use super::pool::Pool;
use super::progress::Progress;
use super::slots::Slot;
use super::url::Origin;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// The resources and limits that all attempts of a call share.
#[derive(Clone, Copy)]
pub struct Session<'a> {
    pub connector: &'a Connector,
    pub pool: &'a Pool,
    pub own_cluster: &'a dyn OwnCluster,
    pub max_body: usize,
    /// Whether the body of a successful response is an open-ended stream, which should hold only its socket while idle.
    pub long_lived_body: bool,
}

impl Session<'_> {
    /// Sends a request and reads the whole response.
    pub async fn send(
        &self,
        request: &Request,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let streaming = self.send_streaming(request, target, budget, progress).await?;
        self.read_body(streaming, target, progress).await
    }

    /// Sends a request and returns when the head of the response has arrived.
    pub async fn send_streaming(
        &self,
        request: &Request,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<StreamingResponse, Failure> {
        let started = clock::now();
        let via = self.connector.via(&target.origin).map_err(Failure::NotSent)?;
        let peer = via.as_ref().map_or(&target.origin, |via| &via.origin);
        let (mut is_cluster_checked, mut may_check_again) = (false, true);
        loop {
            let connected = self.connection(peer, target, budget, started).await;
            let mut connection = connected.map_err(|error| failure(error, progress))?;
            let expected = self.expected_cluster(target);
            let mut is_verified = expected.is_some_and(|cluster| connection.is_verified_for(cluster, &target.origin));
            // A read at an endpoint of the application does no harm, and its response has the id.
            let is_harmless = target.cluster.is_none() && !request.effect.is_write();
            if let Some(cluster) = expected.filter(|_| !is_verified && !is_harmless && self.needs_cluster_check(target))
            {
                if !is_cluster_checked {
                    // The pool is a stack, so the check takes this connection and then leaves it for the request.
                    if connection.mark_idle() {
                        self.pool.put(peer, connection);
                    }
                    self.check_cluster_id(target, budget).await.map_err(|error| failure(error, progress))?;
                    is_cluster_checked = true;
                    continue;
                }
                connection.set_cluster(cluster, &target.origin);
                is_verified = true;
            }
            let (written, read) = (connection.byte_counts().written(), connection.byte_counts().read());
            progress.start_sending(connection.byte_counts());
            connection.prepare(request, target, via.as_ref()).map_err(|error| failure(error, progress))?;
            let (error, timed_out) = match self.head(&mut connection, target, budget, started).await {
                Ok(head) => {
                    progress.start_reading();
                    if !is_verified
                        && target.is_for_own_cluster
                        && let Some(reported) = ClusterId::from_headers(&head.headers)
                    {
                        if self.learn_cluster_id(target, reported) {
                            connection.set_cluster(reported, &target.origin);
                        } else if is_harmless {
                            let admitted = boxed_cold(|| self.admit(target, Some(reported), Asking::OverHttp)).await;
                            admitted.map_err(Failure::NotSent)?;
                        }
                    }
                    return Ok(StreamingResponse::new(
                        head,
                        connection,
                        via.map(|via| via.origin),
                        self.long_lived_body,
                    ));
                }
                Err(failed) => failed,
            };
            let sent = connection.byte_counts().written() > written;
            let stale = connection.is_reused() && connection.byte_counts().read() == read && !timed_out;
            // A stale pooled connection says nothing about the server's health, so try another one. Once a byte has
            // been written, that is safe only for a request that may be sent twice.
            if stale && (!sent || (request.effect.may_resend() && !progress.was_sent_before())) {
                progress.start_resend();
                // The next connection may lead to another server. One that closes them all would be checked for ever.
                is_cluster_checked = is_cluster_checked && !std::mem::take(&mut may_check_again);
                continue;
            }
            return Err(failure(error, progress));
        }
    }

    /// Reads the response to its end and keeps the connection for the next request.
    pub async fn read_body(
        &self,
        streaming: StreamingResponse,
        target: &Target,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let response = streaming.complete(self.pool, target, self.max_body).await.map_err(Failure::Unknown)?;
        // Any complete response ends this request. Later failures do not concern it.
        progress.next_request();
        Ok(response)
    }

    /// Takes an idle connection or opens a new one. In a bounded pool, waits for a slot first.
    async fn connection(
        &self,
        peer: &Arc<Origin>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Box<Connection>, Error> {
        let began = clock::now();
        let mut slot = None;
        if self.pool.is_bounded() {
            slot = self.slot(peer, target, budget, started).await?;
        }
        suspend_if_expired(budget.deadline).await;
        if let Some(mut connection) = self.pool.take(peer) {
            connection.hold_slot(slot);
            return Ok(connection);
        }
        let limit = budget.connect_limit(began, started);
        let addresses = target.addresses.as_ref().filter(|_| *peer == target.origin);
        let connecting = boxed_cold(|| self.connector.connect(peer, addresses));
        let connected =
            within(limit, connecting).await.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")));
        let mut connection =
            connected.map_err(|error| match *peer == target.origin || error.status() == Status::Timeout {
                true => error,
                false => connector::proxy_error(&error, &target.origin),
            })?;
        suspend_if_expired(budget.deadline).await;
        connection.hold_slot(slot);
        Ok(connection)
    }

    /// Waits for a slot in a bounded pool.
    pub async fn slot(
        &self,
        peer: &Arc<Origin>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Option<Slot>, Error> {
        let waiting = within(budget.connect_limit(clock::now(), started), self.pool.slot(peer)).await;
        waiting.map_err(|limit| timeout(target, limit, started, "waiting for requests before it"))
    }

    /// Sends the prepared request and reads the response head. The flag in the error is true for a timeout.
    async fn head(
        &self,
        connection: &mut Connection,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Head, (Error, bool)> {
        let limit = budget.header_limit(started);
        match within(limit, connection.send(budget.may_resend)).await {
            Ok(sent) => sent.map_err(|cause| (self.explain(&cause, target), false)),
            Err(limit) => Err((timeout(target, limit, started, "waiting for the answer"), true)),
        }
    }

    fn explain(&self, cause: &ConnectionError, target: &Target) -> Error {
        let tls_error = match cause {
            ConnectionError::Socket(error) => self.connector.tls_failure(&target.origin, error),
            ConnectionError::Malformed(_) | ConnectionError::HeadTooLarge | ConnectionError::Http2 => None,
        };
        tls_error.unwrap_or_else(|| head_error(target, cause))
    }
}

/// Classifies an error. If any copy of the request may have been sent, the outcome is unknown, even if the last was
/// not.
pub fn failure(error: Error, progress: &Progress) -> Failure {
    if progress.is_sent() { Failure::Unknown(error) } else { Failure::NotSent(error) }
}

/// Never completes if the deadline has passed, so that an expired call neither connects nor sends. The code that set
/// the deadline then ends the call.
pub async fn suspend_if_expired(deadline: Option<Instant>) {
    if deadline.is_some_and(|deadline| deadline <= clock::now()) {
        std::future::pending().await
    }
}

/// Runs `future` until `limit`. Returns the limit as the error if it expires.
pub async fn within<T>(limit: Option<Limit>, future: impl Future<Output = T>) -> Result<T, Limit> {
    match limit {
        Some(limit) => {
            let left = limit.at.saturating_duration_since(clock::now());
            clock::timeout(left, future).await.map_err(|_| limit)
        }
        None => Ok(future.await),
    }
}
