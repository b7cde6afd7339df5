//! One request and its answer over one connection: where it fails decides whether it may be sent again.

use std::sync::Arc;
use std::time::Instant;

use super::body::StreamingResponse;
use super::connector;
use super::connector::Connector;
use super::deadline::{Budget, Limit};
use super::explain::{broken_head, timeout};
use super::http1::ConnectionError;
use super::http1::connection::Connection;
use super::http1::head::Head;
use super::message::{Failure, HttpResponse, Request, Target};
use super::pool::Pool;
use super::pooled::Pooled;
use super::progress::Progress;
use super::url::Origin;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// What an exchange works with, the same for every attempt of a call.
#[derive(Clone, Copy)]
pub struct Session<'a> {
    pub connector: &'a Connector,
    pub pool: &'a Pool,
    pub max_body: usize,
    /// Whether the body of a successful answer lasts, so that no more than the socket should be kept for it.
    pub body_lasts: bool,
}

impl Session<'_> {
    /// One request, one answer.
    pub async fn send(
        &self,
        request: &Request,
        hop: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let open = self.send_streaming(request, hop, budget, progress).await?;
        self.read_body(open, hop, progress).await
    }

    /// Sends the request and gives the head of its answer.
    pub async fn send_streaming(
        &self,
        request: &Request,
        hop: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<StreamingResponse, Failure> {
        let started = clock::now();
        let via = self.connector.via(&hop.origin).map_err(Failure::NotSent)?;
        let reached = via.as_ref().map_or(&hop.origin, |via| &via.origin);
        let mut is_looked_at = false;
        loop {
            let connected = self.connection(reached, hop, budget, started).await;
            let mut connection: Box<Connection> = connected.map_err(|error| failure(error, progress))?;
            if let Some(cluster) = hop.cluster.filter(|cluster| !connection.is_known_of(*cluster, &hop.origin)) {
                if !is_looked_at {
                    // The question takes the connection that has rested least, and leaves it to the request.
                    if connection.rest() {
                        self.pool.put(reached, connection);
                    }
                    self.check_cluster_id(cluster, hop, budget).await.map_err(|error| failure(error, progress))?;
                    is_looked_at = true;
                    continue;
                }
                connection.belongs_to(cluster, &hop.origin);
            }
            let (written, read) = (connection.byte_counts().written(), connection.byte_counts().read());
            progress.sending(connection.byte_counts());
            connection.prepare(request, hop, via.as_ref()).map_err(|error| failure(error, progress))?;
            let (error, timed_out) = match self.head(&mut connection, hop, budget, started).await {
                Ok(head) => {
                    progress.reading();
                    return Ok(StreamingResponse::new(head, connection, via.map(|via| via.origin), self.body_lasts));
                }
                Err(failed) => failed,
            };
            let sent = connection.byte_counts().written() > written;
            let stale = connection.is_reused() && connection.byte_counts().read() == read && !timed_out;
            // A pooled connection that the server had closed says nothing about the server: try a fresh one.
            // Once a byte went out, that is only safe for what may be sent twice.
            if stale && (!sent || (request.effect.may_resend() && !progress.was_sent_before())) {
                progress.sending_again();
                continue;
            }
            return Err(failure(error, progress));
        }
    }

    /// Reads the answer to its end and keeps the connection for the next request.
    pub async fn read_body(
        &self,
        open: StreamingResponse,
        hop: &Target,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let answer = open.complete(self.pool, hop, self.max_body).await.map_err(Failure::Unknown)?;
        // Whatever it says, it ends this request: what follows is no part of it.
        progress.next_request();
        Ok(answer)
    }

    /// One that rests, or a new one.
    pub async fn connection<C: Pooled>(
        &self,
        reached: &Arc<Origin>,
        hop: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Box<C>, Error> {
        let began = clock::now();
        let limit = || budget.connect_limit(began, started);
        let mut place = None;
        if self.pool.is_bounded() {
            let waiting = within(limit(), self.pool.slot(reached)).await;
            place = waiting.map_err(|limit| timeout(hop, limit, started, "waiting for requests before it"))?;
        }
        in_time(budget.deadline).await;
        if let Some(mut connection) = self.pool.take::<C>(reached) {
            connection.hold(place);
            return Ok(connection);
        }
        let limit = limit();
        let until = [limit.map(|limit| limit.at), budget.share, budget.deadline].into_iter().flatten().min();
        let connecting = boxed_cold(|| C::connect(self.connector, reached, until));
        let connected =
            within(limit, connecting).await.unwrap_or_else(|limit| Err(timeout(hop, limit, started, "connecting")));
        let mut connection =
            connected.map_err(|error| match *reached == hop.origin || error.status() == Status::Timeout {
                true => error,
                false => connector::behind_a_proxy(&error, &hop.origin),
            })?;
        in_time(budget.deadline).await;
        connection.hold(place);
        Ok(connection)
    }

    /// On failure also whether it was for time.
    async fn head(
        &self,
        connection: &mut Connection,
        hop: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Head, (Error, bool)> {
        let limit = budget.header_limit(started);
        match within(limit, connection.send(budget.may_resend)).await {
            Ok(sent) => sent.map_err(|broken| (self.explain(&broken, hop), false)),
            Err(limit) => Err((timeout(hop, limit, started, "waiting for the answer"), true)),
        }
    }

    fn explain(&self, broken: &ConnectionError, hop: &Target) -> Error {
        let of_tls = match broken {
            ConnectionError::Socket(error) => self.connector.tls_failure(&hop.origin, error),
            ConnectionError::Malformed(_) | ConnectionError::EndlessHead | ConnectionError::Http2 => None,
        };
        of_tls.unwrap_or_else(|| broken_head(hop, broken))
    }
}

/// What may have gone out once cannot be taken back by a second try that did not.
pub fn failure(error: Error, progress: &Progress) -> Failure {
    if progress.is_sent() { Failure::Unknown(error) } else { Failure::NotSent(error) }
}

/// A call whose time is over connects to nobody, and sends nothing: it waits for its end, which whoever set the deadline notices
/// next.
async fn in_time(deadline: Option<Instant>) {
    if deadline.is_some_and(|deadline| deadline <= clock::now()) {
        std::future::pending().await
    }
}

/// Runs `future` until `limit`; gives the limit back when it passes.
pub async fn within<T>(limit: Option<Limit>, future: impl Future<Output = T>) -> Result<T, Limit> {
    match limit {
        Some(limit) => {
            let left = limit.at.saturating_duration_since(clock::now());
            clock::timeout(left, future).await.map_err(|_| limit)
        }
        None => Ok(future.await),
    }
}
