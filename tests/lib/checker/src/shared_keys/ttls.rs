//! A TTL that is read is true, or is marked as a guess. A guess is the whole TTL of its write, or none.

use super::file::File;
use super::history::{Call, Node, Request, SECOND};
use super::leadership::Leadership;
use super::violation;
use crate::Violation;

/// By so many seconds a TTL may differ from that of v2, which rounds up.
const ACCURACY: i64 = 1;
/// After this time, a call is shortly before the default deadline.
const NEAR_DEADLINE: u64 = 4 * SECOND;

pub(super) fn check(file: &File, leadership: &Leadership) -> Vec<Violation> {
    let mut violations = Vec::new();
    for version in file.versions.values() {
        for &(call, node) in &version.sightings {
            // A lease that leaves its key during a get can be in use again when the get asks for its time.
            let may_be_reused = matches!(call.request, Request::Get { .. }) && may_be_replaced(file, node, call);
            let began_by = if may_be_reused { call.end } else { version.known_at };
            let is_true = |write: &&Call| fits(node.ttl, call, write, began_by, leadership);
            let what = match node.ttl_is_guessed {
                true if !may_guess(file, node, call, leadership) => "is guessed without need",
                true if !version.writers.iter().any(|write| is_safe_guess(node.ttl, write)) => "is a guess too short",
                false if !version.writers.iter().any(is_true) => "is untrue, and not marked as a guess",
                _ => continue,
            };
            let what = format!("the TTL {:?} of version {} {what}", node.ttl, node.modified_index);
            violations.push(violation(file.key, what, version.writers.iter().copied().chain([call])));
        }
    }
    violations
}

/// Whether `write` can have left the TTL that was shown, at some moment of `call`.
fn fits(shown: Option<i64>, call: &Call, write: &Call, began_by: u64, leadership: &Leadership) -> bool {
    let Some(ttl) = write.request.ttl() else { return shown.is_none() };
    let earliest_end = write.start + ttl * SECOND;
    let latest_end = leadership.expiry(began_by, ttl, call.end).ttl_ends_at;
    let least = seconds_until(earliest_end, call.end);
    let most = seconds_until(latest_end, call.start).min(ttl as i64);
    // v2 counts on below zero until it has removed the key.
    shown.is_some_and(|shown| (least - ACCURACY..=most + ACCURACY).contains(&shown.max(0)))
}

fn seconds_until(end: u64, now: u64) -> i64 {
    end.saturating_sub(now).div_ceil(SECOND) as i64
}

/// etcd raises a TTL to its minimum, so a guess can be longer than that of the write.
fn is_safe_guess(shown: Option<i64>, write: &Call) -> bool {
    write.request.ttl().is_some_and(|ttl| shown.is_none_or(|shown| shown >= ttl as i64))
}

/// A get with a quorum guesses only if the lease has left its key. A local one does not wait for a leader either.
fn may_guess(file: &File, node: &Node, call: &Call, leadership: &Leadership) -> bool {
    let Request::Get { quorum } = call.request else { return true };
    let may_lack_answer = !leadership.was_healthy_during(call) || call.end - call.start >= NEAR_DEADLINE;
    (!quorum && may_lack_answer)
        || file.versions[&node.modified_index].writers.iter().any(|write| write.can_remove_by(call.end))
        || may_be_replaced(file, node, call)
}

/// Whether another write can have followed this version before the call ended.
fn may_be_replaced(file: &File, node: &Node, call: &Call) -> bool {
    let may_follow = |write: &Call| write.is_in_doubt() || write.index() > Some(node.modified_index);
    file.writes.iter().any(|write| write.start <= call.end && may_follow(write))
}
