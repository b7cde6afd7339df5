//! The state that all v2 watches of a client share.
//!
//! Idle watches are notified when the store has advanced by hundreds of events, before their positions drop out of the
//! history. One request serves all of them: it waits for a future index, and etcd responds on reaching it.

use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::sync::watch::{Receiver, Sender, channel};

use super::event;
use super::opening::WatchedKey;
use super::turns::Turns;
use crate::cluster::caller::Caller;
use crate::common::backoff::pauses;
use crate::common::error::Effect;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::v2::call::WatchReply;
use crate::v2::failure::is_history_cleared;
use crate::v2::{call, failure};

/// Enough to open a thousand watches per second at a member that is 100 ms away.
const MAX_OPENING_WATCHES: usize = 256;

pub struct WatchState {
    /// Limits the watches that open at once. Opening takes ten times the memory of an open watch, and thousands at once
    /// would overload a member.
    pub opening_watches: Semaphore,
    pub(super) history_checks: Arc<Turns>,
    pub store_index: Arc<StoreIndex>,
}

impl Default for WatchState {
    fn default() -> WatchState {
        WatchState {
            opening_watches: Semaphore::new(MAX_OPENING_WATCHES),
            history_checks: Arc::default(),
            store_index: Arc::default(),
        }
    }
}

impl WatchState {
    /// How many watches are being opened.
    pub fn opening(&self) -> usize {
        MAX_OPENING_WATCHES - self.opening_watches.available_permits()
    }
}

/// Events between notifications. The history holds 1000, and the watches need a margin to react.
const STEP: u64 = 200;

/// Limits the wait on a connection that has died silently.
const MAX_WAIT: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct StoreIndex(Mutex<Weak<Sender<u64>>>);

/// Why the store index could not be fetched.
enum PollError {
    /// A retry may succeed.
    Failed,
    /// The user may not watch the whole store.
    Refused,
}

impl StoreIndex {
    /// Subscribes to the store index, which is `index` now. A task polls it for as long as there are subscribers.
    pub fn subscribe(self: &Arc<Self>, caller: &Caller, index: u64) -> Option<Receiver<u64>> {
        let mut current = self.0.lock();
        if let Some(sender) = current.upgrade() {
            return Some(sender.subscribe());
        }
        let runtime = Handle::try_current().ok()?;
        let (sender, receiver) = channel(index);
        let sender = Arc::new(sender);
        *current = Arc::downgrade(&sender);
        drop(runtime.spawn(caller.cluster.poison.guard(poll_while_subscribed(self.clone(), caller.clone(), sender))));
        Some(receiver)
    }
}

async fn poll_while_subscribed(store_index: Arc<StoreIndex>, caller: Caller, sender: Arc<Sender<u64>>) {
    let mut backoff = pauses::BACKGROUND;
    loop {
        let result = {
            let from = sender.borrow().saturating_add(STEP);
            let (mut polling, mut unsubscribed) = (pin!(wait_for_index(&caller, from)), pin!(sender.closed()));
            first(polling.as_mut(), unsubscribed.as_mut()).await
        };
        match result {
            First::Left(Ok(index)) => {
                backoff.reset();
                sender.send_if_modified(|known| index > std::mem::replace(known, index.max(*known)));
            }
            First::Left(Err(PollError::Failed)) => clock::sleep(backoff.next_pause()).await,
            First::Left(Err(PollError::Refused)) => sender.closed().await,
            First::Right(()) => {}
        }
        // Checked under the lock, so that no watch subscribes to a task that is exiting.
        let mut current = store_index.0.lock();
        if sender.receiver_count() == 0 {
            *current = Weak::new();
            return;
        }
    }
}

/// Returns the store index once it has reached `from`, or 0 on timeout.
async fn wait_for_index(caller: &Caller, from: u64) -> Result<u64, PollError> {
    let endpoints = caller.cluster.ring.current();
    let endpoint = &endpoints.pick(&[]).ok_or(PollError::Failed)?;
    let watched = WatchedKey::new(&caller.config().keys.prefix, "/", true).map_err(|_| PollError::Refused)?;
    let request = watched.request(from, false);
    let result = call::send_watch(caller, endpoint, &request, DEFAULT_IDLE_TIMEOUT, MAX_WAIT).await;
    let response = match result {
        Ok(WatchReply::Complete(response)) => response,
        Ok(WatchReply::Pending(_)) => return Ok(0),
        // A proxy may buffer even the head until there is an event.
        Err(error) if error.status() == Status::Timeout => return Ok(0),
        Err(_) => return Err(PollError::Failed),
    };
    if response.http_status == 200 {
        let decoded = event::decode(response.body.clone(), &response, endpoint.url());
        return decoded.map(|(_, index)| index).map_err(|_| PollError::Failed);
    }
    let refusal = failure::refusal(&response, endpoint.url(), Effect::Read);
    match refusal.server() {
        Some(server) if is_history_cleared(&refusal) => Ok(server.index),
        _ => Err(PollError::Refused),
    }
}
