//! Where a key of v2's tree lies among the flat keys of v3: the file `/a/b` is the key `/a/b`; the directory `/a` is the key
//! `/a/`, its marker, and whatever begins with it. So `etcdctl get --prefix /a/` shows what is in the directory.

use bytes::Bytes;

use crate::common::error::{Error, Result};
use crate::common::percent;
use crate::common::status::Status;
use crate::types::key_path;
use crate::types::keys::KeysSettings;

/// What the HTTP paths of v2's keys begin with; a prefix behind it is a directory in which all keys of a client lie.
const OF_V2: &str = "/v2/keys";

/// A key as v2 sees it, below the root that the client was given.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TreeKey {
    /// With the root in front, and without a slash at its end.
    path: String,
    /// How much of it is the root.
    root: usize,
}

impl TreeKey {
    /// Resolves empty segments, `.` and `..` as v2 does; refuses keys that climb out.
    pub fn new(argument: &str, settings: &KeysSettings, key: &str) -> Result<TreeKey> {
        let encoded = key_path::encoded(argument, &settings.prefix, key)?;
        let Some(below) = encoded.strip_prefix(OF_V2).filter(|below| below.is_empty() || below.starts_with('/')) else {
            let why = format!(
                "the keys prefix '{}' is a place of the v2 API alone, which no endpoint serves there: begin it with {OF_V2}, or leave it unset",
                settings.prefix
            );
            return Err(Error::new(Status::Unsupported, why));
        };
        let key = percent::decode(below.trim_end_matches('/'));
        let root = settings.root.len();
        Ok(TreeKey { path: format!("{}{key}", settings.root), root })
    }

    /// The root of the tree, which can be listed but neither written nor deleted.
    pub fn is_root(&self) -> bool {
        self.path.len() == self.root
    }

    /// As v2 names it.
    pub fn key(&self) -> &str {
        self.path.get(self.root..).filter(|key| !key.is_empty()).unwrap_or("/")
    }

    /// The flat key of the file.
    pub fn file(&self) -> Bytes {
        Bytes::copy_from_slice(self.path.as_bytes())
    }

    /// What a program means that forgets the slash at the beginning; None below a root, where no such key can be.
    pub fn without_slash(&self) -> Option<&str> {
        if self.root == 0 { self.path.strip_prefix('/').filter(|key| !key.is_empty()) } else { None }
    }

    /// The flat key of the directory itself, and the first of all that lies in it.
    pub fn directory(&self) -> Bytes {
        Bytes::from(format!("{}/", self.path))
    }

    /// The end of what lies in the directory: the key behind the last one that begins like it.
    pub fn end(&self) -> Bytes {
        Bytes::from(format!("{}0", self.path))
    }

    /// The directories above it, from the top; the root is none of them, since it is always there.
    pub fn ancestors(&self) -> impl DoubleEndedIterator<Item = TreeKey> + '_ {
        let below = self.path.get(self.root..).unwrap_or_default();
        let slashes = below.match_indices('/').map(|(slash, _)| slash).filter(|slash| *slash > 0);
        let ends = slashes.collect::<Vec<_>>().into_iter();
        ends.map(|end| TreeKey {
            path: self.path.get(..self.root + end).unwrap_or_default().to_owned(),
            root: self.root,
        })
    }

    /// How many directories are above it.
    pub fn depth(&self) -> usize {
        self.key().matches('/').count().saturating_sub(1)
    }

    pub fn child(&self, name: &str) -> TreeKey {
        TreeKey { path: format!("{}/{name}", self.path), root: self.root }
    }
}

/// A flat key as v2 would show it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shown<'a> {
    /// `/a/b`, for the directory too.
    pub key: &'a str,
    /// Whether it is the marker of a directory.
    pub is_directory: bool,
}

/// None for what has no place in v2's tree, such as `a`, `/a//b` or what is no text: programs that speak v3 may have such keys.
pub fn shown<'a>(root: &str, flat: &'a [u8]) -> Option<Shown<'a>> {
    let below = std::str::from_utf8(flat).ok()?.strip_prefix(root)?;
    let is_directory = below.ends_with('/');
    let key = if is_directory { below.get(..below.len() - 1)? } else { below };
    // By bytes: names are short, and a listing has many.
    let mut segments = key.strip_prefix('/')?.as_bytes().split(|byte| *byte == b'/');
    let has_place = segments.all(|segment| !matches!(segment, b"" | b"." | b".."));
    has_place.then_some(Shown { key, is_directory })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(root: &str, key: &str) -> TreeKey {
        let settings = KeysSettings { root: root.into(), ..KeysSettings::default() };
        TreeKey::new("key", &settings, key).expect(key)
    }

    #[test]
    fn a_key_is_itself_and_a_directory_is_all_that_begins_with_it() {
        for (root, key, file) in [("", "a/b", "/a/b"), ("", "//a/./x/../b c/", "/a/b c"), ("/team", "/a", "/team/a")] {
            let place = place(root, key);
            assert_eq!(place.file(), file);
            assert_eq!((place.directory(), place.end()), (format!("{file}/").into(), format!("{file}0").into()));
            assert_eq!(place.key(), file.strip_prefix(root).expect("below the root"));
        }
    }

    #[test]
    fn the_root_is_the_root_wherever_it_lies() {
        for root in ["", "/team/app"] {
            let place = place(root, "a/..");
            assert!(place.is_root() && place.ancestors().next().is_none());
            assert_eq!((place.key(), place.directory()), ("/", format!("{root}/").into()));
        }
    }

    #[test]
    fn the_directories_above_a_key_come_from_the_top() {
        let above = |root: &str| {
            let place = place(root, "/a/b/c");
            place.ancestors().map(|above| above.key().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(above(""), ["/a", "/a/b"]);
        assert_eq!(above("/team/app"), ["/a", "/a/b"]);
        assert_eq!(place("/team", "/a").child("b"), place("/team", "/a/b"));
        assert_eq!((place("", "a/b").without_slash(), place("", "/").without_slash()), (Some("a/b"), None));
        assert_eq!(place("/team", "/a").without_slash(), None);
    }

    #[test]
    fn a_prefix_of_v2_is_a_directory_and_another_one_is_refused() {
        let with = |prefix: &str| KeysSettings { prefix: prefix.into(), ..KeysSettings::default() };
        assert_eq!(TreeKey::new("key", &with("/v2/keys/app%20one"), "/a").expect("a place").file(), "/app one/a");
        for prefix in ["/v2/keysx", "/other", ""] {
            let error = TreeKey::new("key", &with(prefix), "/a").expect_err(prefix);
            assert_eq!(error.status(), Status::Unsupported);
        }
    }

    #[test]
    fn flat_keys_are_shown_as_v2_would_name_them() {
        let file = |key| Some(Shown { key, is_directory: false });
        assert_eq!(shown("", b"/a/b"), file("/a/b"));
        assert_eq!(shown("", b"/a/b/"), Some(Shown { key: "/a/b", is_directory: true }));
        assert_eq!(shown("/team", b"/team/a"), file("/a"));
        for stranger in [&b"a"[..], b"/", b"", b"/a//b", b"/a/../b", b"/./a", b"/a//", b"\xff"] {
            assert_eq!(shown("", stranger), None, "{stranger:?}");
        }
        assert_eq!(shown("/team", b"/teamwork"), None);
    }
}
