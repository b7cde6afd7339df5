//! A gRPC request and its headers.

use std::io::{Cursor, Write};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::HeaderValue;

use super::http2::hpack::HeaderEncoder;
use crate::common::error::Effect;
use crate::net::extra_headers::CurrentHeaders;

/// The newest API that the library speaks. etcd only counts its requests by it.
const API_VERSION: &str = "3.7";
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
    /// Whether the method takes a stream, so that more messages may follow.
    pub is_streaming: bool,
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
    pub host: Arc<str>,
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
            needs_leader: false,
            is_costly: false,
            expects_large_response: false,
            traceparent: None,
            time_left: None,
        }
    }

    pub fn encode_headers(&self, authority: &Authority, encoder: &mut HeaderEncoder) {
        encoder.begin_post(authority.is_encrypted);
        let headers = authority.headers.as_ref().map(CurrentHeaders::get).unwrap_or_default();
        encoder.add(":authority", headers.host().unwrap_or(&authority.host));
        encoder.add(":path", self.method);
        encoder.add("te", "trailers");
        encoder.add("content-type", "application/grpc");
        encoder.add("user-agent", concat!("libetcd_client/", env!("CARGO_PKG_VERSION")));
        encoder.add("client-api-version", API_VERSION);
        if let Some(time_left) = self.time_left {
            encode_timeout(time_left, encoder);
        }
        if self.needs_leader {
            encoder.add("hasleader", "true");
        }
        if let Some(traceparent) = &self.traceparent {
            // It differs for each call, so like a secret it stays out of the table of headers.
            encoder.add_secret("traceparent", traceparent.as_bytes());
        }
        // Calls are refused before this. But a stream that was open before the client got a secret still checks its member.
        if authority.has_eavesdropper {
            return;
        }
        headers.secret().for_each(|(name, value)| encoder.add_secret(name, value.as_bytes()));
        if let Some(token) = &self.token {
            encoder.add_secret("token", token.as_bytes());
        }
    }
}

fn encode_timeout(time_left: Duration, encoder: &mut HeaderEncoder) {
    /// gRPC allows eight digits.
    const MAX: u128 = 99_999_999;
    let (ms, mut text) = (time_left.as_millis() + TIMEOUT_MARGIN_MS, Cursor::new([0; 9]));
    let written = if ms <= MAX { write!(text, "{ms}m") } else { write!(text, "{}S", ms.div_ceil(1000)) };
    // A time of years does not fit, and is as good as none. The others would fill the table of headers.
    if let (Ok(()), Some(value)) = (written, text.get_ref().get(..text.position() as usize)) {
        encoder.add_secret("grpc-timeout", value);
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
            let authority = Authority { host: "etcd".into(), is_encrypted: false, headers, has_eavesdropper };
            let mut encoder = HeaderEncoder::default();
            request.encode_headers(&authority, &mut encoder);
            assert_eq!(String::from_utf8_lossy(encoder.block()).matches("hush").count(), secrets);
        }
    }
}
