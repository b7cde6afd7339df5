//! The one place that notices that history has gone back, or has a gap that etcd does not report. Each watcher, mirror,
//! lock and registration passes through it whenever a member has created its watch.
//!
//! Another cluster id or a lower revision is certain. Any new stream may lead to a restored cluster: a watcher with a
//! state then compares its `Summary`, and a lock or registration is told to read its keys again.

use std::sync::Arc;
use std::time::Duration;

use super::commits::{Commits, Moment};
use super::history::History;
use super::lost::Lost;
use super::summary::{Comparison, Summary};
use crate::common::error::Result;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::types::kv::events::Events;
use crate::types::kv::watch::{Reports, WatchSettings};

/// etcd compares a range in one request, which may never end in time for more keys than this. A state comes in pages.
const MANY_KEYS: i64 = 50_000;

/// No cluster is replaced faster.
const MIN_RESTORE_TIME: Duration = Duration::from_millis(500);

/// A member's response to the request for a watch.
#[derive(Clone)]
pub struct Creation {
    pub cluster_id: u64,
    /// The member's revision. 0 if a grpc-proxy has merged the watch with another one.
    pub revision: i64,
    /// Also identifies the stream.
    pub commits: Arc<Commits>,
}

/// What a watch knows of the history that it has followed since its start, or its last state.
pub struct Continuity {
    /// When it began to read that state, or was given its position.
    pub began_at: Moment,
    /// When it had all of that state.
    read_at: Moment,
    /// The last watch that passed the checks.
    pub accepted: Option<Creation>,
    /// 0 while it is unknown.
    cluster_id: u64,
    pub was_interrupted: bool,
    summary: Option<Box<Summary>>,
    /// Set until the watch has left its position: a compaction can erase deletes while etcd gets to its history.
    may_miss_deletes: bool,
    /// Whether progress has taken the watch past the position that it was given.
    has_progressed: bool,
}

impl Continuity {
    pub fn new() -> Continuity {
        let began_at = Moment::now();
        Continuity {
            began_at,
            read_at: began_at,
            accepted: None,
            cluster_id: 0,
            was_interrupted: false,
            summary: None,
            may_miss_deletes: false,
            has_progressed: false,
        }
    }

    pub fn on_events(&mut self, events: &Events, settings: &WatchSettings) {
        self.may_miss_deletes = false;
        if self.accepted.is_none() {
            self.read_at = Moment::now();
        }
        if settings.state && !rereads(settings) {
            self.summary.get_or_insert_default().record(events, settings.skip_puts || settings.skip_deletes);
        }
    }

    pub fn on_progress(&mut self) {
        self.may_miss_deletes = false;
        self.has_progressed = true;
    }

    pub fn is_same_stream(&self, creation: &Creation) -> bool {
        self.accepted.as_ref().is_some_and(|last| Arc::ptr_eq(&last.commits, &creation.commits))
    }

    /// Whether the cluster has had the time to change since the watch last heard from it.
    fn may_have_changed(&self, creation: &Creation) -> bool {
        match self.accepted {
            Some(_) => !self.is_same_stream(creation),
            None => self.was_interrupted || self.read_at.age() >= MIN_RESTORE_TIME,
        }
    }

    pub fn accept(&mut self, creation: Creation) {
        self.cluster_id = self.cluster_id.max(creation.cluster_id);
        self.accepted = Some(creation);
    }

    /// Checks that the member's history continues the one that the watch has seen. Cancel-safe.
    pub async fn check(
        &mut self,
        history: &History,
        settings: &WatchSettings,
        creation: &Creation,
    ) -> Result<Option<Lost>> {
        let (position, mut revision) = (settings.after_revision, creation.revision);
        if ![0, creation.cluster_id].contains(&self.cluster_id) && creation.cluster_id != 0 {
            reach(Branch::WatchFindsOtherCluster);
            return Ok(Some(Lost::OtherCluster));
        }
        if revision < position {
            // One member can lag.
            revision = history.current_revision().await?;
            if revision < position {
                reach(Branch::WatchFindsFutureRevision);
                return Ok(Some(Lost::Future { current: revision }));
            }
        }
        if rereads(settings) {
            return Ok(None);
        }
        self.may_miss_deletes = revision > position && !settings.skip_deletes;
        unless_refused(self.check_keys(history, settings, creation).await)
    }

