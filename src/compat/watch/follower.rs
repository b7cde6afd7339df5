//! The task behind a watcher on v3: takes what the stream has brought, and puts v2's events into the queue of the reader.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::changes::of_revision;
use super::lifetimes;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check;
use crate::cluster::watch::Events;
use crate::cluster::watch::position::Position;
use crate::cluster::watch::report::{PAUSES, report};
use crate::common::backoff::Backoff;
use crate::common::error::{Error, Result};
use crate::common::memory::over_the_limit;
use crate::common::status::Status;
use crate::common::{faults, memory};
use crate::compat::State;
use crate::compat::keys::nodes::Nodes;
use crate::compat::keys::refused;
use crate::compat::keys::refused::StoreError;
use crate::compat::keys::tree_key::TreeKey;
use crate::types::watch::WatchOptions;
use crate::v3;
use crate::v3::Api;
use crate::v3::decode::index;
use crate::v3::messages::{Event, ResponseHeader, WatchResponse};
use crate::v3::refusal::is_for_rights;
use crate::v3::watch::keeper::register;
use crate::v3::watch::serving::patience;
use crate::v3::watch::slot::{News, SlotEnd, WatchSlot};

/// Of one answer, or of one revision.
const EVENTS: &str = "the events of a watch";

pub struct V3Follower {
    pub(super) api: Api,
    pub(super) state: Arc<State>,
    /// As the application names it.
    pub(super) key: String,
    pub(super) place: TreeKey,
    pub(super) options: WatchOptions,
    pub(super) events: Arc<Events>,
    pub(super) position: Position,
    /// Whether the user may see no more than what is watched.
    pub(super) has_few_rights: bool,
    /// The watch means nothing on another cluster.
    pub(super) cluster_id: Option<u64>,
    pub(super) pauses: Backoff,
}

/// A place on the stream, which is given up with it.
struct Registered {
    v3: Arc<v3::State>,
    registration: Arc<WatchSlot>,
    /// Where the watch is, and the revision of the store when it began there.
    begun: Option<(Arc<Endpoint>, u64)>,
    /// Events of a revision of which more may come.
    unfinished: Vec<Event>,
}

impl Drop for Registered {
    fn drop(&mut self) {
        self.v3.watches.leave(self.registration.clone());
    }
}

/// Why a watch does not simply register anew.
enum Stopped {
    /// Its place in the history means nothing any more.
    Lost(Error),
    Failed(Error),
    /// Nobody opens a stream any more: the client is being closed, or a panic has struck it.
    Over,
}

impl From<Error> for Stopped {
    fn from(error: Error) -> Stopped {
        Stopped::Failed(error)
    }
}

impl V3Follower {
    pub fn new(
        api: Api,
        state: Arc<State>,
        key: String,
        options: WatchOptions,
        events: Arc<Events>,
    ) -> Result<V3Follower> {
        let place = TreeKey::new("key", &api.config().keys, &key)?;
        let position = Position::after(options.after_index);
        let (has_few_rights, cluster_id, pauses) = (false, None, PAUSES);
        Ok(V3Follower { api, state, key, place, options, events, position, has_few_rights, cluster_id, pauses })
    }

    /// Ends only where nobody opens a stream any more. What is rare is in a box: a watch is quiet for most of its life.
    pub async fn run(&mut self) {
        loop {
            let error = match self.follow_once().await {
                Ok(()) => continue,
                Err(Stopped::Over) => return,
                Err(Stopped::Lost(error)) if self.options.resync => match Box::pin(self.resync(&error)).await {
                    Ok(()) => continue,
                    Err(error) => error,
                },
                Err(Stopped::Lost(error) | Stopped::Failed(error)) => error,
            };
            Box::pin(report(&self.events, &mut self.pauses, error)).await;
        }
    }

    /// From its registration to the end of that.
    async fn follow_once(&mut self) -> std::result::Result<(), Stopped> {
        faults::here(faults::Site::Follower, self.place.key().as_bytes());
        let mut registered = self.register();
        loop {
            match registered.registration.next().await {
                News::Begun(header, endpoint) => {
                    Box::pin(self.begun(&header, &endpoint)).await?;
                    registered.begun = Some((endpoint, index(header.revision)));
                }
                News::Events(answer) => self.take(answer, &mut registered).await?,
                News::Ended(ending) => return Box::pin(self.ended(ending, &registered)).await,
            }
        }
    }

    fn register(&self) -> Registered {
        let registration = WatchSlot::new(self.keys(), self.position.wait_index(), self.options.idle_timeout);
        let registration = Arc::new(registration);
        register(&self.api, registration.clone());
        Registered { v3: self.api.state.clone(), registration, begun: None, unfinished: Vec::new() }
    }

    /// What changes below a directory tells whether it was changed itself: so a watch of the key alone hears of it too, where the
    /// user may.
    fn keys(&self) -> Range<Bytes> {
        let place = &self.place;
        match (self.has_few_rights, self.options.recursive) {
            (true, false) => place.file()..Bytes::new(),
            (false, _) if !place.is_root() => place.file()..place.end(),
            _ => place.directory()..place.end(),
        }
    }

