//! The watches on an open stream: what is said there for them, and for whom something has come.

use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;

use super::connect::{OpenStream, is_vague, refused_for};
use super::requests;
use super::slot::{SlotEnd, WatchSlot};
use super::slots::Changes;
use super::unanswered::Unanswered;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::memory::over_the_limit;
use crate::common::status::Status;
use crate::net::grpc::connection::{ConnectionError, Next};
use crate::net::grpc::status::Refusal;
use crate::v3::decode::{Unreadable, index};
use crate::v3::messages::WatchResponse;
use crate::v3::{decode, refusal};

/// What etcd says about all watches of a stream together has this in place of an id.
const ALL: i64 = -1;

pub struct Stream {
    pub open: OpenStream,
    pub endpoint: Arc<Endpoint>,
    /// By the ids that they have here.
    registered: HashMap<i64, Arc<WatchSlot>>,
    /// None stands for the question whether the stream is alive.
    unanswered: Unanswered<Option<Arc<WatchSlot>>>,
    owes_a_sign_of_life: bool,
    /// A watch that was refused, perhaps for an old login alone.
    doubtful: Option<(Arc<WatchSlot>, Refusal)>,
    may_log_in_again: bool,
}

/// What an answer shows of the member.
#[derive(Debug, PartialEq, Eq)]
pub enum Shows {
    /// That the stream is alive.
    Life,
    /// Something that has happened just now, or in the past.
    Events,
    /// That it does not know any more who the client is.
    OldLogin,
}

impl Stream {
    pub fn new(open: OpenStream, endpoint: Arc<Endpoint>, may_log_in_again: bool) -> Stream {
        let (registered, unanswered) = (HashMap::new(), Unanswered::new(open.gives_named_ids));
        let (owes_a_sign_of_life, doubtful) = (false, None);
        Stream { open, endpoint, registered, unanswered, owes_a_sign_of_life, doubtful, may_log_in_again }
    }

    pub fn has_watchers(&self) -> bool {
        self.watchers().next().is_some()
    }

    pub fn watchers(&self) -> impl Iterator<Item = &Arc<WatchSlot>> {
        self.registered.values().chain(self.unanswered.iter().flatten())
    }

    /// Takes the watchers in that have come, and lets go of those that have left.
    pub fn change(&mut self, changes: Changes) -> std::result::Result<(), ConnectionError> {
        // Also where the stream has broken meanwhile: whoever is on it hears of that.
        for registration in changes.come.into_iter().filter(|registration| !registration.is_left()) {
            self.unanswered.add(Some(registration));
        }
        let mut said = self.ask();
        for registration in changes.left {
            // One that is not answered yet is cancelled when it has its id.
            if let Some(id) = registration.id().filter(|id| self.has(*id, &registration)) {
                self.registered.remove(&id);
                said = said.and_then(|()| self.open.send(&requests::cancellation(id)));
            }
        }
        said
    }

    /// An id of an earlier stream may be that of another watch here.
    fn has(&self, id: i64, registration: &Arc<WatchSlot>) -> bool {
        self.registered.get(&id).is_some_and(|registered| Arc::ptr_eq(registered, registration))
    }

    /// Sends the requests for watches that may go out now.
    fn ask(&mut self) -> std::result::Result<(), ConnectionError> {
        while let Some((id, asked)) = self.unanswered.next_to_send() {
            let request = match asked {
                Some(watch) => requests::creation(id, watch.keys.clone(), watch.start_revision),
                None => requests::question(id, self.open.key.clone()),
            };
            self.open.send(&request)?;
        }
        Ok(())
    }

    /// Asks how far the store is, and whether the stream is alive: every answer to a request for a watch shows that.
    pub fn ask_for_life(&mut self) -> std::result::Result<(), ConnectionError> {
        self.owes_a_sign_of_life = true;
        if self.unanswered.is_empty() {
            self.unanswered.add(None);
        }
        self.ask()?;
        self.ask_for_progress()
    }

    /// A grpc-proxy does not know the question.
    pub fn ask_for_progress(&mut self) -> std::result::Result<(), ConnectionError> {
        if self.unanswered.gives_named_ids() { self.open.send(&requests::progress()) } else { Ok(()) }
    }

    pub fn owes_a_sign_of_life(&self) -> bool {
        self.owes_a_sign_of_life
    }

    /// The next answer, or how the stream has ended. A message that is too large, for the limit or for the memory, is
    /// left out, and whose it is hears of it.
    pub async fn next(&mut self, largest: usize) -> std::result::Result<Next, ConnectionError> {
        loop {
            let OpenStream { channel, answer, .. } = &mut self.open;
            match answer.next(channel, largest).await {
                Err(ConnectionError::TooLarge) => {
                    let id = whose(answer.begun());
                    answer.skip();
                    self.fail(id, self.too_large(largest))?;
                }
                Err(ConnectionError::Failed(error)) if error.status() == Status::NoMemory => {
                    let id = whose(answer.begun());
                    answer.skip();
                    self.fail(id, error)?;
                }
                next => return next,
            }
        }
    }

