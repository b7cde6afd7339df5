//! The process id, and statics that belong to one process. Every call checks the id to detect a fork, so it is cached.
//! A `PerProcess` starts afresh in a forked child, where the parent's threads are gone and its locks may be held
//! forever.

use once_cell::race::OnceBox;

/// Caches the id in a page that the kernel zeroes in the child of any kind of fork.
#[cfg(any(target_os = "linux", target_os = "android"))]
mod page {
    use std::sync::atomic::{AtomicU8, AtomicU32, Ordering};

    const SIZE: usize = 4096;

    /// An `madvise` value that no kernel accepts.
    const INVALID_ADVICE: i32 = -1;

    /// Static, so that it is released when the library is unloaded.
    #[repr(C, align(4096))]
    struct Page {
        id: AtomicU32,
        rest: [u8; SIZE - size_of::<AtomicU32>()],
    }

    static PAGE: Page = Page { id: AtomicU32::new(0), rest: [0; SIZE - size_of::<AtomicU32>()] };

    const UNKNOWN: u8 = 0;
    const CLEARED_BY_FORKS: u8 = 1;
    const UNSUPPORTED: u8 = 2;

    static STATE: AtomicU8 = AtomicU8::new(UNKNOWN);

    pub fn id() -> u32 {
        match STATE.load(Ordering::Acquire) {
            CLEARED_BY_FORKS => {}
            UNSUPPORTED => return std::process::id(),
            _ if prepare() => {}
            _ => return std::process::id(),
        }
        match PAGE.id.load(Ordering::Relaxed) {
            0 => {
                let id = std::process::id();
                PAGE.id.store(id, Ordering::Relaxed);
                id
            }
            id => id,
        }
    }

    /// Enables the wipe on fork. That is not possible with larger pages (other data would be wiped too), before Linux
    /// 4.14, or under qemu's user mode, which accepts any advice and ignores it. Several threads may run this at once.
    #[cold]
    fn prepare() -> bool {
        // SAFETY: takes no pointers.
        let is_whole_page =
            usize::try_from(unsafe { libc::sysconf(libc::_SC_PAGESIZE) }).is_ok_and(|size| size == SIZE);
        let page = std::ptr::from_ref(&PAGE).cast_mut().cast();
        // SAFETY: the range is exactly `PAGE`, which holds only the process id.
        let is_accepted = |advice| !cfg!(miri) && unsafe { libc::madvise(page, SIZE, advice) } == 0;
        let is_ready = is_whole_page && !is_accepted(INVALID_ADVICE) && is_accepted(libc::MADV_WIPEONFORK);
        STATE.store(if is_ready { CLEARED_BY_FORKS } else { UNSUPPORTED }, Ordering::Release);
        is_ready
    }
}

#[cfg(not(any(target_os = "linux", target_os = "android")))]
pub use std::process::id;

#[cfg(any(target_os = "linux", target_os = "android"))]
pub use page::id;

/// Creates its value on first use in each process, and never drops it. `OnceLock` would block a child that was forked
/// during the creation.
pub struct PerProcess<T>(OnceBox<Link<T>>);

/// The value of one process, followed by those of its descendants.
struct Link<T> {
    process: u32,
    value: T,
    next: PerProcess<T>,
}

impl<T: Default> PerProcess<T> {
    pub const fn new() -> PerProcess<T> {
        PerProcess(OnceBox::new())
    }

    pub fn get(&self) -> &T {
        let process = id();
        let link = self.0.get_or_init(|| Box::new(Link { process, value: T::default(), next: PerProcess::new() }));
        // Only the last link counts, because an ancestor that has ended may have had the same id.
        if link.process == process && link.next.0.get().is_none() { &link.value } else { link.next.get() }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn it_is_the_systems_number() {
        for _ in 0..2 {
            assert_eq!(super::id(), std::process::id());
        }
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn the_child_of_a_fork_has_another_one() {
        let ours = super::id();
        // SAFETY: the child takes no lock that another thread could hold.
        let child = unsafe { libc::fork() };
        if child == 0 {
            let is_another = super::id() != ours && super::id() == std::process::id();
            // SAFETY: ends the child at once.
            unsafe { libc::_exit(if is_another { 0 } else { 1 }) };
        }
        let mut status = -1;
        // SAFETY: the status lives on this stack.
        assert_eq!(unsafe { libc::waitpid(child, &raw mut status, 0) }, child);
        assert_eq!(status, 0);
    }
}
