//! Decides when each quiet watch of a client may check the history. etcd hashes the password for every request, which
//! takes it about a tenth of a second. So the watches of a client with a password share a fixed part of etcd's time,
//! however many they are.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};

use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::rt::future::{First, first};
use crate::rt::{self, clock};

/// Each running check has its own connection, for about a second.
const MAX_RUNNING: usize = 64;

/// Stands in for the response time until the first check has measured it.
const USUAL_HASH_TIME: Duration = Duration::from_millis(100);

/// Why a watch wants to check the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// Its connection may have died. A later check finds the same event.
    Routine,
    /// Its position will soon drop out of the history.
    Urgent,
}

/// Lasts until it is dropped.
pub type Turn = Option<OwnedSemaphorePermit>;

/// Holds the start of the last check. The lock is fair, so every watch gets its turn.
type Queue = tokio::sync::Mutex<Option<Instant>>;

pub struct Turns {
    routine: Queue,
    urgent: Queue,
    running: Arc<Semaphore>,
    response_time: Mutex<Duration>,
    has_warned: AtomicBool,
}

impl Default for Turns {
    fn default() -> Turns {
        Turns {
            routine: Queue::default(),
            urgent: Queue::default(),
            running: Arc::new(Semaphore::new(MAX_RUNNING)),
            response_time: Mutex::new(USUAL_HASH_TIME),
            has_warned: AtomicBool::new(false),
        }
    }
}

impl Turns {
    /// Waits for the watches that asked earlier, and then for a pause of at most `max_pause`.
    /// An urgent check leaves the queue after `time_left`, because lost history is worse than load.
    pub async fn wait(self: Arc<Self>, need: Need, max_pause: Duration, time_left: Duration) -> Turn {
        if !max_pause.is_zero() {
            let (mut paced, wait) = oneshot::channel::<()>();
            let turns = self.clone();
            // A task of its own, so that the queue moves on while the watch is busy with its member.
            rt::spawn(async move {
                let has_turn = first(pin!(turns.pace(need, max_pause)), pin!(paced.closed())).await == First::Left(());
                has_turn.then(|| paced.send(()));
            });
            _ = clock::timeout(if need == Need::Urgent { time_left } else { Duration::MAX }, wait).await;
        }
        self.running.clone().acquire_owned().await.ok()
    }

    /// Says once that a check has waited too long to find a missed event within the watch's idle timeout.
    pub fn warn_of_delay(&self, log: &Log, waited: Duration) {
        if !self.has_warned.swap(true, Ordering::Relaxed) {
            let text = format!(
                "quiet watchers wait {} s for their checks, because etcd hashes the password for each; an event that a dead \
                 connection holds back is found that much later. Use one recursive watcher, or the v3 API",
                waited.as_secs()
            );
            log.write(Level::Warn, &text);
        }
    }

    async fn pace(&self, need: Need, max_pause: Duration) {
        let (queue, responses_per_pause) = match need {
            Need::Routine => (&self.routine, 15),
            Need::Urgent => (&self.urgent, 2),
        };
        let mut last_start = queue.lock().await;
        // The previous check may report a longer response time during the pause.
        while let Some(start) = *last_start {
            let pause = self.response_time().saturating_mul(responses_per_pause).min(max_pause);
            match pause.saturating_sub(clock::since(start)) {
                Duration::ZERO => break,
                rest => clock::sleep(rest).await,
            }
        }
        *last_start = Some(clock::now());
    }

    /// How long the last check waited for the head of its response.
    pub fn response_time(&self) -> Duration {
        *self.response_time.lock()
    }

    pub fn record_response_time(&self, time: Duration) {
        *self.response_time.lock() = time;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_urgent_check_leaves_a_queue_that_stands_still() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let turns = Arc::new(Turns::default());
        let _held = [&turns.routine, &turns.urgent].map(|queue| queue.try_lock().expect("it is free"));
        let gets_turn = |need, limit| {
            runtime.block_on(async {
                clock::timeout(limit, turns.clone().wait(need, Duration::MAX, Duration::ZERO)).await.is_ok()
            })
        };
        assert!(gets_turn(Need::Urgent, Duration::from_secs(30)));
        assert!(!gets_turn(Need::Routine, Duration::from_millis(20)));
    }

    #[test]
    fn a_watch_that_is_busy_elsewhere_holds_up_no_other() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let turns = Arc::new(Turns::default());
        let wait = || turns.clone().wait(Need::Routine, Duration::from_millis(50), Duration::ZERO);
        runtime.block_on(async {
            wait().await;
            let mut busy = pin!(wait());
            assert!(clock::timeout(Duration::ZERO, busy.as_mut()).await.is_err());
            assert!(clock::timeout(Duration::from_secs(30), wait()).await.is_ok());
        });
    }
}