    fn too_large(&self, largest: usize) -> Error {
        let text = format!("an event of {} is {}", self.endpoint.url(), over_the_limit(largest));
        Error::new(Status::TooLarge, text)
    }

    /// Ends the watch with that id alone.
    fn fail(&mut self, id: i64, error: Error) -> std::result::Result<(), ConnectionError> {
        let Some(registration) = self.registered.remove(&id) else { return Ok(()) };
        registration.end(SlotEnd::Failed(Arc::new(error.at(self.endpoint.url()))));
        self.open.send(&requests::cancellation(id))
    }

    /// What an answer lists may take `largest` bytes of memory.
    pub fn take(&mut self, message: Bytes, largest: usize) -> std::result::Result<Shows, ConnectionError> {
        let answer: WatchResponse = match decode::read(message.clone(), largest) {
            Ok(answer) => answer,
            Err(Unreadable::Malformed(why)) => {
                return Err(ConnectionError::Malformed(format!("an answer to a watch that is none: {why}")));
            }
            Err(why) => {
                let error = if let Unreadable::Failed(error) = why { error } else { self.too_large(largest) };
                self.fail(whose(&message), error)?;
                return Ok(Shows::Events);
            }
        };
        if answer.created {
            return self.answered(answer);
        }
        let revision = answer.header.as_ref().map_or(0, |header| index(header.revision));
        if answer.watch_id == ALL {
            self.registered.values().for_each(|registration| registration.store_is_at(revision));
            return Ok(Shows::Life);
        }
        // A watcher may have left while something was on its way to it.
        let Some(registration) = self.registered.get(&answer.watch_id) else { return Ok(Shows::Life) };
        if answer.canceled {
            registration.end(match answer.compact_revision {
                0 => SlotEnd::Interrupted,
                first => SlotEnd::Compacted(index(first)),
            });
            self.registered.remove(&answer.watch_id);
            return Ok(Shows::Life);
        }
        if answer.events.is_empty() {
            registration.is_complete_until(revision);
            return Ok(Shows::Life);
        }
        let id = answer.watch_id;
        if registration.events(answer).is_err() {
            self.registered.remove(&id);
            self.open.send(&requests::cancellation(id))?;
        }
        Ok(Shows::Events)
    }

    /// A request for a watch is answered.
    fn answered(&mut self, answer: WatchResponse) -> std::result::Result<Shows, ConnectionError> {
        self.owes_a_sign_of_life = false;
        let id = answer.watch_id;
        let asked = self.unanswered.answered(id);
        let asked = asked.ok_or_else(|| ConnectionError::Malformed("a watch that nobody has asked for".to_owned()))?;
        self.ask()?;
        if answer.canceled {
            return Ok(asked.map_or(Shows::Life, |registration| self.refused(registration, id, &answer.cancel_reason)));
        }
        match asked.filter(|registration| !registration.is_left()) {
            Some(registration) => {
                registration.begun(id, answer.header.unwrap_or_default(), &self.endpoint);
                self.registered.insert(id, registration);
            }
            None => self.open.send(&requests::cancellation(id))?,
        }
        Ok(Shows::Life)
    }

    fn refused(&mut self, registration: Arc<WatchSlot>, id: i64, reason: &str) -> Shows {
        let refusal = refused_for(reason);
        if let Some(login) = self.open.login.as_ref().filter(|_| self.may_log_in_again) {
            if login.is_outdated(&refusal) {
                registration.end(SlotEnd::Interrupted);
                return Shows::OldLogin;
            }
            if is_vague(id, login) {
                self.doubtful = Some((registration, refusal));
                return Shows::Life;
            }
        }
        registration.end(self.refused_ending(refusal));
        Shows::Life
    }

    fn refused_ending(&self, refusal: Refusal) -> SlotEnd {
        let error = refusal::refused(refusal.clone(), &self.endpoint, Status::Api);
        SlotEnd::Refused(Arc::new((refusal, error)))
    }

    /// Whether somebody has to find out if the login is an old one, before anything else is taken.
    pub fn is_in_doubt(&self) -> bool {
        self.doubtful.is_some()
    }

    /// The refusal was meant as it was said.
    pub fn dispel_doubt(&mut self) {
        if let Some((registration, refusal)) = self.doubtful.take() {
            registration.end(self.refused_ending(refusal));
        }
    }

    /// Whoever was on the stream hears how it has ended.
    pub fn end(&mut self, ending: &SlotEnd) {
        let registered = self.registered.drain().map(|(_, registration)| registration);
        let doubtful = self.doubtful.take().map(|(registration, _)| registration);
        let others = self.unanswered.drain().flatten().chain(doubtful);
        registered.chain(others).for_each(|registration| registration.end(ending.clone()));
    }
}

/// The id of the watch that an answer is for, which stands at its beginning: what is missing behind it is missing.
fn whose(answer: &[u8]) -> i64 {
    const BEGINNING: usize = 256;
    let mut begun = WatchResponse::default();
    drop(begun.merge(answer.get(..BEGINNING).unwrap_or(answer)));
    begun.watch_id
}

/// Whatever ends the task, no watcher is left waiting for it.
impl Drop for Stream {
    fn drop(&mut self) {
        self.end(&SlotEnd::Over);
    }
}
