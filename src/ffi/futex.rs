//! Linux's futex with a bit set: threads sleep on one word, and one system call wakes any selection of them.

use std::sync::atomic::AtomicU32;
use std::time::Duration;

/// A point in time on the kernel's monotonic clock.
pub struct Deadline(libc::timespec);

impl Deadline {
    /// Returns None if it overflows the clock.
    pub fn after(timeout: Duration) -> Option<Deadline> {
        let mut now = libc::timespec { tv_sec: 0, tv_nsec: 0 };
        // SAFETY: the pointer is valid, and this clock always exists.
        unsafe { libc::clock_gettime(libc::CLOCK_MONOTONIC, &raw mut now) };
        let at = Duration::new(now.tv_sec.try_into().ok()?, now.tv_nsec.try_into().ok()?).checked_add(timeout)?;
        Some(Deadline(libc::timespec { tv_sec: at.as_secs().try_into().ok()?, tv_nsec: at.subsec_nanos().into() }))
    }
}

/// Sleeps until `wake` names one of `bits`, unless `word` differs from `expected`. Returns false if the deadline or a
/// signal ended the sleep.
pub fn wait(word: &AtomicU32, expected: u32, bits: u32, deadline: Option<&Deadline>) -> bool {
    let result = futex(word, libc::FUTEX_WAIT_BITSET, expected, bits, deadline);
    result == 0 || std::io::Error::last_os_error().raw_os_error() == Some(libc::EAGAIN)
}

/// Wakes every thread that sleeps on `word` with one of `bits`.
pub fn wake(word: &AtomicU32, bits: u32) {
    futex(word, libc::FUTEX_WAKE_BITSET, i32::MAX.unsigned_abs(), bits, None);
}

fn futex(word: &AtomicU32, operation: i32, value: u32, bits: u32, deadline: Option<&Deadline>) -> libc::c_long {
    let deadline = deadline.map_or(std::ptr::null(), |deadline| &raw const deadline.0);
    let (operation, unused) = (operation | libc::FUTEX_PRIVATE_FLAG, std::ptr::null::<u32>());
    // SAFETY: the word and the deadline outlive the call, and the kernel only reads them.
    unsafe { libc::syscall(libc::SYS_futex, word.as_ptr(), operation, value, deadline, unused, bits) }
}
