//! The one workload: a client holds a lock, while it puts a key, gets it and watches it. The keys API has no lock.

use std::collections::BTreeMap;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use etcd_test_deployments::dialogue::Dialogue;
use etcd_test_deployments::servers::PASSWORD;

pub const KEY: &str = "app/key";

/// A lock has a TTL of 10 s, so it lasts this long only if it is renewed.
pub const BEYOND_THE_TTL: Duration = Duration::from_secs(15);

/// The parts of the workload, which are judged separately.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    Calls,
    Watch,
    Lock,
}

pub const PARTS: [Part; 3] = [Part::Calls, Part::Watch, Part::Lock];

/// The first failure of each part that has had one.
pub type Failures = BTreeMap<Part, String>;

#[derive(Clone, Copy)]
pub struct Settings {
    /// The limit of each step.
    pub timeout: Duration,
    /// The time between two rounds of calls.
    pub pause: Duration,
    pub value_bytes: usize,
    pub user: Option<&'static str>,
    pub receipts: Option<&'static str>,
}

pub const USUAL: Settings = Settings {
    timeout: Duration::from_secs(5),
    pause: Duration::from_millis(200),
    value_bytes: 100,
    user: None,
    receipts: None,
};

pub struct Workload {
    program: Dialogue,
    pause: Duration,
    has_lock: bool,
    failures: Failures,
}

impl Workload {
    /// Starts a client, which puts the key and takes the lock.
    pub fn start(program: Command, endpoints: &[String], settings: Settings) -> Self {
        let receipts = [settings.receipts.unwrap_or_default().to_owned()];
        let mut workload = Self::launch(program, settings, &[&receipts, endpoints].concat(), true);
        workload.open_session();
        workload.step(Part::Lock, "lock");
        workload
    }

    /// Starts a client of the keys API, which sets the key.
    pub fn start_on_keys(program: Command, endpoints: &[String], settings: Settings) -> Self {
        Self::launch(program, settings, endpoints, false)
    }

    fn launch(mut program: Command, settings: Settings, last_arguments: &[String], has_lock: bool) -> Self {
        program.args([settings.timeout.as_millis().to_string(), settings.value_bytes.to_string()]);
        program.args(settings.user.map_or(["", ""], |user| [user, PASSWORD])).args(last_arguments);
        let program = Dialogue::start(program);
        let mut workload = Self { program, pause: settings.pause, has_lock, failures: Failures::new() };
        workload.step(Part::Calls, "put");
        workload
    }

    pub fn open_session(&mut self) {
        self.step(Part::Lock, "open-session");
    }

    pub fn use_up_descriptors(&self) {
        assert_eq!(self.program.ask("use-up-descriptors"), "ok");
    }

    /// Makes rounds for so long, and at least one. The first one starts the watch.
    pub fn run_for(&mut self, duration: Duration) {
        let start = Instant::now();
        loop {
            self.step(Part::Calls, "put");
            self.step(Part::Calls, "get");
            self.step(Part::Watch, "watch");
            if start.elapsed() >= duration {
                return;
            }
            thread::sleep(self.pause);
        }
    }

    /// Runs for so long, and then checks that the lock was kept and can be taken again.
    pub fn finish_after(mut self, duration: Duration) -> Failures {
        self.run_for(duration);
        if self.has_lock {
            for step in ["check-sessions", "fenced-put", "unlock", "lock", "unlock"] {
                self.step(Part::Lock, step);
            }
        }
        self.failures
    }

    pub fn into_failures(self) -> Failures {
        self.failures
    }

    pub fn step(&mut self, part: Part, step: &str) {
        // Calls go on after a failure, because the watch needs their events.
        if part != Part::Calls && self.failures.contains_key(&part) {
            return;
        }
        let answer = self.program.ask(step);
        if answer != "ok" {
            self.failures.entry(part).or_insert(format!("{step}: {answer}"));
        }
    }
}
