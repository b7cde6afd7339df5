//! Detects and explains servers whose v2 API is disabled (3.4, 3.5), removed (3.6), or behind a proxy for gRPC. Another
//! member may still serve it, in the middle of an upgrade.
//!
//! The endpoint may also be a member's peer port. Up to etcd 3.5 that port serves gRPC to clients, so a client would
//! silently choose v3 there and see a different store than at the client port.

use super::json;
use super::json::Value;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::membership::verdict::FIRST_WITHOUT_V2;
use crate::common::error::{Error, Finding};
use crate::common::redacted_url;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::http::headers::Name;
use crate::net::message::{HttpResponse, Request, Target};
use crate::net::progress::Progress;
use crate::types::maintenance::Release;

/// Go's HTTP server sends exactly this for an unknown path; etcd's own responses are JSON.
pub fn is_not_served(response: &HttpResponse) -> bool {
    response.http_status == 404
        && response.headers.text(Name::ContentType).is_some_and(|text| text.starts_with("text/plain"))
        && response.body.starts_with(b"404 page not found")
}

/// A gRPC server refuses other content types like this. It gets such a request through a proxy that passes on only gRPC.
pub fn is_grpc_only(response: &HttpResponse) -> bool {
    let is_grpc = |text: &str| text.starts_with("application/grpc");
    response.http_status == 415 && response.headers.text(Name::ContentType).map_or(response.body.is_empty(), is_grpc)
}

pub fn grpc_only_error(target: &Target) -> Error {
    let origin = target.origin.to_string();
    let text = format!(
        "v2 API is not served by {origin}: it passes requests on to a gRPC server (HTTP 415); let the client speak v3 \
         («etcd_config_set_protocol»), or give it etcd's own endpoints"
    );
    Error::new(Status::ApiNotServed, text).at(&origin).with_http_status(415)
}

pub fn error(target: &Target, version: Option<&str>) -> Error {
    let origin = target.origin.to_string();
    let shown = version.map(|version| format!(" (etcd {version})")).unwrap_or_default();
    let was_removed = version.and_then(Release::parse) >= Some(FIRST_WITHOUT_V2);
    let advice = match version.and_then(major_and_minor) {
        _ if was_removed => {
            "etcd 3.6 removed it; let the client speak v3 («etcd_config_set_protocol»), or use a server up to 3.5, started with \
             --enable-v2=true"
        }
        Some(version) if version >= (3, 4) => "it is switched off; start etcd with --enable-v2=true",
        _ => {
            "start etcd 3.4 or 3.5 with --enable-v2=true, and check that the endpoint is etcd and the keys prefix is right"
        }
    };
    Error::new(Status::ApiNotServed, format!("v2 API is not served by {origin}{shown}: {advice}"))
        .at(&origin)
        .with_http_status(404)
}

pub fn major_and_minor(version: &str) -> Option<(u32, u32)> {
    let mut parts = version.split('.').map(str::parse);
    Some((parts.next()?.ok()?, parts.next()?.ok()?))
}

/// The path at which a peer port lists the members. Client ports do not serve it.
const PEER_PATH: &str = "/members";

pub fn peer_port_request() -> Request {
    Request::get(PEER_PATH)
}

/// Sends no credentials. The caller limits the time.
pub async fn find_peer_port(sender: Sender<'_>, endpoint: &Endpoint) -> Option<Error> {
    let target = endpoint.for_any_cluster().request_target(PEER_PATH.to_owned());
    let response = sender.send(&peer_port_request(), &target, &Budget::default(), &Progress::default()).await.ok()?;
    peer_port_error(&target, &response)
}

/// The error message lists no further members once it has this many client URLs.
const MAX_LISTED_URLS: usize = 10;

/// Returns None if the response does not come from a peer port.
pub fn peer_port_error(target: &Target, response: &HttpResponse) -> Option<Error> {
    if response.http_status != 200 {
        return None;
    }
    let members = json::parse(&response.body)?;
    let mut urls = Vec::new();
    for member in members.entries()? {
        let has_peer_urls = member.get("peerURLs").is_some_and(|list| list.entries().is_some());
        if !has_peer_urls {
            return None;
        }
        if urls.len() < MAX_LISTED_URLS {
            urls.extend(json::list(member.get("clientURLs"), Value::text).ok()?);
        }
    }
    let origin = target.origin.to_string();
    let advice = if urls.is_empty() {
        "use its client port, which is mostly 2379".to_owned()
    } else {
        format!("use its client URLs: {}", redacted_url::list(&urls))
    };
    let text = format!("{origin} is etcd's peer port, where its members talk to each other; {advice}");
    Some(Error::new(Status::InvalidResponse, text).at(&origin).with_finding(Some(Finding::PeerPort)))
}
