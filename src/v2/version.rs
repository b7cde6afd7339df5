//! `GET /version`, which every etcd since 2.1 answers, v2 API or not.

use super::json_reader::{Read, Unread, Value};
use super::{failure, json_reader};
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::types::version::ServerVersion;

pub const PATH: &str = "/version";

/// Go sends the flags of a get with it.
pub fn request() -> Request {
    Request { query: "quorum=false&recursive=false&sorted=false".into(), ..Request::get(PATH) }
}

pub fn decode(answer: &HttpResponse, endpoint: &str) -> Result<ServerVersion> {
    if answer.http_status != 200 {
        return Err(failure::refusal(answer, endpoint, Effect::Read));
    }
    let error = |status, why: String| {
        let text = format!("{endpoint} answered {PATH} with {why}; the endpoint is probably not etcd 2.1 or newer");
        Error::new(status, text).at(endpoint).with_http_status(answer.http_status)
    };
    if answer.body.is_empty() {
        return Err(error(Status::EmptyBody, "an empty body".into()));
    }
    match json_reader::parse(&answer.body).ok_or(Unread::Missing).and_then(read) {
        Ok(version) if !version.server.is_empty() => Ok(version),
        Err(Unread::Failed(lacking)) => Err(lacking.at(endpoint).with_http_status(answer.http_status)),
        _ => Err(error(Status::InvalidResponse, failure::excerpt(&answer.body))),
    }
}

fn read(body: Value<'_>) -> Read<ServerVersion> {
    let text = |name| body.get(name).map(Value::text).transpose().map(Option::unwrap_or_default);
    Ok(ServerVersion { server: text("etcdserver")?, cluster: text("etcdcluster")? })
}
