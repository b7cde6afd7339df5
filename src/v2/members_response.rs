//! What the members API answers.

use super::failure::RequestInfo;
use super::json_reader::{Read, Unread, Value};
use super::{failure, json_reader};
use crate::common::error::{Result, ServerError};
use crate::common::status::Status;
use crate::net::message::HttpResponse;
use crate::types::api_code;
use crate::types::member::Member;

pub fn list(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Vec<Member>> {
    accept(answer, asked, &[200])?;
    failure::read(answer, asked, &"it is no list of members", |body| json_reader::list(body.get("members"), member))
}

pub fn added(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Member> {
    accept(answer, asked, &[201])?;
    one(answer, asked)
}

/// 410 says that the member was removed before: that it is gone is what was asked for.
pub fn removed(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<()> {
    accept(answer, asked, &[204, 410])
}

pub fn updated(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<()> {
    accept(answer, asked, &[204])
}

pub fn leader(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Member> {
    accept(answer, asked, &[200])?;
    one(answer, asked)
}

fn one(answer: &HttpResponse, asked: RequestInfo<'_>) -> Result<Member> {
    failure::read(answer, asked, &"it is no member", member)
}

fn member(value: Value<'_>) -> Read<Member> {
    Ok(Member {
        id: value.get("id").ok_or(Unread::Missing)?.text()?,
        name: value.get("name").map(Value::text).transpose()?.unwrap_or_default(),
        // Missing or null for a member that was added and has never started.
        peer_urls: json_reader::list(value.get("peerURLs"), Value::text)?,
        client_urls: json_reader::list(value.get("clientURLs"), Value::text)?,
    })
}

fn accept(answer: &HttpResponse, asked: RequestInfo<'_>, success: &[u16]) -> Result<()> {
    match success.contains(&answer.http_status) {
        true => Ok(()),
        false => Err(failure::refusal_in_words(answer, asked, Status::Members, advice)),
    }
}

fn advice(http_status: u16, _: &ServerError) -> &'static str {
    match http_status {
        401 => api_code::NEEDS_ROOT,
        404 => "etcd_members_list shows the members and their ids",
        409 => "etcd_members_list shows which member has it",
        _ => "",
    }
}
