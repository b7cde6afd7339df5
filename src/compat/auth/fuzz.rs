//! The fuzz target for the key range of a stored permission.

use bytes::Bytes;

use super::roles::KeyRange;
use crate::common::fuzz::{FuzzTarget, texts};

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "compat_permission", seeds: || texts(RANGES), check }];

const RANGES: &[&str] = &["/r/a", "/r/a/ /r/a0", "/é /ê", "\0 \0"];

/// The input is a key, a space and an end. A range that is shown in v2's notation is parsed as the same range.
fn check(input: &[u8]) -> bool {
    let mut parts = input.splitn(2, |byte| *byte == b' ').map(Bytes::copy_from_slice);
    let range = KeyRange { key: parts.next().unwrap_or_default(), end: parts.next().unwrap_or_default() };
    let has_notation = str::from_utf8(&range.key).is_ok_and(|key| !key.is_empty() && !key.ends_with('*'));
    let mut is_accepted = false;
    for root in ["", "/r"] {
        let shown = range.to_v2(root);
        if has_notation && !shown.starts_with('[') {
            assert_eq!(KeyRange::from_v2(root, &shown).expect("v2's notation"), range);
            is_accepted = true;
        }
    }
    is_accepted
}
