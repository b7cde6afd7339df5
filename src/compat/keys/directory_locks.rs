//! Creates in order in one directory change what the others have seen of it: of many at once, all but one would have to look and
//! try again. So those of one client take turns.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{Mutex as Turn, OwnedMutexGuard};

use super::tree_key::TreeKey;
use crate::rt::clock;

/// When nobody had a turn for so long, the one who has it waits for a member that is silent. Nothing depends on a turn but time.
const LONGEST_TURN: Duration = Duration::from_secs(2);

/// Directories are forgotten in which nobody creates any more.
const MOST_UNUSED: usize = 64;

#[derive(Default)]
pub struct DirectoryLocks(Mutex<HashMap<String, Arc<Queue>>>);

#[derive(Default)]
struct Queue {
    turn: Arc<Turn<()>>,
    /// How many have had theirs.
    count: AtomicU64,
}

impl DirectoryLocks {
    /// The turn lasts as long as what this gives.
    pub async fn lock(&self, directory: &TreeKey) -> Option<OwnedMutexGuard<()>> {
        let queue = self.of(directory);
        let mut turn = pin!(queue.turn.clone().lock_owned());
        loop {
            let before = queue.count.load(Ordering::Relaxed);
            match clock::timeout(LONGEST_TURN, turn.as_mut()).await {
                Ok(turn) => {
                    queue.count.fetch_add(1, Ordering::Relaxed);
                    return Some(turn);
                }
                Err(_) if queue.count.load(Ordering::Relaxed) == before => return None,
                Err(_) => {}
            }
        }
    }

    fn of(&self, directory: &TreeKey) -> Arc<Queue> {
        let mut queues = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if queues.len() > MOST_UNUSED {
            queues.retain(|_, queue| Arc::strong_count(queue) > 1 || Arc::strong_count(&queue.turn) > 1);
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
        let place = |key: &str| TreeKey::new("dir", &KeysSettings::default(), key).expect("a place");
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let turns = DirectoryLocks::default();
            let queue = place("/a");
            let first = turns.lock(&queue).await.expect("the first one");
            for number in 0..200 {
                let other = place(&format!("/{number}"));
                assert!(turns.lock(&other).await.is_some());
            }
            let mut second = pin!(turns.lock(&queue));
            assert!(clock::timeout(Duration::from_millis(10), second.as_mut()).await.is_err(), "it has to wait");
            drop(first);
            assert!(second.await.is_some());
        });
    }
}
