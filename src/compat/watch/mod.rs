//! v2's watches on v3. Each watcher has a task that reads its subscription on the shared stream (`v3/watch/mod.rs`) and
//! converts the batches to v2 events. When the subscription ends, as after a reconnect, the task subscribes again from
//! its position.
//!
//! Main types: `CompatWatch` (the task) and `Change` (one change of a file or directory).
//!
//! Start reading at `CompatWatch::run`. `changes.rs` decides which v3 events become v2 events.

mod changes;
#[cfg(any(test, feature = "test-fuzz"))]
pub mod fuzz;

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use self::changes::changes_in_revision;
use super::keys::nodes::Nodes;
use super::keys::refused;
use super::keys::refused::StoreError;
use super::keys::tree_key::TreeKey;
use super::{State, keys};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::watch::{Events, Position, report};
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::common::{faults, memory};
use crate::rt::clock;
use crate::types::keys::{GetOptions, OwnedOperation, WatchOptions};
use crate::types::kv::events::{EVENTS, Event, Events as Batch};
use crate::types::response::Response;
use crate::v3;
use crate::v3::Api;
use crate::v3::refusal::is_auth_failure;
use crate::v3::watch::keeper::register;
use crate::v3::watch::reads::cluster_revision;
use crate::v3::watch::subscription::{Subscription, SubscriptionEnd, SubscriptionUpdate};
use crate::v3::wire::decode::index;
use crate::v3::wire::messages::ResponseHeader;

/// A burst of batches is merged up to this many events, so that their leases are queried together.
const MAX_MERGED_EVENTS: usize = 64;

pub struct CompatWatch {
    api: Api,
    state: Arc<State>,
    /// The key as the application gave it.
    key: String,
    tree_key: TreeKey,
    options: WatchOptions,
    events: Arc<Events>,
    position: Position,
    /// Set after an auth failure: the user may be permitted to see only the watched keys themselves.
    is_restricted: bool,
    /// The cluster on which the watch began. Its position is meaningless on another one.
    cluster_id: Option<u64>,
    pauses: Backoff,
}

/// Holds a subscription on the stream and releases it when dropped.
struct SubscriptionGuard {
    v3: Arc<v3::State>,
    subscription: Arc<Subscription>,
    /// The endpoint of the watch, and the store's revision when the watch was created there.
    created: Option<(Arc<Endpoint>, u64)>,
}

impl Drop for SubscriptionGuard {
    fn drop(&mut self) {
        self.v3.watches.remove(self.subscription.clone());
    }
}

/// Why a watch cannot simply register again.
enum Stopped {
    /// Its position in the history is no longer valid.
    Lost(Error),
    Failed(Error),
    /// The keeper is gone: the client is closing, or was poisoned by a panic.
    Closed,
}

impl From<Error> for Stopped {
    fn from(error: Error) -> Stopped {
        Stopped::Failed(error)
    }
}

impl CompatWatch {
    pub fn new(
        api: Api,
        state: Arc<State>,
        key: String,
        options: WatchOptions,
        events: Arc<Events>,
    ) -> Result<CompatWatch> {
        let tree_key = TreeKey::new("key", &api.config().keys, &key)?;
        let position = Position::after(options.after_index);
        let (is_restricted, cluster_id, pauses) = (false, None, pauses::BACKGROUND);
        Ok(CompatWatch { api, state, key, tree_key, options, events, position, is_restricted, cluster_id, pauses })
    }

    /// Runs until the keeper is gone. Rare paths are boxed to keep the future small, since a watch is mostly idle.
    pub async fn run(&mut self) {
        loop {
            let error = match self.follow_once().await {
                Ok(()) => continue,
                Err(Stopped::Closed) => return,
                Err(Stopped::Lost(error)) if self.options.resync => match Box::pin(self.resync(&error)).await {
                    Ok(()) => continue,
                    Err(error) => error,
                },
                Err(Stopped::Lost(error) | Stopped::Failed(error)) => error,
            };
            Box::pin(report(&self.events, &mut self.pauses, error)).await;
        }
    }

