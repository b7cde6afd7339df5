//! A static that starts afresh in a forked child, where the parent's threads are gone and its locks may be held forever.

use std::ptr;
use std::sync::atomic::{AtomicPtr, Ordering};

use super::process;

/// Creates its value on first use in each process, and never drops it. `OnceLock` would block a child that was forked
/// during the creation.
pub struct PerProcess<T>(AtomicPtr<Entry<T>>);

struct Entry<T> {
    process: u32,
    value: T,
    /// Keeps the parent's entry reachable for leak checkers.
    _inherited: *mut Entry<T>,
}

impl<T: Default + Send + Sync> PerProcess<T> {
    pub const fn new() -> PerProcess<T> {
        PerProcess(AtomicPtr::new(ptr::null_mut()))
    }

    pub fn get(&'static self) -> &'static T {
        let process = process::id();
        loop {
            let current = self.0.load(Ordering::Acquire);
            // SAFETY: it is NULL or a published entry, which is never changed or freed.
            if let Some(entry) = unsafe { current.as_ref() }.filter(|entry| entry.process == process) {
                return &entry.value;
            }
            let new = Box::into_raw(Box::new(Entry { process, value: T::default(), _inherited: current }));
            if self.0.compare_exchange(current, new, Ordering::AcqRel, Ordering::Acquire).is_err() {
                // SAFETY: it was boxed above and not published.
                drop(unsafe { Box::from_raw(new) });
            }
        }
    }
}
