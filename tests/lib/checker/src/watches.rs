//! Checks what a v3 watcher or mirror delivered against the history of the store.
//!
//! The guarantees are those that etcd's robustness tests check, and two for states and lost history.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A key-value. As a change, version 0 is a delete.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Entry {
    pub key: String,
    pub value: String,
    pub version: i64,
    pub create_revision: i64,
    pub mod_revision: i64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub entry: Entry,
    pub previous: Option<Entry>,
}

/// Every change of keys that did not exist before, in order.
#[derive(Debug, Clone, Default)]
pub struct History {
    pub changes: Vec<Entry>,
    /// The revision of the last compaction.
    pub compacted: i64,
    /// Whether the server erases the deletes of that revision, so that a client must count it as lost too.
    pub erases_deletes: bool,
}

/// What a watcher asked for.
#[derive(Debug, Clone, Default)]
pub struct Request {
    pub keys: Range<String>,
    pub skip_puts: bool,
    pub skip_deletes: bool,
    pub prev_kv: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Seen {
    /// A new watcher began after this revision, or with a state.
    Start(Option<i64>),
    Batch {
        events: Vec<Event>,
        revision: i64,
    },
    State {
        entries: Vec<Entry>,
        revision: i64,
    },
    /// A mirror's answer to a get of all its keys.
    Read {
        entries: Vec<Entry>,
        revision: i64,
    },
    /// The watcher said that all changes up to this revision were delivered.
    Progress(i64),
    /// The watcher said that the history up to this revision is gone.
    Compacted(i64),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Guarantee {
    /// Events come in the order of the history, and revisions never fall.
    Ordered,
    Unique,
    /// One batch has all events of a revision.
    Atomic,
    /// A watcher begins with the first event after its start.
    Resumable,
    /// No event is missing.
    Reliable,
    /// No event comes after a report that its revision was delivered.
    TrueProgress,
    /// Each event is in the history, with the same value, version and revisions.
    TrueEvent,
    TruePrevious,
    /// A batch has events, and only those that were asked for.
    Filtered,
    /// A state is the content of the store at its revision.
    TrueState,
    /// History is skipped only if it was compacted.
    TrueCompaction,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub of: Guarantee,
    pub revision: i64,
}

impl Seen {
    /// The revision up to which the reader is up to date after this.
    pub fn revision(&self) -> i64 {
        match self {
            Seen::Start(after) => after.unwrap_or(0),
            Seen::Batch { revision, .. } | Seen::State { revision, .. } | Seen::Read { revision, .. } => *revision,
            Seen::Progress(revision) | Seen::Compacted(revision) => *revision,
        }
    }
}

impl Request {
    fn selects(&self, change: &Entry) -> bool {
        let is_skipped = if change.version == 0 { self.skip_deletes } else { self.skip_puts };
        self.keys.contains(&change.key) && !is_skipped
    }
}

impl History {
    /// The number of changes up to a revision.
    fn count(&self, revision: i64) -> usize {
        self.changes.partition_point(|change| change.mod_revision <= revision)
    }

    fn state(&self, keys: &Range<String>, revision: i64) -> impl Iterator<Item = &Entry> {
        let mut state = BTreeMap::new();
        state.extend(self.changes[..self.count(revision)].iter().map(|change| (&change.key, change)));
        state.into_values().filter(|entry| entry.version != 0 && keys.contains(&entry.key))
    }

    fn previous(&self, index: usize) -> Option<&Entry> {
        let earlier = self.changes[..index].iter().rfind(|change| change.key == self.changes[index].key);
        earlier.filter(|entry| entry.version != 0)
    }
}

/// Returns all violations of a reader that has had the time to reach the end of the history.
pub fn check(history: &History, request: &Request, seen: &[Seen]) -> Vec<Violation> {
    let (delivered, skipped, violations) = Default::default();
    let mut check =
        Check { history, request, delivered, skipped, violations, revision: 0, start: None, awaits_state: false };
    seen.iter().for_each(|seen| check.step(seen));
    for (index, change) in history.changes.iter().enumerate().filter(|(_, change)| request.selects(change)) {
        let is_covered = check.delivered.contains(&index) || check.skipped.contains(&index);
        check.require(is_covered, Guarantee::Reliable, change.mod_revision);
    }
    check.violations
}

struct Check<'a> {
    history: &'a History,
    request: &'a Request,
    /// Indexes of the changes that came as events.
    delivered: BTreeSet<usize>,
    /// Indexes of the changes that a start, a state or a compaction stands for.
    skipped: BTreeSet<usize>,
    /// The highest revision that was reported.
    revision: i64,
    /// Where the watcher began, until its first event.
    start: Option<i64>,
    awaits_state: bool,
    violations: Vec<Violation>,
}

impl Check<'_> {
    fn require(&mut self, holds: bool, of: Guarantee, revision: i64) {
        if !holds {
            self.violations.push(Violation { of, revision });
        }
    }

