//! A log that keeps its lines.

use std::sync::{Arc, Mutex};

use etcd_client::{Config, LogLevel};

#[derive(Default)]
pub struct Journal(Arc<Mutex<Vec<(LogLevel, String)>>>);

impl Journal {
    pub fn new() -> Journal {
        Journal::default()
    }

    /// Logs up to `level` into this journal.
    pub fn on(&self, config: Config, level: LogLevel) -> Config {
        let lines = self.0.clone();
        config.log(level, move |level, line| lines.lock().expect("the lines").push((level, line.to_owned())))
    }

    pub fn lines(&self) -> Vec<(LogLevel, String)> {
        self.0.lock().expect("the lines").clone()
    }

    /// The lines of exactly this level.
    pub fn texts(&self, level: LogLevel) -> Vec<String> {
        self.lines().into_iter().filter(|line| line.0 == level).map(|line| line.1).collect()
    }
}
