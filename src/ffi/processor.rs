//! The processor on which this thread runs.

use crate::common::simulation;

/// The processor's number, which may have changed by the time it is used. Always 0 where the system does not tell.
pub fn current() -> usize {
    if simulation::current().is_some() {
        return 0;
    }
    #[cfg(target_os = "linux")]
    // SAFETY: takes no pointers.
    return usize::try_from(unsafe { libc::sched_getcpu() }).unwrap_or(0);
    #[cfg(not(target_os = "linux"))]
    0
}
