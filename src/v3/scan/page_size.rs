//! Chooses how many keys a scan asks for. etcd limits a response by keys and not by bytes, so the size of the next
//! values is guessed from the last ones. A page should arrive within a third of the time that its call has left.

use std::time::Duration;

use crate::common::key_value::Entry;
use crate::common::memory;
use crate::net::grpc::stream::SHARED_WINDOW;

/// The most keys to ask for while their size is unknown: 48 MiB if all have etcd's largest value.
const PROBE_KEYS: u64 = 32;

/// By how much a request may exceed the last response. etcd builds all of a response that is then refused.
const GROWTH: u64 = 16;
const GROWTH_AFTER_FAILURE: u64 = 2;

/// The size of a page if the caller leaves it to the library.
const DEFAULT_KEYS: u64 = 4096;
const DEFAULT_BYTES: usize = 4 << 20;

/// Larger pages are no faster.
const MAX_BYTES: usize = 16 << 20;

/// The bytes per second that a link is taken to carry. A response may be slow for other reasons than its size, so only
/// a missed deadline proves that it carries less.
const ASSUMED_RATE: u64 = 128 << 10;

pub struct PageSize {
    /// The most keys of a page.
    pub max_keys: u64,
    max_bytes: u64,
    /// What `plan` has chosen for the next request.
    wanted_bytes: u64,
    /// In the last response. 0 before the first.
    bytes_per_key: u64,
    bytes_per_second: u64,
    /// The most keys of the next request, whatever their size.
    ceiling: u64,
    growth: u64,
}

impl PageSize {
    /// A `page_len` of 0 means the default.
    pub fn new(page_len: u64, max_response_bytes: usize) -> PageSize {
        let (max_keys, bytes) = if page_len == 0 { (DEFAULT_KEYS, DEFAULT_BYTES) } else { (page_len, MAX_BYTES) };
        let max_bytes = bytes.min(max_response_bytes / 2) as u64;
        PageSize {
            max_keys,
            max_bytes,
            wanted_bytes: max_bytes,
            bytes_per_key: 0,
            bytes_per_second: ASSUMED_RATE,
            ceiling: PROBE_KEYS,
            growth: GROWTH,
        }
    }

    /// Fits the next request to the `time` that it has, if that is limited.
    pub fn plan(&mut self, time: Option<Duration>) {
        let arriving = |time: Duration| u128::from(self.bytes_per_second).saturating_mul(time.as_millis()) / 3000;
        self.wanted_bytes =
            time.and_then(|time| arriving(time).try_into().ok()).unwrap_or(u64::MAX).min(self.max_bytes);
    }

    /// The limit of the next request. It grows with the keys that a filter `skipped` in the last response, so that
    /// short pages do not need a request for every few of them.
    pub fn limit(&self, wanted_keys: u64, skipped: u64) -> u64 {
        let fitting = self.wanted_bytes.checked_div(self.bytes_per_key).unwrap_or(u64::MAX).max(1);
        wanted_keys.min(self.max_keys).max(DEFAULT_KEYS.min(2 * skipped)).min(fitting).min(self.ceiling)
    }

    /// The size above which a response is refused, as soon as its first bytes announce it. Refusing less than the
    /// server sends unasked would save nothing.
    pub fn max_response(&self) -> usize {
        usize::try_from(2 * self.wanted_bytes).unwrap_or(usize::MAX).max(SHARED_WINDOW as usize)
    }

    /// Whether the chunks of a stream fit the link, the memory and the pages. etcd aims at 1.5 MiB, and allows twice that.
    pub fn has_room_for_chunks(&self) -> bool {
        self.wanted_bytes >= 3 << 20 && self.max_keys >= DEFAULT_KEYS
    }

    /// Whether so many keys like the last ones make a large response.
    pub fn is_large(&self, keys: u64) -> bool {
        keys.saturating_mul(self.bytes_per_key) > SHARED_WINDOW.into()
    }

    pub fn record(&mut self, keys: u64, bytes: usize) {
        self.bytes_per_key = bytes as u64 / keys.max(1) + size_of::<Entry>() as u64;
        self.ceiling = self.ceiling.max(self.growth.saturating_mul(keys));
    }

    /// Records a response that took `elapsed` of its `time`.
    pub fn record_speed(&mut self, bytes: usize, elapsed: Duration, time: Option<Duration>) {
        let measured = rate(bytes as u64, elapsed);
        // A short response that was in time shows only the latency.
        if measured > self.bytes_per_second || time.is_some_and(|time| elapsed > time / 3) {
            self.bytes_per_second = measured.max(self.bytes_per_second.min(ASSUMED_RATE));
        }
    }

    /// Records that only `bytes` of a response had arrived at its deadline, after `elapsed`.
    pub fn slow_down(&mut self, bytes: u64, elapsed: Duration) {
        let measured = if bytes == 0 { ASSUMED_RATE } else { rate(bytes, elapsed) };
        self.bytes_per_second = self.bytes_per_second.min(measured);
    }

    /// Records that there was no memory for a response.
    pub fn save_memory(&mut self) {
        self.max_bytes = self.max_bytes.min((self.wanted_bytes / 2).max(memory::LARGE as u64));
    }

    /// Records that `limit` keys were too many. Returns false if there is no smaller request.
    pub fn shrink(&mut self, limit: u64) -> bool {
        (self.ceiling, self.growth) = ((limit / 8).clamp(1, PROBE_KEYS), GROWTH_AFTER_FAILURE);
        limit > 1
    }
}

fn rate(bytes: u64, elapsed: Duration) -> u64 {
    (u128::from(bytes) * 1_000_000 / elapsed.as_micros().max(1)).try_into().unwrap_or(u64::MAX)
}
