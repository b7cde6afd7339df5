//! The headers of a request, which are the same for both carriers.

use http::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE, HOST, PROXY_AUTHORIZATION, USER_AGENT};
use http::{HeaderMap, HeaderName, HeaderValue, Method};

use crate::net::extra_headers::ExtraHeaders;
use crate::net::message::{Request, Target};
use crate::net::proxy::Via;

static AGENT: HeaderValue = HeaderValue::from_static(concat!("libetcd_client/", env!("CARGO_PKG_VERSION")));

/// A request with all that its head depends on.
#[derive(Clone, Copy)]
pub struct Outgoing<'a> {
    pub request: &'a Request,
    pub target: &'a Target,
    /// The forwarding proxy, if any.
    pub via: Option<&'a Via>,
    pub extra_headers: &'a ExtraHeaders,
}

impl Outgoing<'_> {
    pub(super) fn headers(&self) -> http::Result<HeaderMap> {
        let Outgoing { request, target, via, extra_headers: extra } = self;
        let mut headers = HeaderMap::new();
        headers.insert(HOST, target.host_header.parse()?);
        headers.insert(USER_AGENT, AGENT.clone());
        if let Some(content_type) = request.content_type {
            headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
        }
        if request.is_uncached {
            headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-cache"));
        }
        for (name, value) in extra.iter().chain(target.traceparent.iter().map(|value| ("traceparent", value.as_str())))
        {
            headers.try_insert(name.parse::<HeaderName>()?, value.parse()?)?;
        }
        if let Some(authorization) = target.authorization() {
            headers.insert(AUTHORIZATION, authorization.parse()?);
        }
        if let Some(credentials) = via.and_then(|via| via.credentials.as_ref()) {
            headers.insert(PROXY_AUTHORIZATION, credentials.authorization().parse()?);
        }
        // hyper states no length for an empty body, and some proxies then respond with 411 (RFC 9110, 8.6).
        if matches!(request.method, Method::PUT | Method::POST) {
            headers.insert(CONTENT_LENGTH, request.body.len().into());
        }
        Ok(headers)
    }
}
