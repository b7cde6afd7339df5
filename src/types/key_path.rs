//! Converts keys to URL paths. Resolves `.`, `..` and `//` so that no key escapes its prefix.

use crate::common::error::{Error, Result};
use crate::common::percent;

/// The HTTP libraries of clients and servers do not support longer request targets.
pub const MAX_PATH_BYTES: usize = 60_000;

/// Joins `prefix` and `key` into an encoded URL path. Resolves empty segments, `.` and `..` within the key as Go does,
/// but rejects a key that would escape the prefix (in Go, "../members" reaches `/v2/members`).
pub fn encoded(argument: &str, prefix: &str, key: &str) -> Result<String> {
    // Reject an oversized key before allocating for it.
    if key.len() > MAX_PATH_BYTES {
        let why = format!("has {} bytes; at most {MAX_PATH_BYTES} can be sent", key.len());
        return Err(Error::invalid_argument(argument, why));
    }
    let mut path = Vec::with_capacity(prefix.len() + key.len() + 8);
    path.extend_from_slice(prefix.as_bytes());
    for segment in key.as_bytes().split(|byte| *byte == b'/') {
        match segment {
            b"" | b"." => {}
            b".." => pop_segment(&mut path, prefix.len()).ok_or_else(|| {
                Error::invalid_argument(argument, format_args!("'{}' climbs out of the keys with '..'", excerpt(key)))
            })?,
            name => {
                path.push(b'/');
                percent::append_path(&mut path, name);
            }
        }
    }
    // Go keeps a trailing slash, although etcd ignores it.
    if key.ends_with('/') {
        path.push(b'/');
    }
    if path.len() > MAX_PATH_BYTES {
        let why = format!("has {} bytes as a URL path; at most {MAX_PATH_BYTES} can be sent", path.len());
        return Err(Error::invalid_argument(argument, why));
    }
    Ok(percent::ascii(path))
}

/// The canonical form of a keys prefix, encoded: a leading slash, no trailing one.
pub fn encoded_prefix(prefix: &str) -> Result<String> {
    encoded("prefix", "", prefix.trim_end_matches('/'))
}

/// The canonical form of a root in v3's flat key space: not encoded, with a leading slash and no trailing one. The top
/// level is the empty string.
pub fn root(argument: &str, root: &str) -> Result<String> {
    Ok(percent::decode(&encoded(argument, "", root.trim_end_matches('/'))?))
}

/// Removes the last segment. Returns None if there is none after the prefix.
fn pop_segment(path: &mut Vec<u8>, prefix: usize) -> Option<()> {
    let slash = path.get(prefix..)?.iter().rposition(|byte| *byte == b'/')?;
    path.truncate(prefix + slash);
    Some(())
}

fn excerpt(key: &str) -> String {
    let mut shown: String = key.chars().take(80).collect();
    if shown.len() < key.len() {
        shown.push_str("...");
    }
    shown
}

/// The key that liveness checks read. A missing key is the cheapest read, and the response still has the store's index.
/// The read needs a quorum, so it fails on a partitioned member.
pub const ABSENT_KEY: &str = "/_etcd_client_is_this_member_alive";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_become_paths_as_in_go() {
        let cases = [
            ("", "/v2/keys"),
            ("/", "/v2/keys/"),
            ("foo", "/v2/keys/foo"),
            ("/foo", "/v2/keys/foo"),
            ("foo/", "/v2/keys/foo/"),
            ("//a//./b/../c//", "/v2/keys/a/c/"),
            ("a b?c", "/v2/keys/a%20b%3Fc"),
            ("/%2e%2e/x", "/v2/keys/%252e%252e/x"),
            ("a/..", "/v2/keys"),
            ("a/../", "/v2/keys/"),
            ("./", "/v2/keys/"),
        ];
        for (key, path) in cases {
            assert_eq!(encoded("key", "/v2/keys", key).expect(key), path, "{key}");
        }
    }

    #[test]
    fn no_key_climbs_out_of_its_prefix() {
        for key in ["..", "../members", "/../x", "a/../../members", "a/b/../../../x"] {
            let error = encoded("key", "/v2/keys", key).expect_err(key);
            assert!(error.message().starts_with("key: '"), "{key}");
        }
    }

    #[test]
    fn prefixes_are_made_canonical() {
        for (prefix, expected) in [("", ""), ("/", ""), ("v2/keys", "/v2/keys"), ("//v2//keys/", "/v2/keys")] {
            assert_eq!(encoded_prefix(prefix).expect(prefix), expected);
        }
    }

    #[test]
    fn roots_are_made_canonical_and_stay_plain_text() {
        for (written, expected) in [("", ""), ("/", ""), ("team/a b/", "/team/a b"), ("//team//%41/./", "/team/%41")] {
            assert_eq!(root("root", written).expect(written), expected);
        }
        assert!(root("root", "/../x").expect_err("above the top").message().starts_with("root: "));
    }

    #[test]
    fn an_absurdly_long_key_is_refused() {
        assert!(encoded("key", "/v2/keys", &"x".repeat(70_000)).is_err());
    }
}
