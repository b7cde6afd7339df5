//! Fuzz targets for redirects, and for the JSON of everything but keys.

use bytes::Bytes;
use serde_json::Value as Json;

use super::failure::RequestInfo;
use super::{auth, failure, json, members, monitoring, redirect};
use crate::common::error::Effect;
use crate::common::fuzz::{FuzzTarget, texts};
use crate::net::http::headers::{Headers, Name};
use crate::net::message::{HttpResponse, Target};
use crate::net::url::Url;

pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "v2_json", seeds: || texts(DOCUMENTS), check: check_json },
    FuzzTarget { name: "v2_responses", seeds: || texts(DOCUMENTS), check: check_responses },
    FuzzTarget { name: "v2_redirect", seeds: || texts(LOCATIONS), check: check_redirect },
];

pub(super) const ENDPOINT: &str = "https://etcd.test:1";

const LOCATIONS: &[&str] = &["https://u:p@b.test:2/v2/keys/a?b=c#d", "//[2001:db8::1]:2/", "../a/./%20", "?a", "/a"];

const DOCUMENTS: &[&str] = &[
    r#"{"members":[{"id":"7e27","name":"\u00e9\ud83d\ude00\n","peerURLs":["http://a:1"],"clientURLs":null}]}"#,
    r#"{"role":"r","permissions":{"kv":{"read":["/a*"],"write":[]}}}"#,
    r#"{"users":[{"user":"u","roles":[{"role":"r"}]},"v"],"roles":["r"],"enabled":true}"#,
    r#"{"errorCode":100,"message":"Key not found","cause":"/a","index":7}"#,
    r#"{"etcdserver":"3.4.1", "etcdcluster":"3.4.0", "health":"false", "rate":-1.5e3}"#,
];

pub(super) fn response(http_status: u16, body: &[u8]) -> HttpResponse {
    let headers = Headers::default();
    HttpResponse { http_status, headers, body: Bytes::copy_from_slice(body) }
}

/// serde_json's `Value` misreads an object with the name by which serde_json marks a raw value.
pub(super) fn has_raw_marker(input: &[u8]) -> bool {
    String::from_utf8_lossy(input).contains("RawValue")
}

/// The reader agrees with serde_json's `Value`, which has lower limits for numbers and nesting.
fn check_json(input: &[u8]) -> bool {
    let value = json::parse(input);
    match serde_json::from_slice(input) {
        Ok(_) if has_raw_marker(input) => {}
        Ok(expected) => compare(value.expect("valid JSON"), &expected),
        Err(_) => assert!(value.is_none() || serde_json::from_slice::<serde::de::IgnoredAny>(input).is_ok()),
    }
    value.is_some()
}

fn compare(value: json::Value<'_>, expected: &Json) {
    assert_eq!(value.text().ok().as_deref(), expected.as_str());
    assert_eq!((value.as_bool(), value.number()), (expected.as_bool(), expected.as_u64()));
    assert_eq!(value.entries().map(Iterator::count), expected.as_array().map(Vec::len));
    for (index, entry) in value.entries().into_iter().flatten().enumerate() {
        compare(entry, &expected[index]);
    }
    for (name, field) in expected.as_object().into_iter().flatten() {
        compare(value.get(name).expect("a field"), field);
    }
}

/// Every error names the endpoint, and stays on one line.
fn check_responses(input: &[u8]) -> bool {
    let info = RequestInfo { endpoint: ENDPOINT, effect: Effect::Read };
    let (success, refusal) = (response(200, input), response(403, input));
    monitoring::is_unhealthy(&success);
    let errors = [
        members::list(&success, info).err(),
        members::leader(&success, info).err(),
        auth::is_enabled(&success, info).err(),
        auth::users(&success, info).err(),
        auth::roles(&success, info).err(),
        auth::roles_of_user(&success, info).err(),
        auth::prefixes_of_role(&success, info).err(),
        monitoring::decode_version(&success, ENDPOINT).err(),
        auth::expect_success(&refusal, info).err(),
        Some(failure::refusal(&refusal, ENDPOINT, Effect::Read)),
    ];
    for error in errors.iter().flatten() {
        assert!(error.endpoint() == Some(ENDPOINT) && !error.message().contains(['\n', '\0']), "{error:?}");
    }
    errors.iter().any(Option::is_none)
}

/// A redirect cannot drop TLS, supply credentials or break the lines of the next request.
fn check_redirect(input: &[u8]) -> bool {
    let url = Url::parse(ENDPOINT).expect("a URL");
    let (origin, host_header) = (url.origin().clone(), url.host_header().clone());
    let from = Target::new(origin, host_header, "/v2/keys/a?b".into());
    let response = HttpResponse { headers: Headers::from_iter([(Name::Location, input)]), ..response(307, b"") };
    let Ok(to) = redirect::next_target(&from, &response, 0, 1, |_| None) else { return false };
    assert!(to.origin.scheme.is_encrypted() && to.credentials.is_none() && to.path_and_query.starts_with('/'));
    assert!(to.path_and_query.bytes().chain(to.host_header.bytes()).all(|byte| byte > b' '), "{to:?}");
    true
}
