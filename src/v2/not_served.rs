//! Detects and explains servers whose v2 API is disabled (3.4, 3.5), removed (3.6), or behind a proxy for gRPC.

use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::http1::headers::Name;
use crate::net::message::{HttpResponse, Target};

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
         (etcd_config_set_protocol), or give it etcd's own endpoints"
    );
    Error::new(Status::ApiNotServed, text).at(&origin).with_http_status(415)
}

/// Whether a proxy for gRPC could be the cause: some close the connection, and some make a 502 of etcd's refusal. A proxy
/// whose member is down does the same, so this is no proof that v2 is not served.
pub fn may_be_grpc_only(error: &Error) -> bool {
    let is_typical = |error: &Error| matches!((error.status(), error.http_status()), (Status::Io, 0) | (_, 502));
    !error.status().is_interruption() && (is_typical(error) || error.list().iter().any(is_typical))
}

/// Adds advice for an error of which `may_be_grpc_only` is true.
pub fn with_protocol_advice(error: &Error) -> Error {
    error.with_message(format!(
        "{}. This request used etcd's v2 API; behind a proxy that serves only gRPC, choose v3 with etcd_config_set_protocol",
        error.message()
    ))
}

pub fn error(target: &Target, version: Option<&str>) -> Error {
    let origin = target.origin.to_string();
    let shown = version.map(|version| format!(" (etcd {version})")).unwrap_or_default();
    let advice = match version.and_then(major_and_minor) {
        Some(version) if version >= (3, 6) => {
            "etcd 3.6 removed it; let the client speak v3 (etcd_config_set_protocol), or use a server up to 3.5, started with \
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

/// Adds advice for a client that had detected v2 before the server stopped serving it.
pub fn no_longer_served(error: &Error) -> Error {
    error.with_message(format!(
        "{}. This client began with v2 and keeps to it, since what is stored there is not to be found over v3: take over the data, \
         and then make a new client",
        error.message()
    ))
}

pub fn major_and_minor(version: &str) -> Option<(u32, u32)> {
    let mut parts = version.split('.').map(str::parse);
    Some((parts.next()?.ok()?, parts.next()?.ok()?))
}
