//! What one reader was given, and when.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use etcd_client::kv::{Batch, EventKind, KeyValue};
use etcd_test_checker::watches::{Entry, Event, Guarantee, History, Request, Seen, Violation, check};

use super::writers::Write;

#[derive(Clone)]
pub(super) struct Record {
    pub(super) name: &'static str,
    request: Request,
    seen: Arc<Mutex<Vec<(Instant, Seen)>>>,
}

pub(super) struct Verdict {
    pub(super) name: &'static str,
    pub(super) violations: Vec<Violation>,
    /// The longest time from the acknowledgement of a write until the reader had its revision. None: it never had.
    pub(super) delay: Option<Duration>,
    pub(super) seen: Vec<Seen>,
}

impl Record {
    pub(super) fn new(name: &'static str, request: Request) -> Record {
        Record { name, request, seen: Arc::default() }
    }

    fn seen(&self) -> MutexGuard<'_, Vec<(Instant, Seen)>> {
        self.seen.lock().expect("no panic")
    }

    pub(super) fn note(&self, seen: Seen) {
        self.seen().push((Instant::now(), seen));
    }

    pub(super) fn note_batch(&self, Batch { is_state, revision, events, .. }: Batch) {
        assert!(
            events.iter().all(|event| (event.kind == EventKind::Delete) == (event.kv.version() == 0)),
            "{events:?}"
        );
        let events =
            events.iter().map(|event| Event { entry: entry(&event.kv), previous: event.prev_kv.as_ref().map(entry) });
        self.note(match is_state {
            true => Seen::State { entries: events.map(|event| event.entry).collect(), revision },
            false => Seen::Batch { events: events.collect(), revision },
        });
    }

    pub(super) fn revision(&self) -> i64 {
        self.seen().iter().rev().map(|(_, seen)| seen.revision()).find(|revision| *revision > 0).unwrap_or(0)
    }

    /// Changes after the revision `end` need not have come.
    pub(super) fn judge(&self, history: &History, writes: &[Write], end: i64) -> Verdict {
        let (times, seen): (Vec<_>, Vec<_>) = self.seen().iter().cloned().unzip();
        let delay = writes.iter().try_fold(Duration::ZERO, |longest, write| {
            let index = seen.iter().position(|seen| seen.revision() >= write.revision)?;
            Some(longest.max(times[index].saturating_duration_since(write.at)))
        });
        let mut violations = check(history, &self.request, &seen);
        violations.retain(|violation| violation.of != Guarantee::Reliable || violation.revision <= end);
        Verdict { name: self.name, violations, delay, seen }
    }
}

impl Verdict {
    #[track_caller]
    pub(super) fn assert_correct(&self) {
        let Some(first) = self.violations.first() else { return };
        let index = self.seen.iter().position(|seen| seen.revision() >= first.revision).unwrap_or(self.seen.len());
        let near: Vec<_> = self.seen.iter().skip(index.saturating_sub(3)).take(8).collect();
        panic!("{}: {} violations, the first {first:?} near {near:?}", self.name, self.violations.len());
    }
}

pub(super) fn entry(kv: &KeyValue) -> Entry {
    let [key, value] = [kv.key(), kv.value()].map(|bytes| str::from_utf8(bytes).expect("text").to_owned());
    Entry { key, value, version: kv.version(), create_revision: kv.create_revision(), mod_revision: kv.mod_revision() }
}
