//! Ranges of keys in the form that etcd expects, and the namespace that a client puts before them.

use std::borrow::Cow;
use std::ops::Range;

use bytes::Bytes;

use crate::common::error::{Error, Result};
use crate::common::memory;

/// As the start of a range, the smallest key. As its end, no upper bound.
pub const UNBOUNDED: &[u8] = b"\0";

/// Keeps the copies of a configuration small enough for infallible allocation.
const MAX_NAMESPACE_LEN: usize = memory::LARGE;

/// The end of a range as the caller states it.
#[derive(Debug, Clone, Copy)]
pub enum RangeEnd<'a> {
    /// After the last key that begins with the start.
    Prefix,
    /// Before this key. Empty means a single key, and `UNBOUNDED` no upper bound.
    Key(&'a [u8]),
}

/// One key, or the keys from `key` up to but excluding `end`.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct KeyRange<'a> {
    /// Never empty.
    pub key: Cow<'a, [u8]>,
    /// Empty for one key.
    pub end: Cow<'a, [u8]>,
}

impl<'a> KeyRange<'a> {
    pub fn single(key: &'a [u8]) -> Result<KeyRange<'a>> {
        KeyRange::new(key, RangeEnd::Key(b""))
    }

    pub fn new(key: &'a [u8], end: RangeEnd<'a>) -> Result<KeyRange<'a>> {
        let end: Cow<'a, [u8]> = match end {
            RangeEnd::Prefix => prefix_end(key)?.into(),
            RangeEnd::Key(end) => end.into(),
        };
        if key.is_empty() && end.is_empty() {
            return Err(Error::invalid_argument("key", "is empty, which only the start of a range may be"));
        }
        Ok(KeyRange { key: if key.is_empty() { UNBOUNDED } else { key }.into(), end })
    }

    pub fn try_to_owned(&self) -> Result<KeyRange<'static>> {
        let copy = |key| memory::copy_bytes(key, "a key").map(Cow::Owned);
        Ok(KeyRange { key: copy(&self.key)?, end: copy(&self.end)? })
    }

    pub fn is_single(&self) -> bool {
        self.end.is_empty()
    }

    pub fn overlaps(&self, other: &KeyRange<'_>) -> bool {
        self.contains(&other.key) || other.contains(&self.key)
    }

    fn contains(&self, key: &[u8]) -> bool {
        match &*self.end {
            [] => *key == *self.key,
            UNBOUNDED => *key >= *self.key,
            end => (&*self.key..end).contains(&key),
        }
    }

    /// Removes `key` and all smaller keys from the range.
    pub fn start_after(&mut self, key: &[u8]) -> Result<()> {
        if *key >= *self.key {
            let mut next = memory::vec_with_capacity(key.len() + 1, "a key")?;
            next.extend_from_slice(key);
            next.push(0);
            self.key = next.into();
        }
        Ok(())
    }
}

/// The smallest key that is greater than all keys with this prefix, or `UNBOUNDED` if there is none.
pub fn prefix_end(prefix: &[u8]) -> Result<Vec<u8>> {
    let mut end = memory::copy_bytes(prefix, "a key")?;
    while let Some(last) = end.pop() {
        if let Some(next) = last.checked_add(1) {
            end.push(next);
            return Ok(end);
        }
    }
    Ok(UNBOUNDED.to_vec())
}

/// The prefix of all keys of a client's native calls. The default is the whole store.
#[derive(Debug, Clone)]
pub struct Namespace {
    prefix: Vec<u8>,
    end: Vec<u8>,
}

impl Default for Namespace {
    fn default() -> Namespace {
        Namespace { prefix: Vec::new(), end: UNBOUNDED.to_vec() }
    }
}

impl Namespace {
    pub fn new(prefix: &[u8]) -> Result<Namespace> {
        if prefix.len() > MAX_NAMESPACE_LEN {
            let why =
                format!("has {} bytes, which is more than the {MAX_NAMESPACE_LEN} that are accepted", prefix.len());
            return Err(Error::invalid_argument("prefix", why));
        }
        Ok(Namespace { prefix: prefix.to_vec(), end: prefix_end(prefix)? })
    }

    pub fn prefix(&self) -> &[u8] {
        &self.prefix
    }

    /// The start and the end of a range in the store.
    pub fn in_store(&self, range: &KeyRange<'_>) -> Result<(Vec<u8>, Vec<u8>)> {
        let join = |[first, second]: [&[u8]; 2]| memory::collect(first.iter().chain(second).copied(), "a key");
        Ok((join([&self.prefix, &range.key])?, join(self.range_end(&range.end))?))
    }

    /// The end of a range in the store, as two pieces to concatenate. An unbounded range ends with the namespace.
    pub fn range_end<'a>(&'a self, end: &'a [u8]) -> [&'a [u8]; 2] {
        match end {
            [] => [b"", b""],
            UNBOUNDED => [b"", &self.end],
            _ => [&self.prefix, end],
        }
    }
}

/// The keys in the store that belong to receipts.
pub type ReceiptRange = Range<Bytes>;

/// Follows the application's prefix, which may have other keys too.
const RECEIPT_FOLDER: &[u8] = b"etcd-receipt/";

/// The prefix below which a client keeps its receipts, inside its namespace.
#[derive(Debug, Clone)]
pub struct ReceiptPrefix(Namespace);

impl ReceiptPrefix {
    pub fn new(prefix: &[u8]) -> Result<ReceiptPrefix> {
        if prefix.is_empty() {
            return Err(Error::invalid_argument("prefix", "is empty; name one such as \"receipts/\""));
        }
        Namespace::new(prefix).map(ReceiptPrefix)
    }

    pub fn prefix(&self) -> &[u8] {
        self.0.prefix()
    }

    pub fn in_store(&self, namespace: &Namespace) -> Result<ReceiptRange> {
        let start = [namespace.prefix(), self.0.prefix(), RECEIPT_FOLDER].concat();
        let end = prefix_end(&start)?;
        Ok(start.into()..end.into())
    }
}

/// Whether a key has the form of a receipt, of any client.
pub fn is_receipt(key: &[u8]) -> bool {
    key.windows(RECEIPT_FOLDER.len()).any(|part| part == RECEIPT_FOLDER)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_stays_inside_its_namespace() {
        let cases: [[&[u8]; 3]; 8] = [
            [b"", b"a", b"b"],
            [b"", b"a\xff\xff", b"b"],
            [b"", b"\xff", b"\0"],
            [b"", b"", b"\0"],
            [b"n/", b"a", b"n/b"],
            [b"n/", b"\xff", b"n0"],
            [b"n\xff", b"", b"o"],
            [b"\xff", b"", b"\0"],
        ];
        for [namespace, prefix, end] in cases {
            let range = KeyRange::new(prefix, RangeEnd::Prefix).unwrap();
            assert_eq!(
                Namespace::new(namespace).unwrap().range_end(&range.end).concat(),
                end,
                "{namespace:?} {prefix:?}"
            );
        }
    }

    #[test]
    fn starting_after_a_key_never_widens_the_range() {
        for (after, start) in [("a", "b"), ("b", "b\0"), ("bb", "bb\0")] {
            let mut range = KeyRange::new(b"b", RangeEnd::Prefix).unwrap();
            range.start_after(after.as_bytes()).unwrap();
            assert_eq!((&*range.key, &*range.end), (start.as_bytes(), &b"c"[..]));
        }
    }
}
