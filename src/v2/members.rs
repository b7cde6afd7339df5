//! The requests and responses of the members API. The requests match the Go client's byte for byte.

use http::Method;

use super::failure::RequestInfo;
use super::json::{ReadError, ReadResult, Value};
use super::{failure, json, segment};
use crate::common::error::{Result, ServerError};
use crate::common::memory;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request};
use crate::types::member::Member;
use crate::types::{api_code, member};

pub const PATH: &str = "/v2/members";

pub fn list_request() -> Request {
    Request::get(PATH)
}

pub fn leader_request() -> Request {
    Request::get("/v2/members/leader")
}

/// The URLs are those of `member::canonical_peer_urls`.
pub fn add_request(peer_urls: &[String]) -> Result<Request> {
    write(Method::POST, PATH.into(), Some(peer_urls))
}

pub fn remove_request(id: &str) -> Result<Request> {
    write(Method::DELETE, segment::path("member_id", PATH, id)?, None)
}

pub fn update_request(id: &str, peer_urls: &[impl AsRef<str>]) -> Result<Request> {
    let urls = member::canonical_peer_urls("peer_urls", peer_urls.iter().map(AsRef::as_ref))?;
    write(Method::PUT, segment::path("member_id", PATH, id)?, Some(&urls))
}

fn write(method: Method, path: String, peer_urls: Option<&[String]>) -> Result<Request> {
    let list = peer_urls.map(|urls| json::write_list(urls.iter().map(String::as_str))).transpose()?;
    let body = list.map(|list| memory::concat(&["{\"peerURLs\":", &list, "}"], "a request")).transpose()?;
    Ok(Request::write(method, path, body))
}

pub fn list(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Vec<Member>> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &"it is no list of members", |body| json::list(body.get("members"), member))
}

pub fn added(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Member> {
    expect_status(response, info, &[201])?;
    single_member(response, info)
}

/// 410 means that the member was already removed, which counts as success.
pub fn removed(response: &HttpResponse, info: RequestInfo<'_>) -> Result<()> {
    expect_status(response, info, &[204, 410])
}

pub fn updated(response: &HttpResponse, info: RequestInfo<'_>) -> Result<()> {
    expect_status(response, info, &[204])
}

pub fn leader(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Member> {
    expect_status(response, info, &[200])?;
    single_member(response, info)
}

fn single_member(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Member> {
    failure::read(response, info, &"it is no member", member)
}

fn member(value: Value<'_>) -> ReadResult<Member> {
    Ok(Member {
        id: value.get("id").ok_or(ReadError::Missing)?.text()?,
        name: value.get("name").map(Value::text).transpose()?.unwrap_or_default(),
        // Missing or null for a member that was added and has never started.
        peer_urls: json::list(value.get("peerURLs"), Value::text)?,
        client_urls: json::list(value.get("clientURLs"), Value::text)?,
        is_learner: false,
    })
}

fn expect_status(response: &HttpResponse, info: RequestInfo<'_>, success: &[u16]) -> Result<()> {
    match success.contains(&response.http_status) {
        true => Ok(()),
        false => Err(failure::refusal_without_code(response, info, Status::Members, advice)),
    }
}

fn advice(http_status: u16, _: &ServerError) -> &'static str {
    match http_status {
        401 => api_code::NEEDS_ROOT_ADVICE,
        404 => "«etcd_members_list» shows the members and their ids",
        409 => "«etcd_members_list» shows which member has it",
        _ => "",
    }
}
