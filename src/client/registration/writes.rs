//! Tells a registration's own writes from those of other programs. A revision is not enough for that, because a write
//! whose response was lost has an unknown one.

use std::hash::{BuildHasher, RandomState};

use crate::common::key_value::KeyValue;

/// How many different writes are remembered.
const MAX_WRITES: usize = 256;

#[derive(Default)]
pub struct Writes {
    /// The mod revision of the latest own write that etcd has confirmed, or 0.
    pub revision: i64,
    /// The hashes of lease and value of the writes that may have been applied, oldest first.
    hashes: Vec<u64>,
    hasher: RandomState,
}

impl Writes {
    /// Records a write before it is sent. Returns false if it was known.
    pub fn add(&mut self, lease: i64, value: &[u8]) -> bool {
        let (hash, count) = (self.hasher.hash_one((lease, value)), self.hashes.len());
        self.hashes.retain(|known| *known != hash);
        let is_new = self.hashes.len() == count;
        if self.hashes.len() == MAX_WRITES {
            self.hashes.remove(0);
        }
        self.hashes.push(hash);
        is_new
    }

    /// Forgets the latest write, which was not applied.
    pub fn remove_last(&mut self) {
        self.hashes.pop();
    }

    /// Whether another program has written the key after the registration. A key that is not newer than the last own
    /// write belongs to a cluster that was replaced, where an earlier run may have left it.
    pub fn is_overwritten_by(&self, KeyValue { buffer, entry }: &KeyValue) -> bool {
        let is_own = self.hashes.contains(&self.hasher.hash_one((entry.lease, entry.value.of(buffer))));
        self.revision != 0 && entry.mod_revision > self.revision && !is_own
    }
}
