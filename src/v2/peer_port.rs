//! The port on which the members of a cluster talk to each other. Up to etcd 3.5 it answers gRPC for clients too, so that a client
//! which is given it would speak v3 there, and find another store than at the right port, without a word.

use super::json_reader;
use super::json_reader::Value;
use crate::common::error::Error;
use crate::common::redacted_url;
use crate::common::status::Status;
use crate::net::message::{HttpResponse, Request, Target};

pub const PATH: &str = "/members";

/// Ports for clients have nothing at this path.
pub fn request() -> Request {
    Request::get(PATH)
}

/// Of the URLs for clients, so many are enough.
const MOST_TOLD: usize = 10;

/// None where it is another port.
pub fn error(hop: &Target, answer: &HttpResponse) -> Option<Error> {
    let members = json_reader::parse(&answer.body).filter(|_| answer.http_status == 200)?;
    let mut urls = Vec::new();
    for member in members.entries()? {
        member.get("peerURLs").filter(|urls| urls.entries().is_some())?;
        if urls.len() < MOST_TOLD {
            urls.extend(json_reader::list(member.get("clientURLs"), Value::text).ok()?);
        }
    }
    let origin = hop.origin.to_string();
    let advice = match urls.is_empty() {
        true => "that for clients is mostly 2379".to_owned(),
        false => format!("clients are served at {}", redacted_url::list(&urls)),
    };
    let text = format!("{origin} is the port at which etcd's members talk to each other; {advice}");
    Some(Error::new(Status::InvalidResponse, text).at(&origin))
}
