//! Turns unsuccessful responses into errors: etcd's refusals, failing members, and servers that are not etcd.

use std::fmt;

use super::json;
use super::json::{ReadError, ReadResult, Value};
use crate::common::error::{Effect, Error, Outcome, Result, ServerError, one_line};
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Target};
use crate::types::api_code;
use crate::types::api_code::{RAFT_INTERNAL, format_server_error, store_refusal};

/// The error for an unsuccessful response with a status below 500.
pub fn refusal(response: &HttpResponse, endpoint: &str, effect: Effect) -> Error {
    // The outcome if the response is unreadable or does not come from etcd's store.
    let unknown = effect.outcome_if_unanswered();
    let error = match server_error(response) {
        Err(error) => error.with_outcome(unknown),
        Ok(Some(server)) if server.code != 0 => {
            // With any HTTP status, this code means that the cluster had not decided yet.
            let pending = server.code == RAFT_INTERNAL && effect.is_write();
            let outcome = if pending { Outcome::MaybeApplied } else { Outcome::NotApplied };
            store_refusal(server, endpoint).with_outcome(outcome)
        }
        _ => {
            let text = format!(
                "{endpoint} answered HTTP {} without an etcd error: {}; the endpoint is probably not etcd",
                response.http_status,
                excerpt(&response.body)
            );
            Error::new(Status::InvalidResponse, text).with_outcome(unknown)
        }
    };
    error.at(endpoint).with_http_status(response.http_status)
}

/// The context that an error for a refusal or a malformed response needs.
#[derive(Debug, Clone, Copy)]
pub struct RequestInfo<'a> {
    pub endpoint: &'a str,
    pub effect: Effect,
}

/// The error for a refusal of the auth or members API, which has a message but no code.
pub fn refusal_without_code(
    response: &HttpResponse,
    info: RequestInfo<'_>,
    status: Status,
    advice: impl FnOnce(u16, &ServerError) -> &'static str,
) -> Error {
    match server_error(response) {
        Ok(Some(server)) if server.code == 0 && response.http_status >= 400 => {
            let advice = advice(response.http_status, &server);
            let separator = if advice.is_empty() { "" } else { "; " };
            let text = format!(
                "{} at {}{separator}{advice}",
                format_server_error(&server).trim_end_matches('.'),
                info.endpoint
            );
            Error::new(status, text).with_server(server).at(info.endpoint).with_http_status(response.http_status)
        }
        _ => refusal(response, info.endpoint, info.effect),
    }
}

