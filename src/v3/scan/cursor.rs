//! The position of a scan: what to ask for next, and which part of a response is a page.

use std::borrow::Cow;
use std::collections::VecDeque;

use super::range_stream::Streaming;
use super::window::Window;
use crate::common::error::{Error, Result};
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::memory::SmallAllocations;
use crate::common::status::Status;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Query, Revisions, non_negative};
use crate::types::kv::range::{KeyRange, UNBOUNDED};
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::v3::sizer::{PAGE_KEYS, Sizer};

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
    /// What `read` has to reach, by the server's count. The first response sets it, and so does the first after a skip.
    pub expected: Option<u64>,
    /// Whether the range has ended before the server's count.
    pub is_incomplete: bool,
    /// The keys that a filter removed from the last response.
    skipped: u64,
    /// The keys that the scan may still return. 0 at its end.
    wanted: u64,
    /// The most keys of a page.
    max_keys: u64,
    pub sizer: Sizer,
    /// Whether a member has refused the current page because it has not reached the revision.
    pub(super) is_member_behind: bool,
    /// Of the first page. 0 before that, or if the server tells none.
    pub cluster_id: u64,
    window: Window,
    windows: Windows,
    pub(super) streaming: Streaming,
    /// The last response, and those of its keys that no page has had yet.
    held: Option<(KvResponse, VecDeque<Entry>)>,
    /// Whoever keeps all pages may fill the memory with small ones.
    allocations: SmallAllocations,
}

