//! Decodes keys API responses.

use std::borrow::Cow;
use std::fmt;

use http::Method;

use super::parser;
use super::parser::ParseError;
use crate::cluster::Cluster;
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Outcome, Quoted, Result};
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::status::Status;
use crate::net::http::headers::{Name, parse_decimal};
use crate::net::message::{HttpResponse, Request};
use crate::types::response::Response;
use crate::v2::failure;

/// 200 and 201 are success, everything else is a refusal; 5xx never gets here.
pub fn decode(response: &HttpResponse, endpoint: &str, effect: Effect) -> Result<Response> {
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
    let (builder, has_action) = match parser::parse(&response.body) {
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
    builder.finish(index, &without_nul(cluster_id)).map_err(failed)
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
    match decode(&answered.response, &answered.endpoint, effect) {
        // Only a plain set is retried when it may already have been applied.
        Ok(response) => Ok(response.with_resent(answered.outcome != Outcome::NotApplied)),
        Err(error) => Err(answered.annotate(error)),
    }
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
