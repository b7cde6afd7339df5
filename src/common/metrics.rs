//! A client's counters, and their text in the exposition format of Prometheus.

use std::fmt::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::error::{Error, Result};

/// The upper bounds of a histogram's buckets, in microseconds.
const BOUNDS: [u64; 14] = [
    500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000,
    10_000_000,
];

/// Keeps the text small enough for infallible allocation.
const MAX_PREFIX_LEN: usize = 200;

#[derive(Debug, Default)]
pub struct Metrics {
    pub call_duration: Histogram,
    pub failed_calls: Counter,
    pub attempts: Counter,
    pub failovers: Counter,
    pub connections: Counter,
    pub watch_reconnects: Counter,
    pub watch_lag: Histogram,
    pub lost_leases: Counter,
}

#[derive(Debug, Default)]
pub struct Counter(AtomicU64);

#[derive(Debug, Default)]
pub struct Histogram {
    /// Not cumulative, so that an observation changes only one. The last has no upper bound.
    buckets: [Counter; BOUNDS.len() + 1],
    micros: Counter,
}

impl Counter {
    pub fn add(&self, amount: u64) {
        self.0.fetch_add(amount, Ordering::Relaxed);
    }

    fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

impl Histogram {
    pub fn observe(&self, duration: Duration) {
        let micros = u64::try_from(duration.as_micros()).unwrap_or(u64::MAX);
        if let Some(bucket) = self.buckets.get(BOUNDS.iter().take_while(|bound| micros > **bound).count()) {
            bucket.add(1);
        }
        self.micros.add(micros);
    }

    /// Returns the number of observations that it has written.
    fn write(&self, text: &mut String, name: &str, help: &str) -> Result<u64, fmt::Error> {
        writeln!(text, "# HELP {name} {help}\n# TYPE {name} histogram")?;
        let mut count = 0;
        for (position, bucket) in self.buckets.iter().enumerate() {
            count += bucket.get();
            let bound = BOUNDS.get(position).map_or_else(|| "+Inf".to_owned(), |bound| seconds(*bound));
            writeln!(text, "{name}_bucket{{le=\"{bound}\"}} {count}")?;
        }
        writeln!(text, "{name}_sum {}\n{name}_count {count}", seconds(self.micros.get()))?;
        Ok(count)
    }
}

impl Metrics {
    /// Every name begins with `prefix` and an underscore.
    pub fn to_text(&self, prefix: &str) -> Result<String> {
        let is_name = prefix.starts_with(|first: char| !first.is_ascii_digit())
            && prefix.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
        if !is_name || prefix.len() > MAX_PREFIX_LEN {
            let why = format!("must be 1 to {MAX_PREFIX_LEN} letters, digits and underscores, with no digit first");
            return Err(Error::invalid_argument("prefix", why));
        }
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = self.write(&mut text, prefix);
        Ok(text)
    }

    fn write(&self, text: &mut String, prefix: &str) -> fmt::Result {
        let name = format!("{prefix}_call_duration_seconds");
        let calls = self.call_duration.write(text, &name, "Time of a call, with all its attempts.")?;
        let name = format!("{prefix}_watch_lag_seconds");
        self.watch_lag.write(text, &name, "Time that a batch of events waited for the application.")?;
        for (name, value, help) in [
            ("calls", calls, "Calls to the cluster that have ended."),
            ("failed_calls", self.failed_calls.get(), "Calls that ended without a response from etcd."),
            ("attempts", self.attempts.get(), "Attempts of calls at an endpoint."),
            ("failovers", self.failovers.get(), "Times that a call went on to another endpoint."),
            ("connections", self.connections.get(), "Connections opened."),
            ("watch_reconnects", self.watch_reconnects.get(), "Watch connections that broke or were given up."),
            ("lost_leases", self.lost_leases.get(), "Leases of sessions, locks and registrations that were lost."),
        ] {
            let name = format!("{prefix}_{name}_total");
            writeln!(text, "# HELP {name} {help}\n# TYPE {name} counter\n{name} {value}")?;
        }
        Ok(())
    }
}

fn seconds(micros: u64) -> String {
    let text = format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_are_cumulative_and_include_their_bound() {
        let (histogram, mut text) = (Histogram::default(), String::new());
        for micros in [500, 501, 10_000_000, 20_000_000] {
            histogram.observe(Duration::from_micros(micros));
        }
        assert_eq!(histogram.write(&mut text, "h", "Help."), Ok(4));
        for (bound, count) in [("0.0005", 1), ("0.001", 2), ("5", 2), ("10", 3), ("+Inf", 4)] {
            assert!(text.contains(&format!("h_bucket{{le=\"{bound}\"}} {count}\n")), "{text}");
        }
        assert!(text.ends_with("h_sum 30.001001\nh_count 4\n"), "{text}");
    }
}