    /// Registers a subscription at the current position and follows it until it ends.
    async fn follow_once(&mut self) -> Result<(), Stopped> {
        faults::here(faults::Site::Follower, self.tree_key.key().as_bytes());
        let mut guard = self.register();
        loop {
            match guard.subscription.next().await {
                SubscriptionUpdate::Created(header, endpoint, _) => {
                    let revision = Box::pin(self.on_created(&header, &endpoint)).await?;
                    guard.created = Some((endpoint, revision));
                }
                SubscriptionUpdate::Batch { events, cluster_id } => self.on_batch(events, cluster_id, &guard).await?,
                SubscriptionUpdate::Progress(revision) => self.position.skip_to(index(revision).saturating_add(1)),
                SubscriptionUpdate::Unconfirmed { .. } => {}
                SubscriptionUpdate::Ended(ending) => return Box::pin(self.on_end(ending, &guard)).await,
            }
        }
    }

    fn register(&self) -> SubscriptionGuard {
        let subscription = Subscription::for_keys(self.keys(), self.position.wait_index(), self.options.idle_timeout);
        let subscription = Arc::new(subscription);
        register(&self.api, subscription.clone());
        SubscriptionGuard { v3: self.api.state.clone(), subscription, created: None }
    }

    /// The range to watch. If permitted, even a non-recursive watch includes the keys below a directory: their events
    /// show whether a put of the marker changed the directory itself.
    fn keys(&self) -> Range<Bytes> {
        let tree_key = &self.tree_key;
        match (self.is_restricted, self.options.recursive) {
            (true, false) => tree_key.file()..Bytes::new(),
            (false, _) if !tree_key.is_root() => tree_key.file()..tree_key.end(),
            _ => tree_key.directory()..tree_key.end(),
        }
    }

    /// Returns the store's revision.
    async fn on_created(&mut self, header: &ResponseHeader, endpoint: &Endpoint) -> Result<u64, Stopped> {
        let (id, mut revision) = (header.cluster_id, index(header.revision));
        // A grpc-proxy does not always report the cluster id.
        if id != 0 {
            let began_on = *self.cluster_id.get_or_insert(id);
            if began_on != id {
                let text = format!("a watch of cluster {id:x}, but it began on cluster {began_on:x}");
                return Err(Stopped::Lost(malformed(endpoint, &text)));
            }
        }
        // Either the member lags or the cluster was recreated with the same name. A quorum read distinguishes the two.
        // A watch that a grpc-proxy has merged has no revision.
        if revision == 0 || self.position.is_ahead_of_quorum(revision) {
            let current = cluster_revision(&self.api).await?;
            if self.position.is_ahead_of_quorum(current) {
                let text = format!("a store at index {current}, which is less than it had");
                return Err(Stopped::Lost(malformed(endpoint, &text)));
            }
            if revision == 0 {
                revision = current;
            }
        }
        self.position.on_registered(revision);
        Ok(revision)
    }

    async fn on_batch(&mut self, mut batch: Batch, cluster_id: u64, guard: &SubscriptionGuard) -> Result<()> {
        while batch.len() < MAX_MERGED_EVENTS
            && let Some(next) = guard.subscription.next_ready_batch()
        {
            memory::reserve(&mut batch.chunks, next.chunks.len(), EVENTS)?;
            batch.chunks.extend(next.chunks);
        }
        // One list, because a revision may span several chunks.
        let events = memory::collect(batch.iter(), EVENTS)?;
        let lifetimes = changes::fetch_lifetimes(&self.api, &events).await;
        let cluster = self.api.caller.cluster.clone();
        let nodes = Nodes { root: &cluster.config.keys.root, lifetimes: &lifetimes };
        for events in events.chunk_by(|left, right| left.entry.mod_revision == right.entry.mod_revision) {
            let delivered = self.deliver(events, &nodes, cluster_id).await;
            delivered.map_err(|error| match &guard.created {
                Some((endpoint, _)) => error.at(endpoint.url()),
                None => error,
            })?;
        }
        Ok(())
    }

