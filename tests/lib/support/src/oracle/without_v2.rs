//! What a server without the v2 API says to the oracle, in the words of v2.

use serde_json::{Value, json};

use super::gateway::{Gateway, Stop};
use super::{Answer, Body, Oracle, flat_keys, members};

pub(super) fn answer(oracle: &Oracle, method: &str, target: &str, body: Body<'_>) -> reqwest::Result<Answer> {
    match carry_out(oracle, method, target, body) {
        Ok(answer) | Err(Stop::Refused(answer)) => Ok(answer),
        Err(Stop::Silent(error)) => Err(error),
    }
}

fn carry_out(oracle: &Oracle, method: &str, target: &str, body: Body<'_>) -> Result<Answer, Stop> {
    let gateway = Gateway::enter(oracle)?;
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let mut fields: Vec<_> =
        query.split('&').filter_map(|pair| pair.split_once('=')).map(|(n, v)| (n, decoded(v))).collect();
    if let Body::Form(form) = body {
        fields.extend(form.iter().map(|(name, value)| (*name, value.as_bytes().to_vec())));
    }
    if let Some(key) = path.strip_prefix("/v2/keys") {
        let key = String::from_utf8(decoded(key)).expect("the oracle's keys are text");
        return flat_keys::carry_out(&gateway, method, key.trim_end_matches('/'), &fields);
    }
    match (method, path, body) {
        ("GET", "/v2/members", _) => members::list(&gateway),
        ("GET", "/v2/members/leader", _) => members::leader(&gateway),
        ("POST", "/v2/members", Body::Json(member)) => members::add(&gateway, member),
        ("GET", "/v2/stats/store", _) => Ok(told(200, &json!({ "watchers": watchers(oracle)? }))),
        _ => match (method, path.strip_prefix("/v2/members/")) {
            ("DELETE", Some(id)) => members::remove(&gateway, id),
            _ => panic!("the oracle does not know what etcd v3 has in place of {method} {target}"),
        },
    }
}

pub(super) fn compact(oracle: &Oracle, revision: u64) {
    let body = json!({ "revision": revision.to_string(), "physical": true });
    let compacted = Gateway::enter(oracle).and_then(|gateway| gateway.ask("/v3/kv/compaction", &body));
    assert!(compacted.is_ok(), "the history before {revision} cannot be compacted");
}

pub(super) fn told(status: u16, body: &Value) -> Answer {
    Answer { status, headers: Vec::new(), body: body.to_string().into_bytes() }
}

pub(super) fn watchers(oracle: &Oracle) -> reqwest::Result<u64> {
    let metrics = oracle.send(oracle.prepare("GET", "/metrics"))?;
    let count = metrics.text().lines().find_map(|line| line.strip_prefix("etcd_debugging_mvcc_watcher_total "));
    Ok(count.and_then(|count| count.parse().ok()).expect("a count of the watchers"))
}

/// Percent-encoding undone.
fn decoded(text: &str) -> Vec<u8> {
    let (mut bytes, mut rest) = (Vec::new(), text.as_bytes());
    while let [first, more @ ..] = rest {
        let escape = more.get(..2).filter(|_| *first == b'%').and_then(|digits| std::str::from_utf8(digits).ok());
        let byte = escape.and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(byte.unwrap_or(*first));
        rest = if byte.is_some() { &more[2..] } else { more };
    }
    bytes
}
