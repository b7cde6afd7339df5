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

    // SAFETY: a timespec consists of integers.
    let mut time: libc::timespec = unsafe { std::mem::zeroed() };
    // SAFETY: `time` is writable. The call cannot fail, because every supported kernel has this clock.
    unsafe { libc::clock_gettime(CLOCK, &mut time) };
    Duration::new(u64::try_from(time.tv_sec).unwrap_or(0), u32::try_from(time.tv_nsec).unwrap_or(0))
}

/// The time since the machine started.
#[cfg(windows)]
pub fn now() -> Duration {
    // SAFETY: takes no pointers.
    Duration::from_millis(unsafe { windows_sys::Win32::System::SystemInformation::GetTickCount64() })
}
