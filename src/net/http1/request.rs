//! Serializes the head of a request.

use crate::common::error::{Error, Result};
use crate::net::message::{Request, Target};
use crate::net::proxy::Via;

/// The limit of HTTP libraries and proxies. etcd's own limit is lower.
const MAX_TARGET_BYTES: usize = (u16::MAX - 1) as usize;

const USER_AGENT: &str = concat!("\r\nUser-Agent: libetcd_client/", env!("CARGO_PKG_VERSION"));

/// Appends the request's head to `outgoing`. `via` is the forwarding proxy, if any, which needs the absolute URL.
pub fn write_head(outgoing: &mut Vec<u8>, request: &Request, target: &Target, via: Option<&Via>) -> Result<()> {
    if target.path_and_query.len() > MAX_TARGET_BYTES {
        let why = format_args!(
            "gives a request that HTTP cannot carry: its target has {} bytes",
            target.path_and_query.len()
        );
        return Err(Error::invalid_argument("key", why));
    }
    let mut push = |parts: &[&str]| parts.iter().for_each(|part| outgoing.extend_from_slice(part.as_bytes()));
    push(&[request.method.as_str(), " "]);
    if via.is_some() {
        push(&["http://", &target.host_header]);
    }
    push(&[&target.path_and_query, " HTTP/1.1\r\nHost: ", &target.host_header, USER_AGENT]);
    if let Some(content_type) = request.content_type {
        push(&["\r\nContent-Type: ", content_type]);
    }
    if let Some(credentials) = &target.credentials {
        push(&["\r\nAuthorization: ", credentials.basic()]);
    }
    if let Some(credentials) = via.and_then(|via| via.credentials.as_ref()) {
        push(&["\r\nProxy-Authorization: ", credentials.basic()]);
    }
    // Some proxies respond with 411 if the length is missing (RFC 9110, 8.6).
    if !request.body.is_empty() || matches!(request.method, http::Method::PUT | http::Method::POST) {
        push(&["\r\nContent-Length: ", &request.body.len().to_string()]);
    }
    push(&["\r\n\r\n"]);
    Ok(())
}
