//! The watches on an open stream: sends their requests and routes each response to its slot.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use prost::Message;

use super::assembler::revision_limit;
use super::connect::{OpenStream, is_ambiguous, parse_refusal};
use super::events::Envelope;
use super::progress::Rounds;
use super::requests;
use super::requests::MIN_RESPONSE_LIMIT;
use super::slot::{SlotEnd, TooSlow, WatchSlot};
use super::slots::Changes;
use super::unanswered::Unanswered;
use crate::cluster::config::Config;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory::over_limit_message;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::net::grpc::streaming::Next;
use crate::rt::clock;
use crate::v3::decode::{DecodeError, index};
use crate::v3::messages::WatchResponse;
use crate::v3::{decode, refusal};

/// The watch id of a response that applies to all watches on the stream.
const ALL_WATCHES: i64 = -1;

pub struct Stream {
    pub open: OpenStream,
    pub endpoint: Arc<Endpoint>,
    /// The created watches, by watch id.
    registered: BTreeMap<i64, Arc<WatchSlot>>,
    /// None stands for a probe.
    unanswered: Unanswered<Option<Arc<WatchSlot>>>,
    /// When a probe was sent, until any create request gets a response.
    pub probed_at: Option<Instant>,
    /// Set while the probe of a round has no response: with the time of the quorum read before it, if there was one.
    round_probe: Option<Option<Instant>>,
    rounds: Rounds,
    last_round_at: Instant,
    /// A refused watch for which an outdated login may be the only cause.
    ambiguous: Option<(Arc<WatchSlot>, Refusal)>,
    may_log_in_again: bool,
    /// The native watch whose message is being skipped, and its error.
    skipping: Option<(i64, Error)>,
}

/// What a response shows about the member.
#[derive(Debug, PartialEq, Eq)]
pub enum Evidence {
    /// The stream is alive.
    Alive,
    /// The member delivers events, new or from its history.
    Events,
    /// The member no longer accepts the login.
    OutdatedLogin,
}

impl Stream {
    pub fn new(open: OpenStream, endpoint: Arc<Endpoint>, may_log_in_again: bool) -> Stream {
        let (registered, unanswered) = (BTreeMap::new(), Unanswered::new(open.uses_requested_ids));
        Stream {
            open,
            endpoint,
            registered,
            unanswered,
            probed_at: None,
            round_probe: None,
            rounds: Rounds::default(),
            last_round_at: clock::read(),
            ambiguous: None,
            skipping: None,
            may_log_in_again,
        }
    }

    pub fn has_watchers(&self) -> bool {
        !self.registered.is_empty() || self.unanswered.iter().any(Option::is_some)
    }

    pub fn watchers(&self) -> impl Iterator<Item = &Arc<WatchSlot>> {
        self.registered.values().chain(self.unanswered.iter().flatten())
    }

    /// Creates watches for the added slots and cancels those of the removed ones.
    pub fn apply_changes(&mut self, changes: Changes) -> Result<(), ConnectionError> {
        // Add them all before sending, so that they are notified even if the stream has broken.
        for slot in changes.added.into_iter().filter(|slot| !slot.is_released()) {
            self.unanswered.add(Some(slot));
        }
        let mut sent = self.send_pending();
        for slot in changes.removed {
            // A watch that is not created yet is cancelled when its id arrives.
            if let Some(id) = slot.id().filter(|id| self.is_registered(*id, &slot)) {
                self.registered.remove(&id);
                sent = sent.and_then(|()| self.open.send(&requests::cancel(id)));
            }
        }
        sent
    }

    /// Compares the slot too, because an id from an earlier stream may belong to another watch on this one.
    fn is_registered(&self, id: i64, slot: &Arc<WatchSlot>) -> bool {
        self.registered.get(&id).is_some_and(|registered| Arc::ptr_eq(registered, slot))
    }

    /// Sends the create requests that may be sent now.
    fn send_pending(&mut self) -> Result<(), ConnectionError> {
        while let Some((id, pending)) = self.unanswered.next_to_send() {
            let request = match pending {
                Some(watch) => requests::create(id, watch),
                None => requests::probe(id, self.open.key.clone()),
            };
            self.open.send(&request)?;
        }
        Ok(())
    }

    /// The response to any create request shows that the stream is alive.
    pub fn send_probe(&mut self) -> Result<(), ConnectionError> {
        self.probed_at.get_or_insert_with(clock::read);
        if self.unanswered.is_empty() {
            self.unanswered.add(None);
        }
        self.send_pending()
    }

    /// Begins a round. Does nothing at a grpc-proxy, which does not support the request.
    pub fn request_progress(&mut self) -> Result<(), ConnectionError> {
        self.last_round_at = clock::read();
        if !self.unanswered.uses_requested_ids() {
            return Ok(());
        }
        self.rounds.begin();
        self.open.send(&requests::progress())
    }

