//! Tells from the time of requests how long a call may wait for them.
//!
//! A request that takes longer than the quickest ones has queued at a processor or a disk, where one more would only queue
//! too. A request that is always slow has a long way, and another can go beside it at no cost.

use std::time::Duration;

/// The delay if requests do not queue at all, and what is added if they do nothing else.
const MIN_DELAY: Duration = Duration::from_millis(1);
const DELAY_FOR_QUEUEING: Duration = Duration::from_millis(24);

#[derive(Default)]
pub struct Latency {
    /// The lowest of recent requests. Zero before the first.
    lowest: Duration,
    /// A moving average, which is never below `lowest`.
    usual: Duration,
}

impl Latency {
    pub fn record(&mut self, time: Duration) {
        if self.lowest.is_zero() {
            (self.lowest, self.usual) = (time, time);
        }
        // If the client moves to a distant member, the lowest follows within a few hundred requests.
        self.lowest = time.min(self.lowest + self.lowest / 128);
        self.usual = self.lowest.max((7 * self.usual + time) / 8);
    }

    /// How long after its departure a request delays the next batch.
    pub fn delay(&self) -> Duration {
        let queued = (self.usual - self.lowest).as_micros() * 1000 / self.usual.as_micros().max(1);
        MIN_DELAY + DELAY_FOR_QUEUEING * queued as u32 / 1000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delay_after(latency: &mut Latency, requests: usize, micros: u64) -> u128 {
        (0..requests).for_each(|_| latency.record(Duration::from_micros(micros)));
        latency.delay().as_millis()
    }

    #[test]
    fn requests_that_queue_hold_others_back_and_distant_ones_do_not() {
        let mut latency = Latency::default();
        assert_eq!(delay_after(&mut latency, 1, 1000), 1);
        assert!(delay_after(&mut latency, 20, 4000) > 15);
        assert_eq!(delay_after(&mut latency, 500, 30_000), 1);
        assert_eq!(delay_after(&mut latency, 3, 31_000), 1);
    }
}
