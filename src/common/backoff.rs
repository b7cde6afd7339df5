//! Exponential backoff between retries, with jitter so that clients do not retry in step.

use std::time::Duration;

use super::random;

#[derive(Debug)]
pub struct Backoff {
    first: Duration,
    max: Duration,
    failures: u32,
}

impl Backoff {
    pub const fn between(first: Duration, max: Duration) -> Backoff {
        Backoff { first, max, failures: 0 }
    }

    pub fn reset(&mut self) {
        self.failures = 0;
    }

    /// Returns a random pause between 50% and 100% of a ceiling that doubles each time, up to `max`.
    pub fn next_pause(&mut self) -> Duration {
        let ceiling = self.first.checked_mul(1 << self.failures.min(20)).unwrap_or(self.max).min(self.max);
        self.failures = self.failures.saturating_add(1);
        ceiling.mul_f64(0.5 + random::generator().f64() / 2.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_a_limit_and_start_anew_after_success() {
        const FIRST: Duration = Duration::from_millis(50);
        const MAX: Duration = Duration::from_secs(3);
        let mut backoff = Backoff::between(FIRST, MAX);
        let pauses: Vec<_> = (0..20).map(|_| backoff.next_pause()).collect();
        assert!(pauses[0] >= FIRST / 2 && pauses[0] <= FIRST, "{pauses:?}");
        assert!(pauses[3] >= FIRST * 4 && pauses[19] >= MAX / 2, "{pauses:?}");
        assert!(pauses.iter().all(|pause| *pause <= MAX), "{pauses:?}");
        backoff.reset();
        assert!(backoff.next_pause() <= FIRST);
    }
}
