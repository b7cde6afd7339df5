//! How v2's tree is stored in v3's flat keys. This is stored data, which the keys API and migration share.
//!
//! The file `/a/b` is the key `/a/b`. The directory `/a` is the key `/a/`, called its marker, and all keys with that prefix.
//! So `etcdctl get --prefix /a/` lists the directory. A TTL is a lease, whose id tells what it is for.

use bytes::Bytes;

use crate::common::random;

/// Takes the flat key that a file of the directory's name would have.
pub fn marker_of(name: &str) -> String {
    format!("{name}/")
}

pub fn is_marker(key: &[u8]) -> bool {
    key.ends_with(b"/")
}

/// The exclusive end of a directory's key range. Takes its marker, with or without the slash.
pub fn end_of(marker: &[u8]) -> Bytes {
    [marker.strip_suffix(b"/").unwrap_or(marker), b"0"].concat().into()
}

/// The first key that can follow this one.
pub fn after(key: &[u8]) -> Bytes {
    [key, b"\0"].concat().into()
}

/// A flat key as v2 would show it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeKey<'a> {
    /// Such as `/a/b`; a directory has no trailing slash either.
    pub key: &'a str,
    /// Whether it is the marker of a directory.
    pub is_directory: bool,
}

/// Returns None for a key that is not valid in v2's tree, such as `a`, `/a//b` or invalid UTF-8. A v3 program can
/// create such keys.
pub fn node_key<'a>(root: &str, flat: &'a [u8]) -> Option<NodeKey<'a>> {
    let below = std::str::from_utf8(flat).ok()?.strip_prefix(root)?;
    let is_directory = below.ends_with('/');
    let key = if is_directory { below.get(..below.len() - 1)? } else { below };
    // Splits bytes for speed: names are short, and a listing has many.
    let mut segments = key.strip_prefix('/')?.as_bytes().split(|byte| *byte == b'/');
    let is_valid = segments.all(|segment| !matches!(segment, b"" | b"." | b".."));
    is_valid.then_some(NodeKey { key, is_directory })
}

const NAME_DIGITS: usize = 20;

/// The last segment of an in-order key. No number is above the revision that has created its key, and that revision also
/// puts the directory's marker.
pub fn in_order_name(number: u64) -> String {
    format!("{number:0NAME_DIGITS$}")
}

pub fn is_in_order_name(name: &str) -> bool {
    name.len() == NAME_DIGITS && name.bytes().all(|byte| byte.is_ascii_digit())
}

/// The id of a file's lease starts with "v2k", and that of a directory's with "v2d". Any other lease may hold keys that the
/// library does not know of.
const FILE_TAG: i64 = 0x76_326b;
const DIRECTORY_TAG: i64 = 0x76_3264;
const TAG_SHIFT: u32 = 40;

/// The ids of files' leases are all above this one.
pub const LAST_DIRECTORY_ID: i64 = ((DIRECTORY_TAG + 1) << TAG_SHIFT) - 1;

/// Set in the id of a lease granted for a refresh, so that watches can recognize the refresh and report no event.
const REFRESH_BIT: i64 = 1 << (TAG_SHIFT - 1);

/// The byte after a directory's tag is its depth, which tells from any key on the lease whose TTL that is. It counts the
/// levels of the flat key, so that clients with different roots agree: the marker `/a/b/` has 2.
const DEPTH_SHIFT: u32 = 32;

/// Why a key gets a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    Value,
    Refresh,
    Directory { depth: u8 },
}

impl Reason {
    /// For one of the library's leases.
    pub fn of(id: i64) -> Reason {
        if is_of_directory(id) {
            return Reason::Directory { depth: (id >> DEPTH_SHIFT) as u8 };
        }
        if id & REFRESH_BIT == 0 { Reason::Value } else { Reason::Refresh }
    }

    /// Returns None if the marker lies too deep.
    pub fn for_directory(marker: &[u8]) -> Option<Reason> {
        let depth = slashes(marker).count().checked_sub(1)?;
        Some(Reason::Directory { depth: u8::try_from(depth).ok()? })
    }
}

pub fn is_of_file(id: i64) -> bool {
    id >> TAG_SHIFT == FILE_TAG
}

