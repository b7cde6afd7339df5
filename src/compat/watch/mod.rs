//! v2's watches on v3, as a view of the v3 watcher. `KvWatch` keeps the position, resumes and notices gaps. This module
//! turns its batches into v2's events, and its errors into v2's.
//!
//! Main types: `CompatWatch` (the task) and `Change` (one change of a file or directory).
//!
//! Start reading at `CompatWatch::run`. `changes.rs` decides which v3 events become v2 events, and `index.rs` reads the
//! index from which a watch can begin.

mod changes;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;
pub mod index;

use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;

use self::changes::{CHANGES, Change, changes_in_revision};
use super::keys::nodes::Nodes;
use super::keys::refused;
use super::keys::refused::StoreError;
use super::keys::tree_key::TreeKey;
use super::{State, keys};
use crate::cluster::Cluster;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::watch::inbox::Contents;
use crate::cluster::watch::place::Place;
use crate::cluster::watch::start::Start;
use crate::cluster::watch::{Events, deliver, pause, report};
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::{Error, Quoted, Result};
use crate::common::log::Level;
use crate::common::memory;
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::{GetOptions, OwnedOperation, WatchOptions};
use crate::types::kv::events::{EVENTS, Event, Events as Batch};
use crate::types::kv::options::{Front, WatchSettings};
use crate::types::kv::range::KeyRange;
use crate::types::response::Response;
use crate::v3::Api;
use crate::v3::refusal::is_auth_failure;
use crate::v3::watch::continuity::Lost;
use crate::v3::watch::kv_watch::{KvWatch, Update};
use crate::v3::wire::decode::index;

pub struct CompatWatch {
    api: Api,
    state: Arc<State>,
    /// The key as the application gave it.
    key: String,
    tree_key: TreeKey,
    options: WatchOptions,
    events: Arc<Events>,
    watch: KvWatch,
    /// The events before it have gone into the inbox. The position of `watch` is ahead of it during a batch.
    delivered: Place,
    /// Set after an auth failure: the user may be permitted to see only the watched keys themselves.
    is_restricted: bool,
    pauses: Backoff,
}

impl CompatWatch {
    pub fn new(
        api: Api,
        state: Arc<State>,
        key: String,
        options: WatchOptions,
        start: Option<Arc<Start>>,
        events: Arc<Events>,
    ) -> Result<CompatWatch> {
        let tree_key = TreeKey::new("key", &api.config().keys, &key)?;
        let settings = WatchSettings {
            after_revision: revision(options.after_index),
            state: options.resync,
            prev_kv: true,
            idle_timeout: options.idle_timeout,
            front: Front::Keys,
            ..WatchSettings::default()
        };
        let mut watch = KvWatch::new(&api, &range(&tree_key, false, options.recursive), settings)?;
        watch.start = start;
        Ok(CompatWatch {
            api,
            state,
            key,
            tree_key,
            delivered: Place::at_start(&options),
            options,
            events,
            watch,
            is_restricted: false,
            pauses: pauses::BACKGROUND,
        })
    }

    /// Follows the key until the client closes, except while the watch is paused.
    pub async fn run(&mut self) {
        let events = self.events.clone();
        loop {
            let paused = first(pin!(self.follow()), pin!(pause::begin(&events))).await;
            let First::Right(unread) = paused else { return };
            self.delivered = unread.unwrap_or(self.delivered);
            self.retry();
            pause::end(&events).await;
        }
    }

    /// Rare paths are boxed to keep the future small, since a watch is mostly idle.
    async fn follow(&mut self) {
        let mut begins_now = !self.delivered.is_known();
        loop {
            self.note_position();
            let update = if std::mem::take(&mut begins_now) {
                Box::pin(self.watch.next_from_now()).await
            } else {
                self.watch.next().await
            };
            let result = match update {
                Ok(Update::Events(batch)) => self.on_batch(batch).await,
                Ok(Update::TooSlow) => {
                    // Wait for the reader, or the new subscription would overflow at once.
                    self.events.until(Contents::is_empty).await;
                    Ok(())
                }
                Ok(Update::Created(_)) => {
                    let is_awaited = self.options.awaits_history && !self.events.lock().is_created;
                    if !(is_awaited && Box::pin(self.watch.is_history_due()).await) {
                        self.events.fill(Contents::on_created);
                    }
                    Ok(())
                }
                Ok(_) => Ok(()),
                Err(_) if self.watch.has_ended() && self.watch.details.lost.is_none() => return,
                Err(error) => {
                    // A watch from now on can have found its position meanwhile.
                    self.note_position();
                    Box::pin(self.on_error(error)).await
                }
            };
            if let Err(error) = result {
                self.retry();
                Box::pin(report(&self.events, &mut self.pauses, error)).await;
            }
        }
    }

