//! Lets the updates of one client take turns at a key on which they conflict. Otherwise a thousand of them would keep etcd
//! busy with commits of which only one can succeed. Each hands on what it has written, so the next need not read.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::common::key_value::KeyValue;
use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::types::kv::response::{KvResponse, Responder};
use crate::v3::Api;
use crate::v3::watch::commits::Moment;

/// While one commit follows the other, no other client can read and commit in between. So then one update reads.
pub const HANDOVERS_IN_A_ROW: u32 = 32;

/// For so long every update reads, once another client has shown that it wants the key too. This client learns nothing of
/// the commits that the other loses, so the time must reach from one of its updates to the next.
const READING_TIME: Duration = Duration::from_secs(60);

/// Both maps go by the hash of the key.
#[derive(Default)]
pub struct Turns {
    /// A queue exists from a conflict until nobody is left in it.
    queues: Mutex<HashMap<u64, Weak<Queue>>>,
    /// When an update has last lost to another client. That outlasts the queue.
    lost_at: Mutex<HashMap<u64, Instant>>,
}

pub struct Queue {
    key: u64,
    turn: Arc<Semaphore>,
    turns_taken: AtomicU64,
    /// The permits that were added because the queue stood still.
    extra_permits: AtomicU64,
    history: Mutex<History>,
    turns: Arc<Turns>,
}

#[derive(Default)]
struct History {
    last_commit: Option<Arc<KnownKeys>>,
    handovers: u32,
}

/// The state of some keys at the revision of a commit.
pub struct KnownKeys {
    /// None for a missing key.
    pub keys: BTreeMap<Vec<u8>, Option<KeyValue>>,
    pub revision: i64,
    pub responder: Responder,
    /// Where the commit was answered, if a hook wants to know.
    pub endpoint: Option<Arc<str>>,
    /// When the commit was answered, and how long that took.
    pub at: Moment,
    pub commit_time: Duration,
}

impl KnownKeys {
    pub fn new(
        api: &Api,
        keys: BTreeMap<Vec<u8>, Option<KeyValue>>,
        response: &KvResponse,
        commit_time: Duration,
    ) -> KnownKeys {
        KnownKeys {
            keys,
            revision: response.root.revision,
            responder: response.responder,
            endpoint: api.caller.traced_endpoint(),
            at: Moment::now(),
            commit_time,
        }
    }
}

/// Passes on when it is dropped.
pub struct Turn {
    permit: Option<OwnedSemaphorePermit>,
    queue: Arc<Queue>,
    pub has_waited: bool,
    /// `Queue::turns_taken` with this turn.
    number: u64,
}

impl Turns {
    pub fn find(&self, key: u64) -> Option<Arc<Queue>> {
        self.queues.lock().get(&key)?.upgrade()
    }

    pub fn find_or_add(self: &Arc<Turns>, key: u64) -> Arc<Queue> {
        let mut queues = self.queues.lock();
        queues.get(&key).and_then(Weak::upgrade).unwrap_or_else(|| {
            let queue = Arc::new(Queue {
                key,
                turn: Arc::new(Semaphore::new(1)),
                turns_taken: AtomicU64::new(0),
                extra_permits: AtomicU64::new(0),
                history: Mutex::default(),
                turns: self.clone(),
            });
            queues.insert(key, Arc::downgrade(&queue));
            queue
        })
    }

    fn record_loss(&self, key: u64) {
        let mut lost_at = self.lost_at.lock();
        let is_new = lost_at.insert(key, clock::now()).is_none();
        if is_new {
            lost_at.retain(|_, at| clock::since(*at) < READING_TIME);
        }
    }

    fn is_wanted_by_others(&self, key: u64) -> bool {
        self.lost_at.lock().get(&key).is_some_and(|at| clock::since(*at) < READING_TIME)
    }
}

impl Queue {
    pub fn name(key: &[u8]) -> u64 {
        BuildHasherDefault::<DefaultHasher>::new().hash_one(key)
    }

    /// The application's function runs during a turn and may do anything, so one more update may run at once when
    /// the queue has stood still for `patience`.
    pub async fn wait(self: Arc<Queue>, patience: Duration) -> Turn {
        let (has_waited, mut acquiring) = (self.turn.available_permits() == 0, pin!(self.turn.clone().acquire_owned()));
        let permit = loop {
            let taken = self.turns_taken.load(Ordering::Relaxed);
            match clock::timeout(patience, acquiring.as_mut()).await {
                Ok(permit) => break permit.ok(),
                // One waiter adds a permit, so that the others still take turns among themselves.
                Err(_)
                    if self
                        .turns_taken
                        .compare_exchange(taken, taken + 1, Ordering::Relaxed, Ordering::Relaxed)
                        .is_ok() =>
                {
                    self.extra_permits.fetch_add(1, Ordering::Relaxed);
                    self.turn.add_permits(1);
                }
                Err(_) => {}
            }
        };
        let number = self.turns_taken.fetch_add(1, Ordering::Relaxed) + 1;
        Turn { number, permit, queue: self, has_waited }
    }
}

impl Turn {
    pub fn last_commit(&self) -> Option<Arc<KnownKeys>> {
        self.queue.history.lock().last_commit.clone()
    }

    /// Counts an update that could build on the last commit, and returns whether it may.
    pub fn may_skip_read(&self) -> bool {
        let is_wanted_by_others = self.queue.turns.is_wanted_by_others(self.queue.key);
        let mut history = self.queue.history.lock();
        let may_skip = !is_wanted_by_others && history.handovers < HANDOVERS_IN_A_ROW;
        history.handovers = if may_skip { history.handovers + 1 } else { 0 };
        may_skip
    }

    pub fn on_commit(self, known: KnownKeys) {
        self.queue.history.lock().last_commit = Some(Arc::new(known));
    }

    pub fn on_conflict(&self) {
        // Until its first commit, a queue can lose to commits that this client has sent before the queue existed.
        if self.last_commit().is_some() {
            self.queue.turns.record_loss(self.queue.key);
        }
    }
}

impl Drop for Turn {
    /// A turn that others have overtaken takes an extra permit back.
    fn drop(&mut self) {
        let Queue { turns_taken, extra_permits, .. } = &*self.queue;
        if turns_taken.load(Ordering::Relaxed) != self.number
            && extra_permits.try_update(Ordering::Relaxed, Ordering::Relaxed, |count| count.checked_sub(1)).is_ok()
        {
            self.permit.take().into_iter().for_each(OwnedSemaphorePermit::forget);
        }
    }
}

impl Drop for Queue {
    fn drop(&mut self) {
        let mut queues = self.turns.queues.lock();
        // Another thread may have made a new queue for this key already.
        if queues.get(&self.key).is_some_and(|queue| queue.strong_count() == 0) {
            queues.remove(&self.key);
        }
    }
}
