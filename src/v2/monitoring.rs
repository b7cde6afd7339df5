//! What a member reports about itself over HTTP. Every etcd since 2.1 serves `/version`, with or without the v2 API.
//! `/health` says whether it has a leader and can commit. `/v2/stats` has counters of the member, of its store, and of
//! the leader's view of its followers.

use super::json::{ReadError, ReadResult, Value};
use super::{failure, json};
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::types::maintenance::ServerVersion;

pub const VERSION_PATH: &str = "/version";

/// Includes the query flags of a get, as Go does.
pub fn version_request() -> Request {
    Request { query: "quorum=false&recursive=false&sorted=false".into(), ..Request::get(VERSION_PATH) }
}

pub fn decode_version(response: &HttpResponse, endpoint: &str) -> Result<ServerVersion> {
    if response.http_status != 200 {
        return Err(failure::refusal(response, endpoint, Effect::Read));
    }
    let error = |status, why: String| {
        let text =
            format!("{endpoint} answered {VERSION_PATH} with {why}; the endpoint is probably not etcd 2.1 or newer");
        Error::new(status, text).at(endpoint).with_http_status(response.http_status)
    };
    if response.body.is_empty() {
        return Err(error(Status::EmptyBody, "an empty body".into()));
    }
    match json::parse(&response.body).ok_or(ReadError::Missing).and_then(read) {
        Ok(version) if !version.server.is_empty() => Ok(version),
        Err(ReadError::Failed(error)) => Err(error.at(endpoint).with_http_status(response.http_status)),
        _ => Err(error(Status::InvalidResponse, failure::excerpt(&response.body))),
    }
}

fn read(body: Value<'_>) -> ReadResult<ServerVersion> {
    let text = |name| body.get(name).map(Value::text).transpose().map(Option::unwrap_or_default);
    Ok(ServerVersion { server: text("etcdserver")?, cluster: text("etcdcluster")? })
}

pub const HEALTH_PATH: &str = "/health";

pub fn health_request() -> Request {
    Request::get(HEALTH_PATH)
}

/// True if the response is the result of a health request and so must not cause a failover. An unhealthy member
/// responds with 503, and one without `/health` with 404.
pub fn is_health_report(path: &str, response: &HttpResponse) -> bool {
    path == HEALTH_PATH && (response.http_status == 404 || healthy(response).is_some())
}

/// True if the member reports that it has no leader or no majority.
pub fn is_unhealthy(response: &HttpResponse) -> bool {
    healthy(response) == Some(false)
}

/// The field is a string since etcd 2.3 and a boolean before.
fn healthy(response: &HttpResponse) -> Option<bool> {
    let health = json::parse(&response.body)?.get("health")?;
    let equals = |text: &str| health.is_text(text);
    health.as_bool().or_else(|| equals("true").then_some(true)).or_else(|| equals("false").then_some(false))
}

pub fn decode_health(answered: &Answered) -> Result<bool> {
    let (response, endpoint) = (&answered.response, &answered.endpoint);
    // The body decides, but "healthy" counts only with status 200.
    match (response.http_status, healthy(response)) {
        (200, Some(healthy)) => Ok(healthy),
        (_, Some(false)) => Ok(false),
        (status, _) => {
            let excerpt = failure::excerpt(&response.body);
            let (kind, advice) = match status {
                404 => (Status::Unsupported, "it is older than etcd 2.0, or a path or proxy stands before it"),
                _ => (Status::InvalidResponse, "the endpoint is probably not etcd"),
            };
            let text = format!("{endpoint} answered {HEALTH_PATH} with HTTP {status} and {excerpt}; {advice}");
            Err(Error::new(kind, text).at(endpoint).with_http_status(status))
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StatsKind {
    Member,
    Store,
    Leader,
}

impl StatsKind {
    pub fn parse(name: &str) -> Option<StatsKind> {
        [StatsKind::Member, StatsKind::Store, StatsKind::Leader].into_iter().find(|kind| kind.name() == name)
    }

    fn name(self) -> &'static str {
        match self {
            StatsKind::Member => "self",
            StatsKind::Store => "store",
            StatsKind::Leader => "leader",
        }
    }
}

pub fn stats_request(kind: StatsKind) -> Request {
    Request::get(format!("/v2/stats/{}", kind.name()))
}

/// Only the leader has the leader statistics: a follower responds with 403 "not current leader".
pub fn is_not_leader(kind: StatsKind, answered: &Answered) -> bool {
    kind == StatsKind::Leader && answered.response.http_status == 403
}

/// Returns the server's JSON as it is, after checking only that it is one valid document.
pub fn decode_stats(answered: &Answered) -> Result<String> {
    let (response, endpoint) = (&answered.response, &answered.endpoint);
    if response.http_status != 200 {
        return Err(failure::refusal(response, endpoint, Effect::Read));
    }
    if response.body.is_empty() {
        let text = format!("{endpoint} answered with an empty body");
        return Err(Error::new(Status::EmptyBody, text).at(endpoint).with_http_status(200));
    }
    let with_context = |error: Error| error.at(endpoint).with_http_status(200);
    let json = std::str::from_utf8(&response.body).ok();
    let json = json.filter(|json| json::parse(json.as_bytes()).is_some());
    let copied = json.map(|json| memory::copy(json.trim_end(), "statistics").map_err(with_context)).transpose()?;
    copied.ok_or_else(|| {
        let excerpt = failure::excerpt(&response.body);
        let text = format!("{endpoint} answered with {excerpt} instead of JSON; the endpoint is probably not etcd");
        Error::new(Status::InvalidResponse, text).at(endpoint).with_http_status(200)
    })
}
