//! Whether calls of the v3 API, which may span several keys, are linearizable.
//!
//! Each answer names a revision, so no order has to be searched. With the store's own list of changes, three things are checked:
//!
//! 1. Each answer is what the model gives at its revision, and each write made exactly that revision's changes.
//! 2. The order of the revisions agrees with real time.
//! 3. Each other revision was made by an undecided call, and no call made two. So a write that was reported as not applied
//!    never shows, and none is applied twice.
//!
//! Plain writes share revisions, so each key that has any is checked apart. Other calls on it must be gets of only that key.

mod model;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use model::Revisions;
pub use model::{Compare, Entry, Reply, Request};

use crate::Violation;

/// One call; times are nanoseconds since the history began.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Call {
    pub start: u64,
    pub end: u64,
    pub request: Request,
    pub outcome: Outcome,
}

/// What the caller was told.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    Answered {
        revision: i64,
        reply: Reply,
    },
    NotApplied,
    /// It takes effect once, at any time after its start, or never.
    Maybe,
}

#[derive(Debug, Clone, Default)]
pub struct History {
    /// In any order.
    pub calls: Vec<Call>,
    /// What the store recorded for the keys, which did not exist before, in order. Version 0 is a delete.
    pub changes: Vec<Entry>,
}

/// How many calls of each kind a correct history had.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    pub answered: usize,
    pub not_applied: usize,
    pub undecided: usize,
    pub undecided_and_applied: usize,
}

/// The write that makes a revision comes before the calls that only see it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Access {
    Makes,
    Sees,
}

type Position = (i64, Access);

/// Returns the first violation.
pub fn check(history: &History) -> Result<Counts, Violation> {
    let plain_keys: BTreeSet<u8> = history.calls.iter().filter_map(|call| call.request.plain_key()).collect();
    let mut parts = BTreeMap::<Option<u8>, History>::new();
    for call in &history.calls {
        let key = match &call.request {
            Request::Get { keys, .. } => plain_keys.get(&keys.start).copied(),
            request => request.plain_key(),
        };
        parts.entry(key).or_default().calls.push(call.clone());
    }
    for change in &history.changes {
        parts.entry(plain_keys.get(&change.key).copied()).or_default().changes.push(change.clone());
    }
    parts.values().try_fold(Counts::default(), |sum, part| {
        let counts = check_together(part)?;
        Ok(Counts {
            answered: sum.answered + counts.answered,
            not_applied: sum.not_applied + counts.not_applied,
            undecided: sum.undecided + counts.undecided,
            undecided_and_applied: sum.undecided_and_applied + counts.undecided_and_applied,
        })
    })
}

fn check_together(history: &History) -> Result<Counts, Violation> {
    let revisions = Revisions::of(&history.changes);
    let mut unclaimed: BTreeSet<i64> = history.changes.iter().map(|change| change.mod_revision).collect();
    let mut answered = Vec::new();
    for call in &history.calls {
        let Outcome::Answered { revision, ref reply } = call.outcome else { continue };
        let access = if revisions.reply_if_it_sees(&call.request, revision).as_ref() == Some(reply) {
            Access::Sees
        } else if revisions.reply_if_it_makes(&call.request, revision).as_ref() != Some(reply) {
            return Err(violation(&revisions, revision, "the answer does not match the store", [call]));
        } else if unclaimed.remove(&revision) {
            Access::Makes
        } else {
            return Err(violation(&revisions, revision, "two calls claim to have made it", [call]));
        };
        answered.push(((revision, access), call));
    }
    let first_to_end = first_to_end(&answered);
    let first_after = |position| first_to_end.range(position..).find(|(at, _)| **at > position).map(|(_, call)| *call);
    for &(position, call) in &answered {
        if let Some(earlier) = first_after(position).filter(|other| other.end < call.start) {
            let what = "a call is ordered before one that ended before its start";
            return Err(violation(&revisions, position.0, what, [call, earlier]));
        }
    }

    let undecided: Vec<&Call> = history.calls.iter().filter(|call| call.outcome == Outcome::Maybe).collect();
    let mut matching = Matching::default();
    for &revision in &unclaimed {
        let seen_at = first_after((revision, Access::Makes)).map_or(u64::MAX, |call| call.end);
        let value = revisions.value_put_at(revision);
        let fits = |call: &Call| {
            call.start <= seen_at
                // Implied by the model, and far cheaper.
                && value.is_none_or(|value| call.request.may_put(value))
                && revisions.reply_if_it_makes(&call.request, revision).is_some()
        };
        matching.candidates.insert(revision, (0..undecided.len()).filter(|index| fits(undecided[*index])).collect());
        if !matching.assign(revision, &mut BTreeSet::new()) {
            let what = "a write was applied twice, or after it was reported as not applied";
            return Err(violation(&revisions, revision, what, history.calls.iter().filter(|call| fits(call)).take(5)));
        }
    }
    Ok(Counts {
        answered: answered.len(),
        not_applied: history.calls.len() - answered.len() - undecided.len(),
        undecided: undecided.len(),
        undecided_and_applied: unclaimed.len(),
    })
}

/// For each position, the call that ended first among those at it or after it.
fn first_to_end<'a>(answered: &[(Position, &'a Call)]) -> BTreeMap<Position, &'a Call> {
    let mut sorted = answered.to_vec();
    sorted.sort_by_key(|(position, _)| *position);
    let mut firsts: BTreeMap<Position, &Call> = BTreeMap::new();
    for (position, call) in sorted.into_iter().rev() {
        let first = firsts.values().next().copied().filter(|first| first.end < call.end).unwrap_or(call);
        firsts.insert(position, first);
    }
    firsts
}

/// A bipartite matching of revisions and undecided calls: a delete has no value that would name its call.
#[derive(Default)]
struct Matching {
    candidates: BTreeMap<i64, Vec<usize>>,
    revision_of_call: BTreeMap<usize, i64>,
}

impl Matching {
    /// Finds a call for the revision; other revisions move to other calls if necessary.
    fn assign(&mut self, revision: i64, tried: &mut BTreeSet<usize>) -> bool {
        let mut calls = self.candidates[&revision].clone();
        calls.sort_by_key(|call| self.revision_of_call.contains_key(call));
        for call in calls {
            let taken_by = self.revision_of_call.get(&call).copied();
            if tried.insert(call) && taken_by.is_none_or(|other| self.assign(other, tried)) {
                self.revision_of_call.insert(call, revision);
                return true;
            }
        }
        false
    }
}

fn violation<'a>(
    revisions: &Revisions,
    revision: i64,
    what: &str,
    calls: impl IntoIterator<Item = &'a Call>,
) -> Violation {
    let states = [revision - 1, revision].map(|at| format!("the store at {at}: {:?}", revisions.at(at).values()));
    let around = calls.into_iter().map(|call| format!("{call:?}")).chain(states).collect();
    Violation { of: format!("revision {revision}"), what: what.to_owned(), around }
}
