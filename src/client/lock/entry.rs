//! An acquisition's entry in the queue, and its removal. The session would renew a forgotten entry for ever.

use std::sync::Arc;

use tokio::sync::OwnedSemaphorePermit;
use tokio_util::sync::CancellationToken;

use super::changes::Changes;
use super::requests::{RETRY_PAUSES, send, wait};
use super::slot::Slot;
use crate::client::dispatcher::Dispatcher;
use crate::client::session::Session;
use crate::cluster::caller::Boxed;
use crate::common::error::Result;
use crate::common::simulation::{Branch, reach};
use crate::rt::clock;
use crate::rt::hold::{End, Hold};
use crate::types::kv::KvCall;
use crate::types::kv::range::KeyRange;
use crate::types::kv::watch::WatchSettings;

/// What is known about the entry in etcd.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Stored {
    No,
    Maybe,
    CreatedAt(i64),
}

/// Has the slot's turn. Dropping it removes the entry in the background, and passes the turn on after that.
pub struct Entry {
    pub stored: Stored,
    session: Arc<Session>,
    slot: Arc<Slot>,
    turn: Option<OwnedSemaphorePermit>,
    removed: CancellationToken,
}

impl Entry {
    pub fn new(session: Arc<Session>, slot: Arc<Slot>, turn: OwnedSemaphorePermit) -> Entry {
        Entry { stored: Stored::No, session, slot, turn: Some(turn), removed: CancellationToken::new() }
    }

    /// Starts the removal. The token is cancelled when that has ended.
    pub fn remove(self) -> CancellationToken {
        self.removed.clone()
    }

    /// For an entry that is gone already, or is to stay.
    pub fn forget(mut self) {
        self.stored = Stored::No;
    }

    /// Records that the request to create the entry got no answer. etcd has no way to withdraw it, and it can arrive
    /// after the removal. So a task watches the key until the entry has appeared or the session has ended.
    pub fn expect_late_arrival(&mut self, dispatcher: &Dispatcher) {
        reach(Branch::LockEntryMayArriveLate);
        self.stored = Stored::Maybe;
        if let Some(hold) = self.slot.add_unanswered(self.session.hold()) {
            let (remover, background) = (self.remover(), dispatcher.with_context(None));
            let task = async move { drop(remover.remove_late_entries(background).await) };
            let while_needed = dispatcher.with_context(Some(hold.context(None)));
            super::spawn(dispatcher, Box::pin(async move { _ = wait(&while_needed, Box::pin(task)).await }));
        }
    }

    fn remover(&self) -> Remover {
        Remover { slot: self.slot.clone(), session: self.session.hold().clone(), is_resumed: self.session.is_resumed() }
    }
}

impl Drop for Entry {
    fn drop(&mut self) {
        let until_removed = (self.turn.take(), self.removed.clone().drop_guard());
        // The entry of a closed session goes with its lease, and that of a detached one stays for its next process.
        if self.stored != Stored::No && matches!(self.session.hold().ended(), None | Some(End::Lost)) {
            let (remover, stored) = (self.remover(), self.stored);
            self.session.clean_up(Box::new(move |dispatcher| {
                let _captured = &until_removed;
                remover.clone().remove(dispatcher, stored)
            }));
        }
    }
}

/// Holds no `Session`, which would keep the lease renewed.
#[derive(Clone)]
struct Remover {
    slot: Arc<Slot>,
    session: Hold,
    is_resumed: bool,
}

impl Remover {
    /// One try. The caller keeps the slot's turn until a try has succeeded.
    #[inline(never)]
    fn remove(self, dispatcher: Dispatcher, stored: Stored) -> Boxed<()> {
        Box::pin(async move {
            let (key, dispatcher) = (&self.slot.key, dispatcher.with_shared_deadline());
            let revision = match stored {
                Stored::No => return Ok(()),
                Stored::CreatedAt(revision) => revision,
                Stored::Maybe => match send(&dispatcher, &KvCall::Single(key.get()?)).await?.root.entries.first() {
                    // After a detach, the entry may be that of the process that resumed the session.
                    Some(entry) if self.session.ended() != Some(End::Detached) => entry.create_revision,
                    _ => return Ok(()),
                },
            };
            send(&dispatcher, &KvCall::Commit(&key.delete(revision)?)).await?;
            // In a resumed session, the entry may have been older than the unanswered request.
            if stored == Stored::Maybe && !self.is_resumed {
                self.slot.settle_unanswered();
            }
            Ok(())
        })
    }

    async fn remove_late_entries(self, dispatcher: Dispatcher) -> Result<()> {
        let settings = WatchSettings { skip_deletes: true, ..WatchSettings::default() };
        let mut puts = Changes::new(&dispatcher, KeyRange::single(self.slot.key.bytes())?, settings)?;
        loop {
            puts.after(0).await;
            let (_turn, mut pauses) = (self.slot.turn.acquire().await, RETRY_PAUSES);
            while self.clone().remove(dispatcher.clone(), Stored::Maybe).await.is_err() {
                wait(&dispatcher, Box::pin(clock::sleep(pauses.next_pause()))).await?;
            }
        }
    }
}
