//! A child process that answers each line with a line.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;

use etcd_test_support::child_process::spawn_for_life;

/// Longer than any deadline in these suites.
const PATIENCE: Duration = Duration::from_secs(150);

/// The process is killed when this is dropped.
pub struct Dialogue {
    child: Child,
    lines: Receiver<String>,
}

impl Dialogue {
    pub fn start(mut command: Command) -> Self {
        // The user's proxy must not get the connections to the laboratory.
        command.env("NO_PROXY", "*").env("no_proxy", "*").stdin(Stdio::piped()).stdout(Stdio::piped());
        let words = format!("{command:?}");
        let mut child = spawn_for_life(command).unwrap_or_else(|error| panic!("cannot run {words}: {error}"));
        let output = BufReader::new(child.stdout.take().expect("a pipe"));
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || output.lines().map_while(Result::ok).try_for_each(|line| sender.send(line)));
        Self { child, lines }
    }

    #[track_caller]
    pub fn ask(&self, line: &str) -> String {
        writeln!(self.child.stdin.as_ref().expect("a pipe"), "{line}").expect("the program still runs");
        self.next_line()
    }

    #[track_caller]
    pub fn next_line(&self) -> String {
        self.lines.recv_timeout(PATIENCE).expect("the program answers")
    }
}

impl Drop for Dialogue {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
