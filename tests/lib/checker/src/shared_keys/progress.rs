//! In a healthy cluster, no call fails because other clients are busy, or because its user has only one directory.
//!
//! A call tries again until its deadline, so a single failure already stands for many.

use super::history::{Call, History, Outcome};
use super::leadership::Leadership;
use super::violation;
use crate::Violation;

pub(super) fn check(history: &History, leadership: &Leadership) -> Vec<Violation> {
    let failed = history.calls.iter().filter(|call| matches!(call.outcome, Outcome::Failed { .. }));
    let describe = |call: &Call| violation(&call.key, "a call has failed in a healthy cluster", [call]);
    failed.filter(|call| leadership.was_healthy_during(call)).map(describe).collect()
}
