//! Replaces `src/rt/sync.rs`.

pub use std::process::id as process_id;
use std::sync::OnceLock;

use loom::sync::atomic::{self, fence};
pub use loom::sync::atomic::{AtomicU8, Ordering};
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

/// A static atomic that starts at 0. Loom's own cannot be static, so this is the number of one that each run makes anew.
pub struct AtomicU32(OnceLock<usize>);

const STATICS: usize = 9;

loom::lazy_static! {
    static ref WORDS: [atomic::AtomicU32; STATICS] = Default::default();
}

/// Runs before any thread starts, because loom orders every use of a static after the first.
pub(crate) fn create_statics() {
    _ = (&*WORDS, &*crate::ffi::futex::KERNEL);
}

impl AtomicU32 {
    pub const fn new(value: u32) -> AtomicU32 {
        assert!(value == 0);
        AtomicU32(OnceLock::new())
    }

    pub(crate) fn number(&self) -> usize {
        static USED: std::sync::atomic::AtomicUsize = std::sync::atomic::AtomicUsize::new(0);
        *self.0.get_or_init(|| USED.fetch_add(1, Ordering::Relaxed))
    }

    pub fn load(&self, order: Ordering) -> u32 {
        WORDS[self.number()].load(order)
    }

    pub fn fetch_add(&self, value: u32, order: Ordering) -> u32 {
        WORDS[self.number()].fetch_add(value, order)
    }
}
