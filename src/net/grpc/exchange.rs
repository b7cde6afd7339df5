//! One call of gRPC and its answer: where it fails decides whether it may be sent again, as for HTTP/1.1.

use std::time::Instant;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, HeaderName, HeaderValue, TE, USER_AGENT};
use http::uri;
use http::uri::{Authority, PathAndQuery, Scheme, Uri};

use super::connection::{Channel, ConnectionError, GrpcResponse};
use super::status::Refusal;
use crate::common::error::{Effect, Error};
use crate::common::memory::over_the_limit;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::{Session, failure, within};
use crate::net::explain::timeout;
use crate::net::message::{Failure, Target};
use crate::net::progress::Progress;
use crate::rt::future::boxed_cold;

/// What a call sends, whichever endpoint it goes to.
#[derive(Clone)]
pub struct GrpcRequest {
    /// `/etcdserverpb.KV/Txn`, for example.
    pub method: &'static str,
    /// With its prefix.
    pub message: Bytes,
    pub effect: Effect,
    /// What a login has given.
    pub token: Option<HeaderValue>,
    /// Whether more messages may follow, for a method that takes several.
    pub goes_on: bool,
}

impl Session<'_> {
    /// One request, one answer.
    pub async fn send_grpc(
        &self,
        call: &GrpcRequest,
        hop: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<Result<Bytes, Refusal>, Failure> {
        let (mut answer, mut channel) = self.send_grpc_streaming(call, hop, budget, progress).await?;
        let only = answer.only(&mut channel, self.max_body).await;
        let message =
            only.map_err(|broken| Failure::Unknown(self.explain_call(broken, hop, "in the middle of the answer")))?;
        drop(answer);
        // Whatever it says, it ends this request: what follows is no part of it.
        progress.next_request();
        if channel.rest() {
            self.pool.put(&hop.origin, channel);
        }
        Ok(message)
    }

    /// Sends a request and gives the head of its answer.
    async fn send_grpc_streaming(
        &self,
        call: &GrpcRequest,
        hop: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<(GrpcResponse, Box<Channel>), Failure> {
        let started = Instant::now();
        progress.next_request();
        let mut is_looked_at = false;
        loop {
            let opened = self.open_channel(call, hop, budget, started).await;
            let mut channel = opened.map_err(|error| failure(error, progress))?;
            if let Some(cluster) = hop.cluster.filter(|cluster| channel.cluster != Some(*cluster)) {
                if !is_looked_at {
                    let looking = boxed_cold(|| self.check_cluster_id_by_grpc(channel, cluster, hop, budget, started));
                    looking.await.map_err(|error| failure(error, progress))?;
                    is_looked_at = true;
                    continue;
                }
                channel.cluster = Some(cluster);
            }
            let byte_counts = channel.byte_counts().clone();
            let written = byte_counts.written();
            progress.sending(&byte_counts);
            let head = head(call, hop).map_err(|error| failure(error, progress))?;
            let beginning = channel.send(head, call.message.clone(), call.goes_on);
            let broken = match within(budget.header_limit(started), beginning).await {
                Ok(Ok(answer)) => {
                    progress.reading();
                    return Ok((answer, channel));
                }
                Ok(Err(broken)) => broken,
                Err(limit) => {
                    return Err(failure(timeout(hop, limit, started, "waiting for the answer"), progress));
                }
            };
            let was_taken = !matches!(broken, ConnectionError::NotTaken(_) | ConnectionError::HttpAlone)
                && byte_counts.written() > written;
            if !was_taken {
                // This copy has done nothing, whatever became of one before it.
                progress.next_request();
            }
            // A pooled connection that the server had closed says nothing about the server: try a fresh one. What it may
            // have taken goes out again only where that does no harm.
            let may_resend = call.effect.may_resend() && !progress.was_sent_before();
            let may_go_again = !was_taken || (may_resend && matches!(broken, ConnectionError::Socket(_)));
            if !channel.is_reused() || !may_go_again {
                return Err(failure(self.explain_call(broken, hop, "before the answer"), progress));
            }
            if was_taken {
                progress.sending_again();
            }
        }
    }

    /// One that rests and is still open, or a new one.
    async fn open_channel(
        &self,
        call: &GrpcRequest,
        hop: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Box<Channel>, Error> {
        loop {
            let mut channel = self.connection::<Channel>(&hop.origin, hop, budget, started).await?;
            let looking = channel.is_open(call.effect.may_resend());
            // When the time is over, the wait for the next connection says so.
            if within(budget.header_limit(started), looking).await.unwrap_or(false) {
                return Ok(channel);
            }
        }
    }

    pub fn explain_call(&self, broken: ConnectionError, hop: &Target, place: &str) -> Error {
        let origin = hop.origin.to_string();
        let error = |status: Status, text: String| Error::new(status, text).at(&origin);
        match broken {
            ConnectionError::NotTaken(why) => error(Status::Io, format!("{origin}: {why}")),
            ConnectionError::Socket(broken) => {
                let of_tls = self.connector.tls_failure(&hop.origin, &broken);
                of_tls.unwrap_or_else(|| error(Status::Io, format!("{origin}: the connection broke {place}: {broken}")))
            }
            ConnectionError::Reset(why) => {
                error(Status::Io, format!("{origin}: the server ended the call {place}: {why}"))
            }
            ConnectionError::HttpAlone => error(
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
            ConnectionError::TooLarge => {
                error(Status::TooLarge, format!("the answer of {} is {}", hop.url(), over_the_limit(self.max_body)))
            }
            ConnectionError::Failed(failed) => failed.at(&origin),
        }
    }
}

pub fn head(call: &GrpcRequest, hop: &Target) -> Result<http::Request<()>, Error> {
    let mut head = http::Request::new(());
    *head.method_mut() = http::Method::POST;
    *head.uri_mut() = uri(call.method, hop)
        .map_err(|error| Error::new(Status::Internal, format!("no request for {}: {error}", call.method)))?;
    let headers = head.headers_mut();
    headers.insert(TE, HeaderValue::from_static("trailers"));
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    headers.insert(USER_AGENT, HeaderValue::from_static(concat!("libetcd_client/", env!("CARGO_PKG_VERSION"))));
    if let Some(token) = &call.token {
        headers.insert(HeaderName::from_static("token"), token.clone());
    }
    Ok(head)
}

/// Put together, and not parsed as a whole again.
fn uri(method: &'static str, hop: &Target) -> Result<Uri, http::Error> {
    let mut parts = uri::Parts::default();
    parts.scheme = Some(if hop.origin.scheme.is_encrypted() { Scheme::HTTPS } else { Scheme::HTTP });
    parts.authority = Some(Authority::try_from(&*hop.host_header)?);
    parts.path_and_query = Some(PathAndQuery::from_static(method));
    Ok(Uri::from_parts(parts)?)
}