    /// Begins a round with a probe, unless an earlier probe has no response yet. The member has all that the cluster
    /// had committed at `current_at`.
    pub fn probe_and_request_progress(&mut self, current_at: Option<Instant>) -> Result<(), ConnectionError> {
        if self.round_probe.is_some() {
            self.last_round_at = clock::read();
            return Ok(());
        }
        self.round_probe = Some(current_at);
        self.unanswered.add(None);
        self.send_probe()?;
        self.request_progress()
    }

    /// When a round last began or ended.
    pub fn last_round_at(&self) -> Instant {
        self.last_round_at
    }

    fn on_probe_response(&mut self, revision: i64) {
        // The probe of a round is the last one sent.
        let is_last = self.unanswered.iter().all(Option::is_some);
        let Some(current_at) = self.round_probe.take_if(|_| is_last) else { return };
        if let Some(at) = current_at.filter(|_| revision > 0 && self.unanswered.uses_requested_ids()) {
            self.registered.values().for_each(|slot| slot.on_committed(revision, at));
        }
        // Newer servers ignore a progress request while any watch starts after the store's revision.
        if self.registered.values().any(|slot| slot.start_revision > index(revision)) {
            reach(Branch::WatchRoundEndsByProbe);
            self.end_round(index(revision));
        }
    }

    fn end_round(&mut self, store_revision: u64) {
        self.last_round_at = clock::read();
        if let Some(revision) = self.rounds.end(store_revision) {
            self.registered.values().for_each(|slot| slot.on_round(revision));
        }
    }

    /// Returns the next response or the end of the stream. A message that exceeds the limit or the available memory is
    /// skipped, and its watch fails.
    pub async fn next(&mut self, limit: usize) -> Result<Next, ConnectionError> {
        loop {
            let next = self.open.grpc.next().await;
            if let Some((id, error)) = self.skipping.take() {
                self.fail(id, error)?;
            }
            let error = match next {
                Err(ConnectionError::TooLarge) => self.too_large(limit),
                Err(ConnectionError::Failed(error)) if error.status() == Status::NoMemory => error,
                next => return next,
            };
            reach(Branch::WatchMessageIsSkipped);
            let id = peek_watch_id(self.open.grpc.incoming.partial_message());
            self.open.grpc.incoming.skip();
            if self.registered.get(&id).is_some_and(|slot| slot.is_native) {
                // etcd does not split the first response of a watch that is created while it is busy sending. So the
                // watcher may ask for fragments only after this message, which the response to a probe follows.
                self.skipping = Some((id, error));
                self.send_probe()?;
            } else {
                self.fail(id, error)?;
            }
        }
    }

    fn too_large(&self, limit: usize) -> Error {
        let text = format!("an event of {} is {}", self.endpoint.url(), over_limit_message(limit));
        Error::new(Status::TooLarge, text)
    }

    fn cancel(&mut self, id: i64) -> Result<(), ConnectionError> {
        self.registered.remove(&id);
        self.open.send(&requests::cancel(id))
    }

    /// Ends one watch with an error.
    fn fail(&mut self, id: i64, error: Error) -> Result<(), ConnectionError> {
        let Some(slot) = self.registered.remove(&id) else { return Ok(()) };
        slot.end(SlotEnd::Failed(Arc::new(error.at(self.endpoint.url()))));
        self.open.send(&requests::cancel(id))
    }

    /// Decodes a response and routes it to its slot.
    pub fn dispatch(&mut self, message: Bytes, config: &Config) -> Result<Evidence, ConnectionError> {
        if let Some(envelope) = Envelope::of_events(&message) {
            self.rounds.on_events(index(envelope.revision));
            let id = envelope.watch_id;
            // The watcher may have left while the response was in flight.
            let Some(slot) = self.registered.get(&id) else { return Ok(Evidence::Events) };
            if slot.is_native {
                match slot.push_message(message, &envelope, config) {
                    Ok(Ok(())) => {}
                    Ok(Err(TooSlow)) => self.cancel(id)?,
                    Err(why) => self.on_decode_error(id, why, revision_limit(config))?,
                }
                return Ok(Evidence::Events);
            }
        }
        let limit = config.max_body.max(MIN_RESPONSE_LIMIT);
        match decode::read(message.clone(), limit) {
            Ok(response) => self.on_response(response),
            Err(why) => self.on_decode_error(peek_watch_id(&message), why, limit).map(|()| Evidence::Events),
        }
    }

