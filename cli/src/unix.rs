//! All unsafe code: the entry point for a C `main`, the dispositions of signals, and what passes to and from a child.

use std::ffi::{CStr, OsStr, c_char, c_int};
use std::fs::File;
use std::mem::MaybeUninit;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Command, ExitStatus};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI32, Ordering};
use std::{io, ptr, slice};

use nix::errno::Errno;
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, Signal, sigaction};
use nix::sys::termios::{InputFlags, LocalFlags, SetArg, tcgetattr, tcsetattr};
use nix::unistd::{Pid, getpid, getppid};

use crate::signals::Signals;

/// The descriptor of the terminal whose echo is off.
static SILENT_TERMINAL: AtomicI32 = AtomicI32::new(-1);
/// Its modes before the first prompt.
static USUAL_MODES: OnceLock<libc::termios> = OnceLock::new();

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
    restore_default(libc::SIGPIPE);
    crate::run(words).into()
}

pub fn ignore(signal: c_int) {
    // SAFETY: no handler is installed.
    unsafe { libc::signal(signal, libc::SIG_IGN) };
}

pub fn restore_default(signal: c_int) {
    // SAFETY: no handler is installed.
    unsafe { libc::signal(signal, libc::SIG_DFL) };
}

/// Takes a descriptor that the parent has left open for this process. Nothing else here may own it.
pub fn take_inherited(descriptor: RawFd) -> io::Result<OwnedFd> {
    // SAFETY: for a descriptor that is not open, the call only fails.
    if unsafe { libc::fcntl(descriptor, libc::F_SETFD, libc::FD_CLOEXEC) } != 0 {
        return Err(io::Error::last_os_error());
    }
    // SAFETY: it is open, and has no other owner.
    Ok(unsafe { OwnedFd::from_raw_fd(descriptor) })
}

/// Lets the program begin with no blocked signals. On Linux, it is also killed if this thread ends before it.
pub fn bind_to_this_process(program: &mut Command) {
    let parent = getpid();
    let prepare = move || {
        #[cfg(target_os = "linux")]
        nix::sys::prctl::set_pdeathsig(Signal::SIGKILL)?;
        if getppid() != parent {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        Ok(SigSet::empty().thread_set_mask()?)
    };
    // SAFETY: the closure only makes system calls, which are safe between fork and exec.
    unsafe { program.pre_exec(prepare) };
}

/// Takes any child that has ended, without waiting. nix would lose one that a real-time signal has ended.
pub fn collect_child() -> nix::Result<Option<(Pid, ExitStatus)>> {
    let mut status = 0;
    // SAFETY: the call only fills `status`.
    let child = Errno::result(unsafe { libc::waitpid(-1, &raw mut status, libc::WNOHANG) })?;
    Ok((child != 0).then(|| (Pid::from_raw(child), ExitStatus::from_raw(status))))
}

pub fn is_ignored(signal: c_int) -> bool {
    let mut action = MaybeUninit::<libc::sigaction>::zeroed();
    // SAFETY: without a new action, the call only fills `action`, for which zeros are valid too.
    unsafe {
        libc::sigaction(signal, ptr::null(), action.as_mut_ptr());
        action.assume_init().sa_sigaction == libc::SIG_IGN
    }
}

/// Runs `read` while the terminal takes a line and shows nothing of it. Its modes also come back if a signal ends the program.
pub fn without_echo<T>(terminal: &File, read: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    let mut modes = tcgetattr(terminal)?;
    USUAL_MODES.get_or_init(|| modes.clone().into());
    SILENT_TERMINAL.store(terminal.as_raw_fd(), Ordering::SeqCst);
    modes.local_flags.remove(LocalFlags::ECHO);
    modes.local_flags.insert(LocalFlags::ICANON | LocalFlags::ISIG);
    modes.input_flags.insert(InputFlags::ICRNL);
    // After Ctrl-Z the shell would turn the echo on, and leave it so for the rest of the password.
    if let Some(suspend) = modes.control_chars.get_mut(libc::VSUSP) {
        *suspend = libc::_POSIX_VDISABLE;
    }

    let handler = SigAction::new(SigHandler::Handler(restore_and_end), SaFlags::SA_RESETHAND, SigSet::empty());
    let mut former_actions = Vec::new();
    for number in Signals::Ending.numbers() {
        let signal = Signal::try_from(number)?;
        // SAFETY: the handler makes only calls that are safe in one.
        former_actions.push((signal, unsafe { sigaction(signal, &handler) }?));
    }
    let result = tcsetattr(terminal, SetArg::TCSANOW, &modes).map_err(io::Error::from).and_then(|()| read());
    restore_modes();
    for (signal, action) in former_actions {
        // SAFETY: it was the signal's action before.
        unsafe { sigaction(signal, &action) }?;
    }
    result
}

extern "C" fn restore_and_end(signal: c_int) {
    restore_modes();
    // SAFETY: it only sends the signal, which has its default action again.
    unsafe { libc::raise(signal) };
}

fn restore_modes() {
    if let Some(modes) = USUAL_MODES.get() {
        // SAFETY: the call only reads `modes`.
        unsafe { libc::tcsetattr(SILENT_TERMINAL.load(Ordering::SeqCst), libc::TCSANOW, modes) };
    }
}
