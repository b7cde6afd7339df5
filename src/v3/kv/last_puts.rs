//! The lease that this client has granted for its last put of each key. The next put empties that lease, and cannot ask
//! etcd for it, because that would need the right to read.
//!
//! Only acknowledged puts are recorded. One in doubt could still arrive between the question for its lease's keys and the
//! revoke, which would then delete its key.

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::time::{Duration, Instant};

use crate::common::mutex::Mutex;
use crate::rt::clock;

/// The most keys that are remembered, in about 6 MB. The leases of further keys are left to expire.
const MAX_KEYS: usize = 100_000;

/// The number of keys below which the expired ones are not worth forgetting.
const MIN_PRUNED: usize = 1024;

/// Stands for a key of any length. If two keys have the same, etcd shows that a lease is not empty, and it stays.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct KeyHash(u64);

impl KeyHash {
    pub fn of(key: &[u8]) -> KeyHash {
        KeyHash(BuildHasherDefault::<DefaultHasher>::new().hash_one(key))
    }
}

#[derive(Default)]
pub struct LastPuts(Mutex<Table>);

#[derive(Default)]
struct Table {
    puts: HashMap<KeyHash, Put>,
    /// How many puts of new keys pass until the next `prune`.
    until_prune: usize,
    /// The leases that wait for their revoke.
    emptied: Vec<i64>,
}

#[derive(Clone, Copy)]
struct Put {
    lease: i64,
    revision: i64,
    /// None stands for never.
    expires_at: Option<Instant>,
}

impl LastPuts {
    pub fn on_put(&self, key: KeyHash, revision: i64, lease: i64, ttl: Duration) {
        let put = Put { lease, revision, expires_at: clock::now().checked_add(ttl) };
        let mut table = self.0.lock();
        match table.puts.get_mut(&key) {
            // The responses to concurrent puts arrive in any order. A revision from before a restore counts only for its TTL.
            Some(known) if known.revision > revision && known.is_alive(clock::now()) => table.add_emptied(put),
            Some(known) => {
                let previous = std::mem::replace(known, put);
                table.add_emptied(previous);
            }
            None => table.add_key(key, put),
        }
    }

    /// For a put that makes its key permanent.
    pub fn on_put_without_ttl(&self, key: KeyHash, revision: i64) {
        let mut table = self.0.lock();
        if table.puts.get(&key).is_some_and(|known| known.revision < revision)
            && let Some(previous) = table.puts.remove(&key)
        {
            table.add_emptied(previous);
        }
    }

    /// Takes at most `count` of the leases that wait for their revoke.
    pub fn take_emptied(&self, count: usize) -> Vec<i64> {
        let emptied = &mut self.0.lock().emptied;
        emptied.split_off(emptied.len().saturating_sub(count))
    }
}

impl Table {
    fn add_emptied(&mut self, put: Put) {
        if put.is_alive(clock::now()) && self.emptied.try_reserve(1).is_ok() {
            self.emptied.push(put.lease);
        }
    }

    fn add_key(&mut self, key: KeyHash, put: Put) {
        match self.until_prune.checked_sub(1) {
            Some(left) => self.until_prune = left,
            None => self.prune(),
        }
        if self.puts.len() < MAX_KEYS && self.puts.try_reserve(1).is_ok() {
            self.puts.insert(key, put);
        }
    }

    fn prune(&mut self) {
        let now = clock::now();
        self.puts.retain(|_, put| put.is_alive(now));
        self.until_prune = self.puts.len().max(MIN_PRUNED);
    }
}

impl Put {
    fn is_alive(&self, now: Instant) -> bool {
        self.expires_at.is_none_or(|expires_at| now < expires_at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[test]
    fn the_lease_of_the_earlier_put_is_emptied_whichever_response_comes_first() {
        let puts = LastPuts::default();
        for revision in [5, 7, 6] {
            puts.on_put(KeyHash::of(b"a"), revision, 100 + revision, HOUR);
        }
        puts.on_put(KeyHash::of(b"b"), 8, 108, HOUR);
        puts.on_put_without_ttl(KeyHash::of(b"a"), 4);
        assert_eq!(puts.take_emptied(10), [105, 106]);
        puts.on_put_without_ttl(KeyHash::of(b"a"), 9);
        assert_eq!(puts.take_emptied(10), [107]);
    }

    #[test]
    fn expired_keys_are_forgotten_and_the_others_are_bounded() {
        for (ttl, most) in [(Duration::ZERO, MIN_PRUNED + 1), (HOUR, MAX_KEYS)] {
            let puts = LastPuts::default();
            for number in 0..150_000_i64 {
                puts.on_put(KeyHash::of(&number.to_be_bytes()), number, number, ttl);
            }
            assert!(puts.0.lock().puts.len() <= most);
        }
    }
}
