//! The one place that notices that history has gone back, or has a gap that etcd does not report. Each watcher, mirror,
//! lock and registration passes through it whenever a member has created its watch.
//!
//! Another cluster id or a lower revision is certain. Any new stream may lead to a restored cluster: a watcher with a
//! state then compares its `Summary`, any other looks for the `LastEvent` of its former stream, and a lock or registration
//! is told to read its keys again.

use std::sync::Arc;

use super::commits::MIN_RESTORE_TIME;
use super::commits::{Commits, Moment};
use super::last_event::LastEvent;
use super::reads::{Deletes, History};
use super::restore_check;
use super::summary::{Comparison, Summary};
use crate::common::error::{Error, Result, ServerError};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::status::Code;
use crate::types::kv::events::Events;
use crate::types::kv::options::{Front, Query, Reports, WatchSettings};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::index;

/// etcd compares a range in one request, which may never end in time for more keys than this. A state comes in pages.
const MANY_KEYS: i64 = 50_000;

/// A member's response to the request for a watch.
#[derive(Clone)]
pub struct Creation {
    pub cluster_id: u64,
    /// The member's revision. 0 if a grpc-proxy has merged the watch with another one.
    pub revision: i64,
    /// Also identifies the stream.
    pub commits: Arc<Commits>,
    pub last_event: Arc<LastEvent>,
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
    pub cluster_id: u64,
    /// The highest revision that the store had when a watch was created.
    pub store_revision: i64,
    pub was_interrupted: bool,
    summary: Option<Box<Summary>>,
    /// Set until the watch has left its position.
    doubt: Option<Doubt>,
    /// Whether events or progress have taken the watch past the position that it was given.
    has_progressed: bool,
}

/// Why a watch may miss the deletes of the revision after its position.
#[derive(Clone, Copy)]
enum Doubt {
    /// A compaction can erase them while etcd gets to the watch's history.
    CompactionMayFollow,
    /// What had become of them was already unknown to the check of the new watch.
    HistoryIsGone,
}

impl Continuity {
    pub fn new() -> Continuity {
        let began_at = Moment::now();
        Continuity {
            began_at,
            read_at: began_at,
            accepted: None,
            cluster_id: 0,
            store_revision: 0,
            was_interrupted: false,
            summary: None,
            doubt: None,
            has_progressed: false,
        }
    }

    /// Returns false if the number of keys shows that the pages of a state are from two histories. An empty page leaves
    /// no chunk, so even a state of one chunk can be mixed. `check` finds smaller differences, after the delivery.
    pub async fn check_state(&mut self, history: &History, state: &Events, cluster_id: u64) -> bool {
        (self.read_at, self.cluster_id) = (Moment::now(), cluster_id);
        if state.chunks.is_empty() || self.began_at.age() < MIN_RESTORE_TIME {
            return true;
        }
        let counted = history.get_range(Query { revision: state.revision, count_only: true, ..Query::default() }).await;
        // Without the count, the comparison follows however large the state is.
        self.was_interrupted |= counted.is_err();
        !matches!(counted, Ok(Some(found)) if found.root.count != state.len() as i64)
    }

    /// After an error the watch must stay at its position, because a restore could take these events back unnoticed.
    pub fn on_events(&mut self, events: &Events, history: &History, settings: &WatchSettings) -> Result<()> {
        if let Some(creation) = &self.accepted {
            creation.last_event.record(events, history.namespace().prefix())?;
        }
        if settings.state && !rereads(settings) {
            self.summary.get_or_insert_default().record(events, settings.has_filter())?;
        }
        self.on_progress();
        Ok(())
    }

    pub fn on_progress(&mut self) {
        self.doubt = None;
        self.has_progressed = true;
    }

    /// For a watch that goes back, or changes its keys.
    pub fn forget_keys(&mut self) {
        self.summary = None;
    }

    /// The number of watched keys at the watch's position, if that is known.
    pub fn key_count(&self) -> Option<i64> {
        self.summary.as_ref()?.count
    }

    pub fn is_other_cluster(&self, id: u64) -> bool {
        id != 0 && ![0, id].contains(&self.cluster_id)
    }

    pub fn is_same_stream(&self, creation: &Creation) -> bool {
        self.accepted.as_ref().is_some_and(|last| Arc::ptr_eq(&last.commits, &creation.commits))
    }

