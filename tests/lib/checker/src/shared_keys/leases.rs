//! While the clients keep running, the number of leases does not grow with finished work.

use std::collections::{BTreeMap, BTreeSet};

use super::history::{Call, History, Outcome, Request, SECOND};
use super::violation;
use crate::Violation;

/// A client keeps so many of the leases that it has emptied, by which watchers tell a delete from an expiry.
const KEPT_LEASES: usize = 1024;
/// It also keeps each for this time.
const KEPT_FOR: u64 = 60 * SECOND;
/// A write does not wait for the revokes that it starts, so those of the last one can be missing.
const REVOKES_UNDER_WAY: usize = 32;
/// Under faults, a call can abandon a lease at each of three endpoints, and ask each of them twice.
const ABANDONED_BY_CALL: usize = 6;

pub(super) fn check(history: &History) -> Vec<Violation> {
    let troubled = history.calls.iter().filter(|call| call.request.is_write() && !call.was_calm);
    let mut allowed = ABANDONED_BY_CALL * troubled.count();
    for (client, emptied_at) in emptied_leases(history) {
        // Only a later write revokes a lease.
        let writes = history.calls.iter().filter(|call| call.client == client && call.request.is_write());
        let last_write = writes.map(|call| call.start).max().unwrap_or(0);
        let waiting = emptied_at.iter().filter(|time| **time + KEPT_FOR >= last_write).count();
        allowed += emptied_at.len().min(KEPT_LEASES.max(waiting) + REVOKES_UNDER_WAY);
    }
    if history.empty_leases <= allowed {
        return Vec::new();
    }
    let what = format!("{} have no key, and the clients may keep {allowed}", history.empty_leases);
    vec![violation("the leases", what, [])]
}

/// For each client, the times at which it has left a lease without a key.
fn emptied_leases(history: &History) -> BTreeMap<usize, Vec<u64>> {
    let mut writes: Vec<_> = history.calls.iter().filter(|call| call.request.is_write()).collect();
    writes.sort_by_key(|call| call.index());
    let mut leased_keys = BTreeSet::new();
    let mut emptied = BTreeMap::<usize, Vec<u64>>::new();
    for call in writes {
        let count = match call.outcome {
            Outcome::Done { .. } => apply(call, &mut leased_keys),
            Outcome::Refused | Outcome::Failed { .. } => usize::from(call.request.ttl().is_some()),
        };
        emptied.entry(call.client).or_default().extend(std::iter::repeat_n(call.end, count));
    }
    emptied
}

/// Returns how many keys the write has taken from their leases.
fn apply<'a>(write: &'a Call, leased_keys: &mut BTreeSet<&'a str>) -> usize {
    let key = write.nodes.first().map_or(&write.key, |node| &node.key);
    let before = leased_keys.len();
    leased_keys.remove(key.as_str());
    if write.request == Request::Delete {
        let prefix = format!("{key}/");
        leased_keys.retain(|leased| !leased.starts_with(&prefix));
    }
    let detached = before - leased_keys.len();
    if write.request.ttl().is_some() {
        leased_keys.insert(key);
    }
    detached
}