    async fn begun(&mut self, header: &ResponseHeader, endpoint: &Endpoint) -> std::result::Result<(), Stopped> {
        let (id, revision) = (header.cluster_id, index(header.revision));
        // A grpc-proxy does not always tell it.
        if id != 0 {
            let began_on = *self.cluster_id.get_or_insert(id);
            if began_on != id {
                let text = format!("a watch of cluster {id:x}, but it began on cluster {began_on:x}");
                return Err(Stopped::Lost(malformed(endpoint, &text)));
            }
        }
        // A member that lags behind, which a read through the quorum tells, or a cluster that was set up anew with the same name.
        if self.position.is_ahead_of_all(revision) {
            let patience = patience(self.options.idle_timeout);
            let check = member_check::check(&self.api.caller, endpoint, Duration::ZERO, patience).await;
            let revision = check.result?;
            if self.position.is_ahead_of_all(revision) {
                let text = format!("a store at index {revision}, which is less than it had");
                return Err(Stopped::Lost(malformed(endpoint, &text)));
            }
        }
        self.position.registered(revision);
        Ok(())
    }

    async fn take(&mut self, answer: WatchResponse, registered: &mut Registered) -> Result<()> {
        let mut events = std::mem::take(&mut registered.unfinished);
        memory::grow(&mut events, answer.events.len(), EVENTS)?;
        events.extend(answer.events);
        if answer.fragment {
            // More of the last revision may be in the next answer.
            let last = events.last().map_or(0, revision);
            let begin = events.partition_point(|event| revision(event) < last);
            registered.unfinished = memory::collected(events.drain(begin..), EVENTS)?;
        }
        let lifetimes = lifetimes::of(&self.api, &events).await;
        let cluster = self.api.caller.cluster.clone();
        let nodes = Nodes { root: &cluster.config.keys.root, lifetimes: &lifetimes };
        let cluster_id = answer.header.map_or(0, |header| header.cluster_id);
        for events in events.chunk_by(|left, right| revision(left) == revision(right)) {
            let delivered = self.deliver(events, &nodes, cluster_id).await;
            delivered.map_err(|error| match &registered.begun {
                Some((endpoint, _)) => error.at(endpoint.url()),
                None => error,
            })?;
        }
        Ok(())
    }

    /// The events of one revision. Only behind the last of them the watch has left it.
    async fn deliver(&mut self, events: &[Event], nodes: &Nodes<'_>, cluster_id: u64) -> Result<()> {
        let revision = events.first().map_or(0, revision);
        // Something may happen between the registration and its answer, which is no part of a watch from now on.
        if self.position.is_past(revision) {
            return Ok(());
        }
        let mut changes = of_revision(nodes.root, events)?;
        changes.retain(|change| change.is_meant_for(&self.place, self.options.recursive));
        let count = changes.len();
        for (number, change) in (1..).zip(changes) {
            let most = self.api.config().max_body;
            if change.size() > most {
                let text = format!("an event of {} is {}", self.place.key(), over_the_limit(most));
                return Err(Error::new(Status::TooLarge, text));
            }
            let event = change.event(nodes, cluster_id)?.followed(number < count);
            let weight = event.weight();
            self.events.add(Ok(event), weight).await;
        }
        // It is not past, and whether it is history means nothing here.
        let _ = self.position.event(revision);
        self.pauses.reset();
        Ok(())
    }

    async fn ended(&mut self, ending: SlotEnd, registered: &Registered) -> std::result::Result<(), Stopped> {
        let complete_until = registered.registration.complete_until();
        if complete_until > 0 {
            self.position.nothing_before(complete_until.saturating_add(1));
        }
        match ending {
            SlotEnd::Interrupted => Ok(()),
            SlotEnd::TooSlow => {
                // Or it would lose its place again at once.
                self.events.emptied().await;
                Ok(())
            }
            SlotEnd::Compacted(first) => {
                let refused = StoreError::cleared(first, self.position.wait_index());
                let Some((endpoint, revision)) = &registered.begun else { return Ok(()) };
                Err(Stopped::Lost(refused.at(endpoint, *revision)))
            }
            SlotEnd::Refused(refused) if is_for_rights(&refused.0) && !self.has_few_rights => {
                self.has_few_rights = true;
                Ok(())
            }
            SlotEnd::Refused(refused) => {
                self.has_few_rights = false;
                Err(Stopped::Failed(refused::of_watch(&refused.0, &refused.1)))
            }
            SlotEnd::Failed(error) => {
                self.has_few_rights = false;
                Err(Stopped::Failed((*error).clone()))
            }
            SlotEnd::Over => Err(Stopped::Over),
        }
    }
}

fn revision(event: &Event) -> u64 {
    event.kv.as_ref().map_or(0, |kv| index(kv.mod_revision))
}

fn malformed(endpoint: &Endpoint, what: &str) -> Error {
    let url = endpoint.url();
    let text = format!("{url} answered with {what}; read the state and watch anew");
    Error::new(Status::InvalidResponse, text).at(url)
}
