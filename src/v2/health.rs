//! `GET /health`: a member's own report on whether it has a leader and can commit.

use super::{failure, json_reader};
use crate::cluster::call::Answered;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};

const PATH: &str = "/health";

pub fn request() -> Request {
    Request::get(PATH)
}

/// True if the response is the result of a health request and so must not cause a failover. An unhealthy member
/// responds with 503, and one without `/health` with 404.
pub fn is_report(path: &str, response: &HttpResponse) -> bool {
    path == PATH && (response.http_status == 404 || healthy(response).is_some())
}

/// True if the member reports that it has no leader or no majority.
pub fn is_unhealthy(response: &HttpResponse) -> bool {
    healthy(response) == Some(false)
}

/// The field is a string since etcd 2.3 and a boolean before.
fn healthy(response: &HttpResponse) -> Option<bool> {
    let health = json_reader::parse(&response.body)?.get("health")?;
    let equals = |text: &str| health.is_text(text);
    health.as_bool().or_else(|| equals("true").then_some(true)).or_else(|| equals("false").then_some(false))
}

pub fn decode(answered: &Answered) -> Result<bool> {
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
            let text = format!("{endpoint} answered {PATH} with HTTP {status} and {excerpt}; {advice}");
            Err(Error::new(kind, text).at(endpoint).with_http_status(status))
        }
    }
}