    fn on_decode_error(&mut self, id: i64, why: DecodeError, limit: usize) -> Result<(), ConnectionError> {
        match why {
            DecodeError::Malformed(why) => {
                Err(ConnectionError::Malformed(format!("an answer to a watch that is none: {why}")))
            }
            DecodeError::TooLarge => self.fail(id, self.too_large(limit)),
            DecodeError::Failed(error) => self.fail(id, error),
        }
    }

    fn on_response(&mut self, response: WatchResponse) -> Result<Evidence, ConnectionError> {
        if response.created {
            return self.on_created(response);
        }
        let revision = response.header.as_ref().map_or(0, |header| index(header.revision));
        if response.watch_id == ALL_WATCHES {
            self.end_round(revision);
            return Ok(Evidence::Alive);
        }
        let Some(slot) = self.registered.get(&response.watch_id) else { return Ok(Evidence::Alive) };
        if response.canceled {
            slot.end(match response.compact_revision {
                0 => SlotEnd::Interrupted,
                first => SlotEnd::Compacted(index(first)),
            });
            // etcd keeps a compacted watch until it is cancelled, and ignores progress requests meanwhile.
            self.cancel(response.watch_id)?;
            return Ok(Evidence::Alive);
        }
        if response.events.is_empty() {
            slot.on_watch_progress(revision);
            return Ok(Evidence::Alive);
        }
        let id = response.watch_id;
        if slot.is_native {
            return Err(ConnectionError::Malformed("events in an encoding that etcd does not use".to_owned()));
        }
        if slot.push_events(response).is_err() {
            self.cancel(id)?;
        }
        Ok(Evidence::Events)
    }

    /// Handles the response to a create request.
    fn on_created(&mut self, response: WatchResponse) -> Result<Evidence, ConnectionError> {
        self.probed_at = None;
        let id = response.watch_id;
        let pending = self.unanswered.resolve(id);
        let pending =
            pending.ok_or_else(|| ConnectionError::Malformed("a watch that nobody has asked for".to_owned()))?;
        self.send_pending()?;
        let header = response.header.unwrap_or_default();
        if pending.is_none() {
            self.on_probe_response(header.revision);
        }
        if response.canceled {
            return Ok(pending.map_or(Evidence::Alive, |slot| self.on_refused(slot, id, &response.cancel_reason)));
        }
        match pending.filter(|slot| !slot.is_released()) {
            Some(slot) => {
                slot.on_created(id, header, &self.endpoint, self.registered.len() + self.unanswered.len());
                self.registered.insert(id, slot);
            }
            None => self.open.send(&requests::cancel(id))?,
        }
        Ok(Evidence::Alive)
    }

    fn on_refused(&mut self, slot: Arc<WatchSlot>, id: i64, reason: &str) -> Evidence {
        let refusal = parse_refusal(reason);
        if let Some(login) = self.open.grpc.login.as_ref().filter(|_| self.may_log_in_again) {
            if login.is_outdated(&refusal) {
                slot.end(SlotEnd::Interrupted);
                return Evidence::OutdatedLogin;
            }
            if is_ambiguous(id, login) {
                self.ambiguous = Some((slot, refusal));
                return Evidence::Alive;
            }
        }
        slot.end(self.refused_ending(refusal));
        Evidence::Alive
    }

    fn refused_ending(&self, refusal: Refusal) -> SlotEnd {
        let error = refusal::refused(refusal.clone(), &self.endpoint, Status::Api);
        SlotEnd::Refused(Arc::new((refusal, error)))
    }

    /// Whether the caller must check if the login is outdated before it dispatches another response.
    pub fn needs_login_check(&self) -> bool {
        self.ambiguous.is_some()
    }

    /// Reports the ambiguous refusal to its watcher, once the login is found not to be the cause.
    pub fn confirm_refusal(&mut self) {
        if let Some((slot, refusal)) = self.ambiguous.take() {
            slot.end(self.refused_ending(refusal));
        }
    }

    /// Ends every slot on the stream.
    pub fn end(&mut self, ending: &SlotEnd) {
        let registered = std::mem::take(&mut self.registered).into_values();
        let ambiguous = self.ambiguous.take().map(|(slot, _)| slot);
        let others = self.unanswered.drain().flatten().chain(ambiguous);
        registered.chain(others).for_each(|slot| slot.end(ending.clone()));
    }
}

/// Reads the watch id from the start of a response, which may be truncated.
fn peek_watch_id(response: &[u8]) -> i64 {
    const PREFIX_LENGTH: usize = 256;
    let mut partial = WatchResponse::default();
    drop(partial.merge(response.get(..PREFIX_LENGTH).unwrap_or(response)));
    partial.watch_id
}

/// However the task ends, no watcher is left waiting for it.
impl Drop for Stream {
    fn drop(&mut self) {
        self.end(&SlotEnd::Closed);
    }
}
