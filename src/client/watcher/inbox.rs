//! What a native watcher has received and the application has not taken yet, and who may take it. It does no I/O.

use std::collections::VecDeque;
use std::time::Instant;

use super::readers::{Reader, Readers};
use crate::cluster::retry::may_be_starting;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::events::{Events, Receive};

/// Above this many bytes, further batches wait in the watcher's subscription on the stream.
const MAX_WEIGHT: usize = 256 << 10;

#[derive(Default)]
pub struct Inbox {
    /// Each with the time at which it was added.
    batches: VecDeque<(Events, Instant)>,
    weight: usize,
    /// All changes up to this revision are in `batches` or were taken.
    received: i64,
    /// All changes up to this revision were taken.
    pub delivered: i64,
    /// `delivered` before the callback that is running.
    pub before_callback: Option<i64>,
    /// Whether etcd has accepted the watch at least once.
    is_created: bool,
    /// The last failure since etcd accepted the watch. It comes after the batches.
    failure: Option<Failure>,
    /// The number of failures so far.
    failures: u64,
    pub readers: Readers,
    /// The number of batches for which a future is ready.
    claims: usize,
    /// The claims of earlier calls are void.
    first_valid_claim: u64,
    /// Whether calls wait through an outage. A callback still hears of it.
    pub waits_for_ready: bool,
}

struct Failure {
    error: Error,
    is_final: bool,
    is_reported: bool,
}

/// The side of the task that follows the keys.
impl Inbox {
    pub fn add(&mut self, events: Events) {
        self.received = events.revision;
        self.weight += events.weight();
        self.batches.push_back((events, clock::read()));
        self.failure = None;
    }

    pub fn advance(&mut self, revision: i64) {
        self.received = revision;
        if self.batches.is_empty() {
            self.delivered = self.delivered.max(revision);
        }
    }

    pub fn on_created(&mut self, revision: i64) {
        (self.is_created, self.failure) = (true, None);
        self.advance(revision);
    }

    pub fn fail(&mut self, error: Error, is_final: bool) {
        if !self.failure.as_ref().is_some_and(|failure| failure.is_final) {
            self.failures += 1;
            self.failure = Some(Failure { error, is_final, is_reported: false });
        }
    }

    /// Whether the task may continue. Only an outage is retried before the application has heard of it.
    pub fn wants_more(&self) -> bool {
        // A large first state must not keep the watch from being created.
        let has_room = self.weight < MAX_WEIGHT || (!self.is_created && self.batches.len() == 1);
        has_room && self.failure.as_ref().is_none_or(|failure| failure.is_reported || failure.is_outage())
    }
}

/// The side of the application.
impl Inbox {
    /// Admits one reader at a time, and returns the number of its call.
    pub fn enter(&mut self, reader: Reader) -> Result<u64> {
        let is_future = matches!(reader, Reader::Future { .. });
        let call = self.readers.enter(reader)?;
        if !is_future {
            (self.claims, self.first_valid_claim) = (0, call);
        }
        self.skip_old_outage();
        Ok(call)
    }

    /// The cluster may have recovered since an outage for which no call waited.
    fn skip_old_outage(&mut self) {
        if let Some(failure) = self.failure.as_mut().filter(|failure| failure.is_outage()) {
            failure.is_reported = true;
        }
    }

    /// Ok if there is a batch to take. None if the reader has to wait.
    pub fn poll(&mut self) -> Option<Result<()>> {
        if self.batches.len() > self.claims {
            return Some(Ok(()));
        }
        let failure = self.failure.as_mut().filter(|failure| failure.is_final || !failure.is_reported)?;
        failure.is_reported = true;
        let waits = self.waits_for_ready && !self.readers.is_callback();
        (!waits || !may_be_starting(&failure.error)).then(|| Err(failure.error.clone()))
    }

    /// Begins a wait for `poll_created`, and returns its argument.
    pub fn known_failures(&self) -> u64 {
        let is_news = |failure: &Failure| failure.is_final || !(failure.is_reported || failure.is_outage());
        self.failures - u64::from(self.failure.as_ref().is_some_and(is_news))
    }

    /// Ok once etcd has accepted the watch. None if the caller has to wait.
    pub fn poll_created(&mut self, known_failures: u64) -> Option<Result<()>> {
        if self.is_created {
            return Some(Ok(()));
        }
        let failure = self.failure.as_mut().filter(|_| self.failures > known_failures)?;
        failure.is_reported |= self.readers.is_empty();
        (!self.waits_for_ready || !may_be_starting(&failure.error)).then(|| Err(failure.error.clone()))
    }

    /// The error that has ended the watch, once the application has heard of it.
    pub fn final_error(&self) -> Option<&Error> {
        self.failure.as_ref().filter(|failure| failure.is_final && failure.is_reported).map(|failure| &failure.error)
    }

    pub fn claim(&mut self) {
        self.claims += 1;
    }

    /// Ends the claim of a call. Returns whether it was valid.
    pub fn end_claim(&mut self, call: u64) -> bool {
        let is_valid = call >= self.first_valid_claim;
        self.claims -= usize::from(is_valid);
        is_valid
    }

    /// Passes the oldest batch to `receive`. It stays if that fails. Returns when it was added.
    pub fn take(&mut self, receive: Receive<'_>) -> Result<Instant> {
        let (batch, added_at) =
            self.batches.front_mut().ok_or_else(|| Error::new(Status::Internal, "a watcher has no batch"))?;
        let (weight, added_at) = (batch.weight(), *added_at);
        receive(batch)?;
        self.weight -= weight;
        if self.readers.is_callback() {
            self.before_callback = Some(self.delivered);
        }
        // The state of a restored cluster has a lower revision.
        self.delivered = if batch.is_state { batch.revision } else { self.delivered.max(batch.revision) };
        self.batches.pop_front();
        if self.batches.is_empty() {
            // Release the memory that a burst needed.
            self.batches = VecDeque::new();
            self.advance(self.received);
        }
        Ok(added_at)
    }
}

impl Failure {
    fn is_outage(&self) -> bool {
        self.error.status() == Status::Cluster
    }
}
