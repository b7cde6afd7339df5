//! Detects an endpoint that is a member's peer port. Up to etcd 3.5 that port also serves gRPC to clients, so a client
//! would silently choose v3 there and see a different store than at the client port.

use super::json_reader;
use super::json_reader::Value;
use crate::common::error::Error;
use crate::common::redacted_url;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request, Target};

pub const PATH: &str = "/members";

/// Client ports do not serve this path.
pub fn request() -> Request {
    Request::get(PATH)
}

/// The error message lists no further members once it has this many client URLs.
const MAX_LISTED_URLS: usize = 10;

/// Returns None if the response does not come from a peer port.
pub fn error(target: &Target, response: &HttpResponse) -> Option<Error> {
    let members = json_reader::parse(&response.body).filter(|_| response.http_status == 200)?;
    let mut urls = Vec::new();
    for member in members.entries()? {
        member.get("peerURLs").filter(|urls| urls.entries().is_some())?;
        if urls.len() < MAX_LISTED_URLS {
            urls.extend(json_reader::list(member.get("clientURLs"), Value::text).ok()?);
        }
    }
    let origin = target.origin.to_string();
    let advice = match urls.is_empty() {
        true => "that for clients is mostly 2379".to_owned(),
        false => format!("clients are served at {}", redacted_url::list(&urls)),
    };
    let text = format!("{origin} is the port at which etcd's members talk to each other; {advice}");
    Some(Error::new(Status::InvalidResponse, text).at(&origin))
}
