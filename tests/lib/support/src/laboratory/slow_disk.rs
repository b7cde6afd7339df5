//! A disk that takes its time.

use std::fs;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use serde_json::json;

use super::{Fault, Laboratory, Skipped};
use crate::child_process;
use crate::waiting::{wait_for, wait_until};

/// The calls by which etcd waits for the disk.
const SYNCS: &str = "fsync,fdatasync";

impl Laboratory {
    /// Makes each sync of a member's data take so much longer, by `strace`. Under it the member is somewhat slower in
    /// everything; it may be killed meanwhile, after which the new process is fast, but do not freeze it.
    pub fn slow_disk(&self, number: usize, delay: Duration) -> Result<Fault<'_>, Skipped> {
        let what = format!("the disk of member {number} is {delay:?} slower");
        self.delay_system_calls(what, number, SYNCS, delay)
    }

    /// Starts a defragmentation that locks a member's store for so long. The end waits until it is over.
    pub fn defragment_slowly(&self, number: usize, duration: Duration) -> Result<Fault<'_>, Skipped> {
        let what = format!("member {number} defragments for {duration:?}");
        // Its last step is to rename the new file.
        let delay = self.delay_system_calls(what.clone(), number, "/^rename", duration)?;
        let member = self.member(number);
        let (store, logged) = (member.oracle().v3(), member.log().len());
        let request = thread::spawn(move || store.ask("/v3/maintenance/defragment", &json!({})));
        wait_until("the defragmentation has begun", || member.log()[logged..].contains("defragment"));
        Ok(Fault::new(what, move || {
            request.join().expect("the defragmentation succeeds");
            delay.end();
        }))
    }

    fn delay_system_calls(
        &self,
        what: String,
        number: usize,
        calls: &str,
        delay: Duration,
    ) -> Result<Fault<'_>, Skipped> {
        let pid = self.member(number).pid().expect("only a living member has a slow disk");
        let inject = format!("inject={calls}:delay_enter={}", delay.as_micros());
        let mut command = Command::new("strace");
        command.args(["-f", "-qq", "-o", "/dev/null", "-e", &format!("trace={calls}"), "-e", &inject]);
        command.args(["-p", &pid.to_string()]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        let mut tracer = match child_process::spawn_for_life(command) {
            Ok(tracer) => tracer,
            Err(error) => return Err(Skipped::because(&what, &format!("strace cannot be run: {error}"))),
        };
        let attached = wait_for("strace has each thread of the member, or ends", || {
            let ended = tracer.try_wait().expect("look at strace").is_some();
            if ended { Some(false) } else { is_traced(pid).then_some(true) }
        });
        if !attached {
            return Err(Skipped::because(&what, "strace may not look at the member"));
        }
        Ok(Fault::new(what, move || let_go(tracer)))
    }
}

/// Whether every thread of a process is being traced.
fn is_traced(pid: u32) -> bool {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let mut states = threads.filter_map(|thread| fs::read_to_string(thread.path().join("status")).ok());
    states.all(|state| !state.contains("TracerPid:\t0\n"))
}

/// Ends strace, which leaves the member running.
fn let_go(mut tracer: Child) {
    child_process::signal(&tracer, libc::SIGTERM);
    tracer.wait().expect("collect strace");
}
