//! Builds members API requests. They match the Go client's byte for byte.

use http::Method;

use super::{json_writer, segment};
use crate::common::error::Result;
use crate::common::memory;
use crate::net::message::Request;
use crate::types::peer_url;

const PATH: &str = "/v2/members";

pub fn list() -> Request {
    Request::get(PATH)
}

pub fn leader() -> Request {
    Request::get("/v2/members/leader")
}

pub fn add(peer_url: &str) -> Result<Request> {
    let urls = peer_url::canonical("peer_url", [peer_url])?;
    write(Method::POST, PATH.into(), Some(&urls))
}

pub fn remove(id: &str) -> Result<Request> {
    write(Method::DELETE, segment::path("member_id", PATH, id)?, None)
}

pub fn update(id: &str, peer_urls: &[impl AsRef<str>]) -> Result<Request> {
    let urls = peer_url::canonical("peer_urls", peer_urls.iter().map(AsRef::as_ref))?;
    write(Method::PUT, segment::path("member_id", PATH, id)?, Some(&urls))
}

fn write(method: Method, path: String, peer_urls: Option<&[String]>) -> Result<Request> {
    let list = peer_urls.map(|urls| json_writer::list(urls.iter().map(String::as_str))).transpose()?;
    let body = list.map(|list| memory::concat(&["{\"peerURLs\":", &list, "}"], "a request")).transpose()?;
    Ok(Request::write(method, path, body))
}
