//! The processor on which this thread runs.

/// The processor's number, which may have changed by the time it is used. Always 0 where the system does not tell.
pub fn current() -> usize {
    #[cfg(target_os = "linux")]
    // SAFETY: takes no pointers.
    return usize::try_from(unsafe { libc::sched_getcpu() }).unwrap_or(0);
    #[cfg(not(target_os = "linux"))]
    0
}
