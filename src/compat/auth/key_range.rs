//! The keys of a permission: v2 names a key, or a prefix that ends in `*`; v3 has ranges.

use bytes::Bytes;

use crate::common::error::{Error, Result};

/// The end of a range that has none, and as its beginning the first of all keys.
const OPEN: &[u8] = b"\0";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRange {
    pub key: Bytes,
    /// Behind the last key; empty for one key alone.
    pub end: Bytes,
}

impl KeyRange {
    /// `/a`, `/a*` or `/a/*` below the client's root.
    pub fn of(root: &str, prefix: &str) -> Result<KeyRange> {
        let prefix = if prefix == "*" && !root.is_empty() { "/*" } else { prefix };
        if !root.is_empty() && !prefix.starts_with('/') {
            let why = format_args!("'{prefix}' does not begin with '/', and no key below the root {root} is like that");
            return Err(Error::invalid_argument("prefixes", why));
        }
        Ok(match prefix.strip_suffix('*') {
            None => KeyRange { key: format!("{root}{prefix}").into(), end: Bytes::new() },
            Some("") => KeyRange { key: Bytes::from_static(OPEN), end: Bytes::from_static(OPEN) },
            Some(beginning) => {
                let key = format!("{root}{beginning}");
                let end = end_of(key.as_bytes());
                KeyRange { key: key.into(), end }
            }
        })
    }

    /// As `of` takes it. What cannot be said so is shown as a range, because an administrator has to see it.
    pub fn shown(&self, root: &str) -> String {
        let key = String::from_utf8_lossy(&self.key);
        if self.key == OPEN && self.end == OPEN && root.is_empty() {
            return "*".to_owned();
        }
        match key.strip_prefix(root).filter(|below| root.is_empty() || below.starts_with('/')) {
            Some(below) if self.end.is_empty() => below.to_owned(),
            Some(below) if self.end == end_of(&self.key) => format!("{below}*"),
            _ if self.end.is_empty() => format!("[{key}]"),
            _ if self.end == OPEN => format!("[{key}, ...)"),
            _ => format!("[{key}, {})", String::from_utf8_lossy(&self.end)),
        }
    }
}

/// The key behind the last one that begins so.
fn end_of(beginning: &[u8]) -> Bytes {
    let kept = beginning.iter().rposition(|byte| *byte < u8::MAX).map_or(0, |last| last.saturating_add(1));
    let mut end = beginning.get(..kept).unwrap_or_default().to_vec();
    match end.last_mut() {
        Some(last) => *last = last.saturating_add(1),
        None => return Bytes::from_static(OPEN),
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
            let range = KeyRange::of(root, prefix).expect(prefix);
            assert_eq!(range, expected);
            assert_eq!(range.shown(root), prefix);
        }
        assert_eq!(KeyRange::of("/team", "*").expect("all keys of the client"), range("/team/", "/team0"));
        assert!(KeyRange::of("/team", "work").is_err(), "that would be another one's");
    }

    #[test]
    fn what_others_have_granted_shows_too() {
        for (root, range, shown) in [
            ("", range("/a", "/x"), "[/a, /x)"),
            ("", range("/a", "\0"), "[/a, ...)"),
            ("/team", range("/other", ""), "[/other]"),
            ("/team", range("/teamwork", "/teamworl"), "[/teamwork, /teamworl)"),
            ("/team", range("\0", "\0"), "[\0, ...)"),
        ] {
            assert_eq!(range.shown(root), shown);
        }
    }
}
