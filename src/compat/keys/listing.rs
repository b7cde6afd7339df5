//! Reads a directory page by page. v3 has no directories, so a non-recursive listing also receives deeper keys. When a
//! page ends inside a subdirectory, the next one skips the remainder of it.

use bytes::Bytes;

use super::tree::Tree;
use super::tree_key::{TreeKey, node_key};
use crate::common::error::Result;
use crate::common::memory;
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse};

/// Page sizes, in keys. A page with few children is followed by a small one, which reads less of the next large
/// subdirectory.
const FIRST_PAGE: usize = 1024;
const MIN_PAGE: usize = 100;
const MAX_PAGE: usize = 10_000;

/// The intended maximum size of a page, estimated from the previous page.
const MAX_PAGE_BYTES: usize = 8 << 20;

pub struct Listing {
    /// The directory's prefix, such as `/a/`.
    directory: Bytes,
    end: Bytes,
    /// Where the next page begins.
    next: Bytes,
    is_recursive: bool,
    page: usize,
    /// The directory's own marker, or the first key in it.
    itself: Option<KeyValue>,
    /// Files and directory markers. Missing markers are synthesized.
    kept: Vec<KeyValue>,
}

impl Listing {
    pub fn new(tree_key: &TreeKey, is_recursive: bool) -> Listing {
        let (directory, end) = (tree_key.directory(), tree_key.end());
        let next = directory.clone();
        Listing { directory, end, next, is_recursive, page: FIRST_PAGE, itself: None, kept: Vec::new() }
    }

    /// Revision 0 means the latest. A recursive listing is read in one response, as in v2.
    pub fn next_page(&self, revision: i64) -> RangeRequest {
        let limit = if self.is_recursive { 0 } else { i64::try_from(self.page).unwrap_or(i64::MAX) };
        RangeRequest { key: self.next.clone(), range_end: self.end.clone(), limit, revision, ..Default::default() }
    }

    /// Adds a page. Returns whether there is more to read.
    pub fn add(&mut self, page: RangeResponse) -> Result<bool> {
        let Some(last) = page.kvs.last().map(|last| last.key.clone()) else { return Ok(false) };
        let (count, before) = (page.kvs.len(), self.kept.len());
        memory::reserve(&mut self.kept, count, "the nodes of an answer")?;
        let mut bytes = 0_usize;
        for kv in page.kvs {
            bytes = bytes.saturating_add(kv.key.len()).saturating_add(kv.value.len());
            self.add_key(kv);
        }
        if !page.more {
            return Ok(false);
        }
        let kept = self.kept.len().saturating_sub(before);
        let fitting = MAX_PAGE_BYTES / (bytes / count.max(1)).max(1);
        self.page = kept.saturating_mul(8).min(fitting).clamp(MIN_PAGE, MAX_PAGE);
        self.next = self.next_start(&last);
        Ok(self.next < self.end)
    }

    fn add_key(&mut self, kv: KeyValue) {
        let below = kv.key.get(self.directory.len()..).unwrap_or_default();
        let is_itself = below.is_empty();
        let is_hidden = below.split(|byte| *byte == b'/').any(|name| name.starts_with(b"_"));
        let child_ends = below.iter().position(|byte| *byte == b'/').map(|slash| self.directory.len() + slash + 1);
        if self.itself.is_none() {
            self.itself = Some(kv.clone());
        }
        let child = match child_ends {
            _ if is_itself || is_hidden => return,
            Some(end) if !self.is_recursive && end < kv.key.len() => {
                KeyValue { key: kv.key.slice(..end), value: Bytes::new(), lease: 0, ..kv }
            }
            _ => kv,
        };
        // The first key in a subdirectory represents it.
        if self.kept.last().is_none_or(|last| last.key != child.key) {
            self.kept.push(child);
        }
    }

    /// The first key after `last` that can belong to another child.
    fn next_start(&self, last: &Bytes) -> Bytes {
        let below = last.get(self.directory.len()..).unwrap_or_default();
        match below.iter().position(|byte| *byte == b'/') {
            // `0` is the byte after the slash, so `/a/b/...` ends where `/a/b0` begins.
            Some(slash) => [&self.directory, below.get(..slash).unwrap_or_default(), b"0"].concat().into(),
            None => [last, &b"\0"[..]].concat().into(),
        }
    }

    /// Sorts the keys in v2's order and drops those that are not valid in its tree.
    pub fn finish(mut self, root: &str) -> Tree {
        self.kept.retain(|kv| node_key(root, &kv.key).is_some());
        Tree::new(self.itself.unwrap_or_default(), self.kept)
    }
}
