//! The guard: a process with one thread that runs a lock's program, and ends it by the deadline.

use std::ffi::{OsStr, OsString};
use std::io::{self, BufReader};
use std::os::fd::AsFd;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::net::UnixStream;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal};
use nix::unistd::setsid;

use super::orders::{End, GUARD_COMMAND, Order, Report, Start, now, receive, send};
use super::process_tree::ProcessTree;
use crate::ctl::failure::{Code, Failure, Result};
use crate::output::tell;
use crate::signals::{self, Signals};
use crate::unix;

const CHECK_INTERVAL: Duration = Duration::from_millis(100);
const CHECK_INTERVAL_NEAR_DEADLINE: Duration = Duration::from_millis(10);

/// None unless the words of `ctl` are those with which etcdc starts its guard.
pub fn run_if_guard(words: &[OsString]) -> Option<Result<Code>> {
    let [command, descriptor, name, arguments @ ..] = words else { return None };
    if command != GUARD_COMMAND {
        return None;
    }
    let socket = unix::take_inherited(descriptor.to_str()?.parse().ok()?);
    let result = socket.and_then(|socket| run(&socket.into(), name, arguments));
    Some(result.map(|()| Code::DONE).map_err(Failure::of_system))
}

fn run(socket: &UnixStream, name: &OsStr, arguments: &[OsString]) -> io::Result<()> {
    let ending = Signals::Ending.numbers();
    let has_signal = signals::flag(ending.clone())?;
    // Its handler ends the wait for an order.
    let has_child_ended = signals::flag(vec![libc::SIGCHLD])?;
    let mut blocked = SigSet::all();
    for number in ending.into_iter().chain([libc::SIGCHLD]) {
        blocked.remove(Signal::try_from(number)?);
    }
    blocked.thread_set_mask()?;

    let mut reader = BufReader::new(socket);
    let Some(start) = receive::<Start>(&mut reader).filter(|start| start.deadline > now()) else { return Ok(()) };
    let mut program = Command::new(name);
    program
        .args(arguments)
        .env("ETCD_LOCK_KEY", OsStr::from_bytes(&start.key))
        .env("ETCD_LOCK_REV", start.revision.to_string());
    let tree = match ProcessTree::start(program) {
        Ok(tree) => tree,
        Err(error) => {
            tell!("Error: cannot run {}: {error}", name.display());
            send(socket, &Report { end: End::NotStarted, has_met_deadline: false });
            return Ok(());
        }
    };
    // A SIGSTOP or SIGKILL for the whole job must miss the guard. With only a new process group, the kernel could hang up
    // the old one when the program ends.
    setsid().ok();
    let Start { deadline, grace, .. } = start;
    let orders = Orders { reader: Some(reader), deadline, grace, must_stop: false, may_leave: false, has_child_ended };
    watch_over(tree, orders, socket, &has_signal);
    Ok(())
}

fn watch_over(mut tree: ProcessTree, mut orders: Orders<'_>, socket: &UnixStream, has_signal: &AtomicBool) {
    let mut is_stopping = false;
    let mut is_reported = false;
    let mut has_met_deadline = false;
    loop {
        orders.read();
        let is_any_left = tree.reap();
        if !is_reported && let Some(end) = tree.end {
            send(socket, &Report { end, has_met_deadline });
            is_reported = true;
        }
        if !is_any_left || (orders.may_leave && !is_stopping) {
            return;
        }
        let left = orders.deadline.saturating_sub(now());
        has_met_deadline |= left <= orders.grace;
        if !is_stopping && (has_met_deadline || orders.must_stop || has_signal.load(Ordering::SeqCst)) {
            is_stopping = true;
            tree.signal(Signal::SIGTERM);
            // A stopped process would not see it. After the deadline, it must not run again.
            if !left.is_zero() {
                tree.signal(Signal::SIGCONT);
            }
        }
        // Again in each round, since a process may have forked meanwhile.
        if left.is_zero() {
            tree.signal(Signal::SIGKILL);
        }
    }
}

/// What etcdc has said so far.
struct Orders<'a> {
    /// None after its end.
    reader: Option<BufReader<&'a UnixStream>>,
    deadline: Duration,
    grace: Duration,
    must_stop: bool,
    may_leave: bool,
    has_child_ended: Arc<AtomicBool>,
}

impl Orders<'_> {
    /// Waits a moment, and takes all that have arrived, because an old deadline must not end the program.
    fn read(&mut self) {
        let mut timeout = if self.has_child_ended.swap(false, Ordering::SeqCst) {
            Duration::ZERO
        } else if self.deadline < now() + self.grace + CHECK_INTERVAL {
            CHECK_INTERVAL_NEAR_DEADLINE
        } else {
            CHECK_INTERVAL
        };
        while self.wait(timeout) {
            match self.reader.as_mut().and_then(receive) {
                Some(Order::Deadline(deadline)) => self.deadline = deadline,
                Some(Order::Stop) => self.must_stop = true,
                Some(Order::Leave) => self.may_leave = true,
                None => {
                    self.reader = None;
                    self.must_stop = true;
                }
            }
            timeout = Duration::ZERO;
        }
    }

    /// Whether an order can be read.
    fn wait(&self, timeout: Duration) -> bool {
        if self.reader.as_ref().is_some_and(|reader| !reader.buffer().is_empty()) {
            return true;
        }
        let mut sockets: Vec<_> =
            self.reader.iter().map(|reader| PollFd::new(reader.get_ref().as_fd(), PollFlags::POLLIN)).collect();
        poll(&mut sockets, PollTimeout::try_from(timeout).unwrap_or(PollTimeout::ZERO)) == Ok(1)
    }
}
