//! The position of a scan: what to ask for next, and which part of a response is a page.
//!
//! etcd counts all keys of a range, whatever the limit, so asking for the whole remainder with each page takes
//! quadratic time. A *window* is a start of the remainder that is expected to hold a few pages. A bad guess costs only
//! time: a wide window makes etcd count more keys, and a narrow one gives a short or empty response.

use std::borrow::Cow;

use super::page_size::PageSize;
use super::range_stream::Streaming;
use crate::common::error::{Error, Result};
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::simulation::{Branch, reach};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Query, Revisions, non_negative};
use crate::types::kv::range::{KeyRange, UNBOUNDED};
use crate::types::kv::response::{KvResponse, Part, Responder};

/// Moves only with a response, so after a failure the same keys are asked for, though perhaps fewer of them.
pub struct Cursor {
    /// The keys that have not been read.
    remainder: KeyRange<'static>,
    /// The caller's options. The first response sets the revision if they do not.
    query: Query,
    /// The keys in the whole range, known from the first response.
    count: Option<i64>,
    /// The keys that have been read, including those that a filter removed.
    read: u64,
    /// The keys that a filter removed from the last response.
    skipped: u64,
    /// The keys that the scan may still return. 0 at its end.
    wanted: u64,
    pub(super) size: PageSize,
    /// Whether a member has refused the current page because it has not reached the revision.
    pub(super) is_member_behind: bool,
    /// Of the first page. 0 before that, or if the server tells none.
    pub cluster_id: u64,
    window: Window,
    pub(super) streaming: Streaming,
    /// The member that has sent the last response with a header.
    responder: Responder,
    /// Whoever keeps all pages may fill the memory with small ones.
    allocations: SmallAllocations,
}

impl Cursor {
    pub fn new(get: &Operation<'_>, page_len: i64, max_response_bytes: usize) -> Result<Cursor> {
        let refuse = |why| Err(Error::invalid_argument("options", why));
        let query = match get.action {
            Action::Get(Query { sort: Some(_), .. }) => {
                return refuse(
                    "a scan refuses «_set_sort», because its pages come in the order of keys; use «etcd_kv_get»",
                );
            }
            Action::Get(query) if !query.count_only => query,
            _ => return refuse("a scan refuses «_set_count_only»; use «etcd_kv_get»"),
        };
        Ok(Cursor {
            remainder: get.range.try_to_owned()?,
            query,
            count: None,
            read: 0,
            skipped: 0,
            wanted: if query.limit == 0 { u64::MAX } else { query.limit.unsigned_abs() },
            size: PageSize::new(non_negative("page_len", page_len)?.unsigned_abs(), max_response_bytes),
            is_member_behind: false,
            cluster_id: 0,
            window: Window::default(),
            streaming: Streaming::default(),
            responder: Responder::default(),
            allocations: SmallAllocations::default(),
        })
    }

    /// The revision that the scan shows. It may be 0 before the first response.
    pub fn revision(&self) -> i64 {
        self.query.revision
    }

    /// Whether a member has answered at the scan's revision, which therefore exists.
    pub(super) fn has_started(&self) -> bool {
        self.count.is_some()
    }

    /// The next request, or None at the end of the scan.
    pub(super) fn request(&self) -> Option<(KeyRange<'_>, Query)> {
        let end = self.window_end().map_or(Cow::Borrowed(&*self.remainder.end), Cow::Owned);
        // With a filter, etcd would read every value of the range whatever the limit. So `accept` filters.
        let (mod_revisions, create_revisions) = Default::default();
        let limit = i64::try_from(self.limit()).unwrap_or(i64::MAX);
        let query = Query { limit, mod_revisions, create_revisions, ..self.query };
        (self.wanted > 0).then(|| (KeyRange { key: Cow::Borrowed(&self.remainder.key), end }, query))
    }

    pub fn has_stream(&self) -> bool {
        matches!(self.streaming, Streaming::Open(_))
    }

    pub fn end_stream(&mut self) {
        self.streaming = Streaming::Over;
    }

    /// Whether the next keys should come from a stream. That costs a connection, and etcd chooses the size of its chunks.
    pub(super) fn should_stream(&self) -> bool {
        match self.streaming {
            Streaming::NotYet => {
                let left = self.count.unwrap_or(0).unsigned_abs().saturating_sub(self.read);
                left.min(self.wanted) > MIN_STREAMED_KEYS && self.size.has_room_for_chunks()
            }
            Streaming::Open(_) => self.wanted > 0,
            Streaming::Over => false,
        }
    }

