//! What the acquisitions of one client share. A session has one writer's key for each name, and a key for each of its
//! readers. Acquisitions and their clean-ups use such a `LockKey` in turn, so that writers exclude each other, and no
//! acquisition takes over an entry that is being deleted.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Weak};

use tokio::sync::{RwLock, Semaphore, oneshot};

use super::lock_queue::{EntryKey, LockQueue, WRITERS};
use crate::common::mutex::Mutex;
use crate::rt::ownership::Ownership;
use crate::types::kv::response::KvResponse;

/// etcd reads a whole queue for each request on it, so more at once would only delay other calls.
const MAX_REQUESTS: usize = 32;

/// From so many waiting writers of this client on, a newcomer does not ask for the last entry. etcd would read the whole
/// queue for that while it applies nothing else, and a renewal waits until it has caught up.
const LONG_QUEUE: usize = 64;

/// The most readers that share a transaction. etcd allows 128 operations, unless it is configured otherwise.
const MAX_GROUP: usize = 128 - WRITERS.len();

/// A reader that wants to know its place in the queue.
pub struct PlaceRead {
    pub key: EntryKey,
    /// The create revision of its entry.
    pub revision: i64,
    /// Takes the response for its group, and the number of the part that has its entry.
    pub reply: oneshot::Sender<(Arc<KvResponse>, usize)>,
}

/// The waiting writers at one name, by the create revision of their entry.
type Waiters = BTreeMap<i64, Arc<LockKey>>;

/// What the locks of a client share.
pub struct Locks {
    waiters: Mutex<HashMap<Vec<u8>, Waiters>>,
    lock_keys: Mutex<HashMap<Vec<u8>, Weak<LockKey>>>,
    /// The reads that are not sent yet, by name, oldest first.
    reads: Mutex<HashMap<Vec<u8>, VecDeque<PlaceRead>>>,
    pub requests: Semaphore,
}

impl Default for Locks {
    fn default() -> Locks {
        Locks {
            waiters: Mutex::default(),
            lock_keys: Mutex::default(),
            reads: Mutex::default(),
            requests: Semaphore::new(MAX_REQUESTS),
        }
    }
}

impl Locks {
    pub fn lock_key(self: &Arc<Locks>, key: EntryKey) -> Arc<LockKey> {
        let mut lock_keys = self.lock_keys.lock();
        lock_keys.get(key.bytes()).and_then(Weak::upgrade).unwrap_or_else(|| {
            let turn = Arc::new(Semaphore::new(1));
            let lock_key = Arc::new(LockKey {
                key,
                turn,
                mod_revision: AtomicI64::new(0),
                entering: RwLock::new(()),
                inherited: Default::default(),
                restore_check: Semaphore::new(1),
                state: Mutex::default(),
                locks: self.clone(),
            });
            lock_keys.insert(lock_key.key.bytes().to_vec(), Arc::downgrade(&lock_key));
            lock_key
        })
    }

    /// Returns true if the read begins a group, for which the caller must have `take_reads` called once.
    #[must_use]
    pub fn add_read(&self, read: PlaceRead) -> bool {
        let mut all = self.reads.lock();
        let reads = all.entry(read.key.queue.name().to_vec()).or_default();
        reads.push_back(read);
        reads.len() % MAX_GROUP == 1
    }

    /// Takes the oldest group of reads.
    pub fn take_reads(&self, queue: &LockQueue) -> Vec<PlaceRead> {
        let mut all = self.reads.lock();
        match all.get_mut(queue.name()) {
            Some(reads) if reads.len() > MAX_GROUP => reads.drain(..MAX_GROUP).collect(),
            _ => all.remove(queue.name()).unwrap_or_default().into(),
        }
    }

    /// The newest waiting writer of this client, if it has very many in the queue.
    pub fn end_of_long_queue(&self, queue: &LockQueue) -> Option<Arc<LockKey>> {
        let waiters = self.waiters.lock();
        Some(waiters.get(queue.name()).filter(|waiters| waiters.len() >= LONG_QUEUE)?.last_key_value()?.1.clone())
    }
}

