//! A program and all processes that it starts, for a caller that has no other children.
//!
//! On Linux the caller adopts the orphans and finds its descendants in /proc, so the program can stay in the process group
//! of its terminal. Elsewhere the program gets a group of its own, unless there is a terminal, which it could then not read.

use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::Command;

use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::{Pid, getpid};

use super::orders::End;
use crate::unix;

/// Which processes can be signalled.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reach {
    AllDescendants,
    ProcessGroup,
    ProgramAlone,
}

pub struct ProcessTree {
    program: Pid,
    reach: Reach,
    /// How the program itself has ended.
    pub end: Option<End>,
}

impl ProcessTree {
    pub fn start(mut program: Command) -> io::Result<ProcessTree> {
        let reach = if adopt_orphans() {
            Reach::AllDescendants
        } else if has_terminal() {
            Reach::ProgramAlone
        } else {
            program.process_group(0);
            Reach::ProcessGroup
        };
        unix::bind_to_this_process(&mut program);
        Ok(ProcessTree { program: Pid::from_raw(program.spawn()?.id().cast_signed()), reach, end: None })
    }

    /// A process may have gone meanwhile or belong to another user, so failures are ignored.
    pub fn signal(&self, signal: Signal) {
        match self.reach {
            Reach::AllDescendants => descendants().into_iter().for_each(|process| _ = kill(process, signal)),
            Reach::ProcessGroup => _ = killpg(self.program, signal),
            Reach::ProgramAlone if self.end.is_none() => _ = kill(self.program, signal),
            Reach::ProgramAlone => {}
        }
    }

    /// Collects the processes that have ended, without waiting. Returns whether any is left.
    pub fn reap(&mut self) -> bool {
        let has_children = loop {
            match unix::collect_child() {
                Ok(Some((process, status))) if process == self.program && self.end.is_none() => {
                    self.end = status.code().map(End::Exit).or(status.signal().map(End::Signal));
                }
                Ok(Some(_)) => {}
                Err(nix::Error::ECHILD) => break false,
                Ok(None) | Err(_) => break true,
            }
        };
        match self.reach {
            Reach::ProcessGroup => has_children || killpg(self.program, None).is_ok(),
            Reach::AllDescendants | Reach::ProgramAlone => has_children,
        }
    }
}

/// Returns whether all descendants can now be found.
#[cfg(target_os = "linux")]
fn adopt_orphans() -> bool {
    // The /proc of another PID namespace has other numbers, which must not be signalled.
    let is_own_proc = fs::read_link("/proc/self").is_ok_and(|own| *own.as_os_str() == *getpid().to_string());
    is_own_proc && nix::sys::prctl::set_child_subreaper(true).is_ok()
}

#[cfg(not(target_os = "linux"))]
fn adopt_orphans() -> bool {
    false
}

fn has_terminal() -> bool {
    OpenOptions::new().read(true).custom_flags(libc::O_NOCTTY | libc::O_NONBLOCK).open("/dev/tty").is_ok()
}

/// Parents come before their children, so that a script does not go on to its next command.
fn descendants() -> Vec<Pid> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let processes = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).map(Pid::from_raw);
    let mut others: Vec<(Pid, Pid)> = processes.filter_map(|process| Some((process, parent_of(process)?))).collect();
    let mut found = Vec::new();
    let mut parents = vec![getpid()];
    while !parents.is_empty() {
        parents = others.extract_if(.., |(_, parent)| parents.contains(parent)).map(|(process, _)| process).collect();
        found.extend(&parents);
    }
    found
}

fn parent_of(process: Pid) -> Option<Pid> {
    // The line is "PID (NAME) STATE PARENT ...", and the name can contain anything.
    let line = fs::read(format!("/proc/{process}/stat")).ok()?;
    let after_name = str::from_utf8(line.rsplit(|byte| *byte == b')').next()?).ok()?;
    after_name.split_whitespace().nth(1)?.parse().ok().map(Pid::from_raw)
}