    /// The request for all keys that have not been read.
    pub(super) fn rest(&self) -> (KeyRange<'_>, Query) {
        let range = KeyRange { key: Cow::Borrowed(&self.remainder.key), end: Cow::Borrowed(&self.remainder.end) };
        let Query { revision, serializable, keys_only, .. } = self.query;
        (range, Query { revision, serializable, keys_only, ..Query::default() })
    }

    /// Makes the next request smaller. Returns false if it asks for one key already.
    pub(super) fn shrink(&mut self) -> bool {
        reach(Branch::ScanPageShrinks);
        self.size.shrink(self.limit())
    }

    /// The largest response that is wanted for `request`. One key cannot be asked for in parts.
    pub(super) fn max_response(&self) -> usize {
        if self.limit() > 1 { self.size.max_response() } else { usize::MAX }
    }

    /// Whether the response to `request` will probably hold up the other calls on its connection.
    pub(super) fn expects_large_page(&self) -> bool {
        let left = self.count.unwrap_or(0).unsigned_abs().saturating_sub(self.read);
        self.size.is_large(self.limit().min(left))
    }

    /// Moves past the response to `request`. Returns its page, unless that would be empty.
    pub(super) fn accept(&mut self, response: KvResponse) -> Result<Option<KvResponse>> {
        self.responder = response.responder;
        self.advance(response, self.window_end())
    }

    /// The same for keys from the stream.
    pub(super) fn accept_streamed(&mut self, keys: KvResponse) -> Result<Option<KvResponse>> {
        let page = self.advance(KvResponse { responder: self.responder, ..keys }, None);
        // After an error the stream is ahead of the cursor.
        if page.is_err() || self.wanted == 0 {
            self.end_stream();
        }
        page
    }

    fn advance(&mut self, mut response: KvResponse, window_end: Option<Vec<u8>>) -> Result<Option<KvResponse>> {
        // A large allocation has been checked already.
        let sizes = [response.buffer.len(), size_of_val(response.root.entries.as_slice())];
        self.allocations.add(sizes.into_iter().filter(|size| *size <= memory::LARGE).sum(), "a page")?;
        self.cluster_id = self.cluster_id.max(response.responder.cluster_id);
        self.learn_from(&response);
        let KvResponse { buffer, root: page, .. } = &mut response;
        self.truncate(page);
        match (page.entries.last().filter(|_| page.more), window_end) {
            (Some(last), _) => self.remainder.start_after(last.key.of(buffer))?,
            (None, Some(end)) => {
                self.remainder.key = end.into();
                self.window.widen();
            }
            (None, None) => self.wanted = 0,
        }
        let read = page.entries.len() as u64;
        page.entries.retain(|entry| self.passes_filters(entry));
        let kept = page.entries.len() as u64;
        self.read += read;
        self.skipped = read - kept;
        self.wanted = self.wanted.saturating_sub(kept);

        (page.revision, page.count, page.more) = (self.query.revision, self.count.unwrap_or(0), self.wanted > 0);
        Ok((kept > 0).then_some(response))
    }

    fn learn_from(&mut self, KvResponse { buffer, root, .. }: &KvResponse) {
        self.count.get_or_insert(root.count);
        if self.query.revision == 0 {
            self.query.revision = root.revision;
        }
        if let Some((first, last)) = root.entries.first().zip(root.entries.last()) {
            let (keys, len) = ([first.key.of(buffer), last.key.of(buffer)], root.entries.len() as u64);
            self.size.record(len, buffer.len());
            self.window.record(keys, len, root.count.unsigned_abs(), self.limit());
        }
    }

    /// Cuts a response before the first key for which the page has no room.
    fn truncate(&self, page: &mut Part) {
        let room = usize::try_from(self.wanted.min(self.size.max_keys)).unwrap_or(usize::MAX);
        let surplus = page.entries.iter().enumerate().filter(|(_, entry)| self.passes_filters(entry)).nth(room);
        if let Some((position, _)) = surplus {
            page.entries.truncate(position);
            page.more = true;
        }
    }

    fn passes_filters(&self, entry: &Entry) -> bool {
        let contains = |Revisions { min, max }, revision| revision >= min && (max == 0 || revision <= max);
        contains(self.query.mod_revisions, entry.mod_revision)
            && contains(self.query.create_revisions, entry.create_revision)
    }

    fn limit(&self) -> u64 {
        self.size.limit(self.wanted, self.skipped)
    }

