//! Property "watches": no event is lost, doubled or out of order, and progress is true.
//! Each batch is checked as it comes.

use std::collections::BTreeMap;

use etcd_client::kv::{Batch, Event, EventKind, KeyValue};

use super::{Check, Exception, Judge, fits_any_history};
use crate::etcd::{Etcd, KeyRange, Store, messages};
use crate::schedule::{Events, Start, Watching};

/// Whether the client's key-value is the store's. With `keys_only` it has no value or lease.
pub fn is_same(told: &KeyValue, stored: &messages::KeyValue, keys_only: bool) -> bool {
    (told.key(), told.version(), told.create_revision(), told.mod_revision())
        == (&stored.key[..], stored.version, stored.create_revision, stored.mod_revision)
        && (keys_only || (told.value() == stored.value && told.lease().unwrap_or(0) == stored.lease))
}

/// Whether these are exactly the keys of a range at a revision.
pub fn is_state<'a>(
    store: &Store,
    range: &KeyRange,
    revision: i64,
    told: impl IntoIterator<Item = &'a KeyValue>,
    keys_only: bool,
) -> bool {
    let mut stored = store.range(range, revision);
    revision <= store.revision
        && told.into_iter().all(|told| stored.next().is_some_and(|stored| is_same(told, stored, keys_only)))
        && stored.next().is_none()
}

/// Whether a watcher whose last event this was must notice that the store has another history.
pub fn lacks_event(store: &Store, last: Option<&messages::KeyValue>) -> bool {
    last.is_some_and(|last| {
        let revision = last.mod_revision;
        let is_last = |change: &messages::KeyValue| change.key == last.key && change.value == last.value;
        revision > store.compacted
            && (revision > store.revision || !store.changes(revision - 1, revision).iter().any(is_last))
    })
}

/// The first few keys with their mod revisions, for a message.
pub fn summary<'a>(keys: impl IntoIterator<Item = (&'a [u8], i64)>) -> String {
    let keys: Vec<_> = keys.into_iter().map(|(key, revision)| format!("{}@{revision}", key.escape_ascii())).collect();
    let rest = if keys.len() > 8 { format!(" and {} more", keys.len() - 8) } else { String::new() };
    format!("[{}{rest}]", keys[..keys.len().min(8)].join(" "))
}

pub fn told_summary<'a>(told: impl IntoIterator<Item = &'a KeyValue>) -> String {
    summary(told.into_iter().map(|kv| (kv.key(), kv.mod_revision())))
}

pub fn stored_summary<'a>(stored: impl IntoIterator<Item = &'a messages::KeyValue>) -> String {
    summary(stored.into_iter().map(|kv| (&kv.key[..], kv.mod_revision)))
}

/// What a program knows from its watcher.
pub struct WatcherCheck<'a> {
    etcd: &'a Etcd,
    judge: &'a Judge,
    watching: Watching,
    range: KeyRange,
    /// It has all changes up to this revision. 0 before it knows where it starts.
    pub position: i64,
    /// The position that its current watcher was given.
    pub opened_at: i64,
    /// The cluster that was current when it last started over.
    cluster: usize,
    /// That of its current watcher, if that has no state.
    last_event: Option<messages::KeyValue>,
    /// The keys, for a watcher with a state.
    content: BTreeMap<Vec<u8>, KeyValue>,
}

