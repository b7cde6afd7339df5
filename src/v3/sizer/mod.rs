//! Chooses how many keys go into each request of whatever reads or writes in *parts*: scans, first states, listings of the
//! keys API, lists of keys and batches. Parts begin small, grow while they are quick, and shrink after a slow or broken one.
//!
//! etcd limits a response by keys and not by bytes, so the size of the next values is guessed from the last ones. It has
//! built a response before the client learns its size. So one that is larger than was wanted is still taken, if it can
//! arrive in time. Only a scan, which is there to save memory, also refuses one for its size.
//!
//! Main types: `Sizer` (decides, and does no I/O) and `Transfer` (follows the response to one part).
//!
//! Start reading at `Sizer::keys`, then `Sizer::on_failed_read`.

mod transfer;

use std::time::Duration;

pub use self::transfer::Transfer;
use crate::common::error::Error;
use crate::common::key_value::Entry;
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::channel::SHARED_WINDOW;

/// The most keys to ask for while their size is unknown: 48 MiB if all have etcd's largest value.
const FIRST_KEYS: u64 = 32;

/// Most directories fit into one request.
const FIRST_KEYS_OF_LISTING: u64 = 1024;

/// The most that a part may have, in percent of the last one.
const GROWTH: u64 = 1600;

/// etcd has built a failed part in vain. At this pace, the next failure wastes a quarter of what has arrived before it.
const GROWTH_AFTER_FAILURE: u64 = 125;

/// Parts that share one deadline have no time for so many round trips.
const GROWTH_AFTER_FAILURE_IN_HASTE: u64 = 200;

/// The size of a scan's page if the caller leaves it to the library.
pub const PAGE_KEYS: u64 = 4096;
const PAGE_BYTES: usize = 4 << 20;

/// The largest response that a scan holds. It can be reached where large values follow small ones.
const MAX_SCAN_RESPONSE: usize = 32 << 20;

/// Larger parts are no faster, for a range and for a list of single keys.
const MAX_RANGE_BYTES: usize = 16 << 20;
const MAX_LIST_BYTES: usize = 256 << 10;

/// By default, etcd doubles the keys in a chunk of RangeStream until it has up to this size, and halves them above twice that.
const CHUNK_BYTES: u64 = 3 << 19;

/// etcd builds several megabytes ahead of a stream's reader, which are wasted if the stream ends early.
const MIN_STREAM_BYTES: u64 = 32 << 20;

/// The bytes per second that a link is taken to carry. A response may be slow for other reasons than its size, so only
/// a missed deadline proves that it carries less. For a write, that would be too late.
const ASSUMED_READ_RATE: u64 = 128 << 10;
const ASSUMED_WRITE_RATE: u64 = 32 << 10;

/// About what arrives in the time of one more request between two data centres.
const BYTES_PER_ROUND_TRIP: u64 = 2 << 20;

/// etcd reads about so many keys in the time that it needs for any request.
const SHORT_PART_KEYS: u64 = 100;

/// How many short parts even a small range gets. Many stores have a few large subdirectories, one for each program.
const MIN_SHORT_PARTS: u64 = 3;

/// How long etcd should work on a part, beyond its time for one key. It applies nothing else meanwhile.
const MAX_WORK: Duration = Duration::from_millis(100);

#[derive(Clone, Copy)]
pub struct Sizer {
    max_bytes: u64,
    /// What the next part has, if that is limited. It should take a third of this.
    time: Option<Duration>,
    /// In the last response. 0 before the first.
    bytes_per_key: u64,
    bytes_per_second: u64,
    assumed_rate: u64,
    first_keys: u64,
    /// The most keys of the next part, whatever their size.
    ceiling: u64,
    growth: u64,
    /// Of the parts that `record_work` has seen.
    quickest: Duration,
    /// How many parts `record_skip` has kept short.
    short_parts: u64,
}

/// `max_response` is the client's limit for one response.
impl Sizer {
    fn new(first_keys: u64, max_bytes: usize, assumed_rate: u64) -> Sizer {
        Sizer {
            max_bytes: max_bytes as u64,
            time: None,
            bytes_per_key: 0,
            bytes_per_second: assumed_rate,
            assumed_rate,
            first_keys,
            ceiling: first_keys,
            growth: GROWTH,
            quickest: Duration::MAX,
            short_parts: 0,
        }
    }

    pub fn for_scan(has_page_len: bool, max_response: usize) -> Sizer {
        let bytes = if has_page_len { MAX_RANGE_BYTES } else { PAGE_BYTES };
        Sizer::new(FIRST_KEYS, bytes.min(max_response / 2), ASSUMED_READ_RATE)
    }

    pub fn for_listing(max_response: usize) -> Sizer {
        Sizer::new(FIRST_KEYS_OF_LISTING, MAX_RANGE_BYTES.min(max_response / 2), ASSUMED_READ_RATE)
    }

    pub fn for_gets(max_response: usize) -> Sizer {
        Sizer::new(FIRST_KEYS, MAX_LIST_BYTES.min(max_response / 2), ASSUMED_READ_RATE)
    }

