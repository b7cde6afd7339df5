//! Blocks signals: on the library's threads, and while a calling thread does I/O for other threads.

/// Runs `body` with all signals blocked on this thread, then restores the mask. A thread spawned inside inherits the
/// full mask, so no signal can ever reach it.
pub fn with_all_blocked<T>(body: impl FnOnce() -> T) -> T {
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
