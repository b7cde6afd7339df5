//! A client's counters, and their text in the exposition format of Prometheus.

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::fmt::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::error::{Error, Result};
use super::mutex::Mutex;

/// The upper bounds of a histogram's buckets, in microseconds.
const BOUNDS: [u64; 14] = [
    500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000,
    10_000_000,
];

/// Keeps the text small enough for infallible allocation.
const MAX_PREFIX_LEN: usize = 200;

#[derive(Debug, Default)]
pub struct Metrics {
    calls: Calls,
    /// Counts in place of `calls`, if the application has asked for the label.
    calls_by_operation: Option<Mutex<BTreeMap<&'static CStr, Calls>>>,
    batches: Counter,
    batched_calls: Counter,
    pub connections: Counter,
    pub watch_reconnects: Counter,
    pub watch_lag: Histogram,
    pub lost_leases: Counter,
}

#[derive(Debug, Default)]
struct Calls {
    duration: Histogram,
    failed: Counter,
    attempts: Counter,
    failovers: Counter,
}

/// One call to the cluster that has ended.
pub struct CallRecord {
    pub duration: Duration,
    pub attempts: u64,
    pub failovers: u64,
    pub has_failed: bool,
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

    pub fn get(&self) -> u64 {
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

    /// `label` is empty or like `operation="kv_get"`. Returns the number of observations that it has written.
    fn write(&self, text: &mut String, name: &str, label: &str) -> Result<u64, fmt::Error> {
        let (mut count, comma) = (0, if label.is_empty() { "" } else { "," });
        for (position, bucket) in self.buckets.iter().enumerate() {
            count += bucket.get();
            let bound = BOUNDS.get(position).map_or_else(|| "+Inf".to_owned(), |bound| seconds(*bound));
            writeln!(text, "{name}_bucket{{{label}{comma}le=\"{bound}\"}} {count}")?;
        }
        let label = in_braces(label);
        writeln!(text, "{name}_sum{label} {}\n{name}_count{label} {count}", seconds(self.micros.get()))?;
        Ok(count)
    }
}

impl Calls {
    fn add(&self, call: &CallRecord) {
        self.duration.observe(call.duration);
        self.attempts.add(call.attempts);
        if call.failovers > 0 {
            self.failovers.add(call.failovers);
        }
        if call.has_failed {
            self.failed.add(1);
        }
    }
}

impl Metrics {
    pub fn new(has_operation_label: bool) -> Metrics {
        Metrics { calls_by_operation: has_operation_label.then(Mutex::default), ..Metrics::default() }
    }

    /// `operation` is None for the library's own calls.
    pub fn record_call(&self, operation: Option<&'static CStr>, call: &CallRecord) {
        match &self.calls_by_operation {
            None => self.calls.add(call),
            Some(by_operation) => by_operation.lock().entry(operation.unwrap_or(c"background")).or_default().add(call),
        }
    }

    pub fn record_batch(&self, calls: usize) {
        self.batches.add(1);
        self.batched_calls.add(calls as u64);
    }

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
        let _ = match &self.calls_by_operation {
            None => self.write(&mut text, prefix, &[(String::new(), &self.calls)]),
            Some(by_operation) => {
                let by_operation = by_operation.lock();
                let label = |operation: &CStr| format!("operation=\"{}\"", operation.to_string_lossy());
                self.write(
                    &mut text,
                    prefix,
                    &Vec::from_iter(by_operation.iter().map(|(name, calls)| (label(name), calls))),
                )
            }
        };
        Ok(text)
    }

    fn write(&self, text: &mut String, prefix: &str, calls: &[(String, &Calls)]) -> fmt::Result {
        let name = format!("{prefix}_call_duration_seconds");
        write_heading(text, &name, "histogram", "Time of a call, with all its attempts.")?;
        let mut counts = Vec::new();
        for (label, calls) in calls {
            counts.push((label.as_str(), calls.duration.write(text, &name, label)?));
        }
        let name = format!("{prefix}_watch_lag_seconds");
        write_heading(text, &name, "histogram", "Time that a batch of events waited for the application.")?;
        self.watch_lag.write(text, &name, "")?;
        let each = |counter: fn(&Calls) -> &Counter| {
            calls.iter().map(|(label, calls)| (label.as_str(), counter(calls).get())).collect()
        };
        let one = |counter: &Counter| vec![("", counter.get())];
        for (name, values, help) in [
            ("calls", counts, "Calls to the cluster that have ended."),
            ("failed_calls", each(|calls| &calls.failed), "Calls that ended without a response from etcd."),
            ("attempts", each(|calls| &calls.attempts), "Attempts of calls at an endpoint."),
            ("failovers", each(|calls| &calls.failovers), "Times that a call went on to another endpoint."),
            ("batches", one(&self.batches), "Transactions in which concurrent calls were combined."),
            ("batched_calls", one(&self.batched_calls), "Calls in those transactions."),
            ("connections", one(&self.connections), "Connections opened."),
            ("watch_reconnects", one(&self.watch_reconnects), "Watch connections that broke or were given up."),
            ("lost_leases", one(&self.lost_leases), "Leases of sessions, locks and registrations that were lost."),
        ] {
            let name = format!("{prefix}_{name}_total");
            write_heading(text, &name, "counter", help)?;
            values.iter().try_for_each(|(label, value)| writeln!(text, "{name}{} {value}", in_braces(label)))?;
        }
        Ok(())
    }
}

fn write_heading(text: &mut String, name: &str, kind: &str, help: &str) -> fmt::Result {
    writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}")
}

fn in_braces(label: &str) -> String {
    if label.is_empty() { String::new() } else { format!("{{{label}}}") }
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
        assert_eq!(histogram.write(&mut text, "h", ""), Ok(4));
        for (bound, count) in [("0.0005", 1), ("0.001", 2), ("5", 2), ("10", 3), ("+Inf", 4)] {
            assert!(text.contains(&format!("h_bucket{{le=\"{bound}\"}} {count}\n")), "{text}");
        }
        assert!(text.ends_with("h_sum 30.001001\nh_count 4\n"), "{text}");
    }
}
