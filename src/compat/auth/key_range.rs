//! Translates the keys of a permission. v2 names a key, or a prefix that ends in `*`; v3 uses ranges.

use bytes::Bytes;

use crate::common::error::{Error, Result};

/// As the end of a range it means unbounded; as the start, the first of all keys.
const UNBOUNDED: &[u8] = b"\0";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRange {
    pub key: Bytes,
    /// The exclusive end; empty for a single key.
    pub end: Bytes,
}

impl KeyRange {
    /// Parses `/a`, `/a*` or `/a/*`, relative to the client's root.
    pub fn from_v2(root: &str, prefix: &str) -> Result<KeyRange> {
        let prefix = if prefix == "*" && !root.is_empty() { "/*" } else { prefix };
        if !root.is_empty() && !prefix.starts_with('/') {
            let why = format_args!("'{prefix}' does not begin with '/', and no key below the root {root} is like that");
            return Err(Error::invalid_argument("prefixes", why));
        }
        Ok(match prefix.strip_suffix('*') {
            None => KeyRange { key: format!("{root}{prefix}").into(), end: Bytes::new() },
            Some("") => KeyRange { key: Bytes::from_static(UNBOUNDED), end: Bytes::from_static(UNBOUNDED) },
            Some(beginning) => {
                let key = format!("{root}{beginning}");
                let end = prefix_end(key.as_bytes());
                KeyRange { key: key.into(), end }
            }
        })
    }

    /// The inverse of `from_v2`. A range that v2 cannot express is written as an interval, because an administrator has
    /// to see it.
    pub fn to_v2(&self, root: &str) -> String {
        let key = String::from_utf8_lossy(&self.key);
        if self.key == UNBOUNDED && self.end == UNBOUNDED && root.is_empty() {
            return "*".to_owned();
        }
        match key.strip_prefix(root).filter(|below| root.is_empty() || below.starts_with('/')) {
            Some(below) if self.end.is_empty() => below.to_owned(),
            Some(below) if self.end == prefix_end(&self.key) => format!("{below}*"),
            _ if self.end.is_empty() => format!("[{key}]"),
            _ if self.end == UNBOUNDED => format!("[{key}, ...)"),
            _ => format!("[{key}, {})", String::from_utf8_lossy(&self.end)),
        }
    }
}

/// The first key after all keys with this prefix.
fn prefix_end(beginning: &[u8]) -> Bytes {
    let kept = beginning.iter().rposition(|byte| *byte < u8::MAX).map_or(0, |last| last.saturating_add(1));
    let mut end = beginning.get(..kept).unwrap_or_default().to_vec();
    match end.last_mut() {
        Some(last) => *last = last.saturating_add(1),
        None => return Bytes::from_static(UNBOUNDED),
    }
    end.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn range(key: &'static str, end: &'static str) -> KeyRange {
        KeyRange { key: key.into(), end: end.into() }
    }

    #[test]
    fn what_is_granted_is_shown_again() {
        for (root, prefix, expected) in [
            ("", "/a", range("/a", "")),
            ("", "/a*", range("/a", "/b")),
            ("", "/a/*", range("/a/", "/a0")),
            ("", "*", range("\0", "\0")),
            ("/team", "/a/*", range("/team/a/", "/team/a0")),
            ("/team", "/*", range("/team/", "/team0")),
        ] {
            let range = KeyRange::from_v2(root, prefix).expect(prefix);
            assert_eq!(range, expected);
            assert_eq!(range.to_v2(root), prefix);
        }
        assert_eq!(KeyRange::from_v2("/team", "*").expect("all keys of the client"), range("/team/", "/team0"));
        assert!(KeyRange::from_v2("/team", "work").is_err(), "that would be another one's");
    }

    #[test]
    fn what_others_have_granted_shows_too() {
        for (root, range, expected) in [
            ("", range("/a", "/x"), "[/a, /x)"),
            ("", range("/a", "\0"), "[/a, ...)"),
            ("/team", range("/other", ""), "[/other]"),
            ("/team", range("/teamwork", "/teamworl"), "[/teamwork, /teamworl)"),
            ("/team", range("\0", "\0"), "[\0, ...)"),
        ] {
            assert_eq!(range.to_v2(root), expected);
        }
    }
}