    fn note_position(&mut self) {
        self.delivered = self.delivered.moved_to(index(self.watch.position()));
    }

    /// Gives the subscription up. The next one begins with the first revision that is not wholly delivered.
    fn retry(&mut self) {
        let range = range(&self.tree_key, self.is_restricted, self.options.recursive);
        self.watch.retry(range, revision(self.delivered.after_index));
    }

    async fn on_batch(&mut self, batch: Batch) -> Result<()> {
        let delivered = revision(self.delivered.after_index);
        // One list, because a revision may span several chunks.
        let events = memory::collect(batch.iter().filter(|event| event.entry.mod_revision > delivered), EVENTS)?;
        let changes = self.visible_changes(&events).map_err(|error| self.at_member(error))?;
        let lifetimes = changes::fetch_lifetimes(&self.api, &self.state, &changes).await?;
        let cluster = self.api.caller.cluster.clone();
        let nodes = Nodes { root: &cluster.config.keys.root, lifetimes: &lifetimes };
        for changes in changes.chunk_by(|left, right| left.revision() == right.revision()) {
            self.deliver(changes, &nodes).await.map_err(|error| self.at_member(error))?;
        }
        if self.options.awaits_history {
            // v2 may have no event for what has changed.
            self.events.fill(Contents::on_created);
        }
        self.pauses.reset();
        Ok(())
    }

