//! `GET /health`: whether a member has a leader and can commit, in its own words.

use super::{failure, json_reader};
use crate::cluster::call::Answered;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};

const PATH: &str = "/health";

pub fn request() -> Request {
    Request::get(PATH)
}

/// Whether this is what the request asked for, and no failure of the member that ends in another endpoint's answer: a
/// member that is not healthy says so with 503, and one without `/health` says 404.
pub fn is_report(path: &str, answer: &HttpResponse) -> bool {
    path == PATH && (answer.http_status == 404 || healthy(answer).is_some())
}

/// Whether the member says that it has no leader, or no majority.
pub fn is_unhealthy(answer: &HttpResponse) -> bool {
    healthy(answer) == Some(false)
}

/// A string in etcd 2.3 and newer, a boolean before.
fn healthy(answer: &HttpResponse) -> Option<bool> {
    let health = json_reader::parse(&answer.body)?.get("health")?;
    let says = |text: &str| health.is_text(text);
    health.flag().or_else(|| says("true").then_some(true)).or_else(|| says("false").then_some(false))
}

pub fn decode(answered: &Answered) -> Result<bool> {
    let (answer, endpoint) = (&answered.answer, &answered.endpoint);
    // Health is what the member says, and HTTP must not contradict it.
    match (answer.http_status, healthy(answer)) {
        (200, Some(healthy)) => Ok(healthy),
        (_, Some(false)) => Ok(false),
        (status, _) => {
            let said = failure::excerpt(&answer.body);
            let (kind, advice) = match status {
                404 => (Status::Unsupported, "it is older than etcd 2.0, or a path or proxy stands before it"),
                _ => (Status::InvalidResponse, "the endpoint is probably not etcd"),
            };
            let text = format!("{endpoint} answered {PATH} with HTTP {status} and {said}; {advice}");
            Err(Error::new(kind, text).at(endpoint).with_http_status(status))
        }
    }
}
