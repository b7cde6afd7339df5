//! What is in a directory, page by page. v3 knows no directories: a listing of the children alone jumps over what is below them
//! where a page ends inside of it.

use bytes::Bytes;

use super::tree::Tree;
use super::tree_key::{TreeKey, shown};
use crate::common::error::Result;
use crate::common::memory;
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse};

/// Of keys. A page that brought little is followed by a small one, which may end sooner inside the next large directory.
const FIRST_PAGE: usize = 1024;
const SMALLEST_PAGE: usize = 100;
const LARGEST_PAGE: usize = 10_000;

/// What a page is meant to have at most, going by the one before it.
const BYTES_OF_A_PAGE: usize = 8 << 20;

pub struct Listing {
    /// `/a/`
    directory: Bytes,
    end: Bytes,
    /// Where the next page begins.
    next: Bytes,
    is_recursive: bool,
    page: usize,
    /// The directory's own marker, or the first key in it.
    itself: Option<KeyValue>,
    /// Files, and the markers of directories, which are made up where there are none.
    kept: Vec<KeyValue>,
}

impl Listing {
    pub fn new(place: &TreeKey, is_recursive: bool) -> Listing {
        let (directory, end) = (place.directory(), place.end());
        let next = directory.clone();
        Listing { directory, end, next, is_recursive, page: FIRST_PAGE, itself: None, kept: Vec::new() }
    }

    /// At 0 the newest revision is read. A whole subtree comes as one answer, as in v2.
    pub fn next_page(&self, revision: i64) -> RangeRequest {
        let limit = if self.is_recursive { 0 } else { i64::try_from(self.page).unwrap_or(i64::MAX) };
        RangeRequest { key: self.next.clone(), range_end: self.end.clone(), limit, revision, ..Default::default() }
    }

    /// Whether there is more to read.
    pub fn add(&mut self, page: RangeResponse) -> Result<bool> {
        let Some(last) = page.kvs.last().map(|last| last.key.clone()) else { return Ok(false) };
        let (count, before) = (page.kvs.len(), self.kept.len());
        memory::grow(&mut self.kept, count, "the nodes of an answer")?;
        let mut bytes = 0_usize;
        for kv in page.kvs {
            bytes = bytes.saturating_add(kv.key.len()).saturating_add(kv.value.len());
            self.add_key(kv);
        }
        if !page.more {
            return Ok(false);
        }
        let kept = self.kept.len().saturating_sub(before);
        let of_their_size = BYTES_OF_A_PAGE / (bytes / count.max(1)).max(1);
        self.page = kept.saturating_mul(8).min(of_their_size).clamp(SMALLEST_PAGE, LARGEST_PAGE);
        self.next = self.behind(&last);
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
        // A child directory is known by the first key in it.
        if self.kept.last().is_none_or(|last| last.key != child.key) {
            self.kept.push(child);
        }
    }

    /// The first key behind `last` that can tell of another child.
    fn behind(&self, last: &Bytes) -> Bytes {
        let below = last.get(self.directory.len()..).unwrap_or_default();
        match below.iter().position(|byte| *byte == b'/') {
            // What follows the slash: `/a/b/...` ends where `/a/b0` begins.
            Some(slash) => [&self.directory, below.get(..slash).unwrap_or_default(), b"0"].concat().into(),
            None => [last, &b"\0"[..]].concat().into(),
        }
    }

    /// In the order of v2, without what has no place there.
    pub fn finish(mut self, root: &str) -> Tree {
        self.kept.retain(|kv| shown(root, &kv.key).is_some());
        Tree::new(self.itself.unwrap_or_default(), self.kept)
    }
}
