//! Exponential backoff between retries, with jitter so that clients do not retry in step.

use std::time::Duration;

use super::random;

/// All pauses between tries.
pub mod pauses {
    use super::Backoff;

    /// The application waits for the result.
    pub const CALL: Backoff = Backoff::from_ms(10, 500);
    /// Others may wait for it: the requests of a lock's queue, and the refresh of a key.
    pub const WAITER: Backoff = Backoff::from_ms(50, 1000);
    /// Watches, and other work that the library keeps going by itself.
    pub const BACKGROUND: Backoff = Backoff::from_ms(50, 3000);
    /// Renewals and registrations, which have until the end of their TTL.
    pub const LEASE: Backoff = Backoff::from_ms(10, 10_000);
    /// Looks at what has failed, while nothing depends on it.
    pub const RECHECK: Backoff = Backoff::from_ms(500, 30_000);
    /// The checks of a member that a balanced client wants to return to.
    pub const TRIAL: Backoff = Backoff::from_ms(4000, 10_000);
}

#[derive(Debug)]
pub struct Backoff {
    first: Duration,
    max: Duration,
    failures: u32,
}

impl Backoff {
    const fn from_ms(first: u64, max: u64) -> Backoff {
        Backoff { first: Duration::from_millis(first), max: Duration::from_millis(max), failures: 0 }
    }

    /// With another longest pause.
    pub const fn up_to(self, max: Duration) -> Backoff {
        Backoff { max, ..self }
    }

    pub const fn longest(&self) -> Duration {
        self.max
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
        let mut backoff = Backoff { first: FIRST, max: MAX, failures: 0 };
        let pauses: Vec<_> = (0..20).map(|_| backoff.next_pause()).collect();
        assert!(pauses[0] >= FIRST / 2 && pauses[0] <= FIRST, "{pauses:?}");
        assert!(pauses[3] >= FIRST * 4 && pauses[19] >= MAX / 2, "{pauses:?}");
        assert!(pauses.iter().all(|pause| *pause <= MAX), "{pauses:?}");
        backoff.reset();
        assert!(backoff.next_pause() <= FIRST);
    }
}
