//! Servers on which the v2 API is switched off (3.4, 3.5) or gone (3.6).

use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::http1::headers::Name;
use crate::net::message::{HttpResponse, Target};

/// Go's HTTP server answers unknown paths with exactly this; etcd's own answers are JSON.
pub fn is_not_served(answer: &HttpResponse) -> bool {
    answer.http_status == 404
        && answer.headers.text(Name::ContentType).is_some_and(|text| text.starts_with("text/plain"))
        && answer.body.starts_with(b"404 page not found")
}

pub fn error(hop: &Target, version: Option<&str>) -> Error {
    let origin = hop.origin.to_string();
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

/// For a client that has found v2 at first.
pub fn any_more(error: &Error) -> Error {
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
