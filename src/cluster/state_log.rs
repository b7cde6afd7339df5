//! Logs the changes of a state, and counts what repeats. Endpoints, the cluster, mirrors and registrations each have a
//! `StateLog`. Sessions and locks end only once, and use `write_end`.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::retry::is_outage;
use crate::common::error::{Error, Finding};
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;

/// A failure that lasts is logged again after this time, so that a log which was rotated still shows it.
const REMINDER_INTERVAL: Duration = Duration::from_secs(300);

/// What fails and recovers all the time, such as a balancer with one dead member, gets so many warnings in a period.
const MAX_WARNINGS: u32 = 5;
const PERIOD: Duration = Duration::from_secs(60);

/// What is wrong. A failure of the same kind as one before it is a repeat, whatever its text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trouble {
    /// One outage shows as broken connections, refused ones, timeouts and elections.
    Outage,
    /// A lease or the history of a watch is gone. An outage after that is no news.
    Loss,
    MissingKey,
    /// A status and an API code.
    Other(Status, i32),
}

impl Trouble {
    pub fn of(error: &Error) -> Trouble {
        match error.status() {
            Status::Tls | Status::InvalidResponse | Status::ApiNotServed
                if error.finding() != Some(Finding::TlsHangup) =>
            {
                Trouble::Other(error.status(), 0)
            }
            status if is_outage(error) || status == Status::DeadlineExceeded => Trouble::Outage,
            status => Trouble::Other(status, error.server().map_or(0, |server| server.code)),
        }
    }
}

#[derive(Debug, Default)]
pub struct StateLog {
    /// Lets whatever is healthy skip the lock.
    is_failing: AtomicBool,
    history: Mutex<History>,
}

#[derive(Debug, Default)]
struct History {
    spell: Option<Spell>,
    /// When the period began, and how many warnings it has had.
    period: Option<(Instant, u32)>,
    /// The failures of the spells that got no line.
    unlogged: u64,
}

/// The time from a failure to the recovery.
#[derive(Debug)]
struct Spell {
    since: Instant,
    failures: u64,
    logged: Vec<Trouble>,
    logged_at: Instant,
}

/// The end of a line, with the repeats that it stands for. It is empty for a first failure.
#[derive(Debug, PartialEq, Eq)]
pub struct Repeats(String);

impl fmt::Display for Repeats {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl StateLog {
    pub fn is_failing(&self) -> bool {
        self.is_failing.load(Ordering::Relaxed)
    }

    /// Logs a warning if the failure changes the state. A repeat is counted, and logged only for debugging.
    #[cold]
    pub fn fail(&self, log: &Log, trouble: Trouble, line: fmt::Arguments<'_>) {
        if log.is_enabled(Level::Warn) {
            match self.count_failure(trouble, clock::now()) {
                Some(repeats) => log.write(Level::Warn, &format!("{line}{repeats}")),
                None => log.debug(line),
            }
        }
    }

    /// Logs the end of a failure that was logged.
    pub fn recover(&self, log: &Log, line: fmt::Arguments<'_>) {
        if self.is_failing()
            && let Some(repeats) = self.count_recovery(clock::now())
        {
            log.write(Level::Info, &format!("{line}{repeats}"));
        }
    }

    /// Returns None unless the failure deserves a line. The caller writes that, so that no lock is held meanwhile.
    pub(super) fn count_failure(&self, trouble: Trouble, now: Instant) -> Option<Repeats> {
        let History { spell, period, unlogged } = &mut *self.history.lock();
        self.is_failing.store(true, Ordering::Relaxed);
        let spell = spell.get_or_insert(Spell { since: now, failures: 0, logged: Vec::new(), logged_at: now });
        spell.failures = spell.failures.saturating_add(1);
        let is_known =
            spell.logged.contains(&trouble) || (trouble == Trouble::Outage && spell.logged.contains(&Trouble::Loss));
        if is_known && now.saturating_duration_since(spell.logged_at) < REMINDER_INTERVAL {
            return None;
        }
        period.take_if(|(began, _)| now.saturating_duration_since(*began) >= PERIOD);
        let (_, warnings) = period.get_or_insert((now, 0));
        if *warnings == MAX_WARNINGS {
            return None;
        }
        *warnings += 1;
        spell.logged_at = now;
        spell.logged.extend((!is_known).then_some(trouble));
        let mut text = if spell.failures > 1 { spell.summary(now) } else { String::new() };
        if *unlogged > 0 {
            text.push_str(&format!(" ({} since the last line)", failures(std::mem::take(unlogged))));
        }
        Some(Repeats(text))
    }

    #[cold]
    pub(super) fn count_recovery(&self, now: Instant) -> Option<Repeats> {
        let history = &mut *self.history.lock();
        self.is_failing.store(false, Ordering::Relaxed);
        let spell = history.spell.take()?;
        if spell.logged.is_empty() {
            history.unlogged = history.unlogged.saturating_add(spell.failures);
            return None;
        }
        Some(Repeats(spell.summary(now)))
    }
}

impl Spell {
    fn summary(&self, now: Instant) -> String {
        format!(" ({} in {:.1} s)", failures(self.failures), now.saturating_duration_since(self.since).as_secs_f64())
    }
}

fn failures(count: u64) -> String {
    format!("{count} failure{}", if count == 1 { "" } else { "s" })
}

/// Logs the end of a session or lock. `loss` is None if the application has ended it, which is no news to it.
pub fn write_end(log: &Log, name: fmt::Arguments<'_>, loss: Option<&str>) {
    match loss {
        Some(cause) => log.write(Level::Warn, &format!("{name} is lost: {cause}")),
        None => log.debug(format_args!("{name} is given up")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What follows the line for a failure, or else a recovery, at each of these seconds.
    fn lines(events: impl IntoIterator<Item = (u64, Option<Trouble>)>) -> Vec<(u64, String)> {
        let (state, start) = (StateLog::default(), Instant::now());
        let line = |(second, trouble): (u64, Option<Trouble>)| {
            let now = start + Duration::from_secs(second);
            let repeats =
                trouble.map_or_else(|| state.count_recovery(now), |trouble| state.count_failure(trouble, now));
            Some((second, repeats?.0))
        };
        events.into_iter().filter_map(line).collect()
    }

    #[test]
    fn a_long_failure_has_a_first_line_reminders_and_a_last_line() {
        let events = (0..400).map(|second| (second, Some(Trouble::Outage))).chain([(400, None), (401, None)]);
        let expected = [(0, ""), (300, " (301 failures in 300.0 s)"), (400, " (400 failures in 400.0 s)")];
        assert_eq!(lines(events), expected.map(|(second, text)| (second, text.to_owned())));
    }

    #[test]
    fn each_kind_of_trouble_is_logged_once() {
        let (outage, refusal) = (Trouble::Outage, Trouble::Other(Status::Api, 1050));
        let events = (0..).zip([outage, refusal, outage, refusal, Trouble::Loss].map(Some));
        assert_eq!(lines(events).iter().map(|(second, _)| *second).collect::<Vec<_>>(), [0, 1, 4]);
    }

    #[test]
    fn what_fails_and_recovers_all_the_time_is_counted() {
        let lines = lines((0..62).map(|second| (second, (second % 2 == 0).then_some(Trouble::Outage))));
        assert_eq!((lines.len(), &lines[10]), (12, &(60, " (25 failures since the last line)".to_owned())));
    }
}
