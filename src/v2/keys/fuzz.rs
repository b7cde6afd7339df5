//! The fuzz target for the two parsers of keys responses.

use bytes::Bytes;

use super::{fast_parser, general_parser};
use crate::common::fuzz::{FuzzTarget, texts};
use crate::types::response::Builder;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "v2_keys", seeds: || texts(DOCUMENTS), check }];

pub const DOCUMENTS: &[&str] = &[
    r#"{"action":"set","node":{"key":"/é","value":"}\"\\\ud83d\ude00","modifiedIndex":5},"prevNode":{"dir":false}}"#,
    r#"{"action":"update","node":{"expiration":"2024-02-29T23:59:59.123Z","ttl":97,"modifiedIndex":5}}"#,
    r#"{"action":"get","node":{"dir":true,"nodes":[{"nodes":[{"key":"/a"}]},{}],"modifiedIndex":5,"createdIndex":4}}"#,
];

/// What the fast parser accepts means the same to the general one.
fn check(input: &[u8]) -> bool {
    let [mut fast, mut general] = [(); 2].map(|()| Builder::for_document(input.len()).expect("memory"));
    let expected = general_parser::parse_any(&Bytes::copy_from_slice(input), &mut general).ok();
    let Some(has_action) = fast_parser::parse(input, &mut fast).expect("memory") else { return false };
    assert_eq!(Some(has_action), expected);
    assert_eq!(fast.finish(7, b"id").expect("memory"), general.finish(7, b"id").expect("memory"));
    true
}
