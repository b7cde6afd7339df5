//! The flat keys of v3 as the tree that v2 would show: the file `/a/b` is the key `/a/b`, and the directory `/a` is whatever
//! begins with `/a/`, with an empty key `/a/` that stands for itself.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};
use time::format_description::well_known::Rfc3339;
use time::{Duration, OffsetDateTime};

use super::Answer;
use super::gateway::{Gateway, Stop, decoded, encoded, number};
use super::members::hexadecimal;
use super::without_v2::told;

/// A key of v3 that v2 could have.
struct Flat {
    key: String,
    value: String,
    created: i64,
    modified: i64,
    /// Seconds that its lease has left.
    ttl: Option<i64>,
}

/// `key` is without a slash at its end, so that the root is empty.
pub(super) fn carry_out(
    gateway: &Gateway<'_>,
    method: &str,
    key: &str,
    fields: &[(&str, Vec<u8>)],
) -> Result<Answer, Stop> {
    let field = |name: &str| fields.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_slice());
    let is_set = |name: &str| field(name) == Some(b"true");
    match method {
        "GET" => get(gateway, key, is_set("recursive"), !is_set("quorum")),
        "PUT" if is_set("dir") => set(gateway, &format!("{key}/"), b""),
        "PUT" => set(gateway, key, field("value").unwrap_or_default()),
        "DELETE" => delete(gateway, key),
        _ => panic!("the oracle does not {method} keys over etcd v3"),
    }
}

fn get(gateway: &Gateway<'_>, key: &str, recursive: bool, serializable: bool) -> Result<Answer, Stop> {
    let (directory, end) = (format!("{key}/"), format!("{key}0"));
    let file = json!({ "requestRange": { "key": encoded(key), "serializable": serializable } });
    let below = json!({ "requestRange": { "key": encoded(&directory), "rangeEnd": encoded(&end), "serializable": serializable } });
    // Of the root, there is no file.
    let ranges = if key.is_empty() { vec![below] } else { vec![file, below] };
    let found = gateway.ask("/v3/kv/txn", &json!({ "success": ranges }))?;
    let mut flats = Vec::new();
    for range in found["responses"].as_array().into_iter().flatten() {
        for flat in range["response_range"]["kvs"].as_array().into_iter().flatten() {
            flats.extend(flat_of(gateway, flat)?);
        }
    }
    let file = flats.iter().find(|flat| flat.key == key);
    let node = match (file, flats.is_empty() && !key.is_empty()) {
        (Some(file), _) => Some(shown(key, Some(file), false)),
        (None, true) => None,
        (None, false) => {
            let flats: Vec<_> = flats.iter().collect();
            Some(directory_of(key, &flats, nodes_in(&directory, &flats, recursive)))
        }
    };
    let revision = number(&found["header"]["revision"]);
    let mut answer = match node {
        Some(node) => told(200, &json!({ "action": "get", "node": node })),
        None => told(404, &json!({ "errorCode": 100, "message": "Key not found", "cause": key, "index": revision })),
    };
    answer.headers.push(("x-etcd-index".into(), revision.to_string()));
    answer.headers.push(("x-etcd-cluster-id".into(), hexadecimal(&found["header"]["cluster_id"])));
    Ok(answer)
}

/// What lies in a directory, in the order of the names; hidden names are left out.
fn nodes_in(directory: &str, flats: &[&Flat], recursive: bool) -> Vec<Value> {
    let mut named: BTreeMap<&str, Vec<&Flat>> = BTreeMap::new();
    for flat in flats {
        let name = flat.key[directory.len()..].split('/').next().unwrap_or_default();
        // The directory's own key has no name in it.
        if !name.is_empty() && !name.starts_with('_') {
            named.entry(name).or_default().push(flat);
        }
    }
    let node = |(name, flats): (&str, Vec<&Flat>)| {
        let key = format!("{directory}{name}");
        if let Some(file) = flats.iter().find(|flat| flat.key == key) {
            return shown(&key, Some(file), false);
        }
        let nodes = if recursive { nodes_in(&format!("{key}/"), &flats, true) } else { Vec::new() };
        directory_of(&key, &flats, nodes)
    };
    named.into_iter().map(node).collect()
}