    /// None if the next request covers the whole remainder.
    fn window_end(&self) -> Option<Vec<u8>> {
        let remaining = self.count?.unsigned_abs().saturating_sub(self.read);
        self.window.end(&self.remainder.key, self.limit(), remaining).filter(|end| contains(&self.remainder, end))
    }
}

pub(super) fn contains(range: &KeyRange<'_>, key: &[u8]) -> bool {
    match &*range.end {
        [] => key == &*range.key,
        end => key >= &*range.key && (end == UNBOUNDED || key < end),
    }
}

/// Fewer keys are read before a stream has gained the time of its connection.
const MIN_STREAMED_KEYS: u64 = 20_000;

/// etcd counts about this many keys in the time that one more request takes.
const KEYS_PER_REQUEST: u64 = 1000;

/// A window should hold about this many pages.
const PAGES: u64 = 3;

/// A remainder of up to this many keys is cheap enough to count with each page.
const SMALL_RANGE: u64 = 10_000;

/// Reads keys as strings of bits. The window covers the keys that share `depth` bits with its start, and those of the
/// next prefix of that length. So one more bit halves it.
#[derive(Debug, Default)]
pub struct Window {
    /// 0 covers all keys.
    depth: usize,
    /// The bits at which earlier pages branch off from the last key, in ascending order. Later keys probably branch off
    /// there too, however long the constant parts between them are.
    branches: Vec<usize>,
    last_key: Vec<u8>,
    /// How many windows in a row have been widened beyond all `branches`.
    misses: u32,
}

impl Window {
    /// The end of the window at `start`, or None for the whole remainder, which has `remaining` keys.
    pub fn end(&self, start: &[u8], limit: u64, remaining: u64) -> Option<Vec<u8>> {
        if remaining <= SMALL_RANGE.max(wanted_keys(limit)) {
            return None;
        }
        let len = self.depth.div_ceil(8);
        let unused_bits = len * 8 - self.depth;
        let mut end: Vec<u8> = start.iter().copied().chain(std::iter::repeat(0)).take(len).collect();
        *end.last_mut()? &= u8::MAX << unused_bits;
        let mut carry = 2u16 << unused_bits;
        for byte in end.iter_mut().rev() {
            let [high, low] = (u16::from(*byte) + carry).to_be_bytes();
            (carry, *byte) = (high.into(), low);
        }
        (carry == 0).then_some(end)
    }

    /// Learns from a response whose first and last `keys` span `len` keys, out of `count` in its window. `limit`
    /// is that of the next request.
    pub fn record(&mut self, keys: [&[u8]; 2], len: u64, count: u64, limit: u64) {
        // Keeps the copies of a key small enough for infallible allocation.
        let [first, last] = keys.map(|key| key.get(..memory::LARGE).unwrap_or(key));
        let previous = if self.last_key.is_empty() { first } else { &self.last_key };
        let branch = common_bits(previous, last);
        self.branches.truncate(self.branches.partition_point(|earlier| *earlier < branch));
        self.branches.push(branch);
        last.clone_into(&mut self.last_key);
        self.misses = 0;

        let wanted = wanted_keys(limit);
        if count / 3 > wanted {
            let span = if len > 1 { common_bits(first, last) } else { branch };
            let by_density = span.saturating_sub(log2(wanted / len.max(1)));
            self.depth = by_density.max(self.depth + 1).min(last.len() * 8);
        } else if count < wanted {
            self.depth = self.depth.saturating_sub(1);
        }
    }

    /// Widens the window after its last key has been read.
    pub fn widen(&mut self) {
        self.depth = match self.branches.iter().rfind(|branch| **branch + 1 < self.depth) {
            Some(branch) => *branch,
            None => {
                self.misses += 1;
                self.depth.saturating_sub(2usize.saturating_pow(self.misses))
            }
        };
    }
}

fn wanted_keys(limit: u64) -> u64 {
    limit.saturating_mul(PAGES).saturating_add(KEYS_PER_REQUEST)
}

fn log2(number: u64) -> usize {
    number.checked_ilog2().unwrap_or(0) as usize
}

/// The length of the common prefix, in bits.
fn common_bits(left: &[u8], right: &[u8]) -> usize {
    let bytes = left.iter().zip(right).take_while(|(left, right)| left == right).count();
    let bits = left.get(bytes).zip(right.get(bytes)).map_or(0, |(left, right)| (left ^ right).leading_zeros());
    bytes * 8 + bits as usize
}
