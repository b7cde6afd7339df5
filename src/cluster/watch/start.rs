//! Where a watch "from now on" begins. etcd takes that to be the moment at which it gets the watch, which can be after a
//! write that the same client makes next, and long after it in an outage.
//!
//! So a write that such a watch could hear first reads the store's position, and *fixes* the start there. The watch goes
//! back to it, if etcd has begun later. The write thus waits for one read, and never for the watch.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use crate::common::mutex::Mutex;
use crate::types::kv::range::KeyRange;

const NOT_FIXED: u64 = u64::MAX;

pub struct Start {
    /// The keys whose writes the watch may hear.
    pub range: KeyRange<'static>,
    /// A key that the user may read if it may watch.
    pub readable_key: Vec<u8>,
    /// An index or a revision. 0 if it could not be learned.
    position: AtomicU64,
}

impl Start {
    /// Only the first position counts, and is returned.
    pub fn fix(&self, position: u64) -> u64 {
        let fixed = self.position.compare_exchange(NOT_FIXED, position, Ordering::SeqCst, Ordering::SeqCst);
        fixed.err().unwrap_or(position)
    }

    /// For a watch that etcd has begun after `position`. Returns where it has to go back to, if anywhere.
    pub fn earlier_than(&self, position: u64) -> Option<u64> {
        Some(self.fix(position)).filter(|fixed| (1..position).contains(fixed))
    }

    pub fn is_fixed(&self) -> bool {
        self.position.load(Ordering::SeqCst) != NOT_FIXED
    }
}

/// The watches of one protocol that have not begun.
#[derive(Default)]
pub struct Starts {
    /// Lets the usual write skip the lock.
    has_any: AtomicBool,
    list: Mutex<Vec<Weak<Start>>>,
}

impl Starts {
    /// Writes look after the start until it is fixed or dropped.
    pub fn add(&self, range: KeyRange<'static>, readable_key: Vec<u8>) -> Arc<Start> {
        let start = Arc::new(Start { range, readable_key, position: AtomicU64::new(NOT_FIXED) });
        let mut list = self.list.lock();
        // A client that never writes must not collect them.
        if list.len() == list.capacity() {
            list.retain(is_open);
        }
        list.push(Arc::downgrade(&start));
        self.has_any.store(true, Ordering::SeqCst);
        start
    }

    pub fn has_any(&self) -> bool {
        self.has_any.load(Ordering::SeqCst)
    }

    /// The starts that a write has to fix.
    pub fn hearing(&self, is_written: impl Fn(&KeyRange<'_>) -> bool) -> Vec<Arc<Start>> {
        let mut list = self.list.lock();
        list.retain(is_open);
        self.has_any.store(!list.is_empty(), Ordering::SeqCst);
        list.iter().filter_map(Weak::upgrade).filter(|start| is_written(&start.range)).collect()
    }
}

fn is_open(start: &Weak<Start>) -> bool {
    start.upgrade().is_some_and(|start| !start.is_fixed())
}

/// Fixes these starts with as few reads as it can. `read` returns None if the user may not read that start's key.
pub async fn fix_all<E, F: Future<Output = Result<Option<u64>, E>>>(
    starts: &[Arc<Start>],
    read: impl Fn(Vec<u8>) -> F,
) -> Result<(), E> {
    let mut position = None;
    for start in starts {
        if position.is_none() && !start.is_fixed() {
            position = read(start.readable_key.clone()).await?;
        }
        start.fix(position.unwrap_or(0));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn add(starts: &Starts, key: &'static [u8]) -> Arc<Start> {
        starts.add(KeyRange::single(key).expect("a key"), key.to_vec())
    }

    #[test]
    fn a_watch_goes_back_only_to_a_known_position_before_its_own() {
        for (by_write, goes_back_to) in
            [(Some(5), Some(5)), (Some(9), None), (Some(12), None), (Some(0), None), (None, None)]
        {
            let start = add(&Starts::default(), b"k");
            if let Some(position) = by_write {
                start.fix(position);
            }
            assert_eq!(start.earlier_than(9), goes_back_to);
        }
    }

    #[test]
    fn starts_that_were_fixed_or_dropped_are_forgotten() {
        let starts = Starts::default();
        let open = add(&starts, b"open");
        let fixed = add(&starts, b"fixed");
        fixed.fix(1);
        for _ in 0..1000 {
            add(&starts, b"dropped");
        }
        assert!(starts.list.lock().len() < 10);
        assert_eq!(starts.hearing(|_| true).len(), 1);
        drop(open);
        assert!(starts.hearing(|_| true).is_empty() && !starts.has_any());
    }
}
