//! The log hook. Nothing is ever written to stdout or stderr, and no message holds credentials or a line break.

use std::fmt;
use std::sync::Arc;

use super::error::{breaks_line, one_line};
use super::language::Language;
use super::secrets::Secrets;

/// The level of a log message. Each includes the ones before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The library could not do something.
    Error = 1,
    /// Something begins to fail, or a session or lock is lost.
    Warn = 2,
    /// A failure ends, or the endpoints change.
    Info = 3,
    /// Every attempt and its failure.
    Debug = 4,
}

impl Level {
    pub(crate) fn from_number(number: i32) -> Option<Level> {
        [Level::Error, Level::Warn, Level::Info, Level::Debug].into_iter().find(|level| *level as i32 == number)
    }
}

pub type Sink = Arc<dyn Fn(Level, &str) + Send + Sync>;

/// An optional sink and the most verbose level that it receives.
#[derive(Clone, Default)]
pub struct Log(Option<(Level, Sink)>);

impl Log {
    pub fn new(level: Level, sink: Sink) -> Log {
        Log(Some((level, sink)))
    }

    /// Wraps the sink so that passwords and tokens are redacted in every message.
    pub fn redacted(self, secrets: &Arc<Secrets>) -> Log {
        let secrets = Arc::clone(secrets);
        self.reworded(move |message| secrets.redact(message))
    }

    /// Wraps the sink so that it gets what `reword` makes of a message, unless that is None.
    pub fn reworded(self, reword: impl Fn(&str) -> Option<String> + Send + Sync + 'static) -> Log {
        Log(self.0.map(|(max_level, sink)| {
            let sink: Sink = Arc::new(move |level, message| {
                sink(level, reword(message).as_deref().unwrap_or(message));
            });
            (max_level, sink)
        }))
    }

    /// Wraps the sink so that advice is in the words of `language`.
    pub fn translated(self, language: Language) -> Log {
        Log(self.0.map(|(max_level, sink)| {
            let sink: Sink = Arc::new(move |level, message| sink(level, &language.translate(message)));
            (max_level, sink)
        }))
    }

    /// Check this before building an expensive message.
    pub fn is_enabled(&self, level: Level) -> bool {
        self.0.as_ref().is_some_and(|(max_level, _)| level <= *max_level)
    }

    pub fn write(&self, level: Level, message: &str) {
        if let Some((max_level, sink)) = &self.0
            && level <= *max_level
        {
            if message.contains(breaks_line) { sink(level, &one_line(message)) } else { sink(level, message) }
        }
    }

    /// Formats the message only if it is wanted.
    pub fn debug(&self, message: fmt::Arguments<'_>) {
        if self.is_enabled(Level::Debug) {
            self.write(Level::Debug, &message.to_string());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_enabled_levels_are_written_and_on_one_line() {
        let written = Arc::new(std::sync::Mutex::new(Vec::new()));
        let sink = written.clone();
        let log = Log::new(
            Level::Warn,
            Arc::new(move |level, text: &str| sink.lock().expect("lock").push((level, text.to_owned()))),
        );
        log.write(Level::Info, "quiet");
        log.write(Level::Error, "very\nloud");
        assert_eq!(*written.lock().expect("lock"), [(Level::Error, "very loud".to_owned())]);
    }
}