    fn visible_changes<'a>(&self, events: &[Event<'a>]) -> Result<Vec<Change<'a>>> {
        let mut visible = Vec::new();
        for events in events.chunk_by(|left, right| left.entry.mod_revision == right.entry.mod_revision) {
            let mut changes = changes_in_revision(&self.api.config().keys.root, events)?;
            changes.retain(|change| change.is_visible_to(&self.tree_key, self.options.recursive));
            memory::reserve(&mut visible, changes.len(), CHANGES)?;
            visible.extend(changes.into_iter().map(|change| change.for_watch_of(&self.tree_key)));
        }
        Ok(visible)
    }

    fn at_member(&self, error: Error) -> Error {
        match &self.watch.details.created {
            Some((endpoint, _)) => error.at(endpoint.url()),
            None => error,
        }
    }

    /// Delivers the changes of one revision, apart from those before `delivered`.
    async fn deliver(&mut self, changes: &[Change<'_>], nodes: &Nodes<'_>) -> Result<()> {
        let revision = changes.first().map_or(0, |change| index(change.revision()));
        self.delivered = self.delivered.moved_to(revision.saturating_sub(1));
        let config = self.api.config();
        for (number, change) in (1..).zip(changes) {
            if number <= self.delivered.skip {
                continue;
            }
            if change.size() > config.max_body {
                let text = format!("an event of {} is {}", self.tree_key.key(), over_limit_message(config.max_body));
                return Err(Error::new(Status::TooLarge, text));
            }
            let event = change.event(nodes, self.watch.details.cluster_id, config.keys.new_keys_as_set)?;
            self.delivered.skip = number;
            deliver(&self.events, event.with_more_follow(number < changes.len() as u64)).await;
        }
        self.delivered = Place::after(revision);
        Ok(())
    }

    /// Goes on if it can, and otherwise returns the error for the reader.
    async fn on_error(&mut self, error: Error) -> Result<()> {
        if let Some(lost) = self.watch.details.lost {
            let error = self.loss_error(lost).unwrap_or(error);
            return if self.options.resync { self.resync(&error).await } else { Err(error) };
        }
        let Some(refused) = self.watch.details.refused.take() else {
            // The user may have more rights after an outage, and the narrow range lacks some events.
            self.is_restricted = false;
            return Err(refused::history_read_error(error, &self.tree_key));
        };
        self.is_restricted = !self.is_restricted && is_auth_failure(&refused.0);
        if !self.is_restricted {
            let error = refused::watch_error(&refused.0, &refused.1, &self.tree_key);
            return Err(self.api.cluster().explain_denial(error, &|| format!("watch {}", Quoted(self.key.as_bytes()))));
        }
        self.retry();
        Ok(())
    }

    fn loss_error(&self, lost: Lost) -> Option<Error> {
        let (endpoint, creation) = self.watch.details.created.as_ref()?;
        let cleared = |first: i64| {
            let refused = StoreError::cleared(index(first), index(self.watch.position()) + 1);
            refused.at(endpoint, index(creation.revision.max(first.saturating_sub(1))))
        };
        let (id, began_on) = (creation.cluster_id, self.watch.cluster_id());
        Some(match lost {
            Lost::Compacted { first } => cleared(first),
            Lost::ErasedDeletes { revision } => cleared(revision.saturating_add(1)),
            Lost::Future { current } => {
                malformed(endpoint, &format!("a store at index {current}, which is less than it had"))
            }
            Lost::OtherCluster if id == began_on => malformed(endpoint, "another history than it had"),
            Lost::OtherCluster => {
                malformed(endpoint, &format!("a watch of cluster {id:x}, but it began on cluster {began_on:x}"))
            }
        })
    }

    /// Recovers from lost history: delivers the whole state, then continues from its index.
    async fn resync(&mut self, why: &Error) -> Result<()> {
        // Pause before the read, because the events after it must still be in the history when the watch resumes.
        clock::sleep(self.pauses.next_pause()).await;
        let key = self.key.clone();
        let text = format!("watch of {key}: reading the whole state, because of: {}", why.message());
        self.api.config().log.write(Level::Info, &text);
        let options = GetOptions { recursive: self.options.recursive, sort: true, quorum: Some(true), no_ttls: false };
        let api = self.api.with_caller(self.api.caller.bounded());
        let get = Arc::new(OwnedOperation::Get { key, options });
        let state = match keys::read_state(&api, &self.state, get).await.and_then(|value| value.into_response()) {
            Ok(state) => state.into_resync(),
            Err(error) if error.is_key_not_found() => {
                Response::empty_resync(error.server().map_or(0, |server| server.index), b"")
            }
            Err(error) => return Err(error),
        }?;
        self.watch.continue_after_state(revision(state.index()));
        self.delivered = Place::after(state.index());
        deliver(&self.events, state).await;
        Ok(())
    }
}

/// For a watch from now on. Returns None if the key has no place over v3, which the watch reports.
pub fn add_start(cluster: &Cluster, key: &str, is_recursive: bool) -> Option<Arc<Start>> {
    let tree_key = TreeKey::new("key", &cluster.config.keys, key).ok()?;
    // The user may be permitted to see only the watched keys themselves.
    let readable = if is_recursive || tree_key.is_root() { tree_key.directory() } else { tree_key.file() };
    Some(cluster.starts_over_v3.add(range(&tree_key, false, is_recursive), readable.to_vec()))
}

/// The range to watch. If permitted, even a non-recursive watch includes the keys below a directory: their events show
/// whether a put of the marker changed the directory itself.
fn range(tree_key: &TreeKey, is_restricted: bool, is_recursive: bool) -> KeyRange<'static> {
    let (key, end) = match (is_restricted, is_recursive) {
        (true, false) => (tree_key.file(), Bytes::new()),
        (false, _) if !tree_key.is_root() => (tree_key.file(), tree_key.end()),
        _ => (tree_key.directory(), tree_key.end()),
    };
    KeyRange { key: Vec::from(key).into(), end: Vec::from(end).into() }
}

/// Leaves room for the revision after it.
fn revision(index: u64) -> i64 {
    i64::try_from(index).unwrap_or(i64::MAX).min(i64::MAX - 1)
}

fn malformed(endpoint: &Endpoint, what: &str) -> Error {
    let url = endpoint.url();
    let text = format!("{url} answered with {what}; read the state and start a new watch");
    Error::new(Status::InvalidResponse, text).at(url)
}
