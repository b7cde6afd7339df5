//! Whether the checks may use v2, which crashes any member on etcd 3.6. That member need not be an endpoint.

use std::sync::{Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};

use etcd_client::{Error, ErrorKind, ServerVersion};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum V2Risk {
    None,
    /// A member has not told its release in time.
    Possible,
    Certain,
}

/// What the probes have learnt of their members' releases.
pub struct Releases {
    state: Mutex<State>,
    changed: Condvar,
    start: Instant,
    /// How long after the start a check waits for the other members. None means until all have answered or failed.
    patience: Option<Duration>,
}

struct State {
    silent_members: usize,
    verdict: Option<V2Risk>,
}

impl Releases {
    pub fn new(members: usize, patience: Option<Duration>) -> Releases {
        // A lone member on 3.6 refuses v2 by itself.
        let verdict = if members < 2 { Some(V2Risk::None) } else { None };
        let state = Mutex::new(State { silent_members: members, verdict });
        Releases { state, changed: Condvar::new(), start: Instant::now(), patience }
    }

    /// Takes one member's answer, or None if it cannot be asked.
    pub fn record(&self, answer: Option<&Result<ServerVersion, Error>>) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        match answer {
            Some(Err(error)) if error.kind() == ErrorKind::DeadlineExceeded => return,
            Some(Ok(version)) if state.verdict.is_none() => state.verdict = risk_beside(&version.server),
            _ => {}
        }
        state.silent_members -= 1;
        if state.silent_members == 0 {
            state.verdict.get_or_insert(V2Risk::None);
        }
        self.changed.notify_all();
    }

    /// Waits for the answers that decide it.
    pub fn risk(&self) -> V2Risk {
        let state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let time_left = self.patience.unwrap_or(Duration::MAX).saturating_sub(self.start.elapsed());
        let waited = self.changed.wait_timeout_while(state, time_left, |state| state.verdict.is_none());
        waited.unwrap_or_else(PoisonError::into_inner).0.verdict.unwrap_or(V2Risk::Possible)
    }
}

/// The members of a cluster differ by one minor release at most, so only one on 3.5 leaves the question open.
fn risk_beside(release: &str) -> Option<V2Risk> {
    let numbers: Vec<u32> = release.split('.').take(2).map_while(|number| number.parse().ok()).collect();
    match numbers[..] {
        [3, 5] => None,
        [major, minor] if (major, minor) < (3, 5) => Some(V2Risk::None),
        [_, _] => Some(V2Risk::Certain),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn risk_of(members: usize, answers: &[&str]) -> V2Risk {
        let releases = Releases::new(members, Some(Duration::ZERO));
        for answer in answers {
            let mut version = ServerVersion::default();
            version.server = (*answer).to_owned();
            releases.record(Some(&Ok(version)));
        }
        releases.risk()
    }

    #[test]
    fn a_silent_member_may_be_on_3_6_only_beside_members_on_3_5() {
        assert_eq!(risk_of(3, &["3.5.21", "3.5.21"]), V2Risk::Possible);
        assert_eq!(risk_of(3, &["3.5.21", "3.5.21", "3.5.9"]), V2Risk::None);
        assert_eq!(risk_of(3, &["3.5.21", "3.6.4"]), V2Risk::Certain);
        assert_eq!(risk_of(3, &["3.4.23"]), V2Risk::None);
    }

    #[test]
    fn a_check_that_asks_late_does_not_wait_for_a_silent_member_again() {
        let patience = Duration::from_millis(500);
        let releases = Releases::new(3, Some(patience));
        assert_eq!(releases.risk(), V2Risk::Possible);
        let start = Instant::now();
        assert_eq!(releases.risk(), V2Risk::Possible);
        assert!(start.elapsed() < patience);
    }
}
