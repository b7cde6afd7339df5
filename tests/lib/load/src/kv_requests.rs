//! Random requests on a few keys.

use std::collections::BTreeMap;
use std::ops::Range;

use etcd_test_checker::Seeded;
use etcd_test_checker::transactions::{Compare, Entry, Reply, Request};

pub const KEYS: u8 = 8;
/// The keys of the calls that can share a request.
const PLAIN_KEYS: Range<u8> = KEYS..KEYS + 12;
/// The keys of the small transactions: so many that most of them can share a request, and so few that some cannot.
const SPREAD_KEYS: Range<u8> = PLAIN_KEYS.end..PLAIN_KEYS.end + 16;

/// One thread's requests. Their conditions come from what it saw last, so that some hold and some fail.
pub struct Requests {
    random: Seeded,
    thread: usize,
    puts: usize,
    /// The size of every twentieth value; 0 for small values alone.
    large_bytes: usize,
    revision: i64,
    seen: BTreeMap<u8, Entry>,
}

impl Requests {
    pub fn new(random: Seeded, thread: usize) -> Requests {
        Requests { random, thread, puts: 0, large_bytes: 0, revision: 0, seen: BTreeMap::new() }
    }

    pub fn with_large_values(self, large_bytes: usize) -> Requests {
        Requests { large_bytes, ..self }
    }

    pub fn note(&mut self, revision: i64, reply: &Reply) {
        self.revision = revision;
        let entries = match reply {
            Reply::Entries(entries) => entries.as_slice(),
            Reply::Deleted => &[],
            Reply::Conflict(entry) => entry.as_slice(),
            Reply::Txn { parts, .. } => return parts.iter().for_each(|part| self.note(revision, part)),
        };
        self.seen.extend(entries.iter().map(|entry| (entry.key, entry.clone())));
    }

    pub fn choose(&mut self) -> Request {
        let key = self.key(0..KEYS);
        match self.random.below(16) {
            0..3 => Request::Get { keys: 0..KEYS, revision: 0 },
            3 => Request::Get { keys: key..key + 1, revision: 0 },
            4 => Request::Get { keys: self.range(0..KEYS), revision: self.revision },
            5..7 => self.put(key, None),
            7..9 => self.put(key, Some(self.mod_revision(key))),
            9 => self.put(key, Some(0)),
            10 => Request::Delete { keys: self.range(0..KEYS), prev_revision: None },
            11 => Request::Delete { keys: key..key + 1, prev_revision: Some(self.mod_revision(key)) },
            _ => self.txn(0..KEYS),
        }
    }

    /// A call that can share a request. Only calls of one kind do, so threads in the same `phase` mostly choose the same.
    pub fn choose_plain(&mut self, phase: u64) -> Request {
        let key = self.key(PLAIN_KEYS);
        let kind = if self.random.below(5) == 0 { self.random.below(5) } else { phase % 5 };
        match kind {
            0 | 2 => Request::Get { keys: key..key + 1, revision: 0 },
            1 | 3 => {
                self.puts += 1;
                Request::PlainPut { key, value: format!("{}-{}", self.thread, self.puts) }
            }
            _ => Request::PlainDelete { key },
        }
    }

    /// A conditional write or a small transaction, which can share a request under `batch_transactions`.
    pub fn choose_small(&mut self) -> Request {
        // A thread mostly keeps to one key, so that it knows the revision.
        let own = SPREAD_KEYS.start + (self.thread % SPREAD_KEYS.len()) as u8;
        let key = if self.random.below(4) == 0 { self.key(SPREAD_KEYS) } else { own };
        let (other, known) = (self.key(SPREAD_KEYS), self.mod_revision(key));
        let get = |key| Request::Get { keys: key..key + 1, revision: 0 };
        let delete = |key, prev_revision| Request::Delete { keys: key..key + 1, prev_revision };
        let pair = other..SPREAD_KEYS.end.min(other + 2);
        let (compare, then) = match self.random.below(12) {
            0..3 => return self.put(key, Some(known)),
            3 => return self.put(key, Some(0)),
            4 => return delete(key, Some(known)),
            5 => (Compare::Exists(other), vec![self.put(key, None), get(key)]),
            6 => (Compare::NotModifiedAfter(pair, self.revision), vec![self.put(key, None)]),
            7 => (Compare::Exists(key), vec![delete(key, None), get(other)]),
            8 if other != key => (Compare::Exists(key), vec![delete(key, None), self.put(other, None)]),
            _ => (Compare::ModRevisionIs(key, known), vec![self.put(key, None), get(key)]),
        };
        let mut otherwise = vec![get(key)];
        if self.random.below(2) == 0 {
            otherwise.insert(0, self.put(key, None));
        }
        Request::Txn { compares: vec![compare], then, otherwise }
    }

    /// The keys for a read of a mirror.
    pub fn choose_range(&mut self) -> Range<u8> {
        if self.random.below(2) == 0 { 0..KEYS } else { SPREAD_KEYS }
    }

    fn txn(&mut self, writable: Range<u8>) -> Request {
        // etcd refuses a branch that writes a key twice, so each operation has its own half.
        let middle = (writable.start + writable.end) / 2;
        let halves = [writable.start..middle, middle..writable.end];
        Request::Txn {
            compares: (0..self.random.below(3)).map(|_| self.compare()).collect(),
            then: halves.clone().map(|half| self.operation(half)).into(),
            otherwise: halves.map(|half| self.operation(half)).into(),
        }
    }

    fn operation(&mut self, writable: Range<u8>) -> Request {
        let key = self.key(writable.clone());
        match self.random.below(8) {
            0..3 => Request::Get { keys: self.range(0..KEYS), revision: 0 },
            3 => Request::Delete { keys: self.range(writable), prev_revision: None },
            4 if writable.len() > 1 => self.txn(writable),
            _ => self.put(key, None),
        }
    }

    fn compare(&mut self) -> Compare {
        let key = self.key(0..KEYS);
        match (self.random.below(4), self.seen.get(&key)) {
            (0, Some(entry)) => Compare::ValueIs(key, entry.value.clone()),
            (1, _) => Compare::ModRevisionIs(key, self.mod_revision(key)),
            (2, _) => Compare::NotModifiedAfter(self.range(0..KEYS), self.revision),
            _ => Compare::Exists(key),
        }
    }

    /// No two puts have the same value.
    fn put(&mut self, key: u8, prev_revision: Option<i64>) -> Request {
        self.puts += 1;
        let name = format!("{}-{}", self.thread, self.puts);
        let is_large = self.large_bytes > 0 && self.puts.is_multiple_of(20);
        Request::Put { key, value: if is_large { format!("{name}*{}", self.large_bytes) } else { name }, prev_revision }
    }

    fn mod_revision(&self, key: u8) -> i64 {
        self.seen.get(&key).map_or(0, |entry| entry.mod_revision)
    }

    fn key(&mut self, among: Range<u8>) -> u8 {
        among.start + self.random.below(among.len() as u64) as u8
    }

    fn range(&mut self, within: Range<u8>) -> Range<u8> {
        let start = self.key(within.clone());
        start..self.key(start..within.end) + 1
    }
}
