//! Keeps SIGPIPE from the application while reqwest runs on one of its threads. reqwest writes with `writev`, which
//! raises that signal if the server has gone, and by default it ends the process.

use std::{mem, ptr};

use libc::{SIGPIPE, sigset_t};

/// Runs `body` with SIGPIPE blocked, consumes the signal if a write has raised it, and restores the mask.
pub fn suppressed<T>(body: impl FnOnce() -> T) -> T {
    // On macOS, reqwest's sockets have the option SO_NOSIGPIPE.
    let _blocked = (!cfg!(target_vendor = "apple")).then(block);
    body()
}

/// How the application had SIGPIPE on this thread. Dropping it restores that.
enum Before {
    Unblocked,
    Blocked,
    /// Ours cannot be told from the one that waits, so nothing is consumed.
    Pending,
}

fn block() -> Before {
    // SAFETY: a zeroed set is valid, and the functions get pointers to sets.
    let was_blocked = unsafe {
        let mut before = mem::zeroed();
        libc::pthread_sigmask(libc::SIG_BLOCK, &only_sigpipe(), &raw mut before);
        libc::sigismember(&raw const before, SIGPIPE) == 1
    };
    match was_blocked {
        true if is_pending() => Before::Pending,
        true => Before::Blocked,
        false => Before::Unblocked,
    }
}

impl Drop for Before {
    fn drop(&mut self) {
        if !matches!(self, Before::Pending) && is_pending() {
            consume();
        }
        if matches!(self, Before::Unblocked) {
            // SAFETY: the set is valid, and a null third argument is allowed.
            unsafe { libc::pthread_sigmask(libc::SIG_UNBLOCK, &only_sigpipe(), ptr::null_mut()) };
        }
    }
}

fn only_sigpipe() -> sigset_t {
    // SAFETY: a zeroed set is valid and empty.
    unsafe {
        let mut set = mem::zeroed();
        libc::sigaddset(&raw mut set, SIGPIPE);
        set
    }
}

fn is_pending() -> bool {
    // SAFETY: a zeroed set is valid, and the functions get pointers to it.
    unsafe {
        let mut set = mem::zeroed();
        libc::sigpending(&raw mut set) == 0 && libc::sigismember(&raw const set, SIGPIPE) == 1
    }
}

/// A signal that another process or `pthread_kill` has sent is raised again. glibc's `sigtimedwait` would make the
/// second look like one from a write.
#[cfg(any(target_os = "linux", target_os = "android"))]
fn consume() {
    const KERNEL_SET_BYTES: usize = 8;
    let set = only_sigpipe();
    // SAFETY: both structures are valid when zeroed, and all pointers are to locals. The kernel fills in the sender of
    // a signal whose code is SI_USER.
    unsafe {
        let (mut info, at_once): (libc::siginfo_t, libc::timespec) = mem::zeroed();
        let (wanted, into, within) = (&raw const set, &raw mut info, &raw const at_once);
        if libc::syscall(libc::SYS_rt_sigtimedwait, wanted, into, within, KERNEL_SET_BYTES) > 0
            && (info.si_code != libc::SI_USER || info.si_pid() != libc::getpid())
        {
            libc::raise(SIGPIPE);
        }
    }
}

#[cfg(not(any(target_os = "linux", target_os = "android")))]
fn consume() {
    // SAFETY: the set is valid, a zeroed time means no wait, and a null second argument is allowed.
    #[cfg(not(target_vendor = "apple"))]
    unsafe {
        libc::sigtimedwait(&only_sigpipe(), ptr::null_mut(), &mem::zeroed())
    };
}
