//! Replaces `src/rt/sync.rs`.

pub use std::process::id as process_id;

pub use loom::sync::atomic::Ordering;
use loom::sync::atomic::{self, fence};
pub use loom::sync::{Condvar, MutexGuard};

#[derive(Default)]
pub struct Mutex<T>(loom::sync::Mutex<T>);

impl<T> Mutex<T> {
    pub fn new(value: T) -> Mutex<T> {
        Mutex(loom::sync::Mutex::new(value))
    }

    pub fn lock(&self) -> MutexGuard<'_, T> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }
}

/// Loom takes a `SeqCst` access for a weaker one, but has an exact model of such a fence.
fn write<T>(order: Ordering, access: impl FnOnce(Ordering) -> T) -> T {
    let before = access(order);
    if order == Ordering::SeqCst {
        fence(order);
    }
    before
}

#[derive(Default)]
pub struct AtomicBool(atomic::AtomicBool);

impl AtomicBool {
    pub fn load(&self, order: Ordering) -> bool {
        self.0.load(order)
    }

    pub fn store(&self, value: bool, order: Ordering) {
        write(order, |order| self.0.store(value, order));
    }
}

#[derive(Default)]
pub struct AtomicUsize(atomic::AtomicUsize);

impl AtomicUsize {
    pub fn load(&self, order: Ordering) -> usize {
        self.0.load(order)
    }

    pub fn fetch_add(&self, value: usize, order: Ordering) -> usize {
        write(order, |order| self.0.fetch_add(value, order))
    }

    pub fn fetch_sub(&self, value: usize, order: Ordering) -> usize {
        write(order, |order| self.0.fetch_sub(value, order))
    }
}