    /// If a put `may_be_costly`, the first goes alone, and the caller uses `record_work`.
    pub fn for_puts(may_be_costly: bool) -> Sizer {
        Sizer::new(if may_be_costly { 1 } else { u64::MAX }, MAX_LIST_BYTES, ASSUMED_WRITE_RATE)
    }

    /// A batch is as small as its crowd. Its response should leave room for the other calls on its connection.
    pub fn for_batches(time: Duration) -> Sizer {
        Sizer { time: Some(time), ..Sizer::new(u64::MAX, SHARED_WINDOW as usize / 2, MAX_LIST_BYTES as u64 * 3) }
    }

    /// Fits the next part to the `time` that it has. None if smaller parts would not help to meet the deadline.
    pub fn plan(&mut self, time: Option<Duration>) {
        self.time = time;
    }

    /// How much the link is known to carry in the time of a part.
    pub fn carried_bytes(&self) -> u64 {
        let carried = |time: Duration| u128::from(self.bytes_per_second).saturating_mul(time.as_millis()) / 3000;
        self.time.and_then(|time| carried(time).try_into().ok()).unwrap_or(u64::MAX)
    }

    /// The size that the next part should have.
    pub fn bytes(&self) -> u64 {
        self.carried_bytes().min(self.max_bytes)
    }

    /// The size above which a part is far larger than was wanted.
    pub fn oversize(&self) -> u64 {
        (2 * self.bytes()).max(SHARED_WINDOW.into())
    }

    /// The most that a part should have on any link.
    pub fn max_part_bytes(&self) -> u64 {
        (2 * self.max_bytes).max(SHARED_WINDOW.into())
    }

    /// The most keys of the next part.
    pub fn keys(&self) -> u64 {
        self.bytes().checked_div(self.bytes_per_key).unwrap_or(u64::MAX).clamp(1, self.ceiling.max(1))
    }

    /// The same for the first part of a call. The values that earlier calls have seen do not show that these are small.
    pub fn keys_of_first_part(&self) -> u64 {
        self.keys().min(self.first_keys)
    }

    /// Whether so many keys like the last ones make a large response.
    pub fn is_large(&self, keys: u64) -> bool {
        keys.saturating_mul(self.bytes_per_key) > SHARED_WINDOW.into()
    }

    /// Whether a chunk of keys like the last ones has no more of them than a page. With smaller values, etcd would take
    /// tens of thousands at once, however large the next ones are.
    pub fn bounds_chunks(&self) -> bool {
        PAGE_KEYS.saturating_mul(self.bytes_per_key) >= CHUNK_BYTES
    }

    /// Whether so many keys like the last ones should come from RangeStream, whose chunks must fit the link and the memory.
    pub fn is_worth_a_stream(&self, keys: u64) -> bool {
        let is_long = keys > 4 * PAGE_KEYS && keys.saturating_mul(self.bytes_per_key) >= MIN_STREAM_BYTES;
        is_long && self.bounds_chunks() && self.bytes() >= 2 * CHUNK_BYTES
    }

    /// Records the size of a response.
    pub fn record(&mut self, keys: u64, bytes: usize) {
        self.bytes_per_key = bytes as u64 / keys.max(1) + size_of::<Entry>() as u64;
        self.ceiling = self.ceiling.max(self.growth.saturating_mul(keys).div_ceil(100));
    }

    /// Records the time of a part.
    pub fn record_speed(&mut self, bytes: usize, elapsed: Duration) {
        let measured = rate(bytes as u64, elapsed);
        // A short part that was in time shows only the latency.
        if measured > self.bytes_per_second || self.time.is_some_and(|time| elapsed > time / 3) {
            self.bytes_per_second = measured.max(self.bytes_per_second.min(self.assumed_rate));
        }
    }

    /// Records that the last response had `keys` keys in `groups` groups, such as subdirectories, and that the caller
    /// wants one key of each and skips the rest of the last. `all_keys` is the size of the whole range.
    ///
    /// A short part for each group saves bytes, but costs a round trip. So parts stay short only while the groups look
    /// large, and until those round trips have cost as much as the whole range would.
    pub fn record_skip(&mut self, groups: u64, keys: u64, all_keys: u64) {
        let bytes_of = |keys: u64| keys.saturating_mul(self.bytes_per_key);
        let has_large_groups = groups <= 1 || bytes_of(keys) / groups > BYTES_PER_ROUND_TRIP;
        let max_short_parts = (bytes_of(all_keys) / BYTES_PER_ROUND_TRIP).max(MIN_SHORT_PARTS);
        if has_large_groups && self.short_parts < max_short_parts {
            self.short_parts += 1;
            self.ceiling = SHORT_PART_KEYS.min(MAX_LIST_BYTES as u64 / self.bytes_per_key.max(1));
        }
    }

    /// Records the time of a part whose cost for etcd does not follow from its bytes. On a long link, that work shows only
    /// beside the time of the quickest part.
    pub fn record_work(&mut self, keys: u64, elapsed: Duration) {
        // The first part may have included a connection and a login, which would pass for a long link.
        let growth = if self.quickest == Duration::MAX { 1 } else { 2 };
        self.quickest = self.quickest.min(elapsed);
        let fitting = |work: Duration| rate(keys, work).saturating_mul(MAX_WORK.as_millis() as u64) / 1000;
        self.ceiling = fitting(elapsed).max(fitting(elapsed - self.quickest).min(keys.saturating_mul(growth)));
    }

