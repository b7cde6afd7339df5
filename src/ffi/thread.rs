//! What the library's threads need from the system: blocked signals, the number of their processor, and a library that
//! is not unloaded while they run. A calling thread also blocks signals while it does I/O for other threads. On ELF
//! systems a linker flag prevents unloading (build.rs).

use crate::common::simulation;

/// Runs `body` with all signals blocked on this thread, then restores the mask. A thread spawned inside inherits the
/// full mask, so no signal can ever reach it.
pub fn with_signals_blocked<T>(body: impl FnOnce() -> T) -> T {
    let _blocked = Blocked::all_except(&[]);
    body()
}

/// Restores the thread's signal mask when dropped, which delivers the signals that arrived meanwhile.
pub struct Blocked(#[cfg(unix)] libc::sigset_t);

/// The signals that a thread's own instructions raise. If one is blocked, the process ends without its handler.
#[cfg(unix)]
const SYNCHRONOUS: &[i32] = &[libc::SIGSEGV, libc::SIGBUS, libc::SIGFPE, libc::SIGILL, libc::SIGTRAP, libc::SIGSYS];
#[cfg(not(unix))]
const SYNCHRONOUS: &[i32] = &[];

impl Blocked {
    /// Blocks the signals that come from outside this thread.
    pub fn asynchronous() -> Option<Blocked> {
        Blocked::all_except(SYNCHRONOUS)
    }

    #[cfg(unix)]
    fn all_except(exceptions: &[i32]) -> Option<Blocked> {
        // SAFETY: zeroed sets are valid, and the functions get pointers to them.
        unsafe {
            let (mut set, mut before): (libc::sigset_t, libc::sigset_t) = std::mem::zeroed();
            libc::sigfillset(&raw mut set);
            for signal in exceptions {
                libc::sigdelset(&raw mut set, *signal);
            }
            (libc::pthread_sigmask(libc::SIG_BLOCK, &raw const set, &raw mut before) == 0).then(|| Blocked(before))
        }
    }

    #[cfg(not(unix))]
    fn all_except(_: &[i32]) -> Option<Blocked> {
        Some(Blocked())
    }
}

#[cfg(unix)]
impl Drop for Blocked {
    fn drop(&mut self) {
        // SAFETY: pthread_sigmask filled the set; a null third argument is allowed.
        unsafe { libc::pthread_sigmask(libc::SIG_SETMASK, &raw const self.0, std::ptr::null_mut()) };
    }
}

/// The processor's number, which may have changed by the time it is used. Always 0 where the system does not tell.
pub fn current_processor() -> usize {
    if simulation::current().is_some() {
        return 0;
    }
    #[cfg(target_os = "linux")]
    // SAFETY: takes no pointers.
    return usize::try_from(unsafe { libc::sched_getcpu() }).unwrap_or(0);
    #[cfg(not(target_os = "linux"))]
    0
}

/// Pins the DLL, so that the last FreeLibrary does not unload it. Called before a thread is started.
#[cfg(windows)]
pub fn never_unload() {
    use std::ptr;
    use std::sync::Once;

    use windows_sys::Win32::System::LibraryLoader::{
        GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS, GET_MODULE_HANDLE_EX_FLAG_PIN, GetModuleHandleExW,
    };

    static PINNED: Once = Once::new();
    PINNED.call_once(|| {
        let by_address = GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN;
        let mut module = ptr::null_mut();
        // SAFETY: with this flag the name is any address inside the module, here a static, and `module` is writable. In
        // a statically linked program this pins the executable, which is harmless.
        unsafe { GetModuleHandleExW(by_address, ptr::from_ref(&PINNED).cast(), &raw mut module) };
    });
}

#[cfg(not(windows))]
pub fn never_unload() {}
