//! The paths of v2's tree. That of a directory ends with a slash, like its marker. A *name* never does.

use crate::compat::keys::format;

/// A key is copied in one transaction with its directories. Each level takes three of the 128 operations that etcd allows
/// by default.
pub const MAX_DEPTH: usize = 42;

pub fn is_directory(path: &str) -> bool {
    format::is_marker(path.as_bytes())
}

pub fn name_of(path: &str) -> &str {
    path.strip_suffix('/').unwrap_or(path)
}

pub fn depth(path: &str) -> usize {
    name_of(path).matches('/').count()
}

/// The directories above the path, from the root.
pub fn ancestors(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    name_of(path).match_indices('/').filter_map(|(slash, _)| path.get(..=slash))
}

pub fn parent(path: &str) -> &str {
    ancestors(path).next_back().unwrap_or_default()
}

/// The directory with the name of a file, or the file with that of a directory.
pub fn other_kind(path: &str) -> String {
    if is_directory(path) { name_of(path).to_owned() } else { format::marker_of(path) }
}

/// Whether the path has the name `top`, or is below that.
pub fn is_within(top: &str, path: &str) -> bool {
    path.strip_prefix(top).is_some_and(|below| below.is_empty() || below.starts_with('/'))
}

/// Whether a recursive listing of `top` would show the path.
pub fn is_listed_in(top: &str, path: &str) -> bool {
    is_within(top, path) && path.strip_prefix(top).is_some_and(|below| !below.contains("/_"))
}

/// The number of a last segment that has the form of an in-order name.
pub fn in_order_number(path: &str) -> Option<u64> {
    let segment = name_of(path).rsplit('/').next()?;
    if !format::is_in_order_name(segment) {
        return None;
    }
    segment.parse().ok().filter(|number| *number > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_has_the_ancestors_of_a_file_with_its_name() {
        for path in ["/a/b/c", "/a/b/c/"] {
            assert_eq!(Vec::from_iter(ancestors(path)), ["/", "/a/", "/a/b/"]);
            assert_eq!(parent(path), "/a/b/");
            assert_eq!(depth(path), 3);
        }
        assert_eq!(ancestors("/").count(), 0);
    }

    #[test]
    fn a_listing_shows_no_hidden_name_below_its_top() {
        assert!(is_listed_in("/_a", "/_a/b/"));
        assert!(!is_listed_in("/a", "/a/b/_c/d"));
        assert!(!is_listed_in("/a", "/a-b"));
    }
}
