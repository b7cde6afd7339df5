//! What the watchers of a client share: the subscriptions on their way to the keeper, what went wrong with the last
//! streams, and the permits for reads.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{Notify, Semaphore};

use super::subscription::{Subscription, SubscriptionEnd, shortest_idle_timeout};
use crate::cluster::reconnector::Reconnector;
use crate::common::backoff::pauses;
use crate::common::mutex::Mutex;

#[derive(Default)]
pub struct Subscriptions {
    /// Whether a new subscription goes to a member at once.
    pub has_stream: AtomicBool,
    /// Whether a report of progress on the latest stream proves how far its watches are.
    pub has_ordered_reports: AtomicBool,
    /// The number of watches on that stream.
    pub registered: AtomicUsize,
    state: Mutex<State>,
    changed: Notify,
}

#[derive(Default)]
struct State {
    changes: Changes,
    /// Whether a keeper task is running.
    has_keeper: bool,
    /// What the last keeper has left for the next one.
    reconnects: Option<ReconnectState>,
}

/// The changes since the last `Subscriptions::take`.
#[derive(Default)]
pub struct Changes {
    pub added: Vec<Arc<Subscription>>,
    pub removed: Vec<Arc<Subscription>>,
    /// The highest revision that was passed to `request_progress`.
    pub awaited_revision: Option<u64>,
}

impl Subscriptions {
    /// Returns true if the caller has to start a keeper.
    #[must_use]
    pub fn add(&self, subscription: Arc<Subscription>) -> bool {
        let mut state = self.state.lock();
        state.changes.added.push(subscription);
        let is_first = !std::mem::replace(&mut state.has_keeper, true);
        drop(state);
        self.changed.notify_one();
        is_first
    }

    pub fn remove(&self, subscription: Arc<Subscription>) {
        subscription.release();
        let mut state = self.state.lock();
        if state.has_keeper {
            state.changes.removed.push(subscription);
            drop(state);
            self.changed.notify_one();
        }
    }

    /// Has the stream ask whether its watches have reached a committed revision. Returns false if its server cannot tell.
    pub fn request_progress(&self, revision: u64) -> bool {
        let mut state = self.state.lock();
        state.changes.awaited_revision = state.changes.awaited_revision.max(Some(revision));
        drop(state);
        self.changed.notify_one();
        self.has_ordered_reports.load(Ordering::Relaxed)
    }

    pub fn take(&self) -> Changes {
        std::mem::take(&mut self.state.lock().changes)
    }

    /// The shortest idle timeout of the added subscriptions that the keeper has not taken yet.
    pub fn shortest_idle_timeout(&self) -> Option<Duration> {
        shortest_idle_timeout(self.state.lock().changes.added.iter())
    }

    /// Waits until there are changes to take.
    pub async fn changed(&self) {
        self.changed.notified().await;
    }

    /// Called by a keeper that has no subscriptions. Returns true if none was added meanwhile, so that it may exit.
    pub fn try_stop_keeper(&self) -> bool {
        let mut state = self.state.lock();
        state.has_keeper = !state.changes.added.is_empty();
        !state.has_keeper
    }

    /// Passes the state from one keeper to the next. Returns the previous one.
    pub fn replace_reconnect_state(&self, reconnects: Option<ReconnectState>) -> Option<ReconnectState> {
        std::mem::replace(&mut self.state.lock().reconnects, reconnects)
    }

    /// Records that the keeper ended early. Returns the changes that it did not take.
    pub fn abandon(&self) -> Changes {
        let mut state = self.state.lock();
        state.has_keeper = false;
        std::mem::take(&mut state.changes)
    }
}

/// What went wrong with the last streams. It outlasts the keeper, which ends whenever all watchers are between
/// subscriptions.
pub struct ReconnectState {
    pub reconnector: Reconnector,
    /// How many logins in a row a member has rejected.
    pub renewals: u32,
    /// See `Checks`.
    pub silent_streams: u32,
    pub oversized: Option<Oversized>,
    /// When the last keeper ended.
    pub left_at: Option<Instant>,
}

impl Default for ReconnectState {
    fn default() -> ReconnectState {
        let reconnector = Reconnector::new(pauses::BACKGROUND);
        ReconnectState { reconnector, renewals: 0, silent_streams: 0, oversized: None, left_at: None }
    }
}

/// A request that is too large ends the whole stream. So watchers with such keys are kept off the next one.
pub struct Oversized {
    pub keys_len: usize,
    pub ending: SubscriptionEnd,
}

impl Oversized {
    /// Ends and removes the subscriptions that would be refused.
    pub fn turn_away(&self, subscriptions: &mut Vec<Arc<Subscription>>) {
        subscriptions
            .extract_if(.., |subscription| subscription.keys_len() >= self.keys_len)
            .for_each(|subscription| subscription.end(self.ending.clone()));
    }
}

/// Limits the reads of a client's watchers, thousands of which may start or resume together.
pub struct ReadPermits(pub Semaphore);

impl Default for ReadPermits {
    fn default() -> ReadPermits {
        ReadPermits(Semaphore::new(64))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::kv::options::WatchSettings;

    fn subscription() -> Arc<Subscription> {
        Arc::new(Subscription::new(
            Default::default(),
            &WatchSettings { idle_timeout: None, ..WatchSettings::default() },
            false,
        ))
    }

    #[test]
    fn a_removed_subscription_does_not_shorten_the_idle_timeout() {
        let subscriptions = Subscriptions::default();
        let with_timeout = |idle_timeout| {
            Arc::new(Subscription::new(
                Default::default(),
                &WatchSettings { idle_timeout, ..WatchSettings::default() },
                false,
            ))
        };
        let [short, long] = [1, 2].map(|seconds| with_timeout(Some(Duration::from_secs(seconds))));
        assert!(subscriptions.add(short.clone()) && !subscriptions.add(long));
        assert_eq!(subscriptions.shortest_idle_timeout(), Some(Duration::from_secs(1)));
        subscriptions.remove(short);
        assert_eq!(subscriptions.shortest_idle_timeout(), Some(Duration::from_secs(2)));
    }

    #[test]
    fn the_first_watcher_starts_a_task_and_the_last_one_ends_it() {
        let subscriptions = Subscriptions::default();
        let first = subscription();
        assert!(subscriptions.add(first.clone()));
        assert!(!subscriptions.try_stop_keeper(), "a subscription was added");
        assert!(!subscriptions.add(subscription()));
        assert_eq!(subscriptions.take().added.len(), 2);
        subscriptions.remove(first.clone());
        assert!(first.is_released() && subscriptions.take().removed.len() == 1);
        assert!(subscriptions.try_stop_keeper());
        subscriptions.remove(subscription());
        assert!(subscriptions.take().removed.is_empty(), "nobody would take it");
        assert!(subscriptions.add(subscription()), "a new keeper is needed");
    }
}
