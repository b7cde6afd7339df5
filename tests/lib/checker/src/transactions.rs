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
//! With `batch_transactions` any writes may share a revision, provided that none changes a key that another touches.
//! A current read of a mirror is recorded as a get.

mod matching;
mod model;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use matching::Unclaimed;
pub use model::{Compare, Entry, Reply, Request};
use model::{Keys, Revisions};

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
    /// Whether other writes than plain ones may share a revision.
    pub batches_transactions: bool,
}

/// How many calls of each kind a correct history had.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    pub answered: usize,
    /// The answered writes, other than plain ones, that made only a part of their revision.
    pub sharing: usize,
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
        let counts = check_together(part, history.batches_transactions)?;
        Ok(Counts {
            answered: sum.answered + counts.answered,
            sharing: sum.sharing + counts.sharing,
            not_applied: sum.not_applied + counts.not_applied,
            undecided: sum.undecided + counts.undecided,
            undecided_and_applied: sum.undecided_and_applied + counts.undecided_and_applied,
        })
    })
}

fn check_together(history: &History, may_share: bool) -> Result<Counts, Violation> {
    let revisions = Revisions::of(&history.changes);
    let changes = history.changes.chunk_by(|one, next| one.mod_revision == next.mod_revision);
    let changes: BTreeMap<i64, &[Entry]> = changes.map(|changes| (changes[0].mod_revision, changes)).collect();
    let (mut claimed, mut answered, mut sharing) = (BTreeSet::new(), Vec::new(), 0);
    for call in &history.calls {
        let Outcome::Answered { revision, ref reply } = call.outcome else { continue };
        if revisions.reply_if_it_sees(&call.request, revision).as_ref() == Some(reply) {
            answered.push(((revision, Access::Sees), call));
            continue;
        }
        let made = revisions.reply_if_it_makes(&call.request, revision, may_share);
        let Some((_, keys)) = made.filter(|(expected, _)| expected == reply) else {
            return Err(violation(&revisions, revision, "the answer does not match the store", [call]));
        };
        if !keys.iter().all(|key| claimed.insert((revision, *key))) {
            return Err(violation(&revisions, revision, "two calls claim to have made it", [call]));
        }
        sharing += usize::from(keys.len() < changes[&revision].len());
        answered.push(((revision, Access::Makes), call));
    }
    let first_to_end = first_to_end(&answered);
    // The writes of one revision happen at once, so each also counts as being after the others.
    let first_after = |(revision, access): Position| {
        let next = (revision + i64::from(access == Access::Sees), Access::Makes);
        first_to_end.range(next..).next().map(|(_, call)| *call)
    };
    for &(position, call) in &answered {
        if let Some(earlier) = first_after(position).filter(|other| other.end < call.start) {
            let what = "a call is ordered before one that ended before its start";
            return Err(violation(&revisions, position.0, what, [call, earlier]));
        }
    }

    let undecided: Vec<&Call> = history.calls.iter().filter(|call| call.outcome == Outcome::Maybe).collect();
    let mut unclaimed = Vec::new();
    for (revision, changes) in changes {
        let changes: Vec<_> = changes.iter().filter(|change| !claimed.contains(&(revision, change.key))).collect();
        if changes.is_empty() {
            continue;
        }
        let seen_at = first_after((revision, Access::Makes)).map_or(u64::MAX, |call| call.end);
        let mut candidates = BTreeMap::<Keys, Vec<usize>>::new();
        for (number, call) in undecided.iter().enumerate() {
            if call.start <= seen_at
                // Implied by the model, and far cheaper.
                && changes.iter().any(|change| call.request.may_make(change))
                && let Some((_, keys)) = revisions.reply_if_it_makes(&call.request, revision, may_share)
            {
                candidates.entry(keys).or_default().push(number);
            }
        }
        unclaimed.push(Unclaimed { revision, keys: changes.iter().map(|change| change.key).collect(), candidates });
    }
    let undecided_and_applied = matching::explain(&unclaimed).map_err(|Unclaimed { revision, keys, .. }| {
        let made = |call: &Call| revisions.reply_if_it_makes(&call.request, *revision, may_share);
        let suspects = history.calls.iter().filter(|call| made(call).is_some_and(|(_, part)| part.is_subset(keys)));
        let what = "a write was applied twice, or after it was reported as not applied";
        violation(&revisions, *revision, what, suspects.take(5))
    })?;
    Ok(Counts {
        answered: answered.len(),
        sharing,
        not_applied: history.calls.len() - answered.len() - undecided.len(),
        undecided: undecided.len(),
        undecided_and_applied,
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