fn directory_of(key: &str, flats: &[&Flat], nodes: Vec<Value>) -> Value {
    let marker = flats.iter().find(|flat| flat.key.strip_suffix('/') == Some(key)).copied();
    let mut node = shown(key, marker.filter(|_| !key.is_empty()), true);
    if !nodes.is_empty() {
        node["nodes"] = nodes.into();
    }
    node
}

/// The node without what is below it.
fn shown(key: &str, flat: Option<&Flat>, dir: bool) -> Value {
    let mut node = Map::new();
    if !key.is_empty() {
        node.insert("key".into(), key.into());
    }
    if dir {
        node.insert("dir".into(), true.into());
    }
    if let Some(flat) = flat {
        if !dir {
            node.insert("value".into(), flat.value.as_str().into());
        }
        node.insert("createdIndex".into(), flat.created.into());
        // What is put at a directory's own key later is for other reasons than a change.
        node.insert("modifiedIndex".into(), if dir { flat.created } else { flat.modified }.into());
        if let Some(ttl) = flat.ttl {
            let end = OffsetDateTime::now_utc() + Duration::seconds(ttl);
            node.insert("ttl".into(), ttl.into());
            node.insert("expiration".into(), end.format(&Rfc3339).expect("a time").into());
        }
    }
    node.into()
}

/// None for a key that is no text, which v2 could not have.
fn flat_of(gateway: &Gateway<'_>, json: &Value) -> Result<Option<Flat>, Stop> {
    let Ok(key) = String::from_utf8(decoded(&json["key"])) else { return Ok(None) };
    let ttl = match json["lease"].as_str() {
        Some(lease) if lease != "0" => Some(seconds_left(gateway, lease)?),
        _ => None,
    };
    Ok(Some(Flat {
        key,
        value: String::from_utf8_lossy(&decoded(&json["value"])).into_owned(),
        created: number(&json["create_revision"]),
        modified: number(&json["mod_revision"]),
        ttl,
    }))
}

/// etcd rounds them down, and v2 up.
fn seconds_left(gateway: &Gateway<'_>, lease: &str) -> Result<i64, Stop> {
    let lease = gateway.ask("/v3/lease/timetolive", &json!({ "ID": lease }))?;
    Ok((number(&lease["TTL"]) + 1).min(number(&lease["grantedTTL"])))
}

/// Puts a flat key, and the directories above it where they are missing.
fn set(gateway: &Gateway<'_>, flat: &str, value: &[u8]) -> Result<Answer, Stop> {
    let above = flat.trim_end_matches('/').match_indices('/').map(|(slash, _)| encoded(&flat[..=slash]));
    let make = |directory: String| {
        let is_missing = json!({ "key": directory, "target": "VERSION", "result": "EQUAL", "version": "0" });
        let made = json!({ "requestPut": { "key": directory, "value": "" } });
        json!({ "requestTxn": { "compare": [is_missing], "success": [made] } })
    };
    // The root needs nothing that stands for it.
    let mut orders: Vec<_> = above.skip(1).map(make).collect();
    orders.push(json!({ "requestPut": { "key": encoded(flat), "value": encoded(value) } }));
    let done = gateway.ask("/v3/kv/txn", &json!({ "success": orders }))?;
    let node = json!({ "key": flat, "modifiedIndex": number(&done["header"]["revision"]) });
    Ok(told(200, &json!({ "action": "set", "node": node })))
}

/// Deletes a file, or a directory with all that is in it.
fn delete(gateway: &Gateway<'_>, key: &str) -> Result<Answer, Stop> {
    let file = json!({ "requestDeleteRange": { "key": encoded(key) } });
    let below =
        json!({ "requestDeleteRange": { "key": encoded(format!("{key}/")), "rangeEnd": encoded(format!("{key}0")) } });
    let done = gateway.ask("/v3/kv/txn", &json!({ "success": [file, below] }))?;
    let ranges = done["responses"].as_array().into_iter().flatten();
    let deleted: i64 = ranges.map(|range| number(&range["response_delete_range"]["deleted"])).sum();
    Ok(match deleted {
        0 => told(404, &json!({ "errorCode": 100, "message": "Key not found", "cause": key })),
        _ => told(200, &json!({ "action": "delete" })),
    })
}
