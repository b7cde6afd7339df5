//! The log hook. Nothing is ever written to stdout or stderr, and no message holds credentials.

use std::sync::Arc;

use super::secrets::Secrets;
use crate::rt::clock;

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

    /// Ask before building a message that costs something.
    pub fn is_enabled(&self, level: Level) -> bool {
        self.0.as_ref().is_some_and(|(most, _)| level <= *most)
    }

    pub fn write(&self, level: Level, message: &str) {
        if let Some((most, sink)) = &self.0
            && level <= *most
        {
            sink(level, message);
            // It may have taken long, which is no fault of the server that is asked next.
            clock::look();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    #[test]
    fn the_time_that_the_hook_takes_is_not_taken_from_what_follows() {
        use std::time::{Duration, Instant};

        use crate::rt::lane::Lanes;
        use crate::rt::lane::admission::Answering;

        let log = Log::new(Level::Debug, Arc::new(|_, _| std::thread::sleep(Duration::from_millis(5))));
        let logging = async {
            log.write(Level::Debug, "slowly");
            clock::now()
        };
        let began = Instant::now();
        let told = Lanes::default().run(Answering::Member, &|| None, |_| logging);
        assert!(told.is_ok_and(|told| told.duration_since(began) >= Duration::from_millis(5)));
    }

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
