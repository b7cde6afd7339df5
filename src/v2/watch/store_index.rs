//! Tells quiet watches that the store has gone on by hundreds of events, before its history forgets where they stand. One request
//! does so for all watches of a client: it waits for an index that is still to come, and etcd answers it when the store gets there.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::watch::{Receiver, Sender, channel};

use super::event;
use super::request::Watched;
use super::resync::is_history_cleared;
use crate::cluster::caller::Caller;
use crate::cluster::watch::report::PAUSES;
use crate::common::error::Effect;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;
use crate::v2::one_member::WatchReply;
use crate::v2::{failure, one_member};

/// After so many events it is told. The history has 1000, of which the watches need some for themselves.
const STEP: u64 = 200;

/// A connection that has died without a word is left after this time.
const LONGEST_WAIT: Duration = Duration::from_secs(60);

#[derive(Default)]
pub struct StoreIndex(Mutex<Weak<Sender<u64>>>);

/// Why it is not told.
enum Untold {
    /// As it is now, it may be another time.
    Failed,
    /// The user may not watch the whole store.
    Refused,
}

impl StoreIndex {
    /// Asks as long as somebody listens; `index` is where the store is now.
    pub fn listen(self: &Arc<Self>, caller: &Caller, index: u64) -> Option<Receiver<u64>> {
        let mut asking = self.lock();
        if let Some(sender) = asking.upgrade() {
            return Some(sender.subscribe());
        }
        let runtime = Handle::try_current().ok()?;
        let (sender, receiver) = channel(index);
        let sender = Arc::new(sender);
        *asking = Arc::downgrade(&sender);
        drop(runtime.spawn(caller.cluster.poison.guard(ask_on(self.clone(), caller.clone(), sender))));
        Some(receiver)
    }

    fn lock(&self) -> MutexGuard<'_, Weak<Sender<u64>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn ask_on(store_index: Arc<StoreIndex>, caller: Caller, sender: Arc<Sender<u64>>) {
    let mut pauses = PAUSES;
    loop {
        let asked = {
            let from = sender.borrow().saturating_add(STEP);
            let (mut asking, mut nobody_listens) = (pin!(ask(&caller, from)), pin!(sender.closed()));
            first(asking.as_mut(), nobody_listens.as_mut()).await
        };
        match asked {
            First::Left(Ok(index)) => {
                pauses.reset();
                sender.send_if_modified(|known| index > std::mem::replace(known, index.max(*known)));
            }
            First::Left(Err(Untold::Failed)) => clock::sleep(pauses.next_pause()).await,
            First::Left(Err(Untold::Refused)) => sender.closed().await,
            First::Right(()) => {}
        }
        // With the lock, so that nobody begins to listen to one who leaves.
        let mut asking = store_index.lock();
        if sender.receiver_count() == 0 {
            *asking = Weak::new();
            return;
        }
    }
}

/// The index of the store once it has reached `from`, or 0 when it takes long.
async fn ask(caller: &Caller, from: u64) -> Result<u64, Untold> {
    let endpoints = caller.cluster.ring.current();
    let endpoint = endpoints.pinned().or(endpoints.list().first()).ok_or(Untold::Failed)?;
    let watched = Watched::new(&caller.config().keys.prefix, "/", true).map_err(|_| Untold::Refused)?;
    let request = watched.request(from, false);
    let asked = one_member::send_watch(caller, endpoint, &request, DEFAULT_IDLE_TIMEOUT, LONGEST_WAIT).await;
    let answer = match asked {
        Ok(WatchReply::Answer(answer)) => answer,
        Ok(WatchReply::Nothing(_)) => return Ok(0),
        // A proxy may hold even the head back until there is an event.
        Err(error) if error.status() == Status::Timeout => return Ok(0),
        Err(_) => return Err(Untold::Failed),
    };
    if answer.http_status == 200 {
        let decoded = event::decode(answer.body.clone(), &answer, endpoint.url());
        return decoded.map(|(_, index)| index).map_err(|_| Untold::Failed);
    }
    let refusal = failure::refusal(&answer, endpoint.url(), Effect::Read);
    match refusal.server() {
        Some(server) if is_history_cleared(&refusal) => Ok(server.index),
        _ => Err(Untold::Refused),
    }
}
