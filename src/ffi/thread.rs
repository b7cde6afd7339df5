//! What the library's threads need from the system: blocked signals, and a library that is not unloaded while they run.
//! On ELF systems a linker flag prevents unloading (build.rs).

use std::thread::JoinHandle;

/// Runs `body` with the signals from outside blocked on this thread, then restores the mask. A thread spawned inside
/// inherits that mask, so no such signal can ever reach it.
#[cfg(unix)]
pub fn with_signals_blocked<T>(body: impl FnOnce() -> T) -> T {
    /// A thread's own instructions raise these. If one is blocked, a crash in a callback bypasses the program's handler.
    const SYNCHRONOUS: [i32; 7] =
        [libc::SIGSEGV, libc::SIGBUS, libc::SIGFPE, libc::SIGILL, libc::SIGTRAP, libc::SIGSYS, libc::SIGABRT];

    struct Restore(libc::sigset_t);
    impl Drop for Restore {
        fn drop(&mut self) {
            // SAFETY: pthread_sigmask filled the set; a null third argument is allowed.
            unsafe { libc::pthread_sigmask(libc::SIG_SETMASK, &raw const self.0, std::ptr::null_mut()) };
        }
    }

    // SAFETY: zeroed sets are valid, and the functions get pointers to them.
    let _restore = unsafe {
        let (mut set, mut before): (libc::sigset_t, libc::sigset_t) = std::mem::zeroed();
        libc::sigfillset(&raw mut set);
        for signal in SYNCHRONOUS {
            libc::sigdelset(&raw mut set, signal);
        }
        libc::pthread_sigmask(libc::SIG_BLOCK, &raw const set, &raw mut before);
        Restore(before)
    };
    body()
}

#[cfg(not(unix))]
pub fn with_signals_blocked<T>(body: impl FnOnce() -> T) -> T {
    body()
}

/// Asks the system, which also knows of a thread that it has ended by force.
#[cfg(windows)]
pub fn has_exited(thread: &JoinHandle<()>) -> bool {
    use std::os::windows::io::AsRawHandle;

    use windows_sys::Win32::Foundation::WAIT_OBJECT_0;
    use windows_sys::Win32::System::Threading::WaitForSingleObject;

    // SAFETY: the handle stays open as long as `thread` lives.
    unsafe { WaitForSingleObject(thread.as_raw_handle(), 0) == WAIT_OBJECT_0 }
}

#[cfg(not(windows))]
pub fn has_exited(thread: &JoinHandle<()>) -> bool {
    thread.is_finished()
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
