//! Go's clientv3 as one more reader: a process that prints each response as a line of JSON.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use etcd_test_checker::watches::{Entry, Event, Request, Seen};
use etcd_test_support::child_process::spawn_for_life;
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{Laboratory, go_program};

use super::record::Record;
use super::writers::Writers;

/// The settings of the client, as the program calls them.
pub(super) const GO_SETTINGS: [&str; 2] = ["default", "tuned"];

pub(super) struct GoProgram(PathBuf);

pub(super) struct GoWatch {
    pub(super) record: Record,
    process: Child,
}

impl GoProgram {
    pub(super) fn build() -> Result<GoProgram, String> {
        go_program::build("tests/lib/go/v3/watcher", "go-fault-watch").map(GoProgram)
    }

    pub(super) fn version(&self) -> String {
        String::from_utf8(Command::new(&self.0).output().expect("run the program in Go").stdout).expect("text")
    }

    /// Starts a watch with each of the settings, at the first endpoint.
    pub(super) fn start(&self, laboratory: &Laboratory, endpoints: &[String], writers: &Writers<'_>) -> Vec<GoWatch> {
        let start = |settings: &'static str| {
            let mut command = Command::new(&self.0);
            command
                .args([settings, &writers.prefix, &writers.start.to_string()])
                .args(endpoints)
                .stdout(Stdio::piped());
            laboratory.confine_to_client(&mut command);
            let mut process = spawn_for_life(command).expect("start the program in Go");
            let lines = BufReader::new(process.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
            let record = Record::new(settings, Request { keys: String::new()..char::MAX.into(), ..Request::default() });
            let watch = GoWatch { record: record.clone(), process };
            thread::spawn(move || lines.for_each(|line| record.note(batch(&line))));
            watch
        };
        GO_SETTINGS.map(start).into()
    }
}

impl GoWatch {
    /// Gives it as much time as our readers have. A watch that does not get there is a result, not a failure.
    pub(super) fn wait(&self, revision: i64) {
        let began = Instant::now();
        while self.record.revision() < revision && began.elapsed() < CEILING {
            thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for GoWatch {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn batch(line: &str) -> Seen {
    let event = |(key, value, version, create_revision, mod_revision)| Event {
        entry: Entry { key, value, version, create_revision, mod_revision },
        previous: None,
    };
    let events: Vec<_> =
        serde_json::from_str::<Vec<_>>(line).expect("a list of events").into_iter().map(event).collect();
    Seen::Batch { revision: events.last().expect("an event").entry.mod_revision, events }
}