    /// Learns from a read that has failed after `elapsed`. Returns whether a smaller one should follow at once.
    pub fn on_failed_read(&mut self, error: &Error, transfer: &Transfer, elapsed: Duration) -> bool {
        let keys = transfer.keys();
        if let Some(bytes) = transfer.abandoned_size() {
            self.bytes_per_key = bytes / keys.max(1);
            return self.shrink(keys);
        }
        match error.status() {
            Status::DeadlineExceeded => {
                let arrived = transfer.arrived();
                let measured = if arrived == 0 { self.assumed_rate } else { rate(arrived, elapsed) };
                self.bytes_per_second = self.bytes_per_second.min(measured);
                self.shrink(keys);
                false
            }
            Status::NoMemory if keys > 1 => {
                self.max_bytes = self.max_bytes.min((self.bytes() / 2).max(memory::LARGE as u64));
                self.shrink(keys)
            }
            // A link that breaks in the middle of a part may still carry a smaller one.
            Status::Cluster => transfer.has_fallback() && self.shrink(keys),
            _ => is_too_large(error) && self.shrink(keys),
        }
    }

    /// Records that so many keys were too many. Returns false if there is no smaller part.
    fn shrink(&mut self, keys: u64) -> bool {
        if keys > 0 {
            reach(Branch::PartShrinks);
            self.ceiling = (keys / 8).clamp(1, FIRST_KEYS);
            self.growth = if self.time.is_some() { GROWTH_AFTER_FAILURE } else { GROWTH_AFTER_FAILURE_IN_HASTE };
        }
        keys > 1
    }
}

/// The limit for a scan's response of so many keys. A first part has none, because it would be refused in every scan of
/// very large values.
pub fn scan_response_limit(keys: u64) -> usize {
    if keys > FIRST_KEYS { MAX_SCAN_RESPONSE } else { usize::MAX }
}

/// Whether the response has exceeded a limit of this client, or of a server.
fn is_too_large(error: &Error) -> bool {
    error.status() == Status::TooLarge
        || error.server().is_some_and(|server| server.message.contains("trying to send message larger than max"))
}

fn rate(count: u64, elapsed: Duration) -> u64 {
    (u128::from(count) * 1_000_000 / elapsed.as_micros().max(1)).try_into().unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The largest part of puts that cost etcd `each`, and the number of parts for 1000 of them. The first logs in.
    fn parts(round_trip_ms: u64, each: Duration) -> (u64, u32) {
        let (mut sizer, mut written, mut largest, mut count) = (Sizer::for_puts(true), 0, 0, 0);
        while written < 1000 {
            let keys = sizer.keys().min(128);
            let login_ms = if count == 0 { 100 } else { 0 };
            sizer.record_work(keys, Duration::from_millis(round_trip_ms + login_ms) + each * keys as u32);
            (written, largest, count) = (written + keys, largest.max(keys), count + 1);
        }
        (largest, count)
    }

    #[test]
    fn costly_puts_hold_etcd_for_at_most_200_ms_on_any_link() {
        for (round_trip_ms, each_ms) in [0, 10, 400].into_iter().flat_map(|it| [1, 5, 20, 60, 90].map(|ms| (it, ms))) {
            let (largest, _) = parts(round_trip_ms, Duration::from_millis(each_ms));
            assert!(largest * each_ms <= 200, "{largest} puts of {each_ms} ms at {round_trip_ms} ms");
        }
    }

    #[test]
    fn a_link_that_breaks_in_large_parts_costs_etcd_less_than_a_third_more() {
        for most_keys in [50, 200, 1000] {
            let (mut sizer, mut built, mut arrived) = (Sizer::for_scan(false, usize::MAX), 0, 0);
            sizer.plan(Some(Duration::from_secs(60)));
            while arrived < 200_000 {
                let keys = sizer.keys();
                built += keys;
                if keys > most_keys {
                    sizer.shrink(keys);
                } else {
                    sizer.record(keys, 1000 * keys as usize);
                    arrived += keys;
                }
            }
            assert!(built * 3 < arrived * 4, "{built} keys for {arrived}, where a part can have {most_keys}");
        }
    }

    #[test]
    fn a_listing_needs_few_round_trips_after_a_failure() {
        let mut sizer = Sizer::for_listing(usize::MAX);
        sizer.shrink(sizer.keys());
        let part = |_| {
            let keys = sizer.keys();
            sizer.record(keys, 10 * keys as usize);
            keys
        };
        assert!((0..12).map(part).sum::<u64>() >= 100_000);
    }

    #[test]
    fn cheap_puts_soon_fill_their_requests_on_any_link() {
        assert_eq!(
            [1, 400].map(|round_trip_ms| parts(round_trip_ms, Duration::from_micros(10))),
            [(128, 11), (128, 15)]
        );
    }
}
