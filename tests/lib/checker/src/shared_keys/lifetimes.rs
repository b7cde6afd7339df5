//! A key stays until it is deleted or its TTL has passed, and then it goes.

use std::collections::BTreeMap;

use super::file::{File, Version};
use super::history::{Call, Request};
use super::leadership::Leadership;
use super::violation;
use crate::Violation;

/// A TTL counts from the start of its call, and no fault may shorten it.
pub(super) fn early_losses(file: &File, leadership: &Leadership) -> Vec<Violation> {
    let mut violations = Vec::new();
    // Each copy of a write in doubt can explain one loss.
    let mut used_copies: usize = 0;
    for (version, witness) in losses(file) {
        if version.writers.iter().any(|write| write.can_remove_by(witness.end)) {
            continue;
        }
        let went_with_directory =
            |write: &&Call| file.directory.is_some_and(|it| it.can_have_expired(write, witness, leadership));
        if version.writers.iter().any(went_with_directory) {
            continue;
        }
        let suspects = file.writes.iter().filter(|write| write.can_remove_by(witness.end));
        if used_copies < suspects.filter(|write| write.is_in_doubt()).count() {
            used_copies += 1;
        } else {
            let calls = version.writers.iter().copied().chain([witness]);
            violations.push(violation(file.key, "it is gone without a delete, before its TTL has passed", calls));
        }
    }
    violations
}

/// The versions that went without an acknowledged delete, each with the first call that missed it, in their order.
fn losses<'a>(file: &'a File) -> Vec<(&'a Version<'a>, &'a Call)> {
    let mut witnesses = BTreeMap::<u64, &Call>::new();
    for &(missing_at, call) in &file.absences {
        let Some((&index, _)) = file.versions.range(..=missing_at).next_back() else { continue };
        let was_deleted =
            file.acknowledged.range(index..=missing_at).any(|(_, write)| write.request == Request::Delete);
        if !was_deleted && witnesses.get(&index).is_none_or(|first| call.end < first.end) {
            witnesses.insert(index, call);
        }
    }
    let mut losses: Vec<_> = witnesses.into_iter().map(|(index, call)| (&file.versions[&index], call)).collect();
    losses.sort_by_key(|(_, call)| call.end);
    losses
}

pub(super) fn late_sightings(file: &File, leadership: &Leadership) -> Vec<Violation> {
    let mut violations = Vec::new();
    for (index, version) in &file.versions {
        let successor = file.acknowledged.range(index + 1..).next();
        for &(call, _) in &version.sightings {
            if version.writers.is_empty() {
                violations.push(violation(file.key, format!("nobody has written its version {index}"), [call]));
            } else if let Some((&replaced_at, &write)) = successor
                && call.request != Request::Event
                && call.listed_at.is_some_and(|listed_at| replaced_at <= listed_at)
            {
                violations.push(violation(file.key, format!("version {index} has outlasted a write"), [write, call]));
            } else if is_overdue(version, call, leadership) {
                let calls = version.writers.iter().copied().chain([call]);
                violations.push(violation(file.key, "it is still there after its TTL", calls));
            } else if let Some(directory) = file.directory
                && !may_be_stale(call)
                && let Some(update) = directory.has_outlived(version, call, leadership)
            {
                let calls = version.writers.iter().copied().chain([update, call]);
                violations.push(violation(file.key, "it is still there after the TTL of its directory", calls));
            }
        }
    }
    violations
}

fn is_overdue(version: &Version, call: &Call, leadership: &Leadership) -> bool {
    let has_passed = |ttl| leadership.expiry(version.known_at, ttl, call.end).is_gone_at < call.start;
    !may_be_stale(call) && version.writers.iter().all(|write| write.request.ttl().is_some_and(has_passed))
}

fn may_be_stale(call: &Call) -> bool {
    matches!(call.request, Request::Get { quorum: false } | Request::Event)
}
