//! In a healthy cluster, no call fails because other clients are busy, or because its user has only one directory.
//!
//! A call tries again until its deadline, so a single failure already stands for many.

use super::directories::Directories;
use super::history::{Call, History, Outcome, Request};
use super::leadership::Leadership;
use super::violation;
use crate::Violation;

pub(super) fn check(history: &History, directories: &Directories, leadership: &Leadership) -> Vec<Violation> {
    let failed = history.calls.iter().filter(|call| matches!(call.outcome, Outcome::Failed { .. }));
    let describe = |call: &Call| violation(&call.key, "a call has failed in a healthy cluster", [call]);
    failed
        .filter(|call| leadership.was_healthy_during(call) && !has_lost_move(call, directories))
        .map(describe)
        .collect()
}

fn has_lost_move(call: &Call, directories: &Directories) -> bool {
    matches!(call.request, Request::Directory { .. })
        && !call.may_have_written()
        && directories.around(&call.key).is_some_and(|directory| directory.was_busy_during(call))
}
