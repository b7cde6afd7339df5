//! The releases of the members, as they have last told them. `release_survey.rs` asks them.

use std::sync::Arc;
use std::time::Duration;

use crate::common::backoff::{Backoff, pauses};
use crate::common::mutex::Mutex;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::types::maintenance::Release;

/// After this time, a server that was too old may have been upgraded or removed.
const RECHECK_AFTER: Duration = Duration::from_secs(60);

/// Only a client whose endpoints keep changing knows more servers.
const MAX_SERVERS: usize = 64;

/// Whether a release has what a request needs. It gets None for a server that does not tell its release.
pub type IsNewEnough<'a> = &'a dyn Fn(Option<Release>) -> bool;

pub struct Releases(Mutex<State>);

struct State {
    reports: Vec<Report>,
    coverage: Coverage,
    /// When an incomplete survey is repeated, as an uptime.
    retry_at: Duration,
    pauses: Backoff,
}

/// Whose releases the last survey has found.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Coverage {
    Incomplete,
    /// Those of all endpoints. The other members have been tried.
    Endpoints,
    Members,
}

struct Report {
    server: Arc<Origin>,
    /// None if it does not tell.
    release: Option<Release>,
    /// When it was last asked, as an uptime.
    asked_at: Duration,
}

/// What is known about the servers together.
pub(super) struct Verdict {
    pub is_any_too_old: bool,
    pub coverage: Coverage,
    /// The caller must start it.
    pub needs_survey: bool,
}

impl Default for Releases {
    fn default() -> Releases {
        let state = State {
            reports: Vec::new(),
            coverage: Coverage::Incomplete,
            retry_at: Duration::ZERO,
            pauses: pauses::RECHECK,
        };
        Releases(Mutex::new(state))
    }
}

impl Releases {
    /// Returns None if the server was never asked, and Some(None) if it does not tell.
    pub(super) fn of(&self, server: &Arc<Origin>) -> Option<Option<Release>> {
        self.0.lock().reports.iter().find(|report| report.server == *server).map(|report| report.release)
    }

    pub fn record(&self, server: &Arc<Origin>, release: Option<Release>) {
        let reports = &mut self.0.lock().reports;
        reports.retain(|report| report.server != *server);
        reports.truncate(MAX_SERVERS - 1);
        reports.insert(0, Report { server: server.clone(), release, asked_at: clock::uptime() });
    }

    /// With `needs_all`, a survey is also due until one has heard from all members.
    pub(super) fn judge(&self, is_new_enough: IsNewEnough<'_>, needs_all: bool) -> Verdict {
        let state = &mut *self.0.lock();
        let mut verdict = Verdict { is_any_too_old: false, coverage: state.coverage, needs_survey: false };
        for report in &mut state.reports {
            if is_new_enough(report.release) {
                continue;
            }
            verdict.is_any_too_old = true;
            if clock::uptime() >= report.asked_at + RECHECK_AFTER {
                report.asked_at = clock::uptime();
                verdict.needs_survey = true;
            }
        }
        if needs_all
            && state.coverage < Coverage::Members
            && !verdict.is_any_too_old
            && clock::uptime() >= state.retry_at
        {
            state.retry_at = clock::uptime() + state.pauses.next_pause();
            verdict.needs_survey = true;
        }
        verdict
    }

    /// Forgets the servers that are not among those of a survey, because they have been removed. Returns the
    /// coverage of the survey before.
    pub(super) fn end_survey(&self, servers: &[Arc<Origin>], coverage: Coverage) -> Coverage {
        let mut state = self.0.lock();
        state.reports.retain(|report| servers.contains(&report.server));
        std::mem::replace(&mut state.coverage, coverage)
    }

    /// For new endpoints, which may be those of another cluster.
    pub fn ask_anew(&self) {
        let mut state = self.0.lock();
        state.coverage = Coverage::Incomplete;
        state.retry_at = Duration::ZERO;
        state.pauses.reset();
    }
}