/// Whether the server takes any key as the end of a range. kine 0.13 takes only the end of a prefix, and finds nothing
/// before any other.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Windows {
    Untried,
    /// The first window was empty. The next request covers the whole remainder, and shows whether that was true.
    InDoubt,
    Work,
    Fail,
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
        let page_len = non_negative("page_len", page_len)?.unsigned_abs();
        let sizer = Sizer::for_scan(page_len != 0, max_response_bytes);
        let max_keys = if page_len == 0 { PAGE_KEYS } else { page_len };
        let streaming = if max_keys >= PAGE_KEYS { Streaming::NotYet } else { Streaming::Over };
        Ok(Cursor { max_keys, streaming, ..Cursor::with_sizer(get.range.try_to_owned()?, query, sizer) })
    }

    /// A cursor whose pages are as long as `sizer` allows. It uses no stream.
    pub fn with_sizer(range: KeyRange<'static>, query: Query, sizer: Sizer) -> Cursor {
        Cursor {
            remainder: range,
            query,
            count: None,
            read: 0,
            expected: None,
            is_incomplete: false,
            skipped: 0,
            wanted: if query.limit == 0 { u64::MAX } else { query.limit.unsigned_abs() },
            max_keys: u64::MAX,
            sizer,
            is_member_behind: false,
            cluster_id: 0,
            window: Window::default(),
            windows: Windows::Untried,
            streaming: Streaming::Over,
            held: None,
            allocations: SmallAllocations::default(),
        }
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
        let window_end = self.window_end().filter(|_| self.windows != Windows::InDoubt);
        let end = window_end.map_or(Cow::Borrowed(&*self.remainder.end), Cow::Owned);
        // With a filter, etcd would read every value of the range whatever the limit. So `accept` filters.
        let (mod_revisions, create_revisions) = Default::default();
        let limit = i64::try_from(self.limit()).unwrap_or(i64::MAX);
        let query = Query { limit, mod_revisions, create_revisions, ..self.query };
        (self.wanted > 0).then(|| (KeyRange { key: Cow::Borrowed(&self.remainder.key), end }, query))
    }

    pub fn has_stream(&self) -> bool {
        matches!(self.streaming, Streaming::Open(_))
    }

    /// The scan goes on with requests, and opens no other stream.
    pub fn end_stream(&mut self) {
        self.streaming = Streaming::Over;
    }

    pub(super) fn should_stream(&self) -> bool {
        match self.streaming {
            Streaming::NotYet => self.sizer.is_worth_a_stream(self.remaining().min(self.wanted)),
            Streaming::Open(_) => true,
            Streaming::Over => false,
        }
    }

    /// The request for all keys that have not been read.
    pub(super) fn rest(&self) -> (KeyRange<'_>, Query) {
        let range = KeyRange { key: Cow::Borrowed(&self.remainder.key), end: Cow::Borrowed(&self.remainder.end) };
        let Query { revision, serializable, keys_only, .. } = self.query;
        (range, Query { revision, serializable, keys_only, ..Query::default() })
    }

    /// Passes over the keys before this one.
    pub fn skip_to(&mut self, key: Vec<u8>) {
        if contains(&self.remainder, &key) {
            (self.remainder.key, self.expected) = (key.into(), None);
        } else if *key > *self.remainder.key {
            self.wanted = 0;
        }
    }

    /// Whether the response to `request` will probably hold up the other calls on its connection.
    pub(super) fn expects_large_page(&self) -> bool {
        self.sizer.is_large(self.limit().min(self.remaining()))
    }

    /// Moves past the response to `request`. Returns its page, unless that would be empty.
    pub(super) fn accept(&mut self, response: KvResponse) -> Result<Option<KvResponse>> {
        let (mut window_end, root) = (self.window_end(), &response.root);
        let first = root.entries.first().map(|entry| entry.key.of(&response.buffer));
        match (self.windows, window_end.as_deref(), first) {
            (Windows::Untried, Some(_), None) => {
                self.windows = Windows::InDoubt;
                return Ok(None);
            }
            (Windows::Untried, Some(_), Some(_)) => self.windows = Windows::Work,
            (Windows::InDoubt, end, first) => {
                let was_missed = first.zip(end).is_some_and(|(first, end)| first < end);
                (self.windows, window_end) = (if was_missed { Windows::Fail } else { Windows::Work }, None);
            }
            _ => {}
        }
        self.advance(response, window_end)
    }

    /// The same for keys from the stream.
    pub(super) fn accept_streamed(&mut self, keys: KvResponse) -> Result<Option<KvResponse>> {
        let page = self.advance(keys, None);
        // After an error the stream is ahead of the cursor.
        if page.is_err() || self.wanted == 0 || !self.sizer.bounds_chunks() {
            self.end_stream();
        }
        page
    }

    pub(super) fn has_unreturned_keys(&self) -> bool {
        self.held.is_some()
    }

    /// Keeps what `accept` has returned for `take_page`.
    pub(super) fn hold(&mut self, response: Option<KvResponse>) {
        self.held = response.map(|mut response| {
            let entries = std::mem::take(&mut response.root.entries);
            (response, entries.into())
        });
    }

    /// A response that is far larger than was wanted becomes several pages.
    pub(super) fn take_page(&mut self) -> Result<Option<KvResponse>> {
        let Some((KvResponse { buffer, root, responder }, entries)) = &mut self.held else { return Ok(None) };
        let mut bytes = 0;
        let fits = |entry: &&Entry| {
            bytes += u64::from(entry.key.len) + u64::from(entry.value.len);
            bytes <= self.sizer.max_part_bytes()
        };
        let len = entries.iter().take_while(fits).count().max(1);
        if len >= entries.len() {
            let last = |(last, entries): (KvResponse, VecDeque<Entry>)| KvResponse {
                root: Part { entries: entries.into(), ..last.root },
                ..last
            };
            return Ok(self.held.take().map(last));
        }
        let mut page = Part { revision: root.revision, count: root.count, more: true, ..Part::empty(PartKind::Get) };
        memory::reserve(&mut page.entries, len, "a page")?;
        page.entries.extend(entries.drain(..len));
        Ok(Some(KvResponse { buffer: buffer.clone(), root: page, responder: *responder }))
    }

    fn advance(&mut self, mut response: KvResponse, window_end: Option<Vec<u8>>) -> Result<Option<KvResponse>> {
        let root = &response.root;
        let expected = self.expected.unwrap_or(self.read.saturating_add_signed(root.count));
        if !root.more && window_end.is_none() {
            let complete = require_complete(self.read + root.entries.len() as u64, expected);
            self.is_incomplete = complete.is_err();
            complete?;
        }
        // A large allocation has been checked already.
        let sizes = [response.buffer.len(), size_of_val(response.root.entries.as_slice())];
        self.allocations.add(sizes.into_iter().filter(|size| *size <= memory::LARGE).sum(), "a page")?;
        self.cluster_id = self.cluster_id.max(response.responder.cluster_id);
        self.expected = Some(expected);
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
            self.sizer.record(len, buffer.len());
            self.window.record(keys, len, root.count.unsigned_abs(), self.limit());
        }
    }

    /// Cuts a response before the first key for which the page has no room.
    fn truncate(&self, page: &mut Part) {
        let room = usize::try_from(self.wanted.min(self.max_keys)).unwrap_or(usize::MAX);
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

    /// It grows with the keys that a filter has removed, so that short pages do not need a request for every few of them.
    fn limit(&self) -> u64 {
        self.wanted.min(self.max_keys).max(PAGE_KEYS.min(2 * self.skipped)).min(self.sizer.keys())
    }

    /// The keys that have been counted and not read. 0 before the first response.
    fn remaining(&self) -> u64 {
        self.count.unwrap_or(0).unsigned_abs().saturating_sub(self.read)
    }

    /// None if the next request covers the whole remainder.
    fn window_end(&self) -> Option<Vec<u8>> {
        if self.windows == Windows::Fail {
            return None;
        }
        let remaining = self.remaining();
        self.window.end(&self.remainder.key, self.limit(), remaining).filter(|end| contains(&self.remainder, end))
    }
}

/// Fails if a range has ended before the server's own `count` of its keys. etcd 3.5.0 counts too few.
pub fn require_complete(read: u64, count: u64) -> Result<()> {
    if read >= count {
        return Ok(());
    }
    let text = format!(
        "the server has counted {count} keys in a range, but has sent only {read}; if it was restored meanwhile, read again, \
         and otherwise upgrade it"
    );
    Err(Error::new(Status::InvalidResponse, text))
}

pub(super) fn contains(range: &KeyRange<'_>, key: &[u8]) -> bool {
    match &*range.end {
        [] => key == &*range.key,
        end => key >= &*range.key && (end == UNBOUNDED || key < end),
    }
}
