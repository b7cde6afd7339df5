//! The watches on an open stream: sends their requests and routes each response to its slot.

use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;

use super::connect::{OpenStream, is_ambiguous, parse_refusal};
use super::requests;
use super::slot::{SlotEnd, WatchSlot};
use super::slots::Changes;
use super::unanswered::Unanswered;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::net::grpc::streaming::Next;
use crate::v3::decode::{DecodeError, index};
use crate::v3::messages::WatchResponse;
use crate::v3::{decode, refusal};

/// The watch id of a response that applies to all watches on the stream.
const ALL_WATCHES: i64 = -1;

pub struct Stream {
    pub open: OpenStream,
    pub endpoint: Arc<Endpoint>,
    /// The created watches, by watch id.
    registered: HashMap<i64, Arc<WatchSlot>>,
    /// None stands for a probe.
    unanswered: Unanswered<Option<Arc<WatchSlot>>>,
    is_probe_pending: bool,
    /// A refused watch for which an outdated login may be the only cause.
    ambiguous: Option<(Arc<WatchSlot>, Refusal)>,
    may_log_in_again: bool,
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
        let (registered, unanswered) = (HashMap::new(), Unanswered::new(open.uses_requested_ids));
        let (is_probe_pending, ambiguous) = (false, None);
        Stream { open, endpoint, registered, unanswered, is_probe_pending, ambiguous, may_log_in_again }
    }

    pub fn has_watchers(&self) -> bool {
        self.watchers().next().is_some()
    }

    pub fn watchers(&self) -> impl Iterator<Item = &Arc<WatchSlot>> {
        self.registered.values().chain(self.unanswered.iter().flatten())
    }

    /// Creates watches for the added slots and cancels those of the removed ones.
    pub fn apply_changes(&mut self, changes: Changes) -> std::result::Result<(), ConnectionError> {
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
    fn send_pending(&mut self) -> std::result::Result<(), ConnectionError> {
        while let Some((id, pending)) = self.unanswered.next_to_send() {
            let request = match pending {
                Some(watch) => requests::create(id, watch.keys.clone(), watch.start_revision),
                None => requests::probe(id, self.open.key.clone()),
            };
            self.open.send(&request)?;
        }
        Ok(())
    }

    /// Probes the stream and requests progress. The response to any create request shows that the stream is alive.
    pub fn send_probe(&mut self) -> std::result::Result<(), ConnectionError> {
        self.is_probe_pending = true;
        if self.unanswered.is_empty() {
            self.unanswered.add(None);
        }
        self.send_pending()?;
        self.request_progress()
    }

    /// Does nothing at a grpc-proxy, which does not support the request.
    pub fn request_progress(&mut self) -> std::result::Result<(), ConnectionError> {
        if self.unanswered.uses_requested_ids() { self.open.send(&requests::progress()) } else { Ok(()) }
    }

    pub fn is_probe_pending(&self) -> bool {
        self.is_probe_pending
    }

    /// Returns the next response or the end of the stream. A message that exceeds the limit or the available memory is
    /// skipped, and its watch fails.
    pub async fn next(&mut self, limit: usize) -> std::result::Result<Next, ConnectionError> {
        loop {
            let OpenStream { call, incoming, .. } = &mut self.open;
            match call.next(incoming, limit).await {
                Err(ConnectionError::TooLarge) => {
                    let id = peek_watch_id(incoming.partial_message());
                    incoming.skip();
                    self.fail(id, self.too_large(limit))?;
                }
                Err(ConnectionError::Failed(error)) if error.status() == Status::NoMemory => {
                    let id = peek_watch_id(incoming.partial_message());
                    incoming.skip();
                    self.fail(id, error)?;
                }
                next => return next,
            }
        }
    }

    fn too_large(&self, limit: usize) -> Error {
        let text = format!("an event of {} is {}", self.endpoint.url(), over_limit_message(limit));
        Error::new(Status::TooLarge, text)
    }

    /// Ends one watch with an error.
    fn fail(&mut self, id: i64, error: Error) -> std::result::Result<(), ConnectionError> {
        let Some(slot) = self.registered.remove(&id) else { return Ok(()) };
        slot.end(SlotEnd::Failed(Arc::new(error.at(self.endpoint.url()))));
        self.open.send(&requests::cancel(id))
    }

    /// Decodes a response, whose lists may take up to `limit` bytes, and routes it to its slot.
    pub fn dispatch(&mut self, message: Bytes, limit: usize) -> std::result::Result<Evidence, ConnectionError> {
        let response: WatchResponse = match decode::read(message.clone(), limit) {
            Ok(response) => response,
            Err(DecodeError::Malformed(why)) => {
                return Err(ConnectionError::Malformed(format!("an answer to a watch that is none: {why}")));
            }
            Err(why) => {
                let error = if let DecodeError::Failed(error) = why { error } else { self.too_large(limit) };
                self.fail(peek_watch_id(&message), error)?;
                return Ok(Evidence::Events);
            }
        };
        if response.created {
            return self.on_created(response);
        }
        let revision = response.header.as_ref().map_or(0, |header| index(header.revision));
        if response.watch_id == ALL_WATCHES {
            self.registered.values().for_each(|slot| slot.on_stream_progress(revision));
            return Ok(Evidence::Alive);
        }
        // The watcher may have left while the response was in flight.
        let Some(slot) = self.registered.get(&response.watch_id) else { return Ok(Evidence::Alive) };
        if response.canceled {
            slot.end(match response.compact_revision {
                0 => SlotEnd::Interrupted,
                first => SlotEnd::Compacted(index(first)),
            });
            self.registered.remove(&response.watch_id);
            return Ok(Evidence::Alive);
        }
        if response.events.is_empty() {
            slot.on_watch_progress(revision);
            return Ok(Evidence::Alive);
        }
        let id = response.watch_id;
        if slot.push_events(response).is_err() {
            self.registered.remove(&id);
            self.open.send(&requests::cancel(id))?;
        }
        Ok(Evidence::Events)
    }

    /// Handles the response to a create request.
    fn on_created(&mut self, response: WatchResponse) -> std::result::Result<Evidence, ConnectionError> {
        self.is_probe_pending = false;
        let id = response.watch_id;
        let pending = self.unanswered.resolve(id);
        let pending =
            pending.ok_or_else(|| ConnectionError::Malformed("a watch that nobody has asked for".to_owned()))?;
        self.send_pending()?;
        if response.canceled {
            return Ok(pending.map_or(Evidence::Alive, |slot| self.on_refused(slot, id, &response.cancel_reason)));
        }
        match pending.filter(|slot| !slot.is_released()) {
            Some(slot) => {
                slot.on_created(id, response.header.unwrap_or_default(), &self.endpoint);
                self.registered.insert(id, slot);
            }
            None => self.open.send(&requests::cancel(id))?,
        }
        Ok(Evidence::Alive)
    }

    fn on_refused(&mut self, slot: Arc<WatchSlot>, id: i64, reason: &str) -> Evidence {
        let refusal = parse_refusal(reason);
        if let Some(login) = self.open.login.as_ref().filter(|_| self.may_log_in_again) {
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
        let registered = self.registered.drain().map(|(_, slot)| slot);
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