/// Counts an entry among the waiting writers of its client, until it is dropped.
pub struct Waiting<'a>(&'a LockKey, i64);

impl<'a> Waiting<'a> {
    pub fn new(lock_key: &'a Arc<LockKey>, revision: i64) -> Waiting<'a> {
        let mut waiters = lock_key.locks.waiters.lock();
        waiters.entry(lock_key.key.queue.name().to_vec()).or_default().insert(revision, lock_key.clone());
        Waiting(lock_key, revision)
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        let (mut all, name) = (self.0.locks.waiters.lock(), self.0.key.queue.name());
        let Some(waiters) = all.get_mut(name) else { return };
        waiters.remove(&self.1);
        if waiters.is_empty() {
            all.remove(name);
        }
    }
}

pub struct LockKey {
    pub key: EntryKey,
    /// One permit, given in order of arrival.
    pub turn: Arc<Semaphore>,
    /// Of the last change of the key's entry, as far as that is known.
    pub mod_revision: AtomicI64,
    /// In the writers' key of a resumed session: the entries of its former readers that nobody has taken over, oldest first.
    pub inherited: tokio::sync::Mutex<VecDeque<EntryKey>>,
    /// Shared by the writers that have no entry yet. A reader of the session waits for those before it, which etcd cannot
    /// know of.
    pub entering: RwLock<()>,
    /// Held by the task that waits for the turn in order to remove a restored or inherited entry.
    pub restore_check: Semaphore,
    state: Mutex<State>,
    locks: Arc<Locks>,
}

#[derive(Default)]
struct State {
    /// The hashes of the values that requests without an answer may give the entry.
    values_in_doubt: Vec<u64>,
    /// Of the acquisition that had the turn last.
    user: Option<Ownership>,
    /// Of the task that removes the entries which requests without an answer may still create.
    late_watch: Option<Ownership>,
}

impl LockKey {
    pub fn set_user(&self, ownership: &Ownership) {
        self.state.lock().user = Some(ownership.clone());
    }

    /// Call this before a value is sent.
    pub fn add_doubt(&self, value: &[u8]) {
        /// Only one of the requests can be applied, and most likely an early one.
        const MAX_IN_DOUBT: usize = 64;
        let doubts = &mut self.state.lock().values_in_doubt;
        doubts.extend((doubts.len() < MAX_IN_DOUBT).then(|| hash(value)));
    }

    /// Records a change of the entry that this client has made or seen. No earlier request can be applied after it.
    pub fn on_change(&self, mod_revision: i64) {
        // The key may have its next entry by now.
        if self.mod_revision.fetch_max(mod_revision, Ordering::Relaxed) < mod_revision {
            self.state.lock().values_in_doubt.clear();
        }
    }

    pub fn has_doubt(&self, value: Option<&[u8]>) -> bool {
        self.state.lock().values_in_doubt.iter().any(|doubt| value.is_none_or(|value| *doubt == hash(value)))
    }

    /// Whether an acquisition holds the lock or waits for it, and is not just leaving.
    pub fn is_in_use(&self) -> bool {
        is_active(self.state.lock().user.as_ref())
    }

    /// Returns the ownership for a new task that removes late entries, unless one is running.
    pub fn claim_late_watch(&self, session: &Ownership) -> Option<Ownership> {
        let mut state = self.state.lock();

        (!is_active(state.late_watch.as_ref())).then(|| state.late_watch.insert(session.child()).clone())
    }
}

fn hash(value: &[u8]) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
}

fn is_active(ownership: Option<&Ownership>) -> bool {
    ownership.is_some_and(|ownership| ownership.ended().is_none())
}

impl Drop for LockKey {
    fn drop(&mut self) {
        let mut lock_keys = self.locks.lock_keys.lock();
        // Another thread may have made a new `LockKey` for this key already.
        if lock_keys.get(self.key.bytes()).is_some_and(|lock_key| lock_key.strong_count() == 0) {
            lock_keys.remove(self.key.bytes());
        }
    }
}
