//! `GET /v2/stats/...`: counters of a member, of its store, and of the leader's view of its followers.

use super::{failure, json_reader};
use crate::cluster::call::Answered;
use crate::common::error::{Effect, Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::message::Request;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Member,
    Store,
    Leader,
}

impl Kind {
    pub fn parse(name: &str) -> Option<Kind> {
        [Kind::Member, Kind::Store, Kind::Leader].into_iter().find(|kind| kind.name() == name)
    }

    fn name(self) -> &'static str {
        match self {
            Kind::Member => "self",
            Kind::Store => "store",
            Kind::Leader => "leader",
        }
    }
}

pub fn request(kind: Kind) -> Request {
    Request::get(format!("/v2/stats/{}", kind.name()))
}

/// Only the leader has the leader statistics: a follower responds with 403 "not current leader".
pub fn is_not_leader(kind: Kind, answered: &Answered) -> bool {
    kind == Kind::Leader && answered.response.http_status == 403
}

/// Returns the server's JSON as it is, after checking only that it is one valid document.
pub fn decode(answered: &Answered) -> Result<String> {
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
    let json = json.filter(|json| json_reader::parse(json.as_bytes()).is_some());
    let copied = json.map(|json| memory::copy(json.trim_end(), "statistics").map_err(with_context)).transpose()?;
    copied.ok_or_else(|| {
        let excerpt = failure::excerpt(&response.body);
        let text = format!("{endpoint} answered with {excerpt} instead of JSON; the endpoint is probably not etcd");
        Error::new(Status::InvalidResponse, text).at(endpoint).with_http_status(200)
    })
}
