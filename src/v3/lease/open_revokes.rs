//! How many revokes of each lease may still arrive. etcd has no guard for a revoke, so only an id that is never used again
//! is safe from a late copy.

use std::collections::BTreeMap;

use crate::common::mutex::Mutex;

#[derive(Default)]
pub struct OpenRevokes(Mutex<BTreeMap<i64, usize>>);

impl OpenRevokes {
    pub(super) fn open(&self, id: i64) {
        *self.0.lock().entry(id).or_default() += 1;
    }

    pub(super) fn close(&self, id: i64) {
        let mut counts = self.0.lock();
        if let Some(count @ 2..) = counts.remove(&id) {
            counts.insert(id, count - 1);
        }
    }

    pub(super) fn contains(&self, id: i64) -> bool {
        self.0.lock().contains_key(&id)
    }
}
