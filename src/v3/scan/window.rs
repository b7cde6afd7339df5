//! Chooses where the range of a request ends.
//!
//! etcd counts all keys of a range, whatever the limit, so asking for the whole remainder with each page takes
//! quadratic time. A *window* is a start of the remainder that is expected to hold a few pages. A bad guess costs only
//! time: a wide window makes etcd count more keys, and a narrow one gives a short or empty response.

use crate::common::memory;

/// etcd counts about this many keys in the time that one more request takes.
const KEYS_PER_REQUEST: u64 = 1000;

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

/// A window holds three short pages, so that most are full. With long ones, the counting would cost more than that saves.
fn wanted_keys(limit: u64) -> u64 {
    limit.saturating_add(2 * limit.min(KEYS_PER_REQUEST) + KEYS_PER_REQUEST)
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
