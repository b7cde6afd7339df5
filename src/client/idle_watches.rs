//! Passes a watch of the keys API from one watcher to the next. Many v2 programs, such as flannel and Vault, make a new
//! watcher for each event. Over v3 each would wait up to 100 ms for etcd's history, and over v2 each would read ahead in vain.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio_util::sync::DropGuard;

use super::Client;
use crate::cluster::watch::Events;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::keys::WatchOptions;

/// How long a watch waits for its next watcher.
const PATIENCE: Duration = Duration::from_secs(1);

/// Beyond this the oldest one ends, because each has an inbox, and over v2 a connection.
const MAX_IDLE: usize = 16;

/// A watch whose watcher has ended. Dropping it ends its task.
pub struct IdleWatch {
    pub key: String,
    /// Those of the watcher that would continue it.
    pub options: WatchOptions,
    pub inbox: Arc<Events>,
    pub task: DropGuard,
}

#[derive(Default)]
pub struct IdleWatches(Mutex<State>);

#[derive(Default)]
struct State {
    /// Each with the time at which it ends, oldest first.
    watches: VecDeque<(IdleWatch, Instant)>,
    generation: u64,
    has_timer: bool,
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
        state.watches.clear();
    }

    pub fn take(&self, key: &str, options: &WatchOptions) -> Option<IdleWatch> {
        let mut state = self.0.lock();
        let position = state.watches.iter().position(|(watch, _)| watch.key == key && watch.options == *options)?;
        let (watch, _) = state.watches.remove(position)?;
        drop(state);
        // A new watch may not meet the same failure.
        Some(watch).filter(|watch| watch.inbox.lock().is_idle())
    }

    /// Returns when the next watch is overdue, or None if the timer has ended.
    fn end_overdue(&self) -> Option<Instant> {
        let (now, mut state) = (clock::now(), self.0.lock());
        state.watches.retain(|(_, ends_at)| *ends_at > now);
        state.has_timer = !state.watches.is_empty();
        state.watches.front().map(|(_, ends_at)| *ends_at)
    }
}

/// `generation` is from before the watch began.
pub fn offer(client: &Client, watch: IdleWatch, generation: u64) {
    let mut state = client.idle_watches.0.lock();
    if state.generation != generation {
        return;
    }
    if !state.has_timer {
        let watches = client.idle_watches.clone();
        let timer = client.spawn(|_| async move {
            while let Some(next) = watches.end_overdue() {
                clock::sleep_until(next).await;
            }
        });
        let Ok(()) = timer else { return };
        state.has_timer = true;
    }
    if state.watches.len() == MAX_IDLE {
        state.watches.pop_front();
    }
    state.watches.push_back((watch, clock::now() + PATIENCE));
}
