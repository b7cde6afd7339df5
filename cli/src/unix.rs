//! All unsafe code: the entry point for a C `main`, and the dispositions of signals.

use std::ffi::{CStr, OsStr, c_char, c_int};
use std::mem::MaybeUninit;
use std::os::unix::ffi::OsStrExt;
use std::{ptr, slice};

/// Runs `etcdc`, and returns its exit code.
///
/// # Safety
///
/// `words` points to `count` strings that end with a NUL, as the arguments of `main` do.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_cli_main(count: c_int, words: *const *const c_char) -> c_int {
    // SAFETY: the caller promises the list.
    let pointers = unsafe { slice::from_raw_parts(words, usize::try_from(count).unwrap_or(0)) };
    // SAFETY: the caller promises the strings.
    let word_at = |pointer: &*const c_char| unsafe { CStr::from_ptr(*pointer) };
    let words = pointers.iter().map(|pointer| OsStr::from_bytes(word_at(pointer).to_bytes()).to_owned()).collect();
    // A launcher in Python has ignored SIGPIPE, but the exit code 141 is documented.
    // SAFETY: no handler is installed.
    unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
    crate::run(words).into()
}

pub fn ignore(signal: c_int) {
    // SAFETY: no handler is installed.
    unsafe { libc::signal(signal, libc::SIG_IGN) };
}

pub fn is_ignored(signal: c_int) -> bool {
    let mut action = MaybeUninit::<libc::sigaction>::zeroed();
    // SAFETY: without a new action, the call only fills `action`, for which zeros are valid too.
    unsafe {
        libc::sigaction(signal, ptr::null(), action.as_mut_ptr());
        action.assume_init().sa_sigaction == libc::SIG_IGN
    }
}
