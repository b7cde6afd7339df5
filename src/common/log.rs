//! The log hook. Nothing is ever written to stdout or stderr, and no message holds credentials.

use std::sync::Arc;

use super::secrets::Secrets;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    Error = 1,
    Warn = 2,
    Info = 3,
    Debug = 4,
}

impl Level {
    pub fn from_number(number: i32) -> Option<Level> {
        [Level::Error, Level::Warn, Level::Info, Level::Debug].into_iter().find(|level| *level as i32 == number)
    }
}

pub type Sink = Arc<dyn Fn(Level, &str) + Send + Sync>;

/// Where messages go, if anywhere.
#[derive(Clone, Default)]
pub struct Log(Option<(Level, Sink)>);

impl Log {
    pub fn new(level: Level, sink: Sink) -> Log {
        Log(Some((level, sink)))
    }

    /// The same, but for what servers were told in confidence.
    pub fn without(self, secrets: &Arc<Secrets>) -> Log {
        Log(self.0.map(|(most, sink)| {
            let secrets = Arc::clone(secrets);
            let sink: Sink = Arc::new(move |level, message| {
                sink(level, secrets.hidden_in(message).as_deref().unwrap_or(message));
            });
            (most, sink)
        }))
    }

    /// The same log, which calls `after` each time the sink has returned.
    pub fn followed_by(self, after: fn()) -> Log {
        Log(self.0.map(|(most, sink)| {
            let sink: Sink = Arc::new(move |level, message| {
                sink(level, message);
                after();
            });
            (most, sink)
        }))
    }

    /// Ask before building a message that costs something.
    pub fn is_enabled(&self, level: Level) -> bool {
        self.0.as_ref().is_some_and(|(most, _)| level <= *most)
    }

    pub fn write(&self, level: Level, message: &str) {
        if let Some((most, sink)) = &self.0
            && level <= *most
        {
            sink(level, message);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_enabled_levels_are_written() {
        let written = Arc::new(std::sync::Mutex::new(Vec::new()));
        let sink = written.clone();
        let log = Log::new(
            Level::Warn,
            Arc::new(move |level, text: &str| sink.lock().expect("lock").push((level, text.to_owned()))),
        );
        log.write(Level::Info, "quiet");
        log.write(Level::Error, "loud");
        assert_eq!(*written.lock().expect("lock"), [(Level::Error, "loud".to_owned())]);
    }
}