    /// Whether the cluster has had the time to change since the watch last heard from it.
    fn may_have_changed(&self, creation: &Creation) -> bool {
        match self.accepted {
            Some(_) => !self.is_same_stream(creation),
            None => {
                // The pages of a state may be from two clusters, but a large one always takes that long.
                let is_large = self.summary.as_ref().is_some_and(|summary| summary.count > Some(MANY_KEYS));
                self.was_interrupted || if is_large { self.read_at } else { self.began_at }.age() >= MIN_RESTORE_TIME
            }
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
        if self.is_other_cluster(creation.cluster_id) {
            reach(Branch::WatchFindsOtherCluster);
            return Ok(Some(Lost::OtherCluster));
        }
        // As over v2, a watcher of the keys API may be given an index that the store has yet to reach.
        let reached = match settings.front {
            Front::Keys if !self.has_progressed => self.store_revision,
            _ => position,
        };
        if revision < reached.max(1) {
            // One member can lag.
            revision = history.current_revision().await?;
            if revision < reached {
                reach(Branch::WatchFindsFutureRevision);
                return Ok(Some(Lost::Future { current: revision }));
            }
        }
        self.store_revision = self.store_revision.max(revision);
        if rereads(settings) {
            return Ok(None);
        }
        if self.has_lost_last_event(history, creation).await? {
            reach(Branch::WatchMissesLastEvent);
            return Ok(Some(Lost::OtherCluster));
        }
        if revision < position {
            return Ok(None);
        }
        self.doubt = (revision > position && !settings.skip_deletes).then_some(Doubt::CompactionMayFollow);
        match unless_unserved(self.check_keys(history, settings, creation).await) {
            Err(error) if RefusalCode::FutureRevision.is_in(&error) => Ok(Some(Lost::OtherCluster)),
            lost => lost,
        }
    }

    /// A summary that knows all keys needs no such check, because it answers for the watched keys themselves.
    async fn has_lost_last_event(&self, history: &History, creation: &Creation) -> Result<bool> {
        match &self.accepted {
            Some(former) if !self.is_same_stream(creation) && self.key_count().is_none() => {
                match restore_check::is_lost(&history.api, &former.last_event, &creation.last_event).await {
                    // The key may be another watcher's, whose right has been revoked.
                    Err(error) if is_denied_by_etcd(&error) => Ok(false),
                    is_lost => unless_unserved(is_lost),
                }
            }
            _ => Ok(false),
        }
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
                Err(error) if error.status() == Status::Cluster && summary.count > Some(MANY_KEYS) => {
                    // A state that no watch has followed yet would only lead to the same comparison again.
                    if self.accepted.is_some() {
                        return Ok(compacted);
                    }
                }
                Err(error) => return Err(error),
            }
        } else if self.summary.is_none() && settings.state && !settings.has_filter() {
            let summary = match Summary::read(history, position).await {
                // The watch must not depend on a read that a large range makes too slow.
                Err(error) if error.status() == Status::Cluster && self.was_interrupted => None,
                result => result?,
            };
            self.summary = summary.map(Box::new);
        }
        match self.read_deletes(history, settings).await? {
            Deletes::Kept => {}
            Deletes::Erased => return Ok(Some(Lost::ErasedDeletes { revision: position.saturating_add(1) })),
            // etcd's refusal usually follows, and tells where the history begins.
            Deletes::Unknown => self.doubt = Some(Doubt::HistoryIsGone),
        }
        Ok(None)
    }

    /// Whether a watch from now on misses nothing. For a mirror the keys must be the same. For a watcher there must
    /// have been no event.
    pub async fn may_skip_to(&self, history: &History, settings: &WatchSettings, creation: &Creation) -> bool {
        if !self.is_same_stream(creation) || creation.revision < settings.after_revision {
            return false;
        }
        if self.summary.is_some() && settings.reports == Reports::Freshness {
            return self.has_same_keys_at(history, Some(creation.revision)).await;
        }
        matches!(history.is_unchanged(settings.after_revision, creation.revision).await, Ok(true))
    }

    /// Whether `check_deletes` must run before the position moves, by this batch if there is one.
    pub fn needs_check(&self, batch: Option<&Events>, settings: &WatchSettings) -> bool {
        let first = batch.and_then(|batch| batch.iter().next());
        let has_next_revision = first.is_some_and(|first| {
            first.entry.mod_revision - 1 == settings.after_revision && (first.is_delete || self.trusts_puts())
        });
        self.doubt.is_some() && !has_next_revision
    }

    /// Looks at the revision after the watch's position. etcd has reported no event from there up to `quiet_through`.
    pub async fn check_deletes(
        &self,
        history: &History,
        settings: &WatchSettings,
        quiet_through: Option<i64>,
    ) -> Result<Deletes> {
        let found = match self.doubt {
            Some(Doubt::HistoryIsGone) => Deletes::Unknown,
            _ => match unless_unserved(self.read_deletes(history, settings).await) {
                // A quiet watch can keep its position for minutes, and a routine compaction must not end it. Only one
                // with a state can find out for certain.
                Ok(Deletes::Unknown) if !settings.state => Deletes::Kept,
                // The cluster has been restored, so the watch must begin again.
                Err(error) if RefusalCode::FutureRevision.is_in(&error) => Deletes::Unknown,
                found => found?,
            },
        };
        Ok(match found {
            Deletes::Unknown if self.has_same_keys_at(history, quiet_through).await => Deletes::Kept,
            found => found,
        })
    }

    /// Returns true only if the keys at `revision` are known to be those at the watch's position.
    async fn has_same_keys_at(&self, history: &History, revision: Option<i64>) -> bool {
        let Some((summary, revision)) = self.summary.as_ref().zip(revision) else { return false };
        matches!(summary.compare(history, revision).await, Ok(Comparison::Same))
    }

    async fn read_deletes(&self, history: &History, settings: &WatchSettings) -> Result<Deletes> {
        match self.doubt {
            Some(_) => history.deletes_at(settings.after_revision.saturating_add(1), self.trusts_puts()).await,
            None => Ok(Deletes::Kept),
        }
    }

    /// Whether a revision that put a watched key is assumed to have no erased deletes, so that a program can start at
    /// the first revision that etcd still has. A watcher that has left its start reports the gap, or reads a state.
    fn trusts_puts(&self) -> bool {
        self.summary.is_none() && !self.has_progressed
    }
}