    /// Delivers the events of one revision. The position advances only after the last of them.
    async fn deliver(&mut self, events: &[Event<'_>], nodes: &Nodes<'_>, cluster_id: u64) -> Result<()> {
        let revision = events.first().map_or(0, |event| index(event.entry.mod_revision));
        // A merged watch that starts now can get events from before the revision that it has read.
        if self.position.is_past(revision) {
            return Ok(());
        }
        let mut changes = changes_in_revision(nodes.root, events)?;
        changes.retain(|change| change.is_visible_to(&self.tree_key, self.options.recursive));
        let count = changes.len();
        for (number, change) in (1..).zip(changes) {
            let limit = self.api.config().max_body;
            if change.size() > limit {
                let text = format!("an event of {} is {}", self.tree_key.key(), over_limit_message(limit));
                return Err(Error::new(Status::TooLarge, text));
            }
            let event = change.event(nodes, cluster_id)?.with_more_follow(number < count);
            let weight = event.weight();
            self.events.add(Ok(event), weight).await;
        }
        // The result is not needed: the subscription repeats no revision, and it does not matter whether it is history.
        let _ = self.position.on_event(revision);
        self.pauses.reset();
        Ok(())
    }

    async fn on_end(&mut self, ending: SubscriptionEnd, guard: &SubscriptionGuard) -> Result<(), Stopped> {
        match ending {
            SubscriptionEnd::Interrupted => Ok(()),
            SubscriptionEnd::TooSlow => {
                // Wait for the reader, or the new subscription would overflow at once.
                self.events.emptied().await;
                Ok(())
            }
            SubscriptionEnd::Compacted(first) => {
                let refused = StoreError::cleared(first, self.position.wait_index());
                let Some((endpoint, revision)) = &guard.created else { return Ok(()) };
                Err(Stopped::Lost(refused.at(endpoint, *revision)))
            }
            SubscriptionEnd::Refused(refused) if is_auth_failure(&refused.0) && !self.is_restricted => {
                self.is_restricted = true;
                Ok(())
            }
            SubscriptionEnd::Refused(refused) => {
                self.is_restricted = false;
                Err(Stopped::Failed(refused::watch_error(&refused.0, &refused.1)))
            }
            SubscriptionEnd::Failed(error) => {
                self.is_restricted = false;
                Err(Stopped::Failed((*error).clone()))
            }
            SubscriptionEnd::Closed => Err(Stopped::Closed),
        }
    }

    /// Recovers from lost history: delivers the whole state, then continues from its index.
    async fn resync(&mut self, why: &Error) -> Result<()> {
        // Pause before the read, because the events after it must still be in the history when the watch resumes.
        clock::sleep(self.pauses.next_pause()).await;
        let key = self.key.clone();
        let text = format!("watch of {key}: reading the whole state, because of: {}", why.message());
        self.api.config().log.write(Level::Info, &text);
        let options = GetOptions { recursive: self.options.recursive, sort: true, quorum: Some(true) };
        let api = Api { caller: self.api.caller.bounded(), state: self.api.state.clone() };
        let get = Arc::new(OwnedOperation::Get { key, options });
        let state = match keys::run(api, &self.state, get).await.and_then(|value| value.into_response()) {
            Ok(state) => state.into_resync(),
            Err(error) if error.is_key_not_found() => {
                Response::empty_resync(error.server().map_or(0, |server| server.index), b"")
            }
            Err(error) => return Err(error),
        }?;
        // Reset only now: until the state is read, the position belongs to the previous cluster.
        self.cluster_id = None;
        self.position.on_snapshot(state.index());
        let weight = state.weight();
        self.events.add(Ok(state), weight).await;
        Ok(())
    }
}

fn malformed(endpoint: &Endpoint, what: &str) -> Error {
    let url = endpoint.url();
    let text = format!("{url} answered with {what}; read the state and start a new watch");
    Error::new(Status::InvalidResponse, text).at(url)
}
