//! The fuzz target for the parser of keys responses.

use bytes::Bytes;
use serde_json::Value as Json;

use super::parser;
use super::parser::Parsed;
use crate::common::fuzz::{FuzzTarget, texts};
use crate::types::response::{Node, Response};
use crate::v2::fuzz::has_raw_marker;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "v2_keys", seeds: || texts(DOCUMENTS), check }];

pub const DOCUMENTS: &[&str] = &[
    r#"{"action":"set","node":{"key":"/é","value":"}\"\\\ud83d\ude00\ufffd","modifiedIndex":5},"prevNode":{"dir":false}}"#,
    r#"{"action":"update","node":{"expiration":"2024-02-29T23:59:59.123Z","ttl":97,"modifiedIndex":5}}"#,
    r#"{"action":"get","node":{"dir":true,"nodes":[{"nodes":[{"key":"/a"}]},{}],"modifiedIndex":5,"createdIndex":4}}"#,
];

/// What the parser accepts means the same to serde_json's `Value`, which has lower limits for numbers and nesting.
pub(super) fn check(input: &[u8]) -> bool {
    let Ok(Parsed { builder, has_action, .. }) = parser::parse(&Bytes::copy_from_slice(input)) else { return false };
    let response = builder.finish(7, b"id").expect("memory");
    serde_json::from_slice::<serde::de::IgnoredAny>(input).expect("valid JSON");
    if let Ok(expected) = serde_json::from_slice::<Json>(input)
        && !has_raw_marker(input)
    {
        let action = text(&expected["action"]);
        assert_eq!(String::from_utf8_lossy(response.action_name()), action);
        assert_eq!(has_action, !action.is_empty());
        for (node, name) in [(response.node(), "node"), (response.prev_node(), "prevNode")] {
            // A null does not replace an earlier node of the same name.
            if !expected[name].is_null() {
                compare(&response, node.expect("a node"), &expected[name]);
            }
        }
    }
    true
}

fn compare(response: &Response, node: &Node, expected: &Json) {
    assert_eq!(String::from_utf8_lossy(response.text(node.key)), text(&expected["key"]));
    assert_eq!(String::from_utf8_lossy(response.text(node.value)), text(&expected["value"]));
    assert_eq!((node.has_value, node.is_dir), (expected.get("value").is_some(), expected["dir"] == true));
    let indexes = ["createdIndex", "modifiedIndex"].map(|name| expected[name].as_u64().unwrap_or(0));
    assert_eq!([node.created_index, node.modified_index], indexes);
    assert_eq!(response.ttl(node), expected["ttl"].as_i64().unwrap_or(0));
    assert_eq!(response.expiration(node).is_some(), expected["expiration"].is_string());
    let children = &response.nodes()[response.children(node)];
    let listed = || expected["nodes"].as_array().into_iter().flatten().filter(|child| !child.is_null());
    assert_eq!(children.len(), listed().count());
    children.iter().zip(listed()).for_each(|(child, expected)| compare(response, child, expected));
}

fn text(string: &Json) -> &str {
    string.as_str().unwrap_or_default()
}
