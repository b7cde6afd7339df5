//! Chooses how many keys a scan asks for. etcd limits a response by keys and not by bytes, so the size of the next
//! values is guessed from the last ones.

use crate::common::key_value::Entry;

/// The most keys to ask for while their size is unknown: 48 MiB if all have etcd's largest value.
const PROBE_KEYS: u64 = 32;

/// The size of a page if the caller leaves it to the library.
const DEFAULT_KEYS: u64 = 4096;
const DEFAULT_BYTES: usize = 4 << 20;

/// Larger pages are no faster, and may not arrive within a timeout.
const MAX_BYTES: usize = 16 << 20;

pub struct PageSize {
    /// The most keys of a page.
    pub max_keys: u64,
    wanted_bytes: u64,
    /// How many keys are expected to fit into `wanted_bytes`.
    fitting: u64,
    /// Set once a response was too large. From then on `fitting` at most doubles.
    has_overflowed: bool,
}

impl PageSize {
    /// A `page_len` of 0 means the default.
    pub fn new(page_len: u64, max_response_bytes: usize) -> PageSize {
        let (max_keys, bytes) = if page_len == 0 { (DEFAULT_KEYS, DEFAULT_BYTES) } else { (page_len, MAX_BYTES) };
        let wanted_bytes = bytes.min(max_response_bytes / 2) as u64;
        PageSize { max_keys, wanted_bytes, fitting: PROBE_KEYS, has_overflowed: false }
    }

    /// The limit of the next request. It grows with the keys that a filter `skipped` in the last response, so that
    /// short pages do not need a request for every few of them.
    pub fn limit(&self, wanted_keys: u64, skipped: u64) -> u64 {
        wanted_keys.min(self.max_keys).max(DEFAULT_KEYS.min(2 * skipped)).min(self.fitting)
    }

    pub fn record(&mut self, keys: u64, bytes: usize) {
        let bytes_per_key = bytes as u64 / keys.max(1) + size_of::<Entry>() as u64;
        let ceiling = if self.has_overflowed { 2 * keys } else { u64::MAX };
        self.fitting = (self.wanted_bytes / bytes_per_key).min(ceiling).max(1);
    }

    /// Records that the response to `limit` keys was too large. Returns false if there is no smaller request.
    pub fn shrink(&mut self, limit: u64) -> bool {
        self.fitting = (limit / 4).clamp(1, PROBE_KEYS);
        self.has_overflowed = true;
        limit > 1
    }
}
