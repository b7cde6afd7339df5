//! Decodes keys API responses.

use std::borrow::Cow;
use std::fmt;

use http::Method;

use super::parser;
use super::parser::{ParseError, Parsed, UNKNOWN_BYTE};
use crate::cluster::Cluster;
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, MAX_SHOWN, Outcome, Quoted, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::status::Status;
use crate::net::http::headers::{Name, parse_decimal};
use crate::net::message::{HttpResponse, Request};
use crate::types::response::{Response, Span};
use crate::v2::failure;

/// Decodes an event, or the state that a watcher delivers as one. Those may have unknown bytes.
pub fn decode(response: &HttpResponse, endpoint: &str, effect: Effect) -> Result<Response> {
    decode_body(response, endpoint, effect).map(|decoded| decoded.response)
}

struct Decoded {
    response: Response,
    has_unknown_bytes: bool,
}

/// 200 and 201 are success, everything else is a refusal; 5xx never gets here.
fn decode_body(response: &HttpResponse, endpoint: &str, effect: Effect) -> Result<Decoded> {
    faults::here(Site::Decode, &response.body);
    if !matches!(response.http_status, 200 | 201) {
        return Err(failure::refusal(response, endpoint, effect));
    }
    // An unreadable success may or may not come from etcd's store.
    let unknown = effect.outcome_if_unanswered();
    let malformed = |status: Status, why: &dyn fmt::Display| {
        let text =
            format!("{endpoint} answered HTTP {}, but {why}; the endpoint is probably not etcd", response.http_status);
        Error::new(status, text).at(endpoint).with_http_status(response.http_status).with_outcome(unknown)
    };
    let failed = |error: Error| error.at(endpoint).with_http_status(response.http_status).with_outcome(unknown);
    if response.body.is_empty() {
        return Err(malformed(Status::EmptyBody, &"the body is empty"));
    }
    let invalid = |why: &dyn fmt::Display| malformed(Status::InvalidResponse, why);
    if let Some(encoding) = response.headers.get(Name::ContentEncoding) {
        let encoding = String::from_utf8_lossy(encoding);
        return Err(invalid(&format_args!("it is encoded as {encoding:?}, which nobody asked for")));
    }
    let Parsed { builder, has_action, has_unknown_bytes } = match parser::parse(&response.body) {
        Ok(parsed) => parsed,
        Err(ParseError::Failed(error)) => return Err(failed(error)),
        Err(ParseError::Malformed(why)) => {
            let excerpt = failure::excerpt(&response.body);
            return Err(invalid(&format_args!("the body is not the JSON of etcd ({why}): {excerpt}")));
        }
    };
    if !has_action {
        return Err(invalid(&format_args!("the body has no action: {}", failure::excerpt(&response.body))));
    }
    let index = index_of(response).map_err(|header| {
        let error = invalid(&format_args!("its X-Etcd-Index is '{header}'"));
        // The body is etcd's, so the write is in the store.
        if effect.is_write() { error.with_outcome(Outcome::Applied) } else { error }
    })?;
    let cluster_id = response.headers.get(Name::EtcdClusterId).unwrap_or_default();
    let response = builder.finish(index, &without_nul(cluster_id)).map_err(failed)?;
    Ok(Decoded { response, has_unknown_bytes })
}

/// Reads `X-Etcd-Index`: 0 if it is absent or empty. Fails with the header's text if it is not a number.
pub fn index_of(response: &HttpResponse) -> Result<u64, String> {
    let Some(header) = response.headers.get(Name::EtcdIndex) else { return Ok(0) };
    if header.is_empty() {
        return Ok(0);
    }
    parse_decimal(header).ok_or_else(|| String::from_utf8_lossy(header).into_owned())
}

fn without_nul(bytes: &[u8]) -> Cow<'_, [u8]> {
    match bytes.contains(&0) {
        true => bytes.iter().copied().filter(|byte| *byte != 0).collect(),
        false => bytes.into(),
    }
}

/// Decodes the result of a keys call.
pub fn decode_call(answered: Answered, effect: Effect) -> Result<Response> {
    match decode_body(&answered.response, &answered.endpoint, effect) {
        // A write has happened, and is the way to repair such a key.
        Ok(decoded) if decoded.has_unknown_bytes && !effect.is_write() => {
            let error = not_text(&decoded.response).at(&answered.endpoint);
            Err(answered.annotate(error))
        }
        // Only a plain set is retried when it may already have been applied.
        Ok(decoded) => Ok(decoded.response.with_resent(answered.outcome != Outcome::NotApplied)),
        Err(error) => Err(answered.annotate(error)),
    }
}

/// The error of a get whose response has unknown bytes.
#[cold]
fn not_text(response: &Response) -> Error {
    let is_damaged = |text: Span| response.text(text).contains(&UNKNOWN_BYTE);
    let nodes = response.node().into_iter().chain(response.nodes());
    let mut damaged = nodes.filter(|node| is_damaged(node.key) || is_damaged(node.value));
    let mut shown = Vec::new();
    for node in damaged.by_ref().take(MAX_SHOWN) {
        let part = if is_damaged(node.key) { "the name" } else { "the value of" };
        shown.push(format!("{part} {}", Quoted(response.text(node.key))));
    }
    let others = match damaged.count() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    let text = format!(
        "etcd's v2 API cannot return bytes that are not UTF-8, which are in {}{others}. Set such a value again as UTF-8, or \
         delete its key. Delete such a name with its directory, or with the client that has written it",
        shown.join(", ")
    );
    Error::new(Status::Unsupported, text)
}

/// The HTTP status with which etcd denies a permission.
pub const DENIED: u16 = 401;

/// The error for that status. It names the key, which the response does not have.
#[cold]
pub fn denial(cluster: &Cluster, request: &Request, answered: Answered) -> Error {
    let verb = match request.method {
        Method::GET => "get",
        Method::PUT => "set",
        Method::POST => "create a key in",
        _ => "delete",
    };
    let path = request.path.strip_prefix(cluster.config.keys.prefix.as_str()).unwrap_or(&request.path);
    let error = failure::refusal(&answered.response, &answered.endpoint, request.effect);
    answered.annotate(cluster.explain_denial(error, &|| format!("{verb} {}", Quoted(path.as_bytes()))))
}

#[cfg(test)]
#[path = "response_tests.rs"]
mod tests;
