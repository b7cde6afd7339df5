//! Whether a counter is the exact sum of its updates, and each of them was told the truth.
//!
//! A value is a count, a space, and a name that no other value has. Each run of an update's function records the value
//! that it got and the one that it made. So the runs of a commit can be traced back from the stored value, although
//! combined updates store only the last of their values.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use crate::Violation;

/// One update or read; times are nanoseconds since the history began.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Call {
    pub start: u64,
    pub end: u64,
    /// The outcome is that of the last. The others have met a conflict.
    pub runs: Vec<Run>,
    pub outcome: Outcome,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Run {
    /// Empty for a missing key.
    pub read: String,
    pub written: Option<String>,
}

/// What the caller was told.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// A function that has given up gets no revision.
    Answered {
        revision: Option<i64>,
    },
    NotApplied,
    Maybe,
}

#[derive(Debug, Clone, Default)]
pub struct History {
    /// In any order.
    pub calls: Vec<Call>,
    /// Each revision and value that the store recorded for the key, in order.
    pub changes: Vec<(i64, String)>,
    /// Whether several updates may share a commit.
    pub combines_updates: bool,
}

/// The revision of the commit that each value has been part of.
type Commits<'a> = BTreeMap<&'a str, i64>;

pub fn count(value: &str) -> i64 {
    value.split(' ').next().and_then(|count| count.parse().ok()).unwrap_or(0)
}

/// Returns the values that were committed as part of a later one, or the first violation.
pub fn check(history: &History) -> Result<Vec<String>, Violation> {
    let mut commits = trace_commits(history)?;
    history.calls.iter().try_for_each(|call| check_outcome(call, &commits))?;
    check_order(&history.calls)?;
    for (_, stored) in &history.changes {
        commits.remove(stored.as_str());
    }
    Ok(commits.into_keys().map(str::to_owned).collect())
}

fn trace_commits(history: &History) -> Result<Commits<'_>, Violation> {
    let runs = history.calls.iter().flat_map(|call| &call.runs);
    let sources: BTreeMap<_, _> = runs.filter_map(|run| Some((run.written.as_deref()?, run.read.as_str()))).collect();
    let (mut commits, mut previous) = (Commits::new(), "");
    for (revision, stored) in &history.changes {
        let wrong = |why| violation(&format!("'{stored}' follows '{previous}' at revision {revision}, {why}"), &[]);
        let mut value = stored.as_str();
        loop {
            commits.insert(value, *revision);
            let source = sources.get(value).filter(|source| count(source) + 1 == count(value));
            value = source.ok_or_else(|| wrong("so an update was lost or doubled"))?;
            if value == previous {
                break;
            }
        }
        if !history.combines_updates && count(stored) != count(previous) + 1 {
            return Err(wrong("although updates may not be combined"));
        }
        previous = stored;
    }
    Ok(commits)
}

fn check_outcome(call: &Call, commits: &Commits<'_>) -> Result<(), Violation> {
    let Some((last, earlier)) = call.runs.split_last() else { return Ok(()) };
    let commit_of = |run: &Run| commits.get(run.written.as_deref()?).copied();
    let what = match call.outcome {
        _ if earlier.iter().any(|run| commit_of(run).is_some()) => "a run was committed, and its function ran again",
        Outcome::NotApplied if commit_of(last).is_some() => "an update was committed, and reported as not applied",
        Outcome::Answered { .. } if !commits.contains_key(last.result()) && !last.result().is_empty() => {
            "a call has returned with a value that was never committed"
        }
        Outcome::Answered { revision } if last.written.is_some() && commit_of(last) != revision => {
            "an update has not returned the revision of its commit"
        }
        _ => return Ok(()),
    };
    Err(violation(what, &[call]))
}

/// No call reads less than the result of one that had ended before its start.
fn check_order(calls: &[Call]) -> Result<(), Violation> {
    let answered = calls.iter().filter(|call| matches!(call.outcome, Outcome::Answered { .. }));
    let mut answered: Vec<_> = answered.filter_map(|call| Some((call, call.runs.last()?))).collect();
    answered.sort_by_key(|(call, _)| call.end);
    // The calls that have returned a higher count than any before them.
    let mut records: Vec<(i64, &Call)> = Vec::new();
    for (call, run) in answered {
        let first_higher = records.get(records.partition_point(|(result, _)| *result <= count(&run.read)));
        if let Some((_, earlier)) = first_higher.filter(|(_, other)| other.end < call.start) {
            return Err(violation("a call has missed the result of one that ended before its start", &[call, earlier]));
        }
        if records.last().is_none_or(|(highest, _)| *highest < count(run.result())) {
            records.push((count(run.result()), call));
        }
    }
    Ok(())
}

impl Run {
    fn result(&self) -> &str {
        self.written.as_ref().unwrap_or(&self.read)
    }
}

fn violation(what: &str, calls: &[&Call]) -> Violation {
    let around = calls.iter().map(|call| format!("{call:?}")).collect();
    Violation { of: "the counter".to_owned(), what: what.to_owned(), around }
}