pub fn is_of_directory(id: i64) -> bool {
    id >> TAG_SHIFT == DIRECTORY_TAG
}

pub fn is_ours(id: i64) -> bool {
    is_of_file(id) || is_of_directory(id)
}

/// If a key is on the lease of a directory, the marker of that directory. It is the key itself or a prefix of it.
pub fn directory_of(key: &[u8], id: i64) -> Option<&[u8]> {
    let Reason::Directory { depth } = Reason::of(id) else { return None };
    key.get(..=slashes(key).nth(depth.into())?)
}

/// The lease that gives a key a TTL of its own, or 0. One that it has inherited from a directory does not.
pub fn own_lease(key: &[u8], id: i64) -> i64 {
    if directory_of(key, id).is_some_and(|directory| directory != key) { 0 } else { id }
}

fn slashes(key: &[u8]) -> impl Iterator<Item = usize> {
    key.iter().enumerate().filter(|(_, byte)| **byte == b'/').map(|(position, _)| position)
}

/// Whether a put that changed a key's lease from `before` to `id` was a refresh. etcd's history can have refreshes that
/// kept their lease.
pub fn is_refreshed(id: i64, before: Option<i64>) -> bool {
    is_of_file(id) && (Reason::of(id) == Reason::Refresh || before == Some(id))
}

pub fn new_lease_id(reason: Reason) -> i64 {
    let random_below = |end| random::generator().i64(0..end);
    match reason {
        Reason::Value => FILE_TAG << TAG_SHIFT | random_below(REFRESH_BIT),
        Reason::Refresh => FILE_TAG << TAG_SHIFT | REFRESH_BIT | random_below(REFRESH_BIT),
        Reason::Directory { depth } => {
            DIRECTORY_TAG << TAG_SHIFT | i64::from(depth) << DEPTH_SHIFT | random_below(1 << DEPTH_SHIFT)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_leases_are_known_by_their_ids() {
        for reason in [Reason::Value, Reason::Refresh].repeat(500) {
            let id = new_lease_id(reason);
            assert!(is_ours(id) && id > 0);
            assert_eq!(is_refreshed(id, Some(7)), reason == Reason::Refresh);
            assert!(is_refreshed(id, Some(id)), "the same lease as before, and a value brings a new one");
        }
        for foreign in [0, 1, -1, i64::MAX, 0x694d_7b01_2345_6789] {
            assert!(!is_ours(foreign) && !is_refreshed(foreign, Some(foreign)));
        }
    }

    #[test]
    fn the_id_of_a_directory_tells_which_key_shows_its_ttl() {
        let id = new_lease_id(Reason::for_directory(b"/a/b/").expect("a small depth"));
        assert_eq!(id >> DEPTH_SHIFT, 0x7632_6402);
        assert!(!is_refreshed(id, Some(id)));
        assert_eq!(own_lease(b"/a/b/", id), id);
        for below in [&b"/a/b/c"[..], b"/a/b/c/", b"/a/b/c/d"] {
            assert_eq!((directory_of(below, id), own_lease(below, id)), (Some(&b"/a/b/"[..]), 0));
        }
        assert_eq!((directory_of(b"/a/b", id), own_lease(b"/a/b", id)), (None, id), "a v3 program has put it there");
        assert_eq!(Reason::for_directory(format!("{}/", "/a".repeat(256)).as_bytes()), None);
    }

    #[test]
    fn flat_keys_are_shown_as_v2_would_name_them() {
        let file = |key| Some(NodeKey { key, is_directory: false });
        assert_eq!(node_key("", b"/a/b"), file("/a/b"));
        assert_eq!(node_key("", b"/a/b/"), Some(NodeKey { key: "/a/b", is_directory: true }));
        assert_eq!(node_key("/team", b"/team/a"), file("/a"));
        for foreign in [&b"a"[..], b"/", b"", b"/a//b", b"/a/../b", b"/./a", b"/a//", b"\xff"] {
            assert_eq!(node_key("", foreign), None, "{foreign:?}");
        }
        assert_eq!(node_key("/team", b"/teamwork"), None);
    }
}
