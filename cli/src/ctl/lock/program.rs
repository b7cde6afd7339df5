//! etcdc's side of a program under a lock: it starts the guard, and keeps it informed.

use std::ffi::OsString;
use std::io::{self, BufReader};
use std::net::Shutdown;
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{env, thread};

use etcd_client::Context;
use nix::fcntl::{FcntlArg, FdFlag, fcntl};

use super::Held;
use super::orders::{End, GUARD_COMMAND, Order, Report, Start, now, receive, send};
use crate::ctl::Ctl;
use crate::ctl::failure::{Code, Failure, Result};
use crate::output::tell;
use crate::signals::{self, Signals};

const UPDATE_INTERVAL: Duration = Duration::from_millis(100);
/// The time for the guard to wake up, and for SIGKILL to work.
const MARGIN: Duration = Duration::from_millis(50);
const MAX_GRACE: Duration = Duration::from_secs(1);

/// Dropping it waits until the guard has ended.
pub struct Guard {
    process: Child,
    socket: UnixStream,
    has_signal: Arc<AtomicBool>,
}

impl Guard {
    /// This comes before the wait for the lock, during which an upgrade may replace the file of etcdc.
    pub fn start(program: &[OsString], stdin: Stdio) -> Result<Guard> {
        let failure = |error| {
            Failure::new(Code::ERROR, format_args!("cannot start the process that guards the program: {error}"))
        };
        Guard::spawn(program, stdin).map_err(failure)
    }

    fn spawn(program: &[OsString], stdin: Stdio) -> io::Result<Guard> {
        // The copies are above the standard streams. In the place of a closed stderr, a socket would get the errors.
        let (socket, far_end) =
            UnixStream::pair().and_then(|(one, other)| Ok((one.try_clone()?, other.try_clone()?)))?;
        fcntl(&far_end, FcntlArg::F_SETFD(FdFlag::empty()))?;
        let process = Command::new(env::current_exe()?)
            .arg0("etcdc")
            .args(["ctl", GUARD_COMMAND, &far_end.as_raw_fd().to_string()])
            .args(program)
            .stdin(stdin)
            .spawn()?;
        Ok(Guard { process, socket, has_signal: signals::flag(Signals::Ending.numbers())? })
    }

    /// Lets the guard run the program, and returns when nothing of it is left to wait for.
    pub fn run(&self, ctl: &Ctl, held: &Held<'_>) -> Code {
        let informer = Informer {
            socket: &self.socket,
            held,
            safe: held.lock.context(),
            wanted: held.lock.context_within(held.interruption),
            // A renewal is due when two thirds of the TTL are left, so a tenth leaves it enough time.
            grace: MAX_GRACE.min(held.session.time_left() / 10),
        };
        let key = held.lock.key().to_vec();
        send(
            &self.socket,
            &Start { key, revision: held.lock.revision(), deadline: informer.deadline(), grace: informer.grace },
        );
        let report = thread::scope(|scope| {
            scope.spawn(|| informer.run());
            let report = self.wait_for_program(&informer.wanted);
            informer.wanted.cancel();
            informer.safe.cancel();
            report
        });
        match report {
            Some(report) => exit_code(&report, held),
            // The lock is not released, since processes of the program may be left.
            None => ctl.exit(Failure::new(
                Code::ERROR,
                "the process that guards the program has ended early; the lock ends with its TTL",
            )),
        }
    }

    fn wait_for_program(&self, wanted: &Context) -> Option<Report> {
        let mut reports = BufReader::new(&self.socket);
        let report: Report = receive(&mut reports)?;
        // Ctrl-C reaches the program too, which can end before the context does.
        let is_interrupted = self.has_signal.load(Ordering::SeqCst) || wanted.ended().is_some();
        let has_finished = matches!(report.end, End::Exit(_)) && !is_interrupted;
        send(&self.socket, &if has_finished { Order::Leave } else { Order::Stop });
        io::copy(&mut reports, &mut io::sink()).ok();
        Some(report)
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        self.socket.shutdown(Shutdown::Write).ok();
        self.process.wait().ok();
    }
}

struct Informer<'a> {
    socket: &'a UnixStream,
    held: &'a Held<'a>,
    /// It ends with the lock.
    safe: Context,
    /// It also ends with a signal.
    wanted: Context,
    grace: Duration,
}

impl Informer<'_> {
    fn run(&self) {
        self.send_deadlines(&self.wanted);
        send(self.socket, &Order::Stop);
        // After a signal the lock is kept, so the program may take its time.
        self.send_deadlines(&self.safe);
        send(self.socket, &Order::Deadline(self.deadline()));
    }

    fn send_deadlines(&self, context: &Context) {
        while matches!(context.wait_timeout(UPDATE_INTERVAL), Ok(None)) {
            send(self.socket, &Order::Deadline(self.deadline()));
        }
    }

    fn deadline(&self) -> Duration {
        // The clock is read first, so that a pause between the two makes the deadline earlier.
        let now = now();
        let left = self.held.session.time_left().saturating_sub(MARGIN);
        // Somebody may have deleted the key or revoked the lease, of which there was no warning.
        now + if self.safe.ended().is_some() { left.min(self.grace) } else { left }
    }
}

fn exit_code(report: &Report, held: &Held<'_>) -> Code {
    if report.has_met_deadline {
        // The release reports a lock that is lost.
        if held.lock.check().is_ok() {
            tell!("Error: the program was stopped, because the lock was not renewed in time");
        }
        return Code::ERROR;
    }
    let code = match report.end {
        End::Exit(0) => 0,
        End::Exit(status) => {
            tell!("Error: exit status {status}");
            status
        }
        End::Signal(number) => 128 + number,
        End::NotStarted => return Code::ERROR,
    };
    code.try_into().map_or(Code::ERROR, Code)
}