    async fn check_keys(
        &mut self,
        history: &History,
        settings: &WatchSettings,
        creation: &Creation,
    ) -> Result<Option<Lost>> {
        let position = settings.after_revision;
        let compacted = Some(Lost::Compacted { first: position.saturating_add(1) });
        if let Some(summary) = self.summary.as_ref().filter(|_| self.may_have_changed(creation)) {
            match summary.compare(history, position).await {
                Ok(Comparison::Same) => return Ok(None),
                Ok(Comparison::Undecided) => {}
                Ok(Comparison::Different) => {
                    reach(Branch::WatchFindsOtherHistory);
                    return Ok(Some(Lost::OtherCluster));
                }
                Ok(Comparison::Impossible) => return Ok(compacted),
                Err(error) if error.status() == Status::Cluster && summary.count() > Some(MANY_KEYS) => {
                    // A state that no watch has followed yet would only lead to the same comparison again.
                    if self.accepted.is_some() {
                        return Ok(compacted);
                    }
                }
                Err(error) => return Err(error),
            }
        } else if self.summary.is_none() && settings.state && !settings.skip_puts && !settings.skip_deletes {
            let summary = match Summary::read(history, position).await {
                // The watch must not depend on a read that a large range makes too slow.
                Err(error) if error.status() == Status::Cluster && self.was_interrupted => None,
                result => result?,
            };
            self.summary = summary.map(Box::new);
        }
        self.find_erased_deletes(history, settings).await
    }

    /// Whether a watch from now on misses nothing. A mirror needs only the same keys, a watcher that there was no event.
    pub async fn may_skip_to(&self, history: &History, settings: &WatchSettings, creation: &Creation) -> bool {
        if !self.is_same_stream(creation) || creation.revision < settings.after_revision {
            return false;
        }
        match self.summary.as_ref().filter(|_| settings.reports == Reports::Currency) {
            Some(summary) => matches!(summary.compare(history, creation.revision).await, Ok(Comparison::Same)),
            None => matches!(history.is_unchanged(settings.after_revision, creation.revision).await, Ok(true)),
        }
    }

    /// Whether `check_deletes` must run before the position moves, by this batch if there is one.
    pub fn needs_check(&self, batch: Option<&Events>, settings: &WatchSettings) -> bool {
        let first = batch.and_then(|batch| batch.iter().next());
        let has_next_revision = first.is_some_and(|first| {
            first.entry.mod_revision - 1 == settings.after_revision && (first.is_delete || self.trusts_puts(settings))
        });
        self.may_miss_deletes && !has_next_revision
    }

    pub async fn check_deletes(&self, history: &History, settings: &WatchSettings) -> Result<Option<Lost>> {
        unless_refused(self.find_erased_deletes(history, settings).await)
    }

    async fn find_erased_deletes(&self, history: &History, settings: &WatchSettings) -> Result<Option<Lost>> {
        let revision = settings.after_revision.saturating_add(1);
        let is_erased =
            self.may_miss_deletes && history.may_have_erased_deletes(revision, self.trusts_puts(settings)).await?;
        Ok(is_erased.then_some(Lost::ErasedDeletes { revision }))
    }

    /// A program may start at the first revision that etcd still has. Later, a state is safer and costs no error.
    fn trusts_puts(&self, settings: &WatchSettings) -> bool {
        !settings.state || (self.summary.is_none() && !self.has_progressed)
    }
}

/// What a watch has lost whose history begins at `first`. A new watch must be able to start where the error says.
pub async fn loss_by_compaction(history: &History, settings: &WatchSettings, first: i64) -> Lost {
    let needs_deletes = !settings.skip_deletes && !rereads(settings);
    match needs_deletes && matches!(history.may_have_erased_deletes(first, true).await, Ok(true)) {
        true => Lost::ErasedDeletes { revision: first },
        false => Lost::Compacted { first },
    }
}

/// Locks and registrations read their keys again whenever their watch is created anew, so they need no history.
fn rereads(settings: &WatchSettings) -> bool {
    settings.reports == Reports::Changes
}

/// A server that refuses these reads can still serve the watch.
fn unless_refused(found: Result<Option<Lost>>) -> Result<Option<Lost>> {
    found.or_else(|error| if error.status() == Status::Cluster { Err(error) } else { Ok(None) })
}
