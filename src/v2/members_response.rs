//! Decodes members API responses.

use super::failure::RequestInfo;
use super::json_reader::{ReadError, ReadResult, Value};
use super::{failure, json_reader};
use crate::common::error::{Result, ServerError};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::api_code;
use crate::types::member::Member;

pub fn list(response: &HttpResponse, info: RequestInfo<'_>) -> Result<Vec<Member>> {
    expect_status(response, info, &[200])?;
    failure::read(response, info, &"it is no list of members", |body| json_reader::list(body.get("members"), member))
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
        peer_urls: json_reader::list(value.get("peerURLs"), Value::text)?,
        client_urls: json_reader::list(value.get("clientURLs"), Value::text)?,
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
        404 => "etcd_members_list shows the members and their ids",
        409 => "etcd_members_list shows which member has it",
        _ => "",
    }
}
