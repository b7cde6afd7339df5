//! The allocator of this program: it refuses large allocations when a test says so, by their number.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::ops::Range;
use std::ptr::null_mut;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use etcd_client::testing::LARGE;

/// Of the large ones since `refusing` was called last.
static COUNT: AtomicUsize = AtomicUsize::new(0);
static FIRST_REFUSED: AtomicUsize = AtomicUsize::new(usize::MAX);
static FIRST_GIVEN: AtomicUsize = AtomicUsize::new(usize::MAX);

thread_local! {
    static REFUSES_ALL: Cell<bool> = const { Cell::new(false) };
}

struct Refusing;

#[global_allocator]
static ALLOCATOR: Refusing = Refusing;

fn is_refused(bytes: usize) -> bool {
    if REFUSES_ALL.get() {
        return true;
    }
    bytes > LARGE && (FIRST_REFUSED.load(Relaxed)..FIRST_GIVEN.load(Relaxed)).contains(&COUNT.fetch_add(1, Relaxed))
}

// SAFETY: what is given is the system's, and no memory is an answer that every caller has to expect.
unsafe impl GlobalAlloc for Refusing {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller's promise.
        if is_refused(layout.size()) { null_mut() } else { unsafe { System.alloc(layout) } }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller's promise.
        if is_refused(layout.size()) { null_mut() } else { unsafe { System.alloc_zeroed(layout) } }
    }

    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, bytes: usize) -> *mut u8 {
        // What gets smaller finds its room everywhere.
        let is_refused = bytes > layout.size() && is_refused(bytes);
        // SAFETY: the caller's promise.
        if is_refused { null_mut() } else { unsafe { System.realloc(pointer, layout, bytes) } }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        // SAFETY: the caller's promise.
        unsafe { System.dealloc(pointer, layout) }
    }
}

/// Runs `body` while every allocation of this thread fails, however small.
pub(crate) fn refusing_all<T>(body: impl FnOnce() -> T) -> T {
    REFUSES_ALL.set(true);
    let result = body();
    REFUSES_ALL.set(false);
    result
}

/// Runs `body` while the large allocations with these numbers fail, whichever thread asks; gives also whether there was one. For
/// a process that runs this test alone.
pub(crate) fn refusing<T>(numbers: Range<usize>, body: impl FnOnce() -> T) -> (T, bool) {
    FIRST_GIVEN.store(numbers.end, Relaxed);
    COUNT.store(0, Relaxed);
    FIRST_REFUSED.store(numbers.start, Relaxed);
    let result = body();
    FIRST_REFUSED.store(usize::MAX, Relaxed);
    (result, COUNT.load(Relaxed) > numbers.start)
}