/// Parses the body of a success as a JSON object and passes it to `read`. `if_missing` is the reason reported if `read`
/// does not find what it expects.
pub fn read<T>(
    response: &HttpResponse,
    info: RequestInfo<'_>,
    if_missing: &dyn fmt::Display,
    read: impl FnOnce(Value<'_>) -> ReadResult<T>,
) -> Result<T> {
    let body = json::parse(&response.body).ok_or_else(|| malformed(response, info, &"it is no JSON"))?;
    if !body.is_object() {
        return Err(malformed(response, info, &"it is no object"));
    }
    read(body).map_err(|why| match why {
        ReadError::Missing => malformed(response, info, if_missing),
        ReadError::Failed(error) => {
            let outcome = info.effect.outcome_if_unanswered();
            error.at(info.endpoint).with_http_status(response.http_status).with_outcome(outcome)
        }
    })
}

/// The error for a success with a malformed body, which may or may not come from etcd.
pub fn malformed(response: &HttpResponse, info: RequestInfo<'_>, why: &dyn fmt::Display) -> Error {
    let outcome = info.effect.outcome_if_unanswered();
    let status = if response.body.is_empty() { Status::EmptyBody } else { Status::InvalidResponse };
    let text = format!(
        "{} answered HTTP {} with {}, which is not the JSON of etcd ({why}); the endpoint is probably not etcd",
        info.endpoint,
        response.http_status,
        excerpt(&response.body)
    );
    Error::new(status, one_line(&text)).at(info.endpoint).with_http_status(response.http_status).with_outcome(outcome)
}

/// The error for a 5xx response. Go reports every 500 and 503 as "has no leader" and discards the body.
pub fn server_failure(response: &HttpResponse, target: &Target) -> Error {
    let endpoint = target.origin.to_string();
    let reason = http::StatusCode::from_u16(response.http_status)
        .ok()
        .and_then(|status| status.canonical_reason())
        .unwrap_or("");
    let server = match server_error(response) {
        Ok(server) => server,
        Err(error) => return error.at(&endpoint).with_http_status(response.http_status),
    };
    let detail = match &server {
        Some(server) => format!(": {}", format_server_error(server)),
        None if response.body.is_empty() => String::new(),
        None => format!(": {}", excerpt(&response.body)),
    };
    let no_leader = is_no_leader(response, server.as_ref());
    let status = if no_leader { Status::NoLeader } else { Status::HttpStatus };
    let trouble = match no_leader {
        true => format!("has no leader (HTTP {} {reason}){detail}", response.http_status),
        false => format!("returns server error [HTTP {} {reason}]{detail}", response.http_status),
    };
    let error = Error::new(status, format!("etcd member {endpoint} {trouble}")).at(&endpoint);
    let error = error.with_reason(&format!("etcd member {trouble}")).with_http_status(response.http_status);
    match server {
        Some(server) => error.with_server(server),
        None => error,
    }
}

fn is_no_leader(response: &HttpResponse, server: Option<&ServerError>) -> bool {
    match server {
        Some(server) if server.code == api_code::LEADER_ELECT => true,
        Some(server) => {
            let text = format!("{} {}", server.message, server.cause).to_ascii_lowercase();
            text.contains("no leader") || text.contains("during election")
        }
        // etcd sends a bare 503 only while it has no leader. A page of text is a proxy's own.
        None => response.http_status == 503 && response.body.trim_ascii().is_empty(),
    }
}

/// Parses the body as etcd's error object. Field names are case-insensitive, as they are for errors in Go.
fn server_error(response: &HttpResponse) -> Result<Option<ServerError>> {
    let Some(body) = json::parse(&response.body).filter(|body| body.is_object()) else { return Ok(None) };
    let text = |name| match body.get_ignore_case(name).map(Value::text) {
        Some(Ok(text)) => Ok(text),
        Some(Err(ReadError::Failed(error))) => Err(error),
        Some(Err(ReadError::Missing)) | None => Ok(String::new()),
    };
    let server = ServerError {
        code: body.get_ignore_case("errorCode").and_then(Value::number).unwrap_or(0),
        message: text("message")?,
        cause: text("cause")?,
        index: body.get_ignore_case("index").and_then(Value::number).unwrap_or(0),
    };
    Ok((server.code != 0 || !server.message.is_empty()).then_some(server))
}

/// The start of a body on one line, for messages.
pub fn excerpt(body: &[u8]) -> String {
    const MAX_BYTES: usize = 120;
    if body.is_empty() {
        return "an empty body".into();
    }
    let start = String::from_utf8_lossy(body.get(..MAX_BYTES).unwrap_or(body));
    let line = one_line(&start);
    let more = if body.len() > MAX_BYTES { "..." } else { "" };
    format!("'{}{more}'", line.trim())
}

const EVENT_INDEX_CLEARED: i32 = 401;

/// True if the requested index has dropped out of the history.
pub fn is_history_cleared(refusal: &Error) -> bool {
    refusal.server().is_some_and(|server| server.code == EVENT_INDEX_CLEARED)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoint::Endpoint;
    use crate::net::http::headers::Headers;
    use crate::net::url::Url;

    fn response(http_status: u16, body: &str) -> HttpResponse {
        HttpResponse { http_status, headers: Headers::default(), body: bytes::Bytes::copy_from_slice(body.as_bytes()) }
    }

    fn target() -> Target {
        let endpoint = Url::parse("http://h:1").map(Endpoint::new).expect("valid");
        Target::new(endpoint.origin().clone(), "h:1".into(), "/".into())
    }

    #[test]
    fn an_etcd_error_keeps_every_field_whatever_its_case() {
        let body = r#"{"ERRORCODE":101,"message":"Compare failed","Cause":"[one != two]","index":18}"#;
        let error = refusal(&response(412, body), "http://h:1", Effect::OneShotWrite);
        let expected =
            ServerError { code: 101, message: "Compare failed".into(), cause: "[one != two]".into(), index: 18 };
        assert_eq!((error.status(), error.http_status(), error.server()), (Status::Api, 412, Some(&expected)));
        assert!(error.message().starts_with("101: Compare failed ([one != two]) [18] at http://h:1; "));
        assert_eq!(error.outcome(), Outcome::NotApplied);
    }

    #[test]
    fn what_is_no_etcd_error_is_an_invalid_response() {
        for body in ["", "{\"er", "{}", "I'm a teapot", "[1]"] {
            let error = refusal(&response(418, body), "http://h:1", Effect::OneShotWrite);
            assert_eq!((error.status(), error.outcome()), (Status::InvalidResponse, Outcome::MaybeApplied), "{body}");
        }
    }

    #[test]
    fn a_failing_member_keeps_its_words_and_only_elections_are_no_leader() {
        let cases = [
            (503, "", Status::NoLeader),
            (503, r#"{"message":"During election"}"#, Status::NoLeader),
            (500, r#"{"errorCode":301,"message":"During Leader Election"}"#, Status::NoLeader),
            (
                500,
                r#"{"errorCode":300,"message":"Raft Internal Error","cause":"etcdserver: request timed out"}"#,
                Status::HttpStatus,
            ),
            (502, "bad gateway", Status::HttpStatus),
            (503, "<html><body><h1>503 Service Unavailable</h1></body></html>", Status::HttpStatus),
            (503, r#"{"message":"httpproxy: zero endpoints currently available"}"#, Status::HttpStatus),
        ];
        for (http_status, body, status) in cases {
            let error = server_failure(&response(http_status, body), &target());
            assert_eq!((error.status(), error.http_status()), (status, http_status), "{body}");
        }
        let timed_out = server_failure(&response(500, cases[3].1), &target());
        assert_eq!(timed_out.server().map(|server| server.cause.as_str()), Some("etcdserver: request timed out"));
    }
}
