//! Resolves the key of a call, and names the flat keys that `format.rs` gives it and its directories.

use bytes::Bytes;

use super::format;
use crate::common::error::{Error, Result};
use crate::common::percent;
use crate::common::status::Status;
use crate::types::key_path;
use crate::types::keys::KeysSettings;

/// The HTTP path of v2's keys. Any further part of a client's prefix is a directory that holds all its keys.
const V2_KEYS_PATH: &str = "/v2/keys";

/// A v2 key below the client's configured root.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TreeKey {
    /// Includes the root and has no trailing slash.
    path: String,
    /// The length of the root in `path`.
    root: usize,
}

impl TreeKey {
    /// Resolves empty segments, `.` and `..` as v2 does. Refuses keys that escape the tree.
    pub fn new(argument: &str, settings: &KeysSettings, key: &str) -> Result<TreeKey> {
        let encoded = key_path::encoded(argument, &settings.prefix, key)?;
        let Some(below) = encoded.strip_prefix(V2_KEYS_PATH).filter(|below| below.is_empty() || below.starts_with('/'))
        else {
            let why = format!(
                "the keys prefix '{}' is a place of the v2 API alone, which no endpoint serves there: begin it with {V2_KEYS_PATH}, or leave it unset",
                settings.prefix
            );
            return Err(Error::new(Status::Unsupported, why));
        };
        let key = percent::decode(below.trim_end_matches('/'));
        let root = settings.root.len();
        Ok(TreeKey { path: format!("{}{key}", settings.root), root })
    }

    /// Whether this is the root of the tree, which can be listed but neither written nor deleted.
    pub fn is_root(&self) -> bool {
        self.path.len() == self.root
    }

    /// The key's name in v2.
    pub fn key(&self) -> &str {
        self.path.get(self.root..).filter(|key| !key.is_empty()).unwrap_or("/")
    }

    /// The flat key of the file.
    pub fn file(&self) -> Bytes {
        Bytes::copy_from_slice(self.path.as_bytes())
    }

    /// The key without its leading slash. None below a configured root, where no such key can exist.
    pub fn without_slash(&self) -> Option<&str> {
        if self.root == 0 { self.path.strip_prefix('/').filter(|key| !key.is_empty()) } else { None }
    }

    /// The directory's marker, which is also the start of its key range.
    pub fn directory(&self) -> Bytes {
        format::marker_of(&self.path).into()
    }

    /// The exclusive end of the directory's key range.
    pub fn end(&self) -> Bytes {
        format::end_of(self.path.as_bytes())
    }

    /// The directories above the key, from the top. The root is omitted, since it always exists.
    pub fn ancestors(&self) -> impl DoubleEndedIterator<Item = TreeKey> + '_ {
        let below = self.path.get(self.root..).unwrap_or_default();
        let slashes = below.match_indices('/').map(|(slash, _)| slash).filter(|slash| *slash > 0);
        let ends = slashes.collect::<Vec<_>>().into_iter();
        ends.map(|end| TreeKey {
            path: self.path.get(..self.root + end).unwrap_or_default().to_owned(),
            root: self.root,
        })
    }

    /// The root of the tree, unless that is the root of the whole store.
    pub fn configured_root(&self) -> Option<TreeKey> {
        let path = self.path.get(..self.root).filter(|path| !path.is_empty())?;
        Some(TreeKey { path: path.to_owned(), root: self.root })
    }

    /// The number of ancestors.
    pub fn depth(&self) -> usize {
        self.key().matches('/').count().saturating_sub(1)
    }

    pub fn child(&self, name: &str) -> TreeKey {
        TreeKey { path: format!("{}/{name}", self.path), root: self.root }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree_key(root: &str, key: &str) -> TreeKey {
        let settings = KeysSettings { root: root.into(), ..KeysSettings::default() };
        TreeKey::new("key", &settings, key).expect(key)
    }

    #[test]
    fn a_key_is_itself_and_a_directory_is_all_that_begins_with_it() {
        for (root, key, file) in [("", "a/b", "/a/b"), ("", "//a/./x/../b c/", "/a/b c"), ("/team", "/a", "/team/a")] {
            let tree_key = tree_key(root, key);
            assert_eq!(tree_key.file(), file);
            assert_eq!((tree_key.directory(), tree_key.end()), (format!("{file}/").into(), format!("{file}0").into()));
            assert_eq!(tree_key.key(), file.strip_prefix(root).expect("below the root"));
        }
    }

    #[test]
    fn the_root_is_the_root_wherever_it_lies() {
        for root in ["", "/team/app"] {
            let tree_key = tree_key(root, "a/..");
            assert!(tree_key.is_root() && tree_key.ancestors().next().is_none());
            assert_eq!((tree_key.key(), tree_key.directory()), ("/", format!("{root}/").into()));
        }
    }

    #[test]
    fn the_directories_above_a_key_come_from_the_top() {
        let above = |root: &str| {
            let tree_key = tree_key(root, "/a/b/c");
            tree_key.ancestors().map(|above| above.key().to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(above(""), ["/a", "/a/b"]);
        assert_eq!(above("/team/app"), ["/a", "/a/b"]);
        assert_eq!(tree_key("/team", "/a").child("b"), tree_key("/team", "/a/b"));
        assert_eq!((tree_key("", "a/b").without_slash(), tree_key("", "/").without_slash()), (Some("a/b"), None));
        assert_eq!(tree_key("/team", "/a").without_slash(), None);
    }

    #[test]
    fn a_prefix_of_v2_is_a_directory_and_another_one_is_refused() {
        let with_prefix = |prefix: &str| KeysSettings { prefix: prefix.into(), ..KeysSettings::default() };
        assert_eq!(
            TreeKey::new("key", &with_prefix("/v2/keys/app%20one"), "/a").expect("a place").file(),
            "/app one/a"
        );
        for prefix in ["/v2/keysx", "/other", ""] {
            let error = TreeKey::new("key", &with_prefix(prefix), "/a").expect_err(prefix);
            assert_eq!(error.status(), Status::Unsupported);
        }
    }
}
