//! Serializes a client's in-order creates per directory. Concurrent ones conflict, so all but one would have to retry.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

use super::tree_key::TreeKey;
use crate::common::mutex::Mutex;
use crate::rt::clock;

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
}
