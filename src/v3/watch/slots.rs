//! The watchers of a client that want a place on its watch stream, or have given theirs up.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::Notify;

use super::serving::shortest;
use super::slot::WatchSlot;

#[derive(Default)]
pub struct WatchSlots {
    state: Mutex<State>,
    changed: Notify,
}

#[derive(Default)]
struct State {
    changes: Changes,
    /// Whether a task looks after them.
    are_kept: bool,
}

/// Since they were last taken.
#[derive(Default)]
pub struct Changes {
    pub come: Vec<Arc<WatchSlot>>,
    pub left: Vec<Arc<WatchSlot>>,
}

impl WatchSlots {
    /// Gives whether a task has to be started that looks after them.
    #[must_use]
    pub fn add(&self, registration: Arc<WatchSlot>) -> bool {
        let mut state = self.state();
        state.changes.come.push(registration);
        let is_first = !std::mem::replace(&mut state.are_kept, true);
        drop(state);
        self.changed.notify_one();
        is_first
    }

    pub fn leave(&self, registration: Arc<WatchSlot>) {
        registration.leave();
        let mut state = self.state();
        if state.are_kept {
            state.changes.left.push(registration);
            drop(state);
            self.changed.notify_one();
        }
    }

    pub fn take(&self) -> Changes {
        std::mem::take(&mut self.state().changes)
    }

    /// Of those who have come and were not taken yet.
    pub fn shortest_idle_timeout(&self) -> Option<Duration> {
        shortest(self.state().changes.come.iter())
    }

    /// Waits until somebody has come or gone.
    pub async fn changed(&self) {
        self.changed.notified().await;
    }

    /// Gives whether the task may end that looks after them, which has nobody left.
    pub fn end_where_nobody_comes(&self) -> bool {
        let mut state = self.state();
        state.are_kept = !state.changes.come.is_empty();
        !state.are_kept
    }

    /// The task has ended, whyever. Gives those that nobody looks after.
    pub fn abandon(&self) -> Changes {
        let mut state = self.state();
        state.are_kept = false;
        std::mem::take(&mut state.changes)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn registration() -> Arc<WatchSlot> {
        Arc::new(WatchSlot::new(bytes::Bytes::new()..bytes::Bytes::new(), 0, None))
    }

    #[test]
    fn whoever_has_left_already_hurries_nobody() {
        let registrations = WatchSlots::default();
        let of = |idle_timeout| Arc::new(WatchSlot::new(bytes::Bytes::new()..bytes::Bytes::new(), 0, idle_timeout));
        let [hasty, patient] = [1, 2].map(|seconds| of(Some(Duration::from_secs(seconds))));
        assert!(registrations.add(hasty.clone()) && !registrations.add(patient));
        assert_eq!(registrations.shortest_idle_timeout(), Some(Duration::from_secs(1)));
        registrations.leave(hasty);
        assert_eq!(registrations.shortest_idle_timeout(), Some(Duration::from_secs(2)));
    }

    #[test]
    fn the_first_watcher_starts_a_task_and_the_last_one_ends_it() {
        let registrations = WatchSlots::default();
        let first = registration();
        assert!(registrations.add(first.clone()));
        assert!(!registrations.end_where_nobody_comes(), "one has come");
        assert!(!registrations.add(registration()));
        assert_eq!(registrations.take().come.len(), 2);
        registrations.leave(first.clone());
        assert!(first.is_left() && registrations.take().left.len() == 1);
        assert!(registrations.end_where_nobody_comes());
        registrations.leave(registration());
        assert!(registrations.take().left.is_empty(), "nobody would take it");
        assert!(registrations.add(registration()), "another task");
    }
}
