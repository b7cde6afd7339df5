//! `GET /version`, which every etcd since 2.1 serves, with or without the v2 API.

use super::json_reader::{ReadError, ReadResult, Value};
use super::{failure, json_reader};
use crate::common::error::{Effect, Error, Result};
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::types::version::ServerVersion;

pub const PATH: &str = "/version";

/// Includes the query flags of a get, as Go does.
pub fn request() -> Request {
    Request { query: "quorum=false&recursive=false&sorted=false".into(), ..Request::get(PATH) }
}

pub fn decode(response: &HttpResponse, endpoint: &str) -> Result<ServerVersion> {
    if response.http_status != 200 {
        return Err(failure::refusal(response, endpoint, Effect::Read));
    }
    let error = |status, why: String| {
        let text = format!("{endpoint} answered {PATH} with {why}; the endpoint is probably not etcd 2.1 or newer");
        Error::new(status, text).at(endpoint).with_http_status(response.http_status)
    };
    if response.body.is_empty() {
        return Err(error(Status::EmptyBody, "an empty body".into()));
    }
    match json_reader::parse(&response.body).ok_or(ReadError::Missing).and_then(read) {
        Ok(version) if !version.server.is_empty() => Ok(version),
        Err(ReadError::Failed(error)) => Err(error.at(endpoint).with_http_status(response.http_status)),
        _ => Err(error(Status::InvalidResponse, failure::excerpt(&response.body))),
    }
}

fn read(body: Value<'_>) -> ReadResult<ServerVersion> {
    let text = |name| body.get(name).map(Value::text).transpose().map(Option::unwrap_or_default);
    Ok(ServerVersion { server: text("etcdserver")?, cluster: text("etcdcluster")? })
}
