//! A session has one key for each lock name. Its acquisitions and their clean-ups use that key in turn, so that threads
//! exclude each other, and no acquisition takes over an entry that is being deleted.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use tokio::sync::Semaphore;

use crate::common::mutex::Mutex;
use crate::rt::hold::{End, Hold};
use crate::v3::lock_queue::EntryKey;

/// etcd reads a whole queue for each request on it, so more at once would only delay other calls.
const MAX_REQUESTS: usize = 32;

/// What the locks of a client share.
pub struct Locks {
    slots: Mutex<HashMap<Vec<u8>, Weak<Slot>>>,
    pub(super) requests: Semaphore,
}

impl Default for Locks {
    fn default() -> Locks {
        Locks { slots: Mutex::default(), requests: Semaphore::new(MAX_REQUESTS) }
    }
}

impl Locks {
    pub(super) fn slot(self: &Arc<Locks>, key: EntryKey) -> Arc<Slot> {
        let mut slots = self.slots.lock();
        slots.get(key.bytes()).and_then(Weak::upgrade).unwrap_or_else(|| {
            let turn = Arc::new(Semaphore::new(1));
            let slot = Arc::new(Slot {
                key,
                turn,
                restore_check: Semaphore::new(1),
                state: Mutex::default(),
                locks: self.clone(),
            });
            slots.insert(slot.key.bytes().to_vec(), Arc::downgrade(&slot));
            slot
        })
    }
}

pub(super) struct Slot {
    pub key: EntryKey,
    /// One permit, given in order of arrival.
    pub turn: Arc<Semaphore>,
    /// Held by the task that waits for the turn in order to remove a restored entry.
    pub restore_check: Semaphore,
    state: Mutex<State>,
    locks: Arc<Locks>,
}

#[derive(Default)]
struct State {
    /// Of the acquisition that had the turn last.
    user: Option<Hold>,
    /// The requests that got no answer, and may still create an entry.
    unanswered: usize,
    /// Of the task that removes such entries.
    late_watch: Option<Hold>,
}

impl Slot {
    pub fn set_user(&self, hold: &Hold) {
        self.state.lock().user = Some(hold.clone());
    }

    /// Whether an acquisition holds the lock or waits for it, and is not just leaving.
    pub fn is_in_use(&self) -> bool {
        is_active(self.state.lock().user.as_ref())
    }

    /// Returns the hold for a new task that removes late entries, unless one is running.
    pub fn add_unanswered(&self, session: &Hold) -> Option<Hold> {
        let mut state = self.state.lock();
        state.unanswered += 1;
        (!is_active(state.late_watch.as_ref())).then(|| state.late_watch.insert(session.child()).clone())
    }

    /// Records that an unanswered request has created its entry, and so cannot create another.
    pub fn settle_unanswered(&self) {
        let mut state = self.state.lock();
        state.unanswered = state.unanswered.saturating_sub(1);
        if state.unanswered == 0
            && let Some(watch) = state.late_watch.take()
        {
            watch.end(End::Released);
        }
    }
}

fn is_active(hold: Option<&Hold>) -> bool {
    hold.is_some_and(|hold| hold.ended().is_none())
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut slots = self.locks.slots.lock();
        // Another thread may have made a new slot for this key already.
        if slots.get(self.key.bytes()).is_some_and(|slot| slot.strong_count() == 0) {
            slots.remove(self.key.bytes());
        }
    }
}
