//! `--compat`: the habits of etcdctl that would disturb a script which was written for etcdc. Without the flag, the name
//! etcdctl only warns where they differ.

use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};

use etcd_client::Error;

use super::Name;
use super::failure::Result;
use super::line::flags::Flags;
use super::output::Format;
use crate::advice::had_no_connection;
use crate::output::{Stream, tell};

pub struct Compat {
    /// The minor version of the etcdctl to follow.
    minor: Option<u8>,
    is_undecided: bool,
    /// Whether a timeout was given, and its warning is still due.
    has_timeout: AtomicBool,
}

impl Compat {
    pub fn of(flags: &Flags, name: Name) -> Result<Compat> {
        let versions = [("none", None), ("3.4", Some(4)), ("3.5", Some(5)), ("3.6", Some(6)), ("3.7", Some(7))];
        Ok(Compat {
            minor: flags.choice("compat", &versions)?.flatten(),
            is_undecided: name == Name::Etcdctl && flags.get("compat").is_none(),
            has_timeout: flags.get("command-timeout").is_some().into(),
        })
    }

    /// Whether calls wait for an etcd that cannot be reached yet, and a stream refuses another order.
    pub fn follows_etcdctl(&self) -> bool {
        self.minor.is_some()
    }

    /// A call may have failed at once, although the script gave a timeout in order to wait.
    pub fn note_failure(&self, error: &Error) {
        if had_no_connection(error) && self.has_timeout.swap(false, Ordering::Relaxed) {
            self.warn("unlike etcdctl, this program has not used the timeout to wait for etcd");
        }
    }

    /// Whether the program of a lock or a watch inherits stdin. It may print a warning, so ask once.
    pub fn decide_on_program_stdin(&self) -> fn() -> Stdio {
        if has_lines_on_stdin() {
            self.warn("the program can read stdin, which it cannot under etcdctl");
        }
        if self.follows_etcdctl() { Stdio::null } else { Stdio::inherit }
    }

    /// Whether `endpoint status` has the columns of etcdctl 3.4 and 3.5. It may print a warning, so ask once.
    pub fn decide_on_old_status_columns(&self, format: Format) -> bool {
        if format == Format::Simple && !Stream::Stdout.is_terminal() {
            self.warn("'is leader' is field 9, as in etcdctl 3.6 and 3.7, and not field 5, as in 3.4 and 3.5");
        }
        matches!(self.minor, Some(4 | 5))
    }

    fn warn(&self, difference: &str) {
        if self.is_undecided && !is_stderr_in_output() {
            tell!(
                "Warning: {difference}; set ETCDCTL_COMPAT to the version of etcdctl that the script expects, or to none"
            );
        }
    }
}

/// Only a pipe or a file has lines that a program could take from a loop around it.
#[cfg(unix)]
fn has_lines_on_stdin() -> bool {
    use std::os::unix::fs::FileTypeExt;
    let metadata = crate::input::stdin().and_then(|stdin| stdin.metadata());
    metadata.is_ok_and(|metadata| metadata.is_file() || metadata.file_type().is_fifo())
}

#[cfg(windows)]
fn has_lines_on_stdin() -> bool {
    !std::io::IsTerminal::is_terminal(&std::io::stdin())
}

/// After 2>&1, a script would take a warning for the result.
#[cfg(unix)]
fn is_stderr_in_output() -> bool {
    use nix::sys::stat::fstat;
    match (fstat(std::io::stdout()), fstat(std::io::stderr())) {
        (Ok(out), Ok(err)) => !Stream::Stderr.is_terminal() && out.st_dev == err.st_dev && out.st_ino == err.st_ino,
        _ => false,
    }
}

#[cfg(windows)]
fn is_stderr_in_output() -> bool {
    false
}
