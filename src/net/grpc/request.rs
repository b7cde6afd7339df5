//! A gRPC request and its headers.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, TE, USER_AGENT};
use http::uri::{self, PathAndQuery, Scheme};
use http::{HeaderMap, HeaderName, HeaderValue, Method, Request, Uri, Version};

use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::extra_headers::CurrentHeaders;

/// The newest API that the library speaks. etcd only counts its requests by it.
const API_VERSION: HeaderValue = HeaderValue::from_static("3.7");
const AGENT: HeaderValue = HeaderValue::from_static(concat!("libetcd_client/", env!("CARGO_PKG_VERSION")));
/// The server's timeout must not expire first: its error would leave a write in doubt that the client still waits for.
const TIMEOUT_MARGIN_MS: u128 = 100;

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
    /// Whether the message has a password.
    pub has_password: bool,
    /// Whether the response is a stream of messages.
    pub is_streaming: bool,
    /// Whether the request is a stream too, so that more messages may follow.
    pub stays_open: bool,
    /// Makes a member refuse or end the call when it has no leader.
    pub needs_leader: bool,
    /// Whether many such requests, from all clients, can keep a server too busy to answer a PING.
    pub is_costly: bool,
    /// See `Budget::expects_large_response`.
    pub expects_large_response: bool,
    pub traceparent: Option<Arc<String>>,
    /// How long the call still waits for the response.
    pub time_left: Option<Duration>,
}

/// The server, as the headers of a request name it, and the headers that the application adds for it.
pub struct Authority {
    pub host: uri::Authority,
    pub is_encrypted: bool,
    /// None unless the server is an endpoint of the application.
    pub headers: Option<CurrentHeaders>,
    /// See `Proxies::eavesdropper`.
    pub has_eavesdropper: bool,
}

impl GrpcRequest {
    /// A read with one message each way.
    pub fn read(method: &'static str, message: Bytes, token: Option<HeaderValue>) -> GrpcRequest {
        GrpcRequest {
            method,
            message,
            effect: Effect::Read,
            token,
            has_password: false,
            is_streaming: false,
            stays_open: false,
            needs_leader: false,
            is_costly: false,
            expects_large_response: false,
            traceparent: None,
            time_left: None,
        }
    }

    pub fn head(&self, authority: &Authority) -> Result<Request<()>> {
        self.build_head(authority)
            .map_err(|error| Error::new(Status::InvalidArgument, format!("the request cannot be written: {error}")))
    }

    fn build_head(&self, authority: &Authority) -> http::Result<Request<()>> {
        let extra = authority.headers.as_ref().map(CurrentHeaders::get).unwrap_or_default();
        let mut parts = uri::Parts::default();
        parts.scheme = Some(if authority.is_encrypted { Scheme::HTTPS } else { Scheme::HTTP });
        parts.authority = Some(extra.host().map_or_else(|| Ok(authority.host.clone()), str::parse)?);
        parts.path_and_query = Some(PathAndQuery::from_static(self.method));
        let mut head = Request::new(());
        *head.method_mut() = Method::POST;
        *head.version_mut() = Version::HTTP_2;
        *head.uri_mut() = Uri::from_parts(parts)?;
        let headers = head.headers_mut();
        *headers = HeaderMap::with_capacity(6);
        headers.insert(TE, const { HeaderValue::from_static("trailers") });
        headers.insert(CONTENT_TYPE, const { HeaderValue::from_static("application/grpc") });
        headers.insert(USER_AGENT, AGENT);
        headers.insert(const { HeaderName::from_static("client-api-version") }, API_VERSION);
        if let Some(timeout) = self.time_left.and_then(encode_timeout) {
            headers.insert(const { HeaderName::from_static("grpc-timeout") }, unindexed(timeout.try_into()?));
        }
        if self.needs_leader {
            headers.insert("hasleader", const { HeaderValue::from_static("true") });
        }
        if let Some(traceparent) = &self.traceparent {
            headers.insert("traceparent", unindexed(traceparent.parse()?));
        }
        // Calls are refused before this. But a stream that was open before the client got a secret still checks its member.
        if authority.has_eavesdropper {
            return Ok(head);
        }
        for (name, value) in extra.secret() {
            headers.try_insert(name.parse::<HeaderName>()?, unindexed(value.parse()?))?;
        }
        if let Some(token) = &self.token {
            headers.insert(const { HeaderName::from_static("token") }, unindexed(token.clone()));
        }
        Ok(head)
    }
}

/// Keeps a value out of HTTP/2's table of headers, because it is a secret or differs for each call.
fn unindexed(mut value: HeaderValue) -> HeaderValue {
    value.set_sensitive(true);
    value
}

/// A time of years does not fit, and is as good as none.
fn encode_timeout(time_left: Duration) -> Option<String> {
    /// gRPC allows eight digits.
    const MAX: u128 = 99_999_999;
    let ms = time_left.as_millis() + TIMEOUT_MARGIN_MS;
    match (ms, ms.div_ceil(1000)) {
        (..=MAX, _) => Some(format!("{ms}m")),
        (_, seconds @ ..=MAX) => Some(format!("{seconds}S")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::extra_headers::ExtraHeaders;

    #[test]
    fn an_eavesdropper_gets_neither_a_token_nor_a_header() {
        let mut headers = ExtraHeaders::default();
        headers.set("authorization", "hush").unwrap();
        let request = GrpcRequest::read("/test.Echo/Echo", Bytes::new(), Some(HeaderValue::from_static("hush")));
        for (has_eavesdropper, secrets) in [(false, 2), (true, 0)] {
            let headers = Some(CurrentHeaders::new(headers.clone()));
            let host = uri::Authority::from_static("etcd");
            let head = request.head(&Authority { host, is_encrypted: false, headers, has_eavesdropper }).unwrap();
            let sent = head.headers().values().filter(|value| *value == "hush");
            assert_eq!(sent.map(HeaderValue::is_sensitive).collect::<Vec<_>>(), [true].repeat(secrets));
        }
    }
}