/// What a watch has lost whose history begins at `first`. A new watch must be able to start where the error says.
pub async fn loss_by_compaction(history: &History, settings: &WatchSettings, first: i64) -> Lost {
    let needs_deletes = !settings.skip_deletes && !rereads(settings);
    match needs_deletes && matches!(history.deletes_at(first, true).await, Ok(Deletes::Erased)) {
        true => Lost::ErasedDeletes { revision: first },
        false => Lost::Compacted { first },
    }
}

/// Locks and registrations read their keys again whenever their watch is created anew, so they need no history.
fn rereads(settings: &WatchSettings) -> bool {
    settings.reports == Reports::Changes && settings.front == Front::Kv
}

/// A server or proxy that never serves these reads can still serve the watch. Any other error only puts the check off.
fn unless_unserved<T: Default>(found: Result<T>) -> Result<T> {
    match found {
        Err(error) if is_unserved(&error) => Ok(T::default()),
        found => found,
    }
}

fn is_unserved(error: &Error) -> bool {
    match (error.status(), Code(error.grpc_code())) {
        (Status::ApiNotServed | Status::Unsupported, _) | (Status::Api, Code::UNIMPLEMENTED) => true,
        // etcd's own denial means that the user may not read the watched keys, as after a right has been revoked.
        (Status::Api, Code::PERMISSION_DENIED) => !is_denied_by_etcd(error),
        // kine has this code for what it lacks, in words that etcd does not use.
        (Status::Api, Code::UNKNOWN) => error.server().is_some_and(|server| server.code == 0),
        _ => false,
    }
}

fn is_denied_by_etcd(error: &Error) -> bool {
    error.server().is_some_and(|server| RefusalCode::PermissionDenied.is_named_in(&server.message))
}

/// How a watch has lost the history after its position.
#[derive(Clone, Copy)]
pub enum Lost {
    /// The history begins at revision `first`.
    Compacted {
        first: i64,
    },
    /// An old server has compacted at this revision, and so erased any deletes in it.
    ErasedDeletes {
        revision: i64,
    },
    /// The cluster has only reached revision `current`.
    Future {
        current: i64,
    },
    OtherCluster,
}

impl Lost {
    pub fn error(self, position: i64) -> Error {
        let why = match self {
            Lost::Compacted { first } => format!("the history has been compacted at revision {first}"),
            Lost::ErasedDeletes { revision } => {
                format!("the history has been compacted at revision {revision}, whose deletes this etcd erases")
            }
            Lost::Future { current } => {
                format!("the cluster is only at revision {current}, and may have been restored")
            }
            Lost::OtherCluster => "the cluster has been restored or replaced".to_owned(),
        };
        let (code, what, index) = match self {
            Lost::Compacted { first } => (RefusalCode::Compacted, "has been compacted", index(first - 1)),
            Lost::ErasedDeletes { revision } => (RefusalCode::Compacted, "has been compacted", index(revision)),
            _ => (RefusalCode::FutureRevision, "is a future revision", 0),
        };
        let text = format!(
            "the watch cannot continue after revision {position}: {why}; read the keys and watch again, as \
             «etcd_kv_watcher_options_set_state» does"
        );
        let message = format!("etcdserver: mvcc: required revision {what}");
        let server = ServerError { code: code.number(), message, cause: String::new(), index };
        Error::new(Status::Api, text).with_server(server).with_grpc_code(Code::OUT_OF_RANGE.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::grpc::status::Refusal;
    use crate::v3::refusal::numbered_at;

    #[test]
    fn a_check_that_can_still_be_made_does_not_count_as_passed() {
        let passes = |error| unless_unserved::<bool>(Err(error)).is_ok();
        let refusal = |code, text| numbered_at(Refusal::new(code, text), "http://etcd", Status::Api);
        assert!(passes(refusal(Code::PERMISSION_DENIED, "RBAC: access denied")));
        assert!(passes(refusal(Code::UNKNOWN, "minModRevision is not supported")));
        assert!(!passes(refusal(Code::PERMISSION_DENIED, "etcdserver: permission denied")));
        assert!(!passes(refusal(Code::UNAUTHENTICATED, "etcdserver: invalid auth token")));
        assert!(!passes(refusal(Code::UNKNOWN, "auth: invalid auth token")));
        assert!(!passes(refusal(Code::UNKNOWN, "etcdserver: too many requests")));
        for status in [Status::Cluster, Status::NoMemory, Status::TooLarge, Status::InvalidResponse] {
            assert!(!passes(Error::new(status, "why")), "{status:?}");
        }
    }
}
