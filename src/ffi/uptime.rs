//! A monotonic clock that keeps running while the machine is suspended, as a lease on a server does. `Instant` stops
//! during a suspend on Linux and macOS.

use std::time::Duration;

/// The time since the machine started.
#[cfg(unix)]
pub fn now() -> Duration {
    #[cfg(any(target_os = "linux", target_os = "android"))]
    const CLOCK: libc::clockid_t = libc::CLOCK_BOOTTIME;
    #[cfg(target_vendor = "apple")]
    const CLOCK: libc::clockid_t = libc::CLOCK_MONOTONIC_RAW;
    #[cfg(not(any(target_os = "linux", target_os = "android", target_vendor = "apple")))]
    const CLOCK: libc::clockid_t = libc::CLOCK_MONOTONIC;

    read_or_monotonic(CLOCK)
}

/// A sandbox may refuse `clock`. One that misses a suspend is better than none, with which no session would expire.
#[cfg(unix)]
fn read_or_monotonic(clock: libc::clockid_t) -> Duration {
    // SAFETY: a timespec consists of integers.
    let mut time: libc::timespec = unsafe { std::mem::zeroed() };
    // SAFETY: `time` is writable. The second call cannot fail where `Instant` works.
    unsafe {
        if libc::clock_gettime(clock, &mut time) != 0 {
            libc::clock_gettime(libc::CLOCK_MONOTONIC, &mut time);
        }
    }
    Duration::new(u64::try_from(time.tv_sec).unwrap_or(0), u32::try_from(time.tv_nsec).unwrap_or(0))
}

/// The time since the machine started.
#[cfg(windows)]
pub fn now() -> Duration {
    // SAFETY: takes no pointers.
    Duration::from_millis(unsafe { windows_sys::Win32::System::SystemInformation::GetTickCount64() })
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn the_monotonic_clock_replaces_one_that_is_refused() {
        let before = read_or_monotonic(libc::CLOCK_MONOTONIC);
        let replaced = read_or_monotonic(libc::clockid_t::MAX);
        assert!(before <= replaced && replaced <= read_or_monotonic(libc::CLOCK_MONOTONIC), "{replaced:?}");
    }
}
