//! The keys of a lock's queue, and the requests on them. As in Go's `concurrency` package, an entry is the key
//! `NAME/LEASE`, with the lease in hexadecimal, and the entry with the lowest create revision holds the lock. No
//! request leaves the prefix `NAME/`.
//!
//! So a session has one key for each name. Its acquisitions and their clean-ups use that `LockKey` in turn, so that
//! threads exclude each other, and no acquisition takes over an entry that is being deleted.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Weak};

use tokio::sync::Semaphore;

use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::rt::hold::Hold;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{PutOptions, Query, Revisions, Sort, SortField};
use crate::types::kv::range::{KeyRange, RangeEnd};
use crate::types::kv::txn::Txn;

/// Keeps the copies of a key small enough for infallible allocation.
const MAX_NAME_LEN: usize = memory::LARGE;

/// Whether a call waits for a lock that is held.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Wait,
    Try,
}

pub struct LockQueue {
    prefix: Vec<u8>,
}

impl LockQueue {
    pub fn new(name: &[u8]) -> Result<LockQueue> {
        match name {
            [] => Err(Error::invalid_argument("name", "is empty")),
            [.., b'/'] => {
                Err(Error::invalid_argument("name", "ends in a slash; omit it, because the library adds one"))
            }
            _ if name.len() > MAX_NAME_LEN => {
                Err(Error::invalid_argument("name", format_args!("is longer than {MAX_NAME_LEN} bytes")))
            }
            _ => Ok(LockQueue { prefix: [name, b"/"].concat() }),
        }
    }

    pub fn name(&self) -> &[u8] {
        self.prefix.strip_suffix(b"/").unwrap_or(&self.prefix)
    }

    pub fn range(&self) -> Result<KeyRange<'_>> {
        KeyRange::new(&self.prefix, RangeEnd::Prefix)
    }

    /// Whether `key` would count as an entry.
    pub fn contains(&self, key: &[u8]) -> bool {
        key.starts_with(&self.prefix)
    }

    pub fn get_holder(&self) -> Result<Operation<'_>> {
        self.get_sorted(false, Query { limit: 1, ..Query::default() })
    }

    /// Reads the keys of the last entries up to the create revision `max`, the newest first; 0 means the last of all.
    pub fn get_last(&self, limit: i64, max: i64) -> Result<Operation<'_>> {
        let create_revisions = Revisions { min: 0, max };
        self.get_sorted(true, Query { limit, keys_only: true, create_revisions, ..Query::default() })
    }

    fn get_sorted(&self, descending: bool, query: Query) -> Result<Operation<'_>> {
        let sort = Some(Sort { field: SortField::CreateRevision, descending });
        Ok(Operation { action: Action::Get(Query { sort, ..query }), range: self.range()?, value: b"" })
    }
}

/// The key of one lease in a queue. Successive entries share it, so requests name an entry by its create revision.
pub struct EntryKey {
    pub queue: LockQueue,
    lease: i64,
    key_with_nul: Vec<u8>,
}

impl EntryKey {
    pub fn new(queue: LockQueue, lease: i64) -> EntryKey {
        EntryKey { key_with_nul: [&queue.prefix, suffix(lease).as_bytes(), b"\0"].concat(), queue, lease }
    }

    /// The reverse of `bytes`.
    pub fn parse(key: &[u8], lease: i64) -> Option<EntryKey> {
        let name = key.strip_suffix(suffix(lease).as_bytes())?.strip_suffix(b"/")?;
        Some(EntryKey::new(LockQueue::new(name).ok()?, lease))
    }

    /// A NUL follows it.
    pub fn bytes(&self) -> &[u8] {
        self.key_with_nul.split_last().map_or(&[], |(_, key)| key)
    }

    /// Creates the entry unless it exists; `Try` also needs an empty queue. The first part of the response has the last
    /// entry (`Wait`) or the holder (`Try`) from before, or else the entry `behind`. The second has this entry, if it existed.
    pub fn enqueue(&self, mode: Mode, value: &[u8], behind: Option<&EntryKey>) -> Result<Txn> {
        let (must_be_empty, get_other) = match (mode, behind) {
            (Mode::Wait, Some(other)) => (KeyRange::single(self.bytes())?, other.get_key()?),
            (Mode::Wait, None) => (KeyRange::single(self.bytes())?, self.queue.get_last(1, 0)?),
            (Mode::Try, _) => (self.queue.range()?, self.queue.get_holder()?),
        };
        let mut txn = if_created_at(must_be_empty, 0, &get_other)?;
        txn.add(&self.put(value)?)?;
        txn.start_else()?;
        txn.add(&get_other)?;
        txn.add(&self.get()?)?;
        Ok(txn)
    }

