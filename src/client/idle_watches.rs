//! The rule for the watches of the keys API on which nobody waits. Many v2 programs, such as flannel and Vault, make a new
//! watcher for each event, and in a language with a garbage collector they just drop the last one.
//!
//! - The watch of an ended watcher can *linger*, so that the next watcher takes it over. Over v3 each would otherwise wait up to
//!   100 ms for etcd's history, and over v2 each would read ahead in vain. When its time is up, it pauses.
//! - The watch of a watcher that has not ended goes on between two reads. But the watcher may be garbage, so while a client has
//!   too many of those, each watch that begins pauses the one that has been unread for longest.
//!
//! `cluster/watch/pause.rs` says what a pause is.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use tokio_util::sync::DropGuard;

use crate::cluster::watch::Events;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::keys::WatchOptions;

/// How many idle watches of each of the two kinds a client keeps open. Each has an inbox, and over v2 a connection.
const MAX_IDLE: usize = 32;

/// A watch whose watcher has ended. Dropping it ends its task.
pub struct LingeringWatch {
    pub key: String,
    /// Those of the watcher that would continue it.
    pub options: WatchOptions,
    pub inbox: Arc<Events>,
    pub task: DropGuard,
    pub pauses_at: Instant,
}

/// The key of a watcher among the unread ones. It changes only under the lock of `IdleWatches`.
#[derive(Default)]
pub struct Ticket(AtomicU64);

#[derive(Default)]
pub struct IdleWatches(Mutex<State>);

#[derive(Default)]
struct State {
    lingering: Vec<LingeringWatch>,
    /// The open watches whose watchers are between two reads, by their tickets. The lowest has been unread for longest.
    unread: BTreeMap<u64, Arc<Events>>,
    last_ticket: u64,
    generation: u64,
}

impl IdleWatches {
    /// Rises with each `clear`.
    pub fn generation(&self) -> u64 {
        self.0.lock().generation
    }

    /// Ensures that no later watcher gets a watch that has begun by now.
    pub fn clear(&self) {
        let mut state = self.0.lock();
        state.generation += 1;
        state.lingering.clear();
    }

    /// Keeps a watch for its next watcher. `generation` is from before the watch began.
    pub fn offer(&self, watch: LingeringWatch, generation: u64) {
        let mut state = self.0.lock();
        if state.generation != generation {
            return;
        }
        if state.lingering.len() == MAX_IDLE
            && let Some((first_to_pause, _)) = state.lingering.iter().enumerate().min_by_key(|(_, it)| it.pauses_at)
        {
            state.lingering.remove(first_to_pause);
        }
        watch.inbox.lock().pause_at(watch.pauses_at);
        state.lingering.push(watch);
    }

    /// Returns the watch that a new watcher continues, or else makes room for its own.
    pub fn take_over(&self, key: &str, options: &WatchOptions) -> Option<LingeringWatch> {
        let mut state = self.0.lock();
        if let Some(position) = state.lingering.iter().position(|watch| watch.is_continued_by(key, options)) {
            let watch = state.lingering.remove(position);
            if !watch.has_passing_failure() {
                return Some(watch);
            }
        }
        for watch in state.lingering.iter().filter(|watch| watch.is_left_behind_by(key, options)) {
            watch.inbox.lock().pause_at(clock::now());
        }
        if state.unread.len() > MAX_IDLE
            && let Some((_, oldest)) = state.unread.pop_first()
        {
            oldest.lock().pause_at(clock::now());
        }
        None
    }

    /// Records whether a watcher is between two reads. `is_unread` runs under the lock, so that the latest answer counts.
    pub fn update(&self, ticket: &Ticket, inbox: &Arc<Events>, is_unread: impl FnOnce() -> bool) {
        let mut state = self.0.lock();
        state.unread.remove(&ticket.0.load(Ordering::Relaxed));
        if is_unread() {
            let next = state.last_ticket + 1;
            state.last_ticket = next;
            state.unread.insert(next, inbox.clone());
            ticket.0.store(next, Ordering::Relaxed);
        }
    }
}

impl LingeringWatch {
    fn is_continued_by(&self, key: &str, options: &WatchOptions) -> bool {
        self.key == key && self.options == WatchOptions { linger: self.options.linger, ..*options }
    }

    /// Whether the program has gone on from now, or at a later index, as after a get. The rest of a transaction is still kept
    /// for the thread that has had its start, because etcd may compact it meanwhile.
    fn is_left_behind_by(&self, key: &str, options: &WatchOptions) -> bool {
        let is_same_subject = self.key == key && self.options.recursive == options.recursive;
        let is_later = options.after_index == 0 || self.options.after_index < options.after_index;
        is_same_subject && is_later && self.options.skip == 0
    }

    /// Whether it has a failure that a new watch may not meet. An outage is not reported to a later reader anyway. And only
    /// this watch can tell that the store was replaced, where a new one would wait in silence for the old store's index.
    fn has_passing_failure(&self) -> bool {
        let contents = self.inbox.lock();
        contents.failure().is_some_and(|error| !matches!(error.status(), Status::Cluster | Status::InvalidResponse))
    }
}