    fn step(&mut self, seen: &Seen) {
        let revision = seen.revision();
        let is_behind_compaction = self.revision < self.history.compacted;
        match seen {
            Seen::Start(None) => {
                self.awaits_state = true;
                return;
            }
            Seen::Progress(0) if self.awaits_state => return,
            Seen::Start(Some(_)) => self.skip_to(revision),
            Seen::Progress(_) => self.require(!self.awaits_state, Guarantee::TrueProgress, revision),
            Seen::Batch { events, .. } => self.batch(events, revision),
            Seen::Read { entries, .. } => self.state(entries, revision),
            Seen::State { entries, .. } => {
                self.require(self.awaits_state || is_behind_compaction, Guarantee::TrueCompaction, revision);
                self.state(entries, revision);
            }
            Seen::Compacted(_) => {
                let first_kept = self.history.compacted + i64::from(self.history.erases_deletes);
                self.require(revision < first_kept, Guarantee::TrueCompaction, revision);
                self.skip_to(revision);
            }
        }
        self.require(revision >= self.revision, Guarantee::Ordered, revision);
        self.revision = self.revision.max(revision);
    }

    fn skip_to(&mut self, revision: i64) {
        self.skipped.extend(self.history.count(self.revision)..self.history.count(revision));
        self.start = Some(revision);
    }

    fn state(&mut self, entries: &[Entry], revision: i64) {
        self.require(self.history.state(&self.request.keys, revision).eq(entries), Guarantee::TrueState, revision);
        self.skip_to(revision);
        self.awaits_state = false;
    }

    fn batch(&mut self, events: &[Event], revision: i64) {
        let Some(Event { entry: first, .. }) = events.first() else {
            return self.require(false, Guarantee::Filtered, revision);
        };
        self.require(!self.awaits_state, Guarantee::TrueState, revision);
        let changes = &self.history.changes;
        if let Some(start) = self.start.take() {
            let due = changes[self.history.count(start)..].iter().find(|change| self.request.selects(change));
            self.require(due == Some(first), Guarantee::Resumable, first.mod_revision);
        }
        let last = self.delivered.last().map(|index| changes[*index].mod_revision);
        self.require(last != Some(first.mod_revision), Guarantee::Atomic, first.mod_revision);
        events.iter().for_each(|event| self.event(event, revision));
    }

    fn event(&mut self, Event { entry, previous }: &Event, batch_revision: i64) {
        let (history, revision) = (self.history, entry.mod_revision);
        let mut candidates = history.count(revision - 1)..history.count(revision);
        let Some(index) = candidates.find(|index| history.changes[*index] == *entry) else {
            return self.require(false, Guarantee::TrueEvent, revision);
        };
        if !self.delivered.insert(index) {
            return self.require(false, Guarantee::Unique, revision);
        }
        self.require(self.delivered.last() == Some(&index), Guarantee::Ordered, revision);
        self.require(self.revision < revision && revision <= batch_revision, Guarantee::TrueProgress, revision);
        self.require(self.request.selects(entry), Guarantee::Filtered, revision);
        // etcd reads the previous value when it sends the event, which can be after a compaction.
        let is_gone = previous.is_none() && revision <= history.compacted;
        let expected = history.previous(index).filter(|_| self.request.prev_kv);
        self.require(is_gone || previous.as_ref() == expected, Guarantee::TruePrevious, revision);
    }
}