    pub fn get(&self) -> Result<Operation<'_>> {
        Operation::get(self.bytes(), None)
    }

    fn get_key(&self) -> Result<Operation<'_>> {
        Ok(Operation { action: Action::Get(Query { keys_only: true, ..Query::default() }), ..self.get()? })
    }

    /// Changes the entry of this create revision if it was last changed at `mod_revision`, and otherwise reads the key. So a
    /// late copy cannot undo a later value.
    pub fn set_value(&self, revision: i64, mod_revision: i64, value: &[u8]) -> Result<Txn> {
        let mut txn = Txn::default();
        for operand in [Operand::CreateRevision(revision), Operand::ModRevision(mod_revision)] {
            txn.add(&Operation {
                action: Action::Compare(Relation::Equal, operand),
                range: KeyRange::single(self.bytes())?,
                value: b"",
            })?;
        }
        txn.add(&self.put(value)?)?;
        txn.start_else()?;
        txn.add(&self.get()?)?;
        Ok(txn)
    }

    /// Safe to repeat, and harmless if it arrives late: a later entry has another revision.
    pub fn delete(&self, revision: i64) -> Result<Txn> {
        if_created_at(KeyRange::single(self.bytes())?, revision, &Operation::delete(self.bytes(), None)?)
    }

    fn put<'a>(&'a self, value: &'a [u8]) -> Result<Operation<'a>> {
        Operation::put(self.bytes(), value, Some(&PutOptions { lease: self.lease, ..PutOptions::default() }))
    }
}

/// Go writes a negative number with a sign, not in two's complement.
fn suffix(lease: i64) -> String {
    format!("{}{:x}", if lease < 0 { "-" } else { "" }, lease.unsigned_abs())
}

fn if_created_at(range: KeyRange<'_>, revision: i64, then: &Operation<'_>) -> Result<Txn> {
    let (mut txn, action) = (Txn::default(), Action::Compare(Relation::Equal, Operand::CreateRevision(revision)));
    txn.add(&Operation { action, range, value: b"" })?;
    txn.add(then)?;
    Ok(txn)
}

/// etcd reads a whole queue for each request on it, so more at once would only delay other calls.
const MAX_REQUESTS: usize = 32;

/// From so many waiters of this client on, a new one does not ask for the last entry. etcd would read the whole queue for
/// that while it applies nothing else, and a renewal waits until it has caught up.
const LONG_QUEUE: usize = 64;

/// The waiters at one name, by the create revision of their entry.
type Waiters = BTreeMap<i64, Arc<LockKey>>;

/// What the locks of a client share.
pub struct Locks {
    waiters: Mutex<HashMap<Vec<u8>, Waiters>>,
    lock_keys: Mutex<HashMap<Vec<u8>, Weak<LockKey>>>,
    pub requests: Semaphore,
}

impl Default for Locks {
    fn default() -> Locks {
        Locks { waiters: Mutex::default(), lock_keys: Mutex::default(), requests: Semaphore::new(MAX_REQUESTS) }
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
                restore_check: Semaphore::new(1),
                state: Mutex::default(),
                locks: self.clone(),
            });
            lock_keys.insert(lock_key.key.bytes().to_vec(), Arc::downgrade(&lock_key));
            lock_key
        })
    }

    /// The newest waiter of this client, if it has very many in the queue.
    pub fn end_of_long_queue(&self, queue: &LockQueue) -> Option<Arc<LockKey>> {
        let waiters = self.waiters.lock();
        Some(waiters.get(queue.name()).filter(|waiters| waiters.len() >= LONG_QUEUE)?.last_key_value()?.1.clone())
    }
}

/// Counts an entry among the waiters of its client, until it is dropped.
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
    /// Held by the task that waits for the turn in order to remove a restored entry.
    pub restore_check: Semaphore,
    state: Mutex<State>,
    locks: Arc<Locks>,
}

#[derive(Default)]
struct State {
    /// Of the acquisition that had the turn last.
    user: Option<Hold>,
    /// Of the task that removes the entries which requests without an answer may still create.
    late_watch: Option<Hold>,
}

impl LockKey {
    pub fn set_user(&self, hold: &Hold) {
        self.state.lock().user = Some(hold.clone());
    }

    /// Whether an acquisition holds the lock or waits for it, and is not just leaving.
    pub fn is_in_use(&self) -> bool {
        is_active(self.state.lock().user.as_ref())
    }

    /// Returns the hold for a new task that removes late entries, unless one is running.
    pub fn claim_late_watch(&self, session: &Hold) -> Option<Hold> {
        let mut state = self.state.lock();

        (!is_active(state.late_watch.as_ref())).then(|| state.late_watch.insert(session.child()).clone())
    }
}

fn is_active(hold: Option<&Hold>) -> bool {
    hold.is_some_and(|hold| hold.ended().is_none())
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
