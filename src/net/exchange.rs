//! One HTTP/1.1 request and its response, or the error for its failure. The point of failure decides whether the
//! request may be sent again. The messages for TLS failures are in `tls/advice.rs`.

use std::error::Error as StdError;
use std::io;
use std::sync::Arc;
use std::time::Instant;

use super::body::StreamingResponse;
use super::cluster_check::{Asking, OwnCluster};
use super::cluster_id::ClusterId;
use super::connector;
use super::connector::Connector;
use super::deadline::{Budget, Limit, Reason};
use super::extra_headers::ExtraHeaders;
use super::http1::connection::Connection;
use super::http1::head::Head;
use super::http1::{ConnectionError, MAX_HEAD_BYTES, MAX_HEADERS};
use super::message::{Failure, HttpResponse, Request, Target};
use super::permits::Permit;
use super::pool::Pool;
use super::progress::Progress;
use super::tls::advice;
use super::url::Origin;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// The resources and limits that all attempts of a call share.
#[derive(Clone, Copy)]
pub struct Sender<'a> {
    pub connector: &'a Connector,
    pub pool: &'a Pool,
    pub own_cluster: &'a dyn OwnCluster,
    pub max_body: usize,
    /// Whether the body of a successful response is an open-ended stream, which should hold only its socket while idle.
    pub long_lived_body: bool,
}

impl Sender<'_> {
    /// Like credentials, the application's headers go only to its endpoints, and not wherever a redirect leads.
    pub(super) fn headers_for(&self, target: &Target) -> &ExtraHeaders {
        let headers = &self.connector.headers;
        if headers.is_empty() || self.own_cluster.has_endpoint(&target.origin) { headers } else { ExtraHeaders::NONE }
    }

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
            let expected = self.own_cluster.expected_id(target);
            let mut is_verified = expected.is_some_and(|cluster| connection.is_verified_for(cluster, &target.origin));
            // A read at an endpoint of the application does no harm, and its response has the id.
            let is_harmless = target.cluster.is_none() && !request.effect.is_write();
            if let Some(cluster) =
                expected.filter(|_| !is_verified && !is_harmless && self.own_cluster.needs_check(target))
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
            progress.start_sending(connection.byte_counts(), connection.route());
            connection
                .prepare(request, target, via.as_ref(), self.headers_for(target))
                .map_err(|error| failure(error, progress))?;
            let (error, timed_out) = match self.head(&mut connection, target, budget, started).await {
                // A server says this as it closes an idle connection, and it has crossed the request.
                Ok(head)
                    if head.http_status == 408
                        && connection.is_reused()
                        && request.effect.may_resend()
                        && !progress.was_sent_before() =>
                {
                    progress.start_resend();
                    continue;
                }
                Ok(head) => {
                    progress.start_reading();
                    if !is_verified
                        && target.is_for_own_cluster
                        && let Some(reported) = ClusterId::from_headers(&head.headers)
                    {
                        if self.own_cluster.learn(target, reported) {
                            connection.set_cluster(reported, &target.origin);
                        } else if is_harmless {
                            let admitted = self.own_cluster.admit(target, Some(reported), Asking::OverHttp).await;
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

    /// Takes an idle connection or opens a new one. In a bounded pool, waits for a permit first.
    async fn connection(
        &self,
        peer: &Arc<Origin>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Box<Connection>, Error> {
        let began = clock::now();
        let mut permit = None;
        if self.pool.is_bounded() {
            permit = self.permit(peer, target, budget, started).await?;
        }
        suspend_if_expired(budget.deadline).await;
        if let Some(mut connection) = self.pool.take(peer) {
            connection.hold_permit(permit);
            return Ok(connection);
        }
        let limit = budget.connect_limit(began, started);
        let addresses = target.addresses.as_ref().filter(|_| *peer == target.origin);
        self.pool.count_connect();
        let connecting = boxed_cold(|| self.connector.connect(peer, addresses));
        let connected =
            within(limit, connecting).await.unwrap_or_else(|limit| Err(timeout(target, limit, started, "connecting")));
        let mut connection =
            connected.map_err(|error| match *peer == target.origin || error.status() == Status::Timeout {
                true => error,
                false => connector::proxy_error(&error, &target.origin),
            })?;
        suspend_if_expired(budget.deadline).await;
        connection.hold_permit(permit);
        Ok(connection)
    }

    /// Waits for a permit in a bounded pool.
    pub async fn permit(
        &self,
        peer: &Arc<Origin>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Option<Permit>, Error> {
        let waiting = within(budget.connect_limit(clock::now(), started), self.pool.permit(peer)).await;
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

pub fn timeout(target: &Target, limit: Limit, started: Instant, activity: &str) -> Error {
    let waited = limit.at.saturating_duration_since(started).as_millis();
    let (status, why) = match limit.reason {
        Reason::ConnectTimeout => (Status::Connect, "the connect timeout passed"),
        Reason::HeaderTimeout => (Status::Timeout, "the header timeout passed"),
    };
    let origin = target.origin.to_string();
    Error::new(status, format!("{origin}: {why} after {waited} ms while {activity}")).at(&origin)
}

/// etcd sniffs the protocol in the first 4096 bytes of a plain connection and resets it when the request line is longer.
const SNIFFED_BYTES: usize = 4096;

/// The error for a failure before the response head was complete.
pub fn head_error(target: &Target, cause: &ConnectionError) -> Error {
    match cause {
        ConnectionError::HeadTooLarge => head_too_large(target),
        ConnectionError::Http2 => grpc_only_error(target),
        ConnectionError::Malformed(why) => not_http(target, why),
        ConnectionError::Socket(error) => socket_error(target, error, "before the answer"),
    }
}

/// The error for a failure after the response head.
pub fn body_error(target: &Target, error: &io::Error) -> Error {
    socket_error(target, error, "in the middle of the answer")
}

fn socket_error(target: &Target, error: &io::Error, phase: &str) -> Error {
    let cause = root_cause(error);
    if is_bad_framing(error) { not_http(target, &cause) } else { connection_broke(target, &cause, phase) }
}

fn not_http(target: &Target, cause: &str) -> Error {
    let origin = target.origin.to_string();
    let text = format!("{origin} does not answer in HTTP: {cause}; is it an etcd client port?");
    Error::new(Status::InvalidResponse, text).at(&origin)
}

fn connection_broke(target: &Target, cause: &str, phase: &str) -> Error {
    let origin = target.origin.to_string();
    let mut text = format!("{origin}: the connection broke {phase}: {cause}");
    if target.path_and_query.len() > SNIFFED_BYTES - 16 && !target.origin.scheme.is_encrypted() {
        text.push_str("; etcd resets plain connections whose first request line is longer than 4096 bytes");
    }
    Error::new(Status::Io, text).at(&origin)
}

fn head_too_large(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "the head of the answer of {origin} is larger than {MAX_HEAD_BYTES} bytes or {MAX_HEADERS} headers; \
         is it an etcd client port?"
    );
    Error::new(Status::InvalidResponse, text).at(&origin)
}

/// Whether chunks are malformed, or have oversized extensions or trailers. A socket reports these error kinds only for
/// TLS failures.
fn is_bad_framing(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput)
        && advice::from_io_error(error).is_none()
}

fn root_cause(error: &dyn StdError) -> String {
    let mut cause = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}

/// The error for a port that serves gRPC but not HTTP/1.1.
pub fn grpc_only_error(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "v2 API is not served by {origin}: it speaks gRPC alone; where etcd serves HTTP at all, it is at the URLs of its \
         --listen-client-http-urls"
    );
    Error::new(Status::ApiNotServed, text).at(&origin)
}