impl<'a> WatcherCheck<'a> {
    pub fn new(etcd: &'a Etcd, judge: &'a Judge, watching: Watching) -> WatcherCheck<'a> {
        let (range, content) = (KeyRange::prefix(watching.keys.prefix()), BTreeMap::new());
        let position = (watching.start == Start::FirstRevision).into();
        WatcherCheck {
            etcd,
            judge,
            watching,
            range,
            position,
            opened_at: position,
            cluster: 0,
            last_event: None,
            content,
        }
    }

    pub fn is_of_former_cluster(&self) -> bool {
        self.cluster != self.etcd.current()
    }

    /// Call this before a new watcher gets the position.
    pub fn start_over_if_replaced(&mut self) {
        if self.is_of_former_cluster() && self.position > 1 {
            self.judge.except(Exception::RevisionOfReplacedCluster);
            self.position = 0;
        }
        self.cluster = self.etcd.current();
        self.last_event = None;
    }

    /// The changes that it has yet to get, up to a revision.
    fn due<'s>(&'s self, store: &'s Store, through: i64) -> impl Iterator<Item = &'s messages::KeyValue> {
        let is_wanted = |change: &messages::KeyValue| match self.watching.events {
            Events::Puts => change.version != 0,
            Events::Deletes => change.version == 0,
            Events::All | Events::WithPrevious => true,
        };
        store
            .changes(self.position, through)
            .iter()
            .filter(move |change| self.range.contains(&change.key) && is_wanted(change))
    }

    /// Whether `holds` for the changes that are due, or else for those that etcd has not erased.
    fn holds_for_due(&self, store: &Store, through: i64, holds: impl Fn(&[&messages::KeyValue]) -> bool) -> bool {
        let (mut due, next): (Vec<_>, _) = (self.due(store, through).collect(), self.position + 1);
        if holds(&due) {
            return true;
        }
        let is_watched_put = |change: &messages::KeyValue| change.version != 0 && self.range.contains(&change.key);
        due.retain(|change| change.version != 0 || change.mod_revision != next);
        let is_excepted = self.etcd.version.erases_deletes()
            && self.position == self.opened_at
            && next <= store.compacted
            && store.changes(self.position, next).iter().any(is_watched_put)
            && holds(&due);
        if is_excepted {
            self.judge.except(Exception::DeleteBesidePutWasErased);
        }
        is_excepted
    }

    pub fn on_batch(&mut self, batch: Batch) {
        self.judge.count("events", batch.events.len());
        let (revision, told) = (batch.revision, || batch.events.iter().map(|event| &event.kv));
        if batch.is_state {
            if !fits_any_history(self.etcd, |store| is_state(store, &self.range, revision, told(), false)) {
                let stored = stored_summary(self.etcd.store().range(&self.range, revision));
                self.judge.report(
                    Check::State,
                    format_args!("at {revision} it has {}, and etcd {stored}", told_summary(told())),
                );
            }
            self.content.clear();
        } else if !fits_any_history(self.etcd, |store| self.are_next_events(store, &batch)) {
            let stored = stored_summary(self.due(&self.etcd.store(), revision));
            let range = format!("after {} and up to {revision}", self.position);
            self.report(Check::Events, &format!("{range} it has {}, and etcd {stored}", told_summary(told())));
        }
        self.position = revision;
        if self.watching.start == Start::State {
            self.collect(batch.events);
        } else {
            self.last_event = told().next_back().map(|last| messages::KeyValue {
                key: last.key().to_vec().into(),
                value: last.value().to_vec().into(),
                mod_revision: last.mod_revision(),
                ..messages::KeyValue::default()
            });
        }
    }

    fn collect(&mut self, events: Vec<Event>) {
        for Event { kind, kv, .. } in events {
            match kind {
                EventKind::Put => self.content.insert(kv.key().to_vec(), kv),
                EventKind::Delete => self.content.remove(kv.key()),
            };
        }
    }

    fn may_follow(&self, store: &Store) -> bool {
        !lacks_event(store, self.last_event.as_ref())
    }

    fn are_next_events(&self, store: &Store, batch: &Batch) -> bool {
        let is_change = |(event, change): (&Event, &&messages::KeyValue)| {
            (event.kind == EventKind::Delete) == (change.version == 0)
                && is_same(&event.kv, change, false)
                && self.is_previous(store, event)
        };
        let are_due = |due: &[&messages::KeyValue]| {
            due.len() == batch.events.len() && batch.events.iter().zip(due).all(is_change)
        };
        self.may_follow(store) && batch.revision <= store.revision && self.holds_for_due(store, batch.revision, are_due)
    }

    fn is_previous(&self, store: &Store, Event { kv, prev_kv, .. }: &Event) -> bool {
        let stored =
            store.get(kv.key(), kv.mod_revision() - 1).filter(|_| self.watching.events == Events::WithPrevious);
        match (prev_kv, stored) {
            (Some(told), Some(stored)) => is_same(told, stored, false),
            (None, Some(_)) if kv.mod_revision() <= store.compacted => {
                self.judge.except(Exception::PreviousValueWasCompacted);
                true
            }
            (told, stored) => told.is_none() && stored.is_none(),
        }
    }

    /// The watcher says that all changes up to this revision were delivered.
    pub fn on_progress(&mut self, revision: i64) {
        let is_true = |store: &Store| {
            self.may_follow(store)
                && revision <= store.revision
                && self.holds_for_due(store, revision, |due| due.is_empty())
        };
        if self.position != 0
            && revision != self.position
            && (revision < self.position || !fits_any_history(self.etcd, is_true))
        {
            let missed = stored_summary(self.due(&self.etcd.store(), revision));
            self.report(Check::Progress, &format!("it went from {} to {revision}, past {missed}", self.position));
        }
        self.position = revision;
    }

    /// The program accepts the gap, and continues after `resume_after`.
    pub fn on_compacted(&mut self, resume_after: i64) {
        // Where a compaction erases its own deletes, its revision is lost too.
        let last_lost = |store: &Store| store.compacted - i64::from(!self.etcd.version.erases_deletes());
        if !fits_any_history(self.etcd, |store| {
            self.position < last_lost(store) && (self.position..=last_lost(store)).contains(&resume_after)
        }) {
            let compacted = self.etcd.store().compacted;
            let detail = format!(
                "at {} it was told to go on after {resume_after}; etcd has compacted at {compacted}",
                self.position
            );
            self.report(Check::FalseLoss, &detail);
        }
        self.position = resume_after;
    }

    /// The program starts again from now on.
    pub fn on_future_revision(&mut self) {
        if !self.is_of_former_cluster() {
            self.judge.report(Check::FalseLoss, format_args!("it was told that {} is in the future", self.position));
        }
        self.position = 0;
    }

    /// Whether it has all that the current cluster had at this revision.
    pub fn has_reached(&self, revision: i64) -> bool {
        let store = self.etcd.store();
        (1..=store.revision).contains(&self.position) && self.due(&store, revision).next().is_none()
    }

    /// Whether the keys that it has collected are those of the current cluster, which each batch alone cannot show.
    pub fn has_current_content(&self) -> bool {
        self.watching.start != Start::State
            || is_state(&self.etcd.store(), &self.range, self.position, self.content.values(), false)
    }

    fn report(&self, check: Check, detail: &str) {
        let clusters = self.etcd.clusters();
        let ids: Vec<u64> = clusters[self.cluster..].iter().map(|cluster| cluster.id).collect();
        let goes_unnoticed = |later: usize| {
            ids[..later].contains(&ids[later]) && self.may_follow(&clusters[self.cluster + later].state.store)
        };
        match self.watching.start != Start::State && (1..ids.len()).any(goes_unnoticed) {
            true => self.judge.except(Exception::WatcherOfReplacedCluster),
            false => self.judge.report(check, detail),
        }
    }
}
