//! The fuzz target for a name server's response.

use super::message::{Reply, parse_reply};
use crate::common::fuzz::FuzzTarget;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "dns", seeds: || vec![RESPONSE.to_vec()], check }];

/// A header, a question, an alias and an SRV record.
const RESPONSE: &[u8] = b"\0\x07\x81\x80\0\x01\0\x02\0\0\0\0\
    \x01a\x04test\0\0\x21\0\x01\
    \xc0\x0c\0\x05\0\x01\0\0\0\x3c\0\x04\x01b\xc0\x0e\
    \xc0\x24\0\x21\0\x01\0\0\0\x3c\0\x0a\0\x01\0\x02\x09\x4b\x01c\xc0\x24";

const MIN_RECORD_BYTES: usize = 18;

/// A name has 255 bytes at most, and an invalid one becomes three.
const MAX_TARGET_BYTES: usize = 3 * 255;

/// Records answer only their own query, have a bounded size, and are never taken from half a list.
fn check(input: &[u8]) -> bool {
    let Some(Reply::Records(records)) = parse_reply(input, 7, "a.test") else { return false };
    assert!(parse_reply(input, 8, "a.test").is_none() && parse_reply(input, 7, "b.test").is_none());
    assert!((1..=input.len() / MIN_RECORD_BYTES).contains(&records.len()));
    assert!(records.iter().all(|record| record.target.len() <= MAX_TARGET_BYTES));
    assert!(parse_reply(&input[..input.len() - 1], 7, "a.test").is_none_or(|reply| reply == Reply::Records(records)));
    true
}
