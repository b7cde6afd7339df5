//! The state that a client keeps between keys calls on v3.
//!
//! In-order creates take turns in each directory, because concurrent ones conflict and all but one would have to retry.
//! Recent plain sets predict whether the next one would fail its guard, and recent gets whether the next one finds no file.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

use super::in_order::Snapshot;
use super::known_leases::KnownLeases;
use super::lease_pool::LeasePool;
use super::lease_query::Queries;
use super::tree_key::TreeKey;
use crate::common::mutex::Mutex;
use crate::rt::clock;

#[derive(Default)]
pub struct State {
    pub directory_locks: DirectoryLocks,
    pub last_in_order: Mutex<Option<(Snapshot, Instant)>>,
    /// A failed guard costs a second proposal, which would halve the speed of a bulk load. But a set without a guard can end
    /// in doubt, so this takes a long run of new or contended keys.
    pub guard_misses: Hint<100>,
    /// A wrong prediction can cost several times what a right one saves.
    pub no_file_hint: Hint<8>,
    pub lease_pool: LeasePool,
    pub known_leases: KnownLeases,
    pub lease_queries: Queries,
    /// Set once etcd has refused to show this user keys without a leading slash.
    pub is_outside_forbidden: AtomicBool,
}

/// If a lock does not change hands for this long, its holder is waiting for a silent member. Waiters then proceed
/// without it, since it only saves time.
const MAX_HOLD_TIME: Duration = Duration::from_secs(2);

/// Above this many locks, the unused ones are dropped.
const MAX_UNUSED: usize = 64;

#[derive(Default)]
pub struct DirectoryLocks(Mutex<HashMap<String, Arc<LockQueue>>>);

#[derive(Default)]
struct LockQueue {
    mutex: Arc<AsyncMutex<()>>,
    /// How often the lock has been acquired.
    count: AtomicU64,
}

impl DirectoryLocks {
    /// Locks the directory. Returns None if the current holder exceeds `MAX_HOLD_TIME`.
    pub async fn lock(&self, directory: &TreeKey) -> Option<OwnedMutexGuard<()>> {
        let queue = self.queue_for(directory);
        let mut locking = pin!(queue.mutex.clone().lock_owned());
        loop {
            let before = queue.count.load(Ordering::Relaxed);
            match clock::timeout(MAX_HOLD_TIME, locking.as_mut()).await {
                Ok(guard) => {
                    queue.count.fetch_add(1, Ordering::Relaxed);
                    return Some(guard);
                }
                Err(_) if queue.count.load(Ordering::Relaxed) == before => return None,
                Err(_) => {}
            }
        }
    }

    fn queue_for(&self, directory: &TreeKey) -> Arc<LockQueue> {
        let mut queues = self.0.lock();
        if queues.len() > MAX_UNUSED {
            queues.retain(|_, queue| Arc::strong_count(queue) > 1 || Arc::strong_count(&queue.mutex) > 1);
        }
        queues.entry(directory.key().to_owned()).or_default().clone()
    }
}

/// The number of consecutive calls that went the same way, capped at about `THRESHOLD`.
#[derive(Debug, Default)]
pub struct Hint<const THRESHOLD: u32>(AtomicU32);

impl<const THRESHOLD: u32> Hint<THRESHOLD> {
    /// Whether the next one probably will.
    pub fn is_likely(&self) -> bool {
        self.0.load(Ordering::Relaxed) >= THRESHOLD
    }

    /// Writes the counter only if it changes, because all threads of a client read it.
    pub fn record(&self, has_happened: bool) {
        match has_happened {
            true if !self.is_likely() => drop(self.0.fetch_add(1, Ordering::Relaxed)),
            false if self.0.load(Ordering::Relaxed) != 0 => self.0.store(0, Ordering::Relaxed),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::keys::KeysSettings;

    #[test]
    fn one_at_a_time_has_the_turn_in_a_directory_and_others_go_on_elsewhere() {
        let tree_key = |key: &str| TreeKey::new("dir", &KeysSettings::default(), key).expect("a place");
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let locks = DirectoryLocks::default();
            let queue = tree_key("/a");
            let first = locks.lock(&queue).await.expect("the first one");
            for number in 0..200 {
                let other = tree_key(&format!("/{number}"));
                assert!(locks.lock(&other).await.is_some());
            }
            let mut second = pin!(locks.lock(&queue));
            assert!(clock::timeout(Duration::from_millis(10), second.as_mut()).await.is_err(), "it has to wait");
            drop(first);
            assert!(second.await.is_some());
        });
    }

    #[test]
    fn a_key_is_expected_after_several_that_were_there_and_not_after_one_that_was_not() {
        let hint = Hint::<8>::default();
        (1..8).for_each(|_| hint.record(true));
        assert!(!hint.is_likely());
        (0..2).for_each(|_| hint.record(true));
        assert!(hint.is_likely());
        hint.record(false);
        assert!(!hint.is_likely());
    }
}
