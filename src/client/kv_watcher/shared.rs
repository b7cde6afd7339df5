//! The inbox of a native watcher as its task and its readers share it, and that task.

use std::sync::Arc;

use tokio::sync::Notify;

use super::inbox::Inbox;
use crate::common::error::{Error, Result};
use crate::common::metrics::Metrics;
use crate::common::mutex::{Mutex, MutexGuard};
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::events::{EventsClaim, Receive};
use crate::v3::watch::kv_watch::{KvWatch, Update};

pub struct SharedInbox {
    inbox: Mutex<Inbox>,
    wakes_readers: Notify,
    wakes_task: Notify,
    metrics: Arc<Metrics>,
}

impl SharedInbox {
    pub fn new(metrics: Arc<Metrics>) -> SharedInbox {
        SharedInbox { inbox: Mutex::default(), wakes_readers: Notify::new(), wakes_task: Notify::new(), metrics }
    }

    pub fn lock(&self) -> MutexGuard<'_, Inbox> {
        self.inbox.lock()
    }

    /// Fills the inbox until the watch ends.
    pub async fn follow(self: Arc<Self>, follower: Result<Box<KvWatch>>) {
        let mut follower = match follower {
            Ok(follower) => follower,
            Err(error) => return self.add(Err(error), true),
        };
        while !follower.has_ended() {
            while !self.lock().wants_more() {
                self.wakes_task.notified().await;
            }
            let update = follower.next().await;
            self.add(update, follower.has_ended());
        }
    }

    pub fn add(&self, update: Result<Update>, is_final: bool) {
        match update {
            Ok(Update::Created(revision)) => self.lock().on_created(revision),
            Ok(Update::Events(events)) => self.lock().add(events),
            Ok(Update::Progress(revision)) => return self.lock().advance(revision),
            Ok(Update::Unconfirmed(_) | Update::Replaced | Update::Interrupted) => return,
            Err(error) => self.lock().fail(error, is_final),
        }
        self.wakes_readers.notify_waiters();
    }

    /// Waits until `poll` has a result.
    pub async fn wait(&self, poll: &(dyn Fn(&mut Inbox) -> Option<Result<()>> + Sync)) -> Result<()> {
        loop {
            // Created first, so that it sees a change that follows the poll.
            let changed = self.wakes_readers.notified();
            if let Some(result) = poll(&mut self.lock()) {
                return result.inspect_err(|_| self.wakes_task.notify_one());
            }
            changed.await;
        }
    }

    /// Passes the oldest batch to `receive`. A future names its call as `claim`.
    pub fn take(&self, claim: Option<u64>, receive: Receive<'_>) -> Result<()> {
        let mut inbox = self.lock();
        if claim.is_some_and(|call| !inbox.end_claim(call)) {
            return Err(Error::new(Status::AlreadyTaken, "a later call on the watcher has taken these events"));
        }
        let had_room = inbox.wants_more();
        let added_at = inbox.take(receive).inspect_err(|_| self.wakes_readers.notify_waiters())?;
        self.metrics.watch_lag.observe(clock::since(added_at));
        if !had_room && inbox.wants_more() {
            self.wakes_task.notify_one();
        }
        Ok(())
    }
}

/// The result of a future. `call` is None once the claim is used.
pub struct Claim {
    pub shared: Arc<SharedInbox>,
    pub call: Option<u64>,
}

impl EventsClaim for Claim {
    fn take(mut self: Box<Self>, receive: Receive<'_>) -> Result<()> {
        self.shared.take(self.call.take(), receive)
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        if let Some(call) = self.call {
            self.shared.lock().end_claim(call);
            self.shared.wakes_readers.notify_waiters();
        }
    }
}
