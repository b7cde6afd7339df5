//! One gRPC request and its response. As in HTTP/1.1, the point of failure decides whether it may be sent again.

use std::time::Instant;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, HeaderName, HeaderValue, TE, USER_AGENT};
use http::uri;
use http::uri::{Authority, PathAndQuery, Scheme, Uri};

use super::connection::{Channel, ConnectionError, GrpcResponse};
use super::status::Refusal;
use crate::common::error::{Effect, Error};
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::{Session, failure, within};
use crate::net::http_errors::timeout;
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::rt::future::boxed_cold;

/// A gRPC request, independent of the endpoint.
#[derive(Clone)]
pub struct GrpcRequest {
    /// `/etcdserverpb.KV/Txn`, for example.
    pub method: &'static str,
    /// Encoded, with its prefix.
    pub message: Bytes,
    pub effect: Effect,
    /// The token from a login.
    pub token: Option<HeaderValue>,
    /// Whether the method takes a stream, so that more messages may follow.
    pub is_streaming: bool,
}

impl Session<'_> {
    /// Sends a request and reads its single response message.
    pub async fn send_grpc(
        &self,
        request: &GrpcRequest,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<Result<Bytes, Refusal>, Failure> {
        let (mut response, mut channel) = self.send_grpc_streaming(request, target, budget, progress).await?;
        let result = response.single_message(&mut channel, self.max_body).await;
        let message = result
            .map_err(|cause| Failure::Unknown(self.explain_grpc_error(cause, target, "in the middle of the answer")))?;
        drop(response);
        // Any complete response ends this request. Later failures do not concern it.
        progress.next_request();
        if channel.mark_idle() {
            self.pool.put(&target.origin, channel);
        }
        Ok(message)
    }

    /// Sends a request and returns when the head of the response has arrived.
    async fn send_grpc_streaming(
        &self,
        request: &GrpcRequest,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<(GrpcResponse, Box<Channel>), Failure> {
        let started = Instant::now();
        progress.next_request();
        let mut is_cluster_checked = false;
        loop {
            let opened = self.open_channel(request, target, budget, started).await;
            let mut channel = opened.map_err(|error| failure(error, progress))?;
            if let Some(cluster) = target.cluster.filter(|cluster| channel.cluster != Some(*cluster)) {
                if !is_cluster_checked {
                    let check = boxed_cold(|| self.check_cluster_id_by_grpc(channel, cluster, target, budget, started));
                    check.await.map_err(|error| failure(error, progress))?;
                    is_cluster_checked = true;
                    continue;
                }
                channel.cluster = Some(cluster);
            }
            let byte_counts = channel.byte_counts().clone();
            let written = byte_counts.written();
            progress.start_sending(&byte_counts);
            let head = request_head(request, target).map_err(|error| failure(error, progress))?;
            let sending = channel.send(head, request.message.clone(), request.is_streaming);
            let cause = match within(budget.header_limit(started), sending).await {
                Ok(Ok(response)) => {
                    progress.start_reading();
                    return Ok((response, channel));
                }
                Ok(Err(cause)) => cause,
                Err(limit) => {
                    return Err(failure(timeout(target, limit, started, "waiting for the answer"), progress));
                }
            };
            let may_be_processed = !matches!(cause, ConnectionError::NotTaken(_) | ConnectionError::HttpOnly)
                && byte_counts.written() > written;
            if !may_be_processed {
                // This copy had no effect, though an earlier one may have had.
                progress.next_request();
            }
            // A stale pooled connection says nothing about the server's health, so try another one. A request that may
            // have been processed is sent again only if that is harmless.
            let may_resend = request.effect.may_resend() && !progress.was_sent_before();
            let may_retry = !may_be_processed || (may_resend && matches!(cause, ConnectionError::Socket(_)));
            if !channel.is_reused() || !may_retry {
                return Err(failure(self.explain_grpc_error(cause, target, "before the answer"), progress));
            }
            if may_be_processed {
                progress.start_resend();
            }
        }
    }

    /// Takes an idle channel that is still open, or opens a new one.
    async fn open_channel(
        &self,
        request: &GrpcRequest,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Box<Channel>, Error> {
        loop {
            let mut channel = self.connection::<Channel>(&target.origin, target, budget, started).await?;
            let check = channel.is_open(request.effect.may_resend());
            // If the limit has expired, the wait for the next connection reports it.
            if within(budget.header_limit(started), check).await.unwrap_or(false) {
                return Ok(channel);
            }
        }
    }

    pub fn explain_grpc_error(&self, cause: ConnectionError, target: &Target, phase: &str) -> Error {
        let origin = target.origin.to_string();
        let error = |status: Status, text: String| Error::new(status, text).at(&origin);
        match cause {
            ConnectionError::NotTaken(why) => error(Status::Io, format!("{origin}: {why}")),
            ConnectionError::Socket(cause) => {
                let tls_error = self.connector.tls_failure(&target.origin, &cause);
                tls_error
                    .unwrap_or_else(|| error(Status::Io, format!("{origin}: the connection broke {phase}: {cause}")))
            }
            ConnectionError::Reset(why) => {
                error(Status::Io, format!("{origin}: the server ended the call {phase}: {why}"))
            }
            ConnectionError::HttpOnly => error(
                Status::ApiNotServed,
                format!(
                    "{origin} speaks HTTP and no gRPC, which etcd v3 is: give the endpoints of etcd's --listen-client-urls, \
                     and not those of --listen-client-http-urls"
                ),
            ),
            ConnectionError::Malformed(what) => error(
                Status::InvalidResponse,
                format!("{origin} does not answer in gRPC ({what}); is it an etcd client port?"),
            ),
            ConnectionError::HttpStatus(http_status) => {
                let text = format!("{origin} answered HTTP {http_status} in place of gRPC; is a proxy before etcd?");
                let status = if http_status >= 500 { Status::HttpStatus } else { Status::InvalidResponse };
                error(status, text).with_http_status(http_status)
            }
            ConnectionError::TooLarge => error(
                Status::TooLarge,
                format!("the answer of {} is {}", target.url(), over_limit_message(self.max_body)),
            ),
            ConnectionError::Failed(failed) => failed.at(&origin),
        }
    }
}

pub fn request_head(request: &GrpcRequest, target: &Target) -> Result<http::Request<()>, Error> {
    let mut head = http::Request::new(());
    *head.method_mut() = http::Method::POST;
    *head.uri_mut() = uri(request.method, target)
        .map_err(|error| Error::new(Status::Internal, format!("no request for {}: {error}", request.method)))?;
    let headers = head.headers_mut();
    headers.insert(TE, HeaderValue::from_static("trailers"));
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    headers.insert(USER_AGENT, HeaderValue::from_static(concat!("libetcd_client/", env!("CARGO_PKG_VERSION"))));
    if let Some(token) = &request.token {
        headers.insert(HeaderName::from_static("token"), token.clone());
    }
    Ok(head)
}

/// Builds the URI from parts, to avoid parsing all of it again.
fn uri(method: &'static str, target: &Target) -> Result<Uri, http::Error> {
    let mut parts = uri::Parts::default();
    parts.scheme = Some(if target.origin.scheme.is_encrypted() { Scheme::HTTPS } else { Scheme::HTTP });
    parts.authority = Some(Authority::try_from(&*target.host_header)?);
    parts.path_and_query = Some(PathAndQuery::from_static(method));
    Ok(Uri::from_parts(parts)?)
}
