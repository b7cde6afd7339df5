//! A program that speaks v3 by itself: over etcd's JSON gateway, without our client.

use std::io::{Read, Write};
use std::net::TcpStream;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Pair {
    pub(crate) key: String,
    pub(crate) lease: i64,
}

pub(crate) fn put(endpoint: &str, key: &str, value: &[u8]) {
    let request = json!({ "key": BASE64_STANDARD.encode(key), "value": BASE64_STANDARD.encode(value) });
    ask(endpoint, "/v3/kv/put", &request);
}

/// The same with a lease that was granted.
pub(crate) fn put_with_lease(endpoint: &str, key: &str, value: &[u8], lease: i64) {
    let (key, value) = (BASE64_STANDARD.encode(key), BASE64_STANDARD.encode(value));
    ask(endpoint, "/v3/kv/put", &json!({ "key": key, "value": value, "lease": lease.to_string() }));
}

/// A lease with that id.
pub(crate) fn grant(endpoint: &str, lease: i64, seconds: u32) {
    ask(endpoint, "/v3/lease/grant", &json!({ "ID": lease.to_string(), "TTL": seconds }));
}

/// The bytes at the key.
pub(crate) fn value(endpoint: &str, key: &str) -> Vec<u8> {
    let answer = ask(endpoint, "/v3/kv/range", &json!({ "key": BASE64_STANDARD.encode(key) }));
    BASE64_STANDARD.decode(answer["kvs"][0]["value"].as_str().unwrap_or_default()).expect("base64")
}

/// All that begins with a slash.
pub(crate) fn pairs(endpoint: &str) -> Vec<Pair> {
    let request = json!({ "key": BASE64_STANDARD.encode("/"), "range_end": BASE64_STANDARD.encode("0") });
    let answer = ask(endpoint, "/v3/kv/range", &request);
    let pair = |kv: &Value| {
        let key = BASE64_STANDARD.decode(kv["key"].as_str().expect("a key")).expect("base64");
        let lease = kv["lease"].as_str().map_or(0, |lease| lease.parse().expect("a number"));
        Pair { key: String::from_utf8(key).expect("UTF-8"), lease }
    };
    answer["kvs"].as_array().map(|kvs| kvs.iter().map(pair).collect()).unwrap_or_default()
}

/// The ids of all leases.
pub(crate) fn leases(endpoint: &str) -> Vec<String> {
    let answer = ask(endpoint, "/v3/lease/leases", &json!({}));
    let id = |lease: &Value| lease["ID"].as_str().expect("an id").to_owned();
    answer["leases"].as_array().map(|leases| leases.iter().map(id).collect()).unwrap_or_default()
}

pub(crate) fn ask(endpoint: &str, path: &str, request: &Value) -> Value {
    let (address, body) = (endpoint.strip_prefix("http://").expect("plain HTTP"), request.to_string());
    let mut stream = TcpStream::connect(address).expect("a connection");
    let length = body.len();
    write!(stream, "POST {path} HTTP/1.0\r\nHost: {address}\r\nContent-Length: {length}\r\n\r\n{body}")
        .expect("written");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("read");
    let (head, body) = answer.split_once("\r\n\r\n").expect("a head");
    assert!(head.contains(" 200 "), "{path}: {answer}");
    serde_json::from_str(body).expect("JSON")
}
